//! Translates the page's words, by the conventions of gettext. English stays in the source, and is the key.
//!
//! | Macro | Result | For |
//! |---|---|---|
//! | `t!("Next")` | `&'static str` | words without values |
//! | `tr!("{server} leads term {term}.", term = entry.term)` | `String` | named values, as with `format!` |
//! | `trn!("1 vote", "{count} votes", count)` | `String` | words that depend on a number, the third argument |
//! | `phrase!("Next")` | [`Phrase`] | constants |
//!
//! A context tells equal words apart: `t!("view" => "Play")`. A comment that begins with `Translators:` on the lines
//! above becomes a note in the catalogues. [`translate`] is for English from `core` and from the lessons' files.
//!
//! The language belongs to the thread, so tests can use two side by side.

mod catalogue;
mod macros;
#[cfg(test)]
mod tests;

use std::cell::Cell;
use std::fmt::{self, Display};

pub use catalogue::Catalogue;
#[doc(hidden)]
pub use mini_raft_macros::values;

/// Stands between a context and its words in a key, as in gettext.
const CONTEXT_END: char = '\u{4}';

thread_local! {
    /// `None` is English.
    static CATALOGUE: Cell<Option<&'static Catalogue>> = const { Cell::new(None) };
    static IS_IN_ENGLISH_PART: Cell<fn() -> bool> = const { Cell::new(|| false) };
}

/// Chooses the language of this thread. `None` is English.
pub fn set_catalogue(catalogue: Option<&'static Catalogue>) {
    CATALOGUE.set(catalogue);
}

/// Sets the function that says whether the running code belongs to a part of the page that stays English.
pub fn set_english_parts(is_in_one: fn() -> bool) {
    IS_IN_ENGLISH_PART.set(is_in_one);
}

fn catalogue() -> Option<&'static Catalogue> {
    let catalogue = CATALOGUE.get()?;
    let is_in_english_part = IS_IN_ENGLISH_PART.get();
    if is_in_english_part() { None } else { Some(catalogue) }
}

/// Tells the present language from every other, for words that are expensive to make and therefore kept.
pub(crate) fn language_id() -> usize {
    catalogue().map_or(0, |catalogue| std::ptr::from_ref(catalogue).addr())
}

/// Whether words are in another language than English here.
pub fn is_translated() -> bool {
    catalogue().is_some()
}

/// Words something that is not translated, or is stored. Otherwise, the parts that it shares with translated
/// sentences would be in another language.
pub fn in_english<T>(words: impl FnOnce() -> T) -> T {
    let catalogue = CATALOGUE.take();
    let result = words();
    CATALOGUE.set(catalogue);
    result
}

/// Words something in the language of the page, although it stands in a part that stays English.
pub(crate) fn in_page_language<T>(words: impl FnOnce() -> T) -> T {
    let is_in_english_part = IS_IN_ENGLISH_PART.replace(|| false);
    let result = words();
    IS_IN_ENGLISH_PART.set(is_in_english_part);
    result
}

/// Returns the translation of a key, or else its English. Never pass it what a user has written.
pub fn translate(key: &str) -> &str {
    catalogue().and_then(|catalogue| catalogue.get(key)).unwrap_or_else(|| english(key))
}

/// Returns the translation of words in a context, if there is one.
pub fn translation_in(context: &str, words: &str) -> Option<&'static str> {
    catalogue()?.get(&format!("{context}{CONTEXT_END}{words}"))
}

fn english(key: &str) -> &str {
    key.split_once(CONTEXT_END).map_or(key, |(_, words)| words)
}

/// Constant words, which are translated when they are used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Phrase(#[doc(hidden)] pub &'static str);

impl Phrase {
    /// Returns them in the language of this thread.
    pub fn get(self) -> &'static str {
        translate(self.0)
    }
}

impl Display for Phrase {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.get())
    }
}

#[doc(hidden)]
pub fn format(key: &str, values: &[&dyn Display]) -> String {
    fill(translate(key), &[english(key)], values)
}

#[doc(hidden)]
pub fn format_plural(key: &str, many: &str, number: u64, values: &[&dyn Display]) -> String {
    let translation = catalogue().and_then(|catalogue| catalogue.get_plural(key, many, number));
    fill(translation.unwrap_or(if number == 1 { english(key) } else { many }), &[english(key), many], values)
}

/// Puts values into a sentence. They are in the order in which its English originals first name them.
///
/// For the original `{a} asks {b}` and the values 1 and 2, the sentence `{b}, {a}, {c}` becomes `2, 1, {c}`.
fn fill(sentence: &str, originals: &[&str], values: &[&dyn Display]) -> String {
    let names = placeholder_names(originals);
    let mut pieces = sentence.split('{');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        if let Some((name, rest)) = piece.split_once('}')
            && let Some(position) = names.iter().position(|other| *other == name)
            && let Some(value) = values.get(position)
        {
            append(&mut text, &value.to_string());
            append(&mut text, rest);
        } else {
            append(&mut text, "{");
            append(&mut text, piece);
        }
    }
    text
}

/// Returns the names between braces, each once.
fn placeholder_names<'a>(originals: &[&'a str]) -> Vec<&'a str> {
    let mut names = Vec::new();
    for rest in originals.iter().flat_map(|original| original.split('{').skip(1)) {
        if let Some(name) = rest.split('}').next()
            && !names.contains(&name)
        {
            names.push(name);
        }
    }
    names
}

/// Appends words to a text, without spaces between two Chinese or Japanese characters. A translation has spaces around
/// its placeholders, which suit only a value in Latin letters or digits.
fn append(text: &mut String, mut words: &str) {
    let before = text.trim_end_matches(' ');
    let after = words.trim_start_matches(' ');
    if before.ends_with(is_chinese_or_japanese)
        && after.starts_with(is_chinese_or_japanese)
        && is_translated()
    {
        text.truncate(before.len());
        words = after;
    }
    text.push_str(words);
}

/// Includes their punctuation.
fn is_chinese_or_japanese(character: char) -> bool {
    matches!(character, '\u{3000}'..='\u{9fff}' | '\u{ff01}'..='\u{ff60}')
}
