//! The timeline at the bottom of the page: the whole run, in which the user can go to any moment, and the other
//! branches. In Play and Learn, it is one slim bar with the leaders.

mod branches;
#[cfg(test)]
mod tests;
mod tools;
mod track;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::{BranchMsg, ViewMsg};
use mini_raft_presenter::panels::timeline::draw::TimeAxis;
use mini_raft_presenter::panels::timeline::view::{BranchView, TimelineView};
use mini_raft_presenter::{t, tr};

use self::branches::Branches;
pub use self::tools::TimeTools;
use self::track::Track;
use crate::state::{Dispatcher, Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::{For, InEnglish, Show, named, sentence};

/// Factor by which a button or a key zooms.
const ZOOM: f64 = 1.5;
/// Minimum distance between the end of a branch's bar and the right edge for a name after the bar. With less room, the
/// name is on the bar.
const EDGE_PX: f64 = 160.0;
/// Minimum length of a branch's bar.
const BAR_PX_MIN: f64 = 6.0;

/// The slider over the run, and below it a bar for each other branch.
#[component]
pub fn Timeline() -> impl IntoView {
    let state = TimelineState::new();
    let shared = use_shared();
    let view = state.view;
    let other_branches = move || view.read().others().cloned().collect::<Vec<_>>();
    view! {
        <section
            class="timeline"
            aria-label=t!("Timeline")
            data-simple=move || (!shared.shows(Part::Laboratory)).then_some("")
            data-leaders=move || shared.shows(Part::Leaders).to_string()
            data-timeline=""
            data-from-us=move || view.read().from_us
            data-to-us=move || view.read().to_us
            data-end-us=move || view.read().end_us
        >
            <Show when=move || shared.shows(Part::Laboratory)><InEnglish><Branches view/></InEnglish></Show>
            <div class="time-strip">
                <Track state/>
                <div class="time-branches">
                    <For each=other_branches key=Clone::clone let:branch><Bar state branch/></For>
                </div>
            </div>
        </section>
    }
}

/// The state that the parts of the timeline share.
#[derive(Clone, Copy)]
struct TimelineState {
    view: Memo<TimelineView>,
    /// The present, in microseconds.
    now_us: Memo<u64>,
    /// The width of the strip, in CSS pixels.
    width: RwSignal<f64>,
    dispatcher: Dispatcher,
}

impl TimelineState {
    fn new() -> TimelineState {
        let now_us = use_run().view(Refresh::Frame, |session| session.world().now().0);
        TimelineState {
            view: use_shared().timeline,
            now_us,
            width: RwSignal::new(1_000.0),
            dispatcher: use_dispatcher(),
        }
    }

    fn axis(self) -> TimeAxis {
        TimeAxis::new(&self.view.read(), self.width.get())
    }

    /// Moves the view by this many pixels, but not beyond the end of the run.
    fn pan(self, px: f64) {
        let view = self.view.read_untracked();
        let span = view.to_us - view.from_us;
        let later = px * span as f64 / self.width.get_untracked();
        let from_us = ((view.from_us as f64 + later) as u64).min(view.end_us.max(view.from_us));
        self.dispatcher.send(ViewMsg::TimelineWindow((from_us, from_us + span)));
    }

    /// Zooms around this moment. A factor above 1 shows more time.
    fn zoom(self, factor: f64, around_us: u64) {
        let window = self.view.read_untracked().zoomed(factor, around_us);
        self.dispatcher.send(ViewMsg::TimelineWindow(window));
    }
}

/// The bar of a branch that is not the present one. A click switches to that branch.
#[component]
fn Bar(state: TimelineState, branch: BranchView) -> impl IntoView {
    let BranchView { branch, name, label, from_us, to_us, .. } = branch;
    let ends = Memo::new(move |_| [from_us, to_us].map(|at_us| state.axis().x(at_us)));
    let is_at_edge = move || (ends.get()[1] > state.width.get() - EDGE_PX).then_some("true");
    let length = move || format!("{:.1}px", (ends.get()[1] - ends.get()[0]).max(BAR_PX_MIN));
    let title = tr!("Return to the branch {name}", name = label);
    view! {
        <button
            class="time-branch"
            type="button"
            data-branch=name
            data-from-us=from_us
            data-to-us=to_us
            aria-label=named(&title)
            title=named(&title)
            data-at-edge=is_at_edge
            style:left=move || format!("{:.1}px", ends.get()[0])
            style=("--length", length)
            on:click=move |_| state.dispatcher.send(BranchMsg::Switch(branch))
        >
            <i></i>
            <span>{sentence(&label)}</span>
        </button>
    }
}
