//! Finds the words that the page shows without its program. `web/assets/start.js` translates them.

use anyhow::{Context, Result, ensure};
use rspolib::POEntry;
use serde_json::Deserializer;

use super::{message, with_notes};

/// Finds the title, and the text of each element whose last attribute is `translate="yes"`.
pub(super) fn elements(html: &str) -> Result<Vec<POEntry>> {
    let mut messages = Vec::new();
    for (start, note) in
        [("<title>", "The title of the page."), (" translate=\"yes\">", "On the loading screen.")]
    {
        for rest in html.split(start).skip(1) {
            let text = rest.split("</").next().unwrap_or_default();
            ensure!(
                !text.contains(['<', '&', '\n']),
                "{text:?} must be one line without elements and entities"
            );
            messages.push(message(None, text, Some(note)));
        }
    }
    Ok(messages)
}

/// Finds each `t("…")` and `phrase("…")` in a script.
pub(super) fn marks(script: &str) -> Result<Vec<POEntry>> {
    let mut messages = Vec::new();
    for (line, linenum) in script.lines().zip(1..) {
        for (at, _) in line.match_indices("(\"") {
            let function = line[..at].rsplit(|character: char| !character.is_alphanumeric()).next();
            if matches!(function, Some("t" | "phrase")) {
                let words = leading_string(&line[at + 1..])
                    .with_context(|| format!("line {linenum}: write the words as a string of JSON"))?;
                messages.push(POEntry { linenum, ..message(None, &words, None) });
            }
        }
    }
    Ok(with_notes(script, messages))
}

/// Reads the JSON string with which this text begins, and ignores the rest.
fn leading_string(text: &str) -> Option<String> {
    Deserializer::from_str(text).into_iter::<String>().next()?.ok()
}
