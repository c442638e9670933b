//! The parts of the page that stay English in every language.

#[cfg(test)]
mod tests;

use leptos::context::Provider;
use leptos::prelude::*;
use mini_raft_presenter::{i18n, t};

use crate::browser;

/// The context that says whether the components below it stay English.
#[derive(Clone, Copy, PartialEq)]
struct StaysEnglish(bool);

/// Makes all words inside English, also in shared components, and those that a memo or a closure makes later.
/// Only a memo from outside keeps the page's language. The outermost element needs `lang="en"`.
#[component]
pub fn InEnglish(children: Children) -> impl IntoView {
    i18n::set_english_parts(stays_english);
    view! { <Provider value=StaysEnglish(true)>{children()}</Provider> }
}

/// Whether the running code belongs to a component inside [`InEnglish`].
pub(super) fn stays_english() -> bool {
    use_context() == Some(StaysEnglish(true))
}

/// The line that says, in the page's language, that what follows is English.
#[component]
pub fn EnglishNote() -> impl IntoView {
    let note = || {
        let words = t!("This part is available only in English.");
        i18n::is_translated().then(|| view! { <p class="english-note" lang=browser::language()>{words}</p> })
    };
    view! { <Provider value=StaysEnglish(false)>{note()}</Provider> }
}
