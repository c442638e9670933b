//! The dialog with the library, grouped by questions, with the buttons that open files, and with the editable script of
//! the run. The menu of scenarios has the same groups.

mod menu;
#[cfg(test)]
mod tests;

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::msg::{LibraryMsg, Msg, ShareMsg};
use mini_raft_presenter::panels::scenarios::thumbnail::Thumbnail;
use mini_raft_presenter::panels::scenarios::view::{ScenarioCardView, ScenarioGroupView, groups};
use mini_raft_presenter::session::EXAMPLE_LOG;
use mini_raft_presenter::text;
use web_sys::KeyboardEvent;

pub use self::menu::ScenarioMenu;
use crate::browser;
use crate::state::{Dialog, Refresh, use_dialogs, use_dispatcher, use_run};
use crate::ui::{InEnglish, Modal, OnceCaughtUp, TypeLogsButton, explained, sentence};

/// The dialog. It closes when a run begins.
#[component]
pub fn Scenarios() -> impl IntoView {
    let dialogs = use_dialogs();
    let run_number = use_run().view(Refresh::Event, |session| session.player.run_count);
    Effect::new(move |before: Option<u64>| {
        let now = run_number.get();
        if before.is_some_and(|before| before != now) && dialogs.current() == Some(Dialog::Scenarios) {
            dialogs.close();
            // If the focus returned to the button, the space bar would open the dialog again.
            browser::focus_once_drawn(".stage-svg");
        }
        now
    });
    view! {
        <InEnglish>
            <Modal name="scenarios" title="Scenarios" dialog=Dialog::Scenarios><Contents/></Modal>
        </InEnglish>
    }
}

#[component]
fn Contents() -> impl IntoView {
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="">
            <Library/>
            <div class="rows">
                <OwnRaft/>
                <WatchLive/>
                <OnceCaughtUp><Script/></OnceCaughtUp>
            </div>
        </div>
        <footer class="buttons" role="none">
            <label class="button">
                "Open a file …"
                // iOS would grey out a file whose ending it does not know, so there is no `accept`.
                <input class="for-screen-readers" type="file" data-opens=""/>
            </label>
            <span class="note">"or drop one anywhere on the page"</span>
            <TypeLogsButton attr:title="Begin with the logs of a question, such as S1: 3 3 4."/>
        </footer>
    }
}

/// The example of a message log.
#[component]
fn OwnRaft() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let open = move |_| dispatcher.send(Msg::OpenLink(format!("#messages={EXAMPLE_LOG}")));
    view! {
        <p class="setting">
            <span>
                "Are you writing a Raft? "
                <small><span translate="no">"mini-raft audit"</span> " records its messages, and this page shows which rule they break."</small>
            </span>
            <button type="button" on:click=open>{text::message_log::EXAMPLE}</button>
        </p>
    }
}

/// A field for the address of a real node, and a link to the page that this node serves.
#[component]
fn WatchLive() -> impl IntoView {
    let address = RwSignal::new("127.0.0.1:8000".to_owned());
    let link = NodeRef::<html::A>::new();
    let go = move |event: KeyboardEvent| {
        if let Some(link) = link.get_untracked()
            && event.key() == "Enter"
        {
            link.click();
        }
    };
    view! {
        <div class="setting">
            <label for="node-address">
                "Address of a node "
                <small>"Each node serves this page, and accepts only its own copy. So the node's copy opens."</small>
            </label>
            <p class="watch-live">
                <input
                    id="node-address"
                    type="text"
                    inputmode="url"
                    autocapitalize="off"
                    spellcheck="false"
                    bind:value=address
                    on:keydown=go
                />
                <a class="button" node_ref=link href=move || link_to(&address.read())>"Watch a real cluster"</a>
            </p>
        </div>
    }
}

/// Returns the link to a node. `None` if this cannot be a host, perhaps with a port and a scheme.
fn link_to(typed: &str) -> Option<String> {
    let (scheme, host) = typed.trim().split_once("://").unwrap_or(("http", typed.trim()));
    let is_address =
        matches!(scheme, "http" | "https") && !host.is_empty() && host.chars().all(is_address_character);
    is_address.then(|| format!("{scheme}://{host}"))
}

fn is_address_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || ".:-_[]/".contains(character)
}

#[component]
fn Library() -> impl IntoView {
    let groups = use_run().view_of(|session| session.run().id(), groups);
    view! {
        <ul class="library" aria-label="Library">
            {move || groups.get().into_iter().map(|group| view! { <Group group/> }).collect_view()}
        </ul>
    }
}

#[component]
fn Group(group: ScenarioGroupView) -> impl IntoView {
    let ScenarioGroupView { question, level, cards } = group;
    view! {
        <li>
            <h3>{explained(question)} " " {(!level.is_empty()).then(|| view! { <small class="note">{level}</small> })}</h3>
            <ul class="items cards" aria-label=question>{cards.into_iter().map(|card| view! { <Card card/> }).collect_view()}</ul>
        </li>
    }
}

/// A scenario of the library, with a small picture of its cluster. A click starts it.
#[component]
fn Card(card: ScenarioCardView) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let position = card.position;
    let Thumbnail { links, nodes, marked, down } = card.thumbnail;
    view! {
        <li>
            <button
                class="box"
                type="button"
                aria-current=card.is_chosen.then_some("true")
                on:click=move |_| dispatcher.send(LibraryMsg::Load(position))
            >
                // Its nodes on their ring.
                <svg class="glyph" viewBox="0 0 200 200" width="48" height="48" aria-hidden="true">
                    <path class="links" d=links></path>
                    <path class="nodes" d=nodes></path>
                    <path class="marked" d=marked></path>
                    <path class="down" d=down></path>
                </svg>
                <span>
                    <b>{card.name}</b>
                    <span class="note">{card.line}</span>
                </span>
            </button>
        </li>
    }
}

/// The run as a scenario file, which the user can edit. If the page refuses the text, it stays in the field.
#[component]
fn Script() -> impl IntoView {
    let run = use_run();
    let dispatcher = use_dispatcher();
    // The session writes the script only after this request.
    dispatcher.send(ShareMsg::Refresh);
    let script = run.view(Refresh::Event, |session| session.share.script.clone());
    let field_errors = run.view(Refresh::Event, |session| session.share.field_errors.clone());
    let field = NodeRef::<html::Textarea>::new();
    let play = move |_| {
        if let Some(field) = field.get_untracked() {
            dispatcher.send(ShareMsg::RunScript(field.value()));
            // The user may have to correct a mistake, so the focus returns to the text.
            browser::focus("#script");
        }
    };
    view! {
        <section class="script">
            <h3><label for="script">"Script of this run"</label></h3>
            <p class="note">
                "All settings of the run, and all steps. Change the script, and run it from the start."
            </p>
            <textarea
                class="code"
                id="script"
                translate="no"
                rows="16"
                spellcheck="false"
                autocapitalize="off"
                aria-describedby="script-faults"
                aria-invalid=move || (!field_errors.read().is_empty()).then_some("true")
                node_ref=field
                prop:value=move || script.get()
            ></textarea>
            <div id="script-faults" role="alert">
                <ul class="code error faults">
                    {move || field_errors.get().into_iter().map(|field_error| view! { <li>{sentence(field_error)}</li> }).collect_view()}
                </ul>
            </div>
            <p class="buttons">
                <button class="primary" type="button" on:click=play>"Run this script"</button>
            </p>
            <p class="note">
                "nodes 1 to 9 · " <span translate="no">"heartbeat_ms"</span>
                " below the election timeout, both from 1 · loss and duplicate 0 to 1 · at most 2,000 \
                 steps, 200 of them a client's operation · an hour of simulated time · keys of 64 bytes, values of 256. The same \
                 text is a file for the command line: "
                <span translate="no">"mini-raft sim FILE"</span> "."
            </p>
        </section>
    }
}
