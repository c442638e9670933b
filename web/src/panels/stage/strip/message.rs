//! The strip of a message in flight. The inspector shows the message's fields.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::cluster_view::menu::MenuItem;
use mini_raft_presenter::msg::{Direction, Msg, Selection, SelectionMsg, ViewMsg};
use mini_raft_presenter::panels::stage::strip::MessageView;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;
use web_sys::{Event, HtmlInputElement, KeyboardEvent, MouseEvent};

use super::{Action, Frame, item_with_key};
use crate::state::{use_dispatcher, use_inspect, use_shared};
use crate::ui::{For, explained};

/// The longest delay that the user can add to a message.
const DELAY_MS_MAX: u32 = 60_000;
/// The key of the action *Delay*.
const DELAY_KEY: char = 'L';

#[component]
pub(super) fn MessageStrip(message: Signal<MessageView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let inspect = use_inspect();
    let shared = use_shared();
    let frame = Frame::new(".stage-svg".to_owned());
    let title = Memo::new(move |_| {
        if shared.has(Feature::MessageNames) { message.read().title.clone() } else { String::new() }
    });
    let choose = Callback::new(move |(item, click): (MenuItem, MouseEvent)| {
        // `detail` counts the clicks of a pointer, so it is 0 for a key.
        let by_keyboard = click.detail() == 0;
        if by_keyboard {
            // The keyboard stays with this message, or moves to the next one.
            dispatcher.send(Msg::MenuKey { key: item.key, focused: None });
        } else {
            dispatcher.send(item.msg);
            dispatcher.send(SelectionMsg::LeaveStrip);
            frame.return_focus();
        }
    });
    let action = move |MenuItem { key, .. }| {
        let item = Signal::derive(move || item_with_key(&message.read().items, key));
        let button = view! { <Action item on_press=choose/> };
        if key == DELAY_KEY {
            view! { <div class="delay">{button}<DelayField message/></div> }.into_any()
        } else {
            button.into_any()
        }
    };
    view! {
        <section
            class="box raised strip message-card"
            aria-label=t!("Selected message")
            aria-describedby="message-title message-outcome"
            tabindex="-1"
            data-hue=move || message.read().hue
            on:keydown=move |event| frame.on_key(&event)
        >
            <h2 id="message-title" title=move || message.read().title.clone()>
                <b translate="no">{move || message.read().words.clone()}</b> " "
                <span class="route" translate="no">{move || format!("{} → {}", message.read().from, message.read().to)}</span> " "
                <span>{move || explained(title.get())}</span>
            </h2>
            <div class="actions" node_ref=frame.actions>
                <For each=move || message.get().items key=|item| item.key children=action/>
                // The style sheet hides this button while the inspector is open.
                <button
                    class="read"
                    hidden=move || !shared.shows(Part::Laboratory)
                    type="button"
                    on:click=move |_| inspect(Selection::Message(message.read_untracked().id))
                >
                    {t!("action on a message" => "Read")}
                </button>
            </div>
            <button class="quiet more" type="button" data-repeats="" on:click=move |_| dispatcher.send(SelectionMsg::StepMessage(Direction::Next))>
                {t!("message" => "Next")}
                <kbd aria-hidden="true" hidden=move || !shared.shows(Part::Laboratory) data-key="M"></kbd>
            </button>
            {frame.close_button()}
        </section>
    }
}

/// The field for the time that the action *Delay* adds to the message. Enter performs that action.
#[component]
fn DelayField(message: Signal<MessageView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let delay_ms = Memo::new(move |_| message.read().delay_ms);
    // The delay is sent at every keystroke, so that it is up to date when a button is clicked next.
    let change = move |event: Event| {
        let ms = event_target::<HtmlInputElement>(&event).value_as_number();
        if ms.is_finite() {
            dispatcher.send(ViewMsg::DelayBy((ms.round() as u32).clamp(1, DELAY_MS_MAX)));
        }
    };
    let on_key = move |event: KeyboardEvent| match event.key().as_str() {
        "Enter" => dispatcher.send(Msg::MenuKey { key: DELAY_KEY, focused: None }),
        // These change the number, and must not move the focus.
        "ArrowDown" | "ArrowUp" => event.stop_propagation(),
        _ => {}
    };
    view! {
        <label class="field">
            <input
                type="number"
                min="1"
                max=DELAY_MS_MAX
                aria-label=t!("Delay in milliseconds")
                prop:value=move || delay_ms.get().to_string()
                on:input=change
                on:keydown=on_key
            />
            <span>"ms"</span>
        </label>
    }
}
