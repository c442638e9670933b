//! Why a server has its role: the event that led to it, the votes of a leader or a candidate, and what keeps a follower
//! from asking for votes.

use mini_raft_core::raft::{Fact, Node, NodeId, RoleName, RoleReason, Switchable, Term, VoteRefusal};
use mini_raft_core::sim::{Event, EventKind, Machine, Status, World};

use crate::model::election::works;
use crate::model::past_events::Past;

/// The state of a server, and the event that led to it.
#[derive(Clone, Copy, Debug)]
pub struct Origin<'a> {
    /// Whether the server runs.
    pub status: Status,
    /// Its role, unless it is down.
    pub role: Option<RoleName>,
    /// `None` if the state has never changed, or if the event is no longer remembered.
    pub event: Option<&'a Event>,
}

/// The election that a leader has won.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Elected {
    /// The other servers that voted for it.
    pub voters: Vec<NodeId>,
    /// The number of votes that it needed.
    pub needed: usize,
}

/// The votes that a candidate or a pre-candidate has now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    pub node: NodeId,
    /// Whether it is a pre-candidate.
    pub pre_vote: bool,
    /// The term that it wants to lead.
    pub term: Term,
    /// Each voter of its configuration. A server that is being removed is not among them.
    pub votes: Vec<(NodeId, Vote)>,
    /// The size of a majority; of the new voters, if the configuration is joint.
    pub needed: usize,
    /// Whether it also needs a majority of the old voters.
    pub is_joint: bool,
}

/// What a candidate has of one voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vote {
    /// The candidate has counted the vote.
    Counted,
    /// This is its own vote, which counts once it is on its disk.
    NotOnDisk,
    /// It has received a refusal, with this reason if that is remembered.
    Refused(Option<VoteRefusal>),
    /// It has no answer, and the voter is down.
    Down,
    /// It has no answer.
    Awaited,
}

/// Why a follower does not ask for votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Following {
    Paused,
    LostDisk,
    /// It is no voter.
    NoVote,
    /// It knows of no leader, and its timer runs.
    NoLeader,
    /// It follows a leader.
    Leader {
        leader: NodeId,
        /// Why no messages of that leader reach it; `None` if they do.
        silence: Option<Silence>,
    },
}

/// Why a follower no longer hears from the leader of its term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Silence {
    /// The leader has crashed.
    Down,
    Paused,
    /// That server is no leader any more.
    SteppedDown,
    /// That server leads a later term.
    Reelected,
    /// The follower is not in the leader's configuration.
    Removed,
    /// The link from the leader delivers nothing.
    CutOff,
}

impl Tally {
    /// Returns the voters of which the candidate has this.
    pub fn voters(&self, is_it: fn(Vote) -> bool) -> Vec<NodeId> {
        self.votes.iter().filter(|(_, vote)| is_it(*vote)).map(|(voter, _)| *voter).collect()
    }

    /// Returns the voters whose votes the candidate has counted.
    pub fn counted(&self) -> Vec<NodeId> {
        self.voters(|vote| vote == Vote::Counted)
    }
}

/// Returns the state of a server, and the event that led to it.
pub fn origin<'a>(past: Past<'a>, machine: &Machine) -> Origin<'a> {
    let (status, role) = (machine.status(), machine.node().map(Node::role));
    Origin { status, role, event: past.important.last_of(machine.id()) }
}

/// Returns how a leader was elected. `None` if the node does not lead, if its votes are no longer remembered, or if the
/// run leaves out a rule, so that they need not be a majority.
pub fn elected(world: &World, past: Past, node: &Node<Switchable>) -> Option<Elected> {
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
    let is_majority = voters.len() + 1 >= needed && world.setup().without.is_empty();
    (node.role() == RoleName::Leader && is_majority).then_some(Elected { voters, needed })
}

/// Returns the votes of a candidate or a pre-candidate. The stage, the caption and the inspector all show this count.
pub fn count_votes(world: &World, node: &Node<Switchable>) -> Tally {
    let (id, configuration) = (node.id(), node.quorum_configuration());
    let pre_vote = node.role() == RoleName::PreCandidate;
    let term = if pre_vote { node.current_term().next() } else { node.current_term() };
    let vote = |voter| match voter {
        _ if node.votes_granted().any(|granted| granted == voter) => Vote::Counted,
        _ if voter == id => Vote::NotOnDisk,
        _ if node.votes_denied().any(|denied| denied == voter) => Vote::Refused(None),
        _ if known(world, voter).is_some_and(|machine| machine.node().is_none()) => Vote::Down,
        _ => Vote::Awaited,
    };
    let votes = configuration.all_voters().into_iter().map(|voter| (voter, vote(voter))).collect();
    Tally {
        node: id,
        pre_vote,
        term,
        votes,
        needed: configuration.quorum(),
        is_joint: configuration.is_joint(),
    }
}

/// Returns that count with the reason for each refusal, which takes a search of the past.
pub fn tally(world: &World, past: Past, node: &Node<Switchable>) -> Tally {
    let mut tally = count_votes(world, node);
    let campaign = (tally.node, tally.term, tally.pre_vote);
    for (voter, vote) in &mut tally.votes {
        let Vote::Refused(reason) = vote else { continue };
        *reason = past.on_node(*voter).rev().find_map(|event| match event.kind {
            EventKind::Fact(Fact::VoteRefused { candidate, campaign_term, pre_vote, why }) => {
                ((candidate, campaign_term, pre_vote) == campaign).then_some(why)
            }
            _ => None,
        });
    }
    tally
}

/// Returns why a follower does not ask for votes. `None` for any other server.
pub fn following(world: &World, machine: &Machine) -> Option<Following> {
    let node = machine.node().filter(|node| node.role() == RoleName::Follower)?;
    Some(match node.leader() {
        _ if node.forgets().is_some() => Following::LostDisk,
        _ if !node.may_campaign() => Following::NoVote,
        _ if machine.status() == Status::Paused => Following::Paused,
        Some(leader) => Following::Leader { leader, silence: silence(world, node, leader) },
        None => Following::NoLeader,
    })
}

fn silence(world: &World, follower: &Node<Switchable>, leader: NodeId) -> Option<Silence> {
    let machine = known(world, leader)?;
    Some(match machine.node() {
        None => Silence::Down,
        Some(node) if node.role() != RoleName::Leader => Silence::SteppedDown,
        Some(_) if machine.status() == Status::Paused => Silence::Paused,
        Some(node) if node.current_term() > follower.current_term() => Silence::Reelected,
        Some(node) if !node.configuration().members().contains(&follower.id()) => Silence::Removed,
        Some(_) if !works(world, leader, follower.id()) => Silence::CutOff,
        Some(_) => return None,
    })
}

/// Returns a server, unless it is a real one from which nothing was ever heard.
fn known(world: &World, id: NodeId) -> Option<&Machine> {
    world.machine(id).filter(|machine| machine.boots() > 0)
}
