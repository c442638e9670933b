//! Keeps the previous run if the user has changed it, so that a click on another scenario does not lose these changes.

use mini_raft_core::scenario::Scenario;
use mini_raft_core::timeline::Branches;

use super::history::EventHistory;
use super::notice::{NoticeView, Tone};
use super::{PageSession, Speech};
use crate::msg::{Breakpoint, LibraryMsg, Msg};
use crate::text::branches::{KEPT, RETURN};

/// A run that another one has replaced, as the user left it.
pub(super) struct Kept {
    run_number: u64,
    scenario: Scenario,
    current: usize,
    seed: u64,
    branches: Branches,
    history: EventHistory,
    breaks: Vec<Breakpoint>,
    speed: f64,
    is_shown: bool,
}

impl PageSession {
    /// Whether there is a run to return to.
    pub fn has_kept(&self) -> bool {
        self.kept.is_some()
    }

    /// Whether the run with this number is kept.
    pub(super) fn keeps(&self, run_number: u64) -> bool {
        self.kept.as_ref().is_some_and(|kept| kept.run_number == run_number)
    }

    /// Keeps the present run if the user has changed it, because another one is about to replace it.
    pub(super) fn keep_run(&mut self) {
        let run_number = self.run_number();
        if self.keeps(run_number) || self.is_record() || !self.was_changed() {
            return;
        }
        self.kept = Some(Kept {
            run_number,
            scenario: self.scenarios[self.current].clone(),
            current: self.current,
            seed: self.seed,
            branches: self.branches.clone(),
            history: std::mem::take(&mut self.history),
            breaks: self.breaks.clone(),
            speed: self.speed,
            is_shown: false,
        });
    }

    /// Returns to the kept run, at the moment where the user left it, and pauses. The present run is kept in turn.
    pub(super) fn return_to_kept(&mut self) {
        let Some(kept) = self.kept.take() else { return };
        self.keep_run();
        let Kept { run_number, scenario, current, seed, branches, history, breaks, speed, .. } = kept;
        let until = scenario.until;
        self.scenarios.truncate(self.library_count);
        if current >= self.library_count {
            self.scenarios.push(scenario);
        }
        (self.current, self.seed, self.breaks) = (current, seed, breaks);
        self.play_as_fast(speed);
        self.show(branches, history);
        self.course.follow_run(run_number, self.run_number());
        self.rules.follow_run(run_number, self.run_number());
        self.fresh.clear();
        self.set_playing(false);
        self.event_count = self.branches.timeline().event_count();
        self.speech = Speech::default();
        self.announce_moment();
        self.hide_result(self.now() >= until);
    }

    /// Tells the user once that the previous run is kept.
    pub(super) fn show_kept(&mut self) {
        let run_number = self.run_number();
        let Some(kept) = self.kept.as_mut().filter(|kept| !kept.is_shown && kept.run_number != run_number)
        else {
            return;
        };
        kept.is_shown = true;
        let notice = NoticeView::short(Tone::Plain, KEPT);
        self.add_notice(notice.offering(RETURN.to_owned(), vec![Msg::Library(LibraryMsg::ReturnToPrevious)]));
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::sim::Status;

    use super::*;
    use crate::msg::{BranchMsg, ClusterMsg, PlaybackMsg, ShareMsg};
    use crate::session::tests::{led, play_until, session, take};

    fn is_down(session: &PageSession) -> bool {
        session.world().machines().iter().any(|machine| machine.status() == Status::Crashed)
    }

    /// The second script has other steps than the first one, but no user has changed either run.
    #[test]
    fn a_script_after_another_one_changes_no_run() {
        let mut session = session();
        for at in [1, 2] {
            session.update(ShareMsg::RunScript(format!(
                r#"{{"version":1,"nodes":3,"until_ms":9,"steps":[{{"at_ms":{at},"do":"heal"}}]}}"#
            )));
            assert!(!session.has_kept());
        }
    }

    #[test]
    fn a_run_that_was_changed_is_returned_to_after_another_one() {
        let (mut session, _) = led();
        session.update(LibraryMsg::Load(1));
        assert!(!session.has_kept(), "nothing was done in it");
        session.update(LibraryMsg::Load(0));
        session.update(ClusterMsg::Crash(2));
        let left_at = (session.now(), session.event_count);
        session.update(LibraryMsg::Restart { seed: 7 });
        assert_eq!((session.notice().title.as_str(), session.seed, is_down(&session)), (KEPT, 7, false));

        session.update(BranchMsg::Undo);
        assert_eq!(((session.now(), session.event_count), is_down(&session)), (left_at, true));
        assert!(!session.playing && !session.has_kept() && session.seed != 7);
        let leaderships = session.strip().clone();
        session.update(LibraryMsg::Load(3));
        take(&mut session, 0);
        assert!(*session.strip() == leaderships && is_down(&session));
        session.update(PlaybackMsg::Play);
        play_until(&mut session, "it goes on", |session| session.now().0 > left_at.0.0 + 1_000_000);
    }
}
