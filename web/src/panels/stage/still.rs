//! Draws the stage and the logs for a printed slide of a lecture. It uses the components of the live stage, but with
//! the fixed values of that slide's moment.

use leptos::prelude::*;
use mini_raft_course::parts::Parts;
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::panels::stage::badge::badges;
use mini_raft_presenter::panels::stage::drawing::{Drawing, drawing};
use mini_raft_presenter::panels::stage::scene::Scene;
use mini_raft_presenter::panels::stage::slide::SlidePart;
use mini_raft_presenter::panels::stage::view::links_view;
use mini_raft_presenter::panels::stage::waiting::{WaitingLink, footnotes, stacks};
use mini_raft_presenter::panels::what_if::view::WhatIfView;

use super::lanes::Lanes;
use super::nodes::Nodes;
use super::pictures::Pictures;
use super::waiting::Waiting;

/// The stage and, beside it, the logs and the words of the messages that have no room for them.
#[component]
pub fn StillStage(
    stage: StageView,
    scene: Scene,
    waiting: Vec<WaitingLink>,
    logs: SlidePart,
) -> impl IntoView {
    let badges = badges(&scene, &stage.nodes, &WhatIfView::default(), Parts::of(&[]));
    let Drawing { background, badges, taken, .. } = drawing(&scene, &badges);
    let stacks = stacks(&waiting, &stage.geometry, &taken);
    let footnotes = footnotes(&stacks).into_iter().map(|line| view! { <li>{line}</li> }).collect_view();
    let links = Signal::stored(links_view(&stage));
    let size = (stage.geometry.width, stage.geometry.height);
    view! {
        <svg class="stage-svg" viewBox=view_box(size)>
            <Pictures pictures=Signal::stored(background)/>
            <Lanes view=links/>
            <Nodes stage=Signal::stored(stage) scene=Signal::stored(scene)/>
            <Pictures pictures=Signal::stored(badges)/>
            <Waiting stacks=Signal::stored(stacks)/>
        </svg>
        <svg class="slide-logs" viewBox=view_box(logs.size)><Pictures pictures=Signal::stored(logs.pictures)/></svg>
        <ul class="slide-messages" translate="no">{footnotes}</ul>
    }
}

fn view_box((width, height): (f64, f64)) -> String {
    format!("0 0 {width:.0} {height:.0}")
}
