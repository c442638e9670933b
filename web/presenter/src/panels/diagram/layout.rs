//! The layout of the diagram, in CSS pixels.

use super::view::DiagramView;
use crate::graphics::plane::Point;
use crate::graphics::scale::first_round;
use crate::graphics::text_width::text_width;
use crate::history::diagram_data::Lifeline;

const WIDTH_PX_MIN: f64 = 160.0;
const HEIGHT_PX_MIN: f64 = 120.0;
/// Height of the names of the lines at the top.
const HEAD_PX: f64 = 26.0;
/// Width of the times at the left.
const TIMES_PX: f64 = 58.0;
/// Margin at the right and at the bottom.
const EDGE_PX: f64 = 10.0;
/// Width of a line's name.
const NAME_PX: f64 = 56.0;
/// Half the width of a band.
pub const BAND_PX: f64 = 6.0;
/// The size of the font beside a band, and on an arrow.
pub(super) const FONT_PX: f64 = 11.5;
/// Width of a band with the space around it.
const BAND_ROOM_PX: f64 = 18.0;
/// Minimum distance between two ticks of the time axis.
const TICK_PX: f64 = 46.0;

/// The sheet on which a view is drawn, with the positions of its lines and moments.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramLayout {
    pub width: f64,
    pub height: f64,
    lines: Vec<Lifeline>,
    from_us: u64,
    to_us: u64,
}

impl DiagramLayout {
    /// Creates a sheet of this size for a view.
    pub fn new(view: &DiagramView, width: f64, height: f64) -> DiagramLayout {
        DiagramLayout {
            width: width.max(WIDTH_PX_MIN),
            height: height.max(HEIGHT_PX_MIN),
            lines: view.lines.iter().map(|(line, _)| *line).collect(),
            from_us: view.from_us,
            to_us: view.to_us.max(view.from_us + 1),
        }
    }

    /// Returns the horizontal position of a line. An unknown line has the position of the last one.
    pub fn x(&self, line: Lifeline) -> f64 {
        let position = self.lines.iter().position(|other| *other == line).unwrap_or(self.lines.len() - 1);
        TIMES_PX + self.line_width() * (position as f64 + 0.5)
    }

    /// Returns the distance between two lines.
    pub(super) fn line_width(&self) -> f64 {
        (self.width - TIMES_PX - EDGE_PX) / self.lines.len().max(1) as f64
    }

    /// Returns whether the lines are too close for their full names.
    pub fn is_narrow(&self) -> bool {
        self.width - TIMES_PX - EDGE_PX < NAME_PX * self.lines.len() as f64
    }

    /// Returns whether these words fit between the band of a line and the next line, or the edge of the sheet.
    pub fn has_room(&self, line: Lifeline, words: &str) -> bool {
        let next = self.lines.iter().skip_while(|other| **other != line).nth(1);
        let end = next.map_or(self.width, |next| self.x(*next));
        self.x(line) + text_width(words) * FONT_PX + BAND_ROOM_PX <= end
    }

    /// Returns the vertical position of a moment.
    pub fn y(&self, at_us: u64) -> f64 {
        let since = at_us as f64 - self.from_us as f64;
        HEAD_PX + since * self.px_of_us()
    }

    /// Returns the moment at this height.
    pub fn at_us(&self, y: f64) -> f64 {
        self.from_us as f64 + (y - HEAD_PX) / self.px_of_us()
    }

    /// Returns the number of microseconds per pixel.
    pub fn us_of_px(&self) -> f64 {
        1.0 / self.px_of_us()
    }

    /// Returns the position of a moment on a line.
    pub(super) fn point(&self, line: Lifeline, at_us: u64) -> Point {
        Point { x: self.x(line), y: self.y(at_us) }
    }

    /// Returns the vertical position of the first moment in view.
    pub fn top(&self) -> f64 {
        HEAD_PX
    }

    /// Returns the ticks of the time axis, which are at round moments and not too close. Each has its moment in
    /// microseconds, and its vertical position.
    pub fn ticks(&self) -> Vec<(u64, f64)> {
        let least = TICK_PX * self.us_of_px();
        let step = first_round(&[1, 2, 5], &|step| step as f64 >= least);
        let first = self.from_us.div_ceil(step);
        (first..=self.to_us / step).map(|position| (position * step, self.y(position * step))).collect()
    }

    fn px_of_us(&self) -> f64 {
        (self.height - HEAD_PX - EDGE_PX) / (self.to_us - self.from_us) as f64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINES: [Lifeline; 3] = [Lifeline::Node(0), Lifeline::Node(1), Lifeline::Client(0)];

    fn layout() -> DiagramLayout {
        let lines = LINES.map(|line| (line, String::new())).to_vec();
        let view = DiagramView { lines, from_us: 1_000_000, to_us: 1_250_000, ..DiagramView::default() };
        DiagramLayout::new(&view, 360.0, 500.0)
    }

    #[test]
    fn a_time_converts_to_a_vertical_position_and_back() {
        let layout = layout();
        assert!(layout.y(1_100_000) < layout.y(1_200_000));
        assert!((layout.at_us(layout.y(1_234_567)) - 1_234_567.0).abs() < 0.01);
    }

    #[test]
    fn lines_stand_side_by_side_within_the_sheet() {
        let layout = layout();
        let positions = LINES.map(|line| layout.x(line));
        assert!(positions.is_sorted() && positions[0] > TIMES_PX && positions[2] < 360.0);
    }

    #[test]
    fn words_reach_no_further_than_the_next_line() {
        let layout = layout();
        for (line, end) in [(LINES[0], layout.x(LINES[1])), (LINES[2], 360.0)] {
            let most = (0..100).rev().find(|letters| layout.has_room(line, &"字".repeat(*letters))).unwrap();
            let room = end - layout.x(line) - most as f64 * FONT_PX;
            assert!((BAND_ROOM_PX..BAND_ROOM_PX + FONT_PX).contains(&room), "{room} px are left");
        }
    }

    #[test]
    fn the_axis_has_round_moments() {
        let ticks = layout().ticks();
        assert!(ticks.len() >= 4 && ticks.iter().all(|(at_us, _)| at_us.is_multiple_of(10_000)), "{ticks:?}");
        assert!(ticks.windows(2).all(|two| two[1].1 - two[0].1 >= TICK_PX));
    }
}
