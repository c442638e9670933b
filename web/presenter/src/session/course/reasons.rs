//! Why each choice of a computed question is right or wrong, in a sentence.

use mini_raft_core::lesson::{Lesson, Mark, Question, RightAnswer};
use mini_raft_core::raft::{EntryId, Fact, NodeId, RoleName};
use mini_raft_core::scenario::EventLike;
use mini_raft_core::sim::{Event, EventKind, World};
use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::Attempt;
use mini_raft_course::decision::{Case, Decision};
use mini_raft_course::what_if::ballot::{Ballot, ballot};
use serde_json::Value;

use crate::analysis::commit::fate;
use crate::analysis::tally::majority_of;
use crate::analysis::votes::would_miss;
use crate::text::entry::risk_briefly;
use crate::text::{TWO_MAJORITIES, sentences, vote, what_if};
use crate::{tr, trn};

/// Returns everything that a student can mark, each with its reason. This plays the lesson's run.
pub(super) fn reasons(lesson: &Lesson) -> Vec<(Mark, String)> {
    let question = &lesson.prediction.answer;
    let answer = lesson.answer();
    let run = match question {
        // The cards before the question may have added entries or servers to choose from.
        Question::Removed(_) | Question::Nodes(_) => Attempt::run_at_question(lesson),
        _ => lesson.when_asked(),
    };
    let world = run.world();
    let mut reasons = Vec::new();
    for mark in question.marks(world) {
        let is_right = answer.as_ref().is_some_and(|answer| includes(answer, mark));
        reasons.push((mark, reason(lesson, world, mark, is_right)));
    }
    reasons
}

fn includes(answer: &RightAnswer, mark: Mark) -> bool {
    match (answer, mark) {
        (RightAnswer::Nodes(nodes), Mark::Node(node)) => nodes.contains(&node),
        (RightAnswer::Entries(_, entries), Mark::Entry(entry)) => entries.contains(&entry),
        (RightAnswer::Marks(marks), _) => marks.contains(&mark),
        _ => false,
    }
}

/// Says why a mark belongs to the right answer, or why it does not.
fn reason(lesson: &Lesson, world: &World, mark: Mark, is_right: bool) -> String {
    match (&lesson.prediction.answer, mark) {
        (Question::CouldWin(_), Mark::Node(node)) => {
            let Some(machine) = world.machine(node) else { return String::new() };
            sentences([of_ballot(&ballot(world, machine)), what_if::once_back(world, machine)])
        }
        (Question::CouldBeLost(node), Mark::Entry(entry)) => risk_briefly(&fate(world, *node, entry)),
        (Question::Removed(node), _) if is_right => {
            tr!("{node} removes it to match a leader's log.")
        }
        (Question::Removed(node), Mark::Entry(entry)) => why_kept(lesson, *node, entry),
        (Question::Nodes(event), Mark::Node(node)) if has_field(event, "role", "leader") => {
            if is_right {
                tr!("It wins the election.")
            } else {
                why_not_elected(lesson, node)
            }
        }
        (_, Mark::Node(_)) if is_right => tr!("Yes, it does in this run."),
        (_, Mark::Node(_)) => tr!("No, not in this run."),
        (_, Mark::CommitIndex(_)) if is_right => tr!("The commit index is only in memory."),
        (_, Mark::CommitIndex(_)) => tr!("The snapshot on its disk goes up to this index."),
        (_, Mark::Entry(_) | Mark::Vote(..)) if is_right => tr!("It is not on the disk yet."),
        (_, Mark::Entry(_) | Mark::Vote(..)) => tr!("It is on the disk."),
    }
}

/// Says why a server does not remove an entry from its log.
fn why_kept(lesson: &Lesson, node: NodeId, entry: EntryId) -> String {
    let mut run = lesson.run();
    run.run_until(lesson.until, &mut Vec::new());
    match run.world().leading() {
        Some(leader) if leader.id() != node && leader.log().holds(entry) => {
            tr!("The leader has the same entry, so nothing conflicts.")
        }
        _ => tr!("{node} keeps it."),
    }
}

/// Says why a server does not become the leader.
fn why_not_elected(lesson: &Lesson, node: NodeId) -> String {
    let Some(winners) = lesson.answer() else { return String::new() };
    for event in events(lesson).iter().filter(|event| event.node == Some(node)) {
        match event.kind {
            EventKind::Fact(Fact::RoleChanged { from, to, .. }) if [from, to] != [RoleName::Follower; 2] => {
                break;
            }
            EventKind::Vote { candidate, .. } if includes(&winners, Mark::Node(candidate)) => {
                return tr!("Its timer was still running when {candidate} asked.");
            }
            _ => {}
        }
    }
    tr!("It is not elected.")
}

/// Says why a server must not decide like this. The sentence follows the rule that gives the right decision.
pub(super) fn why_not_decision(case: &Case, wrong: &AnswerPart) -> String {
    match (wrong, &case.decision) {
        (AnswerPart::Decision(Decision::RefuseEntries), _) => {
            tr!("You may refuse only if the term is old, or the entry before does not match.")
        }
        (&AnswerPart::Decision(Decision::CommitIndex(index)), Decision::CommitIndex(right))
            if index > *right =>
        {
            if case.server.log.contains(&EntryId { index, term: case.server.term }) {
                tr!("You do not know that a majority has entry {index}.")
            } else {
                tr!("Entry {index} is from an older term, so its copies do not count.")
            }
        }
        _ => tr!("That breaks this rule."),
    }
}

/// Says why the student's number is wrong, where `count` is the right one.
pub(super) fn why_not_number(lesson: &Lesson, typed: u64, count: u64) -> String {
    let servers = lesson.start.scenario.setup.nodes as usize;
    let is_too_few = typed < count;
    if counts_answers_before_commit(lesson) && count + 1 == majority_of(servers) as u64 {
        if is_too_few {
            tr!(
                "With the leader, that is only {copies} of {servers} servers: not a majority.",
                copies = typed + 1
            )
        } else {
            tr!("A majority is enough, and the leader counts itself too.")
        }
    } else if count == 1 && own_votes(lesson) == servers {
        if is_too_few {
            tr!("A candidate votes for itself, and that vote counts.")
        } else {
            tr!("A second vote must come from another server, but each has already voted.")
        }
    } else if is_too_few {
        tr!("That is too few.")
    } else {
        tr!("That is too many.")
    }
}

fn counts_answers_before_commit(lesson: &Lesson) -> bool {
    let Question::Number { count, before: Some(end) } = &lesson.prediction.answer else { return false };
    has_field(count, "kind", "append-entries-reply") && has_field(end, "ev", "commit")
}

/// Returns how many servers vote for themselves in the term whose votes the question counts. 0 for other questions.
fn own_votes(lesson: &Lesson) -> usize {
    let Question::Number { count, .. } = &lesson.prediction.answer else { return 0 };
    if !has_field(count, "ev", "vote") || !count.fields().contains_key("for") {
        return 0;
    }
    let Some(term) = count.fields().get("term").and_then(Value::as_u64) else { return 0 };
    events(lesson).iter().filter(|event| event.term.0 == term && is_own_vote(event)).count()
}

fn is_own_vote(event: &Event) -> bool {
    matches!(event.kind, EventKind::Vote { candidate, .. } if event.node == Some(candidate))
}

fn has_field(pattern: &EventLike, name: &str, value: &str) -> bool {
    pattern.fields().get(name).is_some_and(|field| field == value)
}

/// Plays the lesson's run, and returns the events from the beginning of the lesson on.
fn events(lesson: &Lesson) -> Vec<Event> {
    let mut events = Vec::new();
    lesson.run().run_until(lesson.until, &mut events);
    events.retain(|event| event.at >= lesson.start.at);
    events
}

/// Says how many votes a server would get, and why they are too few. A ballot without votes means that the server
/// cannot stand for election.
fn of_ballot(ballot: &Ballot) -> String {
    if ballot.votes.is_empty() {
        return what_if::ballot(ballot);
    }
    let count = ballot.granted().len();
    let lack = if ballot.could_win {
        Vec::new()
    } else if count >= ballot.needed {
        vec![TWO_MAJORITIES.to_string()]
    } else {
        vote::missing_briefly(&would_miss(ballot))
    };
    sentences([trn!("It would get 1 vote.", "It would get {count} votes.", count)].into_iter().chain(lack))
}
