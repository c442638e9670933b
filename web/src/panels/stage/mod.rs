//! The stage: the ring of nodes, the lanes between them, messages in flight, and clients.

mod animation;
mod canvas;
mod cluster_actions;
mod footer;
mod hit_test;
mod lanes;
mod lasso;
mod lease;
mod messages;
mod nodes;
mod note;
mod pictures;
mod pointer;
mod power;
mod pulses;
mod sprite;
mod still;
mod strip;
#[cfg(test)]
mod tests;
mod waiting;

use leptos::html::Div;
use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::msg::{ClusterMsg, Msg, Selection};
use mini_raft_presenter::panels::stage::badge::badges;
use mini_raft_presenter::panels::stage::drawing::{Drawing, drawing};
use mini_raft_presenter::panels::stage::labels::crosses_and_crowns;
use mini_raft_presenter::panels::stage::view::{LinksView, links_view};
use mini_raft_presenter::panels::stage::waiting::{stacks, waiting_links};
use mini_raft_presenter::t;
use web_sys::PointerEvent;

pub use self::animation::{Animation, movement};
use self::canvas::CANVAS;
pub use self::canvas::{TIMER_RADIUS, TIMER_WIDTH};
pub use self::cluster_actions::{ClusterActions, CutHint};
pub use self::footer::Footer;
use self::lanes::Lanes;
pub use self::lanes::{ARROW_HEAD, CUT_CROSS};
use self::lasso::Lasso;
use self::messages::Messages;
use self::nodes::Nodes;
pub use self::nodes::node_shapes;
use self::pictures::Pictures;
pub use self::pictures::{BelowSavedStage, picture};
use self::pointer::Pointer;
use self::power::PowerButtons;
use self::pulses::Pulses;
pub use self::still::StillStage;
pub use self::strip::{FIRST_ACTION, Strip};
pub use self::waiting::FocusAfterMove;
use self::waiting::Waiting;
use crate::panels::lesson::SkipToLesson;
use crate::panels::source::LostConnection;
use crate::state::{Refresh, deduplicated, effect, use_dispatcher, use_run, use_shared};
use crate::ui::{is_finger, named, watch_size};

/// The stage with its power buttons. A press on its background clears the selection.
#[component]
pub fn Stage() -> impl IntoView {
    let run = use_run();
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    // The badges combine this with the scene, so it must change in the same step.
    let stage = deduplicated(move || shared.stage.get());
    let scene = shared.scene;
    let is_drawing = shared.is_drawing;
    let refusal =
        run.view(Refresh::Event, |session| session.player.notices.refusal().unwrap_or_default().to_owned());
    let refusal_language =
        run.view(Refresh::Event, |session| session.player.notices.is_refusal_english().then_some("en"));
    effect(move || {
        if is_drawing.get() && stage.read().source.why_forbidden(&ClusterMsg::Partition(Vec::new())).is_some()
        {
            is_drawing.set(false);
        }
    });
    let links = deduplicated(move || links_view(&stage.read()));
    let badges = Memo::new(move |_| {
        badges(&scene.read(), &stage.read().nodes, &shared.what_if.read(), shared.parts.get())
    });
    let drawing = Memo::new(move |_| drawing(&scene.read(), &badges.read()));
    let ring = NodeRef::<Div>::new();
    let pointer = Pointer::new(ring, links, drawing);
    let clear_if_on_background = move || {
        if pointer.presses_background() {
            dispatcher.select(Selection::Nothing);
        }
    };
    let on_down = move |event: PointerEvent| {
        pointer.press(&event);
        // A finger may be about to scroll the page, so it presses only when it is lifted.
        if !is_finger(&event) {
            clear_if_on_background();
        }
    };
    let on_up = move |event: PointerEvent| {
        if is_finger(&event) {
            clear_if_on_background();
        }
        pointer.follow(&event);
    };
    let resized = move |width, height| dispatcher.send(Msg::StageSize { width, height });
    view! {
        <div class="stage">
            <div
                class="ring"
                use:watch_size=resized
                node_ref=ring
                on:pointerover=move |event| pointer.follow(&event)
                on:pointermove=move |event| pointer.follow(&event)
                on:pointerleave=move |_| pointer.leave()
                on:pointerdown:capture=on_down
                on:pointerup=on_up
                on:pointercancel=move |_| pointer.cancel()
                on:click:capture=move |click| pointer.click(&click)
                on:contextmenu:capture=move |event| pointer.open_menu(&event)
            >
                <LostConnection/>
                <StageSvg stage links drawing pointer/>
                <canvas class="animation" id=CANVAS data-hue="0" aria-hidden="true"></canvas>
                <SkipToLesson/>
                <Pulses badges/>
                <PowerButtons stage/>
                <p class="box raised refusal" role="status" lang=move || refusal_language.get()>{move || named(&refusal.read())}</p>
            </div>
        </div>
    }
}

/// The stage's SVG, from back to front. A press on its background may begin the line of a partition.
#[component]
fn StageSvg(
    stage: Signal<StageView>,
    links: Signal<LinksView>,
    drawing: Memo<Drawing>,
    pointer: Pointer,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    let scene = shared.scene;
    let is_drawing = shared.is_drawing;
    let lasso = Lasso::new(stage, is_drawing);
    effect(move || {
        // The animation keeps the labels of messages off the areas that have words already.
        shared.stage_words.set_value(drawing.read().taken.clone());
        // In a paused run, the labels of messages would otherwise stay where they are.
        dispatcher.wake();
    });
    let waiting = use_run().steady_view(waiting_links);
    let stacks = Memo::new(move |_| {
        if waiting.read().is_empty() {
            return Vec::new();
        }
        let mut taken = crosses_and_crowns(&stage.read());
        taken.extend(&drawing.read().taken);
        stacks(&waiting.read(), &scene.read().geometry, &taken)
    });
    let on_down = move |event: PointerEvent| {
        if pointer.presses_background() && untrack(|| shared.shows(Part::Cuts)) {
            lasso.begin(&event);
        }
    };
    let view_box = move || {
        let geometry = &links.read().geometry;
        format!("0 0 {:.0} {:.0}", geometry.width, geometry.height)
    };
    view! {
        <svg
            class="stage-svg"
            role="group"
            aria-label=t!("Cluster")
            tabindex="-1"
            viewBox=view_box
            data-introduces-clients=move || shared.highlights(Part::Clients).then_some("")
            data-draws=move || is_drawing.get().to_string()
            on:pointerdown=on_down
            on:pointermove=move |event| lasso.extend(&event)
            on:pointerup=move |_| lasso.end()
            on:pointercancel=move |_| lasso.cancel()
        >
            <defs>
                // The fill of a paused node.
                <pattern
                    id="hatch"
                    width="7"
                    height="7"
                    patternUnits="userSpaceOnUse"
                    patternTransform="rotate(45)"
                >
                    // The braces keep Leptos from treating the element as constant, which would put it into an
                    // additional group.
                    <rect class="hatch-line" width={2.5} height="7"></rect>
                </pattern>
            </defs>
            <Pictures pictures=Signal::derive(move || drawing.read().background.clone())/>
            <Lanes view=links/>
            // Messages are below the nodes, so that a click on a node never hits a message that passes over it.
            <Messages/>
            <Nodes stage scene/>
            <Pictures pictures=Signal::derive(move || drawing.read().badges.clone())/>
            <Waiting stacks=stacks.into()/>
            <path class="lasso" d=move || lasso.path()></path>
        </svg>
    }
}
