//! Tests of the state machines and the request form in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{ClusterMsg, Msg};
use mini_raft_presenter::panels::state_machines::view::{
    KeyRow, MachinesView, RequestState, RequestView, StateColumn, ValueView,
};
use mini_raft_sim::kv::Op;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use super::form::Form;
use super::{Requests, Values};
use crate::test_support::{Mounted, attribute, send, settled};

/// Mounts three nodes. The first has a key that the second lacks, and the third is down.
async fn machines() -> (RwSignal<MachinesView>, Mounted) {
    let node = |node, up| StateColumn { node, up, applied: 7, ..StateColumn::default() };
    let value = |text: Option<&str>, differs| ValueView { value: text.map(Into::into), differs };
    let view = RwSignal::new(MachinesView {
        nodes: vec![node(0, true), node(1, true), node(2, false)],
        keys: vec![KeyRow {
            key: "city".into(),
            values: vec![value(Some("Oslo"), false), value(None, true), value(None, false)],
        }],
        ..MachinesView::default()
    });
    let mounted =
        Mounted::new(move || view! { <Values view=view.into()/><Form view/><Requests view=view.into()/> });
    settled().await;
    (view, mounted)
}

#[wasm_bindgen_test]
async fn keys_stand_side_by_side_and_differences_are_marked() {
    let (view, mounted) = machines().await;
    assert_eq!(mounted.find("[data-kv='node-0:city']").text_content().as_deref(), Some("Oslo"));
    assert_eq!(mounted.count("[data-kv]"), 1, "who has no such key has no value");
    assert_eq!(mounted.count("td[data-differs='true']"), 1);
    assert_eq!(mounted.find("td[data-differs='true']").text_content().as_deref(), Some("–"));
    for text in ["", "Oslo"] {
        view.update(|view| view.keys[0].values[1] = ValueView { value: Some(text.into()), differs: false });
        settled().await;
        assert_eq!(mounted.find("[data-kv='node-1:city']").text_content().as_deref(), Some(text));
        assert_eq!(mounted.count("td[data-differs='true']"), 0);
    }
    view.set(MachinesView::default());
    settled().await;
    assert_eq!(mounted.count("tbody tr"), 0);
    assert_eq!(mounted.count(".state-empty:not([hidden])"), 1);
}

#[wasm_bindgen_test]
async fn a_request_is_shown_while_it_waits_and_when_it_is_answered() {
    let (view, mounted) = machines().await;
    let request = |state, outcome: &str| RequestView {
        request: 1,
        asked: "set “city” to “Oslo”".to_owned(),
        outcome: outcome.to_owned(),
        state,
        ..RequestView::default()
    };
    view.update(|view| view.requests = vec![request(RequestState::Waiting, "sent to node-0")]);
    settled().await;
    let line = mounted.find(".state-request");
    assert_eq!(attribute(&line, "data-state"), "waiting");
    view.update(|view| view.requests = vec![request(RequestState::Done, "done by node-0 at index 8")]);
    settled().await;
    assert_eq!(attribute(&line, "data-state"), "done");
    assert_eq!(line.text_content().as_deref(), Some("set “city” to “Oslo”done by node-0 at index 8"));
    let answer = mounted.find("[aria-live]").text_content();
    assert_eq!(answer.as_deref(), Some("set “city” to “Oslo”: done by node-0 at index 8"));
}

#[wasm_bindgen_test]
async fn the_form_asks_for_what_its_operation_takes_and_sends_it() {
    let (_, mounted) = machines().await;
    let shown = || mounted.count(".request label:not([hidden], .request-once)");
    let is_hidden = |selector: &str| mounted.find(selector).has_attribute("hidden");
    let fill = |selector: &str, to: &str, event: &str| {
        let field: HtmlInputElement = mounted.find(selector).unchecked_into();
        field.set_value(to);
        send(&field, event);
    };
    let assert_sends = |op: Op, to: Option<u32>| {
        mounted.button("Send").click();
        assert_eq!(mounted.dispatcher.take(), [Msg::Cluster(ClusterMsg::Request { op, to, once: false })]);
    };
    assert_eq!((shown(), is_hidden(".request-expected")), (4, true), "a set takes no expected value");
    assert_sends(Op::Set { key: "city".into(), value: "Oslo".into() }, None);

    fill(".request-operation select", "cas", "change");
    settled().await;
    assert_eq!((shown(), is_hidden(".request-expected")), (5, false));
    assert_sends(Op::Cas { key: "city".into(), value: "Oslo".into(), expected: None }, None);
    fill(".request-expected input", "Oslo", "input");
    fill(".request-value input", "Rome", "input");
    fill(".request-to select", "1", "change");
    assert_sends(
        Op::Cas { key: "city".into(), value: "Rome".into(), expected: Some("Oslo".into()) },
        Some(1),
    );

    fill(".request-operation select", "get", "change");
    settled().await;
    assert_eq!((shown(), is_hidden(".request-value")), (3, true), "a read has no value");
    assert_sends(Op::Get { key: "city".into() }, Some(1));
}
