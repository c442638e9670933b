//! One shape for each kind of message, as SVG around its centre. The colours come from the style sheet.

use std::f64::consts::SQRT_2;

use crate::graphics::plane::Point;
use crate::graphics::text_width::text_width;
use crate::stage_layout::messages_in_flight::MessageShape;

const TICK: &str = r#"<path class="mark" d="M-3.6 0.2l2.6 2.8 4.8 -5.8"/>"#;
const CROSS: &str = r#"<path class="mark" d="M-3 -3l6 6m0 -6l-6 6"/>"#;
const LOSS: &str = r#"<path class="loss" d="M-6 -6L6 6M6 -6L-6 6"/>"#;
/// The path of the crown on a leader, in the units of a node's drawing.
pub const CROWN: &str = "M-14 -51l-3 -14 10 6 7 -9 7 9 10 -6 -3 14z";
/// The height of a pill, the shape of a message with words.
pub const PILL_HEIGHT: f64 = 24.0;
/// The room on both sides of a pill's words.
pub const PILL_PADDING: f64 = 8.0;
/// The size of the font on a pill.
const PILL_FONT: f64 = 12.5;

/// Returns the markup of a message. It contains no text from users: the caller sets the words of a pill.
pub fn draw(shape: &MessageShape) -> String {
    let (reach, body) = sprite(shape);
    let hit = (reach + 3.0).max(14.0);
    let area = |class| block(class, [-hit, -14.0, 2.0 * hit, 28.0], 14.0);
    let target = if matches!(shape, MessageShape::Pill { .. }) { "hit" } else { "hit wordless" };
    format!(r#"<title></title>{}{}<g class="figure">{body}</g>{LOSS}"#, area(target), area("hold"))
}

/// Returns the width of a pill with these words.
pub fn pill_width(words: &str) -> f64 {
    (PILL_FONT * text_width(words) + 2.0 * PILL_PADDING + 4.0).round()
}

/// Returns the markup of a shape alone.
#[cfg(test)]
pub(crate) fn figure(shape: &MessageShape) -> String {
    sprite(shape).1
}

/// Returns how far a shape extends from its centre to both sides.
pub fn reach(shape: &MessageShape) -> f64 {
    sprite(shape).0
}

/// Returns how far the shape extends to both sides, and its markup. The markup has only paths and texts, so that a
/// canvas can draw it too.
fn sprite(shape: &MessageShape) -> (f64, String) {
    match shape {
        MessageShape::VoteRequest { pre_vote } => {
            (9.0, diamond(13.0, if *pre_vote { "hollow" } else { "wash" }))
        }
        MessageShape::VoteReply { pre_vote, granted } => {
            let class = if *pre_vote { "hollow" } else { "plain" };
            (12.0, diamond(17.0, class) + mark(*granted))
        }
        MessageShape::Heartbeat => (11.0, circle("glow", 12.0) + &circle("solid", 5.5)),
        MessageShape::HeartbeatReply => (11.0, circle("glow", 10.0) + &circle("plain", 3.8)),
        MessageShape::Entries { hues, count } => boxes(hues, *count),
        MessageShape::AppendReply { accepted } => {
            (9.0, circle("plain", 8.5) + mark(*accepted))
        }
        MessageShape::Snapshot => (
            12.0,
            r#"<path class="wash" d="M-9 -7v14c0 4 18 4 18 0v-14c0 -4 -18 -4 -18 0c0 4 18 4 18 0M-9 0c0 4 18 4 18 0"/>"#
                .to_owned(),
        ),
        MessageShape::SnapshotReply => (10.0, block("plain", [-8.0, -8.0, 16.0, 16.0], 3.0) + TICK),
        MessageShape::TimeoutNow => (
            11.0,
            r#"<path class="wash" d="M2 -11l-9 13h6l-2 9 10 -13h-6l3 -9z"/>"#.to_owned(),
        ),
        MessageShape::Call { request } => (9.0, block(pill_class(*request), [-9.0, -5.0, 18.0, 10.0], 5.0)),
        MessageShape::Pill { words, request } => {
            let (half, radius) = (pill_width(words) / 2.0, PILL_HEIGHT / 2.0);
            let pill = block(pill_class(*request), [-half, -radius, 2.0 * half, PILL_HEIGHT], radius);
            (half, pill + r#"<text y="4.4"></text>"#)
        }
    }
}

fn pill_class(request: bool) -> &'static str {
    if request { "pill solid" } else { "pill plain" }
}

fn circle(class: &str, radius: f64) -> String {
    block(class, [-radius, -radius, 2.0 * radius, 2.0 * radius], radius)
}

fn block(class: &str, area: [f64; 4], radius: f64) -> String {
    path(class, &rounded_path(area, radius))
}

fn path(class: &str, way: &str) -> String {
    format!(r#"<path class="{class}" d="{way}"/>"#)
}

/// Returns a rectangle with round corners, from its left edge, top edge, width and height.
pub(super) fn rounded_path([left, top, width, height]: [f64; 4], radius: f64) -> String {
    let (right, bottom) = (left + width, top + height);
    let corners = [
        [(right - radius, top), (right, top + radius)],
        [(right, bottom - radius), (right - radius, bottom)],
        [(left + radius, bottom), (left, bottom - radius)],
        [(left, top + radius), (left + radius, top)],
    ];
    outline(corners, radius)
}

/// Returns a square that stands on a corner, with slightly rounded corners.
fn diamond(side: f64, class: &str) -> String {
    let (cut, rest) = (1.4, side / SQRT_2 - 1.4);
    let corners = [
        [(-cut, -rest), (cut, -rest)],
        [(rest, -cut), (rest, cut)],
        [(cut, rest), (-cut, rest)],
        [(-rest, cut), (-rest, -cut)],
    ];
    path(class, &outline(corners, 2.0))
}

/// Returns a closed path through round corners, clockwise. Each corner is given by the two ends of its arc.
fn outline(corners: [[(f64, f64); 2]; 4], radius: f64) -> String {
    let arcs = corners.map(|ends| {
        let [from, to] = ends.map(|(x, y)| Point { x, y });
        format!("{from}A{radius} {radius} 0 0 1 {to}")
    });
    format!("M{}z", arcs.join("L"))
}

fn mark(good: bool) -> &'static str {
    if good { TICK } else { CROSS }
}

fn boxes(hues: &[u8], count: usize) -> (f64, String) {
    if count > hues.len() {
        let hue = hues.first().copied().unwrap_or(0);
        let behind = block("wash", [-10.0, -9.0, 26.0, 15.0], 3.0);
        let front = block("wash", [-13.0, -6.0, 26.0, 15.0], 3.0);
        let body =
            format!(r#"<g data-hue="{hue}">{behind}{front}<text class="count" y="5.5">{count}</text></g>"#);
        return (16.0, body);
    }
    let half = 6.0 * hues.len() as f64;
    let body = hues.iter().enumerate().map(|(position, hue)| {
        let one = block("wash", [12.0 * position as f64 - half + 0.5, -7.0, 11.0, 14.0], 3.0);
        format!(r#"<g data-hue="{hue}">{one}</g>"#)
    });
    (half, body.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_never_become_markup() {
        let shape = MessageShape::Pill { words: "set <script>".to_owned(), request: true };
        assert!(!draw(&shape).contains("script"));
    }

    #[test]
    fn an_append_entries_has_a_box_for_each_entry_or_their_number() {
        let boxes = |count| {
            let hues = vec![1; count];
            draw(&MessageShape::Entries { hues, count }).matches("<path class=\"wash\"").count()
        };
        assert_eq!(boxes(1), 1);
        assert_eq!(boxes(4), 4);
        let many = draw(&MessageShape::Entries { hues: vec![1; 4], count: 64 });
        assert!(many.contains(">64<"));
    }

    /// No two kinds of messages look the same.
    #[test]
    fn every_kind_has_a_shape_of_its_own() {
        let mut shapes = vec![
            draw(&MessageShape::Heartbeat),
            draw(&MessageShape::HeartbeatReply),
            draw(&MessageShape::Snapshot),
            draw(&MessageShape::SnapshotReply),
            draw(&MessageShape::TimeoutNow),
            draw(&MessageShape::Entries { hues: vec![1], count: 1 }),
        ];
        for flag in [true, false] {
            shapes.push(draw(&MessageShape::VoteRequest { pre_vote: flag }));
            shapes.push(draw(&MessageShape::AppendReply { accepted: flag }));
            shapes.push(draw(&MessageShape::Call { request: flag }));
            for granted in [true, false] {
                shapes.push(draw(&MessageShape::VoteReply { pre_vote: flag, granted }));
            }
        }
        let all = shapes.len();
        shapes.sort_unstable();
        shapes.dedup();
        assert_eq!(shapes.len(), all);
    }
}
