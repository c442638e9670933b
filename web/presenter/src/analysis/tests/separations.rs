//! The faults that the inspector blames for a lost majority have cost the leader that majority.

use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{Fact, NodeId, RoleReason};
use mini_raft_sim::cluster::{Command, Event, EventKind, Target};

use crate::history::silence::{faults_behind, isolated_by};
use crate::test_support::random_runs::witness::{Witness, is_majority};
use crate::test_support::random_runs::{FRAMES, RandomRun, SCRIPT_FRAMES, THESIS, Verdicts, seeds};

#[test]
fn the_cause_of_a_lost_majority_is_true() {
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let runs =
            [(RandomRun::new(seed), FRAMES), (RandomRun::scripted(seed, THESIS, fault), SCRIPT_FRAMES)];
        for (mut run, frames) in runs {
            for _ in 0..frames {
                let judged = run.witness.events.len();
                run.frame();
                for event in run.witness.events.iter().skip(judged) {
                    judge(&run, event, &mut verdicts);
                }
            }
        }
    }
    verdicts.assert_true_and_reached(&[("Suffices", "1 2 3"), ("Needed", "1 2 3"), ("CutOff", "NodeId")]);
}

/// Returns a step that makes or ends a fault. Faults follow each other within one election timeout.
fn fault(rng: &mut Rng) -> String {
    let [a, b, c, d, e] = {
        let first = rng.below(5);
        [0, 1, 2, 3, 4].map(|step| format!(r#""node-{}""#, (first + step) % 5))
    };
    match rng.below(16) {
        0 => format!(r#""do": "partition", "groups": [[{a}, {b}], [{c}, {d}, {e}]]"#),
        1 | 2 => r#""do": "crash", "node": "follower""#.to_owned(),
        3..=5 => format!(r#""do": "cut", "from": "leader", "to": {a}, "both": false"#),
        6 => r#""do": "heal""#.to_owned(),
        _ => format!(r#""do": "restart", "node": {a}"#),
    }
}

fn judge(run: &RandomRun, event: &Event, verdicts: &mut Verdicts) {
    let EventKind::Fact(Fact::RoleChanged { why: RoleReason::QuorumLost { .. }, .. }) = event.kind else {
        return;
    };
    let leader = event.node.expect("a leader steps down");
    let faults = faults_behind(run.session.past(), event);
    let Some((latest, earlier)) = faults.split_first() else { return };
    let configuration = run.witness.before(event.seq).configuration(leader);
    let survives = |faults: &[&Event]| {
        is_majority(&configuration, |id| {
            id == leader || !faults.iter().any(|fault| silences(fault, leader, id))
        })
    };
    verdicts.judge(run, "Suffices", &faults.len(), !survives(&faults));
    // The page knows all voters only if all servers are voters.
    if configuration.voters().len() == run.witness.servers.len() && !configuration.is_joint() {
        verdicts.judge(run, "Needed", &faults.len(), survives(earlier));
    }
    let then = run.witness.before(latest.seq + 1);
    let has_majority = is_majority(&configuration, |id| id == leader || is_reliable(&then, leader, id));
    verdicts.judge(run, "AtOneTime", &faults.len(), !has_majority);

    if let Some(server) = isolated_by(run.session.past(), latest) {
        let end = run.witness.events.partition_point(|other| other.at <= latest.at);
        let then = run.witness.before(end as u64);
        let is_cut_off =
            then.ids().all(|id| id == server || !(then.works(id, server) || then.works(server, id)));
        verdicts.judge(run, "CutOff", &server, is_cut_off);
    }
}

/// Whether this fault alone can keep a voter's answers from the leader.
fn silences(fault: &Event, leader: NodeId, voter: NodeId) -> bool {
    let ends = [Target::Node(leader), Target::Node(voter)];
    match &fault.kind {
        EventKind::Crash { .. } | EventKind::Pause => fault.node == Some(voter),
        EventKind::Fault(Command::Cut { from, to, .. }) => ends.contains(from) && ends.contains(to),
        EventKind::Fault(Command::Partition { groups }) => {
            !groups.iter().any(|group| ends.iter().all(|end| group.contains(end)))
        }
        EventKind::Fault(Command::Network { from, to, change }) => {
            change.loss.is_some_and(|loss| loss > 0.0) && from.iter().chain(to).all(|end| ends.contains(end))
        }
        _ => false,
    }
}

fn is_reliable(witness: &Witness, leader: NodeId, voter: NodeId) -> bool {
    let is_lossless = |link| !witness.cuts.contains(&link) && witness.links[&link].loss == 0.0;
    let exists = witness.ids().any(|id| id == voter);
    exists && witness.runs(voter) && is_lossless((leader, voter)) && is_lossless((voter, leader))
}
