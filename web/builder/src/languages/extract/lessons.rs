//! Finds the prose in a lesson's file.

use anyhow::{Result, bail};
use rspolib::POEntry;
use serde_json::Value;

use super::message;

/// The keys that have or hold prose, in the order in which a learner reads it.
const ORDER: [&str; 17] = [
    "title",
    "cards",
    "say",
    "button",
    "then",
    "prediction",
    "ask",
    "answer",
    "why",
    "because",
    "idea",
    "tasks",
    "parts",
    "hints",
    "forbid",
    "wrong",
    "questions",
];
/// The keys whose values describe runs and events, which are the same in each language.
const DATA: [&str; 9] = ["scenario", "sites", "steps", "solution", "if", "when", "before", "count", "nodes"];
/// The note at a choice of a question.
const CHOICE: &str = "An answer that the learner can choose.";

pub(super) fn prose(source: &str) -> Result<Vec<POEntry>> {
    let mut messages = Vec::new();
    collect(&serde_json::from_str(source)?, "", "", "", &mut messages)?;
    Ok(messages)
}

/// Adds the prose in `value` to `messages`. The value stands under `key`, in an object that stands under `parent`.
/// `title` names the lesson or the question to which it belongs.
fn collect(value: &Value, title: &str, parent: &str, key: &str, messages: &mut Vec<POEntry>) -> Result<()> {
    match value {
        Value::Array(items) => {
            for item in items {
                // A wrong attempt without a remark is a plain list of steps.
                if !(key == "wrong" && item.is_array()) {
                    collect(item, title, parent, key, messages)?;
                }
            }
        }
        Value::Object(fields) => {
            let title = fields.get("title").and_then(Value::as_str).unwrap_or(title);
            let mut fields: Vec<_> =
                fields.iter().filter(|(name, _)| !DATA.contains(&name.as_str())).collect();
            fields.sort_by_key(|(name, _)| ORDER.iter().position(|other| other == name));
            for (name, field) in fields {
                collect(field, title, key, name, messages)?;
            }
        }
        Value::String(text) if !text.is_empty() => match note(parent, key) {
            // In some languages, the word for "Yes." depends on the question.
            Some(CHOICE) => messages.push(message(Some(title), text, Some(CHOICE))),
            Some(note) => messages.push(message(None, text, Some(note))),
            // Names and ids are one word in lower case.
            None if text
                .contains(|character: char| character.is_whitespace() || character.is_uppercase()) =>
            {
                bail!("{key:?} has {text:?}: say in web/builder/{} whether that is prose or data", file!())
            }
            None => {}
        },
        _ => {}
    }
    Ok(())
}

/// Tells a translator what kind of prose a key has. `None` if it has none.
fn note(parent: &str, key: &str) -> Option<&'static str> {
    Some(match (parent, key) {
        (_, "title") => "A title.",
        ("tasks", "say") => "A task.",
        ("wrong", "say") => "A remark on a mistake in a task. It follows a goal on the checklist.",
        ("choices" | "several", "say") => CHOICE,
        (_, "say") => "A card of a lesson. Keep it about as short as the English.",
        (_, "button") => "A button on a card: little room.",
        (_, "ask") => "A question.",
        ("forbid", "why") => "Why a task does not allow an action.",
        (_, "why") => "What the learner reads after choosing the answer above.",
        (_, "because") => "The explanation of the right answer.",
        (_, "idea") => "The idea of a lesson.",
        (_, "parts") => "An item on the checklist of a task.",
        (_, "hints") => "A hint for a task.",
        _ => return None,
    })
}
