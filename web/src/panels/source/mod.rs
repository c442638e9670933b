//! The source of what the page shows: a simulation, a recording or a real cluster. Includes the buttons for watching
//! the cluster and for returning to the present.

mod lost;
#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::run_source::RunSource;
use mini_raft_presenter::msg::PlaybackMsg;
use mini_raft_presenter::panels::source::view::source_view;
use mini_raft_presenter::t;

pub use self::lost::{LostConnection, use_is_out_of_date};
use crate::browser::{Connection, language, use_connection};
use crate::state::{Dialog, Refresh, deduplicated, use_dialogs, use_dispatcher, use_run};
use crate::ui::Show;

/// Shows the source in a word. Buttons start to watch a real cluster, or return to its present from an earlier moment.
#[component]
pub fn Source() -> impl IntoView {
    let view = use_run().view(Refresh::Frame, source_view);
    let view = deduplicated(move || view.get());
    let dispatcher = use_dispatcher();
    let source = Memo::new(move |_| view.read().source);
    let connection @ Connection { node, is_locked, .. } = use_connection();
    let dialogs = use_dialogs();
    // `now` is false while the user looks at the past of a real cluster.
    let can_return_to_now = move || matches!(source.get(), RunSource::Live { now: false, .. });
    let can_watch =
        move || !matches!(source.get(), RunSource::Live { .. }) && !is_locked.get() && node.read().is_some();
    let watch = move |_| {
        if let Some(msg) = connection.connect_msg() {
            dispatcher.send(msg);
        }
    };
    // A `title` has the language of its element, so the children name their own.
    view! {
        <span
            class="source"
            data-source=move || source.get().name()
            data-lost=move || view.read().is_lost.to_string()
            lang=move || view.read().is_about_english.then_some("en")
            title=move || view.read().about.clone()
        >
            <b lang=language() role="status">{move || view.read().words}</b>
            <Show when=can_return_to_now>
                <button lang=language() type="button" on:click=move |_| dispatcher.send(PlaybackMsg::SkipAhead)>{t!("Now")}</button>
            </Show>
            <Show when=can_watch>
                <button lang=language() type="button" on:click=watch>{t!("Watch the cluster")}</button>
            </Show>
            <Show when=move || is_locked.get()>
                <button lang=language() type="button" aria-haspopup="dialog" on:click=move |_| dialogs.open(Dialog::SignIn)>
                    {t!("Sign in")}
                </button>
            </Show>
        </span>
    }
}
