//! Draws the operations of clients as bars, from their start down to their end. Each bar with enough room has a label
//! along it.

use super::layout::DiagramLayout;
use super::paths::add_to;
use super::strings;
use super::view::DiagramView;
use crate::graphics::path::PathView;
use crate::graphics::plane::Point;
use crate::graphics::text_width::text_width;
use crate::history::client_calls::{Call, CallLook};
use crate::history::diagram_data::Lifeline;

/// Half the width of a bar.
pub(super) const HALF_PX: f64 = 7.5;
/// Minimum length of a bar. A shorter one would be invisible.
const LENGTH_PX_MIN: f64 = 3.0;
/// The size of the font of a label, and its distance from the start or the side of its bar.
const FONT_PX: f64 = 10.0;
const GAP_PX: f64 = 6.0;
/// How much longer than its label a bar must be.
const LABEL_MARGINS_PX: f64 = 1.5 * GAP_PX;

/// Returns all bars. Bars that look alike form one path.
pub fn bars(view: &DiagramView, layout: &DiagramLayout) -> Vec<PathView> {
    let mut paths = Vec::new();
    for call in &view.calls {
        let (from, to) = ends(call, view, layout);
        let left = from.x - HALF_PX;
        let right = from.x + HALF_PX;
        let top = from.y;
        let bottom = to.y;
        // The bar of an unfinished operation is open at the bottom.
        let close = if call.end.is_some() { "Z" } else { "" };
        *add_to(&mut paths, call.look().name(), None) +=
            &format!("M{left:.1} {bottom:.1}V{top:.1}H{right:.1}V{bottom:.1}{close}");
    }
    paths
}

/// Returns the labels along all bars with enough room, which run downwards, and those to the left of all operations
/// that are not linearizable. Each has the look of its bar, its `transform` and its text.
pub fn labels(view: &DiagramView, layout: &DiagramLayout) -> Vec<(&'static str, String, String)> {
    view.calls.iter().filter_map(|call| label(call, view, layout)).collect()
}

/// Returns the look, the `transform` and the text of one bar's label. `None` if it is out of view or does not fit.
fn label(call: &Call, view: &DiagramView, layout: &DiagramLayout) -> Option<(&'static str, String, String)> {
    let (from, to) = ends(call, view, layout);
    let text = strings::call_label(call);
    if call.look() == CallLook::Broken {
        let transform = format!("translate({:.1} {:.1})", from.x - HALF_PX - GAP_PX, from.middle(to).y);
        return (to.y > layout.top()).then_some((call.look().name(), transform, text));
    }
    // On a shared line, the labels would cover each other.
    let shares_line = view.sharing.iter().any(|(line, _)| *line == Lifeline::Client(call.client));
    if shares_line || text_width(&text) * FONT_PX + LABEL_MARGINS_PX > to.y - from.y {
        return None;
    }
    let transform = format!("translate({:.1} {:.1})rotate(90)", from.x, from.y + GAP_PX);
    Some((call.look().name(), transform, text))
}

/// Returns both ends of the centre line of a bar.
pub(super) fn ends(call: &Call, view: &DiagramView, layout: &DiagramLayout) -> (Point, Point) {
    let line = Lifeline::Client(call.client);
    let end_us = call.end.as_ref().map_or(view.now_us, |end| end.at.at_us);
    let from = layout.point(line, call.began.at_us);
    let to = layout.point(line, end_us);
    // Bars must not cover the names of the lines.
    let from = Point { y: from.y.max(layout.top()), ..from };
    (from, Point { y: to.y.max(from.y + LENGTH_PX_MIN), ..to })
}

#[cfg(test)]
mod tests {
    use super::super::view::diagram_of;
    use super::*;
    use crate::msg::DiagramWindow;
    use crate::test_support::test_run::TestRun;

    #[test]
    fn a_bar_is_open_below_until_its_operation_ends_and_has_words_where_there_is_room() {
        let (mut sample, _) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.run_for(200);
        sample.set("city", "Rome");
        sample.run_for(10);
        let of = |span_us| {
            let view = diagram_of(sample.world(), sample.past(), DiagramWindow { end_us: None, span_us });
            let layout = DiagramLayout::new(&view, 400.0, 600.0);
            (bars(&view, &layout), labels(&view, &layout))
        };
        let (paths, words) = of(300_000);
        let looks: Vec<(&str, bool)> = paths.iter().map(|path| (path.look, path.d.ends_with('Z'))).collect();
        assert_eq!(looks, [("write", true), ("open", false)]);
        assert_eq!(words.iter().map(|(.., text)| text.as_str()).collect::<Vec<_>>(), ["city = Oslo"]);
        let (_, words) = of(3_000_000);
        assert!(words.is_empty(), "{words:?}");
    }
}
