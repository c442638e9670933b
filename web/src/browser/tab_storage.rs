//! What the tab keeps over a reload: a bookmark for each run in its history, and the teacher's form. They share a few
//! megabytes, so the bookmarks of the oldest entries make room.

use super::Storage;

/// How the names of bookmarks begin. The id follows, which sorts after the ids of earlier bookmarks.
const BOOKMARK: &str = "bookmark.";
/// Maximum number of bookmarks. Chrome and Firefox keep as many history entries.
const BOOKMARKS_MAX: usize = 50;
/// Maximum length of a value. Browsers give a tab about 5 MB, and some count two bytes for each character.
const VALUE_BYTES_MAX: usize = 2_000_000;

/// Takes the bookmark of a history entry out of the storage.
pub fn take_bookmark(id: &str) -> Option<String> {
    take(&format!("{BOOKMARK}{id}"))
}

/// Stores the bookmark of a history entry, in the manner of [`store_in_tab`].
pub fn store_bookmark(id: &str, text: &str) -> bool {
    let name = format!("{BOOKMARK}{id}");
    if !store_in_tab(&name, text) {
        return false;
    }
    for old in other_bookmarks(&name).iter().rev().skip(BOOKMARKS_MAX - 1) {
        Storage::Tab.remove(old);
    }
    true
}

/// Stores a value, and evicts old bookmarks if it needs their room. Returns false, and changes nothing, if the value does
/// not fit.
pub fn store_in_tab(name: &str, value: &str) -> bool {
    if value.len() > VALUE_BYTES_MAX {
        return false;
    }
    let mut oldest_first = other_bookmarks(name).into_iter();
    let mut evicted: Vec<(String, String)> = Vec::new();
    while !Storage::Tab.set(name, value) {
        let Some(oldest) = oldest_first.next() else {
            // The value does not fit even without any bookmarks, so the evicted ones are put back.
            for (name, text) in &evicted {
                Storage::Tab.set(name, text);
            }
            return false;
        };
        if let Some(text) = take(&oldest) {
            evicted.push((oldest, text));
        }
    }
    true
}

/// Returns the names of all bookmarks except this one, the oldest first.
fn other_bookmarks(name: &str) -> Vec<String> {
    let mut names = Storage::Tab.names();
    names.retain(|other| other.starts_with(BOOKMARK) && other != name);
    names.sort_unstable();
    names
}

fn take(name: &str) -> Option<String> {
    let value = Storage::Tab.get(name)?;
    Storage::Tab.remove(name);
    Some(value)
}
