//! The order of the library: by question, with the easy ones first. The line of a scenario says what can be seen in it.

use crate::i18n::Phrase;
use crate::phrase;

/// The levels of the questions, by the previous knowledge that they require: nothing, how elections and logs work, and
/// the paper.
pub(super) const LEVELS: [&str; 3] = ["First steps", "When something fails", "The fine print"];

/// Scenarios that answer the same question.
pub struct Topic {
    /// The question, as a heading.
    pub question: Phrase,
    /// Its position in `LEVELS`.
    pub level: usize,
    /// The name of each in the library, and what one sees.
    pub answers: &'static [(&'static str, &'static str)],
}

/// All scenarios of the library.
pub const QUESTIONS: &[Topic] = &[
    Topic {
        question: phrase!("What happens if …?"),
        level: 0,
        answers: &[
            ("default", "Nothing is planned here: crash nodes, cut links and drop messages as you like."),
            (
                "metrics_tracking",
                "Two clients keep the cluster busy while a leader crashes and messages get lost: watch the dashboard.",
            ),
        ],
    },
    Topic {
        question: phrase!("How does a cluster get a leader?"),
        level: 0,
        answers: &[
            (
                "initial_election",
                "The first node whose timer runs out asks for votes, and the others grant theirs.",
            ),
            (
                "reelection_after_leader_failure",
                "The leader crashes. A fifth of a second later, another one leads the next term.",
            ),
            (
                "term_increases_on_election",
                "Three leaders crash in turn, and each successor leads a higher term.",
            ),
            (
                "election_split_vote_resolves",
                "Four nodes ask for votes at once, and nobody wins. A random timeout ends the tie.",
            ),
        ],
    },
    Topic {
        question: phrase!("How does a command reach every node?"),
        level: 0,
        answers: &[
            (
                "log_replication_to_followers",
                "Three commands travel from the leader into every log, are committed, and then applied.",
            ),
            (
                "commit_index_advances",
                "With two of its four links cut, the leader still commits. With three cut, it cannot.",
            ),
            (
                "state_machine_application",
                "Set, append, compare-and-set and delete leave the same values on all five nodes.",
            ),
        ],
    },
    Topic {
        question: phrase!("What if the network splits?"),
        level: 1,
        answers: &[
            (
                "majority_partition_continues",
                "The old leader keeps one follower, and steps down. The other three elect a leader and go on.",
            ),
            (
                "client_progress_in_majority",
                "For four seconds, two nodes answer nobody, while the other three go on serving clients.",
            ),
            (
                "log_matching",
                "A leader that is cut off appends entries that nobody else has. Later, those of the majority replace them.",
            ),
            (
                "fault_partial_partition_chain",
                "Each node reaches only its neighbours, and the one in the middle keeps the leadership.",
            ),
        ],
    },
    Topic {
        question: phrase!("What survives a crash?"),
        level: 1,
        answers: &[
            (
                "state_persists_across_restart",
                "All five nodes lose power at once, and come back with every committed entry.",
            ),
            (
                "persist_unsynced_tail_lost",
                "Power fails before a command is on any disk. It is gone, and its client asks again.",
            ),
            (
                "persist_leader_own_disk_slow",
                "The leader's disk takes 400 ms for a write, but the command is committed after 20 ms.",
            ),
            ("client_retry_applied_once", "A client sends the same append twice, and it is done once."),
            (
                "persist_empty_disk_is_new_node",
                "A server that lost its disk gets the log back, but no vote until it is admitted again.",
            ),
        ],
    },
    Topic {
        question: phrase!("Can one node disturb the others?"),
        level: 1,
        answers: &[
            (
                "prevote_partitioned_node_keeps_term",
                "A node is alone for five seconds. When it returns, leader and term are as before.",
            ),
            (
                "prevote_off_returning_node_disrupts",
                "Without PreVote, the same node returns with term 23, and the leader has to step down.",
            ),
            (
                "checkquorum_one_way_link",
                "Followers hear their leader, but cannot answer. It steps down, and another one is elected.",
            ),
        ],
    },
    Topic {
        question: phrase!("How does a log stay short?"),
        level: 1,
        answers: &[
            (
                "snapshot_creation",
                "After every 20 entries, each node replaces the start of its log by a snapshot.",
            ),
            (
                "snapshot_to_lagging_follower",
                "A node returns, but the entries that it missed are gone from all logs. It gets a snapshot instead.",
            ),
        ],
    },
    Topic {
        question: phrase!("How do leaders and members change?"),
        level: 1,
        answers: &[
            (
                "transfer_to_up_to_date",
                "The leader hands over to node-3 in 33 ms: nobody waits for a timeout, and no command is lost.",
            ),
            (
                "member_replacement_in_one_step",
                "A new server takes the place of a dead one, while a client goes on writing.",
            ),
            (
                "member_remove_leader",
                "The leader removes itself from the cluster, leads until that is committed, and steps down.",
            ),
        ],
    },
    Topic {
        question: phrase!("Can an old leader still commit?"),
        level: 2,
        answers: &[
            (
                "checkquorum_isolated_leader_steps_down",
                "A leader that nobody answers steps down by itself, within an election timeout.",
            ),
            (
                "commit_figure8_old_term_not_counted",
                "An entry is on three of five nodes, and another one replaces it all the same.",
            ),
            (
                "without_commit_only_current_term",
                "Here the leader commits that entry by counting. It is lost, and the checks turn red.",
            ),
        ],
    },
    Topic {
        question: phrase!("What happens in the figures of the paper?"),
        level: 2,
        answers: &[
            ("paper_figure7", "A new leader repairs six logs, one with each move."),
            ("paper_figure8_d", "S5 comes back, and replaces an entry that three of five servers have."),
            ("paper_figure8_e", "S1 commits an entry of its own term first, so S5 cannot win."),
        ],
    },
    Topic {
        question: phrase!("How do logs that differ become one?"),
        level: 2,
        answers: &[
            (
                "replicate_figure7_logs_converge",
                "Seven logs, no two of them alike, are the same ten milliseconds later.",
            ),
            ("replicate_fast_backtrack", "Fifty wrong entries are replaced with a single message."),
            (
                "replicate_reordered_append_keeps_tail",
                "Messages arrive late, twice and out of order, and no entry is lost.",
            ),
            (
                "election_candidate_behind_quorum_loses",
                "A node that missed three entries is the first to ask for votes, and all others refuse.",
            ),
        ],
    },
    Topic {
        question: phrase!("Can a client read an old value?"),
        level: 2,
        answers: &[
            (
                "read_index_isolated_leader_never_answers",
                "A leader that is cut off does not answer a read. The client finds the new value elsewhere.",
            ),
            (
                "read_index_on_follower",
                "A follower lacks the newest entry, and waits for it before it answers a read.",
            ),
            (
                "fault_pause_resume",
                "A leader is paused for three seconds. When it resumes, it does not answer the waiting read.",
            ),
            (
                "read_lease_within_drift_bound",
                "The old leader's clock is 8 % slow. Its lease is over before the next leader writes.",
            ),
            (
                "read_lease_beyond_drift_bound",
                "The old leader's clock is five times too slow. It trusts its lease, and answers with an old value.",
            ),
        ],
    },
    Topic {
        question: phrase!("Does it hold when everything goes wrong?"),
        level: 2,
        answers: &[
            (
                "election_safety",
                "All nodes ask for votes at once, again and again. No term ever has two leaders.",
            ),
            (
                "fault_clock_skew",
                "One clock runs at half speed and one at double speed. Elections come early or late, and no law breaks.",
            ),
            (
                "fault_churn_unreliable",
                "Crashes, cut links and slow disks for 18 seconds, and no acknowledged write is lost.",
            ),
        ],
    },
];
