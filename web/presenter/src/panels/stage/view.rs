//! The view model of the links. The nodes and their actions are in `cluster_view`, because the keys and other panels
//! need them, too.

use mini_raft_course::parts::Part;
use mini_raft_sim::servers::are_connected;

use super::scene::StageContext;
use crate::analysis::role::heard_leader;
use crate::cluster_view::nodes::{LaneView, StageView};
use crate::graphics::node_state::NodeState;
use crate::graphics::term_colour::hue;
use crate::stage_layout::geometry::Geometry;

/// The part of the stage that seldom changes.
#[derive(Clone, Debug, PartialEq)]
pub struct LinksView {
    /// The positions of the nodes.
    pub geometry: Geometry,
    /// Each direction of each link.
    pub lanes: Vec<LaneView>,
    /// The nodes that have crashed.
    pub down: Vec<u32>,
}

/// A link over which a leader leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LedLink {
    pub(super) leader: u32,
    pub(super) follower: u32,
    /// The hue of their term.
    pub hue: u8,
}

impl LedLink {
    pub fn joins(self, one: u32, other: u32) -> bool {
        [(one, other), (other, one)].contains(&(self.leader, self.follower))
    }
}

/// Returns the links over which a leader leads, unless a lesson hides the roles or asks a question.
pub(super) fn led_links(context: &StageContext) -> Vec<LedLink> {
    if !context.explains(Part::Roles) {
        return Vec::new();
    }
    let world = context.analysis.world;
    let links = world.machines().iter().filter_map(|machine| {
        let leader =
            heard_leader(world, machine).filter(|leader| are_connected(world, leader.id(), machine.id()))?;
        Some(LedLink { leader: leader.id().0, follower: machine.id().0, hue: hue(leader.current_term().0)? })
    });
    links.collect()
}

/// Returns the links of a stage.
pub fn links_view(stage: &StageView) -> LinksView {
    let down =
        stage.nodes.iter().filter(|view| view.state == NodeState::Down).map(|view| view.node).collect();
    LinksView { geometry: stage.geometry.clone(), lanes: stage.lanes.clone(), down }
}
