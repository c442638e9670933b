//! The card with the experiment that Play suggests next.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::panels::course::view::course_view;
use mini_raft_presenter::panels::experiment::view::experiment_view;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;

use super::course::use_open_lesson;
use crate::browser;
use crate::state::{Refresh, use_dispatcher, use_run, use_shared};
use crate::state::{deduplicated, preferences::remember_experiments};
use crate::ui::{FaqButton, Show};

/// How long the button ignores presses after one, in milliseconds. That is longer than a double click takes.
const REST_MS: u32 = 700;

/// The card, if the run has experiments. Its heading opens and closes it.
#[component]
pub fn Experiment() -> impl IntoView {
    let run = use_run();
    let open = use_open_lesson();
    let dispatcher = use_dispatcher();
    let card = run.view(Refresh::Text, experiment_view);
    let card = deduplicated(move || card.get());
    let view = Memo::new(move |_| card.get().unwrap_or_default());
    let success = Memo::new(move |_| view.read().success);
    let sentence = Memo::new(move |_| view.read().step.sentence.clone());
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
        } else {
            open(lesson.get_untracked());
        }
        browser::reveal_stage();
    };
    let shared = use_shared();
    let is_open = Memo::new(move |_| shared.has(Feature::Experiments));
    let toggle = move |_| {
        let opens = !is_open.get_untracked();
        remember_experiments(opens);
        dispatcher.send(Msg::ShowExperiments(opens));
    };
    let is_quiet = move || view.read().step.is_quiet;
    let dot = move |position: usize| {
        view! { <i class:done=move || view.read().done[position] class:next=move || view.read().next == Some(position)></i> }
    };
    view! {
        <Show when=move || card.read().is_some()>
            <section class="box experiment" class:open=move || is_open.get() class:is-quiet=is_quiet aria-label=t!("Experiments") tabindex="-1">
                <div class="experiment-heading">
                    <button class="link unfolds experiment-count" type="button" aria-expanded=move || is_open.get().to_string() on:click=toggle>
                        {move || view.read().heading()}
                    </button>
                    <p class="experiment-dots" aria-hidden="true">{(0..view.read_untracked().done.len()).map(dot).collect_view()}</p>
                    <p class="experiment-success" hidden=move || !is_open.get()>{move || success.get().map(|words| format!("✓ {words}"))}</p>
                    <Show when=move || view.read().next.is_none()><FaqButton class="link experiment-questions"/></Show>
                </div>
                <Show when=move || is_open.get()>
                    <div class="experiment-step">
                        <p>{sentence}</p>
                        <Show when=move || button.read().is_some()>
                            <button class:primary=move || !is_quiet() type="button" aria-disabled=move || is_resting.get().then_some("true") on:click=press>
                                {move || button.get()}
                            </button>
                        </Show>
                    </div>
                </Show>
            </section>
        </Show>
    }
}
