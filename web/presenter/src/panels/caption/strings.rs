//! The sentences of the caption.
//!
//! Each statement is one short sentence about the present. It begins with a fact about this run, and most end with a
//! lesson: the rule of Raft behind it, or what to do.

use mini_raft_core::kv::Op;
use mini_raft_core::sim::{Status, World};
use mini_raft_course::what_if::safety::keeps_promises;

use super::statement::{News, Quorum, State, Statement};
use crate::text::{literals, names, number_word, plural};

/// Maximum number of characters of a key or a value.
const WORD_MAX: usize = 12;
const ALONE: &str = ": alone, it is its own majority";

/// Returns the sentence of a statement. Where Raft cannot keep its promises, the lesson may be false, and is left out.
pub(super) fn wording(statement: &Statement, world: &World) -> String {
    let (fact, lesson) = match statement {
        Statement::State(state) => of_state(state, world),
        Statement::News(news) => of_news(news),
    };
    format!("{fact}{}.", if keeps_promises(world) { &lesson } else { "" })
}

/// Returns what a screen reader says about a state that stops the cluster. It has no counts, so it is said only once.
pub(super) fn announcement(state: &State) -> &'static str {
    match state {
        State::TooFewRunning { .. } => "Too few servers are running to form a majority.",
        State::DisksLost { .. } => "So many servers have lost their disks that the rest are no majority.",
        State::Disconnected => "With these broken links, no server can get the votes of a majority.",
        State::TooSlow(_) => "Messages are too slow for an election.",
        _ => "",
    }
}

fn of_state(state: &State, world: &World) -> (String, String) {
    let (fact, lesson): (String, &str) = match state {
        State::TooFewRunning { running, voters, has_lost_disks, missing } => {
            let intact = if *has_lost_disks { " with an intact disk" } else { "" };
            let fact = match running {
                0 => format!("No server is running{intact}"),
                1 => format!("Only 1 of {voters} servers is running{intact}"),
                _ => format!("Only {running} of {voters} servers are running{intact}"),
            };
            let has = |status| world.machines().iter().any(|machine| machine.status() == status);
            let lacking = voters / 2 + 1 - running;
            let mend = match missing {
                _ if lacking > 1 && has(Status::Paused) && has(Status::Crashed) => "bring back",
                Status::Paused => "resume",
                _ => "restart",
            };
            (fact, &format!(", but a change needs a majority: {mend} {}", number_word(lacking)))
        }
        State::DisksLost { lost, voters } => (
            format!("{lost} of {voters} servers have lost their disks"),
            ", and the rest are no majority: go back in time",
        ),
        State::Disconnected => ("No server can get the votes of a majority".to_owned(), ": heal a link"),
        State::TooSlow(_) => (
            "Messages are too slow for an election".to_owned(),
            ": lower the latency, or make the timers longer",
        ),
        State::Candidate { node, votes, quorum, has_timed_out } => (
            format!(
                "{node} {}asks for votes: it has {votes}",
                if *has_timed_out { "times out and " } else { "" }
            ),
            match quorum {
                Some(Quorum { needed, .. }) => &format!(" and needs {needed}"),
                None => " and needs most old and most new voters",
            },
        ),
        State::PreCandidate { node } => {
            (format!("{node} times out and asks whether it could win an election"), "")
        }
        State::Rivals { nodes, .. } => {
            (format!("{} ask for votes", names(nodes)), ", and at most one can win")
        }
        State::SplitVote { nodes, .. } => (
            format!("A split vote: none of the {} candidates has a majority", nodes.len()),
            ", so they wait for a timer",
        ),
        State::Refused { node } => (format!("Too many servers refuse to vote for {node}"), ""),
        State::Copying { leader, op, quorum: Quorum { voters: 1, .. } } => {
            (format!("{leader} stores {}", change(op)), ALONE)
        }
        State::Copying { leader, op, quorum: Quorum { needed, voters } } => (
            format!("{leader} copies {} to the others", change(op)),
            &format!(", and waits for {needed} of {voters}"),
        ),
        State::Joint { leader, old, new } => (
            format!("{leader} changes the voters from {old} to {new}"),
            ", and needs a majority of both groups",
        ),
        State::Behind { node, leader } => {
            (format!("{node} is behind"), &format!(", so {leader} sends what it lacks"))
        }
        State::LeaderCutOff { leader } => {
            (format!("The leader, {leader}, cannot reach a majority"), ", so it commits nothing new")
        }
        State::OldLeader { old, new } => (
            format!("{old} is cut off and still acts as the leader"),
            &format!(", but only {new} can commit a new change"),
        ),
        State::CandidateCutOff { node, .. } => {
            (format!("{node} cannot reach a majority"), ", so it asks for votes in vain")
        }
        State::FollowerCutOff { node, leader } => {
            (format!("The link from {leader} to {node} is broken, so no heartbeat gets through"), "")
        }
        State::LeaderPaused { leader } => {
            (format!("The leader, {leader}, is paused and sends no heartbeats"), "")
        }
        State::Unanswered { by } => (format!("Your request waits for {by}, which is not running"), ""),
        // The timers of real servers are unknown, so the stage has no rings.
        State::NoLeader if world.record().is_some() => {
            ("There is no leader".to_owned(), ", so each server waits for its timer")
        }
        State::NoLeader => {
            ("There is no leader".to_owned(), ", so each server waits for its timer: the ring around it")
        }
        State::Degraded { leader, running, voters } => (
            format!("{leader} is the leader, and {running} of {voters} servers are running"),
            ": still a majority",
        ),
        State::Leading { leader } => (
            format!("{leader} is the leader"),
            if world.machines().len() == 1 { ALONE } else { ", and its heartbeats restart the timers" },
        ),
    };
    (fact, lesson.to_owned())
}

fn of_news(news: &News) -> (String, String) {
    let (fact, lesson): (String, &str) = match news {
        News::Violation => ("The checks find a violation: a promise of Raft is broken".to_owned(), ""),
        News::Requested { op } => (format!("You send {}", change(op)), ""),
        News::Crashed { node, was_leader: true } => {
            (format!("The leader, {node}, has crashed"), ", so its heartbeats stop")
        }
        News::Crashed { node, was_leader: false } => {
            (format!("{node} has crashed"), ", but a majority is enough to go on")
        }
        News::Restarted { node, is_empty: false } => {
            (format!("{node} restarts as a follower, with the log on its disk"), "")
        }
        News::Restarted { node, is_empty: true } => (format!("{node} restarts with an empty disk"), ""),
        News::Wiped { node } => (format!("{node} loses its disk"), ", so it counts towards no majority"),
        News::Paused { node } => (format!("{node} pauses"), ", which looks like a crash to the others"),
        News::Resumed { node } => (format!("{node} goes on after its pause"), ""),
        News::Cut { from, to, both } => (
            match both {
                true => format!("The link between {from} and {to} breaks"),
                false => format!("The link from {from} to {to} breaks"),
            },
            ", and nobody is told",
        ),
        News::Partitioned => ("Several links break".to_owned(), ", and only a majority can still decide"),
        News::Healed { link: Some((one, other)) } => {
            (format!("The link between {one} and {other} heals"), "")
        }
        News::Healed { link: None } => ("The links heal".to_owned(), ", and the later term wins"),
        News::Dropped => ("A message is dropped".to_owned(), ": whoever gets no answer tries again"),
        News::Transfer { from, to } => (format!("{from} begins to hand its leadership to {to}"), ""),
        News::ChangeAsked { add, remove, learners } => {
            let changes =
                [("add", add, ""), ("remove", remove, ""), ("let", learners, " only follow the log")];
            let changes = changes.iter().filter(|(_, nodes, _)| !nodes.is_empty());
            let changes: Vec<String> =
                changes.map(|(verb, nodes, rest)| format!("{verb} {}{rest}", names(nodes))).collect();
            (format!("The leader is asked to {}", changes.join(", and ")), "")
        }
        News::ChangeRefused { leader, refusal } => (format!("{leader} keeps the members: {refusal}"), ""),
        News::MembersCommitted { leader, voters, learners } => {
            let voters = plural(*voters as u64, "voter", "voters");
            let others = if *learners > 0 { &format!(", and {learners} without a vote") } else { "" };
            (format!("{leader} commits a list of members with {voters}{others}"), "")
        }
        News::Retired { node } => {
            (format!("The leader, {node}, is removed from the voters, and steps down"), "")
        }
        News::Won { node, term, votes } => (
            format!(
                "{node} becomes the leader of term {term} with {}",
                plural(u64::from(*votes), "vote", "votes")
            ),
            ", a majority",
        ),
        News::Deposed { node, by, term } => {
            (format!("The leader, {node}, hears of term {term} from {by}, and steps down"), "")
        }
        News::Resigned { node } => {
            (format!("The leader, {node}, hears from no majority, and steps down"), "")
        }
        News::Replaced { node, count } => (
            format!("{node} drops {} to match the leader's log", plural(*count, "entry", "entries")),
            ": nothing committed is lost",
        ),
        News::SnapshotInstalled { node } => {
            (format!("{node} catches up with a snapshot: a copy of all the data"), "")
        }
        News::Committed { leader, op } => {
            (format!("{leader} commits {}", change(op)), ": a majority has it, so it is final")
        }
    };
    (fact, lesson.to_owned())
}

/// Names an operation, as the object of a sentence. Its key and its value are [`literals`].
fn change(op: &Op) -> String {
    let key = short(op.key());
    match op {
        Op::Set { value, .. } => {
            let assignment = format!("{key} = {}", short(value));
            let is_literal =
                literals(&assignment).first().is_some_and(|range| range.len() == assignment.len());
            if is_literal { assignment } else { format!("“{assignment}”") }
        }
        Op::Get { .. } => format!("a read of “{key}”"),
        Op::Delete { .. } => format!("the deletion of “{key}”"),
        Op::Append { .. } => format!("an addition to “{key}”"),
        Op::Cas { .. } => format!("a request about “{key}”"),
    }
}

fn short(word: &str) -> String {
    let mut signs = word.chars().map(|sign| if sign == '”' { '"' } else { sign });
    let start: String = signs.by_ref().take(WORD_MAX).collect();
    if signs.next().is_some() { start + "…" } else { start }
}
