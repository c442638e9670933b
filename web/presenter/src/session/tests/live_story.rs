//! The story of a real cluster claims nothing that the page has not seen.

use super::live::{connected, pass_second, watched};
use super::live_cuts::{CUT_FROM_LEADER, WHOLE, report};
use super::recordings::recording;
use super::*;
use crate::msg::{LiveMsg, Outage};
use crate::panels::events::story::story;
use crate::panels::events::story::tests::told;

/// The number of lines in the story of [`watched`].
const EARLIER: usize = 3;

/// Returns a line of [`recording`]: 0 is its start, and the views of the nodes follow.
fn line(number: usize) -> String {
    recording().lines().nth(number).expect("it has that line").to_owned()
}

fn view(node: usize, t_ms: u64) -> String {
    line(node + 1).replacen(&format!("\"t_us\":{}", node + 1), &format!("\"t_us\":{}", t_ms * 1_000), 1)
}

fn wins(node: u32, term: u64, t_ms: u64) -> String {
    let won = line(6).replace("node-2", &format!("node-{node}"));
    won.replace("\"term\":2", &format!("\"term\":{term}")).replace("800000", &(t_ms * 1_000).to_string())
}

fn commits(node: u32, term: u64, (from, to): (u64, u64), t_ms: u64) -> String {
    let values = format!(r#"{{"from":{from},"to":{to},"holders":["node-0","node-2"],"needed":2}}"#);
    let t_us = t_ms * 1_000;
    format!(
        r#"{{"t_us":{t_us},"ev":"fact","node":"node-{node}","term":{term},"fact":"committed","values":{values}}}"#
    )
}

/// node-2 goes on to commit up to entry 90, but is killed before it can report that. The clock of the new stream is such
/// that the crash seems to be 10 s before its other events.
#[test]
fn a_gap_is_marked_and_its_commits_are_not_given_to_the_next_leader() {
    let mut session = watched(false);
    let (first, second) = (commits(2, 2, (1, 2), 1_600), commits(2, 2, (2, 9), 2_000));
    session.update(LiveMsg::Lines([first, second].join("\n")));
    session.update(LiveMsg::Lost(Outage::NoAnswer));
    let resumed = [
        line(0).replace("\"cut_short\"", "\"began_ms\":3000,\"cut_short\""),
        r#"{"t_us":0,"ev":"crash","node":"node-2","term":0}"#.to_owned(),
        wins(0, 3, 10_000),
        commits(0, 3, (9, 91), 10_001),
        commits(0, 3, (91, 95), 10_002),
    ];
    pass_second(&mut session, &[&resumed.join("\n")]);
    let expected = [
        "node-2 wins term 2 with 2 votes. It commits entries 2 to 9.",
        "The page sees nothing for 11.00 s. Events of that time are missing, or have a wrong time.",
        "node-2 goes down.",
        "node-0 wins term 3 with 2 votes. It commits entries 91 to 95.",
    ];
    assert_eq!(told(&session)[EARLIER - 1..], expected);
}

#[test]
fn a_silence_is_told_before_the_election_that_it_causes() {
    let mut session = watched(false);
    let pause = r#"{"t_us":3100000,"ev":"pause","node":"node-2","term":2,"silent_us":1500000}"#;
    pass_second(&mut session, &[&wins(0, 3, 2_000), pause]);
    let expected =
        ["node-2 stops answering. The page notices that at 3.100 s.", "node-0 wins term 3 with 2 votes."];
    assert_eq!(told(&session)[EARLIER..], expected);
    let silence = &story(&session, None).lines[EARLIER];
    assert_eq!((silence.at_us, silence.rail), (1_600_000, None));
}

#[test]
fn cuts_from_before_the_page_connected_are_not_told_as_new() {
    let mut session = connected(true);
    report(&mut session, CUT_FROM_LEADER);
    let found = "The page finds links that were cut earlier. node-0 ⇄ node-2";
    assert_eq!(told(&session)[EARLIER..], [found]);
    report(&mut session, WHOLE);
    report(&mut session, CUT_FROM_LEADER);
    let lines = told(&session);
    assert!(lines.len() == EARLIER + 3 && lines[EARLIER + 2] != found, "this cut is new: {lines:?}");

    report(&mut session, WHOLE);
    session.update(LiveMsg::Lost(Outage::NoAnswer));
    pass_second(&mut session, &[]);
    report(&mut session, CUT_FROM_LEADER);
    assert_eq!(told(&session).last().map(String::as_str), Some(found));
}

#[test]
fn a_node_that_was_down_from_the_start_gets_a_line_when_it_returns() {
    let mut session = session();
    session.update(LiveMsg::Connect { by: "node-0".to_owned(), chaos: false });
    pass_second(&mut session, &[&[line(0), line(1), line(2)].join("\n")]);
    pass_second(&mut session, &[&view(2, 4_000), &view(2, 4_100)]);
    let expected = ["node-1 leads term 1.", "node-2 begins to answer. It was silent since this story began."];
    assert_eq!(told(&session), expected);
}

#[test]
fn a_story_that_begins_again_says_why() {
    let mut session = watched(false);
    let start = line(0).replace(r#""nodes":["#, r#""nodes":[{"id":"node-3","url":"http://d"},"#);
    pass_second(&mut session, &[&[start, line(1), line(2), line(3)].join("\n")]);
    let why = "node-3 has joined the cluster. The story begins again, without its earlier lines.";
    assert_eq!(told(&session), [why, "node-1 leads term 1."]);
}
