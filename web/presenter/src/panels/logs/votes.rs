//! The column beside the logs that says who has voted for whom.

use mini_raft_course::parts::{Part, Parts};

use super::notes::LogNote;
use crate::analysis::poll::{Choice, Poll, poll};
use crate::graphics::text_width::{regular_width, text_width};
use crate::panels::by_hand::view::is_about_votes;
use crate::session::PageSession;
use crate::text::vote;
use crate::tr;

/// The share of a text that the longer of its two lines takes. They seldom break in the very middle.
const LONGER_LINE_SHARE: f64 = 0.62;
const PADDING_EM: f64 = 0.6;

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
        self.cells.iter().map(VoteCell::width_em).fold(regular_width(&self.title), f64::max) + PADDING_EM
    }
}

impl VoteCell {
    /// Whether its words are only the name of a candidate. Other words may take two lines.
    pub fn is_name(&self) -> bool {
        matches!(self.choice, Choice::For(_))
    }

    fn width_em(&self) -> f64 {
        if self.is_name() {
            return text_width(&self.words);
        }
        let unbreakable = self.words.split(' ').filter(|word| word.is_ascii());
        let longest_word = unbreakable.map(regular_width).fold(0.0, f64::max);
        longest_word.max(LONGER_LINE_SHARE * regular_width(&self.words))
    }
}

/// Returns the column during an election. A lesson without logs always has it, once the timers have brought up elections.
pub(super) fn vote_column(session: &PageSession, notes: &[LogNote]) -> Option<VoteColumn> {
    let parts = session.course.parts().unwrap_or(Parts::ALL);
    if !shows_votes(session, notes, parts) {
        return None;
    }
    let Poll { term, choices } = poll(session.world(), |node| notes.get(node.0 as usize)?.news.as_ref());
    let title = if !parts.has(Part::Terms) || term.0 == 0 {
        tr!("title of a column" => "voted for")
    } else if parts.has(Part::Logs) {
        // Translators: the title of a narrow column with the names of candidates.
        tr!("vote in t{term}")
    } else {
        tr!("vote in term {term}")
    };
    let names = session.names();
    let cells = choices.into_iter().map(|choice| VoteCell { choice, words: vote::choice(choice, &names) });
    Some(VoteColumn { title, cells: cells.collect() })
}

/// Whether the column is shown. Once the student knows of elections, it always is while there are no logs. Beside logs,
/// it is shown only around an election.
fn shows_votes(session: &PageSession, notes: &[LogNote], parts: Parts) -> bool {
    if !parts.has(Part::Timers) && !parts.has(Part::Terms) {
        return false;
    }
    if !parts.has(Part::Logs) {
        return true;
    }
    if session.run().is_by_hand() {
        return is_about_votes(session.run());
    }
    notes.iter().any(LogNote::is_vote) || session.analysis().is_election_news()
}
