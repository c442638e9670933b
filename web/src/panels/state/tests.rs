//! Tests of the state machines and the request form in a real browser.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlInputElement, HtmlSelectElement};

use super::Machines;
use super::form::RequestForm;
use super::view::{KeyRow, MachinesView, RequestState, RequestView, StateColumn, ValueView};
use crate::mounted::{Mounted, attribute, send, settled};
use crate::wish::{Act, OperationKind, RequestWish, Wish};

fn machines() -> MachinesView {
    let node = |node, up| StateColumn { node, up, applied: 7, behind: false };
    let value = |text: Option<&str>, differs| ValueView { value: text.map(Into::into), differs };
    MachinesView {
        nodes: vec![node(0, true), node(1, true), node(2, false)],
        keys: vec![KeyRow {
            key: "city".into(),
            values: vec![value(Some("Oslo"), false), value(None, true), value(None, false)],
        }],
        ..MachinesView::default()
    }
}

#[wasm_bindgen_test]
async fn keys_stand_side_by_side_and_differences_are_marked() {
    let view = RwSignal::new(machines());
    let mounted = Mounted::new(move || view! { <Machines view/> });
    settled().await;
    let oslo = mounted.find("[data-kv='node-0:city']");
    assert_eq!(oslo.text_content().as_deref(), Some("Oslo"));
    assert_eq!(mounted.count("[data-kv]"), 1, "who has no such key has no value");
    assert_eq!(mounted.count("td[data-differs='true']"), 1);
    view.update(|view| view.keys[0].values[1] = ValueView { value: Some("Oslo".into()), differs: false });
    settled().await;
    assert_eq!(mounted.find("[data-kv='node-1:city']").text_content().as_deref(), Some("Oslo"));
    assert_eq!(mounted.count("td[data-differs='true']"), 0);
}

#[wasm_bindgen_test]
async fn a_request_is_told_while_it_waits_and_when_it_is_answered() {
    let view = RwSignal::new(machines());
    let mounted = Mounted::new(move || view! { <Machines view/> });
    let request = |state, came_to: &str| RequestView {
        request: 1,
        asked: "set city to “Oslo”".to_owned(),
        came_to: came_to.to_owned(),
        state,
    };
    view.update(|view| view.requests = vec![request(RequestState::Waiting, "sent to node-0")]);
    settled().await;
    let line = mounted.find(".state-request");
    assert_eq!(attribute(&line, "data-state"), "waiting");
    view.update(|view| view.requests = vec![request(RequestState::Done, "done by node-0 at index 8")]);
    settled().await;
    assert_eq!(attribute(&line, "data-state"), "done");
    assert_eq!(line.text_content().as_deref(), Some("set city to “Oslo”done by node-0 at index 8"));
}

fn state(values: [Option<&str>; 2]) -> MachinesView {
    let column = |node| StateColumn { node, up: true, applied: 3, behind: false };
    let values = values.map(|value| ValueView { value: value.map(Into::into), differs: value.is_none() });
    let answer = RequestView {
        request: 1,
        asked: "set city to “Oslo”".to_owned(),
        came_to: "done by node-0".to_owned(),
        state: RequestState::Done,
    };
    MachinesView {
        nodes: vec![column(0), column(1)],
        keys: vec![KeyRow { key: "city".into(), values: values.into() }],
        requests: vec![answer],
        ..MachinesView::default()
    }
}

#[wasm_bindgen_test]
async fn the_state_strip_shows_each_value_where_it_is_applied() {
    let view = RwSignal::new(state([Some("Oslo"), None]));
    let mounted = Mounted::new(move || view! { <Machines view/> });
    settled().await;
    assert_eq!(mounted.find("[data-kv='node-0:city']").text_content().as_deref(), Some("Oslo"));
    assert_eq!(mounted.count("[data-kv='node-1:city']"), 0);
    assert_eq!(mounted.find("[data-differs='true']").text_content().as_deref(), Some("–"));
    let answer = mounted.find("[aria-live]").text_content();
    assert_eq!(answer.as_deref(), Some("set city to “Oslo”: done by node-0"));

    view.set(state([Some("Oslo"), Some("")]));
    settled().await;
    assert_eq!(mounted.find("[data-kv='node-1:city']").text_content().as_deref(), Some(""));
    view.set(MachinesView::default());
    settled().await;
    assert_eq!(mounted.count("tbody tr"), 0);
    assert_eq!(mounted.count(".state-empty:not([hidden])"), 1);
}

#[wasm_bindgen_test]
async fn the_form_asks_for_what_its_operation_takes_and_sends_it() {
    let view = RwSignal::new(state([None, None]));
    let mounted = Mounted::new(move || view! { <Machines view/> });
    settled().await;
    let shown = || mounted.count(".request label:not([hidden], .request-once)");
    let fill = |selector: &str, to: &str, event: &str| {
        let field: HtmlInputElement = mounted.find(selector).unchecked_into();
        field.set_value(to);
        send(&field, event);
    };
    assert_eq!(shown(), 4, "a set takes no expected value");
    fill(".request-operation select", "cas", "change");
    settled().await;
    assert_eq!(shown(), 5);
    fill(".request-expected input", "Oslo", "input");
    fill(".request-value input", "Rome", "input");
    fill(".request-to select", "1", "change");
    mounted.button("Send").click();
    let wish = RequestWish {
        operation: OperationKind::CompareAndSet,
        key: "city".to_owned(),
        value: "Rome".to_owned(),
        expected: "Oslo".to_owned(),
        to: Some(1),
        once: false,
    };
    assert_eq!(mounted.wishes.take(), [Wish::Act(Act::Request(wish))]);
    fill(".request-operation select", "get", "change");
    settled().await;
    assert_eq!(shown(), 3);
}

fn form() -> Mounted {
    let column = |node| StateColumn { node, ..StateColumn::default() };
    let view = MachinesView { nodes: (0..3).map(column).collect(), ..MachinesView::default() };
    Mounted::new(move || view! { <RequestForm view=RwSignal::new(view)/> })
}

fn choose(mounted: &Mounted, selector: &str, value: &str) {
    let select: HtmlSelectElement = mounted.find(selector).unchecked_into();
    select.set_value(value);
    mounted.send(selector, "change");
}

fn sent(mounted: &Mounted) -> RequestWish {
    mounted.button("Send").click();
    match &mounted.wishes.take()[..] {
        [Wish::Act(Act::Request(wish))] => wish.clone(),
        other => panic!("one request, not {other:?}"),
    }
}

#[wasm_bindgen_test]
async fn one_click_sends_a_request_that_makes_sense() {
    let mounted = form();
    settled().await;
    let wish = sent(&mounted);
    assert_eq!(
        (wish.operation, wish.key.as_str(), wish.value.as_str()),
        (OperationKind::Set, "city", "Oslo")
    );
    assert_eq!(wish.to, None, "the leader is asked");
}

#[wasm_bindgen_test]
async fn a_compare_and_set_asks_what_is_expected() {
    let mounted = form();
    settled().await;
    assert!(mounted.find(".request-expected").has_attribute("hidden"));
    choose(&mounted, ".request-operation select", "cas");
    choose(&mounted, ".request-to select", "2");
    settled().await;
    assert!(!mounted.find(".request-expected").has_attribute("hidden"));
    let expected: HtmlInputElement = mounted.find(".request-expected input").unchecked_into();
    expected.set_value("Rome");
    mounted.send(".request-expected input", "input");
    let wish = sent(&mounted);
    assert_eq!(
        (wish.operation, wish.expected.as_str(), wish.to),
        (OperationKind::CompareAndSet, "Rome", Some(2))
    );
}

#[wasm_bindgen_test]
async fn a_read_has_no_value() {
    let mounted = form();
    settled().await;
    choose(&mounted, ".request-operation select", "get");
    settled().await;
    assert!(mounted.find(".request-value").has_attribute("hidden"));
    assert_eq!(sent(&mounted).operation, OperationKind::Get);
}
