//! The logs as they stand beside the stage in a saved picture. Those on the page are HTML, which a picture cannot hold.

use mini_raft_core::raft::Index;
use mini_raft_course::parts::Parts;

use super::figure::{Figure, Picture, PictureKind, rows_below_middle};
use super::note::{Report, reports};
use super::scene::Scene;
use crate::analysis::data::{Repeat, repeat};
use crate::cluster_view::log::LogRow;
use crate::graphics::entry::EntryView;
use crate::graphics::plane::{Point, Rectangle};
use crate::graphics::term_colour::hue;
use crate::graphics::text_width::{fitted, text_width, wrapped};
use crate::panels::logs::role::{role_word, without_vote};
use crate::panels::logs::side_column::SideColumn;
use crate::panels::logs::view::{LogView, log_view, logs_of};
use crate::session::{Narration, PageSession};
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
/// The height of a row, and the least width of a column.
const CELL: f64 = 46.0;
/// The middle of the columns' headings.
const HEADING_Y: f64 = 0.7 * CELL;
/// The middle of the first log, in rows from the top.
const FIRST_ROW_MIDDLE: f64 = 1.5;
/// The height of a line of the legend or of a report.
const LINE_HEIGHT: f64 = 18.0;

const FONT: f64 = 16.0;
const SMALL_FONT: f64 = 14.0;
const SKIPPED_FONT: f64 = 11.0;
/// How far the baseline of words lies below their middle.
const BASELINE: f64 = 0.35 * FONT;
/// How far a role stands below the middle of its row.
const ROLE_BASELINE: f64 = 19.0;
/// How far the word "skipped" stands below its entry.
const SKIPPED_BASELINE: f64 = 8.5;

/// Maximum width of an entry's label, in multiples of the font's size.
const LABEL_WIDTH_MAX: f64 = 13.0;
/// How much wider a column is than its widest label.
const COLUMN_PADDING: f64 = 42.0;
/// The same for a column beside the logs, in multiples of the font's size.
const SIDE_PADDING: f64 = 1.0;
const COLUMN_GAP: f64 = 5.0;
const ROW_GAP: f64 = 10.0;
const ENTRY_RADIUS: f64 = 6.0;
const SAFE_BAR_HEIGHT: f64 = 5.0;
const SAFE_BAR_RADIUS: f64 = 1.0;
/// Where the term stands, from the top left corner of its entry.
const TERM_OFFSET: Point = Point { x: 12.0, y: 14.0 };
/// The crown in a new leader's first entry, and where its path begins, from the entry's centre.
const CROWN: &str = "l-2 -10 6 4 4 -6 4 6 6 -4 -2 10z";
const CROWN_OFFSET: Point = Point { x: -1.0, y: 6.0 };

#[derive(Clone, Debug, PartialEq)]
pub struct SlideLogs {
    /// Its width and its height.
    pub size: (f64, f64),
    /// Its entries, and the words around them.
    pub pictures: Vec<Picture>,
}

/// Draws the logs and the votes, and below them a legend and all reports of the scene. `safe` has the last safe index
/// of each log, if *What if* asks for that.
pub fn slide_logs(session: &PageSession, scene: &Scene, safe: &[u64]) -> SlideLogs {
    let LogView { rows: logs, built: (first, last), .. } =
        logs_of(session, COLUMNS_MAX, session.names().entry_words());
    let mut table = Table {
        session,
        logs: &logs,
        safe,
        first_index: first,
        shows_labels: last <= LABELLED_MAX,
        width: 0.0,
        words: Vec::new(),
        entries: Vec::new(),
    };
    table.add_names();
    for index in first..=last {
        table.add_entries(index);
    }
    for column in log_view(session, COLUMNS_MAX).beside {
        table.add_side_column(&column);
    }
    // A saved picture has no card beside it.
    table.finish(&reports(&Scene { narration: Narration::Notes, ..scene.clone() }))
}

/// A table with a row for each log, which is drawn column by column from the left.
struct Table<'a> {
    session: &'a PageSession,
    logs: &'a [LogRow],
    safe: &'a [u64],
    first_index: u64,
    /// Whether entries show their content, and not only their terms.
    shows_labels: bool,
    /// The width of the columns so far.
    width: f64,
    /// All words outside the entries.
    words: Vec<Figure>,
    entries: Vec<Picture>,
}

impl Table<'_> {
    /// Makes room for another column, and returns the x of its middle.
    fn add_column(&mut self, width: f64) -> f64 {
        let middle = self.width + width / 2.0;
        self.width += width;
        middle
    }

    /// Adds the column with the name and the role of each server.
    fn add_names(&mut self) {
        let names = self.session.names();
        let stage = self.session.stage();
        let x = self.add_column(NAME_WIDTH);
        for (row, log) in self.logs.iter().enumerate() {
            let y = row_middle(row);
            self.words.push(centred_text("subject", &names.node(row as u32), x, y));
            if let Some(role) = without_vote(log).or_else(|| role_word(row as u32, &stage, Parts::ALL)) {
                self.words.push(Figure::text("aside", role, Point { x, y: y + ROLE_BASELINE }, SMALL_FONT));
            }
        }
    }

    /// Adds the column with the entry that each log has at this index.
    fn add_entries(&mut self, index: u64) {
        let heading = short_index(index);
        let mut width = column_width(&heading);
        for entry in self.logs.iter().filter_map(|log| log.picture_at(index)) {
            width = width.max(column_width(&self.label(&entry)));
        }
        let x = self.add_column(width);
        self.words.push(centred_text("aside", &heading, x, HEADING_Y));

        for (row, log) in self.logs.iter().enumerate() {
            let y = row_middle(row);
            let Some(entry) = log.picture_at(index) else {
                // Dots stand for entries that are in a snapshot, or all to the left of the first column.
                let is_far_behind = index == self.first_index && log.last > 0;
                if is_far_behind || index <= log.snapshot {
                    self.words.push(centred_text("aside", "…", x, y));
                }
                continue;
            };
            let area =
                Rectangle { centre: Point { x, y }, width: width - COLUMN_GAP, height: CELL - ROW_GAP };
            let is_safe = self.safe.get(row).map(|last_safe| index <= *last_safe);
            self.entries.push(self.entry_picture(&entry, area, is_safe));
            if let Some(machine) = self.session.world().machines().get(row)
                && repeat(machine, Index(index)) == Some(Repeat::Skipped)
            {
                let below = Point { x, y: area.bottom() + SKIPPED_BASELINE };
                self.words.push(Figure::text("aside", t!("skipped"), below, SKIPPED_FONT));
            }
        }
    }

    /// Draws an entry. `is_safe` is `None` unless *What if* asks which entries could be lost.
    fn entry_picture(&self, entry: &EntryView, area: Rectangle, is_safe: Option<bool>) -> Picture {
        let Point { x, y } = area.centre;
        let class = if entry.is_unsynced { "slide-entry slide-unsynced" } else { "slide-entry" };
        let mut figures = vec![Figure::rounded(class, area, ENTRY_RADIUS)];
        match is_safe {
            Some(true) => {
                let bar =
                    Rectangle { centre: Point { x, y: area.bottom() }, height: SAFE_BAR_HEIGHT, ..area };
                figures.push(Figure::rounded("subject", bar, SAFE_BAR_RADIUS));
            }
            Some(false) => figures.push(Figure::rounded("slide-unsafe", area, ENTRY_RADIUS)),
            None => {}
        }

        let label = self.label(entry);
        let term = term_words(entry);
        let corner = Point { x: area.left() + TERM_OFFSET.x, y: area.top() + TERM_OFFSET.y };
        let has_crown = entry.is_noop && self.shows_labels;
        if has_crown {
            let start = Point { x: x + CROWN_OFFSET.x, y: y + CROWN_OFFSET.y };
            figures.push(Figure::Path("slide-label", format!("M{start}{CROWN}")));
        } else {
            figures.push(centred_text("slide-label", &label, x, y));
        }
        if has_crown || label != term {
            figures.push(Figure::text("slide-label", &term, corner, SMALL_FONT));
        }
        Picture { hue: hue(entry.term), figures, ..Picture::empty(PictureKind::Entry(entry.mark)) }
    }

    /// Returns the words in the middle of an entry: its content, or else its term.
    fn label(&self, entry: &EntryView) -> String {
        if self.shows_labels && !entry.label.is_empty() {
            fitted(&entry.label, LABEL_WIDTH_MAX)
        } else {
            term_words(entry)
        }
    }

    fn add_side_column(&mut self, column: &SideColumn) {
        let width = FONT * (column.width_em() + SIDE_PADDING);
        let x = self.add_column(width);
        self.words.push(centred_text("aside", &column.title, x, HEADING_Y));
        for (row, cell) in column.cells.iter().enumerate() {
            let words = cell.text();
            let lines = wrapped(&words, width / FONT);
            for (number, line) in lines.iter().enumerate() {
                let y = row_middle(row) + FONT * rows_below_middle(number, lines.len());
                self.words.push(centred_text("subject", line, x, y));
            }
        }
    }

    /// Writes the legend and the reports below the table, and returns the whole.
    fn finish(mut self, reports: &[Report]) -> SlideLogs {
        let width_min = if reports.is_empty() { WIDTH_MIN } else { WIDTH_WITH_REPORTS_MIN };
        let width = self.width.max(width_min) + FONT;
        let mut legend =
            wrapped(t!("t2: term 2 · crown: new leader · filled: known as committed"), width / TEXT_SIZE);
        if !self.safe.is_empty() {
            legend.push(t!("bar: safe · hatched: could be lost"));
        }

        let mut at = Point { x: width / 2.0, y: row_middle(self.logs.len()) - LINE_HEIGHT };
        for line in legend {
            at.y += LINE_HEIGHT;
            self.words.push(Figure::line("aside", line.trim_matches([' ', '·']), at, width));
        }
        let names = self.session.names();
        for sentence in reports.iter().flat_map(|report| &report.sentences) {
            for line in wrapped(&names.in_text(sentence), width / TEXT_SIZE) {
                at.y += LINE_HEIGHT;
                self.words.push(Figure::line("subject", line, at, width));
            }
        }

        let mut pictures = self.entries;
        pictures.push(Picture { figures: self.words, ..Picture::empty(PictureKind::Logs) });
        SlideLogs { size: (width.ceil(), at.y + CELL / 2.0), pictures }
    }
}

fn term_words(entry: &EntryView) -> String {
    if entry.term == 0 { entry.term_text() } else { short_term(entry.term) }
}

fn column_width(label: &str) -> f64 {
    CELL.max(FONT * text_width(label) + COLUMN_PADDING)
}

fn row_middle(row: usize) -> f64 {
    CELL * (row as f64 + FIRST_ROW_MIDDLE)
}

fn centred_text(class: &'static str, words: &str, x: f64, y: f64) -> Figure {
    Figure::text(class, words, Point { x, y: y + BASELINE }, FONT)
}
