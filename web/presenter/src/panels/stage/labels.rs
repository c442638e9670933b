//! Finds room for the labels of messages. A message keeps its shape on its way: if its link is too short for its
//! label, or is cut, it is a small mark from the start.

use crate::graphics::plane::{Point, Rectangle};
use crate::stage_layout::geometry::{Geometry, NODE_RADIUS};
use crate::stage_layout::messages_in_flight::PlacedFlight;

/// Maximum number of messages with words. If more are in flight, nobody could read them, and all are marks.
pub const LABELS_MAX: usize = 20;
/// The radius of the words in a node, in the units of its drawing. A label may cover a node's edge, but not this.
const WORDS_RADIUS: f64 = 34.0;
/// The same on a narrow stage, where the words fill a node.
const NARROW_RADIUS: f64 = 52.0;
/// The length of a step by which a label moves away from a node, in CSS pixels.
const STEP: f64 = 1.0;

/// Maximum number of steps by which a label avoids a badge or other words.
const DETOUR_STEPS_MAX: u32 = 60;
/// How far a message may leave its link if that has no room, in CSS pixels.
const SIDESTEPS: [f64; 7] = [0.0, 12.0, -12.0, 24.0, -24.0, 36.0, -36.0];

/// The labels of one frame.
pub struct Labels {
    nodes: Vec<Point>,
    scale: f64,
    is_narrow: bool,
    /// The power buttons, which lie above the labels.
    buttons: Vec<Rectangle>,
    /// The badges and clients, and then the labels so far.
    taken: Vec<Rectangle>,
    /// The number of badges and clients.
    fixed: usize,
}

impl Labels {
    /// Returns a stage without labels, on which these areas have other words.
    pub fn new(geometry: &Geometry, taken: Vec<Rectangle>) -> Labels {
        let nodes = (0..geometry.nodes).map(|node| geometry.node(node)).collect();
        let buttons = (0..geometry.nodes).map(|node| geometry.power_button(node)).collect();
        Labels {
            nodes,
            scale: geometry.scale,
            is_narrow: geometry.is_narrow(),
            buttons,
            fixed: taken.len(),
            taken,
        }
    }

    /// Whether this message can have a label of this size on all of its way.
    pub fn has_room(&self, flight: &PlacedFlight, (width, height): (f64, f64)) -> bool {
        let label = self.between_nodes(Rectangle { centre: flight.at, width, height }, flight.heading);
        // On a narrow stage, labels that start together would cover each other for most of their way.
        let has_room = match self.is_narrow {
            true => {
                // It may have to pass the badge of its sender first.
                let ahead = Rectangle { centre: label.centre.moved(flight.heading, height), ..label };
                [label, ahead].iter().any(|label| {
                    self.clearance(label) >= NARROW_RADIUS && !self.taken.iter().any(|it| it.overlaps(label))
                })
            }
            false => self.clearance(&label) >= WORDS_RADIUS,
        };
        has_room && flight.cut.is_none()
    }

    /// Returns the centre of this message's label. It waits at the edge of a node, and before a power button. A label
    /// that moves would have to jump past other words. One that stands still avoids them, and is `None` if it cannot.
    pub fn place(
        &mut self,
        flight: &PlacedFlight,
        (width, height): (f64, f64),
        moves: bool,
    ) -> Option<Point> {
        let label = self.between_nodes(Rectangle { centre: flight.at, width, height }, flight.heading);
        let label = match moves {
            true => self.free_place(label, flight.heading, &[]).unwrap_or(label),
            false => self.free_place(label, flight.heading, &self.taken)?,
        };
        // A client's box opens only after its request has left. Unlike a badge, it is too large to pass under.
        let hides = |area: &Rectangle| area.height > 1.5 * height && area.distance(label.centre) == 0.0;
        if self.is_narrow && self.taken[..self.fixed].iter().any(hides) {
            return None;
        }
        self.taken.push(label);
        Some(label.centre)
    }

    /// Returns the centre of the mark of a message that stands still, and would never come out from under a badge.
    pub fn place_mark(&self, flight: &PlacedFlight, size: f64) -> Point {
        let mark = Rectangle { centre: flight.at, width: size, height: size };
        self.free_place(mark, flight.heading, &self.taken[..self.fixed]).unwrap_or(mark).centre
    }

    /// Returns the nearest place on the link, or else beside it, at which an area covers no button and none of these words.
    fn free_place(&self, area: Rectangle, heading: Point, words: &[Rectangle]) -> Option<Rectangle> {
        let clearance = self.clearance(&area).min(NODE_RADIUS);
        let ways = (0..=DETOUR_STEPS_MAX).flat_map(|steps| [STEP, -STEP].map(|step| step * f64::from(steps)));
        let mut places = SIDESTEPS.iter().flat_map(|aside| {
            let start = area.centre.moved(Point { x: -heading.y, y: heading.x }, *aside);
            ways.clone().map(move |way| Rectangle { centre: start.moved(heading, way), ..area })
        });
        places.find(|moved| {
            !self.buttons.iter().chain(words).any(|it| it.overlaps(moved))
                && self.clearance(moved) >= clearance
        })
    }

    /// Moves a label along its way until it covers no node, or as little as it can. It may begin over a node's centre.
    fn between_nodes(&self, mut label: Rectangle, heading: Point) -> Rectangle {
        for step in [STEP, -STEP] {
            for _ in 0..(label.width / STEP) as u32 {
                let next = Rectangle { centre: label.centre.moved(heading, step), ..label };
                let (now, then) = (self.clearance(&label), self.clearance(&next));
                let is_leaving =
                    now == 0.0 && self.clearance_of(next.centre) > self.clearance_of(label.centre);
                if now >= NODE_RADIUS || (then <= now && !is_leaving) {
                    break;
                }
                label = next;
            }
        }
        label
    }

    fn clearance_of(&self, centre: Point) -> f64 {
        self.clearance(&Rectangle { centre, ..Rectangle::default() })
    }

    /// Returns the distance from a label to the centre of the nearest node, in the units of a node's drawing.
    fn clearance(&self, label: &Rectangle) -> f64 {
        self.nodes.iter().map(|node| label.distance(*node)).fold(f64::INFINITY, f64::min) / self.scale
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage_layout::geometry::RouteEnd;
    use crate::stage_layout::messages_in_flight::Motion;

    fn flight(geometry: &Geometry, to: u32, part: f64) -> PlacedFlight {
        let lane = geometry.lane(RouteEnd::Node(1), RouteEnd::Node(to));
        PlacedFlight {
            id: 0,
            at: lane.at(part),
            heading: lane.heading(),
            motion: Motion::Flying,
            cut: None,
            is_quiet: false,
        }
    }

    #[test]
    fn a_label_covers_no_node_and_no_power_button_on_its_way() {
        let geometry = Geometry::new(846.0, 540.0, 5);
        for to in [0, 2, 3, 4] {
            for step in 0..=20 {
                let (flight, mut labels) =
                    (flight(&geometry, to, f64::from(step) / 20.0), Labels::new(&geometry, Vec::new()));
                assert!(labels.has_room(&flight, (110.0, 28.0)));
                let label = Rectangle {
                    centre: labels.place(&flight, (110.0, 28.0), true).unwrap(),
                    width: 110.0,
                    height: 28.0,
                };
                assert!((0..5).all(|node| label.distance(geometry.node(node)) > 50.0 * geometry.scale));
                assert!((0..5).all(|node| !geometry.power_button(node).overlaps(&label)));
            }
        }
    }

    #[test]
    fn no_badge_or_power_button_hides_a_message_that_stands_still_on_a_phone() {
        let geometry = Geometry::new(360.0, 228.0, 5);
        let badges = Vec::from_iter((0..5).map(|node| geometry.badge(node)));
        let labels = Labels::new(&geometry, badges.clone());
        for (to, step) in [0, 2, 3, 4].into_iter().flat_map(|to| (0..=20).map(move |step| (to, step))) {
            let flight = flight(&geometry, to, f64::from(step) / 20.0);
            let mark = Rectangle { centre: labels.place_mark(&flight, 18.0), width: 18.0, height: 18.0 };
            assert!(
                !badges.iter().chain(&labels.buttons).any(|it| it.overlaps(&mark)),
                "{step} towards {to}"
            );
        }
    }

    #[test]
    fn a_message_that_a_client_would_hide_on_a_phone_has_no_label() {
        let geometry = Geometry::new(360.0, 228.0, 5);
        let flight = flight(&geometry, 4, 0.5);
        let place_under = |height| {
            let area = Rectangle { centre: flight.at, width: 140.0, height };
            Labels::new(&geometry, vec![area]).place(&flight, (90.0, 22.0), true)
        };
        assert!(place_under(20.0).is_some() && place_under(44.0).is_none());
    }

    #[test]
    fn only_a_link_that_is_long_enough_and_whole_has_room_for_a_label() {
        let geometry = Geometry::new(360.0, 228.0, 5);
        let has_room = |flight| Labels::new(&geometry, Vec::new()).has_room(&flight, (90.0, 22.0));
        assert!(has_room(flight(&geometry, 4, 0.0)));
        assert!(!has_room(flight(&geometry, 0, 0.5)));
        assert!(!has_room(PlacedFlight {
            cut: Some(flight(&geometry, 4, 0.5).at),
            ..flight(&geometry, 4, 0.0)
        }));
    }

    #[test]
    fn a_label_gives_way_to_an_earlier_one_only_while_the_run_stands_still() {
        let geometry = Geometry::new(846.0, 540.0, 5);
        let apart = |moves| {
            let mut labels = Labels::new(&geometry, Vec::new());
            let [one, other] = [0.5, 0.6]
                .map(|part| labels.place(&flight(&geometry, 4, part), (90.0, 28.0), moves).unwrap());
            one.distance(other)
        };
        assert!(apart(true) < 90.0 && apart(false) >= 90.0);
    }
}
