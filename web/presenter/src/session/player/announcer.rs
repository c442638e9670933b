//! The announcements for screen readers: the analysis of the run, in the words of the caption.

use crate::analysis::Analysis;
use crate::analysis::announcements::Announcement;
use crate::analysis::news::Importance;
use crate::text::{self, statement};

/// What a screen reader has not announced yet.
#[derive(Default)]
pub struct Announcer {
    /// The sentences about important events, in order.
    news: Vec<String>,
    /// The sentence about the latest commit. It replaces the earlier ones, because there are always new ones.
    committed: Option<String>,
}

impl Announcer {
    /// Notes what has happened from the event `seq` on.
    pub(super) fn observe(&mut self, analysis: Analysis, seq: u64) {
        let world = analysis.world;
        for announcement in analysis.announcements(seq) {
            match announcement {
                Announcement::News(news) if news.importance() == Importance::Routine => {
                    self.committed = Some(statement::news(&news, world));
                }
                // "A majority is enough to go on" would mislead. The caption announces the deadlock itself.
                Announcement::News(news) if analysis.states()[0].is_deadlock() => {
                    self.say(statement::bare_news(&news));
                }
                Announcement::News(news) => self.say(statement::news(&news, world)),
                Announcement::Election(state) => self.say(statement::state(&state, world)),
                Announcement::Event(event) => self.say(text::event(event)),
            }
        }
    }

    pub(in crate::session) fn say(&mut self, sentence: String) {
        self.news.push(sentence);
    }

    pub(super) fn has_news(&self) -> bool {
        !self.news.is_empty()
    }

    /// Takes the sentences about important events, in order.
    pub fn take(&mut self) -> Vec<String> {
        std::mem::take(&mut self.news)
    }

    /// Discards the commit that was not announced, because the user has moved in time.
    pub(super) fn forget_committed(&mut self) {
        self.committed = None;
    }

    /// Takes the sentence about the latest commit.
    pub fn take_committed(&mut self) -> Option<String> {
        self.committed.take()
    }

    /// Whether there is a commit that was not announced yet.
    pub fn has_committed(&self) -> bool {
        self.committed.is_some()
    }
}
