//! The groups of servers: the sides of a partition, or the old and the new members.

use mini_raft_core::raft::{Configuration, NodeId, RoleName, Rule, Rules};
use mini_raft_core::sim::{Machine, Status, World};
use mini_raft_course::parts::Part;
use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::reach::{reaches, voting_node};

use super::figure::Tone;
use super::scene::Moment;
use crate::model::arrangement::Arrangement;
use crate::model::election::configuration_of;

/// A group with its heading.
#[derive(Clone, Debug, PartialEq)]
pub struct GroupView {
    pub kind: GroupKind,
    pub servers: Vec<NodeId>,
    /// The lines of its heading. Each explains the one before.
    pub heading: (Vec<String>, Tone),
}

/// What the servers of a group have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupKind {
    /// A side of a partition.
    Side,
    /// A side that is shown as unable to decide.
    Minority,
    OldMembers,
    NewMembers,
}

impl GroupKind {
    /// Returns the value of `data-picture`.
    pub fn name(self) -> &'static str {
        match self {
            GroupKind::Side => "group",
            GroupKind::Minority => "minority",
            GroupKind::OldMembers => "old",
            GroupKind::NewMembers => "new",
        }
    }
}

/// Returns the groups. There are none while the servers sit in groups that no longer exist.
pub(super) fn groups(moment: &Moment) -> Vec<GroupView> {
    match (&moment.geometry.arrangement, joint_configuration(moment.world)) {
        (shown, _) if *shown != Arrangement::of(moment.world) => Vec::new(),
        (Arrangement::Partition(groups), _) => groups.iter().map(|group| side(moment, group)).collect(),
        (_, Some(joint)) => {
            vec![
                members(moment, GroupKind::OldMembers, joint.outgoing()),
                members(moment, GroupKind::NewMembers, joint.voters()),
            ]
        }
        (_, None) => Vec::new(),
    }
}

fn side(moment: &Moment, servers: &[NodeId]) -> GroupView {
    let world = moment.world;
    let view = |kind, lines, tone| GroupView { kind, servers: servers.to_vec(), heading: (lines, tone) };
    let machines = servers.iter().filter_map(|id| world.machine(*id));
    if machines.clone().all(|it| it.status() == Status::Crashed) {
        return view(GroupKind::Minority, vec!["crashed".to_owned()], Tone::Quiet);
    }
    let newest = machines.max_by_key(|it| it.node().map(|node| node.log().last()));
    let Some(newest) = newest.filter(|_| moment.explains(Part::Roles)) else {
        let words = if servers.len() == 1 { "alone" } else { "together" };
        return view(GroupKind::Side, vec![words.to_owned()], Tone::Quiet);
    };
    let configuration = configuration_of(world, newest);
    let voters = configuration.voters();
    let count = voters.iter().filter(|id| servers.contains(id) && voting_node(world, **id).is_some()).count();
    let share = (count > 0 && !configuration.is_joint()).then(|| format!("{count} of {}", voters.len()));
    let lines = |verdict: &str| share.into_iter().chain([verdict.to_owned()]).collect();
    match can_decide(world, servers) {
        true => view(GroupKind::Side, lines("can decide"), Tone::Good),
        false => view(GroupKind::Minority, lines("cannot decide"), Tone::Notable),
    }
}

/// Whether one of these servers leads and reaches enough voters, or could be elected.
fn can_decide(world: &World, servers: &[NodeId]) -> bool {
    let mut nodes = servers.iter().filter_map(|id| voting_node(world, *id));
    nodes.any(|node| {
        let short = usize::from(!node.rules().keeps(Rule::CommitMajority));
        node.quorum_configuration().decides(short, |voter| reaches(world, node.id(), voter))
            && (node.role() == RoleName::Leader
                || world.machine(node.id()).is_some_and(|machine| ballot(world, machine).could_win))
    })
}

fn members(moment: &Moment, kind: GroupKind, voters: &[NodeId]) -> GroupView {
    let is_old = kind == GroupKind::OldMembers;
    let is_over = is_old && moment.world.leading().is_some_and(|it| !it.quorum_configuration().is_joint());
    let name = if is_old { "old members" } else { "new members" }.to_owned();
    let heading = match is_over {
        true => (vec![name, "no longer needed".to_owned()], Tone::Quiet),
        false => (vec![name], Tone::Notable),
    };
    let servers = moment.world.machines().iter().map(Machine::id).filter(|id| voters.contains(id)).collect();
    GroupView { kind, servers, heading }
}

/// Returns the old and the new voters, until the leader has committed the end of their change.
fn joint_configuration(world: &World) -> Option<&Configuration> {
    let Some(leader) = world.leading() else {
        let newest =
            world.machines().iter().filter_map(Machine::node).max_by_key(|node| node.log().last())?;
        return Some(newest.configuration()).filter(|it| it.is_joint());
    };
    // A later leader may merely not know yet that the change is over.
    let is_own = leader.log().term_at(leader.configuration_index()) == Some(leader.current_term());
    let applied = is_own.then(|| &**leader.applied_configuration());
    [leader.configuration()].into_iter().chain(applied).find(|it| it.is_joint())
}
