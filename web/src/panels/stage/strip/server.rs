//! The strip of a server: the few actions that apply now, and *More*.

use leptos::prelude::*;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_presenter::cluster_view::menu::{MenuItem, MenuView};
use mini_raft_presenter::msg::SelectionMsg;
use mini_raft_presenter::panels::stage::strip::{server_variables, shown_actions};
use mini_raft_presenter::text::clauses;
use mini_raft_presenter::{t, tr};
use web_sys::MouseEvent;

use super::super::nodes::{node_without_indexes, state_word, term_words};
use super::{Action, Frame, item_with_key};
use crate::browser;
use crate::state::{Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::{For, explained, node_name};

#[component]
pub(super) fn ServerStrip(node: u32, menu: Signal<MenuView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let frame = Frame::new(format!("[data-node=\"node-{node}\"]"));
    let shows_all = RwSignal::new(false);
    let shown = Memo::new(move |before: Option<&Vec<MenuItem>>| {
        let shows_all = shows_all.get();
        let of_lesson = shared.highlight.with(|highlight| highlight.parts.union(highlight.needed));
        let needed = of_lesson.union(shared.faq_actions.get());
        let before = before.map(Vec::as_slice).unwrap_or_default();
        shown_actions(before, &menu.read().items, &|item| shows_all || is_common(item, needed))
    });
    let has_more = move || menu.read().items.iter().any(|item| item.applies && !shown.read().contains(item));
    let show_all = move |_| {
        // This button disappears, so the focus goes on to the actions.
        frame.move_focus(0);
        shows_all.set(true);
        request_animation_frame(|| browser::reveal_first(".strip"));
    };
    let choose = Callback::new(move |(item, _): (MenuItem, MouseEvent)| {
        dispatcher.send(item.msg);
        dispatcher.send(SelectionMsg::LeaveStrip);
        frame.return_focus();
    });
    let view = node_without_indexes(shared.stage.into(), node);
    let state = Memo::new(move |_| {
        let view = view.read();
        let parts = shared.parts.get();
        let words = state_word(&view, parts).map(str::to_owned).into_iter().chain(term_words(&view, parts));
        clauses(words)
    });
    let variables = use_run().view(Refresh::Text, move |session| server_variables(session, node));
    view! {
        <div
            class="box raised strip node-menu"
            role="group"
            aria-label=move || tr!("What to do to {server}", server = menu.read().title)
            data-hue=move || view.read().hue()
            on:keydown=move |event| frame.on_key(&event)
        >
            <header>
                <h2><b translate="no">{node_name(node)}</b> " " <span>{move || explained(state.get())}</span></h2>
                <p>{move || explained(variables.get())}</p>
            </header>
            <div class="actions" node_ref=frame.actions>
                <For each=move || shown.get() key=|item| item.key let:item>
                    <Action item=Signal::derive(move || item_with_key(&shown.read(), item.key)) on_press=choose/>
                </For>
            </div>
            <button class="quiet more" type="button" hidden=move || !has_more() on:click=show_all>{t!("More")}</button>
            {frame.close_button()}
        </div>
    }
}

/// Whether the strip offers this action before *More*. A rare one is there only while a lesson or an answer needs it.
fn is_common(item: &MenuItem, needed: Parts) -> bool {
    !matches!(item.part(), Part::Hardware | Part::Members) || needed.has(item.part())
}
