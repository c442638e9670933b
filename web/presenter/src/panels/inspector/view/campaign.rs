//! Words the analysis of elections: the votes of a candidate, why a node did not win, and why a follower does not lead.

use mini_raft_core::raft::{Clause, Fact, Node, NodeId, RoleReason, Switchable, VoteRefusal};
use mini_raft_core::sim::DropReason;
use mini_raft_core::time::Micros;

use super::Why;
use crate::analysis::campaign::{Campaign, Reply, Round};
use crate::analysis::role::{Following, Silence};
use crate::analysis::votes::Votes;
use crate::text::{self, drop_reason};
use crate::tr;

const FOLLOWS: Clause = Clause {
    section: "§5.2",
    rule: "A server remains in follower state as long as it receives valid RPCs from a leader or candidate.",
};

/// Explains why a candidate or a pre-candidate has not won yet, by the votes that it has.
pub(super) fn why_not_leader(votes: &Votes) -> Why {
    let Votes { node, pre_vote, .. } = *votes;
    let question = if pre_vote {
        format!("Why does {node} not stand for election yet?")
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
        (true, Some(_)) => format!("Why did {node} not stand for election in term {term}?"),
        (true, None) => "What became of its requests for pre-votes?".to_owned(),
    };
    let replies = match round {
        Some(round) => replies(round, *pre_vote),
        None if ended.is_some() => "The page no longer remembers the answers.".to_owned(),
        None => return None,
    };
    let end = ended.map(|event| format!("Then: {}", text::event(event)));
    let answer = text::sentences([replies].into_iter().chain(end));
    let event = round.as_ref().map_or(began.seq, |round| round.began.seq);
    Some(Why { event: Some(event), ..Why::new(question, answer, winning_rule(*pre_vote)) })
}

/// Says who voted in a round, who refused and why, and which messages did not arrive.
fn replies(round: &Round, pre_vote: bool) -> String {
    let at = text::moment(round.began.at);
    let counted = round.replies.iter().filter(|(_, reply)| *reply == Reply::Counted);
    let counted: Vec<NodeId> = counted.map(|(voter, _)| *voter).collect();
    let count = counted.len();
    let voters = text::names(&counted);
    let mut all = vec![match (round.needed, pre_vote, count) {
        (None, ..) => {
            format!("It stood at {at}. A candidate asks the others only once its own vote is on its disk.")
        }
        (Some(needed), false, 1) => {
            format!("It asked for votes at {at}, and got 1 vote ({voters}); it needs {needed}.")
        }
        (Some(needed), false, _) => {
            format!("It asked for votes at {at}, and got {count} votes ({voters}); it needs {needed}.")
        }
        (Some(needed), true, 1) => {
            format!(
                "It asked whether it would win at {at}, and got 1 pre-vote ({voters}); it needs {needed}."
            )
        }
        (Some(needed), true, _) => format!(
            "It asked whether it would win at {at}, and got {count} pre-votes ({voters}); it needs {needed}."
        ),
    }];
    if round.needed.is_some_and(|needed| count >= needed) {
        let why =
            "But during a change of members, only the votes of a majority of each set of voters are enough.";
        all.push(why.to_owned());
    }
    for (voter, reply) in &round.replies {
        all.push(match reply {
            Reply::Counted => continue,
            Reply::Refused(why) => text::vote::refused(*voter, why),
            Reply::Unanswered => format!("{voter} has not answered."),
            Reply::RequestLost(why) => format!("The request did not reach {voter} ({}).", drop_reason(*why)),
            Reply::GrantMissing => format!("{voter} said yes, but that answer has not arrived."),
            Reply::GrantLost(DropReason::Down) => format!("It was down when the yes of {voter} arrived."),
            Reply::GrantLost(why) => format!("The yes of {voter} did not arrive ({}).", drop_reason(*why)),
            Reply::GrantTooLate => format!("The yes of {voter} arrived too late."),
        });
    }
    text::sentences(all)
}

/// Returns the rule by which a node wins an election or a pre-vote.
fn winning_rule(pre_vote: bool) -> Clause {
    if pre_vote { RoleReason::PreVoteWon { votes: 0, needed: 0 }.clause() } else { election_rule() }
}

/// Returns the rule by which a node wins an election. It is the same for all numbers of votes.
pub(super) fn election_rule() -> Clause {
    RoleReason::ElectionWon { votes: 0, needed: 0 }.clause()
}

/// Explains why a follower does not lead. Returns `None` if it only waits for a leader, or if the answer needs its
/// election `timeout`, and it has none.
pub(super) fn why_follower(
    node: &Node<Switchable>,
    following: Following,
    timeout: Option<Micros>,
) -> Option<Why> {
    let timeout = timeout.map(text::span);
    let (answer, rule) = match following {
        Following::NoLeader => return None,
        Following::Paused => ("It is paused, so it can start no election.".to_owned(), FOLLOWS),
        Following::LostDisk => (
            "It lost its disk, so it does not stand for election.".to_owned(),
            VoteRefusal::LostDisk.clause(),
        ),
        Following::NoVote => {
            let answer = "It has no vote in the cluster that it knows, and only a voter stands for election.";
            (answer.to_owned(), Fact::ElectionNotStarted { lost_disk: false }.clause())
        }
        Following::Leader { leader, silence: None } => {
            let answer = format!(
                "{leader} leads term {}, and each of its messages resets the election timer. Only {} without a \
                 message would start the next election.",
                node.current_term(),
                timeout?,
            );
            (answer, FOLLOWS)
        }
        Following::Leader { leader, silence: Some(why) } => {
            let answer = format!(
                "{} {} still follows it, but its election timer is running out: after {} without a message, it asks \
                 for votes itself.",
                silence(leader, node.id(), why),
                node.id(),
                timeout?,
            );
            (answer, FOLLOWS)
        }
    };
    Some(Why::new(format!("Why does {} not lead?", node.id()), answer, rule))
}

/// Says why a follower no longer hears its leader.
pub(super) fn silence(leader: NodeId, follower: NodeId, silence: Silence) -> String {
    match silence {
        Silence::Down => text::server::are_down(&[leader]),
        Silence::Paused => text::server::are_paused(&[leader]),
        Silence::SteppedDown => tr!("{leader} has stepped down."),
        Silence::Reelected => tr!("{leader} has stepped down and won another election."),
        Silence::Removed => tr!("{leader} has removed {follower} from the cluster."),
        Silence::CutOff => tr!("{leader} can no longer reach {follower}."),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::raft::Term;
    use mini_raft_core::sim::{Event, EventKind};

    use super::*;

    #[test]
    fn a_lost_election_names_each_voter_and_its_reason() {
        let answers = [
            Reply::Refused(VoteRefusal::AlreadyVoted { voted_for: NodeId(1) }),
            Reply::RequestLost(DropReason::Cut),
            Reply::Counted,
            Reply::Counted,
            Reply::GrantLost(DropReason::Lost),
        ];
        let at = Micros::from_millis(3_482);
        let began = &Event { seq: 0, at, cause: None, node: None, term: Term::ZERO, kind: EventKind::Resume };
        assert_eq!(
            replies(
                &Round { began, needed: Some(3), replies: (0..).map(NodeId).zip(answers).collect() },
                false
            ),
            "It asked for votes at 3.482 s, and got 2 votes (node-2 and node-3); it needs 3. \
             node-0 refused: it has already voted for node-1 in this term. \
             The request did not reach node-1 (the link is cut). \
             The yes of node-4 did not arrive (lost by chance)."
        );
    }
}
