//! The inspector of one direction of a link.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Endpoint, World};

use super::{FieldView, InspectorView, LinkSettings, LinkValues, Section};
use crate::cluster_view::run_source::RunSource;
use crate::msg::{ClusterMsg, NetworkUpdate};
use crate::{text, tr};

/// Returns the view of a link, or `None` if there is no link between these nodes.
pub(super) fn view(world: &World, from: NodeId, to: NodeId) -> Option<InspectorView> {
    if from == to {
        return None;
    }
    let link = world.network().link(from, to)?;
    let under_way = world
        .flights()
        .filter(|flight| flight.from == Endpoint::Node(from) && flight.to == Endpoint::Node(to))
        .map(|flight| FieldView::new(format!("message {}", flight.id), text::message_name(&flight.payload)))
        .collect::<Vec<_>>();
    let sections =
        if under_way.is_empty() { Vec::new() } else { vec![Section::new("Under way", "", under_way)] };
    let heading = match (link.cut, link.loss) {
        (true, _) => tr!("{from} → {to}: cut"),
        (false, 1.0..) => tr!("{from} → {to}: loses every message"),
        (false, _) => tr!("{from} → {to}: works"),
    };
    let (least, most) = link.latency;
    let sliders = Some(LinkValues {
        latency_ms_min: least.as_millis_f64(),
        latency_ms_max: most.as_millis_f64(),
        loss: link.loss,
        duplicate: link.duplicate,
    });
    Some(InspectorView {
        heading,
        link: Some(LinkSettings { from: from.0, to: to.0, cut: link.cut, sliders }),
        sections,
        ..InspectorView::default()
    })
}

/// Returns both directions of a link, without their sliders. The one from the lower number comes first.
pub(super) fn directions(world: &World, one: NodeId, other: NodeId) -> Vec<LinkSettings> {
    let low = one.min(other);
    let high = one.max(other);
    vec![direction(world, low, high), direction(world, high, low)]
}

fn direction(world: &World, from: NodeId, to: NodeId) -> LinkSettings {
    LinkSettings { from: from.0, to: to.0, cut: world.network().is_cut(from, to), sliders: None }
}

/// Returns the settings that the user can change in this kind of run, or `None` if there are none.
pub(super) fn editable_settings(link: LinkSettings, source: RunSource) -> Option<LinkSettings> {
    let can_cut = source.why_forbidden(&ClusterMsg::Cut { from: link.from, to: link.to }).is_none();
    if !can_cut {
        return None;
    }
    let can_adjust = source.why_forbidden(&ClusterMsg::Network(NetworkUpdate::default())).is_none();
    Some(if can_adjust { link } else { LinkSettings { sliders: None, ..link } })
}
