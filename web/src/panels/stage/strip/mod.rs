//! The *strip*: a row of buttons below the stage, with the actions for what the user has selected. While it is open, it
//! takes the place of the caption.
//!
//! There is one kind for a server, one for a message in flight, and one for the messages that wait on a link. This file
//! chooses among them, and has the buttons and the keys that they share.

mod message;
mod server;
#[cfg(test)]
mod tests;
mod waiting;

use leptos::html;
use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::cluster_view::menu::MenuItem;
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::stage::strip::{MessageView, StripView};
use mini_raft_presenter::t;
use web_sys::{KeyboardEvent, MouseEvent};

use self::message::MessageStrip;
use self::server::ServerStrip;
use self::waiting::WaitingStrip;
use crate::browser;
use crate::state::{Dispatcher, use_dispatcher, use_shared};
use crate::ui::{For, Glyph, Icon, Show, named};

/// Selects the action that takes the focus if the keyboard has opened the strip.
pub const FIRST_ACTION: &str = ".strip .actions button:not(:disabled)";

#[component]
pub fn Strip(view: Signal<Option<StripView>>) -> impl IntoView {
    let menu = Memo::new(move |_| match view.get() {
        Some(StripView::Server(menu)) => Some(menu),
        _ => None,
    });
    let message = Memo::new(move |_| match view.get() {
        Some(StripView::Message(message)) => Some(message),
        _ => None,
    });
    let link = Memo::new(move |_| match view.get() {
        Some(StripView::Waiting(link)) => Some(link),
        _ => None,
    });
    let shown_message: Signal<MessageView> = Signal::derive(move || message.get().unwrap_or_default());
    view! {
        // A list with at most one item, so that each server begins with its common actions.
        <For each=move || menu.read().as_ref().map(|menu| menu.node) key=|node| *node let:node>
            <ServerStrip node menu=Signal::derive(move || menu.get().unwrap_or_default())/>
        </For>
        // All messages share one element, so that its buttons keep the focus when the selection changes.
        <Show when=move || message.read().is_some()><MessageStrip message=shown_message/></Show>
        <Show when=move || link.read().is_some()><WaitingStrip link/></Show>
    }
}

/// The button of an action: its name, its plain words, and its key.
#[component]
fn Action(item: Signal<Option<MenuItem>>, on_press: Callback<(MenuItem, MouseEvent)>) -> impl IntoView {
    let shared = use_shared();
    let name = move || item.get().map(|item| item.name);
    let key = move || item.get().map(|item| item.key.to_string());
    let tooltip = move || {
        let item = item.get()?;
        Some(if item.why_not.is_empty() { item.plain_words().to_owned() } else { named(&item.why_not) })
    };
    let press = move |click: MouseEvent| {
        if let Some(item) = item.get_untracked() {
            on_press.run((item, click));
        }
    };
    view! {
        <button
            type="button"
            class:highlighted=move || item.get().is_some_and(|item| shared.highlights(item.part()))
            aria-label=name
            aria-keyshortcuts=key
            data-words=move || item.get().map(|item| item.second_line().to_owned())
            title=tooltip
            disabled=move || !item.get().is_some_and(|item| item.enabled)
            on:click=press
        >
            <span>{name}</span>
            // The style sheet writes the key and the plain words. As text, they would have to be part of the button's
            // accessible name.
            <kbd aria-hidden="true" hidden=move || !shared.shows(Part::Laboratory) data-key=key></kbd>
        </button>
    }
}

/// Returns the action with this key. Its name may change, as from Hold to Release, while its button keeps the focus.
fn item_with_key(items: &[MenuItem], key: char) -> Option<MenuItem> {
    items.iter().find(|item| item.key == key).cloned()
}

/// The button × and the keys that every strip has. `opener` selects the element that gets the focus back.
#[derive(Clone, Copy)]
struct Frame {
    dispatcher: Dispatcher,
    opener: StoredValue<String>,
    actions: NodeRef<html::Div>,
}

impl Frame {
    fn new(opener: String) -> Frame {
        let actions = NodeRef::new();
        // On a small screen, the strip may begin below the window.
        request_animation_frame(|| browser::reveal_first(".strip"));
        Frame { dispatcher: use_dispatcher(), opener: StoredValue::new(opener), actions }
    }

    fn return_focus(self) {
        browser::focus(&self.opener.read_value());
    }

    fn close(self) {
        self.dispatcher.select(Selection::Nothing);
        self.return_focus();
    }

    /// Moves the focus by this many actions.
    fn move_focus(self, step: i32) {
        if let Some(actions) = self.actions.get_untracked() {
            browser::focus_beside(&actions, step);
        }
    }

    fn on_key(self, event: &KeyboardEvent) {
        match event.key().as_str() {
            "ArrowDown" => self.move_focus(1),
            "ArrowUp" => self.move_focus(-1),
            "Escape" => self.close(),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    fn close_button(self) -> AnyView {
        view! { <button class="square close" type="button" aria-label=t!("Close") on:click=move |_| self.close()><Icon glyph=Glyph::Close/></button> }
            .into_any()
    }
}
