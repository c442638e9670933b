//! The parts of the page that stay English in every language.

use leptos::context::Provider;
use leptos::prelude::*;
use mini_raft_presenter::{i18n, t};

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
    let tag = document().document_element().and_then(|root| root.get_attribute("lang"));
    move || {
        let words = t!("This part is available only in English.");
        i18n::is_translated().then(|| view! { <p class="english-note" lang=tag.clone()>{words}</p> })
    }
}
