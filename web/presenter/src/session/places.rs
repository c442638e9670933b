//! Keeps a [`Bookmark`] for each [`Place`]. The tab's storage mirrors them, so that they outlast a reload.
//!
//! A run that is not on the screen exists only as its bookmark. `player/switch_run.rs` stores the run that leaves,
//! `go.rs` returns to a place, and `navigation.rs` ties the places to the browser's history.

use std::collections::BTreeMap;
use std::fmt::Display;

use super::bookmark::Bookmark;
use crate::msg::Place;

/// Maximum number of numbered places. Chrome and Firefox keep as many history entries.
pub const NUMBERED_PLACES_MAX: usize = 50;
/// Ends the id of a frame within the id of a bookmark.
const END_OF_FRAME_ID: char = '~';
/// The id under which the storage has the place of the last lecture.
const LAST_LECTURE: &str = "last-lecture";

/// The part of a tab's storage that has the bookmarks.
pub trait BookmarkStorage {
    fn get(&self, id: &str) -> Option<String>;
    /// Returns false if there is no room.
    fn set(&self, id: &str, text: &str) -> bool;
    fn remove(&self, id: &str);
}

#[derive(Default)]
pub(super) struct Places {
    bookmarks: BTreeMap<Place, KeptText>,
    /// `None` if the browser forbids storage.
    storage: Option<Box<dyn BookmarkStorage>>,
    /// What the ids of this page's bookmarks begin with. Only a frame needs it, because frames share the tab's storage.
    prefix: String,
    last_number: u64,
    /// Where the last run by hand is, if this page has shown one.
    last_lecture: Option<Place>,
}

/// A bookmark as JSON.
struct KeptText {
    text: String,
    /// Whether the storage has accepted it.
    is_stored: bool,
}

impl Places {
    /// Starts with the bookmarks of this storage. New places get numbers after `last_number`.
    pub(super) fn in_tab(storage: Option<Box<dyn BookmarkStorage>>, last_number: u64) -> Places {
        Places { storage, last_number, ..Places::default() }
    }

    /// Gives this page places of its own. After a reload, the id of its history entry leads to the same ones.
    pub(super) fn keep_apart(&mut self, entry_id: Option<&str>) {
        let frame_id = match entry_id.and_then(|id| id.split_once(END_OF_FRAME_ID)) {
            Some((frame_id, _)) => frame_id.to_owned(),
            None => self.last_number.to_string(),
        };
        self.prefix = format!("{frame_id}{END_OF_FRAME_ID}");
    }

    pub(super) fn new_place(&mut self) -> Place {
        Place::Numbered(self.new_number())
    }

    pub(super) fn new_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// Returns the place of the last run by hand that the tab has shown.
    pub(super) fn last_lecture(&self) -> Option<Place> {
        let stored = || Place::parse(&self.storage.as_ref()?.get(&self.id_of(&LAST_LECTURE))?);
        self.last_lecture.clone().or_else(stored)
    }

    pub(super) fn set_last_lecture(&mut self, place: &Place) {
        self.last_lecture = Some(place.clone());
        if let Some(storage) = &self.storage {
            storage.set(&self.id_of(&LAST_LECTURE), &place.to_string());
        }
    }

    /// Returns the id by which the storage and the history know a place.
    pub(super) fn id_of(&self, name: &dyn Display) -> String {
        format!("{}{name}", self.prefix)
    }

    /// Returns `None` if the id names no place of this page.
    pub(super) fn place_of(&self, id: &str) -> Option<Place> {
        Place::parse(id.strip_prefix(&self.prefix)?)
    }

    pub(super) fn has(&self, place: &Place) -> bool {
        self.text(place).is_some()
    }

    /// Returns `None` if the place is empty, or if another version has written its bookmark differently.
    pub(super) fn get(&self, place: &Place) -> Option<Bookmark> {
        serde_json::from_str(&self.text(place)?).ok()
    }

    /// Empties a place, and returns its bookmark. If replaying that stops the page, it cannot do so again after a reload.
    pub(super) fn take(&mut self, place: &Place) -> Option<Bookmark> {
        let bookmark = self.get(place);
        self.bookmarks.remove(place);
        if let Some(storage) = &self.storage {
            storage.remove(&self.id_of(place));
        }
        bookmark
    }

    /// Prepares a place for a new run, which may overwrite whatever another page has stored there.
    pub(super) fn forget(&mut self, place: &Place) {
        self.bookmarks.remove(place);
    }

    pub(super) fn put(&mut self, place: &Place, bookmark: &Bookmark) {
        let text = serde_json::to_string(bookmark).unwrap_or_default();
        let is_stored = self.storage.as_ref().is_some_and(|storage| storage.set(&self.id_of(place), &text));
        self.bookmarks.insert(place.clone(), KeptText { text, is_stored });
        // The numbered places sort first, from the oldest on.
        if matches!(self.bookmarks.keys().nth(NUMBERED_PLACES_MAX), Some(Place::Numbered(_))) {
            self.bookmarks.pop_first();
        }
    }

    /// Whether the storage had no room for the last bookmark of this place.
    pub(super) fn is_refused(&self, place: &Place) -> bool {
        self.storage.is_some() && self.bookmarks.get(place).is_some_and(|kept| !kept.is_stored)
    }

    /// Whether another page of the tab has changed this place, while this page was in the browser's cache.
    pub(super) fn is_changed_elsewhere(&self, place: &Place) -> bool {
        self.bookmarks.get(place).is_some_and(|kept| self.text(place).is_some_and(|text| text != kept.text))
    }

    /// The storage comes first, because another page may have written to it. But it may have refused or evicted a text.
    fn text(&self, place: &Place) -> Option<String> {
        let kept = self.bookmarks.get(place);
        let storage = self.storage.as_ref().filter(|_| kept.is_none_or(|kept| kept.is_stored));
        let stored = storage.and_then(|storage| storage.get(&self.id_of(place)));
        stored.or_else(|| Some(kept?.text.clone()))
    }
}
