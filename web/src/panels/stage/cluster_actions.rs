//! The tools that act on the whole cluster.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::panels::lesson::view::figure;
use mini_raft_presenter::session::{Feature, Leads};
use mini_raft_presenter::stage_layout::split::small_side;
use mini_raft_presenter::t;

use crate::browser;
use crate::panels::what_if::WhatIf;
use crate::state::{Dialog, Refresh, SharedViews, use_dialogs, use_dispatcher, use_run, use_shared};
use crate::ui::{Glyph, Show, tool_face};

#[component]
pub fn ClusterActions() -> impl IntoView {
    let dialogs = use_dialogs();
    let shared = use_shared();
    view! {
        <div class="stage-actions" role="group" aria-label=t!("The whole cluster")>
            <Show when=move || shared.shows(Part::Cuts)><NetworkTools/></Show>
            <Show when=move || shared.has(Feature::WhatIfTools)>
                <WhatIf/>
                <button
                    class="tool rare"
                    class:highlighted=move || shared.highlights(Part::WhatIf)
                    type="button"
                    aria-label=t!("Break it …")
                    title=t!("See what happens without a rule of Raft (!)")
                    aria-haspopup="dialog"
                    on:click=move |_| dialogs.open(Dialog::Rules)
                >
                    {tool_face(Glyph::Break, t!("tool" => "Break it"))}
                </button>
            </Show>
        </div>
    }
}

/// There are two ways to a partition. *Split* cuts off a minority with the leader at once. *Draw a split* lets the user
/// draw the line with a finger.
#[component]
fn NetworkTools() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let is_drawing = shared.is_drawing;
    let minority = use_run().view(Refresh::Event, |session| small_side(session.world()));
    let asks_about_figure = use_run().view(Refresh::Event, |session| figure(session).is_some());
    let can_act = Memo::new(move |_| may_split(shared) && !asks_about_figure.get());
    let has_unknown_cuts =
        use_run().view(Refresh::Event, |session| session.live.has_unknown_cuts(session.run().now()));
    // A memo, because `can_act` is derived from the stage: see `crate::state`.
    let can_heal = Memo::new(move |_| {
        can_act.get() && (has_unknown_cuts.get() || shared.stage.read().lanes.iter().any(|lane| lane.cut))
    });
    view! {
        <button
            class="tool split"
            class:rare=move || !shared.is_led_by(Leads::Visitor)
            type="button"
            aria-label=t!("Split the network")
            title=t!("Split the network")
            hidden=move || !shared.has(Feature::SplitButton)
            disabled=move || !can_act.get() || minority.read().is_empty()
            on:click=move |_| dispatcher.send(ClusterMsg::Partition(minority.get_untracked()))
        >
            {tool_face(Glyph::Split, t!("tool" => "Split"))}
        </button>
        <button
            class="tool rare draw"
            type="button"
            aria-pressed=move || is_drawing.get().to_string()
            data-on=move || is_drawing.get().to_string()
            disabled=move || !can_act.get()
            on:click=move |_| is_drawing.update(|on| *on = !*on)
        >
            {tool_face(Glyph::Draw, t!("Draw a split"))}
        </button>
        <button
            class="tool heal-all"
            type="button"
            disabled=move || !can_heal.get()
            on:click=move |_| dispatcher.send(ClusterMsg::HealAll)
        >
            {tool_face(Glyph::Heal, t!("Heal all"))}
        </button>
    }
}

/// Says how to act on links and messages, which have no buttons.
#[component]
pub fn CutHint() -> impl IntoView {
    let shared = use_shared();
    let run = use_run();
    let is_real = run.view(Refresh::Event, |session| session.run().is_recording());
    let has_held = run.view(Refresh::Event, |session| session.world().flights().any(|flight| flight.held()));
    let words = move || {
        let (by_finger, by_mouse) = if shared.is_drawing.get() {
            return t!("Draw a line now");
        } else if is_real.get() {
            // Nobody can act on a message of real servers.
            (
                t!("Tap a link between two servers to cut it."),
                t!("Click a link between two servers to cut it."),
            )
        } else if has_held.get() {
            (t!("Tap the held message to release it."), t!("Click the held message to release it."))
        } else {
            (
                t!("Tap a link to cut it, or pause and tap a message."),
                t!("Click a link to cut it, or pause and click a message."),
            )
        };
        if browser::media_matches("(pointer: coarse)") { by_finger } else { by_mouse }
    };
    let is_possible = Memo::new(move |_| may_split(shared) && shared.stage.read().nodes.len() > 1);
    view! { <p class="cut-hint">{move || is_possible.get().then(words)}</p> }
}

/// A recording or a real cluster does not allow every action.
fn may_split(shared: SharedViews) -> bool {
    let split = ClusterMsg::Partition(Vec::new());
    shared.shows(Part::Cuts) && shared.stage.read().source.why_forbidden(&split).is_none()
}
