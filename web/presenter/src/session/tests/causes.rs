//! Tests of the keys that follow causes and effects.

use std::assert_matches;

use mini_raft_course::parts::Parts;
use mini_raft_sim::cluster::EventKind;

use super::*;
use crate::history::causes::{RootCause, chain};
use crate::msg::{ClusterMsg, FieldName, LibraryMsg, NodeField, PlaybackMsg, SelectionMsg};
use crate::panels::inspector::view::inspector_view;
use crate::session::selection::{FORGOTTEN_FIELD, NO_CAUSE};

fn playing_with_leader() -> (PageSession, u32) {
    let mut session = PageSession::new(1.0);
    session.advance(800.0, || false);
    session.update(PlaybackMsg::Pause);
    let leader = session.world().leader().expect("an election takes less").0;
    (session, leader)
}

fn selected_event(session: &PageSession) -> u64 {
    match session.selection.current() {
        Selection::Event(seq) => seq,
        other => panic!("no event is selected, but {other:?}"),
    }
}

/// One key leads from a node back to the first cause of its state. Another key returns to the node, step by step.
#[test]
fn a_key_follows_the_causes_back_and_another_returns() {
    let (mut session, leader) = playing_with_leader();
    session.update(SelectionMsg::Select(Selection::Node(leader)));
    let mut way = Vec::new();
    for _ in 0..60 {
        session.update(SelectionMsg::Follow(Follow::Cause));
        if session.refusal().is_some() {
            break;
        }
        way.push(selected_event(&session));
    }
    assert_eq!(session.refusal(), Some(NO_CAUSE.get()));
    assert!(way.len() > 10 && way.windows(2).all(|pair| pair[1] < pair[0]), "{way:?}");
    let first = session.past().event(selected_event(&session)).expect("it is remembered");
    assert_eq!(chain(session.past(), first).root, RootCause::Timer);
    for event in way.iter().rev().skip(1) {
        session.update(SelectionMsg::Follow(Follow::Back));
        assert_eq!(selected_event(&session), *event);
    }
    session.update(SelectionMsg::Follow(Follow::Back));
    assert_eq!(session.selection.current(), Selection::Node(leader));
    session.update(SelectionMsg::Follow(Follow::Back));
    assert_eq!(session.selection.current(), Selection::Node(leader), "there is nothing before it");
}

/// Moving to an effect and then to its cause returns to the same event.
#[test]
fn an_effect_leads_back_to_its_cause() {
    let (mut session, leader) = playing_with_leader();
    let field = NodeField { node: leader, name: FieldName::CurrentTerm };
    session.update(SelectionMsg::Follow(Follow::Field(field)));
    let stood = selected_event(&session);
    session.update(SelectionMsg::Follow(Follow::Effect));
    assert!(selected_event(&session) > stood);
    session.update(SelectionMsg::Follow(Follow::Cause));
    assert_eq!(selected_event(&session), stood);
    session.update(SelectionMsg::Select(Selection::Nothing));
    session.update(SelectionMsg::Follow(Follow::Back));
    assert_eq!(session.selection.current(), Selection::Nothing, "another choice ends the way");
}

/// If a field has never changed, or its last change is forgotten, the page says so.
#[test]
fn a_field_that_never_changed_says_so() {
    let (mut session, _) = playing_with_leader();
    session.update(LibraryMsg::Restart { seed: 7 });
    session.update(SelectionMsg::Follow(Follow::Field(NodeField { node: 0, name: FieldName::Log })));
    assert_eq!(session.refusal(), Some(FORGOTTEN_FIELD.get()));
    assert_eq!(session.selection.current(), Selection::Nothing);
}

/// A lost message stays on the stage for a moment. Selecting it there selects the event that ended it.
#[test]
fn selecting_a_lost_message_selects_the_event_that_dropped_it() {
    let (mut session, _) = playing_with_leader();
    while session.world().flights().next().is_none() {
        session.update(PlaybackMsg::StepForward);
    }
    let id = session.world().flights().next().expect("it has just been found").id;
    session.update(ClusterMsg::Drop(id));
    session.update(SelectionMsg::Select(Selection::Message(id)));
    let ended = session.past().event(selected_event(&session)).expect("it is remembered");
    assert_matches!(ended.kind, EventKind::Drop { message, .. } if message == id);
}

#[test]
fn a_skipped_step_keeps_its_reason_when_the_user_goes_back_before_it() {
    let text = r#"{"version":1,"nodes":3,"until_ms":300,"steps":[
        {"at_ms":100,"do":"crash","node":"node-0"},{"at_ms":200,"do":"pause","node":"node-0"}]}"#;
    let mut session = session();
    session.open_scenario(Scenario::from_json(text).expect("it is a scenario"));
    session.update(PlaybackMsg::RunTo { at_us: 210_000 });
    let skipped = session.past().events.iter().find(|event| matches!(event.kind, EventKind::Skipped { .. }));
    let skipped = skipped.expect("a server that is down cannot pause").seq;
    session.update(SelectionMsg::Select(Selection::Event(skipped)));
    let sentence = |session: &PageSession| inspector_view(session, Parts::ALL).why.map(|why| why.question);
    let before = sentence(&session).expect("the event is described");
    assert!(before.contains("node-0 is down or paused"), "{before}");
    while session.now() >= Micros(200_000) {
        session.update(PlaybackMsg::StepBack);
    }
    assert_eq!(sentence(&session), Some(before));
}
