//! Joins a repeated request to the first one, until the actor has answered that. A repeated request has the same
//! idempotency key and the same content.
//!
//! A client that loses its connection, or gives up waiting, sends its request again. If each repetition went into the
//! log, a leader that is too busy to answer would get even more work. So a request counts as in progress until the
//! actor answers it, whether or not the first connection is still there.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use futures_util::FutureExt;
use futures_util::future::Shared;
use tokio::sync::{Semaphore, oneshot};

use super::NodeFailure;
use super::request::{CompletedWrite, Rejection, Responder};
use crate::store::{Fingerprint, RequestKey};

/// The actor's answer to a request, shared by all clients that wait for it.
pub(super) type SharedAnswer = Shared<oneshot::Receiver<Result<CompletedWrite, Rejection>>>;

/// Sends the actor's answer to a write.
type WriteResponder = Responder<Result<CompletedWrite, Rejection>>;

type ByKey = Arc<Mutex<BTreeMap<String, (Fingerprint, SharedAnswer)>>>;

/// The requests in progress. Clones share the same requests.
#[derive(Clone, Debug, Default)]
pub(super) struct Repeats(ByKey);

/// Keeps a request in progress until this is dropped.
#[derive(Debug)]
pub(super) struct InProgressGuard {
    requests: ByKey,
    key: String,
}

impl Repeats {
    /// Returns the future answer to this request. If the request is not in progress yet, it takes a slot in `permits`,
    /// and the actor must answer it through the second value.
    pub(super) fn join_or_begin(
        &self,
        request: RequestKey<'_>,
        permits: &Arc<Semaphore>,
    ) -> Result<(SharedAnswer, Option<WriteResponder>), NodeFailure> {
        let mut requests = lock(&self.0);
        if let Some((fingerprint, reply)) = requests.get(request.key) {
            let is_same = *fingerprint == request.fingerprint;
            return if is_same { Ok((reply.clone(), None)) } else { Err(NodeFailure::KeyInUse) };
        }
        let permit = permits.clone().try_acquire_owned().map_err(|_| NodeFailure::Overloaded)?;
        let (answer, reply) = oneshot::channel();
        let reply = reply.shared();
        requests.insert(request.key.to_owned(), (request.fingerprint, reply.clone()));
        let mark = InProgressGuard { requests: self.0.clone(), key: request.key.to_owned() };
        Ok((reply, Some(Responder::of_request(answer, permit, mark))))
    }
}

impl Drop for InProgressGuard {
    fn drop(&mut self) {
        lock(&self.requests).remove(&self.key);
    }
}

fn lock(requests: &ByKey) -> MutexGuard<'_, BTreeMap<String, (Fingerprint, SharedAnswer)>> {
    requests.lock().unwrap_or_else(PoisonError::into_inner)
}
