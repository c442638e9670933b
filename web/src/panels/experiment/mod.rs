//! The card with the experiment that Play suggests next.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::panels::course::view::course_view;
use mini_raft_presenter::panels::experiment::view::{experiment_view, has_experiments};
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;

use super::course::use_open_lesson;
use crate::browser;
use crate::state::preferences::remember_experiments;
use crate::state::{Dispatcher, Refresh, use_dispatcher, use_run, use_shared};

/// How long the button ignores presses after one, in milliseconds. That is longer than a double click takes.
const REST_MS: u32 = 700;

/// The card, if the run has experiments.
#[component]
pub fn Experiment() -> impl IntoView {
    let run = use_run();
    let open = use_open_lesson();
    let dispatcher = use_dispatcher();
    let card = run.view(Refresh::Text, experiment_view);
    let view = Memo::new(move |_| card.get().unwrap_or_default());
    let success = Memo::new(move |_| view.read().success);
    let sentence = Memo::new(move |_| view.read().step.sentence);
    let button = Memo::new(move |_| match &view.read().step.button {
        Some((name, _)) => Some(name.clone()),
        None => view.read().next.is_none().then(|| t!("To the course").to_owned()),
    });
    let lesson = run.view(Refresh::Event, |session| course_view(session).next);
    let is_resting = RwSignal::new(false);
    let timer = StoredValue::new_local(None::<Timeout>);
    let press = move |_| {
        // A second click, tap or key would take the next step, which nobody has read yet.
        if is_resting.get_untracked() {
            return;
        }
        is_resting.set(true);
        timer.set_value(Some(Timeout::new(REST_MS, move || is_resting.set(false))));
        if let Some((_, msgs)) = view.get_untracked().step.button {
            for msg in msgs {
                dispatcher.send(msg);
            }
        } else if let Some(lesson) = lesson.get_untracked() {
            open(lesson);
        }
        browser::reveal_stage();
    };
    let dot = move |position: usize| {
        view! { <i class:done=move || view.read().done[position] class:next=move || view.read().next == Some(position)></i> }
    };
    view! {
        <Show when=move || card.read().is_some()>
            <section
                class="experiment"
                class:succeeded=move || success.get().is_some()
                class:finished=move || view.read().next.is_none()
                data-untouched=move || view.read().is_untouched
                data-empty-logs=move || view.read().are_logs_empty
                aria-label=t!("Experiments")
                tabindex="-1"
            >
                <p class="experiment-count">{move || view.read().heading()}</p>
                <p class="experiment-success">{move || success.get().map(|words| format!("✓ {words}"))}</p>
                <p class="experiment-dots" aria-hidden="true">{(0..view.read_untracked().done.len()).map(dot).collect_view()}</p>
                <button class="experiment-close" type="button" aria-label=t!("Close") on:click=move |_| show_card(false, dispatcher)>"✕"</button>
                <div class="experiment-step">
                    <p>{sentence}</p>
                    <Show when=move || button.read().is_some()>
                        <button class="primary" type="button" aria-disabled=move || is_resting.get().then_some("true") on:click=press>
                            {move || button.get()}
                        </button>
                    </Show>
                </div>
            </section>
        </Show>
    }
}

/// Opens and closes the card, if the run has experiments.
#[component]
pub fn ExperimentsButton() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let has_card = use_run().steady_view(has_experiments);
    let is_open = move || shared.has(Feature::Experiments);
    view! {
        <Show when=move || has_card.get()>
            <button class="experiments-open" type="button" aria-expanded=move || is_open().to_string() on:click=move |_| show_card(!untrack(is_open), dispatcher)>
                {t!("Try this …")}
            </button>
        </Show>
    }
}

fn show_card(is_open: bool, dispatcher: Dispatcher) {
    remember_experiments(is_open);
    dispatcher.send(Msg::ShowExperiments(is_open));
}
