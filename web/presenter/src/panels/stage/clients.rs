//! The clients, each with its request and what has become of it.

use mini_raft_core::kv::{Op, Outcome};
use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::Client;
use mini_raft_core::sim::event::ClientError;
use mini_raft_core::time::Micros;

use super::callout::{Callout, Row};
use super::figure::Tone;
use super::scene::{Moment, SUBJECT_WIDTH};
use crate::account::requests::{Flaw, Progress, Request};
use crate::model::RouteEnd;
use crate::model::text_width::fitted;
use crate::session::EXAMPLE_CLIENT;
use crate::text::is_you;
use crate::text::labels::{op_words, outcome_words};
use crate::{t, tr, trn};

/// With more clients than this, only the user and those with a wrong answer have a callout.
const SPEAKERS_MAX: usize = 3;
const LEFT_OVER_AFTER: Micros = Micros::from_millis(600);

/// A client on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientView {
    pub name: String,
    /// The server for which it waits, or from which it has its answer.
    pub server: Option<NodeId>,
    /// Its request, while that is open or has just ended.
    pub callout: Option<Callout>,
}

impl ClientView {
    /// Whether its answer breaks a promise.
    pub(super) fn is_wrong(&self) -> bool {
        self.callout.as_ref().is_some_and(|callout| callout.is_wrong)
    }
}

/// Returns the clients, in the order of their places.
pub(super) fn clients<'a>(moment: &Moment<'a>) -> Vec<ClientView> {
    let are_few = moment.account.world.clients().count() <= SPEAKERS_MAX;
    let view = |(position, client): (u32, &'a Client)| {
        let request = moment
            .account
            .request(client)
            .filter(|_| !(moment.is_example && is_left_over(client, moment.account.world.now())));
        let server = request.as_ref().and_then(|request| request.server);
        let callout =
            request.filter(|it| are_few || it.flaw.is_some() || is_you(client.id())).map(|request| {
                let title = match request.op {
                    Op::Get { key } => tr!("get {key}"),
                    op => op_words(op),
                };
                let title = moment.names.request(client.requests(), title);
                let name = server.map(|server| moment.names.node(server.0));
                let source = request
                    .flaw
                    .and(name.as_ref())
                    .map(|name| Row::Detail(tr!("answered by {server}", server = name)));
                let next = if moment.account.world.waits() {
                    t!("can ask again")
                } else {
                    t!("waits for its timeout")
                };
                let wait = (request.progress == Progress::WaitsInVain)
                    .then(|| Row::Status(next.to_owned(), Tone::Quiet));
                // Translators: after a client’s request: so many more wait for their turn.
                let queue = (client.queued() > 0).then(|| {
                    Row::Status(
                        trn!("then 1 more", "then {count} more", client.queued(), count = client.queued()),
                        Tone::Quiet,
                    )
                });
                Callout {
                    owner: RouteEnd::Client(position),
                    name: client.id().to_string(),
                    hue: None,
                    is_wrong: request.flaw.is_some(),
                    is_subject: false,
                    rows: [Row::Title(fitted(&title, SUBJECT_WIDTH)), status(&request, name.as_deref())]
                        .into_iter()
                        .chain(source)
                        .chain(wait)
                        .chain(queue)
                        .collect(),
                }
            });
        let shows_source =
            |server| callout.as_ref().is_some_and(|it| it.is_wrong || moment.account.node(server).is_some());
        let server = server.filter(|server| client.operation().is_some() || shows_source(*server));
        ClientView { name: client.id().to_string(), server, callout }
    };
    (0..).zip(moment.account.world.clients()).map(view).collect()
}

/// Whether this is the client of Play's example, with a request that a fault has left without an answer. It does not ask
/// again, and would only distract from the visitor's requests.
fn is_left_over(client: &Client, now: Micros) -> bool {
    let open = client.operation().map(|it| it.attempts == 1 && now > it.started_at + LEFT_OVER_AFTER);
    let ended = client.last().map(|it| it.result.is_err() && now > it.started_at + LEFT_OVER_AFTER);
    &*client.id().0 == EXAMPLE_CLIENT && open.or(ended) == Some(true)
}

/// Says what has become of a request. `server` is the name of the one that it is with.
fn status(request: &Request, server: Option<&str>) -> Row {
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
        (Progress::Ended(Err(ClientError::Rejected)), _) => (tr!("request" => "refused"), Tone::Bad),
        (Progress::Ended(Err(ClientError::Unknown)), _) => (tr!("no answer: gave up"), Tone::Bad),
    };
    match request.flaw {
        Some(Flaw::OutOfDate) => Row::Status(tr!("{answer}: out of date ✕", answer = words), Tone::Bad),
        Some(Flaw::Wrong) => Row::Status(tr!("{answer}: wrong ✕", answer = words), Tone::Bad),
        Some(Flaw::Lost) => Row::Status(tr!("{answer}, but lost ✕", answer = words), Tone::Bad),
        None if tone == Tone::Good => Row::Status(format!("{words} ✓"), tone),
        None => Row::Status(words, tone),
    }
}
