//! A line that the user draws across the stage, or around nodes, to partition the cluster.

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::graphics::plane::Point;
use mini_raft_presenter::msg::ClusterMsg;
use mini_raft_presenter::stage_layout::stroke::far_side;
use web_sys::PointerEvent;

use crate::state::{Dispatcher, use_dispatcher};
use crate::ui::{handler_of, is_finger, is_main_button, position_in_handler};

/// The line that the user draws on an empty part of the stage. A mouse can always draw. A finger scrolls the page
/// instead, except while `is_drawing` is true.
#[derive(Clone, Copy)]
pub(super) struct Lasso {
    stage: Signal<StageView>,
    is_drawing: RwSignal<bool>,
    drawn: RwSignal<Vec<Point>>,
    dispatcher: Dispatcher,
}

impl Lasso {
    pub(super) fn new(stage: Signal<StageView>, is_drawing: RwSignal<bool>) -> Lasso {
        Lasso { stage, is_drawing, drawn: RwSignal::default(), dispatcher: use_dispatcher() }
    }

    /// Begins a line at a press on the stage's background.
    pub(super) fn begin(self, event: &PointerEvent) {
        let may_draw = event.is_primary() && (!is_finger(event) || self.is_drawing.get_untracked());
        if may_draw && is_main_button(event) {
            // This fails if the pointer is already gone, and then nothing is drawn.
            let _ = handler_of(event).set_pointer_capture(event.pointer_id());
            self.drawn.set(vec![position_in_handler(event)]);
        }
    }

    pub(super) fn extend(self, event: &PointerEvent) {
        if !self.drawn.read_untracked().is_empty() {
            self.drawn.update(|path| path.push(position_in_handler(event)));
        }
    }

    pub(super) fn end(self) {
        let group = far_side(&self.stage.read_untracked().geometry, &self.drawn.read_untracked());
        self.cancel();
        if !group.is_empty() {
            self.dispatcher.send(ClusterMsg::Partition(group));
            self.is_drawing.set(false);
        }
    }

    pub(super) fn cancel(self) {
        self.drawn.set(Vec::new());
    }

    /// Returns the line so far, as the `d` attribute of a path.
    pub(super) fn path(self) -> String {
        let mut path = String::new();
        for point in self.drawn.get() {
            let command = if path.is_empty() { 'M' } else { 'L' };
            path += &format!("{command}{point}");
        }
        path
    }
}
