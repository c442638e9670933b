//! Tests of the form in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::session::{PageSession, SettingsView};
use mini_raft_presenter::text::settings::SETTINGS;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use super::SettingsForm;
use crate::test_support::{Mounted, attribute, send, settled};

#[wasm_bindgen_test]
async fn what_is_typed_is_sent_and_stays_when_it_is_refused() {
    let view = RwSignal::new(PageSession::new(1.0).settings);
    let mounted = Mounted::new(move || view! { <SettingsForm view/> });
    settled().await;
    let fields: Vec<HtmlInputElement> =
        mounted.all(".settings input").into_iter().map(|field| field.unchecked_into()).collect();
    let mut typed = view.read_untracked().typed.clone();
    assert_eq!(fields.len(), SETTINGS.len());
    assert_eq!(fields[0].value(), typed.values[0]);

    fields[0].set_value("70");
    send(&fields[0], "input");
    let switch = fields.iter().position(|field| field.type_() == "checkbox").expect("a switch");
    let was_on = fields[switch].checked();
    fields[switch].click();
    mounted.button("Start again with these").click();
    typed.values[0] = "70".to_owned();
    typed.values[switch] = (!was_on).to_string();
    assert_eq!(mounted.dispatcher.take(), [Msg::ApplySettings(typed.clone())]);

    let mut field_errors = vec![String::new(); SETTINGS.len()];
    field_errors[0] = "at most 9".to_owned();
    view.set(SettingsView { typed, field_errors, ..SettingsView::default() });
    settled().await;
    assert_eq!(
        (fields[0].value(), attribute(&fields[0], "aria-invalid")),
        ("70".to_owned(), "true".to_owned())
    );
    assert!(!fields[1].has_attribute("aria-invalid"));
    assert_eq!(mounted.find(".settings em").text_content().as_deref(), Some("at most 9"));
}
