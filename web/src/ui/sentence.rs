//! Sentences with parts that a browser must not translate.

use leptos::prelude::*;

use crate::text::literals;

/// Shows a text, and marks its names, keys, values and code with `translate="no"`.
pub fn sentence(text: impl AsRef<str>) -> AnyView {
    marked(text.as_ref())
}

fn marked(text: &str) -> AnyView {
    let mut parts = Vec::new();
    let mut end = 0;
    for literal in literals(text) {
        parts.push(text[end..literal.start].to_owned().into_any());
        end = literal.end;
        let literal = text[literal].to_owned();
        parts.push(view! { <span translate="no">{literal}</span> }.into_any());
    }
    let rest = text[end..].to_owned();
    if parts.is_empty() {
        return rest.into_any();
    }
    // One element holds the parts, because a grid or a flex box would lay out each on its own.
    view! { <span>{parts}{rest}</span> }.into_any()
}
