//! Reads the catalogues, and refuses broken ones.

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, panic, slice};

use anyhow::{Context, Result, anyhow, bail, ensure};
use rspolib::prelude::*;
use rspolib::{POEntry, POFile};

use super::plurals::Plurals;
use crate::files::files_in;

/// A language whose translations the page can show.
pub(crate) struct Catalogue {
    /// The name of its file, without the ending.
    pub(super) name: String,
    pub(super) tag: String,
    pub(super) file: POFile,
    pub(super) plurals: Plurals,
}

/// Reads all catalogues, in the order of their names, and warns of unfinished plurals.
pub(crate) fn read_all(root: &Path) -> Result<Vec<Catalogue>> {
    let mut files = files_in(&root.join("po"))?;
    files.retain(|file| file.extension().is_some_and(|ending| ending == "po"));
    files.sort();
    let mut all: Vec<Catalogue> = Vec::new();
    for file in &files {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let catalogue =
            Catalogue::parse(&name, &fs::read(file)?).with_context(|| format!("po/{name}.po is broken"))?;
        if let Some(other) = all.iter().find(|other| other.tag == catalogue.tag) {
            bail!("po/{}.po and po/{name}.po are the same language: keep one", other.name);
        }
        for warning in catalogue.warnings() {
            eprintln!("po/{name}.po: {warning}");
        }
        all.push(catalogue);
    }
    Ok(all)
}

impl Catalogue {
    /// The error lists all broken messages.
    pub(super) fn parse(name: &str, bytes: &[u8]) -> Result<Catalogue> {
        let tag = tag_of(name)?;
        let file = parse_po(str::from_utf8(bytes).context("it is not UTF-8: save it in that encoding")?)?;
        let plurals = Plurals::parse(file.metadata.get("Plural-Forms").map_or("", String::as_str))?;
        let mut seen = BTreeSet::new();
        let mut mistakes = Vec::new();
        for entry in &file.entries {
            let is_new = seen.insert(identity(entry));
            let checked = if is_new {
                check(entry, &plurals)
            } else {
                Err(anyhow!("the file has this message twice: delete one"))
            };
            if let Err(mistake) = checked {
                mistakes.push(format!("msgid {:?}: {mistake}", entry.msgid));
            }
        }
        ensure!(mistakes.is_empty(), mistakes.join("\n"));
        Ok(Catalogue { name: name.to_owned(), tag, file, plurals })
    }

    /// Names each plural that has only some of its forms.
    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        let begun = self.file.entries.iter().filter(|entry| !entry.obsolete && is_begun(entry));
        begun.filter_map(|entry| {
            let id = &entry.msgid;
            let form = forms(entry).iter().position(String::is_empty)?;
            let numbers = self.plurals.examples(form);
            Some(format!(
                "msgid {id:?} appears in English until you fill in msgstr[{form}], the form for {numbers}"
            ))
        })
    }

    /// The messages that the page shows: none that is empty, fuzzy or obsolete.
    pub(super) fn translated(&self) -> impl Iterator<Item = &POEntry> {
        self.file.entries.iter().filter(|entry| entry.translated())
    }
}

/// What tells a message from all others in gettext: its context and its first English form.
pub(super) fn identity(entry: &POEntry) -> (Option<&str>, &str) {
    (entry.msgctxt.as_deref(), &entry.msgid)
}

/// The translation of a message, or each of its plural forms.
pub(super) fn forms(entry: &POEntry) -> &[String] {
    entry.msgstr.as_ref().map_or(&entry.msgstr_plural, slice::from_ref)
}

pub(super) fn is_begun(entry: &POEntry) -> bool {
    forms(entry).iter().any(|form| !form.is_empty())
}

/// Accepts a tag of BCP 47 in its usual case, also with the underscore of gettext.
pub(super) fn tag_of(name: &str) -> Result<String> {
    let tag = name.replace('_', "-");
    // The shape of `zh-Hans` is `aa-Aaaa`, and the shape of `es-419` is `aa-000`.
    let shape = tag
        .replace(|character: char| character.is_ascii_lowercase(), "a")
        .replace(|character: char| character.is_ascii_uppercase(), "A")
        .replace(|character: char| character.is_ascii_digit(), "0");
    let mut parts = shape.split('-');
    let is_tag =
        matches!(parts.next(), Some("aa" | "aaa")) && parts.all(|part| matches!(part, "Aaaa" | "AA" | "000"));
    ensure!(is_tag, "{name:?} is not a language tag: use one such as de, pt-BR or zh-Hans");
    ensure!(tag != "en", "English needs no catalogue: change its words in the source");
    Ok(tag)
}

fn parse_po(text: &str) -> Result<POFile> {
    // Where a quotation mark is missing, the library may drop a letter instead.
    for (line, number) in text.lines().map(str::trim).zip(1..) {
        let string = if line.starts_with("msg") {
            let (_keyword, rest) = line.split_once(char::is_whitespace).unwrap_or_default();
            rest.trim()
        } else if line.starts_with('"') {
            line
        } else {
            continue;
        };
        let is_quoted = string.strip_prefix('"').is_some_and(|rest| rest.ends_with('"'));
        ensure!(is_quoted, "line {number}: put the text between two straight quotation marks: {line}");
    }
    match panic::catch_unwind(|| rspolib::pofile(text)) {
        Ok(file) => file.context("it does not parse: fix this place, or the lines before it"),
        Err(_) => bail!(
            "a line is out of place: each message is comments, msgctxt, msgid and msgstr, in that order"
        ),
    }
}

/// Checks that a translation has the right number of forms, the placeholders of the English, and `**` in pairs.
fn check(entry: &POEntry, plurals: &Plurals) -> Result<()> {
    if entry.obsolete || entry.fuzzy() || !is_begun(entry) {
        return Ok(());
    }
    let expected = if entry.msgid_plural.is_some() { plurals.count } else { 1 };
    let found = entry.msgstr.iter().chain(&entry.msgstr_plural).count();
    ensure!(found == expected, "it has {found} forms: give it {expected}, or fix Plural-Forms in the header");
    let in_singular = placeholders(&entry.msgid);
    let in_plural = placeholders(entry.msgid_plural.as_ref().unwrap_or(&entry.msgid));
    let allowed = &in_singular | &in_plural;
    for (index, form) in forms(entry).iter().enumerate().filter(|(_, form)| !form.is_empty()) {
        // A form for a single number may spell it out, where English does.
        let needed =
            if plurals.is_for_one_number(index) { &in_singular & &in_plural } else { in_plural.clone() };
        if let Some(value) = placeholders(form).difference(&allowed).next() {
            bail!("{form:?} has {{{value}, which the English lacks: copy the names in braces unchanged");
        }
        if let Some(value) = needed.difference(&placeholders(form)).next() {
            ensure!(!in_singular.contains(value), "{form:?} lacks {{{value}: put it in");
            let numbers = plurals.examples(index);
            bail!("{form:?} lacks {{{value}: put it in, because your language uses this form for {numbers}");
        }
        ensure!(
            form.matches("**").count() % 2 == 0,
            "{form:?} has a ** without its partner: add or remove one"
        );
    }
    Ok(())
}

/// Returns what follows each opening brace, up to and including the closing one.
fn placeholders(text: &str) -> BTreeSet<&str> {
    text.split('{').skip(1).map(|rest| rest.split_inclusive('}').next().unwrap_or_default()).collect()
}
