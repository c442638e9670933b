//! Tests of a user who goes back in time, acts there, returns, and undoes actions.

use std::assert_matches;

use mini_raft_sim::cluster::{Event, EventKind};

use super::*;
use crate::history::event_filter::is_listed;
use crate::history::timeline_summary::TimelineSummary;
use crate::msg::{
    BranchMsg, ClusterMsg, EventFilter, EventsAbout, Follow, Msg, PlaybackMsg, SelectionMsg, ViewMsg,
};

fn ms(millis: u64) -> Micros {
    Micros::from_millis(millis)
}

fn at(millis: u64) -> Msg {
    Msg::Playback(PlaybackMsg::Seek { at_us: ms(millis).0 })
}

/// Returns a session that is paused at this moment.
fn played(millis: u64) -> PageSession {
    let mut session = PageSession::new(1.0);
    session.player.go_to(ms(millis));
    session.player.set_playing(false);
    session
}

fn leader(session: &PageSession) -> u32 {
    session.world().leader().expect("there is a leader").0
}

/// Returns what the page shows: the moment and the latest events. How many events are remembered makes no difference.
fn shown(session: &PageSession) -> (Micros, u64, Vec<Event>, Vec<Event>) {
    let latest = session.past().events.iter().rev().take(200).cloned().collect();
    let major_events = session.past().important.major_events().rev().take(5).cloned().collect();
    (session.now(), session.run().event_count(), latest, major_events)
}

/// Returns the summary that the present branch would have if the run had been played from its start to its end.
fn summarize(session: &PageSession) -> TimelineSummary {
    let mut timeline = session.run().timeline().clone();
    let mut events = Vec::new();
    timeline.seek(timeline.end(), &mut events);
    events.clear();
    timeline.recall(0, &mut events);
    let mut summary = TimelineSummary::default();
    events.iter().for_each(|event| summary.observe(event));
    summary
}

#[test]
fn only_a_move_to_a_distant_moment_counts_as_a_jump() {
    let mut session = played(30_000);
    let before = session.player.jump_count;
    session.update(at(25_000));
    session.update(PlaybackMsg::StepBack);
    assert_eq!(session.player.jump_count, before);
    session.update(at(1_000));
    assert_eq!(session.player.jump_count, before + 1);
    session.update(at(29_000));
    let before = session.player.jump_count;
    session.update(PlaybackMsg::SkipAhead);
    assert_eq!(session.player.jump_count, before);
}

fn assert_painted(session: &PageSession, when: &str) {
    let painted = |summary: &TimelineSummary| {
        let commits: Vec<_> = summary.commits().collect();
        (summary.leaderships().to_vec(), summary.marks().to_vec(), commits)
    };
    assert_eq!(painted(session.run().timeline_summary()), painted(&summarize(session)), "{when}");
}

#[test]
fn skipping_ahead_goes_ten_seconds_on_from_wherever_the_user_is() {
    let mut session = played(20_000);
    session.update(at(3_000));
    session.update(PlaybackMsg::Play);
    session.update(PlaybackMsg::SkipAhead);
    assert_eq!((session.now(), session.player.is_playing()), (ms(13_000), false));
    session.update(PlaybackMsg::SkipAhead);
    assert_eq!(session.now(), ms(23_000));
    assert_painted(&session, "all of it is in the summary");
}

/// After a long jump back, the session knows the same past events as after playing up to that moment.
#[test]
fn a_jump_gives_the_same_past_events_as_playing() {
    let mut session = played(60_000);
    assert!(session.run().event_count() > 10_000);
    for millis in [30_000, 5_000, 29_000, 59_000, 400, 30_100] {
        session.update(at(millis));
        let fresh = played(millis);
        assert_eq!(shown(&session), shown(&fresh), "at {millis} ms");
        let state_changes = |session: &PageSession| {
            let all = session.past().important.diagram_data().state_changes(u64::MAX).copied();
            all.collect::<Vec<_>>()
        };
        assert_eq!(state_changes(&session), state_changes(&fresh), "at {millis} ms");
    }
    assert_painted(&session, "after going back and forth");
}

#[test]
fn a_drag_stops_at_the_end_of_what_is_known() {
    let mut session = played(2_000);
    session.update(at(1_000));
    session.update(at(9_000));
    assert_eq!(session.now(), ms(2_000));
    assert!(!session.player.is_playing());
}

/// The old future is kept as a branch, and the user can return to it.
#[test]
fn a_command_in_the_past_begins_a_branch() {
    let mut session = played(3_000);
    let old = shown(&session);
    session.update(at(1_000));
    let fell = leader(&session);
    session.update(ClusterMsg::Crash(fell));
    assert_eq!(session.run().branches().others().count(), 1);
    session.player.go_to(ms(3_000));
    assert_painted(&session, "in the new branch");
    let new = shown(&session);
    assert!(session.run().timeline_summary().leaderships().len() > 1, "another leader is elected");
    session.update(BranchMsg::Switch(0));
    assert_eq!(shown(&session), old);
    assert_painted(&session, "in the old branch");
    session.update(BranchMsg::Switch(1));
    assert_eq!(shown(&session), new);
    session.update(BranchMsg::Rename { branch: 0, name: "  calm  ".to_owned() });
    let (first, _) = session.run().branches().others().next().expect("the old one");
    assert_eq!(text::branches::name(first), "calm");
    assert!(text::branches::name(session.run().branches().current()).ends_with("crashes"));
    session.update(BranchMsg::Delete(0));
    assert_eq!(session.run().branches().others().count(), 0);
}

#[test]
fn what_was_done_is_undone_and_done_again() {
    let mut session = played(1_000);
    let before = shown(&session);
    let fell = leader(&session);
    session.update(ClusterMsg::Isolate(fell));
    session.update(ClusterMsg::Crash(fell));
    let after = shown(&session);
    session.update(BranchMsg::Undo);
    session.update(BranchMsg::Undo);
    assert_eq!(shown(&session), before);
    assert_painted(&session, "undone");
    session.update(BranchMsg::Undo);
    assert_eq!(session.refusal(), Some(text::branches::NOTHING_TO_UNDO.get()));
    session.update(BranchMsg::Redo);
    session.update(BranchMsg::Redo);
    assert_eq!(shown(&session), after);
    assert_eq!(session.run().branches().others().count(), 0, "nothing is left of it");
    assert_painted(&session, "done again");
}

/// After any moves and actions, the summary for the timeline matches the run.
#[test]
fn the_summary_stays_true_after_jumps_and_commands() {
    for seed in 0..6 {
        let mut rng = mini_raft_protocol::rng::Rng::new(seed);
        let mut session = played(2_000);
        for turn in 0..40 {
            let node = rng.below(5) as u32;
            let branch = rng.below(6) as u32;
            match rng.below(9) {
                0..3 => session.update(at(rng.below(6_000))),
                3 => session.player.go_to(session.now() + ms(rng.below(2_000))),
                4 => session.update(ClusterMsg::Crash(node)),
                5 => session.update(ClusterMsg::Restart(node)),
                6 => session.update(BranchMsg::Undo),
                7 => session.update(BranchMsg::Redo),
                _ => session.update(BranchMsg::Switch(branch)),
            }
            assert_painted(&session, &format!("seed {seed}, turn {turn}"));
        }
    }
}

/// The user can step forward and back through the events of the filtered list.
#[test]
fn the_user_can_jump_between_events_of_one_kind() {
    let mut session = played(1_000);
    let node = Some((leader(&session) + 1) % 5);
    session.update(ViewMsg::FilterEvents(EventFilter { node, about: EventsAbout::Messages }));
    let mut seen = Vec::new();
    for turn in [Direction::Next, Direction::Next, Direction::Next, Direction::Previous, Direction::Previous]
    {
        session.update(SelectionMsg::StepEvent(turn));
        let event = session.selection.event_here(session.run()).expect("one is selected");
        let event = session.past().event(event).expect("it is remembered").clone();
        assert!(is_listed(&event, session.view_options.event_filter));
        assert_eq!(event.at, session.now());
        seen.push(event.seq);
    }
    assert!(seen[0] < seen[1] && seen[1] < seen[2]);
    assert_eq!((seen[3], seen[4]), (seen[1], seen[0]));
    session.update(ViewMsg::FilterEvents(EventFilter { node: None, about: EventsAbout::Elections }));
    session.update(SelectionMsg::StepEvent(Direction::Previous));
    let event =
        session.selection.event_here(session.run()).and_then(|event| session.past().event(event).cloned());
    assert_matches!(event.expect("there was an election").kind, EventKind::Fact(_) | EventKind::Vote { .. });
    // A healthy cluster holds no elections, so that the search ends without a result.
    let stood_at = session.now();
    session.update(SelectionMsg::StepEvent(Direction::Next));
    session.update(SelectionMsg::StepEvent(Direction::Next));
    while session.refusal().is_none() {
        session.update(SelectionMsg::StepEvent(Direction::Next));
    }
    assert!(session.now() >= stood_at && session.now() < ms(1_000));
}

/// A search that finds nothing changes neither the moment nor the known part of the run.
#[test]
fn a_failed_search_does_not_extend_the_run() {
    for stands_at in [1_000, 2_000] {
        let mut session = played(2_000);
        session.update(at(stands_at));
        let before = shown(&session);
        assert_eq!(session.selection.step_to(Direction::Next, &mut session.player, |_| false), None);
        assert!(session.refusal().is_some());
        assert_eq!((shown(&session), session.run().timeline().end()), (before, ms(2_000)));
        assert_painted(&session, "as before");
        session.player.go_to(ms(3_000));
        assert_painted(&session, "played on");
    }
}

/// Important events are remembered even if they happened long ago, and the user can jump back to them.
#[test]
fn an_old_election_is_found_with_its_causes() {
    let mut session = played(60_000);
    session.update(ViewMsg::FilterEvents(EventFilter { node: None, about: EventsAbout::Elections }));
    session.update(SelectionMsg::StepEvent(Direction::Previous));
    assert_eq!(session.refusal(), None);
    assert!(session.now() < ms(2_000), "{:?}", session.now());
    // The cause of an event is found even if the event is selected from far away.
    let Selection::Event(event) = session.selection.current() else { panic!("it is selected") };
    session.update(PlaybackMsg::SkipAhead);
    session.update(SelectionMsg::Select(Selection::Event(event)));
    session.update(SelectionMsg::Follow(Follow::Cause));
    assert!(session.refusal().is_none() && session.now() < ms(2_000), "{:?}", session.refusal());
}

/// After the user has gone back, the effects of an event may be in the known future. The user can move on to them.
#[test]
fn the_user_can_jump_to_a_future_effect() {
    let mut session = played(1_000);
    let elected = |event: &&Event| text::event(event).contains("becomes the leader");
    let Event { seq, at, .. } = *session.past().events.iter().find(elected).expect("an election");
    session.update(SelectionMsg::JumpToEvent { at_us: at.0, event: seq });
    let stood = session.run().event_count();
    while session.run().event_count() <= stood {
        session.update(SelectionMsg::Follow(Follow::Effect));
        assert_eq!(session.refusal(), None);
    }
}

/// Refusals disappear by themselves, and so do notices that are neither bad news nor the reason for a pause.
#[test]
fn notices_expire() {
    let mut session = played(3_000);
    session.update(at(1_000));
    session.update(ClusterMsg::Crash(0));
    assert_eq!(session.notice().title, text::branches::BEGUN.get());
    session.update(ClusterMsg::Crash(0));
    assert!(session.refusal().is_some());
    for wall_ms in [0.0, 7_000.0, 9_000.0, 11_000.0] {
        session.player.expire(wall_ms);
        assert_eq!(session.refusal().is_some(), wall_ms < 8_000.0, "{wall_ms}");
        assert_eq!(session.notice().title.is_empty(), wall_ms > 10_000.0, "{wall_ms}");
    }
    assert!(!session.player.has_expiring());
}

/// A user who acts during a scenario is told that its steps will continue, and can leave them out.
#[test]
fn the_later_steps_of_a_scenario_can_be_left_out() {
    let mut session = loaded(|scenario| scenario.name.starts_with("Figure 8: a majority"));
    session.player.go_to(ms(50));
    session.update(PlaybackMsg::Pause);
    session.update(ClusterMsg::Crash(3));
    assert_eq!(session.notice().title, text::branches::GOES_ON.get());
    let (stood, steps) = (session.now(), session.run().timeline().journal().len());
    take(&mut session, 0);
    assert!(session.player.is_playing() && session.run().later_steps().is_empty());
    assert_eq!((session.now(), session.run().branches().others().count()), (stood, 1));
    session.update(BranchMsg::Undo);
    assert_eq!((session.now(), session.run().timeline().journal().len()), (stood, steps));

    // Future steps can also be left out one by one, without moving there.
    let rest = session.run().later_steps().len();
    let names = |count: usize| format!("and {} more. Press play.", count - 1);
    for left in 1..4 {
        let last = session.run().timeline().journal().len() - 1;
        session.update(BranchMsg::LeaveOut(last));
        assert_eq!((session.now(), session.run().timeline().journal().len()), (stood, steps - left));
    }
    assert_eq!(session.run().branches().others().count(), 2, "all of them in one branch");
    assert!(session.notice().title.ends_with(&names(3)), "{:?}", session.notice());
    session.update(BranchMsg::LeaveOutRest);
    assert!(session.notice().title.ends_with(&names(rest)), "{:?}", session.notice());
    session.update(ClusterMsg::Restart(3));
    session.player.go_to(ms(400));
    assert_painted(&session, "without the rest");
    session.update(BranchMsg::Undo);
    assert!(
        session.now() == stood && session.run().later_steps().is_empty(),
        "undoing an act brings back no steps"
    );
}
