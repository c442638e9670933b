//! Tests of the timeline in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{BranchMsg, Msg, PlaybackMsg, ViewMsg};
use mini_raft_presenter::panels::timeline::view::{BranchView, TimelineView};
use wasm_bindgen_test::wasm_bindgen_test;

use super::Timeline;
use super::branches::{Branches, BranchesButton};
use crate::panels::playback::Playback;
use crate::test_support::{Mounted, attribute, settled};

#[wasm_bindgen_test]
async fn keys_go_through_the_run_and_change_how_much_is_in_view() {
    let mounted = Mounted::new(|| view! { <Playback/><Timeline/> });
    settled().await;
    let number = |selector: &str, name: &str| -> u64 {
        attribute(&mounted.find(selector), name).parse().expect("a number")
    };
    let (whole_us, end_us) =
        (number("[data-timeline]", "data-to-us"), number("[data-timeline]", "data-end-us"));
    mounted.press("[role=slider]", "End");
    assert_eq!(mounted.dispatcher.take(), [Msg::Playback(PlaybackMsg::Seek { at_us: end_us })]);
    mounted.press("[role=slider]", "+");
    let [Msg::View(ViewMsg::TimelineWindow((from_us, to_us)))] = mounted.dispatcher.take()[..] else {
        panic!("no window")
    };
    let now_us = 1_000 * number("[role=slider]", "aria-valuenow");
    assert!(from_us <= now_us && now_us < to_us, "the present stays in view: {from_us} to {to_us}");
    assert!((to_us - from_us).abs_diff(whole_us * 2 / 3) <= 1, "{whole_us} and then {from_us} to {to_us}");
    assert!(mounted.button("Undo").has_attribute("disabled"), "nothing was done yet");
}

#[wasm_bindgen_test]
async fn the_list_of_branches_returns_to_one_and_deletes_it_after_two_clicks() {
    let branch = |branch, name: &str, is_present| BranchView {
        branch,
        name: name.to_owned(),
        is_present,
        to_us: 2_000_000,
        ..BranchView::default()
    };
    let branches = vec![branch(0, "first run", false), branch(1, "crash node-2", true)];
    let view = RwSignal::new(TimelineView::default());
    view.write().branches = branches;
    let mounted = Mounted::new(move || {
        let view = Memo::new(move |_| view.get());
        view! { <BranchesButton view/><Branches view/> }
    });
    settled().await;
    assert_eq!(attribute(&mounted.button("Branches: 2"), "popovertarget"), "branches");
    let present = mounted.find("[data-branch-row='crash node-2']").text_content();
    assert_eq!(present.as_deref(), Some("up to 2.000 syou are here"));
    mounted.button("Go there: first run").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Branch(BranchMsg::Switch(0))]);
    mounted.button("Delete first run").click();
    assert_eq!(mounted.dispatcher.take(), []);
    settled().await;
    mounted.button("Delete first run: for good").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Branch(BranchMsg::Delete(0))]);
}
