//! Short explanations for lessons, without times and without the names of fields.

use mini_raft_core::raft::{Fact, Index, Node, NodeId, RoleName, Rule, Switchable, VoteRefusal};
use mini_raft_core::sim::{EventKind, Status, World};
use mini_raft_course::what_if::logs::log_of;

use super::{Past, Why, campaign};
use crate::text;

fn why(question: String, answer: impl Into<String>) -> Why {
    Why { question, answer: answer.into(), ..Why::default() }
}

/// Explains the role of a server. Returns `None` if it has lost its disk, which its main question explains.
pub(super) fn why_in_role(world: &World, past: Past, id: NodeId) -> Option<Why> {
    let machine = world.machine(id)?;
    let is_silent = || format!("Why is {id} silent?");
    let Some(node) = machine.node() else {
        return Some(why(is_silent(), "It has crashed. Until it restarts, it sends and answers nothing."));
    };
    if machine.status() == Status::Paused {
        return Some(why(is_silent(), "It is paused. Until it resumes, its messages wait for it."));
    }
    match node.role() {
        _ if node.forgets().is_some() => None,
        RoleName::Leader => campaign::why_leads(world, past, node).or_else(|| {
            let answer = format!("It won the election of term {}.", node.current_term());
            Some(why(format!("Why does {id} lead?"), answer))
        }),
        RoleName::Follower => Some(why_follows(world, node)),
        RoleName::PreCandidate | RoleName::Candidate => Some(why_not_won(world, past, node)),
    }
}

fn why_follows(world: &World, node: &Node<Switchable>) -> Why {
    let id = node.id();
    let answer = match node.leader().map(|leader| (leader, campaign::silence(world, node, leader))) {
        _ if !node.configuration().is_voter(id) => "It has no vote, so it cannot ask to lead.".to_owned(),
        Some((leader, None)) => {
            format!(
                "{leader} leads. Each heartbeat restarts the timer of {id}, so it does not ask for votes."
            )
        }
        Some((leader, Some(silence))) => format!(
            "It has not noticed yet that {leader} {}. If its timer runs out, it will ask for votes.",
            silence.words()
        ),
        None => {
            "It waits to hear from a leader. If its timer runs out first, it will ask for votes.".to_owned()
        }
    };
    why(format!("Why is {id} a follower?"), answer)
}

/// Counts a candidate's votes, and names together the servers whose votes are missing for the same reason.
fn why_not_won(world: &World, past: Past, node: &Node<Switchable>) -> Why {
    let (id, needed) = (node.id(), node.configuration().quorum());
    let granted: Vec<NodeId> = node.votes_granted().filter(|voter| *voter != id).collect();
    let has = match granted.len() {
        0 => "only its own".to_owned(),
        1 => format!("its own and that of {}", text::names(&granted)),
        _ => format!("its own and those of {}", text::names(&granted)),
    };
    let mut answer = match node.role() {
        RoleName::Candidate => format!("It needs {needed} votes, and has {has}."),
        _ => format!("Before it starts an election, it needs {needed} promises of a vote. It has {has}."),
    };
    let others = node
        .configuration()
        .all_voters()
        .into_iter()
        .filter(|voter| *voter != id && !granted.contains(voter));
    let mut missing: Vec<_> = others.map(|voter| (why_no_vote(world, past, node, voter), voter)).collect();
    while let Some(&(reason, _)) = missing.first() {
        let voters: Vec<_> =
            missing.extract_if(.., |(other, _)| *other == reason).map(|(_, voter)| voter).collect();
        answer += &format!(" {}.", text::subject(&voters, reason.0, reason.1));
    }
    why(format!("Why has {id} not won?"), answer)
}

/// Says why a candidate lacks this server's vote: the words after one name, and those after several.
fn why_no_vote(
    world: &World,
    past: Past,
    node: &Node<Switchable>,
    voter: NodeId,
) -> (&'static str, &'static str) {
    if !node.votes_denied().any(|other| other == voter) {
        let is_down = world.machine(voter).is_some_and(|machine| machine.node().is_none());
        return if is_down { ("is down", "are down") } else { ("has not answered", "have not answered") };
    }
    let refusal = past.events.iter().rev().find_map(|event| match &event.kind {
        EventKind::Fact(Fact::VoteRefused { candidate, why, .. }) => {
            (event.node == Some(voter) && *candidate == node.id()).then_some(*why)
        }
        _ => None,
    });
    match refusal {
        Some(VoteRefusal::LogNotUpToDate { .. }) => {
            ("refused: its log is more up-to-date", "refused: their logs are more up-to-date")
        }
        Some(VoteRefusal::AlreadyVoted { .. }) => ("had already voted", "had already voted"),
        Some(VoteRefusal::LeaderAlive { .. }) => {
            ("refused: it hears a leader", "refused: they hear a leader")
        }
        _ => ("refused", "refused"),
    }
}

/// Explains why the leader has not committed an entry of an earlier term. Returns `None` for any other entry.
pub(super) fn why_old_entry_waits(world: &World, node: NodeId, index: Index) -> Option<Why> {
    let entry = log_of(world.machine(node)?).get(index)?.id();
    let leader = world.leading().filter(|leader| leader.log().holds(entry))?;
    let (old, term) = (entry.term, leader.current_term());
    let has_rule = !world.setup().without.contains(&Rule::CommitOnlyCurrentTerm);
    (has_rule && old < term && world.committed().index < index).then(|| {
        let answer = format!(
            "It is from term {old}, and {} leads term {term}. Once a majority has stored an entry of term {term}, \
             this one is committed with it.",
            leader.id()
        );
        why(format!("Why is entry {index} not committed yet?"), answer)
    })
}
