//! The clients, each with its request and what has become of it.

use mini_raft_core::kv::{Op, Outcome};
use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::Client;
use mini_raft_core::sim::event::ClientError;

use super::figure::Tone;
use super::note::{Rank, Report};
use super::scene::{Moment, SUBJECT_WIDTH};
use crate::analysis::requests::{Flaw, Progress, Request, is_left_over};
use crate::graphics::text_width::fitted;
use crate::text::labels::{self, op_words, outcome_words};
use crate::{t, tr, trn};

/// The number of lines beside a client.
pub(super) const LINES_MAX: usize = 3;

/// A client on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientView {
    pub name: String,
    /// The server for which it waits, or from which it has its answer.
    pub server: Option<NodeId>,
    /// Its request and what has become of it, while that is open or has just ended.
    pub lines: Vec<(String, Tone)>,
    /// Whether its answer breaks a promise.
    pub is_wrong: bool,
    /// The same words for the note, if its corner has no room for them.
    pub report: Option<Report>,
}

impl ClientView {
    /// Returns what a screen reader says.
    pub fn sentence(&self) -> String {
        let name = labels::client(&self.name);
        let Some(((request, _), rest)) = self.lines.split_first() else { return tr!("A client: {name}.") };
        let lines = [format!("“{request}”")].into_iter().chain(rest.iter().map(|(words, _)| words.clone()));
        tr!(
            "{name}: {words}.",
            words = Vec::from_iter(lines).join(t!("between the lines of a label" => "; "))
        )
    }
}

pub(super) fn clients<'a>(moment: &Moment<'a>) -> Vec<ClientView> {
    let world = moment.analysis.world;
    let view = |(position, client): (u32, &'a Client)| {
        let request = moment
            .analysis
            .request(client)
            .filter(|_| !(moment.is_play_scenario && is_left_over(client, world.now())));
        let is_wrong = request.is_some_and(|it| it.flaw.is_some());
        let room = if moment.geometry.request_width(position) > 0.0 { LINES_MAX } else { 0 };
        let shows_source = |server| is_wrong || (room > 0 && moment.analysis.node(server).is_some());
        let server =
            request.and_then(|it| it.server).filter(|it| client.operation().is_some() || shows_source(*it));
        let lines = request.map(|request| lines(moment, client, &request)).unwrap_or_default();
        let mut view = ClientView { name: client.id().to_string(), server, lines, is_wrong, report: None };
        if view.lines.len() > room {
            let rank = if is_wrong { Rank::Wrong } else { moment.rank(&view.name, Rank::Client) };
            view.report = Some(Report::new(rank, view.sentence()));
        }
        view
    };
    (0..).zip(world.clients()).map(view).collect()
}

fn lines(moment: &Moment, client: &Client, request: &Request) -> Vec<(String, Tone)> {
    let title = match request.op {
        Op::Get { key } => tr!("get {key}"),
        op => op_words(op),
    };
    let title = fitted(&moment.names.request(client.requests(), title), SUBJECT_WIDTH);
    let name = request.server.map(|server| moment.names.node(server.0));
    let status = status(request, name.as_deref());
    let source = request.flaw.and(name).map(|server| tr!("answered by {server}"));
    let next =
        if moment.analysis.world.waits() { tr!("can ask again") } else { tr!("waits for its timeout") };
    let wait = (request.progress == Progress::WaitsInVain).then_some(next);
    let count = client.queued();
    // Translators: after a client’s request: so many more wait for their turn.
    let queue = (count > 0).then(|| trn!("then 1 more", "then {count} more", count));
    let details = [source, wait, queue].into_iter().flatten().map(|words| (words, Tone::Quiet));
    [(title, Tone::Notable), status].into_iter().chain(details).collect()
}

/// Says what has become of a request. `server` is the name of the one that it is with.
fn status(request: &Request, server: Option<&str>) -> (String, Tone) {
    let (words, tone) = match (request.progress, server) {
        (Progress::LooksForLeader, _) => (tr!("looking for a leader"), Tone::Quiet),
        (Progress::WaitsInVain, Some(server)) => (tr!("no answer from {server}"), Tone::Bad),
        (Progress::AsksAgain, Some(server)) => (tr!("asks again: {server}"), Tone::Notable),
        (Progress::Waits, Some(server)) => (tr!("waits for {server}"), Tone::Quiet),
        (Progress::Waits | Progress::AsksAgain | Progress::WaitsInVain, None) => {
            (tr!("waiting …"), Tone::Quiet)
        }
        (Progress::Ended(Ok(Outcome::Value(value))), _) => (
            value.as_ref().map_or(tr!("value of a key that is not set" => "nothing"), |it| fitted(it, 9.0)),
            Tone::Good,
        ),
        (Progress::Ended(Ok(Outcome::Done | Outcome::Swapped(true))), _) => {
            (tr!("request" => "done"), Tone::Good)
        }
        (Progress::Ended(Ok(other)), _) => (outcome_words(other).to_owned(), Tone::Notable),
        (Progress::Ended(Err(ClientError::Rejected)), _) => (tr!("refused"), Tone::Bad),
        (Progress::Ended(Err(ClientError::Unknown)), _) => (tr!("no answer: gave up"), Tone::Bad),
    };
    match request.flaw {
        Some(Flaw::OutOfDate) => (tr!("{answer}: out of date ✕", answer = words), Tone::Bad),
        Some(Flaw::Wrong) => (tr!("{answer}: wrong ✕", answer = words), Tone::Bad),
        Some(Flaw::Lost) => (tr!("{answer}, but lost ✕", answer = words), Tone::Bad),
        None if tone == Tone::Good => (format!("{words} ✓"), tone),
        None => (words, tone),
    }
}
