//! Explains why a node did not win its last election, and why a follower does not lead.

use mini_raft_core::raft::{
    Body, Clause, Fact, Message, Node, NodeId, RoleName, RoleReason, Switchable, Term,
};
use mini_raft_core::sim::{Endpoint, Event, EventKind, NetworkPayload, World};

use super::{Past, Why};
use crate::panels::inspector::words::{self, UnwonCampaign, VoterReply};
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
    let answers: Vec<(NodeId, VoterReply)> = configuration
        .all_voters()
        .into_iter()
        .filter(|voter| is_remembered && (*voter != id))
        .map(|voter| (voter, record.reply_of(voter)))
        .collect();
    let campaign = UnwonCampaign {
        node: id,
        pre_vote,
        at: began.at,
        needed: configuration.quorum() as u64,
        answers: &answers,
        is_remembered,
    };
    let mut answer = words::campaign(&campaign);
    if let Some((event, _)) = ended {
        answer = format!("{answer} Then {}", text::event(event));
    }
    let question = words::not_won(id, pre_vote, term, ended.is_some());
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
    if !node.configuration().is_voter(node.id()) {
        return Some(Why::new(
            words::not_leader(node.id()),
            words::has_no_vote(leader),
            Clause {
                section: "thesis 4.2.1",
                rule: "Servers without a vote are sent the log, and are not counted for elections or commitment.",
            },
        ));
    }
    let timer = node.election_timer()?;
    Some(Why::new(
        words::not_leader(node.id()),
        words::follows(leader, node.current_term(), timer.deadline - timer.started_at),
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
            EventKind::Send { from, to, payload, .. } => {
                self.asks(from, to, payload, voter).then_some(VoterReply::UnderWay)
            }
            EventKind::Drop { from, to, payload, why, .. } => {
                if self.asks(from, to, payload, voter) {
                    Some(VoterReply::Lost(*why))
                } else {
                    self.answers(from, to, payload, voter).then_some(VoterReply::ReplyLost(*why))
                }
            }
            _ => None,
        }
    }

    fn asks(&self, from: &Endpoint, to: &Endpoint, payload: &NetworkPayload, voter: NodeId) -> bool {
        let NetworkPayload::Peer(Message { body, .. }) = payload else { return false };
        let request = match body {
            Body::RequestVote(request) if !self.pre_vote => request,
            Body::PreVote(request) if self.pre_vote => request,
            _ => return false,
        };
        *from == Endpoint::Node(self.id) && *to == Endpoint::Node(voter) && request.campaign_term == self.term
    }

    fn answers(&self, from: &Endpoint, to: &Endpoint, payload: &NetworkPayload, voter: NodeId) -> bool {
        let NetworkPayload::Peer(Message { body, .. }) = payload else { return false };
        let reply = match body {
            Body::RequestVoteReply(reply) if !self.pre_vote => reply,
            Body::PreVoteReply(reply) if self.pre_vote => reply,
            _ => return false,
        };
        *from == Endpoint::Node(voter)
            && *to == Endpoint::Node(self.id)
            && reply.campaign_term == self.term
            && reply.vote_granted
    }
}
