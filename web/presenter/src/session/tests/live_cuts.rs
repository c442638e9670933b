//! The links of a real cluster are as its nodes report them. In these tests, node-1 is down and node-2 leads.

use super::live::{connected, pass_second, reply, watched};
use super::recordings::recording;
use super::*;
use crate::analysis::health::Health;
use crate::panels::dashboard::view::shown_overview;

pub(super) const WHOLE: &str = r#"{"chaos":true,"cuts":{"to":[],"from":[]}}"#;
pub(super) const CUT_FROM_LEADER: &str = r#"{"chaos":true,"cuts":{"to":["node-2"],"from":["node-2"]}}"#;

/// Answers the polls: node-0 has this status, and the others have no cuts.
pub(super) fn report(session: &mut PageSession, status: &str) {
    for poll in std::mem::take(&mut session.outbox.requests) {
        reply(session, &poll, 200, if poll.path == "v1/cluster/node-0/status" { status } else { WHOLE });
    }
    pass_second(session, &[]);
}

/// Confirms the requests of an action, and returns them as "node-0/chaos/cut out node-1 node-2".
fn act(session: &mut PageSession, msg: ClusterMsg) -> Vec<String> {
    let polls = session.outbox.requests.len();
    session.update(msg);
    let mut sent = Vec::new();
    for request in session.outbox.requests.split_off(polls) {
        reply(session, &request, 204, "");
        let body: serde_json::Value = serde_json::from_str(&request.body).expect("JSON");
        let mut words = vec![request.path.trim_start_matches("v1/cluster/")];
        words.extend(body["direction"].as_str());
        words.extend(body["peers"].as_array().expect("peers").iter().filter_map(|peer| peer.as_str()));
        sent.push(words.join(" "));
    }
    pass_second(session, &[]);
    sent
}

fn cuts(session: &PageSession) -> Vec<(u32, u32)> {
    let cuts = session.world().network().links().filter(|(_, _, link)| link.cut);
    cuts.map(|(from, to, _)| (from.0, to.0)).collect()
}

#[test]
fn the_cuts_of_other_clients_appear_and_disappear() {
    let mut session = connected(true);
    assert_eq!(shown_overview(&session).health, Health::UnknownCuts);
    report(&mut session, CUT_FROM_LEADER);
    assert_eq!(cuts(&session), [(0, 2), (2, 0)]);
    assert_eq!(shown_overview(&session).health, Health::NoMajority);
    report(&mut session, WHOLE);
    assert_eq!(cuts(&session), []);
    assert_eq!(shown_overview(&session).health, Health::Degraded);
    session.update(PlaybackMsg::Seek { at_us: 300_000 });
    assert_eq!(shown_overview(&session).health, Health::UnknownCuts);
}

#[test]
fn cuts_are_unknown_unless_a_status_names_them() {
    let mut session = connected(true);
    for (status, health) in
        [(r#"{"chaos":true}"#, Health::UnknownCuts), (WHOLE, Health::Degraded), ("", Health::UnknownCuts)]
    {
        report(&mut session, status);
        assert_eq!(shown_overview(&session).health, health, "{status}");
    }
}

#[test]
fn one_direction_heals_at_whichever_end_has_cut_it() {
    let mut session = connected(true);
    report(&mut session, CUT_FROM_LEADER);
    let sent = act(&mut session, ClusterMsg::Heal { from: 2, to: 0 });
    assert_eq!(sent, ["node-0/chaos/cut out node-2", "node-2/chaos/heal both node-0"]);
    assert_eq!(cuts(&session), [(0, 2)]);
}

#[test]
fn the_running_end_cuts_for_a_node_that_is_down_and_its_cuts_end_with_it() {
    let mut session = watched(true);
    let sent = act(&mut session, ClusterMsg::Isolate(2));
    assert_eq!(
        sent,
        ["node-0/chaos/cut out node-2", "node-2/chaos/cut out node-0", "node-2/chaos/cut both node-1"]
    );
    assert_eq!(cuts(&session), [(0, 2), (1, 2), (2, 0), (2, 1)]);
    pass_second(&mut session, &[r#"{"t_us":0,"ev":"crash","node":"node-2","term":2}"#]);
    assert_eq!(cuts(&session), [(0, 2)]);
    session.update(ClusterMsg::CutBoth(1, 2));
    assert_eq!(session.refusal(), Some(text::live::NOBODY_TO_CUT.get()));
}

#[test]
fn a_partition_only_cuts_so_that_earlier_groups_stay_apart() {
    let mut session = watched(true);
    pass_second(&mut session, &[recording().lines().nth(2).expect("the view of node-1")]);
    let sent = act(&mut session, ClusterMsg::Partition(vec![0]));
    assert_eq!(
        sent,
        ["node-0/chaos/cut out node-1 node-2", "node-1/chaos/cut out node-0", "node-2/chaos/cut out node-0"]
    );
}

#[test]
fn a_status_from_before_a_cut_does_not_heal_it() {
    let mut session = connected(true);
    let poll = session.outbox.requests.remove(0);
    act(&mut session, ClusterMsg::Cut { from: 0, to: 2 });
    reply(&mut session, &poll, 200, WHOLE);
    pass_second(&mut session, &[]);
    assert_eq!(cuts(&session), [(0, 2)]);
}
