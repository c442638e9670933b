//! The parts of the page that stay English in every language.

use leptos::context::Provider;
use leptos::prelude::*;
use mini_raft_presenter::{i18n, t};

use crate::browser;
use crate::state::use_run;

/// Makes the views of the panels inside English, also where they share words with translated panels. The outermost
/// element of each needs `lang="en"`.
#[component]
pub fn InEnglish(children: Children) -> impl IntoView {
    view! { <Provider value=use_run().in_english()>{i18n::in_english(children)}</Provider> }
}

/// The line that says, in the page's language, that what follows is English.
#[component]
pub fn EnglishNote() -> impl IntoView {
    // Inside `InEnglish`, the words must wait until that has ended.
    let words = || t!("This part is available only in English.");
    let tag = browser::language();
    (tag != browser::ENGLISH).then(|| view! { <p class="english-note" lang=tag>{words}</p> })
}
