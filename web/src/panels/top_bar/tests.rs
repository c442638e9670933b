//! Tests of the top bar in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{LibraryMsg, Msg};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use super::tools::Seed;
use crate::test_support::{Mounted, attribute, settled};

/// An invalid seed is refused with a message at the field, and the run continues.
#[wasm_bindgen_test]
async fn a_wrong_seed_is_refused_with_a_message() {
    let mounted = Mounted::new(|| view! { <Seed/> });
    settled().await;
    let field: HtmlInputElement = mounted.find("input").unchecked_into();
    assert!(field.value().parse::<u64>().is_ok(), "{}", field.value());
    for wrong in ["abc", "-1", "1.5", "12345678901234567890123", "18446744073709551616", ""] {
        field.set_value(wrong);
        mounted.send("input", "input");
        mounted.send("form", "submit");
        settled().await;
        assert_eq!(mounted.dispatcher.take(), [], "{wrong}");
        assert_eq!(attribute(&field, "aria-invalid"), "true", "{wrong}");
        assert!(field.validation_message().is_ok_and(|message| message.contains("whole number")), "{wrong}");
        assert_eq!(field.value(), wrong, "it can be corrected");
    }
    field.set_value(" 18446744073709551615 ");
    mounted.send("input", "input");
    settled().await;
    assert!(field.check_validity() && !field.has_attribute("aria-invalid"));
    mounted.send("form", "submit");
    assert_eq!(mounted.dispatcher.take(), [Msg::Library(LibraryMsg::Restart { seed: u64::MAX })]);
}
