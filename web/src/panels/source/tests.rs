//! Tests of the source in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{LiveMsg, Msg};
use wasm_bindgen_test::wasm_bindgen_test;

use super::Source;
use crate::browser::{Connection, ServingNode};
use crate::state::use_dispatcher;
use crate::test_support::{Mounted, attribute, settled};

/// The page may be mounted before its node has answered.
#[wasm_bindgen_test]
async fn the_cluster_can_be_watched_once_its_node_is_known() {
    let node = RwSignal::new(None);
    let mounted = Mounted::new(move || {
        provide_context(Connection::new(node, use_dispatcher()));
        view! { <Source/> }
    });
    settled().await;
    assert_eq!(attribute(&mounted.find(".source"), "data-source"), "simulation");
    assert_eq!(
        (mounted.find("b").text_content().as_deref(), mounted.count("button")),
        (Some("Simulation"), 0)
    );
    node.set(Some(ServingNode { name: "node-1".to_owned(), chaos: false }));
    settled().await;
    mounted.button("Watch the cluster").click();
    assert_eq!(
        mounted.dispatcher.take(),
        [Msg::Live(LiveMsg::Connect { by: "node-1".to_owned(), chaos: false })]
    );
}
