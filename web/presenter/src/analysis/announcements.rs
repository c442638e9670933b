//! Finds the events that a screen reader may announce as the run goes on.
//!
//! An announcement waits in a queue before it is spoken, and the cluster may change meanwhile. So `is_current` checks
//! that a piece of news still holds: the news of a crash is out of date once that server has restarted.

use mini_raft_course::experiments::acts_for_visitor;
use mini_raft_protocol::{NodeId, RoleName};
use mini_raft_sim::cluster::{Event, EventKind, Status};
use mini_raft_sim::servers::{has_broken_link, reaches_majority, works};

use super::Analysis;
use super::links::has_total_loss;
use super::news::{News, begins_election};

/// Something to read aloud.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Announcement {
    News(News),
    /// An election has begun.
    Election,
    /// This event ends a request of the visitor.
    Answer(Box<Event>),
    /// A command that is not news, such as a changed setting.
    Command(Box<Event>),
    /// The finding of a check.
    Finding(Box<Event>),
    /// The user has jumped to another moment.
    Moment,
    /// The page's reply to a control.
    Reply(String),
}

impl Analysis<'_> {
    /// Returns what has happened from the event `seq` on, in order, each with the number of its event.
    pub(crate) fn announcements(self, seq: u64) -> Vec<(Announcement, u64)> {
        let mut all = Vec::new();
        let mut events = self.major_events_since(seq, Default::default());
        // The end of the user's request is both a major event and a request.
        events.dedup_by_key(|event| event.seq);
        for event in events.into_iter().rev() {
            // `Announcement::Answer` has the result of a read.
            let news = self.news_in(event).filter(|news| !matches!(news, News::Read(_)));
            let other = match &event.kind {
                EventKind::Violation(_) => Some(Announcement::Finding(event.clone().into())),
                EventKind::Fault(_) if news.is_none() => Some(Announcement::Command(event.clone().into())),
                EventKind::Return { client, .. } if acts_for_visitor(client) => {
                    Some(Announcement::Answer(event.clone().into()))
                }
                _ if begins_election(event) => Some(Announcement::Election),
                _ => self
                    .fate_of_scripted_writes(event)
                    .filter(|fate| news.as_ref() != Some(fate))
                    .map(Announcement::News),
            };
            if let Some(news) = news {
                // For example, "partitioned" replaces the news of the first link that was cut.
                all.pop_if(|(last, _)| matches!(last, Announcement::News(earlier) if news.includes(earlier)));
                all.push((Announcement::News(news), event.seq));
            }
            if let Some(other) = other {
                all.push((other, event.seq));
            }
        }
        all
    }

    /// Whether this news still describes the cluster. A listener takes it for the present, and sees no picture.
    pub(crate) fn is_current(self, news: &News) -> bool {
        let world = self.world;
        match *news {
            News::Crashed { node, .. } => self.node(node).is_none(),
            News::Paused { node } => self.has_status(node, Status::Paused),
            News::Restarted { node, .. } | News::Resumed { node } => self.has_status(node, Status::Running),
            News::Replaced { node, .. } | News::SnapshotInstalled { node } => self.node(node).is_some(),
            News::OldLeaderRepaired { node, .. } => self.node(node).is_some() && !self.is_leader(node),
            News::Won { node, term, .. } => {
                self.is_leader(node) && self.node(node).is_some_and(|winner| winner.current_term() == term)
            }
            News::Deposed { node, .. } | News::Resigned { node } | News::Retired { node } => {
                !self.is_leader(node)
            }
            News::Committed { leader, .. } => self.is_leader(leader) && reaches_majority(world, leader),
            News::Cut { from, to, .. } => !works(world, from, to),
            News::Partitioned => has_broken_link(world),
            News::HealedOneWay { from, to } => !world.network().is_cut(from, to),
            News::Healed { link: Some((from, to)) } => works(world, from, to),
            News::Healed { link: None } => !has_total_loss(world),
            _ => true,
        }
    }

    pub(super) fn is_leader(self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| node.role() == RoleName::Leader)
    }

    fn has_status(self, id: NodeId, status: Status) -> bool {
        self.world.machine(id).is_some_and(|machine| machine.status() == status)
    }
}
