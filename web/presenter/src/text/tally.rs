//! What a candidate or a leader has counted, and how many it needs: as tags, and as sentences.

use mini_raft_core::raft::NodeId;
use mini_raft_course::what_if::ballot::Ballot;

use super::{TWO_MAJORITIES, names, of_needed, plural, vote};
use crate::account::sides::Power;
use crate::account::tally::{Answer, Count, Quorum, Voters};
use crate::account::votes::{Elected, Vote, Votes, would_miss};

/// Returns the tag that tells the two counts of a change of members apart.
pub fn voters(of: Voters) -> &'static str {
    match of {
        Voters::All => "",
        Voters::Old => "old",
        Voters::New => "new",
    }
}

/// Returns the tag of a side of a partition.
pub fn power(power: Power) -> &'static str {
    match power {
        Power::CanDecide => "can decide",
        Power::NoCommitYet => "no commit yet",
        Power::CannotDecide => "cannot decide",
    }
}

/// Reads out the row of marks that shows a count.
pub fn spoken(count: &Count) -> String {
    let (yes, all) = (count.those(Answer::Yes).len(), count.answers.len());
    let mut words = format!("{} {yes} of {all}, where {} would do", voters(count.of), count.needed);
    for (answer, what) in [(Answer::No, "refused by"), (Answer::Uncounted, "not counting")] {
        if let voters @ [_, ..] = &count.those(answer)[..] {
            words += &format!(", {what} {}", names(voters));
        }
    }
    words.trim_start().to_owned()
}

/// Says how many are enough, as a clause.
pub fn enough(Quorum { needed, voters }: Quorum) -> String {
    match needed > voters / 2 {
        true => format!("a majority is {needed}"),
        false => format!("this run needs only {needed}"),
    }
}

/// Counts the votes or pre-votes of these voters, and names them: `2 votes (node-2 and node-3)`.
pub fn votes_of(granted: &[NodeId], pre_vote: bool) -> String {
    let (one, many) = if pre_vote { ("pre-vote", "pre-votes") } else { ("vote", "votes") };
    format!("{} ({})", plural(granted.len() as u64, one, many), names(granted))
}

/// Says which votes a candidate has, and why it lacks the others.
pub fn votes(votes: &Votes) -> String {
    let mut sentences =
        vec![format!("It has {}, and {}.", votes_of(&votes.counted(), votes.pre_vote), enough(votes.quorum))];
    sentences.extend(votes.is_joint.then(|| TWO_MAJORITIES.trim_start().to_owned()));
    if votes.votes.contains(&(votes.node, Vote::NotOnDisk)) {
        sentences.push("Its own vote is not on its disk yet.".to_owned());
    }
    [sentences, vote::missing(&votes.missing())].concat().join(" ")
}

/// Says with which votes a leader has won.
pub fn elected(Elected { voters, needed, is_majority }: &Elected) -> String {
    let votes = votes_of(voters, false);
    match is_majority {
        true => format!("It won with {votes}, and a majority is {needed}."),
        false => format!("It won with {votes}. This run needs only {needed}."),
    }
}

/// Says how many votes a server would get if it asked now, and why it would lack the others.
pub fn ballot(ballot: &Ballot) -> String {
    let votes = of_needed(ballot.granted().len(), ballot.needed, "votes");
    [vec![format!("{} would get {votes}.", ballot.node)], vote::missing(&would_miss(ballot))]
        .concat()
        .join(" ")
}
