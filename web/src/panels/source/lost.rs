//! The note on the stage while the node that serves the page does not answer.

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::run_source::RunSource;
use mini_raft_presenter::panels::source::view::source_view;
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::{t, tr};

use crate::state::{Refresh, use_run};
use crate::ui::node_name;

/// Says that the picture is out of date, and links to the pages of the other nodes. The style sheet dims the parts of
/// the stage that follow it.
#[component]
pub fn LostConnection() -> impl IntoView {
    let others = use_run().view(Refresh::Frame, other_nodes_if_lost);
    move || {
        let links = others.get()?.into_iter().map(link).collect_view();
        Some(view! {
            <div class="lost-connection">
                <p>{t!("The node that serves this page does not answer, so this picture is out of date.")}</p>
                {links}
            </div>
        })
    }
}

/// The picture of a past moment stays true without a connection.
fn other_nodes_if_lost(session: &PageSession) -> Option<Vec<(u32, String)>> {
    let is_out_of_date =
        session.live.is_lost() && matches!(session.source(), RunSource::Live { now: true, .. });
    is_out_of_date.then(|| source_view(session).other_nodes)
}

fn link((node, url): (u32, String)) -> impl IntoView {
    let server = node_name(node)();
    view! { <a href=url>{tr!("Watch from {server}")}</a> }
}
