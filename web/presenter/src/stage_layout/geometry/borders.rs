//! The sides of a partition. A point belongs to the group that is nearest, so a border touches no node and no badge.

use mini_raft_core::raft::NodeId;

use super::Geometry;
use crate::graphics::plane::{LineSegment, Point};
use crate::stage_layout::arrangement::{Arrangement, gaps};

/// The length of a straight piece of a border, in units of a node's drawing.
const STEP: f64 = 11.0;
/// An outline has at least this many points, so that the walk does not end before it has left its start.
const STEPS_MIN: usize = 4;
const STEPS_MAX: usize = 2_000;
/// The sharpest turn from one piece to the next, in radians.
const TURN_MAX: f64 = 2.6;
/// How many steps an outline may go beyond the stage. Those points are then moved onto its edge.
const STEPS_BEYOND_STAGE: f64 = 2.0;
/// A piece of an outline this near to the edge of the stage runs along it, and is not a border.
const EDGE_TOLERANCE: f64 = 0.01;
/// Nearness is the distance to this power.
const NEARNESS_EXPONENT: i32 = -3;
/// The least distances that count for nearness. Where a badge touches another node, the node prevails.
const BODY_DISTANCE_MIN: f64 = 0.01;
const BADGE_DISTANCE_MIN: f64 = 1.0;
const BISECTIONS: usize = 9;

impl Geometry {
    /// Computes the outline of each enclosed side of a partition. Its pieces are borders, except along the stage's
    /// edge.
    pub(super) fn draw_borders(&mut self, seating: &[NodeId]) {
        let Arrangement::Partition(groups) = &self.arrangement else { return };
        self.outlines = self
            .arrangement
            .enclosed()
            .iter()
            .filter_map(|group| self.outline(seating, group, groups))
            .collect();
        let pieces = self
            .outlines
            .iter()
            .flat_map(|outline| outline.windows(2))
            .map(|ends| LineSegment { from: ends[0], to: ends[1] });
        let inner = self.area().grown(-EDGE_TOLERANCE);
        self.borders = pieces.filter(|piece| inner.distance(piece.at(0.5)) == 0.0).collect();
    }

    /// Returns the area of a group as a polygon.
    ///
    /// A walk starts where the area begins on the line from a neighbour to the group's first node. It keeps the
    /// area on its right, and goes in equal steps until it is back. Each step takes the direction in which outside
    /// turns to inside.
    pub(super) fn outline(
        &self,
        seating: &[NodeId],
        group: &[NodeId],
        all: &[Vec<NodeId>],
    ) -> Option<Vec<Point>> {
        let step = STEP * self.scale;
        let stage = self.area();
        let is_inside =
            |at| stage.distance(at) < STEPS_BEYOND_STAGE * step && self.belongs_to(group, all, at);
        let (neighbour, first) = gaps(seating, group).find(|(_, next)| group.contains(next))?;
        let link = LineSegment { from: self.node(neighbour.0), to: self.node(first.0) };
        let start = link.at(bisect((0.0, 1.0), &|part| is_inside(link.at(part))));

        let mut points = vec![start];
        let mut at = start;
        let mut angle = link.normal().y.atan2(link.normal().x);
        while points.len() < STEPS_MIN || (at.distance(start) > step && points.len() < STEPS_MAX) {
            let ahead = move |angle: f64| at.moved(Point { x: angle.cos(), y: angle.sin() }, step);
            angle = bisect((angle - TURN_MAX, angle + TURN_MAX), &|angle| is_inside(ahead(angle)));
            at = ahead(angle);
            points.push(stage.nearest(at));
        }
        points.push(start);
        Some(points)
    }

    /// Whether a point is nearer to this group than to all others.
    pub(super) fn belongs_to(&self, group: &[NodeId], all: &[Vec<NodeId>], at: Point) -> bool {
        let own = self.nearness(group, at);
        all.iter().all(|other| other == group || self.nearness(other, at) < own)
    }

    /// Grows as a point approaches the nodes and badges of a group. A sum, unlike the least distance, makes borders
    /// round.
    fn nearness(&self, group: &[NodeId], at: Point) -> f64 {
        let mut nearness = 0.0;
        for id in group {
            let from_body = (self.node(id.0).distance(at) - self.node_radius()).max(BODY_DISTANCE_MIN);
            let from_badge = self.distance_from_badge(id.0, at).max(BADGE_DISTANCE_MIN);
            nearness += from_body.powi(NEARNESS_EXPONENT) + from_badge.powi(NEARNESS_EXPONENT);
        }
        nearness
    }
}

/// Returns the number between these two from which on a condition holds.
fn bisect((mut low, mut high): (f64, f64), holds: &dyn Fn(f64) -> bool) -> f64 {
    for _ in 0..BISECTIONS {
        let middle = low.midpoint(high);
        if holds(middle) { high = middle } else { low = middle }
    }
    low.midpoint(high)
}
