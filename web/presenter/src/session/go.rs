//! Moves between slots. Nothing here changes a run: each slot shows what the user has left there.

use mini_raft_course::typed_logs::TypedLogs;
use mini_raft_sim::scenario::{Scenario, library};

use super::bookmark::{Bookmark, RunBookmark};
use super::player::{Destination, KeptRun};
use super::{ActiveRun, NoticeView, PageSession, Tone, play_scenario};
use crate::links::fragment;
use crate::msg::{LibraryMsg, PageMode, RunSlot};
use crate::text;

/// The logs with which Figure 8 begins.
const EQUAL_LOGS: &str = "1/1/1/1/1";

impl PageSession {
    /// The slot that the page shows. It watches a cluster before it has a run of it.
    pub(super) fn slot(&self) -> &RunSlot {
        if self.live.is_watched() { &RunSlot::Cluster } else { &self.run().slot }
    }

    /// Shows a slot in a mode. Returns false, and stays, if the slot has nothing that the page can show.
    pub(super) fn go(&mut self, slot: &RunSlot, mode: PageMode) -> bool {
        let is_shown = self.slot() == slot || self.restore(slot).is_some();
        if is_shown {
            self.chosen_mode = mode;
            if mode == PageMode::Learn {
                self.course.enter_lesson_of_run(&mut self.player);
            }
        }
        self.player.revision += 1;
        self.propagate();
        is_shown
    }

    pub(super) fn go_to_play(&mut self, mode: PageMode) {
        self.go_or_begin(RunSlot::Play, mode, play_scenario::new());
    }

    /// Returns to the last run by hand, wherever that came from. Without one, it begins a lecture.
    pub(super) fn go_to_lecture(&mut self) {
        let last = self.player.slots.last_lecture().filter(|slot| *slot != RunSlot::Lecture);
        let has_returned =
            last.is_some_and(|slot| self.go(&slot, PageMode::Play) && self.run().began_by_hand);
        if !has_returned {
            self.go_or_begin(RunSlot::Lecture, PageMode::Play, lecture_scenario());
        }
        // A tab that was open before an update may have stored a simulation in this slot.
        if !self.run().began_by_hand {
            self.player.load_at(Destination::Replacement, lecture_scenario(), None);
        }
    }

    /// Gives a slot to the run with which the page has started, if no link and no bookmark has replaced it.
    pub(super) fn find_slot_for_first_run(&mut self) {
        if *self.slot() != RunSlot::Unnamed {
            return;
        }
        let has_run_of_play = self.player.slots.has(&RunSlot::Play);
        // Going to Play's run would cancel what the link has begun.
        if !self.shows_first_example() || (has_run_of_play && self.is_preparing_run()) {
            self.player.run.slot = self.player.slots.new_slot();
        } else if !has_run_of_play || !self.go(&RunSlot::Play, self.mode()) {
            self.player.run.slot = RunSlot::Play;
        }
    }

    /// Whether the page searches for a run, or reads one.
    pub(super) fn is_preparing_run(&self) -> bool {
        self.counterexamples.is_searching() || self.loader.is_loading()
    }

    /// Stores the run on the screen in its slot.
    pub(super) fn save(&mut self) {
        // An answer on its way to the next caption would not stop there after a reload.
        let is_playing = self.player.is_playing() && !self.is_on_way_to_caption();
        self.player.save_as_playing(is_playing);
    }

    /// Returns the fragment that opens the slot in another browser. Empty for free play, a cluster, and what came from a
    /// file.
    pub(super) fn link_to_slot(&self) -> String {
        if let Some(log) = self.message_log().filter(|log| !log.file.link.is_empty()) {
            return format!("#messages={}", log.file.link);
        }
        if let Some(entry) = self.faq_entry() {
            return fragment::faq_link(&entry.id);
        }
        if self.live.is_watched() {
            return String::new();
        }
        if self.shows_lesson() {
            return self.course.link();
        }
        // The library's first scenario is free play.
        match self.run().library_index {
            Some(position @ 1..) => format!("#s={}", library()[position].stem),
            _ => String::new(),
        }
    }

    /// Puts a saved simulation on the screen. Returns `None` if this version cannot read it.
    pub(super) fn restore_run(&mut self, slot: RunSlot, saved: RunBookmark) -> Option<()> {
        if slot.lesson().is_some() {
            return self.course.resume(slot, saved, &mut self.player);
        }
        let speed = self.player.playback.speed();
        let start = match &saved.lesson {
            Some(lesson) => self.course.start_of_copy(lesson)?,
            None => {
                let scenario = saved.scenario()?;
                let position = self.library.scenarios().iter().position(|known| *known == scenario);
                let seed = scenario.setup.seed;
                ActiveRun::start(scenario, position, seed, speed)
            }
        };
        saved.replay(slot, start, &mut self.player)
    }

    /// Tells the user that the run which has left the screen is kept, and offers the way back. `mode` has shown it.
    pub(super) fn announce_kept_run(&mut self, mode: PageMode) {
        let (words, way_back) = match self.player.kept_run.take() {
            Some(KeptRun::Replaced) => (text::branches::KEPT, LibraryMsg::ReturnToReplaced),
            // In Learn, Play's run only stands beside the list of lessons, so nobody misses it.
            Some(KeptRun::Left(RunSlot::Play)) if mode == PageMode::Learn => return,
            Some(KeptRun::Left(slot)) if slot != self.run().slot => {
                (text::branches::KEPT, LibraryMsg::ReturnTo { slot, mode })
            }
            Some(KeptRun::Log(slot)) => {
                (text::message_log::KEPT, LibraryMsg::ReturnTo { slot, mode: PageMode::Laboratory })
            }
            _ => return,
        };
        let notice = NoticeView::short(Tone::Plain, words.get());
        self.player
            .notices
            .append(notice.offering(text::branches::RETURN.to_string(), vec![way_back.into()]));
    }

    fn go_or_begin(&mut self, slot: RunSlot, mode: PageMode, scenario: Scenario) {
        let had_run = self.player.slots.has(&slot);
        if self.go(&slot, mode) {
            return;
        }
        self.player.load_at(Destination::Slot(slot), scenario, None);
        self.chosen_mode = mode;
        if had_run {
            self.player.notices.show(NoticeView::short(Tone::Bad, text::share::BOOKMARK_LOST.get()));
        }
    }

    fn restore(&mut self, slot: &RunSlot) -> Option<()> {
        // While the page connects to a cluster, the last run is still on the screen.
        if self.run().slot == *slot {
            self.live.stop_watching();
            return Some(());
        }
        if self.player.resume_recording(slot) {
            return Some(());
        }
        match self.player.slots.take(slot)? {
            Bookmark::Run(saved) => self.restore_run(slot.clone(), *saved),
            Bookmark::LinkedLog => None,
            Bookmark::Recording(name) => {
                let free_play = self.library.scenarios()[0].clone();
                self.player.load_at(Destination::Slot(slot.clone()), free_play, Some(0));
                self.player.set_playing(false);
                let notice = NoticeView::short(Tone::Plain, text::share::recording_not_kept(&name));
                self.player.notices.show_pause_reason(notice);
                Some(())
            }
        }
    }
}

/// Returns the scenario with which *Teach by hand* begins.
pub(super) fn lecture_scenario() -> Scenario {
    let scenario = TypedLogs::from_link(EQUAL_LOGS).ok().and_then(|logs| logs.by_hand());
    scenario.expect("equal logs can exist")
}
