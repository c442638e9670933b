//! The top bar: the name, the views, the language, share and help. The laboratory adds the scenario, the checks and a menu of tools.

mod language;
#[cfg(test)]
mod tests;
mod tools;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::{Msg, PageView, Projector};
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;
use web_sys::MouseEvent;

use self::language::{LanguageMenu, LanguageOffer};
use self::tools::Tools;
use super::checks::Checks;
use super::scenarios::ScenarioMenu;
use super::source::Source;
use crate::browser;
use crate::panels::lesson::SkipToLesson;
use crate::state::{Dialog, remember_view, use_dialogs, use_dispatcher, use_shared};
use crate::ui::{Glyph, Icon};

#[component]
pub fn TopBar() -> impl IntoView {
    let dialogs = use_dialogs();
    let shared = use_shared();
    let has_all = move || shared.shows(Part::Laboratory);
    view! {
        <header class="top">
            <SkipToLesson/>
            <h1 translate="no" class="brand">"Mini-Raft"</h1>
            <ViewSwitch/>
            <div class="top-run">
                <Show when=move || shared.has(Feature::ScenarioMenu)><ScenarioMenu/></Show>
                <Source/>
                <Show when=move || has_all() && shared.shows(Part::Checks)><Checks/></Show>
                <Show when=has_all><Tools/></Show>
            </div>
            <Show when=move || shared.has(Feature::LanguageOffer)><LanguageOffer/></Show>
            <div class="top-end">
                <Show when=move || shared.screen.get().is_on_projector><ProjectorButton/></Show>
                <LanguageMenu/>
                <button
                    class="share-open"
                    type="button"
                    aria-label=t!("Share and save")
                    aria-haspopup="dialog"
                    on:click=move |_| dialogs.open(Dialog::Share)
                >
                    <Icon glyph=Glyph::Share/>
                    <span>{t!("Share")}</span>
                </button>
                <button
                    class="square help-open"
                    type="button"
                    aria-label=t!("Help")
                    title=t!("Help (?)")
                    aria-haspopup="dialog"
                    on:click=move |_| dialogs.open(Dialog::Help)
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
    let shared = use_shared();
    let dispatcher = use_dispatcher();
    let link = move |view: PageView| {
        let switch = move |event: MouseEvent| {
            if event.ctrl_key() || event.meta_key() || event.shift_key() {
                // The browser opens the link in another tab or window.
                return;
            }
            event.prevent_default();
            remember_view(view);
            dispatcher.send(Msg::SwitchView(view));
            if view == PageView::Laboratory && shared.screen.get_untracked().is_on_projector {
                dispatcher.send(Msg::SetProjector(Projector::Suspended));
            }
        };
        view! {
            <a
                href=browser::with_language(&format!("#view={}", view.name()))
                aria-current=move || (shared.screen.get().view == view).then_some("page")
                on:click=switch
            >
                {view.label()}
            </a>
        }
    };
    view! { <nav class="views" aria-label=t!("Views")>{PageView::ALL.map(link)}</nav> }
}

#[component]
fn ProjectorButton() -> impl IntoView {
    let dispatcher = use_dispatcher();
    view! {
        <button
            class="square projector"
            type="button"
            aria-label=t!("Projector")
            title=t!("For a projector: large, with few panels (Z)")
            aria-pressed="true"
            on:click=move |_| dispatcher.send(Msg::ToggleProjector)
        >
            <Icon glyph=Glyph::Projector/>
        </button>
    }
}
