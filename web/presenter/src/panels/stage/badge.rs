//! The badge on the lower edge of a server: what it counts, or else its tags. It has at most two rows.

use mini_raft_course::parts::{Part, Parts};

use super::figure::{Figure, Picture, Tone, transform};
use super::scene::Scene;
use crate::analysis::tally::{Answer, Count};
use crate::cluster_view::nodes::NodeView;
use crate::graphics::node_state::NodeState;
use crate::graphics::plane::{Point, Rectangle};
use crate::graphics::term_colour::hue;
use crate::graphics::text_width::{text_width, wrapped};
use crate::panels::what_if::strings;
use crate::panels::what_if::view::{Chance, WhatIfView};
use crate::stage_layout::geometry::{BADGE_HEIGHT, Geometry, RouteEnd, TEXT_SIZE};
use crate::text::{self, clauses, short_index};
use crate::tr;

/// The sizes of a badge's parts, before it is scaled.
const ROW_HEIGHT: f64 = 12.5;
const PADDING: f64 = 5.0;
const THRESHOLD_WIDTH: f64 = 5.0;
/// The least and the most room for a dot.
const DOT_WIDTH: (f64, f64) = (8.5, 15.0);

/// A few words about a server. Screen readers get them from its name and description.
#[derive(Clone, Debug, PartialEq)]
pub struct Tag {
    pub(super) words: String,
    tone: Tone,
    /// Whether the role of the server says the same.
    pub(super) repeats_role: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Badge {
    node: u32,
    hue: Option<u8>,
    pub(super) counts: Vec<Count>,
    /// Empty if it has a count.
    pub(super) tags: Vec<Tag>,
}

impl Tag {
    pub(super) fn new(words: impl Into<String>, tone: Tone) -> Tag {
        Tag { words: words.into(), tone, repeats_role: false }
    }

    pub(super) fn old_leader() -> Tag {
        Tag { repeats_role: true, ..Tag::new(text::server::OLD_LEADER.get(), Tone::Notable) }
    }
}

/// Returns the badges. What the user has asked for with *What if* takes the place of a count.
pub fn badges(scene: &Scene, nodes: &[NodeView], what_if: &WhatIfView, parts: Parts) -> Vec<Badge> {
    let badge = |view: &NodeView| {
        let answers = what_if.nodes.get(view.node as usize).cloned().unwrap_or_default();
        let face = scene.faces.get(view.node as usize).cloned().unwrap_or_default();
        let tone =
            |chance| if matches!(chance, Chance::No | Chance::Leads) { Tone::Quiet } else { Tone::Notable };
        let mut tags = Vec::from_iter(answers.chance.map(|it| Tag::new(strings::chance(it), tone(it))));
        tags.extend(answers.loss.map(|it| Tag::new(it.words, if it.any { Tone::Bad } else { Tone::Quiet })));
        let counts = if tags.is_empty() { face.counts } else { Vec::new() };
        if counts.is_empty() {
            tags.extend(face.tags);
            let has_room = tags.len() < 2 && parts.has(Part::Laboratory);
            tags.extend(indexes(view).filter(|_| has_room).map(|it| Tag::new(it, Tone::Quiet)));
        }
        (tags.len() + counts.len() > 0).then(|| Badge { node: view.node, hue: hue(view.term), counts, tags })
    };
    nodes.iter().filter(|view| scene.geometry.shows(RouteEnd::Node(view.node))).filter_map(badge).collect()
}

/// Returns how much of its log the selected server has committed. A crashed one has lost its commit index.
fn indexes(view: &NodeView) -> Option<String> {
    match view.state {
        // Only the messages of a leader show its commit index.
        _ if view.names.are_of_log() => {
            (view.commit_index > 0).then(|| tr!("commit {index}", index = view.commit_index))
        }
        _ if !view.selected => None,
        NodeState::Down => Some(tr!("{entries} on disk", entries = short_index(view.last_index))),
        NodeState::Unheard => None,
        _ => {
            let [committed, entries] = [view.commit_index, view.last_index].map(short_index);
            Some(tr!("{committed} of {entries} committed"))
        }
    }
}

impl Badge {
    /// Returns its picture, and the area that this takes.
    pub(super) fn draw(&self, geometry: &Geometry) -> (Picture, Rectangle) {
        let (place, unit) = (geometry.badge(self.node), geometry.text_scale());
        let room = place.width / unit - 2.0 * PADDING;
        let lines = match &self.tags[..] {
            [] => Vec::new(),
            [only] => wrapped(&only.words, 1.15 * room / TEXT_SIZE).into_iter().map(str::to_owned).collect(),
            [first, rest @ ..] => vec![first.words.clone(), clauses(rest.iter().map(|it| &it.words))],
        };
        let rows = lines.len() + self.counts.len();
        let (mut figures, mut width) = (Vec::new(), 0.0_f64);
        for row in 0..rows {
            let y = ROW_HEIGHT * (row as f64 - (rows - 1) as f64 / 2.0);
            width = width.max(match self.counts.get(row) {
                Some(count) => draw_count(count, y, room, &mut figures),
                None => draw_words(&lines[row - self.counts.len()], y, room, &mut figures),
            });
        }
        let (width, height) = (width + 2.0 * PADDING, if rows == 1 { 20.0 } else { BADGE_HEIGHT });
        let is_enough = self.counts.iter().all(|count| count.missing() == 0);
        let (kind, class) = match self.tags.first() {
            Some(tag) => ("tag", tag.tone.class()),
            None => ("count", if is_enough { "count-box count-enough" } else { "count-box" }),
        };
        figures
            .insert(0, Figure::rounded(class, Rectangle { centre: Point::default(), width, height }, 10.0));
        let centre = Point { y: place.top() + height * unit / 2.0, ..place.centre };
        let picture = Picture {
            kind,
            hue: self.hue,
            transform: transform(centre, unit),
            figures,
            ..Picture::default()
        };
        (picture, Rectangle { centre, width: width * unit, height: height * unit })
    }
}

/// Draws a row of words, and returns its width.
fn draw_words(words: &str, y: f64, room: f64, figures: &mut Vec<Figure>) -> f64 {
    let width = room.min(TEXT_SIZE * text_width(words) + 4.0);
    // This sign is a shape, because some fonts put its stroke beside the bars.
    let (words, indent) = words.strip_prefix('≠').map_or((words, 0.0), |rest| (rest.trim_start(), 14.0));
    figures.push(Figure::line("", words, Point { x: indent / 2.0, y: y + 4.3 }, room - indent));
    let sign = Point { x: 2.0 - width / 2.0, y: y - 2.0 };
    figures
        .extend((indent > 0.0).then(|| Figure::Path("unequal", format!("M{sign}h10m0 4h-10m2.5 3.5l5 -11"))));
    width
}

/// Draws a dot for each voter and a line where they are enough, or digits if those do not fit. Returns the width.
fn draw_count(count: &Count, y: f64, room: f64, figures: &mut Vec<Figure>) -> f64 {
    let (label, voters) = (text::tally::voters(count.of), count.answers.len());
    let indent = if label.is_empty() { 0.0 } else { 2.2 * TEXT_SIZE };
    let step = ((room - indent - THRESHOLD_WIDTH) / voters as f64).min(DOT_WIDTH.1);
    if step < DOT_WIDTH.0 {
        let digits = format!("{label} {}/{voters}", count.those(Answer::Yes).len());
        return draw_words(digits.trim_start(), y, room, figures);
    }
    let (width, radius) = (indent + step * voters as f64 + THRESHOLD_WIDTH, 0.36 * step);
    let mut x = indent - width / 2.0;
    figures.extend(
        (indent > 0.0).then(|| Figure::line("", label, Point { x: x - indent / 2.0, y: y + 4.0 }, indent)),
    );
    for (number, (_, answer)) in (1..).zip(&count.answers) {
        let dot = Rectangle { centre: Point { x: x + step / 2.0, y }, ..Rectangle::default() }.grown(radius);
        let stroke = |slope: f64| {
            let [from, to] =
                [-0.8, 0.8].map(|way| dot.centre.moved(Point { x: 1.0, y: slope }, way * radius));
            Figure::Path("sign", format!("M{from}L{to}"))
        };
        match answer {
            Answer::Yes => figures.push(Figure::rounded("pip pip-yes", dot, radius)),
            Answer::Open => figures.push(Figure::rounded("pip", dot, radius)),
            Answer::Uncounted => {
                figures.extend([Figure::rounded("pip pip-uncounted", dot, radius), stroke(-1.0)])
            }
            Answer::No => figures.extend([stroke(1.0), stroke(-1.0)]),
        }
        x += step;
        if number == count.needed {
            figures.push(Figure::Path("sign", format!("M{}m2.5 -5.5v11", Point { x, y })));
            x += THRESHOLD_WIDTH;
        }
    }
    width
}
