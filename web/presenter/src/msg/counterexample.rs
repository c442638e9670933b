//! Messages about runs without rules of Raft.

/// A message about runs without rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CounterexampleMsg {
    /// Shows the stored counterexample of these rules, or searches for one.
    Open {
        rules: Vec<String>,
        /// Whether somebody must be harmed in it.
        harm: bool,
    },
    /// Searches for another counterexample.
    Search,
    StopSearch,
    /// Goes to the moment before the property breaks. If the run was changed, the original one returns.
    GoBefore,
    /// Shows the same steps with all rules beside the run.
    Compare,
    /// Closes the card. The run stays.
    Leave,
}
