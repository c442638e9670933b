//! The rule of the paper behind each fact, with its section.

use super::fact::{Fact, RoleReason, VoteRefusal};
use super::io::Refusal;
use super::rules::Rule;

/// A rule, and the section that states it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Clause {
    /// The paper's section or figure, or the chapter of Ongaro's thesis. "beyond the paper" if neither has the rule.
    pub section: &'static str,
    /// The rule in one sentence.
    pub rule: &'static str,
}

/// The section of a rule that is Mini-Raft's own.
const OUR_OWN: &str = "beyond the paper";

const PRE_VOTE: (&str, &str) =
    ("thesis 9.6", "A candidate raises its term only once a majority says it would vote for it.");

impl Fact {
    /// Returns the rule behind this fact.
    pub fn clause(&self) -> Clause {
        let (section, rule) = match self {
            Fact::ElectionTimedOut { .. } => return RoleReason::ElectionTimeout.clause(),
            Fact::ElectionNotStarted { lost_disk: true } => return VoteRefusal::LostDisk.clause(),
            Fact::ElectionNotStarted { lost_disk: false } => {
                ("thesis 4.2.1", "A server without a vote gets the log, but takes no part in elections.")
            }
            Fact::RoleChanged { why, .. } => return why.clause(),
            Fact::VoteGranted { pre_vote: true, .. } => (
                "thesis 9.6",
                "A pre-vote is granted if the log is up-to-date and the voter hears no leader; it binds the voter to nothing.",
            ),
            Fact::VoteGranted { .. } => (
                "§5.2, §5.4.1",
                "One vote in a term, first come first served, to a log at least as up-to-date.",
            ),
            Fact::VoteRefused { pre_vote: true, why: VoteRefusal::StaleTerm { .. }, .. } => {
                (OUR_OWN, "A pre-vote is granted only for a term that the voter has not reached.")
            }
            Fact::VoteRefused { why, .. } => return why.clause(),
            Fact::VoteCounted { pre_vote: true, .. } | Fact::VoteDenied { pre_vote: true, .. } => PRE_VOTE,
            Fact::VoteCounted { .. } | Fact::VoteDenied { .. } => {
                ("§5.2", "A candidate wins with the votes of a majority.")
            }
            Fact::StaleTermIgnored { .. } => ("§5.1", "A request with a stale term number is rejected."),
            Fact::OldAnswerIgnored { .. } => (
                OUR_OWN,
                "A server that comes back is a new one: what it acknowledged before does not count.",
            ),
            Fact::DiskLossNoticed { .. } => (
                OUR_OWN,
                "What a server acknowledges rests on its stable storage: without that it is a new server.",
            ),
            Fact::Proposed { .. } => (
                "Figure 2, Leaders",
                "A leader appends the command to its log and sends it to every follower.",
            ),
            Fact::ProposalRefused { refusal } | Fact::ChangeRefused { refusal } => rule_of_refusal(*refusal),
            Fact::ReadRefused { leader } => rule_of_refusal(Refusal::NotLeader { leader: *leader }),
            Fact::ReadGivenUp { .. } => {
                ("thesis 6.4", "A follower asks the leader for its commit index, and answers at that index.")
            }
            Fact::WindowFull { .. } => {
                ("thesis 10.2.2", "A leader sends entries without waiting for answers, up to a limit.")
            }
            Fact::AppendAccepted { .. } => (
                "Figure 2, AppendEntries 2–4",
                "If the log matches at prevLogIndex, append the new entries not already in the log.",
            ),
            Fact::AppendRefused { .. } => (
                "Figure 2, AppendEntries 2",
                "Reply false if the log has no entry at prevLogIndex whose term matches prevLogTerm.",
            ),
            Fact::ConflictRemoved { .. } => (
                "Figure 2, AppendEntries 3",
                "If an entry conflicts with a new one, delete it and all that follow it.",
            ),
            Fact::MatchAdvanced { .. } => {
                ("Figure 2, Leaders", "If successful: update nextIndex and matchIndex for the follower.")
            }
            Fact::NextIndexBacked { .. } => (
                "§5.3",
                "After a rejection, the leader decrements nextIndex and retries, skipping a whole conflicting term.",
            ),
            Fact::Committed { .. } => (
                "§5.3, §5.4.2",
                "A leader commits an entry of its own term, and all before it, when it knows that a majority has the entry on disk.",
            ),
            Fact::OldTermNotCounted { .. } => (
                "§5.4.2, Figure 8",
                "Only entries of the leader's current term are committed by counting replicas.",
            ),
            Fact::CommitLearnt { .. } => {
                ("Figure 2, AppendEntries 5", "commitIndex = min(leaderCommit, index of the last new entry).")
            }
            Fact::SnapshotSent { .. } => {
                ("§7", "The leader sends a snapshot when it has discarded the next entry the follower needs.")
            }
            Fact::SnapshotPartReceived { .. } => (
                "Figure 13, rules 2–4",
                "Write the data at its offset; reply, and wait for more until the last part is there.",
            ),
            Fact::SnapshotInstalled { .. } => (
                "Figure 13, rules 5–8",
                "Save the snapshot; keep what follows it if the log matches there, else discard the log; reset the state machine.",
            ),
            Fact::SnapshotIgnored { .. } => (OUR_OWN, "A snapshot that is not newer changes nothing."),
            Fact::Compacted { .. } => {
                ("§7", "Once a snapshot is written, the log up to its last included index is discarded.")
            }
            Fact::ReadWaitsForCommit { .. } => (
                "§8",
                "A leader must have committed an entry of its own term before it knows which entries are committed.",
            ),
            Fact::ReadIndexAsked { .. } | Fact::ReadWaitsForApply { .. } => (
                "thesis 6.4",
                "A follower asks the leader for an index, and reads once it has applied that far.",
            ),
            Fact::ReadConfirmed { .. } => (
                "§8, thesis 6.4",
                "Before answering a read, a leader exchanges heartbeats with a majority to be sure it was not deposed.",
            ),
            Fact::ReadByLease { .. } => (
                "thesis 6.4.1",
                "While a majority has promised not to elect another, a leader may answer reads alone.",
            ),
            Fact::ConfigurationInUse { .. } => {
                ("§6", "A server uses the latest configuration in its log, whether or not it is committed.")
            }
            Fact::CaughtUp { .. } => ("thesis 4.2.1", "A new server gets the log before its vote counts."),
            Fact::AdmittedAnew { .. } => (
                OUR_OWN,
                "A server that lost its stable storage is a new server, until a change of membership admits it.",
            ),
            Fact::Halted => return RoleReason::WriteFailed.clause(),
            Fact::TransferStarted { .. } | Fact::TimeoutNowSent { .. } | Fact::TransferAborted { .. } => (
                "thesis 3.10",
                "The leader brings the target's log up to date, then tells it to start an election without waiting.",
            ),
        };
        Clause { section, rule }
    }
}

impl RoleReason {
    /// Returns the rule behind this reason.
    pub fn clause(&self) -> Clause {
        let (section, rule) = match self {
            RoleReason::ElectionTimeout => {
                ("§5.2", "A follower that hears nothing for an election timeout starts an election.")
            }
            RoleReason::PreVoteWon { .. } => PRE_VOTE,
            RoleReason::ElectionWon { .. } => {
                ("§5.2", "A candidate with the votes of a majority becomes leader.")
            }
            RoleReason::HigherTerm { .. } => {
                ("§5.1", "A server that sees a higher term adopts it and becomes a follower.")
            }
            RoleReason::LeaderDiscovered { .. } => {
                ("§5.2", "A candidate that hears from a leader of its term becomes a follower.")
            }
            RoleReason::QuorumLost { .. } => {
                ("thesis 6.2", "A leader that hears no majority for an election timeout steps down.")
            }
            RoleReason::Removed { .. } => {
                ("thesis 4.2.2", "A leader that is not in the committed configuration steps down.")
            }
            RoleReason::WriteFailed => (OUR_OWN, "A server that cannot write to stable storage stops."),
            RoleReason::TimeoutNow { .. } => {
                ("thesis 3.10", "A server that receives TimeoutNow starts an election at once.")
            }
        };
        Clause { section, rule }
    }

    /// Returns a short name for the trace: `election-timeout`, `higher-term`, ….
    pub fn slug(&self) -> &'static str {
        match self {
            RoleReason::ElectionTimeout => "election-timeout",
            RoleReason::PreVoteWon { .. } => "pre-vote-won",
            RoleReason::ElectionWon { .. } => "election-won",
            RoleReason::HigherTerm { .. } => "higher-term",
            RoleReason::LeaderDiscovered { .. } => "leader-discovered",
            RoleReason::QuorumLost { .. } => "quorum-lost",
            RoleReason::TimeoutNow { .. } => "timeout-now",
            RoleReason::Removed { .. } => "removed",
            RoleReason::WriteFailed => "write-failed",
        }
    }
}

impl VoteRefusal {
    /// Returns the rule behind this refusal.
    pub fn clause(&self) -> Clause {
        let (section, rule) = match self {
            VoteRefusal::StaleTerm { .. } => {
                ("Figure 2, RequestVote 1", "Reply false if term < currentTerm.")
            }
            VoteRefusal::AlreadyVoted { .. } => ("Figure 2, RequestVote 2", "At most one vote in a term."),
            VoteRefusal::LogNotUpToDate { .. } => {
                ("§5.4.1", "A voter denies its vote if its own log is more up-to-date.")
            }
            VoteRefusal::LeaseKept { .. } => {
                ("thesis 6.4.1", "While a leader may rely on its lease, its followers elect nobody else.")
            }
            VoteRefusal::LostDisk => {
                (OUR_OWN, "A server that lost its stable storage does not vote until it is admitted anew.")
            }
            VoteRefusal::LeaderAlive { .. } => (
                "thesis 4.2.3",
                "A server that heard from a leader within the minimum election timeout does not grant its vote.",
            ),
        };
        Clause { section, rule }
    }
}

/// Returns the section and the rule by which a server refuses a request.
fn rule_of_refusal(refusal: Refusal) -> (&'static str, &'static str) {
    match refusal {
        Refusal::NotLeader { .. } => ("§8", "Clients ask the leader; any other server names it."),
        Refusal::Transferring { .. } => ("thesis 3.10", "A leader takes no requests while it hands over."),
        Refusal::TooMuchUncommitted => {
            (OUR_OWN, "A leader takes no commands while too much waits to be committed.")
        }
        Refusal::ChangeUnderWay => (
            "thesis 4.1",
            "A leader changes the configuration one step at a time, each after the one before is committed.",
        ),
        Refusal::BadChange => {
            (OUR_OWN, "A change of members must change something, name each server once, and leave a voter.")
        }
        Refusal::CatchUpTooSlow => {
            ("thesis 4.2.1", "A leader gives up a change if a new server does not catch up.")
        }
        Refusal::MajorityMissing { .. } => (OUR_OWN, Rule::ChangeNeedsMajority.about()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{EntryId, Index, NodeId};

    #[test]
    fn our_own_rules_are_not_cited_from_the_paper() {
        let ignored = Fact::SnapshotIgnored { last_included: EntryId::ZERO, commit_index: Index::ZERO };
        for (fact, rule) in [
            (Fact::ElectionNotStarted { lost_disk: true }, Rule::ForgetfulNotCounted),
            (Fact::Halted, Rule::WriteFailureStops),
            (Fact::OldAnswerIgnored { from: NodeId(0) }, Rule::AnswersOfThisMembership),
            (ignored, Rule::SnapshotNeverGoesBack),
        ] {
            assert_eq!([fact.clause().section, rule.section()], ["beyond the paper"; 2], "{rule}");
        }
    }
}
