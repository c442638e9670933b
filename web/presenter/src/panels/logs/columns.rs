//! Chooses which indexes get a column of their own when the logs are too long for their width.
//!
//! The other indexes are in *folds*: columns that stand for a range of indexes, and hide what its entries contain.
//! `choose_columns` begins with one fold for each *stretch*, a range in which the logs agree or differ in the same way.
//! It then takes single indexes out of the folds while there is room, in the order of `Priorities`. Twenty entries that
//! are the same in all logs might become `1–17 | 18 | 19 | 20`.
//!
//! Widths are in units of the font size.

use super::stretches::Stretch;
use crate::graphics::text_width::regular_width;
use crate::text::short_index;

pub(super) const FOLD_EM_MIN: f64 = 3.1;
/// An entry for whose content there is no room.
const TERM_ONLY_EM: f64 = 2.3;
/// An entry that has given up width, so that more of the logs is in sight.
const NARROWED_EM: f64 = 5.5;
/// What ≠ adds to a heading.
const SIGN_EM: f64 = 1.0;
const HEADING_GAP_EM: f64 = 0.3;
/// The least width in which an entry shows its term and a short value.
pub(super) const READABLE_EM: f64 = 4.5;
pub(super) const SQUEEZE_STEP_EM: f64 = 0.25;

/// One index, or a fold of several.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Column {
    pub first: u64,
    pub last: u64,
    /// Whether it hides the content of its entries. Where room is short, even one index is a fold.
    pub is_fold: bool,
    /// Whether its heading says that the logs differ.
    pub differs: bool,
    pub width_em: f64,
    /// Whether it is narrower than the words of its entries.
    pub is_narrowed: bool,
    /// Whether its entries have shrunk to their terms, as in Figure 7.
    pub is_term_only: bool,
}

impl Column {
    pub(super) fn single(index: u64, width_em: f64) -> Column {
        Column { first: index, last: index, width_em, ..Column::default() }
    }

    pub(super) fn of_stretch(stretch: &Stretch) -> Column {
        Column::fold(stretch.first, stretch.last, stretch.differs)
    }

    fn fold(first: u64, last: u64, differs: bool) -> Column {
        let width_em = if first == last { TERM_ONLY_EM } else { FOLD_EM_MIN };
        Column { first, last, is_fold: true, differs, width_em, ..Column::default() }.with_room_for_heading()
    }

    pub(super) fn term_only(index: u64, width_em: f64, differs: bool) -> Column {
        Column { is_term_only: true, differs, ..Column::single(index, width_em) }.with_room_for_heading()
    }

    /// Whether its heading has the sign ≠. The heading of terms alone is only red, because the terms show the difference.
    pub fn has_sign(&self) -> bool {
        self.differs && !self.is_term_only
    }

    fn with_room_for_heading(self) -> Column {
        let sign_em = if self.has_sign() { SIGN_EM } else { 0.0 };
        let heading_em = regular_width(&self.heading()) + sign_em + HEADING_GAP_EM;
        Column { width_em: self.width_em.max(heading_em), ..self }
    }

    pub fn has_words(&self) -> bool {
        !self.is_fold && !self.is_term_only
    }

    pub fn contains(&self, index: u64) -> bool {
        (self.first..=self.last).contains(&index)
    }

    /// Returns the number of its indexes.
    pub fn count(&self) -> u64 {
        self.last - self.first + 1
    }

    pub fn heading(&self) -> String {
        if self.first == self.last {
            return short_index(self.first);
        }
        format!("{}–{}", short_index(self.first), short_index(self.last))
    }
}

/// What decides the columns, besides the logs.
#[derive(Clone, Debug, Default)]
pub(super) struct Priorities {
    /// The columns of the previous picture up to the one under the mouse. They must not move while the logs grow.
    pub held: Vec<Column>,
    /// Indexes at which a new column begins.
    pub boundaries: Vec<u64>,
    /// Indexes that get a column even if the logs must then scroll.
    pub required: Vec<u64>,
    /// The indexes that the selected message, a finding or a card is about.
    pub discussed: Vec<u64>,
    /// The indexes of the fold that the user has opened, from the middle outwards.
    pub opened: Vec<u64>,
    /// The last index, if the user follows the end of the logs. It gets room after `opened`, and is narrowed rather
    /// than folded.
    pub newest: Option<u64>,
    /// The first index at which logs differ. It shares the room with the newest.
    pub first_conflict: Option<u64>,
    /// Further lists, the most important first.
    pub wanted: Vec<Vec<u64>>,
}

/// Begins with a fold for each stretch, and takes single indexes out of the folds while there is room.
///
/// `entry_em` returns the width of the entries at an index, or `None` if there is nothing to show.
pub(super) fn choose_columns(
    stretches: &[Stretch],
    priorities: &Priorities,
    room_em: f64,
    entry_em: &mut dyn FnMut(u64) -> Option<f64>,
) -> Vec<Column> {
    let mut columns: Vec<Column> = stretches.iter().map(Column::of_stretch).collect();
    let held_up_to = hold(&mut columns, &priorities.held, entry_em);
    for &index in &priorities.boundaries {
        split_before(&mut columns, index);
    }
    for &index in &priorities.required {
        unfold(&mut columns, index, entry_em(index), f64::INFINITY);
    }

    let mut folds = Folds { columns, room_em, held_up_to, entry_em };
    folds.unfold_while_room(&priorities.discussed);
    folds.unfold_while_room(&priorities.opened);
    if let Some(newest) = priorities.newest {
        // Where there is room for only one of the two, the newest stays: the heading of a fold still marks a conflict.
        if let Some(conflict) = priorities.first_conflict {
            folds.squeeze_in(&[conflict, newest], READABLE_EM);
        }
        folds.squeeze_in(&[newest], FOLD_EM_MIN);
        folds.unfold_while_room(priorities.first_conflict.as_slice());
    }
    for indexes in &priorities.wanted {
        folds.unfold_while_room(indexes);
    }
    for column in folds.columns.clone().iter().rev().filter(|column| column.is_fold && column.count() == 1) {
        folds.unfold_while_room(&[column.first]);
    }
    folds.columns
}

/// The columns while they are being chosen.
struct Folds<'a> {
    columns: Vec<Column>,
    room_em: f64,
    /// The columns up to this index must not move.
    held_up_to: u64,
    entry_em: &'a mut dyn FnMut(u64) -> Option<f64>,
}

impl Folds<'_> {
    /// Unfolds these indexes in full width, up to the first that does not fit.
    fn unfold_while_room(&mut self, indexes: &[u64]) {
        for &index in indexes {
            if !self.unfold_if_fits(&[index], f64::INFINITY) {
                break;
            }
        }
    }

    /// Unfolds all these indexes or none. If their words do not fit, they get the largest width that does.
    fn squeeze_in(&mut self, indexes: &[u64], width_em_min: f64) {
        let widths = indexes.iter().filter_map(|&index| (self.entry_em)(index));
        let mut width_em = widths.fold(width_em_min, f64::max);
        while width_em >= width_em_min && !self.unfold_if_fits(indexes, width_em) {
            width_em -= SQUEEZE_STEP_EM;
        }
    }

    /// Takes indexes out of their folds, and returns whether the columns then fit. If not, nothing changes.
    fn unfold_if_fits(&mut self, indexes: &[u64], width_em_max: f64) -> bool {
        let mut wider = self.columns.clone();
        for &index in indexes {
            if index > self.held_up_to {
                unfold(&mut wider, index, (self.entry_em)(index), width_em_max);
            }
        }
        let fits = total_em(&wider) <= self.room_em;
        if fits {
            self.columns = wider;
        }
        fits
    }
}

/// Makes the column with this index narrower than its words, unless they are short.
pub(super) fn narrow(columns: &mut [Column], index: u64) {
    let Some(column) = columns.iter_mut().find(|column| column.contains(index)) else { return };
    let narrowed = Column { width_em: NARROWED_EM, is_narrowed: true, ..*column }.with_room_for_heading();
    if narrowed.width_em < column.width_em {
        *column = narrowed;
    }
}

pub(super) fn total_em(columns: &[Column]) -> f64 {
    columns.iter().map(|column| column.width_em).sum()
}

/// Restores the held columns, and returns their last index. A held fold still splits where a stretch now ends.
pub(super) fn hold(
    columns: &mut Vec<Column>,
    held: &[Column],
    entry_em: &mut dyn FnMut(u64) -> Option<f64>,
) -> u64 {
    let last = columns.last().map_or(0, |column| column.last);
    // A jump back in time has moved everything anyway.
    if held.last().is_some_and(|column| column.last > last) {
        return 0;
    }
    for old in held {
        split_before(columns, old.last + 1);
        if !old.is_fold {
            unfold(columns, old.first, entry_em(old.first), f64::INFINITY);
        }
        if let Some(same) = columns.iter_mut().find(|new| new.first == old.first && new.last == old.last) {
            let is_fixed = old.is_narrowed || old.is_term_only;
            same.width_em = if is_fixed { old.width_em } else { same.width_em.max(old.width_em) };
            same.is_narrowed = old.is_narrowed;
            same.is_term_only = old.is_term_only;
        }
    }
    held.last().map_or(0, |column| column.last)
}

pub(super) fn unfold(columns: &mut Vec<Column>, index: u64, words_em: Option<f64>, width_em_max: f64) {
    let Some(words_em) = words_em else { return };
    split_before(columns, index);
    split_before(columns, index + 1);
    if let Some(column) = columns.iter_mut().find(|column| !column.has_words() && column.first == index) {
        let width_em = words_em.min(width_em_max);
        let is_narrowed = width_em < words_em;
        *column = Column { is_fold: false, is_term_only: false, width_em, is_narrowed, ..*column }
            .with_room_for_heading();
    }
}

pub(super) fn split_before(columns: &mut Vec<Column>, index: u64) {
    if let Some(position) = columns.iter().position(|column| column.first < index && index <= column.last) {
        let Column { first, last, differs, .. } = columns[position];
        columns[position] = Column::fold(first, index - 1, differs);
        columns.insert(position + 1, Column::fold(index, last, differs));
    }
}
