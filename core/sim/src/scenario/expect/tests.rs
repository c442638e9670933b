//! Tests of checks on a world.

use super::*;
use crate::cluster::{Command, Setup};
use crate::kv::{ClientId, Op};

fn run(world: &mut World, millis: u64) {
    let (until, mut events) = (world.now() + Micros::from_millis(millis), Vec::new());
    while world.next_at().is_some_and(|at| at <= until) {
        world.step(&mut events);
    }
    world.advance_to(until);
}

fn execute(world: &mut World, command: Command) {
    world.command(&command, &mut Vec::new()).expect("a command with a target");
}

/// Servers with a leader of term 1, which has applied `k = v` as entry 2, and its name.
fn world_with_leader(setup: Setup) -> (World, NodeId) {
    let mut world = World::new(&setup, &mut Vec::new());
    run(&mut world, 1_000);
    let op = Op::Set { key: "k".into(), value: "v".into() };
    execute(&mut world, Command::Request { client: ClientId::new("c"), op, to: Target::Leader, once: false });
    run(&mut world, 1_000);
    let leader = world.leader().expect("a leader");
    (world, leader)
}

fn applied(node: Target, key: &str, value: Option<&str>) -> Check {
    Check::Applied { node, key: key.to_owned(), value: value.map(str::to_owned) }
}

fn violations(names: &[&str]) -> Check {
    Check::Violations(names.iter().map(|name| (*name).to_owned()).collect())
}

#[test]
fn each_direction_of_a_cut_counts_as_a_link() {
    let (mut world, _) = world_with_leader(Setup { nodes: 3, ..Setup::default() });
    let steps = r#"{"version": 1, "nodes": 3, "until_ms": 1, "steps": [
        {"at_ms": 0, "do": "cut", "from": "node-1", "to": "node-0", "both": false},
        {"at_ms": 0, "do": "cut", "from": "node-2", "to": "node-0"}]}"#;
    for step in crate::scenario::Scenario::from_json(steps).expect("a scenario").steps {
        execute(&mut world, step.command);
    }
    for (from, to, count) in [(None, None, 3), (None, Some(0), 2), (Some(0), None, 1), (Some(0), Some(1), 0)]
    {
        let cut = |at_least| Check::Cut(CutLinks { from: from.map(NodeId), to: to.map(NodeId), at_least });
        assert_eq!(cut(count).judge(&world, &[]), Ok(()));
        assert_eq!(cut(count + 1).judge(&world, &[]).map_err(|unmet| unmet.found), Err(count.to_string()));
    }
}

#[test]
fn a_true_expectation_is_met() {
    let (mut world, leader) = world_with_leader(Setup { nodes: 3, ..Setup::default() });
    let (leads, follower) = (RoleName::Leader, RoleName::Follower);
    for check in [
        Check::Leader(LeaderIs::Someone),
        Check::Leader(LeaderIs::Node(leader)),
        Check::Term(Term(1)),
        Check::TermAtLeast(Term(1)),
        Check::TermAtLeast(Term(0)),
        Check::CommittedAtLeast(Index(2)),
        applied(Target::Node(leader), "k", Some("v")),
        applied(Target::Follower, "k", Some("v")),
        applied(Target::Leader, "other", None),
        Check::Role { node: Target::Leader, role: leads },
        Check::Role { node: Target::Follower, role: follower },
        violations(&[]),
    ] {
        assert_eq!(check.judge(&world, &[]), Ok(()), "{check:?}");
    }
    // Each once, in any order.
    let both = violations(&["durability", "vote-once"]);
    assert_eq!(both.judge(&world, &["vote-once", "durability"]), Ok(()));
    execute(&mut world, Command::Crash { node: Target::Leader });
    assert_eq!(Check::Leader(LeaderIs::NoOne).judge(&world, &[]), Ok(()));
}

#[test]
fn a_failed_expectation_reports_the_actual_state() {
    let (mut world, leader) = world_with_leader(Setup { nodes: 3, ..Setup::default() });
    let down = (0..3).map(NodeId).find(|id| *id != leader).expect("another");
    execute(&mut world, Command::Crash { node: Target::Node(down) });
    let role = |node, role| Check::Role { node, role };
    let leads = format!("found {leader} leading in term 1");
    for (check, expected) in [
        (Check::Leader(LeaderIs::NoOne), format!("expected no leader, {leads}")),
        (Check::Leader(LeaderIs::Node(down)), format!("expected {down} to lead, {leads}")),
        (Check::Term(Term(2)), "expected term 2, found term 1".to_owned()),
        (Check::TermAtLeast(Term(2)), "expected term 2 or later, found term 1".to_owned()),
        (Check::CommittedAtLeast(Index(3)), "expected a commit index of 3 or more, found 2".to_owned()),
        (
            applied(Target::Leader, "k", Some("w")),
            r#"expected "k" to be "w" on the leader, found "v""#.to_owned(),
        ),
        (
            applied(Target::Leader, "j", Some("w")),
            r#"expected "j" to be "w" on the leader, found no such key"#.to_owned(),
        ),
        (
            applied(Target::Node(down), "k", None),
            format!(r#"expected no key "k" on {down}, found {down} down"#),
        ),
        (
            role(Target::Follower, RoleName::Leader),
            "expected the follower to be leader, found follower".to_owned(),
        ),
        (
            role(Target::Candidate, RoleName::Candidate),
            "expected the candidate to be candidate, found there is no running candidate".to_owned(),
        ),
        (
            role(Target::Node(NodeId(9)), RoleName::Follower),
            "expected node-9 to be follower, found there is no node-9".to_owned(),
        ),
        (
            violations(&["durability"]),
            "expected broken: durability, found broken: durability, vote-once".to_owned(),
        ),
        (violations(&[]), "expected every property kept, found broken: durability, vote-once".to_owned()),
    ] {
        let unmet = check.judge(&world, &["durability", "vote-once"]).expect_err("it is not so");
        assert_eq!(unmet.to_string(), expected);
    }
    for node in world.machines().iter().map(Machine::id).filter(|id| *id != down).collect::<Vec<_>>() {
        execute(&mut world, Command::Crash { node: Target::Node(node) });
    }
    let unmet = Check::Leader(LeaderIs::Someone).judge(&world, &[]).expect_err("all are down");
    assert_eq!(unmet.to_string(), "expected a leader, found no leader");
    assert_eq!((term(&world), committed(&world)), (Term::ZERO, Index::ZERO));
}

/// Without CheckQuorum, a leader that is cut off continues to lead its old term. The check is about the new leader.
#[test]
fn of_two_leaders_the_one_of_the_later_term_counts() {
    let mut setup = Setup { nodes: 3, ..Setup::default() };
    setup.config.check_quorum = false;
    let (mut world, old) = world_with_leader(setup);
    let others: Vec<_> = (0..3).map(NodeId).filter(|id| *id != old).collect();
    let group = others.iter().copied().map(Target::Node).collect();
    execute(&mut world, Command::Partition { groups: vec![group, vec![Target::Node(old)]] });
    run(&mut world, 2_000);
    let role = world.machine(old).and_then(Machine::node).map(Node::role);
    assert_eq!(role, Some(RoleName::Leader));
    let (leader, term) = leader(&world).expect("the others have elected one");
    assert!(others.contains(&leader) && term > Term(1));
}
