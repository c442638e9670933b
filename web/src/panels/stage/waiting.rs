//! The messages that wait in a run by hand. A click delivers one, and the menu of its link loses or duplicates it.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::graphics::plane::{Point, Rectangle, line};
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::panels::stage::waiting::{Form, Stack, WaitingLink, WaitingMessage};
use mini_raft_presenter::{t, tr};
use web_sys::{KeyboardEvent, MouseEvent};

use crate::browser;
use crate::state::{effect, use_dispatcher, use_shared};
use crate::ui::{For, Press, pressable};

/// The name of the link whose menu is open, and the place of its button.
pub(super) type OpenMenu = RwSignal<Option<(String, Point)>>;

#[component]
pub(super) fn Waiting(stacks: Signal<Vec<Stack>>, open: OpenMenu) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let goes_on = focus_after_move();
    let stack = move |Stack { link, form, pills, menu: (words, area), angle, font, .. }| {
        let (is_alone, has_only_dots) = (pills.is_empty(), pills.len() == link.messages.len());
        let pill = |(message, area): (WaitingMessage, Rectangle)| {
            let WaitingMessage { id, style, words, is_latest, .. } = message;
            let deliver = move |press: Press| {
                goes_on(press.by_keyboard);
                open.set(None);
                dispatcher.send(ClusterMsg::Release(id));
                browser::catch_focus(".stage-svg");
            };
            view! {
                <g
                    role="button"
                    tabindex="0"
                    aria-label=tr!("{message}, {link}: deliver", message = words, link = link.name)
                    data-message=id
                    data-kind=style.kind
                    data-from=style.from
                    data-to=style.to
                    data-motion="held"
                    data-hue=style.hue
                    data-latest=is_latest.then_some("")
                    use:pressable=deliver
                >
                    {leptos::svg::title().child(style.label)}
                    {face(words.clone(), area, Some(angle))}
                </g>
            }
        };
        let menu = StoredValue::new((link.name.clone(), area.centre));
        let is_open = move || open.read().as_ref().is_some_and(|it| it.0 == menu.read_value().0);
        let toggle = move |_: Press| open.set((!untrack(is_open)).then(|| menu.get_value()));
        // Scripts find every message, also one for which the button of the menu stands.
        let stacked = link.messages[..link.messages.len() - pills.len()].iter().cloned();
        let stacked = stacked.map(|WaitingMessage { id, style, .. }| {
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
        });
        let stacked = stacked.collect_view();
        let latest = link.messages.last().filter(|_| is_alone);
        view! {
            <g font-size=font>
                <path class="waiting-way" d=line(link.lane.from, link.lane.to)></path>
                {pills.into_iter().map(pill).collect_view()}
                <g
                    role="button"
                    tabindex="0"
                    aria-label=tr!("{message}, {link}: all that waits", message = words, link = link.name)
                    class:waiting-dots=has_only_dots
                    aria-expanded=move || is_open().to_string()
                    data-hue=latest.and_then(|it| it.style.hue)
                    data-latest=latest.filter(|it| it.is_latest).map(|_| "")
                    use:pressable=toggle
                >
                    {face(words.clone(), area, (form == Form::Word).then_some(angle))}
                    {stacked}
                </g>
            </g>
        }
    };
    let key = |it: &Stack| {
        let messages =
            Vec::from_iter(it.link.messages.iter().map(|it| (it.id, it.is_latest, it.words.clone())));
        (it.link.name.clone(), messages, format!("{} {:.1}", it.area.centre, it.area.width))
    };
    view! { <g class="waiting" translate="no"><For each=move || stacks.get() key=key children=stack/></g> }
}

/// Returns a function to call when a move begins. If a key has made the move, the focus goes on once it has ended: to the
/// answer, or else to the oldest message that waits, or else to a server.
fn focus_after_move() -> impl Fn(bool) + Copy + Send + Sync {
    let (view, follows) = (use_shared().by_hand, StoredValue::new(false));
    effect(move || {
        if view.read().waits && follows.get_value() {
            follows.set_value(false);
            browser::focus_first_once_drawn(&[
                ".waiting [data-latest]",
                ".waiting [role=button]",
                "[data-node][data-role=leader]",
                "[data-node]",
            ]);
        }
    });
    move |by_keyboard| follows.set_value(by_keyboard)
}

/// Draws words in a frame, with an arrow in this direction after them.
fn face(words: String, Rectangle { centre, width, height }: Rectangle, angle: Option<f64>) -> AnyView {
    let arrow = angle.map(|angle| {
        let at = Point { x: centre.x + width / 2.0 - 0.55 * height, ..centre };
        let transform = format!("translate({at}) rotate({angle:.0}) scale({:.2})", height / 24.0);
        view! { <path d="M-6 0H6M1 -4.5L6 0L1 4.5" transform=transform></path> }
    });
    let x = centre.x - if angle.is_some() { 0.34 * height } else { 0.0 };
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
        // After any move, the menu would be about another moment.
        links.with(|_| ());
        stage.with(|_| ());
        open.set(None);
    });
    let goes_on = focus_after_move();
    let close = move || {
        open.set(None);
        browser::focus(".stage-svg");
    };
    let row = move |WaitingMessage { id, words, style, .. }| {
        let action = |name: &'static str, msg: ClusterMsg| {
            let choose = move |click: MouseEvent| {
                goes_on(click.detail() == 0);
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
