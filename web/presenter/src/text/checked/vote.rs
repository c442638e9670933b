//! The lines of a RequestVote and of its reply.

use mini_raft_core::raft::{EntryId, RoleName, VoteRefusal};

use super::{Ends, Words, relation};
use crate::analysis::checked::{Ballot, Sign, VoteCheck};
use crate::analysis::tally::total;
use crate::text::labels::full_stop;
use crate::text::{self, tally, vote};
use crate::{t, tr};

/// Returns the question of a check, the values that the receiver has compared, and the outcome if this check decides.
pub(super) fn words(check: &VoteCheck, sign: Sign, (sender, receiver): Ends) -> Words {
    // A request goes from the candidate to the voter, and its reply goes back. The two checks of a request that are
    // not listed here do not use these names.
    let is_request = matches!(check, VoteCheck::MayVote { .. } | VoteCheck::UpToDate { .. });
    let (candidate, voter) = if is_request { (sender, receiver) } else { (receiver, sender) };
    match *check {
        VoteCheck::KeepsLease => (
            t!("Has the lease run out?"),
            tr!("a leader may still rely on it"),
            tr!("{receiver} ignores {sender}: while a lease may last, it votes for nobody."),
        ),
        VoteCheck::LeaderIsSilent { voter, leader } => {
            let values = match leader {
                Some(leader) if leader == voter => tr!("it is the leader itself"),
                Some(leader) => tr!("it has just heard from {leader}"),
                None => tr!("it knows of no active leader"),
            };
            let outcome =
                tr!("{receiver} refuses {sender} and keeps its term: it sees no need for a new leader.");
            (t!("Is the leader gone?"), values, outcome)
        }
        VoteCheck::MayVote { voter, term, vote, refusal } => {
            let values = if refusal == Some(VoteRefusal::LostDisk) {
                tr!("it lost its disk, and cannot know")
            } else {
                match vote {
                    Some(vote) if vote == voter => tr!("it voted for itself"),
                    Some(vote) => tr!("it voted for {vote}"),
                    None => tr!("no vote in term {term} yet"),
                }
            };
            let outcome = refusal.map(|why| match why {
                VoteRefusal::AlreadyVoted { voted_for } if voted_for == voter => {
                    tr!("{voter} refuses {candidate}: it has already voted for itself in term {term}.")
                }
                VoteRefusal::AlreadyVoted { voted_for } => {
                    tr!("{voter} refuses {candidate}: it has already voted for {voted_for} in term {term}.")
                }
                _ => vote::refused(voter, &why),
            });
            (t!("May it still give its vote?"), values, outcome.unwrap_or_default())
        }
        VoteCheck::UpToDate { terms, theirs, ours } => {
            let term = terms.theirs;
            let outcome = match (sign, terms.lost_role) {
                (Sign::Fails, Some(RoleName::Leader)) => tr!(
                    "{voter} steps down for term {term}, but refuses {candidate}: its own log is more up-to-date."
                ),
                (Sign::Fails, _) => tr!("{voter} refuses {candidate}: its own log is more up-to-date."),
                _ => full_stop(&vote::answer(voter, candidate, term, vote::Answer::YES)),
            };
            (t!("Is the log up-to-date enough?"), compared_logs(theirs, ours), outcome)
        }
        VoteCheck::IsCandidate(role) => (
            t!("Is it still a candidate?"),
            tr!("it is {role}", role = text::role(role)),
            tr!("{candidate} is no longer a candidate, so the answer of {voter} changes nothing."),
        ),
        VoteCheck::IsNew(ballot) => {
            let outcome = match ballot {
                Ballot::Counted => String::new(),
                Ballot::Refused => full_stop(&vote::received(candidate, voter, vote::Answer::NO)),
                Ballot::Repeated => tr!("{candidate} counts the vote of {voter} only once."),
                Ballot::Outdated(asked_in) => {
                    tr!("{candidate} ignores {voter}: this answers its earlier request, of term {asked_in}.")
                }
            };
            (t!("Is it a new vote?"), ballot_values(ballot, voter), outcome)
        }
        VoteCheck::Majority { term, ref counts } => {
            let outcome = match sign {
                Sign::Fails => text::sentences([
                    full_stop(&vote::received(candidate, voter, vote::Answer::YES)),
                    tally::lack(counts),
                ]),
                _ => tally::won(candidate, term, total(counts)),
            };
            (t!("Is that a majority?"), tally::share(counts), outcome)
        }
    }
}

pub(super) fn compared_logs(theirs: EntryId, ours: EntryId) -> String {
    let sign = relation(theirs, ours);
    if theirs.term == ours.term {
        tr!("same last term, length {theirs} {sign} {ours}", theirs = theirs.index, ours = ours.index)
    } else {
        tr!("last term {theirs} {sign} {ours}", theirs = theirs.term, ours = ours.term)
    }
}

pub(super) fn ballot_values(ballot: Ballot, voter: &str) -> String {
    match ballot {
        Ballot::Counted => tr!("{voter} says yes"),
        Ballot::Refused => tr!("{voter} says no"),
        Ballot::Repeated => tr!("{voter} is counted already"),
        Ballot::Outdated(asked_in) => tr!("{voter} answers its request of term {asked_in}"),
    }
}
