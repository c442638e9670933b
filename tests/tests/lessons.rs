//! Plays every lesson: what its cards say can be seen, its solutions achieve its tasks, and other attempts do not.

use mini_raft_core::judge::Standing;
use mini_raft_core::lesson::{Lesson, Question, RightAnswer, Task, builtin, library};
use mini_raft_core::raft::{EntryId, Node, NodeId, Switchable};
use mini_raft_core::run::Run;
use mini_raft_core::scenario::{Scenario, Step};
use mini_raft_core::sim::{Command, Machine, World};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;

/// Plays a task with these steps, and returns the run at its end. With a seed, the random events from the beginning of
/// the task on are different.
fn attempt(lesson: &Lesson, task: &Task, steps: &[Step], seed: Option<u64>) -> Run {
    let start = task.start.as_ref().unwrap_or(&lesson.start);
    let mut moments = start.scenario.moments();
    moments.extend(seed.map(|seed| (start.at, Command::Chance { seed })));
    moments.extend(steps.iter().map(|step| (step.at, step.command.clone())));
    let mut events = Vec::new();
    let mut run = Run::new(start.scenario.setup.clone(), moments, &mut events);
    run.watch_from(start.at, vec![task.when.clone()]);
    run.run_until(task.until, &mut events);
    run
}

fn lessons() -> impl Iterator<Item = (&'static str, Lesson)> {
    library().iter().map(|builtin| (builtin.stem, builtin.lesson()))
}

fn tasks(lesson: &Lesson) -> impl Iterator<Item = (usize, &Task)> {
    lesson.tasks.iter().enumerate().map(|(place, task)| (place + 1, task))
}

#[test]
fn every_solution_achieves_its_task() {
    for (stem, lesson) in lessons() {
        for (number, task) in tasks(&lesson) {
            let standing = attempt(&lesson, task, &task.solution, None).standing(0);
            assert!(matches!(standing, Some(Standing::Met(_))), "{stem}, task {number}: {standing:?}");
            let forbidden = task.solution.iter().find_map(|step| task.forbids(&step.command));
            assert_eq!(forbidden, None, "{stem}, task {number}");
        }
    }
}

/// Other random events do not achieve it either.
#[test]
fn neither_waiting_nor_a_wrong_attempt_achieves_a_task() {
    for (stem, lesson) in lessons() {
        for (number, task) in tasks(&lesson) {
            assert!(task.wrong.len() >= 2, "{stem}, task {number}");
            let nothing = Vec::new();
            for (place, steps) in [&nothing].into_iter().chain(&task.wrong).enumerate() {
                for seed in [None, Some(1), Some(2), Some(3)] {
                    let standing = attempt(&lesson, task, steps, seed).standing(0);
                    let is_met = matches!(standing, None | Some(Standing::Met(_)));
                    assert!(!is_met, "{stem}, task {number}, attempt {place}, {seed:?}: {standing:?}");
                }
            }
        }
    }
}

/// Reads steps. Unlike those in a lesson, they may name nodes that a student adds.
fn steps(json: &str) -> Vec<Step> {
    let scenario = format!(r#"{{ "version": 1, "nodes": 9, "until_ms": 10000, "steps": [{json}] }}"#);
    Scenario::from_json(&scenario).expect("steps without mistakes").steps
}

/// Returns how the first task of a lesson stands after these steps, all of which it must allow.
fn standing_after(stem: &str, json: &str) -> Standing {
    let lesson = builtin(stem).expect("it is in the library").lesson();
    let (task, steps) = (&lesson.tasks[0], steps(json));
    assert_eq!(steps.iter().find_map(|step| task.forbids(&step.command)), None, "{stem}");
    attempt(&lesson, task, &steps, None).standing(0).expect("a judge")
}

#[test]
fn another_way_to_the_goal_achieves_a_task() {
    for (stem, way, json) in [
        (
            "02_committed",
            "a smaller cluster",
            r#"{ "at_ms": 300, "do": "members", "remove": ["node-3", "node-4"] },
               { "at_ms": 600, "do": "crash", "node": "node-2" },
               { "at_ms": 600, "do": "crash", "node": "node-3" },
               { "at_ms": 600, "do": "crash", "node": "node-4" },
               { "at_ms": 620, "do": "set", "client": "you", "key": "x", "value": "1" }"#,
        ),
        (
            "02_committed",
            "the request is under way when the servers crash",
            r#"{ "at_ms": 300, "do": "set", "client": "you", "key": "x", "value": "1" },
               { "at_ms": 300, "do": "crash", "node": "node-3" },
               { "at_ms": 300, "do": "crash", "node": "node-4" }"#,
        ),
        (
            "05_entries_that_vanish",
            "the leader of a later term",
            r#"{ "at_ms": 500, "do": "transfer", "to": "node-1" },
               { "at_ms": 700, "do": "partition", "groups": [["node-0", "node-1"], ["node-2", "node-3", "node-4"]] },
               { "at_ms": 710, "do": "set", "client": "you", "key": "a", "value": "1", "to": "node-1" },
               { "at_ms": 1800, "do": "heal" }"#,
        ),
        (
            "08_last_word",
            "node-1 wins its second election",
            r#"{ "at_ms": 410, "do": "partition", "groups": [["node-0"], ["node-2"], ["node-1", "node-3", "node-4"]] },
               { "at_ms": 411, "do": "timeout", "node": "node-1" },
               { "at_ms": 412, "do": "timeout", "node": "node-1" },
               { "at_ms": 445, "do": "partition", "groups": [["node-0", "node-2"], ["node-3", "node-4"]] }"#,
        ),
        (
            "13_members",
            "a larger cluster",
            r#"{ "at_ms": 1500, "do": "members", "add": ["node-4"] },
               { "at_ms": 2500, "do": "crash", "node": "node-2" },
               { "at_ms": 2500, "do": "crash", "node": "node-3" }"#,
        ),
    ] {
        let standing = standing_after(stem, json);
        assert!(matches!(standing, Standing::Met(_)), "{stem}, {way}: {standing:?}");
    }
}

/// The task of lesson 13 is about the four servers with which it begins.
#[test]
fn a_server_that_was_added_does_not_count_as_switched_off() {
    let json = r#"{ "at_ms": 1500, "do": "members", "add": ["node-4"] },
                  { "at_ms": 2500, "do": "crash", "node": "node-2" },
                  { "at_ms": 2500, "do": "crash", "node": "node-4" }"#;
    assert!(matches!(standing_after("13_members", json), Standing::Open(_)));
}

#[test]
fn a_task_says_when_it_can_no_longer_be_achieved() {
    for (stem, why, json) in [
        ("06_who_may_win", "node-1 has caught up", r#"{ "at_ms": 310, "do": "timeout", "node": "node-0" }"#),
        ("07_majority_not_enough", "x is committed", ""),
        ("08_last_word", "x is committed before node-1 leads", r#"{ "at_ms": 410, "do": "heal" }"#),
        ("12_asked_twice", "the first leader has answered", ""),
    ] {
        let standing = standing_after(stem, json);
        assert!(matches!(standing, Standing::Failed(_)), "{stem}, {why}: {standing:?}");
    }
}

/// The first cards of lessons 3 and 5 ask to isolate the leader, and to send it a write.
#[test]
fn a_card_is_not_done_by_half_of_what_it_asks() {
    let no_write =
        r#"{ "at_ms": 600, "do": "partition", "groups": [["node-1", "node-2", "node-3", "node-4"]] }"#;
    let one_cut = r#"{ "at_ms": 600, "do": "cut", "from": "node-0", "to": "node-1" },
                     { "at_ms": 610, "do": "set", "client": "you", "key": "a", "value": "1" }"#;
    for stem in ["03_two_leaders", "05_entries_that_vanish"] {
        let lesson = builtin(stem).expect("it is in the library").lesson();
        for json in [no_write, one_cut] {
            let checks = lesson.cards[0].when.iter().cloned().collect();
            let run = lesson.start.play(&steps(json), checks, lesson.until).expect("a short run");
            assert!(matches!(run.standing(0), Some(Standing::Open(_))), "{stem}: {json}");
        }
    }
}

/// What a card says comes true after what the cards before it said.
#[test]
fn the_run_shows_what_the_cards_say() {
    for (stem, lesson) in lessons() {
        let mut run = lesson.run();
        let checks: Vec<_> = lesson.cards.iter().filter_map(|card| card.when.clone()).collect();
        run.watch_from(lesson.start.at, checks.clone());
        run.run_until(lesson.until, &mut Vec::new());
        let mut before = None;
        for (place, check) in checks.iter().enumerate() {
            let standing = run.standing(place);
            let Some(Standing::Met(at)) = standing else { panic!("{stem}: {check:?}: {standing:?}") };
            assert!(Some(at) >= before, "{stem}: {check:?} comes too early, at {at}");
            before = Some(at);
        }
    }
}

/// Returns the world at the moment at which a card is done. Lessons and cards are numbered from 1.
fn when_done(lesson: usize, card: usize) -> World {
    let lesson = library()[lesson - 1].lesson();
    let mut run = lesson.run();
    run.watch_from(lesson.start.at, lesson.cards[card - 1].when.iter().cloned().collect());
    let mut again = run.clone();
    run.run_until(lesson.until, &mut Vec::new());
    let Some(Standing::Met(at)) = run.standing(0) else { panic!("{}: card {card}", lesson.title) };
    again.run_until(at, &mut Vec::new());
    again.world().clone()
}

fn node(world: &World, id: u32) -> &Node<Switchable> {
    world.machine(NodeId(id)).and_then(Machine::node).expect("it runs")
}

/// A card's condition says when the card is done. Some cards claim more than that.
#[test]
fn the_run_shows_what_the_cards_say_beyond_their_conditions() {
    let last = |world: &World, id| node(world, id).log().last();
    let counts = |world: &World, id| (node(world, id).commit_index().0, last(world, id).index.0);

    let world = when_done(2, 2);
    assert_eq!(counts(&world, 0), (2, 2), "a no-op and the command, both committed");
    assert!((1..5).all(|id| counts(&world, id) == (1, 2)), "the followers show 1 of 2");

    let world = when_done(3, 2);
    assert!(world.leading().expect("a leader").current_term() > node(&world, 0).current_term());

    let world = when_done(4, 1);
    let ends = || (0..4).map(|id| node(&world, id).election_timer().expect("a timer").deadline);
    assert!(ends().max().unwrap() - ends().min().unwrap() < Micros::from_millis(30), "a message takes 30 ms");
    assert_eq!(when_done(4, 3).leading().map(|leader| leader.current_term().0), Some(2));

    let world = when_done(5, 3);
    assert_eq!(last(&world, 0), world.leading().expect("a leader").log().last());

    let world = when_done(6, 2);
    assert!((1..6).all(|id| node(&world, id).current_term() < node(&world, 6).current_term()));
    assert!((1..6).filter(|id| last(&world, *id).index < last(&world, 6).index).count() >= 3);
    assert!((1..6).all(|id| last(&world, id).term > last(&world, 6).term));

    assert!(when_done(7, 2).machine(NodeId(4)).is_some_and(|machine| machine.node().is_none()));

    let world = when_done(8, 1);
    assert_eq!(world.leader(), Some(NodeId(0)));
    assert!(node(&world, 0).commit_index() < last(&world, 0).index);

    let world = when_done(9, 1);
    assert_eq!(world.machine(NodeId(4)).map(Machine::wipes), Some(1));
    assert!(last(&world, 4).index >= node(&world, 0).commit_index());

    let world = when_done(10, 2);
    assert!((0..4).all(|id| last(&world, id).index > last(&world, 4).index));

    let world = when_done(13, 3);
    assert_ne!(world.leader(), Some(node(&world, 3).id()));

    let world = when_done(14, 2);
    assert!((0..4).all(|id| node(&world, id).log().snapshot_id().index > last(&world, 4).index));
}

/// While every rule is kept, no property is broken.
#[test]
fn the_runs_keep_every_property() {
    for (stem, lesson) in lessons().filter(|(_, lesson)| lesson.start.scenario.setup.without.is_empty()) {
        let mut run = lesson.run();
        run.run_until(lesson.until, &mut Vec::new());
        assert_eq!(run.checks().broken(), [""; 0], "{stem}");
    }
}

/// Lesson 7 says that x is committed if nobody does anything: together with an entry of the leader's own term.
#[test]
fn an_old_entry_is_committed_with_a_new_one() {
    let lesson = builtin("07_majority_not_enough").expect("it is in the library").lesson();
    let mut timeline = lesson.begin(&mut Vec::new());
    let value = |timeline: &Timeline| {
        let kv = timeline.present().world().machine(NodeId(0)).and_then(|machine| machine.kv());
        kv.expect("it runs").get("x").map(|value| value.to_string())
    };
    assert_eq!(value(&timeline), None);
    timeline.seek(Micros::from_millis(400), &mut Vec::new());
    assert_eq!(value(&timeline).as_deref(), Some("term 2"));
}

#[test]
fn every_prediction_has_an_answer() {
    for (stem, lesson) in lessons() {
        let answer = lesson.answer();
        let says_something = match &answer {
            None => false,
            Some(RightAnswer::Choice(_)) => true,
            Some(RightAnswer::Number(number)) => *number > 0,
            Some(RightAnswer::Nodes(nodes)) => {
                !nodes.is_empty() && nodes.len() < lesson.start.scenario.setup.nodes as usize
            }
            Some(RightAnswer::Entries(_, entries)) => !entries.is_empty(),
            Some(RightAnswer::Choices(places)) => !places.is_empty(),
            Some(RightAnswer::Marks(marks)) => !marks.is_empty(),
        };
        assert!(says_something, "{stem}: {answer:?}");
        assert!(
            !matches!(&lesson.prediction.answer, Question::Choices(choices) if choices.len() < 2),
            "{stem}: there is nothing to choose"
        );
    }
}

fn answer(stem: &str) -> RightAnswer {
    builtin(stem).and_then(|builtin| builtin.lesson().answer()).unwrap_or_else(|| panic!("{stem}"))
}

/// What the lessons explain is what happens in their runs.
#[test]
fn the_answers_are_those_that_the_lessons_explain() {
    let nodes = |ids: &[u32]| RightAnswer::Nodes(ids.iter().copied().map(NodeId).collect());
    let chosen = |stem: &str| match (answer(stem), &builtin(stem).unwrap().lesson().prediction.answer) {
        (RightAnswer::Choice(place), Question::Choices(choices)) => choices[place].say.clone(),
        other => panic!("{stem}: {other:?}"),
    };
    assert_eq!(answer("01_first_leader"), nodes(&[1]));
    assert_eq!(answer("02_committed"), RightAnswer::Number(2));
    assert_eq!(chosen("03_two_leaders"), "No.");
    assert_eq!(answer("04_split_vote"), RightAnswer::Number(1));
    assert_eq!(answer("05_entries_that_vanish"), RightAnswer::Entries(NodeId(0), vec![EntryId::new(1, 3)]));
    assert_eq!(answer("06_who_may_win"), nodes(&[1, 3, 4]));
    assert_eq!(chosen("07_majority_not_enough"), "Yes.");
    assert_eq!(chosen("08_last_word"), "Yes, with node-2.");
    assert_eq!(chosen("09_lost_disk"), "No.");
    assert_eq!(chosen("10_the_one_who_returns"), "No, it steps down.");
    assert_eq!(chosen("11_clocks"), "The new value, from another server.");
    assert_eq!(chosen("12_asked_twice"), "x");
    assert_eq!(chosen("13_members"), "When its removal is committed.");
    assert_eq!(chosen("14_snapshot"), "Nothing.");
    assert_eq!(chosen("15_break_it"), "The others remove it from their logs.");
}
