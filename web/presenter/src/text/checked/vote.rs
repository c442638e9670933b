//! The lines of a RequestVote and of its reply.

use mini_raft_protocol::{EntryId, Index, RoleName, VoteRefusal};

use super::{Ends, Words, present_role, share};
use crate::analysis::checked::{Ballot, Sign, VoteCheck};
use crate::analysis::tally::total;
use crate::text::labels::full_stop;
use crate::text::{self, tally, vote};
use crate::{t, tr, trn};

/// Returns the question of a check, its answer, and the outcome if this check decides.
pub(super) fn words(check: &VoteCheck, sign: Sign, ends @ (sender, receiver): Ends, servers: usize) -> Words {
    // A request goes from the candidate to the voter, and its reply goes back. The two checks of a request that are
    // not listed here do not use these names.
    let is_request = matches!(check, VoteCheck::MayVote { .. } | VoteCheck::UpToDate { .. });
    let (candidate, voter) = if is_request { (sender, receiver) } else { (receiver, sender) };
    match *check {
        VoteCheck::KeepsLease => (
            t!("Has the lease run out?"),
            tr!("A leader may still rely on it."),
            tr!("A leader’s lease may still last, so {receiver} ignores {sender}."),
        ),
        VoteCheck::LeaderIsSilent { voter, leader } => {
            let values = match leader {
                Some(leader) if leader == voter => tr!("It is the leader itself."),
                Some(leader) => tr!("It has just heard from {leader}."),
                None => tr!("It hears from none."),
            };
            let outcome =
                tr!("{receiver} sees no need for a new leader, so it refuses {sender} and keeps its term.");
            (t!("Is it without a leader?"), values, outcome)
        }
        VoteCheck::MayVote { voter, term, vote, refusal } => {
            let values = if refusal == Some(VoteRefusal::LostDisk) {
                tr!("It lost its disk, and may have voted.")
            } else {
                match vote {
                    Some(vote) if vote == voter => tr!("It has voted for itself in term {term}."),
                    Some(vote) if sign == Sign::Holds => {
                        tr!("It has voted for {vote}, and may say so again.")
                    }
                    Some(vote) => tr!("It has voted for {vote} in term {term}."),
                    None => tr!("It has not voted in term {term}."),
                }
            };
            let outcome = match refusal {
                Some(VoteRefusal::AlreadyVoted { voted_for }) if voted_for == voter => {
                    tr!("{voter} has already voted for itself in term {term}, so it refuses {candidate}.")
                }
                Some(VoteRefusal::AlreadyVoted { voted_for }) => {
                    tr!(
                        "{voter} has already voted for {voted_for} in term {term}, so it refuses {candidate}."
                    )
                }
                Some(VoteRefusal::LostDisk) => {
                    tr!("{voter} lost its disk and may have voted, so it refuses {candidate}.")
                }
                // Another line decides.
                _ => String::new(),
            };
            (t!("Is its vote free for this candidate?"), values, outcome)
        }
        VoteCheck::UpToDate { terms, theirs, ours } => {
            let term = terms.theirs;
            let outcome = match (sign, terms.lost_role) {
                (Sign::Fails, _) if theirs >= ours => refused_for_length(ends),
                (Sign::Fails, Some(RoleName::Leader)) => tr!(
                    "{voter} steps down for term {term}. It has a more up-to-date log, so it refuses {candidate}."
                ),
                (Sign::Fails, _) => tr!("{voter} has a more up-to-date log, so it refuses {candidate}."),
                (_, Some(RoleName::Leader)) => {
                    tr!("{voter} steps down for term {term}, and votes for {candidate}.")
                }
                _ => full_stop(&vote::answer(voter, candidate, term, vote::Answer::YES)),
            };
            (t!("Is the log up-to-date enough?"), compared_logs(theirs, ours, ends), outcome)
        }
        VoteCheck::IsCandidate(RoleName::Leader) => (
            t!("Is it still a candidate?"),
            tr!("It has won already."),
            tr!("{candidate} has won already, so the answer of {voter} changes nothing."),
        ),
        VoteCheck::IsCandidate(role) => (
            t!("Is it still a candidate?"),
            present_role(role, sign),
            tr!("{candidate} is no longer a candidate, so the answer of {voter} changes nothing."),
        ),
        VoteCheck::IsNew(ballot) => {
            let outcome = match ballot {
                Ballot::Counted => String::new(),
                Ballot::Refused => full_stop(&vote::received(candidate, voter, vote::Answer::NO)),
                Ballot::Repeated => tr!("{candidate} counts the vote of {voter} only once."),
                Ballot::ForAnotherLog => {
                    tr!("{voter} voted for another log, so {candidate} ignores the vote.")
                }
                Ballot::Outdated(asked_in) => {
                    tr!(
                        "{voter} answers an old request, for term {asked_in}, so {candidate} ignores the answer."
                    )
                }
            };
            (t!("Does this bring a new vote?"), ballot_values(ballot, voter), outcome)
        }
        VoteCheck::Majority { term, ref counts } => {
            let outcome = match sign {
                Sign::Fails => text::sentences([
                    full_stop(&vote::received(candidate, voter, vote::Answer::YES)),
                    tally::lack(counts),
                ]),
                _ => tally::won(candidate, term, total(counts)),
            };
            let values = tr!("It has the votes of {share}.", share = share(counts, servers));
            (t!("Does this complete a majority?"), values, outcome)
        }
    }
}

/// Explains the refusal of a log that is up-to-date enough.
pub(super) fn refused_for_length((candidate, voter): Ends) -> String {
    tr!("{voter} refuses {candidate}, because this run compares only the lengths of the logs.")
}

/// Compares the last entries of the candidate's log, `theirs`, and of the voter's.
pub(super) fn compared_logs(theirs: EntryId, ours: EntryId, (candidate, voter): Ends) -> String {
    let EntryId { index, term } = theirs;
    if theirs == ours && index == Index::ZERO {
        tr!("Both logs are empty.")
    } else if theirs == ours {
        tr!("Both logs end with entry {index} of term {term}.")
    } else if index == Index::ZERO {
        tr!("{one}’s log is empty, and {other}’s is not.", one = candidate, other = voter)
    } else if ours.index == Index::ZERO {
        tr!("{one}’s log is empty, and {other}’s is not.", one = voter, other = candidate)
    } else if term == ours.term {
        let length = index.0;
        trn!(
            "Both end in term {term}. {candidate} has 1 entry, {voter} has {own}.",
            "Both end in term {term}. {candidate} has {length} entries, {voter} has {own}.",
            length,
            own = ours.index
        )
    } else {
        tr!("{candidate}’s log ends in term {term}, {voter}’s in term {own_term}.", own_term = ours.term)
    }
}

pub(super) fn ballot_values(ballot: Ballot, voter: &str) -> String {
    match ballot {
        Ballot::Counted => tr!("{voter} says yes."),
        Ballot::Refused => tr!("{voter} says no."),
        Ballot::Repeated => tr!("{voter} is counted already."),
        Ballot::ForAnotherLog => tr!("{voter} voted for another log."),
        Ballot::Outdated(asked_in) => tr!("{voter} answers an old request, for term {asked_in}."),
    }
}
