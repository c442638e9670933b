//! Sentences with parts that a browser must not translate, and with terms that explain themselves.

use std::ops::Range;

use leptos::prelude::*;
use mini_raft_presenter::graphics::text_width::text_width;
use mini_raft_presenter::text::glossary::{self, Definition};
use mini_raft_presenter::text::line_breaks::unbreakable;
use mini_raft_presenter::text::literals;

use super::term::term;
use crate::state::SharedViews;

/// Returns a sentence with the servers' names in place of their ids. A reactive caller runs again when these change.
pub fn named(text: &str) -> String {
    let shared = text.contains("node-").then(use_context::<SharedViews>).flatten();
    shared.map_or_else(|| text.to_owned(), |shared| shared.names.read().in_text(text))
}

/// Returns the name of a server, for a view or an attribute.
pub fn node_name(node: u32) -> impl Fn() -> String + Copy + Send + Sync {
    let shared = use_context::<SharedViews>();
    move || shared.map(|shared| shared.names.get()).unwrap_or_default().node(node)
}

/// Shows a text, and marks its names, keys, values and code with `translate="no"`.
pub fn sentence(text: impl AsRef<str>) -> AnyView {
    let text = text.as_ref();
    marked(text, literals(text).into_iter().map(|range| (range, None)).collect(), &untranslated)
}

/// Like [`sentence`], and the first use of each term of the glossary explains itself. The terms can have the focus, so
/// the text must not be inside a button.
pub fn explained(text: impl AsRef<str>) -> AnyView {
    explained_with(text.as_ref(), &untranslated)
}

/// Terms of the glossary, by their ids.
pub type TermIds = Vec<&'static str>;

/// Like [`explained`], but the `known` terms stay plain, because a text above has marked them.
pub fn explained_except(known: &[&str], text: &str) -> AnyView {
    marked(text, literals_and_terms(known, text), &untranslated)
}

/// Returns the terms that are marked so far: the `known` ones, and those that this text adds.
pub fn terms_of(known: &[&'static str], text: &str) -> TermIds {
    let added = literals_and_terms(known, text).into_iter().filter_map(|(_, term)| Some(term?.id));
    known.iter().copied().chain(added).collect()
}

/// Like [`explained`], but `literal` shows the names, keys, values and code.
pub fn explained_with(text: &str, literal: &dyn Fn(String) -> AnyView) -> AnyView {
    marked(text, literals_and_terms(&[], text), literal)
}

/// Shows a message with this element in place of its one named value.
pub fn around(message: &'static str, element: impl IntoView + 'static) -> AnyView {
    let (before, rest) = message.split_once('{').unwrap_or((message, ""));
    let after = rest.split_once('}').map_or("", |(_, after)| after);
    // Leptos would make a space of an empty text.
    let [before, after] = [before, after].map(|words| (!words.is_empty()).then_some(words));
    (before, element, after).into_any()
}

/// The bytes of a literal, or of a term and its definition.
type Mark = (Range<usize>, Option<&'static Definition>);

/// Returns where a text has literals (names, keys, values and code), and where it first uses each term of the glossary
/// that is not `known`, in the order of the text.
fn literals_and_terms(known: &[&str], text: &str) -> Vec<Mark> {
    let mut marks: Vec<Mark> = literals(text).into_iter().map(|range| (range, None)).collect();
    for glossary::Mention { range, definition } in glossary::mentions(text) {
        if known.contains(&definition.id) || marks.iter().any(|(_, earlier)| *earlier == Some(definition)) {
            continue;
        }
        let position = marks.partition_point(|(other, _)| other.end <= range.start);
        let overlapping = marks.get_mut(position).filter(|(other, _)| other.start < range.end);
        match overlapping {
            None => marks.insert(position, (range, Some(definition))),
            // A name from the code, such as `match_index`, is both a literal and a term.
            Some((literal, term)) if *literal == range && is_code(&text[range.clone()]) => {
                *term = Some(definition)
            }
            // A user's key or value may be spelled like a term.
            Some(_) => {}
        }
    }
    marks
}

/// Whether a term is the name of a field or a message, such as `next_index` or `RequestVote`.
fn is_code(term: &str) -> bool {
    term.contains('_') || term.chars().skip(1).any(char::is_uppercase)
}

/// Whether a key or a value is too wide for a caption.
pub fn is_long(literal: &str) -> bool {
    const EM_MAX: f64 = 13.0;
    text_width(literal) > EM_MAX
}

fn untranslated(words: String) -> AnyView {
    let is_long = is_long(&words);
    let is_unbroken = !is_long && (words.contains('-') || words.contains(" = "));
    view! { <span translate="no" class:long-literal=is_long class:unbroken=is_unbroken>{move || named(&words)}</span> }.into_any()
}

/// Shows a text with an element for each of the `marks`, which are sorted and do not overlap. A term of the glossary
/// gets its tooltip, and `literal` shows each name, key, value or piece of code.
fn marked(text: &str, marks: Vec<Mark>, literal: &dyn Fn(String) -> AnyView) -> AnyView {
    if marks.is_empty() && unbreakable(text).is_empty() {
        return text.to_owned().into_any();
    }
    let mut parts = Vec::new();
    let mut end = 0;
    for (range, definition) in marks {
        push_words(&mut parts, &text[end..range.start]);
        end = range.end;
        let words = text[range].to_owned();
        parts.push(match definition {
            None => literal(words),
            Some(definition) if is_code(&words) => term(definition, untranslated(words)),
            Some(definition) => term(definition, marked(&words, Vec::new(), literal)),
        });
    }
    push_words(&mut parts, &text[end..]);
    // One element holds the parts, because a grid or a flex box would lay out each on its own.
    view! { <span>{parts}</span> }.into_any()
}

/// Adds plain words, with an element around each part that must stay on one line.
fn push_words(parts: &mut Vec<AnyView>, text: &str) {
    let mut end = 0;
    for range in unbreakable(text) {
        parts.extend(plain(&text[end..range.start]));
        end = range.end;
        let words = text[range].to_owned();
        parts.push(view! { <span class="unbroken">{words}</span> }.into_any());
    }
    parts.extend(plain(&text[end..]));
}

/// Leptos would make a space of an empty text.
fn plain(text: &str) -> Option<AnyView> {
    (!text.is_empty()).then(|| text.to_owned().into_any())
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::literals_and_terms;

    fn found(text: &str) -> Vec<(&str, Option<&str>)> {
        let marks = literals_and_terms(&[], text).into_iter();
        marks.map(|(range, definition)| (&text[range], definition.map(|it| it.id))).collect()
    }

    #[wasm_bindgen_test]
    fn only_the_first_use_of_a_term_is_marked() {
        assert_eq!(
            found("Votes for node-1: a vote, its next_index"),
            [("Votes", Some("vote")), ("node-1", None), ("next_index", Some("next-index"))]
        );
    }

    #[wasm_bindgen_test]
    fn keys_and_values_are_not_terms() {
        assert_eq!(
            found("Set “log” to “a term”, leader = x, in the log"),
            [("“log”", None), ("“a term”", None), ("leader = x", None), ("log", Some("log"))]
        );
    }
}
