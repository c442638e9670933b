//! The split of the network that a drawn stroke makes.
//!
//! Two servers are apart if the stroke crosses their link an odd number of times. That gives two sides only if the
//! stroke has no loose end on the stage, so a loop is closed first, and any other stroke is extended.

use super::geometry::Geometry;
use crate::graphics::plane::{LineSegment, Point};

/// Minimum length of an open stroke, as a fraction of the stage's shorter side. A shorter one is a slip of the hand.
const LENGTH_MIN: f64 = 0.3;
/// A stroke is a loop if the gap between its ends is at most this fraction of its length.
const LOOP_GAP_MAX: f64 = 0.25;
/// The length over which the direction of an end is measured, in CSS pixels. A hand trembles in the last few.
const END_LENGTH: f64 = 40.0;

/// Returns the servers that a stroke separates from the first server. Empty if it splits nothing.
pub fn far_side(geometry: &Geometry, stroke: &[Point]) -> Vec<u32> {
    let Some(border) = border(geometry, stroke) else { return Vec::new() };
    let mut side = Vec::new();
    for node in 1..geometry.nodes {
        let link = LineSegment { from: geometry.node(0), to: geometry.node(node) };
        let crossings = pieces(&border).filter(|piece| piece.separates(&link) && link.separates(piece));
        if crossings.count() % 2 == 1 {
            side.push(node);
        }
    }
    side
}

/// Returns the stroke as a line that is closed, or leaves the stage at both ends. `None` for a slip.
fn border(geometry: &Geometry, stroke: &[Point]) -> Option<Vec<Point>> {
    let first = *stroke.first()?;
    let last = *stroke.last()?;
    let length: f64 = pieces(stroke).map(|piece| piece.length()).sum();
    if first.distance(last) <= LOOP_GAP_MAX * length {
        return Some([stroke, &[first]].concat());
    }
    if length < LENGTH_MIN * geometry.width.min(geometry.height) {
        return None;
    }
    // An end may lie outside the stage, but by no more than the stroke is long.
    let reach = geometry.width + geometry.height + length;
    let before = extension(stroke.iter().copied(), reach)?;
    let after = extension(stroke.iter().copied().rev(), reach)?;
    // The ends of a C meet. Beyond that point, they would cut off servers that the curve is not around.
    let meeting = before.crossing(&after).map(|part| before.at(part));
    Some([&[meeting.unwrap_or(before.to)], stroke, &[meeting.unwrap_or(after.to)]].concat())
}

/// Returns the straight line that continues a stroke beyond the first of these points.
fn extension(mut points: impl Iterator<Item = Point>, reach: f64) -> Option<LineSegment> {
    let end = points.next()?;
    let inner = points.find(|point| point.distance(end) >= END_LENGTH)?;
    let heading = LineSegment { from: inner, to: end }.heading();
    Some(LineSegment { from: end, to: end.moved(heading, reach) })
}

fn pieces(line: &[Point]) -> impl Iterator<Item = LineSegment> {
    line.windows(2).map(|pair| LineSegment { from: pair[0], to: pair[1] })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn geometry() -> Geometry {
        Geometry::new(1_000.0, 500.0, 5)
    }

    /// Returns the smaller side.
    fn cut_off(stroke: &[Point]) -> Vec<u32> {
        let side = far_side(&geometry(), stroke);
        if side.len() <= 2 { side } else { (0..5).filter(|node| !side.contains(node)).collect() }
    }

    /// Returns a part of an ellipse around two neighbours. The angle 0 points away from the other servers.
    fn curve(one: u32, next: u32, degrees: std::ops::RangeInclusive<i32>) -> Vec<Point> {
        let link = LineSegment { from: geometry().node(one), to: geometry().node(next) };
        let mut points = Vec::new();
        for angle in degrees.step_by(5) {
            let (sin, cos) = f64::from(angle).to_radians().sin_cos();
            points.push(link.at(0.5 + 0.8 * sin).moved(link.normal(), 70.0 * cos));
        }
        points
    }

    #[test]
    fn a_curve_around_two_servers_cuts_off_those_two_however_far_it_is_closed() {
        for one in 0..5 {
            let next = (one + 1) % 5;
            for degrees in [110..=250, 90..=270, 45..=315, 0..=360, 0..=400, -135..=135, -170..=170] {
                let side = cut_off(&curve(one, next, degrees.clone()));
                assert_eq!(side, [one.min(next), one.max(next)], "{degrees:?}");
            }
        }
    }

    #[test]
    fn a_small_loop_cuts_off_one_server() {
        for node in 0..5 {
            let corners = [(-1.0, -1.0), (1.0, -1.0), (1.0, 1.0), (-1.0, 1.0), (-1.0, -0.8)];
            let stroke = corners.map(|(x, y)| geometry().node(node).moved(Point { x, y }, 50.0));
            assert_eq!(cut_off(&stroke), [node]);
        }
    }

    #[test]
    fn a_line_goes_on_to_the_edges_although_the_hand_trembles() {
        let line = [(558.0, 150.0), (560.0, 150.0), (560.0, 350.0), (562.0, 349.0)];
        assert_eq!(cut_off(&line.map(|(x, y)| Point { x, y })), [1, 2]);
    }

    #[test]
    fn a_click_a_slip_and_a_line_beside_the_servers_split_nothing() {
        let at = |x, y| Point { x, y };
        let slip = vec![at(560.0, 200.0), at(560.0, 300.0)];
        let beside = vec![at(5.0, 0.0), at(5.0, 500.0)];
        for stroke in [Vec::new(), vec![at(500.0, 250.0)], slip, beside] {
            assert!(far_side(&geometry(), &stroke).is_empty(), "{stroke:?}");
        }
    }
}
