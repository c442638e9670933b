//! The lanes: one for each direction of each link. A click cuts or heals that direction. A right click shows its
//! settings.

use leptos::prelude::*;
use web_sys::{KeyboardEvent, MouseEvent};

use super::view::LinksView;
use crate::browser;
use crate::model::RouteEnd;
use crate::model::geometry::{line, translate};
use crate::msg::{ClusterMsg, Selection};
use crate::state::{use_dispatcher, use_inspect, use_shared};
use crate::ui::{For, pressable, shows_focus};

/// All lanes. Together they are one stop for the Tab key, and the arrow keys move between them.
#[component]
pub(super) fn Lanes(view: Signal<LinksView>) -> impl IntoView {
    let links = Memo::new(move |_| -> Vec<(u32, u32)> {
        view.read().lanes.iter().map(|lane| (lane.from, lane.to)).collect()
    });
    // The link that has the focus, or had it last.
    let focused = RwSignal::new((0, 1));
    let on_key = move |event: KeyboardEvent| {
        let step = match event.key().as_str() {
            "ArrowRight" | "ArrowDown" => 1,
            "ArrowLeft" | "ArrowUp" => -1,
            _ => return,
        };
        if !shows_focus(&event) {
            return;
        }
        event.prevent_default();
        event.stop_propagation();
        let links = links.read_untracked();
        let here = links.iter().position(|link| *link == focused.get_untracked()).unwrap_or(0);
        let there = (here as isize + step).rem_euclid(links.len().max(1) as isize) as usize;
        if let Some((from, to)) = links.get(there) {
            browser::focus(&format!("[data-link=\"{}\"]", name(*from, *to)));
        }
    };
    view! {
        <g class="lanes" role="group" aria-label="Links" on:keydown=on_key>
            <For each=move || links.get() key=|link| *link let((from, to))>
                <Lane view focused from to/>
            </For>
        </g>
    }
}

#[component]
fn Lane(view: Signal<LinksView>, focused: RwSignal<(u32, u32)>, from: u32, to: u32) -> impl IntoView {
    let (dispatcher, inspect) = (use_dispatcher(), use_inspect());
    let causes = use_shared().causes;
    let lane =
        Memo::new(move |_| view.read().lanes.iter().find(|lane| (lane.from, lane.to) == (from, to)).copied());
    let is_cut = move || lane.get().is_some_and(|lane| lane.cut);
    let is_selected = move || lane.get().is_some_and(|lane| lane.selected);
    let way = Memo::new(move |_| view.read().geometry.lane(RouteEnd::Node(from), RouteEnd::Node(to)));
    let path = move || line(way.read().from, way.read().to);
    let arrow = move || {
        let (from, to) = (way.read().from, way.read().to);
        format!("{} rotate({:.0})", translate(to), (to.y - from.y).atan2(to.x - from.x).to_degrees())
    };
    let label =
        move || format!("link from node-{from} to node-{to}, {}", if is_cut() { "cut" } else { "working" });
    let is_cause = move || causes.read().links_used.contains(&(from, to)).then_some("true");
    let toggle = move |_| {
        dispatcher.send(if untrack(is_cut) {
            ClusterMsg::Heal { from, to }
        } else {
            ClusterMsg::Cut { from, to }
        });
        dispatcher.select(Selection::Link { from, to });
    };
    let look = move |event: MouseEvent| {
        event.prevent_default();
        inspect(Selection::Link { from, to });
    };
    view! {
        <g
            class="lane"
            role="button"
            data-link=name(from, to)
            tabindex=move || if focused.get() == (from, to) { "0" } else { "-1" }
            data-cut=move || is_cut().to_string()
            data-cause=is_cause
            data-selected=move || is_selected().to_string()
            aria-pressed=move || is_cut().to_string()
            aria-label=label
            use:pressable=toggle
            on:focus=move |_| focused.set((from, to))
            on:contextmenu=look
        >
            <path class="lane-hit" d=path></path>
            <path class="lane-inside" d=path></path>
            <path class="lane-line" d=path></path>
            <path class="lane-arrow" d="M0 0L-8 3.5V-3.5Z" transform=arrow></path>
            <path
                class="lane-cross"
                d="M-5 -5L5 5M5 -5L-5 5"
                transform=move || translate(way.read().at(0.5))
            ></path>
        </g>
    }
}

/// Returns the name of the link for `data-link`.
fn name(from: u32, to: u32) -> String {
    format!("node-{from}:node-{to}")
}
