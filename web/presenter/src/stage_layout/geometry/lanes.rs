//! The ways along which messages fly, between two nodes or between a client and a node.

use super::{Geometry, RouteEnd};
use crate::graphics::plane::{LineSegment, Point, Rectangle};

/// The middle of a lane or of a flight, as a part of the whole.
pub(crate) const HALFWAY: f64 = 0.5;
/// A node covers at most this part of the line to another, so that a lane is left even if they touch.
const COVERED_PART_MAX: f64 = 0.45;
/// How far style/stage/lanes.css moves each direction to its right if only one is cut, in CSS pixels.
pub(crate) const ARROW_OFFSET: f64 = 6.0;
/// How far the way of a client stays from the nodes that it passes.
const WAY_NODE_GAP: f64 = 2.0;
/// How far it stays from another client, and at how many of its points that is checked.
const WAY_CLIENT_GAP: f64 = 8.0;
const WAY_SAMPLES: u32 = 20;
/// How far the way stays from the crown of its node, before [`Geometry::text_scale`]: half the height of a mark.
const WAY_CROWN_GAP: f64 = 9.0;
/// On a way that is shorter than this, before [`Geometry::text_scale`], nobody would see a message leave.
const WAY_LENGTH_MIN: f64 = 48.0;

impl Geometry {
    /// Returns the way of messages from one end to another. Of a way that bends, this is the longest piece.
    pub fn lane(&self, from: RouteEnd, to: RouteEnd) -> LineSegment {
        let (RouteEnd::Node(one), RouteEnd::Node(other)) = (from, to) else {
            let pieces = self.client_way(from, to).into_iter();
            return pieces.max_by(|a, b| a.length().total_cmp(&b.length())).unwrap_or_default();
        };
        let start = self.node(one);
        let end = self.node(other);
        let covered = (self.node_radius() / start.distance(end).max(1.0)).min(COVERED_PART_MAX);
        LineSegment { from: start.towards(end, covered), to: end.towards(start, covered) }
    }

    /// Returns where a broken lane loses its messages: at its cross, or at a border that comes before it.
    pub fn dead_end(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment) -> Point {
        let to_cross = LineSegment { from: lane.from, to: self.cut(ends, lane) };
        if !matches!(ends, (RouteEnd::Node(one), RouteEnd::Node(other)) if self.are_apart(one, other)) {
            return to_cross.to;
        }
        to_cross.at(self.borders.iter().filter_map(|piece| to_cross.crossing(piece)).fold(1.0, f64::min))
    }

    /// Returns the position of a message at this part of its way.
    pub fn on_lane(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment, part: f64) -> Point {
        match ends {
            (RouteEnd::Node(_), RouteEnd::Node(_)) => lane.at(part),
            (from, to) => along(&self.client_way(from, to), part),
        }
    }

    /// Returns the direction of a message at this part of its way, which may bend.
    pub fn heading_on_lane(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment, part: f64) -> Point {
        let way = self.client_way(ends.0, ends.1);
        heading_at(&way, along(&way, part)).unwrap_or_else(|| lane.heading())
    }

    /// Returns the whole way of messages from one end to another.
    pub(crate) fn way(&self, (from, to): (RouteEnd, RouteEnd)) -> Vec<LineSegment> {
        match (from, to) {
            (RouteEnd::Node(_), RouteEnd::Node(_)) => vec![self.lane(from, to)],
            _ => self.client_way(from, to),
        }
    }

    /// Returns the way between a client and a node. If another node stands in it, it leads through the ring.
    pub fn client_way(&self, from: RouteEnd, to: RouteEnd) -> Vec<LineSegment> {
        match (from, to) {
            (RouteEnd::Client(position), RouteEnd::Node(node)) => {
                let opposite = self.corners.opposite(position).map(|other| self.client_area(other));
                let client = self.client_area(position);
                let way_from =
                    |start| self.before_crown(self.shortest_way(start, opposite, self.node(node)), node);
                let way = way_from(client);
                if length(&way) >= WAY_LENGTH_MIN * self.text_scale() {
                    return way;
                }
                // The client stands just above the node, so the way begins at the corner of its card.
                let inner_edge = client.nearest(self.area().centre).x;
                let corner = Point { x: inner_edge, y: client.nearest(self.node(node)).y };
                let slanted = way_from(Rectangle { centre: corner, ..Rectangle::default() });
                if slanted.len() == 1 && length(&slanted) > length(&way) { slanted } else { way }
            }
            (RouteEnd::Node(_), RouteEnd::Client(_)) => {
                let way_to_node = self.client_way(to, from);
                way_to_node.iter().rev().map(|piece| LineSegment { from: piece.to, to: piece.from }).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Shortens a way to a node so that it ends before the place of the crown.
    fn before_crown(&self, mut way: Vec<LineSegment>, node: u32) -> Vec<LineSegment> {
        let crown = self.crown(node).grown(WAY_CROWN_GAP * self.text_scale());
        if let Some(last) = way.last_mut()
            && let Some(part) = crown.entered_by(last)
        {
            last.to = last.at(part);
        }
        way
    }

    /// Returns a short way from a client to the node on this seat that avoids the other nodes, or else the straight
    /// one. If it can, it also avoids the client in the `opposite` corner.
    ///
    /// A detour aims at the gap between two nodes. It may first go sideways until it is in line with the gap, and
    /// may go on through the middle of the stage.
    fn shortest_way(&self, client: Rectangle, opposite: Option<Rectangle>, seat: Point) -> Vec<LineSegment> {
        let straight = self.way_through(client, &[], seat);
        if self.avoids_other_nodes(&straight, seat) {
            return straight;
        }
        let middle = self.area().centre;
        let gaps = (0..self.nodes).flat_map(|a| (0..a).map(move |b| self.node(a).middle(self.node(b))));
        let detours = gaps.flat_map(|gap| {
            [
                self.way_through(client, &[gap], seat),
                self.way_through(client, &[gap, middle], seat),
                self.way_through(client, &[Point { x: gap.x, ..client.centre }, gap, middle], seat),
            ]
        });
        let clear = detours.filter(|way| self.avoids_other_nodes(way, seat));
        let rated = clear.map(|way| (opposite.is_some_and(|area| touches(&way, area)), length(&way), way));
        let best = rated.min_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
        best.map_or(straight, |(.., way)| way)
    }

    /// Returns the way from the edge of a client, through these bends, to the edge of the node on this seat.
    fn way_through(&self, client: Rectangle, bends: &[Point], seat: Point) -> Vec<LineSegment> {
        let start = client.nearest(*bends.first().unwrap_or(&seat));
        let back = LineSegment { from: seat, to: *bends.last().unwrap_or(&start) };
        let end = seat.moved(back.heading(), self.node_radius());
        let points = [&[start], bends, &[end]].concat();
        points.windows(2).map(|ends| LineSegment { from: ends[0], to: ends[1] }).collect()
    }

    fn avoids_other_nodes(&self, way: &[LineSegment], seat: Point) -> bool {
        let mut others = self.centres.iter().filter(|other| **other != seat);
        others.all(|other| way.iter().all(|piece| piece.distance(*other) > self.node_radius() + WAY_NODE_GAP))
    }
}

/// Returns the point at this part of a way.
pub(crate) fn along(way: &[LineSegment], part: f64) -> Point {
    let mut left = part * length(way);
    for piece in way {
        if left < piece.length() {
            return piece.at(left / piece.length());
        }
        left -= piece.length();
    }
    way.last().map(|piece| piece.to).unwrap_or_default()
}

/// Returns the direction of a way near a point.
pub(crate) fn heading_at(way: &[LineSegment], at: Point) -> Option<Point> {
    way.iter().min_by(|a, b| a.distance(at).total_cmp(&b.distance(at))).map(LineSegment::heading)
}

/// Whether a message on this way would touch an area.
fn touches(way: &[LineSegment], area: Rectangle) -> bool {
    let mut points = (0..=WAY_SAMPLES).map(|step| along(way, f64::from(step) / f64::from(WAY_SAMPLES)));
    points.any(|point| area.distance(point) < WAY_CLIENT_GAP)
}

pub(crate) fn length(way: &[LineSegment]) -> f64 {
    way.iter().map(LineSegment::length).sum()
}
