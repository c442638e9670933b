//! The top bar: the name, the views, share and help. The laboratory adds the scenario, its seed, the checks and the theme.

#[cfg(test)]
mod tests;

use leptos::html;
use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::model::PageView;
use mini_raft_presenter::msg::{LibraryMsg, Msg};
use mini_raft_presenter::text;
use web_sys::{MouseEvent, SubmitEvent};

use super::checks::Checks;
use super::scenarios::ScenarioMenu;
use super::source::Source;
use crate::state::{ColourTheme, remember_view, use_dispatcher, use_preferences, use_shared};
use crate::ui::{Glyph, Icon};

/// The error message for an invalid seed.
const SEED_RULE: &str = "A seed is a whole number from 0 to 18446744073709551615.";

/// The bar.
#[component]
pub fn TopBar() -> impl IntoView {
    let (prefs, shared) = (use_preferences(), use_shared());
    let has_all = move || shared.shows(Part::Laboratory);
    // A lecturer goes from one scenario to the next.
    let has_menu = move || has_all() || (prefs.projector.get() && prefs.view.get() == PageView::Play);
    view! {
        <header class="top">
            <h1 translate="no" class="brand">"Mini-Raft"</h1>
            <ViewSwitch/>
            <div class="top-run">
                <Show when=has_menu><ScenarioMenu/></Show>
                <Show when=has_all>
                    <DialogButton name="Library, script and files" glyph=Glyph::Library open=prefs.scenarios_open/>
                    <DialogButton name="Lessons" glyph=Glyph::Lessons open=prefs.course_open/>
                </Show>
                <Source/>
                <Show when=has_all><Seed/></Show>
            </div>
            <div class="top-end">
                <Show when=move || has_all() && shared.shows(Part::Checks)><Checks/></Show>
                <Show when=move || has_all() || prefs.projector.get()><ProjectorButton/></Show>
                <Show when=has_all><ThemeButton/></Show>
                <button
                    class="share-open"
                    type="button"
                    aria-label="Share and save"
                    aria-haspopup="dialog"
                    on:click=move |_| prefs.share_open.set(true)
                >
                    <Icon glyph=Glyph::Share/>
                    <span>"Share"</span>
                </button>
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

/// The switch between the views. It has links, because scripts find the playback's Play as the button of that name.
#[component]
fn ViewSwitch() -> impl IntoView {
    let (prefs, dispatcher) = (use_preferences(), use_dispatcher());
    let link = move |view: PageView| {
        let switch = move |event: MouseEvent| {
            if event.ctrl_key() || event.meta_key() || event.shift_key() {
                // The browser opens the link in another tab or window.
                return;
            }
            event.prevent_default();
            if view == PageView::Laboratory {
                prefs.projector.set(false);
            }
            remember_view(view);
            dispatcher.send(Msg::SwitchView(view));
        };
        view! {
            <a
                href=format!("#view={}", view.name())
                aria-current=move || (prefs.view.get() == view).then_some("page")
                on:click=switch
            >
                {text::capital(view.name().to_owned())}
            </a>
        }
    };
    view! { <nav class="views" aria-label="Views">{PageView::ALL.map(link)}</nav> }
}

#[component]
fn ProjectorButton() -> impl IntoView {
    let projector = use_preferences().projector;
    view! {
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
