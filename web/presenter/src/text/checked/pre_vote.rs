//! The lines of a PreVote and of its reply.

use super::vote::{ballot_values, compared_logs};
use super::{Ends, Words, relation};
use crate::analysis::checked::{PreVoteCheck, Sign, Terms};
use crate::text::labels::full_stop;
use crate::text::vote::{self, Answer};
use crate::text::{self, tally};
use crate::{t, tr};

/// Returns the question of a check, the values that the receiver has compared, and the outcome if this check decides.
pub(super) fn words(check: &PreVoteCheck, sign: Sign, (sender, receiver): Ends) -> Words {
    let granted = Answer::to_pre_vote(true);
    let no_effect = || tr!("This answer brings {receiver} no closer to an election.");
    match *check {
        PreVoteCheck::LaterTerm { theirs, ours } => (
            t!("Is it about a later term?"),
            format!("{theirs} {} {ours}", relation(theirs, ours)),
            tr!("{receiver} would not vote for {sender}: it is in term {ours} already."),
        ),
        PreVoteCheck::LeaderIsDeposed(Terms { theirs, lost_role, .. }) => {
            let values = if lost_role.is_some() {
                tr!("{sender} is in term {theirs}, so {receiver} steps down")
            } else {
                tr!("{sender} is in term {theirs}, so {receiver} takes that term")
            };
            let outcome = full_stop(&values);
            (t!("Is the leader gone?"), values, outcome)
        }
        PreVoteCheck::UpToDate { term, theirs, ours } => (
            t!("Is the log up-to-date enough?"),
            compared_logs(theirs, ours),
            if sign == Sign::Fails {
                tr!("{receiver} would not vote for {sender}: its own log is more up-to-date.")
            } else {
                full_stop(&vote::answer(receiver, sender, term, granted))
            },
        ),
        PreVoteCheck::IsPreCandidate(role) => (
            t!("Is it still asking for pre-votes?"),
            tr!("it is {role}", role = text::role(role)),
            no_effect(),
        ),
        PreVoteCheck::IsNew(ballot) => {
            (t!("Is it a new pre-vote?"), ballot_values(ballot, sender), no_effect())
        }
        PreVoteCheck::Majority(ref counts) => {
            let outcome = if sign == Sign::Fails {
                let counted = vote::received(receiver, sender, granted);
                text::sentences([full_stop(&counted), tally::lack(counts)])
            } else {
                tr!("{receiver} could win, so it starts an election.")
            };
            (t!("Is that a majority?"), tally::share(counts), outcome)
        }
    }
}
