//! Explains why a node did not win its last election, and why a follower does not lead.

use mini_raft_core::raft::{
    Body, Clause, Fact, Message, Node, NodeId, RoleName, RoleReason, Switchable, Term,
};
use mini_raft_core::sim::{Event, EventKind, Machine, NetworkPayload, Status, World};

use super::{Past, Why};
use crate::panels::inspector::strings::{self, LeaderSilence, VoterReply};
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
    // A crash ends a campaign too, and is no change of role.
    let is_over = ended.is_some() || node.role() == RoleName::Follower;
    let record = CampaignRecord { world, past, id, pre_vote, term };
    let round = record.last_round(began);
    if round.is_none() && !is_over {
        // The node itself still knows its votes, and the main question shows them.
        return None;
    }
    let configuration = node.configuration();
    let others = configuration.all_voters().into_iter().filter(|voter| *voter != id);
    let answers: Option<Vec<_>> =
        round.map(|round| others.map(|voter| (voter, record.reply_of(voter, round))).collect());
    let began = round.unwrap_or(began);
    let mut answer = strings::campaign(id, pre_vote, began.at, configuration.quorum(), answers.as_deref());
    if let Some((event, _)) = ended {
        answer = format!("{answer} Then {}", text::event(event));
    }
    let question = strings::not_won(id, pre_vote, term, is_over);
    Some(Why { event: Some(began.seq), ..Why::new(question, answer, majority(pre_vote)) })
}

/// Explains a leader's election without terms or times. Returns `None` if the node does not lead, if its votes are no
/// longer remembered, or if the run leaves out a rule, so that they need not be a majority.
pub(super) fn why_leads(world: &World, past: Past, node: &Node<Switchable>) -> Option<Why> {
    let (id, term) = (node.id(), node.current_term());
    let needed = past.important.changes(id).find_map(|event| match event.kind {
        EventKind::Fact(Fact::RoleChanged {
            term: won, why: RoleReason::ElectionWon { needed, .. }, ..
        }) => (won == term).then_some(needed as usize),
        _ => None,
    })?;
    let is_vote = |event: &Event| {
        matches!(event.kind, EventKind::Fact(Fact::VoteGranted { candidate, campaign_term, pre_vote: false, .. })
            if (candidate, campaign_term) == (id, term))
    };
    let others = world.machines().iter().map(Machine::id).filter(|voter| *voter != id);
    let voters: Vec<NodeId> = others.filter(|voter| past.important.changes(*voter).any(is_vote)).collect();
    if node.role() != RoleName::Leader || voters.len() + 1 < needed || !world.setup().without.is_empty() {
        return None;
    }
    let answer = strings::elected(&voters, needed);
    Some(Why::new(format!("Why does {id} lead?"), answer, majority(false)))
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

/// Explains why a follower does not lead, while it knows of a leader.
pub(super) fn why_follower(world: &World, node: &Node<Switchable>) -> Option<Why> {
    let leader = node.leader().filter(|leader| *leader != node.id())?;
    let question = format!("Why does {} not lead?", node.id());
    if !node.configuration().is_voter(node.id()) {
        return Some(Why::new(
            question,
            "It has no vote in the cluster that it knows, and only a voter stands for election.",
            Clause {
                section: "thesis 4.2.1",
                rule: "Servers without a vote are sent the log, and are not counted for elections or commitment.",
            },
        ));
    }
    let timer = node.election_timer()?;
    let answer = if world.machine(node.id())?.status() == Status::Paused {
        "It is paused, so it can start no election.".to_owned()
    } else {
        let timeout = timer.deadline - timer.started_at;
        strings::follows(leader, node.current_term(), silence(world, node, leader), timeout)
    };
    Some(Why::new(
        question,
        answer,
        Clause {
            section: "§5.2",
            rule: "A server remains in follower state as long as it receives valid RPCs from a leader or candidate.",
        },
    ))
}

/// Returns why no messages of its leader reach a follower, or `None` if they do.
pub(super) fn silence(world: &World, follower: &Node<Switchable>, leader: NodeId) -> Option<LeaderSilence> {
    // Whether a node is down is unknown if nothing was ever heard from it.
    let machine = world.machine(leader).filter(|machine| machine.boots() > 0)?;
    let Some(node) = machine.node() else { return Some(LeaderSilence::Down) };
    let link = world.network().link(leader, follower.id());
    if (node.role(), node.current_term()) != (RoleName::Leader, follower.current_term()) {
        Some(LeaderSilence::SteppedDown)
    } else if machine.status() == Status::Paused {
        Some(LeaderSilence::Paused)
    } else {
        link.is_some_and(|link| link.cut || link.loss >= 1.0).then_some(LeaderSilence::CutOff)
    }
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
}

impl<'a> CampaignRecord<'a> {
    /// Returns the event with which the node last asked the others, if everything since is remembered. `began` is its
    /// change of role: a pre-candidate asks again and again without another one.
    fn last_round(&self, began: &'a Event) -> Option<&'a Event> {
        let events = self.past.events;
        let is_request = |event: &&Event| match &event.kind {
            EventKind::Send { payload, .. } => {
                matches!(&**payload, NetworkPayload::Peer(message) if self.asks(payload, message.to))
            }
            _ => false,
        };
        let mut since = events.iter().rev().take_while(|event| self.pre_vote && event.at > began.at);
        let first = match since.find(is_request) {
            Some(last) => {
                let start = events.partition_point(|event| event.at < last.at);
                events.range(start..).find(is_request).filter(|_| start > 0)?
            }
            None => began,
        };
        (events.front()?.seq <= first.seq).then_some(first)
    }

    /// Returns what is last known of the request to this voter, in the round that began with this event.
    fn reply_of(&self, voter: NodeId, round: &Event) -> VoterReply {
        let first = self.past.events.partition_point(|event| event.seq < round.seq);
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
