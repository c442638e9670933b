//! The top bar: the name, the modes, the checks, and the buttons that leave the run. The laboratory adds the scenario
//! and a menu of tools.

mod language;
#[cfg(test)]
mod tests;
mod tools;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::{Embedding, Msg, PageMode, PlaybackMsg, Projector};
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;
use web_sys::MouseEvent;

use self::language::{LanguageMenu, LanguageOffer};
use self::tools::Tools;
use super::by_hand::ByHandButton;
use super::checks::Checks;
use super::course::use_show_course;
use super::faq::ReplayButton;
use super::playback::FullPage;
use super::scenarios::ScenarioMenu;
use super::source::Source;
use crate::browser;
use crate::panels::lesson::SkipToLesson;
use crate::state::{Dialog, Refresh, remember_mode, use_dialogs, use_dispatcher, use_run, use_shared};
use crate::ui::{Glyph, Icon, Show, TypeLogsButton};

#[component]
pub fn TopBar() -> impl IntoView {
    let dialogs = use_dialogs();
    let shared = use_shared();
    let has_all = move || shared.shows(Part::Laboratory);
    view! {
        <header class="top">
            <SkipToLesson/>
            <h1 translate="no" class="brand"><span>"Mini-Raft"</span></h1>
            <ModeSwitch/>
            <div class="top-run">
                <Show when=move || shared.has(Feature::ScenarioMenu)><ScenarioMenu/></Show>
                <Source/>
                <Show when=move || !shared.has(Feature::Findings)><Checks/></Show>
                <Show when=has_all><Tools/></Show>
            </div>
            <Show when=move || shared.has(Feature::LanguageOffer)><LanguageOffer/></Show>
            <div class="top-end">
                <ReplayScene/>
                <Show when=move || shared.has(Feature::FullPageLink)><FullPage/></Show>
                <Show when=move || shared.has(Feature::TeachByHand)><ByHandButton class="quiet by-hand-open"/></Show>
                <Show when=move || shared.has(Feature::TypeLogs)><TypeLogsButton class="quiet other-logs"/></Show>
                <Show when=move || shared.screen.get().is_on_projector><ProjectorButton/></Show>
                <LanguageMenu/>
                <button
                    class="quiet share-open"
                    type="button"
                    aria-label=t!("Share and save")
                    aria-haspopup="dialog"
                    on:click=move |_| dialogs.open(Dialog::Share)
                >
                    <Icon glyph=Glyph::Share/>
                    <span class="share-word">{t!("Share")}</span>
                </button>
                <button
                    class="square help-open"
                    type="button"
                    aria-label=t!("Help")
                    title=t!("Help (?)")
                    aria-haspopup="dialog"
                    on:click=move |_| dialogs.open(Dialog::Help)
                >
                    <Icon glyph=Glyph::Help/>
                </button>
            </div>
        </header>
    }
}

/// The slim header of an embedded page that has no top bar.
#[component]
pub fn FrameHeader() -> impl IntoView {
    let shared = use_shared();
    let is_in_answer_page = move || shared.screen.get().embedding == Embedding::AnswerPage;
    view! {
        <header class="frame-header">
            <h1 class="for-screen-readers" translate="no">"Mini-Raft"</h1>
            <Show when=is_in_answer_page>
                {move || shared.faq_entry.get().map(|entry| view! { <ReplayButton entry class="link show-again"/> })}
            </Show>
            <ReplayScene/>
            <Source/>
            <Show when=move || !shared.has(Feature::Findings)><Checks/></Show>
            <FullPage/>
        </header>
    }
}

/// The button that plays the scene of a link again. It appears once the run has left the start of the scene.
#[component]
fn ReplayScene() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let has_begun = use_run().view(Refresh::Text, |session| {
        session.run().scene.as_ref().is_some_and(|scene| session.run().now() > scene.start)
    });
    let replay = move |_| {
        dispatcher.send(PlaybackMsg::ReplayScene);
        browser::focus_without_scrolling(".stage-svg");
    };
    view! {
        <Show when=move || has_begun.get()>
            <button class="link show-again" type="button" on:click=replay>{t!("Show it again")}</button>
        </Show>
    }
}

/// The switch between the modes. It has links, because scripts find the playback's Play as the button of that name.
#[component]
fn ModeSwitch() -> impl IntoView {
    let shared = use_shared();
    let dispatcher = use_dispatcher();
    let run = use_run();
    let show_course = use_show_course();
    let link = move |mode: PageMode| {
        let switch = move |event: MouseEvent| {
            if event.ctrl_key() || event.meta_key() || event.shift_key() {
                // The browser opens the link in another tab or window.
                return;
            }
            event.prevent_default();
            remember_mode(mode);
            if mode == PageMode::Learn && shared.screen.get_untracked().mode == mode {
                show_course();
                return;
            }
            run.expect_large_change();
            dispatcher.send(Msg::SwitchMode(mode));
            if mode == PageMode::Laboratory && shared.screen.get_untracked().is_on_projector {
                dispatcher.send(Msg::SetProjector(Projector::Suspended));
            }
        };
        view! {
            <a
                href=browser::with_language(&format!("#view={}", mode.name()))
                aria-current=move || (shared.screen.get().mode == mode).then_some("page")
                on:click=switch
            >
                {mode.label()}
            </a>
        }
    };
    view! { <nav class="tabs views" aria-label=t!("Views")>{PageMode::ALL.map(link)}</nav> }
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
