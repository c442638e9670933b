//! The lines of a PreVote and of its reply.

use super::vote::{ballot_values, compared_logs, refused_for_length};
use super::{Ends, Words, present_role, share};
use crate::analysis::checked::{PreVoteCheck, Sign, Terms};
use crate::text::labels::full_stop;
use crate::text::vote::{self, Answer};
use crate::text::{self, tally};
use crate::{t, tr};

/// Returns the question of a check, its answer, and the outcome if this check decides.
pub(super) fn words(
    check: &PreVoteCheck,
    sign: Sign,
    ends @ (sender, receiver): Ends,
    servers: usize,
) -> Words {
    let granted = Answer::to_pre_vote(true);
    match *check {
        PreVoteCheck::LaterTerm { theirs, ours } => (
            t!("Is the proposed term new to it?"),
            tr!("{sender} proposes term {theirs}. {receiver} is in term {ours}."),
            tr!("{receiver} is in term {ours} already, so it would not vote for {sender}."),
        ),
        PreVoteCheck::LeaderIsDeposed(Terms { theirs, lost_role, .. }) => {
            let values = if lost_role.is_some() {
                tr!("{sender} is in term {theirs}, so {receiver} steps down.")
            } else {
                tr!("{sender} is in term {theirs}, so {receiver} moves to that term.")
            };
            (t!("Is it without a leader?"), values.clone(), values)
        }
        PreVoteCheck::UpToDate { term, theirs, ours } => (
            t!("Is the log up-to-date enough?"),
            compared_logs(theirs, ours, ends),
            if sign == Sign::Fails && theirs >= ours {
                refused_for_length(ends)
            } else if sign == Sign::Fails {
                tr!("{receiver} has a more up-to-date log, so it would not vote for {sender}.")
            } else {
                full_stop(&vote::answer(receiver, sender, term, granted))
            },
        ),
        PreVoteCheck::IsPreCandidate(role) => (
            t!("Is it still asking for pre-votes?"),
            present_role(role, sign),
            tr!("{receiver} no longer asks for pre-votes, so this answer changes nothing."),
        ),
        PreVoteCheck::IsNew(ballot) => {
            let outcome = tr!("This answer brings {receiver} no closer to an election.");
            (t!("Does this bring a new pre-vote?"), ballot_values(ballot, sender), outcome)
        }
        PreVoteCheck::Majority(ref counts) => {
            let outcome = if sign == Sign::Fails {
                let counted = vote::received(receiver, sender, granted);
                text::sentences([full_stop(&counted), tally::lack(counts)])
            } else {
                tr!("{receiver} could win, so it starts an election.")
            };
            let values = tr!("It has the pre-votes of {share}.", share = share(counts, servers));
            (t!("Does this complete a majority?"), values, outcome)
        }
    }
}
