//! The rule that says what a mouse, a finger or a pen points at on the stage.
//!
//! Links are thin and buttons are small, so the pointer need not touch them. On a crowded stage, several are then within
//! reach, and [`Targets::at`] chooses one. The highlight, the tooltip and every kind of click follow that choice.

use super::view::LinksView;
use crate::cluster_view::nodes::LaneView;
use crate::graphics::plane::{LineSegment, Point, Rectangle};
use crate::stage_layout::geometry::{ARROW_OFFSET, RouteEnd};

/// How far beside a line or a button the pointer still reaches it, in CSS pixels.
const REACH: f64 = 12.0;
/// The radius of the circle around the tips of a cross, in CSS pixels.
const CROSS_RADIUS: f64 = 10.0;

/// What the pointer points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A link. The direction is the one that a click with Shift cuts or heals.
    Lane { from: u32, to: u32 },
    /// A position in [`Targets::buttons`].
    Button(usize),
    /// A position in [`Targets::messages`].
    Message(usize),
}

/// Everything that the pointer may point at, in the coordinates of the stage.
#[derive(Clone, Copy, Debug, Default)]
pub struct Targets<'a> {
    /// The links, or `None` if a lesson has not introduced cuts yet.
    pub links: Option<&'a LinksView>,
    /// The areas of the small buttons. Each is a circle, or a bar with round ends.
    pub buttons: &'a [Rectangle],
    /// The centres of the messages under the pointer, the topmost first.
    pub messages: &'a [Point],
    /// The areas of the badges and labels, which hide what is under them.
    pub covers: &'a [Rectangle],
}

impl Targets<'_> {
    /// Returns the target at a point. The first of these cases decides:
    ///
    /// 1. On a badge or a label, there is none.
    /// 2. On a cross, it is the link of that cross, even if another line is nearer.
    /// 3. On a message, it is that message.
    /// 4. Elsewhere, it is the nearest line or button within reach.
    pub fn at(&self, point: Point) -> Option<Target> {
        if self.covers.iter().any(|cover| cover.distance(point) <= 0.0) {
            return None;
        }
        self.cross_at(point).or_else(|| self.message_at(point)).or_else(|| self.line_or_button_at(point))
    }

    fn cross_at(&self, point: Point) -> Option<Target> {
        let links = self.links?;
        let mut nearest = Nearest::within(CROSS_RADIUS);
        for lane in visible_lanes(links).filter(|lane| lane.is_broken) {
            // The crosses of both directions look like one, so the side of the line chooses between them.
            let target = if opposite(links, lane).is_some_and(|back| back.is_broken) {
                lane_beside(links, lane, point)
            } else {
                Target::Lane { from: lane.from, to: lane.to }
            };
            nearest.offer(target, cross_centre(links, lane).distance(point));
        }
        nearest.target
    }

    fn message_at(&self, point: Point) -> Option<Target> {
        let mut nearest = Nearest::within(f64::INFINITY);
        for (position, centre) in self.messages.iter().enumerate() {
            nearest.offer(Target::Message(position), centre.distance(point));
        }
        nearest.target
    }

    fn line_or_button_at(&self, point: Point) -> Option<Target> {
        let mut nearest = Nearest::within(REACH);
        for (position, area) in self.buttons.iter().enumerate() {
            nearest.offer(Target::Button(position), distance_from_button(area, point));
        }
        if let Some(links) = self.links {
            for lane in visible_lanes(links) {
                nearest.offer(lane_beside(links, lane, point), distance_from_lane(links, lane, point));
            }
        }
        nearest.target
    }
}

/// The nearest of the targets so far. Of two that are equally near, the first stays.
struct Nearest {
    target: Option<Target>,
    distance: f64,
}

impl Nearest {
    fn within(distance: f64) -> Nearest {
        Nearest { target: None, distance }
    }

    fn offer(&mut self, target: Target, distance: f64) {
        if distance < self.distance {
            *self = Nearest { target: Some(target), distance };
        }
    }
}

fn visible_lanes(links: &LinksView) -> impl Iterator<Item = &LaneView> {
    let shows = |node| links.geometry.shows(RouteEnd::Node(node));
    links.lanes.iter().filter(move |lane| shows(lane.from) && shows(lane.to))
}

fn opposite<'a>(links: &'a LinksView, lane: &LaneView) -> Option<&'a LaneView> {
    links.lanes.iter().find(|back| back.from == lane.to && back.to == lane.from)
}

fn centre_line(links: &LinksView, lane: &LaneView) -> LineSegment {
    links.geometry.lane(RouteEnd::Node(lane.from), RouteEnd::Node(lane.to))
}

/// Moves a point of a link to where this direction is drawn. If only one of the two is cut, each is an arrow on its right.
fn as_drawn(links: &LinksView, lane: &LaneView, point: Point) -> Point {
    let is_arrow = opposite(links, lane).is_some_and(|back| back.cut != lane.cut);
    if is_arrow { point.moved(centre_line(links, lane).normal(), -ARROW_OFFSET) } else { point }
}

/// The room between two arrows still belongs to their link, so a second click heals what the first one has cut.
fn distance_from_lane(links: &LinksView, lane: &LaneView, point: Point) -> f64 {
    let line = centre_line(links, lane);
    let drawn = LineSegment { from: as_drawn(links, lane, line.from), to: as_drawn(links, lane, line.to) };
    drawn.distance(point).min(line.distance(point))
}

fn cross_centre(links: &LinksView, lane: &LaneView) -> Point {
    let ends = (RouteEnd::Node(lane.from), RouteEnd::Node(lane.to));
    as_drawn(links, lane, links.geometry.cut(ends, &centre_line(links, lane)))
}

/// Returns the direction of this lane's link that has the point on its right-hand side.
fn lane_beside(links: &LinksView, lane: &LaneView, point: Point) -> Target {
    let line = centre_line(links, lane);
    let left = line.normal();
    let is_left = left.x * (point.x - line.from.x) + left.y * (point.y - line.from.y) > 0.0;
    if is_left {
        Target::Lane { from: lane.to, to: lane.from }
    } else {
        Target::Lane { from: lane.from, to: lane.to }
    }
}

/// Returns the distance from the edge of a button. It is negative inside, so a button comes before a line under it.
fn distance_from_button(area: &Rectangle, point: Point) -> f64 {
    let radius = area.width.min(area.height) / 2.0;
    area.grown(-radius).distance(point) - radius
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::NodeId;

    use super::*;
    use crate::stage_layout::arrangement::Arrangement;
    use crate::stage_layout::geometry::Geometry;

    /// The stages of a phone, a laptop and a projector.
    const SIZES: [(f64, f64); 3] = [(360.0, 310.0), (820.0, 438.0), (1152.0, 728.0)];

    fn links_on(geometry: Geometry, cuts: &[(u32, u32)]) -> LinksView {
        let mut lanes = Vec::new();
        for from in 0..geometry.nodes {
            for to in (0..geometry.nodes).filter(|to| *to != from) {
                let cut = cuts.contains(&(from, to));
                lanes.push(LaneView { from, to, cut, is_broken: cut, ..LaneView::default() });
            }
        }
        LinksView { geometry, lanes, down: Vec::new() }
    }

    fn five_servers(cuts: &[(u32, u32)]) -> LinksView {
        links_on(Geometry::default(), cuts)
    }

    fn only(links: &LinksView) -> Targets<'_> {
        Targets { links: Some(links), ..Targets::default() }
    }

    fn line_of(links: &LinksView, from: u32, to: u32) -> LineSegment {
        links.geometry.lane(RouteEnd::Node(from), RouteEnd::Node(to))
    }

    fn cross_of(links: &LinksView, from: u32, to: u32) -> Point {
        let lane = links.lanes.iter().find(|lane| lane.from == from && lane.to == to).expect("a lane");
        cross_centre(links, lane)
    }

    /// Returns the point that is so many pixels to the right of this part of a line.
    fn right_of(line: &LineSegment, part: f64, pixels: f64) -> Point {
        line.at(part).moved(line.normal(), -pixels)
    }

    fn square(centre: Point, side: f64) -> Rectangle {
        Rectangle { centre, width: side, height: side }
    }

    /// Whether the target is one of the directions between two nodes.
    fn is_link(target: Option<Target>, a: u32, b: u32) -> bool {
        target == Some(Target::Lane { from: a, to: b }) || target == Some(Target::Lane { from: b, to: a })
    }

    #[test]
    fn beside_a_line_the_target_is_that_link_unless_another_is_nearer() {
        for (width, height) in SIZES {
            for nodes in 2..=7 {
                let links = links_on(Geometry::new(width, height, nodes), &[]);
                for lane in &links.lanes {
                    assert_is_target_along_its_line(&links, lane.from, lane.to);
                }
            }
        }
    }

    fn assert_is_target_along_its_line(links: &LinksView, from: u32, to: u32) {
        let line = line_of(links, from, to);
        for step in 0..=20 {
            for pixels in [0.5, 3.0, 11.0] {
                let point = right_of(&line, f64::from(step) / 20.0, pixels);
                let Some(Target::Lane { from: a, to: b }) = only(links).at(point) else {
                    panic!("nothing is at {point}, beside {from} to {to}");
                };
                let is_other_link =
                    (a, b) != (to, from) && line_of(links, a, b).distance(point) < pixels + 1e-6;
                assert!(
                    (a, b) == (from, to) || is_other_link,
                    "{a} to {b} at {point}, beside {from} to {to}"
                );
            }
        }
    }

    #[test]
    fn just_before_a_crossing_the_target_is_the_link_under_the_pointer() {
        let links = five_servers(&[]);
        let line = line_of(&links, 0, 2);
        let crossing = line.at(line.crossing(&line_of(&links, 4, 1)).expect("a crossing"));
        assert!(is_link(only(&links).at(crossing.moved(line.heading(), -3.0)), 0, 2));
        assert!(is_link(only(&links).at(Point { x: crossing.x - 3.0, ..crossing }), 1, 4));
    }

    #[test]
    fn far_from_every_line_there_is_no_target() {
        let links = five_servers(&[]);
        assert_eq!(only(&links).at(right_of(&line_of(&links, 1, 0), 0.5, 13.0)), None);
    }

    #[test]
    fn a_link_that_is_not_drawn_is_not_a_target() {
        let pair = Geometry::arranged(SIZES[1], 5, Arrangement::Pair(NodeId(0), NodeId(1)));
        let links = links_on(pair, &[]);
        assert!(is_link(only(&links).at(line_of(&links, 0, 1).at(0.5)), 0, 1));
        for lane in links.lanes.iter().filter(|lane| lane.from > 1) {
            let target = only(&links).at(line_of(&links, lane.from, lane.to).at(0.5));
            assert!(!is_link(target, lane.from, lane.to), "{lane:?}");
        }
    }

    #[test]
    fn a_badge_hides_the_line_the_cross_and_the_message_under_it() {
        let links = five_servers(&[(0, 2), (2, 0)]);
        for point in [cross_of(&links, 0, 2), line_of(&links, 2, 3).at(0.5)] {
            let targets = Targets { covers: &[square(point, 20.0)], ..only(&links) };
            assert_eq!(targets.at(point), None);
            assert_eq!(Targets { messages: &[point], ..targets }.at(point), None);
            assert!(only(&links).at(point).is_some());
        }
    }

    #[test]
    fn all_of_a_cross_belongs_to_its_link_whatever_passes_under_it() {
        for (width, height) in SIZES {
            for nodes in 3..=9 {
                for to in 1..nodes {
                    let links = links_on(Geometry::new(width, height, nodes), &[(0, to), (to, 0)]);
                    let centre = cross_of(&links, 0, to);
                    for (x, y) in [(0.0, 0.0), (-6.0, -6.0), (6.0, -6.0), (-6.0, 6.0), (6.0, 6.0)] {
                        let point = centre.moved(Point { x, y }, 1.0);
                        let target = Targets { messages: &[point], ..only(&links) }.at(point);
                        assert!(is_link(target, 0, to), "{target:?} on 0 to {to} of {nodes}, {width} wide");
                    }
                }
            }
        }
    }

    #[test]
    fn each_side_of_a_cross_is_a_direction_only_if_both_are_cut() {
        for (cuts, on_the_left) in [
            (&[(2, 3), (3, 2)][..], Target::Lane { from: 3, to: 2 }),
            (&[(2, 3)][..], Target::Lane { from: 2, to: 3 }),
        ] {
            let links = five_servers(cuts);
            let left = line_of(&links, 2, 3).normal();
            let centre = cross_of(&links, 2, 3);
            assert_eq!(only(&links).at(centre.moved(left, 8.0)), Some(on_the_left));
            assert_eq!(only(&links).at(centre.moved(left, -8.0)), Some(Target::Lane { from: 2, to: 3 }));
        }
    }

    #[test]
    fn an_arrow_is_the_target_where_it_is_drawn() {
        let links = five_servers(&[(2, 0)]);
        let line = line_of(&links, 0, 2);
        let arrow =
            LineSegment { from: right_of(&line, 0.0, ARROW_OFFSET), to: right_of(&line, 1.0, ARROW_OFFSET) };
        let crossing = arrow.at(arrow.crossing(&line_of(&links, 4, 1)).expect("a crossing"));
        let point = crossing.moved(arrow.heading(), -3.0);
        assert_eq!(only(&links).at(point), Some(Target::Lane { from: 0, to: 2 }));
    }

    #[test]
    fn a_direction_stays_the_target_after_it_was_cut() {
        let whole = five_servers(&[]);
        for (from, to) in [(4, 1), (1, 3), (0, 2)] {
            let cut = five_servers(&[(from, to)]);
            let line = line_of(&whole, from, to);
            let lane = Some(Target::Lane { from, to });
            for percent in 0..100 {
                let point = right_of(&line, f64::from(percent) / 100.0, 1.0);
                if only(&whole).at(point) == lane {
                    assert_eq!(only(&cut).at(point), lane, "at {percent} %");
                }
            }
        }
    }

    #[test]
    fn between_a_button_and_a_line_the_nearer_one_is_the_target() {
        let links = five_servers(&[]);
        let line = line_of(&links, 1, 0);
        // The edge of the button is 8 pixels from the line.
        let targets = Targets { buttons: &[square(right_of(&line, 0.5, 20.0), 24.0)], ..only(&links) };
        assert_eq!(targets.at(right_of(&line, 0.5, 3.0)), Some(Target::Lane { from: 1, to: 0 }));
        assert_eq!(targets.at(right_of(&line, 0.5, 5.0)), Some(Target::Button(0)));
        assert_eq!(targets.at(right_of(&line, 0.5, 43.0)), Some(Target::Button(0)));
        assert_eq!(targets.at(right_of(&line, 0.5, 45.0)), None);
    }

    #[test]
    fn the_nearest_message_comes_before_its_link_and_the_topmost_before_its_copy() {
        let links = five_servers(&[]);
        let line = line_of(&links, 2, 3);
        let messages = [line.at(0.47), line.at(0.51), line.at(0.51)];
        assert_eq!(
            Targets { messages: &messages, ..only(&links) }.at(line.at(0.5)),
            Some(Target::Message(1))
        );
    }
}
