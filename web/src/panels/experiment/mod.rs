//! The card with the experiment that Play suggests next.

use leptos::prelude::*;
use mini_raft_presenter::panels::course::view::course_view;
use mini_raft_presenter::panels::experiment::view::experiment_view;
use mini_raft_presenter::{t, tr};

use super::course::use_open_lesson;
use crate::state::{Refresh, use_run};

/// The card, if the run has experiments. Screen readers hear each success, and what to do next.
#[component]
pub fn Experiment() -> impl IntoView {
    let (run, open) = (use_run(), use_open_lesson());
    let card = run.view(Refresh::Text, experiment_view);
    let view = Memo::new(move |_| card.get().unwrap_or_default());
    let success = Memo::new(move |_| view.read().success);
    let sentence = Memo::new(move |_| view.read().sentence);
    let lesson = run.view(Refresh::Event, |session| course_view(session).next);
    let dot = move |position: usize| {
        view! { <i class:done=move || view.read().done[position] class:next=move || view.read().next == Some(position)></i> }
    };
    view! {
        <Show when=move || card.read().is_some()>
            <section class="experiment" class:succeeded=move || success.get().is_some() aria-label=t!("Experiments")>
                <p class="experiment-count">{move || view.read().heading()}</p>
                <p class="experiment-dots" aria-hidden="true">{(0..view.read_untracked().done.len()).map(dot).collect_view()}</p>
                <div aria-live="polite">
                    {move || success.get().map(|words| view! { <p class="experiment-success">{tr!("Done: {success}", success = words)}</p> })}
                    <p class="experiment-sentence">{sentence}</p>
                </div>
                <Show when=move || view.read().next.is_none()>
                    <button class="primary" type="button" on:click=move |_| lesson.get_untracked().into_iter().for_each(open)>
                        {t!("To the course")}
                    </button>
                </Show>
            </section>
        </Show>
    }
}
