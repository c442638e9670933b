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
        let (mut all, mut has_election) = (Vec::new(), false);
        for event in self.milestones(seq, Default::default()).into_iter().rev() {
            has_election |= begins_election(event);
            let news = self.news_in(event);
            if let Some(news) = &news {
                all.pop_if(|last| matches!(last, Announcement::News(earlier) if news.includes(earlier)));
            }
            let has_details = match event.kind {
                EventKind::Violation(_) => true,
                EventKind::Fault(_) => news.is_none(),
                _ => false,
            };
            all.extend(news.map(Announcement::News));
            all.extend(has_details.then_some(Announcement::Event(event)));
        }
        if has_election {
            all.extend(self.states().into_iter().find(State::is_election).map(Announcement::Election));
        }
        all
    }
}
