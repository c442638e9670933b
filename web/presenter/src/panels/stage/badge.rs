//! Builds and draws the *badge*, the small box of at most two rows on the lower edge of a server.
//!
//! A badge shows counts, or else tags, or else the server's [copy](super::copies) of a write. A *count* is the server's
//! progress towards a majority, as a dot for each voter and a line after as many as are needed: `●●○|○○`. Votes are
//! diamonds, and a count that does not fit becomes `2/5`. A *tag* is a few words, such as "stepped down". The answers of
//! *What if …*, which the user has asked for, replace them all.
//!
//! If a leader's one row of dots counts its copy, the dots lie in that copy, so that they say what they count. They
//! stand after its words, or else below them.

use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::{NodeId, Term};

use super::copies::CopyView;
use super::drawing::polygon;
use super::figure::{
    BASELINE, Figure, NARROWEST, Picture, PictureKind, Tone, WRAP_RATIO, rows_below_middle, transform,
};
use super::scene::Scene;
use super::shapes::BOX_CORNER_RADIUS;
use crate::analysis::tally::{Answer, Count, Subject, Voters};
use crate::cluster_view::nodes::NodeView;
use crate::graphics::node_state::NodeState;
use crate::graphics::plane::{Point, Rectangle};
use crate::graphics::text_width::{text_width, wrapped};
use crate::panels::what_if::strings;
use crate::panels::what_if::view::{Chance, WhatIfView};
use crate::stage_layout::geometry::{BADGE_HEIGHT, Geometry, RouteEnd, TEXT_SIZE};
use crate::text::{self, clauses, short_index};
use crate::tr;

const ROWS_MAX: usize = 2;

// The sizes of a badge's parts, before it is scaled.
const ROW_HEIGHT: f64 = 12.5;
const ONE_ROW_BADGE_HEIGHT: f64 = 20.0;
const CORNER_RADIUS: f64 = 10.0;
const PADDING: f64 = 5.0;
/// What a row of words needs beyond their estimated width.
const WORDS_MARGIN: f64 = 4.0;
/// How much of the padding a long tag may take, on both sides together. On a phone, "stepped down" needs it. The bold
/// words of a copy are often wider than estimated, and leave this much free instead.
const WORDS_OVERHANG: f64 = 2.0;
/// The least room for a dot that stands beside the words of a copy.
const DOT_WIDTH_IN_COPY_MIN: f64 = 10.5;

/// The sign ≠ as a path, because some fonts put its stroke beside the bars.
const UNEQUAL_SIGN: &str = "h10m0 4h-10m2.5 3.5l5 -11";
const UNEQUAL_SIGN_WIDTH: f64 = 14.0;
/// Where that path begins, from the middle of its row's left edge.
const UNEQUAL_SIGN_START: Point = Point { x: 2.0, y: -2.0 };

/// The room for the word that says which set of voters a row of dots shows.
const LABEL_WIDTH: f64 = 2.2 * TEXT_SIZE;
/// The room for each character of a term in that place.
const TERM_CHARACTER_WIDTH: f64 = 0.7 * TEXT_SIZE;
const LABEL_BASELINE: f64 = 4.0;
/// The vertical line after as many dots as are needed.
const THRESHOLD_LINE: &str = "m2.5 -5.5v11";
const THRESHOLD_WIDTH: f64 = 5.0;
/// The least and the most room for a dot.
const DOT_WIDTH_MIN: f64 = 8.5;
const DOT_WIDTH_MAX: f64 = 15.0;
/// The radius of a dot, as a share of its room.
const DOT_RADIUS_SHARE: f64 = 0.36;
/// How far the tips of a diamond are from its centre, in radii of a dot.
const DIAMOND_REACH: f64 = 1.25;
/// How far a stroke through a dot extends to each side, as a share of the dot's radius.
const STROKE_REACH: f64 = 0.8;
/// The slopes of such strokes. The y axis points down.
const RISING: f64 = -1.0;
const FALLING: f64 = 1.0;

/// A few words about a server. Screen readers get them from its name and description.
#[derive(Clone, Debug, PartialEq)]
pub struct Tag {
    pub(super) words: String,
    pub(crate) tone: Tone,
    /// Whether the role of the server says the same.
    pub(super) repeats_role: bool,
}

/// A row of dots.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub(crate) count: Count,
    pub(crate) subject: Subject,
    /// The term of the entry whose copies it shows, if the other row is about another entry.
    pub(super) term: Option<Term>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Badge {
    pub(super) node: u32,
    pub(super) hue: Option<u8>,
    pub(super) counts: Vec<Row>,
    /// Empty if it has a count.
    pub(super) tags: Vec<Tag>,
    /// `None` if it has tags, or counts anything else.
    pub(super) copy: Option<CopyView>,
}

impl Tag {
    pub(super) fn new(words: impl Into<String>, tone: Tone) -> Tag {
        Tag { words: words.into(), tone, repeats_role: false }
    }

    /// Takes the dark fill from the tag. Red and green stay.
    pub(super) fn tone_down(&mut self) {
        if self.tone == Tone::Notable {
            self.tone = Tone::Quiet;
        }
    }

    pub(super) fn old_leader() -> Tag {
        Tag { repeats_role: true, ..Tag::new(text::server::OLD_LEADER.get(), Tone::Notable) }
    }
}

impl Row {
    /// Returns what a screen reader says.
    pub(super) fn sentence(&self) -> String {
        let count = text::tally::spoken(&self.count);
        match self.term {
            // Translators: {count} is "2 of 5 voters, 3 needed".
            Some(term) => tr!("The entry of term {term}: {count}."),
            None => text::labels::full_stop(&count),
        }
    }

    /// Returns the word that tells it from the other row. A single row has none.
    fn label(&self) -> String {
        match self.term {
            Some(term) => text::server::short_term(term.0),
            None => text::tally::voters(self.count.of).to_owned(),
        }
    }

    fn label_width(&self) -> f64 {
        match self.label().len() {
            0 => 0.0,
            length if self.term.is_some() => TERM_CHARACTER_WIDTH * length as f64,
            _ => LABEL_WIDTH,
        }
    }
}

/// Returns the badges. What the user has asked for with *What if* takes the place of a count.
pub fn badges(scene: &Scene, nodes: &[NodeView], what_if: &WhatIfView, parts: Parts) -> Vec<Badge> {
    nodes
        .iter()
        .filter(|view| scene.geometry.shows(RouteEnd::Node(view.node)))
        .filter_map(|view| badge(scene, view, what_if, parts))
        .collect()
}

/// Returns the area that a server's badge may take with one row.
pub(super) fn row_area(geometry: &Geometry, node: u32) -> Rectangle {
    let place = geometry.badge(node);
    let height = ONE_ROW_BADGE_HEIGHT * geometry.text_scale();
    Rectangle { centre: Point { y: place.top() + height / 2.0, ..place.centre }, height, ..place }
}

/// Returns a badge for the legend, with one or two rows of three voters. One voter of each has answered.
pub fn sample_badge(rows: usize, width_max: f64) -> Picture {
    let sets: &[Voters] = if rows == 1 { &[Voters::All] } else { &[Voters::Old, Voters::New] };
    let answers = vec![(NodeId(0), Answer::Yes), (NodeId(1), Answer::Open), (NodeId(2), Answer::Open)];
    let row = |of: &Voters| Row {
        count: Count { of: *of, answers: answers.clone(), needed: 2 },
        subject: if rows == 1 { Subject::Votes } else { Subject::Read },
        term: None,
    };
    let counts = sets.iter().map(row).collect();
    let badge = Badge { node: 0, hue: Some(1), counts, tags: Vec::new(), copy: None };
    badge.draw_at_origin(width_max).0
}

/// Returns the badge of one server, or `None` if it would be empty.
fn badge(scene: &Scene, view: &NodeView, what_if: &WhatIfView, parts: Parts) -> Option<Badge> {
    let face = scene.faces.get(view.node as usize).cloned().unwrap_or_default();
    let mut tags = what_if_tags(what_if, view.node);
    let counts = if tags.is_empty() { face.counts } else { Vec::new() };
    if counts.is_empty() && tags.len() < ROWS_MAX {
        tags.extend(face.tags);
        if tags.len() < ROWS_MAX
            && parts.has(Part::Laboratory)
            && let Some(words) = commit_words(view)
        {
            tags.push(Tag::new(words, Tone::Quiet));
        }
    }
    let copy = face.copy.filter(|copy| match &counts[..] {
        [] => tags.is_empty(),
        [row] => row.subject == Subject::Open(copy.entry),
        _ => false,
    });
    if tags.is_empty() && counts.is_empty() && copy.is_none() {
        return None;
    }
    let hue = copy.as_ref().map_or(view.hue(), |copy| copy.hue);
    Some(Badge { node: view.node, hue, counts, tags, copy })
}

/// Returns the answers of *What if* for a server: whether it could win, and what would be lost.
fn what_if_tags(what_if: &WhatIfView, node: u32) -> Vec<Tag> {
    let answers = what_if.nodes.get(node as usize).cloned().unwrap_or_default();
    let mut tags = Vec::new();
    if let Some(chance) = answers.chance {
        let tone = if matches!(chance, Chance::No | Chance::Leads) { Tone::Quiet } else { Tone::Notable };
        tags.push(Tag::new(strings::chance(chance), tone));
    }
    if let Some(loss) = answers.loss {
        let tone = if loss.any { Tone::Bad } else { Tone::Quiet };
        tags.push(Tag::new(loss.words, tone));
    }
    tags
}

/// Returns the commit index of the selected server. A crashed one has lost it.
fn commit_words(view: &NodeView) -> Option<String> {
    if view.names.are_from_message_log() {
        // In a message log, only the messages of a leader show its commit index.
        return (view.commit_index > 0).then(|| tr!("commit {index}", index = view.commit_index));
    }
    if !view.selected || view.is_untracked {
        return None;
    }
    match view.state {
        NodeState::Down => Some(tr!("{entries} on disk", entries = short_index(view.last_index))),
        NodeState::Unheard => None,
        _ => Some(tr!("commit index {index}", index = short_index(view.commit_index))),
    }
}

impl Badge {
    /// Returns its picture, and the area that this takes.
    pub(super) fn draw(&self, geometry: &Geometry) -> (Picture, Rectangle) {
        let place = geometry.badge(self.node);
        let scale = geometry.text_scale();
        let (picture, Rectangle { width, height, .. }) = self.draw_at_origin(place.width / scale);
        let centre = Point { y: place.top() + height * scale / 2.0, ..place.centre };
        let picture = Picture { transform: transform(centre, scale), ..picture };
        (picture, Rectangle { centre, width: width * scale, height: height * scale })
    }

    pub(super) fn has_same_count(&self, other: &Badge) -> bool {
        let rows = self.counts.first().zip(other.counts.first());
        self.node == other.node
            && self.hue == other.hue
            && rows.is_some_and(|(own, other)| own.subject.is_same_count(other.subject))
    }

    /// Returns the area of a dot on the stage, counted from 1, unless its row has only digits.
    pub(super) fn dot_area(&self, geometry: &Geometry, row: usize, number: usize) -> Option<Rectangle> {
        let scale = geometry.text_scale();
        let room = geometry.badge(self.node).width / scale - 2.0 * PADDING;
        let dots = Dots::of(&self.counts[row].count, self.indent(room), room)?;
        let lines = self.lines(room).len();
        let y = ROW_HEIGHT * rows_below_middle(lines + row, lines + self.counts.len());
        let (_, badge) = self.draw(geometry);
        let centre = badge.centre.moved(Point { x: dots.middle(number), y }, scale);
        Some(Rectangle::around(centre, dots.radius() * scale))
    }

    /// Returns the room for the words before its dots.
    fn indent(&self, room: f64) -> f64 {
        match self.copy_beside_dots(room) {
            Some(words) => words_width(&words),
            None => self.counts.iter().map(Row::label_width).fold(0.0, f64::max),
        }
    }

    /// Returns the words of its copy, if they fit before the dots that count it.
    fn copy_beside_dots(&self, room: f64) -> Option<String> {
        let words = self.copy.as_ref()?.label(f64::INFINITY);
        let dots = self.counts.first()?.count.answers.len() as f64;
        (words_width(&words) + DOT_WIDTH_IN_COPY_MIN * dots + THRESHOLD_WIDTH <= room).then_some(words)
    }

    fn draw_at_origin(&self, width_max: f64) -> (Picture, Rectangle) {
        let room = width_max - 2.0 * PADDING;
        let lines = self.lines(room);
        let rows = lines.len() + self.counts.len();
        let indent = self.indent(room);
        let y = |row| ROW_HEIGHT * rows_below_middle(row, rows);

        let mut figures = Vec::new();
        let mut widest_row = 0.0_f64;
        for (row, words) in lines.iter().enumerate() {
            widest_row = widest_row.max(draw_words(words, self.copy.is_none(), y(row), room, &mut figures));
        }
        for (row, dots) in (lines.len()..).zip(&self.counts) {
            let label = self.copy_beside_dots(room).unwrap_or_else(|| dots.label());
            widest_row = widest_row.max(draw_count(dots, &label, indent, y(row), room, &mut figures));
        }

        let width = widest_row + 2.0 * PADDING;
        let height = if rows == 1 { ONE_ROW_BADGE_HEIGHT } else { BADGE_HEIGHT };
        let is_enough = self.counts.iter().all(|row| row.count.is_enough());
        let (kind, class) = match self.tags.first() {
            Some(tag) => (PictureKind::Tag, tag.tone.class()),
            None if self.counts.is_empty() => (PictureKind::Copy, "copy"),
            None if self.copy.is_some() => (PictureKind::Count, "copy"),
            None if is_enough => (PictureKind::Count, "count-box count-enough"),
            None => (PictureKind::Count, "count-box"),
        };
        let background = Rectangle { centre: Point::default(), width, height };
        let copy_of = self.copy.as_ref().map(|_| NodeId(self.node));
        let radius = if copy_of.is_some() { BOX_CORNER_RADIUS } else { CORNER_RADIUS };
        figures.insert(0, Figure::rounded(class, background, radius));
        (Picture { copy_of, hue: self.hue, figures, ..Picture::empty(kind) }, background)
    }

    /// Returns its rows of words. A single tag may wrap; of several, all but the first share a line.
    fn lines(&self, room: f64) -> Vec<String> {
        let width = WRAP_RATIO * room / TEXT_SIZE;
        let copy_width = (room - WORDS_OVERHANG) / TEXT_SIZE / NARROWEST;
        match &self.tags[..] {
            [] if self.copy_beside_dots(room).is_some() => Vec::new(),
            [] => self.copy.iter().map(|copy| copy.label(copy_width)).collect(),
            [only] => wrapped(&only.words, width).into_iter().map(str::to_owned).collect(),
            [first, rest @ ..] => vec![first.words.clone(), clauses(rest.iter().map(|tag| &tag.words))],
        }
    }
}

fn words_width(words: &str) -> f64 {
    TEXT_SIZE * text_width(words) + WORDS_MARGIN
}

/// Draws a row of words, and returns its width. Only a tag may begin with a drawn sign: a user's value stays text.
fn draw_words(words: &str, is_tag: bool, y: f64, room: f64, figures: &mut Vec<Figure>) -> f64 {
    let width = room.min(words_width(words));
    let baseline = y + BASELINE;
    if is_tag && let Some(rest) = words.strip_prefix('≠') {
        let at = Point { x: UNEQUAL_SIGN_WIDTH / 2.0, y: baseline };
        figures.push(Figure::line("", rest.trim_start(), at, room - UNEQUAL_SIGN_WIDTH));
        let start = Point { x: UNEQUAL_SIGN_START.x - width / 2.0, y: y + UNEQUAL_SIGN_START.y };
        figures.push(Figure::Path("unequal", format!("M{start}{UNEQUAL_SIGN}")));
    } else {
        let overhang = if is_tag { WORDS_OVERHANG } else { -WORDS_OVERHANG };
        figures.push(Figure::line("", words, Point { x: 0.0, y: baseline }, room + overhang));
    }
    width
}

/// Draws a dot for each voter and a line after as many as are needed, and returns the width.
///
/// Two votes of five look like `●●○|○○`, or like `2/5` if the dots do not fit. `indent` is the room for the label.
fn draw_count(row: &Row, label: &str, indent: f64, y: f64, room: f64, figures: &mut Vec<Figure>) -> f64 {
    let count = &row.count;
    let Some(dots) = Dots::of(count, indent, room) else {
        let digits = format!("{label} {}/{}", count.arrived(), count.answers.len());
        return draw_words(digits.trim_start(), false, y, room, figures);
    };
    if !label.is_empty() {
        let at = Point { x: dots.left - indent / 2.0, y: y + LABEL_BASELINE };
        figures.push(Figure::line("", label, at, indent));
    }
    for (number, (_, answer)) in (1..).zip(&count.answers) {
        let centre = Point { x: dots.middle(number), y };
        Dot { centre, radius: dots.radius(), is_vote: row.subject.is_election() }.draw(*answer, figures);
        if number == count.needed {
            let start = Point { x: centre.x + dots.step / 2.0, y };
            figures.push(Figure::Path("sign", format!("M{start}{THRESHOLD_LINE}")));
        }
    }
    2.0 * (indent - dots.left)
}

/// The places of the dots in a row, from the middle of the badge.
struct Dots {
    left: f64,
    step: f64,
    needed: usize,
}

impl Dots {
    /// Returns `None` if they do not fit.
    fn of(count: &Count, indent: f64, room: f64) -> Option<Dots> {
        let voters = count.answers.len() as f64;
        let step = ((room - indent - THRESHOLD_WIDTH) / voters).min(DOT_WIDTH_MAX);
        let width = indent + step * voters + THRESHOLD_WIDTH;
        (step >= DOT_WIDTH_MIN).then_some(Dots { left: indent - width / 2.0, step, needed: count.needed })
    }

    fn middle(&self, number: usize) -> f64 {
        let line = if number > self.needed { THRESHOLD_WIDTH } else { 0.0 };
        self.left + self.step * (number as f64 - 0.5) + line
    }

    fn radius(&self) -> f64 {
        DOT_RADIUS_SHARE * self.step
    }
}

/// The place of one voter's answer.
struct Dot {
    centre: Point,
    radius: f64,
    /// A vote is a diamond here, as it is in flight. So nobody takes a count of copies for one of votes.
    is_vote: bool,
}

impl Dot {
    /// Draws a full dot, a paler one, an empty one, one that is struck out, or a cross.
    fn draw(&self, answer: Answer, figures: &mut Vec<Figure>) {
        match answer {
            Answer::Yes => figures.push(self.shape("pip pip-yes")),
            Answer::Late => figures.push(self.shape("pip pip-late")),
            Answer::Open => figures.push(self.shape("pip")),
            Answer::Uncounted => {
                figures.push(self.shape("pip pip-uncounted"));
                figures.push(stroke(self.centre, self.radius, RISING));
            }
            Answer::No => {
                figures.push(stroke(self.centre, self.radius, FALLING));
                figures.push(stroke(self.centre, self.radius, RISING));
            }
        }
    }

    fn shape(&self, class: &'static str) -> Figure {
        let Dot { centre, radius, .. } = *self;
        if !self.is_vote {
            return Figure::rounded(class, Rectangle::around(centre, radius), radius);
        }
        let directions = [(0.0, -1.0), (1.0, 0.0), (0.0, 1.0), (-1.0, 0.0)];
        let tips = directions.map(|(x, y)| centre.moved(Point { x, y }, DIAMOND_REACH * radius));
        Figure::Path(class, polygon(&tips))
    }
}

fn stroke(centre: Point, radius: f64, slope: f64) -> Figure {
    let direction = Point { x: 1.0, y: slope };
    let from = centre.moved(direction, -STROKE_REACH * radius);
    let to = centre.moved(direction, STROKE_REACH * radius);
    Figure::Path("sign", format!("M{from}L{to}"))
}
