//! The links between the nodes. A link is one line, and two arrows only if its directions differ. Each direction is a
//! lane: the half of the link on its right-hand side.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::cluster_view::nodes::LaneView;
use mini_raft_presenter::graphics::plane::translate;
use mini_raft_presenter::msg::{ClusterMsg, Selection};
use mini_raft_presenter::panels::stage::view::LinksView;
use mini_raft_presenter::stage_layout::geometry::RouteEnd;
use mini_raft_presenter::{t, tr};
use web_sys::{KeyboardEvent, MouseEvent};

use crate::browser;
use crate::state::{use_dispatcher, use_inspect, use_shared};
use crate::ui::{For, Press, node_name, pressable, shows_focus};

/// The width of the area beside the line in which a program finds a lane to click, in CSS pixels.
const HIT_WIDTH: f64 = 12.0;
/// On a small stage, the lines get no thinner than at this scale.
const SCALE_MIN: f64 = 0.8;
/// The gaps that an arrow leaves on its lane, in CSS pixels: before its shaft, after its shaft, and after its tip.
const SHAFT_START_GAP: f64 = 4.0;
const SHAFT_END_GAP: f64 = 12.0;
const TIP_GAP: f64 = 3.0;
/// The head of an arrow, as a path that begins at its tip.
pub const ARROW_HEAD: &str = "l-12 4.5v-9z";
/// The cross on a cut link, around its centre.
pub const CUT_CROSS: &str = "M-6 -6l12 12m0 -12l-12 12";

/// How many directions of a link are cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cuts {
    None,
    One,
    Both,
}

impl Cuts {
    /// Returns the value of `data-cuts`.
    fn name(self) -> &'static str {
        match self {
            Cuts::None => "none",
            Cuts::One => "one",
            Cuts::Both => "both",
        }
    }
}

/// All links. Together they are one stop for the Tab key, and the arrow keys move between them.
#[component]
pub(super) fn Lanes(view: Signal<LinksView>) -> impl IntoView {
    let shared = use_shared();
    let links = Memo::new(move |_| -> Vec<(u32, u32)> {
        view.read().lanes.iter().map(|lane| (lane.from, lane.to)).filter(|(from, to)| from < to).collect()
    });
    // The lane that has the focus, or had it last.
    let focused = RwSignal::new((0, 1));
    let on_key = move |event: KeyboardEvent| {
        let step = match event.key().as_str() {
            "ArrowRight" | "ArrowDown" => 1,
            "ArrowLeft" | "ArrowUp" => -1,
            _ => return,
        };
        // After a click on a link, the arrow keys still step through the run.
        if !shows_focus(&event) {
            return;
        }
        event.prevent_default();
        event.stop_propagation();
        // Only the laboratory does something with a single direction.
        let has_both_directions = untrack(|| shared.shows(Part::Laboratory));
        let mut lanes = Vec::new();
        for (a, b) in links.get_untracked() {
            lanes.push((a, b));
            if has_both_directions {
                lanes.push((b, a));
            }
        }
        let here = lanes.iter().position(|lane| *lane == focused.get_untracked()).unwrap_or(0);
        let there = (here as isize + step).rem_euclid(lanes.len().max(1) as isize) as usize;
        if let Some((from, to)) = lanes.get(there) {
            browser::focus(&selector(*from, *to));
        }
    };
    view! {
        <g
            class="lanes"
            class:highlighted=move || shared.highlights(Part::Cuts)
            role="group"
            aria-label=t!("Links")
            aria-hidden=move || (!shared.shows(Part::Cuts)).then_some("true")
            style=("--scale", move || format!("{:.2}", view.read().geometry.scale.max(SCALE_MIN)))
            on:keydown=on_key
        >
            <For each=move || links.get() key=|link| *link let((a, b))>
                <Link view focused a b/>
            </For>
        </g>
    }
}

/// The link between the nodes `a` and `b`, as two lanes. It is hidden if the stage does not draw both in full.
#[component]
fn Link(view: Signal<LinksView>, focused: RwSignal<(u32, u32)>, a: u32, b: u32) -> impl IntoView {
    let is_cut = move |from, to| find(&view.read(), from, to).is_some_and(|lane| lane.cut);
    let cuts = Memo::new(move |_| match (is_cut(a, b), is_cut(b, a)) {
        (false, false) => Cuts::None,
        (true, true) => Cuts::Both,
        _ => Cuts::One,
    });
    let has_end_down = move || view.read().down.iter().any(|node| [a, b].contains(node)).then_some("true");
    let display =
        move || [a, b].iter().any(|end| !view.read().geometry.shows(RouteEnd::Node(*end))).then_some("none");
    let crosses_partition = move || view.read().geometry.are_apart(a, b).then_some("true");
    let hue = move || find(&view.read(), a, b)?.led_hue;
    view! {
        <g class="link-line" display=display data-hue=hue data-apart=crosses_partition data-cuts=move || cuts.get().name() data-idle=has_end_down>
            <Lane view focused cuts from=a to=b/>
            <Lane view focused cuts from=b to=a/>
        </g>
    }
}

/// One direction of a link. A click cuts or heals the whole link; with Shift, only this direction. A right click shows
/// its settings.
#[component]
fn Lane(
    view: Signal<LinksView>,
    focused: RwSignal<(u32, u32)>,
    cuts: Memo<Cuts>,
    from: u32,
    to: u32,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let inspect = use_inspect();
    let shared = use_shared();
    let lane = Memo::new(move |_| find(&view.read(), from, to));
    let is_cut = move || lane.get().is_some_and(|lane| lane.cut);
    let is_broken = move || lane.get().is_some_and(|lane| lane.is_broken);
    let is_selected = move || lane.get().is_some_and(|lane| lane.selected);
    let segment = Memo::new(move |_| view.read().geometry.lane(RouteEnd::Node(from), RouteEnd::Node(to)));
    // The lane is drawn from left to right, and then turned.
    let angle = move || {
        let heading = segment.read().heading();
        heading.y.atan2(heading.x).to_degrees()
    };
    let transform = move || format!("{} rotate({:.2})", translate(segment.read().from), angle());
    let length = move || segment.read().length();
    let cross_position =
        move || view.read().geometry.cut((RouteEnd::Node(from), RouteEnd::Node(to)), &segment.read());
    // The cross is turned back, so that it never looks like a plus.
    let cross_transform = move || {
        let distance = segment.read().from.distance(cross_position());
        let scale = view.read().geometry.cross_scale(from, to);
        format!("translate({distance:.1} 0) rotate({:.2}) scale({scale:.2})", -angle())
    };
    // If both directions are alike, the link is one line, and each lane draws half of it. If only one is cut, each lane
    // is an arrow of full length.
    let line = move || match cuts.get() {
        Cuts::One => format!("M{SHAFT_START_GAP:.0} 0H{:.1}", length() - SHAFT_END_GAP),
        _ => format!("M{:.1} 0H0", length() / 2.0),
    };
    let state = move || match (is_cut(), is_broken()) {
        (true, _) => t!("state of a link" => "cut"),
        (false, true) => t!("state of a link" => "losing everything"),
        (false, false) => t!("state of a link" => "working"),
    };
    let label = move || {
        tr!(
            "link from {sender} to {receiver}, {state}",
            sender = node_name(from)(),
            receiver = node_name(to)(),
            state = state()
        )
    };
    let tooltip = move || {
        if cuts.get() == Cuts::None { t!("Click to cut this link") } else { t!("Click to heal this link") }
    };
    let is_cause = move || shared.causes.read().links_used.contains(&(from, to)).then_some("true");
    let has_inspector = move || untrack(|| shared.shows(Part::Inspector));
    let toggle = move |press: Press| {
        // The lane may have kept the focus from a page that had links to cut.
        if !untrack(|| shared.shows(Part::Cuts)) {
            return;
        }
        let msg = if press.with_shift {
            if untrack(is_cut) { ClusterMsg::Heal { from, to } } else { ClusterMsg::Cut { from, to } }
        } else if cuts.get_untracked() == Cuts::None {
            ClusterMsg::CutBoth(from, to)
        } else {
            ClusterMsg::HealBoth(from, to)
        };
        dispatcher.send(msg);
        dispatcher.select(if has_inspector() { Selection::Link { from, to } } else { Selection::Nothing });
    };
    let show_settings = move |event: MouseEvent| {
        if has_inspector() {
            event.prevent_default();
            inspect(Selection::Link { from, to });
        }
    };
    // Without `-1`, Chromium makes a tab stop of every SVG element that listens for the focus.
    let tab_index = move || if shared.shows(Part::Cuts) && focused.get() == (from, to) { "0" } else { "-1" };
    view! {
        <g
            class="lane"
            role="button"
            data-link=name(from, to)
            transform=transform
            tabindex=tab_index
            data-cut=move || is_cut().to_string()
            data-broken=move || is_broken().then_some("true")
            data-led=move || lane.get()?.led_hue.map(|_| "true")
            data-cause=is_cause
            data-selected=move || is_selected().to_string()
            aria-pressed=move || is_cut().to_string()
            aria-label=label
            aria-description=tooltip
            use:pressable=toggle
            on:focus=move |_| focused.set((from, to))
            on:contextmenu=show_settings
        >
            <rect class="lane-hit" width=move || format!("{:.1}", length()) height=HIT_WIDTH rx="3"></rect>
            <path class="lane-line" d=line></path>
            <path class="lane-arrow" d=move || format!("M{:.1} 0{ARROW_HEAD}", length() - TIP_GAP)></path>
            <path class="lane-cross" d=CUT_CROSS transform=cross_transform></path>
        </g>
    }
}

fn find(view: &LinksView, from: u32, to: u32) -> Option<LaneView> {
    view.lanes.iter().find(|lane| (lane.from, lane.to) == (from, to)).copied()
}

/// Returns the selector of a lane's element.
pub(super) fn selector(from: u32, to: u32) -> String {
    format!("[data-link=\"{}\"]", name(from, to))
}

/// Returns the name of the link for `data-link`.
fn name(from: u32, to: u32) -> String {
    format!("node-{from}:node-{to}")
}
