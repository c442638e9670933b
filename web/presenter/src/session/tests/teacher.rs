//! A teacher makes lessons of the paper's figures, and a student answers them in another browser.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::authoring::LessonForm;
use mini_raft_course::lesson::{Lesson, Question};
use mini_raft_course::parts::Part;
use mini_raft_course::what_if::repair::Back;

use super::by_hand::{at_c, at_task_of, is_solved};
use super::first_minute::{after, watch};
use super::visitor::leader;
use super::*;
use crate::msg::{ByHandMsg, CourseMsg, PageMode, ShareMsg};
use crate::panels::lesson::view::lesson_view;
use crate::panels::what_if::view::{Chance, Overlays, what_if_view};
use crate::stage_layout::split::small_side;
use crate::test_support::random_runs::{latency, set};

const FIGURE_7: &str = "#logs=1,1,1,4,4,5,5,6,6,6/1,1,1,4,4,5,5,6,6/1,1,1,4/1,1,1,4,4,5,5,6,6,6,6/\
                        1,1,1,4,4,5,5,6,6,6,7,7/1,1,1,4,4,4,4/1,1,1,2,2,2,3,3,3,3,3";
const FIGURE_8_C: &str = "#logs=1,2,4/1,2/1,2/1/1,3";
const FIGURE_8_E: &str = "#logs=1,2,4/1,2,4/1,2,4/1/1,3";

/// Opens the logs, lets node-1 time out at this time or when the run begins to play, and writes a value.
fn teacher(logs: &str, after_ms: u64) -> PageSession {
    let mut session = session();
    session.update(Msg::OpenLink(format!("{logs}&play")));
    play_until(&mut session, "the moment", |session| session.now() >= Micros::from_millis(after_ms));
    session.update(ClusterMsg::TimeOut(1));
    play_until(&mut session, "a leader", |session| session.world().leader().is_some());
    let op = Op::Set { key: "city".into(), value: "Oslo".into() };
    session.update(ClusterMsg::Request { op, to: None, once: false });
    session
}

/// Fills in the form, with the first kind of answer that has these words.
fn form(teacher: &PageSession, words: &str) -> LessonForm {
    let suggestions = lesson_suggestions(teacher.run());
    let answer = suggestions.answers.iter().find(|it| it.name.contains(words)).expect(words).json.clone();
    let mut form = LessonForm { answer, ..LessonForm::sample() };
    suggestions.fit(&mut form);
    form
}

fn student(storage: &str, file: &str) -> PageSession {
    let mut session = session();
    session.course.sync(storage);
    session.update(Msg::OpenFile { name: "lesson.json".to_owned(), text: file.to_owned() });
    session
}

#[test]
fn the_right_answers_agree_with_the_paper_at_any_moment_and_latency() {
    let cases = [
        (FIGURE_7, "could win", "node-0, node-1, node-3, node-4"),
        (FIGURE_7, "of node-3 that can", "entry 10 of term 6, entry 11 of term 6"),
        (
            FIGURE_7,
            "of node-6 that can",
            "entry 4 of term 2, entry 5 of term 2, entry 6 of term 2, entry 7 of term 3, entry 8 of term 3, \
             entry 9 of term 3, entry 10 of term 3, entry 11 of term 3",
        ),
        (FIGURE_8_C, "could win", "node-0, node-1, node-2, node-4"),
        (FIGURE_8_C, "of node-1 that can", "entry 2 of term 2"),
        (FIGURE_8_E, "could win", "node-0, node-1, node-2"),
    ];
    for ((logs, words, key), after_ms) in cases.into_iter().flat_map(|case| [(case, 0), (case, 155)]) {
        let teacher = teacher(logs, after_ms);
        let form = form(&teacher, words);
        assert_eq!(lesson_key(teacher.run(), &form).as_deref(), Some(key), "{logs}");
        let (file, _) = lesson_draft(teacher.run(), &form);
        let mut student = student("", &file);
        student.update(CourseMsg::GoTo(1));
        student.answer_with(&[key]);
        assert!(student.progress().said.is_some() && !student.progress().missed, "{logs}");

        let mut lesson = Lesson::from_json(&file).expect("a lesson");
        let answer = lesson.answer();
        lesson.start.scenario.setup.network.latency = (Micros::from_millis(30), Micros::from_millis(40));
        assert_eq!(lesson.answer(), answer, "{logs}");
    }
}

#[test]
fn a_step_at_the_moment_of_the_question_comes_after_it() {
    let teacher = teacher(FIGURE_8_E, 0);
    let (file, _) = lesson_draft(teacher.run(), &form(&teacher, "could win"));
    let mut lesson = Lesson::from_json(&file).expect("a lesson");
    (lesson.steps[0].at, lesson.steps[0].command) =
        (lesson.start.at, Command::Crash { node: NodeId(0).into() });
    assert_eq!(lesson.answer(), Some(AnswerPart::nodes([0, 1, 2].map(NodeId).to_vec())));
}

#[test]
fn a_node_could_win_although_the_step_of_the_lesson_elects_another() {
    let teacher = teacher("#logs=2,3/2/2", 0);
    let (file, _) = lesson_draft(teacher.run(), &form(&teacher, "yes or no"));
    let mut lesson = Lesson::from_json(&file).expect("a lesson");
    lesson.prediction.answer = Question::CouldWin { at: lesson.steps[0].at, all_back: false };
    assert_eq!(lesson.answer(), Some(AnswerPart::nodes([0, 1, 2].map(NodeId).to_vec())));
}

#[test]
fn the_question_shows_its_own_moment_after_the_student_has_played_on() {
    let teacher = teacher(FIGURE_8_C, 152);
    let mut student = student("", &lesson_draft(teacher.run(), &form(&teacher, "could win")).0);
    let asked_at = student.now();
    student.player.set_playing(true);
    play_until(&mut student, "a leader", |session| session.world().leader().is_some());
    student.update(CourseMsg::GoTo(1));
    assert_eq!((student.page(), student.now()), (Some(Page::Question), asked_at));
}

#[test]
fn a_question_follows_a_step_to_another_time_or_is_asked_for_again() {
    let (first, redone) = (teacher(FIGURE_8_C, 0), teacher(FIGURE_8_C, 152));
    let suggestions = lesson_suggestions(redone.run());
    let (mut chosen, expected) = (form(&first, "could win"), form(&redone, "could win"));
    assert_ne!(chosen.answer, expected.answer);
    suggestions.fit(&mut chosen);
    assert_eq!(chosen.answer, expected.answer);

    let expected = form(&redone, "be the server");
    let mut later = LessonForm { answer: expected.answer.replace("ms\": ", "ms\": 1"), ..expected.clone() };
    assert!(later != expected && !later.topic.contains(" ms"));
    suggestions.fit(&mut later);
    assert_eq!(later, expected);

    let mut chosen = form(&first, "of node-1 that can");
    let other = lesson_suggestions(teacher(FIGURE_8_E, 0).run());
    other.fit(&mut chosen);
    assert!(other.misfits(&chosen)[0].starts_with("Its answer: "));
}

#[test]
fn each_lesson_keeps_its_answers_when_the_tab_is_closed() {
    let teacher = teacher(FIGURE_8_C, 0);
    let [one, other] =
        ["could win", "yes or no"].map(|it| lesson_draft(teacher.run(), &form(&teacher, it)).0);
    let mut storage = String::new();
    for (file, said) in [(&one, "node-4"), (&other, "Yes.")] {
        let mut tab = student(&storage, file);
        assert_eq!(tab.progress().said, None);
        tab.update(CourseMsg::GoTo(1));
        tab.answer_with(&[said]);
        storage = tab.course.sync(&storage).expect("there is news");
        assert!(tab.course.open().is_some() && !tab.course.is_begun());
    }
    assert_eq!(student(&storage, &one).progress().said.as_deref(), Some("node-4"));
    assert_eq!(student(&storage, &other).progress().said.as_deref(), Some("Yes."));
}

#[test]
fn typed_logs_keep_their_names_and_show_only_terms_in_a_run_a_file_and_a_lesson() {
    let teacher = teacher("#logs=ann=1,2/bob=1,2/cy=1", 0);
    let (lesson, _) = lesson_draft(teacher.run(), &form(&teacher, "could win"));
    let saved = teacher.run().to_scenario().to_json();
    for session in [teacher, student("", &saved), student("", &lesson)] {
        let row = &crate::panels::handout::view::handout(&session).blocks[0].rows[1];
        let given: Vec<_> = row.cells[..2].iter().flatten().map(|it| (it.term, &*it.label)).collect();
        assert_eq!((&*row.name, given), ("bob", vec![(1, ""), (2, "")]));
    }
}

/// Opens Figure 8 (c) of the library, in which node-4 is down and cut off.
fn with_a_crashed_rival() -> PageSession {
    let mut session = session();
    session.update(Msg::OpenLink("#s=commit_figure8_old_term_not_counted&t=109000".to_owned()));
    session
}

#[test]
fn a_crashed_server_could_win_once_it_is_back_unless_its_log_is_too_old() {
    let mut session = with_a_crashed_rival();
    let chance = |session: &PageSession, node: usize| {
        what_if_view(session.world(), Overlays::of_letters("V")).nodes[node].chance
    };
    assert_eq!(chance(&session, 4), Some(Chance::OnceBack(Back::ItselfAndLinks)));
    session.update(ClusterMsg::Crash(3));
    assert_eq!(chance(&session, 3), Some(Chance::No));
    assert_eq!(chance(&session, 4), Some(Chance::OnceBack(Back::ServersAndLinks)));
}

#[test]
fn a_lone_question_needs_one_text_and_says_whether_crashed_servers_count() {
    let teacher = with_a_crashed_rival();
    let suggestions = question_suggestions(teacher.run());
    for (kind, premise, counts) in
        [(0, "Include servers that are down", true), (1, "Ignore servers that are down", false)]
    {
        let (ask, answer) = ("Who could win?".to_owned(), suggestions.answers[kind].json.clone());
        let form = LessonForm { only_asks: true, ask, answer, ..LessonForm::default() };
        let (file, mistakes) = lesson_draft(teacher.run(), &form);
        assert_eq!([mistakes, suggestions.misfits(&form)].concat(), [""; 0]);

        let mut student = student("", &file);
        assert_eq!((student.page(), student.now()), (Some(Page::Question), teacher.now()));
        assert!(student.course.parts().is_some_and(|parts| !parts.has(Part::Laboratory)));
        assert!(lesson_view(&student).expect("a card").say.contains(premise));
        student.update(CourseMsg::Answer(Vec::new()));
        let rival = student.course.open().expect("it is open").choices()[4].clone();
        assert_eq!((rival.is_right, rival.why.contains("once it is back")), (counts, !counts));
        if counts {
            student.update(CourseMsg::ShowMark(4));
            play_until(&mut student, "its election", |session| session.world().leader() == Some(NodeId(4)));
        }
    }
}

#[test]
fn a_lone_question_begins_after_the_actions_of_the_teacher() {
    let teacher = teacher(FIGURE_8_C, 0);
    let mut form = LessonForm { only_asks: true, ..LessonForm::sample() };
    question_suggestions(teacher.run()).fit(&mut form);
    let student = student("", &lesson_draft(teacher.run(), &form).0);
    assert_eq!((student.now(), student.run().event_count()), (teacher.now(), teacher.run().event_count()));
}

/// Crashes the leader of this run, and waits for the next one.
fn after_crash_of_leader(mut session: PageSession) -> PageSession {
    session.update(PlaybackMsg::RunTo { at_us: 1_500_000 });
    session.update(ClusterMsg::Crash(session.world().leader().expect("a leader").0));
    session.update(PlaybackMsg::RunTo { at_us: 4_000_000 });
    session
}

/// Returns a lecture, a run of Play and one of the laboratory, in each of which a teacher has acted.
fn teachers() -> [PageSession; 3] {
    [
        at_c(),
        after_crash_of_leader(PageSession::in_mode(PageMode::Play, 1.0)),
        after_crash_of_leader(session()),
    ]
}

fn default_form(teacher: &PageSession) -> LessonForm {
    let mut form = LessonForm::sample();
    lesson_suggestions(teacher.run()).fit(&mut form);
    form
}

#[test]
fn a_run_that_was_opened_from_its_link_offers_the_same_lesson() {
    for mut teacher in teachers() {
        teacher.update(ShareMsg::Refresh);
        let next_day = at_link(&teacher.share.fragment);
        let [before, after] = [&teacher, &next_day].map(|it| lesson_suggestions(it.run()));
        assert!(!after.steps.is_empty() && !after.goals.is_empty());
        assert_eq!((before.steps, before.goals), (after.steps, after.goals));
        assert_eq!(lesson_draft(next_day.run(), &default_form(&next_day)).1, [""; 0]);
    }
    assert_eq!(
        lesson_suggestions(at_link("#s=paper_figure8_d").run()).steps.first().map(String::is_empty),
        Some(false)
    );
}

#[test]
fn the_default_question_does_not_play_the_solution() {
    for teacher in teachers() {
        let chosen = default_form(&teacher);
        assert!(!chosen.reveals_solution() && form(&teacher, "yes or no").reveals_solution());
        let mut student = student("", &lesson_draft(teacher.run(), &chosen).0);
        let start = student.now();
        student.update(CourseMsg::Proceed);
        student.update(CourseMsg::Answer(Vec::new()));
        for _ in 0..3 {
            if student.page() != Some(Page::Task(0)) {
                student.update(CourseMsg::Proceed);
                play_until(&mut student, "a pause", |student| {
                    assert_eq!(student.now(), start);
                    !student.player.is_playing()
                });
            }
        }
        assert_eq!(student.page(), Some(Page::Task(0)));
    }
}

#[test]
fn students_read_each_goal_as_one_line_that_the_teacher_has_seen() {
    let lines = |teacher: &PageSession, form: &LessonForm| -> Vec<String> {
        let student = at_task_of(lesson_draft(teacher.run(), form).0);
        lesson_view(&student).expect("a card").parts.into_iter().map(|part| part.name).collect()
    };
    for teacher in [teacher(FIGURE_8_C, 0), after_crash_of_leader(session())] {
        let offered = lesson_suggestions(teacher.run());
        for goal in &offered.goals {
            let mut form = LessonForm { goal: goal.json.clone(), ..LessonForm::sample() };
            offered.fit(&mut form);
            assert_eq!(lines(&teacher, &form), [&*goal.name]);
            form.own_goal_name = "换一个领导者".to_owned();
            assert_eq!(lines(&teacher, &form), ["换一个领导者"]);
        }
    }
}

/// Returns a student at the task that is made of the teacher's run, with the first goal that has these words.
fn at_task_with_goal(teacher: &PageSession, words: &str) -> PageSession {
    let goals = lesson_suggestions(teacher.run()).goals;
    let goal = goals.iter().find(|goal| goal.name.contains(words)).expect(words).json.clone();
    at_task_of(lesson_draft(teacher.run(), &LessonForm { goal, ..form(teacher, "could win") }).0)
}

fn play_for(session: &mut PageSession, millis: u64) {
    session.update_and_finish(PlaybackMsg::RunTo { at_us: session.now().0 + 1_000 * millis });
}

#[test]
fn a_task_that_comes_true_by_itself_is_not_solved() {
    let mut teacher = at_link("#s=election_safety&t=500000&view=play");
    teacher.update(ClusterMsg::Crash(1));
    play_for(&mut teacher, 2_000);
    let mut student = at_task_with_goal(&teacher, "");
    let start = student.now();
    assert!(!student.screen().parts.has(Part::Laboratory), "the scenario's steps are not the teacher's");
    play_for(&mut student, 120_000);
    student.update(ClusterMsg::Crash(1));
    assert!(!is_solved(&student));
    assert!(lesson_view(&student).is_some_and(|card| card.state.words.contains("by itself")));

    student.update(CourseMsg::Proceed);
    assert_eq!(student.now(), start);
    student.update(ClusterMsg::Crash(1));
    play_for(&mut student, 5_000);
    assert!(is_solved(&student));
}

#[test]
fn the_teachers_own_clicks_solve_the_task() {
    for writes_first in [false, true] {
        let click = |session: &mut PageSession| {
            let old = leader(session);
            let op = Op::Set { key: "city".into(), value: "Bern".into() };
            let mut actions =
                [ClusterMsg::Isolate(old), ClusterMsg::Request { op, to: Some(old), once: false }];
            actions.rotate_left(usize::from(writes_first));
            actions.into_iter().for_each(|action| session.update(action));
            play_for(session, 2_500);
            session.update(ClusterMsg::HealAll);
            play_for(session, 4_000);
        };
        let mut teacher = after(16.0);
        click(&mut teacher);
        let mut student = at_task_with_goal(&teacher, "vanishes");
        click(&mut student);
        assert!(is_solved(&student), "{writes_first}");
    }
}

#[test]
fn the_student_has_each_control_that_the_teacher_has_used() {
    let mut teacher = after(16.0);
    teacher.update(ClusterMsg::Partition(small_side(teacher.world())));
    watch(&mut teacher, 20.0);
    let screen = at_task_with_goal(&teacher, "leads").screen();
    assert!(screen.has(Feature::SplitButton) && !screen.parts.has(Part::Laboratory));

    teacher.update(latency(5.0, 10.0));
    teacher.update(set("city", "Oslo"));
    play_for(&mut teacher, 1_000);
    assert!(at_task_with_goal(&teacher, "Oslo").screen().parts.has(Part::Laboratory));
}

#[test]
fn a_question_in_the_middle_of_a_lecture_names_no_later_move() {
    let mut teacher = at_c();
    teacher.update_and_finish(ByHandMsg::GoTo(4));
    let names: Vec<String> =
        question_suggestions(teacher.run()).answers.into_iter().map(|it| it.name).collect();
    assert!(
        names.iter().all(|name| !name.contains(" move ") || name.contains("if it runs on after move 4")),
        "{names:?}"
    );
}

#[test]
fn words_for_one_goal_do_not_name_another() {
    let teacher = teacher(FIGURE_8_C, 0);
    let mut form = LessonForm { own_goal_name: "Crown it".to_owned(), ..form(&teacher, "could win") };
    form.described_goal.clone_from(&form.goal);
    assert!(lesson_draft(teacher.run(), &form).0.contains("Crown it"));
    form.goal = lesson_suggestions(teacher.run()).goals.pop().expect("it has several").json;
    assert!(!lesson_draft(teacher.run(), &form).0.contains("Crown it"));
}
