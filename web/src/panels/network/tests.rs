//! Tests of the network panel in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{ClusterMsg, MemberChange, Msg, NetworkUpdate};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use super::Network;
use crate::test_support::{Mounted, send, settled};

#[wasm_bindgen_test]
async fn a_slider_changes_the_network_and_keeps_the_range_in_order() {
    let mounted = Mounted::new(|| view! { <Network/> });
    settled().await;
    let slide = |position: usize, to: &str| {
        let slider: HtmlInputElement = mounted.all("input[type=range]")[position].clone().unchecked_into();
        slider.set_value(to);
        send(&slider, "change");
        mounted.dispatcher.take()
    };
    let network = |update: NetworkUpdate| [Msg::Cluster(ClusterMsg::Network(update))];
    assert_eq!(slide(2, "20"), network(NetworkUpdate { loss: Some(0.2), ..NetworkUpdate::default() }));
    // The minimum latency moves above the maximum, so the maximum follows.
    let both = NetworkUpdate { latency_ms: Some((125.0, 125.0)), ..NetworkUpdate::default() };
    assert_eq!(slide(0, "50"), network(both));
    mounted.button("Add node-5").click();
    assert_eq!(
        mounted.dispatcher.take(),
        [Msg::Cluster(ClusterMsg::Member { node: 5, change: MemberChange::Add })]
    );
}
