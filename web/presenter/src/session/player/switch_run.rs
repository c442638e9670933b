//! Puts another run on the screen. The run that leaves is stored in its slot, or among that slot's replaced runs.

use mini_raft_course::sites::Site;
use mini_raft_sim::scenario::Scenario;

use super::{Announcer, Changes, KeyMoments, Player};
use crate::msg::{LibraryMsg, RunSlot};
use crate::session::bookmark::{Bookmark, RunBookmark};
use crate::session::replaced_runs::ReplacedRuns;
use crate::session::run::ActiveRun;

/// Where a new run goes.
#[derive(Default)]
pub(in crate::session) enum Destination {
    #[default]
    NewSlot,
    /// This slot, whose earlier runs are discarded.
    Slot(RunSlot),
    /// The slot of the run on the screen, which Undo can bring back.
    Replacement,
}

/// What changes with the run. By default, it gets a new slot, and nothing else changes.
#[derive(Default)]
pub(in crate::session) struct Handover {
    pub(in crate::session) destination: Destination,
    /// Whether the run begins paused. A violation in its past then gets no notice.
    pub(in crate::session) is_paused: bool,
    pub(in crate::session) speed: Option<f64>,
}

/// A run that has left the screen, and that the user may miss.
pub(in crate::session) enum KeptRun {
    /// A touched run has stayed in this slot.
    Left(RunSlot),
    /// A message log has stayed in this slot.
    Log(RunSlot),
    /// A touched run was replaced.
    Replaced,
}

/// A recording or a message log that has left the screen. It is too large for a bookmark.
pub(super) struct LeftRecording {
    run: ActiveRun,
    speed: f64,
}

impl Player {
    /// Starts another scenario in a new slot, with its own seed and speed.
    pub(in crate::session) fn load(&mut self, scenario: Scenario, library_index: Option<usize>) {
        self.load_at(Destination::NewSlot, scenario, library_index);
    }

    pub(in crate::session) fn load_at(
        &mut self,
        destination: Destination,
        scenario: Scenario,
        library_index: Option<usize>,
    ) {
        let seed = scenario.setup.seed;
        let speed = self.playback.initial_speed(&scenario, library_index);
        let handover = Handover { destination, is_paused: false, speed: Some(speed) };
        self.begin(ActiveRun::start(scenario, library_index, seed, speed), handover);
    }

    /// Starts the present run again, from this scenario and seed.
    pub(in crate::session) fn restart(&mut self, scenario: Scenario, seed: u64) {
        let library_index = self.run.library_index.filter(|_| scenario == self.run.scenario);
        let mut run = ActiveRun::start(scenario, library_index, seed, self.playback.speed());
        run.is_touched = seed != self.run.seed;
        self.begin_again(run);
    }

    /// Starts the present scenario with other settings. For the user it is still the same scenario, so it keeps the
    /// speed.
    pub(in crate::session) fn restart_as(&mut self, scenario: Scenario) {
        let seed = scenario.setup.seed;
        let mut run = ActiveRun::start(scenario, None, seed, self.playback.speed());
        run.is_touched = true;
        self.begin_again(run);
    }

    /// Where a scenario goes that is to replace the run on the screen. Only a lesson puts runs in its own slots, and
    /// Undo could not bring back a recording.
    pub(in crate::session) fn destination_of_restart(&self) -> Destination {
        if self.run.slot.lesson().is_some() || self.run.is_recording() {
            Destination::NewSlot
        } else {
            Destination::Replacement
        }
    }

    /// Lets the servers of the run that has just begun stand in these sites.
    pub(in crate::session) fn set_sites(&mut self, sites: Vec<Site>) {
        self.stage.sites.clone_from(&sites);
        self.run.sites = sites;
        self.stage.measure(self.run.world());
    }

    /// Plays a new run.
    pub(in crate::session) fn begin(&mut self, mut run: ActiveRun, handover: Handover) {
        match handover.destination {
            Destination::NewSlot => run.slot = self.slots.new_slot(),
            Destination::Slot(slot) => {
                self.slots.forget(&slot);
                run.slot = slot;
            }
            Destination::Replacement => self.keep_for_undo(&mut run),
        }
        self.swap_run(run);
        if let Some(speed) = handover.speed {
            self.playback.set_speed(speed);
        }
        self.set_playing(!handover.is_paused && !self.run.is_by_hand());
        self.process_events();
        // What was lost before the run's first shown moment does not fall now.
        self.stage.clear_fading();
        self.announcer = Announcer::default();
    }

    /// Shows a run that the user has left, and pauses. A simulation has yet to be replayed.
    pub(in crate::session) fn resume(&mut self, run: ActiveRun, speed: f64) {
        self.swap_run(run);
        self.playback.set_speed(speed);
        self.set_playing(false);
        if self.run.is_recording() {
            // It was kept whole. Entering its branch would make the timeline forget what follows the present.
            self.after_move();
        } else {
            self.enter_branch(self.run.now());
        }
        self.announcer = Announcer::default();
        self.is_result_shown = self.run.now() >= self.run.scenario.until;
    }

    /// Shows the recording of this slot again. Returns false unless it is the last one that has left the screen.
    pub(in crate::session) fn resume_recording(&mut self, slot: &RunSlot) -> bool {
        let Some(left) = self.left_recording.take_if(|left| left.run.slot == *slot) else { return false };
        self.resume(left.run, left.speed);
        true
    }

    /// Stores the run on the screen in its slot.
    pub(in crate::session) fn save(&mut self) {
        self.save_as_playing(self.is_playing());
    }

    /// Like [`Player::save`], but says whether the run is to play when it returns.
    pub(in crate::session) fn save_as_playing(&mut self, is_playing: bool) {
        let slot = &self.run.slot;
        if matches!(slot, RunSlot::Cluster | RunSlot::Unnamed) || self.slots.is_changed_elsewhere(slot) {
            return;
        }
        let mut bookmark = Bookmark::of(self);
        if let Bookmark::Run(run) = &mut bookmark {
            run.playing = is_playing;
        }
        self.slots.put(slot, &bookmark);
    }

    /// Stores the run in its slot, and goes on with a copy at this new one.
    pub(in crate::session) fn go_on_with_copy(&mut self, slot: RunSlot) {
        self.save();
        self.run.slot = slot;
        self.run.copy = None;
        self.run.is_touched = false;
        self.run.replaced = ReplacedRuns::default();
        // The replaced runs stay in the old slot.
        if self.notices.offers(&LibraryMsg::ReturnToReplaced.into()) {
            self.notices.dismiss();
        }
    }

    fn begin_again(&mut self, mut run: ActiveRun) {
        if run.scenario.setup.nodes == self.run.scenario.setup.nodes {
            run.sites.clone_from(&self.run.sites);
        }
        run.opened_from = self.run.lesson_to_return_to().cloned();
        // *Teach by hand* returns to the slot of a lecture, which must therefore stay one.
        let ends_lecture = self.run.began_by_hand && !run.began_by_hand;
        let destination = if ends_lecture { Destination::NewSlot } else { self.destination_of_restart() };
        self.begin(run, Handover { destination, ..Handover::default() });
    }

    /// Gives a new run the slot of the one on the screen. That one is kept unless the new run merely repeats it.
    fn keep_for_undo(&mut self, new: &mut ActiveRun) {
        let old = (self.run.is_touched || new.is_touched).then(|| RunBookmark::of(self));
        new.slot = self.run.slot.clone();
        new.replaced = std::mem::take(&mut self.run.replaced);
        new.replaced.push(old);
        // The second click of a double click must not take the notice away.
        if self.run.is_touched || self.notices.offers(&LibraryMsg::ReturnToReplaced.into()) {
            self.kept_run = Some(KeptRun::Replaced);
        }
    }

    /// Puts a run on the screen, stores the old one if it has another slot, and resets what belonged to it.
    fn swap_run(&mut self, mut run: ActiveRun) {
        if run.slot != self.run.slot {
            self.save();
            self.note_left_slot(&run);
        }
        self.last_run_id += 1;
        run.id = self.last_run_id;
        self.notices.dismiss();
        self.notices.clear_refusal();
        self.stage.clear_fading();
        self.stage.sites.clone_from(&run.sites);
        self.stage.measure(run.world());
        self.playback.follows_live = false;
        self.ignores_violations = false;
        self.key_moments = KeyMoments::default();
        self.is_result_shown = false;
        self.run_count += 1;
        self.switch_count += 1;
        self.break_count += 1;
        self.changes = Changes { new_run: true, ..Changes::default() };
        let old = std::mem::replace(&mut self.run, run);
        if old.is_recording() && old.slot != RunSlot::Cluster {
            self.left_recording = Some(LeftRecording { run: old, speed: self.playback.speed() });
        }
    }

    fn note_left_slot(&mut self, new: &ActiveRun) {
        let old = &self.run;
        self.kept_run.take_if(|kept| matches!(kept, KeptRun::Replaced));
        // A student goes from page to page, or from log to log, and needs no way back to the last one.
        let stays_in_course = old.slot.lesson().is_some() && new.slot.lesson().is_some();
        if old.message_log.is_some() && new.message_log.is_none() {
            self.kept_run = Some(KeptRun::Log(old.slot.clone()));
        } else if old.is_touched && !stays_in_course && old.slot != RunSlot::Unnamed {
            self.kept_run = Some(KeptRun::Left(old.slot.clone()));
        }
    }
}
