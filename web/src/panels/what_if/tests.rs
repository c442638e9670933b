//! Tests of the switches of *What if …* in a real browser.

use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::*;
use mini_raft_presenter::panels::what_if::view::Overlays;
use wasm_bindgen_test::wasm_bindgen_test;

use super::WhatIf;
use crate::state::use_preferences;
use crate::test_support::{Mounted, settled};

#[wasm_bindgen_test]
async fn the_switches_show_and_change_the_choice() {
    let choice = Rc::new(Cell::new(None));
    let used = choice.clone();
    let mounted = Mounted::new(move || {
        let overlays = use_preferences().overlays;
        overlays.set(Overlays::of_letters("F"));
        used.set(Some(overlays));
        view! { <div><WhatIf/></div> }
    });
    settled().await;
    let choice = choice.get().expect("the view was made");
    let on =
        || mounted.all("input").iter().filter(|input| input.matches(":checked").unwrap_or(false)).count();
    assert_eq!(on(), 1);
    mounted.send("[aria-label='Who could win an election']", "change");
    settled().await;
    assert_eq!((choice.get_untracked().letters().as_str(), on()), ("VF", 2));
}
