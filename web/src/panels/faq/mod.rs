//! *Common questions*: the dialog with their list, and the answer beside its run.

mod list;
mod walkthrough;

use leptos::prelude::*;
use mini_raft_course::faq::{Citation, Entry, Link};
use mini_raft_presenter::i18n::translate;
use mini_raft_presenter::links::fragment;
use mini_raft_presenter::msg::{
    ClusterMsg, Embedding, LibraryMsg, Msg, NetworkUpdate, PageMode, PlaybackMsg, Unit,
};
use mini_raft_presenter::session::{Feature, PageSession};
use mini_raft_presenter::{t, tr};

use self::list::SearchableList;
pub use self::walkthrough::WalkthroughButtons;
use super::course::use_open_lesson;
use super::lesson::paragraphs;
use super::share::link_to_answer_page;
use crate::browser;
use crate::state::{Dialog, Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::{FaqButton, Glyph, Icon, Modal, Show, Slider, SliderScale, sentence};

#[component]
pub fn Faq() -> impl IntoView {
    view! { <Modal name="faq" title=t!("Common questions") dialog=Dialog::Faq footer=link_to_pages()><SearchableList/></Modal> }
}

/// Leads to the list of the answers' own pages. A search engine needs this link, because it presses no button.
fn link_to_pages() -> AnyView {
    if browser::is_saved_file() {
        return ().into_any();
    }
    let list = link_to_answer_page("index");
    view! { <a class="faq-pages" href=list target="_blank" rel="noopener">{t!("Each answer on its own page ↗")}</a> }.into_any()
}

/// A question and its answer, and the ways on from there. The answer's own page has these already.
#[component]
pub fn Answer(entry: &'static Entry) -> impl IntoView {
    let shared = use_shared();
    let dispatcher = use_dispatcher();
    let open_lesson = use_open_lesson();
    let close = move |_| {
        dispatcher.send(LibraryMsg::ReturnToPlayScenario);
        browser::focus_once_drawn(".course-next");
    };
    if shared.screen.get_untracked().embedding == Embedding::AnswerPage {
        return ().into_any();
    }
    let has_exits = move || shared.has(Feature::AnswerExits);
    let lesson = move |number| {
        view! { <button class="link" type="button" on:click=move |_| open_lesson(Unit::Lesson(number))>{tr!("Lesson {number}")}</button> }
    };
    view! {
        <section class="faq-answer" aria-labelledby="faq-question">
            <header>
                <h2 class="title" id="faq-question" tabindex="-1">{sentence(translate(&entry.ask))}</h2>
                <Show when=has_exits><button class="square" type="button" aria-label=t!("Close") on:click=close><Icon glyph=Glyph::Close/></button></Show>
            </header>
            {paragraphs(translate(&entry.answer))}
            {entry.link.as_ref().map(link_to_run)}
            <footer>
                <Show when=has_exits><TakeOverButton/></Show>
                {entry.run.is_some().then(|| view! { <ReplayButton entry class="link"/> })}
                {entry.lesson.map(lesson)}
                <FaqButton class="link"/>
                <details class="faq-sources" on:toggle=|_| browser::reveal_first(".faq-sources")>
                    <summary>{t!("Sources")}</summary>
                    <ul lang="en">{entry.citations().iter().map(source).collect_view()}</ul>
                </details>
            </footer>
        </section>
    }
    .into_any()
}

#[component]
pub fn ReplayButton(entry: &'static Entry, class: &'static str) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let replay = move |_| {
        dispatcher.send(Msg::OpenLink(fragment::faq_link(&entry.id)));
        browser::focus_without_scrolling("#faq-question");
        browser::reveal_stage();
    };
    let is_at_start = use_run().view(Refresh::Event, |session| {
        session.walkthrough_position().is_some_and(|walkthrough| walkthrough.number == 1)
    });
    view! { <button class=class type="button" disabled=move || is_at_start.get() on:click=replay>{t!("Show it again")}</button> }
}

fn link_to_run(link: &'static Link) -> AnyView {
    let dispatcher = use_dispatcher();
    let open = move |_| {
        dispatcher.send(Msg::OpenLink(format!("#{}", link.fragment)));
        browser::focus_once_drawn(".stage-svg");
    };
    view! { <p><button class="link" type="button" on:click=open>{translate(&link.say)}</button></p> }
        .into_any()
}

fn source(citation: &'static Citation) -> AnyView {
    let section = citation.section.as_str();
    let place = match citation.link(browser::repository().as_deref()) {
        Some(address) => {
            view! { <a href=address target="_blank" rel="noopener">{section}" ↗"</a> }.into_any()
        }
        None => section.into_any(),
    };
    view! { <li>{citation.work.as_str()}": "{place}</li> }.into_any()
}

/// Goes on with the run in Play.
#[component]
fn TakeOverButton() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let take_over = move |_| {
        dispatcher.send(Msg::SwitchMode(PageMode::Play));
        dispatcher.send(PlaybackMsg::Play);
        browser::reveal_stage();
    };
    view! { <button type="button" on:click=take_over>{t!("Try it yourself")}</button> }
}

/// Lets the user try other latencies, after an answer about them.
#[component]
pub fn LatencySlider() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let latency_ms = use_run().view(Refresh::Event, PageSession::faq_latency_ms);
    let value = Signal::derive(move || latency_ms.get().unwrap_or_default());
    let change = move |ms: f64| {
        let update = NetworkUpdate { latency_ms: Some((ms, ms)), ..NetworkUpdate::default() };
        dispatcher.send(ClusterMsg::Network(update));
    };
    view! {
        <Show when=move || latency_ms.get().is_some()>
            <Slider name=t!("Latency") scale=SliderScale::LatencyMs value on_change=change/>
        </Show>
    }
}
