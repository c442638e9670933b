//! The lease agrees with the events of runs in which clocks drift and leaders are cut off.

use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Fact, NodeId, RoleName};
use mini_raft_sim::cluster::{Command, EventKind, NetworkPayload, Target};

use crate::analysis::lease::{Lease, LeaseState, Length};
use crate::test_support::random_runs::reads::Reads;
use crate::test_support::random_runs::witness::{Witness, is_majority};
use crate::test_support::random_runs::{RandomRun, SCRIPT_FRAMES, Verdicts, seeds};

/// A slow clock rounds away several microseconds.
const ROUNDING_US: f64 = 20.0;

#[test]
fn the_lease_is_true() {
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let mut run = RandomRun::scripted(seed, r#""lease_drift_percent": 10"#, random_step);
        for _ in 0..SCRIPT_FRAMES {
            run.frame();
            if let Some(lease) = run.session.analysis().lease() {
                judge(&run, &lease, &mut verdicts);
            }
        }
    }
    verdicts.assert_true_and_reached(&[
        ("State", "WithinPromise OutlastsPromise Overlaps Over"),
        ("Read", "Lease"),
    ]);
}

fn random_step(rng: &mut Rng) -> String {
    let node = rng.below(5);
    let rate = [0.2, 0.5, 1.0, 1.0, 2.0][rng.below(5) as usize];
    match rng.below(16) {
        0 => format!(r#""do": "clock", "node": "node-{node}", "rate": {rate}"#),
        1 | 2 => format!(r#""do": "clock", "node": "leader", "rate": {rate}"#),
        3 => {
            let others: Vec<String> = (1..5).map(|step| format!("node-{}", (node + step) % 5)).collect();
            format!(r#""do": "partition", "groups": [["node-{node}"], {others:?}]"#)
        }
        _ => format!(r#""do": "get", "client": "c{node}", "key": "city""#),
    }
}

fn judge(run: &RandomRun, lease: &Lease, verdicts: &mut Verdicts) {
    let witness = &run.witness;
    let now = run.session.world().now();
    let began = start_of_answered_round(witness, lease);
    verdicts.judge(run, "Start", lease, began.is_some_and(|at| is_near(at.0 as f64, lease.start)));

    let counted = |id, length: Length| {
        clock(witness, id, lease.start + length.in_fact) - clock(witness, id, lease.start)
    };
    verdicts.judge(run, "Length", lease, is_near(counted(lease.holder, lease.length), lease.length.by_clock));
    let followers = witness.ids().filter(|id| *id != lease.holder);
    let fastest = followers.map(|id| counted(id, lease.promise)).fold(0.0, f64::max);
    verdicts.judge(
        run,
        "Promise",
        lease,
        is_near(fastest, run.session.world().setup().config.election_timeout.0),
    );

    let later = witness.those(|server| server.role == Some(RoleName::Leader) && server.term > lease.term);
    let has_right_successor = match lease.successor {
        Some(successor) => {
            let won = witness.server(successor.id).role_since.map(|seq| witness.events[seq as usize].at);
            let is_after_promise = successor.since >= lease.start + lease.promise.in_fact;
            later.contains(&successor.id) && won == Some(successor.since) && is_after_promise
        }
        None => later.is_empty(),
    };
    verdicts.judge(run, "State", &lease.state(now), has_right_successor);

    // A read reports the end of its lease. Without a later answer from a follower, that is the same lease.
    for event in witness.events.iter().rev().filter(|event| event.node == Some(lease.holder)) {
        match &event.kind {
            EventKind::Deliver { payload, .. } if matches!(**payload, NetworkPayload::Peer(_)) => break,
            EventKind::Fact(Fact::ReadByLease { lease_until, .. }) => {
                let is_over = clock(witness, lease.holder, now) >= lease_until.0 as f64;
                let has_same_end = is_near(clock(witness, lease.holder, lease.end()), *lease_until);
                verdicts.judge(
                    run,
                    "Read",
                    lease,
                    has_same_end && is_over == (lease.state(now) == LeaseState::Over),
                );
            }
            _ => {}
        }
    }
}

/// Returns when the holder first sent the latest round that a majority has answered.
fn start_of_answered_round(witness: &Witness, lease: &Lease) -> Option<Micros> {
    let reads = Reads::of(witness, lease.holder);
    let configuration = witness.configuration(lease.holder);
    let mut round = 0;
    while is_majority(&configuration, |id| id == lease.holder || reads.is_confirmed_by(round, id)) {
        round += 1;
    }
    for event in &witness.events {
        if let EventKind::Send { payload, .. } = &event.kind
            && let NetworkPayload::Peer(message) = &**payload
            && let Body::AppendEntries(request) = &message.body
            && (message.term, request.round) == (lease.term, round)
        {
            return Some(event.at);
        }
    }
    None
}

/// Returns the microseconds that a server's clock shows at a moment.
fn clock(witness: &Witness, id: NodeId, at: Micros) -> f64 {
    let mut shown = at.0 as f64;
    let mut old_rate = 1.0;
    for event in witness.events.iter().take_while(|event| event.at < at) {
        if let EventKind::Fault(Command::Clock { node, rate }) = event.kind
            && node == Target::Node(id)
        {
            shown += (rate - old_rate) * (at - event.at).0 as f64;
            old_rate = rate;
        }
    }
    shown
}

fn is_near(micros: f64, expected: Micros) -> bool {
    (micros - expected.0 as f64).abs() <= ROUNDING_US
}
