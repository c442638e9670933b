//! The parts of the stage that are placed below the logs: the bars that show a leader's lease, and the note that puts
//! the stage into words.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;

use super::lease::LeaseBars;
use super::note::Note;
use crate::state::use_shared;
use crate::ui::{Show, around};

#[component]
pub fn Footer(has_note: Signal<bool>) -> impl IntoView {
    let shared = use_shared();
    view! {
        <div class="stage-foot">
            <LeaseBars/>
            <Show when=move || has_note.get()><Note/></Show>
            <Show when=move || shared.shows(Part::Laboratory) && shared.has(Feature::Findings)>
                <p class="note inferred-note">{around(t!("{role} = inferred, not proven"), view! { <i>{t!("follower")}"?"</i> })}</p>
            </Show>
        </div>
    }
}
