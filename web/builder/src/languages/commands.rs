//! The commands that update and check the catalogues.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;

use anyhow::{Result, bail};
use rspolib::POEntry;
use rspolib::prelude::*;
use serde_json::{Value, json};

use super::catalogue::{Catalogue, read_all, tag_of};
use super::compile::key;
use super::extract::extract;
use super::merge::merge;
use super::write::to_text;
use crate::files::write;

/// Adds an empty catalogue for a language.
pub(crate) fn add(root: &Path, name: &str) -> Result<()> {
    let tag = tag_of(name)?;
    if let Some(other) = read_all(root)?.iter().find(|other| other.tag == tag) {
        bail!("po/{}.po exists already: `make translations` updates it", other.name);
    }
    let header = format!(
        r#"msgid ""
msgstr ""
"Project-Id-Version: Mini-Raft\n"
"PO-Revision-Date: \n"
"Last-Translator: \n"
"Language-Team: \n"
"Language: {name}\n"
"MIME-Version: 1.0\n"
"Content-Transfer-Encoding: 8bit\n"
"Plural-Forms: nplurals=2; plural=(n != 1);\n"
"#
    );
    update(root, Catalogue::parse(name, header.as_bytes())?, &extract(root)?)?;
    println!("it has the Plural-Forms of English: if yours differ, change them, and run `make translations`");
    Ok(())
}

pub(crate) fn update_all(root: &Path) -> Result<()> {
    let messages = extract(root)?;
    read_all(root)?.into_iter().try_for_each(|catalogue| update(root, catalogue, &messages))
}

fn update(root: &Path, mut catalogue: Catalogue, messages: &[POEntry]) -> Result<()> {
    catalogue.file.entries = merge(messages, catalogue.file.entries, catalogue.plurals.count);
    catalogue.file.metadata.insert("Content-Type".to_owned(), "text/plain; charset=UTF-8".to_owned());
    write(&root.join(format!("po/{}.po", catalogue.name)), &to_text(&catalogue.file))?;
    println!("{}", progress(&catalogue, messages));
    Ok(())
}

/// Fails for a broken catalogue, but not for one that is incomplete or out of date.
pub(crate) fn check_all(root: &Path) -> Result<()> {
    let messages = extract(root)?;
    for catalogue in read_all(root)? {
        println!("{}", progress(&catalogue, &messages));
    }
    Ok(())
}

pub(super) fn progress(catalogue: &Catalogue, messages: &[POEntry]) -> String {
    let current = catalogue.file.entries.iter().filter(|entry| !entry.obsolete);
    let entries: BTreeMap<_, _> = current.map(|entry| (key(entry), entry)).collect();
    let found: Vec<_> = messages.iter().filter_map(|message| entries.get(&key(message))).collect();
    let translated = found.iter().filter(|entry| entry.translated()).count();
    let fuzzy = found.iter().filter(|entry| entry.fuzzy()).count();
    let missing = messages.len() - translated - fuzzy;
    format!("po/{}.po: {translated} translated, {fuzzy} fuzzy, {missing} missing", catalogue.name)
}

pub(crate) fn print_messages(root: &Path) -> Result<()> {
    let messages: Value = extract(root)?.iter().map(to_json).collect();
    writeln!(io::stdout(), "{messages}")?;
    Ok(())
}

fn to_json(message: &POEntry) -> Value {
    let notes: Vec<_> = message.comment.iter().flat_map(|notes| notes.lines()).collect();
    let files: Vec<_> = message.occurrences.iter().map(|(file, _)| file).collect();
    json!({
        "context": message.msgctxt,
        "id": message.msgid,
        "plural": message.msgid_plural,
        "notes": notes,
        "files": files,
    })
}
