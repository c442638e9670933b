//! The logs as they stand beside the stage in a saved picture. Those on the page are HTML, which a picture cannot hold.

use mini_raft_core::raft::Index;
use mini_raft_course::parts::Parts;

use super::figure::{Figure, Picture};
use super::note::{Report, reports};
use super::scene::Scene;
use crate::analysis::data::{Repeat, repeat};
use crate::graphics::entry::EntryView;
use crate::graphics::plane::{Point, Rectangle};
use crate::graphics::term_colour::hue;
use crate::graphics::text_width::{fitted, text_width, wrapped};
use crate::panels::logs::role::{role_word, without_vote};
use crate::panels::logs::view::{LogView, logs_of, simple_log_view};
use crate::session::PageSession;
use crate::stage_layout::geometry::TEXT_SIZE;
use crate::t;
use crate::text::server::short_term;
use crate::text::short_index;

/// Of longer logs, only the end is shown.
const COLUMNS_MAX: u64 = 12;
/// With more columns than this, entries show only their terms.
const LABELLED_MAX: u64 = 6;
const NAME_WIDTH: f64 = 90.0;
const WIDTH_MIN: f64 = 270.0;
const WIDTH_WITH_REPORTS_MIN: f64 = 420.0;
const SMALL_FONT: f64 = 14.0;
const CELL: f64 = 46.0;
const FONT: f64 = 16.0;

#[derive(Clone, Debug, PartialEq)]
pub struct SlideLogs {
    /// Its width and its height.
    pub size: (f64, f64),
    /// Its entries, and the words around them.
    pub pictures: Vec<Picture>,
}

/// Draws the logs and the votes, and below them all reports of the scene. `safe` has the last safe index of each log, if *What if* asks for that.
pub fn slide_logs(session: &PageSession, scene: &Scene, safe: &[u64]) -> SlideLogs {
    let LogView { rows: logs, built: (first, last), .. } =
        logs_of(session, None, COLUMNS_MAX, session.names().entry_words());
    let names = session.names();
    let term_of =
        |entry: &EntryView| if entry.term == 0 { entry.term_text() } else { short_term(entry.term) };
    let label = |entry: &EntryView| match last > LABELLED_MAX || entry.label.is_empty() {
        true => term_of(entry),
        false => fitted(&entry.label, 13.0),
    };
    let middle = |row: usize| CELL * (row as f64 + 1.5);
    let text =
        |class, words: &str, x, y: f64| Figure::text(class, words, Point { x, y: y + 0.35 * FONT }, FONT);
    let stage = session.stage();
    let name = |row: usize| {
        let role = without_vote(&logs[row]).or_else(|| role_word(row as u32, &stage, Parts::ALL));
        let below = Point { x: NAME_WIDTH / 2.0, y: middle(row) + 19.0 };
        let role = role.map(|role| Figure::text("aside", role, below, SMALL_FONT));
        [text("subject", &names.node(row as u32), NAME_WIDTH / 2.0, middle(row))].into_iter().chain(role)
    };
    let (mut words, mut pictures, mut left) =
        (Vec::from_iter((0..logs.len()).flat_map(name)), Vec::new(), NAME_WIDTH);
    for index in first..=last {
        let labels = logs
            .iter()
            .filter_map(|log| log.picture_at(index))
            .map(|it| label(&it))
            .chain([short_index(index)]);
        let width = labels.map(|it| FONT * text_width(&it) + 42.0).fold(CELL, f64::max);
        let x = left + width / 2.0;
        words.push(text("aside", &short_index(index), x, 0.7 * CELL));
        for (row, log) in logs.iter().enumerate() {
            let y = middle(row);
            let Some(entry) = log.picture_at(index) else {
                let is_far_behind = index == first && log.last > 0;
                words.extend((is_far_behind || index <= log.snapshot).then(|| text("aside", "…", x, y)));
                continue;
            };
            let area = Rectangle { centre: Point { x, y }, width: width - 5.0, height: CELL - 10.0 };
            let class = if entry.is_unsynced { "slide-entry slide-unsynced" } else { "slide-entry" };
            let mut figures = vec![Figure::rounded(class, area, 6.0)];
            figures.extend(safe.get(row).map(|safe| match index <= *safe {
                true => Figure::rounded(
                    "subject",
                    Rectangle { centre: Point { x, y: area.bottom() }, height: 5.0, ..area },
                    1.0,
                ),
                false => Figure::rounded("slide-unsafe", area, 6.0),
            }));
            let (content, term) = (label(&entry), term_of(&entry));
            let corner = Point { x: area.left() + 12.0, y: area.top() + 14.0 };
            if entry.is_noop && last <= LABELLED_MAX {
                figures.push(Figure::Path(
                    "slide-label",
                    format!("M{}l-2 -10 6 4 4 -6 4 6 6 -4 -2 10z", Point { x: x - 1.0, y: y + 6.0 }),
                ));
                figures.push(Figure::text("slide-label", &term, corner, SMALL_FONT));
            } else {
                figures.push(text("slide-label", &content, x, y));
            }
            figures.extend((content != term).then(|| Figure::text("slide-label", &term, corner, SMALL_FONT)));
            let repeated = session.world().machines().get(row).and_then(|it| repeat(it, Index(index)));
            let below = Point { x, y: area.bottom() + 8.5 };
            let is_skipped = matches!(repeated, Some(Repeat::Skipped));
            words.extend(is_skipped.then(|| Figure::text("aside", t!("skipped"), below, 11.0)));
            pictures.push(Picture {
                kind: entry.mark.name(),
                hue: hue(entry.term),
                figures,
                ..Picture::default()
            });
        }
        left += width;
    }
    if let Some(votes) = simple_log_view(session, None, COLUMNS_MAX).votes {
        let width = FONT * (votes.width_em() + 1.0);
        words.push(text("aside", &votes.title, left + width / 2.0, 0.7 * CELL));
        for (row, cell) in votes.cells.iter().enumerate() {
            let lines = wrapped(&cell.words, width / FONT);
            let y = |line: usize| middle(row) + FONT * (line as f64 - (lines.len() - 1) as f64 / 2.0);
            words.extend(
                lines.iter().enumerate().map(|(at, line)| text("subject", line, left + width / 2.0, y(at))),
            );
        }
        left += width;
    }
    let reports = reports(scene);
    let width = left.max(if reports.is_empty() { WIDTH_MIN } else { WIDTH_WITH_REPORTS_MIN }) + FONT;
    let mut legend =
        wrapped(t!("t2: term 2 · crown: new leader · filled: known as committed"), width / TEXT_SIZE);
    legend.extend((!safe.is_empty()).then(|| t!("bar: safe · hatched: could be lost")));
    let mut bottom = middle(logs.len()) - 18.0;
    for line in legend {
        bottom += 18.0;
        words.push(Figure::line(
            "aside",
            line.trim_matches([' ', '·']),
            Point { x: width / 2.0, y: bottom },
            width,
        ));
    }
    for sentence in reports.iter().flat_map(Report::written) {
        for line in wrapped(&names.in_text(&sentence), width / TEXT_SIZE) {
            bottom += 18.0;
            words.push(Figure::line("subject", line, Point { x: width / 2.0, y: bottom }, width));
        }
    }
    pictures.push(Picture { kind: "logs", figures: words, ..Picture::default() });
    SlideLogs { size: (width.ceil(), bottom + CELL / 2.0), pictures }
}
