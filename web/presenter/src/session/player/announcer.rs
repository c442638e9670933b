//! The announcements that wait for a screen reader. `panels::speech` chooses among them, and words them.

use crate::analysis::Analysis;
use crate::analysis::announcements::Announcement;
use crate::analysis::news::News;

/// What a screen reader has not announced yet.
#[derive(Default)]
pub(crate) struct Announcer {
    /// The announcements in order, each with the number of its event, if it has one.
    waiting: Vec<(Announcement, Option<u64>)>,
    /// Whether the user waits for one of them.
    is_urgent: bool,
}

impl Announcer {
    /// Notes what has happened from the event `seq` on.
    pub(super) fn observe(&mut self, analysis: Analysis, seq: u64) {
        for (announcement, seq) in analysis.announcements(seq) {
            self.note(announcement, seq);
        }
    }

    /// Notes only the answers to the visitor's requests, for a jump that passes over all other news.
    pub(super) fn observe_answers(&mut self, analysis: Analysis, seq: u64) {
        for (announcement, seq) in analysis.announcements(seq) {
            if matches!(announcement, Announcement::Answer(_)) {
                self.note(announcement, seq);
            }
        }
    }

    fn note(&mut self, announcement: Announcement, seq: u64) {
        self.is_urgent |= matches!(announcement, Announcement::Answer(_));
        if is_commit(&announcement) {
            self.forget_commit();
        }
        self.waiting.push((announcement, Some(seq)));
    }

    /// Adds what the user has asked for.
    pub(in crate::session) fn push(&mut self, announcement: Announcement) {
        self.waiting.push((announcement, None));
        self.hurry();
    }

    pub(in crate::session) fn say(&mut self, sentence: String) {
        self.push(Announcement::Reply(sentence));
    }

    /// Notes that the user has acted, and waits to hear the effect.
    pub(in crate::session) fn hurry(&mut self) {
        self.is_urgent = true;
    }

    pub(crate) fn is_urgent(&self) -> bool {
        self.is_urgent
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Whether this event is news that waits.
    pub(super) fn has_news_of(&self, seq: u64) -> bool {
        self.waiting
            .iter()
            .any(|(waiting, event)| *event == Some(seq) && matches!(waiting, Announcement::News(_)))
    }

    pub(crate) fn take(&mut self) -> Vec<Announcement> {
        let taken = std::mem::take(self);
        taken.waiting.into_iter().map(|(announcement, _)| announcement).collect()
    }

    /// Discards what happens from the event `seq` on, because the user has gone back in time.
    pub(super) fn forget_from(&mut self, seq: u64) {
        self.waiting.retain(|(_, event)| event.is_none_or(|event| event < seq));
    }

    /// Discards the commit that waits. There is at most one, because there are always new ones.
    pub(crate) fn forget_commit(&mut self) {
        self.waiting.retain(|(announcement, _)| !is_commit(announcement));
    }
}

fn is_commit(announcement: &Announcement) -> bool {
    matches!(announcement, Announcement::News(News::Committed { .. }))
}
