//! The top bar: name, scenario, source, seed, playback, checks, theme, help.

#[cfg(all(test, target_arch = "wasm32"))]
mod tests;

use leptos::html;
use leptos::prelude::*;
use web_sys::SubmitEvent;

use super::checks::Checks;
use super::playback::Playback;
use super::scenarios::ScenarioMenu;
use super::source::Source;
use crate::msg::LibraryMsg;
use crate::state::{ColourTheme, use_dispatcher, use_preferences, use_shared};
use crate::ui::{Glyph, Icon};

/// The error message for an invalid seed.
const SEED_RULE: &str = "A seed is a whole number from 0 to 18446744073709551615.";

/// The bar.
#[component]
pub fn TopBar() -> impl IntoView {
    let prefs = use_preferences();
    let projector = prefs.projector;
    view! {
        <header class="top">
            <h1 translate="no" class="brand">"Mini-Raft"</h1>
            <button
                class="opener learn"
                type="button"
                aria-haspopup="dialog"
                aria-label="Lessons"
                title="Lessons, and how far you are"
                on:click=move |_| prefs.course_open.set(true)
            >
                <Icon glyph=Glyph::Lessons/>
                <span>"Lessons"</span>
            </button>
            <ScenarioMenu/>
            <DialogButton name="Library, script and files" glyph=Glyph::Library open=prefs.scenarios_open/>
            <Source/>
            <Seed/>
            <Playback/>
            <div class="top-end">
                <Checks/>
                <DialogButton name="Share and save" glyph=Glyph::Share open=prefs.share_open/>
                <button
                    class="square projector"
                    type="button"
                    aria-label="Projector"
                    title="For a projector: large, with few panels (Z)"
                    aria-pressed=move || projector.get().to_string()
                    on:click=move |_| projector.update(|on| *on = !*on)
                >
                    <Icon glyph=Glyph::Projector/>
                </button>
                <ThemeButton/>
                <button
                    class="square"
                    type="button"
                    aria-label="Help"
                    title="Help (?)"
                    aria-haspopup="dialog"
                    on:click=move |_| prefs.help_open.set(true)
                >
                    "?"
                </button>
            </div>
        </header>
    }
}

/// A button that opens a dialog.
#[component]
fn DialogButton(name: &'static str, glyph: Glyph, open: RwSignal<bool>) -> impl IntoView {
    view! {
        <button
            class="square opener"
            type="button"
            aria-haspopup="dialog"
            aria-label=name
            title=name
            on:click=move |_| open.set(true)
        >
            <Icon glyph/>
        </button>
    }
}

/// The field for the seed. An invalid seed is refused, and the run continues.
#[component]
fn Seed() -> impl IntoView {
    let (dispatcher, scenario) = (use_dispatcher(), use_shared().scenario);
    let typed = RwSignal::new(String::new());
    let is_wrong = RwSignal::new(false);
    let field = NodeRef::<html::Input>::new();
    Effect::new(move |_| {
        typed.set(scenario.read().seed.to_string());
        is_wrong.set(false);
    });
    Effect::new(move |_| {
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
            <label>
                <span>"seed"</span>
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
            <button class="square" type="submit" aria-label="Start again" title="Start again with this seed">
                <Icon glyph=Glyph::Again/>
            </button>
        </form>
    }
}

#[component]
fn ThemeButton() -> impl IntoView {
    let theme = use_preferences().theme;
    let glyph = move || match theme.get() {
        ColourTheme::Auto => Glyph::ThemeAuto,
        ColourTheme::Light => Glyph::ThemeLight,
        ColourTheme::Dark => Glyph::ThemeDark,
    };
    let next_theme = move |_| {
        let here = ColourTheme::ALL.iter().position(|other| *other == theme.get_untracked()).unwrap_or(0);
        theme.set(ColourTheme::ALL[(here + 1) % ColourTheme::ALL.len()]);
    };
    view! {
        <button
            class="square"
            type="button"
            title="Theme: as your system, light, dark"
            aria-label=move || format!("Theme: {}", theme.get().name())
            on:click=next_theme
        >
            {move || view! { <Icon glyph=glyph()/> }}
        </button>
    }
}
