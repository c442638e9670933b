//! The content of the stage: the ring of nodes, the lanes between them, the clients, and the boundaries of a partition.

use mini_raft_core::raft::{Node, NodeId, RoleName};
use mini_raft_core::sim::{Machine, Status, World};

use super::geometry::Geometry;
use super::names::Names;
use super::run_source::RunSource;
use crate::msg::Selection;

/// The content of the stage, without the moving messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StageView {
    /// The positions and sizes.
    pub geometry: Geometry,
    /// The nodes, by number.
    pub nodes: Vec<NodeView>,
    /// The lanes, one for each direction of each link, sorted by sender and receiver.
    pub lanes: Vec<LaneView>,
    /// The clients, in the order of their places.
    pub clients: Vec<ClientView>,
    /// The boundaries of a partition: a path around each group of nodes, as the `d` of an SVG path. Empty if all nodes
    /// are connected.
    pub boundaries: Vec<String>,
    /// The kind of run, which determines the possible actions.
    pub source: RunSource,
}

/// The state of a node, as the stage shows it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NodeState {
    /// Answers requests.
    #[default]
    Follower,
    /// Asks whether it could win an election.
    PreCandidate,
    /// Asks for votes.
    Candidate,
    /// Replicates its log.
    Leader,
    /// Crashed.
    Down,
    /// Only in recordings: has not reported its state yet.
    Unheard,
    /// Is paused.
    Paused,
    /// Only in recordings: has sent no events for a while. It is paused, or cannot be reached.
    Silent,
}

/// A node on the stage.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeView {
    /// Its number.
    pub node: u32,
    /// The names of all nodes.
    pub names: Names,
    /// Its state.
    pub state: NodeState,
    /// Its current term; of a crashed node, the term on its disk.
    pub term: u64,
    /// Its commit index; 0 for a crashed node, which has forgotten it.
    pub commit_index: u64,
    /// The last index of its log; of a crashed node, of the log on its disk.
    pub last_index: u64,
    /// The votes in the election that it runs, one for each voter.
    pub votes: Vec<CountedVote>,
    /// Whether it waits for a write to its disk.
    pub waits_for_disk: bool,
    /// Whether its election timer runs.
    pub has_timer: bool,
    /// Whether it is selected.
    pub selected: bool,
    /// Its membership in the cluster, according to the leader.
    pub member: MemberKind,
    /// The rate of its clock if it runs fast or slow, such as `×1.5`.
    pub clock: Option<String>,
    /// Whether its disk has another sync time than the default of this run.
    pub is_slow: bool,
    /// In a message log: whether its role is only inferred.
    pub is_role_inferred: bool,
    /// The same for its term.
    pub is_term_inferred: bool,
}

/// The membership of a node in the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MemberKind {
    /// Votes, and counts towards a quorum.
    #[default]
    Voter,
    /// Receives the log, but does not count towards a quorum.
    Learner,
    /// Does not belong to the cluster.
    Outside,
    /// Receives the log, but has no vote: it has lost its disk, and no longer knows for whom it voted.
    Forgetful,
}

impl MemberKind {
    /// Returns the word for a follower with this membership.
    pub fn follower(self) -> &'static str {
        match self {
            MemberKind::Voter => "follower",
            MemberKind::Learner => "learner",
            MemberKind::Outside => "no member",
            MemberKind::Forgetful => "no vote",
        }
    }
}

/// A voter's answer, as a candidate sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CountedVote {
    /// Yes.
    Granted,
    /// No.
    Denied,
    /// Not answered yet.
    Open,
}

/// One direction of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LaneView {
    /// The sender.
    pub from: u32,
    /// The receiver.
    pub to: u32,
    /// Whether it is cut.
    pub cut: bool,
    /// Whether it is selected.
    pub selected: bool,
}

/// A client.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientView {
    /// Its name.
    pub name: String,
    /// The node from which it awaits an answer.
    pub waits_for: Option<u32>,
}

impl NodeState {
    /// The name in `data-role`.
    pub fn name(self) -> &'static str {
        match self {
            NodeState::Follower => "follower",
            NodeState::PreCandidate => "pre-candidate",
            NodeState::Candidate => "candidate",
            NodeState::Leader => "leader",
            NodeState::Down | NodeState::Unheard => "down",
            NodeState::Paused | NodeState::Silent => "paused",
        }
    }

    /// The word on the screen.
    pub fn word(self) -> &'static str {
        match self {
            NodeState::Down => "crashed",
            NodeState::Unheard => "not heard",
            NodeState::Silent => "silent",
            _ => self.name(),
        }
    }
}

impl From<RoleName> for NodeState {
    fn from(role: RoleName) -> NodeState {
        match role {
            RoleName::Follower => NodeState::Follower,
            RoleName::PreCandidate => NodeState::PreCandidate,
            RoleName::Candidate => NodeState::Candidate,
            RoleName::Leader => NodeState::Leader,
        }
    }
}

impl NodeView {
    /// The accessible name, such as `node-0, leader, term 3`.
    pub fn label(&self) -> String {
        let why =
            if self.word() == MemberKind::Forgetful.follower() { " since it lost its disk" } else { "" };
        let clock = self.clock.iter().map(|rate| format!(", clock {rate}")).collect::<String>();
        let inferred = if self.is_role_inferred || self.is_term_inferred { ", inferred" } else { "" };
        format!("{}, {}{why}, term {}{clock}{inferred}", self.names.node(self.node), self.word(), self.term)
    }

    /// Returns the word for its state. A follower without a vote has a word of its own, because a candidate cannot win
    /// its vote.
    pub fn word(&self) -> &'static str {
        match (self.state, self.member) {
            (NodeState::Follower, member) => member.follower(),
            (state, _) => state.word(),
        }
    }
}

/// Builds the view.
pub fn stage_view(world: &World, geometry: Geometry, selection: Selection, source: RunSource) -> StageView {
    let lanes = lanes(world, selection);
    StageView {
        nodes: world
            .machines()
            .iter()
            .map(|machine| NodeView {
                selected: selection == Selection::Node(machine.id().0),
                clock: (machine.clock_rate() != 1.0).then(|| format!("×{}", machine.clock_rate())),
                is_slow: machine.disk().sync_range() != world.setup().disk.sync,
                ..node_view(world, machine, !matches!(source, RunSource::Simulation | RunSource::MessageLog))
            })
            .collect(),
        clients: clients(world),
        boundaries: boundaries(&geometry, &lanes),
        source,
        lanes,
        geometry,
    }
}

fn lanes(world: &World, selection: Selection) -> Vec<LaneView> {
    let links = world.network().links().map(|(from, to, link)| (from.0, to.0, link.cut));
    links
        .map(|(from, to, cut)| LaneView {
            from,
            to,
            cut,
            selected: selection == Selection::Link { from, to },
        })
        .collect()
}

/// Returns the groups of nodes that can reach each other. Without a partition, there is only one.
pub(crate) fn connected_groups(world: &World) -> Vec<Vec<u32>> {
    groups(world.machines().len() as u32, &lanes(world, Selection::Nothing))
}

/// Returns the membership of a node, according to the leader's configuration, or to its own while nobody leads.
pub(crate) fn member(world: &World, id: NodeId) -> MemberKind {
    let node = world.machine(id).and_then(Machine::node);
    let voter = match node.and_then(Node::forgets) {
        Some(_) => MemberKind::Forgetful,
        None => MemberKind::Voter,
    };
    let own = node.filter(|node| node.forgets().is_none() && world.record().is_none());
    let Some(configuration) = world.leading().or(own).map(Node::configuration) else { return voter };
    if configuration.is_voter(id) {
        voter
    } else if configuration.learners().contains(&id) {
        MemberKind::Learner
    } else {
        MemberKind::Outside
    }
}

/// Builds the view of a node, apart from its selection, clock and disk. `is_record` says that the events come from real
/// nodes.
pub(crate) fn node_view(world: &World, machine: &Machine, is_record: bool) -> NodeView {
    let number = machine.id().0;
    let (member, names) = (member(world, machine.id()), Names::of(world));
    let Some(node) = machine.node() else {
        let disk = machine.disk();
        return NodeView {
            node: number,
            state: if machine.boots() > 0 { NodeState::Down } else { NodeState::Unheard },
            term: disk.hard_state().current_term.0,
            last_index: disk.log().last().index.0,
            member,
            names,
            ..NodeView::default()
        };
    };
    let paused = machine.status() == Status::Paused;
    let campaigns = matches!(node.role(), RoleName::Candidate | RoleName::PreCandidate);
    let voters = node.configuration().voters();
    let vote_of = |voter| {
        if node.votes_granted().any(|granted| granted == voter) {
            CountedVote::Granted
        } else if node.votes_denied().any(|denied| denied == voter) {
            CountedVote::Denied
        } else {
            CountedVote::Open
        }
    };
    NodeView {
        node: number,
        state: match paused {
            true if is_record => NodeState::Silent,
            true => NodeState::Paused,
            false => node.role().into(),
        },
        term: node.current_term().0,
        commit_index: node.commit_index().0,
        last_index: node.log().last().index.0,
        // Messages do not show which votes a candidate has counted.
        votes: if campaigns && !paused && !names.are_of_log() {
            voters.iter().map(|voter| vote_of(*voter)).collect()
        } else {
            Vec::new()
        },
        waits_for_disk: node.waits_for_disk(),
        has_timer: node.election_timer().is_some(),
        member,
        names,
        ..NodeView::default()
    }
}

fn clients(world: &World) -> Vec<ClientView> {
    world
        .clients()
        .map(|client| ClientView {
            name: client.id().to_string(),
            waits_for: client
                .operation()
                .filter(|operation| operation.awaiting)
                .map(|operation| operation.to.0),
        })
        .collect()
}

/// Returns a path around each group of connected nodes, if there is more than one group.
fn boundaries(geometry: &Geometry, lanes: &[LaneView]) -> Vec<String> {
    let groups = groups(geometry.nodes, lanes);
    if groups.len() < 2 {
        return Vec::new();
    }
    groups.iter().map(|group| path_around(geometry, group)).collect()
}

/// The groups of nodes that are connected in both directions, directly or through others.
fn groups(nodes: u32, lanes: &[LaneView]) -> Vec<Vec<u32>> {
    let whole = |a: u32, b: u32| {
        let works = |from, to| lanes.iter().any(|lane| lane.from == from && lane.to == to && !lane.cut);
        works(a, b) && works(b, a)
    };
    // Each node belongs to the group of the lowest node that it is known to be connected to.
    let mut lowest: Vec<u32> = (0..nodes).collect();
    for (a, b) in (0..nodes).flat_map(|a| (0..a).map(move |b| (a, b))) {
        let (one, other) = (lowest[a as usize], lowest[b as usize]);
        if one != other && whole(a, b) {
            lowest.iter_mut().filter(|of| **of == one.max(other)).for_each(|of| *of = one.min(other));
        }
    }
    let group = |first| (0..nodes).filter(|node| lowest[*node as usize] == first).collect::<Vec<_>>();
    (0..nodes).map(group).filter(|group| !group.is_empty()).collect()
}

/// Returns the path around a group. The nodes of a ring, in order, are the corners of a convex polygon. If a node of
/// another group is just outside of an edge, the edge bends to make room for the boundary of that node.
fn path_around(geometry: &Geometry, group: &[u32]) -> String {
    let others = group.iter().cycle().skip(1);
    let mut ways: Vec<(u32, u32)> = group.iter().copied().zip(others.copied()).collect();
    if let [there, back] = ways[..] {
        // Two nodes need only one line, on the shorter way around the ring. A second line would cut through the room
        // that the first one makes.
        let steps = |(from, to)| geometry.steps(from, to);
        ways = vec![if steps(there) <= steps(back) { there } else { back }];
    }
    let mut path = format!("M{}", geometry.node(ways[0].0));
    for (from, to) in ways {
        let end = geometry.node(to);
        path.push_str(&match geometry.bend(from, to) {
            Some(pull) => format!("Q{pull} {end}"),
            None => format!("L{end}"),
        });
    }
    path
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lanes(nodes: u32, cut: &[(u32, u32)]) -> Vec<LaneView> {
        let pairs = (0..nodes).flat_map(|from| (0..nodes).map(move |to| (from, to)));
        pairs
            .filter(|(from, to)| from != to)
            .map(|(from, to)| LaneView { from, to, cut: cut.contains(&(from, to)), selected: false })
            .collect()
    }

    #[test]
    fn one_cut_lane_divides_nobody() {
        assert_eq!(groups(3, &lanes(3, &[(0, 1)])), vec![vec![0, 1, 2]]);
        assert!(boundaries(&Geometry::default(), &lanes(5, &[(0, 1)])).is_empty());
    }

    #[test]
    fn a_partition_divides_into_its_groups() {
        let cut: Vec<(u32, u32)> = [0, 2]
            .into_iter()
            .flat_map(|a| [1, 3, 4].into_iter().flat_map(move |b| [(a, b), (b, a)]))
            .collect();
        assert_eq!(groups(5, &lanes(5, &cut)), vec![vec![0, 2], vec![1, 3, 4]]);
        assert_eq!(boundaries(&Geometry::default(), &lanes(5, &cut)).len(), 2);
    }

    /// Between the boundary of a group and a node just outside of it, there is always a gap.
    #[test]
    fn boundaries_do_not_run_into_each_other() {
        for (width, height) in [(1060.0, 500.0), (650.0, 330.0), (380.0, 370.0)] {
            for nodes in 4..=7 {
                let geometry = Geometry::new(width, height, nodes);
                let alone = geometry.node(nodes - 1);
                let (start, end) = (geometry.node(nodes - 2), geometry.node(0));
                let pull = geometry.bend(nodes - 2, 0).unwrap_or_else(|| start.middle(end));
                for step in 0..=20 {
                    let part = f64::from(step) / 20.0;
                    let (there, back) = (start.towards(pull, part), pull.towards(end, part));
                    let at = there.towards(back, part);
                    let apart = (at.x - alone.x).hypot(at.y - alone.y);
                    assert!(
                        apart > 2.0 * geometry.boundary_radius(),
                        "{nodes} on {width}: {apart} at {part}"
                    );
                }
            }
        }
    }

    /// Nodes are in the same group only if messages arrive in both directions.
    #[test]
    fn a_node_that_only_hears_is_a_group_by_itself() {
        let cut: Vec<(u32, u32)> = (0..4).map(|other| (4, other)).collect();
        assert_eq!(groups(5, &lanes(5, &cut)), vec![vec![0, 1, 2, 3], vec![4]]);
    }

    #[test]
    fn a_label_says_who_what_and_when() {
        let node = NodeView { state: NodeState::Leader, term: 3, ..NodeView::default() };
        assert_eq!(node.label(), "node-0, leader, term 3");
        let down = NodeView { state: NodeState::Down, ..node.clone() };
        assert_eq!(down.label(), "node-0, crashed, term 3");
        let fast = NodeView { clock: Some("×1.5".to_owned()), ..node.clone() };
        assert_eq!(fast.label(), "node-0, leader, term 3, clock ×1.5");
        let forgetful = NodeView { state: NodeState::Follower, member: MemberKind::Forgetful, ..node };
        assert_eq!(forgetful.label(), "node-0, no vote since it lost its disk, term 3");
    }
}
