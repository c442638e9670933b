//! The line below the form. It says about the user's requests only what the stage and the logs do not show.

use super::view::{RequestState, request_view};
use crate::analysis::visitor::is_at_limit;
use crate::panels::stage::clients::fits_visitor_corner;
use crate::session::PageSession;
use crate::text::labels::full_stop;
use crate::text::{request, sentences};

/// The content of the line.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FormStatus {
    /// The state of the latest request, if there is one.
    pub state: Option<RequestState>,
    /// That request and its result, as a sentence.
    pub result: String,
    /// Whether the stage or `exceptions` has the result, so that only screen readers get it here.
    pub is_told_elsewhere: bool,
    /// That no further request is possible, and which writes were lost or sent again. Usually empty.
    pub exceptions: String,
}

/// Returns the line for the present moment.
pub fn form_status(session: &PageSession) -> FormStatus {
    let Some(latest) = session.analysis().user_requests().next() else { return FormStatus::default() };
    let view = request_view(latest);
    // Its client only knows that it "may or may not have been done", which would contradict the list of lost writes.
    let is_listed_as_lost = || {
        view.state == RequestState::Failed
            && session.analysis().lost_writes().last() == Some(&latest.request.op)
    };
    FormStatus {
        state: Some(view.state),
        result: view.in_plain_words(),
        is_told_elsewhere: session.screen().is_free_run()
            && (fits_visitor_corner(session, &latest.request) || is_listed_as_lost()),
        exceptions: if session.screen().is_free_run() { exceptions(session) } else { String::new() },
    }
}

fn exceptions(session: &PageSession) -> String {
    let limit = is_at_limit(session.world()).then(|| full_stop(&request::too_many_open()));
    let analysis = session.analysis();
    let lost = request::lost(&analysis.lost_writes());
    let resent = request::resent(&analysis.resent_writes());
    sentences([limit, lost, resent].into_iter().flatten())
}
