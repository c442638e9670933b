//! The crosses on broken links. A cross must be in sight, and on its own link alone.
//!
//! Every link has a place for its cross, whether it is cut or not, so a cross stays where it is when another link is
//! cut.

use mini_raft_protocol::NodeId;

use super::lanes::{ARROW_OFFSET, HALFWAY};
use super::{Geometry, RouteEnd};
use crate::graphics::plane::{LineSegment, Point, Rectangle};

/// How far a cross of full size reaches from its centre, with a gap around it, in pixels.
const REACH: f64 = 11.0;
/// A cross that has less room shrinks, but to no less than this share of its size.
const SCALE_MIN: f64 = 0.6;
/// The distance between the places that are tried, in pixels.
const STEP: f64 = 1.5;
/// A cross moves one pixel from its usual place only if it gains this much room.
const GAIN_PER_PIXEL: f64 = 0.015;

/// The cross of one link.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Cross {
    /// The ends of the link, the lower number first.
    link: (u32, u32),
    /// Its place, as a part of the lane in that direction.
    part: f64,
    scale: f64,
}

/// What a cross keeps away from.
#[derive(Default)]
struct Obstacles {
    /// Rectangles, each with a round margin of this width. A circle is a margin around an empty rectangle.
    shapes: Vec<(Rectangle, f64)>,
    /// The lines that are drawn for each link.
    lines: Vec<((u32, u32), LineSegment)>,
}

impl Geometry {
    /// Returns the place of a lane's cross. Both directions of a link have the same one.
    pub fn cut(&self, ends: (RouteEnd, RouteEnd), lane: &LineSegment) -> Point {
        let (RouteEnd::Node(from), RouteEnd::Node(to)) = ends else {
            return self.on_lane(ends, lane, HALFWAY);
        };
        let part = self.cross(from, to).map_or(HALFWAY, |cross| cross.part);
        lane.at(if from < to { part } else { 1.0 - part })
    }

    /// Returns the size of the cross between two nodes, as a share of the full size.
    pub fn cross_scale(&self, one: u32, other: u32) -> f64 {
        self.cross(one, other).map_or(1.0, |cross| cross.scale)
    }

    /// Sets the lanes that are cut while the opposite direction is not. Such a link is drawn as two arrows, which
    /// need other room than a line. Returns whether anything has changed.
    pub fn set_one_way_cuts(&mut self, lanes: Vec<(NodeId, NodeId)>) -> bool {
        if lanes == self.one_way_cuts {
            return false;
        }
        self.one_way_cuts = lanes;
        self.place_crosses();
        true
    }

    pub(super) fn place_crosses(&mut self) {
        let mut obstacles = self.obstacles();
        self.crosses.clear();
        // The crosses of a partition are certain to be shown, so they choose first.
        for is_apart in [true, false] {
            for link in links(self.nodes) {
                if self.are_apart(link.0, link.1) == is_apart {
                    let cross = self.best_cross(link, &obstacles);
                    let centre = self.line_of_cross(link).at(cross.part);
                    obstacles.add_circle(centre, REACH * cross.scale / 2.0);
                    self.crosses.push(cross);
                }
            }
        }
    }

    fn cross(&self, one: u32, other: u32) -> Option<&Cross> {
        self.crosses.iter().find(|cross| cross.link == (one.min(other), one.max(other)))
    }

    /// Returns the nearest place to the usual one that has room for a whole cross, or else the one with the most room.
    fn best_cross(&self, link: (u32, u32), obstacles: &Obstacles) -> Cross {
        let line = self.line_of_cross(link);
        let length = line.length().max(STEP);
        let usual = self.usual_part(&line);
        let mut best = Cross { link, part: usual, scale: SCALE_MIN };
        let mut best_score = f64::MIN;
        for steps in 0..(length / STEP) as u32 {
            let distance = STEP * f64::from(steps);
            let cost = GAIN_PER_PIXEL * distance;
            if REACH - cost <= best_score {
                break;
            }
            for part in [usual + distance / length, usual - distance / length] {
                if (0.0..=1.0).contains(&part)
                    && let Some(room) = obstacles.room_above(best_score + cost, link, line.at(part))
                {
                    best = Cross { link, part, scale: (room / REACH).max(SCALE_MIN) };
                    best_score = room - cost;
                }
            }
        }
        best
    }

    /// Returns the part of a line at which a border crosses it, or else its middle.
    fn usual_part(&self, line: &LineSegment) -> f64 {
        self.borders.iter().find_map(|piece| line.crossing(piece)).unwrap_or(HALFWAY)
    }

    /// Returns the line on which the cross of a link is drawn.
    fn line_of_cross(&self, (one, other): (u32, u32)) -> LineSegment {
        self.beside_link((one, other), self.arrow_offset(one, other) - self.arrow_offset(other, one))
    }

    /// Returns how far the cross of a lane is drawn to the right of its link.
    fn arrow_offset(&self, from: u32, to: u32) -> f64 {
        if self.one_way_cuts.contains(&(NodeId(from), NodeId(to))) { ARROW_OFFSET } else { 0.0 }
    }

    /// Returns the lane of a link, moved this far to its right.
    fn beside_link(&self, (one, other): (u32, u32), offset: f64) -> LineSegment {
        let lane = self.lane(RouteEnd::Node(one), RouteEnd::Node(other));
        let left = lane.normal();
        LineSegment { from: lane.from.moved(left, -offset), to: lane.to.moved(left, -offset) }
    }

    fn obstacles(&self) -> Obstacles {
        let mut obstacles = Obstacles::default();
        for node in 0..self.nodes {
            let button = self.power_button(node);
            obstacles.add_circle(self.node(node), self.node_radius());
            obstacles.add_circle(button.centre, button.width / 2.0);
            obstacles.shapes.push((self.crown(node), 0.0));
            obstacles.shapes.push(self.rounded_badge(node));
        }
        for (_, arrow) in self.sites.iter().flat_map(|area| &area.distance_places) {
            obstacles.shapes.push((*arrow, 0.0));
        }
        for link in links(self.nodes) {
            let offset = self.arrow_offset(link.0, link.1) + self.arrow_offset(link.1, link.0);
            obstacles.lines.push((link, self.beside_link(link, offset)));
            if offset > 0.0 {
                obstacles.lines.push((link, self.beside_link(link, -offset)));
            }
        }
        obstacles
    }
}

impl Obstacles {
    fn add_circle(&mut self, centre: Point, radius: f64) {
        self.shapes.push((Rectangle { centre, ..Rectangle::default() }, radius));
    }

    /// Returns the room that the cross of a link has at a point, up to [`REACH`]. `None` unless it is above `least`.
    fn room_above(&self, least: f64, link: (u32, u32), at: Point) -> Option<f64> {
        let from_shapes = self.shapes.iter().map(|(shape, margin)| shape.distance(at) - margin);
        let other_lines = self.lines.iter().filter(|(owner, _)| *owner != link);
        let mut room = REACH;
        for distance in from_shapes.chain(other_lines.map(|(_, line)| line.distance(at))) {
            room = room.min(distance);
            if room <= least {
                return None;
            }
        }
        Some(room)
    }
}

/// Returns the ends of each link, the lower number first.
fn links(nodes: u32) -> impl Iterator<Item = (u32, u32)> {
    (0..nodes).flat_map(move |one| (one + 1..nodes).map(move |other| (one, other)))
}
