//! Finds the words to translate.

mod lessons;
mod order;
mod page;
mod rust;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use rspolib::POEntry;
use serde_json::Value;

use super::{ABOUT, NAME, OFFER, REMARK};
use crate::files::{files_in, read};

type Finder = fn(&str) -> Result<Vec<POEntry>>;

/// Where the words are: a file or a folder, and the files' ending.
const SOURCES: [(&str, &str, Finder); 12] = [
    ("core/course/src/glossary.rs", "rs", rust::terms),
    ("lessons", "json", lessons::prose),
    ("scenarios", "json", scenario_words),
    ("core/course/src/faq", "json", faq_words),
    ("core/course/src/counterexample", "json", card_words),
    ("index.html", "html", page::elements),
    ("web/assets/start.js", "js", page::marks),
    ("web/assets/one-file.js", "js", page::marks),
    ("core", "rs", rust::marks),
    ("web/presenter/src", "rs", rust::marks),
    ("web/src", "rs", rust::marks),
    ("web/builder/src", "rs", rust::marks),
];

/// The messages in which a language describes itself, with their notes.
const ABOUT_NOTES: [(&str, &str); 3] = [
    (NAME, "Not the word for English: the name of your language in itself, such as Deutsch. For the menu."),
    (OFFER, "Name your language in place of English. A button offers it to those whose browser prefers it."),
    (REMARK, "Do not translate this, but answer it in one short sentence. For the menu."),
];

/// Returns each message once, with all its notes and files, in the order of a catalogue.
pub(super) fn extract(root: &Path) -> Result<Vec<POEntry>> {
    let mut found = Vec::from(ABOUT_NOTES.map(|(id, note)| message(Some(ABOUT), id, Some(note))));
    for (source, ending, find) in SOURCES {
        let source = root.join(source);
        let mut files = if source.is_dir() { files_in(&source)? } else { vec![source] };
        files.sort();
        for file in files.iter().filter(|file| file.extension().is_some_and(|other| other == ending)) {
            let name = file.strip_prefix(root)?.to_string_lossy().replace('\\', "/");
            if is_test_file(&name) {
                continue;
            }
            let messages = find(&read(file)?).with_context(|| format!("the words of {name} are unclear"))?;
            for message in messages {
                found.push(POEntry { occurrences: vec![(name.clone(), String::new())], ..message });
            }
        }
    }
    let mut messages = without_repeats(found)?;
    order::sort(&mut messages);
    Ok(messages)
}

fn is_test_file(path: &str) -> bool {
    path.trim_end_matches(".rs").split('/').any(|part| part == "tests" || part.ends_with("_tests"))
}

/// Of a scenario of the library, only the name and the titles of the key moments are translated.
fn scenario_words(source: &str) -> Result<Vec<POEntry>> {
    let scenario: Value = serde_json::from_str(source)?;
    let mut messages = Vec::new();
    add_string(&mut messages, None, &scenario["name"], Some("The name of a scenario, in a menu."));
    for moment in items(&scenario["moments"]) {
        add_string(&mut messages, Some("key moment"), &moment["title"], None);
    }
    Ok(messages)
}

/// Of the common questions, everything is translated but the lines about the library's scenarios.
fn faq_words(source: &str) -> Result<Vec<POEntry>> {
    const WORDS: &str =
        "Not a translation: the words that your readers would type to find the question above.";
    const ANSWER: &str = "Its answer. Keep it about as short as the English.";
    let file: Value = serde_json::from_str(source)?;
    let mut messages = Vec::new();
    for heading in items(&file["headings"]) {
        add_string(&mut messages, None, &heading["title"], Some("A heading in a list."));
        for entry in items(&heading["questions"]) {
            add_string(&mut messages, None, &entry["ask"], Some("A common question."));
            add_string(&mut messages, None, &entry["words"], Some(WORDS));
            add_string(&mut messages, None, &entry["answer"], Some(ANSWER));
            add_string(&mut messages, None, &entry["link"]["say"], Some("A link below the answer."));
            for caption in items(&entry["run"]["story"]) {
                add_string(&mut messages, Some("key moment"), &caption["say"], None);
            }
            add_string(&mut messages, Some("key moment"), &entry["run"]["caption"], None);
        }
    }
    Ok(messages)
}

/// Returns the steps of the cards of *Break it*.
fn card_words(source: &str) -> Result<Vec<POEntry>> {
    let cards: BTreeMap<String, Value> = serde_json::from_str(source)?;
    let mut messages = Vec::new();
    for step in cards.values().flat_map(items) {
        add_string(&mut messages, None, &step["say"], None);
    }
    Ok(messages)
}

/// A missing array counts as empty.
fn items(array: &Value) -> &[Value] {
    array.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// Adds a message, if the value is a string.
fn add_string(messages: &mut Vec<POEntry>, context: Option<&str>, value: &Value, note: Option<&str>) {
    if let Some(text) = value.as_str() {
        messages.push(message(context, text, note));
    }
}

/// Keeps the first of each message, and gives it the files and the notes of its repeats.
fn without_repeats(found: Vec<POEntry>) -> Result<Vec<POEntry>> {
    let mut messages: Vec<POEntry> = Vec::new();
    let mut indexes: BTreeMap<_, usize> = BTreeMap::new();
    let mut clashes = Vec::new();
    for message in found {
        let identity = (message.msgctxt.clone(), message.msgid.clone());
        let Some(&index) = indexes.get(&identity) else {
            indexes.insert(identity, messages.len());
            messages.push(message);
            continue;
        };
        let first = &mut messages[index];
        for place in message.occurrences {
            if !first.occurrences.contains(&place) {
                first.occurrences.push(place);
            }
        }
        if first.msgid_plural != message.msgid_plural {
            let files =
                first.occurrences.iter().map(|(file, _)| file.as_str()).collect::<Vec<_>>().join(", ");
            clashes.push(format!("{:?} has different plurals in {files}: give one a context", first.msgid));
        }
        first.comment = match (first.comment.take(), message.comment) {
            (Some(notes), Some(note)) if !notes.contains(&note) => Some(format!("{notes}\n{note}")),
            (notes, note) => notes.or(note),
        };
    }
    ensure!(clashes.is_empty(), clashes.join("\n"));
    Ok(messages)
}

fn message(context: Option<&str>, id: &str, note: Option<&str>) -> POEntry {
    POEntry { msgctxt: context.map(str::to_owned), comment: note.map(str::to_owned), ..POEntry::from(id) }
}

/// Gives each comment that begins with `Translators:` to the messages of the next line that has any. `linenum` counts
/// from 1.
fn with_notes(source: &str, mut messages: Vec<POEntry>) -> Vec<POEntry> {
    let lines: Vec<&str> = source.lines().map(str::trim).collect();
    for (index, line) in lines.iter().enumerate() {
        let Some(first) = line.strip_prefix("// Translators:") else { continue };
        let mut note_lines = vec![first.trim()];
        note_lines.extend(lines[index + 1..].iter().map_while(|line| line.strip_prefix("// ")));
        let note = note_lines.join(" ");
        let next = messages.iter().map(|message| message.linenum).find(|line| *line > index);
        for message in messages.iter_mut().filter(|message| Some(message.linenum) == next) {
            message.comment = Some(note.clone());
        }
    }
    messages
}
