//! Tests of the safety checks in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{Msg, Selection, SelectionMsg};
use mini_raft_presenter::panels::checks::view::{ChecksView, ViolationView};
use mini_raft_sim::check::Property;
use wasm_bindgen_test::wasm_bindgen_test;

use super::BadgeAndList;
use crate::test_support::{Mounted, attribute, settled};

fn checks(violations: u64) -> ChecksView {
    let detail = ViolationView {
        event: 41,
        at_us: Some(7_000),
        property: "Election safety".to_owned(),
        detail: "Two leaders in term 4.".to_owned(),
    };
    ChecksView {
        violations,
        properties: vec![
            (Property::ElectionSafety, Some(violations == 0)),
            (Property::LogMatching, Some(true)),
        ],
        undecided: 0,
        has_lost_commit: false,
        is_explained: false,
        why_harmless: String::new(),
        details: if violations == 0 { Vec::new() } else { vec![detail] },
    }
}

#[wasm_bindgen_test]
async fn the_badge_counts_violations_and_opens_the_list_at_the_first() {
    let view = RwSignal::new(checks(0));
    let mounted = Mounted::new(move || view! { <div><BadgeAndList view/></div> });
    settled().await;
    let badge = mounted.find("[data-checks]");
    assert_eq!(attribute(&badge, "data-violations"), "0");
    assert_eq!(badge.text_content().as_deref(), Some("✓2 checks"));
    assert_eq!(mounted.count("[popover]:popover-open"), 0);

    view.set(checks(1));
    settled().await;
    assert_eq!(attribute(&badge, "data-violations"), "1");
    assert_eq!(badge.text_content().as_deref(), Some("✕1 violation"));
    assert_eq!(mounted.count("[popover]:popover-open"), 1);
    assert_eq!(attribute(&mounted.find("[data-property='election-safety']"), "data-holds"), "false");
    assert_eq!(attribute(&mounted.find("[data-property='log-matching']"), "data-holds"), "true");
    mounted.button("See the event").click();
    let there = Msg::Selection(SelectionMsg::JumpToEvent { at_us: 7_000, event: 41 });
    assert_eq!(
        mounted.dispatcher.take(),
        [Msg::Selection(SelectionMsg::Select(Selection::Event(41))), there]
    );
}

/// A property that was not judged, or not always, is not shown as if it held.
#[wasm_bindgen_test]
async fn the_list_reports_undecided_checks() {
    let mut doubtful = checks(0);
    doubtful.undecided = 3;
    doubtful.properties[0].1 = None;
    let view = RwSignal::new(checks(0));
    let mounted = Mounted::new(move || view! { <div><BadgeAndList view/></div> });
    settled().await;
    let text = || mounted.find("#checks-list").text_content().unwrap_or_default();
    let in_doubt = mounted.find("#checks-list > p:not(.checks-about, .checks-lost, .checks-why)");
    assert!(in_doubt.has_attribute("hidden") && !text().contains("Not judged"), "{}", text());
    view.set(doubtful);
    settled().await;
    assert!(!in_doubt.has_attribute("hidden"));
    assert!(
        text().contains("In 3 cases, the page could not decide") && text().contains("Not judged here"),
        "{}",
        text()
    );
    let marks = mounted.find("[data-property='election-safety'] .checks-mark");
    assert_eq!(attribute(&marks, "aria-label"), "not judged");
}
