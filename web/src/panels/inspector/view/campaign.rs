//! Explains why a node did not win its last election, and why a follower does not lead.

use mini_raft_core::raft::{
    Body, Clause, Fact, Message, Node, NodeId, RoleName, RoleReason, Switchable, Term,
};
use mini_raft_core::sim::{Event, EventKind, NetworkPayload, World};

use super::{Past, Why};
use crate::panels::inspector::strings::{self, VoterReply};
use crate::text;

/// Explains why the last campaign of this node failed. Returns `None` if the node won, or never started one.
pub(super) fn why_not_won(world: &World, past: Past, node: &Node<Switchable>) -> Option<Why> {
    let id = node.id();
    let changes = || past.important.changes(id).filter_map(|event| Some((event, role_change(event)?)));
    let (began, pre_vote, term) = changes().find_map(|(event, change)| match change {
        (RoleName::Candidate, term) => Some((event, false, term)),
        (RoleName::PreCandidate, term) => Some((event, true, term.next())),
        _ => None,
    })?;
    // The next change of role. There is none while the campaign goes on.
    let ended = changes().take_while(|(event, _)| event.seq > began.seq).last();
    if matches!(ended, Some((_, (RoleName::Leader, _)))) {
        return None;
    }
    let record = CampaignRecord { world, past, id, pre_vote, term, began: began.seq };
    let is_remembered = past.events.front().is_some_and(|first| first.seq <= began.seq);
    let configuration = node.configuration();
    let others = configuration.all_voters().into_iter().filter(|voter| *voter != id);
    let answers: Option<Vec<_>> =
        is_remembered.then(|| others.map(|voter| (voter, record.reply_of(voter))).collect());
    let mut answer = strings::campaign(id, pre_vote, began.at, configuration.quorum(), answers.as_deref());
    if let Some((event, _)) = ended {
        answer = format!("{answer} Then {}", text::event(event));
    }
    let question = strings::not_won(id, pre_vote, term, ended.is_some());
    Some(Why { event: Some(began.seq), ..Why::new(question, answer, majority(pre_vote)) })
}

/// Returns the rule by which a node wins an election or a pre-vote.
pub(super) fn majority(pre_vote: bool) -> Clause {
    // The rule is the same for all numbers.
    let won = match pre_vote {
        true => RoleReason::PreVoteWon { votes: 0, needed: 0 },
        false => RoleReason::ElectionWon { votes: 0, needed: 0 },
    };
    won.clause()
}

/// Explains why a follower does not lead, while it hears from a leader.
pub(super) fn why_follower(node: &Node<Switchable>) -> Option<Why> {
    let leader = node.leader().filter(|leader| *leader != node.id())?;
    let question = format!("Why does {} not lead?", node.id());
    if !node.configuration().is_voter(node.id()) {
        return Some(Why::new(
            question,
            format!(
                "It has no vote in the cluster that {leader} leads, and only a voter stands for election."
            ),
            Clause {
                section: "thesis 4.2.1",
                rule: "Servers without a vote are sent the log, and are not counted for elections or commitment.",
            },
        ));
    }
    let timer = node.election_timer()?;
    Some(Why::new(
        question,
        format!(
            "{leader} leads term {}, and each of its messages resets the election timer. Only {} without a message \
             would start the next election.",
            node.current_term(),
            text::span(timer.deadline - timer.started_at),
        ),
        Clause {
            section: "§5.2",
            rule: "A server remains in follower state as long as it receives valid RPCs from a leader or candidate.",
        },
    ))
}

/// Returns the new role and its term, if this event is a change of role.
fn role_change(event: &Event) -> Option<(RoleName, Term)> {
    match event.kind {
        EventKind::Fact(Fact::RoleChanged { to, term, .. }) => Some((to, term)),
        _ => None,
    }
}

/// A campaign that a node has started.
struct CampaignRecord<'a> {
    world: &'a World,
    past: Past<'a>,
    id: NodeId,
    pre_vote: bool,
    term: Term,
    began: u64,
}

impl CampaignRecord<'_> {
    /// Returns what is last known of the request to this voter.
    fn reply_of(&self, voter: NodeId) -> VoterReply {
        let first = self.past.events.partition_point(|event| event.seq < self.began);
        let mut answer = VoterReply::NotAsked;
        for event in self.past.events.range(first..) {
            if let Some(next) = self.reply_in(event, voter) {
                answer = next;
            }
            if matches!(answer, VoterReply::Granted) {
                return answer;
            }
        }
        if matches!(answer, VoterReply::UnderWay)
            && self.world.machine(voter).is_none_or(|machine| machine.node().is_none())
        {
            return VoterReply::Down;
        }
        answer
    }

    /// Returns what this event says about the voter's answer.
    fn reply_in(&self, event: &Event, voter: NodeId) -> Option<VoterReply> {
        match &event.kind {
            EventKind::Fact(Fact::VoteCounted { voter: of, pre_vote, .. }) if event.node == Some(self.id) => {
                ((*of, *pre_vote) == (voter, self.pre_vote)).then_some(VoterReply::Granted)
            }
            EventKind::Fact(Fact::VoteRefused { candidate, campaign_term, pre_vote, why })
                if event.node == Some(voter) =>
            {
                let is_this = (*candidate, *campaign_term, *pre_vote) == (self.id, self.term, self.pre_vote);
                is_this.then_some(VoterReply::Refused(*why))
            }
            EventKind::Send { payload, .. } if self.asks(payload, voter) => Some(VoterReply::UnderWay),
            EventKind::Drop { payload, why, .. } if self.asks(payload, voter) => Some(VoterReply::Lost(*why)),
            EventKind::Drop { payload, why, .. } if self.grants(payload, voter) => {
                Some(VoterReply::ReplyLost(*why))
            }
            _ => None,
        }
    }

    fn asks(&self, payload: &NetworkPayload, voter: NodeId) -> bool {
        let NetworkPayload::Peer(Message { from, to, body, .. }) = payload else { return false };
        let ((Body::RequestVote(request), false) | (Body::PreVote(request), true)) = (body, self.pre_vote)
        else {
            return false;
        };
        (*from, *to, request.campaign_term) == (self.id, voter, self.term)
    }

    fn grants(&self, payload: &NetworkPayload, voter: NodeId) -> bool {
        let NetworkPayload::Peer(Message { from, to, body, .. }) = payload else { return false };
        let ((Body::RequestVoteReply(reply), false) | (Body::PreVoteReply(reply), true)) =
            (body, self.pre_vote)
        else {
            return false;
        };
        reply.vote_granted && (*from, *to, reply.campaign_term) == (voter, self.id, self.term)
    }
}
