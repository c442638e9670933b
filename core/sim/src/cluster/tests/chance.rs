use mini_raft_protocol::{Node, NodeId};

use super::harness::{Lab, busy_client};
use crate::cluster::command::TimerMove;
use crate::cluster::{Command, Endpoint, EventKind, Target};
use crate::kv::Op;

/// A busy world that continues with random numbers from this seed.
fn lab_with(seed: u64) -> Lab {
    let (mut lab, _) = Lab::with_leader(3, |setup| setup.clients.push(busy_client("c", 20)));
    lab.run_ms(500);
    lab.forget();
    lab.execute(Command::Chance { seed });
    lab
}

/// After a reseed, earlier draws stay, the same seed gives the same events, and another seed gives others.
#[test]
fn a_run_can_continue_with_another_seed() {
    let timers = |lab: &Lab| lab.nodes().map(Node::deadline).collect::<Vec<_>>();
    let arrivals = |lab: &Lab| lab.world.flights().map(|flight| flight.ends_at()).collect::<Vec<_>>();
    let after = |seed| {
        let mut lab = lab_with(seed);
        let now = (timers(&lab), arrivals(&lab));
        lab.run_ms(1_000);
        let events = lab.events.split_off(1);
        (now, events)
    };
    let (now, events) = after(1);
    assert_eq!(after(1).1, events);
    let (now_too, others) = after(2);
    assert_eq!(now, now_too);
    assert_ne!(events, others);
}

/// Reseeding changes every random number stream: for each of these observations, some of a few worlds differ.
#[test]
fn a_new_seed_changes_every_random_stream() {
    type Seen = fn(&mut Lab) -> String;
    let looks: [(&str, Seen); 8] = [
        ("the election timeouts", |lab| {
            lab.run_ms(200);
            format!(
                "{:?}",
                lab.nodes().map(|node| node.election_timer().map(|it| it.deadline)).collect::<Vec<_>>()
            )
        }),
        ("the election timeouts after a restart", |lab| {
            let node = Target::Node(lab.followers()[0]);
            lab.execute(Command::Crash { node });
            lab.execute(Command::Restart { node });
            format!("{:?}", lab.nodes().map(Node::deadline).collect::<Vec<_>>())
        }),
        ("where timers are moved", |lab| {
            lab.execute(Command::Timers { how: TimerMove::Spread });
            format!("{:?}", lab.nodes().map(Node::deadline).collect::<Vec<_>>())
        }),
        ("what a client asks for", |lab| {
            lab.run_ms(300);
            let asked = lab.events.iter().filter_map(|event| match &event.kind {
                EventKind::Invoke { op: Op::Set { key, .. }, .. } => Some(key.to_string()),
                _ => None,
            });
            asked.collect()
        }),
        ("how long servers' messages travel", |lab| {
            lab.run_ms(200);
            let sent = lab.world.flights().filter(|flight| matches!(flight.from, Endpoint::Node(_)));
            sent.map(|flight| format!("{} ", flight.ends_at())).collect()
        }),
        ("how long a disk takes", |lab| {
            lab.run_ms(100);
            let at = |is_it: fn(&EventKind) -> bool| {
                let on_leader = lab.events.iter().filter(|event| event.node == lab.world.leader());
                on_leader
                    .map(|event| (event.at, is_it(&event.kind)))
                    .find(|(_, is_it)| *is_it)
                    .map(|(at, _)| at)
            };
            let appended = at(|kind| matches!(kind, EventKind::Append { .. })).expect("the client is busy");
            let synced =
                lab.events.iter().filter(|event| event.node == lab.world.leader() && event.at > appended);
            let synced =
                synced.filter(|event| matches!(event.kind, EventKind::Sync { .. })).map(|event| event.at);
            format!("{:?}", synced.min().map(|at| at - appended))
        }),
        ("how long a new client's message travels", |lab| {
            lab.set("k", "v", Target::Leader);
            format!("{:?}", lab.world.flights().last().map(|flight| flight.ends_at()))
        }),
        ("the election timeouts of a new server", |lab| {
            let add = vec![Target::Node(NodeId(3))];
            lab.execute(Command::Members { add, remove: Vec::new(), learners: Vec::new() });
            lab.run_ms(300);
            format!("{:?}", lab.node(NodeId(3)).election_timer().map(|it| it.deadline))
        }),
    ];
    for (what, look) in looks {
        let mut seen: Vec<String> = (0..6).map(|seed| look(&mut lab_with(seed))).collect();
        seen.dedup();
        assert!(seen.len() > 1, "{what}: {seen:?}");
    }
}
