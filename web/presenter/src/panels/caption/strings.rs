//! The sentences of the caption.
//!
//! Each statement has a fact about this run, and most have a lesson: the rule of Raft behind it, or what to do. A lesson
//! is timeless, so it stays the same when the fact turns into the past tense.

use mini_raft_core::kv::Op;
use mini_raft_core::sim::{Status, World};
use mini_raft_course::what_if::safety::keeps_promises;

use super::statement::{News, Quorum, State, Statement};
use crate::text::{self, literals, names, plural};

/// Maximum number of characters of a key or a value.
const WORD_MAX: usize = 12;

/// Whether a state still holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tense {
    Present,
    Past,
}

/// Returns the text of a statement.
pub(super) fn wording(statement: &Statement, tense: Tense, world: &World) -> String {
    match fact_and_lesson(statement, tense, world) {
        (fact, lesson) if lesson.is_empty() => fact,
        (fact, lesson) => format!("{fact} {lesson}"),
    }
}

/// Returns the two parts of the text. Where Raft cannot keep its promises, lessons may be false, and are empty.
pub(super) fn fact_and_lesson(statement: &Statement, tense: Tense, world: &World) -> (String, String) {
    let (fact, lesson) = match statement {
        Statement::State(state) => of_state(state, tense, world),
        Statement::News(news) => of_news(news),
    };
    (fact, if keeps_promises(world) { lesson } else { String::new() })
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

fn of_state(state: &State, tense: Tense, world: &World) -> (String, String) {
    let verb =
        |present: &'static str, past: &'static str| if tense == Tense::Present { present } else { past };
    let (is, are, has, can) =
        (verb("is", "was"), verb("are", "were"), verb("has", "had"), verb("can", "could"));
    let (asks, ask, cannot) = (verb("asks", "asked"), verb("ask", "asked"), verb("cannot", "could not"));
    // Advice makes sense only while the state lasts.
    let advice = |advice: &'static str| verb(advice, "");
    let (fact, lesson): (String, &str) = match state {
        State::TooFewRunning { running, voters, has_lost_disks, missing } => {
            let intact = if *has_lost_disks { " with an intact disk" } else { "" };
            let fact = match running {
                0 => format!("No server {is} running{intact}."),
                1 => format!("Only 1 of {voters} servers {is} running{intact}."),
                _ => format!("Only {running} of {voters} servers {are} running{intact}."),
            };
            let mend = if *missing == Status::Paused { " Resume a server." } else { " Restart a server." };
            return (fact, format!("Without a majority, no new change can be committed.{}", advice(mend)));
        }
        State::DisksLost { lost, voters } => (
            format!(
                "{lost} of {voters} servers {} lost their disks, and with them their votes.",
                verb("have", "had")
            ),
            advice("The rest can never be a majority: go back in time."),
        ),
        State::Disconnected => {
            let fact = format!("With these broken links, no server {can} get the votes of a majority.");
            return (
                fact,
                format!("Without one, no new change can be committed.{}", advice(" Heal a link.")),
            );
        }
        State::TooSlow(slow) if tense == Tense::Present => (
            format!("Messages are too slow: {}.", text::slow_votes(slow.round_trip, slow.timeout)),
            text::SPEED_UP,
        ),
        State::TooSlow(_) => ("Messages were too slow for an election.".to_owned(), ""),
        State::Candidate { node, votes, quorum, has_timed_out } => {
            let start = match has_timed_out {
                true => format!("The timer of {node} ran out, so it {asks} for votes"),
                false => format!("{node} {asks} for votes"),
            };
            let count = if tense == Tense::Present { format!(", and has {votes}") } else { String::new() };
            let rule = match quorum {
                Some(Quorum { needed, voters }) => {
                    format!("It takes a majority to lead: {needed} of {voters}.")
                }
                None => "It takes a majority of the old voters and a majority of the new ones.".to_owned(),
            };
            return (format!("{start}{count}."), rule);
        }
        State::PreCandidate { node } => (
            format!("The timer of {node} ran out, so it {asks} whether it could win an election."),
            "Only a majority's yes starts one.",
        ),
        State::Rivals { nodes, term } => (
            format!("{} {ask} for votes in the same term, {term}.", names(nodes)),
            "Each server has one vote, so at most one can win.",
        ),
        State::SplitVote { nodes, .. } => (
            format!(
                "A split vote: {} candidates {} the votes, and none {has} a majority.",
                nodes.len(),
                verb("share", "shared")
            ),
            "Timers are random, so that one server usually asks first next time.",
        ),
        State::Refused { node } => (
            format!("{node} asked for votes, but too many servers refused."),
            "A server votes once in a term, and never for a log that is behind its own.",
        ),
        State::Copying { leader, op, quorum: Quorum { voters: 1, .. } } => {
            (format!("{leader} {is} storing {}.", change(op)), "Alone, it is its own majority.")
        }
        State::Copying { leader, op, quorum: Quorum { needed, voters } } => {
            let fact = format!("{leader} {is} copying {} to the others.", change(op));
            let rule = "The leader's new entry counts once a majority has it";
            return (fact, format!("{rule}: {needed} of {voters}."));
        }
        State::Joint { leader, old, new } => (
            format!("{leader} {is} changing the voters, from {old} to {new}."),
            "Meanwhile, each decision needs a majority of the old voters and a majority of the new ones.",
        ),
        State::Behind { node, leader } => (
            format!("{node} {is} missing entries that the leader, {leader}, has committed."),
            "A leader sends each follower what it lacks.",
        ),
        State::LeaderCutOff { leader } => (
            format!("The leader, {leader}, {cannot} reach a majority."),
            "Without one, it commits nothing new. A follower that hears no heartbeat asks to lead.",
        ),
        State::OldLeader { old, new } => (
            format!(
                "{new} {} a later term, but {old} {is} cut off and still {} as the leader.",
                verb("leads", "led"),
                verb("acts", "acted")
            ),
            "Without a majority, it commits nothing new.",
        ),
        State::CandidateCutOff { node, term } => (
            format!("{node} {cannot} reach a majority, so it {asks} for votes in vain, in term {term}."),
            "Each try raises its term by one.",
        ),
        State::FollowerCutOff { node, leader } => (
            format!("The link from the leader, {leader}, to {node} {is} cut."),
            "A follower that hears no heartbeat asks to lead when its timer runs out.",
        ),
        State::LeaderPaused { leader } => (
            format!("The leader, {leader}, {is} paused, and {} no heartbeats.", verb("sends", "sent")),
            "A follower asks to lead when its timer runs out.",
        ),
        // The timers of real servers are unknown, so the stage has no rings.
        State::NoLeader if world.record().is_some() => (
            format!("There {is} no leader."),
            "A server whose timer runs out asks the others for their votes.",
        ),
        State::NoLeader => (
            format!("There {is} no leader."),
            "The ring around each server is a timer: when it runs out, that server asks the others for their votes.",
        ),
        State::Degraded { leader, running, voters } => (
            format!("{leader} {is} the leader, and {running} of {voters} servers {are} running."),
            "That is a majority, which is enough to go on.",
        ),
        State::Leading { leader } if world.machines().len() == 1 => {
            (format!("{leader} {is} the leader."), "Alone, it is its own majority.")
        }
        State::Leading { leader } => (
            format!("{leader} {is} the leader."),
            "Its heartbeats tell the followers that it is still there, and restart their timers.",
        ),
    };
    (fact, lesson.to_owned())
}

fn of_news(news: &News) -> (String, String) {
    let (fact, lesson): (String, &str) = match news {
        News::Violation => ("The checks found a violation: a promise of Raft was broken.".to_owned(), ""),
        News::Requested { op: op @ Op::Get { .. } } => {
            (format!("You sent {}.", change(op)), "The leader answers once it is sure that it still leads.")
        }
        News::Requested { op } => (
            format!("You sent {}.", change(op)),
            "A leader copies each change to the others, and needs a majority to commit it.",
        ),
        News::Crashed { node, was_leader: true } => (
            format!("The leader, {node}, crashed."),
            "A follower that hears no heartbeat asks to lead when its timer runs out.",
        ),
        News::Crashed { node, was_leader: false } => {
            (format!("{node} crashed."), "The others can go on as long as a majority is running.")
        }
        News::Restarted { node, is_empty: false } => (
            format!("{node} restarted as a follower, with the log on its disk."),
            "A leader sends each follower what it has missed.",
        ),
        News::Restarted { node, is_empty: true } => (
            format!("{node} restarted with an empty disk."),
            "A leader sends each follower what it has missed.",
        ),
        News::Wiped { node } => (
            format!("{node} lost its disk, with its log and its vote."),
            "A server that has forgotten its promises counts towards no majority.",
        ),
        News::Paused { node } => (
            format!("{node} was paused."),
            "A paused server forgets nothing, but to the others it looks crashed.",
        ),
        News::Resumed { node } => (format!("{node} went on where it was paused."), ""),
        News::Cut { from, to, both } => (
            match both {
                true => format!("The link between {from} and {to} was cut."),
                false => format!("The link from {from} to {to} was cut."),
            },
            "A cut link loses every message, and nobody is told.",
        ),
        News::Partitioned => (
            "Several links were cut.".to_owned(),
            "Only a server that still reaches a majority can win an election or commit a change.",
        ),
        News::Healed { link } => (
            link.map_or_else(
                || "Links were healed.".to_owned(),
                |(one, other)| format!("The link between {one} and {other} was healed."),
            ),
            "When servers meet again, the later term wins.",
        ),
        News::Dropped => (
            "A message was dropped.".to_owned(),
            "Raft expects that: a server that gets no answer tries again.",
        ),
        News::Transfer { from, to } => (format!("{from} began to hand its leadership to {to}."), ""),
        News::ChangeAsked { add, remove, learners } => {
            let changes =
                [("add", add, ""), ("remove", remove, ""), ("let", learners, " only follow the log")];
            let changes = changes.iter().filter(|(_, nodes, _)| !nodes.is_empty());
            let changes: Vec<String> =
                changes.map(|(verb, nodes, rest)| format!("{verb} {}{rest}", names(nodes))).collect();
            (
                format!("The leader was asked to {}.", changes.join(", and ")),
                "The list of members is in the log too.",
            )
        }
        News::ChangeRefused { leader, refusal } => {
            (format!("{leader} did not change the members: {refusal}."), "")
        }
        News::MembersCommitted { leader, voters, learners } => {
            let fact = format!(
                "{leader} committed a list of members with {}",
                plural(*voters as u64, "voter", "voters")
            );
            match learners {
                0 => (format!("{fact}."), "A majority is more than half of the voters."),
                _ => (
                    format!("{fact}, and {learners} without a vote."),
                    "A new server gets the log before its vote counts.",
                ),
            }
        }
        News::Retired { node } => (
            format!("The leader, {node}, was removed from the voters, and stepped down."),
            "The remaining voters elect a new one.",
        ),
        News::Won { node, term, votes } => (
            format!(
                "{node} got {}, and became the leader of term {term}.",
                plural(u64::from(*votes), "vote", "votes")
            ),
            "That was a majority.",
        ),
        News::Deposed { node, by, term } => (
            format!("The leader, {node}, heard of term {term} from {by}, and stepped down."),
            "A later term ends an earlier one.",
        ),
        News::Resigned { node } => {
            (format!("The leader, {node}, heard from no majority for too long, and stepped down."), "")
        }
        News::Replaced { node, count } => (
            format!(
                "{node} replaced {} that differed from the leader's log.",
                plural(*count, "entry", "entries")
            ),
            "Only what was never committed can be replaced.",
        ),
        News::SnapshotInstalled { node } => {
            (format!("{node} was far behind, so the leader sent it a snapshot: a copy of all the data."), "")
        }
        News::Committed { leader, op, holders } => (
            format!(
                "{leader} committed {} once {} had it.",
                change(op),
                plural(*holders as u64, "server", "servers")
            ),
            "That is a majority, and no crash can undo what is committed.",
        ),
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
