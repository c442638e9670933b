//! The column beside the logs that says who has voted for whom.

use mini_raft_course::parts::{Part, Parts};

use super::notes::LogNote;
use crate::analysis::poll::{Choice, Poll, poll};
use crate::graphics::text_width::{regular_width, text_width};
use crate::panels::by_hand::view::is_about_votes;
use crate::session::PageSession;
use crate::text::vote;
use crate::tr;

#[derive(Clone, Debug, PartialEq)]
pub struct VoteColumn {
    pub title: String,
    /// A cell for each server.
    pub cells: Vec<VoteCell>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct VoteCell {
    pub choice: Choice,
    pub words: String,
}

impl VoteColumn {
    /// Returns its width, in units of its font's size.
    pub fn width_em(&self) -> f64 {
        let width = |cell: &VoteCell| {
            let longest_word =
                cell.words.split(' ').filter(|word| word.is_ascii()).map(regular_width).fold(0.0, f64::max);
            // Two lines seldom break in the very middle.
            if cell.is_name() {
                text_width(&cell.words)
            } else {
                longest_word.max(0.62 * regular_width(&cell.words))
            }
        };
        self.cells.iter().map(width).fold(regular_width(&self.title), f64::max) + 0.6
    }
}

impl VoteCell {
    /// Whether its words are only the name of a candidate. Other words may take two lines.
    pub fn is_name(&self) -> bool {
        matches!(self.choice, Choice::For(_))
    }
}

/// Returns the column during an election. A lesson without logs always has it, once the timers have brought up elections.
pub(super) fn vote_column(session: &PageSession, notes: &[LogNote]) -> Option<VoteColumn> {
    let parts = session.course.parts().unwrap_or(Parts::ALL);
    let is_shown = match session.run() {
        _ if !parts.has(Part::Timers) && !parts.has(Part::Terms) => false,
        _ if !parts.has(Part::Logs) => true,
        run if run.is_by_hand() => is_about_votes(run),
        _ => notes.iter().any(LogNote::is_vote) || session.analysis().is_election_news(),
    };
    let Poll { term, choices } =
        is_shown.then(|| poll(session.world(), |node| notes.get(node.0 as usize)?.news.as_ref()))?;
    let title = match parts.has(Part::Terms) && term.0 > 0 {
        // Translators: the title of a narrow column with the names of candidates.
        true if parts.has(Part::Logs) => tr!("vote in t{term}"),
        true => tr!("vote in term {term}"),
        false => tr!("title of a column" => "voted for"),
    };
    let names = session.names();
    let cell = |choice| VoteCell { choice, words: vote::choice(choice, &names) };
    Some(VoteColumn { title, cells: choices.into_iter().map(cell).collect() })
}
