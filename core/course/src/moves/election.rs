//! Lets a node win an election in any run, whatever its settings and the messages under way.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Message, NodeId, RoleName};
use mini_raft_sim::cluster::command::NetworkChange;
use mini_raft_sim::cluster::{Command, Machine, NetworkPayload, Status, Target, World};

use crate::trial::Trial;
use crate::what_if::ballot::ballot;
use crate::what_if::logs::{log_of, running};
use crate::what_if::reach::works;

/// Number of times in a row that a node asks for votes. If its term is old, it loses the first time.
pub(crate) const TRIES: usize = 2;
/// Number of election timeouts for which a node goes on asking. Earlier commands may still drop its messages.
const TIMEOUTS_MAX: usize = 8;
/// The time in which a new leader makes all logs like its own.
const REPLICATION: Micros = Micros::from_millis(600);

impl Trial {
    /// Lets a node win an election with the votes of those nodes whose logs are no more up-to-date than its own. All
    /// other nodes crash first, and restart afterwards. Returns false if the node does not win.
    pub(crate) fn make_leader(&mut self, candidate: NodeId) -> bool {
        let world = self.run.world();
        let Some(last) = world.machine(candidate).map(|machine| log_of(machine).last()) else { return false };
        let (voters, others): (Vec<&Machine>, Vec<&Machine>) =
            world.machines().iter().partition(|machine| log_of(machine).last() <= last);
        if voters.len() <= others.len() {
            return false;
        }
        let node = |machine: &Machine| Target::Node(machine.id());
        let mut commands: Vec<Command> = Vec::new();
        let up = others.iter().filter(|machine| machine.status() != Status::Crashed);
        commands.extend(up.map(|machine| Command::Crash { node: node(machine) }));
        commands.push(Command::Heal { link: None });
        commands.extend(voters.iter().filter_map(|machine| match machine.status() {
            Status::Running => None,
            Status::Paused => Some(Command::Resume { node: node(machine) }),
            Status::Crashed => Some(Command::Restart { node: node(machine) }),
        }));
        let others: Vec<Target> = others.into_iter().map(node).collect();
        self.try_all(commands);
        // It may still lead an old term, until a heartbeat is refused.
        let span = self.run.world().setup().config.heartbeat + round_trip(self.run.world());
        let arrives = |_: &World, payload: &NetworkPayload| !matches!(payload, NetworkPayload::Peer(it) if it.from != candidate && matches!(it.body, Body::AppendEntries(_)));
        self.play(span, &arrives, &|world| !leads(world, candidate));
        let has_won = elect(self, candidate);
        for node in others {
            self.try_command(Command::Restart { node });
        }
        self.advance(REPLICATION);
        has_won
    }
}

/// Lets a node ask for votes while all other messages are lost, so that no log changes. Returns whether it leads then.
pub(crate) fn elect(trial: &mut Trial, node: NodeId) -> bool {
    let could_win = could_win(trial.run.world(), node);
    if role(trial.run.world(), node) == Some(RoleName::Candidate) {
        await_votes(trial, node, round_trip(trial.run.world()));
    }
    ask_for_votes(trial, node) || (could_win && ask_without_obstacles(trial, node))
}

/// Removes what can spoil an election apart from logs and broken links, and lets the node ask again.
pub(crate) fn ask_without_obstacles(trial: &mut Trial, node: NodeId) -> bool {
    speed_up(trial);
    // A leader votes for nobody, and its followers only after an election timeout.
    let leaders = running(trial.run.world()).filter(|it| it.role() == RoleName::Leader);
    let leaders: Vec<NodeId> = leaders.map(|it| it.id()).collect();
    restart(trial, &|machine| machine.status() != Status::Running || !leaders.contains(&machine.id()));
    let timeout = trial.run.world().setup().config.election_timeout.0;
    (0..TIMEOUTS_MAX).any(|_| ask_for_votes(trial, node) || await_votes(trial, node, timeout))
}

fn ask_for_votes(trial: &mut Trial, node: NodeId) -> bool {
    let round_trip = round_trip(trial.run.world());
    // PreVote takes a round trip of its own.
    let ask = |trial: &mut Trial| {
        trial.try_command(Command::Timeout { node: node.into() })
            && await_votes(trial, node, round_trip + round_trip)
    };
    leads(trial.run.world(), node) || (0..TRIES).any(|_| ask(trial))
}

fn await_votes(trial: &mut Trial, node: NodeId, span: Micros) -> bool {
    let arrives = |_: &World, payload: &NetworkPayload| match payload {
        NetworkPayload::Peer(message) => is_of_election(message, node),
        NetworkPayload::Request { .. } => false,
        // Without its answer, a client would send its command again.
        NetworkPayload::Reply { .. } => true,
    };
    trial.play(span, &arrives, &|world| leads(world, node))
}

pub(super) fn is_of_election(message: &Message, candidate: NodeId) -> bool {
    match message.body {
        Body::PreVote(_) | Body::RequestVote(_) => message.from == candidate,
        Body::PreVoteReply(_) | Body::RequestVoteReply(_) => message.to == candidate,
        _ => false,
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
