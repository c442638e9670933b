//! Fits the ring of nodes onto the stage: how large the nodes are, and where their seats are.

use std::f64::consts::TAU;

use super::{
    BADGE_HEIGHT, BADGE_TOP, CROWN_REACH, FONT_MIN, Geometry, LOW_STAGE, NODE_FONT_MAX, NODE_RADIUS,
    SCALE_READABLE, USUAL_NODES,
};
use crate::graphics::plane::Point;

/// The radius of a node, as a share of the stage's height.
const NODE_SHARE: f64 = 0.12;
/// Up to this many nodes have a larger share.
const FEW_NODES: u32 = 3;
const FEW_NODES_SHARE: f64 = 0.14;
/// For the size of nodes, the height of a stage counts only up to this share of its width.
const HEIGHT_PER_WIDTH: f64 = 0.88;
/// Nodes that lack room shrink by this factor at a time.
const SHRINK_FACTOR: f64 = 0.98;
/// The scale below which the words in a node get too small. No node shrinks further for the sake of a badge.
const SCALE_LEGIBLE: f64 = FONT_MIN / NODE_FONT_MAX;
/// Nodes shrink no further, even if they then touch.
const SCALE_MIN: f64 = 0.1;
/// Minimum distance between the centres of two nodes, in units of the drawing. The rest is room for their link.
const NODES_APART: f64 = 2.55 * NODE_RADIUS;

/// A ring that is too wide loses this share of its width at a time, at most this often.
const NARROWING_STEP: f64 = 0.025;
const NARROWING_STEPS_MAX: u32 = 12;
/// The distance of a badge from the edge of the stage, in pixels.
const EDGE_GAP: f64 = 2.0;
/// The distance of a crown from that edge, in units of the drawing.
const CROWN_GAP: f64 = 1.0;
/// The radius of the widest halo around a node, in the same units.
const HALO_REACH: f64 = 65.0;
/// The least distance of a seat from the top and the sides of the stage.
const MARGIN_MIN: f64 = 39.0;
/// The least height and half-width that the seats are taken to span, in radii. One or two nodes have no height at all.
const SPAN_Y_MIN: f64 = 1.5;
const HALF_SPAN_X_MIN: f64 = 0.9;
/// The usual ratio between the width and the height of the ring.
const RING_RATIO: f64 = 1.44;
/// On a low stage, the ring is flatter: it keeps this horizontal radius, so that labels fit on its links.
const RING_RADIUS_X_MIN: f64 = 250.0;
/// The height of a ring of up to this many nodes is at most this share of its width. A fuller ring may be a circle.
const SPARSE_RING_NODES: u32 = 6;
const SPARSE_RING_ROUNDNESS: f64 = 0.9;
/// Equal angles crowd the nodes at both ends of a flat ring. They move away from there by up to this angle, in radians.
const FLAT_RING_SPREAD: f64 = 0.15;
/// The ratio between the width and the height of a stage on which they move by that whole angle.
const FLAT_STAGE_RATIO: f64 = 1.5;
/// The lower two of five nodes have this share of their distance, which leaves room for the badges above them.
const PENTAGON_BASE: f64 = 0.85;
/// How far each of only two nodes is from the centre, in radii.
const PAIR_OFFSET: f64 = 0.8;

/// Returns the scale that nodes have on a stage of this size, if they have enough room.
pub(super) fn preferred_scale(width: f64, height: f64, nodes: u32) -> f64 {
    let share = if nodes <= FEW_NODES { FEW_NODES_SHARE } else { NODE_SHARE };
    let radius = share * height.min(HEIGHT_PER_WIDTH * width);
    let least = SCALE_READABLE * (height / LOW_STAGE).min(1.0);
    (radius / NODE_RADIUS).max(least)
}

impl Geometry {
    /// Places the seats, and shrinks the nodes until they have enough room.
    pub(super) fn fit_ring(&mut self) {
        self.place_seats();
        while !self.has_room_for_nodes() && self.scale > SCALE_MIN {
            self.scale *= SHRINK_FACTOR;
            self.place_seats();
        }
    }

    /// Places the seats at the present scale. The ring gets narrower until it leaves room for clients and power
    /// buttons.
    fn place_seats(&mut self) {
        for step in 0..=NARROWING_STEPS_MAX {
            self.centres = self.ring(1.0 - NARROWING_STEP * f64::from(step));
            if self.are_corners_free(0.0)
                && (0..self.nodes).all(|node| self.power_button(node).right() <= self.width)
            {
                break;
            }
        }
    }

    fn has_room_for_nodes(&self) -> bool {
        (0..self.nodes).all(|a| (0..self.nodes).all(|b| a == b || self.has_room_between(a, b)))
    }

    fn has_room_between(&self, one: u32, other: u32) -> bool {
        let has_room_for_link = self.node(one).distance(self.node(other)) >= NODES_APART * self.scale;
        let may_touch_badge = SHRINK_FACTOR * self.scale < SCALE_LEGIBLE;
        has_room_for_link && (may_touch_badge || !self.touches(one, &self.badge(other)))
    }

    /// Returns the seats on an ellipse that fills the stage, narrowed to this share of its width.
    fn ring(&self, share: f64) -> Vec<Point> {
        let Geometry { width, nodes, .. } = *self;
        let margin = ((CROWN_REACH + CROWN_GAP) * self.scale).max(MARGIN_MIN);
        // A badge reaches further down than a crown reaches up. Without that difference, both margins are the same.
        let badge_margin = BADGE_TOP * self.scale + BADGE_HEIGHT * self.text_scale() + EDGE_GAP;
        let bottom_margin = badge_margin.max(HALO_REACH * self.scale);
        let height = self.height + margin - bottom_margin;

        let flatness = ((width / height - 1.0) / (FLAT_STAGE_RATIO - 1.0)).clamp(0.0, 1.0);
        let spread = if nodes > USUAL_NODES { FLAT_RING_SPREAD * flatness } else { 0.0 };
        let directions = || (0..nodes).map(|node| direction(node, nodes, spread));
        // How far the seats extend from the centre, in radii.
        let mut top: f64 = 0.0;
        let mut bottom: f64 = 0.0;
        let mut right = HALF_SPAN_X_MIN;
        for to in directions() {
            top = top.min(to.y);
            bottom = bottom.max(to.y);
            right = right.max(to.x);
        }

        let radius_y_max = (height - 2.0 * margin) / (bottom - top).max(SPAN_Y_MIN);
        let radius_x_max = (width / 2.0 - margin) / right;
        let radius_x = (radius_y_max * RING_RATIO).max(RING_RADIUS_X_MIN).min(radius_x_max);
        // On a narrow stage, the ring is round instead of tall. That leaves room for clients.
        let roundness = if nodes <= SPARSE_RING_NODES { SPARSE_RING_ROUNDNESS } else { 1.0 };
        let radius_y = radius_y_max.min(radius_x * roundness);

        // A pentagon extends further up than down from its centre, so the middle of its height is put in the middle of
        // the stage.
        let centre_y = height / 2.0 - radius_y * (top + bottom) / 2.0;
        directions()
            .map(|to| Point { x: width / 2.0 + share * radius_x * to.x, y: centre_y + radius_y * to.y })
            .collect()
    }
}

/// Returns the direction of a node from the ring's centre. The first node is at the top, and the others follow
/// clockwise. A single node stands in the centre, and two stand side by side.
pub(super) fn direction(node: u32, nodes: u32, spread: f64) -> Point {
    if nodes == 1 {
        return Point::default();
    }
    if nodes == 2 {
        return Point { x: if node == 0 { -PAIR_OFFSET } else { PAIR_OFFSET }, y: 0.0 };
    }
    let angle = TAU * f64::from(node) / f64::from(nodes);
    let (sine, cosine) = (angle - spread * (2.0 * angle).sin()).sin_cos();
    let is_base_of_pentagon = nodes == 5 && cosine < 0.0;
    Point { x: if is_base_of_pentagon { PENTAGON_BASE * sine } else { sine }, y: -cosine }
}
