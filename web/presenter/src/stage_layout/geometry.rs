//! The positions and sizes on the stage, in CSS pixels. The seats of the ring and the size of a node depend only on the
//! size of the stage and the number of nodes.
//!
//! Each mark, such as a badge or a crown, has a fixed place here, so that marks do not overlap.

mod borders;
mod corners;
mod crosses;
mod lanes;
mod ring;
mod sites;
#[cfg(test)]
mod wall_tests;

use mini_raft_protocol::NodeId;

pub use self::corners::{CLIENT_SIZE, Corners, VisitorSeat};
use self::crosses::Cross;
pub(crate) use self::lanes::{ARROW_OFFSET, HALFWAY, along, heading_at, length};
pub use self::sites::{DISTANCE_SIZE, SITE_NAME_SIZE, SiteArea};
use super::arrangement::Arrangement;
use crate::graphics::plane::{LineSegment, Point, Rectangle};

/// The radius of a node with its timer, in the units in which a node is drawn; see [`Geometry::scale`].
pub const NODE_RADIUS: f64 = 54.0;
/// How far a crown reaches above the centre, with its stroke.
const CROWN_REACH: f64 = 69.0;
/// How far its middle is above the centre, and its height with its tip.
const CROWN_MIDDLE: f64 = 59.5;
const CROWN_HEIGHT: f64 = 17.0;
const CROWN_WIDTH: f64 = 34.0;
/// Other things keep this many pixels away from a node's timer.
const NODE_CLEARANCE: f64 = 3.0;
/// The scale at which the words in a node can be read. A node is smaller only if the stage has no room.
const SCALE_READABLE: f64 = 0.8;
/// On a lower stage, as on a phone, the nodes shrink, so that their links keep room for messages.
const LOW_STAGE: f64 = 304.0;
/// A stage counts as narrow below this width.
const NARROW_STAGE: f64 = 560.0;
/// The least width and height of the stage.
const STAGE_SIZE_MIN: f64 = 160.0;
/// The width and the height of the stage in a common window.
const COMMON_STAGE: (f64, f64) = (1084.0, 556.0);
/// The number of nodes in most runs. More than these crowd the ring.
const USUAL_NODES: u32 = 5;
/// The size of the words in a node can grow to this, in units of the drawing, while the node shrinks.
const NODE_FONT_MAX: f64 = 26.0;
/// How far below the centre of a node its badge begins, in units of the drawing.
const BADGE_TOP: f64 = 36.0;
/// The height of a badge with two rows, before [`Geometry::text_scale`].
pub const BADGE_HEIGHT: f64 = 30.0;
/// The width of a badge in units of the drawing, and its least width in pixels.
const BADGE_WIDTH: f64 = 124.0;
const BADGE_WIDTH_MIN: f64 = 68.0;
const BADGE_CORNER_RADIUS: f64 = 7.0;
/// The radius of a power button in units of the drawing, and its least radius in pixels.
const BUTTON_RADIUS: f64 = 13.5;
const BUTTON_RADIUS_MIN: f64 = 12.0;
/// How far beside the centre of its node a power button begins, in units of the drawing: when it is at the node's top,
/// and when it is just above the badge.
const HIGH_BUTTON_OFFSET: f64 = 28.0;
const LOW_BUTTON_OFFSET: f64 = 44.0;
/// How far a high button is above the centre of its node in units of the drawing, and how far at least in pixels.
const HIGH_BUTTON_RISE: f64 = 40.0;
const HIGH_BUTTON_RISE_MIN: f64 = 27.0;
/// The pixels between a low button and the badge.
const LOW_BUTTON_GAP: f64 = 1.0;
/// A node this near to the middle of the stage is neither on its left nor on its right.
const MIDDLE_TOLERANCE: f64 = 1.0;
/// The smallest font that can be read, in pixels, with a margin for rounding.
const FONT_MIN: f64 = 11.2;
/// The size of small words, before a node's scale or [`Geometry::text_scale`].
pub const TEXT_SIZE: f64 = 12.5;
/// The height of a stage on which [`Geometry::text_scale`] is 1.
const TEXT_STAGE_HEIGHT: f64 = 430.0;
/// For the size of words, the height of a stage counts only up to this share of its width.
const TEXT_HEIGHT_PER_WIDTH: f64 = 0.9;
const TEXT_SCALE_MAX: f64 = 2.0;
/// The distance of words from the edge of the stage.
const EDGE: f64 = 7.0;
/// What [`Geometry::pushed_in`] leaves free along each edge, on a wide stage and on a narrow one.
const INSET: f64 = EDGE / 2.0;
const NARROW_INSET: f64 = 0.5;
/// What it leaves free on the left and the right together, in addition. The width of words is only an estimate.
const SIDE_MARGINS: f64 = 3.0 * EDGE;
const NARROW_SIDE_MARGINS: f64 = EDGE;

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
    /// The lines between the groups of a partition, in short pieces. Empty if a line would cross a link within a
    /// group.
    pub borders: Vec<LineSegment>,
    /// The area of each group of a partition but the largest, as a polygon.
    pub outlines: Vec<Vec<Point>>,
    /// The areas of the sites, if the run has any.
    pub sites: Vec<SiteArea>,
    /// The clients that stand in the upper corners.
    pub corners: Corners,
    corner_width: f64,
    centres: Vec<Point>,
    crosses: Vec<Cross>,
    /// The lanes that are cut while the opposite direction is not, each as its sender and its receiver.
    one_way_cuts: Vec<(NodeId, NodeId)>,
}

impl Geometry {
    /// Creates a ring of `nodes` that fills a stage of this size.
    pub fn new(width: f64, height: f64, nodes: u32) -> Geometry {
        Geometry::arranged((width, height), nodes, Arrangement::Ring)
    }

    /// Places the nodes on a stage of this size. They are as large as their number allows.
    pub fn arranged(size: (f64, f64), nodes: u32, arrangement: Arrangement) -> Geometry {
        let width = size.0.max(STAGE_SIZE_MIN);
        let height = size.1.max(STAGE_SIZE_MIN);
        let mut geometry = Geometry {
            width,
            height,
            nodes,
            scale: ring::preferred_scale(width, height, nodes),
            arrangement,
            borders: Vec::new(),
            outlines: Vec::new(),
            sites: Vec::new(),
            corners: Corners::default(),
            corner_width: 0.0,
            centres: Vec::new(),
            crosses: Vec::new(),
            one_way_cuts: Vec::new(),
        };
        geometry.fit_ring();
        // So far, the centres are in the order of the seats. Put them in the order of the nodes.
        let seating = geometry.arrangement.seating(nodes);
        for (node, seat) in seating.iter().zip(geometry.centres.clone()) {
            geometry.centres[node.0 as usize] = seat;
        }
        geometry.corner_width = geometry.free_corner_width();
        geometry.draw_borders();
        geometry.place_crosses();
        geometry
    }

    /// Returns a frame of the animation from `start` to this geometry. `part` goes from 0 to 1.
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
        let margins = if self.is_narrow() { NARROW_SIDE_MARGINS } else { SIDE_MARGINS };
        let inset = if self.is_narrow() { NARROW_INSET } else { INSET };
        let allowed_centres =
            Rectangle { centre, width: self.width - area.width - margins, height: self.height - area.height };
        Rectangle { centre: allowed_centres.grown(-inset).nearest(area.centre), ..area }
    }

    /// The scale of clients and badges. They shrink less than nodes, so that they can be read.
    pub fn text_scale(&self) -> f64 {
        let height = self.height.min(TEXT_HEIGHT_PER_WIDTH * self.width);
        (height / TEXT_STAGE_HEIGHT).clamp(FONT_MIN / TEXT_SIZE, TEXT_SCALE_MAX)
    }

    /// The size of the small words in a node, in the units of its drawing. They shrink only when they fill the node.
    pub fn node_font(&self) -> f64 {
        self.legible_font().clamp(TEXT_SIZE, NODE_FONT_MAX)
    }

    /// The smallest font that can be read, in the same units.
    pub(crate) fn legible_font(&self) -> f64 {
        FONT_MIN / self.scale
    }

    pub fn node(&self, node: u32) -> Point {
        self.centres.get(node as usize).copied().unwrap_or_default()
    }

    /// Whether a node has room for its role beside its term.
    pub fn has_large_nodes(&self) -> bool {
        self.scale > SCALE_READABLE
    }

    /// The area of a node's power button. At the lower nodes, it is outside the ring, where no message passes.
    pub fn power_button(&self, node: u32) -> Rectangle {
        let seat = self.node(node);
        let radius = (BUTTON_RADIUS * self.scale).max(BUTTON_RADIUS_MIN);
        let is_low = seat.y > self.height / 2.0;
        let is_left = seat.x < self.width / 2.0 - MIDDLE_TOLERANCE;
        let mut offset = if is_low {
            Point {
                x: LOW_BUTTON_OFFSET * self.scale + radius,
                y: BADGE_TOP * self.scale - radius - LOW_BUTTON_GAP,
            }
        } else {
            let rise = (HIGH_BUTTON_RISE * self.scale).max(HIGH_BUTTON_RISE_MIN);
            Point { x: HIGH_BUTTON_OFFSET * self.scale + radius, y: -rise }
        };
        // At the top, it would hide the end of the timer. Only a crowded ring has no other place.
        if is_left && (is_low || self.nodes > USUAL_NODES) {
            offset.x = -offset.x;
        }
        Rectangle::around(seat.moved(offset, 1.0), radius)
    }

    /// The area on a node's lower edge that is kept free for its badge.
    pub fn badge(&self, node: u32) -> Rectangle {
        let width = (BADGE_WIDTH * self.scale).max(BADGE_WIDTH_MIN);
        let height = BADGE_HEIGHT * self.text_scale();
        let seat = self.node(node);
        Rectangle {
            centre: Point { y: seat.y + BADGE_TOP * self.scale + height / 2.0, ..seat },
            width,
            height,
        }
    }

    /// Returns the largest badge that a node can have, as a rectangle and the round margin around it.
    fn rounded_badge(&self, node: u32) -> (Rectangle, f64) {
        (self.badge(node).grown(-BADGE_CORNER_RADIUS), BADGE_CORNER_RADIUS)
    }

    fn distance_from_badge(&self, node: u32, to: Point) -> f64 {
        let (inner, margin) = self.rounded_badge(node);
        inner.distance(to) - margin
    }

    /// The area of the crown that a node wears as a leader.
    pub(crate) fn crown(&self, node: u32) -> Rectangle {
        let seat = self.node(node);
        let centre = Point { y: seat.y - CROWN_MIDDLE * self.scale, ..seat };
        Rectangle { centre, width: CROWN_WIDTH * self.scale, height: CROWN_HEIGHT * self.scale }
    }

    /// Whether an area touches a node, its crown, its power button or its badge.
    fn touches(&self, node: u32, area: &Rectangle) -> bool {
        let seat = self.node(node);
        let button = self.power_button(node);
        let crown = Rectangle {
            centre: seat,
            width: CROWN_WIDTH * self.scale,
            height: 2.0 * CROWN_REACH * self.scale,
        };
        area.distance(seat) < self.node_radius() + NODE_CLEARANCE
            || area.distance(button.centre) < button.width / 2.0
            || area.overlaps(&crown)
            || area.overlaps(&self.badge(node))
    }

    /// Whether the ring leaves little room beside it, as on a phone.
    pub fn is_narrow(&self) -> bool {
        self.width < NARROW_STAGE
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
}

impl Default for Geometry {
    /// Five nodes on a stage of the common size, until the real one is known.
    fn default() -> Geometry {
        Geometry::new(COMMON_STAGE.0, COMMON_STAGE.1, USUAL_NODES)
    }
}

#[cfg(test)]
mod tests {
    use std::f64::consts::TAU;

    use mini_raft_course::sites::Site;

    use super::ring::direction;
    use super::*;
    use crate::graphics::plane::line;

    const SIZES: [(f64, f64); 5] =
        [(1084.0, 556.0), (390.0, 420.0), (360.0, 360.0), (1900.0, 900.0), (700.0, 900.0)];

    /// The radius of the space that a node needs with its power button and its halo. A narrow stage cannot spare the halo.
    fn node_reach(geometry: &Geometry) -> f64 {
        geometry.scale * if geometry.is_narrow() { 57.0 } else { 63.0 }
    }

    /// Every node, with its ring and badge, is on the stage and touches no other, for every size of cluster.
    #[test]
    fn nodes_fit_and_stand_apart() {
        for (width, height) in SIZES.into_iter().chain([(700.0, 280.0), (460.0, 180.0), (360.0, 228.0)]) {
            for nodes in 1..=9 {
                let geometry = Geometry::new(width, height, nodes);
                let reach = node_reach(&geometry);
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
    fn every_partition_uses_the_seats_of_the_ring_and_no_border_touches_a_node() {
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
        assert_eq!(moved(&[&[0], &[1], &[2, 3, 4]]), 0);
        assert_eq!(moved(&[&[0], &[2], &[1, 3, 4]]), 2);
        assert_eq!(moved(&[&[1, 3], &[0, 2, 4]]), 2);
    }

    #[test]
    fn no_link_of_five_servers_runs_behind_a_third() {
        for (width, height) in SIZES.into_iter().chain([(820.0, 440.0), (390.0, 280.0)]) {
            let geometry = Geometry::new(width, height, 5);
            for node in 0..5 {
                let lane = geometry.lane(RouteEnd::Node((node + 4) % 5), RouteEnd::Node((node + 1) % 5));
                assert!(lane.distance(geometry.node(node)) > node_reach(&geometry), "{node} on {width}");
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
                assert!(at(20).distance(it.node(node)) < it.node_radius() + 2.0 * it.crown(node).width);
                let crown = it.crown(node);
                assert!(
                    (1..=20).all(|step| crown.distance(at(step)) > 0.0),
                    "{ends:?} of {} on {}",
                    it.nodes,
                    it.width
                );
            }
        }
    }

    #[test]
    fn the_messages_of_a_client_pass_through_no_other_client() {
        for (width, height) in [(360.0, 228.0), (390.0, 239.0), (390.0, 312.0), (820.0, 438.0)] {
            let mut geometry = Geometry::new(width, height, 5);
            geometry.corners = Corners::of_first_two();
            for (client, node) in (0..2).flat_map(|client| (0..5).map(move |node| (client, node))) {
                let way = geometry.client_way(RouteEnd::Client(client), RouteEnd::Node(node));
                let other = geometry.client_area(1 - client);
                let mut points =
                    way.iter().flat_map(|piece| (0..=20).map(|step| piece.at(f64::from(step) / 20.0)));
                assert!(
                    points.all(|point| other.distance(point) > 0.0),
                    "{client} to {node} on {width}: {way:?}"
                );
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
