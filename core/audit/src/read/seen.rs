//! Remembers which fields a log has shown.
//!
//! With `omits_zero`, a missing field counts as 0. If no message ever has it, it may have another name instead.

use std::collections::{BTreeMap, BTreeSet};

use super::names::Field;
use crate::rules::Gap;

/// The section and the name of a field.
type Key = (&'static str, &'static str);

#[derive(Debug, Default)]
pub(crate) struct SeenFields {
    found: BTreeSet<Key>,
    /// For each field that was never found, the first line with unread fields that may be it, and their names.
    doubts: BTreeMap<Key, (Gap, u64, String)>,
    /// Whether a term or an index was written as a string.
    pub(super) has_quoted_numbers: bool,
    /// The line that is being read.
    pub(crate) line: u64,
}

impl SeenFields {
    pub(super) fn insert(&mut self, field: &Field) {
        if self.found.insert((field.section, field.name)) {
            self.doubts.remove(&(field.section, field.name));
        }
    }

    pub(super) fn contains(&self, field: &Field) -> bool {
        self.found.contains(&(field.section, field.name))
    }

    /// Notes that a field was taken for 0, although it may be one of `names`, if there are any.
    pub(super) fn doubt(&mut self, field: &Field, gap: Gap, names: String) {
        if !names.is_empty() {
            self.doubts.entry((field.section, field.name)).or_insert((gap, self.line, names));
        }
    }

    /// Returns the gaps that hold if the log ends here.
    pub(crate) fn gaps(&self) -> impl Iterator<Item = &(Gap, u64, String)> {
        self.doubts.values()
    }
}
