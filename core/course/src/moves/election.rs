//! Lets a node win an election in any run, whatever its settings and the messages under way.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Message, NodeId, RoleName};
use mini_raft_sim::cluster::command::NetworkChange;
use mini_raft_sim::cluster::{Command, Machine, NetworkPayload, Status, World};

use crate::trial::Trial;
use crate::what_if::ballot::ballot;
use crate::what_if::reach::works;

/// Number of times in a row that a node asks for votes. If its term is old, it loses the first time.
pub(crate) const TRIES: usize = 2;
/// Number of election timeouts for which a node goes on asking. Earlier commands may still drop its messages.
const TIMEOUTS_MAX: usize = 8;

/// Says which requests for a vote reach their voter.
type IsHeard<'a> = &'a dyn Fn(&Message) -> bool;

impl Trial {
    /// Lets a node ask for votes while all other messages are lost, so that no other log changes. A candidate first
    /// completes its present election. Returns whether the node leads then.
    pub(crate) fn make_leader(&mut self, node: NodeId, is_heard: IsHeard) -> bool {
        let could_win = could_win(self.run.world(), node);
        if role(self.run.world(), node) == Some(RoleName::Candidate) {
            self.await_votes(node, is_heard, round_trip(self.run.world()));
        }
        self.ask_for_votes(node, is_heard) || (could_win && self.ask_without_obstacles(node, is_heard))
    }

    /// Removes what can spoil an election apart from logs and broken links, and lets the node ask again.
    pub(crate) fn ask_without_obstacles(&mut self, node: NodeId, is_heard: IsHeard) -> bool {
        speed_up(self);
        // A leader votes for nobody, and its followers only after an election timeout.
        restart(self, &|machine| {
            machine.status() != Status::Running
                || machine.node().is_none_or(|it| it.role() != RoleName::Leader)
        });
        let timeout = self.run.world().setup().config.election_timeout.0;
        (0..TIMEOUTS_MAX)
            .any(|_| self.ask_for_votes(node, is_heard) || self.await_votes(node, is_heard, timeout))
    }

    fn ask_for_votes(&mut self, node: NodeId, is_heard: IsHeard) -> bool {
        // PreVote takes a round trip of its own.
        let span = Micros(2 * round_trip(self.run.world()).0);
        let timeout = || Command::Timeout { node: node.into() };
        leads(self.run.world(), node)
            || (0..TRIES).any(|_| self.try_command(timeout()) && self.await_votes(node, is_heard, span))
    }

    fn await_votes(&mut self, node: NodeId, is_heard: IsHeard, span: Micros) -> bool {
        let arrives = |_: &World, payload: &NetworkPayload| match payload {
            NetworkPayload::Peer(message) => match message.body {
                Body::PreVote(_) | Body::RequestVote(_) => message.from == node && is_heard(message),
                Body::PreVoteReply(_) | Body::RequestVoteReply(_) => message.to == node,
                _ => false,
            },
            NetworkPayload::Request { .. } => false,
            // Without its answer, a client would send its command again.
            NetworkPayload::Reply { .. } => true,
        };
        self.play(span, &arrives, &|world| leads(world, node))
    }
}

pub(crate) fn leads(world: &World, node: NodeId) -> bool {
    role(world, node) == Some(RoleName::Leader)
}

pub(crate) fn could_win(world: &World, node: NodeId) -> bool {
    world.machine(node).is_some_and(|machine| ballot(world, machine).could_win)
}

fn role(world: &World, node: NodeId) -> Option<RoleName> {
    Some(world.machine(node)?.node()?.role())
}

/// The longest time for a request and its answer. Each waits for a write, which may wait for the one before it.
pub(crate) fn round_trip(world: &World) -> Micros {
    let latency = world.network().links().map(|(.., link)| link.latency.1).max().unwrap_or_default();
    let sync = world.machines().iter().map(|machine| machine.disk().sync_range().1).max().unwrap_or_default();
    Micros(2 * latency.0 + 4 * sync.0).max(Micros::from_millis(1))
}

/// Makes the working links reliable, and the network and the disks much faster than the timers.
pub(crate) fn speed_up(trial: &mut Trial) {
    let world = trial.run.world();
    let time = Micros(world.setup().config.election_timeout.0.0 / 20);
    let lossy =
        world.network().links().filter(|(from, to, link)| link.loss > 0.0 && works(world, *from, *to));
    let mut commands: Vec<Command> = lossy.map(|(from, to, _)| end_loss(from, to)).collect();
    if world.network().links().any(|(.., link)| link.latency.1 > time + time) {
        let change = NetworkChange { latency: Some((time, time)), ..NetworkChange::default() };
        commands.push(Command::Network { from: None, to: None, change });
    }
    for machine in world.machines() {
        let (node, is_slow) = (machine.id().into(), machine.disk().sync_range().1 > time);
        commands.extend(is_slow.then_some(Command::Disk { node, sync: Some((time, time)), fails: false }));
        commands.extend((machine.clock_rate() != 1.0).then_some(Command::Clock { node, rate: 1.0 }));
    }
    trial.try_all(commands);
}

pub(crate) fn end_loss(from: NodeId, to: NodeId) -> Command {
    let change = NetworkChange { loss: Some(0.0), ..NetworkChange::default() };
    Command::Network { from: Some(from.into()), to: Some(to.into()), change }
}

/// Starts all nodes anew but the spared ones.
pub(crate) fn restart(trial: &mut Trial, is_spared: &dyn Fn(&Machine) -> bool) {
    let nodes = trial.run.world().machines().iter().filter(|it| !is_spared(it)).map(|it| it.id().into());
    let commands = nodes.flat_map(|node| [Command::Crash { node }, Command::Restart { node }]).collect();
    trial.try_all(commands);
}
