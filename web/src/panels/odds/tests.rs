//! Tests of the odds in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::msg::{Msg, OddsMsg};
use mini_raft_presenter::panels::odds::chart::{BarView, ChartView, Pick};
use mini_raft_presenter::panels::odds::view::OddsView;
use wasm_bindgen_test::wasm_bindgen_test;

use super::Futures;
use crate::test_support::{Mounted, attribute, settled};

#[wasm_bindgen_test]
async fn a_future_is_opened_by_its_bar_and_by_its_button() {
    let bar = BarView { left: 0.0, width: 0.5, height: 1.0, count: 9, label: "9".to_owned(), seed: 4 };
    let chart = ChartView {
        name: "leader",
        summary: "Half of the futures have a leader within 150 ms.".to_owned(),
        bars: vec![bar],
        picks: vec![Pick { label: "most: 190 ms".to_owned(), seed: 7 }],
        ..ChartView::default()
    };
    let view = OddsView { count: 10, is_running: true, charts: vec![chart], ..OddsView::default() };
    let view = RwSignal::new(view);
    let mounted = Mounted::new(move || view! { <Futures view/> });
    settled().await;
    assert_eq!(attribute(&mounted.find("[data-odds]"), "data-count"), "10");
    assert_eq!(attribute(&mounted.find("rect"), "width"), "149.0");
    mounted.click("rect[data-seed='4']");
    mounted.button("most: 190 ms").click();
    mounted.button("Stop").click();
    let odds = [OddsMsg::Open(4), OddsMsg::Open(7), OddsMsg::Stop];
    assert_eq!(mounted.dispatcher.take(), odds.map(Msg::Odds));
    view.set(OddsView::default());
    settled().await;
    assert_eq!(mounted.count("section"), 0);
    mounted.button("Look again").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Odds(OddsMsg::Start)]);
}
