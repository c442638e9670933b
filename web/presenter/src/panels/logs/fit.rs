//! Computes the font size and the column widths with which the logs fit their width.
//!
//! There are two layouts:
//!
//! - *Whole* logs have a column for each recent index. `fit` finds the largest font for them, and may drop the entries'
//!   labels and show only their terms. If the logs are too wide even so, it sets `needs_folds`.
//! - *Folded* logs draw ranges of indexes as single columns, the *folds*. `FoldedRoom` says how much width the entries
//!   have, and `folded_width` how much one index needs. `columns.rs` or `shrink.rs` then chooses the columns.
//!
//! Both give a `Fit`, which also maps indexes to the lines of the CSS grid. In a *free run* (`Feature::Slots`), which
//! the user plays with outside any lesson or lecture, the style sheet sets the font, and empty columns, the *slots*,
//! fill the room after the logs.
//!
//! The widths here estimate those of `style/logs.css` and `style/logs/`, in units of the font size.

use super::columns::{Column, total_em};
use super::picture::RECENT_INDEXES;
use super::shrink::EntryWidths;
use super::side_column::total_width_em;
use super::sole_key::SoleKey;
use super::stretches::Stretch;
use super::view::LogView;
use crate::cluster_view::log::LogRow;
use crate::graphics::entry::{EntryView, key_and_value};
use crate::graphics::sizes::{LABEL_EM_MAX, LINE_EM_MAX, SELECTED_LABEL_EM_MAX, VOTE_FONT_EM};
use crate::graphics::text_width::{regular_width, text_width};

const NAME_EM: f64 = 5.4;
/// The widest name for which that has room.
const NAME_TEXT_EM: f64 = 4.4;
/// The laboratory has no long words beside a name, and needs the room for its entries.
const LABORATORY_NAME_EM: f64 = 4.7;
/// A snapshot without its words.
const SNAPSHOT_EM: f64 = 1.3;
/// An entry that shows only its term.
const TERM_EM: f64 = 2.0;
/// What a crown adds, or the gap before a label.
const CROWN_EM: f64 = 1.0;
const GAP_EM: f64 = 0.4;
/// What = or ≠ adds to a compared entry, whose font is smaller.
const SIGN_EM: f64 = 0.6;
/// The least room for a `next_index` in a run by hand, and the size of its font.
const MARK_EM: f64 = 7.5;
const MARK_FONT_EM: f64 = 0.68;
/// The room after logs that have no such mark.
const NO_MARK_EM: f64 = 1.0;
/// The margin, the border and the padding of an entry in folded logs.
const FRAME_EM: f64 = 0.9;
/// The estimate is too small for = and for digits in a wide font.
const VALUE_WIDTH_FACTOR: f64 = 1.11;
/// In Learn and in lectures, the font of folded logs grows with the width, within limits.
const FOLDED_WIDTH_EM: f64 = 42.0;
const FOLDED_PX_MIN: f64 = 12.0;
const FOLDED_PX_MAX: f64 = 17.0;
/// The smallest fonts for labels and for terms, and for the labels of long logs.
const LABEL_PX_MIN: f64 = 11.5;
const TERM_PX_MIN: f64 = 11.0;
const LONG_LOG_PX_MIN: f64 = 13.0;
/// Maximum length of logs that keep a small font rather than lose their labels.
const SHORT_LOG: usize = 6;

/// The font of the term and the key in folded logs.
const KEY_FONT_EM: f64 = 0.92;
/// An entry that has shrunk to its term is at least 21 px wide, with a margin of 1 px on each side.
const SHRUNK_PX_MIN: f64 = 23.0;
/// What it needs beyond the estimate for its term, and what the sign of a compared entry below it adds.
const SHRUNK_FRAME_EM: f64 = 0.15;
const SHRUNK_SIGN_EM: f64 = 1.2;
/// Two lines need a row of this height.
const TWO_LINES_EM: f64 = 2.2;
/// An empty slot is as wide as a usual entry of one line, or of two.
const ONE_LINE_SLOT_EM: f64 = 7.7;
const TWO_LINE_SLOT_EM: f64 = 4.9;
/// The same for entries that leave out their key.
const ONE_LINE_VALUE_SLOT_EM: f64 = 5.4;
const TWO_LINE_VALUE_SLOT_EM: f64 = 4.45;

/// The measured size of a row in a free run, in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RowSize {
    pub font_px: f64,
    pub height_px: f64,
}

impl RowSize {
    /// The size until the first measurement.
    pub const ASSUMED: RowSize = RowSize { font_px: 12.0, height_px: 30.0 };

    pub fn has_one_line(self) -> bool {
        self.height_px < TWO_LINES_EM * self.font_px
    }
}

/// How the logs are drawn.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Fit {
    /// The largest font with which they fit, in CSS pixels.
    pub font_px: f64,
    /// Whether each entry shows only its term, as in the figures of the paper.
    pub is_narrow: bool,
    /// Whether they are too long for the width.
    pub scrolls: bool,
    /// Whether they are too long to be drawn whole.
    pub(super) needs_folds: bool,
    /// Whether the columns have their estimated widths, values are set off from their keys, and there may be folds.
    pub is_folded: bool,
    /// The widths of the two columns before the entries: the names, and the snapshots.
    leading_em: [f64; 2],
    pub columns: Vec<Column>,
    /// The empty columns that fill the width of a free run, while it has no fold.
    pub slots: Vec<Column>,
    /// The key that the entries leave out.
    pub sole_key: SoleKey,
}

/// The values of `grid-column` and `margin-inline` for a mark along a log.
#[derive(Clone, PartialEq)]
pub struct MarkPlace {
    pub columns: String,
    pub margins: String,
}

impl Fit {
    /// The line of the CSS grid at which the snapshots begin. The names are before it, and the entries after the next.
    pub const SNAPSHOT_LINE: u64 = 2;

    /// Returns the widths of all columns of the grid, as CSS.
    pub fn widths(&self) -> Vec<String> {
        let leading = self.leading_em.map(|width_em| Column { width_em, ..Column::default() });
        leading.iter().chain(&self.columns).chain(&self.slots).map(|column| self.track(column)).collect()
    }

    /// A reader may have chosen a wider font or spacing. A folded column then grows, rather than cut its words.
    fn track(&self, column: &Column) -> String {
        let width_em = column.width_em;
        if self.is_folded && !column.is_narrowed {
            format!("minmax({width_em:.2}em, min-content)")
        } else {
            format!("{width_em:.2}em")
        }
    }

    pub fn column_at(&self, index: u64) -> Option<Column> {
        self.columns.iter().copied().find(|column| column.contains(index))
    }

    /// Returns how far from the left edge the entries at this index stand, unless they are in a fold.
    pub(super) fn left_em(&self, index: u64) -> Option<f64> {
        let position = self.columns.iter().position(|column| !column.is_fold && column.first == index)?;
        Some(self.leading_em.iter().sum::<f64>() + total_em(&self.columns[..position]))
    }

    pub fn fold_at(&self, index: u64) -> Option<Column> {
        self.column_at(index).filter(|column| column.is_fold)
    }

    /// Returns the line of the grid at the left of the column with this index.
    pub fn line_before(&self, index: u64) -> u64 {
        Fit::SNAPSHOT_LINE + 1 + self.columns.partition_point(|column| column.last < index) as u64
    }

    /// Returns the line of the grid at the right of the column with this index.
    pub fn line_after(&self, index: u64) -> u64 {
        Fit::SNAPSHOT_LINE + 1 + self.columns.partition_point(|column| column.first <= index) as u64
    }

    /// Returns the line of the grid at which a snapshot ends. It leaves out a fold in which it ends.
    pub fn snapshot_end(&self, last: u64) -> u64 {
        self.line_before(last + 1)
    }

    /// Returns the lines of the grid at which a log has a grey cell. One lies under each single entry too, which may
    /// still be growing.
    pub fn slot_lines(&self, row: &LogRow) -> Vec<u64> {
        let mut lines = Vec::new();
        for (line, column) in (Fit::SNAPSHOT_LINE + 1..).zip(self.columns.iter().chain(&self.slots)) {
            if column.first > row.last || (!column.is_fold && column.first > row.snapshot) {
                lines.push(line);
            }
        }
        lines
    }

    /// Returns the place of a mark at these indexes. Of a fold, it covers only their share.
    pub fn place(&self, first: u64, last: u64) -> MarkPlace {
        let share_em = |fold: Column, count: u64| fold.width_em * count as f64 / fold.count() as f64;
        let left = self.fold_at(first).map_or(0.0, |fold| share_em(fold, first - fold.first));
        let right = self.fold_at(last).map_or(0.0, |fold| share_em(fold, fold.last - last));
        let start = self.line_before(first);
        let end = self.line_after(last).max(start + 1);
        MarkPlace { columns: format!("{start} / {end}"), margins: format!("{left:.2}em {right:.2}em") }
    }
}

/// Returns the largest picture that has a column for each recent index.
///
/// Short logs keep their labels, even in a small font, unless their entries are a question's choices. Longer ones show
/// only their terms if the labels would need too small a font and the terms alone fit. All others keep their labels.
pub fn fit(view: &LogView, width_px: f64, may_drop_labels: bool) -> Fit {
    let (first, last) = view.built;
    // No width has room for more, however many entries were removed.
    let indexes = first..=last.min(view.last + 2 * RECENT_INDEXES);
    let labels_em: Vec<f64> = indexes.clone().map(|index| widest_label(view, index)).collect();
    // A snapshot also spans the columns that it covers. Its own column adds only the width that its words still lack.
    let mut snapshot: f64 = 0.0;
    for row in view.rows.iter().filter(|row| row.snapshot > 0) {
        let covered_em = (row.snapshot + 1).saturating_sub(first) as f64 * TERM_EM;
        snapshot = snapshot.max(SNAPSHOT_EM + text_width(&row.snapshot_words()) - covered_em);
    }
    let votes = total_width_em(&view.beside);
    let marks = marks_width(view);
    let names = names_width(view);
    let as_terms = names + snapshot + labels_em.len() as f64 * TERM_EM + marks;
    let with_labels = as_terms + labels_em.iter().sum::<f64>();

    // The widths so far are in em, so each of the two layouts has a largest font that fits. Choose between them.
    let terms_px = largest_font_px(width_px, as_terms, votes);
    let labels_px = largest_font_px(width_px, with_labels, votes);
    let is_short = labels_em.len() <= SHORT_LOG;
    let terms_fit = width_px / (as_terms - marks) >= TERM_PX_MIN;
    let (font_px, is_narrow) = if is_short && (labels_px >= LABEL_PX_MIN || !view.are_terms_choices) {
        (labels_px.max(LABEL_PX_MIN), false)
    } else if may_drop_labels && labels_px < LONG_LOG_PX_MIN && terms_fit {
        (terms_px.max(TERM_PX_MIN), true)
    } else {
        (labels_px.max(LONG_LOG_PX_MIN), false)
    };

    let widths = labels_em.iter().map(|label| if is_narrow { TERM_EM } else { TERM_EM + label });
    let columns = indexes.zip(widths).map(|(index, width)| Column::single(index, width)).collect();
    // The logs overflow if the font had to be raised to its minimum. They are then folded, with these exceptions.
    let scrolls = font_px > if is_narrow { terms_px } else { labels_px };
    // In these two cases, the style sheet makes the votes narrower instead.
    let is_squeezed = is_narrow || (is_short && view.compares_ends);
    // Side columns have their own padding, so the logs can do without the room after them.
    let just_fits = votes > 0.0 && font_px <= largest_font_px(width_px, with_labels - NO_MARK_EM, votes);
    let needs_folds = scrolls && !just_fits && !is_squeezed && view.last >= view.first;
    Fit {
        font_px,
        is_narrow,
        scrolls,
        needs_folds,
        is_folded: false,
        leading_em: [names, snapshot],
        columns,
        slots: Vec::new(),
        sole_key: SoleKey::default(),
    }
}

/// How folded logs divide their width.
pub(super) struct FoldedRoom {
    pub font_px: f64,
    leading_em: [f64; 2],
    /// What is left for the entries.
    pub columns_em: f64,
}

impl FoldedRoom {
    pub(super) fn new(view: &LogView, stretches: &[Stretch], width_px: f64) -> FoldedRoom {
        let by_width = (width_px / FOLDED_WIDTH_EM).clamp(FOLDED_PX_MIN, FOLDED_PX_MAX).floor();
        let font_px = view.row_size.map_or(by_width, |size| size.font_px);
        let mut snapshot: f64 = 0.0;
        for row in view.rows.iter().filter(|row| row.snapshot > 0) {
            let words = row.snapshot_words();
            let (upper, lower) = key_and_value(&words);
            let covered = stretches.iter().filter(|stretch| stretch.last <= row.snapshot);
            let covered_em: f64 = covered.map(|stretch| Column::of_stretch(stretch).width_em).sum();
            let needed = FRAME_EM + text_width(upper.trim_end()).max(text_width(lower));
            snapshot = snapshot.max(needed - covered_em);
        }
        let names = names_width(view);
        let votes = total_width_em(&view.beside) * VOTE_FONT_EM.max(TERM_PX_MIN / font_px);
        let columns_em = width_px / font_px - names - snapshot - votes - marks_width(view);
        FoldedRoom { font_px, leading_em: [names, snapshot], columns_em }
    }

    pub(super) fn fit(self, view: &LogView, columns: Vec<Column>) -> Fit {
        let FoldedRoom { font_px, leading_em, columns_em } = self;
        let scrolls = total_em(&columns) > columns_em;
        // Beside a fold, a slot would promise room that the entries in the fold do not get.
        let has_fold = columns.iter().any(|column| column.is_fold);
        let slots = if has_fold { Vec::new() } else { slots(view, columns_em - total_em(&columns)) };
        Fit {
            font_px,
            is_narrow: false,
            scrolls,
            needs_folds: true,
            is_folded: true,
            leading_em,
            columns,
            slots,
            sole_key: view.sole_key.clone(),
        }
    }
}

fn slot_em(view: &LogView, size: RowSize) -> f64 {
    match (size.has_one_line(), view.sole_key.exists()) {
        (true, false) => ONE_LINE_SLOT_EM,
        (false, false) => TWO_LINE_SLOT_EM,
        (true, true) => ONE_LINE_VALUE_SLOT_EM,
        (false, true) => TWO_LINE_VALUE_SLOT_EM,
    }
}

/// Fills the room after the logs of a free run. The last slot takes what is left.
fn slots(view: &LogView, mut room_em: f64) -> Vec<Column> {
    let Some(size) = view.row_size else { return Vec::new() };
    let slot_em = slot_em(view, size);
    let mut slots = Vec::new();
    while room_em >= TERM_EM {
        let width_em = if room_em < slot_em + TERM_EM { room_em } else { slot_em };
        slots.push(Column::single(view.built.1 + 1 + slots.len() as u64, width_em));
        room_em -= width_em;
    }
    slots
}

/// Returns the width of an index in folded logs, or `None` if only snapshots cover it.
pub(super) fn folded_width(view: &LogView, index: u64) -> Option<f64> {
    let removed = view.removal.as_ref().and_then(|line| line.entry_at(index)).cloned();
    let entries = view.rows.iter().filter_map(|row| row.picture_at(index)).chain(removed);
    let own = entries.map(|entry| words_width(&entry, view));
    let below = compared_at(view, index)
        .map(|entry| (2.0 * SIGN_EM + term_width(entry) + regular_width(&entry.label)).min(LINE_EM_MAX));
    let empty = (index > view.last).then_some(TERM_EM);
    let widest = own.chain(below).chain(empty).reduce(f64::max)?;
    Some(FRAME_EM + widest)
}

/// Returns the widths of an index in the laboratory, or `None` if only snapshots cover it.
pub(super) fn entry_widths(view: &LogView, index: u64, font_px: f64) -> Option<EntryWidths> {
    let with_words_em = folded_width(view, index)?;
    let terms = view.rows.iter().filter_map(|row| row.picture_at(index)).map(|entry| term_width(&entry));
    let own_em = terms.fold(0.0, f64::max) + SHRUNK_FRAME_EM;
    let below = compared_at(view, index).map(|entry| term_width(entry) + SHRUNK_SIGN_EM);
    let term_only_em = below.fold(own_em, f64::max).max(SHRUNK_PX_MIN / font_px);
    Some(EntryWidths { with_words_em, term_only_em })
}

fn words_width(entry: &EntryView, view: &LogView) -> f64 {
    if entry.is_noop && view.row_size.is_some_and(|size| !size.has_one_line()) {
        // The crown stands below the term.
        return term_width(entry);
    }
    if entry.is_noop || entry.label.is_empty() {
        return term_width(entry) + CROWN_EM;
    }
    let (key, value) = key_and_value(&entry.label);
    let key = if view.sole_key.is_set_by(&entry.label) { "" } else { key };
    let key_em = (KEY_FONT_EM * (term_width(entry) + regular_width(key.trim_end()))).min(LINE_EM_MAX);
    let value_em = value_width(value).min(LINE_EM_MAX);
    match view.row_size {
        Some(size) if size.has_one_line() => key_em + value_em,
        // A usual entry fills its slot, so the slots after it stay in place.
        Some(size) if !view.shrinks => key_em.max(value_em).max(slot_em(view, size) - FRAME_EM),
        _ => key_em.max(value_em),
    }
}

fn value_width(line: &str) -> f64 {
    VALUE_WIDTH_FACTOR * text_width(line)
}

fn term_width(entry: &EntryView) -> f64 {
    regular_width("t") + regular_width(&entry.term_text()) + GAP_EM
}

/// Returns the width of the widest label at an index, among the logs' entries and those compared with them.
fn widest_label(view: &LogView, index: u64) -> f64 {
    let own = view.rows.iter().filter_map(|row| row.label_at(index)).map(label_width);
    let below = compared_at(view, index).map(|entry| label_width(&entry.label) + SIGN_EM);
    let limit = if is_selected(view, index) { SELECTED_LABEL_EM_MAX } else { LABEL_EM_MAX };
    own.chain(below).fold(0.0, f64::max).min(GAP_EM + limit)
}

fn compared_at(view: &LogView, index: u64) -> impl Iterator<Item = &EntryView> {
    let below = view.notes.iter().flat_map(|note| &note.below);
    below.filter(move |other| other.indexes == (index..=index)).map(|other| &other.entry)
}

fn is_selected(view: &LogView, index: u64) -> bool {
    view.selected.is_some_and(|(_, selected)| selected == index)
}

fn label_width(label: &str) -> f64 {
    if label.is_empty() { CROWN_EM } else { GAP_EM + text_width(label) }
}

fn names_width(view: &LogView) -> f64 {
    let least_em = if view.shrinks { LABORATORY_NAME_EM } else { NAME_EM };
    least_em.max(NAME_EM + text_width(&view.widest_name) - NAME_TEXT_EM)
}

fn marks_width(view: &LogView) -> f64 {
    view.marks.iter().map(|words| mark_width(words)).fold(NO_MARK_EM, f64::max)
}

fn mark_width(words: &str) -> f64 {
    MARK_EM.max(GAP_EM + MARK_FONT_EM * regular_width(words))
}

/// Returns the largest font at which the logs and the votes fit. The font of the votes shrinks with it, up to a limit.
fn largest_font_px(width_px: f64, logs_em: f64, votes_em: f64) -> f64 {
    let with_scaled_votes = width_px / (logs_em + VOTE_FONT_EM * votes_em);
    let with_smallest_votes = (width_px - TERM_PX_MIN * votes_em) / logs_em;
    with_scaled_votes.min(with_smallest_votes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster_view::log::LogCell;

    /// Figure 7 fits a phone.
    #[test]
    fn entries_lose_their_labels_only_if_that_makes_a_long_log_fit() {
        let logs = |last| {
            let cell = |index| LogCell { index, term: 1, label: "city = Oslo".into(), is_noop: false };
            let row = LogRow { cells: (1..=last).map(cell).collect(), ..LogRow::default() };
            LogView { built: (1, last), rows: vec![row], ..LogView::default() }
        };
        assert!(fit(&logs(12), 358.0, true).is_narrow);
        assert_eq!(
            fit(&logs(12), 358.0, true).widths().join(" "),
            format!("5.40em 0.00em{}", " 2.00em".repeat(12))
        );
        for (last, width_px) in [(12, 1_900.0), (4, 358.0), (40, 358.0), (0, 358.0)] {
            assert!(!fit(&logs(last), width_px, true).is_narrow, "{last} in {width_px}");
        }
    }
}
