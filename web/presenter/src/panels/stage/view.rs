//! The view models of the selected message and of the links. The nodes and their menus are in `cluster_view`,
//! because the keys and other panels need them, too.

use crate::cluster_view::menu::{MenuItem, message_items};
use crate::cluster_view::nodes::{LaneView, StageView};
use crate::graphics::node_state::NodeState;
use crate::graphics::plane::{Point, Rectangle};
use crate::graphics::term_colour::hue_of;
use crate::session::PageSession;
use crate::stage_layout::geometry::{Geometry, RouteEnd};
use crate::stage_layout::messages_in_flight::{ends, position};
use crate::text::labels::plain_words;
use crate::text::message_name;

/// A message in flight.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MessageView {
    pub id: u64,
    /// The name of its kind.
    pub title: String,
    /// What it says on the stage of a lesson.
    pub words: String,
    /// The hue of its term; none for a client's message.
    pub hue: Option<u8>,
    /// The sender's name.
    pub from: String,
    /// The receiver's name.
    pub to: String,
    /// Its position on the stage.
    pub at: Point,
    /// The areas of its sender and its receiver.
    pub ends: [Rectangle; 2],
    /// The delay that the user can add, in milliseconds.
    pub delay_ms: u32,
    pub items: Vec<MenuItem>,
}

/// Builds the view of a message in flight; `None` if it is not in flight.
pub fn message_view(session: &PageSession, id: u64) -> Option<MessageView> {
    let world = session.world();
    let names = session.names();
    let geometry = &session.player.stage.geometry;
    let delay_ms = session.view_options.delay_ms;
    let flight = world.flight(id)?;
    let (from, to) = ends(world, geometry, &flight.from, &flight.to)?;
    let (at, _) = position(world, geometry, flight, (from, to), &geometry.lane(from, to));
    Some(MessageView {
        id,
        title: message_name(&flight.payload),
        words: plain_words(world, &names, &flight.payload),
        hue: hue_of(&flight.payload),
        from: names.shown(&flight.from),
        to: names.shown(&flight.to),
        at,
        ends: [from, to].map(|end| area_of(geometry, end)),
        items: message_items(world, flight, delay_ms),
        delay_ms,
    })
}

pub(super) fn area_of(geometry: &Geometry, end: RouteEnd) -> Rectangle {
    let size = 2.0 * geometry.node_reach();
    match end {
        RouteEnd::Node(node) => Rectangle { centre: geometry.node(node), width: size, height: size },
        RouteEnd::Client(position) => geometry.client_area(position),
    }
}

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
