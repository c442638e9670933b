//! The form for client requests.

use std::sync::Arc;

use leptos::html;
use leptos::prelude::*;
use mini_raft_course::experiments::CITIES;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::panels::experiment::view::next_city;
use mini_raft_presenter::panels::state_machines::form::Operation;
use mini_raft_presenter::panels::state_machines::view::MachinesView;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;
use web_sys::SubmitEvent;

use crate::state::{Refresh, RequestFields, effect, use_dispatcher, use_preferences, use_run, use_shared};
use crate::ui::{For, node_name};

/// The form: the operation, its arguments, and the node to ask.
#[component]
pub(super) fn Form(#[prop(into)] view: Signal<MachinesView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let RequestFields { operation, key, value, expected, to, once } = use_preferences().request;
    let shared = use_shared();
    let has_options = move || shared.has(Feature::Ask);
    let nodes = Memo::new(move |_| view.read().nodes.iter().map(|column| column.node).collect::<Vec<_>>());
    effect(move || {
        // Another run may not have the selected node.
        if to.get().is_some_and(|node| !nodes.read().contains(&node)) {
            to.set(None);
        }
    });
    // In a lesson, the form begins with the key and the value that the lesson stores next.
    let next_write = use_run().view(Refresh::Event, |session| session.course.next_write());
    effect(move || {
        if let Some([next_key, next_value]) = next_write.get() {
            operation.set(Operation::Set);
            key.set(next_key);
            value.set(next_value);
        }
    });
    // A hidden form keeps Set, so that the list is never empty.
    let is_offered =
        move |choice: &Operation| *choice == Operation::Set || shared.shows(Part::of_action(choice.action()));
    let offered = move || Operation::ALL.into_iter().filter(is_offered).collect::<Vec<_>>();
    effect(move || {
        // An earlier lesson may not offer the selected operation.
        if !is_offered(&operation.get()) {
            operation.set(Operation::Set);
        }
    });
    let city = use_run()
        .view(Refresh::Event, |session| session.shows_play_scenario().then(|| next_city(session.world())));
    let is_typed = StoredValue::new(false);
    effect(move || {
        // Play suggests the next city, but never overwrites what the user has typed.
        let is_suggestion = !is_typed.get_value() && CITIES.contains(&value.read_untracked().as_str());
        if let Some(city) = city.get()
            && is_suggestion
            && shared.has(Feature::SuggestedValues)
        {
            value.set(city.to_owned());
        }
    });
    // Nobody can see a space at the end of a key. A real cluster may have such keys, so there they stay as typed.
    let is_simulated = use_run().view(Refresh::Event, |session| !session.run().is_recording());
    let key_field = NodeRef::<html::Input>::new();
    effect(move || {
        let is_missing = key.with(|key| if is_simulated.get() { key.trim() } else { key }.is_empty());
        if let Some(field) = key_field.get() {
            field.set_custom_validity(if is_missing { t!("Type a key, such as “city”.") } else { "" });
        }
    });
    let send = move |event: SubmitEvent| {
        event.prevent_default();
        if is_simulated.get_untracked() {
            key.update(|key| *key = key.trim().to_owned());
        }
        let [key, value, expected] =
            [key, value, expected].map(|field| Arc::<str>::from(field.get_untracked()));
        dispatcher.send(ClusterMsg::Request {
            op: operation.get_untracked().with(key, value, expected),
            to: if has_options() { to.get_untracked() } else { None },
            once: once.get_untracked() && shared.has(Feature::Once),
        });
    };
    let takes_value = move || operation.get().takes_value();
    let takes_expected = move || operation.get() == Operation::Cas;
    let choose_operation =
        move |event| operation.set(Operation::named(&event_target_value(&event)).unwrap_or_default());
    let choose_node = move |event| to.set(event_target_value(&event).parse().ok());
    view! {
        <form class="request" aria-label=t!("Send a request") on:submit=send>
            <label class="field request-operation" class:highlighted=move || shared.highlights(Part::Reads)>
                <select aria-label=t!("Operation") data-operation=move || operation.get().name() on:change=choose_operation>
                    <For each=offered key=|choice| *choice let:choice>
                        <option value=choice.name() prop:selected=move || operation.get() == choice>{choice.label()}</option>
                    </For>
                </select>
            </label>
            <label class="field request-key">
                <span>{t!("Key")}</span>
                <input
                    type="text"
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck="false"
                    maxlength="64"
                    node_ref=key_field
                    required
                    bind:value=key
                />
            </label>
            <label class="field request-expected" hidden=move || !takes_expected()>
                <span>{t!("Expected")}</span>
                <input
                    type="text"
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck="false"
                    maxlength="256"
                    placeholder=t!("no such key")
                    bind:value=expected
                />
            </label>
            <label class="field request-value" hidden=move || !takes_value()>
                <span>{t!("Value")}</span>
                <input
                    type="text"
                    autocomplete="off"
                    autocapitalize="off"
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
                <label class="field request-to">
                    <span>{t!("field for a server" => "Ask")}</span>
                    <select aria-label=t!("field for a server" => "Ask") on:change=choose_node>
                        <option value="leader" prop:selected=move || to.get().is_none()>{t!("the leader")}</option>
                        <For each=move || nodes.get() key=|node| *node let:node>
                            <option translate="no" value=node prop:selected=move || to.get() == Some(node)>
                                {node_name(node)}
                            </option>
                        </For>
                    </select>
                </label>
                <label
                    class="tick request-once"
                    title=t!("No other node is asked if this one refuses, or does not answer")
                    hidden=move || !shared.has(Feature::Once)
                >
                    <input
                        type="checkbox"
                        autocomplete="off"
                        bind:checked=once
                    />
                    <span>{t!("once")}</span>
                </label>
            </div>
            <button type="submit">{t!("Send")}</button>
        </form>
    }
}
