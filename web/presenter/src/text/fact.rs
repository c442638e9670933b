//! Descriptions of facts: the Raft rule that a node applied, and the values that the rule depended on.

use mini_raft_core::raft::{Fact, NodeId, Refusal, RoleName, RoleReason};

use super::sentence::{Sentence, detailed, plain};
use super::{entries, log_end, names, vote};

/// Describes a fact about `node` in a sentence.
pub(super) fn fact(node: NodeId, fact: &Fact) -> Sentence {
    match fact {
        Fact::ElectionTimedOut { leader: Some(leader) } => {
            plain(format!("{node} has not heard from {leader} when its election timer runs out"))
        }
        Fact::ElectionTimedOut { leader: None } => {
            plain(format!("{node} has heard from no leader when its election timer runs out"))
        }
        Fact::RoleChanged { from, to, term, why } => {
            let change = match (to, from == to) {
                (RoleName::Leader, _) => format!("{node} becomes the leader of term {term}"),
                (RoleName::Follower, true) => format!("{node} moves to term {term} and stays a follower"),
                (RoleName::PreCandidate, true) => {
                    format!("{node} moves to term {term} and stays a pre-candidate")
                }
                (RoleName::Candidate, true) => format!("{node} moves to term {term} and stays a candidate"),
                (RoleName::Follower, false) => format!("{node} becomes a follower in term {term}"),
                (RoleName::PreCandidate, false) => format!("{node} becomes a pre-candidate in term {term}"),
                (RoleName::Candidate, false) => format!("{node} becomes a candidate in term {term}"),
            };
            detailed(change, format!("{}.", reason(why)))
        }
        Fact::ElectionNotStarted { lost_disk } => detailed(
            format!("{node} starts no election"),
            if *lost_disk { "it lost its disk." } else { "it has no vote." },
        ),
        Fact::VoteGranted { candidate, campaign_term, pre_vote, ours, theirs } => detailed(
            match pre_vote {
                true => format!("{node} would vote for {candidate} in term {campaign_term}"),
                false => format!("{node} votes for {candidate} in term {campaign_term}"),
            },
            format!("its own log ends with {}, the candidate's with {}.", log_end(*ours), log_end(*theirs)),
        ),
        Fact::VoteRefused { candidate, campaign_term, pre_vote, why } => {
            vote::event(node, *candidate, *campaign_term, *pre_vote, why)
        }
        Fact::VoteCounted { voter, pre_vote, votes, needed } => detailed(
            match pre_vote {
                true => format!("{node} counts the pre-vote of {voter}"),
                false => format!("{node} counts the vote of {voter}"),
            },
            format!("it has {votes}, and a majority is {needed}."),
        ),
        Fact::VoteDenied { voter, pre_vote } => vote::denied(node, *voter, *pre_vote),
        Fact::StaleTermIgnored { from, message_term, current_term } => detailed(
            format!("{node} ignores a message of term {message_term} from {from}"),
            format!("it is in term {current_term} already."),
        ),
        Fact::OldAnswerIgnored { from } => detailed(
            format!("{node} ignores an answer of {from}"),
            format!("it is from before {from} left the cluster, came back or lost its disk."),
        ),
        Fact::DiskLossNoticed { follower, .. } => plain(format!(
            "{node} hears that {follower} has lost its disk, and no longer relies on what it acknowledged"
        )),
        Fact::Proposed { first, count } => plain(format!(
            "{node}, as leader, appends {}",
            entries(*first, first.plus(count.saturating_sub(1)))
        )),
        Fact::ProposalRefused { refusal } => {
            let why = match refusal {
                Refusal::Transferring { .. } => "it is handing leadership over",
                Refusal::TooMuchUncommitted => "too much waits to be committed",
                _ => "it does not lead",
            };
            detailed(format!("{node} does not take the command"), format!("{why}."))
        }
        Fact::WindowFull { follower, messages, bytes } => detailed(
            format!("{node} sends {follower} no more for now"),
            match messages {
                1 => format!("1 message, with {bytes} bytes of commands, has no answer yet."),
                _ => format!("{messages} messages, with {bytes} bytes of commands, have no answer yet."),
            },
        ),
        Fact::AppendAccepted { leader, prev_log, new_entries, verified } => detailed(
            match new_entries {
                0 => format!("{node} accepts a message of {leader}"),
                1 => format!("{node} accepts 1 new entry from {leader}"),
                _ => format!("{node} accepts {new_entries} new entries from {leader}"),
            },
            format!("the logs match at {}, and are the same up to {verified}.", log_end(*prev_log)),
        ),
        Fact::AppendRefused { leader, prev_log, our_term, conflict_index } => {
            let (previous, index) = (log_end(*prev_log), prev_log.index);
            let why = match our_term {
                Some(term) => format!("they follow {previous}, but its entry {index} is of term {term}."),
                None => format!("they follow {previous}, but it has no entry {index}."),
            };
            detailed(
                format!("{node} refuses entries from {leader}"),
                format!("{why} {leader} should try from {conflict_index}."),
            )
        }
        Fact::ConflictRemoved { ours, theirs, last } => detailed(
            format!("{node} removes {}", entries(ours.index, *last)),
            format!(
                "entry {} is of term {} here, and of term {} on the leader.",
                ours.index, ours.term, theirs.term
            ),
        ),
        Fact::MatchAdvanced { follower, from, to } => {
            plain(format!("{node} learns that {follower} holds its log up to {to} (before: {from})"))
        }
        Fact::NextIndexBacked { follower, from, to, conflict_term: None } => {
            plain(format!("{node} goes back from {from} to {to} to find where the log of {follower} matches"))
        }
        Fact::NextIndexBacked { follower, from, to, conflict_term: Some(term) } => plain(format!(
            "{node} goes back from {from} to {to} to find where the log of {follower} matches, skipping what \
             {follower} has of term {term}"
        )),
        Fact::Committed { from, to, holders, needed } => detailed(
            format!("{node} commits {}", entries(from.next(), *to)),
            format!("it is on disk at {}, and a majority is {needed}.", names(holders)),
        ),
        Fact::OldTermNotCounted { entry, current_term } => detailed(
            format!("{node} does not commit {} by counting, though a majority holds it", log_end(*entry)),
            format!("its own term is {current_term}."),
        ),
        Fact::CommitLearnt { from, to, leader_commit, verified } => detailed(
            match from.next() {
                first if first < *to => format!("{node} learns that entries {first} to {to} are committed"),
                _ => format!("{node} learns that entry {to} is committed"),
            },
            format!(
                "the leader's commit index is {leader_commit}, and the logs are the same up to {verified}."
            ),
        ),
        Fact::SnapshotSent { follower, next_index, last_included } => detailed(
            format!("{node} sends its snapshot to {follower}"),
            format!(
                "it needs entry {next_index}, and the snapshot stands for all up to {}.",
                last_included.index
            ),
        ),
        Fact::SnapshotPartReceived { last_included, received } => plain(format!(
            "{node} has the first {received} bytes of the snapshot up to {}, and waits for the rest",
            last_included.index
        )),
        Fact::SnapshotInstalled { last_included, kept } => plain(match (log_end(*last_included), kept) {
            (last, 1) => format!(
                "{node} takes the leader's snapshot up to {last} as its state, and keeps 1 entry after it"
            ),
            (last, _) => format!(
                "{node} takes the leader's snapshot up to {last} as its state, and keeps {kept} entries after it"
            ),
        }),
        Fact::SnapshotIgnored { last_included, commit_index } => detailed(
            format!("{node} ignores a snapshot up to {}", last_included.index),
            format!("it has committed {commit_index} already."),
        ),
        Fact::Compacted { last_included } => {
            plain(format!("{node} replaces its log up to {} by a snapshot", last_included.index))
        }
        Fact::ReadRefused { .. } => detailed(format!("{node} does not answer the read"), "it does not lead."),
        Fact::ReadGivenUp { .. } => detailed(
            format!("{node} gives up a read"),
            "it asked the leader for an index to read at, and got none.",
        ),
        Fact::ReadWaitsForCommit { commit_index } => detailed(
            format!("{node} lets a read wait"),
            format!("it has committed nothing of its own term yet (its commit index is {commit_index})."),
        ),
        Fact::ReadIndexAsked { leader } => {
            plain(format!("{node} asks {leader} from which index it may read"))
        }
        Fact::ReadWaitsForApply { read_index, last_applied } => detailed(
            format!("{node} lets a read wait"),
            format!("it must first apply entry {read_index}, and has applied {last_applied}."),
        ),
        Fact::ReadConfirmed { read_index, confirmed_by } => detailed(
            format!("{node} answers a read from index {read_index}"),
            format!("{} confirmed that it still leads.", names(confirmed_by)),
        ),
        Fact::ReadByLease { read_index, .. } => detailed(
            format!("{node} answers a read at index {read_index} alone"),
            "the lease that a majority gave it still runs.",
        ),
        Fact::ConfigurationInUse { index, configuration } if configuration.is_joint() => detailed(
            format!("{node} uses the joint configuration of entry {index}"),
            format!(
                "a decision needs a majority of {} and one of {}.",
                names(configuration.outgoing()),
                names(configuration.voters())
            ),
        ),
        Fact::ConfigurationInUse { index, configuration } => plain(format!(
            "{node} uses the configuration of entry {index}, in which {} may vote",
            names(configuration.voters())
        )),
        Fact::CaughtUp { servers, up_to } => detailed(
            format!("{node} lets {} vote from now on", names(servers)),
            format!("they have caught up, to entry {up_to}."),
        ),
        Fact::AdmittedAnew { index, .. } => {
            plain(format!("{node} lost its disk; the configuration up to entry {index} trusts it again"))
        }
        Fact::ChangeRefused { refusal } => {
            detailed(format!("{node} does not change the cluster"), format!("{refusal}."))
        }
        Fact::Halted => detailed(format!("{node} stops"), "a write to its disk failed."),
        Fact::TransferStarted { to } => plain(format!("{node} begins to hand leadership over to {to}")),
        Fact::TimeoutNowSent { to } => {
            plain(format!("{node} tells {to}, which has its whole log, to start an election at once"))
        }
        Fact::TransferAborted { to, why } => {
            detailed(format!("{node} does not hand leadership over to {to}"), format!("{why}."))
        }
    }
}

fn reason(why: &RoleReason) -> String {
    match why {
        RoleReason::ElectionTimeout => "its election timer ran out".to_owned(),
        RoleReason::PreVoteWon { votes, needed } => {
            format!("{votes} would vote for it, and a majority is {needed}")
        }
        RoleReason::ElectionWon { votes: 1, needed } => format!("it has 1 vote, and a majority is {needed}"),
        RoleReason::ElectionWon { votes, needed } => {
            format!("it has {votes} votes, and a majority is {needed}")
        }
        RoleReason::HigherTerm { from, term, handed_to: None } => {
            format!("{from} is in term {term}, which is higher")
        }
        RoleReason::HigherTerm { term, handed_to: Some(heir), .. } => {
            format!("it told {heir} to take over, and that began term {term}")
        }
        RoleReason::LeaderDiscovered { leader } => format!("{leader} leads this term"),
        RoleReason::QuorumLost { heard, needed, missing, .. } if missing.as_slice().is_empty() => {
            format!(
                "within an election timeout it heard from {heard}, itself included; a majority is {needed}"
            )
        }
        RoleReason::QuorumLost { heard, needed, missing, .. } => format!(
            "within an election timeout it heard from {heard}, itself included, and not from {}; a majority is {needed}",
            names(missing.as_slice())
        ),
        RoleReason::Removed { index } => {
            format!("the configuration of entry {index} is committed without it")
        }
        RoleReason::WriteFailed => "a write to its disk failed".to_owned(),
        RoleReason::TimeoutNow { leader } => format!("{leader} is handing leadership over to it"),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::raft::{EntryId, Index, Term, VoteRefusal};

    use super::*;

    #[test]
    fn a_refused_vote_says_both_logs() {
        let fact = super::fact(
            NodeId(2),
            &Fact::VoteRefused {
                candidate: NodeId(4),
                campaign_term: Term(6),
                pre_vote: false,
                why: VoteRefusal::LogNotUpToDate { ours: EntryId::new(5, 17), theirs: EntryId::new(4, 19) },
            },
        );
        assert_eq!(
            fact.whole(),
            "node-2 does not vote for node-4 in term 6: its log is more up-to-date (it ends with entry 17 of term 5, \
             the candidate's with entry 19 of term 4)."
        );
    }

    #[test]
    fn a_role_that_stays_is_described_as_a_change_of_term() {
        let higher = |from, to| {
            super::fact(
                NodeId(1),
                &Fact::RoleChanged {
                    from,
                    to,
                    term: Term(7),
                    why: RoleReason::HigherTerm { from: NodeId(3), term: Term(7), handed_to: None },
                },
            )
            .whole()
        };
        assert_eq!(
            higher(RoleName::Follower, RoleName::Follower),
            "node-1 moves to term 7 and stays a follower: node-3 is in term 7, which is higher."
        );
        assert_eq!(
            higher(RoleName::Leader, RoleName::Follower),
            "node-1 becomes a follower in term 7: node-3 is in term 7, which is higher."
        );
    }

    #[test]
    fn a_commit_names_its_holders() {
        let fact = super::fact(
            NodeId(1),
            &Fact::Committed {
                from: Index(13),
                to: Index(14),
                holders: vec![NodeId(1), NodeId(2), NodeId(4)],
                needed: 3,
            },
        );
        assert_eq!(
            fact.whole(),
            "node-1 commits entry 14: it is on disk at node-1, node-2 and node-4, and a majority is 3."
        );
    }
}
