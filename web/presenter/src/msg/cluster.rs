//! Messages that do something to the cluster.

use mini_raft_course::experiments::CLIENTS;
use mini_raft_sim::kv::{ClientId, Op};

/// What the user does to the cluster. The session turns it into `Command`s for a simulation, or into HTTP requests
/// for a live cluster. Nodes have numbers, and their messages have ids.
///
/// For a new action, the compiler asks for its commands, its part of the page and its plain words. No compiler error
/// leads to these places:
/// - `items` in `web/presenter/src/cluster_view/menu.rs`: its button, with a name and a key
/// - `web/presenter/src/cluster_view/run_source.rs`: a live cluster refuses the action until you allow it there
/// - `move_of` in `web/presenter/src/session/by_hand.rs`: whether a run by hand allows it
#[derive(Clone, Debug, PartialEq)]
pub enum ClusterMsg {
    /// Crashes a node.
    Crash(u32),
    /// Restarts a crashed node.
    Restart(u32),
    /// Pauses a node, which keeps its memory.
    Pause(u32),
    /// Resumes a paused node.
    Resume(u32),
    /// Crashes these nodes in one action, which one Undo takes back.
    SwitchOff(Vec<u32>),
    /// Restarts or resumes these nodes in one action.
    SwitchOn(Vec<u32>),
    /// Lets the election timer of a node run out now.
    TimeOut(u32),
    /// In a run by hand, lets a node win an election.
    Elect(u32),
    /// In a run by hand, lets a leader send its heartbeats.
    Heartbeat(u32),
    /// In a run by hand, lets a client send its open request again, to this node.
    AskAgain(u32),
    /// Makes the leader transfer leadership to this node.
    TransferTo(u32),
    /// Makes a node take a snapshot.
    TakeSnapshot(u32),
    /// Wipes the disk of a crashed node.
    WipeDisk(u32),
    /// Cuts all links from and to a node.
    Isolate(u32),
    /// Heals all links from and to a node.
    Rejoin(u32),
    /// Cuts one direction of a link.
    Cut {
        from: u32,
        to: u32,
    },
    /// Heals one direction of a link.
    Heal {
        from: u32,
        to: u32,
    },
    /// Cuts both directions of the link between two nodes.
    CutBoth(u32, u32),
    /// Heals both directions of the link between two nodes.
    HealBoth(u32, u32),
    /// Heals all links.
    HealAll,
    /// Moves the election timers apart.
    SpreadTimers,
    /// Lets two nodes ask for votes at once, so that each gets half of them.
    SplitVote,
    Drop(u64),
    /// Holds a message back.
    Hold(u64),
    /// Delivers a message that was held back.
    Release(u64),
    Duplicate(u64),
    Delay {
        /// The id of the message.
        message: u64,
        /// The additional delay, in milliseconds.
        ms: u32,
    },
    /// Cuts the links between these nodes and all others. Groups that are already apart stay apart.
    Partition(Vec<u32>),
    /// Sets the clock rate of a node. A rate of 1 is true time.
    Clock {
        node: u32,
        rate: f64,
    },
    /// Sets how long the disk of a node takes for a sync, in milliseconds. `None` restores the setting of the run.
    Disk {
        node: u32,
        /// The minimum and the maximum.
        sync_ms: Option<(f64, f64)>,
    },
    /// Changes the membership of a node. If the node has the next free number, it is created first.
    Member {
        node: u32,
        change: MemberChange,
    },
    /// Sends a client request.
    Request {
        op: Op,
        /// The first node that the client asks. `None` means the leader.
        to: Option<u32>,
        /// Whether the client asks no other node after a refusal or a timeout.
        once: bool,
    },
    /// Changes the settings of the network.
    Network(NetworkUpdate),
}

/// A change of a node's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberChange {
    /// The node becomes a voter.
    Add,
    /// The node becomes a learner.
    Learn,
    /// The node leaves the cluster.
    Remove,
}

/// New settings of the network. Settings with `None` stay as they are.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NetworkUpdate {
    /// The sender and the receiver of one direction of a link. `None` means the whole network.
    pub link: Option<(u32, u32)>,
    /// The minimum and the maximum latency, in milliseconds.
    pub latency_ms: Option<(f64, f64)>,
    /// The probability that a message is lost, from 0 to 1.
    pub loss: Option<f64>,
    /// The probability that a message arrives twice, from 0 to 1.
    pub duplicate: Option<f64>,
}

/// The client id of the requests that the user sends with the form. The page shows all their clients by this name.
pub const YOU: &str = CLIENTS[0];
/// The client of Play's scenario. Links only count its requests, so its name must never change.
pub(crate) const SCRIPTED_CLIENT: &str = "app";

/// Returns whether this client id stands for the user of the page.
pub fn is_you(client: &ClientId) -> bool {
    CLIENTS.contains(&&*client.0)
}
