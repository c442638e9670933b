//! The split vote of the textbook: two servers ask for votes in the same term, and each gets half of them.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Node, NodeId, RoleName, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::command::{MessageFilter, TimerMove};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{Command, NetworkPayload, World};
use mini_raft_sim::servers::running;

use super::election::round_trip;
use crate::trial::{Trial, only};
use crate::what_if::ballot::{Ballot, ballot};

/// Number of moments that are tried within the longest election timeout.
const MOMENTS: u64 = 30;

/// Returns the first moment at which the vote can be split, and the commands for it. That may be in the future: a server
/// that has just heard from a leader may vote for nobody. `None` if no pair of candidates was found.
pub fn split_vote(run: &Run) -> Option<(Micros, Vec<Command>)> {
    let mut run = run.clone();
    let (_, longest_timeout) = run.world().setup().config.election_timeout;
    let interval = Micros(longest_timeout.0 / MOMENTS);
    for moment in 0..MOMENTS {
        let wait = if moment == 0 { Micros::ZERO } else { interval };
        run.run_until(run.now() + wait, &mut Vec::new());
        if let Some(commands) = split_now(&run) {
            return Some((run.now(), commands));
        }
    }
    None
}

/// Tries the strongest candidate against each other one, and returns the first commands that split the vote.
fn split_now(run: &Run) -> Option<Vec<Command>> {
    let world = run.world();
    // Each server that is not a leader, with those that would vote for it. The most up-to-date logs come first.
    let mut ballots: Vec<_> = world.machines().iter().map(|machine| ballot(world, machine)).collect();
    ballots.retain(|ballot| ballot.votes.len() > 1 && !super::leads(world, ballot.node));
    ballots.sort_by_cached_key(|ballot| std::cmp::Reverse(ballot.granted().len()));
    let (strongest, rivals) = ballots.split_first()?;
    let half = strongest.granted().len() / 2;
    for rival in rivals {
        // The rival picks its voters first, because it may have fewer to pick from.
        let rival_side = pick_supporters(rival, half, &[strongest.node]);
        let sides = [pick_supporters(strongest, half, &rival_side), rival_side];
        let commands = commands(world, &sides);
        if is_split(run, &commands, &sides) {
            return Some(commands);
        }
    }
    None
}

/// Returns the candidate of a ballot, and then voters for it that are not `taken`, up to `size` servers in all.
fn pick_supporters(ballot: &Ballot, size: usize, taken: &[NodeId]) -> Vec<NodeId> {
    let mut side = vec![ballot.node];
    for voter in ballot.granted() {
        if side.len() < size && voter != ballot.node && !taken.contains(&voter) {
            side.push(voter);
        }
    }
    side
}

/// Returns the commands after which each side hears first of its own candidate, which is its first server. A server on
/// neither side would decide the election, so it hears of none.
fn commands(world: &World, sides: &[Vec<NodeId>; 2]) -> Vec<Command> {
    let mut commands = vec![Command::Timers { how: TimerMove::Spread }];
    let under_way = world
        .flights()
        .filter(|flight| !flight.waiting && matches!(*flight.payload, NetworkPayload::Peer(_)));
    commands.extend(under_way.map(|flight| Command::Drop(only(flight))));
    for side in sides {
        let candidate = side[0];
        commands.push(Command::Timeout { node: candidate.into() });
        for voter in running(world).map(Node::id).filter(|voter| !side.contains(voter)) {
            let filter = MessageFilter {
                kind: Some(MessageKind::RequestVote),
                from: Some(candidate.into()),
                to: Some(voter.into()),
                count: 1,
                id: None,
            };
            if sides.iter().any(|other| other.contains(&voter)) {
                commands.push(Command::Delay { filter, by: round_trip(world) });
            } else {
                commands.push(Command::Drop(filter));
            }
        }
    }
    commands
}

/// Whether each candidate gets just the votes of its side, in the same term.
fn is_split(run: &Run, commands: &[Command], sides: &[Vec<NodeId>; 2]) -> bool {
    let mut trial = Trial::new(run.clone());
    if trial.run.act(commands, &mut trial.events).is_err() {
        return false;
    }
    // PreVote takes a round trip of its own.
    let span = Micros(2 * round_trip(run.world()).0);
    trial.play(span, &|_, _| true, &|world| is_tied(world, sides))
}

fn is_tied(world: &World, [one, other]: &[Vec<NodeId>; 2]) -> bool {
    let term = term_with_votes_of(world, one);
    term.is_some() && term == term_with_votes_of(world, other)
}

/// Returns the term of a side's candidate, if it has as many votes as the side has servers.
fn term_with_votes_of(world: &World, side: &[NodeId]) -> Option<Term> {
    let candidate = world.machine(side[0])?.node()?;
    let has_votes =
        candidate.role() == RoleName::Candidate && candidate.votes_granted().count() == side.len();
    has_votes.then_some(candidate.current_term())
}
