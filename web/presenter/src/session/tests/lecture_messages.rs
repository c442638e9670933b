//! A message of a lecture says what it asks or answers: on the stage, in the name of its move, and on a slide.

use super::by_hand::{after, logs, make, opened};
use super::lectures::{choose, deliver, marks, remark, send, waiting};
use super::*;
use crate::msg::{BranchMsg, ByHandMsg};
use crate::panels::by_hand::view::by_hand_view;
use crate::panels::handout::slides::slides;
use crate::panels::stage::waiting::{footnotes, stacks, waiting_links};
use crate::test_support::random_runs::lectures::typed;

/// Returns the words of the latest message on a link.
fn said(session: &PageSession, link: &str) -> String {
    let mut link = waiting_links(session).into_iter().find(|other| other.name == link).expect(link);
    link.messages.pop().expect("a message").words
}

fn move_names(session: &PageSession) -> Vec<String> {
    by_hand_view(session).moves.iter().map(|name| session.names().in_text(name)).collect()
}

#[test]
fn a_move_is_named_by_its_message_also_before_it_is_played() {
    let mut session = typed("1/1/1");
    choose(&mut session, 1, "Time out");
    deliver(&mut session, "S1 → S2, S2 → S1, S1 → S2");
    let answer = waiting(&session, "S2 → S1")[0];
    after(&mut session, ClusterMsg::Duplicate(answer));
    after(&mut session, ClusterMsg::Drop(answer));
    deliver(&mut session, "S2 → S1");
    let expected = [
        "S1 → S2: “vote S1? last t1”",
        "S2 → S1: “vote granted”",
        "S1 → S2: “entry 2, after t1”",
        "S2 → S1: “have up to 2” is duplicated",
        "S2 → S1: “have up to 2” is lost",
        "S2 → S1: “have up to 2”",
    ];
    assert_eq!(move_names(&session)[2..], expected);
    session.update(ByHandMsg::GoTo(0));
    assert_eq!(move_names(&session)[2..], expected);
}

#[test]
fn a_refusal_shows_the_hint_to_which_next_index_jumps() {
    let mut session = typed("S1: 4 5 5\nS2: 4 6 6 6 6 6\nS3: 4 6 6 6 6 6");
    make(&mut session, "lead 2");
    choose(&mut session, 2, "Heartbeat");
    for (words, hint, next_index) in [
        ("t7: no, my log ends at 3", "S1 adds a hint: its log ends at entry 3.", 4),
        ("t7: no, I have t5 from 2", "S1 adds a hint: it has term 5 there, from entry 2 on.", 2),
    ] {
        deliver(&mut session, "S2 → S1");
        assert_eq!([said(&session, "S1 → S2"), remark(&session)], [words, hint]);
        deliver(&mut session, "S2 → S3");
        assert_eq!(remark(&session), "", "the hint belongs to the move before");
        after(&mut session, BranchMsg::Undo);
        deliver(&mut session, "S1 → S2");
        assert_eq!(marks(&session), format!("S1 next_index {next_index}, S3 next_index 7"));
    }
}

#[test]
fn the_refusal_of_an_old_leader_does_not_blame_the_log() {
    let mut session = typed("1/1/1");
    make(&mut session, "lead 1");
    choose(&mut session, 1, "Heartbeat");
    make(&mut session, "lead 2");
    deliver(&mut session, "S1 → S3");
    assert_eq!([said(&session, "S3 → S1"), remark(&session)], ["t3: no, your term is old", ""]);
}

/// The heartbeat of a read has a later round, which the refusal does not repeat.
#[test]
fn the_refusal_of_an_old_leaders_read_does_not_blame_the_log() {
    let mut session = typed("1 1/1 1/1 1");
    make(&mut session, "lead 1, copy 2 3");
    send(&mut session, Op::Get { key: "k".into() }, Some(0));
    deliver(&mut session, "c1 → S1");
    make(&mut session, "lead 2");
    deliver(&mut session, "S1 → S3");
    assert_eq!(said(&session, "S3 → S1"), "t3: no, your term is old");
}

#[test]
fn the_answer_to_the_heartbeat_of_a_read_says_that_the_leader_still_leads() {
    let mut session = typed("1 1/1 1/1 1");
    make(&mut session, "lead 1, copy 2 3");
    send(&mut session, Op::Get { key: "k".into() }, Some(0));
    deliver(&mut session, "c1 → S1, S1 → S2, S1 → S3");
    assert_eq!(logs(&session), "112/112/11");
    for link in ["S2 → S1", "S3 → S1"] {
        assert_eq!(said(&session, link), "t2: you still lead");
        deliver(&mut session, link);
        assert_eq!(move_names(&session).pop(), Some(format!("{link}: “you still lead”")));
    }
}

#[test]
fn a_slide_says_what_waits_on_each_link_however_crowded_it_is() {
    let mut session = opened(ByHandMsg::Begin);
    for server in 1..=5 {
        choose(&mut session, server, "Time out");
    }
    let slide = slides(&session).pop().expect("slides");
    let stacks = stacks(&slide.waiting, &slide.stage.geometry, &[]);
    let mut printed = footnotes(&stacks);
    for stack in stacks {
        printed.push(stack.menu.0);
        printed.extend(stack.pills.into_iter().map(|(message, _)| message.words));
    }
    assert_eq!(printed.iter().filter(|words| words.contains("vote")).count(), 20, "{printed:?}");
}
