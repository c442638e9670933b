//! The line above the stage. It describes the scenario. In the first scenario, it offers the lessons to a first visitor, or shows the
//! tour, which marks the elements of the page that a step is about.

mod links;
mod strings;
#[cfg(all(test, target_arch = "wasm32"))]
mod tests;
mod view;

use leptos::prelude::*;

use self::links::{TextPart, parts};
use self::view::tour_view;
use crate::browser;
use crate::msg::{CourseMsg, PlaybackMsg, Unit};
use crate::session::PageSession;
use crate::state::{
    Preferences, Refresh, set_root_attribute, use_dispatcher, use_preferences, use_run, use_shared,
};
use crate::ui::sentence;

/// Shows the offer to learn or the current step of the tour in the first scenario, and the description of any other
/// scenario.
#[component]
pub fn Intro() -> impl IntoView {
    let tour_step = use_run().view(Refresh::Event, |session| tour_view(session.tour, session.world()));
    let scenario = use_shared().scenario;
    let Preferences { tour, newcomer, embedded, .. } = use_preferences();
    let has_begun = use_run().view(Refresh::Event, |session| session.course.is_begun());
    let in_lesson = use_run().view(Refresh::Event, |session| session.course.open().is_some());
    let shows_lesson = use_run().view(Refresh::Event, PageSession::shows_lesson);
    let is_first = move || scenario.read().current == 0;
    let offers = Memo::new(move |_| {
        let is_new = newcomer.get() && !has_begun.get();
        is_new && !embedded.get() && !tour.get() && is_first() && !in_lesson.get()
    });
    let step = Memo::new(move |_| tour_step.get().step.filter(|_| is_first() && tour.get()));
    Effect::new(move |_| {
        if tour_step.get() == strings::DONE {
            tour.set(false);
        }
    });
    // The style sheet uses this attribute to mark the elements that the step is about.
    Effect::new(move |_| set_root_attribute("data-tour", step.get().map(|step| step.to_string()).as_deref()));
    let line = Memo::new(move |_| match tour_step.get() {
        // One sentence at a time.
        _ if shows_lesson.get() => String::new(),
        _ if !is_first() => scenario.read().about.clone(),
        tour_step if tour.get() || tour_step == strings::DONE => tour_step.text.to_owned(),
        _ => String::new(),
    });
    let skip = move |_| {
        tour.set(false);
        browser::focus(".stage-svg");
    };
    let is_no_step = move || step.get().is_none();
    view! {
        <div class="hint">
            <Show when=move || offers.get()><Offer/></Show>
            <b hidden=is_no_step>{move || step.get().map(strings::progress)}</b>
            <span role="status">{move || view! { <WithMoments text=line.get()/> }}</span>
            <button class="link" type="button" hidden=is_no_step on:click=skip>"Skip the tour"</button>
        </div>
    }
}

/// What a first visitor is offered.
#[component]
fn Offer() -> impl IntoView {
    let (dispatcher, newcomer) = (use_dispatcher(), use_preferences().newcomer);
    let begin = move |_| {
        newcomer.set(false);
        dispatcher.send(CourseMsg::Open(Unit::Lesson(0)));
        browser::focus_once_drawn(".lesson-next");
    };
    let decline = move |_| {
        newcomer.set(false);
        browser::focus(".stage-svg");
    };
    view! {
        <p class="offer">
            "New to Raft? Short lessons begin with these five servers and one question: who will lead?"
            <button class="primary" type="button" on:click=begin>"Begin the first lesson"</button>
            <button class="link" type="button" on:click=decline>"Not now"</button>
        </p>
    }
}

/// A text, of which each moment leads there.
#[component]
fn WithMoments(text: String) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let part = move |part| match part {
        TextPart::Words(words) => sentence(words),
        TextPart::Moment(written, at) => view! {
            <button
                class="link moment"
                type="button"
                title="Go to this moment"
                on:click=move |_| dispatcher.send(PlaybackMsg::RunTo { at_us: at.0 })
            >
                {written}
            </button>
        }
        .into_any(),
    };
    parts(&text).into_iter().map(part).collect_view()
}
