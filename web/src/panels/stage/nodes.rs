//! The nodes of the ring. Fill, shape and word show a node's role; colour and number show its term.

use leptos::prelude::*;
use mini_raft_course::glossary;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_presenter::analysis::membership::MemberKind;
use mini_raft_presenter::cluster_view::nodes::{NodeView, StageView};
use mini_raft_presenter::graphics::node_state::NodeState;
use mini_raft_presenter::graphics::term_colour::hue;
use mini_raft_presenter::i18n::{self, in_english};
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::stage::scene::Scene;
use mini_raft_presenter::panels::stage::servers::Face;
use mini_raft_presenter::panels::stage::shapes::CROWN;
use mini_raft_presenter::panels::stage::timers::timer_sentences;
use mini_raft_presenter::panels::stage::values::{
    ValueView, WIDTH, fitted_name, last_line_scale, role_scale, term_label,
};
use mini_raft_presenter::panels::what_if::view::Chance;
use mini_raft_presenter::stage_layout::geometry::{Geometry, RouteEnd};
use mini_raft_presenter::text::server::{OLD_LEADER, short_term};

use super::canvas::TIMER_RADIUS;
use super::strip::FIRST_ACTION;
use crate::browser;
use crate::state::{Refresh, deduplicated, use_dispatcher, use_run, use_shared};
use crate::ui::{For, Press, Show, named, node_name, pressable};

/// Minimum scale at which a node has room for three lines.
const TINY: f64 = 0.52;
/// The radii of a node's circles, in the units of its drawing.
const HALO_RADIUS: i32 = 59;
const SHADOW_RADIUS: i32 = 54;
const INNER_RADIUS: i32 = 48;
const TICK_RADIUS: i32 = 17;

#[component]
pub(super) fn Nodes(stage: Signal<StageView>, scene: Signal<Scene>) -> impl IntoView {
    let shared = use_shared();
    let geometry = deduplicated(move || stage.read().geometry.clone());
    let count = deduplicated(move || stage.read().nodes.len() as u32);
    let transform = move |node| {
        let geometry = geometry.get();
        format!("translate({}) scale({:.3})", geometry.node(node), geometry.scale)
    };
    // While the stage is about two nodes, the others have only a body and a name.
    let is_bystander = move |node| !geometry.read().shows(RouteEnd::Node(node));
    // While a lesson highlights some nodes, the others recede.
    let recedes = move |node| shared.highlight.read().leaves_out(node);
    let timers = use_run()
        .view(Refresh::Text, |session| timer_sentences(session.world(), session.player.is_playing()));
    view! {
        <g
            class="nodes"
            style=("--small", move || format!("{:.1}px", geometry.read().node_font()))
            data-tiny=move || (geometry.read().scale < TINY).to_string()
        >
            <For each=move || 0..count.get() key=|node| *node let:node>
                {
                    let view = node_without_indexes(stage, node);
                    let face = deduplicated(move || scene.read().faces.get(node as usize).cloned().unwrap_or_default());
                    let timer = Memo::new(move |_| {
                        if !shared.shows(Part::Timers) || is_bystander(node) {
                            return None;
                        }
                        timers.read().get(node as usize)?.as_deref().map(named)
                    });
                    view! {
                        <g transform=move || transform(node) class:bystander=move || is_bystander(node) class:receded=move || recedes(node)>
                            <Button stage view face node/>
                            <Words view face node geometry/>
                            // The ring itself is on the canvas, which a screen reader cannot see.
                            <circle r=TIMER_RADIUS fill="none" role=move || timer.read().as_ref().map(|_| "img") aria-label=move || timer.get()></circle>
                        </g>
                    }
                }
            </For>
        </g>
    }
}

/// Returns a signal of one node of the stage, without the indexes of its log. They change with each entry, which would
/// wake all of the node's attributes and words.
pub(super) fn node_without_indexes(stage: Signal<StageView>, node: u32) -> Signal<NodeView> {
    deduplicated(move || {
        let view = stage.read().nodes.get(node as usize).cloned().unwrap_or_default();
        NodeView { commit_index: 0, last_index: 0, ..view }
    })
}

/// Returns the word for a node's state, or `None` if that would be a role that has not been introduced.
pub(super) fn state_word(view: &NodeView, parts: Parts) -> Option<&'static str> {
    let is_role =
        !matches!(view.state, NodeState::Down | NodeState::Unheard | NodeState::Paused | NodeState::Silent);
    if is_role && !parts.has(Part::Roles) {
        return None;
    }
    if view.state == NodeState::PreCandidate && !parts.has(Part::PreCandidates) {
        return Some(NodeState::Candidate.word());
    }
    Some(view.word())
}

/// Returns the entry of the glossary that explains [`state_word`].
fn glossary_id(view: &NodeView, parts: Parts) -> Option<&'static str> {
    if !parts.has(Part::Roles) {
        return None;
    }
    match (view.state, view.shown_member()) {
        (NodeState::Leader, _) => Some("leader"),
        (NodeState::PreCandidate, _) if parts.has(Part::PreCandidates) => Some("pre-candidate"),
        (NodeState::Candidate | NodeState::PreCandidate, _) => Some("candidate"),
        (NodeState::Follower, MemberKind::Voter) => Some("follower"),
        (NodeState::Follower, MemberKind::Learner) => Some("learner"),
        _ => None,
    }
}

/// Returns the words for a node's term, if it is known and terms have been introduced.
pub(super) fn term_words(view: &NodeView, parts: Parts) -> Option<String> {
    (parts.has(Part::Terms) && view.state != NodeState::Unheard).then(|| term_label(view.term))
}

/// The shapes of a node, as a button that selects it. The style sheet shows or hides each shape by the `data-`
/// attributes. `face` has what the stage says about the node besides its role and term.
#[component]
fn Button(stage: Signal<StageView>, view: Signal<NodeView>, face: Signal<Face>, node: u32) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let what_if =
        Memo::new(move |_| shared.what_if.read().nodes.get(node as usize).cloned().unwrap_or_default());
    let select = move |press: Press| {
        if !shared.answer.choose(Selection::Node(node)) {
            dispatcher.select(Selection::Node(node));
            if press.by_keyboard {
                browser::focus_once_drawn(FIRST_ACTION);
            }
        }
    };
    let is_chosen = Memo::new(move |_| shared.answer.has(Selection::Node(node)));
    let tick = move || (is_chosen.get() == Some(true)).then(|| tick(&stage.read().geometry, node));
    let role = Memo::new(move |_| glossary_id(&view.read(), shared.parts.get()));
    let tooltip = move || {
        let role = role
            .get()
            .and_then(glossary::definition)
            .map(|definition| i18n::translate(definition.meaning).to_owned());
        face.read().sentence().into_iter().chain(role).collect::<Vec<_>>().join("\n")
    };
    let would_lose = move || what_if.read().loss.as_ref().map(|loss| loss.any.to_string());
    let is_cause = move || shared.causes.read().spans.contains_key(&node).then_some("true");
    let shown_name = node_name(node);
    let is_highlighted = move || shared.highlight.read().nodes.contains(&node);
    view! {
        <g
            class="node"
            class:no-vote=move || view.read().shown_member() != MemberKind::Voter
            class:highlighted=is_highlighted
            role="button"
            tabindex="0"
            data-node=format!("node-{node}")
            data-role=move || view.read().state.name()
            data-shape=move || state_word(&view.read(), shared.parts.get()).map(|_| view.read().state.name())
            data-term=move || view.read().term
            data-commit=move || stage.read().nodes.get(node as usize).map(|view| view.commit_index)
            data-last-index=move || stage.read().nodes.get(node as usize).map(|view| view.last_index)
            data-hue=move || view.read().hue()
            data-disk=move || (view.read().waits_for_disk && shared.shows(Part::Laboratory)).to_string()
            data-votes=move || (view.read().member == MemberKind::Voter).to_string()
            aria-label=move || view.read().button_name(&shown_name()) + &what_if.read().spoken()
            aria-description=move || face.read().sentence()
            data-deposed=move || face.read().is_deposed.then_some("true")
            data-wrong=move || face.read().is_wrong.then_some("true")
            data-could-win=move || what_if.read().chance.map(Chance::name)
            data-would-lose=would_lose
            aria-pressed=move || is_chosen.get().unwrap_or(view.read().selected).to_string()
            data-cause=is_cause
            use:pressable=select
        >
            {leptos::svg::title().child(tooltip)}
            {node_shapes()}
            {tick}
        </g>
    }
}

/// All shapes that a node can have. The legend draws them too.
pub fn node_shapes() -> AnyView {
    view! {
        <circle class="node-shadow" r=SHADOW_RADIUS></circle>
        <circle class="node-halo" r=HALO_RADIUS></circle>
        <circle class="node-body" r=TIMER_RADIUS></circle>
        <circle class="node-hatch" r=TIMER_RADIUS></circle>
        <circle class="node-disk" r=INNER_RADIUS></circle>
        <circle class="node-dashes" r=INNER_RADIUS></circle>
        <path class="node-crown" d=CROWN></path>
        // The braces keep Leptos from treating a path as constant, which would put it into an additional group.
        <path class="node-bars" d={"M-4.5 -37v13M4.5 -37v13"}></path>
        <path class="node-mute" d={"M-7 -30a7 7 0 1 0 14 0a7 7 0 1 0 -14 0M-5 -25L5 -35"}></path>
    }
    .into_any()
}

/// The mark of a node that the student has chosen as an answer. It stands opposite the power button.
fn tick(geometry: &Geometry, node: u32) -> impl IntoView + use<> {
    let is_button_left = geometry.power_button(node).centre.x < geometry.node(node).x;
    view! {
        <g class="node-chosen" class:right=is_button_left>
            <circle r=TICK_RADIUS></circle>
            <path d={"M-8 0l6 6l10 -12"}></path>
        </g>
    }
}

/// The text of a node: its name, its value, its role and its term. It is not
/// in the button, because a button's text must be part of its accessible name, which says the same in other words.
///
/// There are up to three lines. The name is on top. The middle has the value, or else the role. The last line has the
/// term, and in a large node with a value also the role.
#[component]
fn Words(view: Signal<NodeView>, face: Signal<Face>, node: u32, geometry: Signal<Geometry>) -> impl IntoView {
    let shared = use_shared();
    let word = deduplicated(move || {
        // The badge beside a deposed leader usually calls it that. While the badge has rows of dots instead, the word
        // for the role does.
        let is_old = face.with(|face| face.is_deposed && !face.counts.is_empty())
            && view.read().state == NodeState::Leader;
        if is_old { Some(OLD_LEADER.get()) } else { state_word(&view.read(), shared.parts.get()) }
    });
    let has_value = deduplicated(move || face.read().value.is_some());
    let is_large = move || geometry.read().has_large_nodes();
    let term = Memo::new(move |_| {
        let words = term_words(&view.read(), shared.parts.get())?;
        Some(if is_large() && !has_value.get() { words } else { short_term(view.read().term) })
    });
    let is_highlighted = move |part| move || shared.highlights(part);
    // The name, and the width to which its letters are narrowed if it is long.
    let name = move || fitted_name(&shared.names.read().node(node));
    // In a message log, the role and the term may be inferred instead of proven.
    let is_role_inferred = Memo::new(move |_| view.read().is_role_inferred);
    let is_term_inferred = Memo::new(move |_| view.read().is_term_inferred);
    let value = move |value: ValueView| {
        view! {
            <text
                translate="no"
                class="node-value"
                class:unset=!value.is_set
                data-hue=move || face.read().lit_term.and_then(hue)
                class:highlighted=is_highlighted(Part::Data)
                font-size=value.size
                textLength=value.is_condensed.then_some(WIDTH)
                lengthAdjust="spacingAndGlyphs"
            >
                <tspan>{value.key}</tspan>
                {if value.is_quoted { format!("“{}”", value.words) } else { value.words }}
            </text>
        }
    };
    let role = move || {
        view! {
            <tspan class="node-word" class:highlighted=is_highlighted(Part::Roles) font-style=italic_if(is_role_inferred)>
                {move || word.get()} {question_mark_if(is_role_inferred)}
            </tspan>
        }
    };
    let term_span = move || {
        view! {
            <tspan class="node-term" class:highlighted=is_highlighted(Part::Terms) font-style=italic_if(is_term_inferred)>
                {move || term.get()} {question_mark_if(is_term_inferred)}
            </tspan>
        }
    };
    // In a small server, the value takes the place of the role, which its shape shows too.
    let has_role_below = move || word.read().is_some() && has_value.get() && is_large();
    let has_middle = move || word.read().is_some() && !has_value.get();
    let has_last = move || has_role_below() || term.read().is_some();
    // SVG text does not wrap, so a long line shrinks to fit into the node.
    let middle_scale = move || word.get().map(|word| role_scale(word, &geometry.read()));
    let dot = move || term.read().is_some().then_some(" · ");
    let last_scale = move || {
        let role = word.get();
        let separator = dot().unwrap_or_default();
        let term = term.get().unwrap_or_default();
        let words = match role {
            Some(role) if has_role_below() => format!("{role}{separator}{term}"),
            _ => term,
        };
        last_line_scale(&words, &geometry.read())
    };
    view! {
        <g
            class="node-text"
            aria-hidden="true"
            data-hue=move || view.read().hue()
            data-agreement=move || face.read().value.as_ref().map(|value| value.agreement.name())
            data-word=move || in_english(|| state_word(&view.read(), shared.parts.get()))
        >
            <text translate="no" class="node-name" textLength=move || name().1 lengthAdjust="spacingAndGlyphs">{move || name().0}</text>
            <For each=move || face.get().value key=|value| (value.key.clone(), value.words.clone(), value.size, value.is_condensed) children=value/>
            <Show when=has_middle><text class="node-middle" style:scale=middle_scale>{role}</text></Show>
            <Show when=has_last>
                <text class="node-last" style:scale=last_scale><Show when=has_role_below>{role} {dot}</Show> {term_span}</text>
            </Show>
        </g>
    }
}

fn italic_if(is_inferred: Memo<bool>) -> impl Fn() -> Option<&'static str> + Copy {
    move || is_inferred.get().then_some("italic")
}

fn question_mark_if(is_inferred: Memo<bool>) -> impl Fn() -> Option<&'static str> + Copy {
    move || is_inferred.get().then_some("?")
}
