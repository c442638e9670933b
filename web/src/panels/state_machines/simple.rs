//! The data as Play and Learn show it, and the form with its answers.

use std::sync::Arc;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::graphics::text_width::text_width;
use mini_raft_presenter::panels::checks::view::ChecksView;
use mini_raft_presenter::panels::state_machines::view::{MachinesView, RequestState, state_view};
use mini_raft_presenter::t;

use super::form::Form;
use super::{Requests, Value};
use crate::state::{Refresh, use_run, use_shared};
use crate::ui::{For, InEnglish, node_name, sentence};

/// The data of all servers: a row for each server, and a column for each key. The stage shows the key that matters, so
/// beside the logs the table appears only while a server is selected. Screen readers and scripts can always read it.
#[component]
pub fn SimpleData() -> impl IntoView {
    let shared = use_shared();
    let view: Signal<MachinesView> = use_run().view(Refresh::Text, state_view).into();
    let keys = Memo::new(move |_| view.read().keys.iter().map(|row| row.key.clone()).collect::<Vec<_>>());
    let rows = move || view.read().nodes.iter().map(|column| column.node).enumerate().collect::<Vec<_>>();
    let is_wanted = Memo::new(move |_| {
        !shared.shows(Part::Logs) || shared.stage.read().nodes.iter().any(|node| node.selected)
    });
    let is_open = move || !shared.shows(Part::Laboratory) && is_wanted.get() && shared.has_more_data.get();
    let row = move |(position, node): (usize, u32)| {
        let is_up = Memo::new(move |_| view.read().nodes.get(position).is_some_and(|column| column.up));
        let note = move || match (is_up.get(), keys.read().is_empty()) {
            (false, _) => Some(t!("down")),
            (true, true) => Some(t!("data of a server" => "empty")),
            (true, false) => None,
        };
        let note = move || {
            note().map(|note| view! { <td class="simple-note" colspan=keys.read().len().max(1)>{note}</td> })
        };
        view! {
            <tr>
                <th scope="row" translate="no">
                    <span class:highlighted=move || shared.highlight.read().nodes.contains(&node)>
                        {node_name(node)}
                    </span>
                </th>
                {note}
                <For each=move || if is_up.get() { keys.get() } else { Vec::new() } key=Clone::clone let:key>
                    <Value view key position/>
                </For>
            </tr>
        }
    };
    view! {
        <div
            class="simple-data"
            class:for-screen-readers=move || !is_open()
            hidden=move || !shared.shows(Part::Data)
            tabindex=move || is_open().then_some("0")
            data-scrolls=""
            role="group"
            aria-label=t!("Data of all servers")
        >
            <table>
                <thead><tr><td></td><For each=move || keys.get() key=Clone::clone children=key_heading/></tr></thead>
                <tbody><For each=rows key=|row| *row children=row/></tbody>
            </table>
        </div>
    }
}

fn key_heading(key: Arc<str>) -> impl IntoView {
    view! { <th scope="col" translate="no" title=key.clone()>{key.clone()}</th> }
}

/// The form that sends a request, and the answer to the last one.
#[component]
pub fn RequestForm() -> impl IntoView {
    let shared = use_shared();
    let view = use_run().view(Refresh::Text, state_view);
    let last =
        Memo::new(move |_| view.read().requests.first().map(|last| (last.state, last.in_plain_words())));
    // The verdict of the safety checks stands at the end of the answer's line, so the style sheet needs its width.
    let verdict_width = || format!("{:.1}em", text_width(ChecksView::default().verdict()));
    let answer = move || {
        view! {
            <p class="request-answer" style=("--verdict", verdict_width()) data-state=move || last.read().as_ref().map(|(state, _)| RequestState::name(*state))>
                {move || last.get().map(|(_, words)| sentence(words))}
            </p>
        }
    };
    view! {
        <div
            class="request-place"
            class:highlighted=move || shared.highlights(Part::Requests)
            hidden=move || !shared.has_form.get()
        >
            <Form view/>
            <Show when=move || shared.shows(Part::Laboratory) fallback=answer>
                <InEnglish><Requests view=use_run().view(Refresh::Text, state_view).into()/></InEnglish>
            </Show>
        </div>
    }
}
