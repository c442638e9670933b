//! Chooses the columns of folded logs. Widths are in units of the font size.

use super::stretches::Stretch;
use crate::graphics::text_width::regular_width;
use crate::text::short_index;

const FOLD_EM_MIN: f64 = 3.1;
/// An entry for whose content there is no room.
const TERM_ONLY_EM: f64 = 2.3;
/// An entry that has given up width, so that more of the logs is in sight.
const NARROWED_EM: f64 = 5.5;
/// What ≠ adds to a heading.
const SIGN_EM: f64 = 1.0;
const HEADING_GAP_EM: f64 = 0.3;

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
        Column { first, last, is_fold: true, differs, width_em, is_narrowed: false }.with_room_for_heading()
    }

    fn with_room_for_heading(self) -> Column {
        let sign_em = if self.differs { SIGN_EM } else { 0.0 };
        let heading_em = regular_width(&self.heading()) + sign_em + HEADING_GAP_EM;
        Column { width_em: self.width_em.max(heading_em), ..self }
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
    /// The first columns of the previous picture, which must not move.
    pub held: Vec<Column>,
    /// Indexes at which a new column begins.
    pub boundaries: Vec<u64>,
    /// Indexes that get a column even if the logs must then scroll.
    pub required: Vec<u64>,
    /// Lists of indexes, the most important first. Each is unfolded up to its first index that does not fit.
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
        unfold(&mut columns, index, entry_em(index));
    }
    let mut unfold_if_fits = |columns: &mut Vec<Column>, index: u64| {
        let mut wider = columns.clone();
        if index > held_up_to {
            unfold(&mut wider, index, entry_em(index));
        }
        let fits = total_em(&wider) <= room_em;
        if fits {
            *columns = wider;
        }
        fits
    };
    for indexes in &priorities.wanted {
        for &index in indexes {
            if !unfold_if_fits(&mut columns, index) {
                break;
            }
        }
    }
    for column in columns.clone().iter().rev().filter(|column| column.is_fold && column.count() == 1) {
        unfold_if_fits(&mut columns, column.first);
    }
    columns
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
fn hold(columns: &mut Vec<Column>, held: &[Column], entry_em: &mut dyn FnMut(u64) -> Option<f64>) -> u64 {
    let last = columns.last().map_or(0, |column| column.last);
    // A jump back in time has moved everything anyway.
    if held.last().is_some_and(|column| column.last > last) {
        return 0;
    }
    for old in held {
        split_before(columns, old.last + 1);
        if !old.is_fold {
            unfold(columns, old.first, entry_em(old.first));
        }
        if let Some(same) = columns.iter_mut().find(|new| new.first == old.first && new.last == old.last) {
            same.width_em = if old.is_narrowed { old.width_em } else { same.width_em.max(old.width_em) };
            same.is_narrowed = old.is_narrowed;
        }
    }
    held.last().map_or(0, |column| column.last)
}

fn unfold(columns: &mut Vec<Column>, index: u64, width_em: Option<f64>) {
    let Some(width_em) = width_em else { return };
    split_before(columns, index);
    split_before(columns, index + 1);
    if let Some(column) = columns.iter_mut().find(|column| column.is_fold && column.first == index) {
        *column = Column { is_fold: false, width_em, ..*column }.with_room_for_heading();
    }
}

fn split_before(columns: &mut Vec<Column>, index: u64) {
    if let Some(position) = columns.iter().position(|column| column.first < index && index <= column.last) {
        let Column { first, last, differs, .. } = columns[position];
        columns[position] = Column::fold(first, index - 1, differs);
        columns.insert(position + 1, Column::fold(index, last, differs));
    }
}
