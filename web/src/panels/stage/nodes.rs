//! The nodes of the ring. Shape and text show a node's role, colour and number its term.

use leptos::prelude::*;

use super::what_if::Notes;
use crate::model::stage::MemberKind;
use crate::model::what_if::{Chance, NodeNote};
use crate::model::{CountedVote, NodeState, NodeView, StageView, hue};
use crate::msg::Selection;
use crate::state::{use_dispatcher, use_shared};
use crate::ui::{For, pressable};

/// Minimum scale at which a node shows more than its name.
const TINY: f64 = 0.58;

/// All nodes. `focus_menu` is set to true when a menu is opened by keyboard.
#[component]
pub(super) fn Nodes(stage: Signal<StageView>, focus_menu: RwSignal<bool>) -> impl IntoView {
    let scale = move || format!("{:.2}", stage.read().geometry.scale);
    let is_tiny = move || stage.read().geometry.scale < TINY;
    view! {
        <g class="nodes" style=("--scale", scale) data-tiny=move || is_tiny().to_string()>
            <For each=move || 0..stage.read().nodes.len() as u32 key=|node| *node let:node>
                <Node stage node focus_menu/>
            </For>
        </g>
    }
}

#[component]
fn Node(stage: Signal<StageView>, node: u32, focus_menu: RwSignal<bool>) -> impl IntoView {
    let view = Memo::new(move |_| stage.read().nodes.get(node as usize).cloned().unwrap_or_default());
    let what_if = use_shared().what_if;
    let note = Memo::new(move |_| what_if.read().nodes.get(node as usize).cloned().unwrap_or_default());
    let transform = move || {
        let geometry = stage.read().geometry;
        format!("translate({}) scale({:.3})", geometry.node(node), geometry.scale)
    };
    view! {
        <g transform=transform>
            <Button view note node focus_menu/>
            <Labels view node/>
            <Notes stage note/>
        </g>
    }
}

#[component]
fn Button(
    view: Memo<NodeView>,
    note: Memo<NodeNote>,
    node: u32,
    focus_menu: RwSignal<bool>,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let causes = use_shared().causes;
    let select = move |by_keyboard| {
        focus_menu.set(by_keyboard);
        dispatcher.select(Selection::Node(node));
    };
    let would_lose = move || note.read().loss.as_ref().map(|loss| loss.any.to_string());
    let is_cause = move || causes.read().spans.contains_key(&node).then_some("true");
    view! {
        <g
            class="node"
            role="button"
            tabindex="0"
            data-node=format!("node-{node}")
            data-role=move || view.read().state.name()
            data-term=move || view.read().term
            data-commit=move || view.read().commit_index
            data-last-index=move || view.read().last_index
            data-hue=move || hue(view.read().term)
            data-disk=move || view.read().waits_for_disk.to_string()
            data-timer=move || view.read().has_timer.to_string()
            data-votes=move || (view.read().member == MemberKind::Voter).to_string()
            aria-label=move || view.read().label() + &note.read().spoken()
            data-could-win=move || note.read().chance.map(Chance::name)
            data-would-lose=would_lose
            aria-pressed=move || view.read().selected.to_string()
            data-cause=is_cause
            use:pressable=select
        >
            // The braces keep Leptos from treating a circle as constant, which would put it into an additional group.
            <circle class="node-halo" r={59}></circle>
            <circle class="node-track" r={52}></circle>
            <circle class="node-crown-ring" r={52}></circle>
            <circle class="node-body" r={44}></circle>
            <circle class="node-hatch" r={44}></circle>
            <circle class="node-disk" r={48}></circle>
            <path class="node-crown" d={"M-13 -20l4 -10 5 6 4 -9 4 9 5 -6 4 10z"}></path>
            <path class="node-cross" d={"M-6 -31l12 12m0 -12l-12 12"}></path>
            <path class="node-bars" d={"M-4 -31v11M4 -31v11"}></path>
            <path class="node-mute" d={"M-7 -25a7 7 0 1 0 14 0a7 7 0 1 0 -14 0M-5 -20L5 -30"}></path>
            <Votes view/>
        </g>
    }
}

/// The votes of a candidate, one circle for each voter.
#[component]
fn Votes(view: Memo<NodeView>) -> impl IntoView {
    let votes = Memo::new(move |_| view.read().votes.clone());
    let pip = |position: usize, vote: CountedVote, first: f64| {
        let name = match vote {
            CountedVote::Granted => "granted",
            CountedVote::Denied => "denied",
            CountedVote::Open => "open",
        };
        view! {
            <g class="pip" data-vote=name transform=format!("translate({:.0} -25)", first + 8.0 * position as f64)>
                <circle r={3}></circle>
                {(vote == CountedVote::Denied).then(|| view! { <path d={"M-2.6 -2.6l5.2 5.2m0 -5.2l-5.2 5.2"}></path> })}
            </g>
        }
    };
    move || {
        let votes = votes.read();
        let first = -4.0 * (votes.len() as f64 - 1.0);
        votes.iter().enumerate().map(|(position, vote)| pip(position, *vote, first)).collect_view()
    }
}

/// The text on a node. It stands beside the button, not in it: a button's text must be part of its accessible name,
/// which says the same in other words.
#[component]
fn Labels(view: Memo<NodeView>, node: u32) -> impl IntoView {
    let term = move || match view.read().state {
        NodeState::Unheard => "?".to_owned(),
        _ => view.read().term.to_string(),
    };
    view! {
        <g class="node-text" aria-hidden="true" data-hue=move || hue(view.read().term)>
            <text translate="no" class="node-name" y="-3">{format!("node-{node}")}</text>
            <text class="node-word" y="12">{move || view.read().word()}</text>
            <text class="node-numbers" y="28">{move || numbers(&view.read())}</text>
            <g class="node-badge" transform="translate(36 -36)">
                <rect x={-16} y="-10.5" width="32" height="21" rx="10.5"></rect>
                <text y="4.5">"T" {term}</text>
            </g>
            <Show when=move || view.read().clock.is_some()>
                <g class="node-clock" transform="translate(-36 -36)">
                    <rect x={-18} y="-10.5" width="36" height="21" rx="10.5"></rect>
                    <text y="4.5">{move || view.read().clock.clone()}</text>
                </g>
            </Show>
        </g>
    }
}

/// Returns the commit index and the last index as text. A crashed node has lost its commit index.
fn numbers(view: &NodeView) -> String {
    match view.state {
        NodeState::Down => format!("{} on disk", view.last_index),
        NodeState::Unheard => String::new(),
        // The node has room for nine characters.
        _ if view.last_index >= 1_000 && view.commit_index == view.last_index => view.last_index.to_string(),
        _ if view.last_index >= 10_000 => {
            format!("{} +{}", view.commit_index, view.last_index.saturating_sub(view.commit_index))
        }
        _ if view.last_index >= 1_000 => format!("{}/{}", view.commit_index, view.last_index),
        _ => format!("{} of {}", view.commit_index, view.last_index),
    }
}
