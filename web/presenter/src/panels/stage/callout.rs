//! A callout: the box beside a server or a client, with words, tallies and bars.

use super::figure::{Figure, Tone};
use super::tags::TagText;
use crate::account::tally::{Answer, Count, Voters};
use crate::model::geometry::TEXT_SIZE;
use crate::model::text_width::{text_width, wrapped};
use crate::model::{Point, Rectangle, RouteEnd};
use crate::{t, text, tr};

/// The sizes of a callout's parts, before it is scaled.
const PADDING: f64 = 7.0;
const TITLE_SIZE: f64 = 14.5;
const ANSWER_WIDTH: f64 = 20.0;
const THRESHOLD_WIDTH: f64 = 8.0;
/// Widths are multiples of this, so that a callout keeps its place when a word changes.
const WIDTH_STEP: f64 = 12.0;
/// The width of a line that fits into a corner of a phone's stage, in multiples of the font's size.
const CORNER_WIDTH: f64 = 9.0;

#[derive(Clone, Debug, PartialEq)]
pub struct Callout {
    /// Whom it is about.
    pub owner: RouteEnd,
    /// The owner's name.
    pub name: String,
    /// The hue of the owner's term.
    pub hue: Option<u8>,
    /// Whether it is one side of a broken promise.
    pub is_wrong: bool,
    /// Whether it is what the stage is about. Otherwise it recedes.
    pub is_subject: bool,
    /// Its rows, from the top.
    pub rows: Vec<Row>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Row {
    Title(String),
    /// What has become of it.
    Status(String, Tone),
    /// Words that give way where room is short.
    Detail(String),
    /// Answers, with a line where they are enough.
    Count(Count),
    /// A span of time, and the percentage of it that is left.
    Bar(String, u8),
}

impl Callout {
    /// Returns the callout as a sentence.
    pub fn sentence(&self) -> String {
        let words = |row: &Row| match row {
            Row::Title(words) | Row::Status(words, _) | Row::Detail(words) => words.clone(),
            Row::Count(count) => text::tally::spoken(count),
            Row::Bar(words, 0) => words.clone(),
            Row::Bar(words, left) => tr!("{time}: {percent} % left", time = words, percent = left),
        };
        let lines =
            Vec::from_iter(self.rows.iter().map(words)).join(t!("between the lines of a label" => "; "));
        tr!("{name}: {words}.", name = self.shown_name(), words = lines)
    }

    pub(super) fn shown_name(&self) -> &str {
        if matches!(self.owner, RouteEnd::Client(_)) { text::labels::client(&self.name) } else { &self.name }
    }

    /// Returns its rows in ever shorter forms: all, without details, and the first with only the tallies and bars.
    pub(super) fn forms(&self) -> [Vec<Row>; 3] {
        let mut short = self.rows.clone();
        short.retain(|row| !matches!(row, Row::Detail(_)));
        let mut least = short.clone();
        let has_uncounted =
            |row: &Row| matches!(row, Row::Count(count) if !count.those(Answer::Uncounted).is_empty());
        match &short[..] {
            // Answers that do not count mean nothing without their reason.
            [_, Row::Count(_), next, ..] if short.iter().any(has_uncounted) => {
                least.truncate(if matches!(next, Row::Count(_)) { 4 } else { 3 });
            }
            [_, Row::Count(_) | Row::Bar(..), ..] => least.retain(|row| !matches!(row, Row::Status(..))),
            _ => least.truncate(2),
        }
        [self.rows.clone(), short, least]
    }

    /// Returns the result of a plain tally, which a tag can show in place of the callout.
    pub(super) fn result(&self) -> Option<TagText> {
        match &self.rows[..] {
            [_, Row::Count(_), Row::Detail(words)] => Some(TagText::new(words, Tone::Quiet)),
            [_, Row::Count(_), Row::Status(words, tone)] => Some(TagText::new(words, *tone)),
            _ => None,
        }
    }
}

/// Returns these rows with each long line of words broken in two.
pub(super) fn narrowed(rows: &[Row]) -> Vec<Row> {
    let mut narrow = Vec::new();
    for row in rows {
        let (Row::Title(words) | Row::Status(words, _) | Row::Detail(words)) = row else {
            narrow.push(row.clone());
            continue;
        };
        for line in wrapped(words, CORNER_WIDTH) {
            narrow.push(match row {
                Row::Status(_, tone) => Row::Status(line.to_owned(), *tone),
                Row::Title(_) => Row::Status(line.to_owned(), Tone::Notable),
                _ => Row::Detail(line.to_owned()),
            });
        }
    }
    narrow
}

/// Returns the width and the height of a callout with these rows.
pub(super) fn size(rows: &[Row]) -> (f64, f64) {
    let width = rows.iter().map(Row::width).fold(0.0, f64::max) + 2.0 * PADDING;
    ((width / WIDTH_STEP).ceil() * WIDTH_STEP, rows.iter().map(Row::height).sum::<f64>() + PADDING)
}

/// Draws a callout around the origin, with a tail that ends at `tip`.
pub(super) fn draw(rows: &[Row], tip: Point) -> Vec<Figure> {
    let (width, height) = size(rows);
    let area = Rectangle { centre: Point::default(), width, height };
    let root = area.grown(-9.0).nearest(tip);
    let across = Point { x: root.y - tip.y, y: tip.x - root.x };
    let [left, right] = [-7.0, 7.0].map(|side| root.moved(across, side / root.distance(tip).max(1.0)));
    let mut figures = vec![
        Figure::Path("callout-tail", format!("M{left}L{tip}L{right}z")),
        Figure::rounded("callout-box", area, 9.0),
    ];
    let mut top = area.top() + PADDING / 2.0;
    for row in rows {
        row.draw(top, width - 2.0 * PADDING, &mut figures);
        top += row.height();
    }
    figures
}

impl Row {
    fn width(&self) -> f64 {
        match self {
            Row::Title(words) => 1.03 * text_width(words) * TITLE_SIZE,
            Row::Status(words, _) => text_width(words) * TEXT_SIZE,
            Row::Detail(words) | Row::Bar(words, _) => 0.94 * text_width(words) * TEXT_SIZE,
            Row::Count(count) => {
                label_width(count) + count.answers.len() as f64 * ANSWER_WIDTH + THRESHOLD_WIDTH
            }
        }
    }

    fn height(&self) -> f64 {
        match self {
            Row::Title(_) => 19.0,
            Row::Status(..) | Row::Detail(_) => 17.0,
            Row::Count(_) => 22.0,
            Row::Bar(..) => 24.0,
        }
    }

    fn draw(&self, top: f64, width: f64, figures: &mut Vec<Figure>) {
        let at = |y| Point { x: 0.0, y: top + y };
        match self {
            Row::Title(words) => figures.push(Figure::text("subject", words, at(14.5), TITLE_SIZE)),
            Row::Status(words, tone) => figures.push(Figure::text(tone.class(), words, at(12.5), TEXT_SIZE)),
            Row::Detail(words) => figures.push(Figure::text("aside", words, at(12.5), TEXT_SIZE)),
            Row::Count(count) => draw_count(count, Point { x: -self.width() / 2.0, ..at(11.5) }, figures),
            Row::Bar(words, left) => {
                let track = Rectangle { centre: at(19.5), width, height: 7.0 };
                figures.push(Figure::text("aside", words, at(12.5), TEXT_SIZE));
                figures.push(Figure::rounded("lease-track", track, 3.0));
                let length = width * f64::from(*left) / 100.0;
                let rest = Rectangle {
                    centre: Point { x: (length - width) / 2.0, ..track.centre },
                    width: length,
                    ..track
                };
                figures.push(Figure::rounded("lease-left", rest, 3.0));
            }
        }
    }
}

fn label_width(count: &Count) -> f64 {
    let label = text::tally::voters(count.of);
    if label.is_empty() { 0.0 } else { 0.9 * TEXT_SIZE * text_width(label) + 7.0 }
}

fn draw_count(count: &Count, mut at: Point, figures: &mut Vec<Figure>) {
    if count.of != Voters::All {
        let middle = Point { x: at.x + label_width(count) / 2.0 - 2.0, y: at.y + 4.0 };
        figures.push(Figure::text("aside", text::tally::voters(count.of), middle, TEXT_SIZE));
    }
    at.x += label_width(count);
    for (number, (_, answer)) in (1..).zip(&count.answers) {
        let centre = Point { x: at.x + ANSWER_WIDTH / 2.0, ..at };
        let (class, sign) = match answer {
            Answer::Yes => ("pip pip-yes", Some(("sign sign-yes", "m-4 0l3 3 5 -6"))),
            Answer::Uncounted => ("pip pip-uncounted", Some(("sign", "m-4 0l3 3 5 -6m-11 -4l14 14"))),
            Answer::Open => ("pip", None),
            Answer::No => ("pip pip-no", Some(("sign sign-no", "m-3 -3l6 6m0 -6l-6 6"))),
        };
        figures.push(Figure::rounded(class, Rectangle { centre, width: 16.0, height: 16.0 }, 8.0));
        figures.extend(sign.map(|(class, way)| Figure::Path(class, format!("M{centre}{way}"))));
        at.x += ANSWER_WIDTH;
        if number == count.needed {
            figures.push(Figure::Path("threshold", format!("M{at}m4 -10v20")));
            at.x += THRESHOLD_WIDTH;
        }
    }
}
