//! The menu of a node: the few actions that apply now, and *More*.

use leptos::html;
use leptos::prelude::*;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_presenter::cluster_view::menu::{MenuItem, MenuView};
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::msg::{Selection, SelectionMsg};
use mini_raft_presenter::panels::stage::menu_layout::{item_size, menu_layout};
use mini_raft_presenter::text::clauses;
use mini_raft_presenter::{t, tr};
use web_sys::KeyboardEvent;

use super::nodes::{node_without_indexes, state_word, term_words};
use crate::browser;
use crate::state::{deduplicated, use_dispatcher, use_shared};
use crate::ui::{For, Show, explained, focus_node, named, node_name, scroll_into_view};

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
    let shared = use_shared();
    let shows_all = RwSignal::new(false);
    let known = Memo::new(move |_| -> Vec<MenuItem> {
        menu.get().items.into_iter().filter(|item| shared.shows(item.part())).collect()
    });
    // An item stays once it is shown. Otherwise, another could move under the pointer just before a click.
    let shown = Memo::new(move |before: Option<&Vec<MenuItem>>| -> Vec<MenuItem> {
        let shows_all = shows_all.get();
        let of_lesson = shared.highlight.with(|highlight| highlight.parts.union(highlight.needed));
        let needed = of_lesson.union(shared.faq_actions.get());
        let mut items = known.get();
        items.retain(|item| {
            let was_shown = before.into_iter().flatten().any(|earlier| earlier.key == item.key);
            shows_all || is_common(item, needed) || was_shown
        });
        items
    });
    let has_more =
        Memo::new(move |_| known.read().iter().any(|item| item.applies && !shown.read().contains(item)));
    let count = Memo::new(move |_| shown.read().len() + usize::from(has_more.get()));
    let geometry = deduplicated(move || stage.read().geometry.clone());
    // Outside the laboratory, an item explains itself in a second line, unless only the lower menu fits on the stage.
    let placement = Memo::new(move |_| {
        let layout_for = |is_explained| {
            let (width, height) = item_size(&shown.read(), is_explained);
            let zoom = shared.zoom.get();
            menu_layout(&geometry.get(), node, count.get(), (zoom * width, zoom * height))
        };
        let is_laboratory = shared.shows(Part::Laboratory);
        let explained = if !is_laboratory { layout_for(true) } else { None };
        let layout = explained.or_else(|| layout_for(false));
        (layout, !is_laboratory && layout == explained)
    });
    let layout = Memo::new(move |_| placement.get().0);
    let is_explained = move || placement.get().1;
    let view = node_without_indexes(stage, node);
    let state = Memo::new(move |_| {
        let view = view.read();
        let parts = shared.parts.get();
        let words = state_word(&view, parts).map(str::to_owned).into_iter().chain(term_words(&view, parts));
        clauses(words)
    });
    let list = NodeRef::<html::Div>::new();
    let move_focus = move |step| {
        if let Some(list) = list.get_untracked() {
            browser::focus_beside(&list, step);
        }
    };
    let show_all = move |_| {
        // This button disappears, so the focus goes on to the first item.
        move_focus(1);
        shows_all.set(true);
    };
    let on_key = move |event: KeyboardEvent| {
        let step = match event.key().as_str() {
            "ArrowDown" => 1,
            "ArrowUp" => -1,
            "Escape" => {
                event.stop_propagation();
                dispatcher.select(Selection::Nothing);
                focus_node(node);
                return;
            }
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        move_focus(step);
    };
    list.on_load(move |list| {
        scroll_into_view(list.clone().into());
        if focus_menu.get_untracked() {
            focus_menu.set(false);
            browser::focus_beside(&list, 0);
        }
    });
    view! {
        <div
            class="popover node-menu"
            role="group"
            aria-label=move || tr!("What to do to {server}", server = menu.read().title)
            hidden=move || count.get() == 0
            data-explained=move || is_explained().then_some("")
            data-docked=move || layout.read().is_none().to_string()
            style:left=move || layout.get().map(|layout| format!("{:.0}px", layout.area.centre.x - layout.area.width / 2.0))
            style:top=move || layout.get().map(|layout| format!("{:.0}px", layout.area.centre.y - layout.area.height / 2.0))
            style=("--columns", move || layout.get().map_or(1, |layout| layout.columns).to_string())
            style=("--item", move || layout.get().map(|layout| format!("{}px", layout.item_width)))
            on:keydown=on_key
        >
            <h2><b translate="no">{node_name(node)}</b> <span>{move || explained(state.get())}</span></h2>
            <div class="node-actions" node_ref=list>
                <For each=move || shown.get() key=|item| (item.name, item.key) let:item>
                    <Item node menu item/>
                </For>
                <Show when=move || has_more.get()>
                    <button class="more" type="button" on:click=show_all>{t!("More")}</button>
                </Show>
            </div>
        </div>
    }
}

/// Whether the menu offers this item before *More*. A rare action is there only while a lesson or an answer needs it.
fn is_common(item: &MenuItem, needed: Parts) -> bool {
    item.applies && (!matches!(item.part(), Part::Hardware | Part::Members) || needed.has(item.part()))
}

/// A menu item: the name of its action, its plain words, and its key.
#[component]
fn Item(node: u32, menu: Signal<MenuView>, item: MenuItem) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let part = item.part();
    let plain_words = item.plain_words();
    let words = item.second_line().to_owned();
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
            class:highlighted=move || shared.highlights(part)
            aria-label=name
            data-words=words
            title=if why_not.is_empty() { plain_words.to_owned() } else { named(&why_not) }
            disabled=move || !enabled()
            on:click=choose
        >
            <span>{name}</span>
            // The style sheet writes the key and the plain words. As text, they would have to be part of the button's
            // accessible name.
            <kbd aria-hidden="true" hidden=move || !shared.shows(Part::Laboratory) data-key=key.to_string()></kbd>
        </button>
    }
}
