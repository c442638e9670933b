//! Translates the user's messages into commands to the world.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Answer, Input, MembershipChange, NodeId, ProposalId, Refusal};
use mini_raft_sim::cluster::command::{LinkTargets, MessageFilter, NetworkChange, TimerMove};
use mini_raft_sim::cluster::{Command, Status, Target, World};
use mini_raft_sim::kv::{ClientId, Op};
use mini_raft_sim::scenario::limits;
use mini_raft_sim::servers::{self, running};

use crate::analysis::links::beyond_split;
use crate::msg::{ClusterMsg, MemberChange, NetworkUpdate, YOU};
use crate::{t, text, trn};

/// Returns the commands that carry out an action, in order.
pub(in crate::session) fn commands(msg: &ClusterMsg, world: &World) -> Vec<Command> {
    match *msg {
        ClusterMsg::Crash(node) => vec![Command::Crash { node: target(node) }],
        ClusterMsg::Restart(node) => vec![Command::Restart { node: target(node) }],
        ClusterMsg::Pause(node) => vec![Command::Pause { node: target(node) }],
        ClusterMsg::Resume(node) => vec![Command::Resume { node: target(node) }],
        ClusterMsg::SwitchOff(ref nodes) => {
            nodes.iter().map(|node| Command::Crash { node: target(*node) }).collect()
        }
        ClusterMsg::SwitchOn(ref nodes) => nodes.iter().map(|node| switch_on(*node, world)).collect(),
        ClusterMsg::TimeOut(node) | ClusterMsg::Elect(node) | ClusterMsg::Heartbeat(node) => {
            vec![Command::Timeout { node: target(node) }]
        }
        ClusterMsg::TransferTo(node) => vec![Command::Transfer { to: target(node) }],
        ClusterMsg::TakeSnapshot(node) => vec![Command::Snapshot { node: target(node) }],
        ClusterMsg::WipeDisk(node) => vec![Command::Wipe { node: target(node) }],
        ClusterMsg::Isolate(node) => others(world, node)
            .map(|other| Command::Cut { from: target(node), to: other, both: true })
            .collect(),
        ClusterMsg::Rejoin(node) => others(world, node)
            .map(|other| heal(LinkTargets { from: target(node), to: other, both: true }))
            .collect(),
        ClusterMsg::Cut { from, to } => {
            vec![Command::Cut { from: target(from), to: target(to), both: false }]
        }
        ClusterMsg::Heal { from, to } => {
            vec![heal(LinkTargets { from: target(from), to: target(to), both: false })]
        }
        ClusterMsg::CutBoth(a, b) => vec![Command::Cut { from: target(a), to: target(b), both: true }],
        ClusterMsg::HealBoth(a, b) => vec![heal(LinkTargets { from: target(a), to: target(b), both: true })],
        ClusterMsg::HealAll => vec![Command::Heal { link: None }],
        ClusterMsg::SpreadTimers => vec![Command::Timers { how: TimerMove::Spread }],
        // Their commands come from a trial of the run.
        ClusterMsg::SplitVote | ClusterMsg::AskAgain(_) => Vec::new(),
        ClusterMsg::Drop(id) => vec![Command::Drop(exactly(id))],
        ClusterMsg::Hold(id) => vec![Command::Hold(exactly(id))],
        ClusterMsg::Release(id) => vec![Command::Release(exactly(id))],
        ClusterMsg::Duplicate(id) => vec![Command::Duplicate(exactly(id))],
        ClusterMsg::Delay { message, ms } => {
            vec![Command::Delay { filter: exactly(message), by: Micros::from_millis(u64::from(ms)) }]
        }
        ClusterMsg::Partition(ref group) => split(group, world),
        ClusterMsg::Clock { node, rate } => {
            vec![Command::Clock { node: target(node), rate: millionths(rate) }]
        }
        ClusterMsg::Disk { node, sync_ms } => {
            let sync = sync_ms.map_or(world.setup().disk.sync, micros);
            vec![Command::Disk { node: target(node), sync: Some(sync), fails: false }]
        }
        ClusterMsg::Member { node, change } => {
            let node_if = |wanted| if change == wanted { vec![target(node)] } else { Vec::new() };
            let mut commands = vec![Command::Members {
                add: node_if(MemberChange::Add),
                remove: node_if(MemberChange::Remove),
                learners: node_if(MemberChange::Learn),
            }];
            if world.machine(NodeId(node)).is_none() {
                commands.extend(cuts_of_new_server(node, world));
            }
            commands
        }
        ClusterMsg::Request { ref op, to, once } => {
            // Without a leader, a client asks any node that runs, and retries.
            let to = match to {
                Some(node) => target(node),
                None if world.leader().is_none() => {
                    target(running(world).next().map_or(0, |node| node.id().0))
                }
                None => Target::Leader,
            };
            vec![Command::Request { client: ClientId::new(YOU), op: op.clone(), to, once }]
        }
        ClusterMsg::Network(NetworkUpdate { link, latency_ms, loss, duplicate }) => {
            let (from, to) = link.map(|(from, to)| (target(from), target(to))).unzip();
            let loss = loss.map(millionths);
            let duplicate = duplicate.map(millionths);
            let change = NetworkChange { latency: latency_ms.map(micros), loss, duplicate };
            vec![Command::Network { from, to, change }]
        }
    }
}

/// Returns the reason if the leader would refuse this membership change. A copy of the leader gives the answer.
pub(super) fn refused_change(commands: &[Command], world: &World) -> Option<&'static str> {
    let [Command::Members { add, remove, learners }, ..] = commands else { return None };
    let leader = world.machine(world.leader()?)?;
    let change =
        MembershipChange { add: node_ids(add), remove: node_ids(remove), learners: node_ids(learners) };
    let input = Input::ChangeMembership { id: ProposalId(u64::MAX), change };
    leader.would_do(world.now(), input)?.answers.iter().find_map(|answer| match answer {
        Answer::ProposalRefused { refusal: Refusal::BadChange, .. } => Some(text::BAD_CHANGE.get()),
        Answer::ProposalRefused { refusal: Refusal::MajorityMissing { .. }, .. } => {
            Some(text::NO_MAJORITY.get())
        }
        Answer::ProposalRefused { .. } => Some(text::CHANGE_UNDER_WAY.get()),
        _ => None,
    })
}

/// Returns the nodes that these targets name by their ids.
fn node_ids(targets: &[Target]) -> Vec<NodeId> {
    targets
        .iter()
        .filter_map(|target| match target {
            Target::Node(id) => Some(*id),
            _ => None,
        })
        .collect()
}

/// Returns the reason if a text of this action is too long for a scenario. Each action must fit, because the run can be
/// saved as a scenario.
pub(super) fn beyond_limits(msg: &ClusterMsg) -> Option<String> {
    let ClusterMsg::Request { op, .. } = msg else { return None };
    let expected = if let Op::Cas { expected, .. } = op { expected.as_ref() } else { None };
    let parts = [
        (t!("part of a request" => "key"), Some(op.key()), limits::KEY_BYTES),
        (t!("part of a request" => "value"), op.value(), limits::VALUE_BYTES),
        (t!("part of a request" => "expected value"), expected, limits::VALUE_BYTES),
    ];
    for (part, text, most) in parts {
        let Some(text) = text else { continue };
        let bytes = text.len();
        if bytes > most {
            return Some(trn!(
                "the {part} is 1 byte long, and at most {most} are allowed",
                "the {part} is {bytes} bytes long, and at most {most} are allowed",
                bytes
            ));
        }
    }
    None
}

fn target(node: u32) -> Target {
    Target::Node(NodeId(node))
}

fn switch_on(node: u32, world: &World) -> Command {
    let is_paused = world.machine(NodeId(node)).is_some_and(|machine| machine.status() == Status::Paused);
    let node = target(node);
    if is_paused { Command::Resume { node } } else { Command::Restart { node } }
}

fn others(world: &World, node: u32) -> impl Iterator<Item = Target> {
    let ids = world.machines().iter().map(|machine| machine.id());
    ids.filter(move |id| id.0 != node).map(Target::Node)
}

/// Returns the commands that cut the links between this side and the other nodes, and change no other link.
fn split(side: &[u32], world: &World) -> Vec<Command> {
    let network = world.network();
    let crosses = |from: NodeId, to: NodeId| side.contains(&from.0) != side.contains(&to.0);
    // A partition is one step, but it sets every link: for example, it heals those within a group.
    let groups = divided_groups(side, world);
    let group_of = |id: NodeId| groups.iter().position(|group| group.contains(&id.into()));
    let is_partition = network.links().all(|(from, to, link)| {
        let are_apart = group_of(from) != group_of(to);
        are_apart == (link.cut || crosses(from, to))
    });
    if is_partition {
        return vec![Command::Partition { groups }];
    }
    let across = network.links().filter(|(from, to, _)| from < to && crosses(*from, *to));
    across.map(|(from, to, _)| Command::Cut { from: from.into(), to: to.into(), both: true }).collect()
}

/// Divides each group of connected nodes: into those on this side, and the others.
fn divided_groups(side: &[u32], world: &World) -> Vec<Vec<Target>> {
    let parts = servers::groups(world).into_iter().flat_map(|group| {
        let (these, others): (Vec<u32>, Vec<u32>) =
            group.iter().map(|id| id.0).partition(|node| side.contains(node));
        [these, others]
    });
    parts.filter(|part| !part.is_empty()).map(|part| part.into_iter().map(target).collect()).collect()
}

/// Returns the cuts that put a new server on the leader's side of a split. The simulator links it to all servers.
fn cuts_of_new_server(node: u32, world: &World) -> Vec<Command> {
    let Some(leader) = world.leader() else { return Vec::new() };
    let others = beyond_split(world, leader).into_iter();
    others.map(|other| Command::Cut { from: target(node), to: other.into(), both: true }).collect()
}

fn micros((least, most): (f64, f64)) -> (Micros, Micros) {
    (Micros::from_millis_f64(least), Micros::from_millis_f64(most))
}

/// Rounds to millionths, the precision of numbers in scenarios.
fn millionths(value: f64) -> f64 {
    (value * 1e6).round() / 1e6
}

fn heal(link: LinkTargets) -> Command {
    Command::Heal { link: Some(link) }
}

fn exactly(id: u64) -> MessageFilter {
    MessageFilter { kind: None, from: None, to: None, count: 1, id: Some(id) }
}
