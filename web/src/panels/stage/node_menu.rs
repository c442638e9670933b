//! The menu of a node, which opens beside the node.

use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::KeyboardEvent;

use crate::browser;
use crate::model::{MenuItem, MenuView, Point, StageView};
use crate::msg::{Selection, SelectionMsg};
use crate::state::use_dispatcher;
use crate::ui::{For, focus_node, sentence};

/// The width and height reserved for the menu, in CSS pixels: with one column, and with two on a small stage.
const SIZE: (f64, f64) = (212.0, 496.0);
const COMPACT_SIZE: (f64, f64) = (312.0, 326.0);

/// The menu of the selected node, while it is open. It takes the focus if `focus_menu` says that the menu was opened by
/// keyboard.
#[component]
pub(super) fn NodeMenu(
    menu: Signal<Option<MenuView>>,
    stage: Signal<StageView>,
    focus_menu: RwSignal<bool>,
) -> impl IntoView {
    view! {
        // A list with at most one item, so that each node gets a new menu element.
        <For each=move || menu.read().as_ref().map(|menu| menu.node) key=|node| *node let:node>
            <Menu node menu=Signal::derive(move || menu.get().unwrap_or_default()) stage focus_menu/>
        </For>
    }
}

#[component]
fn Menu(
    node: u32,
    menu: Signal<MenuView>,
    stage: Signal<StageView>,
    focus_menu: RwSignal<bool>,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let position = Memo::new(move |_| beside(&stage.read(), node));
    let on_key = move |event: KeyboardEvent| {
        let step = match event.key().as_str() {
            "ArrowDown" => 1,
            "ArrowUp" => -1,
            "Escape" => {
                event.stop_propagation();
                dispatcher.select(Selection::Nothing);
                return focus_node(node);
            }
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        if let Some(menu) = event.current_target() {
            browser::focus_beside(menu.unchecked_ref(), step);
        }
    };
    let element = NodeRef::<html::Div>::new();
    element.on_load(move |menu| {
        if focus_menu.get_untracked() {
            focus_menu.set(false);
            browser::focus_beside(&menu, 0);
        }
    });
    view! {
        <div
            class="popover node-menu"
            role="group"
            aria-label=move || format!("What to do to {}", menu.read().title)
            data-compact=move || is_compact(&stage.read()).to_string()
            style:left=move || format!("{:.0}px", position.read().x)
            style:top=move || format!("{:.0}px", position.read().y)
            on:keydown=on_key
            node_ref=element
        >
            <h2>{move || sentence(&menu.read().title)}</h2>
            <For each=move || menu.get().items key=|item| (item.name, item.key) let:item>
                <Item node menu item/>
            </For>
        </div>
    }
}

/// A menu item, with the name of its action and the key for the same action.
#[component]
fn Item(node: u32, menu: Signal<MenuView>, item: MenuItem) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let MenuItem { name, key, msg, why_not, .. } = item;
    let enabled = move || menu.read().items.iter().any(|item| item.name == name && item.enabled);
    let choose = move |_| {
        dispatcher.send(msg.clone());
        dispatcher.send(SelectionMsg::CloseMenu);
        focus_node(node);
    };
    view! {
        <button
            type="button"
            aria-label=name
            title=Some(why_not).filter(|why| !why.is_empty())
            disabled=move || !enabled()
            on:click=choose
        >
            <span>{name}</span>
            // The style sheet writes the key. If it were text, it would have to be part of the button's accessible
            // name.
            <kbd aria-hidden="true" data-key=key.to_string()></kbd>
        </button>
    }
}

fn is_compact(stage: &StageView) -> bool {
    stage.geometry.is_narrow() || stage.geometry.height < SIZE.1
}

/// Returns a position beside the node where the menu fits on the stage.
fn beside(stage: &StageView, node: u32) -> Point {
    let geometry = &stage.geometry;
    let (width, height) = if is_compact(stage) { COMPACT_SIZE } else { SIZE };
    let at = geometry.node(node);
    let away = 74.0 * geometry.scale;
    let (left, top) = if geometry.is_narrow() {
        // Below the node if the menu fits there, otherwise above it.
        let below = at.y + away;
        (at.x - width / 2.0, if below + height <= geometry.height { below } else { at.y - away - height })
    } else {
        let right = at.x + away;
        let left = if right + width <= geometry.width { right } else { at.x - away - width };
        (left, (at.y - height / 3.0).min(geometry.height - height - 8.0))
    };
    Point { x: left.min(geometry.width - width - 8.0).max(8.0), y: top.max(8.0) }
}
