//! The parts of a dialog that describe the present moment, which a run lacks while it catches up.

use leptos::prelude::*;

use crate::state::{Refresh, use_run};

/// Shows the progress while the run catches up, and builds its children only afterwards.
#[component]
pub fn OnceCaughtUp(children: ChildrenFn) -> impl IntoView {
    let run = use_run();
    let is_catching_up = run.view(Refresh::Event, |session| session.player.is_catching_up());
    let progress =
        run.view(Refresh::Event, |session| session.player.notices.progress().unwrap_or_default().to_owned());
    move || {
        if is_catching_up.get() {
            view! { <p class="dialog-body">{move || progress.get()}</p> }.into_any()
        } else {
            // What the children read while they are built must not build them again.
            untrack(&*children)
        }
    }
}
