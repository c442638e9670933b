//! Requests of the clients in a simulation, or to a real cluster.

/// A client request from the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestWish {
    /// The operation.
    pub operation: OperationKind,
    /// The key.
    pub key: String,
    /// The new value of a set, an append or a compare-and-set.
    pub value: String,
    /// The expected value of a compare-and-set. An empty text means that the key must not exist.
    pub expected: String,
    /// The first node that the client asks. `None` means the leader.
    pub to: Option<u32>,
    /// Whether the client asks no other node after a refusal or a timeout.
    pub once: bool,
}

/// The operations of the form.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OperationKind {
    /// Sets a value.
    #[default]
    Set,
    /// Reads a value.
    Get,
    /// Removes a key.
    Delete,
    /// Sets a value if the current one equals the expected one.
    CompareAndSet,
    /// Appends to a value.
    Append,
}
