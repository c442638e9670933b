//! The tabs in a real browser.

use leptos::prelude::*;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{PANELS, Panel, Sidebar};
use crate::state::tab;
use crate::test_support::{Mounted, attribute, settled};

#[wasm_bindgen_test]
async fn arrow_keys_turn_the_tabs_and_one_panel_is_open() {
    let mounted = Mounted::new(|| view! { <Sidebar/> });
    settled().await;
    let open = || mounted.count("[role='tabpanel']:not([hidden])");
    let selected = || attribute(&mounted.find("[role='tab'][aria-selected='true']"), "id");
    let first = PANELS.iter().position(|panel| panel.name == tab::EVENTS).expect("there are events");
    let id_of = |panel: &Panel| format!("tab-{}", panel.name);
    assert_eq!((open(), selected()), (1, id_of(&PANELS[first])));
    mounted.press("[role='tablist']", "ArrowRight");
    settled().await;
    assert_eq!((open(), selected()), (1, id_of(&PANELS[first + 1])));
    mounted.press("[role='tablist']", "End");
    settled().await;
    assert_eq!((open(), selected()), (1, id_of(&PANELS[PANELS.len() - 1])));
    assert_eq!(mounted.count("[role='tab'][tabindex='0']"), 1, "one stop for the tab key");
}
