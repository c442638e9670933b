//! The split vote of the textbook: two servers ask for votes in the same term, and each gets half of them.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Node, NodeId, RoleName, Switchable};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::command::{MessageFilter, TimerMove};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{Command, NetworkPayload, World};

use super::election::round_trip;
use crate::trial::{Trial, only};
use crate::what_if::ballot::ballot;
use crate::what_if::logs::running;

/// Number of moments that are tried within the longest election timeout.
const MOMENTS: u64 = 30;

/// Returns the first moment at which the vote can be split, and the commands for it. That may be in the future: a server
/// that has just heard from a leader may vote for nobody. `None` if no pair of candidates was found.
pub fn split_vote(run: &Run) -> Option<(Micros, Vec<Command>)> {
    let mut run = run.clone();
    let wait = Micros(run.world().setup().config.election_timeout.1.0 / MOMENTS);
    (0..MOMENTS).find_map(|moment| {
        run.run_until(run.now() + if moment == 0 { Micros::ZERO } else { wait }, &mut Vec::new());
        let world = run.world();
        // Each server that is no leader, with those that would vote for it. The most up-to-date logs come first.
        let mut ballots: Vec<_> = world.machines().iter().map(|machine| ballot(world, machine)).collect();
        ballots.retain(|it| it.votes.len() > 1 && !super::leads(world, it.node));
        ballots.sort_by_key(|it| std::cmp::Reverse(it.granted().len()));
        let (first, others) = ballots.split_first()?;
        let commands = others.iter().find_map(|second| {
            let (one, other) = (first.node, second.node);
            let half = first.granted().len() / 2;
            let side = |own, voters: Vec<NodeId>, taken: &[NodeId]| -> Vec<NodeId> {
                let free = voters.into_iter().filter(|it| *it != own && !taken.contains(it));
                [own].into_iter().chain(free.take(half.saturating_sub(1))).collect()
            };
            let theirs = side(other, second.granted(), &[one]);
            let sides = [side(one, first.granted(), &theirs), theirs];
            Some(commands(world, &sides)).filter(|commands| is_split(&run, commands, &sides))
        })?;
        Some((run.now(), commands))
    })
}

/// Returns the commands after which each side hears first of its own candidate, which is its first server. A server on
/// neither side would decide the election, so it hears of none.
fn commands(world: &World, sides: &[Vec<NodeId>; 2]) -> Vec<Command> {
    let mut commands = vec![Command::Timers { how: TimerMove::Spread }];
    let under_way =
        world.flights().filter(|it| !it.waiting && matches!(*it.payload, NetworkPayload::Peer(_)));
    commands.extend(under_way.map(|flight| Command::Drop(only(flight))));
    for side in sides {
        commands.push(Command::Timeout { node: side[0].into() });
        for voter in running(world).map(Node::id).filter(|voter| !side.contains(voter)) {
            let (kind, from, to) = (Some(MessageKind::RequestVote), Some(side[0].into()), Some(voter.into()));
            let filter = MessageFilter { kind, from, to, count: 1, id: None };
            commands.push(match sides.concat().contains(&voter) {
                true => Command::Delay { filter, by: round_trip(world) },
                false => Command::Drop(filter),
            });
        }
    }
    commands
}

/// Whether each candidate gets just the votes of its side, in the same term.
fn is_split(run: &Run, commands: &[Command], sides: &[Vec<NodeId>; 2]) -> bool {
    let mut trial = Trial::new(run.clone());
    let term_of = |world: &World, side: &[NodeId]| {
        let has_side = |it: &&Node<Switchable>| {
            it.role() == RoleName::Candidate && it.votes_granted().count() == side.len()
        };
        world.machine(side[0])?.node().filter(has_side).map(Node::current_term)
    };
    let is_tied =
        |world: &World| term_of(world, &sides[0]).is_some_and(|term| term_of(world, &sides[1]) == Some(term));
    // PreVote takes a round trip of its own.
    let span = Micros(2 * round_trip(run.world()).0);
    trial.run.act(commands, &mut trial.events).is_ok() && trial.play(span, &|_, _| true, &is_tied)
}
