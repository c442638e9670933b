//! The view model of the links. The nodes and their actions are in `cluster_view`, because the keys and other panels
//! need them, too.

use crate::cluster_view::nodes::{LaneView, StageView};
use crate::graphics::node_state::NodeState;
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

/// Returns the links of a stage.
pub fn links_view(stage: &StageView) -> LinksView {
    let down =
        stage.nodes.iter().filter(|view| view.state == NodeState::Down).map(|view| view.node).collect();
    LinksView { geometry: stage.geometry.clone(), lanes: stage.lanes.clone(), down }
}
