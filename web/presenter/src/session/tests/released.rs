//! The links, lessons and progress that released versions wrote open whole. `tests/e2e/released.test.mjs` opens a
//! browser's storage.

use mini_raft_course::lesson::Lesson;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::time::Micros;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::scenario::{Scenario, builtin};
use serde_json::{Value, json};

use super::*;
use crate::cluster_view::run_source::RunSource;
use crate::links::fragment::split_language;
use crate::msg::{CourseMsg, Msg, PageMode, Unit};

macro_rules! released {
    ($path:literal) => {
        include_str!(concat!("../../../../../tests/data/released/", $path))
    };
}

const LINKS: &str = concat!(
    released!("09daaf4/links.txt"),
    "\n",
    released!("f528bdad/links.txt"),
    "\n",
    released!("d3c178dd/links.txt")
);

fn after(msg: Msg) -> PageSession {
    let mut session = session();
    session.update(msg);
    assert_ne!(session.notice().tone, Tone::Bad, "{:?}", session.notice());
    session
}

/// Opens the oldest released link that begins like this.
fn link(start: &str) -> PageSession {
    after(Msg::OpenLink(LINKS.lines().find(|link| link.starts_with(start)).expect(start).to_owned()))
}

fn file(text: &str) -> PageSession {
    after(Msg::OpenFile { name: "file.json".to_owned(), text: text.to_owned() })
}

fn lesson(session: &PageSession) -> &Lesson {
    &session.course.open().expect("a lesson is open").attempt.lesson
}

fn go_to_task(session: &mut PageSession) {
    let pages = &session.course.open().expect("a lesson is open").attempt.pages;
    let task = pages.iter().position(|page| *page == Page::Task(0)).expect("a task");
    session.update(CourseMsg::GoTo(task));
}

/// Lets the page show the solution of the first task.
fn solve(session: &mut PageSession) {
    go_to_task(session);
    session.update(CourseMsg::Show);
    play_until(session, "the solution", |session| matches!(session.standing(), Some(Standing::Met(_))));
}

#[test]
fn links_to_runs_open_their_scenario_at_their_moment() {
    let packed = link("#s=1.");
    let expected = Scenario::from_json(released!("09daaf4/links-scenarios.jsonl")).expect("a scenario");
    assert_eq!((&packed.run().scenario, packed.now()), (&expected, Micros(50_341)));
    let named = link("#s=commit_figure8");
    let expected = builtin("commit_figure8_old_term_not_counted").expect("it is in the library").scenario();
    assert_eq!((&named.run().scenario, named.now()), (&expected, Micros(109_000)));
}

#[test]
fn a_link_from_play_opens_its_run_there() {
    let opened = link("#s=1.zSVx");
    let expected = Scenario::from_json(released!("f528bdad/links-scenarios.jsonl")).expect("a scenario");
    assert_eq!((&opened.run().scenario, opened.now()), (&expected, Micros(298_722)));
    assert_eq!(opened.mode(), PageMode::Play);
}

#[test]
fn given_logs_open_from_a_link_and_from_a_file() {
    let linked = link("#logs=");
    assert_eq!(linked.outbox.typed_logs.as_deref(), Some("S1: 3\nS2: 3 3 4\nS3: 3 3 5\n"));
    for opened in [linked, file(released!("f528bdad/given-state.json"))] {
        let lengths: Vec<u64> = opened.stage().nodes.iter().map(|node| node.last_index).collect();
        assert_eq!(lengths, [1, 3, 3]);
    }
}

#[test]
fn the_links_of_d3c178dd_open_a_run_a_task_and_logs_with_their_notes() {
    let opened = link("#s=1.plIR");
    let expected = Scenario::from_json(released!("d3c178dd/links-scenarios.jsonl")).expect("a scenario");
    let scenario = &opened.run().scenario;
    assert_eq!((&scenario.setup, opened.now()), (&expected.setup, Micros(1_092_954)));
    // `app=1` stands for one more step: the first request of Play's own client.
    let request = r#"{"version": 1, "nodes": 5, "until_ms": 780,
        "steps": [{"at_ms": 780, "do": "set", "client": "app", "key": "name", "value": "Ann"}]}"#;
    let mut steps = expected.steps.clone();
    steps.splice(1..1, Scenario::from_json(request).expect("a scenario").steps);
    assert_eq!(
        (&scenario.steps, scenario.until, &scenario.expect),
        (&steps, expected.until, &expected.expect)
    );

    let opened = link("#lesson=8.5");
    assert_eq!(
        (opened.course.open().map(|open| open.unit), opened.progress().at),
        (Some(Unit::Lesson(8)), 4)
    );

    let opened = link("#logs=a=");
    let nodes: Vec<(u64, u64)> =
        opened.stage().nodes.iter().map(|node| (node.last_index, node.term)).collect();
    assert_eq!(nodes[..2], [(2, 2), (1, 50)]);
    let text = opened.outbox.typed_logs.expect("the text of the logs");
    assert!(text.contains("leader") && text.contains("down") && text.lines().count() == 3, "{text}");
}

#[test]
fn the_links_of_8e0058bf_open_a_lecture_by_hand_and_steps_of_lessons() {
    let links: Vec<PageSession> =
        released!("8e0058bf/links.txt").lines().map(|link| after(Msg::OpenLink(link.to_owned()))).collect();
    let [lecture, lessons @ ..] = &links[..] else { panic!("the file is empty") };
    let expected = Scenario::from_json(released!("8e0058bf/links-scenarios.jsonl")).expect("a scenario");
    assert_eq!((&lecture.run().scenario, lecture.now()), (&expected, Micros(58_000)));
    assert!(lecture.run().is_by_hand() && lecture.mode() == PageMode::Play);
    let steps =
        lessons.iter().map(|opened| (opened.course.open().map(|open| open.unit), opened.progress().at));
    assert_eq!(steps.collect::<Vec<_>>(), [(Some(Unit::Lesson(3)), 2), (Some(Unit::Lesson(11)), 1)]);
}

/// `states.json` says what that version showed for each link.
#[test]
fn links_show_the_same_servers_at_the_same_moment() {
    assert_same_servers(released!("5dbb19a3/links.txt"), released!("5dbb19a3/states.json"));
    assert_same_servers(released!("9ae3bc78/links.txt"), released!("9ae3bc78/states.json"));
    assert_same_servers(released!("ef1546f4/links.txt"), released!("ef1546f4/states.json"));
    assert_same_servers(released!("bacc30bc/links.txt"), released!("bacc30bc/states.json"));
    assert_same_servers(released!("f18b11ec/links.txt"), released!("f18b11ec/states.json"));
    assert_same_servers(released!("12dad978/links.txt"), released!("12dad978/states.json"));
    assert_same_servers(released!("4b97220c/links.txt"), released!("4b97220c/states.json"));
    assert_same_servers(released!("5381b188/links.txt"), released!("5381b188/states.json"));
    assert_same_servers(released!("07cc78c8/links.txt"), released!("07cc78c8/states.json"));
    assert_same_servers(released!("e477c532/links.txt"), released!("e477c532/states.json"));
    assert_same_servers(released!("373fd29b/links.txt"), released!("373fd29b/states.json"));
}

fn assert_same_servers(links: &str, states: &str) {
    let states: Vec<Value> = serde_json::from_str(states).expect("JSON");
    let links: Vec<&str> = links.lines().collect();
    assert_eq!(links.len(), states.len());
    for (link, expected) in links.into_iter().zip(states) {
        // The page keeps the language to itself.
        let (fragment, _) = split_language(link);
        let opened = after(Msg::OpenLink(fragment));
        assert_eq!(expected["time_us"], opened.now().0, "{link}");
        let mut shown = Vec::new();
        for (number, node) in opened.stage().nodes.iter().enumerate() {
            let name = format!("node-{number}");
            let mut state = json!({"node": name, "role": node.state.name(), "term": node.term});
            // The files of 07cc78c8 and later releases do not say how long the logs are.
            if expected["nodes"][number].get("last_index").is_some() {
                state["last_index"] = node.last_index.into();
            }
            shown.push(state);
        }
        assert_eq!(expected["nodes"], json!(shown), "{link}");
    }
}

#[test]
fn a_teachers_lesson_by_hand_opens_and_can_be_solved() {
    let mut opened = file(released!("9ae3bc78/teachers-lesson.json"));
    assert_eq!(lesson(&opened).title, "Commit entry 2, message by message.");
    solve(&mut opened);
}

#[test]
fn the_link_to_the_example_of_a_message_log_opens_at_a_finding() {
    let mut opened = link("#messages=");
    message_logs::finish(&mut opened);
    assert_eq!(opened.source(), RunSource::MessageLog);
    assert!(opened.finding().is_some());
}

/// These links count lessons and questions, so the order of the course is a part of their format.
#[test]
fn links_into_the_course_open_the_same_step_of_the_same_lesson() {
    let opened = link("#lesson=");
    let (_, expected) =
        opened.course.syllabus.lessons().iter().find(|(name, _)| *name == "03_two_leaders").expect("it");
    assert_eq!((&lesson(&opened).title, opened.progress().at), (&expected.title, 1));
    let opened = link("#questions=");
    assert_eq!(opened.course.open().map(|open| open.unit), Some(Unit::Question { sheet: 0, question: 2 }));
    assert_eq!(opened.course.syllabus.questions(0)[2].0, "two-of-five");
    for (start, unit) in [("#lesson=0", Unit::Lesson(0)), ("#decide=", Unit::Decision(17))] {
        assert_eq!(link(start).course.open().map(|open| open.unit), Some(unit));
    }
    assert_eq!(opened.course.syllabus.lessons()[0].0, "00_why");
}

#[test]
fn a_link_that_leaves_out_rules_searches_without_all_of_them() {
    let opened = link("#break=");
    let mut rules: Vec<&str> =
        opened.counterexamples.search().expect("a search").rules.iter().map(|rule| rule.name()).collect();
    rules.sort_unstable();
    assert_eq!(rules, ["commit-majority", "log-up-to-date"]);
}

#[test]
fn a_link_to_a_teachers_lesson_opens_and_can_be_solved() {
    let mut opened = link("#own=");
    assert_eq!(lesson(&opened).title, "Let node-2 lead.");
    solve(&mut opened);
    assert_eq!(opened.world().leader(), Some(NodeId(2)));
}

#[test]
fn the_file_of_a_teachers_lesson_opens_with_all_its_parts_and_can_be_solved() {
    let mut opened = file(released!("09daaf4/teachers-lesson.json"));
    let read = lesson(&opened);
    assert_eq!((&*read.title, &*read.idea), ("领导者崩溃之后会发生什么", "A crash leads to an election."));
    assert_eq!((read.start.at, read.until), (Micros::from_millis(999), Micros::from_millis(2_500)));
    assert_eq!((read.card_count(), read.steps.len(), read.tasks.len()), (2, 2, 1));
    assert_eq!(
        (&*read.prediction.ask, read.answer()),
        ("Will another server lead?", Some(vec![mini_raft_course::answer::AnswerPart::Choice(0)]))
    );
    assert_eq!(read.tasks[0].hints, ["Click node-3."]);
    let of_laboratory = Parts::of(&[Part::Laboratory, Part::TimerSettings]);
    assert_eq!(opened.course.parts(), Some(Parts::ALL.without(of_laboratory)));
    // Its cards have no conditions, so the question plays the run that answers it.
    opened.update(CourseMsg::GoTo(2));
    opened.answer_with(&["Yes."]);
    play_until(&mut opened, "the answer", |session| session.page() == Some(Page::Answer));
    assert!(opened.world().leader().is_some_and(|leader| leader != NodeId(3)), "it stops at the proof");
    let mut just_before = lesson(&opened).run();
    just_before.run_until(opened.now() - Micros(1), &mut Vec::new());
    assert_eq!(just_before.world().leader(), None);
    solve(&mut opened);
}

#[test]
fn the_progress_of_a_file_and_of_a_browser_is_kept() {
    let storage: Value = serde_json::from_str(released!("09daaf4/local-storage.json")).expect("JSON");
    let stored = storage["mini-raft.lessons"].as_str().expect("a text").to_owned();
    let mut returning = PageSession::new(1.0);
    assert_eq!(returning.course.sync(&stored), None, "the storage stays as it is");
    for (opened, at) in [(file(released!("09daaf4/progress.json")), 5), (returning, 4)] {
        let expected = LessonProgress { at, solved: vec![0], ..LessonProgress::default() };
        assert_eq!(opened.course.syllabus.progress_in("01_first_leader"), expected);
    }
}
