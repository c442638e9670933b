//! Explanations agree with the core in runs that no lesson plays.

use mini_raft_course::parts::Parts;
use mini_raft_protocol::{Body, Fact};
use mini_raft_sim::cluster::{EventKind, NetworkPayload};
use mini_raft_sim::servers::running;

use super::*;
use crate::analysis::health::Health;
use crate::analysis::states::State;
use crate::msg::Selection;
use crate::panels::caption::narrator::Narrator;
use crate::panels::caption::view::caption_view;
use crate::panels::help::strings::LEGEND;
use crate::panels::inspector::view::{Why, inspector_view, message_details};
use crate::text;

/// Steps after which only node-0 has entries 2 and 3. node-1 wins at 171 ms, and commits its own entry 2 at 182 ms.
pub(super) const OLD_LEADER: &str = r#"
    {"at_ms":100,"do":"partition","groups":[["node-0"],["node-1","node-2"]]},
    {"at_ms":110,"do":"set","client":"a","key":"x","value":"1","to":"node-0","once":true},
    {"at_ms":111,"do":"set","client":"b","key":"x","value":"2","to":"node-0","once":true},
    {"at_ms":159,"do":"timeout","node":"node-1"}"#;

/// Opens a run of three servers, in which node-0 is elected before these steps, and goes to a moment.
pub(super) fn played(without: &[&str], steps: &str, at_ms: u64) -> PageSession {
    let json = format!(
        r#"{{"version":1,"nodes":3,"until_ms":1000,"without":{without:?},
            "config":{{"pre_vote":false,"check_quorum":false}},
            "network":{{"latency_ms":[5,5]}},"disk":{{"sync_ms":[1,1]}},
            "steps":[{{"at_ms":0,"do":"timeout","node":"node-0"}},{steps}]}}"#
    );
    let mut session = session();
    session.update(Msg::OpenScenario(Box::new(Scenario::from_json(&json).expect("a scenario"))));
    session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
    session
}

fn why(session: &mut PageSession, selection: Selection) -> Why {
    session.update(SelectionMsg::Select(selection));
    inspector_view(session, Parts::ALL).why.expect("an explanation")
}

/// At 179 ms, the new leader's entry is safe but not yet committed.
#[test]
fn an_entry_that_cannot_follow_a_safe_one_is_never_committed() {
    for (at_ms, is_doomed) in [(173, false), (179, true), (300, true)] {
        for index in [2, 3] {
            let mut session = played(&[], OLD_LEADER, at_ms);
            let answer = why(&mut session, Selection::Entry { node: 0, index }).answer;
            assert_eq!(answer.contains("will never be committed"), is_doomed, "{at_ms}: {answer}");
            let risk = &inspector_view(&session, Parts::ALL).more[0].answer;
            assert_eq!(risk.contains("Nothing can save it"), is_doomed, "{at_ms}: {risk}");
        }
    }
}

#[test]
fn a_refusal_is_explained_by_the_reason_of_its_sender() {
    let steps = format!(r#"{OLD_LEADER},{{"at_ms":300,"do":"heal","from":"node-0","to":"node-2"}}"#);
    let cases: [(&[&str], &str); 2] = [
        (&[], "node-2 is in term 2 already, so it refuses a message from an older term."),
        (
            &["stale-term-rejected"],
            "node-2 refuses, because its log does not match at entry 3. It suggests trying again from entry 3.",
        ),
    ];
    for (without, expected) in cases {
        let mut session = played(without, &steps, 300);
        let reply = (301..400).find_map(|at_ms| {
            session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
            session.world().flights().find_map(|flight| {
                let NetworkPayload::Peer(message) = &*flight.payload else { return None };
                (message.to == NodeId(0) && matches!(message.body, Body::AppendEntriesReply(_)))
                    .then_some(flight.id)
            })
        });
        let reply = Selection::Message(reply.expect("node-2 answers a heartbeat"));
        assert_eq!(why(&mut session, reply).question, expected);
        assert_eq!(message_details(&session).expect("it is selected").summary, expected);
    }
}

#[test]
fn fewer_than_half_are_not_called_a_majority() {
    let session = played(&["commit-majority", "election-majority"], OLD_LEADER, 300);
    let counts = session.past().events.iter().filter(|event| {
        matches!(event.kind, EventKind::Fact(Fact::Committed { .. } | Fact::VoteCounted { .. }))
    });
    let sentences: Vec<String> = counts.map(text::event).collect();
    assert!(
        sentences.len() > 3 && sentences.iter().all(|text| text.ends_with("and needs at least 1.")),
        "{sentences:?}"
    );
}

/// Only node-1 runs. It has the joint configuration, in which it is the only new voter.
#[test]
fn who_can_be_elected_depends_on_the_rules_of_the_run() {
    let steps = r#"{"at_ms":100,"do":"members","remove":["node-0","node-2"]},
        {"at_ms":108,"do":"crash","node":"node-0"},{"at_ms":108,"do":"crash","node":"node-2"}"#;
    for without in [&[][..], &["joint-needs-both-majorities"], &["election-majority"]] {
        let mut session = played(without, steps, 120);
        let is_stuck = without.is_empty();
        assert_eq!(
            why(&mut session, Selection::Nothing).question.contains("nobody"),
            is_stuck,
            "{without:?}"
        );
        assert_eq!(session.analysis().health() == Health::NoMajority, is_stuck, "{without:?}");
        assert_eq!(played(without, steps, 900).world().leader().is_none(), is_stuck, "{without:?}");
    }
}

/// Each side of the partition has committed its own entry 2.
#[test]
fn a_server_that_committed_another_entry_does_not_know_this_one() {
    let mut session = played(&["commit-majority"], OLD_LEADER, 300);
    for (node, expected) in [(0, "node-0 knows this."), (1, "node-1 and node-2 know this.")] {
        let answer = why(&mut session, Selection::Entry { node, index: 2 }).answer;
        assert!(answer.starts_with(&format!("It is committed. {expected}")), "{answer}");
    }
}

fn caption(session: &PageSession) -> String {
    caption_view(&Narrator::default().update(session, 0.0, false), "", session).text
}

#[test]
fn the_crash_of_an_old_leader_is_not_the_crash_of_the_leader() {
    let mut session = played(&[], OLD_LEADER, 300);
    session.update(ClusterMsg::Crash(0));
    assert_eq!(caption(&session), "The old leader, node-0, has crashed.");
}

#[test]
fn nothing_is_calm_while_a_server_without_a_vote_gets_no_heartbeats() {
    let learner = r#"{"at_ms":100,"do":"members","learners":["node-2"]},
        {"at_ms":200,"do":"partition","groups":[["node-0","node-1"],["node-2"]]}"#;
    assert!(caption(&played(&[], learner, 900)).starts_with("A broken link stops the heartbeats"));

    let removed = played(&[], r#"{"at_ms":100,"do":"members","remove":["node-2"]}"#, 245);
    assert_eq!(removed.analysis().states(), [State::MissedRemoval { node: NodeId(2), is_disruptive: true }]);
}

#[test]
fn a_pre_vote_starts_no_term_as_the_help_says_but_can_depose_a_leader() {
    let json = r#"{"version":1,"nodes":3,"until_ms":1000,"config":{"pre_vote":true,"check_quorum":false},
        "network":{"latency_ms":[5,5]},"steps":[{"at_ms":0,"do":"timeout","node":"node-0"},
        {"at_ms":100,"do":"partition","groups":[["node-0"],["node-1","node-2"]]}]}"#;
    let mut session = session();
    session.update(Msg::OpenScenario(Box::new(Scenario::from_json(json).expect("a scenario"))));
    session.update(PlaybackMsg::RunTo { at_us: 900_000 });
    let leader = session.world().leading().expect("the majority has elected one");
    let term = leader.current_term();
    let successor = leader.id().0;
    let follower = 3 - successor;
    session.update(ClusterMsg::Crash(successor));
    assert_eq!(session.world().leader(), Some(NodeId(0)));

    session.update(ClusterMsg::Heal { from: follower, to: 0 });
    session.update(ClusterMsg::TimeOut(follower));
    session.update(PlaybackMsg::RunTo { at_us: 920_000 });
    assert_eq!(session.world().leader(), None);
    assert!(running(session.world()).all(|node| node.current_term() == term));
    assert!(
        LEGEND.iter().any(|(_, meaning)| meaning.get().ends_with("a pre-vote, which starts no new term"))
    );
}
