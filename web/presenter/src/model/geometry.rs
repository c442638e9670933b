//! The positions and sizes on the stage, in CSS pixels. The seats of the ring and the size of a node depend only on the
//! size of the stage and the number of nodes.

use std::f64::consts::TAU;

use mini_raft_core::raft::NodeId;

use super::arrangement::{Arrangement, gaps};
pub use super::plane::{LineSegment, Point, Rectangle, line, translate};

/// The radius of a node with its timer, in the units in which a node is drawn; see [`Geometry::scale`].
pub const NODE_RADIUS: f64 = 54.0;
/// The radius of the space that a node needs with its power button and its halo, in the same units.
const NODE_REACH: f64 = 63.0;
/// How far a crown reaches above the centre.
const CROWN_REACH: f64 = 66.0;
/// A narrow stage cannot spare the room of the halo.
const NARROW_NODE_REACH: f64 = 57.0;
/// The scale at which the words in a node can be read. A node is smaller only if the stage has no room.
const SCALE_READABLE: f64 = 0.8;
/// On a lower stage, as on a phone, the nodes shrink, so that their links keep room for messages.
const LOW_STAGE: f64 = 304.0;
/// The size of the words in a node can grow to this, in units of the drawing, while the node shrinks.
const NODE_FONT_MAX: f64 = 26.0;
/// The size of the line beside a node that gives its role and term, before [`Geometry::text_scale`].
const ROLE_SIZE: (f64, f64) = (126.0, 15.0);
/// Minimum distance between the centres of two nodes, in units of the drawing. The rest is room for their link.
const NODES_APART: f64 = 2.55 * NODE_RADIUS;
/// Nodes shrink no further, even if they then touch.
const SCALE_MIN: f64 = 0.1;
/// The side of the square that a client takes, before [`Geometry::text_scale`].
const CLIENT_SIZE: f64 = 46.0;
/// The smallest font that can be read, in pixels, with a margin for rounding.
const FONT_MIN: f64 = 11.2;
/// The size of small words, before a node's scale or [`Geometry::text_scale`].
pub const TEXT_SIZE: f64 = 12.5;
/// The number of straight pieces in the curve of a border.
const BORDER_PIECES: u32 = 20;
/// The distance of clients from the edge of the stage.
const EDGE: f64 = 7.0;
/// The usual ratio between the width and the height of the ring.
const RING_RATIO: f64 = 1.44;
/// On a low stage, the ring is flatter: it keeps this horizontal radius, so that labels fit on its links.
const RING_RADIUS_X_MIN: f64 = 250.0;
/// Equal angles crowd the nodes at both ends of a flat ring. They move away from there by up to this angle, in radians.
const FLAT_RING_SPREAD: f64 = 0.15;

/// An end of a message's way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RouteEnd {
    /// A node, by its number.
    Node(u32),
    /// A client, by its place among the clients.
    Client(u32),
}

/// The positions and sizes on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Geometry {
    /// The stage's width.
    pub width: f64,
    /// The stage's height.
    pub height: f64,
    /// How many nodes are on the ring.
    pub nodes: u32,
    /// The number of pixels for each unit of a node's drawing.
    pub scale: f64,
    /// Which nodes belong together.
    pub arrangement: Arrangement,
    /// The lines between the groups of a partition, in short pieces.
    pub borders: Vec<LineSegment>,
    /// The area beside each node for its role and term. Empty if they must stand inside the nodes.
    pub roles: Vec<Rectangle>,
    centres: Vec<Point>,
    clients: Vec<Point>,
}

impl Geometry {
    /// Creates a ring of `nodes` that fills a stage of this size.
    pub fn new(width: f64, height: f64, nodes: u32) -> Geometry {
        Geometry::arranged((width, height), nodes, 0, Arrangement::Ring)
    }

    /// Places so many nodes and clients on a stage of this size. The nodes are as large as their number allows.
    pub fn arranged(size: (f64, f64), nodes: u32, clients: usize, arrangement: Arrangement) -> Geometry {
        let (width, height) = (size.0.max(160.0), size.1.max(160.0));
        let share = if nodes <= 3 { 0.14 } else { 0.12 };
        let least = SCALE_READABLE * (height / LOW_STAGE).min(1.0);
        let scale = (share * height.min(0.88 * width) / NODE_RADIUS).max(least);
        let (borders, roles, centres, places) = Default::default();
        let mut geometry =
            Geometry { width, height, nodes, scale, arrangement, borders, roles, centres, clients: places };
        while !geometry.place_seats() && geometry.scale > SCALE_MIN {
            geometry.scale *= 0.98;
        }
        let seating = geometry.arrangement.seating(nodes);
        for (node, seat) in seating.iter().zip(geometry.centres.clone()) {
            geometry.centres[node.0 as usize] = seat;
        }
        let enclosed = geometry.arrangement.enclosed().iter();
        geometry.borders = enclosed.flat_map(|group| geometry.border(&seating, group)).collect();
        geometry.roles = geometry.role_places().unwrap_or_default();
        geometry.clients = geometry.client_places(clients);
        geometry
    }

    /// Returns this geometry while its nodes have come only this part of the way from another.
    pub fn coming_from(&self, start: &Geometry, part: f64) -> Geometry {
        let centres = (0..self.nodes).map(|node| start.node(node).towards(self.node(node), part)).collect();
        let follow = |(node, area): (u32, &Rectangle)| {
            let way = start.node(node).moved(self.node(node), -1.0);
            Rectangle { centre: area.centre.moved(way, 1.0 - part), ..*area }
        };
        let roles = (0..).zip(&self.roles).map(follow).collect();
        Geometry { centres, roles, borders: Vec::new(), ..self.clone() }
    }

    /// Whether every node would keep its seat in that arrangement.
    pub fn keeps_seats_in(&self, other: &Arrangement) -> bool {
        self.arrangement.seating(self.nodes) == other.seating(self.nodes)
    }

    /// Moves an area so that it is wholly on the stage.
    pub fn pushed_in(&self, area: Rectangle) -> Rectangle {
        let centre = Point { x: self.width / 2.0, y: self.height / 2.0 };
        // The width of words is only an estimate, so the sides have a wider margin where there is room.
        let (margins, edge) = if self.is_narrow() { (EDGE, 0.5) } else { (3.0 * EDGE, EDGE / 2.0) };
        let centres =
            Rectangle { centre, width: self.width - area.width - margins, height: self.height - area.height };
        Rectangle { centre: centres.grown(-edge).nearest(area.centre), ..area }
    }

    /// The scale of clients, headings and callouts. They shrink less than nodes, so that they can be read.
    pub fn text_scale(&self) -> f64 {
        (self.height.min(0.9 * self.width) / 430.0).clamp(FONT_MIN / TEXT_SIZE, 2.0)
    }

    /// The size of the small words in a node, in the units of its drawing. They shrink only when they fill the node.
    pub fn node_font(&self) -> f64 {
        (FONT_MIN / self.scale).clamp(TEXT_SIZE, NODE_FONT_MAX)
    }

    pub fn node(&self, node: u32) -> Point {
        self.centres.get(node as usize).copied().unwrap_or_default()
    }

    /// The centre of a client. Those for which there is no room share a corner.
    pub fn client(&self, position: u32) -> Point {
        let edge = CLIENT_SIZE * self.text_scale() / 2.0;
        self.clients.get(position as usize).copied().unwrap_or(Point { x: self.width - edge, y: edge })
    }

    /// The area of a client with this centre.
    pub fn client_area(&self, centre: Point) -> Rectangle {
        Rectangle { centre, ..Rectangle::default() }.grown(CLIENT_SIZE * self.text_scale() / 2.0)
    }

    /// The area of a node's power button, as in `style/stage/badges.css`.
    pub fn power_button(&self, node: u32) -> Rectangle {
        let offset = Point { x: (28.0 + 12.0 / self.scale).max(42.0), y: (-27.0 / self.scale).min(-40.0) };
        Rectangle { centre: self.node(node).moved(offset, self.scale), ..Rectangle::default() }
            .grown((13.5 * self.scale).max(12.0))
    }

    /// Whether the ring leaves little room beside it, as on a phone.
    pub fn is_narrow(&self) -> bool {
        self.width < 560.0
    }

    /// The areas of the cluster's buttons, as in `style/stage.css`: one corner, or both lower ones on a narrow stage.
    pub fn button_corners(&self) -> Vec<Rectangle> {
        // A projector magnifies the buttons about as much as the stage.
        let unit = self.text_scale().max(1.0);
        let (width, height) = if self.is_narrow() { (61.0, 42.0) } else { (116.0 * unit, 104.0 * unit) };
        let corner = |x| Rectangle { centre: Point { x, y: self.height - height / 2.0 }, width, height };
        let right = self.is_narrow().then(|| corner(self.width - width / 2.0));
        [corner(width / 2.0)].into_iter().chain(right).collect()
    }

    /// Whether a node or a client is drawn in full, with its links and messages.
    pub fn shows(&self, end: RouteEnd) -> bool {
        let Arrangement::Pair(left, right) = self.arrangement else { return true };
        end == RouteEnd::Node(left.0) || end == RouteEnd::Node(right.0)
    }

    /// Whether two nodes stand on different sides of a partition.
    pub fn are_apart(&self, one: u32, other: u32) -> bool {
        let Arrangement::Partition(groups) = &self.arrangement else { return false };
        groups.iter().any(|group| group.contains(&NodeId(one)) != group.contains(&NodeId(other)))
    }

    /// Returns the way of messages from one end to another.
    pub fn lane(&self, from: RouteEnd, to: RouteEnd) -> LineSegment {
        let (start, end) = (self.position_of(from), self.position_of(to));
        let length = start.distance(end).max(1.0);
        let part = |end| (self.reach(end) / length).min(0.45);
        LineSegment { from: start.towards(end, part(from)), to: end.towards(start, part(to)) }
    }

    /// Whether a line passes under another node than its own, and would seem to end there.
    pub fn passes_node(&self, line: &LineSegment, own: RouteEnd) -> bool {
        (0..self.nodes).any(|node| {
            RouteEnd::Node(node) != own && line.distance(self.node(node)) < NODE_RADIUS * self.scale
        })
    }

    /// Returns where a cut ends this lane: at the first border of a partition, or else halfway.
    pub fn cut(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment) -> Point {
        let borders = match ends {
            (RouteEnd::Node(one), RouteEnd::Node(other)) if self.are_apart(one, other) => &self.borders[..],
            _ => &[],
        };
        lane.at(borders.iter().filter_map(|piece| lane.crossing(piece)).reduce(f64::min).unwrap_or(0.5))
    }

    /// Returns the position of a message at this part of its flight. A cut link loses it at half-time, so the first half
    /// ends at the [cut](Geometry::cut).
    pub fn on_lane(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment, part: f64) -> Point {
        let cut = self.cut(ends, lane);
        if part <= 0.5 { lane.from.towards(cut, 2.0 * part) } else { cut.towards(lane.to, 2.0 * part - 1.0) }
    }

    /// The radius of the space that a node needs with its power button and its halo.
    pub fn node_reach(&self) -> f64 {
        self.scale * if self.is_narrow() { NARROW_NODE_REACH } else { NODE_REACH }
    }

    /// The centre of a node or a client.
    pub fn position_of(&self, end: RouteEnd) -> Point {
        match end {
            RouteEnd::Node(node) => self.node(node),
            RouteEnd::Client(position) => self.client(position),
        }
    }

    /// The distance from the centre of a node or a client to the ends of its lanes.
    pub fn reach(&self, end: RouteEnd) -> f64 {
        match end {
            RouteEnd::Node(_) => NODE_RADIUS * self.scale,
            RouteEnd::Client(_) => 0.42 * CLIENT_SIZE * self.text_scale(),
        }
    }

    /// Returns a curve that enters the ring on one side of a group, and leaves it on the other.
    fn border(&self, seating: &[NodeId], group: &[NodeId]) -> Vec<LineSegment> {
        let mut links = gaps(seating, group)
            .map(|(one, next)| LineSegment { from: self.node(one.0), to: self.node(next.0) });
        let (Some(entry), Some(exit)) = (links.next(), links.next()) else { return Vec::new() };
        let outside = |link: LineSegment, by: f64| link.at(0.5).moved(link.normal(), by * self.node_reach());
        let [a, b, c, d] = [entry.at(0.5), outside(entry, -1.0), outside(exit, -1.0), exit.at(0.5)];
        let bezier = (0..=BORDER_PIECES).map(|piece| {
            let part = f64::from(piece) / f64::from(BORDER_PIECES);
            let middle = b.towards(c, part);
            a.towards(b, part).towards(middle, part).towards(middle.towards(c.towards(d, part), part), part)
        });
        let points: Vec<Point> =
            [outside(entry, 1.0)].into_iter().chain(bezier).chain([outside(exit, 1.0)]).collect();
        points.windows(2).map(|ends| LineSegment { from: ends[0], to: ends[1] }).collect()
    }

    /// Places the seats at the present scale. Returns whether the nodes have enough room.
    fn place_seats(&mut self) -> bool {
        // Three servers would stand under the buttons, so their ring is narrower.
        let (corners, radius) = (self.button_corners(), NODE_RADIUS * self.scale);
        // A second row of buttons is rare, and may cover words, but no server.
        let corners =
            Vec::from_iter(corners.into_iter().map(|it| Rectangle { height: it.height.max(82.0), ..it }));
        let is_clear =
            |ring: &Vec<Point>| ring.iter().all(|seat| corners.iter().all(|it| it.distance(*seat) >= radius));
        let mut rings = (0..=8).map(|step| self.ring(1.0 - 0.05 * f64::from(step)));
        self.centres = rings.find(is_clear).unwrap_or_else(|| self.ring(1.0));
        (0..self.nodes)
            .all(|a| (0..a).all(|b| self.node(a).distance(self.node(b)) >= NODES_APART * self.scale))
    }

    /// Returns the seats of a ring that has this share of its usual width.
    fn ring(&self, share: f64) -> Vec<Point> {
        let Geometry { width, nodes, .. } = *self;
        // The lowest nodes have their roles below them.
        let height = self.height - if self.is_narrow() { 0.0 } else { ROLE_SIZE.1 * self.text_scale() };
        let margin = CROWN_REACH * self.scale + 2.0;
        // A pentagon extends further up than down from its centre, so the middle of its height is put in the middle of
        // the stage.
        let spread = if nodes > 6 && width > 2.2 * height { FLAT_RING_SPREAD } else { 0.0 };
        let directions = || (0..nodes).map(|node| direction(node, nodes, spread));
        let (top, bottom) =
            directions().fold((0.0f64, 0.0f64), |(low, high), to| (low.min(to.y), high.max(to.y)));
        let radius_y = (height - 2.0 * margin) / (bottom - top).max(1.5);
        let widest = directions().map(|to| to.x).fold(0.9, f64::max);
        let radius_x = (radius_y * RING_RATIO).max(RING_RADIUS_X_MIN).min((width / 2.0 - margin) / widest);
        // On a narrow stage, the ring is round instead of tall. That leaves room for callouts.
        let radius_y = radius_y.min(radius_x * if nodes <= 6 { 0.9 } else { 1.0 });
        let middle = height / 2.0 - radius_y * (top + bottom) / 2.0;
        directions()
            .map(|to| Point { x: width / 2.0 + share * radius_x * to.x, y: middle + radius_y * to.y })
            .collect()
    }

    /// Returns a place for the role of each node: below it or on its outer side, whichever fewer links cross. `None` if
    /// one has no room.
    fn role_places(&self) -> Option<Vec<Rectangle>> {
        if self.is_narrow() {
            return None;
        }
        let (width, height) = (ROLE_SIZE.0 * self.text_scale(), ROLE_SIZE.1 * self.text_scale());
        let (reach, mut taken) = (self.node_reach(), self.button_corners());
        let links: Vec<LineSegment> = self
            .centres
            .iter()
            .flat_map(|&from| self.centres.iter().map(move |&to| LineSegment { from, to }))
            .collect();
        let mut place = |seat: &Point| {
            let outward = if seat.x < self.width / 2.0 - 1.0 { -1.0 } else { 1.0 };
            let below = reach + height / 2.0;
            let ways = [
                (0.0, below),
                (0.3 * width, below),
                (0.5 * width, below),
                (reach + width / 2.0, 0.0),
                (-0.15 * width, below),
                (-0.3 * width, below),
            ];
            let areas = ways.map(|(x, y)| Rectangle {
                centre: seat.moved(Point { x: outward * x, y }, 1.0),
                width,
                height,
            });
            let is_free = |area: &Rectangle| {
                area.left() >= 0.0
                    && area.right() <= self.width
                    && area.bottom() <= self.height
                    && self.centres.iter().all(|other| area.distance(*other) >= reach - 1.0)
                    && !taken.iter().any(|other| other.overlaps(area))
            };
            let crossings = |area: &Rectangle| links.iter().filter(|link| area.is_crossed_by(link)).count();
            let area = areas.into_iter().filter(is_free).min_by_key(crossings)?;
            taken.push(area);
            Some(area)
        };
        self.centres.iter().map(&mut place).collect()
    }

    /// Returns places for clients: first in the corners, then along the edges and further inward, where no node is near.
    fn client_places(&self, count: usize) -> Vec<Point> {
        let step = CLIENT_SIZE * self.text_scale() + 2.0;
        let offsets = |room: f64| {
            (0..((room / 2.0 - EDGE) / step) as u32).map(move |at| EDGE + step * (f64::from(at) + 0.5))
        };
        let cells = offsets(self.width).flat_map(|x| offsets(self.height).map(move |y| (x, y)));
        let places = cells.flat_map(|(x, y)| {
            let (right, bottom) = (self.width - x, self.height - y);
            [(x, y), (right, y), (right, bottom), (x, bottom)].map(|(x, y)| Point { x, y })
        });
        let taken = [self.button_corners(), self.roles.clone()].concat();
        let is_free = |centre: &Point| {
            let area = self.client_area(*centre);
            self.centres.iter().all(|node| area.distance(*node) > self.node_reach())
                && !taken.iter().any(|other| other.overlaps(&area))
        };
        places.filter(is_free).take(count).collect()
    }
}

impl Default for Geometry {
    /// Five nodes on a stage of the common size, until the real one is known.
    fn default() -> Geometry {
        Geometry::new(1084.0, 556.0, 5)
    }
}

/// Returns the direction of a node from the ring's centre. The first node is at the top, and the others follow
/// clockwise. A single node stands in the centre, and two stand side by side.
fn direction(node: u32, nodes: u32, spread: f64) -> Point {
    if nodes <= 2 {
        return Point { x: 0.8 * (2.0 * f64::from(node) + 1.0 - f64::from(nodes)), y: 0.0 };
    }
    let angle = TAU * f64::from(node) / f64::from(nodes);
    let (sine, cosine) = (angle - spread * (2.0 * angle).sin()).sin_cos();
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
        for (width, height) in SIZES.into_iter().chain([(700.0, 280.0), (460.0, 180.0), (360.0, 228.0)]) {
            for nodes in 1..=9 {
                let geometry = Geometry::new(width, height, nodes);
                let reach = geometry.node_reach();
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
    fn roles_stand_beside_the_nodes_on_a_laptop_and_inside_them_on_a_phone() {
        for nodes in 1..=7 {
            assert_eq!(Geometry::new(820.0, 438.0, nodes).roles.len(), nodes as usize);
            assert_eq!(Geometry::new(360.0, 228.0, nodes).roles, []);
        }
    }

    #[test]
    fn five_roles_find_room_on_the_usual_laptops_and_projectors() {
        for (width, height) in
            [(864.0, 663.0), (768.0, 460.0), (1152.0, 728.0), (1152.0, 822.0), (922.0, 500.0)]
        {
            assert_eq!(Geometry::new(width, height, 5).roles.len(), 5, "{width} × {height}");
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

    /// Returns every way to divide so many nodes into two or three groups.
    fn partitions(nodes: u32) -> impl Iterator<Item = Arrangement> {
        (0..3_u32.pow(nodes - 1)).filter_map(move |digits| {
            let group = |digit| {
                (0..nodes).filter(|node| digits / 3_u32.pow(*node) % 3 == digit).map(NodeId).collect()
            };
            let mut groups: Vec<Vec<NodeId>> = (0..3).map(group).collect();
            groups.retain(|group| !group.is_empty());
            groups.sort_by_key(Vec::len);
            (groups.len() > 1).then_some(Arrangement::Partition(groups))
        })
    }

    #[test]
    fn every_partition_uses_the_seats_of_the_ring_and_its_messages_end_at_a_border() {
        for (size, nodes) in (2..=7).flat_map(|nodes| [((820.0, 440.0), nodes), ((390.0, 310.0), nodes)]) {
            let ring = Geometry::new(size.0, size.1, nodes);
            for partition in partitions(nodes) {
                let (case, geometry) =
                    (format!("{partition:?} on {size:?}"), Geometry::arranged(size, nodes, 2, partition));
                assert!(
                    geometry.scale == ring.scale
                        && ring.centres.iter().all(|it| geometry.centres.contains(it))
                );
                let is_near_border = |at, by| geometry.borders.iter().any(|piece| piece.distance(at) < by);
                assert!(
                    !geometry.centres.iter().any(|at| is_near_border(*at, NODE_RADIUS * ring.scale)),
                    "{case}"
                );
                for (a, b) in (0..nodes).flat_map(|a| (0..nodes).map(move |b| (a, b))) {
                    let ends = (RouteEnd::Node(a), RouteEnd::Node(b));
                    let lost_at = geometry.on_lane(ends, &geometry.lane(ends.0, ends.1), 0.5);
                    assert!(
                        !geometry.are_apart(a, b) || is_near_border(lost_at, 0.01),
                        "{a} to {b} in {case}"
                    );
                }
            }
        }
    }

    #[test]
    fn servers_swap_seats_only_if_no_line_can_part_the_groups() {
        let moved = |groups: &[&[u32]]| {
            let groups = groups.iter().map(|group| group.iter().copied().map(NodeId).collect()).collect();
            (0..)
                .zip(Arrangement::Partition(groups).seating(5))
                .filter(|(seat, node)| *seat != node.0)
                .count()
        };
        assert_eq!(moved(&[&[0, 4], &[1, 2, 3]]), 0);
        assert_eq!(moved(&[&[0], &[2], &[1, 3, 4]]), 0);
        assert_eq!(moved(&[&[1, 3], &[0, 2, 4]]), 2);
    }

    #[test]
    fn no_link_of_five_servers_runs_behind_a_third() {
        for (width, height) in SIZES.into_iter().chain([(820.0, 440.0), (390.0, 280.0)]) {
            let geometry = Geometry::new(width, height, 5);
            for node in 0..5 {
                let lane = geometry.lane(RouteEnd::Node((node + 4) % 5), RouteEnd::Node((node + 1) % 5));
                assert!(lane.distance(geometry.node(node)) > geometry.node_reach(), "{node} on {width}");
            }
        }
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
                let clients = if width < 530.0 { 5 } else { 13 };
                let geometry =
                    Geometry::arranged((width, height), nodes, clients as usize, Arrangement::Ring);
                let area = |position| geometry.client_area(geometry.client(position));
                for position in 0..clients {
                    let own = area(position);
                    assert!((0..nodes).all(|node| own.distance(geometry.node(node)) > geometry.node_reach()));
                    assert!(
                        own.left() > 0.0 && own.right() < width && own.top() > 0.0 && own.bottom() < height
                    );
                    assert!(
                        (0..position).all(|other| !area(other).overlaps(&own)),
                        "{position} of {nodes} on {width}"
                    );
                }
            }
        }
    }

    #[test]
    fn nodes_stand_on_a_circle_in_equal_steps() {
        for nodes in 3..=9 {
            for node in 0..nodes {
                let angle = TAU * f64::from(node) / f64::from(nodes);
                let Point { x, y } = direction(node, nodes, 0.0);
                assert!(
                    (x - angle.sin()).abs() < 1e-6 && (y + angle.cos()).abs() < 1e-6,
                    "{node} of {nodes}"
                );
            }
        }
    }
}
