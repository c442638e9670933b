//! The view model of one entry in the logs.

use mini_raft_course::parts::Parts;

use crate::cluster_view::log::{CellProof, CellState, LogCell, LogRow};
use crate::graphics::entry::{Attribute, EntryView, key_and_value};
use crate::text::labels::committed_word;
use crate::text::{Names, clauses, entry};
use crate::{t, tr};

/// An entry as one node has it.
#[derive(Clone, Debug, PartialEq)]
pub struct LogCellView {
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
        let index = self.entry.index;
        let mut hooks = vec![
            ("role", Some("gridcell".to_owned())),
            ("id", self.is_selected.then(|| cell_id(self.node, index))),
            ("title", Some(self.content().to_owned())),
            ("aria-colindex", Some(index.to_string())),
            ("aria-label", Some(self.sentence(names, parts))),
        ];
        hooks.extend(self.script_hooks());
        EntryView { hooks, ..self.picture.clone() }
    }

    /// Returns all its `data-` attributes. Inside a fold it needs no others, because the fold speaks for it.
    pub fn data_attributes(&self) -> Vec<Attribute> {
        let mut attributes = self.picture.attributes();
        attributes.retain(|(name, _)| name.starts_with("data-"));
        attributes.extend(self.script_hooks());
        attributes
    }

    fn script_hooks(&self) -> [Attribute; 4] {
        let LogCell { index, term, .. } = &self.entry;
        let state = self.proof.map_or(self.state.name(), CellProof::name);
        [
            ("data-log", Some(format!("node-{}:{index}", self.node))),
            ("data-term", Some(term.to_string())),
            ("data-state", Some(state.to_owned())),
            ("data-selected", Some(self.is_selected.to_string())),
        ]
    }

    /// Returns what a screen reader says.
    pub(super) fn sentence(&self, names: &Names, parts: Parts) -> String {
        let LogCell { index, term, .. } = &self.entry;
        let place = tr!("entry {index} of {server}", server = names.node(self.node));
        let state = self.state_words(parts);
        match self.proof {
            Some(CellProof::Unknown) => clauses([place, state]),
            _ => clauses([&*place, &tr!("term {term}"), &self.spoken_content(), &state]),
        }
    }

    /// The field `state` is what the whole cluster knows. The picture, and so these words, say what this server knows.
    pub(super) fn state_words(&self, parts: Parts) -> String {
        match self.proof {
            Some(proof) => proof.name().to_owned(),
            None => entry::state(&self.picture, committed_word(parts)),
        }
    }

    /// The words that are seen come first, so that somebody who controls the page by voice can name the entry.
    fn spoken_content(&self) -> String {
        if !self.picture.is_value_only {
            return self.content().to_owned();
        }
        let (key, value) = key_and_value(&self.entry.label);
        // Translators: an entry that sets a key. The value must come first.
        tr!("{value} for the key {key}", key = key.trim_end_matches(" = "))
    }

    fn content(&self) -> &str {
        let label = &*self.entry.label;
        if label.is_empty() { t!("a new leader's first entry, which is empty") } else { label }
    }
}

/// Returns the cells of a row. `safe` is the last index that can no longer be lost, if the overlay shows that.
pub fn cell_views(row: &LogRow, safe: Option<u64>, selected: Option<(u32, u64)>) -> Vec<LogCellView> {
    let cells = row.cells.iter().enumerate().map(|(position, entry)| LogCellView {
        node: row.node,
        entry: entry.clone(),
        state: row.reach.state_of(entry.index),
        proof: row.proofs.get(position).copied(),
        picture: EntryView {
            is_safe: safe.map(|up_to| entry.index <= up_to),
            is_just_applied: row.just_applied.contains(&entry.index),
            ..row.picture(position)
        },
        is_selected: selected == Some((row.node, entry.index)),
    });
    cells.collect()
}

/// Returns the id of the selected cell, for `aria-activedescendant`.
pub fn cell_id(node: u32, index: u64) -> String {
    format!("log-{node}-{index}")
}
