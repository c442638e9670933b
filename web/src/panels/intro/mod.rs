//! The words below the laboratory's stage.

use leptos::prelude::*;
use mini_raft_presenter::msg::PlaybackMsg;
use mini_raft_presenter::panels::intro::links::{TextPart, parts};

use super::caption::Caption;
use crate::state::{Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::{InEnglish, explained};

/// Shows the description of the scenario. A run that has none, or follows no script, gets the caption.
#[component]
pub fn Intro() -> impl IntoView {
    let scenario = use_shared().scenario;
    let is_free = use_run()
        .view(Refresh::Event, |session| session.shows_play_scenario() || session.run().is_free_play());
    let line = Memo::new(move |_| if is_free.get() { String::new() } else { scenario.read().about.clone() });
    view! {
        <div class="hint" lang="en" role="status" tabindex=move || (!line.read().is_empty()).then_some("0")>
            <InEnglish>{move || view! { <WithMoments text=line.get()/> }}</InEnglish>
        </div>
        <Show when=move || line.read().is_empty()><Caption/></Show>
    }
}

/// A text, of which each moment leads there.
#[component]
fn WithMoments(text: String) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let part = move |part| match part {
        TextPart::Words(words) => explained(words),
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
