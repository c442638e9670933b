//! What the caption can say, as values.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{NodeId, Refusal, Term};
use mini_raft_core::sim::Status;

use crate::model::election::SlowNetwork;

/// Something that is true of a run.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Statement {
    /// It is so now, and may end.
    State(State),
    /// It has happened, so it stays true while the run moves forward.
    News(News),
}

impl Statement {
    /// Whether this happens all the time in a healthy cluster.
    pub(super) fn is_routine(&self) -> bool {
        match self {
            Statement::State(state) => state.is_routine(),
            Statement::News(news) => news.importance() == Importance::Routine,
        }
    }

    /// Whether the caption says this only because nothing else happens.
    pub(super) fn is_background(&self) -> bool {
        matches!(self, Statement::State(state) if state.is_background())
    }
}

/// The size of a majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Quorum {
    pub(super) needed: usize,
    pub(super) voters: usize,
}

/// A state of the cluster. A server *reaches* those that run, have their disks, and have working links to and from it.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum State {
    /// Too few voters run with their disks. `missing` is the status of one that could come back.
    TooFewRunning { running: usize, voters: usize, has_lost_disks: bool, missing: Status },
    /// So many voters have lost their disks that the others are no majority.
    DisksLost { lost: usize, voters: usize },
    /// Enough voters run, but the links let none of them win an election.
    Disconnected,
    /// No leader reaches a majority, and votes take longer than the timers.
    TooSlow(SlowNetwork),
    /// One candidate asks for votes, and can still win. `votes` includes its own, once that is on its disk. In a joint
    /// configuration, there is no single `quorum`.
    Candidate { node: NodeId, votes: usize, quorum: Option<Quorum>, has_timed_out: bool },
    /// A pre-candidate asks whether it could win.
    PreCandidate { node: NodeId },
    /// Several candidates ask for votes in the same term, and one can still win.
    Rivals { nodes: Vec<NodeId>, term: Term },
    /// Several candidates have shared the votes of the running servers, and none has a majority.
    SplitVote { nodes: Vec<NodeId>, term: Term },
    /// So many servers have refused a candidate that the others are no majority.
    Refused { node: NodeId },
    /// This is the oldest command of the leader's own term that it has not committed.
    Copying { leader: NodeId, op: Op, quorum: Quorum },
    /// The leader's configuration is joint, with so many old and new voters.
    Joint { leader: NodeId, old: usize, new: usize },
    /// A server that the leader reaches lacks committed entries.
    Behind { node: NodeId, leader: NodeId },
    /// A leader reaches no majority, and has no successor.
    LeaderCutOff { leader: NodeId },
    /// A leader of an earlier term reaches no majority, and another one does.
    OldLeader { old: NodeId, new: NodeId },
    /// A candidate in this term reaches no majority, and a leader does.
    CandidateCutOff { node: NodeId, term: Term },
    /// The link from the leader to a follower is cut.
    FollowerCutOff { node: NodeId, leader: NodeId },
    /// The latest leader is paused, and no other one reaches a majority.
    LeaderPaused { leader: NodeId },
    /// The user's request waits for the answer of a server that does not run.
    Unanswered { by: NodeId },
    /// No server is a leader, and none that reaches a majority asks for votes.
    NoLeader,
    /// The leader reaches a majority, although some voters do not run.
    Degraded { leader: NodeId, running: usize, voters: usize },
    /// The leader reaches a majority, and all voters run.
    Leading { leader: NodeId },
}

impl State {
    /// Whether both are the same state, perhaps with other counts.
    pub(super) fn is_like(&self, other: &State) -> bool {
        match (self, other) {
            (State::Candidate { node, .. }, State::Candidate { node: other, .. })
            | (State::CandidateCutOff { node, .. }, State::CandidateCutOff { node: other, .. }) => {
                node == other
            }
            (State::TooFewRunning { .. }, State::TooFewRunning { .. }) => true,
            _ => self == other,
        }
    }

    /// Whether nothing can be committed until somebody mends the cluster.
    pub(super) fn is_deadlock(&self) -> bool {
        matches!(self, State::TooFewRunning { .. } | State::DisksLost { .. } | State::Disconnected)
    }

    fn is_background(&self) -> bool {
        matches!(self, State::NoLeader | State::Degraded { .. } | State::Leading { .. })
    }

    /// Whether this happens all the time in a healthy cluster.
    pub(super) fn is_routine(&self) -> bool {
        self.is_background() || matches!(self, State::Copying { .. })
    }
}

/// Something that has happened.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum News {
    /// A check has found a violation.
    Violation,
    /// The user has sent a request.
    Requested {
        op: Op,
    },
    Crashed {
        node: NodeId,
        was_leader: bool,
    },
    Restarted {
        node: NodeId,
        is_empty: bool,
    },
    Wiped {
        node: NodeId,
    },
    Paused {
        node: NodeId,
    },
    Resumed {
        node: NodeId,
    },
    /// One link was cut, in one direction or in both.
    Cut {
        from: NodeId,
        to: NodeId,
        both: bool,
    },
    /// Several links were cut at once.
    Partitioned,
    /// Links were healed. If it was only one, these are its ends.
    Healed {
        link: Option<(NodeId, NodeId)>,
    },
    /// The user has dropped a message.
    Dropped,
    /// A leader has begun to transfer its leadership.
    Transfer {
        from: NodeId,
        to: NodeId,
    },
    /// A leader was asked to make these servers voters, to remove these, and to make these learners.
    ChangeAsked {
        add: Vec<NodeId>,
        remove: Vec<NodeId>,
        learners: Vec<NodeId>,
    },
    /// A leader has refused a change of members, or given it up.
    ChangeRefused {
        leader: NodeId,
        refusal: Refusal,
    },
    /// A leader has committed a configuration that is not joint, with so many voters and learners.
    MembersCommitted {
        leader: NodeId,
        voters: usize,
        learners: usize,
    },
    /// A leader has stepped down because it is no voter any more.
    Retired {
        node: NodeId,
    },
    Won {
        node: NodeId,
        term: Term,
        votes: u32,
    },
    /// A leader has heard of a later term.
    Deposed {
        node: NodeId,
        by: NodeId,
        term: Term,
    },
    /// A leader has stepped down because of CheckQuorum.
    Resigned {
        node: NodeId,
    },
    /// A follower has removed this many entries that conflict with the leader's.
    Replaced {
        node: NodeId,
        count: u64,
    },
    SnapshotInstalled {
        node: NodeId,
    },
    /// A leader has committed a command. This has no count, because the tally on the stage goes on growing.
    Committed {
        leader: NodeId,
        op: Op,
    },
}

/// How much a piece of news matters, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Importance {
    /// It happens all the time in a healthy cluster.
    Routine,
    /// The leader or the members have changed, or a log was repaired.
    Change,
    /// The user or the scenario has done it.
    Action,
    Violation,
}

impl News {
    pub(super) fn importance(&self) -> Importance {
        match self {
            News::Committed { .. } => Importance::Routine,
            News::Won { .. }
            | News::Deposed { .. }
            | News::Resigned { .. }
            | News::Retired { .. }
            | News::MembersCommitted { .. }
            | News::Replaced { .. }
            | News::SnapshotInstalled { .. } => Importance::Change,
            News::Violation => Importance::Violation,
            _ => Importance::Action,
        }
    }
}
