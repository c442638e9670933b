//! Messages about branches, undo and redo.

/// A message about the branches of the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BranchMsg {
    /// Undoes the last action.
    Undo,
    /// Redoes the last undone action.
    Redo,
    /// Switches to the branch with this number.
    Switch(u32),
    /// Names a branch. An empty name removes the old one.
    Rename {
        /// The number of the branch.
        branch: u32,
        name: String,
    },
    /// Deletes the branch with this number.
    Delete(u32),
    /// Creates a branch without the step at this position of the journal.
    LeaveOut(usize),
    /// Removes all later steps of the scenario, and stays at the current moment.
    LeaveOutRest,
    /// Compares the current branch with another one. `None` ends the comparison.
    Compare(Option<Comparison>),
}

/// The other side of a comparison with the current branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Comparison {
    pub branch: u32,
    /// Whether the page compares the ends of both branches, instead of their states at the current moment.
    pub at_ends: bool,
}

impl Comparison {
    /// In place of a branch: the same steps with all rules of Raft.
    pub const ALL_RULES: u32 = u32::MAX;
}
