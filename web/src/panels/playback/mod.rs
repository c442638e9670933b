//! Playback: step, play, speed, and the clock.

#[cfg(test)]
mod tests;

use leptos::html;
use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::links::fragment;
use mini_raft_presenter::msg::{BranchMsg, LibraryMsg, PlaybackMsg};
use mini_raft_presenter::panels::playback::strings::speed_words;
use mini_raft_presenter::panels::playback::view::{ClockView, clock_view};
use mini_raft_presenter::session::speed::{SLIDER_STEPS, speed_at, step_of};
use mini_raft_presenter::session::{Feature, Leads};
use mini_raft_presenter::shared::Micros;
use mini_raft_presenter::t;
use mini_raft_presenter::text::{moment, moments};
use web_sys::KeyboardEvent;

use super::by_hand::LetItRun;
use crate::browser;
use crate::state::{Refresh, deduplicated, use_dispatcher, use_preferences, use_run, use_shared};
use crate::ui::{Glyph, Show, tool_face};

/// The playback controls. Play and Learn have only a few.
#[component]
pub fn Playback() -> impl IntoView {
    let shared = use_shared();
    let clock = use_run().view(Refresh::Frame, clock_view);
    // In a lesson, the main button lets the run go on.
    let can_let_run = move || shared.has(Feature::Moves) && !shared.is_led_by(Leads::Lesson);
    view! {
        <div class="playback" role="group" aria-label=t!("Playback")>
            <Show when=can_let_run fallback=move || view! { <PlayButton clock/> }><LetItRun/></Show>
            <Show when=move || shared.has(Feature::Undo)><Undo/></Show>
            <Show when=move || shared.has(Feature::LectureTools) fallback=move || view! { <Steps clock/> }><Redo/></Show>
            <Restart/>
        </div>
    }
}

/// A lecture has a speed and steps only while it runs. They then share the room of its moves with the timeline.
#[component]
pub fn SpeedAndClock() -> impl IntoView {
    let shared = use_shared();
    let clock = use_run().view(Refresh::Frame, clock_view);
    view! {
        <Show when=move || shared.has(Feature::LectureTools) fallback=Speed>
            <Show when=move || !shared.has(Feature::Moves)><div class="lecture-time rare"><Steps clock/><Speed/></div></Show>
        </Show>
        <Show when=move || shared.shows(Part::Laboratory) fallback=move || view! { <HiddenClock clock/> }><Clock clock/></Show>
    }
}

#[component]
pub fn PlayButton(#[prop(into)] clock: Signal<ClockView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let plays = deduplicated(move || clock.read().playing);
    let name = move || if plays.get() { t!("playback" => "Pause") } else { t!("playback" => "Play") };
    let toggle = move |_| {
        if plays.get_untracked() {
            dispatcher.send(PlaybackMsg::Pause);
            return;
        }
        dispatcher.send(PlaybackMsg::Play);
        // In the laboratory, one may well be watching a panel.
        if !untrack(|| shared.shows(Part::Laboratory)) {
            browser::reveal_stage();
        }
    };
    view! {
        <button
            class="tool play"
            class:rare=move || shared.is_led_by(Leads::Lesson)
            type="button"
            aria-label=name
            title=t!("Play or pause (space)")
            disabled=move || shared.has(Feature::Moves)
            on:click=toggle
        >
            {move || tool_face(if plays.get() { Glyph::Pause } else { Glyph::Play }, name())}
        </button>
    }
}

/// The buttons that step through the run.
#[component]
pub fn Steps(#[prop(into)] clock: Signal<ClockView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let can_step_back = Memo::new(move |_| clock.read().can_step_back);
    view! {
        <Show when=move || shared.has(Feature::StepButtons)>
            <button
                class="tool rare"
                type="button"
                aria-label=t!("Step back")
                data-repeats=""
                title=t!("Step back (left arrow)")
                disabled=move || !can_step_back.get()
                on:click=move |_| dispatcher.send(PlaybackMsg::StepBack)
            >
                {tool_face(Glyph::StepBack, t!("Step back"))}
            </button>
            <button
                class="tool rare"
                type="button"
                aria-label=t!("Step forward")
                data-repeats=""
                title=t!("Step forward (right arrow)")
                on:click=move |_| dispatcher.send(PlaybackMsg::StepForward)
            >
                {tool_face(Glyph::StepForward, t!("Step forward"))}
            </button>
        </Show>
    }
}

#[component]
fn Undo() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let timeline = shared.timeline;
    let is_rare = move || shared.is_led_by(Leads::Lesson) || shared.is_led_by(Leads::Answer);
    let undo = move |_| dispatcher.send(BranchMsg::Undo);
    view! {
        <button class="tool" class:rare=is_rare type="button" title=t!("Undo the last action (Ctrl Z)") disabled=move || !timeline.read().can_undo on:click=undo>
            {tool_face(Glyph::Undo, t!("Undo"))}
        </button>
    }
}

/// The Redo button beside Undo. Only a lecture shows it; the laboratory has its own in the menu Tools.
#[component]
fn Redo() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let timeline = use_shared().timeline;
    let redo = move |_| dispatcher.send(BranchMsg::Redo);
    view! {
        <button class="tool rare" type="button" title=t!("Redo the move (Ctrl Y)") disabled=move || !timeline.read().can_redo on:click=redo>
            {tool_face(Glyph::Redo, t!("Redo"))}
        </button>
    }
}

#[component]
fn Restart() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let scenario = shared.scenario;
    let restart = move |_| dispatcher.send(LibraryMsg::Restart { seed: scenario.read_untracked().seed });
    view! {
        <Show when=move || shared.has(Feature::StartOver)>
            <button class="tool rare" type="button" on:click=restart>
                {tool_face(Glyph::Again, t!("Start over"))}
            </button>
        </Show>
    }
}

/// The link from an embedded page to the same scenario or lesson on the whole page.
#[component]
pub fn FullPage() -> impl IntoView {
    let shared = use_shared();
    // The address changes with the scenario and with the step of a lesson.
    let link = use_run().view(Refresh::Text, move |_| {
        browser::address()
            + &browser::with_language(&fragment::without_embedding(
                &browser::fragment(),
                shared.screen.get().mode,
            ))
    });
    view! { <a class="full-page" href=move || link.get() target="_blank" rel="noopener">{t!("Full page ↗")}</a> }
}

/// The slider for the playback speed. Its positions are numbered steps, each of which stands for a speed.
#[component]
fn Speed() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let speed = use_preferences().speed;
    let words = move || speed_words(speed.get());
    let step = Memo::new(move |_| step_of(speed.get()));
    let change = move |event| {
        if let Ok(step) = event_target_value(&event).parse() {
            speed.set(speed_at(step));
            dispatcher.send(PlaybackMsg::SetSpeed(speed_at(step)));
        }
    };
    view! {
        <label class="speed rare">
            <span class="speed-label">{t!("Speed")}</span>
            <span class="speed-words" aria-hidden="true">{words}</span>
            <input
                type="range"
                min="0"
                max=SLIDER_STEPS
                aria-label=t!("Speed")
                aria-valuetext=words
                title=t!("Simulated time in real time")
                style=("--filled", move || format!("{}%", 100 * step.get() / SLIDER_STEPS))
                prop:value=move || step.get().to_string()
                on:input=change
            />
        </label>
    }
}

/// The simulated time. Typing another one jumps there.
#[component]
fn Clock(#[prop(into)] clock: Signal<ClockView>) -> impl IntoView {
    view! {
        <span class="clock-place rare">
            <span
                class="clock"
                role="timer"
                translate="no"
                aria-label=t!("Simulated time")
                aria-live="off"
                data-clock=""
                data-time-us=move || clock.read().time_us
                data-playing=move || clock.read().playing.to_string()
            >
                "t = "
                {move || moment(Micros(clock.read().time_us))}
            </span>
            <GoTo clock/>
        </span>
    }
}

/// The attributes of the clock, for scripts.
#[component]
fn HiddenClock(#[prop(into)] clock: Signal<ClockView>) -> impl IntoView {
    view! {
        <span
            class="for-screen-readers"
            data-clock=""
            data-time-us=move || clock.read().time_us
            data-playing=move || clock.read().playing.to_string()
        ></span>
    }
}

/// The field for a time to jump to. It covers the clock, and is visible only while it has the focus.
#[component]
fn GoTo(clock: Signal<ClockView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let field = NodeRef::<html::Input>::new();
    let fill_with_now = move |_| {
        if let Some(field) = field.get_untracked() {
            field.set_value(&moment(Micros(clock.read_untracked().time_us)));
            field.select();
        }
    };
    let clear_error = move |_| {
        if let Some(field) = field.get_untracked() {
            field.set_custom_validity("");
        }
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            browser::focus(".stage-svg");
        }
        if event.key() != "Enter" {
            return;
        }
        let Some(field) = field.get_untracked() else { return };
        event.prevent_default();
        match moments::typed(&field.value()) {
            Some(at) => {
                dispatcher.send(PlaybackMsg::RunTo { at_us: at.0 });
                browser::focus(".stage-svg");
            }
            None => {
                // The browser shows the message at the field, and reads it aloud.
                field.set_custom_validity(t!("Type a time of at most an hour, in seconds: 0.099, or 99 ms."));
                field.report_validity();
            }
        }
    };
    view! {
        <input
            class="clock-field"
            type="text"
            inputmode="decimal"
            autocomplete="off"
            aria-label=t!("Go to this time")
            title=t!("Type a time to go there")
            node_ref=field
            on:focus=fill_with_now
            on:input=clear_error
            on:keydown=on_key
        />
    }
}
