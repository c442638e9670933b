//! What has become of a request of the user.

use mini_raft_core::kv::{Op, Outcome};
use mini_raft_core::sim::event::ClientError;

use super::{outcome, span};
use crate::account::requests::{Flaw, Progress, Request, UserRequest};

/// Says where a request is or how it has ended, with its time and its index.
pub fn progress(of: &UserRequest) -> String {
    let Request { op, server, progress, flaw } = of.request;
    let took = span(of.took);
    let clause = match (progress, server) {
        (Progress::LooksForLeader, _) => format!("looks for a leader, {took} so far"),
        (Progress::Waits, Some(server)) => format!("sent to {server}, {took} so far"),
        (Progress::AsksAgain, Some(server)) => format!("sent again to {server}, {took} so far"),
        (Progress::WaitsInVain, Some(server)) => {
            format!("sent to {server}, but no answer is on its way, {took} so far")
        }
        (Progress::Waits | Progress::AsksAgain | Progress::WaitsInVain, None) => {
            "waits for an answer".to_owned()
        }
        (Progress::Ended(Ok(came_to)), _) => answered(op, came_to, of),
        (Progress::Ended(Err(ClientError::Rejected)), Some(server)) => {
            format!("refused by {server} after {took}: it was not done")
        }
        (Progress::Ended(Err(ClientError::Rejected)), None) => {
            format!("refused after {took}: it was not done")
        }
        (Progress::Ended(Err(ClientError::Unknown)), _) => {
            format!("no answer after {took}: it may or may not have been done")
        }
    };
    match of.queued {
        0 => with_flaw(clause, flaw),
        1 => format!("{clause}; 1 request behind it"),
        queued => format!("{clause}; {queued} requests behind it"),
    }
}

fn answered(op: &Op, came_to: &Outcome, of: &UserRequest) -> String {
    let (key, took) = (op.key(), span(of.took));
    let Some((server, index)) = of.request.server.zip(of.index) else {
        return format!("{}; answered in {took}", outcome(came_to));
    };
    match came_to {
        Outcome::Done => format!("done by {server} at index {index} in {took}"),
        Outcome::Value(Some(value)) => {
            format!("{key} is “{value}”, read by {server} at index {index} in {took}")
        }
        Outcome::Value(None) => format!("there is no {key}, read by {server} at index {index} in {took}"),
        other => format!("{}; decided by {server} at index {index} in {took}", outcome(other)),
    }
}

/// Gives the answer to a request without times and indexes, as a clause.
pub fn answer(request: &Request) -> String {
    let clause = match (request.progress, request.server) {
        (Progress::Ended(Ok(came_to)), Some(server)) => match came_to {
            Outcome::Value(Some(value)) => format!("{server} answers “{value}”"),
            Outcome::Value(None) => format!("{server} answers that there is no such key"),
            Outcome::Swapped(false) => {
                format!("{server} answers that the value was not as expected, and stays")
            }
            Outcome::Done | Outcome::Swapped(true) => format!("{server} answers that it is done"),
            other => outcome(other),
        },
        (Progress::Ended(Ok(came_to)), None) => outcome(came_to),
        (Progress::Ended(Err(ClientError::Rejected)), _) => "refused, so it was not done".to_owned(),
        (Progress::Ended(Err(ClientError::Unknown)), _) => {
            "no answer came, so it may or may not have been done".to_owned()
        }
        _ => "no answer yet".to_owned(),
    };
    with_flaw(clause, request.flaw)
}

fn with_flaw(answer: String, flaw: Option<Flaw>) -> String {
    match flaw {
        None => answer,
        Some(Flaw::OutOfDate) => format!("{answer}, but that is out of date"),
        Some(Flaw::Wrong) => format!("{answer}, but that is wrong"),
        Some(Flaw::Lost) => format!("{answer}, but the write is lost"),
    }
}
