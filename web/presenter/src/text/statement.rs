//! The states and the news of the account, each as one short sentence.
//!
//! A sentence begins with a fact about this run, and most end with the rule of Raft behind it, or with what to do. Where
//! Raft cannot keep its promises, such a rule may be false, so those statements have a second sentence without it.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::{Status, World};
use mini_raft_course::what_if::safety::keeps_promises;

use super::{literals, names, number_word, vote};
use crate::account::news::News;
use crate::account::states::State;
use crate::account::tally::Quorum;

/// Maximum number of characters of a key or a value.
const WORD_MAX: usize = 12;

/// Returns what a screen reader says about a state that stops the cluster. It has no counts, so it is said only once.
pub fn obstacle(state: &State) -> &'static str {
    match state {
        State::TooFewRunning { .. } => "Too few servers are running to form a majority.",
        State::DisksLost { .. } => "So many servers have lost their disks that the rest are no majority.",
        State::Disconnected => "With these broken links, no server can get the votes of a majority.",
        State::TooSlow(_) => "Messages are too slow for an election.",
        _ => "",
    }
}

pub fn state(state: &State, world: &World) -> String {
    let is_sound = keeps_promises(world);
    match *state {
        State::TooFewRunning { running, voters, has_lost_disks, missing } => {
            let fact = match (running, has_lost_disks) {
                (0, false) => "No server is running.".to_owned(),
                (0, true) => "No server is running with an intact disk.".to_owned(),
                (1, false) => format!("Only 1 of {voters} servers is running."),
                (1, true) => format!("Only 1 of {voters} servers is running with an intact disk."),
                (_, false) => format!("Only {running} of {voters} servers are running."),
                (_, true) => format!("Only {running} of {voters} servers are running with an intact disk."),
            };
            let lacking = number_word(voters / 2 + 1 - running);
            match missing {
                _ if !is_sound => fact,
                None => format!("{fact} A change needs a majority: bring back {lacking}."),
                Some(Status::Paused) => format!("{fact} A change needs a majority: resume {lacking}."),
                Some(_) => format!("{fact} A change needs a majority: restart {lacking}."),
            }
        }
        State::DisksLost { lost, voters } if is_sound => format!(
            "{lost} of {voters} servers have lost their disks, and the rest are no majority: go back in time."
        ),
        State::DisksLost { lost, voters } => format!("{lost} of {voters} servers have lost their disks."),
        State::Disconnected => "No server can get the votes of a majority: heal a link.".to_owned(),
        State::TooSlow(_) => {
            "Messages are too slow for an election: lower the latency, or make the timers longer.".to_owned()
        }
        State::Candidate { node, votes, quorum: Some(Quorum { needed, .. }), has_timed_out } => {
            match has_timed_out {
                true => format!("{node} times out and asks for votes: it has {votes} and needs {needed}."),
                false => format!("{node} asks for votes: it has {votes} and needs {needed}."),
            }
        }
        State::Candidate { node, votes, .. } => {
            format!("{node} asks for votes: it has {votes} and needs most old and most new voters.")
        }
        State::PreCandidate { node } => {
            format!("{node} times out and asks whether it could win an election.")
        }
        State::Rivals { ref nodes, .. } if is_sound => {
            format!("{} ask for votes, and at most one can win.", names(nodes))
        }
        State::Rivals { ref nodes, .. } => format!("{} ask for votes.", names(nodes)),
        State::SplitVote { term, .. } => {
            format!("A split vote: no candidate of term {term} has a majority, so they wait for a timer.")
        }
        State::Refused { node } => vote::too_many_refuse(node),
        State::Copying { leader, ref op, quorum: Quorum { needed, voters } } => match voters {
            1 => format!("{leader} stores {}: alone, it is its own majority.", change(op)),
            _ => format!("{leader} copies {} to the others, and waits for {needed} of {voters}.", change(op)),
        },
        State::Joint { leader, old, new } if is_sound => {
            format!("{leader} changes the voters from {old} to {new}, and needs a majority of both groups.")
        }
        State::Joint { leader, old, new } => format!("{leader} changes the voters from {old} to {new}."),
        State::Behind { node, leader } => format!("{node} is behind, so {leader} sends what it lacks."),
        State::LeaderCutOff { leader } if is_sound => {
            format!("The leader, {leader}, cannot reach a majority, so it commits nothing new.")
        }
        State::LeaderCutOff { leader } => format!("The leader, {leader}, cannot reach a majority."),
        State::OldLeader { old, new } if is_sound => {
            format!("{old} is cut off and still acts as the leader, but only {new} can commit a new change.")
        }
        State::OldLeader { old, .. } => format!("{old} is cut off and still acts as the leader."),
        State::CandidateCutOff { node, .. } if is_sound => {
            format!("{node} cannot reach a majority, so it asks for votes in vain.")
        }
        State::CandidateCutOff { node, .. } => format!("{node} cannot reach a majority."),
        State::FollowerCutOff { node, leader } => {
            format!("The link from {leader} to {node} is broken, so no heartbeat gets through.")
        }
        State::LeaderPaused { leader } => format!("The leader, {leader}, is paused and sends no heartbeats."),
        State::Unanswered { by } => format!("Your request waits for {by}, which is not running."),
        // The timers of real servers are unknown, so the stage has no rings.
        State::NoLeader if world.record().is_some() => {
            "There is no leader, so each server waits for its timer.".to_owned()
        }
        State::NoLeader => {
            "There is no leader, so each server waits for its timer: the ring around it.".to_owned()
        }
        State::Degraded { leader, running, voters } => format!(
            "{leader} is the leader, and {running} of {voters} servers are running: still a majority."
        ),
        State::Leading { leader } if world.machines().len() == 1 => {
            format!("{leader} is the leader: alone, it is its own majority.")
        }
        State::Leading { leader } => {
            format!("{leader} is the leader, and its heartbeats restart the timers.")
        }
    }
}

pub fn news(news: &News, world: &World) -> String {
    worded(news, keeps_promises(world))
}

/// Like [`news`], without the rule behind it.
pub fn bare_news(news: &News) -> String {
    worded(news, false)
}

fn worded(news: &News, is_sound: bool) -> String {
    match *news {
        News::Violation => "The checks find a violation: a promise of Raft is broken.".to_owned(),
        News::Requested { ref op } => format!("You send {}.", change(op)),
        News::Crashed { node, was_leader: true } => {
            format!("The leader, {node}, has crashed, so its heartbeats stop.")
        }
        News::Crashed { node, .. } if is_sound => {
            format!("{node} has crashed, but a majority is enough to go on.")
        }
        News::Crashed { node, .. } => format!("{node} has crashed."),
        News::Restarted { node, is_empty: false } => {
            format!("{node} restarts as a follower, with the log on its disk.")
        }
        News::Restarted { node, is_empty: true } => format!("{node} restarts with an empty disk."),
        News::Wiped { node } if is_sound => {
            format!("{node} loses its disk, so it counts towards no majority.")
        }
        News::Wiped { node } => format!("{node} loses its disk."),
        News::Paused { node } => format!("{node} pauses, which looks like a crash to the others."),
        News::Resumed { node } => format!("{node} goes on after its pause."),
        News::Cut { from, to, both: true } => {
            format!("The link between {from} and {to} breaks, and nobody is told.")
        }
        News::Cut { from, to, both: false } => {
            format!("The link from {from} to {to} breaks, and nobody is told.")
        }
        News::Partitioned if is_sound => {
            "Several links break, and only a majority can still decide.".to_owned()
        }
        News::Partitioned => "Several links break.".to_owned(),
        News::Healed { link: Some((one, other)) } => format!("The link between {one} and {other} heals."),
        News::Healed { link: None } if is_sound => "The links heal, and the later term wins.".to_owned(),
        News::Healed { link: None } => "The links heal.".to_owned(),
        News::Dropped => "A message is dropped: whoever gets no answer tries again.".to_owned(),
        News::Transfer { from, to } => format!("{from} begins to hand its leadership to {to}."),
        News::ChangeAsked { ref add, ref remove, ref learners } => {
            let named = |nodes: &[NodeId]| (!nodes.is_empty()).then(|| names(nodes));
            match (named(add), named(remove), named(learners)) {
                (Some(add), None, None) => format!("The leader is asked to add {add}."),
                (None, Some(remove), None) => format!("The leader is asked to remove {remove}."),
                (Some(add), Some(remove), None) => {
                    format!("The leader is asked to add {add}, and remove {remove}.")
                }
                (None, None, Some(learners)) => {
                    format!("The leader is asked to let {learners} only follow the log.")
                }
                _ => "The leader is asked to change both the voters and the learners.".to_owned(),
            }
        }
        News::ChangeRefused { leader, refusal } => format!("{leader} keeps the members: {refusal}."),
        News::MembersCommitted { leader, voters, learners } => match (voters, learners) {
            (1, 0) => format!("{leader} commits a list of members with 1 voter."),
            (_, 0) => format!("{leader} commits a list of members with {voters} voters."),
            (1, _) => {
                format!("{leader} commits a list of members with 1 voter, and {learners} without a vote.")
            }
            _ => format!(
                "{leader} commits a list of members with {voters} voters, and {learners} without a vote."
            ),
        },
        News::Retired { node } => format!("The leader, {node}, is removed from the voters, and steps down."),
        News::Won { node, term, votes } => match (votes, is_sound) {
            (1, true) => format!("{node} becomes the leader of term {term} with 1 vote, a majority."),
            (_, true) => format!("{node} becomes the leader of term {term} with {votes} votes, a majority."),
            (1, false) => format!("{node} becomes the leader of term {term} with 1 vote."),
            (_, false) => format!("{node} becomes the leader of term {term} with {votes} votes."),
        },
        News::Deposed { node, by, term } => {
            format!("The leader, {node}, hears of term {term} from {by}, and steps down.")
        }
        News::Resigned { node } => format!("The leader, {node}, hears from no majority, and steps down."),
        News::Replaced { node, count } => match (count, is_sound) {
            (1, true) => {
                format!("{node} drops 1 entry to match the leader's log: nothing committed is lost.")
            }
            (_, true) => {
                format!("{node} drops {count} entries to match the leader's log: nothing committed is lost.")
            }
            (1, false) => format!("{node} drops 1 entry to match the leader's log."),
            (_, false) => format!("{node} drops {count} entries to match the leader's log."),
        },
        News::SnapshotInstalled { node } => {
            format!("{node} catches up with a snapshot: a copy of all the data.")
        }
        News::Committed { leader, ref op } if is_sound => {
            format!("{leader} commits {}: a majority has it, so it is final.", change(op))
        }
        News::Committed { leader, ref op } => format!("{leader} commits {}.", change(op)),
    }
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
