//! The messages that wait in a run by hand. A click delivers one, and the menu of its link loses or duplicates it.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::graphics::plane::{Point, Rectangle, line};
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::panels::stage::shapes::ARROW;
use mini_raft_presenter::panels::stage::waiting::{Form, Stack, WaitingLink, WaitingMessage};
use mini_raft_presenter::{t, tr};
use web_sys::{KeyboardEvent, MouseEvent};

use crate::browser;
use crate::state::{effect, use_dispatcher, use_shared};
use crate::ui::{For, Press, pressable};

/// The distance of an arrow from the right end of its frame, as a fraction of the frame's height.
const ARROW_INSET: f64 = 0.55;
/// How far the words move left to make room for an arrow, as a fraction of the frame's height.
const WORDS_SHIFT: f64 = 0.34;
/// The height of a frame whose arrow is not scaled.
const UNSCALED_HEIGHT: f64 = 24.0;

/// The name of the link whose menu is open, and the place of its button.
pub(super) type OpenMenu = RwSignal<Option<(String, Point)>>;

/// For each link with waiting messages: a pill for each message that has room, and the button of the link's menu.
///
/// A button stays the same element when its place changes, so that it keeps the focus.
#[component]
pub(super) fn Waiting(stacks: Signal<Vec<Stack>>, open: OpenMenu) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let begin_move = focus_after_move();
    let deliver = move |id: u64, press: Press| {
        begin_move(press.by_keyboard);
        open.set(None);
        dispatcher.send(ClusterMsg::Release(id));
    };
    let link = move |first: Stack| {
        let stack = Memo::new(move |_| {
            let stacks = stacks.read();
            stacks.iter().find(|stack| stack.link.name == first.link.name).unwrap_or(&first).clone()
        });
        let way = move || {
            let lane = stack.read().link.lane;
            line(lane.from, lane.to)
        };
        view! {
            <g font-size=move || stack.read().font>
                <path class="waiting-way" d=way></path>
                <For each=move || stack.get().pills key=|(message, _)| message.id let:first>
                    {pill(first, stack, deliver)}
                </For>
                {menu_button(stack, open)}
            </g>
        }
    };
    view! {
        <g class="waiting" translate="no">
            <For each=move || stacks.get() key=|stack| stack.link.name.clone() children=link/>
        </g>
    }
}

/// A waiting message as a button that delivers it. `first` is the message and its place when it appears.
fn pill<F: Fn(u64, Press) + Copy + Send + 'static>(
    first: (WaitingMessage, Rectangle),
    stack: Memo<Stack>,
    on_press: F,
) -> impl IntoView + use<F> {
    let id = first.0.id;
    let placed = Memo::new(move |_| {
        let stack = stack.read();
        stack.pills.iter().find(|(message, _)| message.id == id).unwrap_or(&first).clone()
    });
    let message = move || placed.get().0;
    let label =
        move || tr!("{message}, {link}: deliver", message = message().words, link = stack.read().link.name);
    let shapes = move || {
        let (message, area) = placed.get();
        view! {
            {leptos::svg::title().child(message.style.label)}
            {framed_words(message.words, area, Some(stack.read().angle))}
        }
    };
    let deliver = move |press: Press| on_press(id, press);
    view! {
        <g
            role="button"
            tabindex="0"
            aria-label=label
            data-message=id
            data-kind=move || message().style.kind
            data-from=move || message().style.from
            data-to=move || message().style.to
            data-motion="held"
            data-hue=move || message().style.hue
            data-latest=move || message().is_latest.then_some("")
            use:pressable=deliver
        >
            {shapes}
        </g>
    }
}

/// The button that opens the menu of a link. It stands for the messages that have no pill.
fn menu_button(stack: Memo<Stack>, open: OpenMenu) -> impl IntoView {
    let is_open = move || open.read().as_ref().is_some_and(|(name, _)| *name == stack.read().link.name);
    let toggle = move |_: Press| {
        let Stack { link, menu: (_, area), .. } = stack.get_untracked();
        open.set((!untrack(is_open)).then_some((link.name, area.centre)));
    };
    let label = move || {
        let Stack { link, menu: (words, _), .. } = stack.get();
        tr!("{message}, {link}: all that waits", message = words, link = link.name)
    };
    let all_have_pills = move || stack.with(|stack| stack.pills.len() == stack.link.messages.len());
    // Without pills, the button looks like the last message.
    let latest = move || {
        let Stack { mut link, pills, .. } = stack.get();
        if pills.is_empty() { link.messages.pop() } else { None }
    };
    let shapes = move || {
        let Stack { mut link, form, pills, menu: (words, area), angle, .. } = stack.get();
        // Scripts find every message, also one for which this button stands.
        link.messages.truncate(link.messages.len() - pills.len());
        let stacked = link.messages.into_iter().map(|message| stacked_message(message, area));
        view! {
            {framed_words(words, area, (form == Form::Word).then_some(angle))}
            {stacked.collect_view()}
        }
    };
    view! {
        <g
            role="button"
            tabindex="0"
            aria-label=label
            class:waiting-dots=all_have_pills
            aria-expanded=move || is_open().to_string()
            data-hue=move || latest().and_then(|message| message.style.hue)
            data-latest=move || latest().filter(|message| message.is_latest).map(|_| "")
            use:pressable=toggle
        >
            {shapes}
        </g>
    }
}

/// The element of a message that has no pill. It lies on the button of the menu.
fn stacked_message(WaitingMessage { id, style, .. }: WaitingMessage, area: Rectangle) -> impl IntoView {
    view! {
        <rect
            x={area.centre.x - area.width / 2.0}
            y={area.centre.y - area.height / 2.0}
            width=area.width
            height=area.height
            data-message=id
            data-kind=style.kind
            data-from=style.from
            data-to=style.to
            data-motion="held"
        ></rect>
    }
}

/// Returns a function to call when a move begins. If a key has made the move, the focus goes on once it has ended: to the
/// answer, or else to the oldest message that waits, or else to a server.
fn focus_after_move() -> impl Fn(bool) + Copy + Send + Sync {
    let view = use_shared().by_hand;
    let was_by_keyboard = StoredValue::new(false);
    effect(move || {
        // The run waits again once the move has ended.
        if view.read().waits && was_by_keyboard.get_value() {
            was_by_keyboard.set_value(false);
            browser::focus_first_once_drawn(&[
                ".waiting [data-latest]",
                ".waiting [role=button]",
                "[data-node][data-role=leader]",
                "[data-node]",
            ]);
        }
    });
    move |by_keyboard| was_by_keyboard.set_value(by_keyboard)
}

/// Draws words in a frame, with an arrow in this direction after them.
fn framed_words(
    words: String,
    Rectangle { centre, width, height }: Rectangle,
    angle: Option<f64>,
) -> AnyView {
    let arrow = angle.map(|angle| {
        let at = Point { x: centre.x + width / 2.0 - ARROW_INSET * height, ..centre };
        let transform = format!("translate({at}) rotate({angle:.0}) scale({:.2})", height / UNSCALED_HEIGHT);
        view! { <path d=ARROW transform=transform></path> }
    });
    let x = centre.x - if angle.is_some() { WORDS_SHIFT * height } else { 0.0 };
    view! {
        <rect x={centre.x - width / 2.0} y={centre.y - height / 2.0} width=width height=height rx={height / 2.0}></rect>
        <text x=x y=centre.y>{words}</text>
        {arrow}
    }
    .into_any()
}

/// All messages of one link, each with what can be done to it.
#[component]
pub(super) fn WaitingMenu(
    links: Memo<Vec<WaitingLink>>,
    stage: Signal<StageView>,
    open: OpenMenu,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    effect(move || {
        // Reading both signals makes the menu close after any move, because it would be about another moment.
        links.with(|_| ());
        stage.with(|_| ());
        open.set(None);
    });
    let begin_move = focus_after_move();
    let close = move || {
        open.set(None);
        browser::focus(".stage-svg");
    };
    let row = move |WaitingMessage { id, words, style, .. }| {
        let action = |name: &'static str, msg: ClusterMsg| {
            let choose = move |click: MouseEvent| {
                let by_keyboard = click.detail() == 0;
                begin_move(by_keyboard);
                dispatcher.send(msg.clone());
                close();
            };
            view! { <button type="button" on:click=choose>{name}</button> }
        };
        view! {
            <div role="group" aria-label=words.clone() data-hue=style.hue>
                <b translate="no">{words.clone()}</b>
                {action(t!("action on a message" => "Deliver"), ClusterMsg::Release(id))}
                {action(t!("action on a message" => "Lose"), ClusterMsg::Drop(id))}
                {action(t!("action on a message" => "Duplicate"), ClusterMsg::Duplicate(id))}
            </div>
        }
    };
    move || {
        let (name, at) = open.get()?;
        let link = links.get_untracked().into_iter().find(|link| link.name == name)?;
        let list = NodeRef::<html::Div>::new();
        list.on_load(|list| browser::focus_beside(&list, 0));
        let on_key = move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                close();
            }
        };
        Some(view! {
            <section
                class="popover waiting-menu"
                aria-label=t!("Waiting messages")
                data-above={at.y > stage.read_untracked().geometry.height / 2.0}
                style=("--x", format!("{:.0}px", at.x))
                style=("--y", format!("{:.0}px", at.y))
                on:keydown=on_key
            >
                <header>
                    <h2 translate="no">{name}</h2>
                    <button type="button" aria-label=t!("Close") on:click=move |_| close()>"×"</button>
                </header>
                <div node_ref=list>{link.messages.into_iter().map(row).collect_view()}</div>
            </section>
        })
    }
}
