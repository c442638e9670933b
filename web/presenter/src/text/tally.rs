//! What a candidate or a leader has counted, and how many it needs: as tags, and as sentences.

use mini_raft_course::what_if::ballot::Ballot;

use super::{TWO_MAJORITIES, clauses, names, sentences, vote};
use crate::account::sides::Power;
use crate::account::tally::{Answer, Count, Quorum, Voters};
use crate::account::votes::{Elected, Vote, Votes, would_miss};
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
    let (yes, all, needed) = (count.those(Answer::Yes).len(), count.answers.len(), count.needed);
    let share = match count.of {
        // Translators: A screen reader says this of a count of votes or copies. {needed} of them are enough.
        Voters::All => tr!("{yes} of {all}, where {needed} would do"),
        Voters::Old => tr!("old {yes} of {all}, where {needed} would do"),
        Voters::New => tr!("new {yes} of {all}, where {needed} would do"),
    };
    let named =
        |answer| Some(count.those(answer)).filter(|those| !those.is_empty()).map(|those| names(&those));
    let refused = named(Answer::No).map(|voters| tr!("refused by {voters}"));
    let uncounted = named(Answer::Uncounted).map(|voters| tr!("not counting {voters}"));
    clauses([Some(share), refused, uncounted].into_iter().flatten())
}

/// Says how many of the voters are counted.
pub fn share(counts: &[Count]) -> String {
    let share = |count: &Count| match (count.of, count.yes(), count.answers.len()) {
        (Voters::All, yes, all) => trn!("{yes} of 1 voter", "{yes} of {all} voters", all),
        (Voters::Old, yes, all) => trn!("{yes} of 1 old voter", "{yes} of {all} old voters", all),
        (Voters::New, yes, all) => trn!("{yes} of 1 new voter", "{yes} of {all} new voters", all),
    };
    super::listed(counts.iter().map(share).collect())
}

/// Says why a count is not enough yet.
pub fn lack(counts: &[Count]) -> String {
    match counts {
        [count] => tr!("It has {yes}, and needs {needed}.", yes = count.yes(), needed = count.needed),
        _ => TWO_MAJORITIES.to_string(),
    }
}

/// Says how many are enough.
pub fn enough(Quorum { needed, voters }: Quorum) -> String {
    match needed > voters / 2 {
        true => tr!("A majority is {needed}."),
        false => tr!("This run needs only {needed}."),
    }
}

/// Says which votes a candidate has, and why it lacks the others.
pub fn votes(votes: &Votes) -> String {
    let (count, voters) = (votes.counted().len(), names(&votes.counted()));
    let has = match votes.pre_vote {
        false => trn!("It has 1 vote ({voters}).", "It has {count} votes ({voters}).", count),
        true => trn!("It has 1 pre-vote ({voters}).", "It has {count} pre-votes ({voters}).", count),
    };
    let mut all = vec![has, enough(votes.quorum)];
    all.extend(votes.is_joint.then(|| TWO_MAJORITIES.to_string()));
    if votes.votes.contains(&(votes.node, Vote::NotOnDisk)) {
        all.push(tr!("Its own vote is not on its disk yet."));
    }
    sentences(all.into_iter().chain(vote::missing(&votes.missing())))
}

/// Says with which votes a leader has won.
pub fn elected(Elected { voters, needed, is_majority }: &Elected) -> String {
    let (count, voters) = (voters.len(), names(voters));
    match is_majority {
        true => trn!(
            "It won with 1 vote ({voters}), and a majority is {needed}.",
            "It won with {count} votes ({voters}), and a majority is {needed}.",
            count
        ),
        false => trn!(
            "It won with 1 vote ({voters}). This run needs only {needed}.",
            "It won with {count} votes ({voters}). This run needs only {needed}.",
            count
        ),
    }
}

/// Says how many votes a server would get if it asked now, and why it would lack the others.
pub fn ballot(ballot: &Ballot) -> String {
    let (node, count, needed) = (ballot.node, ballot.granted().len(), ballot.needed);
    let gets = match count > needed {
        true => trn!(
            "{node} would get 1 vote, more than the {needed} that it needs.",
            "{node} would get {count} votes, more than the {needed} that it needs.",
            count
        ),
        false => trn!(
            "{node} would get {count} of the 1 vote that it needs.",
            "{node} would get {count} of the {needed} votes that it needs.",
            needed
        ),
    };
    sentences([gets].into_iter().chain(vote::missing(&would_miss(ballot))))
}
