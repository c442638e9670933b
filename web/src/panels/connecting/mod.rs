//! The start page while the page connects to the node of a real cluster. It replaces the other panels, so that nobody
//! uses them by mistake.

use leptos::prelude::*;
use mini_raft_presenter::msg::LibraryMsg;
use mini_raft_presenter::text::live::{NO_ANSWER, why_refused};
use mini_raft_presenter::{t, tr};

use crate::state::{Refresh, use_dispatcher, use_run};
use crate::ui::{Show, sentence};

/// Shows which node the page connects to. If that fails, a button opens a simulation instead.
#[component]
pub fn Connecting() -> impl IntoView {
    let run = use_run();
    let dispatcher = use_dispatcher();
    let node = run.view(Refresh::Event, |session| {
        session.live.awaited_node(session.run()).unwrap_or_default().to_owned()
    });
    let outage = run.view(Refresh::Event, |session| session.live.outage());
    let why = move || outage.get().and_then(why_refused).unwrap_or(NO_ANSWER.get());
    view! {
        <main class="start" data-source="connecting" aria-live="polite">
            <strong>{move || sentence(tr!("Connecting to {server} …", server = node.read()))}</strong>
            <Show when=move || outage.get().is_some()>
                <p>{why}</p>
                <p>
                    <button type="button" on:click=move |_| dispatcher.send(LibraryMsg::Load(0))>
                        {t!("Show a simulation instead")}
                    </button>
                </p>
            </Show>
        </main>
    }
}
