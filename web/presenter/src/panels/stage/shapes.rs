//! One shape for each kind of message, as SVG around its centre. The colours come from the style sheet.

use std::f64::consts::SQRT_2;

use super::drawing::polygon;
use crate::graphics::entry::Mark;
use crate::graphics::plane::Point;
use crate::graphics::text_width::text_width;
use crate::stage_layout::messages_in_flight::{EntryLook, MessageShape, PillLook};

const TICK: &str = r#"<path class="mark" d="M-4.8 0.3l3.5 3.7 6.4 -7.7"/>"#;
const CROSS: &str = r#"<path class="mark" d="M-4 -4l8 8m0 -8l-8 8"/>"#;
const LOSS: &str = r#"<path class="loss" d="M-6 -6L6 6M6 -6L-6 6"/>"#;
const CYLINDER: &str = r#"<path class="wash" d="M-11 -9v18c0 5 22 5 22 0v-18c0 -5 -22 -5 -22 0c0 5 22 5 22 0M-11 0c0 5 22 5 22 0"/>"#;
const LIGHTNING: &str = r#"<path class="wash" d="M2.5 -14l-11.5 16.5h7.5l-2.5 11.5 13 -16.5h-8l4 -11.5z"/>"#;
/// The crown in a no-op, from the middle of its box.
const SMALL_CROWN: &str = "m-6.5 -3.5l3.6 3.4 2.9 -5 2.9 5 3.6 -3.4 -1.6 8.7h-9.8z";
/// The path of the crown on a leader, in the units of a node's drawing.
pub const CROWN: &str = "M-14 -51l-3 -14 10 6 7 -9 7 9 10 -6 -3 14z";
/// The path of the arrow that shows where a waiting message of a lecture goes. It points to the right.
pub const ARROW: &str = "M-6 0H6M1 -4.5L6 0L1 4.5";
/// The height of a pill, the shape of a message with words.
const PILL_HEIGHT: f64 = 24.0;
/// The room on both sides of a pill's words.
pub const PILL_PADDING: f64 = 8.0;
/// The size of the font on a pill.
const PILL_FONT: f64 = 12.5;
/// What the words of a pill need beyond their estimated width.
const PILL_WORDS_MARGIN: f64 = 4.0;
/// The element for those words, on their baseline.
const PILL_TEXT: &str = r#"<text y="4.4"></text>"#;

/// The length and half the width of a *nose*, the arrowhead that shows where a message goes.
pub(super) const NOSE_LENGTH: f64 = 12.5;
const NOSE_HALF_WIDTH: f64 = 5.5;
/// The depth of the notch in its base. Without it, any of its three corners could be the tip.
const NOSE_NOTCH: f64 = 3.0;
/// The distance of a nose from its message. Joined to a dot, it would look like a comet's tail, and so point backwards.
const NOSE_GAP: f64 = 0.5;
/// The radius of the circle that stands for a diamond when its nose is placed.
const DIAMOND_RADIUS: f64 = 12.0;

/// Half the height of the area in which a click hits a message.
const HIT_RADIUS: f64 = 14.0;
/// How far that area extends beyond a wide shape.
const HIT_MARGIN: f64 = 3.0;

// The sizes of the shapes. A reach is how far a shape extends to both sides. An area is left, top, width and height.
const VOTE_REQUEST_REACH: f64 = 13.0;
const VOTE_REQUEST_SIDE: f64 = 19.0;
const VOTE_REPLY_REACH: f64 = 14.0;
const VOTE_REPLY_SIDE: f64 = 21.0;
const HEARTBEAT_REACH: f64 = 12.0;
const HEARTBEAT_RADIUS: f64 = 7.0;
const HEARTBEAT_GLOW_RADIUS: f64 = 13.0;
const HEARTBEAT_REPLY_RADIUS: f64 = 5.0;
const HEARTBEAT_REPLY_GLOW_RADIUS: f64 = 11.0;
const APPEND_REPLY_RADIUS: f64 = 11.5;
const SNAPSHOT_REACH: f64 = 13.0;
const SNAPSHOT_REPLY_REACH: f64 = 12.0;
const SNAPSHOT_REPLY_AREA: [f64; 4] = [-10.5, -10.5, 21.0, 21.0];
const TIMEOUT_NOW_REACH: f64 = 13.0;
const CALL_REACH: f64 = 13.0;
const CALL_RADIUS: f64 = 7.5;
const CALL_REPLY_REACH: f64 = 14.0;
const CALL_REPLY_RADIUS: f64 = 9.5;
const ENTRY_WIDTH: f64 = 22.0;
const ENTRY_HEIGHT: f64 = 22.0;
const ENTRY_GAP: f64 = 2.0;
const PILE_REACH: f64 = 19.0;
const PILE_BACK_AREA: [f64; 4] = [-14.0, -12.0, 32.0, 20.0];
const PILE_FRONT_AREA: [f64; 4] = [-18.0, -8.0, 32.0, 20.0];
const PILE_BASELINE: f64 = 6.5;
pub(super) const BOX_CORNER_RADIUS: f64 = 5.0;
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

/// Returns the width and the height of a shape on a stage with this scale.
pub fn size_of_shape(shape: &MessageShape, scale: f64) -> (f64, f64) {
    let width = match shape {
        MessageShape::Pill { words, .. } => pill_width(words),
        mark => 2.0 * reach(mark),
    };
    (width * scale, width.min(PILL_HEIGHT) * scale)
}

/// Returns how far a shape extends from its centre to both sides.
pub fn reach(shape: &MessageShape) -> f64 {
    sprite(shape).0
}

/// The visible part of a message, as a rectangle with round corners. It tells where the nose begins.
#[derive(Clone, Copy, Debug, Default)]
pub struct Body {
    pub(super) half_width: f64,
    pub(super) half_height: f64,
    pub(super) corner_radius: f64,
}

impl Body {
    pub fn of(shape: &MessageShape) -> Body {
        let bar = |half_width, radius| Body { half_width, half_height: radius, corner_radius: radius };
        match shape {
            MessageShape::Heartbeat => bar(HEARTBEAT_RADIUS, HEARTBEAT_RADIUS),
            MessageShape::HeartbeatReply => bar(HEARTBEAT_REPLY_RADIUS, HEARTBEAT_REPLY_RADIUS),
            MessageShape::VoteRequest { .. } | MessageShape::VoteReply { .. } => {
                bar(DIAMOND_RADIUS, DIAMOND_RADIUS)
            }
            MessageShape::Call => bar(CALL_REACH, CALL_RADIUS),
            MessageShape::CallReply { .. } => bar(CALL_REPLY_REACH, CALL_REPLY_RADIUS),
            MessageShape::Entries { .. } | MessageShape::Pill { look: PillLook::Entry(_), .. } => {
                Body { corner_radius: BOX_CORNER_RADIUS, ..bar(reach(shape), PILL_HEIGHT / 2.0) }
            }
            _ => bar(reach(shape), PILL_HEIGHT / 2.0),
        }
    }

    /// Whether it covers a point, if it is drawn at this centre and scale.
    pub fn covers(self, centre: Point, point: Point, scale: f64) -> bool {
        let Point { x, y } = centre.vector_to(point);
        x.abs() < self.half_width * scale && y.abs() < self.half_height * scale
    }

    /// Returns the corners of its nose, from its centre: the tip, and the two ends of the base with the notch between them.
    pub fn nose(self, heading: Point) -> [Point; 4] {
        let Body { half_width, half_height, corner_radius: radius } = self;
        let across = heading.x.abs();
        let down = heading.y.abs();
        // On a slanted way, the body would hide half of the nose, and the rest would point elsewhere. So the nose begins
        // where its whole base has passed the body: its top or bottom, its side, or its corner.
        let edge = ((half_height + NOSE_HALF_WIDTH * across) / down)
            .min((half_width + NOSE_HALF_WIDTH * down) / across)
            .min((half_width - radius) * across + (half_height - radius) * down + radius);
        let base = Point::default().moved(heading, edge + NOSE_GAP);
        let corner = |side: f64| base.moved(Point { x: -heading.y, y: heading.x }, side * NOSE_HALF_WIDTH);
        [base.moved(heading, NOSE_LENGTH), corner(1.0), base.moved(heading, NOSE_NOTCH), corner(-1.0)]
    }
}

/// Returns the markup of a message's nose, for a picture that is not on the canvas.
pub fn draw_nose(shape: &MessageShape, heading: Point) -> String {
    path("nose", &polygon(&Body::of(shape).nose(heading)))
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
        MessageShape::Entries { looks, count } => match looks[..] {
            [look] if *count > 1 => (PILE_REACH, pile(look, *count)),
            _ => boxes(looks),
        },
        MessageShape::AppendReply { accepted } => {
            (APPEND_REPLY_RADIUS, circle("plain", APPEND_REPLY_RADIUS) + mark(*accepted))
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
        MessageShape::Pill { words, look } => {
            let reach = pill_width(words) / 2.0;
            (reach, pill(*look, reach))
        }
    }
}

fn pill(look: PillLook, reach: f64) -> String {
    let radius = PILL_HEIGHT / 2.0;
    match look {
        PillLook::Request => capsule("pill solid", reach, radius) + PILL_TEXT,
        PillLook::Answer => capsule("pill plain", reach, radius) + PILL_TEXT,
        PillLook::Entry(look) => {
            let area = [-reach, -radius, 2.0 * reach, PILL_HEIGHT];
            entry(look, &(block("pill copy", area, BOX_CORNER_RADIUS) + PILL_TEXT))
        }
    }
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
fn pile(look: EntryLook, count: usize) -> String {
    let back = block("copy", PILE_BACK_AREA, BOX_CORNER_RADIUS);
    let front = block("copy", PILE_FRONT_AREA, BOX_CORNER_RADIUS);
    entry(look, &format!(r#"{back}{front}<text class="count" y="{PILE_BASELINE}">{count}</text>"#))
}

/// Returns the reach and the markup of a row with a box for each entry.
fn boxes(looks: &[EntryLook]) -> (f64, String) {
    let step = ENTRY_WIDTH + ENTRY_GAP;
    let reach = step / 2.0 * looks.len() as f64;
    let mut body = String::new();
    for (position, look) in looks.iter().enumerate() {
        let middle = step * (position as f64 + 0.5) - reach;
        let area = [middle - ENTRY_WIDTH / 2.0, -ENTRY_HEIGHT / 2.0, ENTRY_WIDTH, ENTRY_HEIGHT];
        let mut parts = block("copy", area, BOX_CORNER_RADIUS);
        if look.is_noop {
            parts += &path("no-op", &format!("M{middle} 0{SMALL_CROWN}"));
        }
        body += &entry(*look, &parts);
    }
    (reach, body)
}

/// Gives these parts the colours of an entry.
fn entry(look: EntryLook, parts: &str) -> String {
    let mark = if look.is_committed { Mark::Committed } else { Mark::Open };
    format!(r#"<g data-hue="{}" data-look="{}">{parts}</g>"#, look.hue, mark.name())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::graphics::plane::Rectangle;

    #[test]
    fn words_never_become_markup() {
        let shape = MessageShape::Pill { words: "set <script>".to_owned(), look: PillLook::Request };
        assert!(!draw(&shape).contains("script"));
    }

    #[test]
    fn an_append_entries_has_a_box_for_each_entry_or_their_number() {
        let boxes = |count| {
            let looks = vec![EntryLook::open(1); count];
            draw(&MessageShape::Entries { looks, count }).matches("<path class=\"copy\"").count()
        };
        assert_eq!(boxes(1), 1);
        assert_eq!(boxes(3), 3);
        let many = draw(&MessageShape::Entries { looks: vec![EntryLook::open(1)], count: 64 });
        assert!(many.contains(">64<"));
    }

    #[test]
    fn a_nose_is_just_ahead_of_its_message_in_every_direction() {
        let pill = |words: &str, look| MessageShape::Pill { words: words.to_owned(), look };
        let pills =
            [pill("vote for me?", PillLook::Request), pill("Oslo", PillLook::Entry(EntryLook::open(1)))];
        for shape in pills.into_iter().chain([MessageShape::Heartbeat, MessageShape::Call]) {
            let body = Body::of(&shape);
            let (width, height) = (2.0 * body.half_width, 2.0 * body.half_height);
            let inner = Rectangle { centre: Point::default(), width, height }.grown(-body.corner_radius);
            for degrees in 0..360 {
                let (y, x) = f64::from(degrees).to_radians().sin_cos();
                let [tip, left, _, right] = body.nose(Point { x, y });
                let gap = |point| inner.distance(point) - body.corner_radius;
                let base = (0..=20).map(|step| gap(left.towards(right, f64::from(step) / 20.0)));
                let nearest = base.fold(f64::INFINITY, f64::min);
                assert!((0.0..NOSE_GAP + 3.0).contains(&nearest), "{shape:?} at {degrees}°: {nearest}");
                assert!(gap(tip) > NOSE_LENGTH / 2.0, "{shape:?} at {degrees}°");
            }
        }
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
            draw(&MessageShape::Entries { looks: vec![EntryLook::open(1)], count: 1 }),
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
