//! Tests of a session that watches a real cluster.

use super::recordings::recording;
use super::*;
use crate::cluster_view::run_source::RunSource;
use crate::msg::{BranchMsg, ClusterMsg, ClusterReply, LibraryMsg, LiveMsg, Outage, PlaybackMsg};
use crate::panels::source::view::source_view;
use crate::panels::stage::scene::scene;
use crate::panels::state_machines::view::state_view;

/// Watches [`recording`] to its end, where node-1 is down and node-2 leads. The first polls wait in the outbox.
pub(super) fn connected(chaos: bool) -> PageSession {
    let mut session = session();
    session.update(LiveMsg::Connect { by: "node-0".to_owned(), chaos });
    session.update(LiveMsg::Lines(recording()));
    session.update(LiveMsg::Lines(r#"{"t_us":1500000,"ev":"now"}"#.to_owned()));
    session.update(PlaybackMsg::SkipAhead);
    session
}

pub(super) fn watched(chaos: bool) -> PageSession {
    let mut session = connected(chaos);
    session.outbox.requests.clear();
    session
}

/// Lets the feed bring these lines and then a quiet second, and goes to the present.
pub(super) fn pass_second(session: &mut PageSession, lines: &[&str]) {
    for line in lines {
        session.update(LiveMsg::Lines((*line).to_owned()));
    }
    for _ in 0..2 {
        let t_us = session.world().record().expect("a cluster").until().0 + 500_000;
        session.update(LiveMsg::Lines(format!(r#"{{"t_us":{t_us},"ev":"now"}}"#)));
    }
    session.update(PlaybackMsg::SkipAhead);
}

pub(super) fn reply(session: &mut PageSession, request: &ClusterRequest, status: u16, text: &str) {
    let reply =
        ClusterReply { number: request.number, status, text: text.to_owned(), ..ClusterReply::default() };
    session.update(LiveMsg::Reply(reply));
}

fn leader(session: &PageSession) -> Option<u32> {
    session.world().leader().map(|id| id.0)
}

/// The session waits until the first events arrive, or the user starts a simulation instead.
#[test]
fn a_cluster_is_awaited_until_its_first_events() {
    let watch = || {
        let mut session = session();
        session.update(LiveMsg::Connect { by: "node-0".to_owned(), chaos: false });
        session
    };
    let mut session = watch();
    session.update(LiveMsg::Lost(Outage::NoAnswer));
    assert_eq!(session.live.awaited_node(session.run()), Some("node-0"), "it is asked again");
    session.update(LiveMsg::Lines(recording()));
    assert_eq!(session.live.awaited_node(session.run()), None);
    let mut session = watch();
    session.update(LibraryMsg::Load(0));
    assert!(session.live.awaited_node(session.run()).is_none() && !session.live.is_watched());
}

#[test]
fn the_user_can_follow_a_cluster_go_back_and_return_to_the_present() {
    let mut session = watched(false);
    assert_eq!((session.source(), leader(&session)), (RunSource::Live { chaos: false, now: true }, Some(2)));
    session.update(PlaybackMsg::Seek { at_us: 300_000 });
    assert_eq!((session.source(), leader(&session)), (RunSource::Live { chaos: false, now: false }, Some(1)));
    session.update(ClusterMsg::TakeSnapshot(0));
    assert_eq!(session.refusal(), Some(text::live::PAST.get()));
    session.update(PlaybackMsg::SkipAhead);
    assert_eq!(leader(&session), Some(2));
    session.update(LiveMsg::Lost(Outage::NoAnswer));
    assert!(session.live.is_lost());
    assert_eq!(session.live.other_nodes(session.run()), [(2, "http://127.0.0.1:8002".to_owned())]);
}

#[test]
fn a_node_that_refuses_the_page_is_not_said_to_be_silent() {
    for (outage, cause) in [(Outage::TooManyViewers, "Too many viewers"), (Outage::NoToken, "no token")] {
        let mut session = watched(true);
        session.update(LiveMsg::Lost(outage));
        assert!(source_view(&session).about.contains(cause));
        session.update(ClusterMsg::HealAll);
        assert!(session.refusal().is_some_and(|why| why.contains(cause)));
        pass_second(&mut session, &[]);
        assert_eq!((session.live.outage(), session.refusal()), (None, None));
    }
}

#[test]
fn undo_and_redo_are_refused_and_the_page_stays_in_the_present() {
    for msg in [BranchMsg::Undo, BranchMsg::Redo] {
        let mut session = watched(true);
        session.update(msg);
        assert_eq!(session.refusal(), Some(text::branches::ONLY_SIMULATIONS.get()));
        assert_eq!(session.source(), RunSource::Live { chaos: true, now: true });
    }
}

#[test]
fn a_typed_time_reaches_what_was_recorded_while_the_page_was_paused() {
    let mut session = watched(false);
    session.update(PlaybackMsg::Pause);
    session.update(LiveMsg::Lines(r#"{"t_us":9000000,"ev":"now"}"#.to_owned()));
    session.update(PlaybackMsg::RunTo { at_us: 8_000_000 });
    assert_eq!(session.now(), Micros(8_000_000));
    session.update(PlaybackMsg::RunTo { at_us: 20_000_000 });
    assert_eq!(session.now(), Micros(9_000_000));
}

#[test]
fn faults_are_refused_without_chaos() {
    let mut session = watched(false);
    session.update(ClusterMsg::Crash(2));
    assert_eq!(session.refusal(), Some(text::live::NO_CHAOS.get()));
    assert_eq!(std::mem::take(&mut session.outbox.requests), []);
}

fn send(session: &mut PageSession, msg: ClusterMsg) -> ClusterRequest {
    session.update(msg);
    session.outbox.requests.pop().expect("a request")
}

fn get(to: Option<u32>, once: bool) -> ClusterMsg {
    ClusterMsg::Request { op: Op::Get { key: "k".into() }, to, once }
}

#[test]
fn a_request_for_the_leader_goes_to_the_leader_while_there_is_one() {
    let mut session = watched(false);
    for (msg, path) in [
        (get(None, false), "kv/k"),
        (ClusterMsg::TransferTo(0), "transfer"),
        (ClusterMsg::Member { node: 1, change: MemberChange::Remove }, "members"),
    ] {
        assert_eq!(send(&mut session, msg).path, format!("v1/cluster/node-2/{path}?forward=true"));
    }
    pass_second(&mut session, &[r#"{"t_us":0,"ev":"crash","node":"node-2","term":2}"#]);
    assert_eq!(send(&mut session, get(None, false)).path, "v1/kv/k?forward=true");
}

#[test]
fn a_follower_that_is_asked_once_refuses_and_the_result_stays_on_the_stage() {
    let mut session = watched(false);
    let request = send(&mut session, get(Some(0), true));
    assert_eq!(request.path, "v1/cluster/node-0/kv/k?forward=false");
    reply(&mut session, &request, 307, "");
    for _ in 0..10 {
        pass_second(&mut session, &[]);
    }
    assert_eq!(scene(&session).clients[0].lines[1].0, "refused");
}

#[test]
fn an_answer_with_an_unknown_outcome_is_not_called_missing() {
    let mut session = watched(false);
    let op = Op::Delete { key: "k".into() };
    let request = send(&mut session, ClusterMsg::Request { op, to: None, once: false });
    reply(&mut session, &request, 404, r#"{"outcome":"unknown"}"#);
    pass_second(&mut session, &[]);
    assert_eq!(scene(&session).clients[0].lines[1].0, "outcome unknown");
    let shown = state_view(&session).requests.remove(0);
    assert!(shown.outcome.starts_with("outcome unknown after "), "{}", shown.outcome);
    assert_eq!(shown.answer, "the outcome is unknown, so it may or may not have been done");
}

#[test]
fn the_page_begins_again_when_a_node_has_joined() {
    let mut session = watched(false);
    let lines = recording().replace(r#""nodes":["#, r#""nodes":[{"id":"node-3","url":"http://d"},"#);
    // The first message of a real stream has no events yet.
    let (start, events) = lines.split_once('\n').expect("several lines");
    session.update(LiveMsg::Lines(start.to_owned()));
    assert!(session.outbox.wants_new_stream);
    session.update(LiveMsg::Lines(start.to_owned()));
    assert_eq!(session.world().record().expect("a cluster").nodes(), 3, "the old run keeps its record");
    session.update(LiveMsg::Lines(events.to_owned()));
    assert_eq!(session.world().machines().len(), 4);
    assert_eq!(session.source(), RunSource::Live { chaos: false, now: true });
    assert_eq!(session.refusal(), None);
}

#[test]
fn a_write_to_a_node_that_hangs_waits_and_then_has_an_unknown_outcome() {
    let mut session = watched(false);
    let answers = |session: &PageSession| -> Vec<String> {
        state_view(session).requests.into_iter().map(|request| request.outcome).collect()
    };
    let earlier = send(&mut session, get(None, false));
    reply(&mut session, &earlier, 404, "");
    pass_second(&mut session, &[]);
    let read = answers(&session).remove(0);

    let op = Op::Set { key: "k".into(), value: "v".into() };
    let request = send(&mut session, ClusterMsg::Request { op, to: None, once: false });
    session.advance(400.0, || false);
    assert_eq!(answers(&session), ["waits for an answer", &read]);

    session.update(LiveMsg::Lost(Outage::NoAnswer));
    let given_up = ClusterReply { number: request.number, took_us: 900_000, ..ClusterReply::default() };
    session.update(LiveMsg::Reply(given_up));
    let expected = ["outcome unknown after 900 ms: it may or may not have been done", &read];
    assert_eq!(answers(&session), expected);
    pass_second(&mut session, &[]);
    pass_second(&mut session, &[]);
    assert_eq!(answers(&session), expected, "the record says the same");
}

#[test]
fn an_answer_shows_only_the_beginning_of_a_long_value() {
    let mut session = watched(false);
    for by in ["", "node-2"] {
        let number = send(&mut session, get(None, false)).number;
        let text = "ø".repeat(1_100);
        let answer = ClusterReply { number, status: 200, by: by.to_owned(), text, ..ClusterReply::default() };
        session.update(LiveMsg::Reply(answer));
        pass_second(&mut session, &[]);
        let shown = state_view(&session).requests.remove(0);
        for words in [shown.outcome, shown.answer] {
            assert!(words.contains("øø…”") && words.chars().count() < 100, "{words}");
        }
    }
}

#[test]
fn healing_asks_nothing_of_a_crashed_node() {
    let mut session = watched(true);
    session.update(ClusterMsg::HealAll);
    let paths: Vec<&str> = session.outbox.requests.iter().map(|request| request.path.as_str()).collect();
    assert_eq!(paths, ["v1/cluster/node-0/chaos/heal", "v1/cluster/node-2/chaos/heal"]);
}

#[test]
fn a_refusal_ends_when_the_node_is_back() {
    let mut session = watched(true);
    let time_passes = LiveMsg::Lines(r#"{"t_us":1600000,"ev":"now"}"#.to_owned());
    session.update(LiveMsg::Lost(Outage::NoAnswer));
    session.update(ClusterMsg::HealAll);
    assert_eq!(session.refusal(), Some(text::live::NOBODY_TO_ASK.get()));
    session.update(time_passes.clone());
    assert_eq!(session.refusal(), None);

    session.update(ClusterMsg::Restart(1));
    session.update(time_passes);
    assert!(session.refusal().is_some_and(|why| why.contains("mini-raft start -- --enable-chaos")));
    let view = recording().lines().nth(2).expect("the view of node-1").to_owned();
    session.update(LiveMsg::Lines(view.replace("\"t_us\":2,", "\"t_us\":1700000,")));
    assert_eq!(session.refusal(), None);
}

#[test]
fn a_simulation_keeps_its_speed_while_the_page_waits_for_a_node_and_says_that_it_is_down() {
    let mut session = session();
    let speed = session.present_speed();
    session.update(LiveMsg::Connect { by: "node-0".to_owned(), chaos: false });
    session.update(LiveMsg::Lost(Outage::NoAnswer));
    assert_eq!(session.present_speed(), speed);
    assert!(session.notice().title.starts_with("The node does not answer"));
    session.update(LiveMsg::Lines(recording()));
    assert_eq!(
        (session.source(), &*session.notice().title),
        (RunSource::Live { chaos: false, now: true }, "")
    );
}
