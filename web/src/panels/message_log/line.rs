//! One line of the message log: what it says, its original JSON, and links to the other lines of its message.

use leptos::prelude::*;
use mini_raft_presenter::msg::MessageLogMsg;
use mini_raft_presenter::panels::message_log::view::line_view;

use crate::browser;
use crate::state::{Refresh, use_dispatcher, use_run};
use crate::ui::{InEnglish, sentence};

#[component]
pub fn Line() -> impl IntoView {
    view! { <InEnglish><ShownLine/></InEnglish> }
}

/// The line of the log that the page is at. The links lead to other lines about the same message.
#[component]
fn ShownLine() -> impl IntoView {
    let view = use_run().view(Refresh::Text, line_view);
    let dispatcher = use_dispatcher();
    let link = move |(label, line): (&'static str, u64)| {
        let go = move |_| {
            dispatcher.send(MessageLogMsg::GoToLine(line));
            // The other line has other links.
            browser::focus(".log-line pre");
        };
        view! { <button class="link" type="button" on:click=go>{format!("{label}: {line}")}</button> }
    };
    view! {
        <section class="log-line" lang="en" aria-label="Line of the log" data-line=move || view.read().number>
            <header>
                <h2>"Line " {move || view.read().number}</h2>
                <span class="note">{move || view.read().at.clone()}</span>
                {move || view.read().related.iter().copied().map(link).collect_view()}
            </header>
            <p>{move || sentence(&view.read().sentence)}</p>
            {move || view.read().json_note.clone().map(|note| view! { <p class="note">{note}</p> })}
            <pre translate="no" tabindex="0" role="group" aria-label="Original JSON" data-scrolls="">
                {move || view.read().json.clone()}
            </pre>
        </section>
    }
}
