//! Tests of the tour in a real browser.

use leptos::prelude::*;
use wasm_bindgen_test::wasm_bindgen_test;

use super::Intro;
use crate::state::use_preferences;
use crate::test_support::{Mounted, settled};

#[wasm_bindgen_test]
async fn the_tour_begins_with_its_first_step_until_it_is_skipped() {
    let mounted = Mounted::new(|| {
        use_preferences().tour.set(true);
        view! { <Intro/> }
    });
    settled().await;
    let root = document().document_element().expect("a document");
    let text = || mounted.find("[role=status]").text_content().unwrap_or_default();
    assert_eq!(mounted.find("b:not([hidden])").text_content().as_deref(), Some("1 of 5"));
    assert!(text().contains("crash it"), "{}", text());
    assert_eq!(root.get_attribute("data-tour").as_deref(), Some("1"));
    mounted.button("Skip the tour").click();
    settled().await;
    assert_eq!(
        (mounted.count("[hidden]"), text(), root.get_attribute("data-tour")),
        (2, String::new(), None)
    );
}
