//! The events panel: the story of the run, Figure 2 or a list of its latest events, and at the foot the steps.

mod figure2;
mod steps;
mod story;
#[cfg(test)]
mod tests;

use std::mem::discriminant;

use leptos::prelude::*;
use mini_raft_presenter::graphics::term_colour::hue;
use mini_raft_presenter::msg::{EventFilter, EventsAbout, Selection, SelectionMsg, ViewMsg};
use mini_raft_presenter::panels::events::view::{EventLine, latest};
use mini_raft_presenter::shared::Micros;
use mini_raft_presenter::text::moment;

use self::figure2::Figure;
use self::steps::Steps;
pub use self::story::Story;
use crate::state::{Refresh, use_dispatcher, use_inspect, use_run, use_shared};
use crate::ui::{For, Show, explained, node_name, sentence};

#[component]
pub fn Events() -> impl IntoView {
    let run = use_run();
    let filter = run.view(Refresh::Event, |session| session.view_options.event_filter);
    let is_story = Memo::new(move |_| filter.read().about == EventsAbout::Story);
    let is_list = Memo::new(move |_| filter.read().about.is_list());
    view! {
        <div class="events">
            <Show when=move || is_story.get()><Story/></Show>
            <Show when=move || !is_story.get() && !is_list.get()><Figure/></Show>
            <Show when=move || is_list.get()><Latest lines=run.view(Refresh::Text, latest)/></Show>
            <div class="events-foot">
                <Filter filter/>
                <Steps/>
            </div>
        </div>
    }
}

/// The choice between the story, Figure 2 and the lists of events, by subject and by node.
#[component]
fn Filter(filter: Memo<EventFilter>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let stage = use_shared().stage;
    let choose =
        move |about| dispatcher.send(ViewMsg::FilterEvents(EventFilter { about, ..filter.get_untracked() }));
    let button = move |about: EventsAbout, name: &'static str| {
        let is_pressed = move || (discriminant(&filter.read().about) == discriminant(&about)).to_string();
        view! { <button type="button" aria-pressed=is_pressed on:click=move |_| choose(about)>{name}</button> }
    };
    let choose_about = move |event| {
        let slug = event_target_value(&event);
        let about =
            ABOUT.iter().find(|(_, other, _)| *other == slug).map_or(EventsAbout::All, |(about, ..)| *about);
        choose(about);
    };
    let choose_node = move |event| {
        let node = event_target_value(&event).parse().ok();
        dispatcher.send(ViewMsg::FilterEvents(EventFilter { node, ..filter.get_untracked() }));
    };
    let about = ABOUT.map(|(about, slug, name)| {
        view! { <option value=slug prop:selected=move || filter.read().about == about>{name}</option> }
    });
    view! {
        <div class="events-filter">
            <div class="tabs">{button(EventsAbout::Story, "Story")}{button(EventsAbout::Figure2(None), "Figure 2")}</div>
            <select aria-label="About" on:change=choose_about>
                <option value="" disabled hidden prop:selected=move || !filter.read().about.is_list()>"Lists …"</option>
                {about}
            </select>
            <select aria-label="Node" hidden=move || !filter.read().about.is_list() on:change=choose_node>
                <option value="all" prop:selected=move || filter.read().node.is_none()>"All nodes"</option>
                <For each=move || 0..stage.read().nodes.len() as u32 key=|node| *node let:node>
                    <option translate="no" value=node prop:selected=move || filter.read().node == Some(node)>
                        {node_name(node)}
                    </option>
                </For>
            </select>
        </div>
    }
}

/// The latest events, the newest first.
#[component]
fn Latest(#[prop(into)] lines: Signal<Vec<EventLine>>) -> impl IntoView {
    // The number is not enough as a key: another run has other events with the same numbers.
    let key = |line: &EventLine| (line.event, line.at_us, line.text.clone());
    view! {
        <div class="events-lines">
            <p class="note" hidden=move || !lines.read().is_empty()>"Nothing of this kind has happened lately."</p>
            <Show when=move || !lines.read().is_empty()><p class="note">{explained("t2 means term 2.")}</p></Show>
            <ol class="items events-list" reversed="">
                <For each=move || lines.get() key let:line><Line line/></For>
            </ol>
        </div>
    }
}

/// One event in the list. A click goes to its moment, and opens it in the inspector.
#[component]
fn Line(line: EventLine) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let inspect = use_inspect();
    let causes = use_shared().causes;
    let EventLine { event, at_us, term, tone, text } = line;
    let open = move |_| {
        dispatcher.send(SelectionMsg::JumpToEvent { at_us, event });
        inspect(Selection::Event(event));
    };
    view! {
        <li data-tone=tone.name() data-event=event data-cause=move || causes.read().mark(event)>
            <button aria-current=move || (causes.read().event == Some(event)).then_some("true") on:click=open>
                <time>{moment(Micros(at_us))}</time>
                <span class="events-term" data-hue=term.and_then(hue)>{term.map(|term| format!("t{term}"))}</span>
                <span>{sentence(text)}</span>
            </button>
        </li>
    }
}

/// The subjects of the lists, each with its value in the form and its name.
const ABOUT: [(EventsAbout, &str, &str); 4] = [
    (EventsAbout::Elections, "elections", "Elections"),
    (EventsAbout::Logs, "logs", "Logs"),
    (EventsAbout::Messages, "messages", "Messages"),
    (EventsAbout::All, "all", "All events"),
];
