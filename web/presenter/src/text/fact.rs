//! Descriptions of facts: the Raft rule that a node applied, and the values that the rule depended on.
//!
//! A fact does not tell which rules its run leaves out. So a sentence says what the node needs, not what a majority is.

use mini_raft_core::raft::{Fact, NodeId, Refusal, RoleName, RoleReason};

use super::sentence::{Sentence, detailed, plain};
use super::{entries, log_end, names, refusal, vote};
use crate::{t, tr, trn};

/// Describes a fact about `node` in a sentence.
pub(super) fn fact(node: NodeId, fact: &Fact) -> Sentence {
    match fact {
        Fact::ElectionTimedOut { leader: Some(leader) } => {
            plain(tr!("{node} times out, because it has not heard from {leader}"))
        }
        Fact::ElectionTimedOut { leader: None } => {
            plain(tr!("{node} times out, because it has not heard from a leader"))
        }
        Fact::RoleChanged { term, why: why @ RoleReason::QuorumLost { .. }, .. } => {
            detailed(tr!("{node} steps down in term {term}"), reason(why))
        }
        Fact::RoleChanged { from, to, term, why } => {
            let change = match (to, from == to) {
                (RoleName::Leader, _) => tr!("{node} becomes the leader of term {term}"),
                (_, true) => tr!("{node} moves to term {term} and keeps its role"),
                (RoleName::Follower, false) => tr!("{node} becomes a follower in term {term}"),
                (RoleName::PreCandidate, false) => tr!("{node} becomes a pre-candidate in term {term}"),
                (RoleName::Candidate, false) => tr!("{node} becomes a candidate in term {term}"),
            };
            detailed(change, reason(why))
        }
        Fact::ElectionNotStarted { lost_disk } => detailed(
            tr!("{node} starts no election"),
            if *lost_disk { t!("it lost its disk") } else { t!("it has no vote") },
        ),
        Fact::VoteGranted { candidate, campaign_term, pre_vote, ours, theirs } => detailed(
            vote::answer(
                node,
                candidate,
                *campaign_term,
                vote::Answer { is_granted: true, pre_vote: *pre_vote },
            ),
            tr!(
                "its own log ends with {ours}, the candidate's with {theirs}",
                ours = log_end(*ours),
                theirs = log_end(*theirs)
            ),
        ),
        Fact::VoteRefused { candidate, campaign_term, pre_vote, why } => detailed(
            vote::answer(
                node,
                candidate,
                *campaign_term,
                vote::Answer { is_granted: false, pre_vote: *pre_vote },
            ),
            vote::reason(why),
        ),
        Fact::VoteCounted { voter, pre_vote, votes, needed } => {
            let answer = vote::Answer { is_granted: true, pre_vote: *pre_vote };
            let tally = if *pre_vote { pre_vote_tally(*votes, *needed) } else { vote_tally(*votes, *needed) };
            detailed(vote::received(node, voter, answer), tally)
        }
        Fact::VoteDenied { voter, pre_vote } => {
            plain(vote::received(node, voter, vote::Answer { is_granted: false, pre_vote: *pre_vote }))
        }
        Fact::StaleTermIgnored { from, message_term, current_term } => detailed(
            tr!("{node} finds that a message from {from} has the old term {message_term}"),
            tr!("it is in term {current_term} already"),
        ),
        Fact::OldAnswerIgnored { from } => detailed(
            tr!("{node} ignores an answer of {from}"),
            tr!("it may be from before {from} left, joined, lost its disk or regained its vote"),
        ),
        Fact::DiskLossNoticed { follower, .. } => plain(tr!(
            "{node} hears that {follower} has lost its disk, and no longer relies on what it acknowledged"
        )),
        Fact::Proposed { first, count } => plain(tr!(
            "{node}, as leader, appends {entries}",
            entries = entries(*first, first.plus(count.saturating_sub(1)))
        )),
        Fact::ProposalRefused { refusal } => {
            let why = match refusal {
                Refusal::Transferring { .. } => t!("it is handing leadership over"),
                Refusal::TooMuchUncommitted => t!("too much waits to be committed"),
                _ => t!("it is not the leader"),
            };
            detailed(tr!("{node} does not take the command"), why)
        }
        Fact::WindowFull { follower, messages, bytes } => detailed(
            tr!("{node} sends {follower} no more for now"),
            trn!(
                "1 message, with {bytes} bytes of commands, has no answer yet",
                "{messages} messages, with {bytes} bytes of commands, have no answer yet",
                *messages
            ),
        ),
        Fact::AppendAccepted { leader, prev_log, new_entries, verified } => detailed(
            match new_entries {
                0 => tr!("{node} accepts a message of {leader}"),
                _ => trn!(
                    "{node} accepts 1 new entry from {leader}",
                    "{node} accepts {new_entries} new entries from {leader}",
                    *new_entries
                ),
            },
            tr!(
                "its check of {entry} passes, so it treats the logs as the same up to {verified}",
                entry = log_end(*prev_log)
            ),
        ),
        Fact::AppendRefused { leader, prev_log, our_term, conflict_index } => {
            let previous = log_end(*prev_log);
            let index = prev_log.index;
            let why = match our_term {
                Some(term) => tr!(
                    "the entry before them is {previous}, but its own entry {index} has term {term}. {leader} \
                     should try from {conflict_index}"
                ),
                None => tr!(
                    "the entry before them is {previous}, but it has no entry {index}. {leader} should try from \
                     {conflict_index}"
                ),
            };
            detailed(tr!("{node} refuses entries from {leader}"), why)
        }
        Fact::ConflictRemoved { ours, theirs, last } => detailed(
            tr!("{node} removes {entries}", entries = entries(ours.index, *last)),
            tr!(
                "entry {index} is of term {own_term} here, and of term {other_term} on the leader",
                index = ours.index,
                own_term = ours.term,
                other_term = theirs.term
            ),
        ),
        Fact::MatchAdvanced { follower, from, to } => detailed(
            tr!("{leader} learns that {follower} has its log up to entry {index}", leader = node, index = to),
            format!("match_index {from} → {to}"),
        ),
        Fact::NextIndexBacked { follower, from, to, conflict_term: None } => {
            plain(tr!("{node} goes back from {from} to {to} to find where the log of {follower} matches"))
        }
        Fact::NextIndexBacked { follower, from, to, conflict_term: Some(term) } => plain(tr!(
            "{node} goes back from {from} to {to} to find where the log of {follower} matches, skipping what \
             {follower} has of term {term}"
        )),
        Fact::Committed { from, to, holders, needed } => detailed(
            tr!("{node} commits {entries}", entries = entries(from.next(), *to)),
            tr!("it counts the copies of {servers}, and needs {needed}", servers = names(holders)),
        ),
        Fact::OldTermNotCounted { entry, current_term } => detailed(
            tr!(
                "{node} does not commit {entry} yet, although it counts enough copies",
                entry = log_end(*entry)
            ),
            tr!("its own term is {current_term}"),
        ),
        Fact::CommitLearnt { to, leader_commit, verified, .. } => detailed(
            tr!("{node} learns that its log is committed up to entry {to}"),
            tr!(
                "the leader's commit index is {leader_commit}, and its message covers the log up to {verified}"
            ),
        ),
        Fact::SnapshotSent { follower, next_index, last_included } => detailed(
            tr!("{node} sends its snapshot to {follower}"),
            tr!(
                "the follower needs entry {next_index}, but the snapshot has replaced all entries up to {index}",
                index = last_included.index
            ),
        ),
        Fact::SnapshotPartReceived { last_included, received } => plain(trn!(
            "{node} has the first byte of the snapshot up to {index}, and waits for the rest",
            "{node} has the first {received} bytes of the snapshot up to {index}, and waits for the rest",
            *received,
            index = last_included.index
        )),
        Fact::SnapshotInstalled { last_included, kept } => plain(trn!(
            "{node} takes the leader's snapshot up to {entry} as its state, and keeps 1 entry after it",
            "{node} takes the leader's snapshot up to {entry} as its state, and keeps {kept} entries after it",
            *kept,
            entry = log_end(*last_included)
        )),
        Fact::SnapshotIgnored { last_included, commit_index } => detailed(
            tr!("{node} ignores a snapshot up to {index}", index = last_included.index),
            tr!("it has committed {commit_index} already"),
        ),
        Fact::Compacted { last_included } => {
            plain(tr!("{node} replaces its log up to {index} by a snapshot", index = last_included.index))
        }
        Fact::ReadRefused { .. } => {
            detailed(tr!("{node} does not answer the read"), t!("it is not the leader"))
        }
        Fact::ReadGivenUp { .. } => detailed(
            tr!("{node} gives up a read"),
            t!("it asked the leader for an index to read at, and got none"),
        ),
        Fact::ReadWaitsForCommit { commit_index } => detailed(
            tr!("{node} lets a read wait"),
            tr!("it has committed nothing of its own term yet (its commit index is {commit_index})"),
        ),
        Fact::ReadIndexAsked { leader } => plain(tr!("{node} asks {leader} from which index it may read")),
        Fact::ReadWaitsForApply { read_index, last_applied } => detailed(
            tr!("{node} lets a read wait"),
            tr!("it must first apply entry {read_index}, and has applied {last_applied}"),
        ),
        Fact::ReadConfirmed { read_index, confirmed_by } => detailed(
            tr!("{node} answers a read from index {read_index}"),
            tr!("{servers} confirmed that it still leads", servers = names(confirmed_by)),
        ),
        Fact::ReadByLease { read_index, .. } => detailed(
            tr!("{node} answers a read at index {read_index} alone"),
            t!("by its own clock, its lease has not run out"),
        ),
        Fact::ConfigurationInUse { index, configuration } if configuration.is_joint() => detailed(
            tr!("{node} uses the joint configuration of entry {index}"),
            tr!(
                "Raft asks for a majority of {old_voters} and one of {voters}",
                old_voters = names(configuration.outgoing()),
                voters = names(configuration.voters())
            ),
        ),
        Fact::ConfigurationInUse { index, configuration } => plain(tr!(
            "{node} uses the configuration of entry {index}, in which {voters} may vote",
            voters = names(configuration.voters())
        )),
        Fact::CaughtUp { servers, up_to } => detailed(
            tr!("{node} lets {servers} vote from now on", servers = names(servers)),
            tr!("they have caught up, to entry {up_to}"),
        ),
        Fact::AdmittedAnew { index, .. } => plain(tr!(
            "{node} lost its disk, but may vote again: it was added again by entry {index} or earlier"
        )),
        Fact::ChangeRefused { refusal } => {
            detailed(tr!("{node} does not change the cluster"), refusal::of_change(*refusal))
        }
        Fact::Halted => detailed(tr!("{node} stops"), t!("a write to its disk failed")),
        Fact::TransferStarted { to } => plain(tr!("{node} begins to hand leadership to {to}")),
        Fact::TimeoutNowSent { to } => {
            plain(tr!("{node} tells {to}, which has its whole log, to start an election at once"))
        }
        Fact::TransferAborted { to, why } => {
            detailed(tr!("{node} does not hand leadership over to {to}"), refusal::of_transfer(*why))
        }
    }
}

fn pre_vote_tally(votes: u32, needed: u32) -> String {
    tr!("{votes} would vote for it, and it needs {needed}")
}

fn vote_tally(votes: u32, needed: u32) -> String {
    trn!("it has 1 vote, and needs {needed}", "it has {votes} votes, and needs {needed}", votes)
}

/// Says why a server has changed its role, as a clause.
fn reason(why: &RoleReason) -> String {
    match why {
        RoleReason::ElectionTimeout => tr!("its election timer ran out"),
        RoleReason::PreVoteWon { votes, needed } => pre_vote_tally(*votes, *needed),
        RoleReason::ElectionWon { votes, needed } => vote_tally(*votes, *needed),
        RoleReason::HigherTerm { from, term, handed_to: None } => {
            tr!("{from} is in term {term}, which is higher")
        }
        RoleReason::HigherTerm { term, handed_to: Some(heir), .. } => {
            tr!("it told {heir} to take over, and that began term {term}")
        }
        RoleReason::LeaderDiscovered { leader } => tr!("{leader} leads this term"),
        // Old recordings do not say who is missing.
        RoleReason::QuorumLost { heard, needed, missing, .. } if missing.as_slice().is_empty() => {
            tr!("it has recently heard from only {heard} of the voters, and needs {needed}")
        }
        RoleReason::QuorumLost { heard, needed, missing, .. } => tr!(
            "it has recently heard from only {heard} of {voters} voters, and needs {needed}",
            voters = *heard as usize + missing.as_slice().len()
        ),
        RoleReason::Removed { index } => {
            tr!("the configuration of entry {index} is committed without it")
        }
        RoleReason::WriteFailed => tr!("a write to its disk failed"),
        RoleReason::TimeoutNow { leader } => tr!("{leader} is handing leadership over to it"),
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
            "node-1 moves to term 7 and keeps its role: node-3 is in term 7, which is higher."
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
            "node-1 commits entry 14: it counts the copies of node-1, node-2 and node-4, and needs 3."
        );
    }
}
