//! Connection slots: most are for all clients, some are reserved for peers and for health checks.

use std::sync::Arc;
use std::time::Duration;

use axum::response::Response;
use hyper::StatusCode;
use hyper::header::{CONNECTION, HeaderValue};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::platform::Socket;

/// Maximum number of reserved slots. A connection gets one if its first bytes request a peer's path or a health check.
const RESERVED_MAX: usize = 64;
/// Maximum number of connections that may wait for their first bytes when only reserved slots are left. It is high
/// enough that silent connections of clients that reconnect after each refusal do not fill it.
pub(super) const UNIDENTIFIED_MAX: usize = 1024;
/// Timeout for these first bytes.
const FIRST_BYTES_TIMEOUT: Duration = Duration::from_millis(500);

/// What a connection may use its slot for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SlotPurpose {
    Any,
    /// The requests of a peer.
    Peer,
    /// One health check.
    HealthCheck,
}

impl SlotPurpose {
    /// Which reserved slots a connection with these first bytes may use.
    fn of(first: &[u8]) -> Option<SlotPurpose> {
        let begins = |prefix: &str| first.starts_with(prefix.as_bytes());
        let probes = ["GET /livez", "GET /readyz", "HEAD /livez", "HEAD /readyz", "OPTIONS / "];
        if begins("POST /raft/") {
            Some(SlotPurpose::Peer)
        } else if probes.into_iter().any(begins) {
            Some(SlotPurpose::HealthCheck)
        } else {
            None
        }
    }
}

/// The slot of a connection. Dropping it frees the slot.
pub(super) struct ConnectionSlot {
    purpose: SlotPurpose,
    _permit: OwnedSemaphorePermit,
}

impl ConnectionSlot {
    /// Adds `Connection: close` to an answer after which the connection has no further right to its slot. Only a
    /// client that has proved to be a peer gets 200 on a peer's path.
    pub(super) fn close_if_done(&self, mut answer: Response) -> Response {
        let is_done = match self.purpose {
            SlotPurpose::Any => false,
            SlotPurpose::Peer => answer.status() != StatusCode::OK,
            SlotPurpose::HealthCheck => true,
        };
        if is_done {
            answer.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
        }
        answer
    }
}

/// The slots that are not reserved.
#[derive(Clone, Debug)]
pub(super) struct ClientSlots {
    free: Arc<Semaphore>,
    total: usize,
}

impl ClientSlots {
    pub(super) fn new(total: usize) -> ClientSlots {
        ClientSlots { free: Arc::new(Semaphore::new(total)), total }
    }

    /// A slot, if one is free.
    pub(super) fn take(&self) -> Option<OwnedSemaphorePermit> {
        self.free.clone().try_acquire_owned().ok()
    }

    /// Whether fewer than a quarter of the slots are free. Idle connections then close early, so
    /// that new ones find a slot.
    pub(super) fn is_nearly_full(&self) -> bool {
        self.free.available_permits() < self.total.div_ceil(4)
    }
}

/// Number of slots for each kind of connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Shares {
    clients: usize,
    peers: usize,
    health_checks: usize,
}

impl Shares {
    /// Divides the slots. Clients get at least half of them, and each kind of connection gets at least one.
    fn of(connections_max: usize) -> Shares {
        let reserved = (connections_max / 2).min(RESERVED_MAX);
        let health_checks = (reserved / 4).max(1);
        Shares {
            clients: (connections_max - reserved).max(1),
            peers: reserved.saturating_sub(health_checks).max(1),
            health_checks,
        }
    }
}

/// All connection slots of a node.
#[derive(Clone, Debug)]
pub(super) struct Slots {
    pub(super) clients: ClientSlots,
    unidentified: Arc<Semaphore>,
    peers: Arc<Semaphore>,
    health_checks: Arc<Semaphore>,
}

impl Slots {
    pub(super) fn new(connections_max: usize) -> Slots {
        let Shares { clients, peers, health_checks } = Shares::of(connections_max);
        let slots = |count| Arc::new(Semaphore::new(count));
        Slots {
            clients: ClientSlots::new(clients),
            unidentified: slots(UNIDENTIFIED_MAX),
            peers: slots(peers),
            health_checks: slots(health_checks),
        }
    }

    /// Takes a slot for this connection, if one is free. When only reserved slots are left, the connection's first
    /// bytes decide whether it may use one.
    pub(super) async fn take(&self, stream: &Socket) -> Option<ConnectionSlot> {
        if let Some(permit) = self.clients.take() {
            return Some(ConnectionSlot { purpose: SlotPurpose::Any, _permit: permit });
        }
        let _unidentified = self.unidentified.clone().try_acquire_owned().ok()?;
        let mut first = [0; 16];
        let peeked = tokio::time::timeout(FIRST_BYTES_TIMEOUT, stream.peek(&mut first)).await;
        let count = peeked.ok()?.ok()?;
        let purpose = SlotPurpose::of(&first[..count])?;
        let reserved = if purpose == SlotPurpose::Peer { &self.peers } else { &self.health_checks };
        Some(ConnectionSlot { purpose, _permit: reserved.clone().try_acquire_owned().ok()? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_have_at_least_half_of_the_slots() {
        let of = |connections_max| {
            let Shares { clients, peers, health_checks } = Shares::of(connections_max);
            (clients, peers, health_checks)
        };
        assert_eq!([of(1024), of(128)], [(960, 48, 16), (64, 48, 16)]);
        assert_eq!([of(65), of(10)], [(33, 24, 8), (5, 4, 1)]);
        assert_eq!(of(1), (1, 1, 1), "it could serve nobody else");
    }

    #[test]
    fn the_first_bytes_say_who_may_use_a_reserved_slot() {
        for probe in ["GET /livez HTTP/1", "HEAD /readyz HTT", "OPTIONS / HTTP/1"] {
            assert_eq!(SlotPurpose::of(probe.as_bytes()), Some(SlotPurpose::HealthCheck), "{probe}");
        }
        assert_eq!(SlotPurpose::of(b"POST /raft/v1/he"), Some(SlotPurpose::Peer));
        for other in ["GET /v1/kv/a HTT", "OPTIONS /v1/kv/a", "GET /", ""] {
            assert_eq!(SlotPurpose::of(other.as_bytes()), None, "{other}");
        }
    }
}
