//! Tests of the English parts in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::i18n::{Catalogue, set_catalogue};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::test_support::{Mounted, attribute, settled};
use crate::ui::{CloseButton, EnglishNote, InEnglish, Show};

#[wasm_bindgen_test]
async fn a_shared_component_is_english_even_if_it_appears_later() {
    let messages = r#"{"Close": ["Zu"], "This part is available only in English.": ["Nur Englisch."]}"#;
    set_catalogue(Catalogue::read(&format!(r#"{{"plurals": [], "messages": {messages}}}"#)));
    let is_shown = RwSignal::new(false);
    let later = move || view! { <Show when=move || is_shown.get()><CloseButton popover="menu"/></Show> };
    let mounted = Mounted::new(move || view! { <InEnglish><EnglishNote/>{later()}</InEnglish>{later()} });
    settled().await;
    is_shown.set(true);
    settled().await;
    set_catalogue(None);
    let names = Vec::from_iter(mounted.all("button").iter().map(|button| attribute(button, "aria-label")));
    assert_eq!(names, ["Close", "Zu"]);
    assert_eq!(mounted.find(".english-note").text_content().as_deref(), Some("Nur Englisch."));
}
