//! Tests of Figure 2 in the tab *Events*: its marks, and a click on a rule.

use mini_raft_protocol::Figure2Rule as R;

use super::*;
use crate::links::fragment::FIGURE_2;
use crate::msg::{ByHandMsg, EventFilter, EventsAbout, ViewMsg};
use crate::panels::events::figure2::{Chosen, figure_view, mark_label};

/// When the example first applies each rule, in milliseconds, and words of the sentence that tells it.
const FIRST: [(R, u64, &str); 21] = [
    (R::RefuseOldLeader, 420, "has the old term 1"),
    (R::RefuseMismatch, 357, "has no entry 2"),
    (R::DeleteConflict, 457, "node-0 removes entry 3"),
    (R::AddEntries, 42, "accepts 1 new entry"),
    (R::LearnCommit, 92, "committed up to entry 1"),
    (R::RefuseOldCandidate, 311, "already reached term 3"),
    (R::Vote, 21, "already voted for itself"),
    (R::Apply, 53, "node-0 applies entry 1"),
    (R::AdoptTerm, 21, "node-2 hears of term 1"),
    (R::AnswerRequests, 21, "node-2 votes for node-0"),
    (R::TimeOut, 10, "timer has run out"),
    (R::StartElection, 10, "a candidate in term 1"),
    (R::Win, 32, "the leader of term 1"),
    (R::Yield, 42, "node-1 becomes a follower"),
    (R::TimeOutAgain, 270, "a new election in term 3"),
    (R::SendHeartbeats, 82, "heartbeat"),
    (R::AppendCommand, 120, "appends entry 2"),
    (R::SendEntries, 32, "AppendEntries with 1 entry"),
    (R::RaiseMatch, 53, "match_index from 0 to 1"),
    (R::LowerNext, 367, "from 3 to 2"),
    (R::Commit, 53, "node-0 commits entry 1"),
];

/// Returns the rules that a server marks.
fn marked_by(session: &PageSession, node: u32) -> Vec<R> {
    let rows = R::ALL.iter().zip(figure_view(session).rows);
    rows.filter(|(_, row)| row.marks.iter().any(|mark| mark.node.0 == node)).map(|(rule, _)| *rule).collect()
}

fn roles(session: &PageSession) -> [Vec<u32>; 3] {
    figure_view(session).roles.map(|marks| marks.iter().map(|mark| mark.node.0).collect())
}

fn click(session: &mut PageSession, rule: R) -> Chosen {
    session.update(Msg::ShowRule(rule));
    figure_view(session).chosen.expect("the rule is chosen")
}

fn example_at(ms: u64) -> PageSession {
    at_link(&format!("{FIGURE_2}&t={}", ms * 1_000))
}

#[test]
fn the_example_applies_every_rule() {
    assert!(FIRST.iter().map(|(rule, ..)| rule).eq(R::ALL));
    for (rule, ms, words) in FIRST {
        let mut session = at_link(FIGURE_2);
        let chosen = click(&mut session, rule);
        assert_eq!(session.now(), Micros::from_millis(ms), "{rule:?}");
        assert!(chosen.outcome.contains(words) && !chosen.offers_example, "{chosen:?}");
        assert!(!figure_view(&session).rows[rule as usize].marks.is_empty(), "{rule:?}");
        assert_eq!(session.selection.inspections(), 0, "the inspector stays closed");
    }
}

#[test]
fn the_example_opens_the_figure_from_a_link_the_menu_or_a_file() {
    let from_menu = loaded(|scenario| scenario.name == "Figure 2, rule by rule");
    let mut from_file = session();
    assert!(!from_file.outbox.opens_figure);
    from_file.update(Msg::OpenFile { name: "run.json".to_owned(), text: from_menu.run().scenario.to_file() });
    for session in [at_link(FIGURE_2), from_menu, from_file] {
        assert!(session.outbox.opens_figure);
        assert_eq!(session.view_options.event_filter.about, EventsAbout::Figure2(None));
    }
}

#[test]
fn each_server_marks_its_latest_step_and_sits_in_its_role() {
    let session = example_at(336);
    assert_eq!(marked_by(&session, 0), [R::SendEntries]);
    assert_eq!(marked_by(&session, 1), [R::TimeOut, R::StartElection]);
    assert_eq!(marked_by(&session, 2), [R::Vote, R::AdoptTerm, R::AnswerRequests]);
    assert_eq!(roles(&session), [[2], [1], [0]]);
}

#[test]
fn a_crashed_server_has_no_mark_and_begins_without_one() {
    let mut session = example_at(336);
    session.update(ClusterMsg::Crash(1));
    assert_eq!((marked_by(&session, 1), roles(&session)), (vec![], [vec![2], vec![], vec![0]]));
    session.update(ClusterMsg::Restart(1));
    assert_eq!((marked_by(&session, 1), roles(&session)), (vec![], [vec![1, 2], vec![], vec![0]]));
}

#[test]
fn an_idle_cluster_changes_no_mark() {
    let mut session = example_at(700);
    let rows = figure_view(&session).rows;
    assert_eq!(marked_by(&session, 1), [R::SendHeartbeats]);
    assert_eq!(marked_by(&session, 0), [R::AnswerRequests]);
    for _ in 0..3_000 {
        session.update(PlaybackMsg::StepForward);
        assert_eq!(figure_view(&session).rows, rows, "{:?}", session.now());
    }
}

#[test]
fn a_click_goes_to_the_mark_then_onwards_and_n_follows_the_rule() {
    let mut session = example_at(60);
    let mut moments = Vec::new();
    let back = Msg::from(SelectionMsg::StepEvent(Direction::Previous));
    let on = Msg::from(SelectionMsg::StepEvent(Direction::Next));
    let show = Msg::ShowRule(R::Apply);
    for msg in [show.clone(), show, on, back] {
        session.update(msg);
        moments.push(session.now().0 / 1_000);
    }
    assert_eq!(moments, [53, 92, 92, 92]);
    let mut later = example_at(900);
    click(&mut later, R::DeleteConflict);
    assert_eq!(later.now(), Micros::from_millis(457), "there is no next one");
}

#[test]
fn escape_and_play_end_the_choice() {
    for msg in [Msg::from(SelectionMsg::Select(Selection::Nothing)), PlaybackMsg::Play.into()] {
        let mut session = example_at(0);
        click(&mut session, R::Win);
        session.update(msg);
        assert_eq!(figure_view(&session).chosen, None);
    }
}

#[test]
fn a_rule_that_nobody_applies_offers_the_example_and_leaves_the_run_alone() {
    let mut session = at_link("#s=default&t=1000000");
    let chosen = click(&mut session, R::DeleteConflict);
    assert_eq!(chosen.outcome, "No server applies this rule within 20 seconds of this moment.");
    assert!(chosen.offers_example);
    assert_eq!([session.now(), session.run().timeline().end()], [Micros::from_millis(1_000); 2]);
    session.update(ClusterMsg::Crash(0));
    assert_eq!(figure_view(&session).chosen.expect("it stays").outcome, "", "the future is another one now");
}

#[test]
fn by_hand_the_search_ends_with_the_last_move() {
    let mut session = session();
    session.update(ByHandMsg::Begin);
    session.update(ClusterMsg::Elect(0));
    let end = session.run().end_of_move();
    assert!(!click(&mut session, R::Win).offers_example);
    assert_eq!(click(&mut session, R::DeleteConflict).outcome, "No move applies this rule.");
    session.update(ViewMsg::FilterEvents(EventFilter { node: None, about: EventsAbout::All }));
    for _ in 0..500 {
        session.update(SelectionMsg::StepEvent(Direction::Next));
    }
    assert_eq!(session.refusal(), Some("no later move has such an event"));
    assert!(session.run().timeline().end() <= end && session.run().moves().len() == 1);

    let mut figure_8 = at_link("#s=paper_figure8_d");
    assert!(!click(&mut figure_8, R::DeleteConflict).offers_example, "a later move applies it");
}

#[test]
fn a_rule_that_is_left_out_is_never_marked_and_not_searched() {
    let mut session = at_link("#s=without_commit_only_current_term");
    let opened_at = session.now();
    let chosen = click(&mut session, R::Commit);
    assert_eq!(chosen.outcome, "This run leaves out this rule, or a part of it.");
    assert!(chosen.offers_example && session.now() == opened_at);
    while session.run().present().checks().violations().is_empty() {
        session.update(PlaybackMsg::StepForward);
        let row = &figure_view(&session).rows[R::Commit as usize];
        assert!(row.is_left_out && row.marks.is_empty());
    }
}

/// The events of one step of a real node are some microseconds apart.
#[test]
fn a_recording_marks_whole_steps() {
    let mut session = session();
    let text = include_str!("../../../../../tests/data/recorded.jsonl").to_owned();
    session.update(Msg::OpenFile { name: "recorded.jsonl".to_owned(), text });
    session.finish_work();
    session.update(PlaybackMsg::RunTo { at_us: 100_000 });
    assert_eq!(marked_by(&session, 1), [R::LearnCommit, R::Apply, R::AnswerRequests]);
    assert_eq!(marked_by(&session, 2), [R::SendHeartbeats]);
    click(&mut session, R::Commit);
    assert_eq!((session.now(), marked_by(&session, 2)), (Micros(258_224), vec![R::RaiseMatch, R::Commit]));
    let chosen = click(&mut session, R::DeleteConflict);
    assert_eq!(chosen.outcome, "The page has no report of this rule within 20 seconds of this moment.");
}

#[test]
fn a_silent_node_of_a_real_cluster_has_no_mark_and_the_figure_says_so() {
    let mut session = live::watched(false);
    assert_eq!((marked_by(&session, 2), roles(&session)), (vec![R::Win], [vec![0], vec![], vec![2]]));
    live::pass_second(&mut session, &[r#"{"t_us":1600000,"ev":"pause","node":"node-2","term":2}"#]);
    assert_eq!((marked_by(&session, 2), roles(&session)), (vec![], [vec![0], vec![], vec![]]));
    assert_eq!(figure_view(&session).unknown, "Reports are missing, so the page cannot mark node-2.");
    click(&mut session, R::Win);
    assert_eq!((session.now(), marked_by(&session, 2)), (Micros(800_000), vec![R::Win]));
}

#[test]
fn a_mark_has_the_initial_of_its_servers_name() {
    for (link, initial, digit) in [(FIGURE_2, "n", "2"), ("#s=paper_figure8_d", "S", "3")] {
        assert_eq!(mark_label(&at_link(link).names(), NodeId(2)), (initial.to_owned(), digit.to_owned()));
    }
}

#[test]
fn after_a_click_the_caption_tells_of_the_chosen_event() {
    for (rule, _, words) in FIRST {
        let mut session = example_at(0);
        click(&mut session, rule);
        let caption = super::experiments::caption(&session);
        assert!(caption.contains(words), "{rule:?}: {caption}");
    }
}

#[test]
fn an_action_by_key_ends_the_claim_that_no_server_applies_a_rule() {
    let mut session = at_link("#s=default&t=900000");
    session.update(Msg::ShowRule(R::DeleteConflict));
    assert!(session.rule_outcome(R::DeleteConflict).0.starts_with("No server applies"));
    session.update(Msg::MenuKey { key: 'C', focused: Some(3) });
    assert!(!session.world().runs(NodeId(3)));
    assert_eq!(session.rule_outcome(R::DeleteConflict).0, "");
}
