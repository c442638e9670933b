//! The clients, which stand outside the ring.

use leptos::prelude::*;
use mini_raft_course::glossary;
use mini_raft_course::parts::Part;
use mini_raft_presenter::model::geometry::{line, translate};
use mini_raft_presenter::model::{RouteEnd, StageView};
use mini_raft_presenter::text::YOU;

use crate::state::use_shared;
use crate::ui::For;

/// All clients, with a line from each to the node whose answer it awaits.
#[component]
pub(super) fn Clients(stage: Signal<StageView>) -> impl IntoView {
    let shared = use_shared();
    view! {
        <g class="clients" class:highlighted=move || shared.highlights(Part::Clients)>
            <For each=move || 0..stage.read().clients.len() key=|position| *position let:position>
                <Client stage position/>
            </For>
        </g>
    }
}

#[component]
fn Client(stage: Signal<StageView>, position: usize) -> impl IntoView {
    let number = position as u32;
    let name = move || stage.read().clients.get(position).map(|client| client.name.clone());
    let waits_for =
        Memo::new(move |_| stage.read().clients.get(position).and_then(|client| client.waits_for));
    let geometry = Memo::new(move |_| stage.read().geometry);
    let way = move || {
        let (node, geometry) = (waits_for.get()?, geometry.get());
        Some(line(geometry.client(number), geometry.lane(RouteEnd::Client(number), RouteEnd::Node(node)).to))
    };
    let half_width = move || geometry.read().client_half_width();
    // The client of the request form is the user, and is called "you".
    let is_you = move || name().as_deref() == Some(YOU);
    let word = move || if geometry.read().is_narrow() || is_you() { "" } else { "client " };
    view! {
        <g>
            <Show when=move || waits_for.read().is_some()>
                <path class="client-line" d=way></path>
            </Show>
            <g
                class="client"
                data-client=name
                data-waits=move || waits_for.read().is_some().to_string()
                transform=move || translate(geometry.read().client(number))
            >
                {leptos::svg::title().child(glossary::definition("client").map(|client| client.meaning))}
                <rect
                    x=move || -half_width()
                    y="-15"
                    width=move || 2.0 * half_width()
                    height="30"
                    rx="15"
                ></rect>
                <text translate="no" y="4">{word} {name}</text>
            </g>
        </g>
    }
}
