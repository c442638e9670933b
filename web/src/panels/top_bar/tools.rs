//! The laboratory's menu, with the controls that are seldom needed.

use leptos::html;
use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::{ClusterMsg, LibraryMsg, Msg};
use web_sys::{MouseEvent, SubmitEvent};

use crate::browser::target_of;
use crate::panels::course::use_show_course;
use crate::panels::timeline::TimeTools;
use crate::state::{ColourTheme, Dialog, effect, use_dialogs, use_dispatcher, use_preferences, use_shared};
use crate::ui::{CloseButton, Glyph, Icon, InEnglish, TypeLogsButton, glossary_tooltip};

/// The error message for an invalid seed.
const SEED_RULE: &str = "A seed is a whole number from 0 to 18446744073709551615.";

/// The button and its menu. A choice closes the menu, unless people press it again.
#[component]
pub(super) fn Tools() -> impl IntoView {
    view! { <InEnglish><Menu/></InEnglish> }
}

/// The button *Tools* and its popover. A click on an item closes it, unless the item has `data-repeats` or
/// changes the theme.
#[component]
fn Menu() -> impl IntoView {
    let shared = use_shared();
    let dispatcher = use_dispatcher();
    let dialogs = use_dialogs();
    let show_course = use_show_course();
    let menu = NodeRef::<html::Div>::new();
    let close = move |event: MouseEvent| {
        let Some(target) = target_of(&event) else { return };
        let closes_menu = target.matches("section > button:not([data-repeats], .next-theme)") == Ok(true);
        if closes_menu && let Some(menu) = menu.get_untracked() {
            // This fails only if the menu is closed already.
            let _ = menu.hide_popover();
        }
    };
    // A button that changes the election timers. Its tooltip also explains the terms in its name. It is hidden if the
    // run, such as a recording, gives a reason against the action.
    let timer_button = move |msg: ClusterMsg, name: &'static str, title: &'static str| {
        let sent = msg.clone();
        let title = format!("{title}.\n{}", glossary_tooltip(name).unwrap_or_default());
        let hidden =
            move || shared.stage.read().source.why_forbidden(&msg).is_some() || !shared.shows(Part::WhatIf);
        view! {
            <button type="button" title=title hidden=hidden on:click=move |_| dispatcher.send(sent.clone())>
                {name}
            </button>
        }
    };
    view! {
        <button class="quiet unfolds tools-open" lang="en" type="button" popovertarget="tools">"Tools"</button>
        <div class="tools" id="tools" lang="en" popover="auto" role="dialog" aria-label="Tools" node_ref=menu on:click=close>
            <header role="none"><h2>"Tools"</h2><CloseButton popover="tools"/></header>
            <section class="items">
                <h3 class="note">"Run"</h3>
                <button type="button" aria-haspopup="dialog" on:click=move |_| dialogs.open(Dialog::Scenarios)>
                    "Library, script and files"
                </button>
                <button type="button" on:click=move |_| show_course()>"Lessons"</button>
                <TypeLogsButton/>
                {timer_button(ClusterMsg::SplitVote, "Force a split vote", "Let two servers ask for votes at once")}
                {timer_button(ClusterMsg::SpreadTimers, "Avoid a split vote", "Move the election timers far apart")}
                <Seed/>
            </section>
            <section class="items"><h3 class="note">"Time"</h3><TimeTools/></section>
            <section class="items">
                <h3 class="note">"Page"</h3>
                <button class="projector" type="button" on:click=move |_| dispatcher.send(Msg::ToggleProjector)>
                    "Projector"<kbd translate="no" aria-hidden="true">"Z"</kbd>
                </button>
                <ThemeButton/>
            </section>
        </div>
    }
}

/// The field for the seed. An invalid seed is refused, and the run continues.
#[component]
pub(super) fn Seed() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let scenario = use_shared().scenario;
    let typed = RwSignal::new(String::new());
    let is_wrong = RwSignal::new(false);
    let field = NodeRef::<html::Input>::new();
    effect(move || {
        typed.set(scenario.read().seed.to_string());
        is_wrong.set(false);
    });
    effect(move || {
        let Some(field) = field.get() else { return };
        // The browser shows the message next to the field, and screen readers read it.
        field.set_custom_validity(if is_wrong.get() { SEED_RULE } else { "" });
        if is_wrong.get() {
            field.report_validity();
        }
    });
    let edit = move |event| {
        typed.set(event_target_value(&event));
        is_wrong.set(false);
    };
    let restart = move |event: SubmitEvent| {
        event.prevent_default();
        let seed = typed.read_untracked().trim().parse::<u64>();
        match seed {
            Ok(seed) => {
                typed.set(seed.to_string());
                dispatcher.send(LibraryMsg::Restart { seed });
            }
            Err(_) => is_wrong.set(true),
        }
    };
    view! {
        <form class="seed" aria-label="Seed" on:submit=restart>
            <label class="field">
                <span>"Seed"</span>
                <input
                    type="text"
                    inputmode="numeric"
                    aria-label="Seed"
                    title="The same seed gives the same run"
                    aria-invalid=move || is_wrong.get().then_some("true")
                    node_ref=field
                    prop:value=move || typed.get()
                    on:input=edit
                />
            </label>
            <button class="square" type="submit" aria-label="Start over" title="Start over with this seed">
                <Icon glyph=Glyph::Again/>
            </button>
        </form>
    }
}

#[component]
fn ThemeButton() -> impl IntoView {
    let theme = use_preferences().theme;
    let next_theme = move |_| {
        let here = ColourTheme::ALL.iter().position(|other| *other == theme.get_untracked()).unwrap_or(0);
        theme.set(ColourTheme::ALL[(here + 1) % ColourTheme::ALL.len()]);
    };
    view! {
        <button type="button" class="next-theme" title="As your system, light or dark" on:click=next_theme>
            {move || format!("Theme: {}", theme.get().name())}
        </button>
    }
}
