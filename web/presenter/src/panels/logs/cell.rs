//! The view model of a cell in the log strip, and the keys by which cells keep their elements.

use mini_raft_course::parts::Parts;

use crate::cluster_view::log::{CellProof, CellState, LogCell, LogRow};
use crate::graphics::entry::EntryView;
use crate::text::labels::committed_word;
use crate::text::{Names, clauses, entry};
use crate::{t, tr};

/// An entry as one node has it.
#[derive(Clone, Debug, PartialEq)]
pub struct LogCellView {
    /// Identifies the element that shows it; see [`BuiltColumns`].
    pub key: u64,
    /// The node whose log has the entry.
    pub node: u32,
    pub entry: LogCell,
    /// How far the entry has come.
    pub state: CellState,
    /// In a message log, this takes the place of the state.
    pub(super) proof: Option<CellProof>,
    pub picture: EntryView,
    /// Whether the user has selected the entry.
    pub is_selected: bool,
}

impl LogCellView {
    /// Returns the entry with the attributes of a cell in a grid.
    pub fn in_grid(&self, names: &Names, parts: Parts) -> EntryView {
        let node = self.node;
        let LogCell { index, term, label, .. } = &self.entry;
        let state = self.proof.map_or(self.state.name(), CellProof::name);
        let label =
            if label.is_empty() { t!("a new leader's first entry, which is empty") } else { &**label };
        let place = tr!("entry {index} of {server}", server = names.node(node));
        // `state` is what the whole cluster knows. The picture, and so its words, say what this server knows.
        let drawn =
            if self.proof.is_some() { state } else { &entry::state(&self.picture, committed_word(parts)) };
        let name = match self.proof {
            Some(CellProof::Unknown) => clauses([&*place, drawn]),
            _ => clauses([&*place, &tr!("term {term}"), label, drawn]),
        };
        let hooks = vec![
            ("role", Some("gridcell".to_owned())),
            ("id", self.is_selected.then(|| cell_id(node, *index))),
            ("title", Some(label.to_string())),
            ("aria-colindex", Some(index.to_string())),
            ("aria-label", Some(name)),
            ("data-log", Some(format!("node-{node}:{index}"))),
            ("data-term", Some(term.to_string())),
            ("data-state", Some(state.to_owned())),
            ("data-selected", Some(self.is_selected.to_string())),
        ];
        EntryView { hooks, ..self.picture.clone() }
    }
}

/// Returns the cells of a row. `safe` is the last index that can no longer be lost, if the overlay shows that. `shift` is
/// that of [`BuiltColumns`].
pub fn cell_views(
    row: &LogRow,
    safe: Option<u64>,
    selected: Option<(u32, u64)>,
    shift: u64,
) -> Vec<LogCellView> {
    let cells = row.cells.iter().enumerate().map(|(position, entry)| LogCellView {
        key: entry.index.wrapping_sub(shift),
        node: row.node,
        entry: entry.clone(),
        state: row.reach.state_of(entry.index),
        proof: row.proofs.get(position).copied(),
        picture: EntryView { is_safe: safe.map(|up_to| entry.index <= up_to), ..row.picture(position) },
        is_selected: selected == Some((row.node, entry.index)),
    });
    cells.collect()
}

/// Returns the id of the selected cell, for `aria-activedescendant`.
pub fn cell_id(node: u32, index: u64) -> String {
    format!("log-{node}-{index}")
}

/// The columns that have elements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BuiltColumns {
    pub first: u64,
    pub last: u64,
    /// The index of a cell minus its key. It wraps around.
    pub shift: u64,
}

impl BuiltColumns {
    /// Moves to other columns. If some columns stay, their cells keep their keys. If none does, the new cells get the
    /// keys of the old ones, because changing an element is faster than building one.
    pub fn moved_to(self, (first, last): (u64, u64)) -> BuiltColumns {
        let is_jump = first > self.last || last < self.first;
        let further = if is_jump { first.wrapping_sub(self.first) } else { 0 };
        BuiltColumns { first, last, shift: self.shift.wrapping_add(further) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_keeps_its_key_while_it_stays_and_passes_it_on_in_a_jump() {
        let key = |columns: BuiltColumns, index: u64| index.wrapping_sub(columns.shift);
        let before = BuiltColumns::default().moved_to((100, 115));
        assert_eq!(key(before.moved_to((103, 118)), 110), key(before, 110));
        assert_eq!(key(before.moved_to((900, 915)), 910), key(before, 110));
        assert_eq!(key(before.moved_to((1, 16)), 11), key(before, 110));
    }
}
