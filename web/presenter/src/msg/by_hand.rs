//! Messages for a run by hand. Its elections, faults and requests come as a [`ClusterMsg`](super::ClusterMsg).

use mini_raft_course::moves::Move;

/// What a teacher does with a run that waits after each move.
#[derive(Clone, Debug, PartialEq)]
pub enum ByHandMsg {
    /// Shows the last run by hand in Play, or else begins one with five equal logs. If the run on the screen began by
    /// hand and was let run, it goes on by moves instead.
    Begin,
    /// Makes a move.
    Make(Move),
    /// Goes to the moment after this many moves.
    GoTo(usize),
    /// Leaves out the rule with this name, or puts it back, and keeps the moves for which that makes no difference.
    SwitchRule(&'static str),
    /// Lets the ordinary simulation go on from here.
    LetItRun,
}
