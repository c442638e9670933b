//! The summary of a whole branch, including the part after the present moment.

use std::collections::VecDeque;

use mini_raft_course::experiments::ResultHistory;
use mini_raft_course::faq::Entry;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::Event;

use crate::analysis::series::SeriesEvents;
use crate::history::important_events::is_branch_milestone;
use crate::history::lost_entries::LostEntries;
use crate::history::push_bounded;
use crate::history::story_events::StoryEvents;
use crate::history::timeline_summary::TimelineSummary;
use crate::history::writes::WriteHistory;

/// Maximum number of events that are kept one by one: role changes, votes, crashes, and requests of the user.
const MILESTONES_MAX: usize = 4_000;

/// The summary of a branch, from its start to the latest moment that it has reached.
#[derive(Clone, Default)]
pub(super) struct BranchSummary {
    /// The events that are kept one by one, including those after the present moment.
    pub(super) milestones: VecDeque<Event>,
    pub(super) timeline: TimelineSummary,
    pub(super) story: StoryEvents,
    pub(super) results: ResultHistory,
    pub(super) series: SeriesEvents,
    pub(super) writes: WriteHistory,
    pub(super) lost_entries: LostEntries,
}

impl BranchSummary {
    /// Begins a summary. In the run of an answer, it also keeps what the columns of that answer list.
    pub(super) fn new(answer: Option<&'static Entry>) -> BranchSummary {
        let run = answer.and_then(|entry| entry.run.as_ref());
        let series = run.map(|run| SeriesEvents::new(&run.columns)).unwrap_or_default();
        BranchSummary { series, ..BranchSummary::default() }
    }

    /// Processes an event, unless it was processed before. Events come in order.
    pub(super) fn observe(&mut self, event: &Event) {
        self.timeline.observe(event);
        self.story.observe(event);
        self.results.observe(event);
        self.series.observe(event);
        self.writes.observe(event);
        self.lost_entries.observe(event, &self.writes);
        if is_branch_milestone(&event.kind) && self.milestones.back().is_none_or(|last| last.seq < event.seq)
        {
            push_bounded(&mut self.milestones, event.clone(), MILESTONES_MAX);
        }
    }

    /// The kept events before this one.
    pub(super) fn before(&self, seq: u64) -> impl Iterator<Item = &Event> {
        self.milestones.iter().take_while(move |event| event.seq < seq)
    }

    /// Forgets everything from this moment on, because the run continues differently. Returns the number of the first
    /// event that must be processed again.
    pub(super) fn cut(&mut self, at: Micros) -> u64 {
        while self.milestones.pop_back_if(|event| event.at >= at).is_some() {}
        self.results.cut(at);
        self.series.cut(at);
        self.writes.cut(at);
        self.lost_entries.cut(at);
        let first = self.timeline.cut(at);
        self.story.cut(at, first)
    }
}
