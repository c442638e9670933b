//! Words the analysis of elections: the votes of a candidate, and why a node did not win.

use mini_raft_protocol::{Clause, NodeId, RoleReason, VoteRefusal};
use mini_raft_sim::cluster::DropReason;

use super::{Why, moment};
use crate::analysis::campaign::{Campaign, Reply, Round};
use crate::analysis::votes::Votes;
use crate::text::{self, drop_reason};

/// Explains why a candidate or a pre-candidate has not won yet, by the votes that it has.
pub(super) fn why_not_leader(votes: &Votes) -> Why {
    let Votes { node, pre_vote, .. } = *votes;
    let question = if pre_vote {
        format!("Why has {node} not started an election yet?")
    } else {
        format!("Why is {node} not the leader yet?")
    };
    Why::new(question, text::tally::votes(votes), winning_rule(pre_vote))
}

/// Explains why a campaign failed, by what became of its requests. Returns `None` if the campaign goes on and these are
/// forgotten, because [`why_not_leader`] still shows its votes.
pub(super) fn why_not_won(campaign: &Campaign) -> Option<Why> {
    let Campaign { node, pre_vote, term, began, ended, round } = campaign;
    let question = match (pre_vote, ended) {
        (false, Some(_)) => format!("Why did {node} not win the election of term {term}?"),
        (false, None) => "What became of its requests for votes?".to_owned(),
        (true, Some(_)) => format!("Why did {node} not start an election for term {term}?"),
        (true, None) => "What became of its requests for pre-votes?".to_owned(),
    };
    let answer = match round {
        Some(round) => replies(round, *pre_vote, ended.is_some()),
        None if ended.is_some() => "The page no longer remembers the answers.".to_owned(),
        None => return None,
    };
    let moments = ended.map(moment).into_iter().collect();
    let event = round.as_ref().map_or(began.seq, |round| round.began.seq);
    Some(Why { moments, event: Some(event), ..Why::new(question, answer, winning_rule(*pre_vote)) })
}

/// Says who voted in a round, who refused and why, and which messages did not arrive. While the campaign goes
/// on, [`why_not_leader`] gives the count.
fn replies(round: &Round, pre_vote: bool, is_over: bool) -> String {
    let at = text::moment(round.began.at);
    let counted = round.replies.iter().filter(|(_, reply)| *reply == Reply::Counted);
    let counted: Vec<NodeId> = counted.map(|(voter, _)| *voter).collect();
    let count = counted.len();
    let voters = text::names(&counted);
    let Some(needed) = round.needed else {
        return format!("It became a candidate at {at}. Its own vote does not count until it is on disk.");
    };
    let votes = if pre_vote { "pre-votes" } else { "votes" };
    let mut all = vec![format!("At {at} it asked for {votes}.")];
    if is_over {
        all.push(format!("It got {count} ({voters}), and needed at least {needed}."));
        if count >= needed {
            all.push(text::TWO_MAJORITIES.to_string());
        }
    }
    // Voters of which the same is said share a sentence.
    let mut groups: Vec<(String, Reply, Vec<NodeId>)> = Vec::new();
    for &(voter, reply) in &round.replies {
        let words = fate_of_requests(reply, voter, "", true);
        match groups.iter_mut().find(|(other, ..)| *other == words) {
            Some((.., voters)) => voters.push(voter),
            None => groups.push((words, reply, vec![voter])),
        }
    }
    for (_, reply, voters) in groups {
        all.push(fate_of_requests(reply, voters[0], &text::names(&voters), voters.len() == 1));
    }
    text::sentences(all)
}

/// Says why these servers brought no vote. `first` is one of them. Empty for votes that were counted.
fn fate_of_requests(reply: Reply, first: NodeId, servers: &str, is_one: bool) -> String {
    let (has, answer) = if is_one { ("has", "answer") } else { ("have", "answers") };
    match reply {
        Reply::Counted => String::new(),
        Reply::Refused(why) => format!("{servers} refused, because {}.", past_reason(why, first, is_one)),
        Reply::Unanswered => format!("{servers} {has} not answered."),
        Reply::RequestLost(DropReason::Down) => {
            format!("{servers} {} down.", if is_one { "was" } else { "were" })
        }
        Reply::RequestLost(why) => format!("The request did not reach {servers} ({}).", drop_reason(why)),
        Reply::GrantMissing => format!("{servers} said yes, but the {answer} {has} not arrived."),
        Reply::GrantLost(DropReason::Down) => {
            format!("{servers} said yes, but the candidate was down by then.")
        }
        Reply::GrantLost(why) => {
            format!("{servers} said yes, but the {answer} did not arrive ({}).", drop_reason(why))
        }
        Reply::GrantTooLate => format!("{servers} said yes, but the {answer} arrived too late."),
    }
}

/// Says why one voter or several refused at that time, as a clause.
fn past_reason(why: VoteRefusal, first: NodeId, is_one: bool) -> String {
    let (they, their_logs_were) = if is_one { ("it", "its log was") } else { ("they", "their logs were") };
    let each = if is_one { "it" } else { "each" };
    match why {
        VoteRefusal::LogNotUpToDate { ours, theirs } if ours < theirs => format!("{their_logs_were} longer"),
        VoteRefusal::LogNotUpToDate { .. } => format!("{their_logs_were} more up-to-date"),
        VoteRefusal::AlreadyVoted { voted_for } if voted_for == first => {
            format!("{each} had already voted for itself")
        }
        VoteRefusal::AlreadyVoted { voted_for } => format!("{they} had already voted for {voted_for}"),
        VoteRefusal::StaleTerm { current_term } => format!("{they} had already reached term {current_term}"),
        VoteRefusal::LeaderAlive { leader } if leader == first => format!("{each} was the leader itself"),
        VoteRefusal::LeaderAlive { leader } => format!("{they} had just heard from the leader, {leader}"),
        VoteRefusal::LeaseKept { .. } => {
            format!("{they} had promised a leader to ignore candidates for a while")
        }
        VoteRefusal::LostDisk => format!("{each} had lost its disk"),
    }
}

/// Returns the rule by which a node wins an election or a pre-vote.
fn winning_rule(pre_vote: bool) -> Clause {
    if pre_vote { RoleReason::PreVoteWon { votes: 0, needed: 0 }.clause() } else { election_rule() }
}

/// Returns the rule by which a node wins an election. It is the same for all numbers of votes.
pub(super) fn election_rule() -> Clause {
    RoleReason::ElectionWon { votes: 0, needed: 0 }.clause()
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::Term;
    use mini_raft_protocol::time::Micros;
    use mini_raft_sim::cluster::{Event, EventKind};

    use super::*;

    #[test]
    fn a_lost_election_names_each_voter_and_its_reason() {
        let answers = [
            Reply::Refused(VoteRefusal::AlreadyVoted { voted_for: NodeId(1) }),
            Reply::RequestLost(DropReason::Cut),
            Reply::Counted,
            Reply::Counted,
            Reply::GrantLost(DropReason::Lost),
            Reply::Refused(VoteRefusal::AlreadyVoted { voted_for: NodeId(1) }),
            Reply::Refused(VoteRefusal::AlreadyVoted { voted_for: NodeId(6) }),
        ];
        let at = Micros::from_millis(3_482);
        let began = &Event { seq: 0, at, cause: None, node: None, term: Term::ZERO, kind: EventKind::Resume };
        assert_eq!(
            replies(
                &Round { began, needed: Some(4), replies: (0..).map(NodeId).zip(answers).collect() },
                false,
                true
            ),
            "At 3.482 s it asked for votes. It got 2 (node-2 and node-3), and needed at least 4. \
             node-0 and node-5 refused, because they had already voted for node-1. \
             The request did not reach node-1 (the link is cut). \
             node-4 said yes, but the answer did not arrive (lost by chance). \
             node-6 refused, because it had already voted for itself."
        );
    }
}
