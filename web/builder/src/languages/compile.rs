//! Turns the catalogues into the JSON that `web/presenter/src/i18n/catalogue.rs` reads.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;
use rspolib::POEntry;
use serde_json::{Value, json};

use super::catalogue::{Catalogue, forms, identity, read_all};
use super::{ABOUT, NAME, OFFER, REMARK};
use crate::files::{integrity, write_named};
use crate::html::json_for_script;

/// How the name of a compiled catalogue begins.
pub(crate) const FILE_PREFIX: &str = "language-";

/// Writes a file for each language into `folder`. Returns their list, as JSON that may stand in a script element.
pub(crate) fn compile_all(root: &Path, folder: &Path) -> Result<String> {
    let list: Result<Value> = read_all(root)?.iter().map(|catalogue| compile(catalogue, folder)).collect();
    Ok(json_for_script(&list?))
}

/// Writes the file of a language, and returns its entry in the list of languages.
fn compile(catalogue: &Catalogue, folder: &Path) -> Result<Value> {
    let messages: BTreeMap<_, _> = catalogue.translated().map(|entry| (key(entry), forms(entry))).collect();
    let text = json!({ "plurals": catalogue.plurals.table, "messages": messages }).to_string();
    let file = write_named(folder, &format!("{FILE_PREFIX}{}", catalogue.tag), "json", &text)?;
    let name = self_description(catalogue, NAME).unwrap_or(&catalogue.tag);
    Ok(json!({
        "tag": catalogue.tag,
        "name": name,
        "offer": self_description(catalogue, OFFER).unwrap_or(name),
        "remark": self_description(catalogue, REMARK).unwrap_or_default(),
        "url": format!("./{file}"),
        "hash": integrity(&text),
    }))
}

/// The translation of one of the messages in which a language describes itself.
pub(super) fn self_description<'a>(catalogue: &'a Catalogue, english: &str) -> Option<&'a str> {
    let entry = catalogue.translated().find(|entry| identity(entry) == (Some(ABOUT), english))?;
    entry.msgstr.as_deref()
}

/// The key of a message, as in gettext's compiled files.
pub(super) fn key(entry: &POEntry) -> String {
    let context = entry.msgctxt.as_ref().map(|context| format!("{context}\u{4}")).unwrap_or_default();
    let plural = entry.msgid_plural.as_ref().map(|plural| format!("\0{plural}")).unwrap_or_default();
    format!("{context}{}{plural}", entry.msgid)
}
