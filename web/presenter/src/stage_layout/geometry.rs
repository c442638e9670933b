//! The positions and sizes on the stage, in CSS pixels. The seats of the ring and the size of a node depend only on the
//! size of the stage and the number of nodes.

mod borders;
mod corners;
mod sites;

use std::f64::consts::TAU;

use mini_raft_core::raft::NodeId;

pub use self::corners::{CLIENT_SIZE, Corners};
pub use self::sites::{SITE_NAME_SIZE, SiteArea};
use super::arrangement::Arrangement;
use crate::graphics::plane::{LineSegment, Point, Rectangle};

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
/// The scale below which the words in a node get too small. No node shrinks further for the sake of a badge.
const SCALE_LEGIBLE: f64 = FONT_MIN / NODE_FONT_MAX;
/// How far below the centre of a node its badge begins, in units of the drawing.
const BADGE_TOP: f64 = 39.0;
/// The height of a badge with two rows, before [`Geometry::text_scale`].
pub const BADGE_HEIGHT: f64 = 30.0;
/// Minimum distance between the centres of two nodes, in units of the drawing. The rest is room for their link.
const NODES_APART: f64 = 2.55 * NODE_RADIUS;
/// Nodes shrink no further, even if they then touch.
const SCALE_MIN: f64 = 0.1;
/// The smallest font that can be read, in pixels, with a margin for rounding.
const FONT_MIN: f64 = 11.2;
/// The size of small words, before a node's scale or [`Geometry::text_scale`].
pub const TEXT_SIZE: f64 = 12.5;
/// The distance of words from the edge of the stage.
const EDGE: f64 = 7.0;
/// The usual ratio between the width and the height of the ring.
const RING_RATIO: f64 = 1.44;
/// On a low stage, the ring is flatter: it keeps this horizontal radius, so that labels fit on its links.
const RING_RADIUS_X_MIN: f64 = 250.0;
/// Equal angles crowd the nodes at both ends of a flat ring. They move away from there by up to this angle, in radians.
const FLAT_RING_SPREAD: f64 = 0.15;
/// The lower two of five nodes have this share of their distance, which leaves room for the badges above them.
const PENTAGON_BASE: f64 = 0.85;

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
    /// The area of each group of a partition but the largest, as a polygon.
    pub outlines: Vec<Vec<Point>>,
    /// The areas of the sites, if the run has any.
    pub sites: Vec<SiteArea>,
    /// The clients that stand in the upper corners.
    pub corners: Corners,
    corner_width: f64,
    centres: Vec<Point>,
}

impl Geometry {
    /// Creates a ring of `nodes` that fills a stage of this size.
    pub fn new(width: f64, height: f64, nodes: u32) -> Geometry {
        Geometry::arranged((width, height), nodes, Arrangement::Ring)
    }

    /// Places so many nodes on a stage of this size. The nodes are as large as their number allows.
    pub fn arranged(size: (f64, f64), nodes: u32, arrangement: Arrangement) -> Geometry {
        let (width, height) = (size.0.max(160.0), size.1.max(160.0));
        let share = if nodes <= 3 { 0.14 } else { 0.12 };
        let least = SCALE_READABLE * (height / LOW_STAGE).min(1.0);
        let scale = (share * height.min(0.88 * width) / NODE_RADIUS).max(least);
        let (borders, outlines, sites, corners, corner_width, centres) = Default::default();
        let mut geometry = Geometry {
            width,
            height,
            nodes,
            scale,
            arrangement,
            borders,
            outlines,
            sites,
            corners,
            corner_width,
            centres,
        };
        while !geometry.place_seats() && geometry.scale > SCALE_MIN {
            geometry.scale *= 0.98;
        }
        let seating = geometry.arrangement.seating(nodes);
        for (node, seat) in seating.iter().zip(geometry.centres.clone()) {
            geometry.centres[node.0 as usize] = seat;
        }
        geometry.corner_width = geometry.free_corner_width();
        geometry.draw_borders(&seating);
        geometry
    }

    /// Returns this geometry while its nodes have come only this part of the way from another.
    pub fn coming_from(&self, start: &Geometry, part: f64) -> Geometry {
        let centres = (0..self.nodes).map(|node| start.node(node).towards(self.node(node), part)).collect();
        Geometry { centres, borders: Vec::new(), outlines: Vec::new(), sites: Vec::new(), ..self.clone() }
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

    /// The scale of clients and badges. They shrink less than nodes, so that they can be read.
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

    /// Whether a node has room for its role beside its term.
    pub fn has_large_nodes(&self) -> bool {
        self.scale > SCALE_READABLE
    }

    /// The area of a node's power button. Where a link or a badge would be near, it is outside the ring.
    pub fn power_button(&self, node: u32) -> Rectangle {
        let (seat, radius) = (self.node(node), (13.5 * self.scale).max(12.0));
        let is_low = seat.y > self.height / 2.0;
        let is_crowded = self.nodes > 5 || (is_low && !self.has_large_nodes());
        let (x, y) = match is_crowded && is_low {
            true => (44.0 * self.scale + radius, BADGE_TOP * self.scale - radius - 1.0),
            false => (28.0 * self.scale + radius, (-40.0 * self.scale).min(-27.0)),
        };
        let x = if is_crowded && seat.x < self.width / 2.0 - 1.0 { -x } else { x };
        Rectangle { centre: seat.moved(Point { x, y }, 1.0), ..Rectangle::default() }.grown(radius)
    }

    /// The area on a node's lower edge that is kept free for its badge.
    pub fn badge(&self, node: u32) -> Rectangle {
        let (width, height) = ((124.0 * self.scale).max(68.0), BADGE_HEIGHT * self.text_scale());
        let seat = self.node(node);
        Rectangle {
            centre: Point { y: seat.y + BADGE_TOP * self.scale + height / 2.0, ..seat },
            width,
            height,
        }
    }

    /// Returns the distance from the largest badge that a node can have, whose corners are round.
    fn distance_from_badge(&self, node: u32, to: Point) -> f64 {
        self.badge(node).grown(-7.0).distance(to) - 7.0
    }

    /// Whether an area touches a node, its crown, its power button or its badge.
    fn touches(&self, node: u32, area: &Rectangle) -> bool {
        let (seat, button) = (self.node(node), self.power_button(node));
        let crown =
            Rectangle { centre: seat, width: 34.0 * self.scale, height: 2.0 * CROWN_REACH * self.scale };
        area.distance(seat) < NODE_RADIUS * self.scale + 3.0
            || area.distance(button.centre) < button.width / 2.0
            || area.overlaps(&crown)
            || area.overlaps(&self.badge(node))
    }

    /// Whether the ring leaves little room beside it, as on a phone.
    pub fn is_narrow(&self) -> bool {
        self.width < 560.0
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

    /// Returns the way of messages from one end to another. Of a way that bends, this is the longest piece.
    pub fn lane(&self, from: RouteEnd, to: RouteEnd) -> LineSegment {
        let (RouteEnd::Node(one), RouteEnd::Node(other)) = (from, to) else {
            let pieces = self.client_way(from, to).into_iter();
            return pieces.max_by(|a, b| a.length().total_cmp(&b.length())).unwrap_or_default();
        };
        let (start, end) = (self.node(one), self.node(other));
        let part = (self.node_radius() / start.distance(end).max(1.0)).min(0.45);
        LineSegment { from: start.towards(end, part), to: end.towards(start, part) }
    }

    /// Returns where a cut ends this lane: at the first border of a partition, or else halfway, but at no badge or button.
    pub fn cut(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment) -> Point {
        let (RouteEnd::Node(one), RouteEnd::Node(other)) = ends else { return self.on_lane(ends, lane, 0.5) };
        let borders = if self.are_apart(one, other) { &self.borders[..] } else { &[] };
        let is_free = |part: &f64| {
            [one, other].iter().all(|end| {
                self.distance_from_badge(*end, lane.at(*part)) > 1.0
                    && self.power_button(*end).distance(lane.at(*part)) > 6.0
            })
        };
        let at_border = borders.iter().filter_map(|piece| lane.crossing(piece)).reduce(f64::min);
        lane.at(at_border.or_else(|| [0.5, 0.6, 0.4, 0.7, 0.3].into_iter().find(is_free)).unwrap_or(0.5))
    }

    /// Returns the position of a message at this part of its flight. A cut link loses it at half-time, so the first half
    /// ends at the [cut](Geometry::cut).
    pub fn on_lane(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment, part: f64) -> Point {
        if !matches!(ends, (RouteEnd::Node(_), RouteEnd::Node(_))) {
            return corners::along(&self.client_way(ends.0, ends.1), part);
        }
        let cut = self.cut(ends, lane);
        if part <= 0.5 { lane.from.towards(cut, 2.0 * part) } else { cut.towards(lane.to, 2.0 * part - 1.0) }
    }

    /// The radius of the space that a node needs with its power button and its halo.
    pub fn node_reach(&self) -> f64 {
        self.scale * if self.is_narrow() { NARROW_NODE_REACH } else { NODE_REACH }
    }

    /// The distance from the centre of a node to the ends of its lanes.
    pub fn node_radius(&self) -> f64 {
        NODE_RADIUS * self.scale
    }

    fn area(&self) -> Rectangle {
        Rectangle {
            centre: Point { x: self.width / 2.0, y: self.height / 2.0 },
            width: self.width,
            height: self.height,
        }
    }

    /// Places the seats at the present scale. Returns whether the nodes have enough room.
    fn place_seats(&mut self) -> bool {
        // The ring gets narrower until it leaves room for the clients and the power buttons.
        for step in 0..=12 {
            self.centres = self.ring(1.0 - 0.025 * f64::from(step));
            if self.are_corners_free(0.0)
                && (0..self.nodes).all(|node| self.power_button(node).right() <= self.width)
            {
                break;
            }
        }
        let are_apart = |a, b| {
            self.node(a).distance(self.node(b)) >= NODES_APART * self.scale
                && (0.98 * self.scale < SCALE_LEGIBLE || !self.touches(a, &self.badge(b)))
        };
        (0..self.nodes).all(|a| (0..self.nodes).all(|b| a == b || are_apart(a, b)))
    }

    /// Returns the seats of a ring that has this share of its usual width.
    fn ring(&self, share: f64) -> Vec<Point> {
        let Geometry { width, nodes, .. } = *self;
        let margin = (CROWN_REACH * self.scale + 2.0).max(39.0);
        // A badge reaches further down than a crown reaches up.
        let height = self.height + margin - (BADGE_TOP * self.scale + BADGE_HEIGHT * self.text_scale() + 2.0);
        // A pentagon extends further up than down from its centre, so the middle of its height is put in the middle of
        // the stage.
        let spread =
            if nodes > 5 { FLAT_RING_SPREAD * (2.0 * (width / height - 1.0)).clamp(0.0, 1.0) } else { 0.0 };
        let directions = || (0..nodes).map(|node| direction(node, nodes, spread));
        let (top, bottom) =
            directions().fold((0.0f64, 0.0f64), |(low, high), to| (low.min(to.y), high.max(to.y)));
        let radius_y = (height - 2.0 * margin) / (bottom - top).max(1.5);
        let widest = directions().map(|to| to.x).fold(0.9, f64::max);
        let radius_x = (radius_y * RING_RATIO).max(RING_RADIUS_X_MIN).min((width / 2.0 - margin) / widest);
        // On a narrow stage, the ring is round instead of tall. That leaves room for clients.
        let radius_y = radius_y.min(radius_x * if nodes <= 6 { 0.9 } else { 1.0 });
        let middle = height / 2.0 - radius_y * (top + bottom) / 2.0;
        directions()
            .map(|to| Point { x: width / 2.0 + share * radius_x * to.x, y: middle + radius_y * to.y })
            .collect()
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
    Point { x: if nodes == 5 && cosine < 0.0 { PENTAGON_BASE * sine } else { sine }, y: -cosine }
}

#[cfg(test)]
mod tests {
    use mini_raft_course::sites::Site;

    use super::*;
    use crate::graphics::plane::line;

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

    /// The stages of phones, a laptop and projectors. A phone gives more than seven servers a higher one.
    fn usual_stages() -> impl Iterator<Item = Geometry> {
        let sizes = [
            (360.0, 228.0_f64),
            (390.0, 239.0),
            (390.0, 312.0),
            (820.0, 438.0),
            (768.0, 460.0),
            (1152.0, 728.0),
        ];
        sizes.into_iter().flat_map(|(width, height)| {
            (1..=9).map(move |nodes| {
                Geometry::new(width, if nodes > 7 { height.max(310.0) } else { height }, nodes)
            })
        })
    }

    #[test]
    fn no_badge_or_client_touches_a_node_and_no_cross_a_power_button() {
        let mut faults = Vec::new();
        for mut it in usual_stages() {
            it.corners = Corners::of_first_two();
            let case = format!("{} on {} × {}", it.nodes, it.width, it.height);
            for a in 0..it.nodes {
                let others = || (0..it.nodes).filter(|b| *b != a);
                let areas = others().map(|b| it.badge(b)).chain((0..3).map(|client| it.client_area(client)));
                faults.extend(
                    areas.filter(|area| it.touches(a, area)).map(|area| format!("{a} of {case}: {area:?}")),
                );
                for ends in others().map(|b| (RouteEnd::Node(a), RouteEnd::Node(b))) {
                    let cross = it.cut(ends, &it.lane(ends.0, ends.1));
                    // A finger hits a button up to 4 pixels from its edge.
                    let is_near = |node| {
                        it.power_button(node).centre.distance(cross) < it.power_button(node).width / 2.0 + 4.0
                    };
                    faults.extend((0..it.nodes).any(is_near).then(|| format!("{ends:?} of {case}")));
                }
            }
        }
        assert!(faults.is_empty(), "{faults:#?}");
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
            let is_repeat = groups.len() == 3 && groups[1] > groups[2];
            groups.sort_by_key(Vec::len);
            (groups.len() > 1 && !is_repeat).then_some(Arrangement::Partition(groups))
        })
    }

    #[test]
    fn every_partition_uses_the_seats_of_the_ring_and_its_messages_end_at_a_border() {
        for (size, nodes) in (2..=7).flat_map(|nodes| [((820.0, 440.0), nodes), ((390.0, 310.0), nodes)]) {
            let ring = Geometry::new(size.0, size.1, nodes);
            for partition in partitions(nodes) {
                let (case, geometry) =
                    (format!("{partition:?} on {size:?}"), Geometry::arranged(size, nodes, partition));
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

    fn sites(groups: &[&[u32]]) -> Vec<Site> {
        let site = |group: &&[u32]| Site {
            name: String::new(),
            servers: group.iter().copied().map(NodeId).collect(),
        };
        groups.iter().map(site).collect()
    }

    /// Whether a ray from a point to the left of the stage crosses a polygon an odd number of times.
    fn encloses(outline: &[Point], at: Point) -> bool {
        let ray = LineSegment { from: at, to: Point { x: -10.0, y: at.y + 0.37 } };
        outline.windows(2).filter_map(|it| ray.crossing(&LineSegment { from: it[0], to: it[1] })).count() % 2
            == 1
    }

    /// Fails unless the areas of each site enclose its servers and its names, and no other server.
    fn assert_encloses(geometry: &Geometry, sites: &[Site], case: &str) {
        for (position, site) in sites.iter().enumerate() {
            let areas = || geometry.sites.iter().filter(|area| area.site == position);
            let is_inside = |at| areas().any(|area| encloses(&area.outline, at));
            let inside = (0..geometry.nodes).filter(|node| is_inside(geometry.node(*node)));
            assert_eq!(Vec::from_iter(inside.map(NodeId)), site.servers, "{case}");
            assert!(areas().flat_map(|area| &area.name_places).all(|it| is_inside(it.centre)), "{case}");
            assert!(areas().any(|area| !area.name_places.is_empty()), "no name for {site:?} in {case}");
        }
    }

    #[test]
    fn each_site_has_its_servers_and_room_for_its_name() {
        let placements: [&[&[u32]]; 6] = [
            &[&[0], &[1]],
            &[&[0], &[1], &[2]],
            &[&[0, 1], &[2, 3]],
            &[&[0, 1, 2], &[3, 4]],
            &[&[0, 1, 4], &[2, 3]],
            &[&[0], &[1, 2], &[3, 4]],
        ];
        for placement in placements {
            for mut it in usual_stages().filter(|it| it.nodes as usize == placement.concat().len()) {
                it.draw_sites(&sites(placement));
                assert_encloses(&it, &sites(placement), &format!("{placement:?} on {}", it.width));
            }
        }
    }

    #[test]
    fn sites_follow_their_servers_to_the_seats_of_a_partition() {
        let sites = sites(&[&[0], &[1, 2], &[3, 4]]);
        for (partition, size) in partitions(5).zip([(820.0, 440.0), (360.0, 228.0)].into_iter().cycle()) {
            let case = format!("{partition:?} on {size:?}");
            let mut geometry = Geometry::arranged(size, 5, partition);
            geometry.draw_sites(&sites);
            assert_encloses(&geometry, &sites, &case);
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

    #[test]
    fn the_messages_of_a_client_pass_through_no_node() {
        for mut it in usual_stages() {
            it.corners = Corners::of_first_two();
            for (client, node) in (0..3).flat_map(|client| (0..it.nodes).map(move |node| (client, node))) {
                let ends = (RouteEnd::Client(client), RouteEnd::Node(node));
                let at = |step| it.on_lane(ends, &it.lane(ends.0, ends.1), f64::from(step) / 20.0);
                let is_outside =
                    |at| it.centres.iter().all(|seat| seat.distance(at) > it.node_radius() - 0.1);
                assert!((0..=20).map(at).all(is_outside), "{ends:?} of {} on {}", it.nodes, it.width);
                assert!(at(20).distance(it.node(node)) < it.node_radius() + 0.1);
            }
        }
    }

    #[test]
    fn nodes_stand_on_a_circle_in_equal_steps() {
        for nodes in [3, 4, 6, 7, 8, 9] {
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
