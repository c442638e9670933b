//! Draws the timeline as paths and labels. Its area on the page is a horizontal strip of a given width.

use super::view::{LeadershipView, TimelineView};
use crate::graphics::path::PathView;
use crate::graphics::term_colour::{HUES, hue};
use crate::graphics::text_width::text_width;
use crate::history::timeline_summary::{TimelineMark, TimelineMarkKind};
use crate::tr;

/// Vertical positions on the strip, in CSS pixels from its top. `style/timeline.css` sets the strip's height.
const LABELS_Y: f64 = 11.0;
const LEADERSHIP_TOP: f64 = 17.0;
const LEADERSHIP_BOTTOM: f64 = 35.0;
const LEADERSHIP_LABEL_Y: f64 = 30.0;
const AXIS_Y: f64 = 46.0;
const TIMES_Y: f64 = 58.0;
const TICK_TOP: f64 = LABELS_Y + 3.0;
const COMMITS_BOTTOM: f64 = AXIS_Y - 1.0;
/// The margins of a leadership's bar, which keep it apart from its neighbours.
const BAR_LEFT_MARGIN_PX: f64 = 1.0;
const BAR_RIGHT_MARGIN_PX: f64 = 0.5;
const BAR_WIDTH_PX_MIN: f64 = 0.5;
/// The distances of a leadership's label from its start and its end.
const LABEL_LEFT_MARGIN_PX: f64 = 7.0;
const LABEL_RIGHT_MARGIN_PX: f64 = 4.0;
/// Radius of the corners of a leadership's bar.
const CORNER_PX: f64 = 4.0;
/// Height of the column with the most commits.
const COMMITS_PX: f64 = 8.0;
/// The share of that height that any column with commits has, and the share that grows with their number.
const COMMITS_BASE_SHARE: f64 = 0.3;
const COMMITS_GROWING_SHARE: f64 = 0.7;
/// The size of the font of the labels.
const FONT_PX: f64 = 11.0;
/// Minimum distance between two labels.
const LABEL_GAP_PX: f64 = 8.0;
/// Minimum distance between two times on the axis.
const TIMES_PX: f64 = 76.0;

/// Converts moments to horizontal positions, and back.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TimeAxis {
    from_us: f64,
    span_us: f64,
    width: f64,
}

/// A label on the strip.
#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    /// Its kind: `reign` (a leadership), `mark` or `time`.
    pub about: &'static str,
    /// Its left edge in CSS pixels. For a time, this is its middle.
    pub x: f64,
    /// Its baseline.
    pub y: f64,
    /// The hue of the term, for the label of a leadership.
    pub hue: Option<u8>,
    pub text: String,
}

impl TimeAxis {
    /// Creates the axis of a strip of this width, for this view.
    pub fn new(view: &TimelineView, width: f64) -> TimeAxis {
        let span_us = view.to_us.saturating_sub(view.from_us).max(1);
        TimeAxis { from_us: view.from_us as f64, span_us: span_us as f64, width: width.max(1.0) }
    }

    /// Returns the position of a moment. A moment outside the view is at its edge.
    pub fn x(self, at_us: u64) -> f64 {
        ((at_us as f64 - self.from_us) / self.span_us).clamp(0.0, 1.0) * self.width
    }

    /// Returns the moment at a position.
    pub fn moment(self, x: f64) -> u64 {
        (self.from_us + (x / self.width).clamp(0.0, 1.0) * self.span_us) as u64
    }
}

/// Returns the strip as a few paths, from back to front.
pub fn paths(view: &TimelineView, width: f64) -> Vec<PathView> {
    let axis = TimeAxis::new(view, width);
    let mut paths = vec![path("gap", gaps(view, axis))];
    for (kind, look, _) in KINDS {
        let of_kind = view.marks.iter().filter(|mark| mark.kind == kind);
        let d = of_kind.map(|mark| tick(mark, axis)).collect();
        paths.push(PathView { mark: Some(look), ..path(look, d) });
    }
    for own in std::iter::once(None).chain((0..HUES).map(Some)) {
        let of_hue = view.leaderships_in_view().filter(|leadership| hue(leadership.term) == own);
        let d = of_hue.map(|leadership| bar(leadership, axis)).collect();
        paths.push(PathView { hue: own, ..path("reign", d) });
    }
    paths.push(path("commits", commits(view, width)));
    paths.push(path("axis", format!("M0 {AXIS_Y:.1}H{width:.1}")));
    paths.retain(|path| !path.d.is_empty());
    paths
}

fn path(look: &'static str, d: String) -> PathView {
    PathView { look, d, ..PathView::default() }
}

/// Returns as many labels as the laboratory's strip has room for. They are not translated.
pub fn labels(view: &TimelineView, width: f64) -> Vec<Label> {
    let axis = TimeAxis::new(view, width);
    let mut labels =
        leadership_labels(view, axis, |node, term| [format!("t{term} {node}"), format!("t{term}")]);
    let mut taken: Vec<(f64, f64)> = Vec::new();
    // The most serious kinds of marks get their labels first.
    for (kind, _, word) in KINDS.into_iter().rev() {
        for mark in view.marks.iter().filter(|mark| mark.kind == kind) {
            let text = match mark.node {
                Some(_) if kind == TimelineMarkKind::Election => word.to_owned(),
                Some(node) => format!("{word} {}", view.names.node(node)),
                None => word.to_owned(),
            };
            let x = axis.x(mark.at.0);
            let end = x + text_width(&text) * FONT_PX + LABEL_GAP_PX;
            let is_free = taken.iter().all(|(left, right)| end <= *left || x >= *right);
            if is_free && end - LABEL_GAP_PX <= width {
                taken.push((x, end));
                labels.push(Label { about: "mark", x, y: LABELS_Y, hue: None, text });
            }
        }
    }
    labels.extend(times(view, axis));
    labels
}

/// Returns the labels of Play and Learn, which only say who leads. The latest change has its label above the bars if
/// it fits in none. Otherwise the leader before it would seem to lead still.
pub fn leader_labels(view: &TimelineView, width: f64) -> Vec<Label> {
    let axis = TimeAxis::new(view, width);
    // Translators: on a bar of the timeline, for the time in which this server leads.
    let mut labels = leadership_labels(view, axis, |node, _| [tr!("{node} as leader"), node.to_owned()]);
    let Some(last) = view.leaderships_in_view().last() else { return labels };
    let has_ended = last.to_us < view.end_us.min(view.to_us) && view.gaps.is_empty();
    let (at_us, hue, text) = if has_ended {
        // A paused or superseded leader may still wear its crown.
        (last.to_us, None, tr!("no working leader"))
    } else if labels.last().is_none_or(|label| label.x < axis.x(last.from_us)) {
        (last.from_us, hue(last.term), view.names.node(last.node).to_string())
    } else {
        return labels;
    };
    let x_max = width - text_width(&text) * FONT_PX;
    if x_max >= 0.0 {
        labels.push(Label { about: "change", x: axis.x(at_us).clamp(0.0, x_max), y: LABELS_Y, hue, text });
    }
    labels
}

/// The kinds of marks, from the least to the most serious, each with its value of `data-mark` and its label.
const KINDS: [(TimelineMarkKind, &str, &str); 8] = [
    (TimelineMarkKind::Heal, "heal", "heal"),
    (TimelineMarkKind::Restart, "restart", "restart"),
    (TimelineMarkKind::Election, "election", "election"),
    (TimelineMarkKind::Pause, "pause", "pause"),
    (TimelineMarkKind::Cut, "cut", "cut"),
    (TimelineMarkKind::Crash, "crash", "crash"),
    (TimelineMarkKind::Wipe, "wipe", "disk lost"),
    (TimelineMarkKind::Violation, "violation", "violation"),
];

/// Returns dashed lines for the periods without a leader. Periods that the page missed are left out.
fn gaps(view: &TimelineView, axis: TimeAxis) -> String {
    let mut d = String::new();
    let mut free_from = view.from_us;
    let y = (LEADERSHIP_TOP + LEADERSHIP_BOTTOM) / 2.0;
    let end = view.end_us.min(view.to_us);
    let leaderships = view.leaderships_in_view().map(|leadership| (leadership.from_us, leadership.to_us));
    // The periods without a line, in order. An empty one at the end closes the last line.
    let mut periods: Vec<(u64, u64)> = leaderships.chain([(end, end)]).collect();
    for missed in &view.gaps {
        periods.insert(periods.partition_point(|other| other < missed), *missed);
    }
    for (from_us, to_us) in periods {
        if from_us > free_from {
            d += &format!("M{:.1} {y:.1}H{:.1}", axis.x(free_from), axis.x(from_us));
        }
        free_from = free_from.max(to_us);
    }
    d
}

/// Returns the path of a leadership: a rectangle with round corners, clockwise from the top left.
fn bar(leadership: &LeadershipView, axis: TimeAxis) -> String {
    let left = axis.x(leadership.from_us) + BAR_LEFT_MARGIN_PX;
    let right = (axis.x(leadership.to_us) - BAR_RIGHT_MARGIN_PX).max(left + BAR_WIDTH_PX_MIN);
    let r = CORNER_PX.min((right - left) / 2.0);
    let corner = |x: f64, y: f64| format!("a{r:.1} {r:.1} 0 0 1 {x:.1} {y:.1}");
    let mut d = format!("M{:.1} {LEADERSHIP_TOP:.1}", left + r);
    d += &format!("H{:.1}{}", right - r, corner(r, r));
    d += &format!("V{:.1}{}", LEADERSHIP_BOTTOM - r, corner(-r, r));
    d += &format!("H{:.1}{}", left + r, corner(-r, -r));
    d += &format!("V{:.1}{}Z", LEADERSHIP_TOP + r, corner(r, -r));
    d
}

/// Returns a vertical line for each column with commits. The more it has, the higher the line.
fn commits(view: &TimelineView, width: f64) -> String {
    let most = view.commits.iter().copied().max().unwrap_or(0).max(1);
    let column = width / view.commits.len().max(1) as f64;
    let counts = view.commits.iter().enumerate().filter(|(_, count)| **count > 0);
    let mut d = String::new();
    for (position, count) in counts {
        let x = (position as f64 + 0.5) * column;
        let share = COMMITS_BASE_SHARE + COMMITS_GROWING_SHARE * f64::from(*count) / f64::from(most);
        let top = COMMITS_BOTTOM - COMMITS_PX * share;
        d += &format!("M{x:.1} {COMMITS_BOTTOM:.1}V{top:.1}");
    }
    d
}

fn tick(mark: &TimelineMark, axis: TimeAxis) -> String {
    format!("M{:.1} {TICK_TOP:.1}V{AXIS_Y:.1}", axis.x(mark.at.0))
}

/// Labels each leadership with the first of its `words`, for its node and term, that fits.
fn leadership_labels(view: &TimelineView, axis: TimeAxis, words: fn(&str, u64) -> [String; 2]) -> Vec<Label> {
    let mut labels = Vec::new();
    for leadership in view.leaderships_in_view() {
        let x = axis.x(leadership.from_us) + LABEL_LEFT_MARGIN_PX;
        let room = axis.x(leadership.to_us) - x - LABEL_RIGHT_MARGIN_PX;
        let texts = words(&view.names.node(leadership.node), leadership.term);
        if let Some(text) = texts.into_iter().find(|text| text_width(text) * FONT_PX <= room) {
            labels.push(Label { about: "reign", x, y: LEADERSHIP_LABEL_Y, hue: hue(leadership.term), text });
        }
    }
    labels
}

/// Returns the labels of the axis: the multiples of the smallest round step that keeps them apart.
fn times(view: &TimelineView, axis: TimeAxis) -> impl Iterator<Item = Label> {
    let least = axis.span_us / axis.width * TIMES_PX;
    let mut steps_us = STEPS_MS.into_iter().map(|ms| ms * 1_000);
    let step = steps_us.find(|step| *step as f64 >= least).unwrap_or(STEP_US_MAX);
    let first = view.from_us.div_ceil(step);
    (first..=view.to_us / step).map(move |position| position * step).filter_map(move |at_us| {
        let text = time_words(at_us, step);
        let half = text_width(&text) * FONT_PX / 2.0;
        let x = axis.x(at_us).max(half);
        (x + half <= axis.width).then_some(Label { about: "time", x, y: TIMES_Y, hue: None, text })
    })
}

/// Returns the label of a time on an axis with this step: `2 s`, `0.25 s`, `3:30`.
fn time_words(at_us: u64, step_us: u64) -> String {
    let seconds = at_us as f64 / 1_000_000.0;
    match step_us {
        30_000_000.. => format!("{}:{:02}", at_us / 60_000_000, at_us / 1_000_000 % 60),
        1_000_000.. => format!("{seconds:.0} s"),
        100_000.. => format!("{seconds:.1} s"),
        10_000.. => format!("{seconds:.2} s"),
        _ => format!("{seconds:.3} s"),
    }
}

/// The possible steps between two times on the axis, in milliseconds.
const STEPS_MS: [u64; 20] = [
    1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 120_000, 300_000,
    600_000, 1_800_000, 3_600_000,
];
/// The step if all of those are too small: ten hours.
const STEP_US_MAX: u64 = 36_000_000_000;

#[cfg(test)]
mod tests {
    use mini_raft_protocol::time::Micros;

    use super::*;

    fn view() -> TimelineView {
        let leadership = |node, term, from_us, to_us| LeadershipView { node, term, from_us, to_us };
        let mark = |kind, at| TimelineMark { kind, at: Micros(at), node: Some(1) };
        TimelineView {
            to_us: 10_000_000,
            end_us: 8_000_000,
            leaderships: vec![leadership(1, 1, 1_000_000, 4_000_000), leadership(2, 4, 5_000_000, 8_000_000)],
            marks: vec![
                mark(TimelineMarkKind::Election, 3_990_000),
                mark(TimelineMarkKind::Crash, 4_000_000),
                mark(TimelineMarkKind::Restart, 7_000_000),
            ],
            commits: vec![0, 3, 0, 1],
            ..TimelineView::default()
        }
    }

    fn d(view: &TimelineView, look: &str) -> String {
        paths(view, 1_000.0).into_iter().filter(|path| path.look == look).map(|path| path.d).collect()
    }

    #[test]
    fn a_position_leads_back_to_its_moment() {
        let axis = TimeAxis::new(&view(), 500.0);
        for at_us in [0, 1_234_000, 10_000_000] {
            assert_eq!(axis.moment(axis.x(at_us)), at_us);
        }
        assert_eq!((axis.moment(-5.0), axis.moment(9_999.0)), (0, 10_000_000));
    }

    #[test]
    fn times_without_a_leader_are_drawn_as_gaps_up_to_the_end_of_the_run() {
        assert_eq!(d(&view(), "gap"), "M0.0 26.0H100.0M400.0 26.0H500.0");
        let bars = paths(&view(), 1_000.0).into_iter().filter(|path| path.look == "reign");
        assert_eq!(bars.map(|path| path.hue).collect::<Vec<_>>(), [Some(1), Some(4)]);
        assert_eq!(d(&view(), "commits").matches('M').count(), 2);
    }

    #[test]
    fn the_simple_bar_only_says_who_leads() {
        let texts =
            |width| leader_labels(&view(), width).into_iter().map(|label| label.text).collect::<Vec<_>>();
        assert_eq!(texts(1_000.0), ["node-1 as leader", "node-2 as leader"]);
        assert_eq!(texts(200.0), ["node-1", "node-2"]);
        assert_eq!(texts(100.0), ["node-2"], "the latest leader always has its name");
    }

    #[test]
    fn the_simple_bar_says_at_once_that_nobody_leads() {
        let view = TimelineView { end_us: 8_000_001, ..view() };
        let last = leader_labels(&view, 200.0).pop().expect("a label");
        assert_eq!((last.text.as_str(), last.y), ("no working leader", LABELS_Y));
        assert!(last.x + text_width(&last.text) * FONT_PX < 201.0, "{last:?}");
    }

    #[test]
    fn labels_do_not_cover_each_other_and_the_graver_one_stays() {
        let texts = |width| labels(&view(), width).into_iter().map(|label| label.text).collect::<Vec<_>>();
        let wide = texts(1_000.0);
        assert!(
            wide.contains(&"t4 node-2".to_owned()) && wide.contains(&"crash node-1".to_owned()),
            "{wide:?}"
        );
        assert!(!wide.contains(&"election".to_owned()), "{wide:?}");
        assert!(wide.contains(&"2 s".to_owned()), "{wide:?}");
        let narrow = texts(120.0);
        assert!(narrow.contains(&"t1".to_owned()) && !narrow.contains(&"t1 node-1".to_owned()), "{narrow:?}");
        for width in [90.0, 300.0, 1_400.0] {
            let times = labels(&view(), width).into_iter().filter(|label| label.about == "time");
            let positions: Vec<f64> = times.map(|label| label.x).collect();
            assert!(positions.windows(2).all(|pair| pair[1] - pair[0] >= 50.0), "{width}: {positions:?}");
        }
    }
}
