//! The text of a page: paragraphs, bold words, terms that explain themselves, and the names of servers.

use leptos::prelude::*;
use mini_raft_presenter::session::named_node;

use crate::state::use_shared;
use crate::ui::{explained_with, named};

/// Shows a text in which an empty line begins a paragraph, and `**` stands around bold words.
pub fn paragraphs(text: &str) -> AnyView {
    text.split("\n\n").filter(|text| !text.is_empty()).map(paragraph).collect_view().into_any()
}

fn paragraph(text: &str) -> impl IntoView + use<> {
    view! { <p>{pieces(text).into_iter().map(piece).collect_view()}</p> }
}

fn piece((text, is_bold): (&str, bool)) -> AnyView {
    let words = marked(text);
    if is_bold { view! { <b>{words}</b> }.into_any() } else { words }
}

/// Shows a text whose servers are marked as they are on the stage.
pub(super) fn marked(text: &str) -> AnyView {
    let highlight = use_shared().highlight;
    explained_with(text, &|literal: String| match named_node(&literal) {
        Some(node) => {
            let is_subject = move || highlight.read().nodes.contains(&node);
            view! { <mark translate="no" data-marked=is_subject>{named(&literal)}</mark> }.into_any()
        }
        None => view! { <span translate="no">{literal}</span> }.into_any(),
    })
}

/// Splits a text into pieces, and says which are bold. Stars without a partner stay.
fn pieces(mut text: &str) -> Vec<(&str, bool)> {
    let mut pieces = Vec::new();
    while let Some((before, rest)) = text.split_once("**")
        && let Some((bold, after)) = rest.split_once("**")
    {
        pieces.extend([(before, false), (bold, true)]);
        text = after;
    }
    pieces.push((text, false));
    pieces
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::pieces;

    #[wasm_bindgen_test]
    fn only_words_between_two_pairs_of_stars_are_bold() {
        assert_eq!(pieces("A **log**, 2 ** 3"), [("A ", false), ("log", true), (", 2 ** 3", false)]);
        assert_eq!(pieces("这是**日志。**它"), [("这是", false), ("日志。", true), ("它", false)]);
    }
}
