//! The line below the form. It says about the user's requests only what the stage and the logs do not show.

use super::view::{RequestState, request_view};
use crate::analysis::Analysis;
use crate::analysis::visitor::is_at_limit;
use crate::panels::stage::clients::{fits_visitor_corner, has_visitor_corner};
use crate::session::{Narration, PageSession};
use crate::text::labels::full_stop;
use crate::text::{request, sentences};
use crate::tr;

/// Maximum number of earlier results. More would push the form over the logs.
const EARLIER_MAX: usize = 3;

/// The content of the line.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FormStatus {
    /// The results that the stage has not shown, because a later request had taken their place. Usually empty.
    pub earlier_results: String,
    /// The state of the latest request, if there is one.
    pub state: Option<RequestState>,
    /// That request and its result, as a sentence.
    pub result: String,
    /// Whether the line shows `result`. Otherwise only screen readers get it here.
    pub shows_result: bool,
    /// That no further request is possible. Usually empty.
    pub limit: String,
    /// Which writes were lost or sent again. Usually empty.
    pub exceptions: String,
    /// Whether the line shows `exceptions`, because the latest write is lost, or the stage has no room at "you".
    pub shows_exceptions: bool,
}

/// Returns the line for the present moment.
pub fn form_status(session: &PageSession) -> FormStatus {
    let analysis = session.analysis();
    let screen = session.screen();
    let latest = match session.live.requests_in_silence(&session.player) {
        Some(unrecorded) => unrecorded.first().copied(),
        None => analysis.user_requests().next(),
    };
    let Some(latest) = latest else { return FormStatus::default() };
    let view = request_view(latest);
    let mut status = FormStatus {
        state: Some(view.state),
        result: view.in_plain_words(),
        shows_result: screen.narration != Narration::Walkthrough,
        ..FormStatus::default()
    };
    if screen.narration != Narration::Walkthrough {
        status.earlier_results = earlier_results(analysis);
    }
    if !screen.is_unguided_simulation() {
        return status;
    }

    let lost = analysis.lost_writes();
    // The line then names the write among the lost ones, and "may or may not have been done" would contradict that.
    let is_lost = analysis.has_failed_for_good(&latest);
    if is_lost {
        status.result.clear();
    }
    status.shows_result = !is_lost && !fits_visitor_corner(session, &latest.request);
    status.exceptions =
        sentences([request::lost(&lost), request::resent(&analysis.resent_writes())].into_iter().flatten());
    status.shows_exceptions = is_lost || !has_visitor_corner(session);
    if is_at_limit(session.world()) {
        status.limit = full_stop(&request::too_many_open());
    }
    status
}

fn earlier_results(analysis: Analysis) -> String {
    let requests = analysis.late_results().into_iter().take(EARLIER_MAX).rev().map(request_view);
    // Translators: {request} is "get “city”", and {answer} is "refused, so nothing was read".
    sentences(requests.map(|view| {
        tr!("Your earlier request to {request}: {answer}.", request = view.asked, answer = view.answer)
    }))
}
