//! The overlays of *What if …*: their switches, and the notes that they add to a node.

use leptos::prelude::*;

use crate::model::StageView;
use crate::model::what_if::strings::{about, chance, overlay as name};
use crate::model::what_if::{NodeNote, Overlay};
use crate::state::{use_preferences, use_shared};
use crate::text::lesson::ANSWER_FIRST;
use crate::ui::CloseButton;

/// The font size of a note: in units of the drawing, and its minimum in CSS pixels. Both are as in the style sheet.
const LETTER: f64 = 11.0;
const LETTER_PX_MIN: f64 = 9.0;
/// The width of a letter, as a fraction of the font size.
const LETTER_WIDTH: f64 = 0.56;
/// The margin beside and above the text.
const MARGIN: f64 = 4.0;

/// A button, and the list of switches that it opens.
#[component]
pub(super) fn WhatIf() -> impl IntoView {
    let (prefs, is_asked) = (use_preferences(), use_shared().is_asked);
    let is_on = move || !prefs.overlays.get().letters().is_empty();
    view! {
        <button
            class="what-if-open"
            type="button"
            popovertarget="what-if"
            data-on=move || is_on().to_string()
            disabled=move || is_asked.get()
            title=move || is_asked.get().then_some(ANSWER_FIRST)
        >
            "What if …"
        </button>
        <div class="what-if" id="what-if" popover="auto" role="group" aria-labelledby="what-if-title">
            <header><h2 id="what-if-title">"What if, at a glance"</h2><CloseButton popover="what-if"/></header>
            {Overlay::ALL.map(|overlay| view! { <Switch overlay/> })}
            // This button also closes the list.
            <button
                type="button"
                popovertarget="what-if"
                popovertargetaction="hide"
                on:click=move |_| prefs.odds_open.set(true)
            >
                "Odds: a thousand futures from here"
            </button>
        </div>
    }
}

#[component]
fn Switch(overlay: Overlay) -> impl IntoView {
    let shown = use_preferences().overlays;
    view! {
        <label>
            <input
                type="checkbox"
                aria-label=name(overlay)
                prop:checked=move || shown.get().shows(overlay)
                on:change=move |_| shown.update(|shown| *shown = shown.toggled(overlay))
            />
            <span>
                {name(overlay)} " " <kbd translate="no" aria-hidden="true">{overlay.letter().to_string()}</kbd>
                <small>{about(overlay)}</small>
            </span>
        </label>
    }
}

/// The notes at a node: below it, whether it could win an election; above it, what its crash would lose.
#[component]
pub(super) fn Notes(stage: Signal<StageView>, note: Memo<NodeNote>) -> impl IntoView {
    let size = Memo::new(move |_| LETTER.max(LETTER_PX_MIN / stage.read().geometry.scale));
    let could_win = move || {
        let could = note.read().chance?;
        Some(badge("node-note node-chance", could.name(), chance(could), size.get(), 57.0))
    };
    let would_lose = move || {
        let loss = note.read().loss.clone()?;
        let kind = if loss.any { "some" } else { "none" };
        Some(badge("node-note node-loss", kind, &loss.words, size.get(), -59.0))
    };
    view! { {could_win} {would_lose} }
}

/// A box with text. It is hidden from screen readers, because the accessible name of the node says the same.
fn badge(class: &'static str, kind: &'static str, words: &str, size: f64, y: f64) -> impl IntoView + use<> {
    let half = LETTER_WIDTH * size * words.chars().count() as f64 / 2.0 + 2.0 * MARGIN;
    let high = size + 2.0 * MARGIN;
    let number = |value: f64| format!("{value:.1}");
    view! {
        <g class=class aria-hidden="true" data-note=kind transform=format!("translate(0 {y:.0})")>
            <rect
                x=number(-half)
                y=number(-high / 2.0)
                width=number(2.0 * half)
                height=number(high)
                rx=number(high / 2.0)
            ></rect>
            <text y=number(0.35 * size)>{words.to_owned()}</text>
        </g>
    }
}
