//! What the page shows and highlights during a lesson.

use mini_raft_core::raft::NodeId;
use mini_raft_course::attempt::Page;
use mini_raft_course::parts::{Part, Parts};

use super::Course;
use crate::session::run::ActiveRun;

/// What the card of a lesson names, and the page therefore highlights.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Highlight {
    /// The numbers of the servers.
    pub nodes: Vec<u32>,
    /// The parts that the card introduces.
    pub parts: Parts,
    /// The actions that its steps use. They are not highlighted, but no menu hides them behind *More*.
    pub needed: Parts,
}

impl Course {
    /// Whether the page has the form for requests. A lesson has it where it explains the form, and in tasks that need it.
    pub fn offers_form(&self) -> bool {
        const OF_FORM: [Part; 5] =
            [Part::Requests, Part::Reads, Part::Appends, Part::OtherOperations, Part::RequestOptions];
        let (Some(open), Some(known)) = (self.open(), self.parts()) else { return true };
        let page = open.attempt.page();
        let needed =
            if matches!(page, Page::Task(_)) { open.attempt.needed_actions() } else { Parts::default() };
        let used = needed.union(open.attempt.introduced_by(page));
        known.has(Part::Laboratory)
            || (known.has(Part::Requests) && OF_FORM.iter().any(|part| used.has(*part)))
    }

    /// The parts that the student has met so far, or all if the student wants that. `None` if no lesson is open.
    pub fn parts(&self) -> Option<Parts> {
        let open = self.open()?;
        let mut known = open.parts_before.union(open.attempt.introduced());
        if !matches!(open.attempt.page(), Page::Task(_)) {
            // Only a task can begin again with other timers.
            known = known.without(Parts::of(&[Part::TimerSettings]));
        }
        let is_all = open.attempt.state.shows_everything || known.has(Part::Laboratory);
        Some(if is_all { Parts::ALL } else { known })
    }

    /// The sender and the receiver of the message, while the student is a server. The stage then shows only these two.
    pub fn pair(&self, run: &ActiveRun) -> Option<(NodeId, NodeId)> {
        let open = self.lesson_of(run)?;
        let (case, state) = (open.case.as_ref()?, &open.attempt.state);
        let is_about_it = matches!(open.attempt.page(), Page::Question | Page::Answer);
        (is_about_it && !state.shows_consequence && !state.shows_everything)
            .then_some((case.from, case.server.id))
    }

    /// What the current page names and introduces, if this is the lesson's run.
    pub fn highlight(&self, run: &ActiveRun) -> Highlight {
        let Some(open) = self.lesson_of(run) else { return Highlight::default() };
        let page = open.attempt.page();
        let text = match page {
            Page::Answer => format!("{} {}", open.right, open.attempt.text()),
            _ => open.attempt.text().to_owned(),
        };
        let words = text.split(|sign: char| !sign.is_ascii_alphanumeric() && sign != '-');
        let mut nodes: Vec<u32> = words.filter_map(named_node).collect();
        let case = open.case.as_ref().filter(|_| matches!(page, Page::Question | Page::Answer));
        nodes.extend(case.map(|case| case.server.id.0));
        nodes.sort_unstable();
        nodes.dedup();
        Highlight { nodes, parts: open.attempt.introduced_by(page), needed: open.attempt.needed_actions() }
    }
}

/// Returns the number of the server, if this word is the name of one.
pub fn named_node(word: &str) -> Option<u32> {
    word.parse::<NodeId>().ok().filter(|_| word.starts_with("node-")).map(|id| id.0)
}
