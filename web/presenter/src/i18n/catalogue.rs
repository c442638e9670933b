//! One language, as `web/builder` compiles it from its file in `po/`.

use std::collections::BTreeMap;

use serde::Deserialize;

/// The translations of one language. The builder has checked their values, and left out the fuzzy ones.
#[derive(Debug, Deserialize)]
pub struct Catalogue {
    /// The plural form of each number below 200. The forms of the second hundred repeat for ever.
    plurals: Vec<u8>,
    /// The forms of each translation. As in gettext, the key of a plural has both English forms, with a NUL between.
    messages: BTreeMap<String, Vec<String>>,
}

impl Catalogue {
    /// Reads the builder's JSON. The catalogue stays for as long as the page, so that its words can be `'static`.
    pub fn read(json: &str) -> Option<&'static Catalogue> {
        Some(Box::leak(serde_json::from_str(json).ok()?))
    }

    pub(super) fn get(&self, key: &str) -> Option<&str> {
        self.messages.get(key)?.first().map(String::as_str)
    }

    pub(super) fn get_plural(&self, key: &str, many: &str, number: u64) -> Option<&str> {
        let form = self.plurals.get(number.min(100 + number % 100) as usize)?;
        self.messages.get(&format!("{key}\0{many}"))?.get(usize::from(*form)).map(String::as_str)
    }
}
