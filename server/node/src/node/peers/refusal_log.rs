//! Logs peers that refuse this node, and frames that this node refuses: why, and how to fix it, but not too often.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use hyper::StatusCode;
use mini_raft_protocol::NodeId;
use serde::Deserialize;
use tokio::time::Instant;

use crate::platform::tls::HandshakeFailed;
use crate::wire::Rejected;

/// Shorter refusals are not logged, because nobody needs to act: a peer that has restarted accepts the next hello.
const LASTS_MIN: Duration = Duration::from_secs(1);
/// Interval at which a refusal that goes on is logged again.
const AGAIN_AFTER: Duration = Duration::from_secs(600);
/// Refused frames belong to one series if no more than this time is between them: a peer that is refused tries again
/// within half a second.
const SERIES_GAP_MAX: Duration = Duration::from_secs(2);
/// A shorter series is not logged. It is not proven who sends the frames. So several peers that start one after the
/// other, and are each refused once because they know two forms of the secret, look like one peer that is refused again
/// and again.
const SERIES_MIN: Duration = Duration::from_secs(5);
/// Maximum number of characters in the log from a peer's answer: it is not proven that a peer has sent it.
const DETAIL_MAX: usize = 300;

/// A peer's answer that refuses what this node sent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{peer} answers {status}: {detail:?}")]
pub(in crate::node) struct Refused {
    peer: NodeId,
    status: StatusCode,
    code: String,
    detail: String,
}

/// The fields that are read from a problem document.
#[derive(Debug, Default, Deserialize)]
struct Document {
    #[serde(default)]
    code: String,
    #[serde(default)]
    detail: String,
}

impl Refused {
    /// Whether the peer belongs to another cluster.
    pub(in crate::node) fn is_of_other_cluster(&self) -> bool {
        self.code == "other_cluster"
    }

    /// Whether the peer does not take part yet.
    pub(in crate::node) fn is_starting(&self) -> bool {
        self.code == "starting"
    }

    /// Reads the refusal from the peer's answer.
    pub(in crate::node) fn of(peer: NodeId, status: StatusCode, body: &[u8]) -> Refused {
        let Document { code, detail } = serde_json::from_slice(body).unwrap_or_default();
        Refused { peer, status, code, detail: detail.chars().take(DETAIL_MAX).collect() }
    }
}

/// How to fix refusals with this code; `None` if they end by themselves.
fn advice(code: &str) -> Option<&'static str> {
    Some(match code {
        "not_authentic" => {
            "their peer secrets differ: start all nodes with the same --peer-secret-file (without one, each user of a \
             machine has a secret of their own)"
        }
        "other_cluster" => {
            "they belong to different clusters: unless one has replaced the other by a recovery or is a copy, check \
             --data, and start all nodes with the same --cluster and the same --peers"
        }
        "tls_required" => "start all nodes with --tls-cert-file, --tls-key-file and --tls-ca-file, or none",
        "other_version" | "malformed" => "run the same version of mini-raft on all nodes",
        "other_node" => "a URL leads to the wrong node: correct --id, --peers or --advertise-url",
        "stale_session" | "replayed" => {
            "another process uses the same id, or repeats old messages: run each node only once, and put no proxy that \
             repeats requests between the nodes"
        }
        _ => return None,
    })
}

/// What was logged about the refusals of one peer.
#[derive(Debug, Default)]
pub(in crate::node) struct RefusalLog {
    since: Option<Instant>,
    logged: Option<(Instant, String)>,
}

impl RefusalLog {
    /// Notes that the peer refuses this node, and logs it if that is due.
    pub(in crate::node) fn handle(&mut self, now: Instant, refused: &Refused) {
        let Refused { peer, code, detail, .. } = refused;
        let Some(advice) = advice(code) else { return };
        if self.is_due(now, code) {
            tracing::warn!(%peer, code, "{peer} refuses this node ({detail:?}): {advice}");
        }
    }

    /// Notes that there is no TLS connection to the peer, and logs it if somebody must act and that is due.
    pub(in crate::node) fn handle_handshake(&mut self, now: Instant, peer: NodeId, failed: &HandshakeFailed) {
        if let HandshakeFailed::Mistake { what, .. } = failed
            && self.is_due(now, what)
        {
            tracing::warn!(%peer, "this node cannot connect to {peer}: {failed}");
        }
    }

    /// Notes a refusal for this cause. Returns whether to log it now.
    fn is_due(&mut self, now: Instant, cause: &str) -> bool {
        let since = *self.since.get_or_insert(now);
        let is_logged =
            self.logged.as_ref().is_some_and(|(at, logged)| logged == cause && now - *at < AGAIN_AFTER);
        let is_due = !is_logged && now - since >= LASTS_MIN;
        if is_due {
            self.logged = Some((now, cause.to_owned()));
        }
        is_due
    }

    /// Whether the peer has refused this node since it last accepted it.
    pub(in crate::node) fn has_begun(&self) -> bool {
        self.since.is_some()
    }

    /// Notes that the peer accepts this node again, and logs that if the refusal was logged.
    pub(in crate::node) fn end(&mut self, peer: NodeId) {
        if let (Some(since), Some(_)) = (self.since.take(), self.logged.take()) {
            tracing::info!(%peer, seconds = since.elapsed().as_secs(), "{peer} accepts this node again");
        }
    }
}

/// What was logged about frames that this node refuses. All frames that are refused with the same code share one log
/// line.
#[derive(Debug, Default)]
pub(in crate::node) struct RejectionLog(Mutex<BTreeMap<&'static str, Series>>);

/// Frames that were refused with the same code, each soon after the one before.
#[derive(Clone, Copy, Debug)]
struct Series {
    since: Instant,
    latest: Instant,
    /// When the log last had a line about this kind.
    logged_at: Option<Instant>,
}

impl RejectionLog {
    /// Notes a refused frame, and logs it if that is due. Frames of an old session are not logged: they come whenever a
    /// node restarts.
    ///
    /// The warning comes when refusals with one code have gone on for [`SERIES_MIN`], and again every
    /// [`AGAIN_AFTER`].
    pub(in crate::node) fn handle(&self, now: Instant, rejected: &Rejected) {
        let code = rejected.code();
        let advice = match rejected {
            Rejected::Stale | Rejected::Replayed { .. } | Rejected::Malformed(_) => None,
            _ => advice(code),
        };
        let Some(advice) = advice else { return };
        let mut kinds = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let series = kinds.entry(code).or_insert(Series { since: now, latest: now, logged_at: None });
        if now - series.latest > SERIES_GAP_MAX {
            series.since = now;
        }
        series.latest = now;
        if now - series.since >= SERIES_MIN && series.logged_at.is_none_or(|at| now - at >= AGAIN_AFTER) {
            series.logged_at = Some(now);
            tracing::warn!(code, "this node refuses messages in the name of a peer ({rejected}): {advice}");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: NodeId = NodeId(1);

    fn refused(code: &str) -> Refused {
        let body = format!(r#"{{"code": "{code}", "detail": "why"}}"#);
        Refused::of(PEER, StatusCode::UNAUTHORIZED, body.as_bytes())
    }

    /// Returns for each of these refusals whether it was logged. A refusal is a time in seconds, and a code.
    fn logged(log: &mut RefusalLog, refusals: &[(u64, &str)]) -> Vec<bool> {
        let began = Instant::now();
        let is_logged = |(seconds, code): &(u64, &str)| {
            let before = log.logged.clone();
            log.handle(began + Duration::from_secs(*seconds), &refused(code));
            log.logged != before
        };
        refusals.iter().map(is_logged).collect()
    }

    #[test]
    fn a_refusal_is_logged_when_it_lasts_and_then_rarely() {
        let mut log = RefusalLog::default();
        let refusals = [
            (0, "not_authentic"),
            (1, "not_authentic"),
            (2, "not_authentic"),
            (3, "other_cluster"),
            (602, "other_cluster"),
            (603, "other_cluster"),
        ];
        assert_eq!(logged(&mut log, &refusals), [false, true, false, true, false, true]);
        log.end(PEER);
        assert!(!log.has_begun());
        assert_eq!(logged(&mut log, &refusals[..2]), [false, true], "the next one is news");
    }

    /// A peer that knows two forms of the secret is refused once when it connects, and works with the other form.
    #[test]
    fn refused_frames_are_logged_when_they_keep_coming_and_then_rarely() {
        let (log, began) = (RejectionLog::default(), Instant::now());
        let is_logged = |seconds: u64| {
            let now = began + Duration::from_secs(seconds);
            log.handle(now, &Rejected::NotAuthentic);
            log.0.lock().expect("no test panicked")["not_authentic"].logged_at == Some(now)
        };
        assert!(![0, 1, 10, 20, 21].into_iter().any(is_logged), "single frames");
        assert_eq!([22, 24, 25, 26].map(is_logged), [false, false, true, false]);
        assert!(![700, 702, 704].into_iter().any(is_logged) && is_logged(705));
    }

    #[test]
    fn refusals_of_a_starting_or_stopping_peer_are_not_logged() {
        let mut log = RefusalLog::default();
        assert_eq!(logged(&mut log, &[(0, "starting"), (9, "stopping"), (700, "")]), [false; 3]);
        assert!(!log.has_begun());
    }
}
