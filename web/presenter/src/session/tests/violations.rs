//! Tests of the pause at a violation.

use std::assert_matches;

use mini_raft_sim::cluster::EventKind;

use super::*;
use crate::msg::{ClusterMsg, PlaybackMsg, ShareMsg};

const PAUSED: &str = "Paused, because a check fails.";

fn stopped() -> PageSession {
    let mut session = before_a_violation();
    play_until(&mut session, "a violation", |session| {
        !session.run().present().checks().violations().is_empty()
    });
    session
}

#[test]
fn the_run_stops_at_the_exact_event_and_says_why() {
    let mut session = stopped();
    assert!(!session.player.is_playing());
    let Selection::Event(event) = session.selection.current() else { panic!("the event is selected") };
    let event = session.past().event(event).expect("it happened");
    assert_matches!(event.kind, EventKind::Violation(_));
    assert_eq!(event.at, session.now());
    assert_eq!(session.notice().title, PAUSED);
    session.update(PlaybackMsg::Play);
    assert!(session.notice().title.is_empty(), "it is no longer news");
}

/// Events that were simulated beyond the violation are discarded, and do not become another branch.
#[test]
fn a_command_at_a_violation_begins_no_branch() {
    let mut session = stopped();
    session.update(ClusterMsg::Crash(1));
    assert_eq!((session.refusal(), session.run().branches().others().count()), (None, 0));
    session.update(PlaybackMsg::RunTo { at_us: 400_000 });
    assert!(session.past().events.iter().map(|event| event.seq).eq(0..session.run().event_count()));
}

/// A jump beyond the known part stops at a violation too. One from before the jump does not stop it.
#[test]
fn skipping_ahead_stops_at_a_violation_too() {
    let mut session = loaded(|scenario| scenario.name == "A clock drifts, and a read is stale");
    session.update(PlaybackMsg::SkipAhead);
    assert!(session.world().now() < Micros::from_millis(3_000), "{:?}", session.world().now());
    assert_eq!(session.notice().title, PAUSED);
    assert_eq!(session.run().present().checks().violations().len(), 1);
    let stopped_at = session.world().now();
    session.update(PlaybackMsg::SkipAhead);
    assert_eq!(session.world().now(), stopped_at + Micros::from_millis(10_000));
    let title = &session.notice().title;
    assert!(title.starts_with("The scenario ends at 4.500 s"), "the end was not reached before: {title}");
}

#[test]
fn a_jump_that_stops_just_before_the_end_keeps_the_result_for_later() {
    let mut session = loaded(|scenario| scenario.name == "A clock drifts, and a read is stale");
    session.update(PlaybackMsg::SkipAhead);
    let violated_at = session.now();
    let mut scenario = session.run().scenario.clone();
    scenario.end_at(violated_at + Micros::from_millis(1));
    session.update(ShareMsg::RunScript(scenario.to_json()));
    session.update(PlaybackMsg::SkipAhead);
    assert_eq!((session.now(), session.notice().title.as_str()), (violated_at, PAUSED));
    session.update(PlaybackMsg::SkipAhead);
    assert!(session.notice().title.starts_with("The scenario ends"), "{:?}", session.notice());
}

#[test]
fn stopping_after_the_last_event_goes_back_to_its_time() {
    let (mut session, _) = led();
    session.update(PlaybackMsg::SkipAhead);
    let last = session.past().events.back().expect("much has happened").clone();
    assert!(last.at < session.world().now());
    session.player.stop_after(&last);
    assert_eq!((session.world().now(), session.run().event_count()), (last.at, last.seq + 1));
}
