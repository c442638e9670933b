//! Texts about opened traces and recordings.

use mini_raft_protocol::time::Micros;

use crate::i18n::Phrase;
use crate::phrase;

/// Notice about a trace without its last line.
pub const CUT_SHORT: &str = "It is incomplete: its last line is missing.";
/// Notice about a trace whose lines do not match the hash at its end.
pub const CHANGED: &str = "Its lines were changed after it was written: they do not match the hash at its end. \
     You see a new run of its scenario.";
/// Notice about a trace that differs from a new run of its scenario.
pub const PLAYED_OTHERWISE: &str =
    "A new run of its scenario has other events than the file: another version of Mini-Raft wrote it.";
/// Notice about a trace that equals a new run of its scenario.
pub const SAME: &str = "You see a new run of its scenario, with the same events, byte for byte.";
/// Notice about a trace that is too long for this comparison.
pub const NOT_COMPARED: &str = "You see a new run of its scenario. The file is too long to compare the two.";
/// Says what a recording draws wrongly.
pub const NOT_RECORDED: &str =
    "Cut links and pauses are not recorded: every link is drawn as whole, and a paused node as running.";
/// The reason why actions are impossible in a recording.
pub const READ_ONLY: Phrase = phrase!("This is a recording of real nodes: what happened cannot be changed.");
/// The reason why a recording has no odds: its future cannot be simulated.
pub const NO_FUTURES: Phrase =
    phrase!("The odds come from simulated futures. Too little is known of real nodes to simulate theirs.");
/// The reason why a recording cannot be shared.
pub const NO_SCENARIO: Phrase = phrase!(
    "Only simulations can be shared as links. To share what real nodes did, record it with \
     mini-raft record: this page opens its file."
);
/// The reason why a recording without events is refused.
pub const EMPTY: &str = "it contains no events";

/// Describes a recording.
pub fn about(nodes: u64, until: Micros) -> String {
    let length = super::moment(until);
    let what = match nodes {
        1 => format!("A recording of a real cluster of 1 node, {length} long."),
        _ => format!("A recording of a real cluster of {nodes} nodes, {length} long."),
    };
    format!(
        "{what} What happened cannot be changed. Timers, clocks, clients and the network's settings are unknown. \
         {NOT_RECORDED}"
    )
}
