//! What belongs to the stage, but stands below the logs: a lease, the note, and the legend of the shapes.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::panels::stage::shapes::draw;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::stage_layout::messages_in_flight::MessageShape;
use mini_raft_presenter::t;

use super::lease::LeaseBars;
use super::note::Note;
use crate::state::use_shared;
use crate::ui::{CloseButton, around, explained};

#[component]
pub fn Footer(has_note: Signal<bool>) -> impl IntoView {
    let shared = use_shared();
    view! {
        <div class="stage-foot">
            <LeaseBars/>
            <Show when=move || has_note.get()><Note/></Show>
            <Show when=move || shared.shows(Part::Laboratory)>
                <Legend/>
                <Show when=move || shared.has(Feature::Findings)>
                    <p class="inferred-note">{around(t!("{role} = inferred, not proven"), view! { <i>{t!("follower")}"?"</i> })}</p>
                </Show>
            </Show>
        </div>
    }
}

/// The legend: each shape with its meaning. The menu of tools opens it.
#[component]
fn Legend() -> impl IntoView {
    let shapes = [
        (MessageShape::Entries { hues: vec![1, 1], count: 2 }, "AppendEntries"),
        (MessageShape::Heartbeat, t!("heartbeat")),
        (MessageShape::AppendReply { accepted: true }, t!("accepted")),
        (MessageShape::VoteRequest { pre_vote: false }, "RequestVote"),
        (MessageShape::VoteReply { pre_vote: false, granted: true }, t!("noun" => "vote")),
        (MessageShape::VoteRequest { pre_vote: true }, "PreVote"),
    ];
    view! {
        <ul class="legend" id="legend" popover="auto" aria-label=t!("Legend") tabindex="-1" autofocus>
            {shapes.map(legend_item)}
            <li>{t!("colour = term")}</li>
            <li class="legend-close"><CloseButton popover="legend"/></li>
        </ul>
    }
}

fn legend_item((shape, meaning): (MessageShape, &'static str)) -> impl IntoView {
    view! {
        <li>
            <svg viewBox="-14 -11 28 22" width="28" height="22" aria-hidden="true">
                <g class="message" data-hue="1" inner_html=draw(&shape)></g>
            </svg>
            {explained(meaning)}
        </li>
    }
}
