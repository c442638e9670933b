//! The buttons beside the strip: undo and redo, the branches, ten seconds on, the previous and next event, and zoom.

use leptos::prelude::*;
use mini_raft_presenter::msg::{BranchMsg, Direction, Msg, PlaybackMsg, SelectionMsg};

use super::branches::Branches;
use super::{TimelineState, ZOOM};
use crate::browser;
use crate::state::{use_dispatcher, use_shared};
use crate::ui::{Glyph, Icon};

#[component]
pub(super) fn Tools(state: TimelineState) -> impl IntoView {
    let (view, shared) = (state.view, use_shared());
    let zoom = move |factor| state.zoom(factor, state.now_us.get());
    view! {
        <div class="time-tools" role="group" aria-label="History">
            <Show when=move || !shared.shows_message_log()>
                <Tool
                    name="Undo"
                    title="Undo the last action (Ctrl Z)"
                    msg=Msg::Branch(BranchMsg::Undo)
                    glyph=Glyph::Undo
                    disabled=Signal::derive(move || !view.read().can_undo)
                />
                <Tool
                    name="Redo"
                    title="Redo the last undone action (Ctrl Shift Z)"
                    msg=Msg::Branch(BranchMsg::Redo)
                    glyph=Glyph::Redo
                    disabled=Signal::derive(move || !view.read().can_redo)
                />
                <Branches view/>
                <Tool
                    name="Ten seconds on"
                    title="Jump ten simulated seconds beyond the end of the timeline (G)"
                    msg=Msg::Playback(PlaybackMsg::SkipAhead)
                    glyph=Glyph::GoOn
                />
                <Tool
                    name="Previous event"
                    title="Go to the previous event in the list of events (Shift N)"
                    msg=Msg::Selection(SelectionMsg::StepEvent(Direction::Previous))
                    glyph=Glyph::EventBefore
                />
                <Tool
                    name="Next event"
                    title="Go to the next event in the list of events (N)"
                    msg=Msg::Selection(SelectionMsg::StepEvent(Direction::Next))
                    glyph=Glyph::EventAfter
                />
            </Show>
            <button
                type="button"
                aria-label="Show more time"
                title="Show more time"
                disabled=move || view.read().is_whole
                on:click=move |_| zoom(ZOOM)
            >
                "−"
            </button>
            <button
                type="button"
                aria-label="Show less time"
                title="Show less time"
                on:click=move |_| zoom(1.0 / ZOOM)
            >
                "+"
            </button>
        </div>
    }
}

#[component]
fn Tool(
    name: &'static str,
    title: &'static str,
    msg: Msg,
    glyph: Glyph,
    #[prop(optional)] disabled: Signal<bool>,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let press = move |_| {
        dispatcher.send(msg.clone());
        // Undo and redo are disabled when nothing is left for them, and lose the focus.
        browser::catch_focus(".time-track");
    };
    view! {
        <button type="button" aria-label=name title=title disabled=disabled on:click=press><Icon glyph/></button>
    }
}
