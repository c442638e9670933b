//! The sides of a partition. A point belongs to the group that is nearest, so a border touches no node and no badge.

use mini_raft_core::raft::NodeId;

use super::Geometry;
use crate::graphics::plane::{LineSegment, Point};
use crate::stage_layout::arrangement::{Arrangement, gaps};

/// The length of a straight piece of a border, in units of a node's drawing.
const STEP: f64 = 11.0;
const STEPS_MAX: usize = 2_000;
/// The sharpest turn from one piece to the next, in radians.
const TURN_MAX: f64 = 2.6;

impl Geometry {
    pub(super) fn draw_borders(&mut self, seating: &[NodeId]) {
        let Arrangement::Partition(groups) = &self.arrangement else { return };
        self.outlines =
            self.arrangement.enclosed().iter().filter_map(|it| self.outline(seating, it, groups)).collect();
        let pieces = self
            .outlines
            .iter()
            .flat_map(|it| it.windows(2))
            .map(|ends| LineSegment { from: ends[0], to: ends[1] });
        let inner = self.area().grown(-0.01);
        self.borders = pieces.filter(|piece| inner.distance(piece.at(0.5)) == 0.0).collect();
    }

    /// Walks once around the area of a group, which lies on the right.
    pub(super) fn outline(
        &self,
        seating: &[NodeId],
        group: &[NodeId],
        all: &[Vec<NodeId>],
    ) -> Option<Vec<Point>> {
        let (step, stage) = (STEP * self.scale, self.area());
        let is_inside = |at| stage.distance(at) < 2.0 * step && self.belongs_to(group, all, at);
        let (stranger, first) = gaps(seating, group).find(|(_, next)| group.contains(next))?;
        let link = LineSegment { from: self.node(stranger.0), to: self.node(first.0) };
        let start = link.at(bisect((0.0, 1.0), &|part| is_inside(link.at(part))));
        let (mut points, mut at, mut angle) = (vec![start], start, link.normal().y.atan2(link.normal().x));
        while points.len() < 4 || (at.distance(start) > step && points.len() < STEPS_MAX) {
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

    /// A sum, unlike the least distance, makes the borders round. Where a badge touches another node, the node prevails.
    fn nearness(&self, group: &[NodeId], at: Point) -> f64 {
        let of_node = |id: &NodeId| {
            let from_body = self.node(id.0).distance(at) - self.node_radius();
            from_body.max(0.01).powi(-3) + self.distance_from_badge(id.0, at).max(1.0).powi(-3)
        };
        group.iter().map(of_node).sum()
    }
}

/// Returns the number between these two from which on a condition holds.
fn bisect((mut low, mut high): (f64, f64), holds: &dyn Fn(f64) -> bool) -> f64 {
    for _ in 0..9 {
        let middle = low.midpoint(high);
        if holds(middle) { high = middle } else { low = middle }
    }
    low.midpoint(high)
}
