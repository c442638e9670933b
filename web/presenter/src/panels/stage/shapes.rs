//! One shape for each kind of message, as SVG around its centre. The colours come from the style sheet.

use std::f64::consts::SQRT_2;

use crate::graphics::plane::Point;
use crate::graphics::text_width::text_width;
use crate::stage_layout::messages_in_flight::MessageShape;

const TICK: &str = r#"<path class="mark" d="M-3.6 0.2l2.6 2.8 4.8 -5.8"/>"#;
const CROSS: &str = r#"<path class="mark" d="M-3 -3l6 6m0 -6l-6 6"/>"#;
const LOSS: &str = r#"<path class="loss" d="M-6 -6L6 6M6 -6L-6 6"/>"#;
const CYLINDER: &str = r#"<path class="wash" d="M-9 -7v14c0 4 18 4 18 0v-14c0 -4 -18 -4 -18 0c0 4 18 4 18 0M-9 0c0 4 18 4 18 0"/>"#;
const LIGHTNING: &str = r#"<path class="wash" d="M2 -11l-9 13h6l-2 9 10 -13h-6l3 -9z"/>"#;
/// The path of the crown on a leader, in the units of a node's drawing.
pub const CROWN: &str = "M-14 -51l-3 -14 10 6 7 -9 7 9 10 -6 -3 14z";
/// The path of the arrow that shows where a stopped message goes. It points to the right.
pub const ARROW: &str = "M-6 0H6M1 -4.5L6 0L1 4.5";
/// The height of a pill, the shape of a message with words.
pub const PILL_HEIGHT: f64 = 24.0;
/// The room on both sides of a pill's words.
pub const PILL_PADDING: f64 = 8.0;
/// The size of the font on a pill.
const PILL_FONT: f64 = 12.5;
/// What the words of a pill need beyond their estimated width.
const PILL_WORDS_MARGIN: f64 = 4.0;
/// The element for those words, on their baseline.
const PILL_TEXT: &str = r#"<text y="4.4"></text>"#;

/// Half the height of the area in which a click hits a message.
const HIT_RADIUS: f64 = 14.0;
/// How far that area extends beyond a wide shape.
const HIT_MARGIN: f64 = 3.0;

// The sizes of the shapes. A reach is how far a shape extends to both sides. An area is left, top, width and height.
const VOTE_REQUEST_REACH: f64 = 9.0;
const VOTE_REQUEST_SIDE: f64 = 13.0;
const VOTE_REPLY_REACH: f64 = 12.0;
const VOTE_REPLY_SIDE: f64 = 17.0;
const HEARTBEAT_REACH: f64 = 11.0;
const HEARTBEAT_RADIUS: f64 = 5.5;
const HEARTBEAT_GLOW_RADIUS: f64 = 12.0;
const HEARTBEAT_REPLY_RADIUS: f64 = 3.8;
const HEARTBEAT_REPLY_GLOW_RADIUS: f64 = 10.0;
const APPEND_REPLY_REACH: f64 = 9.0;
const APPEND_REPLY_RADIUS: f64 = 8.5;
const SNAPSHOT_REACH: f64 = 12.0;
const SNAPSHOT_REPLY_REACH: f64 = 10.0;
const SNAPSHOT_REPLY_AREA: [f64; 4] = [-8.0, -8.0, 16.0, 16.0];
const TIMEOUT_NOW_REACH: f64 = 11.0;
const CALL_REACH: f64 = 9.0;
const CALL_RADIUS: f64 = 5.0;
const CALL_REPLY_REACH: f64 = 11.0;
const CALL_REPLY_RADIUS: f64 = 7.5;
const ENTRY_WIDTH: f64 = 11.0;
const ENTRY_HEIGHT: f64 = 14.0;
const ENTRY_GAP: f64 = 1.0;
const PILE_REACH: f64 = 16.0;
const PILE_BACK_AREA: [f64; 4] = [-10.0, -9.0, 26.0, 15.0];
const PILE_FRONT_AREA: [f64; 4] = [-13.0, -6.0, 26.0, 15.0];
const PILE_BASELINE: f64 = 5.5;
const BOX_CORNER_RADIUS: f64 = 3.0;
const DIAMOND_CORNER_RADIUS: f64 = 2.0;
/// How far from a diamond's tip its rounding begins, along each axis.
const DIAMOND_CORNER_CUT: f64 = 1.4;

/// Returns the markup of a message. It contains no text from users: the caller sets the words of a pill.
pub fn draw(shape: &MessageShape) -> String {
    let (reach, body) = sprite(shape);
    let hit_reach = (reach + HIT_MARGIN).max(HIT_RADIUS);
    let hit = capsule("hit", hit_reach, HIT_RADIUS);
    let hold = capsule("hold", hit_reach, HIT_RADIUS);
    format!(r#"{hit}{hold}<g class="figure">{body}</g>{LOSS}"#)
}

/// Returns the width of a pill with these words.
pub fn pill_width(words: &str) -> f64 {
    (PILL_FONT * text_width(words) + 2.0 * PILL_PADDING + PILL_WORDS_MARGIN).round()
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
            let class = if *pre_vote { "hollow" } else { "wash" };
            (VOTE_REQUEST_REACH, diamond(VOTE_REQUEST_SIDE, class))
        }
        MessageShape::VoteReply { pre_vote, granted } => {
            let class = if *pre_vote { "hollow" } else { "plain" };
            (VOTE_REPLY_REACH, diamond(VOTE_REPLY_SIDE, class) + mark(*granted))
        }
        MessageShape::Heartbeat => {
            let glow = circle("glow", HEARTBEAT_GLOW_RADIUS);
            (HEARTBEAT_REACH, glow + &circle("solid", HEARTBEAT_RADIUS))
        }
        MessageShape::HeartbeatReply => {
            let glow = circle("glow", HEARTBEAT_REPLY_GLOW_RADIUS);
            (HEARTBEAT_REACH, glow + &circle("plain", HEARTBEAT_REPLY_RADIUS))
        }
        MessageShape::Entries { hues, count } if *count > hues.len() => (PILE_REACH, pile(hues, *count)),
        MessageShape::Entries { hues, .. } => boxes(hues),
        MessageShape::AppendReply { accepted } => {
            (APPEND_REPLY_REACH, circle("plain", APPEND_REPLY_RADIUS) + mark(*accepted))
        }
        MessageShape::Snapshot => (SNAPSHOT_REACH, CYLINDER.to_owned()),
        MessageShape::SnapshotReply => {
            (SNAPSHOT_REPLY_REACH, block("plain", SNAPSHOT_REPLY_AREA, BOX_CORNER_RADIUS) + TICK)
        }
        MessageShape::TimeoutNow => (TIMEOUT_NOW_REACH, LIGHTNING.to_owned()),
        MessageShape::Call => (CALL_REACH, capsule("pill solid", CALL_REACH, CALL_RADIUS)),
        MessageShape::CallReply { is_served } => {
            (CALL_REPLY_REACH, capsule("pill plain", CALL_REPLY_REACH, CALL_REPLY_RADIUS) + mark(*is_served))
        }
        MessageShape::Pill { words, request } => {
            let reach = pill_width(words) / 2.0;
            (reach, capsule(pill_class(*request), reach, PILL_HEIGHT / 2.0) + PILL_TEXT)
        }
    }
}

fn pill_class(request: bool) -> &'static str {
    if request { "pill solid" } else { "pill plain" }
}

fn circle(class: &str, radius: f64) -> String {
    capsule(class, radius, radius)
}

/// Returns a bar around the origin whose ends are half circles.
fn capsule(class: &str, reach: f64, radius: f64) -> String {
    block(class, [-reach, -radius, 2.0 * reach, 2.0 * radius], radius)
}

fn block(class: &str, area: [f64; 4], radius: f64) -> String {
    path(class, &rounded_path(area, radius))
}

fn path(class: &str, way: &str) -> String {
    format!(r#"<path class="{class}" d="{way}"/>"#)
}

/// Returns a rectangle with round corners, from its left edge, top edge, width and height.
pub(super) fn rounded_path([left, top, width, height]: [f64; 4], radius: f64) -> String {
    let right = left + width;
    let bottom = top + height;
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
    let cut = DIAMOND_CORNER_CUT;
    let rest = side / SQRT_2 - cut;
    let corners = [
        [(-cut, -rest), (cut, -rest)],
        [(rest, -cut), (rest, cut)],
        [(cut, rest), (-cut, rest)],
        [(-rest, cut), (-rest, -cut)],
    ];
    path(class, &outline(corners, DIAMOND_CORNER_RADIUS))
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

/// Returns two boxes behind each other with a number, for more entries than can be drawn.
fn pile(hues: &[u8], count: usize) -> String {
    let hue = hues.first().copied().unwrap_or(0);
    let back = block("wash", PILE_BACK_AREA, BOX_CORNER_RADIUS);
    let front = block("wash", PILE_FRONT_AREA, BOX_CORNER_RADIUS);
    format!(r#"<g data-hue="{hue}">{back}{front}<text class="count" y="{PILE_BASELINE}">{count}</text></g>"#)
}

/// Returns the reach and the markup of a row with a box for each entry.
fn boxes(hues: &[u8]) -> (f64, String) {
    let step = ENTRY_WIDTH + ENTRY_GAP;
    let reach = step / 2.0 * hues.len() as f64;
    let body = hues.iter().enumerate().map(|(position, hue)| {
        let left = step * position as f64 - reach + ENTRY_GAP / 2.0;
        let entry = block("wash", [left, -ENTRY_HEIGHT / 2.0, ENTRY_WIDTH, ENTRY_HEIGHT], BOX_CORNER_RADIUS);
        format!(r#"<g data-hue="{hue}">{entry}</g>"#)
    });
    (reach, body.collect())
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
            draw(&MessageShape::Call),
            draw(&MessageShape::Entries { hues: vec![1], count: 1 }),
        ];
        for flag in [true, false] {
            shapes.push(draw(&MessageShape::VoteRequest { pre_vote: flag }));
            shapes.push(draw(&MessageShape::AppendReply { accepted: flag }));
            shapes.push(draw(&MessageShape::CallReply { is_served: flag }));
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
