//! Texts about watching a real cluster, and about actions that are impossible there.

use mini_raft_protocol::NodeId;

use crate::i18n::Phrase;
use crate::msg::Outage;
use crate::{phrase, t, tr};

/// The name of the watched cluster in the menu of scenarios.
pub const NAME: &str = "Live cluster";

/// The reason why requests are impossible while the node that serves the page is unreachable.
pub const NOBODY_TO_ASK: Phrase = phrase!(
    "The node that serves this page does not answer, so the cluster cannot be reached \
     from here. Ask another node, or wait."
);
pub const NO_ANSWER: Phrase = phrase!("The node does not answer. The page keeps trying to reach it.");

/// Says why the page gets no events from a node that does answer. `None` if the node does not.
pub fn why_refused(outage: Outage) -> Option<&'static str> {
    match outage {
        Outage::NoAnswer => None,
        Outage::TooManyViewers => Some(t!(
            "Too many viewers watch the cluster through this node. The page connects when one of them leaves."
        )),
        Outage::NoToken => {
            Some(t!("This page has no token that the node accepts. Sign in to see the cluster."))
        }
    }
}

/// The reason why a link between two crashed nodes cannot be cut.
pub(crate) const NOBODY_TO_CUT: Phrase =
    phrase!("Only a running node can cut a link, and both of its nodes are down.");

/// The reason why actions are impossible at a past moment of a watched cluster.
pub const PAST: Phrase =
    phrase!("This moment is in the past, and you cannot change it. Return to the present first.");
/// The reason why faults are impossible: the nodes run without `--enable-chaos`.
pub const NO_CHAOS: Phrase = phrase!(
    "This node runs without --enable-chaos. Run mini-raft stop and mini-raft start -- --enable-chaos, \
     then reload the page."
);
/// The reason why the page cannot restart a node: it cannot start a process.
pub const NO_RESTART: Phrase = phrase!("Start its process where it ran, for example with mini-raft start.");
/// The same for a cluster with `--enable-chaos`. That flag holds for one start only.
pub(crate) const NO_RESTART_WITH_CHAOS: Phrase =
    phrase!("Start its process where it ran, for example with mini-raft start -- --enable-chaos.");
/// The reason why the page cannot resume a paused node: the pause ends by itself.
pub const NO_RESUME: Phrase = phrase!("The pause ends by itself.");
/// The reason why settings are fixed that only a simulation can change.
pub const SIMULATION_ONLY: Phrase =
    phrase!("Real nodes have timers, clocks, disks and a network of their own: these cannot be set here.");
/// The reason why messages between real nodes cannot be dropped, delayed or duplicated.
pub const NO_MESSAGES: Phrase =
    phrase!("Real nodes send this page their messages only after they have arrived.");
/// The reason why appending to a value is impossible: the store of a real node has no such operation.
pub const NO_APPEND: Phrase = phrase!("A real node cannot append: set the whole value.");

/// Says that a real node's log and data are unknown until it reports them again.
pub(crate) fn untracked(node: NodeId) -> String {
    tr!("The page has lost track of the log and data of {node}.")
}

/// Describes the watched cluster, and says what the page does not know about it.
pub fn about(by: &str, nodes: u64) -> String {
    let what = match nodes {
        1 => format!("A real cluster of 1 node, as {by} reports it, a tenth of a second late."),
        _ => format!("A real cluster of {nodes} nodes, as {by} reports it, a tenth of a second late."),
    };
    format!(
        "{what} Messages are drawn slower than they are; timers, clocks and other clients are unknown. You can go back \
         to any moment, and return to the present."
    )
}
