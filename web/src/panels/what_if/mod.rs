//! The switches of the overlays of *What if …*.

#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::panels::what_if::strings::{about, overlay as name};
use mini_raft_presenter::panels::what_if::view::Overlay;
use mini_raft_presenter::t;
use mini_raft_presenter::text::lesson::ANSWER_FIRST;

use crate::state::{Dialog, use_dialogs, use_preferences, use_shared};
use crate::ui::{CloseButton, Glyph, glossary_tooltip, tool_face};

/// A button, and the list of switches that it opens.
#[component]
pub fn WhatIf() -> impl IntoView {
    let dialogs = use_dialogs();
    let shared = use_shared();
    let prefs = use_preferences();
    // While a lesson waits for an answer, the overlays could give it away.
    let has_open_question = shared.has_open_question;
    let is_on = move || !prefs.overlays.get().letters().is_empty();
    view! {
        <button
            class="tool rare what-if-open"
            class:highlighted=move || shared.highlights(Part::WhatIf)
            aria-label=t!("What if …")
            type="button"
            popovertarget="what-if"
            data-on=move || is_on().to_string()
            disabled=move || has_open_question.get()
            title=move || has_open_question.get().then_some(ANSWER_FIRST.get())
        >
            {tool_face(Glyph::WhatIf, t!("tool" => "What if"))}
        </button>
        <div class="what-if" id="what-if" popover="auto" role="group" aria-labelledby="what-if-title">
            <header><h2 id="what-if-title">{t!("What if, at a glance")}</h2><CloseButton popover="what-if"/></header>
            {Overlay::ALL.map(|overlay| view! { <Switch overlay/> })}
            // This button also closes the list.
            <button
                type="button"
                popovertarget="what-if"
                popovertargetaction="hide"
                on:click=move |_| dialogs.open(Dialog::Odds)
            >
                {t!("Odds: a thousand futures from here")}
            </button>
        </div>
    }
}

#[component]
fn Switch(overlay: Overlay) -> impl IntoView {
    let shown = use_preferences().overlays;
    view! {
        <label class="setting" title=glossary_tooltip(about(overlay))>
            <span>
                {name(overlay)} " " <kbd translate="no" aria-hidden="true">{overlay.letter().to_string()}</kbd>
                <small>{about(overlay)}</small>
            </span>
            <input
                type="checkbox"
                aria-label=name(overlay)
                prop:checked=move || shown.get().shows(overlay)
                on:change=move |_| shown.update(|shown| *shown = shown.toggled(overlay))
            />
        </label>
    }
}
