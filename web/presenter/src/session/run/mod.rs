//! The run on the screen: its scenario, its branches, and the events around the present moment.

mod as_scenario;
mod branch_summary;
mod history;
mod moves;
mod replay;

use std::collections::VecDeque;
use std::ops::Range;
use std::rc::Rc;

use mini_raft_course::experiments::Results;
use mini_raft_course::faq::{self, Entry};
use mini_raft_course::illustration::Illustration;
use mini_raft_course::sites::Site;
use mini_raft_course::what_if::safety::log_guarantees_hold;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::check::Checks;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Event, Setup, World};
use mini_raft_sim::scenario::Scenario;
use mini_raft_sim::timeline::{BranchId, Branches, Timeline};

pub(super) use self::as_scenario::scenario_of;
use self::branch_summary::BranchSummary;
use self::history::{EventHistory, first_wanted};
use self::replay::Replay;
use super::counterexample::Case;
use super::course::{CardCopy, LessonBookmark};
use super::player::Goal;
use super::replaced_runs::ReplacedRuns;
use crate::analysis::Analysis;
use crate::analysis::series::WholePast;
use crate::analysis::story::{self, Line};
use crate::history::lost_entries::Loss;
use crate::history::past_events::Past;
use crate::history::story_events::is_in_story;
use crate::history::timeline_summary::TimelineSummary;
use crate::message_log::MessageLog;
use crate::msg::RunSlot;
use crate::text::Names;

/// Real time between the opening of a scenario and the first election timeout, in seconds.
const LEAD_S: f64 = 0.05;
/// Maximum simulated time between the two, in milliseconds.
const LEAD_MS_MAX: f64 = 20.0;

/// The run on the screen. It moves when the [`Player`](super::Player) says so, and knows nothing of the user.
pub struct ActiveRun {
    /// A number that no other run of the session has. The player sets it.
    pub(super) id: u64,
    /// The scenario with which the run began.
    pub scenario: Scenario,
    /// The position of the scenario in the library. `None` if it comes from a file, a link or a lesson.
    pub library_index: Option<usize>,
    /// The seed of the random numbers.
    pub seed: u64,
    /// The message log that this run plays, if it plays one.
    pub(super) message_log: Option<Rc<MessageLog>>,
    /// Whether the run opened as one by hand.
    pub began_by_hand: bool,
    /// Whether requests are drawn with their numbers.
    pub(super) has_request_numbers: bool,
    /// Whether its answer, or some page of its lesson, shows the voting rule. A message keeps its words when the page
    /// turns.
    pub(super) teaches_voting_rule: bool,
    /// Where its servers stand, if a lesson, a common question or a link says so.
    pub(super) sites: Vec<Site>,
    /// The part of the run that its link is about. Playback stops at its end.
    pub scene: Option<Range<Micros>>,
    /// The common question that the scenario answers.
    pub(super) faq_entry: Option<&'static Entry>,
    /// Where it is kept. The player sets it.
    pub(super) slot: RunSlot,
    /// Whether the user has acted in this run, or has chosen its settings.
    pub(crate) is_touched: bool,
    /// The lesson that has begun this run, and the student's state in it. In a numbered slot, the run is a copy.
    pub(super) lesson: Option<LessonBookmark>,
    /// The lesson from which the user has opened this run.
    pub(super) opened_from: Option<LessonBookmark>,
    /// The copy of a card's run that the laboratory has shown last.
    pub(super) copy: Option<CardCopy>,
    pub(super) counterexample: Option<Rc<Case>>,
    /// The other runs of its slot.
    pub(super) replaced: ReplacedRuns,
    /// How many actions Redo brings back in this run before it goes on to a later one.
    pub(super) undo_count: usize,
    /// Where the run is going, after any replay of its saved branches.
    pub(super) goal: Option<Goal>,
    replay: Option<Box<Replay>>,
    branches: Branches,
    history: EventHistory,
    /// Events that are not in the history yet. The buffer is reused, to avoid allocations.
    pending: Vec<Event>,
    /// The earliest moment to which the user can go back.
    pub(super) earliest: Micros,
}

impl ActiveRun {
    /// Takes over a run that has begun. `events` are its events so far.
    pub(super) fn new(scenario: Scenario, timeline: Timeline, events: Vec<Event>) -> ActiveRun {
        // A recording has no states from before the first reports of its nodes.
        let run = timeline.present();
        let earliest = if run.world().record().is_some() { run.now() } else { Micros::ZERO };
        ActiveRun {
            id: 0,
            seed: scenario.setup.seed,
            scenario,
            library_index: None,
            message_log: None,
            began_by_hand: false,
            has_request_numbers: false,
            teaches_voting_rule: false,
            sites: Vec::new(),
            scene: None,
            faq_entry: None,
            slot: RunSlot::Unnamed,
            is_touched: false,
            lesson: None,
            opened_from: None,
            copy: None,
            counterexample: None,
            replaced: ReplacedRuns::default(),
            undo_count: 0,
            goal: None,
            replay: None,
            branches: Branches::new(timeline),
            history: EventHistory::default(),
            pending: events,
            earliest,
        }
    }

    /// Starts a scenario, and advances it to shortly before the first election timeout or the first step, so that
    /// nobody has to wait for them at this speed. Only Play's scenario opens at its very start: a visitor reads the
    /// headline first.
    pub(super) fn start(
        scenario: Scenario,
        library_index: Option<usize>,
        seed: u64,
        speed: f64,
    ) -> ActiveRun {
        let mut events = Vec::new();
        let setup = Setup { seed, ..scenario.setup.clone() };
        if let Some(run) = ActiveRun::by_hand(&scenario, setup.clone()) {
            return ActiveRun { library_index, seed, ..run };
        }
        let mut timeline = Timeline::new(setup, scenario.moments(), &mut events);
        let machines = timeline.present().world().machines();
        let first_timeout = machines
            .iter()
            .filter_map(|machine| Some(machine.to_world(machine.node()?.election_timer()?.deadline)))
            .min();
        let first_step = scenario.steps.iter().map(|step| step.at).min();
        let lead = Micros::from_millis_f64((LEAD_S * 1_000.0 * speed).min(LEAD_MS_MAX));
        if let Some(at) = [first_timeout, first_step].into_iter().flatten().min()
            && !super::play_scenario::is(&scenario)
        {
            timeline.seek(at - lead, &mut events);
        }
        let faq_entry = faq::entry_of(&scenario);
        let sites = faq_entry.map(Entry::sites).unwrap_or_default();
        let illustration = faq_entry.and_then(|entry| entry.run.as_ref()?.shows);
        ActiveRun {
            library_index,
            seed,
            faq_entry,
            sites,
            has_request_numbers: illustration == Some(Illustration::Session),
            teaches_voting_rule: illustration == Some(Illustration::VotingRule),
            history: EventHistory::new(BranchSummary::new(faq_entry)),
            ..ActiveRun::new(scenario, timeline, events)
        }
    }

    /// A number that no other run of the session has.
    pub fn id(&self) -> u64 {
        self.id
    }

    /// The counterexample that this run is, until the user closes its card.
    pub fn counterexample(&self) -> Option<&Case> {
        self.counterexample.as_deref()
    }

    /// The lesson to which Learn leads from this run.
    pub(super) fn lesson_to_return_to(&self) -> Option<&LessonBookmark> {
        self.lesson.as_ref().or(self.opened_from.as_ref())
    }

    /// Whether this is a run by hand that belongs to no lesson, no answer and no counterexample.
    pub(super) fn is_lecture(&self) -> bool {
        self.began_by_hand
            && self.lesson_to_return_to().is_none()
            && self.faq_entry.is_none()
            && self.counterexample.is_none()
    }

    /// Whether this is free play: the first scenario of the library, which has no end and no speed of its own.
    pub fn is_free_play(&self) -> bool {
        self.library_index == Some(0)
    }

    /// Whether this is the run with which Play or the laboratory opens.
    pub(crate) fn is_first_of_mode(&self) -> bool {
        self.is_free_play() || super::play_scenario::is_first_example(&self.scenario)
    }

    /// Whether these are events of a real cluster, recorded or live, instead of a simulation.
    pub fn is_recording(&self) -> bool {
        self.world().record().is_some()
    }

    pub fn branches(&self) -> &Branches {
        &self.branches
    }

    /// The present branch.
    pub fn timeline(&self) -> &Timeline {
        self.branches.timeline()
    }

    /// The run at the present moment, with its checks and its metrics.
    pub fn present(&self) -> &Run {
        self.timeline().present()
    }

    /// The world at the present moment.
    pub fn world(&self) -> &World {
        self.present().world()
    }

    pub fn now(&self) -> Micros {
        self.present().now()
    }

    /// The number of events up to the present moment.
    pub fn event_count(&self) -> u64 {
        self.timeline().event_count()
    }

    /// The names of the servers.
    pub fn names(&self) -> Names {
        let mut names = Names::of(self.world(), &self.scenario);
        names.has_last_entries = self.teaches_voting_rule || self.began_by_hand;
        names.has_request_numbers = self.has_request_numbers;
        names
    }

    /// The remembered events up to the present moment.
    pub fn past(&self) -> Past<'_> {
        Past {
            run: self.present(),
            events: self.history.past(),
            important: self.history.important(),
            writes: &self.history.summary().writes,
            is_recording: self.is_recording(),
        }
    }

    pub(super) fn analysis(&self) -> Analysis<'_> {
        Analysis::new(self.present(), self.past(), self.is_by_hand().then(|| self.timeline()))
    }

    /// The next known events after the present moment, as far as they are remembered.
    pub(super) fn future(&self) -> &VecDeque<Event> {
        self.history.future()
    }

    /// The remembered role changes, votes, crashes and requests of the whole branch, including those after the present
    /// moment.
    pub fn branch_milestones(&self) -> &VecDeque<Event> {
        &self.history.summary().milestones
    }

    /// The summary of the present branch, for the timeline.
    pub fn timeline_summary(&self) -> &TimelineSummary {
        &self.history.summary().timeline
    }

    /// Returns the story of the branch, and whether it reaches back to the start of the run.
    pub(crate) fn story(&self) -> (Vec<Line<'_>>, bool) {
        let kept = &self.history.summary().story;
        let count = self.event_count();
        let is_present_forgotten = kept.forgotten().is_some_and(|forgotten| count <= forgotten);
        if is_present_forgotten {
            let past = self.history.past();
            let events = past.iter().filter(|event| is_in_story(&event.kind));
            let is_whole = past.front().is_none_or(|first| first.seq == 0);
            return (story::story(events, self.world(), count), is_whole);
        }
        (story::story(kept.events().iter(), self.world(), count), kept.forgotten().is_none())
    }

    /// Returns the entries that a server loses in this event. Where Log Matching may not hold, they are unknown.
    pub(crate) fn loss_in(&self, event: &Event) -> Option<Loss> {
        if self.message_log.is_some() || !log_guarantees_hold(self.world()) {
            return None;
        }
        self.history.summary().lost_entries.of(event.seq)
    }

    /// The past since the run began, as far as the columns of its answer list it.
    pub(crate) fn whole_past(&self) -> WholePast<'_> {
        self.history.summary().series.past(self.event_count())
    }

    /// What the run has shown so far of the experiments of Play.
    pub(crate) fn results(&self) -> &Results {
        self.history.summary().results.after(self.event_count())
    }

    /// The time of the last step that is not a scripted client's request. A link has its sender's actions as steps.
    pub(crate) fn last_action_at(&self) -> Option<Micros> {
        let mut steps = self.present().journal().iter();
        steps.rfind(|(_, command)| !super::play_scenario::is_scripted(command)).map(|(at, _)| *at)
    }

    /// The positions of the future steps in the journal.
    pub(super) fn later_steps(&self) -> Range<usize> {
        self.present().journal().len()..self.timeline().journal().len()
    }

    /// Whether events or steps of the present microsecond are still to come, as after *Step forward*.
    pub(super) fn is_within_moment(&self) -> bool {
        let mut whole = self.present().clone();
        whole.run_until(self.now(), &mut Vec::new());
        whole.world().event_count() > self.event_count()
            || whole.journal().len() > self.present().journal().len()
    }

    /// The number of items of the present microsecond that have happened.
    pub(super) fn items_of_moment(&self) -> u64 {
        let mut start = self.timeline().clone();
        start.seek_within(self.now(), 0, &mut Vec::new());
        self.present().items() - start.present().items()
    }

    /// Moves or changes the branches. The events that `change` produces are pending, until one of
    /// [`ActiveRun::record_events`], [`ActiveRun::record_silently`] and [`ActiveRun::enter_branch`] takes them.
    pub(super) fn edit<T>(&mut self, change: impl FnOnce(&mut Branches, &mut Vec<Event>) -> T) -> T {
        change(&mut self.branches, &mut self.pending)
    }

    /// Moves to a moment, however far away. The events that the history lacks there are then pending.
    pub(super) fn jump(&mut self, at: Micros) {
        if self.history.reaches(at) {
            self.branches.seek(at, &mut self.pending);
        } else {
            self.branches.revisit(at, &mut self.pending);
        }
    }

    /// The events that are not in the history yet.
    pub(super) fn pending(&self) -> &[Event] {
        &self.pending
    }

    /// Adds the pending events to the history. Calls `passed` with each event that becomes past.
    pub(super) fn record_events(&mut self, mut passed: impl FnMut(&Event, &Checks)) {
        self.history.extend(self.pending.drain(..));
        let count = self.event_count();
        self.history.close_gap(count);
        if let Some(first) = self.history.gap(count) {
            self.replay_from(first);
        }
        let checks = self.branches.timeline().present().checks();
        self.history.move_to(count, |event| passed(event, checks));
    }

    /// Adds the pending events to the history, as fast as possible.
    pub(super) fn record_silently(&mut self) {
        let count = self.event_count();
        self.history.fast_forward(&mut self.pending, count);
        self.record_events(|_, _| ());
    }

    /// Updates the history after a switch to another branch, or after a change of this one from `parted_at` on.
    pub(super) fn enter_branch(&mut self, parted_at: Micros) {
        let first = self.history.enter(self.branches.current().id, parted_at);
        self.forget_deleted_branches();
        self.pending.clear();
        self.replay_from(first);
        if first != u64::MAX && !self.timeline().is_at_end() {
            self.summarize_future();
        }
    }

    /// Deletes a branch, unless it is the present one.
    pub(super) fn delete_branch(&mut self, id: BranchId) {
        self.branches.delete(id);
        self.forget_deleted_branches();
    }

    /// Whether the diagram shows less of the past than after playing, because the user has jumped to this moment.
    pub(super) fn needs_backfill(&self) -> bool {
        self.history.backfill_from().is_some()
    }

    /// Completes the past in the diagram. This takes longer than a frame.
    pub(super) fn backfill(&mut self) {
        if let Some(first) = self.history.backfill_from() {
            self.replay_from(first);
        }
    }

    /// Completes the summary of a new branch that has later actions of the user. It ends with the last of them.
    fn summarize_future(&mut self) {
        let timeline = self.timeline();
        let Some(last) = timeline.at(timeline.end()).last_command_group() else { return };
        let mut future = self.present().clone();
        let mut events = Vec::new();
        while future.journal().len() < last.position + last.commands.len() && future.step(&mut events) {
            for event in events.drain(..) {
                self.history.summarize(&event);
            }
        }
    }

    fn forget_deleted_branches(&mut self) {
        let others: Vec<BranchId> = self.branches.others().map(|(branch, _)| branch.id).collect();
        self.history.retain(|id| others.contains(&id));
    }

    /// Replays the past, from this event on or from an earlier one.
    fn replay_from(&mut self, first: u64) {
        let count = self.event_count();
        let first = first.min(first_wanted(count));
        self.branches.recall(first, &mut self.pending);
        self.history.fill(first, count, self.pending.drain(..));
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::scenario::library;

    use super::*;
    use crate::session::speed::SPEED_DEFAULT;

    /// At the initial speed, the page shows the election of a leader within two seconds of real time.
    #[test]
    fn a_new_visitor_sees_an_election_within_two_seconds() {
        let scenario = library()[0].scenario();
        let seed = scenario.setup.seed;
        let mut run = ActiveRun::start(scenario, Some(0), seed, SPEED_DEFAULT);
        assert!(run.world().leader().is_none(), "it opens after the election");
        run.jump(run.now() + Micros((2_000_000.0 * SPEED_DEFAULT) as u64));
        assert!(run.world().leader().is_some(), "no leader within two seconds");
    }
}
