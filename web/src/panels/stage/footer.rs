//! What belongs to the stage, but stands below the logs: the note, the legend of the shapes, and the actions on the whole cluster.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::panels::stage::shapes::draw;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::stage_layout::messages_in_flight::MessageShape;
use mini_raft_presenter::stage_layout::split::small_side;
use mini_raft_presenter::t;

use super::lease::LeaseBars;
use super::note::Note;
use crate::panels::what_if::WhatIf;
use crate::state::{Dialog, Refresh, use_dialogs, use_dispatcher, use_run, use_shared};
use crate::ui::{CloseButton, around, explained, glossary_tooltip};

/// The note, the legend, and the buttons that act on the whole cluster.
///
/// There are two ways to a partition. *Split the network* cuts off a minority with the leader at once. *Draw a split*
/// lets the user draw the line with a finger.
#[component]
pub fn Footer() -> impl IntoView {
    let stage = use_shared().stage;
    let is_drawing = use_shared().is_drawing;
    let dispatcher = use_dispatcher();
    let dialogs = use_dialogs();
    // A recording or a real cluster does not allow every action. `forbids` returns the reason, or an empty text.
    let is_impossible = move |msg: &ClusterMsg| !stage.read().source.why_forbidden(msg).is_empty();
    let shared = use_shared();
    let is_laboratory = move || shared.shows(Part::Laboratory);
    let has_no_cuts = Memo::new(move |_| !stage.read().lanes.iter().any(|lane| lane.cut));
    let heal = move |_| dispatcher.send(ClusterMsg::HealAll);
    let may_split = move || !is_impossible(&ClusterMsg::Partition(Vec::new())) && shared.shows(Part::Cuts);
    let minority = use_run().view(Refresh::Event, |session| small_side(session.world()));
    let split = move |_| dispatcher.send(ClusterMsg::Partition(minority.get_untracked()));
    // Translators: these buttons are narrow on a phone. Keep them short.
    let draw_button_label = move || match (is_drawing.get(), is_laboratory()) {
        (true, _) => t!("Draw a line now"),
        (false, false) => t!("Draw a split"),
        (false, true) => t!("Partition the network"),
    };
    // The glossary's explanations of the terms in the label.
    let draw_button_tooltip = move || glossary_tooltip(draw_button_label());
    view! {
        <div class="stage-foot" data-experiments=move || shared.shows(Part::WhatIf)>
            <LeaseBars/>
            <Note/>
            <Show when=is_laboratory>
                <Legend/>
                <Show when=move || shared.has(Feature::Findings)>
                    <p class="inferred-note">{around(t!("{role} = inferred, not proven"), view! { <i>{t!("follower")}"?"</i> })}</p>
                </Show>
            </Show>
            <div
                class="stage-actions"
                data-introduced=move || shared.highlights(Part::WhatIf).then_some("true")
                role="group"
                aria-label=t!("The whole cluster")
            >
                <Show when=move || shared.shows(Part::WhatIf)><WhatIf/></Show>
                <button
                    class="split"
                    type="button"
                    hidden=move || !shared.has(Feature::SplitButton) || !may_split() || minority.read().is_empty()
                    on:click=split
                >
                    {t!("Split the network")}
                </button>
                <button
                    class="draw"
                    type="button"
                    title=draw_button_tooltip
                    data-on=move || is_drawing.get().to_string()
                    hidden=move || !may_split()
                    on:click=move |_| is_drawing.update(|on| *on = !*on)
                >
                    {draw_button_label}
                </button>
                <button
                    class="heal-all"
                    type="button"
                    hidden=move || {
                        is_impossible(&ClusterMsg::HealAll) || !shared.shows(Part::Cuts) || has_no_cuts.get()
                    }
                    on:click=heal
                >
                    {t!("Heal all")}
                </button>
                <button
                    type="button"
                    title=t!("See what happens without a rule of Raft (!)")
                    aria-haspopup="dialog"
                    hidden=move || !shared.shows(Part::WhatIf)
                    on:click=move |_| dialogs.open(Dialog::Rules)
                >
                    {t!("Break it …")}
                </button>
            </div>
        </div>
    }
}

/// The legend: each shape with its meaning. The menu of tools opens it.
#[component]
fn Legend() -> impl IntoView {
    let shapes = [
        (MessageShape::Entries { hues: vec![1, 1], count: 2 }, "AppendEntries"),
        (MessageShape::Heartbeat, t!("heartbeat")),
        (MessageShape::AppendReply { accepted: true }, t!("accepted")),
        (MessageShape::VoteRequest { pre_vote: false }, "RequestVote"),
        (MessageShape::VoteReply { pre_vote: false, granted: true }, t!("noun" => "vote")),
        (MessageShape::VoteRequest { pre_vote: true }, "PreVote"),
    ];
    view! {
        <ul class="legend" id="legend" popover="auto" aria-label=t!("Legend") tabindex="-1" autofocus>
            {shapes.map(legend_item)}
            <li>{t!("colour = term")}</li>
            <li class="legend-close"><CloseButton popover="legend"/></li>
        </ul>
    }
}

fn legend_item((shape, meaning): (MessageShape, &'static str)) -> impl IntoView {
    view! {
        <li>
            <svg viewBox="-14 -11 28 22" width="28" height="22" aria-hidden="true">
                <g class="message" data-hue="1" inner_html=draw(&shape)></g>
            </svg>
            {explained(meaning)}
        </li>
    }
}
