//! The card of the selected message, with its kind and the actions on it. The inspector shows the message's fields.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::cluster_view::menu::MenuItem;
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::msg::{Direction, Msg, Selection, SelectionMsg, ViewMsg};
use mini_raft_presenter::panels::stage::menu_layout::card_corner;
use mini_raft_presenter::panels::stage::view::MessageView;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;
use web_sys::MouseEvent;

use crate::state::{use_dispatcher, use_inspect, use_shared};
use crate::ui::{For, Show, explained};

/// The longest delay that the user can add to a message.
const DELAY_MS_MAX: u32 = 60_000;

/// The card of the selected message, if there is one. All messages share one card element, so that its buttons keep the
/// focus when the selection changes.
#[component]
pub(super) fn MessageCard(message: Signal<Option<MessageView>>, stage: Signal<StageView>) -> impl IntoView {
    let shown = Signal::derive(move || message.get().unwrap_or_default());
    view! {
        <Show when=move || message.read().is_some()>
            <Card message=shown stage/>
        </Show>
    }
}

/// The card beside the selected message: its name, its sender and receiver, and what the user can do to it.
#[component]
fn Card(message: Signal<MessageView>, stage: Signal<StageView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let inspect = use_inspect();
    let shared = use_shared();
    // The search for a place is too slow to repeat at every event, so the card does not follow its message.
    let geometry = Memo::new(move |_| stage.read().geometry.clone());
    let kept_clear = Memo::new(move |_| message.with(|message| (message.id, message.ends)));
    let corner = Memo::new(move |_| {
        kept_clear.with(|(_, ends)| {
            card_corner(&geometry.read(), message.read_untracked().at, *ends, shared.zoom.get())
        })
    });
    let title = Memo::new(move |_| {
        if shared.has(Feature::MessageNames) {
            message.read().title.clone()
        } else {
            format!("“{}”", message.read().words)
        }
    });
    view! {
        <section
            class="popover message-card"
            aria-label=t!("Selected message")
            aria-describedby="message-outcome"
            tabindex="-1"
            data-hue=move || message.read().hue
            class:docked=move || corner.get().is_none()
            style=("--x", move || format!("{:.0}px", corner.get().unwrap_or_default().x))
            style=("--y", move || format!("{:.0}px", corner.get().unwrap_or_default().y))
        >
            <header>
                <h2 title=move || message.read().title.clone()>{move || explained(title.get())}</h2>
                <p translate="no">{move || message.read().from.clone()} " → " {move || message.read().to.clone()}</p>
                <button class="next" type="button" on:click=move |_| dispatcher.send(SelectionMsg::StepMessage(Direction::Next))>
                    {t!("message" => "Next")} " " <kbd translate="no" aria-hidden="true" hidden=move || !shared.shows(Part::Laboratory)>"M"</kbd>
                </button>
                <button
                    class="close"
                    type="button"
                    aria-label=t!("Close")
                    on:click=move |_| dispatcher.select(Selection::Nothing)
                >
                    "×"
                </button>
                <Delay message/>
            </header>
            <div class="actions">
                // Keyed by the letter, because the name of an action changes (Hold, Release) and its button must keep
                // the focus.
                <For each=move || message.get().items key=|item| item.key let:item>
                    <Action message key=item.key/>
                </For>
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
        </section>
    }
}

/// The field for the delay that the action *Delay* adds to the message.
#[component]
fn Delay(message: Signal<MessageView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let delay_ms = Memo::new(move |_| message.read().delay_ms);
    // The delay is sent at every keystroke, so that it is up to date when a button is clicked next.
    let change = move |event| {
        if let Ok(ms) = event_target_value(&event).parse::<u32>() {
            dispatcher.send(ViewMsg::DelayBy(ms.clamp(1, DELAY_MS_MAX)));
        }
    };
    view! {
        <label class="delay">
            {t!("before a field for milliseconds" => "delay")} " "
            <input
                type="number"
                min="1"
                max=DELAY_MS_MAX
                aria-label=t!("Delay in milliseconds")
                prop:value=move || delay_ms.get().to_string()
                on:input=change
            />
            " ms"
        </label>
    }
}

/// The button for the action on the message that has this shortcut key.
#[component]
fn Action(message: Signal<MessageView>, key: char) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let item = Memo::new(move |_| -> Option<MenuItem> {
        message.read().items.iter().find(|item| item.key == key).cloned()
    });
    let enabled = move || item.read().as_ref().is_some_and(|item| item.enabled);
    let choose = move |event: MouseEvent| {
        let Some(item) = item.get_untracked() else { return };
        // `detail` counts the clicks of a pointer, so it is 0 for a key.
        let by_keyboard = event.detail() == 0;
        if by_keyboard {
            // The keyboard stays with this message, or moves to the next one.
            dispatcher.send(Msg::MenuKey { key, focused: None });
        } else {
            dispatcher.send(item.msg);
            dispatcher.select(Selection::Nothing);
        }
    };
    view! {
        <button type="button" aria-keyshortcuts=key.to_string() disabled=move || !enabled() on:click=choose>
            {move || item.read().as_ref().map(|item| item.name)}
        </button>
    }
}
