//! The clients, each with its request and what has become of it.

use mini_raft_core::check::Property;
use mini_raft_core::kv::{Op, Outcome};
use mini_raft_core::raft::{Index, NodeId};
use mini_raft_core::sim::event::ClientError;
use mini_raft_core::sim::{Client, Event, EventKind, NetworkPayload, Status};
use mini_raft_core::time::Micros;

use super::callout::{Callout, Row};
use super::figure::Tone;
use super::scene::{Moment, SUBJECT_WIDTH};
use super::values::command;
use crate::model::RouteEnd;
use crate::model::text_width::fitted;
use crate::text::is_you;
use crate::text::labels::op_words;

/// How long an answer stays: longer than another client takes to ask again, so that both can be compared.
const ANSWER_SHOWN: Micros = Micros::from_millis(700);
/// With more clients than this, only the user and those with a wrong answer have a callout.
const SPEAKERS_MAX: usize = 3;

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

struct Request<'a> {
    op: &'a Op,
    server: Option<NodeId>,
    status: Row,
    is_wrong: bool,
}

/// Returns the clients, in the order of their places.
pub(super) fn clients(moment: &Moment) -> Vec<ClientView> {
    let are_few = moment.world.clients().count() <= SPEAKERS_MAX;
    let view = |(position, client): (u32, &Client)| {
        let request = open(moment, client).or_else(|| ended(moment, client));
        let server = request.as_ref().and_then(|request| request.server);
        let callout = request.filter(|it| are_few || it.is_wrong || is_you(client.id())).map(|request| {
            let title = match request.op {
                Op::Get { key } => format!("get {key}"),
                op => op_words(op),
            };
            let source = server
                .filter(|_| request.is_wrong)
                .map(|server| Row::Detail(format!("answered by {server}")));
            let queue = (client.queued() > 0)
                .then(|| Row::Status(format!("then {} more", client.queued()), Tone::Quiet));
            Callout {
                owner: RouteEnd::Client(position),
                name: client.id().to_string(),
                hue: None,
                is_wrong: request.is_wrong,
                is_subject: false,
                rows: [Row::Title(fitted(&title, SUBJECT_WIDTH)), request.status]
                    .into_iter()
                    .chain(source)
                    .chain(queue)
                    .collect(),
            }
        });
        let shows_source =
            |server| callout.as_ref().is_some_and(|it| it.is_wrong || moment.node(server).is_some());
        let server = server.filter(|server| client.operation().is_some() || shows_source(*server));
        ClientView { name: client.id().to_string(), server, callout }
    };
    (0..).zip(moment.world.clients()).map(view).collect()
}

fn open<'a>(moment: &Moment, client: &'a Client) -> Option<Request<'a>> {
    let operation = client.operation()?;
    // A recording does not say which server was asked.
    let server = (operation.awaiting && moment.world.record().is_none()).then_some(operation.to);
    let (words, tone) = match server {
        None if operation.awaiting => ("waiting …".to_owned(), Tone::Quiet),
        None => ("looking for a leader".to_owned(), Tone::Quiet),
        Some(to) if waits_in_vain(moment, client, to) => ("no answer …".to_owned(), Tone::Bad),
        Some(to) if operation.attempts > 1 => (format!("asks again: {to}"), Tone::Notable),
        Some(to) => (format!("waits for {to}"), Tone::Quiet),
    };
    Some(Request { op: &operation.op, server, status: Row::Status(words, tone), is_wrong: false })
}

/// Whether nothing is on its way for this client, and its server is down or its last message was lost.
fn waits_in_vain(moment: &Moment, own: &Client, server: NodeId) -> bool {
    let is_own = |payload: &NetworkPayload| match payload {
        NetworkPayload::Request { client, .. } | NetworkPayload::Reply { client, .. } => client == own.id(),
        NetworkPayload::Peer(_) => false,
    };
    let is_loss = |event: &Event| match &event.kind {
        EventKind::Drop { payload, .. } if is_own(payload) => Some(true),
        EventKind::Deliver { payload, .. } if is_own(payload) => Some(false),
        _ => None,
    };
    !moment.world.flights().any(|flight| is_own(&flight.payload))
        && (moment.world.machine(server).is_some_and(|it| it.status() == Status::Crashed)
            || moment.past.events.iter().rev().find_map(is_loss) == Some(true))
}

fn ended<'a>(moment: &Moment<'a>, own: &Client) -> Option<Request<'a>> {
    let is_own =
        |event: &&Event| matches!(&event.kind, EventKind::Return { client, .. } if client == own.id());
    let event = moment.past.important.milestones().rev().find(is_own)?;
    let EventKind::Return { op, result, served_by, .. } = &event.kind else { return None };
    let (answer, tone) = match result {
        Ok(Outcome::Value(value)) => {
            (value.as_ref().map_or("nothing".to_owned(), |it| fitted(it, 9.0)), Tone::Good)
        }
        Ok(Outcome::Done | Outcome::Swapped(true)) => ("done".to_owned(), Tone::Good),
        Ok(other) => (other.to_string(), Tone::Notable),
        Err(ClientError::Rejected) => ("refused".to_owned(), Tone::Bad),
        Err(ClientError::Unknown) => ("no answer: gave up".to_owned(), Tone::Bad),
    };
    let is_read = matches!(op, Op::Get { .. });
    let holds = |property| moment.checks.status(property).holds();
    let fault = if moment.violations(Property::Linearizability).any(|(seq, _)| *seq == event.seq) {
        let is_old = is_read && holds(Property::ExactlyOnce) && holds(Property::StateMachineSafety);
        Some(if is_old { ": out of date" } else { ": wrong" })
    } else {
        let is_write = !is_read && tone == Tone::Good;
        served_by.filter(|(_, index)| is_write && is_lost(moment, op, *index)).map(|_| ", but lost")
    };
    let status = match fault {
        Some(fault) => Row::Status(format!("{answer}{fault} ✕"), Tone::Bad),
        // In a broken run, an earlier answer may be what a later one contradicts.
        None if event.at < moment.since(ANSWER_SHOWN) && !moment.is_broken() => return None,
        None if tone == Tone::Good => Row::Status(format!("{answer} ✓"), tone),
        None => Row::Status(answer, tone),
    };
    Some(Request { op, server: served_by.map(|(node, _)| node), status, is_wrong: fault.is_some() })
}

/// Whether a leader that lacks committed entries lacks this write.
fn is_lost(moment: &Moment, op: &Op, index: Index) -> bool {
    moment.world.leading().is_some_and(|leader| {
        moment.violations(Property::LeaderCompleteness).any(|(_, it)| it.nodes == [leader.id()])
            && index >= leader.log().first_index()
            && leader.log().get(index).and_then(command).is_none_or(|found| found.op != *op)
    })
}
