//! Draws arrows and marks as SVG paths. All that look alike share one path, so that thousands can be drawn at once.

use super::layout::{BAND_PX, DiagramLayout};
use super::view::{Arrow, DiagramView};
use crate::graphics::path::PathView;
use crate::graphics::plane::{Point, line};
use crate::history::diagram_data::{Lifeline, MarkKind, SentMessage};

/// Length of the strokes of an arrow's head.
const HEAD_PX: f64 = 6.0;
/// Distance between the cross of a lost message and a line, as a fraction of the distance between two lines. The cross
/// is beside the sender's line if the message was lost at once, else beside the receiver's.
const LOST_ASIDE: f64 = 0.4;
/// The cosine and the sine of half the angle of an arrow's head.
const HEAD_TURN: (f64, f64) = (0.91, 0.41);
/// The cross at the end of a lost message.
const CROSS: &str = "m-4 -4l8 8m0 -8l-8 8";

/// Returns all arrows.
pub fn paths(view: &DiagramView, layout: &DiagramLayout) -> Vec<PathView> {
    let mut paths: Vec<PathView> = Vec::new();
    for arrow in &view.arrows {
        draw(arrow, layout, add_to(&mut paths, look(arrow), arrow.message.hue));
    }
    paths
}

/// Returns the path for this look and hue. Adds it if there is none yet.
pub(super) fn add_to<'a>(
    paths: &'a mut Vec<PathView>,
    look: &'static str,
    hue: Option<u8>,
) -> &'a mut String {
    let known = paths.iter().position(|path| (path.look, path.hue) == (look, hue));
    let position = known.unwrap_or_else(|| {
        paths.push(PathView { look, hue, ..PathView::default() });
        paths.len() - 1
    });
    &mut paths[position].d
}

/// Returns both ends of the visible part of an arrow.
pub(super) fn ends(arrow: &Arrow, layout: &DiagramLayout) -> (Point, Point) {
    let SentMessage { from, to, sent, lost, .. } = arrow.message;
    let from = layout.point(from, sent.at_us);
    let to = layout.point(to, arrow.tip_us);
    let way = to.x - from.x;
    // The cross of a lost message is between two lines. On a line, it would look as if the message had arrived there.
    let aside = LOST_ASIDE * layout.line_width() * way.signum();
    let x = if !lost {
        // The head stands before the receiver's band, on which it could not be seen.
        from.x + (way - BAND_PX * way.signum()) * arrow.tip
    } else if arrow.tip_us == sent.at_us {
        from.x + aside
    } else {
        to.x - aside
    };
    (from, Point { x, y: to.y })
}

fn look(arrow: &Arrow) -> &'static str {
    match arrow.message {
        SentMessage { lost: true, .. } => "lost",
        SentMessage { is_minor: true, .. } => "light",
        SentMessage { says_yes: Some(true), .. } => "yes",
        SentMessage { says_yes: Some(false), .. } => "no",
        _ => "full",
    }
}

/// Appends an arrow to the path `d`. A yes has a closed head, and a no ends in a bar. A very short one has no head.
fn draw(arrow: &Arrow, layout: &DiagramLayout, d: &mut String) {
    let (from, to) = ends(arrow, layout);
    *d += &line(from, to);
    if arrow.message.lost {
        *d += CROSS;
        return;
    }
    let length = from.distance(to);
    if length < 2.0 * HEAD_PX {
        return;
    }
    // The two strokes of the head point back along the arrow, turned to either side.
    let x = (to.x - from.x) / length * HEAD_PX;
    let y = (to.y - from.y) / length * HEAD_PX;
    if arrow.message.says_yes == Some(false) {
        *d += &format!("m{}l{}", Point { x: -y, y: x }, Point { x: 2.0 * y, y: -2.0 * x });
        return;
    }
    let (cos, sin) = HEAD_TURN;
    let left = Point { x: -x * cos + y * sin, y: -x * sin - y * cos };
    let right = Point { x: -x * cos - y * sin, y: x * sin - y * cos };
    if look(arrow) == "yes" {
        *d += &format!("m0 0l{left}l{}z", right.moved(left, -1.0));
    } else {
        *d += &format!("l{left}M{to}l{right}");
    }
}

/// Returns the parts of the nodes' lines in which the causes of the selected event happened.
pub fn stretches(view: &DiagramView, layout: &DiagramLayout) -> Vec<PathView> {
    let mut d = String::new();
    for (node, (first, last)) in &view.causes.spans {
        let node = Lifeline::Node(*node);
        d += &line(layout.point(node, *first), layout.point(node, *last));
    }
    vec![PathView { look: "stretch", d, ..PathView::default() }]
}

/// Returns the marks of the nodes, as one path for each kind.
pub fn symbols(view: &DiagramView, layout: &DiagramLayout) -> Vec<PathView> {
    let mut paths = Vec::new();
    for (kind, look, drawing) in KINDS {
        for mark in view.marks.iter().filter(|mark| mark.what == kind) {
            let at = layout.point(Lifeline::Node(mark.node), mark.at.at_us);
            *add_to(&mut paths, look, None) += &format!("M{at}{drawing}");
        }
    }
    paths
}

/// The drawing of each kind of mark, relative to its position.
const KINDS: [(MarkKind, &str, &str); 6] = [
    (MarkKind::TimedOut, "timed-out", "m-5 0a5 5 0 1 0 10 0a5 5 0 1 0 -10 0m5 -3v3h3"),
    (MarkKind::Committed, "committed", "m-4 0l3 3l5 -6"),
    (MarkKind::Crashed, "crashed", "m-6 -6l12 12m0 -12l-12 12"),
    (MarkKind::Restarted, "restarted", "m-5 4l5 -8l5 8z"),
    (MarkKind::Snapshot, "snapshot", "m-5 -4h10v8h-10z"),
    (MarkKind::Broken, "broken", "m0 -8v9m0 3v2"),
];

#[cfg(test)]
mod tests {

    use super::super::view::diagram_of;
    use super::*;
    use crate::msg::DiagramWindow;
    use crate::test_support::test_run::TestRun;

    #[test]
    fn arrows_of_one_style_share_a_path_and_none_is_missing() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.crash(leader);
        sample.run_for(1_000);
        let window = DiagramWindow { end_us: None, span_us: 1_500_000 };
        let view = diagram_of(sample.world(), sample.past(), window);
        let layout = DiagramLayout::new(&view, 360.0, 500.0);
        let paths = paths(&view, &layout);
        let mut kinds: Vec<_> = paths.iter().map(|path| (path.look, path.hue)).collect();
        let count = kinds.len();
        kinds.sort_unstable();
        kinds.dedup();
        assert_eq!(kinds.len(), count);
        let begun: usize = paths.iter().map(|path| path.d.matches("L").count()).sum();
        assert_eq!(begun, view.arrows.len());
        assert!(kinds.iter().any(|(look, _)| *look == "lost"));
        let crossed = symbols(&view, &layout).into_iter().find(|path| path.look == "crashed");
        assert_eq!(crossed.map(|path| path.d.matches('M').count()), Some(1));
    }
}
