//! The cases of *Be the server* are consistent, hard and not guessable, and what a mistake is said to cause does happen.
//!
//! `MINI_RAFT_CASES=3000` tests more cases.

use std::assert_matches;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Entry, EntryId, Fact, Index, NodeId, RoleName, Rule, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Event, EventKind, Machine};
use mini_raft_sim::scenario::{Scenario, Step};
use mini_raft_sim::servers::log_of;

use crate::answer::AnswerPart;
use crate::decision::{Case, Consequence, Content, Decision, Harm};
use crate::lesson::{Lesson, sheets};
use crate::syllabus::{Syllabus, Unit};

static CASES: LazyLock<Vec<(u64, Lesson, Case)>> = LazyLock::new(|| {
    #[allow(clippy::disallowed_methods, reason = "it changes how many cases are tested, and none of them")]
    let count = std::env::var("MINI_RAFT_CASES").map_or(150, |count| count.parse().expect("a number"));
    let case = |number| {
        let lesson = question(number);
        let case = lesson.case().expect("the question has a case");
        (number, lesson, case)
    };
    (1..=count).map(case).collect()
});

fn question(number: u64) -> Lesson {
    Syllabus::default().lesson(Unit::Decision(number)).expect("every number has a case")
}

/// Plays a scenario as somebody would who got it as a file.
fn played(scenario: &Scenario, until: Micros) -> (Run, Vec<Event>) {
    let scenario = Scenario::from_json(&scenario.to_json()).expect("the scenario can be read again");
    let mut events = Vec::new();
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
    run.run_until(until, &mut events);
    (run, events)
}

fn log(machine: &Machine) -> Vec<EntryId> {
    log_of(machine).iter_from(Index(1)).map(Entry::id).collect()
}

/// Figure 2, from nothing but what the card shows. With a rule, it makes the mistake of leaving that out.
fn by_hand(case: &Case, without: Option<Rule>) -> Decision {
    let (server, keeps) = (&case.server, |rule| without != Some(rule));
    let term_at = |index: Index| server.log.iter().find(|entry| entry.index == index).map(|entry| entry.term);
    match &case.content {
        Content::Vote { last } => {
            let is_free = case.term > server.term || server.voted_for.is_none_or(|vote| vote == case.from);
            let is_up_to_date = match keeps(Rule::LogUpToDateTerm) {
                true => (last.term, last.index) >= (server.last().term, server.last().index),
                false => last.index >= server.last().index,
            };
            let grants = case.term >= server.term
                && (is_free || !keeps(Rule::OneVotePerTerm))
                && (is_up_to_date || !keeps(Rule::LogUpToDate));
            if grants { Decision::GrantVote } else { Decision::RefuseVote }
        }
        Content::Entries { previous, entries, .. } => {
            let fits = previous.index == Index::ZERO
                || term_at(previous.index)
                    .is_some_and(|term| term == previous.term || !keeps(Rule::PrevLogChecked));
            if !fits || (case.term < server.term && keeps(Rule::StaleTermRejected)) {
                return Decision::RefuseEntries;
            }
            let conflict = entries.iter().find(|new| term_at(new.index).is_some_and(|term| term != new.term));
            let is_removed = |entry: &&EntryId| match without {
                Some(Rule::MatchingKept) => {
                    entry.index > previous.index.max(server.commit_index) && !entries.contains(entry)
                }
                Some(Rule::ConflictRemoved) => false,
                _ => conflict.is_some_and(|first| entry.index >= first.index),
            };
            Decision::AcceptEntries {
                removed: server.log.iter().filter(is_removed).map(|entry| entry.index).collect(),
            }
        }
        Content::Stored { .. } => {
            let followers = if keeps(Rule::CommitMajority) { 2 } else { 1 };
            let commits = |entry: &&EntryId| {
                case.matches().iter().filter(|(_, index)| *index >= entry.index).count() >= followers
                    && (entry.term == server.term || !keeps(Rule::CommitOnlyCurrentTerm))
            };
            let last = server.log.iter().rfind(commits).map_or(Index::ZERO, |entry| entry.index);
            Decision::CommitIndex(last.max(server.commit_index))
        }
    }
}

#[test]
fn a_case_is_a_moment_of_a_correct_run_and_shows_all_that_its_answer_needs() {
    for (number, lesson, case) in CASES.iter() {
        assert_eq!(lesson.answer(), Some(vec![AnswerPart::Decision(by_hand(case, None))]), "{number}");
        let (mut run, _) = played(&lesson.start.scenario, lesson.start.at);
        let machine = run.world().machine(case.server.id).expect("it exists");
        let node = machine.node().expect("it runs");
        let server = &case.server;
        assert_eq!(
            (node.current_term(), node.voted_for(), node.commit_index(), log(machine)),
            (server.term, server.voted_for, server.commit_index, server.log.clone()),
            "{number}: the stage shows the same server as the card"
        );
        assert!(run.world().flights().any(|flight| flight.arrives_at == case.at), "{number}");
        run.run_until(lesson.until, &mut Vec::new());
        assert!(run.checks().broken().is_empty() && run.world().setup().without.is_empty(), "{number}");
    }
    assert_eq!(question(2), CASES[1].1, "a number always gives the same case");
    assert!([0, u64::MAX].iter().all(|number| question(*number).case().is_some()));
}

/// Returns the mistake to which a hard case tempts.
fn trap(case: &Case) -> Option<Rule> {
    let rule = match (&case.content, &case.decision) {
        (Content::Vote { .. }, Decision::RefuseVote) => Rule::LogUpToDateTerm,
        (Content::Entries { .. }, Decision::AcceptEntries { .. }) => Rule::MatchingKept,
        (Content::Stored { .. }, _) => Rule::CommitOnlyCurrentTerm,
        _ => return None,
    };
    (by_hand(case, Some(rule)) != case.decision).then_some(rule)
}

#[test]
fn the_hard_cases_are_frequent_and_their_mistake_does_harm() {
    let mut counts: BTreeMap<Rule, usize> = BTreeMap::new();
    for (number, lesson, case) in CASES.iter() {
        let Some(rule) = trap(case) else { continue };
        *counts.entry(rule).or_default() += 1;
        let consequence = lesson.consequence(case, &|answer| *answer == by_hand(case, Some(rule)));
        assert!(consequence.is_some_and(|it| it.harm.is_some()), "{number}: {rule}");
    }
    // A third of the cases has each decision.
    assert!(counts.len() == 3 && counts.values().all(|count| count * 3 * 6 > CASES.len()), "{counts:?}");
}

/// Neither the kind of message nor the lengths of the logs tell the answer.
#[test]
fn no_answer_can_be_guessed() {
    let mut groups: BTreeMap<(&str, Option<bool>), BTreeMap<&str, usize>> = BTreeMap::new();
    for (_, _, case) in CASES.iter() {
        let (kind, answer) = match &case.decision {
            Decision::GrantVote => ("vote", "grant"),
            Decision::RefuseVote => ("vote", "refuse"),
            Decision::RefuseEntries => ("append", "refuse"),
            Decision::AcceptEntries { removed } => {
                ("append", if removed.is_empty() { "keep" } else { "remove" })
            }
            Decision::CommitIndex(index) => {
                ("commit", if *index == case.server.commit_index { "stay" } else { "move" })
            }
        };
        let is_shorter = case.content.last_index() < case.server.last().index;
        for group in [(kind, None), (kind, Some(is_shorter))] {
            *groups.entry(group).or_default().entry(answer).or_default() += 1;
        }
    }
    for ((kind, is_shorter), answers) in &groups {
        let share = answers.values().max().expect("it has one") * 100 / answers.values().sum::<usize>();
        let most = match (*kind, is_shorter) {
            (_, None) => 65,
            // A leader's last entry is of its own term. If a follower acknowledges it, only the majority can be missing.
            ("commit", Some(false)) => continue,
            _ => 80,
        };
        assert!(share <= most, "{groups:?}");
    }
}

#[test]
fn every_consequence_happens_after_the_wrong_decision_in_this_very_case() {
    let mut harms = 0;
    for (number, lesson, case) in CASES.iter() {
        assert_eq!(lesson.consequence(case, &|answer| *answer == case.decision), None, "{number}");
        let mut answers: Vec<Decision> = Vec::new();
        for answer in Rule::ALL.iter().map(|rule| by_hand(case, Some(*rule))) {
            if answer == case.decision || answers.contains(&answer) {
                continue;
            }
            if let Some(consequence) = lesson.consequence(case, &|other| *other == answer) {
                assert_eq!(by_hand(case, Some(consequence.rule)), answer, "{number}");
                assert_happens(*number, lesson, case, &consequence);
                if let (Decision::CommitIndex(index), Some(Harm::Lost { entry, .. })) =
                    (&answer, &consequence.harm)
                {
                    assert!(entry.index <= *index, "{number}: the student has committed the lost entry");
                }
                harms += usize::from(consequence.harm.is_some());
            }
            answers.push(answer);
        }
    }
    assert!(harms * 2 > CASES.len(), "{harms}");
}

fn assert_happens(number: u64, lesson: &Lesson, case: &Case, consequence: &Consequence) {
    let Some(harm) = &consequence.harm else { return };
    let logs_before = |scenario| -> Vec<_> {
        played(scenario, Micros(case.at.0 - 1)).0.world().machines().iter().map(log).collect()
    };
    assert_eq!(logs_before(&consequence.scenario), logs_before(&lesson.start.scenario), "{number}");
    let (run, events) = played(&consequence.scenario, consequence.scenario.until);
    let wins = |events: &[Event], node: NodeId, wanted: Option<Term>| {
        events.iter().filter(|event| event.node == Some(node)).any(|event| match event.kind {
            EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, term, .. }) => {
                wanted.map_or(event.at > case.at, |wanted| wanted == term)
            }
            _ => false,
        })
    };
    let applies = |node: Option<NodeId>, wanted: &Entry| {
        let is_it = |event: &&Event| matches!(&event.kind, EventKind::Apply { entry, .. } if entry == wanted);
        events.iter().filter(is_it).any(|event| node.is_none() || event.node == node)
    };
    let mut with_the_rule = consequence.scenario.clone();
    with_the_rule.setup.without.clear();
    let (right, right_events) = played(&with_the_rule, with_the_rule.until);
    let happens = match harm {
        Harm::Lost { winner, entry } => {
            wins(&events, *winner, None)
                && applies(None, entry)
                && run.world().machines().iter().all(|machine| !log(machine).contains(&entry.id()))
        }
        Harm::TwoLeaders { leaders, term } => {
            leaders[0] != leaders[1] && leaders.iter().all(|leader| wins(&events, *leader, Some(*term)))
        }
        Harm::Differs { ours, other, theirs } => {
            ours.index == theirs.index
                && ours.payload != theirs.payload
                && applies(Some(case.server.id), ours)
                && applies(Some(*other), theirs)
        }
        Harm::NotElected => {
            wins(&right_events, case.from, Some(case.term)) && !wins(&events, case.from, Some(case.term))
        }
    };
    assert!(happens, "{number}: {harm:?}");
    let crashes =
        events.iter().filter(|event| event.at > case.at && matches!(event.kind, EventKind::Crash { .. }));
    assert_eq!(crashes.filter_map(|event| event.node).collect::<Vec<_>>(), consequence.crashed, "{number}");
    assert_eq!(run.checks().broken().is_empty(), *harm == Harm::NotElected, "{number}: the checks agree");
    assert!(right.checks().broken().is_empty(), "{number}: with the rule, the same steps do no harm");
}

#[test]
fn each_trap_is_on_a_sheet_and_does_harm_there() {
    let mut rules = Vec::new();
    for (name, lesson) in sheets().into_iter().flat_map(|(_, sheet)| sheet.questions) {
        let Some(case) = lesson.case() else { continue };
        let consequence = lesson.consequence(&case, &|_| true).expect(&name);
        assert_matches!(consequence.harm, Some(Harm::Lost { .. }), "{name}");
        assert_happens(0, &lesson, &case, &consequence);
        rules.push(consequence.rule);
    }
    assert_eq!(rules, [Rule::MatchingKept, Rule::LogUpToDateTerm, Rule::CommitOnlyCurrentTerm]);
}

#[test]
fn what_a_scenario_does_after_the_case_is_not_a_consequence_of_the_answer() {
    for (name, mut lesson) in sheets().into_iter().flat_map(|(_, sheet)| sheet.questions) {
        let Some(case) = lesson.case() else { continue };
        let expected = lesson.consequence(&case, &|_| true);
        let command = Command::Crash { node: case.from.into() };
        lesson.start.scenario.steps.push(Step { at: case.at + Micros(1), command });
        assert_eq!(lesson.consequence(&case, &|_| true), expected, "{name}");
    }
}

#[test]
fn a_lesson_without_a_case_is_refused_with_the_reason() {
    let mistakes = |scenario: &str, answer: &str| {
        let file = format!(
            r#"{{ "version": 1, "title": "T", "idea": "I", "at_ms": 0, "until_ms": 1000, "steps": [],
                "scenario": {{ "version": 1, "nodes": 3, "until_ms": 1000 {scenario} }}, "cards": [{{ "say": "S" }}],
                "prediction": {{ "before": 2, "ask": "A", "because": "B", "answer": {{ {answer} }} }},
                "tasks": [{{ "say": "S", "when": {{ "leaders": 1 }}, "hints": ["H"], "solution": [], "wrong": [[]],
                    "until_ms": 1000 }}] }}"#
        );
        Lesson::from_json(&file)
            .and_then(|lesson| lesson.verify())
            .err()
            .map(|all| all.to_string())
            .unwrap_or_default()
    };
    assert_eq!(mistakes("", r#""decides": "node-1""#), "");
    for (scenario, answer, expected) in [
        ("", r#""decides": "node-3""#, "prediction.answer.decides"),
        ("", r#""decides": "node-1", "from_ms": 1001"#, "prediction.answer.from_ms"),
        ("", r#""decides": "node-1", "from_ms": 1000"#, "node-1 gets no RequestVote"),
        (r#", "without": ["log-up-to-date"]"#, r#""decides": "node-1""#, "leaves out no rule"),
    ] {
        let found = mistakes(scenario, answer);
        assert!(found.contains(expected), "{answer}: {found}");
    }
}
