//! Messages about the possible futures of a moment.

/// A message about the possible futures of a moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OddsMsg {
    /// Starts to simulate futures.
    Start,
    /// Stops the simulation of futures.
    Stop,
    /// Opens the future with this seed as a branch.
    Open(u64),
}
