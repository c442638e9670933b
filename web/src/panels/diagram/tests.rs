//! Tests of the diagram in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::graphics::node_state::NodeState;
use mini_raft_presenter::history::diagram_data::Lifeline;
use mini_raft_presenter::msg::{DiagramWindow, Msg, ViewMsg};
use mini_raft_presenter::panels::diagram::view::{Band, DiagramView};
use wasm_bindgen_test::wasm_bindgen_test;

use super::Panel;
use crate::test_support::{Mounted, attribute, settled};

#[wasm_bindgen_test]
async fn each_node_has_a_lifeline_and_the_keyboard_moves_through_time() {
    let lines = [0, 1].map(|node| (Lifeline::Node(node), format!("node-{node}"))).to_vec();
    let band = Band { node: 1, from_us: 100_000, to_us: 180_000, term: 3, state: NodeState::Leader };
    let (from_us, to_us, now_us) = (100_000, 200_000, 180_000);
    let mut view = DiagramView::default();
    (view.from_us, view.to_us, view.now_us) = (from_us, to_us, now_us);
    (view.lines, view.bands) = (lines, vec![band]);
    let view = RwSignal::new(view);
    let mounted = Mounted::new(move || view! { <Panel view/> });
    settled().await;
    assert_eq!((mounted.count(".diagram-lines path"), mounted.count(".diagram-names text")), (2, 2));
    assert_eq!(attribute(&mounted.find(".diagram-bands g"), "data-state"), "leader");
    assert!(mounted.find(".diagram-words").text_content().is_some_and(|text| text.starts_with("t3")));
    assert_eq!(mounted.count(".diagram-arrows path"), 0);

    let window = |end_us, span_us| [Msg::View(ViewMsg::DiagramWindow(DiagramWindow { end_us, span_us }))];
    mounted.press("[data-diagram]", "ArrowDown");
    assert_eq!(mounted.dispatcher.take(), window(Some(225_000), 100_000));
    mounted.press("[data-diagram]", "End");
    assert_eq!(mounted.dispatcher.take(), window(None, 100_000));
    mounted.button("Zoom out").click();
    assert_eq!(mounted.dispatcher.take(), window(Some(225_000), 150_000));

    view.update(|view| view.bands.clear());
    settled().await;
    assert_eq!(mounted.count(".diagram-bands g"), 0);
}
