//! Finds the item under the pointer, and the one before the selected item.

use super::layout::DiagramLayout;
use super::paths::ends;
use super::view::{Arrow, DiagramView};
use super::{bars, strings};
use crate::graphics::plane::Point;
use crate::history::client_calls::Call;
use crate::history::diagram_data::{EventTime, Lifeline};

/// Maximum distance between the pointer and the item that it points at.
const REACH_PX: f64 = 9.0;

/// An item on the diagram: a mark, a bar or an arrow.
#[derive(Clone, Debug, PartialEq)]
pub struct Hit {
    /// The moment to which a click on it leads.
    pub moment: EventTime,
    /// Its description, in a sentence.
    pub text: String,
    /// Its line, if it is an arrow or a bar.
    pub line: Option<(Point, Point)>,
    pub at: Point,
}

/// Returns the item at this position: a mark, else the bar of an operation, else the nearest arrow.
pub fn hit(view: &DiagramView, layout: &DiagramLayout, at: Point) -> Option<Hit> {
    let marks = view.marks.iter().map(|mark| {
        let position = layout.point(Lifeline::Node(mark.node), mark.at.at_us);
        let text = strings::mark(mark, view.name(Lifeline::Node(mark.node)));
        (distance(at, position, position), Hit { moment: mark.at, text, line: None, at: position })
    });
    if let Some(mark) = nearest(marks) {
        return Some(mark);
    }
    // Later bars lie on top.
    for call in view.calls.iter().rev() {
        let (from, to) = bars::ends(call, view, layout);
        if distance(at, from, to) <= bars::HALF_PX {
            return Some(of_call(call, view, layout));
        }
    }
    let arrows = view.arrows.iter().map(|arrow| {
        let (from, to) = ends(arrow, layout);
        (distance(at, from, to), arrow)
    });
    nearest(arrows).map(|arrow| of_arrow(arrow, view, layout))
}

/// Returns the nearest item within reach. Each item comes with its distance.
fn nearest<T>(all: impl Iterator<Item = (f64, T)>) -> Option<T> {
    let near = all.filter(|(distance, _)| *distance <= REACH_PX);
    near.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, found)| found)
}

/// Returns the arrow or the bar of the selected event, if it is drawn.
pub fn selected(view: &DiagramView, layout: &DiagramLayout) -> Option<Hit> {
    let event = view.causes.event?;
    for arrow in &view.arrows {
        if arrow.message.sent.event == event || arrow.message.end.is_some_and(|end| end.event == event) {
            return Some(of_arrow(arrow, view, layout));
        }
    }
    let call = view.calls.iter().find(|call| call.is_of(event))?;
    Some(of_call(call, view, layout))
}

/// Returns the moment of the last arrow or bar before the selected event, or else of the last one in view. The diagram
/// ends at the present, so only the session can find a later one.
pub fn previous(view: &DiagramView) -> Option<EventTime> {
    let moments = view.arrows.iter().map(Arrow::moment).chain(view.calls.iter().map(Call::moment));
    let earlier = moments.filter(|moment| view.causes.event.is_none_or(|here| moment.event < here));
    earlier.max_by_key(|moment| moment.event)
}

fn of_arrow(arrow: &Arrow, view: &DiagramView, layout: &DiagramLayout) -> Hit {
    let (from, to) = ends(arrow, layout);
    let message = &arrow.message;
    let mut text = strings::message(message, view.name(message.from), view.name(message.to));
    if let Some(words) = view.wordings_of(arrow).first() {
        text += &format!(" It says “{words}”.");
    }
    Hit { moment: arrow.moment(), text, line: Some((from, to)), at: to }
}

fn of_call(call: &Call, view: &DiagramView, layout: &DiagramLayout) -> Hit {
    let (from, to) = bars::ends(call, view, layout);
    let by_lease = view.by_lease.contains(&call.moment());
    let text = strings::call(call, view.name(Lifeline::Client(call.client)), by_lease);
    Hit { moment: call.moment(), text, line: Some((from, to)), at: to }
}

/// Returns the distance between a point and a line segment.
fn distance(at: Point, from: Point, to: Point) -> f64 {
    let (x, y) = (to.x - from.x, to.y - from.y);
    let length = x * x + y * y;
    let part = if length == 0.0 { 0.0 } else { ((at.x - from.x) * x + (at.y - from.y) * y) / length };
    at.distance(from.towards(to, part.clamp(0.0, 1.0)))
}

#[cfg(test)]
mod tests {
    use super::super::view::diagram_of;
    use super::*;
    use crate::msg::DiagramWindow;
    use crate::test_support::test_run::TestRun;

    fn view() -> (DiagramView, DiagramLayout) {
        let (sample, _) = TestRun::with_leader();
        let window = DiagramWindow { end_us: None, span_us: 150_000 };
        let view = diagram_of(sample.world(), sample.past(), window);
        let layout = DiagramLayout::new(&view, 360.0, 500.0);
        (view, layout)
    }

    #[test]
    fn the_middle_of_an_arrow_hits_it_and_the_edge_of_the_sheet_hits_nothing() {
        let (view, layout) = view();
        let arrow = view.arrows.last().expect("heartbeats");
        let (from, to) = ends(arrow, &layout);
        let found = hit(&view, &layout, from.middle(to)).expect("an arrow");
        assert!(found.line.is_some() && found.text.contains("node-"), "{}", found.text);
        assert_eq!(hit(&view, &layout, Point { x: 0.0, y: 0.0 }), None);
    }

    #[test]
    fn arrows_are_visited_in_the_order_of_events() {
        let (mut view, layout) = view();
        let last = previous(&view).expect("the last one");
        view.causes.event = Some(last.event);
        assert!(selected(&view, &layout).is_some());
        let before = previous(&view).expect("one before");
        assert!(before.event < last.event);
    }
}
