//! Picks a few requests of a history that are not linearizable by themselves.
//!
//! Any read looks wrong without the write that it saw. So a request is cited only with all changes that could explain
//! its result, and no request that is left out can make the cited ones legal.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_sim::check::Checks;
use mini_raft_sim::cluster::Setup;
use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::kv::{Op, Outcome};

use super::clients::{Request, is_explained};

/// The search gives up at this many requests, which keeps the time of an audit linear.
const CITED_MAX: usize = 256;

/// Returns the positions of the requests to cite. The answer to `last` is the first that no order explains.
pub(super) fn find(requests: &[Request], last: usize) -> Option<BTreeSet<usize>> {
    let key = requests[last].operation.op.key();
    let of_key: Vec<usize> =
        (0..requests.len()).filter(|id| requests[*id].operation.op.key() == key).collect();
    let mut answered: Vec<usize> =
        of_key.iter().copied().filter(|id| requests[*id].outcome().is_some()).collect();
    answered.sort_by_cached_key(|id| requests[*id].end_line());
    let mut search = Search { requests, of_key, last, sources: BTreeMap::new() };
    // Take the latest 1, 2, 4, … answered requests, until they prove the violation.
    let (mut chosen, mut cited) = (0..=CITED_MAX.ilog2()).find_map(|power| {
        let latest = &answered[answered.len().saturating_sub(1 << power)..];
        Some((latest.to_vec(), search.proof_from(latest)?))
    })?;
    // Then drop each one that the proof does not need.
    for id in chosen.clone() {
        let fewer: Vec<usize> = chosen.iter().copied().filter(|other| *other != id).collect();
        if let Some(proof) = search.proof_from(&fewer) {
            chosen = fewer;
            cited = proof;
        }
    }
    Some(cited)
}

struct Search<'a> {
    requests: &'a [Request],
    of_key: Vec<usize>,
    last: usize,
    /// The results of [`sources`] so far.
    sources: BTreeMap<usize, Vec<usize>>,
}

impl Search<'_> {
    /// Returns these requests and the last, with all that could explain them, unless that is a legal history.
    fn proof_from(&mut self, chosen: &[usize]) -> Option<BTreeSet<usize>> {
        let mut cited = BTreeSet::new();
        let mut waiting = chosen.to_vec();
        waiting.push(self.last);
        while let Some(id) = waiting.pop() {
            if cited.insert(id) {
                let changes =
                    self.sources.entry(id).or_insert_with(|| sources(self.requests, &self.of_key, id));
                waiting.extend_from_slice(changes);
            }
            if cited.len() > CITED_MAX {
                return None;
            }
        }
        if self.is_linearizable(&cited) { None } else { Some(cited) }
    }

    fn is_linearizable(&self, cited: &BTreeSet<usize>) -> bool {
        let mut events = Vec::new();
        for &id in cited {
            events.push(self.requests[id].invoked(id));
            events.extend(self.requests[id].returned(id));
        }
        events.sort_by_cached_key(|event| event.seq);
        let mut checks = Checks::new(&Setup::default());
        events.iter().all(|event| is_explained(&mut checks, event))
    }
}

/// Returns the changes whose value the request may have seen.
fn sources(requests: &[Request], of_key: &[usize], id: usize) -> Vec<usize> {
    let reader = &requests[id];
    // `None` stands for any value, and `Some(None)` for a missing key.
    let seen = match (&reader.operation.op, reader.outcome()) {
        (Op::Get { .. }, Some(Outcome::Value(value))) => Some(value.as_deref()),
        (Op::Cas { .. }, Some(Outcome::Swapped(false))) | (Op::Append { .. }, _) => None,
        (Op::Cas { expected, .. }, _) => Some(expected.as_deref()),
        _ => return Vec::new(),
    };
    let changes = of_key.iter().map(|&other| (other, &requests[other])).filter(|(other, change)| {
        *other != id && change.at.line < reader.end_line() && may_write(change, seen)
    });
    // The last change that was done before the request began hides those before it.
    let done =
        changes.clone().filter(|(_, change)| !has_failed(change) && change.end_line() < reader.at.line);
    let hidden_until = done.map(|(_, change)| change.at.line).max().unwrap_or_default();
    changes.filter(|(_, change)| change.end_line() > hidden_until).map(|(id, _)| id).take(CITED_MAX).collect()
}

/// Returns whether the request can have left the value that was seen, or any value if that is `None`.
fn may_write(request: &Request, seen: Option<Option<&str>>) -> bool {
    match (&request.operation.op, seen) {
        (Op::Get { .. }, _) => false,
        (_, None) => !has_failed(request),
        // A refused change explains nothing, but it shows where the value comes from.
        (Op::Set { value, .. } | Op::Cas { value, .. }, Some(seen)) => seen == Some(&**value),
        (Op::Append { value, .. }, Some(seen)) => seen.is_some_and(|seen| seen.ends_with(&**value)),
        (Op::Delete { .. }, Some(seen)) => seen.is_none(),
    }
}

fn has_failed(request: &Request) -> bool {
    matches!(request.end, Some((_, Err(ClientError::Rejected) | Ok(Outcome::Swapped(false)))))
}
