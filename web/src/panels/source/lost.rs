//! The note on the stage while the page gets no events from the node that serves it.

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::run_source::RunSource;
use mini_raft_presenter::msg::Outage;
use mini_raft_presenter::panels::source::view::source_view;
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::text::live::why_refused;
use mini_raft_presenter::{t, tr};

use crate::state::{Refresh, use_run};
use crate::ui::node_name;

/// Says that the picture is out of date, and links to the pages of the other nodes. The style sheet dims the parts of
/// the stage that follow it.
#[component]
pub fn LostConnection() -> impl IntoView {
    let lost = use_run().view(Refresh::Frame, outage_and_other_nodes);
    move || {
        let (outage, others) = lost.get()?;
        let why = why_refused(outage)
            .unwrap_or(t!("The node that serves this page does not answer, so this picture is out of date."));
        let links = others.into_iter().map(link).collect_view();
        Some(view! {
            <div class="box raised lost-connection">
                <p>{why}</p>
                {links}
            </div>
        })
    }
}

/// Returns whether the page shows that note.
pub fn use_is_out_of_date() -> Memo<bool> {
    use_run().view(Refresh::Frame, |session| outage_and_other_nodes(session).is_some())
}

/// The picture of a past moment stays true without a connection.
fn outage_and_other_nodes(session: &PageSession) -> Option<(Outage, Vec<(u32, String)>)> {
    let outage = session.live.outage()?;
    let shows_present = matches!(session.source(), RunSource::Live { now: true, .. });
    shows_present.then(|| (outage, source_view(session).other_nodes))
}

fn link((node, url): (u32, String)) -> impl IntoView {
    let server = node_name(node)();
    view! { <a href=url>{tr!("Watch from {server}")}</a> }
}
