//! The dialog in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{LibraryMsg, Msg};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};

use super::Scenarios;
use crate::state::{Dialog, Refresh, RunHandle, use_dialogs, use_run};
use crate::test_support::{Mounted, attribute, send, settled};

/// Opens the dialog, and handles its request for the script.
async fn open() -> (Mounted, RunHandle) {
    let run = RwSignal::new(None);
    let mounted = Mounted::new(move || {
        run.set(Some(use_run()));
        use_dialogs().open(Dialog::Scenarios);
        view! { <Scenarios/> }
    });
    settled().await;
    let run = run.get_untracked().expect("it is mounted");
    update(&mounted, run).await;
    (mounted, run)
}

async fn update(mounted: &Mounted, run: RunHandle) {
    for msg in mounted.dispatcher.take() {
        run.update(|session| session.update(msg));
    }
    run.refresh(Refresh::Event);
    settled().await;
}

#[wasm_bindgen_test]
async fn a_valid_script_runs_and_an_invalid_one_stays_with_its_error() {
    let (mounted, run) = open().await;
    let field: HtmlTextAreaElement = mounted.find("#script").unchecked_into();
    assert!(field.value().contains("\"version\""), "{}", field.value());
    field.set_value("{\"version\":1,\"nodes\":77}");
    mounted.button("Run this script").click();
    update(&mounted, run).await;
    assert_eq!((field.value().as_str(), mounted.count("dialog[open]")), ("{\"version\":1,\"nodes\":77}", 1));
    assert_eq!(attribute(&field, "aria-invalid"), "true");
    assert!(
        mounted.find(".faults li").text_content().is_some_and(|field_error| field_error.contains("nodes"))
    );

    field.set_value("{\"version\":1,\"nodes\":7,\"until_ms\":9}");
    mounted.button("Run this script").click();
    update(&mounted, run).await;
    assert_eq!(mounted.count("dialog[open]"), 0, "it closes when a run begins");
}

#[wasm_bindgen_test]
async fn a_scenario_is_chosen_by_its_card() {
    let (mounted, _) = open().await;
    assert_eq!(mounted.count(".cards [aria-current=true]"), 1);
    let second = mounted.find(".library li:nth-child(2) .cards li:first-child button");
    assert!(
        second.text_content().is_some_and(|text| text.starts_with("A first leader")),
        "the first election"
    );
    mounted.click(".library li:nth-child(2) .cards li:first-child button");
    assert_eq!(mounted.dispatcher.take(), [Msg::Library(LibraryMsg::Load(1))]);
}

#[wasm_bindgen_test]
async fn only_an_http_address_becomes_a_link() {
    let (mounted, _) = open().await;
    let (field, link): (HtmlInputElement, _) =
        (mounted.find("[inputmode=url]").unchecked_into(), mounted.find("a"));
    assert_eq!(attribute(&link, "href"), "http://127.0.0.1:8000");
    for (typed, href) in [
        ("javascript:alert(1)", None),
        (" https://raft.example.com ", Some("https://raft.example.com")),
        ("ftp://raft.example.com", None),
        ("http://node:80", Some("http://node:80")),
    ] {
        field.set_value(typed);
        send(&field, "input");
        settled().await;
        assert_eq!(link.get_attribute("href").as_deref(), href, "{typed}");
    }
}
