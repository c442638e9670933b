//! Why a change of the members, or of their addresses, has failed.

use mini_raft_protocol::{NodeId, Refusal};

use crate::node::{NodeFailure, Rejection};

/// Why a change has failed. Texts are for the operator.
#[derive(Debug)]
pub(crate) enum ChangeError {
    /// This node could not take a step, for example because it does not lead.
    Node(NodeFailure),
    /// This node could not commit the address book.
    BookNotCommitted(NodeFailure),
    /// The change cannot succeed. An applicant gives up after this answer.
    Refused(String),
    /// The configuration is already as the change asks.
    NothingToChange,
    /// The change names a node that has no address.
    UnknownNode { id: NodeId, advice: &'static str },
    /// A node does not answer at its address as it should.
    Unreachable(String),
    /// Another change, or an election, came in between.
    TryAgain(&'static str),
    /// A first step, `done`, took effect before the failure.
    Partial { done: String, cause: Box<ChangeError> },
}

impl ChangeError {
    pub(super) fn after(self, done: String) -> ChangeError {
        ChangeError::Partial { done, cause: Box::new(self) }
    }

    /// Whether the change itself is at fault, for example because it would change nothing.
    pub(super) fn is_refusal(&self) -> bool {
        match self {
            ChangeError::Refused(_)
            | ChangeError::NothingToChange
            | ChangeError::Node(NodeFailure::Rejection(Rejection::Refused(Refusal::BadChange))) => true,
            ChangeError::Partial { cause, .. } => cause.is_refusal(),
            _ => false,
        }
    }
}

impl From<NodeFailure> for ChangeError {
    fn from(failure: NodeFailure) -> ChangeError {
        ChangeError::Node(failure)
    }
}

/// Names these nodes in the text of an error.
pub(crate) fn list_ids(ids: &[NodeId]) -> String {
    ids.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ")
}
