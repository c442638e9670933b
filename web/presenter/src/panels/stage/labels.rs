//! Finds room for the labels of messages while time stands still. [`moving_labels`](super::moving_labels) has the rule
//! for a run that plays.
//!
//! A message in flight is drawn either as a *label* with words, such as "vote for me?", or as a *mark*, a small shape
//! without words. It is a mark if its link is cut, or is too short for the label.
//!
//! `Labels` places the messages of one frame, one after the other. A label first slides along its link, off the nodes.
//! If it then covers a button or other words, it tries further places along the link, and then beside it. The place
//! that it gets is taken for all later labels. That place includes the message's nose.

use super::shapes::{Body, NOSE_LENGTH};
use crate::cluster_view::nodes::StageView;
use crate::graphics::node_state::NodeState;
use crate::graphics::plane::{Point, Rectangle};
use crate::stage_layout::geometry::{ARROW_OFFSET, Geometry, NODE_RADIUS, RouteEnd};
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

/// The width and the height of the cross on a broken link, with its stroke, in CSS pixels.
pub const CROSS_SIZE: f64 = 16.0;

/// Returns the areas of the crosses on broken links, and of the leaders' crowns.
pub fn crosses_and_crowns(stage: &StageView) -> Vec<Rectangle> {
    let geometry = &stage.geometry;
    let mut areas = Vec::new();
    for lane in stage.lanes.iter().filter(|lane| lane.is_broken) {
        let from = RouteEnd::Node(lane.from);
        let to = RouteEnd::Node(lane.to);
        if !geometry.shows(from) || !geometry.shows(to) {
            continue;
        }
        let way = geometry.lane(from, to);
        let is_cut_back =
            stage.lanes.iter().any(|back| back.from == lane.to && back.to == lane.from && back.cut);
        let offset = if lane.cut == is_cut_back { 0.0 } else { ARROW_OFFSET };
        let heading = way.heading();
        let centre = geometry.cut((from, to), &way).moved(Point { x: -heading.y, y: heading.x }, offset);
        areas.push(Rectangle { centre, width: CROSS_SIZE, height: CROSS_SIZE });
    }
    let leaders = stage.nodes.iter().filter(|node| node.state == NodeState::Leader);
    areas.extend(leaders.map(|leader| geometry.crown(leader.node)));
    areas
}

/// The labels of one frame.
pub struct Labels {
    stage: Rectangle,
    nodes: Vec<Point>,
    scale: f64,
    text_scale: f64,
    is_narrow: bool,
    /// What no label covers: the power buttons, and what [`Labels::keep_clear`] adds.
    kept_clear: Vec<Rectangle>,
    /// The badges and clients, and then the labels so far.
    taken: Vec<Rectangle>,
    /// The number of badges and clients.
    fixed: usize,
}

impl Labels {
    /// Begins a frame in which no label is placed yet. `taken` has the areas of the badges and clients.
    pub fn new(geometry: &Geometry, taken: Vec<Rectangle>) -> Labels {
        let nodes = (0..geometry.nodes).map(|node| geometry.node(node)).collect();
        let buttons = (0..geometry.nodes).map(|node| geometry.power_button(node)).collect();
        let centre = Point { x: geometry.width / 2.0, y: geometry.height / 2.0 };
        Labels {
            stage: Rectangle { centre, width: geometry.width, height: geometry.height },
            nodes,
            scale: geometry.scale,
            text_scale: geometry.text_scale(),
            is_narrow: geometry.is_narrow(),
            kept_clear: buttons,
            fixed: taken.len(),
            taken,
        }
    }

    /// Keeps all labels and marks off these areas.
    pub fn keep_clear(&mut self, areas: &[Rectangle]) {
        self.kept_clear.extend(areas);
    }

    /// Whether a label of this size fits between the nodes, near the message's present position. A message on a cut
    /// link gets none.
    pub fn has_room(&self, flight: &PlacedFlight, size: (f64, f64)) -> bool {
        let radius = if self.is_narrow { NARROW_RADIUS } else { WORDS_RADIUS };
        flight.cut.is_none() && self.clearance(&self.between_nodes(flight, size)) >= radius
    }

    /// On a narrow stage, moves a message ahead until a label of this size is free, for example out of the gap between two
    /// nodes. It stays where it is if it would first reach a node.
    pub fn ahead_in_free_room(&self, flight: &PlacedFlight, (width, height): (f64, f64)) -> PlacedFlight {
        if !self.is_narrow {
            return *flight;
        }
        for steps in 0..=2 * DETOUR_STEPS_MAX {
            let at = flight.at.moved(flight.heading, STEP * f64::from(steps));
            if self.clearance_of(at) < NODE_RADIUS {
                break;
            }
            let label = Rectangle { centre: at, width, height };
            if self.clearance(&label) >= NODE_RADIUS && !overlaps_any(&self.taken[..self.fixed], &label) {
                return PlacedFlight { at, ..*flight };
            }
        }
        *flight
    }

    /// Reserves a place for this message's label, clear of power buttons and all other words, and returns its centre.
    /// `None` if there is no such place.
    pub fn place(&mut self, flight: &PlacedFlight, size: (f64, f64)) -> Option<Point> {
        let label = self.free_place(self.between_nodes(flight, size), flight, &self.taken)?;
        self.taken.extend([label, self.nose(label, flight)]);
        Some(label.centre)
    }

    /// Like [`Labels::place`], but the label may overlap other words.
    pub fn place_anywhere(&mut self, flight: &PlacedFlight, size: (f64, f64)) -> Point {
        let label = self.between_nodes(flight, size);
        let label = self.free_place(label, flight, &[]).unwrap_or_else(|| self.on_stage(label));
        self.taken.push(label);
        label.centre
    }

    /// Returns the centre of the mark of a message that stands still, and would never come out from under a badge.
    pub fn place_mark(&self, flight: &PlacedFlight, size: f64) -> Point {
        let mark = Rectangle { centre: flight.at, width: size, height: size };
        let free = self.free_place(mark, flight, &self.taken[..self.fixed]);
        // On a crowded stage, a mark under a badge does less harm than one over a cross.
        free.or_else(|| self.free_place(mark, flight, &[])).unwrap_or_else(|| self.on_stage(mark)).centre
    }

    /// Returns the area of the nose of a message that takes this area.
    fn nose(&self, message: Rectangle, flight: &PlacedFlight) -> Rectangle {
        let scale = self.text_scale;
        let [half_width, half_height] = [message.width, message.height].map(|length| length / scale / 2.0);
        let [tip, _, notch, _] = Body { half_width, half_height, corner_radius: 0.0 }.nose(flight.heading);
        let middle = tip.middle(notch);
        Rectangle::around(message.centre.moved(middle, scale), NOSE_LENGTH * scale / 2.0)
    }

    /// Moves an area as little as it takes to have all of it on the stage.
    fn on_stage(&self, area: Rectangle) -> Rectangle {
        let centres = Rectangle {
            width: self.stage.width - area.width,
            height: self.stage.height - area.height,
            ..self.stage
        };
        Rectangle { centre: centres.nearest(area.centre), ..area }
    }

    /// Returns the nearest place on the link, or else beside it, at which an area covers no kept area and none of these words.
    fn free_place(&self, area: Rectangle, flight: &PlacedFlight, words: &[Rectangle]) -> Option<Rectangle> {
        let heading = flight.heading;
        // A message that makes way for its cross must not seem to have passed it.
        let directions: &[f64] = if flight.cut.is_some() { &[-STEP] } else { &[STEP, -STEP] };
        let clearance = self.clearance(&area).min(NODE_RADIUS);
        let sideways = Point { x: -heading.y, y: heading.x };
        let is_free = |part: &Rectangle| !overlaps_any(&self.kept_clear, part) && !overlaps_any(words, part);
        for sidestep in SIDESTEPS {
            let start = area.centre.moved(sideways, sidestep);
            for steps in 0..=DETOUR_STEPS_MAX {
                for step in directions {
                    let moved = Rectangle { centre: start.moved(heading, step * f64::from(steps)), ..area };
                    let moved = self.on_stage(moved);
                    let has_room = is_free(&moved) && self.clearance(&moved) >= clearance;
                    if has_room && is_free(&self.nose(moved, flight)) {
                        return Some(moved);
                    }
                }
            }
        }
        None
    }

    /// Moves a label along its way until it covers no node, or as little as it can. It may begin over a node's centre.
    fn between_nodes(&self, flight: &PlacedFlight, (width, height): (f64, f64)) -> Rectangle {
        let mut label = Rectangle { centre: flight.at, width, height };
        for step in [STEP, -STEP] {
            for _ in 0..(label.width / STEP) as u32 {
                let next = Rectangle { centre: label.centre.moved(flight.heading, step), ..label };
                let clearance = self.clearance(&label);
                // While the label covers a node's centre, its clearance stays 0. Only its own centre shows progress.
                let is_leaving =
                    clearance == 0.0 && self.clearance_of(next.centre) > self.clearance_of(label.centre);
                let is_no_better = self.clearance(&next) <= clearance && !is_leaving;
                if clearance >= NODE_RADIUS || is_no_better {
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

fn overlaps_any(areas: &[Rectangle], label: &Rectangle) -> bool {
    areas.iter().any(|area| area.overlaps(label))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage_layout::geometry::Corners;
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
    fn a_message_makes_way_for_its_cross_without_passing_it() {
        let geometry = Geometry::new(846.0, 540.0, 5);
        let sender = geometry.node(1);
        for to in [0, 2, 3, 4] {
            let mut flight = flight(&geometry, to, 0.5);
            flight.cut = Some(flight.at);
            let mut labels = Labels::new(&geometry, Vec::new());
            labels.keep_clear(&[Rectangle { centre: flight.at, width: CROSS_SIZE, height: CROSS_SIZE }]);
            assert!(labels.place_mark(&flight, 10.0).distance(sender) < flight.at.distance(sender), "{to}");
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
                    centre: labels.place(&flight, (110.0, 28.0)).unwrap(),
                    width: 110.0,
                    height: 28.0,
                };
                assert!((0..5).all(|node| label.distance(geometry.node(node)) > 50.0 * geometry.scale));
                assert!((0..5).all(|node| !geometry.power_button(node).overlaps(&label)));
            }
        }
    }

    #[test]
    fn crowded_labels_stay_on_the_stage() {
        let geometry = Geometry::new(360.0, 228.0, 5);
        let mut labels = Labels::new(&geometry, Vec::new());
        let flights = [2, 2, 2, 0, 0, 0].map(|to| flight(&geometry, to, 0.3));
        let mut places: Vec<Point> =
            flights.iter().filter_map(|it| labels.place(it, (180.0, 22.0))).collect();
        assert!(!places.is_empty());
        places.extend(flights.iter().map(|it| labels.place_anywhere(it, (180.0, 22.0))));
        for at in places {
            assert!((90.0..=270.0).contains(&at.x) && (11.0..=217.0).contains(&at.y), "{at}");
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
                !badges.iter().chain(&labels.kept_clear).any(|it| it.overlaps(&mark)),
                "{step} towards {to}"
            );
        }
    }

    #[test]
    fn on_a_phone_a_request_to_the_far_side_has_a_label_on_its_whole_way() {
        let mut geometry = Geometry::new(360.0, 228.0, 5);
        geometry.corners = Corners::of_first_two();
        let clients = vec![geometry.client_area(0), geometry.client_area(1)];
        let ends = (RouteEnd::Client(0), RouteEnd::Node(1));
        let lane = geometry.lane(ends.0, ends.1);
        let size = (100.0, 22.0);
        for step in 0..20 {
            let part = f64::from(step) / 20.0;
            let at = geometry.on_lane(ends, &lane, part);
            let request = PlacedFlight {
                at,
                heading: geometry.heading_on_lane(ends, &lane, part),
                ..flight(&geometry, 0, 0.0)
            };
            let mut labels = Labels::new(&geometry, clients.clone());
            let request = labels.ahead_in_free_room(&request, size);
            assert!(step > 0 || labels.has_room(&request, size));
            let centre = labels.place(&request, size).expect("it has a place");
            assert!(!overlaps_any(&clients, &Rectangle { centre, width: size.0, height: size.1 }), "{part}");
        }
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
    fn a_label_gives_way_to_an_earlier_one() {
        let geometry = Geometry::new(846.0, 540.0, 5);
        let mut labels = Labels::new(&geometry, Vec::new());
        let [one, other] =
            [0.5, 0.6].map(|part| labels.place(&flight(&geometry, 4, part), (90.0, 28.0)).unwrap());
        assert!(one.distance(other) >= 90.0);
    }
}
