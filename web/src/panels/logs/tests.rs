//! Tests of the log strip in a real browser: the attributes that tests and scripts rely on.

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::log::{LogCell, LogIndexes, LogProgress, LogRow};
use mini_raft_presenter::msg::{Msg, Selection, SelectionMsg};
use mini_raft_presenter::panels::logs::fit::{RowSize, fit};
use mini_raft_presenter::panels::logs::focus::Focus;
use mini_raft_presenter::panels::logs::view::LogView;
use wasm_bindgen_test::wasm_bindgen_test;

use super::Picture;
use crate::test_support::{Mounted, attribute, settled};

fn cells(indexes: std::ops::RangeInclusive<u64>) -> Vec<LogCell> {
    indexes
        .map(|index| LogCell { index, term: 3, label: format!("n={index}").into(), is_noop: false })
        .collect()
}

/// Two nodes with entries 14 to 17; node 0 leads.
fn logs() -> LogView {
    let row = LogRow {
        node: 0,
        up: true,
        last: 17,
        reach: LogIndexes { durable: 16, committed: 15, known: 14, applied: 14, only_terms: 0 },
        cells: cells(14..=17),
        ..LogRow::default()
    };
    let progress = Some(LogProgress { next_index: 18, match_index: 16 });
    LogView {
        first: 14,
        last: 17,
        built: (14, 17),
        leader: Some(0),
        selected: None,
        rows: vec![row.clone(), LogRow { node: 1, progress, ..row }],
        ..LogView::default()
    }
}

async fn strip_of(logs: LogView) -> (RwSignal<LogView>, Mounted) {
    let view = RwSignal::new(logs);
    let mounted = Mounted::new(move || {
        let fitted = Memo::new(move |_| LogView { fit: fit(&view.read(), 800.0, false), ..view.get() });
        view! { <Picture view=fitted focus=RwSignal::new(Focus::default()) width_px=RwSignal::new(0.0) row_size=RwSignal::new(RowSize::ASSUMED)/> }
    });
    settled().await;
    (view, mounted)
}

#[wasm_bindgen_test]
async fn a_cell_tells_its_term_and_how_far_it_has_come() {
    let (view, mounted) = strip_of(logs()).await;
    for (index, state, spoken) in [
        (14, "applied", "known as committed"),
        (15, "committed", "not yet known as committed"),
        (16, "appended", "not yet known as committed"),
        (17, "unsynced", "not yet known as committed, not on disk yet"),
    ] {
        let cell = mounted.find(&format!("[data-log='node-0:{index}']"));
        assert_eq!(attribute(&cell, "data-state"), state);
        assert_eq!(attribute(&cell, "data-term"), "3");
        assert_eq!(
            attribute(&cell, "aria-label"),
            format!("entry {index} of node-0, term 3, n={index}, {spoken}")
        );
    }

    // The same element shows the next state: it is not rendered again.
    let cell = mounted.find("[data-log='node-0:17']");
    view.update(|view| {
        view.rows[0].reach = LogIndexes { durable: 17, committed: 17, known: 17, applied: 17, only_terms: 0 }
    });
    settled().await;
    assert_eq!(attribute(&cell, "data-state"), "applied");
    assert!(cell.is_connected());
    assert_eq!(attribute(&mounted.find("[data-log='node-1:17']"), "data-state"), "unsynced");
}

#[wasm_bindgen_test]
async fn an_entry_of_another_term_takes_the_place_of_a_removed_one() {
    let (view, mounted) = strip_of(logs()).await;
    view.update(|view| {
        view.rows[0].cells[3] = LogCell { index: 17, term: 4, label: "no-op".into(), is_noop: true }
    });
    settled().await;
    let cell = mounted.find("[data-log='node-0:17']");
    assert_eq!((attribute(&cell, "data-term"), attribute(&cell, "title")), ("4".into(), "no-op".into()));
    assert_eq!(mounted.count("[data-log^='node-0:']"), 4);
}

#[wasm_bindgen_test]
async fn cells_that_come_into_view_are_in_order_and_show_no_stale_content() {
    let (view, mounted) = strip_of(logs()).await;
    view.update(|view| view.selected = Some((0, 15)));
    for range in [14..=17, 16..=19, 12..=15, 40..=43, 39..=44, 41..=42] {
        view.update(|view| {
            view.rows[0].cells = cells(range.clone());
            view.built = range.clone().into_inner();
            view.rows[0].last = *range.end();
            view.rows[0].reach =
                LogIndexes { durable: 42, committed: 41, known: 16, applied: 16, only_terms: 0 };
        });
        settled().await;
        let shown = mounted.all("[data-log^='node-0:']");
        assert_eq!(shown.len(), range.clone().count());
        for (cell, index) in shown.iter().zip(range.clone()) {
            let (state, spoken) = match index {
                ..=16 => ("applied", "known as committed"),
                17..=41 => ("committed", "not yet known as committed"),
                42 => ("appended", "not yet known as committed"),
                _ => ("unsynced", "not yet known as committed, not on disk yet"),
            };
            for (name, value) in [
                ("data-log", format!("node-0:{index}")),
                ("title", format!("n={index}")),
                ("data-state", state.to_owned()),
                ("data-selected", (index == 15).to_string()),
                ("aria-label", format!("entry {index} of node-0, term 3, n={index}, {spoken}")),
            ] {
                assert_eq!(attribute(cell, name), value, "{name} in {range:?}");
            }
            assert_eq!(cell.get_attribute("id").as_deref(), (index == 15).then_some("log-0-15"));
            assert!(!cell.has_attribute("data-safe"), "nobody asked");
        }
    }
    view.update(|view| view.rows[0] = LogRow::default());
    settled().await;
    assert_eq!(mounted.count("[data-log^='node-0:']"), 0);
}

#[wasm_bindgen_test]
async fn what_the_leader_knows_is_marked_on_the_followers_row() {
    let (view, mounted) = strip_of(logs()).await;
    let title = |mark: &str| attribute(&mounted.find(&format!("[data-mark='{mark}']")), "title");
    assert_eq!(title("next"), "next_index of node-1: 18");
    assert_eq!(title("match"), "match_index of node-1: 16");
    assert_eq!(mounted.count("[data-mark]"), 2, "the leader's own row has no marks");
    view.update(|view| view.rows[1].progress = Some(LogProgress { next_index: 18, match_index: 17 }));
    settled().await;
    assert_eq!(title("match"), "match_index of node-1: 17");
}

#[wasm_bindgen_test]
async fn a_click_and_arrow_keys_choose_an_entry() {
    let (view, mounted) = strip_of(logs()).await;
    mounted.dispatcher.take();
    mounted.click("[data-log='node-1:15'] span");
    let chosen = |node, index| Msg::Selection(SelectionMsg::Select(Selection::Entry { node, index }));
    assert!(mounted.dispatcher.take().contains(&chosen(1, 15)));
    view.update(|view| view.selected = Some((1, 15)));
    settled().await;
    assert_eq!(attribute(&mounted.find("[data-log='node-1:15']"), "data-selected"), "true");
    assert_eq!(attribute(&mounted.find("[role='grid']"), "aria-activedescendant"), "log-1-15");
    mounted.press("[role='grid']", "ArrowUp");
    assert!(mounted.dispatcher.take().contains(&chosen(0, 15)));
}

#[wasm_bindgen_test]
async fn a_snapshot_replaces_the_first_entries() {
    let mut logs = logs();
    logs.rows[0].snapshot = 13;
    let (view, mounted) = strip_of(logs).await;
    assert_eq!(mounted.find(".snapshot").text_content().as_deref(), Some("snapshot 1–13"));
    assert_eq!(mounted.count(".snapshot"), 1);
    view.update(|view| view.rows[0].is_start_unreported = true);
    settled().await;
    assert_eq!(mounted.find(".snapshot").text_content().as_deref(), Some("1–13 not reported"));
}
