//! Tests of what the story says, and of the part of it that is listed.

use mini_raft_core::scenario::Scenario;

use super::*;
use crate::msg::{BranchMsg, ClusterMsg};
use crate::test_support::random_runs::{PAPER, THESIS, lectures, playing, scenario, set};

/// Returns the lines of the past, each with its note.
pub(crate) fn told(session: &PageSession) -> Vec<String> {
    story(session, None).lines.iter().filter(|line| !line.is_coming).map(whole).collect()
}

fn whole(line: &StoryLine) -> String {
    let note = if line.is_note_coming { "" } else { &line.note };
    format!("{}{} {note}", line.subject.0, line.text).trim_end().to_owned()
}

fn in_laboratory(scenario: &Scenario) -> PageSession {
    let mut session = playing(scenario, 1.0);
    session.update(Msg::SwitchView(PageView::Laboratory));
    session
}

fn run_to(session: &mut PageSession, ms: u64) {
    session.update(PlaybackMsg::RunTo { at_us: ms * 1_000 });
}

/// In the library's first scenario, the leader crashes and restarts. Then its successor is on the small side of a split.
fn after_crash_and_split() -> PageSession {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink("#s=default&t=1000000&view=laboratory".to_owned()));
    session.update(ClusterMsg::Crash(3));
    run_to(&mut session, 1_600);
    session.update(ClusterMsg::Restart(3));
    run_to(&mut session, 2_000);
    session.update(ClusterMsg::Partition(vec![3, 4]));
    run_to(&mut session, 2_900);
    session
}

#[test]
fn a_crash_and_a_split_take_seven_lines() {
    let session = after_crash_and_split();
    let expected = [
        "node-3 wins term 1 with 3 votes. It commits entries 1 to 6.",
        "node-3 crashes.",
        "node-4 wins term 2 with 3 votes. It commits entries 7 to 9.",
        "node-3 restarts with 6 entries.",
        "The network splits. node-3 and node-4 are cut off.",
        "node-4 steps down. It no longer hears from a majority.",
        "node-2 wins term 3 with 3 votes. It commits entries 10 to 15.",
    ];
    assert_eq!(told(&session), expected);
    let rails: Vec<_> = story(&session, None).lines.iter().map(|line| line.rail).collect();
    assert_eq!(rails, [Some(1), None, Some(2), Some(2), Some(2), None, Some(3)]);
}

#[test]
fn a_click_goes_back_and_leaves_the_later_lines_as_coming_ones() {
    let mut session = after_crash_and_split();
    let before = story(&session, None).lines;
    session.update(before[2].go_there());
    assert_eq!(session.run().now().0, before[2].at_us);
    let after = story(&session, None).lines;
    let coming: Vec<bool> = after.iter().map(|line| line.is_coming).collect();
    assert_eq!(coming, [false, false, false, true, true, true, true]);
    assert!(after[2].is_note_coming, "the new leader has committed nothing yet");
    session.update(after[6].go_there());
    assert_eq!(told(&session).len(), 7);
}

#[test]
fn an_action_that_is_undone_leaves_the_story() {
    let mut session = after_crash_and_split();
    session.update(BranchMsg::Undo);
    let lines = story(&session, None).lines;
    assert!(lines.iter().all(|line| !line.text.contains("splits") && !line.text.contains("steps down")));
}

#[test]
fn a_request_gets_its_answer_and_a_lost_entry_its_line() {
    let mut session = in_laboratory(&scenario(1, 3, PAPER));
    run_to(&mut session, 1_000);
    let leader = session.world().leader().expect("a leader");
    session.update(set("city", "Oslo"));
    run_to(&mut session, 1_200);
    assert!(told(&session).contains(&"You ask to set “city” to “Oslo”. Done.".to_owned()));
    session.update(ClusterMsg::Isolate(leader.0));
    session.update(set("city", "Rome"));
    run_to(&mut session, 2_000);
    session.update(ClusterMsg::HealAll);
    run_to(&mut session, 3_000);
    let told = told(&session);
    let has = |start: String| told.iter().any(|line| line.starts_with(&start));
    assert!(has(format!("2 links of {leader} are cut.")), "{told:#?}");
    assert!(has(format!("{leader} steps down. It hears of the higher term")), "{told:#?}");
    assert!(has(format!("{leader} loses entr")), "{told:#?}");
}

#[test]
fn the_two_directions_of_a_link_count_as_one() {
    let text = r#"{"version": 1, "nodes": 3, "until_ms": 100, "steps": [
        {"at_ms": 10, "do": "cut", "from": "node-0", "to": "node-2", "both": false},
        {"at_ms": 10, "do": "cut", "from": "node-1", "to": "node-2", "both": false},
        {"at_ms": 10, "do": "cut", "from": "node-2", "to": "node-0", "both": false},
        {"at_ms": 10, "do": "cut", "from": "node-2", "to": "node-1", "both": false}]}"#;
    let mut session = in_laboratory(&Scenario::from_json(text).expect("the scenario is valid"));
    run_to(&mut session, 20);
    assert_eq!(told(&session), ["2 links of node-2 are cut. These are its links to node-0 and node-1."]);
}

#[test]
fn the_elections_of_an_isolated_server_share_one_line() {
    let mut session = in_laboratory(&scenario(1, 3, PAPER));
    run_to(&mut session, 1_000);
    let follower = (session.world().leader().expect("a leader").0 + 1) % 3;
    session.update(ClusterMsg::Isolate(follower));
    run_to(&mut session, 60_000);
    assert_eq!(told(&session)[2..], [format!("node-{follower} fails to win, again and again.")]);
}

#[test]
fn key_moments_are_lines_until_the_run_is_changed() {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink("#s=commit_figure8_old_term_not_counted&view=laboratory".to_owned()));
    let key_moments = |session: &PageSession| -> Vec<StoryLine> {
        story(session, None).lines.into_iter().filter(|line| line.mark == Mark::KeyMoment).collect()
    };
    let all = key_moments(&session);
    assert_eq!(all.len(), session.run().scenario.key_moments.len());
    assert!(all.len() > 2 && all.iter().all(|line| line.is_coming));
    session.update(all[1].go_there());
    assert_eq!(session.run().now().0, all[1].at_us);
    assert_eq!(key_moments(&session).iter().filter(|line| !line.is_coming).count(), 2);
    run_to(&mut session, all[1].at_us / 1_000 + 1);
    session.update(ClusterMsg::Crash(2));
    assert_eq!(key_moments(&session).len(), 2);
}

#[test]
fn a_lecture_has_a_story() {
    let mut session = lectures::typed("1/1/1");
    session.update(ClusterMsg::Elect(1));
    session.update(PlaybackMsg::RunTo { at_us: session.run().end_of_move().0 });
    assert!(told(&session).iter().any(|line| line.starts_with("S2 wins term 2")), "{:?}", told(&session));
}

/// Returns a run in which the leader hands over so many times, ten times a second.
fn churn(transfers: u64) -> PageSession {
    let step =
        |number| format!(r#"{{"at_ms": {}, "do": "transfer", "to": "follower"}}"#, 1_000 + 100 * number);
    let steps: Vec<String> = (0..transfers).map(step).collect();
    let text = format!(
        r#"{{"version": 1, "name": "test", "nodes": 3, "steps": [{}], "config": {{{THESIS}}}, "until_ms": 600000}}"#,
        steps.join(",")
    );
    in_laboratory(&Scenario::from_json(&text).expect("the scenario is valid"))
}

#[test]
fn a_long_story_lists_its_latest_lines_unless_somebody_reads_earlier_ones() {
    let mut session = churn(200);
    run_to(&mut session, 9_099);
    let read = story(&session, None);
    assert_eq!((read.lines.len(), read.has_earlier), (PAST_MAX, true));
    run_to(&mut session, 20_000);
    assert!(story(&session, None).lines[0].at_us > 9_000_000);
    let kept = story(&session, read.lines[0].event);
    assert_eq!(kept.lines[..PAST_MAX], read.lines);
    assert_eq!((kept.lines.len(), kept.has_later), (LINES_MAX, true));
}

#[test]
fn a_forgotten_past_is_told_again_when_the_user_goes_back() {
    let mut session = churn(1_400);
    run_to(&mut session, 141_000);
    assert!(session.run().story().0[0].event.at.0 > 10_000_000);
    run_to(&mut session, 1_001);
    let told = told(&session);
    assert!(told[0].contains("wins term"), "{told:?}");
    assert!(told[1].contains("begins to hand over"), "{told:?}");
    assert!(!story(&session, None).has_earlier);
}

#[test]
fn a_link_that_is_cut_twice_counts_once() {
    let mut session = in_laboratory(&scenario(1, 3, PAPER));
    run_to(&mut session, 20);
    session.update(ClusterMsg::CutBoth(0, 1));
    session.update(ClusterMsg::Isolate(0));
    assert_eq!(told(&session), ["2 links of node-0 are cut. These are its links to node-1 and node-2."]);
}

#[test]
fn a_group_without_servers_is_no_side_of_a_split() {
    let cases = [
        (r#"[[], ["node-0", "node-1"]]"#, "Only the links among node-0 and node-1 work."),
        (r#"[[], ["node-0"]]"#, "All links are cut."),
        ("[[]]", "All links are cut."),
    ];
    for (groups, expected) in cases {
        let step = format!(r#"{{"at_ms": 10, "do": "partition", "groups": {groups}}}"#);
        let text = format!(r#"{{"version": 1, "nodes": 3, "until_ms": 100, "steps": [{step}]}}"#);
        let mut session = in_laboratory(&Scenario::from_json(&text).expect("the scenario is valid"));
        run_to(&mut session, 20);
        assert_eq!(told(&session), [expected]);
    }
}

#[test]
fn a_leader_that_is_alone_is_not_said_to_hear_another_server() {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink("#s=checkquorum_isolated_leader_steps_down&view=laboratory".to_owned()));
    run_to(&mut session, 1_150);
    let expected =
        ["The network splits. node-0 is cut off.", "node-0 steps down. It no longer hears from a majority."];
    assert_eq!(told(&session)[1..3], expected);
}
