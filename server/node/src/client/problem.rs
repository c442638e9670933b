//! The errors that nodes answer.

use hyper::StatusCode;
use serde::{Deserialize, Serialize};

use super::http::Reply;
use super::url::NodeUrl;

/// What a node with an empty directory answers until a leader lets it join. Only these words tell it from other nodes
/// that are starting, so they must not change.
pub(crate) const WAITS_TO_JOIN: &str = "this node waits for the cluster that it is to join: its log says why";

/// An answer that is an error: `application/problem+json` (RFC 9457) with the fields of this project.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReportedProblem {
    #[serde(default)]
    pub status: u16,
    /// The kind of problem, for programs: `not_leader`, `timeout`, …
    #[serde(default)]
    pub code: String,
    /// The kind of problem, for people.
    #[serde(default)]
    pub title: String,
    /// What is wrong in this particular case.
    #[serde(default)]
    pub detail: String,
    /// Whether the request may have taken effect.
    #[serde(default)]
    pub outcome: ReportedEffect,
    /// The node that answered.
    #[serde(default)]
    pub node: Option<String>,
    #[serde(default)]
    pub term: Option<u64>,
    /// The leader, as far as that node knows.
    #[serde(default)]
    pub leader: Option<String>,
    #[serde(default)]
    pub leader_url: Option<NodeUrl>,
    /// Delay after which the client should retry, in milliseconds.
    #[serde(default)]
    pub retry_after_ms: Option<u64>,
}

/// Whether a request that failed had an effect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportedEffect {
    /// The request certainly had no effect, and never will.
    NotApplied,
    /// The request may have taken effect, or may still do so.
    #[default]
    Unknown,
}

impl ReportedProblem {
    /// Reads an answer with an error status. An answer without a problem document comes from a proxy, or from a
    /// program that is not a node.
    pub(super) fn of(reply: &Reply) -> ReportedProblem {
        let mut problem = match serde_json::from_slice::<ReportedProblem>(&reply.body) {
            Ok(document) if !document.code.is_empty() => document,
            _ => ReportedProblem::from_foreign_response(reply.status),
        };
        problem.status = reply.status.as_u16();
        problem
    }

    /// Creates the problem for an answer that did not come from a node.
    pub(super) fn from_foreign_response(status: StatusCode) -> ReportedProblem {
        // A status of success, or of a server error, may come from a proxy that hides a node's answer.
        let may_be_done =
            status.is_success() || status.is_server_error() && status != StatusCode::NOT_IMPLEMENTED;
        let outcome = if may_be_done { ReportedEffect::Unknown } else { ReportedEffect::NotApplied };
        ReportedProblem {
            status: status.as_u16(),
            code: String::new(),
            title: status.canonical_reason().unwrap_or("unknown status").to_owned(),
            detail: format!(
                "{status} is not the answer of a node: check the address, and any proxy on the way to it"
            ),
            outcome,
            node: None,
            term: None,
            leader: None,
            leader_url: None,
            retry_after_ms: None,
        }
    }

    /// Adds the address to an answer that did not come from a node, and so names none.
    pub(super) fn at_address(mut self, address: &NodeUrl) -> ReportedProblem {
        if self.code.is_empty() {
            self.detail = format!("{address}: {}", self.detail);
        }
        self
    }

    /// Describes the problem in one line, for people.
    pub fn text(&self) -> String {
        let what = match (self.detail.as_str(), self.title.as_str()) {
            ("", title) => format!("{title} (status {})", self.status),
            (detail, _) => detail.to_owned(),
        };
        match &self.node {
            Some(node) => format!("{node}: {what}"),
            None => what,
        }
    }
}
