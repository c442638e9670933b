//! The form for client requests.

use std::sync::Arc;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::model::{PageView, RunSource};
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::panels::experiment::view::{city_after, offers_both_sides};
use mini_raft_presenter::panels::state_machines::view::MachinesView;
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::shared::Op;
use web_sys::SubmitEvent;

use crate::state::{Refresh, RequestFields, effect, use_dispatcher, use_preferences, use_run, use_shared};
use crate::ui::{For, node_name};

/// The operations, each with its act and its label.
const OPERATIONS: [(&str, &str); 5] =
    [("set", "Set"), ("get", "Get"), ("delete", "Delete"), ("cas", "Compare-and-set"), ("append", "Append")];

/// The form: the operation, its arguments, and the node to ask.
#[component]
pub(super) fn Form(#[prop(into)] view: Signal<MachinesView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let RequestFields { operation, key, value, expected, to, once } = use_preferences().request;
    let shared = use_shared();
    let has_options = move || shared.shows(Part::RequestOptions);
    let nodes = Memo::new(move |_| view.read().nodes.iter().map(|column| column.node).collect::<Vec<_>>());
    effect(move || {
        // Another run may not have the selected node.
        let node = to.read().parse::<u32>();
        if node.is_ok_and(|node| !nodes.read().contains(&node)) {
            to.set("leader".to_owned());
        }
    });
    let next_write = use_run().view(Refresh::Event, |session| session.course.next_write());
    effect(move || {
        if let Some([next_key, next_value]) = next_write.get() {
            operation.set("set".to_owned());
            key.set(next_key);
            value.set(next_value);
        }
    });
    // A hidden form keeps Set, so that the list is never empty.
    let is_offered = move |act: &str| act == "set" || shared.shows(Part::of_act(act));
    let offered = move || OPERATIONS.into_iter().filter(|(act, _)| is_offered(act)).collect::<Vec<_>>();
    effect(move || {
        // An earlier lesson may not offer the selected operation.
        if !is_offered(&operation.get()) {
            operation.set("set".to_owned());
        }
    });
    let page_view = use_preferences().view;
    let is_example = use_run().view(Refresh::Event, PageSession::shows_example);
    let is_experiment = move || page_view.get() == PageView::Play && is_example.get();
    let has_sides = use_run().view(Refresh::Event, offers_both_sides);
    // In a frame, the event of the form does not say which button was pressed.
    let is_for_both = StoredValue::new(false);
    let is_typed = StoredValue::new(false);
    let offer_next_city = move |sent: &str| {
        if let Some(city) = city_after(sent).filter(|_| !is_typed.get_value() && untrack(is_experiment)) {
            value.set(city.to_owned());
        }
    };
    let send = move |event: SubmitEvent| {
        event.prevent_default();
        let [key, value, expected] =
            [key, value, expected].map(|field| Arc::<str>::from(field.get_untracked()));
        if operation.read_untracked().as_str() == "set" {
            offer_next_city(&value);
        }
        let op = match operation.read_untracked().as_str() {
            "get" => Op::Get { key },
            "delete" => Op::Delete { key },
            "append" => Op::Append { key, value },
            // Without an expected value, the key must not exist.
            "cas" => Op::Cas { key, value, expected: (!expected.is_empty()).then_some(expected) },
            _ => Op::Set { key, value },
        };
        if is_for_both.get_value() {
            is_for_both.set_value(false);
            return dispatcher.send(ClusterMsg::WriteToBothSides(op));
        }
        dispatcher.send(ClusterMsg::Request {
            op,
            to: to.read_untracked().parse().ok().filter(|_| has_options()),
            once: once.get_untracked() && has_options(),
        });
    };
    let takes_value = move || matches!(operation.read().as_str(), "set" | "append" | "cas");
    let takes_expected = move || operation.read().as_str() == "cas";
    view! {
        <form class="request" aria-label="Send a request" on:submit=send>
            <label class="request-operation" class:highlighted=move || shared.highlights(Part::Reads)>
                <span>"Operation"</span>
                <select aria-label="Operation" bind:value=operation>
                    <For each=offered key=|(act, _)| *act let((act, label))>
                        <option value=act selected=operation.get_untracked() == act>{label}</option>
                    </For>
                </select>
            </label>
            <label class="request-key">
                <span>"Key"</span>
                <input type="text" autocomplete="off" spellcheck="false" maxlength="64" required bind:value=key/>
            </label>
            <label class="request-expected" hidden=move || !takes_expected()>
                <span>"Expected"</span>
                <input
                    type="text"
                    autocomplete="off"
                    spellcheck="false"
                    maxlength="256"
                    placeholder="no such key"
                    bind:value=expected
                />
            </label>
            <label class="request-value" hidden=move || !takes_value()>
                <span>"Value"</span>
                <input
                    type="text"
                    autocomplete="off"
                    spellcheck="false"
                    maxlength="256"
                    bind:value=value
                    on:input=move |_| is_typed.set_value(true)
                />
            </label>
            <div
                class="request-whom"
                class:highlighted=move || shared.highlights(Part::RequestOptions)
                hidden=move || !has_options()
            >
                <label class="request-to">
                    <span>"Ask"</span>
                    <select aria-label="Ask" bind:value=to>
                        <option value="leader">"the leader"</option>
                        <For each=move || nodes.get() key=|node| *node let:node>
                            <option translate="no" value=node selected=to.get_untracked() == node.to_string()>
                                {node_name(node)}
                            </option>
                        </For>
                    </select>
                </label>
                <label
                    class="request-once"
                    title="No other node is asked if this one refuses, or does not answer"
                    hidden=move || shared.stage.read().source != RunSource::Simulation
                >
                    <input
                        type="checkbox"
                        autocomplete="off"
                        bind:checked=once
                    />
                    <span>"once"</span>
                </label>
            </div>
            <button type="submit" on:click=move |_| is_for_both.set_value(false)>"Send"</button>
            <Show when=move || is_experiment() && has_sides.get() && operation.read().as_str() != "get">
                <button class="both-sides" type="submit" on:click=move |_| is_for_both.set_value(true)>
                    "Write to both sides"
                </button>
            </Show>
        </form>
    }
}
