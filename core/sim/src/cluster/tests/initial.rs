//! A world that begins with given disks.

use mini_raft_protocol::{NodeId, Payload, RoleName, Term};

use crate::cluster::{Initial, InitialError, Setup, World};
use crate::kv::KvCommand;

/// Returns the commands in the log of a server, as `key = value`.
fn commands(world: &World, node: u32) -> Vec<String> {
    let log = world.machine(NodeId(node)).and_then(|machine| machine.node()).expect("it runs").log();
    let command = |payload: &Payload| {
        let Payload::Command(bytes) = payload else { panic!("{payload:?}") };
        let op = KvCommand::decode(bytes).expect("a command").op;
        format!("{} = {}", op.key(), op.value().expect("a value"))
    };
    log.iter_from(log.first_index()).map(|entry| command(&entry.payload)).collect()
}

/// Servers start as followers with their given disks. An entry has the same command on all of them.
#[test]
fn servers_start_with_their_given_disks() {
    let mut initial = Initial::of_terms(&[vec![1, 1, 2], vec![1, 1, 3, 3]]);
    let disk = initial.disks.get_mut(&NodeId(1)).expect("it is listed");
    disk.log[1].set = Some(("city".into(), "Oslo".into()));
    (disk.term, disk.voted_for) = (Term(5), Some(NodeId(2)));
    let world = World::new(&Setup { nodes: 3, initial, ..Setup::default() }, &mut Vec::new());
    assert_eq!(commands(&world, 0), ["x = 1a", "city = Oslo", "x = 2a"]);
    assert_eq!(commands(&world, 1), ["x = 1a", "city = Oslo", "x = 3a", "x = 3b"]);
    assert_eq!(commands(&world, 2), [""; 0]);
    let nodes = || world.machines().iter().filter_map(|machine| machine.node());
    let found: Vec<_> = nodes().map(|node| (node.current_term().0, node.voted_for())).collect();
    assert_eq!(found, [(2, None), (5, Some(NodeId(2))), (0, None)]);
    assert!(nodes().all(|node| node.role() == RoleName::Follower && node.commit_index().0 == 0));
    assert!(nodes().all(|node| node.durable_index() == node.log().last().index));
}

#[test]
fn the_entries_of_the_longest_log_have_different_commands() {
    let initial = Initial::of_terms(&[vec![1; Initial::ENTRIES_MAX]]);
    let world = World::new(&Setup { nodes: 1, initial, ..Setup::default() }, &mut Vec::new());
    let mut commands = commands(&world, 0);
    commands.sort();
    commands.dedup();
    assert_eq!(commands.len(), Initial::ENTRIES_MAX);
}

/// A scenario's reader refuses these before it asks for the rules; a program that builds a state gets them as values.
#[test]
fn a_given_state_beyond_the_limits_is_refused() {
    let logs = [vec![1; Initial::ENTRIES_MAX + 1], vec![0, 1], vec![u64::MAX], vec![]];
    let mut initial = Initial::of_terms(&logs);
    initial.disks.get_mut(&NodeId(3)).expect("it is listed").term = Initial::TERM_MAX.next();
    let first = Some(mini_raft_protocol::Index(1));
    let expected = [
        InitialError::TooLong { node: NodeId(0) },
        InitialError::TermOutOfRange { node: NodeId(1), index: first },
        InitialError::TermOutOfRange { node: NodeId(2), index: first },
        InitialError::TermOutOfRange { node: NodeId(3), index: None },
    ];
    assert_eq!(initial.errors(4), expected);
}

/// A term can be won again until a majority has voted in it or left it, or until no server is in an earlier one.
#[test]
fn a_term_with_entries_needs_an_election() {
    let with = |others: [(u64, Option<u32>); 2]| {
        let mut initial = Initial::of_terms(&[vec![], vec![], vec![5]]);
        for (id, (term, vote)) in (1..).zip(others) {
            let disk = initial.disks.get_mut(&NodeId(id)).expect("it is listed");
            (disk.term, disk.voted_for) = (Term(term), vote.map(NodeId));
        }
        initial.term_without_election(3)
    };
    let missing = Some((Term(5), NodeId(2)));
    assert_eq!(with([(4, None), (5, Some(2))]), missing);
    assert_eq!(with([(5, None), (5, Some(2))]), missing);
    assert_eq!(with([(5, Some(0)), (5, Some(2))]), missing, "node-0 gets that vote again");
    assert_eq!(with([(5, Some(2)), (5, Some(2))]), None);
    assert_eq!(with([(6, None), (5, Some(2))]), None);
    assert_eq!(Initial::of_terms(&[vec![5], vec![5], vec![5]]).term_without_election(3), None);
    assert_eq!(Initial::default().term_without_election(3), None);
}
