//! What a screen reader is told as the run goes on: the caption's news, without waiting for a reader.

use mini_raft_core::sim::{Event, EventKind};

use super::Analysis;
use super::news::{News, begins_election};
use super::states::State;

/// Something to read aloud.
#[derive(Clone, Debug, PartialEq)]
pub enum Announcement<'a> {
    News(News),
    /// The state of an election that has begun.
    Election(State),
    /// What the caption leaves to other parts of the page: a changed setting, or the finding of a check.
    Event(&'a Event),
}

impl<'a> Analysis<'a> {
    /// Returns what has happened from the event `seq` on, in order.
    pub fn announcements(self, seq: u64) -> Vec<Announcement<'a>> {
        let mut all = Vec::new();
        let mut has_election = false;
        for event in self.milestones(seq, Default::default()).into_iter().rev() {
            has_election |= begins_election(event);
            let news = self.news_in(event);
            let has_details = match event.kind {
                EventKind::Violation(_) => true,
                EventKind::Fault(_) => news.is_none(),
                _ => false,
            };
            if let Some(news) = news {
                // For example, "partitioned" replaces the news of the first link that was cut.
                all.pop_if(|last| matches!(last, Announcement::News(earlier) if news.includes(earlier)));
                all.push(Announcement::News(news));
            }
            if has_details {
                all.push(Announcement::Event(event));
            }
        }
        if has_election && let Some(election) = self.states().into_iter().find(State::is_election) {
            all.push(Announcement::Election(election));
        }
        all
    }
}
