//! The announcements for screen readers.

use mini_raft_core::raft::{Fact, Index};
use mini_raft_core::sim::{Command, Event, EventKind};

use crate::account::news::{is_announced, only_steers_move};
use crate::text;

/// What a screen reader has not announced yet.
#[derive(Default)]
pub struct Announcer {
    /// The sentences about important events, in order.
    news: Vec<String>,
    /// The first and the last entry that were committed since the last announcement. They share one sentence, because
    /// there are always new ones.
    committed: Option<(Index, Index)>,
    /// The links that were cut, and those that were healed: the sentence about the first one, and their number.
    links: [Option<(String, u32)>; 2],
}

impl Announcer {
    pub(super) fn observe(&mut self, event: &Event, is_by_hand: bool) {
        match event.kind {
            _ if is_by_hand && only_steers_move(event) => {}
            EventKind::Fact(Fact::Committed { from, to, .. }) => {
                let first = self.committed.map_or(from.next(), |(first, _)| first.min(from.next()));
                self.committed = Some((first, to));
            }
            EventKind::Fault(Command::Cut { .. }) => self.observe_link(0, event),
            EventKind::Fault(Command::Heal { link: Some(_) }) => self.observe_link(1, event),
            _ if is_announced(event) => self.news.push(text::announcement(event)),
            _ => {}
        }
    }

    fn observe_link(&mut self, kind: usize, event: &Event) {
        match &mut self.links[kind] {
            Some((_, count)) => *count += 1,
            first => *first = Some((text::event(event), 1)),
        }
    }

    pub(in crate::session) fn say(&mut self, sentence: String) {
        self.news.push(sentence);
    }

    pub(super) fn has_news(&self) -> bool {
        !self.news.is_empty() || self.links.iter().any(Option::is_some)
    }

    /// Takes the sentences about important events, in order.
    pub fn take(&mut self) -> Vec<String> {
        let mut sentences = std::mem::take(&mut self.news);
        for (links, what) in std::mem::take(&mut self.links).into_iter().zip(text::LINKS_CHANGED) {
            sentences.extend(links.map(|(first, count)| match count {
                1 => first,
                _ => format!("{count} links {what}."),
            }));
        }
        sentences
    }

    /// Discards the commits that were not announced, because the user has moved in time.
    pub(super) fn forget_committed(&mut self) {
        self.committed = None;
    }

    /// Takes the sentence about the committed entries.
    pub fn take_committed(&mut self) -> Option<String> {
        self.committed.take().map(|(first, last)| text::committed(first, last))
    }

    /// Whether there are commits that were not announced yet.
    pub fn has_committed(&self) -> bool {
        self.committed.is_some()
    }
}
