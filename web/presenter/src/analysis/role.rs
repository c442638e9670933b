//! Why a server has its role: the event that led to it, and what keeps a follower from asking for votes.

use mini_raft_protocol::{Fact, Node, NodeId, RoleName, RoleReason, Switchable, Term};
use mini_raft_sim::cluster::{Event, EventKind, Machine, Status, World};
use mini_raft_sim::servers::{log_of, works};

use super::Analysis;
use super::poll::vote_of;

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

/// How a server stopped leading a term.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LostLeadership<'a> {
    pub(crate) leader: NodeId,
    pub(crate) term: Term,
    /// The event in which it crashed or stepped down.
    pub(crate) event: &'a Event,
}

/// Why a follower does not ask for votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Following {
    Paused,
    LostDisk,
    /// It is not a voter.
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
    /// That server is no longer a leader.
    SteppedDown,
    /// That server leads a later term.
    Reelected,
    /// The follower is not in the leader's configuration.
    Removed,
    /// The link from the leader delivers nothing.
    CutOff,
}

impl<'a> Analysis<'a> {
    /// Returns the state of a server, and the event that led to it.
    pub fn origin(self, machine: &Machine) -> Origin<'a> {
        Origin {
            status: machine.status(),
            role: machine.node().map(Node::role),
            event: self.past.important.last_of(machine.id()),
        }
    }

    /// Returns how this server last stopped leading, or, if it leads, how the leader before it did. `None` if that has
    /// not happened, or is not known.
    pub(crate) fn lost_leadership(self, machine: &Machine) -> Option<LostLeadership<'a>> {
        let leading = machine.node().filter(|node| node.role() == RoleName::Leader);
        let changes = self.past.important.state_changes();
        for (position, elected) in changes.iter().enumerate().rev() {
            let EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, term, .. }) = elected.kind else {
                continue;
            };
            let leader = elected.node?;
            let is_wanted = match leading {
                Some(node) => term < node.current_term(),
                None => leader == machine.id(),
            };
            if is_wanted {
                let event = end_of_leadership(leader, changes.range(position + 1..))?;
                return Some(LostLeadership { leader, term, event });
            }
        }
        None
    }

    /// Whether its timer has given a server its role.
    pub(super) fn has_timed_out(self, id: NodeId) -> bool {
        self.past.important.last_of(id).is_some_and(|event| {
            matches!(event.kind, EventKind::Fact(Fact::RoleChanged { why: RoleReason::ElectionTimeout, .. }))
        })
    }

    /// Whether its timer has just made a server a candidate, and nobody has answered. Its ring is already full again.
    pub fn has_just_timed_out(self, node: &Node<Switchable>) -> bool {
        self.has_timed_out(node.id())
            && self.latest_facts(node.id()).any(|fact| matches!(fact, Fact::RoleChanged { .. }))
            && node.votes_granted().chain(node.votes_denied()).all(|id| id == node.id())
    }
}

/// Finds the end of a leadership among the changes of state that follow its election.
fn end_of_leadership<'a>(leader: NodeId, changes: impl Iterator<Item = &'a Event>) -> Option<&'a Event> {
    for event in changes.filter(|event| event.node == Some(leader)) {
        match event.kind {
            EventKind::Pause | EventKind::Resume => {}
            EventKind::Crash { .. } | EventKind::Fact(Fact::RoleChanged { from: RoleName::Leader, .. }) => {
                return Some(event);
            }
            // A recording has a gap here, and the end may lie in it.
            _ => return None,
        }
    }
    None
}

/// Whether a server leads a term that a later leader has ended. If that leader is gone, its entries or its votes
/// still prove it.
pub fn is_deposed(world: &World, node: &Node<Switchable>) -> bool {
    if node.role() != RoleName::Leader {
        return false;
    }
    let term = node.current_term();
    world.leading().is_some_and(|latest| term < latest.current_term())
        || world
            .machines()
            .iter()
            .any(|machine| term < log_of(machine).last().term || was_elected_after(world, machine, node))
}

/// Whether a server that is no longer a candidate has the votes of a majority, in a later term than this leader's.
fn was_elected_after(world: &World, machine: &Machine, leader: &Node<Switchable>) -> bool {
    let (term, _) = vote_of(machine);
    let has_voted = |voter| world.machine(voter).map(vote_of) == Some((term, Some(machine.id())));
    term > leader.current_term()
        && machine.node().is_none_or(|node| node.role() != RoleName::Candidate)
        && leader.configuration().decides(0, has_voted)
}

/// Returns the leader that a follower accepts only because both have missed a later election.
pub(crate) fn followed_old_leader(world: &World, node: &Node<Switchable>) -> Option<NodeId> {
    let leader = world.machine(node.leader()?)?.node()?;
    let follows = node.role() == RoleName::Follower && node.current_term() == leader.current_term();
    (follows && is_deposed(world, leader)).then_some(leader.id())
}

/// Whether the change of members that the leader has begun removes this voter, which may be the leader itself.
pub fn is_leaving(world: &World, id: NodeId) -> bool {
    world.leading().is_some_and(|leader| {
        let members = leader.configuration();
        (members.outgoing().contains(&id) || id == leader.id())
            && !members.voters().contains(&id)
            && !members.learners().contains(&id)
    })
}

/// Returns why a follower does not ask for votes. `None` for any other server.
pub fn following(world: &World, machine: &Machine) -> Option<Following> {
    let node = machine.node().filter(|node| node.role() == RoleName::Follower)?;
    Some(if node.forgets().is_some() {
        Following::LostDisk
    } else if !node.may_campaign() {
        Following::NoVote
    } else if machine.status() == Status::Paused {
        Following::Paused
    } else if let Some(leader) = node.leader() {
        Following::Leader { leader, silence: silence(world, node, leader) }
    } else {
        Following::NoLeader
    })
}

/// Returns the leader that a server follows and hears: both run, and are in the same term. A learner follows too.
pub(crate) fn heard_leader<'a>(world: &'a World, machine: &Machine) -> Option<&'a Node<Switchable>> {
    let follower = machine.node().filter(|node| node.role() == RoleName::Follower)?;
    let leader = world.machine(follower.leader()?)?.node()?;
    let hears = machine.status() == Status::Running
        && leader.current_term() == follower.current_term()
        && silence(world, follower, leader.id()).is_none();
    hears.then_some(leader)
}

/// Returns why a follower no longer hears this leader. `None` if it does, or if nothing is known of the leader.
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
pub(super) fn known(world: &World, id: NodeId) -> Option<&Machine> {
    world.machine(id).filter(|machine| machine.boots() > 0)
}
