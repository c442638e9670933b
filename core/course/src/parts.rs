//! The parts of the page that a lesson introduces one by one: panels, marks and actions.

use mini_raft_sim::scenario::Action;

/// A panel, a mark or an action of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// A server's role: its word, its fill, and the leader's crown.
    Roles,
    /// The word "pre-candidate". Without it, such a server is called a candidate.
    PreCandidates,
    /// The ring around a server.
    Timers,
    /// The fields for the election timeout, which begin a task again with other timers.
    TimerSettings,
    /// The number of a term, on servers and on entries.
    Terms,
    /// The small messages of a leader that has nothing to copy, and their answers.
    Heartbeats,
    /// The clients on the stage, and their messages.
    Clients,
    /// The button that crashes or restarts a server.
    Power,
    /// Cutting and healing links, and drawing a partition.
    Cuts,
    /// Selecting a message, to drop, delay or duplicate it.
    MessageActions,
    /// Ending a server's timer.
    Timeout,
    /// Pausing and resuming a server.
    Pause,
    /// Transferring the leadership.
    Transfer,
    /// Wiping a server's disk.
    Wipe,
    Snapshot,
    /// Adding and removing members.
    Members,
    /// Changing the rate of a server's clock or the speed of its disk.
    Hardware,
    /// Each server's log.
    Logs,
    /// The indexes above the logs.
    Indexes,
    /// The marks of `next_index` and `match_index` in the logs.
    ReplicationMarks,
    /// Each server's data.
    Data,
    /// The form that sends a request, with the operation Set.
    Requests,
    /// The form's operation Get.
    Reads,
    /// The form's operation Append.
    Appends,
    /// The form's operations Delete and Compare-and-set.
    OtherOperations,
    /// The form's choice of the server that gets a request, and of a request that is applied only once.
    RequestOptions,
    /// The leaders on the timeline.
    Leaders,
    /// The verdict of the checks.
    Checks,
    /// The inspector, which explains what is selected.
    Inspector,
    /// The buttons *What if …* and *Break it …*.
    WhatIf,
    /// Everything else that the laboratory has.
    Laboratory,
}

impl Part {
    /// Each part with its name in the file of a lesson.
    pub(crate) const NAMES: [(&str, Part); 31] = [
        ("roles", Part::Roles),
        ("pre-candidates", Part::PreCandidates),
        ("timers", Part::Timers),
        ("timer-settings", Part::TimerSettings),
        ("terms", Part::Terms),
        ("heartbeats", Part::Heartbeats),
        ("clients", Part::Clients),
        ("power", Part::Power),
        ("cuts", Part::Cuts),
        ("message-actions", Part::MessageActions),
        ("timeout", Part::Timeout),
        ("pause", Part::Pause),
        ("transfer", Part::Transfer),
        ("wipe", Part::Wipe),
        ("snapshot", Part::Snapshot),
        ("members", Part::Members),
        ("hardware", Part::Hardware),
        ("logs", Part::Logs),
        ("indexes", Part::Indexes),
        ("replication-marks", Part::ReplicationMarks),
        ("data", Part::Data),
        ("requests", Part::Requests),
        ("reads", Part::Reads),
        ("appends", Part::Appends),
        ("other-operations", Part::OtherOperations),
        ("request-options", Part::RequestOptions),
        ("leaders", Part::Leaders),
        ("checks", Part::Checks),
        ("inspector", Part::Inspector),
        ("experiments", Part::WhatIf),
        ("laboratory", Part::Laboratory),
    ];

    /// Returns the part with which a student performs this action.
    pub fn of_action(action: Action) -> Part {
        match action {
            Action::Crash | Action::Restart => Part::Power,
            Action::Cut | Action::Heal | Action::Partition => Part::Cuts,
            Action::Drop | Action::Hold | Action::Release | Action::Duplicate | Action::Delay => {
                Part::MessageActions
            }
            Action::Timeout => Part::Timeout,
            Action::Pause | Action::Resume => Part::Pause,
            Action::Transfer => Part::Transfer,
            Action::Wipe => Part::Wipe,
            Action::Snapshot => Part::Snapshot,
            Action::Members => Part::Members,
            Action::Disk | Action::Clock => Part::Hardware,
            Action::Set => Part::Requests,
            Action::Get => Part::Reads,
            Action::Append => Part::Appends,
            Action::Delete | Action::Cas => Part::OtherOperations,
            Action::Network | Action::Timers | Action::Chance => Part::Laboratory,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Parts(u64);

const _: () = assert!(Part::NAMES.len() <= u64::BITS as usize, "each part needs a bit of `Parts`");

impl Parts {
    pub const ALL: Parts = Parts(u64::MAX);

    /// Returns the set of these parts.
    pub fn of(parts: &[Part]) -> Parts {
        parts.iter().fold(Parts::default(), |set, part| set.with(*part))
    }

    /// Returns this set with one more part.
    #[must_use]
    pub fn with(self, part: Part) -> Parts {
        Parts(self.0 | 1 << part as u32)
    }

    /// Returns the parts that are in this set or in the other.
    #[must_use]
    pub fn union(self, other: Parts) -> Parts {
        Parts(self.0 | other.0)
    }

    /// Returns the parts that are in this set and not in the other.
    #[must_use]
    pub fn without(self, other: Parts) -> Parts {
        Parts(self.0 & !other.0)
    }

    /// Whether the set has this part.
    pub fn has(self, part: Part) -> bool {
        self.with(part) == self
    }
}
