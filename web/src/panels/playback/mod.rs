//! Playback: step, play, speed, and the clock.

mod strings;
#[cfg(all(test, target_arch = "wasm32"))]
mod tests;
mod view;

use leptos::html;
use leptos::prelude::*;
use mini_raft_core::time::Micros;
use web_sys::KeyboardEvent;

use self::strings::{TIME_RULE, speed_words};
pub use self::view::{ClockView, clock_view};
use crate::browser;
use crate::model::{SLIDER_STEPS, speed_at, step_of};
use crate::msg::{Msg, PlaybackMsg};
use crate::state::{Refresh, use_dispatcher, use_preferences, use_run};
use crate::text::{moment, moments};
use crate::ui::{Glyph, Icon};

/// The playback controls.
#[component]
pub fn Playback() -> impl IntoView {
    let clock = use_run().view(Refresh::Frame, clock_view);
    view! {
        <div class="playback" role="group" aria-label="Playback">
            <Steps clock/>
            <Speed/>
            <Clock clock/>
        </div>
    }
}

/// The buttons that play the run, and step through it.
#[component]
pub fn Steps(
    /// The moment, and whether the run plays.
    #[prop(into)]
    clock: Signal<ClockView>,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let plays = Memo::new(move |_| clock.read().playing);
    view! {
        <div class="segments">
            <button
                type="button"
                aria-label="Step back"
                title="Step back (left arrow)"
                disabled=move || !clock.read().can_step_back
                on:click=move |_| dispatcher.send(PlaybackMsg::StepBack)
            >
                <Icon glyph=Glyph::StepBack/>
            </button>
            <button
                class="primary"
                type="button"
                aria-label=move || if plays.get() { "Pause" } else { "Play" }
                title="Play or pause (space)"
                on:click=move |_| dispatcher.send(if plays.get_untracked() { Msg::Playback(PlaybackMsg::Pause) } else { Msg::Playback(PlaybackMsg::Play) })
            >
                {move || view! { <Icon glyph=if plays.get() { Glyph::Pause } else { Glyph::Play }/> }}
            </button>
            <button
                type="button"
                aria-label="Step forward"
                title="Step forward (right arrow)"
                on:click=move |_| dispatcher.send(PlaybackMsg::StepForward)
            >
                <Icon glyph=Glyph::StepForward/>
            </button>
        </div>
    }
}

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
        <label class="speed">
            <span class="speed-words" aria-hidden="true">{words}</span>
            <input
                type="range"
                min="0"
                max=SLIDER_STEPS
                aria-label="Speed"
                aria-valuetext=words
                title="Simulated time in real time"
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
        <span class="clock-place">
            <span
                class="clock"
                role="timer"
                translate="no"
                aria-label="Simulated time"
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

/// The field for a time to jump to. It covers the clock, and is visible only while it has the focus.
#[component]
fn GoTo(clock: Signal<ClockView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let field = NodeRef::<html::Input>::new();
    let begin = move |_| {
        if let Some(field) = field.get_untracked() {
            field.set_value(&moment(Micros(clock.read_untracked().time_us)));
            field.select();
        }
    };
    let forget_fault = move |_| {
        field.get_untracked().iter().for_each(|field| field.set_custom_validity(""));
    };
    let go = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            browser::focus(".stage-svg");
        }
        let Some(field) = field.get_untracked().filter(|_| event.key() == "Enter") else { return };
        event.prevent_default();
        match moments::typed(&field.value()) {
            Some(at) => {
                dispatcher.send(PlaybackMsg::RunTo { at_us: at.0 });
                browser::focus(".stage-svg");
            }
            None => {
                // The browser shows the message at the field, and reads it aloud.
                field.set_custom_validity(TIME_RULE);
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
            aria-label="Go to this time"
            title="Type a time to go there"
            node_ref=field
            on:focus=begin
            on:input=forget_fault
            on:keydown=go
        />
    }
}
