//! The live region through which a screen reader hears the news and the cards. The frame loop writes its text.

use leptos::prelude::*;

#[component]
pub fn Speech(text: RwSignal<String>) -> impl IntoView {
    view! { <p class="for-screen-readers" aria-live="polite" aria-atomic="true">{text}</p> }
}
