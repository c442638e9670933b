//! The answers to "why" questions: chains of causes, and elections that were not won.

use mini_raft_core::raft::{NodeId, Term, VoteRefusal};
use mini_raft_core::sim::{DropReason, Event, EventKind};
use mini_raft_core::time::Micros;

use crate::model::causes::RootCause;
use crate::text::{self, drop_reason, moment, names, plural, refusal};

/// The answer of a voter to a candidate, as far as it is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoterReply {
    /// The voter was not asked, for example because it had no vote at that time.
    NotAsked,
    /// The vote was granted.
    Granted,
    /// The vote was refused, for this reason.
    Refused(VoteRefusal),
    /// The request or the answer is in flight, or waits for a disk.
    UnderWay,
    /// The request was lost.
    Lost(DropReason),
    /// The answer was lost.
    ReplyLost(DropReason),
    /// The voter crashed before it answered.
    Down,
}

/// The reason why a follower no longer hears from its leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaderSilence {
    /// The leader has crashed.
    Down,
    /// The leader is paused.
    Paused,
    /// The node no longer leads the follower's term.
    SteppedDown,
    /// The link from the leader delivers nothing.
    CutOff,
}

impl LeaderSilence {
    /// Returns the words that follow the leader's name.
    pub fn words(self) -> &'static str {
        match self {
            LeaderSilence::Down => "is down",
            LeaderSilence::Paused => "is paused",
            LeaderSilence::SteppedDown => "has stepped down",
            LeaderSilence::CutOff => "can no longer reach it",
        }
    }
}

/// Explains why a follower of this leader starts no election. `timeout` is the length of its election timer.
pub fn follows(leader: NodeId, term: Term, silence: Option<LeaderSilence>, timeout: Micros) -> String {
    let timeout = text::span(timeout);
    let Some(state) = silence.map(LeaderSilence::words) else {
        return format!(
            "{leader} leads term {term}, and each of its messages resets the election timer. Only {timeout} without \
             a message would start the next election."
        );
    };
    format!(
        "It still follows {leader}, but {leader} {state}. Its election timer is running out: after {timeout} without a \
         message, it asks for votes itself."
    )
}

/// Says who has elected a leader. `voters` are the other nodes that voted for it.
pub fn elected(voters: &[NodeId], needed: usize) -> String {
    let others =
        if voters.is_empty() { String::new() } else { format!(", and {} voted for it too", names(voters)) };
    format!("It voted for itself{others}. It needed a majority: {}.", plural(needed as u64, "vote", "votes"))
}

/// Returns the question that [`campaign`] answers.
pub fn not_won(node: NodeId, pre_vote: bool, term: Term, is_over: bool) -> String {
    match (pre_vote, is_over) {
        (false, true) => format!("Why did {node} not win the election of term {term}?"),
        (false, false) => format!("Why has {node} not won the election of term {term} yet?"),
        (true, true) => format!("Why did {node} not stand for election in term {term}?"),
        (true, false) => format!("Why does {node} not stand for election in term {term} yet?"),
    }
}

/// Describes the campaign that a node began at this time: who voted for it, who refused and why, and who could not be
/// reached. `answers` has those of the other voters, or is `None` if they are no longer remembered.
pub fn campaign(
    node: NodeId,
    pre_vote: bool,
    at: Micros,
    needed: usize,
    answers: Option<&[(NodeId, VoterReply)]>,
) -> String {
    let asked = if pre_vote { "It asked whether it would win" } else { "It asked for votes" };
    let at = moment(at);
    let Some(answers) = answers else {
        return format!("{asked} at {at}. The page no longer remembers the answers.");
    };
    let mut granted: Vec<NodeId> = answers
        .iter()
        .filter(|(_, answer)| *answer == VoterReply::Granted)
        .map(|(voter, _)| *voter)
        .collect();
    granted.insert(granted.partition_point(|voter| *voter < node), node);
    let mut text = format!("{asked} at {at}, and got {}; a majority is {needed}.", votes(&granted, pre_vote));
    for (voter, answer) in answers {
        text += &match answer {
            VoterReply::Granted | VoterReply::NotAsked => continue,
            VoterReply::Refused(why) => format!(" {voter} refused: {}.", refusal(why)),
            VoterReply::UnderWay => format!(" {voter} has not answered yet."),
            VoterReply::Lost(why) => format!(" The request did not reach {voter}, {}.", drop_reason(*why)),
            VoterReply::ReplyLost(DropReason::Down) => {
                format!(" It was down when the answer of {voter} arrived.")
            }
            VoterReply::ReplyLost(why) => {
                format!(" The answer of {voter} did not arrive, {}.", drop_reason(*why))
            }
            VoterReply::Down => format!(" {voter} went down before it answered."),
        };
    }
    text
}

/// Counts the votes or pre-votes of these voters, and names them: `2 votes (node-2 and node-3)`.
pub fn votes(granted: &[NodeId], pre_vote: bool) -> String {
    let (one, many) = if pre_vote { ("pre-vote", "pre-votes") } else { ("vote", "votes") };
    format!("{} ({})", plural(granted.len() as u64, one, many), names(granted))
}

/// Describes the origin of a chain of causes.
pub fn root(root: RootCause) -> &'static str {
    match root {
        RootCause::Timer => "It began by itself: a timer ran out.",
        RootCause::Client => "It began with a client.",
        RootCause::Person => "It began by hand, or with a step of the scenario.",
        RootCause::Forgotten => "What came before is too long ago to be shown from here.",
    }
}

/// Describes an event without the values behind it: its sentence up to the colon.
pub fn brief(event: &Event) -> String {
    let whole = text::event(event);
    let whole = whole.trim_end_matches('.');
    match event.kind {
        // Here, only a key or a value can contain a colon.
        EventKind::Invoke { .. } | EventKind::Append { .. } => whole.to_owned(),
        _ => whole.split(": ").next().unwrap_or(whole).to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::kv::{ClientId, Op};

    use super::*;

    #[test]
    fn a_colon_in_a_key_does_not_end_a_request() {
        let op = Op::Set { key: "user: 1".into(), value: "Ada".into() };
        let kind = EventKind::Invoke { client: ClientId::new(text::YOU), request: 1, op };
        let event = Event { seq: 0, at: Micros::ZERO, cause: None, node: None, term: Term::ZERO, kind };
        assert_eq!(brief(&event), "You want to set user: 1 to “Ada”");
    }

    #[test]
    fn a_lost_election_names_each_voter_and_its_reason() {
        let answers = [
            (NodeId(0), VoterReply::Refused(VoteRefusal::AlreadyVoted { voted_for: NodeId(1) })),
            (NodeId(1), VoterReply::Lost(DropReason::Cut)),
            (NodeId(3), VoterReply::Granted),
            (NodeId(4), VoterReply::ReplyLost(DropReason::Lost)),
        ];
        let text = campaign(NodeId(2), false, Micros::from_millis(3_482), 3, Some(&answers));
        assert_eq!(
            text,
            "It asked for votes at 3.482 s, and got 2 votes (node-2 and node-3); a majority is 3. \
             node-0 refused: it gave its vote of this term to node-1. \
             The request did not reach node-1, since the link is cut. \
             The answer of node-4 did not arrive, lost by chance."
        );
    }
}
