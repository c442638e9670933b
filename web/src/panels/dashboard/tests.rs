//! Tests of the dashboard in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::analysis::health::Health;
use mini_raft_presenter::msg::{Msg, Selection, SelectionMsg};
use mini_raft_presenter::panels::dashboard::view::{MetricRow, MetricsTable, NodeRow, Overview};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Cluster, LastMinute};
use crate::test_support::{Mounted, attribute, settled};

#[wasm_bindgen_test]
async fn the_cluster_and_its_nodes_are_shown_and_a_node_is_opened_by_its_name() {
    let row = NodeRow { node: 3, state: "leader", term: 5, commit: 142, log: 143, is_untracked: false };
    let overview = Overview { health: Health::Healthy, leaders: 1, nodes: vec![row], ..Overview::default() };
    let view = RwSignal::new(overview);
    let mounted = Mounted::new(move || view! { <div><Cluster view/></div> });
    settled().await;
    let text = mounted.root.text_content().unwrap_or_default();
    for part in ["Healthy", "Total nodes1", "Leaders1", "node-3leader5142143"] {
        assert!(text.contains(part), "{part} in {text}");
    }
    assert!(!text.contains("Without a vote"), "all have one: {text}");
    view.update(|view| {
        view.health = Health::NoMajority;
        view.without_vote = 1;
    });
    settled().await;
    assert!(mounted.find(".tiles").text_content().is_some_and(|text| text.contains("Without a vote1")));
    assert_eq!(attribute(&mounted.find(".health"), "data-health"), "no-majority");
    mounted.button("node-3").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Selection(SelectionMsg::Select(Selection::Node(3)))]);
}

#[wasm_bindgen_test]
async fn the_last_minute_is_shown_in_numbers_and_bars() {
    let metric = MetricRow {
        name: "Operations/sec",
        value: "125.0".to_owned(),
        bar: Some(0.5),
        spark: "0.0,19.0 100.0,1.0".to_owned(),
        ..MetricRow::default()
    };
    let view = RwSignal::new(MetricsTable { rows: vec![metric], ..MetricsTable::default() });
    let mounted = Mounted::new(move || view! { <div><LastMinute view/></div> });
    settled().await;
    assert!(mounted.root.text_content().is_some_and(|text| text.contains("Operations/sec125.0")));
    assert_eq!(attribute(&mounted.find(".metric-part"), "width"), "50.0");
    assert_eq!(attribute(&mounted.find(".metric-spark polyline"), "points"), "0.0,19.0 100.0,1.0");
}
