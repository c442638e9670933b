//! Finds room for the labels of messages. A message whose label has no room is shown as a small mark.

use crate::model::geometry::NODE_RADIUS;
use crate::model::{Geometry, LineSegment, PlacedFlight, Point, Rectangle};

/// Maximum number of messages with words. If more are in flight, nobody could read them, and all are marks.
pub const LABELS_MAX: usize = 20;
/// The radius of the words in a node, in the units of its drawing. A label may cover a node's edge, but not this.
const WORDS_RADIUS: f64 = 34.0;
/// The length of a step by which a label moves away from a node, in CSS pixels.
const STEP: f64 = 1.0;

/// Maximum number of steps by which a label avoids a badge.
const DETOUR_STEPS_MAX: u32 = 36;

/// The labels of one frame.
pub struct Labels {
    nodes: Vec<Point>,
    scale: f64,
    borders: Vec<LineSegment>,
    /// The power buttons, which lie above the labels.
    buttons: Vec<Rectangle>,
    taken: Vec<Rectangle>,
}

impl Labels {
    /// Returns a stage without labels, on which these areas have other words.
    pub fn new(geometry: &Geometry, taken: Vec<Rectangle>) -> Labels {
        let nodes = (0..geometry.nodes).map(|node| geometry.node(node)).collect();
        let buttons = (0..geometry.nodes).map(|node| geometry.power_button(node)).collect();
        Labels { nodes, scale: geometry.scale, borders: geometry.borders.clone(), buttons, taken }
    }

    /// Returns the centre of this message's label, or `None` if it would cover other words or a power button, or
    /// reach past a cut. At both ends of its way, a label waits at the edge of the node.
    pub fn place(&mut self, flight: &PlacedFlight, width: f64, height: f64) -> Option<Point> {
        let mut label = Rectangle { centre: flight.at, width, height };
        for step in [STEP, -STEP] {
            while self.clearance(&label) < NODE_RADIUS {
                let next = Rectangle { centre: label.centre.moved(flight.heading, step), ..label };
                if self.clearance(&next) <= self.clearance(&label) {
                    break;
                }
                label = next;
            }
        }
        let clearance = self.clearance(&label).min(NODE_RADIUS);
        let label = (0..=DETOUR_STEPS_MAX)
            .flat_map(|steps| [STEP, -STEP].map(|step| step * f64::from(steps)))
            .map(|way| Rectangle { centre: label.centre.moved(flight.heading, way), ..label })
            .find(|moved| !self.is_under_badge(moved) && self.clearance(moved) >= clearance)
            .unwrap_or(label);
        let beyond = |cut: Point| LineSegment { from: cut, to: cut.moved(flight.heading, 2.0 * width) };
        if clearance < WORDS_RADIUS
            || flight.cut.is_some_and(|cut| {
                flight.at == cut
                    || self.borders.iter().chain([&beyond(cut)]).any(|it| label.is_crossed_by(it))
            })
            || self.taken.iter().chain(&self.buttons).any(|other| other.overlaps(&label))
        {
            return None;
        }
        self.taken.push(label);
        Some(label.centre)
    }

    /// Like [`Labels::place`], but beside its link if that is too short for the label.
    pub fn place_near(&mut self, flight: &PlacedFlight, width: f64, height: f64) -> Option<Point> {
        let aside = Point { x: -flight.heading.y * height, y: flight.heading.x * height };
        let mut places = [0.0, -1.0, 1.0, -2.0, 2.0].into_iter().map(|steps| flight.at.moved(aside, steps));
        places.find_map(|at| self.place(&PlacedFlight { at, ..*flight }, width, height))
    }

    fn is_under_badge(&self, label: &Rectangle) -> bool {
        self.buttons.iter().any(|badge| badge.overlaps(label))
    }

    /// Returns the distance from a label to the centre of the nearest node, in the units of a node's drawing.
    fn clearance(&self, label: &Rectangle) -> f64 {
        self.nodes.iter().map(|node| label.distance(*node)).fold(f64::INFINITY, f64::min) / self.scale
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Motion, RouteEnd};

    fn flight(geometry: &Geometry, to: u32, part: f64) -> PlacedFlight {
        let lane = geometry.lane(RouteEnd::Node(1), RouteEnd::Node(to));
        PlacedFlight { id: 0, at: lane.at(part), heading: lane.heading(), motion: Motion::Flying, cut: None }
    }

    #[test]
    fn a_single_label_is_shown_all_the_way_and_covers_no_node() {
        let geometry = Geometry::new(846.0, 540.0, 5);
        for to in [0, 2, 3, 4] {
            for step in 0..=20 {
                let flight = flight(&geometry, to, f64::from(step) / 20.0);
                let centre =
                    Labels::new(&geometry, Vec::new()).place(&flight, 110.0, 28.0).expect("it has room");
                let label = Rectangle { centre, width: 110.0, height: 28.0 };
                assert!((0..5).all(|node| label.distance(geometry.node(node)) > 50.0 * geometry.scale));
            }
        }
    }

    #[test]
    fn a_label_waits_beside_the_power_button_of_its_receiver() {
        let geometry = Geometry::new(830.0, 330.0, 5);
        let mut labels = Labels::new(&geometry, Vec::new());
        let centre = labels.place(&flight(&geometry, 2, 1.0), 60.0, 24.0).expect("it has room");
        assert!(!labels.is_under_badge(&Rectangle { centre, width: 60.0, height: 24.0 }));
    }

    #[test]
    fn no_label_lies_under_a_power_button_on_a_small_stage() {
        let geometry = Geometry::new(390.0, 340.0, 5);
        let ways =
            [0, 2, 3, 4].into_iter().flat_map(|to| (0..=20).map(move |step| (to, f64::from(step) / 20.0)));
        let place =
            |(to, part)| Labels::new(&geometry, Vec::new()).place(&flight(&geometry, to, part), 130.0, 24.0);
        let centres: Vec<Point> = ways.filter_map(place).collect();
        assert!(!centres.is_empty());
        for centre in centres {
            let label = Rectangle { centre, width: 130.0, height: 24.0 };
            assert!((0..5).all(|node| !geometry.power_button(node).overlaps(&label)), "{centre}");
        }
    }

    #[test]
    fn a_label_never_reaches_past_a_cut() {
        let geometry = Geometry::new(846.0, 540.0, 5);
        let cut = Some(flight(&geometry, 4, 0.5).at);
        let is_shown = |part| {
            let flight = PlacedFlight { cut, ..flight(&geometry, 4, part) };
            Labels::new(&geometry, Vec::new()).place(&flight, 110.0, 28.0).is_some()
        };
        assert_eq!([0.2, 0.45, 0.5].map(is_shown), [true, false, false]);
    }

    #[test]
    fn a_label_gives_way_to_an_earlier_one() {
        let geometry = Geometry::new(846.0, 540.0, 5);
        let mut labels = Labels::new(&geometry, Vec::new());
        let shown = [0.5, 0.55, 0.9].map(|part| labels.place(&flight(&geometry, 4, part), 110.0, 28.0));
        assert_eq!(shown.map(|centre| centre.is_some()), [true, false, true]);
    }
}
