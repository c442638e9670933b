//! Messages about the message log of a Raft program.

/// A message about a message log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MessageLogMsg {
    /// Goes to the finding at this position of the report, and highlights its proof.
    ShowFinding(usize),
    /// Goes to the moment of this line, and shows it.
    GoToLine(u64),
    /// Passes on what `mini-raft audit --open` serves under a key.
    Served {
        key: String,
        /// The response; `None` if the request has failed.
        response: Option<String>,
    },
}
