//! Tests of break-points.

use super::*;
use crate::msg::{BreakCondition, Breakpoint, ClusterMsg, LibraryMsg, PlaybackMsg, ShareMsg};
use crate::session::player::breakpoints::stops;

fn stopped(points: &[Breakpoint]) -> PageSession {
    let mut session = session();
    session.update(PlaybackMsg::SetBreakpoints(points.to_vec()));
    session.update(PlaybackMsg::SetSpeed(10.0));
    play_until(&mut session, "a break-point", |session| !session.player.is_playing());
    session
}

fn on(when: BreakCondition, node: Option<u32>) -> Breakpoint {
    Breakpoint { when, node, on: true }
}

#[test]
fn the_run_stops_at_the_exact_event_and_names_the_breakpoint() {
    let session = stopped(&[on(BreakCondition::Leads, None)]);
    let leader = session.world().leader().expect("just elected");
    let last = session.past().events.back().expect("it happened");
    // The new leader sends its first messages in the same step, so its election need not be the last event.
    let Selection::Event(event) = session.selection.current() else { panic!("the event is selected") };
    assert!(event <= last.seq && last.at == session.world().now());
    assert_eq!(session.notice().title, "Paused by a break-point: when any node becomes the leader.");
    assert!(session.notice().lines[0].starts_with(&leader.to_string()), "{:?}", session.notice());
}

#[test]
fn the_run_continues_from_one_breakpoint_to_the_next() {
    let mut session = stopped(&[on(BreakCondition::Receives("append-entries"), Some(2))]);
    let first = session.past().events.len();
    session.update(PlaybackMsg::Play);
    assert!(session.notice().title.is_empty(), "it is no longer news");
    play_until(&mut session, "the next", |session| !session.player.is_playing());
    assert!(session.past().events.len() > first);
    let message =
        session.past().events.iter().rev().find(|event| stops(&session.player.breakpoints.list[0], event));
    assert_eq!(message.map(|event| event.at), Some(session.world().now()));
}

/// Events that were simulated beyond the break-point are discarded, and do not become another branch.
#[test]
fn a_command_at_a_breakpoint_begins_no_branch() {
    let mut session = stopped(&[on(BreakCondition::Leads, None)]);
    session.update(ClusterMsg::Crash(0));
    assert_eq!(session.run().branches().others().count(), 0);
    session.update(PlaybackMsg::SetBreakpoints(Vec::new()));
    session.update(PlaybackMsg::Play);
    play_until(&mut session, "some time", |session| session.past().events.len() > 500);
    assert!(session.past().events.iter().map(|event| event.seq).eq(0..session.run().event_count()));
}

#[test]
fn a_violation_does_not_stop_the_run_if_its_breakpoint_is_off() {
    let mut session = before_a_violation();
    session.update(PlaybackMsg::SetBreakpoints(vec![Breakpoint {
        on: false,
        ..Breakpoints::default().list[0]
    }]));
    play_until(&mut session, "a violation", |session| {
        !session.run().present().checks().violations().is_empty()
    });
    assert!(session.player.is_playing());
}

#[test]
fn breakpoints_survive_a_restart_but_not_a_change_of_scenario() {
    let mut session = stopped(&[on(BreakCondition::Leads, None)]);
    session.update(LibraryMsg::Restart { seed: 7 });
    assert_eq!(session.player.breakpoints.list, [on(BreakCondition::Leads, None)]);
    session.update(LibraryMsg::Load(1));
    assert_eq!(session.player.breakpoints.list, Breakpoints::default().list);
}

#[test]
fn breakpoints_survive_a_reload() {
    let mut all = crate::text::breakpoints::WHEN.map(|(when, _)| on(when, Some(2))).to_vec();
    all.push(Breakpoint { on: false, ..on(BreakCondition::Leads, None) });
    for points in [all, Vec::new()] {
        let mut session = session();
        session.update(PlaybackMsg::SetBreakpoints(points.clone()));
        assert_eq!(super::bookmarks::reloaded(&mut session).player.breakpoints.list, points);
    }
}

/// A jump beyond the known part stops at a break-point too. A violation from before the jump does not stop it.
#[test]
fn skipping_ahead_stops_at_breakpoints_too() {
    let mut session = loaded(|scenario| scenario.name == "A clock drifts, and a read is stale");
    session.update(PlaybackMsg::SkipAhead);
    assert!(session.world().now() < Micros::from_millis(3_000), "{:?}", session.world().now());
    assert!(session.notice().title.starts_with("Paused by a break-point"), "{:?}", session.notice());
    assert_eq!(session.run().present().checks().violations().len(), 1);
    let stopped_at = session.world().now();
    session.update(PlaybackMsg::SkipAhead);
    assert_eq!(session.world().now(), stopped_at + Micros::from_millis(10_000));
    let title = &session.notice().title;
    assert!(title.starts_with("The scenario ends at 4.500 s"), "the end was not reached before: {title}");
}

#[test]
fn a_jump_that_stops_just_before_the_end_keeps_the_result_for_later() {
    let mut session = session();
    session.update(ShareMsg::RunScript(r#"{"version":1,"nodes":3,"until_ms":450}"#.to_owned()));
    session.update(PlaybackMsg::SetBreakpoints(vec![on(BreakCondition::Leads, None)]));
    session.update(PlaybackMsg::SkipAhead);
    assert!(session.world().leader().is_some() && session.world().now() < Micros::from_millis(450));
    session.update(PlaybackMsg::SkipAhead);
    assert!(session.notice().title.starts_with("The scenario ends"), "{:?}", session.notice());
}

#[test]
fn stopping_after_the_last_event_goes_back_to_its_time() {
    let mut session = stopped(&[on(BreakCondition::Leads, None)]);
    session.update(PlaybackMsg::SetBreakpoints(Vec::new()));
    session.update(PlaybackMsg::SkipAhead);
    let last = session.past().events.back().expect("much has happened").clone();
    assert!(last.at < session.world().now());
    session.player.stop_after(&last);
    assert_eq!((session.world().now(), session.run().event_count()), (last.at, last.seq + 1));
}
