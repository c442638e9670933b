//! Tests of the inspector in a real browser.

use leptos::prelude::*;
use mini_raft_presenter::history::related_events::Relation;
use mini_raft_presenter::msg::{
    ClusterMsg, FieldName, Follow, Msg, NetworkUpdate, NodeField, Selection, SelectionMsg,
};
use mini_raft_presenter::panels::inspector::view::{
    ChainView, FieldView, InspectorView, LinkSettings, PeerRow, RelatedView, Section, Subject, Why,
};
use mini_raft_presenter::panels::network::view::LinkValues;
use mini_raft_protocol::Clause;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use super::Selected;
use crate::test_support::{Mounted, attribute, send, settled};

fn node(id: u32, commit_index: u64) -> InspectorView {
    let field =
        |name: &str, value: String| FieldView { name: name.to_owned(), value, ..FieldView::default() };
    InspectorView {
        subject: Subject::Selected(Selection::Node(id)),
        heading: "Leader of term 4".to_owned(),
        term: Some(4),
        why: Some(Why {
            question: "Why is entry 14 not committed yet?".to_owned(),
            answer: "Its leader counts it on 2 of 5 nodes.".to_owned(),
            rule: Some(Clause { section: "§5.3", rule: "A majority holds it." }),
            ..Why::default()
        }),
        state: vec![Section::new(
            "In memory",
            "",
            vec![field("commit_index", commit_index.to_string()), field("last_applied", "13".to_owned())],
        )],
        peers: vec![PeerRow { node: 2, next_index: 15, match_index: 13, note: "2 in flight".to_owned() }],
        ..InspectorView::default()
    }
}

#[wasm_bindgen_test]
async fn a_field_that_changed_is_marked_and_another_subject_is_not() {
    let view = RwSignal::new(node(1, 13));
    let mounted = Mounted::new(move || view! { <Selected view/> });
    settled().await;
    let text = mounted.root.text_content().unwrap_or_default();
    assert_eq!(mounted.count(".why + .raft-state"), 1, "the state follows the explanation");
    assert_eq!(mounted.find(".peers td:last-child").text_content().as_deref(), Some("15"));
    for part in ["Why is entry 14 not committed yet?", "§5.3", "commit_index", "2 in flight"] {
        assert!(text.contains(part), "{part} in {text}");
    }
    assert_eq!(mounted.count("[data-changed]"), 0);

    view.set(node(1, 14));
    settled().await;
    assert_eq!(mounted.count("[data-changed]"), 1);
    assert_eq!(mounted.find("[data-changed='odd']").text_content().as_deref(), Some("14"));
    view.set(node(1, 15));
    settled().await;
    assert_eq!(mounted.find("[data-changed='even']").text_content().as_deref(), Some("15"));

    view.set(InspectorView { jump_count: 1, ..node(1, 900) });
    settled().await;
    assert_eq!(mounted.count("[data-changed]"), 0, "the values of a distant moment are not changes");
    view.update(|view| view.peers[0].match_index = 14);
    settled().await;
    assert_eq!(mounted.find("button[data-changed='odd']").text_content().as_deref(), Some("14"));

    view.set(InspectorView { jump_count: 1, ..node(3, 2) });
    settled().await;
    assert_eq!(mounted.count("[data-changed]"), 0, "another node's values are not changes");
}

#[wasm_bindgen_test]
async fn a_term_is_marked_only_where_it_first_appears() {
    let view = RwSignal::new(node(1, 13));
    let mounted = Mounted::new(move || view! { <Selected view/> });
    settled().await;
    assert_eq!(mounted.count("[data-glossary='leader']"), 1);
    assert_eq!(mounted.count(".inspector-heading [data-glossary='leader']"), 1);
    assert_eq!(mounted.count(".why-rule [data-glossary='majority']"), 1);
}

#[wasm_bindgen_test]
async fn a_field_keeps_its_element_even_if_another_with_the_same_name_appears() {
    let view = RwSignal::new(node(1, 13));
    let mounted = Mounted::new(move || view! { <Selected view/> });
    settled().await;
    let first = mounted.find("dd");
    view.update(|view| {
        let fields = &mut view.state[0].fields;
        fields.push(FieldView { value: "again".to_owned(), ..fields[0].clone() });
        fields.insert(0, FieldView { name: "new".to_owned(), ..FieldView::default() });
    });
    settled().await;
    assert_eq!(mounted.find("dd:nth-of-type(2)"), first);
    assert_eq!(mounted.find("dd:nth-of-type(4)").text_content().as_deref(), Some("again"));
}

#[wasm_bindgen_test]
async fn the_sliders_of_a_link_change_it_alone_and_stay_where_they_are_held() {
    let values = LinkValues { latency_ms_min: 5.0, latency_ms_max: 20.0, loss: 0.1, duplicate: 0.0 };
    let link = LinkSettings { from: 1, to: 2, cut: false, sliders: Some(values) };
    let subject = Subject::Selected(Selection::Link { from: 1, to: 2 });
    let view = RwSignal::new(InspectorView { subject, link: Some(link), ..InspectorView::default() });
    let mounted = Mounted::new(move || view! { <Selected view/> });
    settled().await;
    let slider: HtmlInputElement = mounted.find(".slider:nth-of-type(3) input").unchecked_into();
    assert_eq!((slider.value(), attribute(&slider, "aria-valuetext")), ("10".to_owned(), "10 %".to_owned()));
    slider.set_value("40");
    view.update(|view| view.heading = "node-1 to node-2".to_owned());
    settled().await;
    assert_eq!(slider.value(), "40", "what else the inspector shows moves no slider");
    send(&slider, "change");
    let update = NetworkUpdate { link: Some((1, 2)), loss: Some(0.4), ..NetworkUpdate::default() };
    assert_eq!(mounted.dispatcher.take(), [Msg::Cluster(ClusterMsg::Network(update))]);
    view.update(|view| {
        view.link =
            Some(LinkSettings { sliders: Some(LinkValues { loss: 0.2, ..values }), cut: true, ..link });
    });
    settled().await;
    assert_eq!(slider.value(), "20");
    mounted.button("Heal this direction").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Cluster(ClusterMsg::Heal { from: 1, to: 2 })]);
}

fn step(event: u64, text: &str) -> RelatedView {
    RelatedView { event, how: Relation::Cause, text: text.to_owned() }
}

#[wasm_bindgen_test]
async fn a_chain_lists_its_steps_and_each_leads_to_its_event() {
    let view = RwSignal::new(InspectorView {
        subject: Subject::Selected(Selection::Event(9)),
        chain: Some(ChainView {
            steps: vec![step(7, "node-1 counts the vote of node-2"), step(3, "node-1 becomes a candidate")],
            left_out: Some((1, 4)),
            root: "It began with time alone: a timer ran out.",
            continues_at: None,
        }),
        ..InspectorView::default()
    });
    let mounted = Mounted::new(move || view! { <Selected view/> });
    settled().await;
    let lines = mounted.find(".chain ol").text_content().unwrap_or_default();
    assert_eq!(
        lines,
        "node-1 counts the vote of node-2… and 4 more before that …node-1 becomes a candidateIt began with time \
         alone: a timer ran out."
    );
    mounted.button("node-1 becomes a candidate").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Selection(SelectionMsg::Select(Selection::Event(3)))]);
}

#[wasm_bindgen_test]
async fn a_field_is_asked_and_a_further_question_stays_open_while_its_answer_changes() {
    let field = NodeField { node: 1, name: FieldName::CommitIndex };
    let of = |answer: &str| InspectorView {
        subject: Subject::Selected(Selection::Node(1)),
        more: vec![Why {
            question: "Could node-1 win?".to_owned(),
            answer: answer.to_owned(),
            event: Some(5),
            ..Why::default()
        }],
        sections: vec![Section {
            title: "In memory",
            note: "",
            fields: vec![FieldView {
                name: "commit_index".to_owned(),
                value: "13".to_owned(),
                last_change_of: Some(field),
                ..FieldView::default()
            }],
        }],
        ..InspectorView::default()
    };
    let view = RwSignal::new(of("Yes."));
    let mounted = Mounted::new(move || view! { <Selected view/> });
    settled().await;
    mounted.button("commit_index").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Selection(SelectionMsg::Follow(Follow::Field(field)))]);

    let details = mounted.find("details");
    details.set_attribute("open", "").expect("it opens");
    view.set(of("No: it is down."));
    settled().await;
    assert!(details.is_connected() && details.has_attribute("open"));
    assert!(details.text_content().is_some_and(|text| text.contains("No: it is down.")));
    mounted.button("See how it came about").click();
    assert_eq!(mounted.dispatcher.take(), [Msg::Selection(SelectionMsg::Select(Selection::Event(5)))]);
}
