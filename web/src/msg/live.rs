//! What a real node answers.

/// The result of a request to a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterReply {
    /// The number of the request.
    pub number: u32,
    /// The HTTP status, or 0 without an answer.
    pub status: u16,
    /// The node that answered the request.
    pub by: String,
    /// The log index at which the node answered.
    pub index: u64,
    /// The duration, in microseconds.
    pub took_us: u64,
    /// The body of the answer.
    pub text: String,
}
