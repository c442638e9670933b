//! Notices a flag or an enum that sets some messages apart from the usual ones, whatever the program calls it.

use std::collections::BTreeMap;

use super::unread::Unread;

/// The first value of each such field in the usual messages of one kind, as JSON.
#[derive(Debug, Default)]
pub(super) struct Markers(BTreeMap<String, String>);

impl Markers {
    pub(super) fn learn(&mut self, fields: &[Unread<'_>]) {
        for field in fields.iter().filter(|field| field.may_be_marker()) {
            if !self.0.contains_key(field.name) {
                self.0.insert(field.name.to_owned(), field.value.to_string());
            }
        }
    }

    pub(super) fn is_unusual(&self, field: &Unread<'_>) -> bool {
        self.0.get(field.name).is_some_and(|usual| *usual != field.value.to_string())
    }
}
