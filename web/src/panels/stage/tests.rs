//! Tests of the stage in a real browser: the attributes that tests and scripts rely on, and the `Msg`s that the stage
//! sends.

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::nodes::{LaneView, NodeView, StageView};
use mini_raft_presenter::graphics::node_state::NodeState;
use mini_raft_presenter::graphics::plane::Point;
use mini_raft_presenter::msg::{ClusterMsg, Msg, Selection, SelectionMsg};
use mini_raft_presenter::panels::stage::view::links_view;
use mini_raft_presenter::stage_layout::geometry::Geometry;
use mini_raft_presenter::stage_layout::messages_in_flight::{
    MessageShape, MessageStyle, MessageWords, Motion, PillLook, PlacedFlight,
};
use wasm_bindgen_test::wasm_bindgen_test;

use super::Animation;
use super::lanes::Lanes;
use super::messages::Messages;
use super::nodes::Nodes;
use super::power::PowerButtons;
use crate::test_support::{Mounted, attribute, settled};

fn leader() -> NodeView {
    NodeView {
        node: 0,
        state: NodeState::Leader,
        term: 3,
        commit_index: 11,
        last_index: 13,
        ..NodeView::default()
    }
}

fn stage() -> StageView {
    let lane = |from, to| LaneView { from, to, ..LaneView::default() };
    let follower = NodeView { node: 1, state: NodeState::Follower, ..leader() };
    StageView { nodes: vec![leader(), follower], lanes: vec![lane(0, 1), lane(1, 0)], ..StageView::default() }
}

fn ring(stage: RwSignal<StageView>) -> impl IntoView {
    view! {
        <svg><Nodes scene=Signal::default() stage=stage.into()/></svg>
        <PowerButtons stage=stage.into()/>
    }
}

#[wasm_bindgen_test]
async fn a_node_says_what_it_is_by_attributes_and_words() {
    let view = RwSignal::new(stage());
    let mounted = Mounted::new(move || ring(view));
    let node = mounted.find("[data-node='node-0']");
    for (name, value) in [
        ("data-role", "leader"),
        ("data-term", "3"),
        ("data-commit", "11"),
        ("data-last-index", "13"),
        ("role", "button"),
        ("aria-label", "node-0, leader, term 3"),
    ] {
        assert_eq!(attribute(&node, name), value);
    }
    let text = mounted.root.text_content().unwrap_or_default();
    for word in ["node-0", "leader", "term 3"] {
        assert!(text.contains(word), "{word} in {text}");
    }

    view.update(|view| view.nodes[0] = NodeView { state: NodeState::Down, commit_index: 0, ..leader() });
    settled().await;
    assert_eq!(attribute(&node, "data-role"), "down");
    assert!(mounted.find(".node-text").text_content().unwrap_or_default().contains("down"));
}

#[wasm_bindgen_test]
async fn a_click_on_a_node_selects_it() {
    let mounted = Mounted::new(|| ring(RwSignal::new(stage())));
    mounted.click("[data-node='node-1'] .node-body");
    assert_eq!(mounted.dispatcher.take(), [Msg::Selection(SelectionMsg::Select(Selection::Node(1)))]);
}

#[wasm_bindgen_test]
async fn the_power_button_crashes_and_restarts_a_node() {
    let view = RwSignal::new(stage());
    let mounted = Mounted::new(move || ring(view));
    mounted.button("Crash node-1").click();
    assert!(mounted.dispatcher.take().contains(&Msg::Cluster(ClusterMsg::Crash(1))));
    view.update(|view| view.nodes[1].state = NodeState::Down);
    settled().await;
    mounted.button("Restart node-1").click();
    assert!(mounted.dispatcher.take().contains(&Msg::Cluster(ClusterMsg::Restart(1))));
}

#[wasm_bindgen_test]
async fn a_click_cuts_a_link_both_ways_and_heals_it_if_either_way_is_cut() {
    let view = RwSignal::new(stage());
    let links = Signal::derive(move || links_view(&view.read()));
    let mounted = Mounted::new(move || view! { <svg><Lanes view=links/></svg> });
    let lane = mounted.find("[data-link='node-0:node-1']");
    assert_eq!(attribute(&lane, "data-cut"), "false");
    mounted.click("[data-link='node-0:node-1'] .lane-hit");
    assert!(mounted.dispatcher.take().contains(&Msg::Cluster(ClusterMsg::CutBoth(0, 1))));

    view.update(|view| view.lanes[0].cut = true);
    settled().await;
    assert_eq!(attribute(&lane, "data-cut"), "true");
    assert_eq!(attribute(&mounted.find("[data-link='node-1:node-0']"), "data-cut"), "false");
    mounted.click("[data-link='node-0:node-1'] .lane-hit");
    assert!(mounted.dispatcher.take().contains(&Msg::Cluster(ClusterMsg::HealBoth(0, 1))));
}

/// Messages get the attributes that scripts look for, move, and leave their elements to later messages. A user's words
/// stay text.
#[wasm_bindgen_test]
async fn the_animation_reuses_the_elements_of_messages() {
    let mounted = Mounted::new(|| view! { <svg><Messages/></svg> });
    let mut animation = Animation::default();
    let heading = Point { x: 1.0, y: 0.0 };
    let at = |id: u64, x: f64| PlacedFlight {
        id,
        at: Point { x: 100.0 + x, y: 20.0 },
        heading,
        motion: Motion::Flying,
        cut: None,
        is_quiet: false,
    };
    let face = |_| {
        Some(MessageStyle {
            kind: "client-request",
            from: "c1".to_owned(),
            to: "node-2".to_owned(),
            shape: MessageShape::Call,
            words: Some(MessageWords {
                plain: "set <b>".to_owned(),
                exact: None,
                value: None,
                look: PillLook::Request,
            }),
            hue: None,
            label: "a request".to_owned(),
        })
    };
    animation.place(&[at(1, 10.0), at(2, 30.0)], &Geometry::default(), false, None, face);
    let message = mounted.find("[data-message='1']");
    for (name, value) in [("data-kind", "client-request"), ("data-from", "c1"), ("data-to", "node-2")] {
        assert_eq!(attribute(&message, name), value);
    }
    assert_eq!(mounted.find("[data-message='1'] text").text_content().as_deref(), Some("set <b>"));
    assert_eq!(mounted.count("b"), 0);
    let before = attribute(&message, "transform");
    animation.place(&[at(1, 12.0), at(2, 30.0)], &Geometry::default(), true, Some(1), face);
    assert_ne!(attribute(&message, "transform"), before);
    assert_eq!(attribute(&message, "data-selected"), "true");

    let elements = mounted.count(".message");
    animation.place(&[at(3, 5.0)], &Geometry::default(), true, None, face);
    assert_eq!(mounted.count("[data-message]"), 1);
    animation.place(&[at(3, 6.0), at(4, 5.0)], &Geometry::default(), true, None, face);
    assert_eq!((mounted.count("[data-message]"), mounted.count(".message")), (2, elements));
}
