//! The lines of a RequestVote and of its reply.

use mini_raft_core::raft::{RoleName, VoteRefusal};

use super::{Ends, Words, relation};
use crate::analysis::checked::{Ballot, Sign, VoteCheck};
use crate::analysis::tally::total;
use crate::text::labels::full_stop;
use crate::text::{self, tally, vote};
use crate::{t, tr};

/// Returns the question of a check, the values that the receiver has compared, and the outcome if this check decides.
pub(super) fn words(check: &VoteCheck, sign: Sign, (sender, receiver): Ends) -> Words {
    let is_request = matches!(check, VoteCheck::MayVote { .. } | VoteCheck::UpToDate { .. });
    let (candidate, voter) = if is_request { (sender, receiver) } else { (receiver, sender) };
    match *check {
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
            let sign = relation(theirs, ours);
            let values = if theirs.term == ours.term {
                tr!("same last term, length {theirs} {sign} {ours}", theirs = theirs.index, ours = ours.index)
            } else {
                tr!("last term {theirs} {sign} {ours}", theirs = theirs.term, ours = ours.term)
            };
            (t!("Is the log up-to-date enough?"), values, outcome)
        }
        VoteCheck::IsCandidate(role) => (
            t!("Is it still a candidate?"),
            tr!("it is {role}", role = text::role(role)),
            tr!("{candidate} is no longer a candidate, so the answer of {voter} changes nothing."),
        ),
        VoteCheck::IsNew(ballot) => {
            let (values, outcome) = match ballot {
                Ballot::Counted => (tr!("{voter} says yes"), String::new()),
                Ballot::Refused => {
                    (tr!("{voter} says no"), full_stop(&vote::received(candidate, voter, vote::Answer::NO)))
                }
                Ballot::Repeated => (
                    tr!("{voter} is counted already"),
                    tr!("{candidate} counts the vote of {voter} only once."),
                ),
                Ballot::Outdated(asked_in) => (
                    tr!("{voter} answers its request of term {asked_in}"),
                    tr!("{candidate} ignores {voter}: this answers its earlier request, of term {asked_in}."),
                ),
            };
            (t!("Is it a new vote?"), values, outcome)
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
