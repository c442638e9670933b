//! The strip in a real browser: what it offers, and the `Msg`s that it sends.

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::menu::{MenuItem, menu_view};
use mini_raft_presenter::cluster_view::nodes::{NodeView, StageView};
use mini_raft_presenter::graphics::node_state::NodeState;
use mini_raft_presenter::msg::{ClusterMsg, Msg, Selection, SelectionMsg};
use mini_raft_presenter::panels::stage::strip::{MessageView, StripView};
use wasm_bindgen_test::wasm_bindgen_test;

use super::Strip;
use crate::test_support::{Mounted, settled};

fn strip_of_server(state: NodeState) -> Option<StripView> {
    let server = NodeView { state, commit_index: 1, ..NodeView::default() };
    menu_view(&StageView { nodes: vec![server], ..StageView::default() }, 0).map(StripView::Server)
}

/// Returns the names of the actions, each disabled one in brackets.
fn actions(mounted: &Mounted) -> Vec<String> {
    let name = |button: &web_sys::Element| {
        let name = button.text_content().unwrap_or_default();
        if button.has_attribute("disabled") { format!("({name})") } else { name }
    };
    mounted.all(".actions button").iter().map(name).collect()
}

#[wasm_bindgen_test]
async fn more_appends_what_applies_and_no_action_leaves_its_place() {
    let view = RwSignal::new(strip_of_server(NodeState::Leader));
    let mounted = Mounted::new(move || view! { <Strip view=view.into()/> });
    assert_eq!(actions(&mounted), ["Crash", "Pause", "Take snapshot"]);
    mounted.button("More").click();
    settled().await;
    assert_eq!(actions(&mounted)[3..], ["Fast clock", "Slow disk", "Remove", "Make a learner"]);

    view.set(strip_of_server(NodeState::Down));
    settled().await;
    assert_eq!(actions(&mounted)[..4], ["(Crash)", "(Pause)", "(Take snapshot)", "Fast clock"]);
    assert_eq!(actions(&mounted)[7..], ["Restart", "Wipe disk"]);
    mounted.button("Restart").click();
    assert_eq!(
        mounted.dispatcher.take(),
        [Msg::Cluster(ClusterMsg::Restart(0)), Msg::Selection(SelectionMsg::LeaveStrip)]
    );
}

#[wasm_bindgen_test]
async fn arrows_move_the_focus_through_the_actions_and_escape_closes_the_strip() {
    let mounted = Mounted::new(|| view! { <Strip view=Signal::stored(strip_of_server(NodeState::Leader))/> });
    mounted.button("Crash").focus().expect("it is a button");
    for (key, name) in [("ArrowDown", "Pause"), ("ArrowUp", "Crash")] {
        mounted.press("button:focus", key);
        settled().await;
        assert_eq!(mounted.find("button:focus").text_content().as_deref(), Some(name));
    }
    mounted.press("button:focus", "Escape");
    assert_eq!(mounted.dispatcher.take(), [Msg::Selection(SelectionMsg::Select(Selection::Nothing))]);
}

fn items(id: u64, hold: ClusterMsg, under_way: bool) -> Vec<MenuItem> {
    let name = if hold == ClusterMsg::Hold(id) { "Hold" } else { "Release" };
    let item = |name, key, msg, enabled| MenuItem {
        name,
        key,
        msg,
        applies: enabled,
        enabled,
        why_not: String::new(),
    };
    vec![item("Drop", 'D', ClusterMsg::Drop(id), under_way), item(name, 'H', hold, true)]
}

#[wasm_bindgen_test]
async fn a_selected_message_is_read_and_dropped() {
    let view = RwSignal::new(Some(StripView::Message(MessageView {
        id: 17,
        title: "heartbeat".to_owned(),
        from: "node-1".to_owned(),
        to: "node-3".to_owned(),
        items: items(17, ClusterMsg::Hold(17), true),
        ..MessageView::default()
    })));
    let mounted = Mounted::new(move || view! { <Strip view=view.into()/> });
    let heading = || mounted.find("h2").text_content().unwrap_or_default();
    assert_eq!(heading().trim(), "node-1 → node-3 heartbeat");
    let (drop, hold) = ("[aria-keyshortcuts=D]", "[aria-keyshortcuts=H]");
    mounted.click_by_pointer(drop);
    assert_eq!(
        mounted.dispatcher.take(),
        [Msg::Cluster(ClusterMsg::Drop(17)), Msg::Selection(SelectionMsg::LeaveStrip)]
    );
    // After a click by keyboard, the selection moves to another message.
    mounted.click(drop);
    assert_eq!(mounted.dispatcher.take(), [Msg::MenuKey { key: 'D', focused: None }]);

    // The next message appears in the same strip, so that its buttons keep the focus.
    let (drop, hold) = (mounted.find(drop), mounted.find(hold));
    let (title, items) = ("PreVote".to_owned(), items(18, ClusterMsg::Release(18), false));
    view.set(Some(StripView::Message(MessageView { id: 18, title, items, ..MessageView::default() })));
    settled().await;
    assert!(heading().ends_with("PreVote"));
    assert!(drop.is_connected() && drop.has_attribute("disabled"));
    assert_eq!(hold.text_content().as_deref(), Some("Release"));
    mounted.click_by_pointer("[aria-keyshortcuts=H]");
    assert!(mounted.dispatcher.take().contains(&Msg::Cluster(ClusterMsg::Release(18))));

    view.set(None);
    settled().await;
    assert_eq!(mounted.count("section"), 0);
}
