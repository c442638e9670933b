//! What a candidate or a leader has counted, and how many it needs: as tags, and as sentences.

use std::fmt::Display;

use mini_raft_course::what_if::ballot::Ballot;
use mini_raft_protocol::Term;

use super::{TWO_MAJORITIES, clauses, names, sentences, vote};
use crate::analysis::sides::Power;
use crate::analysis::tally::{Answer, Count, Quorum, Voters, majority_of};
use crate::analysis::votes::{Elected, NoVote, Vote, Votes, would_miss};
use crate::{t, tr, trn};

/// Returns the tag that tells the two counts of a change of members apart.
pub fn voters(of: Voters) -> &'static str {
    match of {
        Voters::All => "",
        Voters::Old => t!("voters" => "old"),
        Voters::New => t!("voters" => "new"),
    }
}

/// Returns the tag of a side of a partition.
pub fn power(power: Power) -> &'static str {
    match power {
        // Translators: These three are tags on a side of a split network. They have little room.
        Power::CanDecide => t!("can decide"),
        Power::NoCommitYet => t!("no commit yet"),
        Power::CannotDecide => t!("cannot decide"),
    }
}

/// Reads out the row of marks that shows a count.
pub fn spoken(count: &Count) -> String {
    // Translators: A screen reader says this after a count such as "2 of 5 voters".
    let needed = tr!("{needed} needed", needed = count.needed);
    let mut all = vec![share_of(count), needed];
    let late = count.voters_with(Answer::Late);
    if !late.is_empty() {
        all.push(tr!("later also {voters}", voters = names(&late)));
    }
    let refused = count.voters_with(Answer::No);
    if !refused.is_empty() {
        all.push(tr!("refused by {voters}", voters = names(&refused)));
    }
    let uncounted = count.voters_with(Answer::Uncounted);
    if !uncounted.is_empty() {
        all.push(tr!("not counting {voters}", voters = names(&uncounted)));
    }
    clauses(all)
}

/// Says how many of the voters are counted.
pub fn share(counts: &[Count]) -> String {
    super::listed(counts.iter().map(share_of).collect())
}

fn share_of(count: &Count) -> String {
    let yes = count.yes();
    let all = count.answers.len();
    match count.of {
        Voters::All => trn!("{yes} of 1 voter", "{yes} of {all} voters", all),
        Voters::Old => trn!("{yes} of 1 old voter", "{yes} of {all} old voters", all),
        Voters::New => trn!("{yes} of 1 new voter", "{yes} of {all} new voters", all),
    }
}

/// Says why a count is not enough yet.
pub fn lack(counts: &[Count]) -> String {
    match counts {
        [count] => {
            tr!("It has {yes} of the {needed} that it needs.", yes = count.yes(), needed = count.needed)
        }
        _ => TWO_MAJORITIES.to_string(),
    }
}

/// Says how many are enough.
pub fn enough(Quorum { needed, voters }: Quorum) -> String {
    needs(needed, needed >= majority_of(voters))
}

fn needs(needed: usize, is_majority: bool) -> String {
    if is_majority { tr!("A majority is {needed}.") } else { tr!("This run needs only {needed}.") }
}

/// Says how many votes a candidate has, and how many it needs.
pub fn so_far(candidate: impl Display, count: usize, needed: usize) -> String {
    trn!(
        "{candidate} has 1 vote and needs {needed}.",
        "{candidate} has {count} votes and needs {needed}.",
        count
    )
}

/// Says how many votes or pre-votes a candidate has counted. While the members change, as many as `needed` may still be
/// too few, so it never says that they are enough.
pub(super) fn counted(votes: u32, needed: u32, pre_vote: bool) -> String {
    if pre_vote {
        trn!(
            "It now has 1 pre-vote, and needs at least {needed}.",
            "It now has {votes} pre-votes, and needs at least {needed}.",
            votes
        )
    } else {
        trn!(
            "It now has 1 vote, and needs at least {needed}.",
            "It now has {votes} votes, and needs at least {needed}.",
            votes
        )
    }
}

/// Says that a candidate wins with this many votes.
pub fn won(node: impl Display, term: Term, votes: usize) -> String {
    trn!(
        "{node} becomes the leader of term {term} with 1 vote.",
        "{node} becomes the leader of term {term} with {votes} votes.",
        votes
    )
}

/// Says which votes a candidate has, and why it lacks the others.
pub fn votes(votes: &Votes) -> String {
    let counted = votes.counted();
    let count = counted.len();
    let voters = names(&counted);
    let has = if count == 0 {
        tr!("No vote for it is counted yet.")
    } else if votes.pre_vote {
        trn!("It has 1 pre-vote ({voters}).", "It has {count} pre-votes ({voters}).", count)
    } else {
        trn!("It has 1 vote ({voters}).", "It has {count} votes ({voters}).", count)
    };
    let mut all = vec![has, enough(votes.quorum)];
    if votes.is_joint {
        all.push(TWO_MAJORITIES.to_string());
    }
    let mut missing = votes.missing();
    if votes.votes.contains(&(votes.node, Vote::NotOnDisk)) {
        // It asks the others only after that.
        missing.remove(&NoVote::Awaited);
        all.push(tr!("Its own vote is not on its disk yet."));
    }
    sentences(all.into_iter().chain(vote::missing(&missing)))
}

/// Says with which votes a leader has won.
pub fn elected(Elected { voters, spare, needed, is_majority }: &Elected) -> String {
    let count = voters.len();
    let voters = names(voters);
    let won = trn!("It won with 1 vote ({voters}).", "It won with {count} votes ({voters}).", count);
    let mut all = vec![won, needs(*needed, *is_majority)];
    if !spare.is_empty() {
        all.push(tr!("{servers} voted for it too.", servers = names(spare)));
    }
    sentences(all)
}

/// Says how many votes a server would get if it asked now, and why it would lack the others.
pub fn ballot(ballot: &Ballot) -> String {
    let Ballot { node, needed, .. } = *ballot;
    let count = ballot.granted().len();
    let gets = trn!(
        "{node} would get 1 vote and needs {needed}.",
        "{node} would get {count} votes and needs {needed}.",
        count
    );
    sentences([gets].into_iter().chain(vote::missing(&would_miss(ballot))))
}
