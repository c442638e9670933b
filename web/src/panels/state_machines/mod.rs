//! The state machines of all nodes side by side, and the form for client requests.

mod below_logs;
mod form;
mod row;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use leptos::prelude::*;
use mini_raft_presenter::panels::state_machines::view::{MachinesView, state_view};

pub use self::below_logs::{MoreKeys, RequestForm, ServerData};
use crate::state::{Refresh, use_run};
use crate::ui::{For, Term, named, node_name, sentence};

#[component]
pub fn StateMachines() -> impl IntoView {
    view! {
        <h2><Term id="state-machine">"State machines"</Term></h2>
        <Values view=use_run().view(Refresh::Text, state_view).into()/>
    }
}

/// The table of keys and values on each node.
#[component]
fn Values(view: Signal<MachinesView>) -> impl IntoView {
    let nodes = move || view.read().nodes.iter().map(|column| column.node).collect::<Vec<_>>();
    let keys = move || view.read().keys.iter().map(|row| row.key.clone()).collect::<Vec<_>>();
    view! {
        <div
            class="state-scroll"
            tabindex="0"
            data-scrolls=""
            role="group"
            aria-label="Keys and values of each node"
        >
            <table class="state-table">
                <thead>
                    <tr>
                        <th scope="col">"key"<small><Term id="apply">"applied"</Term></small></th>
                        <For each=nodes key=|node| *node let:node><Head view node/></For>
                    </tr>
                </thead>
                <tbody>
                    <For each=keys key=Clone::clone let:key><Row view key/></For>
                </tbody>
            </table>
            <p class="note state-empty" hidden=move || !view.read().keys.is_empty()>
                "No keys yet: send a request, and see it applied on every node."
            </p>
            <p class="note state-empty" hidden=move || view.read().more_keys == 0>
                {move || format!("… and at least {} more keys", view.read().more_keys)}
            </p>
        </div>
    }
}

/// The header of a node's column, with the index up to which the node has applied its log.
#[component]
fn Head(view: Signal<MachinesView>, node: u32) -> impl IntoView {
    let column = Memo::new(move |_| {
        view.read().nodes.iter().find(|column| column.node == node).copied().unwrap_or_default()
    });
    view! {
        <th
            scope="col"
            title=move || named(&column.get().about())
            data-behind=move || column.get().behind.to_string()
            data-down=move || (!column.get().up).to_string()
        >
            <abbr title=node_name(node)>{move || node_name(node)().replace("node-", "")}</abbr>
            <small>{move || column.get().applied_words()}</small>
        </th>
    }
}

/// A key, and its value on each node.
#[component]
fn Row(view: Signal<MachinesView>, key: Arc<str>) -> impl IntoView {
    let name = Signal::stored(key.clone());
    view! {
        <tr translate="no">
            <th scope="row" title=key.clone()>{key.clone()}</th>
            <For each=move || 0..view.read().nodes.len() key=|position| *position let:position>
                <Value view key=name position/>
            </For>
        </tr>
    }
}

/// The value of a key on the node in this column. A dash means that the node lacks the key, and "?" that this is
/// unknown. For a node that is down, the cell is empty.
#[component]
fn Value(
    view: Signal<MachinesView>,
    key: Signal<Arc<str>>,
    position: usize,
    /// Whether only screen readers and scripts get it.
    #[prop(optional)]
    is_unseen: Option<Memo<bool>>,
) -> impl IntoView {
    let value = Memo::new(move |_| {
        let wanted_key = key.get();
        let view = view.read();
        let row = view.keys.iter().find(|row| row.key == wanted_key);
        row.and_then(|row| row.values.get(position)).cloned().unwrap_or_default()
    });
    let column = Memo::new(move |_| {
        view.read()
            .nodes
            .get(position)
            .map(|column| (column.node, column.up, column.missing_sign()))
            .unwrap_or_default()
    });
    let node = move || column.get().0;
    let is_up = move || column.get().1;
    let text = move || value.read().value.clone();
    view! {
        <td
            translate="no"
            class:for-screen-readers=move || is_unseen.is_some_and(|is_unseen| is_unseen.get())
            data-differs=move || value.read().differs.to_string()
            data-kv=move || text().map(|_| format!("node-{}:{}", node(), key.get()))
            data-down=move || text().is_none().then(|| (!is_up()).to_string())
            title=text
        >
            <span>{move || text().unwrap_or_else(|| column.get().2.into())}</span>
        </td>
    }
}

/// The list of the user's requests and their results.
#[component]
fn Requests(view: Signal<MachinesView>) -> impl IntoView {
    // The key contains the text of the request, because requests of another run have the same numbers.
    let requests = move || {
        let view = view.read();
        view.requests.iter().map(|one| (one.request, one.asked.clone())).collect::<Vec<_>>()
    };
    let line = move |(number, asked): (u64, String)| {
        let request = Memo::new(move |_| {
            view.read().requests.iter().find(|one| one.request == number).cloned().unwrap_or_default()
        });
        view! {
            <li class="state-request" data-state=move || request.read().state.name()>
                <b translate="no" title=asked.clone()>{asked.clone()}</b>
                <span>{move || sentence(&request.read().outcome)}</span>
            </li>
        }
    };
    view! {
        <ul class="state-requests" lang="en" aria-label="Your requests">
            <For each=requests key=Clone::clone children=line/>
        </ul>
        // Screen readers announce answers, but not the waiting time, which changes all the time.
        <p class="for-screen-readers" lang="en" aria-live="polite">{move || view.read().last_answer()}</p>
    }
}
