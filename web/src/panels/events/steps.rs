//! The steps of the run: the commands of the scenario and of the user. The user can go to each step, or leave it out in
//! a new branch.

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::run_source::RunSource;
use mini_raft_presenter::msg::{BranchMsg, PlaybackMsg};
use mini_raft_presenter::panels::events::steps::{StepLine, StepsView, steps};
use mini_raft_presenter::shared::Micros;
use mini_raft_presenter::text::moment;

use crate::browser;
use crate::state::{Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::{For, Show, named, sentence};

/// The list of steps, which is closed at first. Only a simulation has one.
#[component]
pub(super) fn Steps() -> impl IntoView {
    let view = use_run().view(Refresh::Text, steps);
    let stage = use_shared().stage;
    let dispatcher = use_dispatcher();
    let summary = move || format!("Steps ({})", view.read().count);
    view! {
        <details class="steps" hidden=move || stage.read().source != RunSource::Simulation>
            <summary>{summary}</summary>
            <p class="note">
                "The steps of the scenario and those done by hand. Leave one out to see, in a new branch, what would \
                 have happened."
            </p>
            <Show when=move || { view.read().rest() > 0 }>
                <button type="button" on:click=move |_| dispatcher.send(BranchMsg::LeaveOutRest)>
                    {move || format!("Leave out all that is still to come ({})", view.read().rest())}
                </button>
            </Show>
            <ol>
                <For each=move || view.read().steps.clone() key=Clone::clone let:step>
                    <Step view step/>
                </For>
            </ol>
        </details>
    }
}

/// One step, with a button that goes to its moment, and one that leaves it out.
#[component]
fn Step(view: Memo<StepsView>, step: StepLine) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let StepLine { position, at_us, text } = step;
    let leave_out = move |_| {
        dispatcher.send(BranchMsg::LeaveOut(position));
        // The notice asks the user to press play.
        browser::focus(".playback .play");
    };
    let is_past = move || (position < view.read().past).to_string();
    // The user can go only to moments that the run has already reached.
    let is_unreached = move || position >= view.read().known;
    let name = named(&format!("Leave out: {text}"));
    view! {
        <li data-past=is_past>
            <button
                class="link"
                type="button"
                disabled=is_unreached
                on:click=move |_| dispatcher.send(PlaybackMsg::Seek { at_us })
            >
                {moment(Micros(at_us))}
            </button>
            <span>{sentence(text)}</span>
            <button type="button" aria-label=name on:click=leave_out>"Leave out"</button>
        </li>
    }
}
