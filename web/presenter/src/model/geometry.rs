//! The positions and sizes on the stage, in CSS pixels.

use std::f64::consts::TAU;
use std::fmt;

/// The radius of a node with its timer, in the units in which a node is drawn; see [`Geometry::scale`].
pub const NODE_RADIUS: f64 = 54.0;
/// The radius of the space that a node needs with its power button and its halo, in the same units.
const NODE_REACH: f64 = 63.0;
/// The scale at which the words in a node can be read. A node is smaller only if the stage has no room.
const SCALE_READABLE: f64 = 0.8;
/// Minimum distance between the centres of two nodes, in units of the drawing. The rest is room for their link.
const NODES_APART: f64 = 2.85 * NODE_RADIUS;
/// The distance from a client's centre to the ends of its lanes, in the same units.
const CLIENT_REACH: f64 = 24.0;
/// Half the height of a client.
const CLIENT_HALF_HEIGHT: f64 = 15.0;
/// The vertical distance between the centres of two clients.
const CLIENT_ROW: f64 = 38.0;
/// The distance between a client and the edge of the stage.
const CLIENT_EDGE: f64 = 7.0;
/// A stage with a smaller width counts as narrow. Its clients are labelled without the word `client`.
const NARROW: f64 = 530.0;
/// The radius of a partition's boundary around a node, in the units of its drawing.
const BOUNDARY_RADIUS: f64 = 60.0;
/// Minimum distance between the boundaries of two groups.
const BOUNDARY_GAP: f64 = 24.0;
/// The usual ratio between the width and the height of the ring.
const RING_RATIO: f64 = 1.3;
/// On a low stage, the ring is flatter: it keeps this horizontal radius, so that labels fit on its links.
const RING_RADIUS_X_MIN: f64 = 250.0;
/// The same for more than six nodes. On a flatter ring, the boundaries of their groups would touch.
const CROWDED_RING_RADIUS_X_MIN: f64 = 220.0;

/// A position on the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// The distance from the left edge.
    pub x: f64,
    /// The distance from the top edge.
    pub y: f64,
}

impl Point {
    /// Returns the point on the straight line to another point, at this part of the distance.
    pub fn towards(self, to: Point, part: f64) -> Point {
        Point { x: self.x + (to.x - self.x) * part, y: self.y + (to.y - self.y) * part }
    }

    /// Returns the point this many steps further.
    pub fn moved(self, step: Point, steps: f64) -> Point {
        Point { x: self.x + step.x * steps, y: self.y + step.y * steps }
    }

    /// Returns the point halfway to another one.
    pub fn middle(self, other: Point) -> Point {
        self.towards(other, 0.5)
    }

    /// Returns the distance to another point.
    pub fn distance(self, other: Point) -> f64 {
        let (x, y) = (other.x - self.x, other.y - self.y);
        (x * x + y * y).sqrt()
    }
}

/// Writes a point for an attribute of SVG, to a tenth of a pixel: `12.5 40.0`.
impl fmt::Display for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A small negative number would be written as `-0.0`.
        let [x, y] = [self.x, self.y].map(|value| if value.abs() < 0.05 { 0.0 } else { value });
        write!(f, "{x:.1} {y:.1}")
    }
}

/// A straight line between two points.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LineSegment {
    /// Where it begins.
    pub from: Point,
    /// Where it ends.
    pub to: Point,
}

/// A rectangle on the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rectangle {
    /// Its centre.
    pub centre: Point,
    /// Its width.
    pub width: f64,
    /// Its height.
    pub height: f64,
}

impl Rectangle {
    /// Returns the distance to a point; 0 if the point is inside.
    pub fn distance(&self, to: Point) -> f64 {
        let x = ((to.x - self.centre.x).abs() - self.width / 2.0).max(0.0);
        let y = ((to.y - self.centre.y).abs() - self.height / 2.0).max(0.0);
        x.hypot(y)
    }

    /// Whether the two have a point in common.
    pub fn overlaps(&self, other: &Rectangle) -> bool {
        2.0 * (self.centre.x - other.centre.x).abs() < self.width + other.width
            && 2.0 * (self.centre.y - other.centre.y).abs() < self.height + other.height
    }
}

/// An end of a message's way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RouteEnd {
    /// A node, by its number.
    Node(u32),
    /// A client, by its place among the clients.
    Client(u32),
}

/// The positions and sizes on the stage.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Geometry {
    /// The stage's width.
    pub width: f64,
    /// The stage's height.
    pub height: f64,
    /// How many nodes are on the ring.
    pub nodes: u32,
    /// The number of pixels for each unit of a node's drawing.
    pub scale: f64,
    centre: Point,
    radius_x: f64,
    radius_y: f64,
}

impl Geometry {
    /// Creates a ring of `nodes` that fills a stage of this size. Its nodes are as large as their number allows.
    pub fn new(width: f64, height: f64, nodes: u32) -> Geometry {
        let (width, height) = (width.max(160.0), height.max(160.0));
        let share = if nodes <= 3 { 0.15 } else { 0.12 };
        let mut scale = (share * height.min(1.1 * width) / NODE_RADIUS).max(SCALE_READABLE);
        loop {
            let ring = Geometry::with_scale(width, height, nodes, scale);
            let distance = |a, b| ring.node(a).distance(ring.node(b));
            if (0..nodes).all(|a| (0..a).all(|b| distance(a, b) >= NODES_APART * scale)) {
                return ring;
            }
            scale *= 0.98;
        }
    }

    fn with_scale(width: f64, height: f64, nodes: u32, scale: f64) -> Geometry {
        let margin = NODE_REACH * scale + 4.0;
        // A pentagon extends further up than down from its centre, so the middle of its height is put in the middle of
        // the stage.
        let sines = (0..nodes).map(|node| direction(node, nodes).y);
        let (top, bottom) = sines.fold((0.0f64, 0.0f64), |(low, high), sine| (low.min(sine), high.max(sine)));
        let radius_y = (height - 2.0 * margin) / (bottom - top).max(1.5);
        let radius_x_min = if nodes <= 6 { RING_RADIUS_X_MIN } else { CROWDED_RING_RADIUS_X_MIN };
        let radius_x = (radius_y * RING_RATIO).max(radius_x_min).min(width / 2.0 - margin);
        // On a narrow stage, the ring is round instead of tall.
        let radius_y = radius_y.min(radius_x * 1.12);
        let centre = Point { x: width / 2.0, y: height / 2.0 - radius_y * (top + bottom) / 2.0 };
        Geometry { width, height, nodes, scale, centre, radius_x, radius_y }
    }

    /// The centre of a node.
    pub fn node(&self, node: u32) -> Point {
        let direction = direction(node, self.nodes);
        Point {
            x: self.centre.x + self.radius_x * direction.x,
            y: self.centre.y + self.radius_y * direction.y,
        }
    }

    /// Whether the stage is narrow, as that of a phone.
    pub fn is_narrow(&self) -> bool {
        self.width < NARROW
    }

    /// Half the width of a client.
    pub fn client_half_width(&self) -> f64 {
        if self.is_narrow() { 25.0 } else { 40.0 }
    }

    /// Returns the centre of a client. Clients are first placed in the corners, then along the edges and further
    /// inward, where no node is near.
    pub fn client(&self, position: u32) -> Point {
        let half = self.client_half_width();
        let edge = half + CLIENT_EDGE;
        // On a wide stage, there is room beside the ring, and the clients come nearer to it.
        let room = self.width / 2.0 - self.radius_x - self.boundary_radius();
        let nearer = (0.35 * room).min(room - 2.0 * edge).max(0.0);
        let column_width = 2.0 * half + 12.0;
        let columns = ((self.width / 2.0 - half - edge - nearer) / column_width) as u32 + 1;
        let first_row = CLIENT_HALF_HEIGHT + CLIENT_EDGE;
        let rows = ((self.height / 2.0 - first_row - CLIENT_ROW / 2.0) / CLIENT_ROW) as u32 + 1;
        let cells = (0..columns).flat_map(|column| (0..rows).map(move |row| (column, row)));
        let nodes: Vec<Point> = (0..self.nodes).map(|node| self.node(node)).collect();
        let mut free = cells
            .flat_map(|(column, row)| {
                let x = edge + nearer + f64::from(column) * column_width;
                let y = first_row + f64::from(row) * CLIENT_ROW;
                let (right, bottom) = (self.width - x, self.height - y);
                [(right, y), (right, bottom), (x, bottom), (x, y)].map(|(x, y)| Point { x, y })
            })
            .filter(|at| self.is_clear_of(&nodes, *at));
        // If there is no room left, all further clients share this place.
        free.nth(position as usize).unwrap_or(Point { x: self.width - edge, y: self.height / 2.0 })
    }

    fn is_clear_of(&self, nodes: &[Point], client: Point) -> bool {
        let (width, height) = (2.0 * self.client_half_width(), 2.0 * CLIENT_HALF_HEIGHT);
        let client = Rectangle { centre: client, width, height };
        nodes.iter().all(|node| client.distance(*node) > self.boundary_radius())
    }

    /// Returns the way of messages from one end to another.
    pub fn lane(&self, from: RouteEnd, to: RouteEnd) -> LineSegment {
        let (start, end) = (self.position_of(from), self.position_of(to));
        let length = start.distance(end).max(1.0);
        let part = |end| (self.reach(end) / length).min(0.45);
        LineSegment { from: start.towards(end, part(from)), to: end.towards(start, part(to)) }
    }

    /// The radius of the space that a node needs with its power button and its halo.
    pub fn node_reach(&self) -> f64 {
        NODE_REACH * self.scale
    }

    /// The radius of a boundary around a group of nodes.
    pub fn boundary_radius(&self) -> f64 {
        BOUNDARY_RADIUS * self.scale
    }

    /// Returns the number of steps from one node to another, clockwise around the ring.
    pub fn steps(&self, from: u32, to: u32) -> u32 {
        (to + self.nodes - from) % self.nodes
    }

    /// Returns the control point of a quadratic curve between two nodes of a group. The curve avoids the one node that
    /// is between them on the ring, and belongs to another group. Returns `None` if a straight line avoids it too, or
    /// if there is not exactly one node between them.
    pub fn bend(&self, from: u32, to: u32) -> Option<Point> {
        if self.steps(from, to) != 2 {
            return None;
        }
        let outsider = self.node((from + 1) % self.nodes);
        let middle = self.node(from).middle(self.node(to));
        let (is, needed) = (middle.distance(outsider), 2.0 * self.boundary_radius() + BOUNDARY_GAP);
        // The curve covers only half of the distance to its control point.
        (is < needed).then(|| outsider.towards(middle, (2.0 * needed - is) / is.max(1.0)))
    }

    fn position_of(&self, end: RouteEnd) -> Point {
        match end {
            RouteEnd::Node(node) => self.node(node),
            RouteEnd::Client(position) => self.client(position),
        }
    }

    fn reach(&self, end: RouteEnd) -> f64 {
        match end {
            RouteEnd::Node(_) => NODE_RADIUS * self.scale,
            RouteEnd::Client(_) => CLIENT_REACH * self.scale,
        }
    }
}

impl Default for Geometry {
    /// Five nodes on a stage of the common size, until the real one is known.
    fn default() -> Geometry {
        Geometry::new(1084.0, 556.0, 5)
    }
}

impl LineSegment {
    /// Returns the point at this part of the line, from 0 at its beginning to 1 at its end.
    pub fn at(&self, part: f64) -> Point {
        self.from.towards(self.to, part)
    }

    /// Returns its length.
    pub fn length(&self) -> f64 {
        self.from.distance(self.to)
    }

    /// Returns its direction, as a step of one pixel.
    pub fn heading(&self) -> Point {
        let length = self.length().max(f64::EPSILON);
        Point { x: (self.to.x - self.from.x) / length, y: (self.to.y - self.from.y) / length }
    }
}

/// Returns a `transform` that moves an element to this point.
pub fn translate(to: Point) -> String {
    format!("translate({to})")
}

/// Returns the `d` of a straight path.
pub fn line(from: Point, to: Point) -> String {
    format!("M{from}L{to}")
}

/// Returns the direction of a node from the ring's centre. The first node is at the top, and the others follow
/// clockwise. A single node stands in the centre, and two stand side by side.
fn direction(node: u32, nodes: u32) -> Point {
    if nodes <= 2 {
        return Point { x: 0.8 * (2.0 * f64::from(node) + 1.0 - f64::from(nodes)), y: 0.0 };
    }
    let (sine, cosine) = (TAU * f64::from(node) / f64::from(nodes)).sin_cos();
    Point { x: sine, y: -cosine }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZES: [(f64, f64); 5] =
        [(1084.0, 556.0), (390.0, 420.0), (360.0, 360.0), (1900.0, 900.0), (700.0, 900.0)];

    /// Every node, with its ring and badge, is on the stage and touches no other, for every size of cluster.
    #[test]
    fn nodes_fit_and_stand_apart() {
        for (width, height) in SIZES.into_iter().chain([(700.0, 280.0), (460.0, 180.0)]) {
            for nodes in 1..=9 {
                let geometry = Geometry::new(width, height, nodes);
                let reach = NODE_REACH * geometry.scale;
                for node in 0..nodes {
                    let at = geometry.node(node);
                    assert!(at.x >= reach && at.x <= width - reach, "{nodes} on {width}: {at:?}");
                    assert!(at.y >= reach && at.y <= height - reach, "{nodes} on {width}: {at:?}");
                    for other in 0..node {
                        let apart = at.distance(geometry.node(other));
                        assert!(apart > 2.0 * reach, "{nodes} on {width}: {apart}");
                    }
                }
            }
        }
    }

    #[test]
    fn a_point_is_rounded_and_zero_has_no_sign() {
        assert_eq!(line(Point { x: 123.456, y: -5.06 }, Point { x: -0.04, y: -0.0 }), "M123.5 -5.1L0.0 0.0");
    }

    #[test]
    fn the_ring_fills_a_narrow_stage() {
        let geometry = Geometry::new(390.0, 420.0, 5);
        let spread = geometry.node(1).x - geometry.node(4).x;
        assert!(spread > 390.0 * 0.6, "{spread}");
    }

    #[test]
    fn lanes_end_outside_the_nodes() {
        let geometry = Geometry::default();
        let lane = geometry.lane(RouteEnd::Node(0), RouteEnd::Node(3));
        assert!(lane.from.distance(geometry.node(0)) > 52.0 * geometry.scale);
        assert!(lane.to.distance(geometry.node(3)) > 52.0 * geometry.scale);
    }

    /// The number of clients is that of the scenario with the most clients, plus one for the page's request form.
    #[test]
    fn clients_stand_on_the_stage_clear_of_the_nodes_and_of_each_other() {
        for (width, height) in SIZES {
            for nodes in 3..=9 {
                let geometry = Geometry::new(width, height, nodes);
                let clients = if geometry.is_narrow() { 5 } else { 13 };
                let half = geometry.client_half_width();
                for position in 0..clients {
                    let at = geometry.client(position);
                    let clear = (0..nodes).all(|node| geometry.is_clear_of(&[geometry.node(node)], at));
                    assert!(clear, "{position} of {nodes} on {width}");
                    assert!(at.x > half && at.x < width - half && at.y > 15.0 && at.y < height - 15.0);
                    for other in (0..position).map(|other| geometry.client(other)) {
                        let apart = (at.x - other.x).abs() > 2.0 * half || (at.y - other.y).abs() > 30.0;
                        assert!(apart, "{position} of {nodes} on {width}");
                    }
                }
            }
        }
    }

    #[test]
    fn nodes_stand_on_a_circle_in_equal_steps() {
        for nodes in 3..=9 {
            for node in 0..nodes {
                let angle = TAU * f64::from(node) / f64::from(nodes);
                let Point { x, y } = direction(node, nodes);
                assert!(
                    (x - angle.sin()).abs() < 1e-6 && (y + angle.cos()).abs() < 1e-6,
                    "{node} of {nodes}"
                );
            }
        }
    }
}
