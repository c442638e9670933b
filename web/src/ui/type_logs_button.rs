//! The way to the dialog for typed logs.

use leptos::prelude::*;
use mini_raft_presenter::t;

use crate::state::use_preferences;

/// The button that opens the dialog. It closes the dialog that it is in.
#[component]
pub fn TypeLogsButton(#[prop(optional)] class: &'static str) -> impl IntoView {
    let prefs = use_preferences();
    let open = move |_| {
        prefs.course_open.set(false);
        prefs.scenarios_open.set(false);
        prefs.typed_logs_open.set(true);
    };
    view! { <button class=class type="button" aria-haspopup="dialog" on:click=open>{t!("Type logs …")}</button> }
}
