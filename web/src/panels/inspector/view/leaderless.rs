//! The inspector while there is no leader: the election that is under way, or the reasons why no node can win one.

use mini_raft_core::raft::{Clause, Fact, Node, NodeId, RoleName, Switchable, VoteRefusal};
use mini_raft_core::sim::{Machine, Status, World};
use mini_raft_course::what_if::ballot::Ballot;

use super::{InspectorView, Why, campaign};
use crate::model::election::{best_ballot, candidates, has_lost_disk, slow_network};
use crate::text;

const MAJORITY: Clause = Clause {
    section: "§5.2",
    rule: "A candidate wins with the votes of a majority of the whole cluster, those that are down counted too.",
};

/// Returns the view while there is no leader.
pub(super) fn view(world: &World) -> InspectorView {
    let asking: Vec<&Node<Switchable>> = candidates(world).collect();
    let slow = slow_network(world);
    let starts = Fact::ElectionTimedOut { leader: None }.clause();
    let (heading, question, answer, rule) = match best_ballot(world) {
        Some(ballot) if ballot.could_win && slow.is_some() => {
            let times = slow.map(|slow| text::slow_votes(slow.round_trip, slow.timeout));
            let answer = format!("{}. {}", text::capital(times.unwrap_or_default()), text::SPEED_UP);
            ("Messages are too slow", "Why do elections fail?", answer, starts)
        }
        Some(ballot) if ballot.could_win && asking.is_empty() => {
            ("Nobody leads at the moment", "What happens now?", who_will_ask(world), starts)
        }
        Some(ballot) if ballot.could_win => {
            let states: Vec<String> = asking.iter().map(|node| vote_count(node)).collect();
            let answer = format!(
                "{}. If nobody gets enough, they ask again once their timers run out.",
                states.join("; "),
            );
            ("An election is under way", "Who will lead?", answer, campaign::majority(false))
        }
        ballot => {
            let answer = match ballot {
                Some(ballot) => why_nobody_can_win(world, &ballot),
                None => format!("No node may stand for election: {}.{}", obstacles(world), lost_disks(world)),
            };
            ("Nobody can be elected", "Why can nobody be elected?", answer, MAJORITY)
        }
    };
    InspectorView {
        heading: heading.to_owned(),
        why: Some(Why::new(question, answer, rule)),
        ..InspectorView::default()
    }
}

fn who_will_ask(world: &World) -> String {
    let mut answer =
        "No node asks for votes yet. The first whose election timer runs out will do so".to_owned();
    if let Some(first) = first_to_time_out(world) {
        answer += &format!("; that will probably be {first}");
    }
    answer + "."
}

/// Explains why even the node with the best chance cannot win.
fn why_nobody_can_win(world: &World, ballot: &Ballot) -> String {
    let (needed, granted) = (ballot.needed, ballot.granted());
    let mut answer = format!(
        "A candidate needs {needed} of {} votes, and no node can get more than {}, its own counted ({}).",
        ballot.votes.len(),
        granted.len(),
        text::names(&granted),
    );
    for (voter, why) in ballot.refused().filter(|(_, why)| *why != VoteRefusal::LostDisk) {
        answer += &format!(" {voter} would refuse {}: {}.", ballot.node, text::refusal(&why));
    }
    let remembers =
        |voter: &NodeId| world.machine(*voter).is_some_and(|machine| !has_lost_disk(world, machine));
    let is_lost = ballot.votes.iter().filter(|(voter, _)| remembers(voter)).count() < needed;
    let obstacles = obstacles(world);
    if !is_lost && !obstacles.is_empty() {
        let missing = needed.saturating_sub(granted.len()).max(1);
        answer += &format!(" At least {missing} more must come back: {obstacles}.");
    }
    answer += &lost_disks(world);
    if is_lost {
        answer += " So no leader can ever be elected: go back to an earlier moment.";
    }
    answer
}

/// Describes how many votes a candidate has.
fn vote_count(node: &Node<Switchable>) -> String {
    let (votes, term) = match node.role() {
        RoleName::Candidate => ("votes", format!("in term {}", node.current_term())),
        _ => ("pre-votes", format!("to stand in term {}", node.current_term().next())),
    };
    let (granted, needed) = (node.votes_granted().count(), node.configuration().quorum());
    format!("{} has {} {term}", node.id(), text::of_needed(granted, needed, votes))
}

/// Names the nodes that have no vote because they lost their disks, in a separate sentence. Returns an empty text if
/// there are none.
fn lost_disks(world: &World) -> String {
    let lost = world.machines().iter().filter(|machine| has_lost_disk(world, machine));
    let lost: Vec<NodeId> = lost.map(Machine::id).collect();
    match &lost[..] {
        [] => String::new(),
        [one] => format!(" {one} has no vote, since it lost its disk."),
        many => format!(" {} have no vote, since they lost their disks.", text::names(many)),
    }
}

/// Lists what keeps nodes from voting, each with the action that ends it.
fn obstacles(world: &World) -> String {
    let of = |status| -> Vec<NodeId> {
        let machines = world.machines().iter().filter(|machine| machine.status() == status);
        machines.filter(|machine| !has_lost_disk(world, machine)).map(Machine::id).collect()
    };
    let mut parts = Vec::new();
    for (nodes, state) in [(of(Status::Crashed), "down (restart)"), (of(Status::Paused), "paused (resume)")] {
        if !nodes.is_empty() {
            parts.push(format!("{} {state}", text::subject(&nodes, "is", "are")));
        }
    }
    if world.network().links().any(|(_, _, link)| link.cut) {
        parts.push("links are cut (heal)".to_owned());
    }
    parts.join("; ")
}

fn first_to_time_out(world: &World) -> Option<NodeId> {
    let running = world.machines().iter().filter(|machine| machine.status() == Status::Running);
    running
        .filter_map(|machine| {
            let timer = machine.node()?.election_timer()?;
            Some((machine.to_world(timer.deadline), machine.id()))
        })
        .min()
        .map(|(_, id)| id)
}
