//! The view model of the *stage*, the picture of the cluster, without its moving messages: the state of each node, and
//! the *lanes* between them. A lane is one direction of a link, and can be cut by itself.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Machine, Status, World};
use mini_raft_sim::servers;

use super::run_source::RunSource;
use crate::analysis::membership::{MemberKind, is_idle_outsider, member};
use crate::analysis::role::{heard_leader, is_deposed};
use crate::graphics::node_state::NodeState;
use crate::graphics::term_colour::hue;
use crate::msg::Selection;
use crate::stage_layout::geometry::Geometry;
use crate::text::server::follower;
use crate::text::{Names, clauses};
use crate::tr;

/// The content of the stage, without the moving messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StageView {
    /// The positions and sizes.
    pub geometry: Geometry,
    /// The nodes, by number.
    pub nodes: Vec<NodeView>,
    /// The lanes, one for each direction of each link, sorted by sender and receiver.
    pub lanes: Vec<LaneView>,
    /// The kind of run, which determines the possible actions.
    pub source: RunSource,
}

/// A node on the stage.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeView {
    pub node: u32,
    pub names: Names,
    pub state: NodeState,
    /// Its current term; of a crashed node, the term on its disk.
    pub term: u64,
    /// Its commit index; 0 for a crashed node, which has forgotten it.
    pub commit_index: u64,
    /// The last index of its log; of a crashed node, of the log on its disk.
    pub last_index: u64,
    /// Whether these two indexes are unknown, because a recording has lost track of its log.
    pub is_untracked: bool,
    /// Whether it leads a term that a later leader has ended.
    pub is_deposed: bool,
    /// Whether it waits for a write to its disk.
    pub waits_for_disk: bool,
    /// Whether it is not a member, and starts no elections.
    pub is_idle: bool,
    pub selected: bool,
    /// Its membership in the cluster, according to the leader.
    pub member: MemberKind,
    /// Whether the student has yet to answer a lesson's question.
    pub is_asked: bool,
    /// Whether its clock runs fast or slow. A tag of its face has the rate.
    pub has_wrong_clock: bool,
    /// Whether its disk has another sync time than the default of this run.
    pub is_slow: bool,
    /// In a message log: whether its role is only inferred.
    pub is_role_inferred: bool,
    /// The same for its term.
    pub is_term_inferred: bool,
}

/// One direction of a link.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LaneView {
    pub from: u32,
    pub to: u32,
    pub cut: bool,
    /// Whether it delivers nothing: it is cut, or loses every message.
    pub is_broken: bool,
    pub selected: bool,
    /// The hue of the term whose leader leads over this link.
    pub led_hue: Option<u8>,
}

impl NodeView {
    /// Returns the hue of its term. A server that takes no part in the cluster has no colour.
    pub fn hue(&self) -> Option<u8> {
        if self.is_idle { None } else { hue(self.term) }
    }

    /// The membership that the page shows. That a node has no vote after losing its disk is hidden while a lesson's
    /// question is unanswered, because it may be the answer.
    pub fn shown_member(&self) -> MemberKind {
        if self.is_asked && self.member == MemberKind::Forgetful { MemberKind::Voter } else { self.member }
    }

    /// The accessible name, such as `node-0, leader, term 3`.
    pub fn label(&self) -> String {
        let state = match (self.state, self.shown_member()) {
            (NodeState::Follower, MemberKind::Forgetful) => tr!("no vote since it lost its disk"),
            // Scripts find a server by this name.
            (NodeState::Down, _) => tr!("crashed"),
            _ => self.word().to_owned(),
        };
        let inferred = (self.is_role_inferred || self.is_term_inferred).then(|| tr!("inferred"));
        let always = [self.names.node(self.node), state, tr!("term {term}", term = self.term)];
        clauses(always.into_iter().chain(inferred))
    }

    /// Returns the name of its button. Scripts rely on the label, so another name that the stage shows follows it.
    pub fn button_name(&self, shown: &str) -> String {
        if shown == self.names.node(self.node) {
            return self.label();
        }
        clauses([self.label(), tr!("shown as {name}", name = shown)])
    }

    /// Returns the word for its state. A follower without a vote has a word of its own, because a candidate cannot win
    /// its vote.
    pub fn word(&self) -> &'static str {
        match (self.state, self.shown_member()) {
            (NodeState::Follower, member) => follower(member),
            (state, _) => state.word(),
        }
    }
}

/// Builds the nodes and the lanes of a world, and marks the selected one.
pub fn stage_view(world: &World, geometry: Geometry, selection: Selection, source: RunSource) -> StageView {
    let lanes = lanes(world, selection);
    let is_record = !matches!(source, RunSource::Simulation | RunSource::MessageLog);
    StageView {
        nodes: world
            .machines()
            .iter()
            .map(|machine| NodeView {
                selected: selection == Selection::Node(machine.id().0),
                has_wrong_clock: machine.clock_rate() != 1.0,
                is_slow: machine.disk().sync_range() != world.setup().disk.sync,
                ..node_view(world, machine, is_record)
            })
            .collect(),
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
            is_broken: !servers::works(world, NodeId(from), NodeId(to)),
            selected: selection == Selection::Link { from, to },
            led_hue: led_hue(world, from, to).or_else(|| led_hue(world, to, from)),
        })
        .collect()
}

/// Returns the hue of a leader's term, if the other server follows it, and their link works in both directions.
fn led_hue(world: &World, leader: u32, other: u32) -> Option<u8> {
    let heard = heard_leader(world, world.machine(NodeId(other))?)?;
    let leads = heard.id().0 == leader && servers::are_connected(world, heard.id(), NodeId(other));
    if leads { hue(heard.current_term().0) } else { None }
}

/// Builds the view of a node, apart from its selection, clock and disk. `is_record` says that the events come from real
/// nodes.
pub(crate) fn node_view(world: &World, machine: &Machine, is_record: bool) -> NodeView {
    let number = machine.id().0;
    let member = member(world, machine.id());
    let names = Names::for_scripts(world);
    let Some(node) = machine.node() else {
        let disk = machine.disk();
        return NodeView {
            node: number,
            state: if machine.boots() > 0 { NodeState::Down } else { NodeState::Unheard },
            term: disk.hard_state().current_term.0,
            last_index: disk.log().last().index.0,
            is_untracked: machine.is_untracked(),
            member,
            names,
            ..NodeView::default()
        };
    };
    NodeView {
        node: number,
        state: match machine.status() {
            Status::Paused if is_record => NodeState::Silent,
            Status::Paused => NodeState::Paused,
            _ => node.role().into(),
        },
        term: node.current_term().0,
        commit_index: node.commit_index().0,
        last_index: node.log().last().index.0,
        is_untracked: machine.is_untracked(),
        is_deposed: is_deposed(world, node),
        waits_for_disk: node.waits_for_disk(),
        is_idle: is_idle_outsider(world, node),
        member,
        names,
        ..NodeView::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_says_who_what_and_when() {
        let node = NodeView { state: NodeState::Leader, term: 3, ..NodeView::default() };
        assert_eq!(node.label(), "node-0, leader, term 3");
        let down = NodeView { state: NodeState::Down, ..node.clone() };
        assert_eq!(down.label(), "node-0, crashed, term 3");
        let forgetful = NodeView { state: NodeState::Follower, member: MemberKind::Forgetful, ..node };
        assert_eq!(forgetful.label(), "node-0, no vote since it lost its disk, term 3");
    }
}
