//! Descriptions of facts: the Raft rule that a node applied, and the values that the rule depended on.
//!
//! A fact does not tell which rules its run leaves out. So a sentence says what the node needs, not what a majority is.

use mini_raft_protocol::{
    Configuration, Fact, Index, NodeId, Refusal, RoleName, RoleReason, Term, VoteRefusal,
};

use super::message::asks_for_read_index;
use super::sentence::{Sentence, because, detailed, plain};
use super::{entries, names, refusal, sentences, tally, vote};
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
        Fact::RoleChanged { from, to, term, why } => role_change(node, *from, *to, *term, why),
        Fact::ElectionNotStarted { lost_disk } => because(
            tr!("{node} starts no election"),
            if *lost_disk { t!("it lost its disk") } else { t!("it has no vote") },
        ),
        Fact::VoteGranted { candidate, campaign_term, pre_vote, ours, theirs } => {
            let answer = vote::Answer { is_granted: true, pre_vote: *pre_vote };
            detailed(
                vote::answer(node, candidate, *campaign_term, answer),
                vote::both_logs(node, *candidate, *ours, *theirs),
            )
        }
        Fact::VoteRefused { candidate, campaign_term, pre_vote, why } => {
            let answer = vote::Answer { is_granted: false, pre_vote: *pre_vote };
            let refusal =
                because(vote::answer(node, candidate, *campaign_term, answer), &vote::reason(node, why));
            match why {
                VoteRefusal::LogNotUpToDate { ours, theirs } => {
                    detailed(refusal.brief, vote::both_logs(node, *candidate, *ours, *theirs))
                }
                _ => refusal,
            }
        }
        Fact::VoteCounted { voter, pre_vote, votes, needed } => {
            let brief = match (*voter == node, pre_vote) {
                (true, false) => tr!("{node} counts its own vote"),
                (true, true) => tr!("{node} counts its own pre-vote"),
                (false, _) => {
                    vote::received(node, voter, vote::Answer { is_granted: true, pre_vote: *pre_vote })
                }
            };
            detailed(brief, tally::counted(*votes, *needed, *pre_vote))
        }
        Fact::VoteDenied { voter, pre_vote } => {
            plain(vote::received(node, voter, vote::Answer { is_granted: false, pre_vote: *pre_vote }))
        }
        Fact::StaleTermIgnored { from, message_term, current_term } => detailed(
            tr!("{node} finds that a message from {from} has the old term {message_term}"),
            tr!("{node} is already in term {current_term}."),
        ),
        Fact::OldAnswerIgnored { from } => detailed(
            tr!("{node} ignores an answer from {from}"),
            tr!("The answer may be from before {from} left, joined, lost its disk or regained its vote."),
        ),
        Fact::DiskLossNoticed { follower, .. } => detailed(
            tr!("{node} hears that {follower} has lost its disk"),
            tr!("So it no longer relies on what {follower} has confirmed."),
        ),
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
            because(tr!("{node} refuses a write"), why)
        }
        Fact::WindowFull { follower, messages, .. } => detailed(
            tr!("{node} sends {follower} no more entries for now"),
            trn!(
                "It still waits for the answer to 1 message.",
                "It still waits for the answers to {messages} messages.",
                *messages
            ),
        ),
        Fact::AppendAccepted { leader, new_entries, verified, .. } => {
            let brief = match new_entries {
                0 => tr!("{node} accepts a message from {leader}"),
                _ => trn!(
                    "{node} accepts 1 new entry from {leader}",
                    "{node} accepts {new_entries} new entries from {leader}",
                    *new_entries
                ),
            };
            if *verified == Index::ZERO {
                return plain(brief);
            }
            detailed(brief, tr!("It confirms the leader’s log up to entry {verified}."))
        }
        Fact::AppendRefused { leader, prev_log, our_term, conflict_index } => {
            let index = prev_log.index;
            let why = match our_term {
                Some(term) => conflict(index, *term, prev_log.term),
                None => tr!("Its log is too short, and has no entry {index}."),
            };
            detailed(
                tr!("{node} refuses a message from {leader}"),
                sentences([why, tr!("It suggests trying again from entry {conflict_index}.")]),
            )
        }
        Fact::ConflictRemoved { ours, theirs, last } => detailed(
            tr!("{node} removes {entries}", entries = entries(ours.index, *last)),
            conflict(ours.index, ours.term, theirs.term),
        ),
        Fact::MatchAdvanced { follower, from, to } => detailed(
            tr!("{node} learns that the log of {follower} matches its own up to entry {to}"),
            tr!("It raises match_index from {from} to {to}."),
        ),
        Fact::NextIndexBacked { follower, from, to, conflict_term } => detailed(
            if to < from {
                tr!("{node} lowers next_index for {follower} from {from} to {to}")
            } else {
                tr!("{node} will send {follower} its log from entry {to} on again")
            },
            match conflict_term {
                Some(term) => {
                    tr!("{follower} has refused, because it has a conflicting entry from term {term}.")
                }
                None => tr!("{follower} has refused, because it lacks the previous entry."),
            },
        ),
        Fact::Committed { from, to, holders, needed } => {
            let brief = tr!("{node} commits {entries}", entries = entries(from.next(), *to));
            if holders.is_empty() {
                return plain(brief);
            }
            let count = holders.len();
            let copies = trn!(
                "It counts 1 copy of entry {to} (on {servers}), and needs at least {needed}.",
                "It counts {count} copies of entry {to} (on {servers}), and needs at least {needed}.",
                count,
                servers = names(holders)
            );
            detailed(brief, copies)
        }
        Fact::OldTermNotCounted { entry, current_term } => detailed(
            tr!(
                "{node} counts enough copies of entry {index}, but does not commit it yet",
                index = entry.index
            ),
            tr!("The entry is from term {term}, and {node} leads term {current_term}.", term = entry.term),
        ),
        Fact::CommitLearnt { to, leader_commit, verified, .. } => {
            commit_learnt(node, *to, *leader_commit, *verified)
        }
        Fact::SnapshotSent { follower, next_index, last_included } => detailed(
            tr!("{node} sends its snapshot to {follower}"),
            tr!(
                "{follower} needs entry {next_index}, but the snapshot has replaced the log up to entry {index}.",
                index = last_included.index
            ),
        ),
        Fact::SnapshotPartReceived { last_included, received } => {
            let brief = tr!(
                "{node} waits for the rest of the snapshot up to entry {index}",
                index = last_included.index
            );
            if *received == 0 {
                return plain(brief);
            }
            detailed(brief, trn!("It has the first byte.", "It has the first {received} bytes.", *received))
        }
        Fact::SnapshotInstalled { last_included, kept } => {
            let brief = tr!(
                "{node} replaces its data with the leader's snapshot, which covers the log up to entry {index}",
                index = last_included.index
            );
            if *kept == 0 {
                return plain(brief);
            }
            detailed(brief, trn!("It keeps 1 later entry.", "It keeps {kept} later entries.", *kept))
        }
        Fact::SnapshotIgnored { last_included, commit_index } => detailed(
            tr!("{node} ignores a snapshot up to entry {index}", index = last_included.index),
            tr!("Its own log is already committed up to entry {commit_index}."),
        ),
        Fact::Compacted { last_included } => plain(tr!(
            "{node} replaces its log up to entry {index} with a snapshot",
            index = last_included.index
        )),
        Fact::ReadRefused { .. } => because(tr!("{node} refuses a read"), t!("it is not the leader")),
        Fact::ReadGivenUp { .. } => {
            because(tr!("{node} gives up a read"), t!("it has not heard enough from a leader"))
        }
        Fact::ReadWaitsForCommit { .. } => {
            plain(tr!("{node} lets a read wait until it has committed an entry of its own term"))
        }
        Fact::ReadIndexAsked { leader } => plain(asks_for_read_index(node, leader)),
        Fact::ReadWaitsForApply { read_index, .. } => {
            plain(tr!("{node} lets a read wait until it has applied entry {read_index}"))
        }
        Fact::ReadConfirmed { confirmed_by, .. } if confirmed_by.is_empty() => {
            plain(tr!("{node} answers a read without waiting for another server"))
        }
        Fact::ReadConfirmed { confirmed_by, .. } => detailed(
            tr!("{node} answers a read"),
            tr!("{servers} confirmed that {node} still leads.", servers = names(confirmed_by)),
        ),
        Fact::ReadByLease { .. } => detailed(
            tr!("{node} answers a read without asking another server"),
            tr!("By its own clock, its lease has not run out."),
        ),
        Fact::ConfigurationInUse { index, configuration } => {
            configuration_in_use(node, *index, configuration)
        }
        Fact::CaughtUp { servers, up_to } => plain(trn!(
            "{servers} has caught up to entry {up_to}, so {node} makes it a voter",
            "{servers} have caught up to entry {up_to}, so {node} makes them voters",
            servers.len(),
            servers = names(servers)
        )),
        Fact::AdmittedAnew { index, .. } => detailed(
            tr!("{node} lost its disk, but counts as a member again"),
            tr!("Entry {index} or an earlier one has added it to the cluster again."),
        ),
        Fact::ChangeRefused { refusal } => {
            because(tr!("{node} does not change the cluster"), &refusal::of_change(*refusal))
        }
        Fact::Halted => because(tr!("{node} stops"), t!("a write to its disk failed")),
        Fact::TransferStarted { to } => plain(tr!("{node} begins to hand leadership to {to}")),
        Fact::TimeoutNowSent { to } => detailed(
            tr!("{node} tells {to} to start an election at once"),
            tr!("{to} has all entries of {node}."),
        ),
        Fact::TransferAborted { to, why } => {
            because(tr!("{node} does not hand leadership over to {to}"), &refusal::of_transfer(*why))
        }
    }
}

fn role_change(node: NodeId, from: RoleName, to: RoleName, term: Term, why: &RoleReason) -> Sentence {
    let reason = match *why {
        RoleReason::ElectionWon { votes, .. } => {
            return plain(trn!(
                "{node} becomes the leader of term {term} with 1 vote",
                "{node} becomes the leader of term {term} with {votes} votes",
                votes
            ));
        }
        RoleReason::HigherTerm { from: sender, handed_to: None, .. } if from == to => {
            return plain(tr!("{node} hears of term {term} from {sender}, and moves to that term"));
        }
        RoleReason::HigherTerm { from: sender, handed_to: None, .. } => {
            return plain(tr!("{node} hears of term {term} from {sender}, and becomes a follower"));
        }
        RoleReason::ElectionTimeout if from == to => {
            return plain(tr!("{node} has not won in time, so it starts a new election in term {term}"));
        }
        // The number of voters heard would mislead: it includes some that have fallen silent since.
        RoleReason::QuorumLost { .. } => {
            let reason = tr!("It no longer hears from enough servers that can vote.");
            return detailed(tr!("{node} steps down in term {term}"), reason);
        }
        RoleReason::ElectionTimeout => tr!("Its election timer has run out."),
        RoleReason::PreVoteWon { votes, .. } => {
            trn!("It has 1 pre-vote, which is enough.", "It has {votes} pre-votes, which is enough.", votes)
        }
        RoleReason::HigherTerm { handed_to: Some(heir), .. } => {
            tr!("It told {heir} to take over, and that began term {term}.")
        }
        RoleReason::LeaderDiscovered { leader } => {
            tr!("It has heard from {leader}, the leader of that term.")
        }
        RoleReason::Removed { index } => {
            tr!("Entry {index} removes it from the voters, and is now committed.")
        }
        RoleReason::WriteFailed => tr!("A write to its disk has failed."),
        RoleReason::TimeoutNow { leader } => tr!("{leader} has told it to take over."),
    };
    let change = match to {
        _ if from == to => tr!("{node} moves to term {term}"),
        RoleName::Follower => tr!("{node} becomes a follower in term {term}"),
        RoleName::PreCandidate => tr!("{node} becomes a pre-candidate in term {term}"),
        RoleName::Candidate => tr!("{node} becomes a candidate in term {term}"),
        RoleName::Leader => tr!("{node} becomes the leader of term {term}"),
    };
    detailed(change, reason)
}

/// Says how a follower's entry differs from the leader's.
fn conflict(index: Index, own_term: Term, other_term: Term) -> String {
    tr!("Its entry {index} is from term {own_term}, but the leader's is from term {other_term}.")
}

fn commit_learnt(node: NodeId, to: Index, leader_commit: Index, verified: Index) -> Sentence {
    // Only a run without the rule commits further than the logs are known to match.
    if to > verified {
        return detailed(
            tr!("{node} marks its entries up to {to} as committed"),
            tr!("But it has not checked that they are the same as the leader's."),
        );
    }
    let brief = tr!("{node} learns that its log is committed up to entry {to}");
    if leader_commit <= verified {
        return plain(brief);
    }
    let limit = tr!(
        "The leader has committed up to entry {leader_commit}, but this message shows a match only up to entry \
         {verified}."
    );
    detailed(brief, limit)
}

fn configuration_in_use(node: NodeId, index: Index, configuration: &Configuration) -> Sentence {
    let brief = if index == Index::ZERO {
        tr!("{node} uses the list of members with which it began")
    } else {
        tr!("{node} uses the list of members as of entry {index}")
    };
    let count = configuration.voters().len();
    if count == 0 {
        return plain(brief);
    }
    let voters = names(configuration.voters());
    let details = if configuration.is_joint() {
        tr!(
            "Raft now asks for two majorities, one of the old voters ({old_voters}) and one of the new voters \
             ({voters}).",
            old_voters = names(configuration.outgoing())
        )
    } else {
        trn!("The only voter is {voters}.", "The voters are {voters}.", count)
    };
    detailed(brief, details)
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::EntryId;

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
            "node-2 does not vote for node-4 in term 6, because its own log is more up-to-date. The log of node-2 \
             ends with entry 17 of term 5, and the log of node-4 with entry 19 of term 4."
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
            "node-1 hears of term 7 from node-3, and moves to that term."
        );
        assert_eq!(
            higher(RoleName::Leader, RoleName::Follower),
            "node-1 hears of term 7 from node-3, and becomes a follower."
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
            "node-1 commits entry 14. It counts 3 copies of entry 14 (on node-1, node-2 and node-4), and needs at least 3."
        );
    }
}
