//! The strip hides the caption, so it closes whenever the caption has something to tell.

use std::assert_matches;

use super::*;
use crate::msg::{BranchMsg, Selection};
use crate::panels::caption::narrator::Narrator;
use crate::panels::caption::view::caption_view;
use crate::panels::stage::strip::{StripView, strip_view};

const IN_PLAY: &str = "#s=default&t=250000&view=play";
const IN_LABORATORY: &str = "#s=default&t=250000&view=laboratory";

fn write() -> ClusterMsg {
    ClusterMsg::Request { op: Op::Set { key: "city".into(), value: "Lima".into() }, to: None, once: false }
}

/// Sends a write, and selects the message that carries it to the leader.
fn select_request(session: &mut PageSession) -> u64 {
    session.update(write());
    let id = session.world().flights().map(|flight| flight.id).max().expect("the request is in flight");
    session.update(SelectionMsg::Select(Selection::Message(id)));
    id
}

#[test]
fn every_action_closes_the_strip_of_a_server_and_keeps_the_selection() {
    let actions: [Msg; 7] = [
        write().into(),
        ClusterMsg::Partition(vec![0, 1]).into(),
        ClusterMsg::Crash(2).into(),
        BranchMsg::Undo.into(),
        PlaybackMsg::Play.into(),
        PlaybackMsg::TogglePlay.into(),
        Msg::MenuKey { key: 'C', focused: None },
    ];
    for action in actions {
        let mut session = at_link(IN_LABORATORY);
        session.update(ClusterMsg::CutBoth(1, 2));
        session.update(SelectionMsg::Select(Selection::Node(0)));
        assert_matches!(strip_view(&session), Some(StripView::Server(_)));
        session.update(action.clone());
        assert_eq!(strip_view(&session), None, "{action:?}");
        assert_eq!(session.selection.current(), Selection::Node(0), "{action:?}");
        let is_own_action = matches!(action, Msg::MenuKey { .. });
        assert_eq!(session.selection.strip_actions(), u64::from(is_own_action), "{action:?}");
    }
}

#[test]
fn a_pause_and_a_step_keep_the_strip() {
    let mut session = at_link(IN_PLAY);
    session.update(PlaybackMsg::Play);
    session.update(SelectionMsg::Select(Selection::Node(0)));
    for msg in [PlaybackMsg::TogglePlay, PlaybackMsg::StepForward, PlaybackMsg::StepBack] {
        session.update(msg.clone());
        assert!(strip_view(&session).is_some(), "{msg:?}");
    }
}

#[test]
fn a_key_moment_closes_the_strip() {
    let mut session = at_link("#s=reelection_after_leader_failure&t=0");
    session.update(PlaybackMsg::Play);
    session.update(SelectionMsg::Select(Selection::Node(0)));
    while session.player.is_playing() {
        assert!(strip_view(&session).is_some());
        session.advance(50.0, || false);
    }
    assert_eq!(session.player.notices.current().tone, Tone::Moment);
    assert_eq!(strip_view(&session), None);
}

#[test]
fn the_run_goes_on_when_an_action_closes_the_strip_of_a_message() {
    for (link, has_inspector) in [(IN_PLAY, false), (IN_LABORATORY, true)] {
        let mut session = at_link(link);
        session.update(PlaybackMsg::Play);
        let id = select_request(&mut session);
        session.update(Msg::MenuKey { key: 'H', focused: None });
        assert!(strip_view(&session).is_some() && !session.player.is_playing(), "a key keeps it");
        session.update(ClusterMsg::Duplicate(id));
        assert!(strip_view(&session).is_none() && session.player.is_playing());
        assert_eq!(session.selection.current() == Selection::Message(id), has_inspector);
    }
}

#[test]
fn the_caption_confirms_each_action_on_a_message_with_its_label() {
    let mut session = at_link(IN_PLAY);
    let id = select_request(&mut session);
    let mut narrator = Narrator::default();
    narrator.update(&session, 0.0, false);
    for (action, sentence) in [
        (ClusterMsg::Hold(id), "“city = Lima” is held back."),
        (ClusterMsg::Release(id), "“city = Lima” is released."),
        (ClusterMsg::Duplicate(id), "“city = Lima” is sent twice."),
        (ClusterMsg::Delay { message: id, ms: 100 }, "“city = Lima” is delayed by 100 ms."),
    ] {
        session.update(action);
        let line = narrator.update(&session, 0.0, false);
        assert_eq!(caption_view(&line, "", &session).text, sentence);
    }
}

#[test]
fn only_a_request_that_was_sent_is_counted() {
    let mut session = at_link(IN_PLAY);
    session.update(write());
    assert_eq!(session.sent_requests(), 1);
    session.update(crate::msg::ByHandMsg::Begin);
    for node in 0..5 {
        session.update(ClusterMsg::Crash(node));
    }
    session.update(write());
    assert!(session.refused_move().is_some());
    assert_eq!(session.sent_requests(), 1);
}
