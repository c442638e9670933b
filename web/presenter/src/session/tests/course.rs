//! What a student does with lessons, tested without a browser.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::Action;
use mini_raft_course::authoring::{LessonForm, Suggestion, Suggestions};
use mini_raft_course::decision::Harm;
use mini_raft_course::lesson::{Decision, Lesson, Mark};
use mini_raft_course::parts::{Part, Parts};
use mini_raft_course::progress::Series;
use mini_raft_sim::judge::Standing;

use super::*;
use crate::msg::{ClusterMsg, CourseMsg, LibraryMsg, Msg, PlaybackMsg, Selection, Unit};
use crate::session::course::answers::right_answer;
use crate::text::lesson::ANSWER_FIRST;

fn learn(session: &mut PageSession, msg: CourseMsg) {
    session.update(Msg::Course(msg));
}

/// Opens a lesson at the page with this position.
fn opened(lesson: usize, position: usize) -> PageSession {
    let mut session = session();
    learn(&mut session, CourseMsg::Open(Unit::Lesson(lesson)));
    learn(&mut session, CourseMsg::GoTo(position));
    session
}

fn position_of(session: &PageSession, wanted: Page) -> usize {
    let open = session.course.open().expect("a lesson is open");
    open.attempt.pages.iter().position(|page| *page == wanted).expect("the lesson has this page")
}

fn is_met(session: &PageSession) -> bool {
    matches!(session.standing(), Some(Standing::Met(_)))
}

fn attempt(session: &PageSession) -> &mini_raft_course::attempt::Attempt {
    &session.course.open().expect("a lesson is open").attempt
}

fn action(session: &PageSession) -> Action {
    attempt(session).action(session.run().present())
}

/// Presses the main button, and waits for as long as the run plays.
fn press(session: &mut PageSession) {
    learn(session, CourseMsg::Proceed);
    play_until(session, "the end of the page", |session| !session.player.is_playing());
}

/// The main button leads through every page before the first task, and never changes the run in a jump.
#[test]
fn the_main_button_does_each_page_and_leads_to_the_next() {
    for lesson in 0..session().course.syllabus.lessons().len() {
        let mut session = opened(lesson, 0);
        for position in 0..position_of(&session, Page::Task(0)) {
            let name = format!("lesson {lesson}: {:?}", session.page());
            assert_eq!((attempt(&session).position(), session.refusal()), (position, None), "{name}");
            if action(&session) == Action::Demonstrate {
                let before = (session.run().id(), session.now());
                learn(&mut session, CourseMsg::Proceed);
                assert_eq!((session.run().id(), session.now()), before, "{name}");
                play_until(&mut session, &name, |session| !session.player.is_playing());
            } else if action(&session) == Action::Answer {
                learn(&mut session, CourseMsg::Answer(Vec::new()));
                play_until(&mut session, &name, |session| !session.player.is_playing());
            } else {
                press(&mut session);
            }
            if attempt(&session).position() == position {
                assert_ne!(session.selection.current(), Selection::Nothing, "{name}");
                assert!(!session.has_open_question() && session.menu().is_none(), "{name}");
                press(&mut session);
            }
        }
        assert_eq!((action(&session), session.progress().seen), (Action::Play, true), "lesson {lesson}");
    }
}

#[test]
fn the_main_button_works_in_a_wrecked_run_and_goes_on_after_a_pause() {
    let mut session = opened(0, 0);
    session.update(ClusterMsg::Crash(0));
    learn(&mut session, CourseMsg::Proceed);
    let began = session.now();
    play_until(&mut session, "it plays", |session| session.now() > began);
    learn(&mut session, CourseMsg::Proceed);
    let paused = (session.run().id(), session.now());
    assert!(!session.player.is_playing());
    learn(&mut session, CourseMsg::Proceed);
    assert_eq!((session.run().id(), session.now()), paused);
    play_until(&mut session, "the next page", |session| attempt(session).position() == 1);
    assert!(!session.player.is_playing() && session.world().leader().is_some());
}

#[test]
fn the_run_waits_for_the_prediction_and_the_answer_is_a_page_of_its_own() {
    let mut session = opened(1, 0);
    let question = position_of(&session, Page::Question);
    learn(&mut session, CourseMsg::GoTo(question));
    session.update(PlaybackMsg::Play);
    assert_eq!((session.player.is_playing(), session.refusal()), (false, Some(ANSWER_FIRST.get())));
    assert!(session.has_open_question());

    session.answer_with(&["node-4"]);
    assert!(!session.has_open_question() && !session.progress().seen);
    // The student plays by hand.
    while session.page() != Some(Page::Answer) {
        if action(&session) == Action::Demonstrate {
            session.update(PlaybackMsg::Play);
            play_until(&mut session, "the end of the page", |session| !session.player.is_playing());
        } else {
            press(&mut session);
        }
    }
    assert!(session.progress().seen);
    let leader = session.world().leader().expect("the run stops at the election");
    assert_eq!(
        session.course.open().and_then(|open| open.right.clone()),
        Some(vec![AnswerPart::Mark(Mark::Node(leader))])
    );
    assert!(session.course.highlight(session.run()).nodes.contains(&leader.0));
}

#[test]
fn a_lesson_shows_what_it_has_introduced_or_everything_on_request() {
    let parts = |session: &PageSession| session.course.parts().expect("a lesson is open");
    let mut session = opened(0, 0);
    assert!(!parts(&session).has(Part::Logs));
    session.update(Msg::MenuKey { key: 'P', focused: Some(0) });
    assert!(!session.run().branches().can_undo(), "the key of a hidden action does nothing");
    learn(&mut session, CourseMsg::ShowEverything(true));
    assert_eq!(parts(&session), Parts::ALL);
    learn(&mut session, CourseMsg::ShowEverything(false));
    let task = position_of(&session, Page::Task(0));
    learn(&mut session, CourseMsg::GoTo(task));
    assert!(parts(&session).has(Part::Logs) && !parts(&session).has(Part::Snapshot));
    for (sheet, knows_snapshots) in [(0, false), (2, true)] {
        let parts = parts(&ask(Unit::Question { sheet, question: 0 }));
        assert_eq!((parts.has(Part::Snapshot), parts.has(Part::Laboratory)), (knows_snapshots, false));
    }
}

#[test]
fn a_lesson_has_the_form_only_where_the_student_sends_something() {
    for (lesson, page, has_form) in
        [(2, Page::Question, false), (2, Page::Task(0), true), (6, Page::Task(0), false)]
    {
        let mut session = opened(lesson, 0);
        let position = position_of(&session, page);
        learn(&mut session, CourseMsg::GoTo(position));
        assert_eq!(session.course.offers_form(), has_form, "lesson {lesson}, {page:?}");
    }
}

#[test]
fn the_form_begins_with_the_city_that_the_page_asks_for() {
    for (lesson, page, city) in [
        (0, Page::Card(0), None),
        (0, Page::Card(12), Some("Paris")),
        (0, Page::Task(0), Some("Paris")),
        (2, Page::Task(0), Some("Rome")),
        (3, Page::Card(1), None),
        (9, Page::Task(0), Some("Bergen")),
        (14, Page::Task(0), Some("Lima")),
    ] {
        let mut session = opened(lesson, 0);
        let position = position_of(&session, page);
        learn(&mut session, CourseMsg::GoTo(position));
        let write = city.map(|city| ["city", city].map(str::to_owned));
        assert_eq!(session.course.next_write(), write, "lesson {lesson}, {page:?}");
    }
}

#[test]
fn any_way_to_the_goal_solves_a_task_and_the_progress_is_kept() {
    let mut session = opened(1, 0);
    let task = position_of(&session, Page::Task(0));
    learn(&mut session, CourseMsg::GoTo(task));
    session.update(ClusterMsg::TimeOut(3));
    session.update(PlaybackMsg::Play);
    play_until(&mut session, "it is solved", |session| !session.player.is_playing());
    assert_eq!(session.progress().solved, [0]);

    let saved = session.course.download().text;
    let mut other = opened(1, 0);
    assert_eq!((other.course.merge_file(&saved), other.course.merge_file("{}")), (Some(Ok(())), None));
    assert_eq!(other.course.download().text, saved);
    learn(&mut other, CourseMsg::Open(Unit::Lesson(1)));
    assert_eq!(other.progress(), session.progress());
}

#[test]
fn a_student_returns_to_the_lesson_from_another_run() {
    let mut session = opened(1, 0);
    session.update(ClusterMsg::Crash(1));
    let events = session.world().event_count();
    session.update(LibraryMsg::Load(2));
    assert!(!session.shows_lesson() && session.course.open().is_some());
    learn(&mut session, CourseMsg::Return);
    assert!(session.shows_lesson());
    assert_eq!(session.world().event_count(), events, "it is as it was left");
    session.update(Msg::ShowCourse);
    assert!(session.course.open().is_none());
    learn(&mut session, CourseMsg::Open(Unit::Lesson(1)));
    assert_eq!(session.world().event_count(), events);
}

#[test]
fn a_link_opens_a_step_as_if_the_steps_before_had_been_done() {
    let mut session = session();
    session.update(Msg::OpenLink("#lesson=1.4".to_owned()));
    assert_eq!(session.progress().at, 3);
    assert!(session.world().leader().is_some() && !session.player.is_playing());
    session.update(Msg::OpenLink("#lesson=99".to_owned()));
    assert!(session.notice().title.contains("there are only"), "{}", session.notice().title);
}

fn ask(unit: Unit) -> PageSession {
    let mut session = session();
    learn(&mut session, CourseMsg::Open(unit));
    session
}

/// Answers the open question with these choices, by place.
fn choose(session: &mut PageSession, positions: &[usize]) {
    let open = session.course.open().expect("a question is open");
    let all = choices(open.unit, &open.attempt.lesson, session.world());
    learn(session, CourseMsg::Answer(positions.iter().map(|position| all[*position].0.clone()).collect()));
}

#[test]
fn a_missed_question_is_on_the_next_sheet_again_and_the_progress_has_all_answers() {
    let first = Unit::Question { sheet: 0, question: 0 };
    let mut session = ask(first);
    assert!(
        session.has_open_question()
            && session.course.open().and_then(|open| session.course.syllabus.next(open.unit))
                == Some(Unit::Question { sheet: 0, question: 1 })
    );
    let count = session.course.syllabus.questions(1).len();
    choose(&mut session, &[1]);
    assert!(session.progress().missed && session.progress().seen);
    assert_eq!(session.course.syllabus.questions(1).len(), count + 1);

    let saved = session.course.download().text;
    let mut other = ask(Unit::Lesson(1));
    assert_eq!(other.course.merge_file(&saved), Some(Ok(())));
    assert_eq!(other.course.syllabus.questions(1).len(), count + 1);
    let old = r#"{"mini_raft_progress":1,"lessons":{"01_first_leader":{"at":2,"said":"node-1","seen":true,"solved":[0]}}}"#;
    assert_eq!(other.course.merge_file(old), Some(Ok(())), "a file without the optional fields");
    assert_eq!(other.course.syllabus.progress_in("01_first_leader").solved, [0]);
}

#[test]
fn a_sheet_comes_after_its_lesson_and_leads_to_the_next() {
    let mut session = ask(Unit::Lesson(5));
    let last = session.course.open().expect("it is open").attempt.pages.len() - 1;
    learn(&mut session, CourseMsg::GoTo(last));
    let positions = |session: &PageSession| session.course.open().map(|open| open.unit);
    learn(&mut session, CourseMsg::Turn(Direction::Next));
    assert_eq!(positions(&session), Some(Unit::Question { sheet: 0, question: 0 }));
    learn(&mut session, CourseMsg::GoTo(5));
    assert_eq!(positions(&session), Some(Unit::Question { sheet: 0, question: 5 }));
    learn(&mut session, CourseMsg::Turn(Direction::Previous));
    assert_eq!(positions(&session), Some(Unit::Question { sheet: 0, question: 4 }));
    learn(&mut session, CourseMsg::Turn(Direction::Next));
    learn(&mut session, CourseMsg::Turn(Direction::Next));
    assert_eq!(positions(&session), Some(Unit::Lesson(6)));
}

#[test]
fn a_missed_random_question_comes_back_until_it_is_right() {
    let mut session = ask(Unit::Practice(2));
    choose(&mut session, &[]);
    let mut numbers = Vec::new();
    for _ in 0..6 {
        learn(&mut session, CourseMsg::Turn(Direction::Next));
        let open = session.course.open().expect("it is open");
        let right = right_answer(&open.attempt.lesson);
        numbers.push(open.unit);
        learn(&mut session, CourseMsg::Answer(right));
        assert!(!session.progress().missed);
    }
    assert_eq!(numbers, [3, 2, 4, 5, 6, 7].map(Unit::Practice));
}

/// Each kind of random question. What shows a mistake can be played, and the run then stops.
#[test]
fn a_wrong_mark_is_answered_with_a_branch() {
    for number in 1..=3 {
        let mut session = ask(Unit::Practice(number));
        choose(&mut session, &[]);
        let choices = session.course.open().expect("it is open").choices();
        assert!(choices.iter().all(|it| it.is_right != it.steps.is_empty()), "{number}: {choices:?}");
        let missed = choices.iter().position(|choice| choice.is_right).expect("one is right");
        let began = session.world().now();
        learn(&mut session, CourseMsg::ShowMark(missed));
        assert!(session.player.is_playing());
        play_until(&mut session, "it is shown", |session| !session.player.is_playing());
        assert!(session.refusal().is_none() && session.world().now() > began, "{number}");
        assert_eq!(session.course.syllabus.next_practice(Series::Practice), number + 1);
    }
}

#[test]
fn a_consequence_names_the_crash_before_what_follows_from_it() {
    let mut session = ask(Unit::Decision(2));
    let accept = Decision::AcceptEntries { removed: Vec::new() };
    learn(&mut session, CourseMsg::Answer(vec![AnswerPart::Decision(accept)]));
    let open = session.course.open().expect("it is open");
    let consequence = open.consequence.as_ref().expect("the answer is wrong");
    let words = crate::text::decision::consequence(open.case.as_ref().expect("a case"), consequence);
    assert!(words.contains("happen that after a crash of node-0 and node-4, you apply"), "{words}");
}

/// Opens the first case in which a mistake loses a committed entry, and makes that mistake.
fn with_a_lost_entry() -> PageSession {
    let mistaken = |number| {
        let mut session = ask(Unit::Decision(number));
        learn(&mut session, CourseMsg::Answer(vec![AnswerPart::Decision(Decision::GrantVote)]));
        let harm = session.course.open()?.consequence.clone()?.harm;
        matches!(harm, Some(Harm::Lost { .. })).then_some(session)
    };
    (1..100).step_by(3).find_map(mistaken).expect("such cases are frequent")
}

#[test]
fn the_run_of_a_wrong_decision_is_played_and_survives_a_reload_but_no_page_goes_on_with_it() {
    let mut session = with_a_lost_entry();
    let Some(Unit::Decision(number)) = session.course.open().map(|open| open.unit) else { panic!("a case") };
    let progress = &session.course.syllabus.progress;
    assert_eq!(
        (progress.decisions, &progress.decisions_missed, progress.practice),
        (number, &vec![number], 0)
    );
    let broken = |session: &PageSession| session.run().present().checks().broken();
    learn(&mut session, CourseMsg::ShowConsequence);
    play_until(&mut session, "it is shown", |session| !session.player.is_playing());
    assert!(broken(&session).contains(&"leader-completeness") && session.refusal().is_none());

    let reloaded = session.reloaded();
    assert_eq!(broken(&reloaded), broken(&session));
    for mut session in [session, reloaded] {
        assert!(session.course.open().is_some_and(|open| open.consequence.is_some()));
        learn(&mut session, CourseMsg::Turn(Direction::Previous));
        assert!(session.shows_lesson() && session.world().setup().without.is_empty());
    }
}

#[test]
fn a_teacher_can_ask_for_each_kind_of_decision() {
    let mut session = session();
    session.update(ClusterMsg::TimeOut(1));
    play_until(&mut session, "a commit", |session| session.world().committed().index.0 > 0);
    let suggestions = lesson_suggestions(session.run());
    let mut kinds = Vec::new();
    for answer in suggestions.answers.iter().filter(|answer| answer.name.starts_with("be the server")) {
        let (goal, json) = (suggestions.goals[0].json.clone(), answer.json.clone());
        let (text, _) =
            lesson_draft(session.run(), &LessonForm { goal, answer: json, ..LessonForm::sample() });
        let mut student = PageSession::new(1.0);
        student.update(Msg::OpenFile { name: "lesson.json".to_owned(), text });
        let case = student.course.open().and_then(|open| open.case.clone()).expect("the lesson opens");
        assert!(answer.name.contains(&format!("at {} ms, {}", case.at.0 / 1_000, case.server.id)));
        student.update(CourseMsg::GoTo(1));
        student.update(CourseMsg::Answer(vec![AnswerPart::Decision(case.decision.clone())]));
        assert!(student.progress().said.is_some() && !student.progress().missed);
        if !kinds.contains(&std::mem::discriminant(&case.content)) {
            kinds.push(std::mem::discriminant(&case.content));
        }
    }
    assert_eq!(kinds.len(), 3, "{:?}", suggestions.answers);
}

#[test]
fn what_was_done_by_hand_becomes_a_lesson() {
    let mut session = session();
    assert_eq!(lesson_suggestions(session.run()), Suggestions::default());
    // Without help, node-3 would be the first.
    session.update(ClusterMsg::TimeOut(1));
    play_until(&mut session, "a leader", |session| session.world().leader().is_some());
    let material = lesson_suggestions(session.run());
    assert_eq!(material.steps.len(), 1);
    let goal = material.goals.iter().find(|goal| goal.name == "node-1 leads").expect("it is offered");
    let text = |text: &str| text.to_owned();
    let mut form = LessonForm { title: text("Node 1"), goal: goal.json.clone(), ..LessonForm::default() };
    let (_, mistakes) = lesson_draft(session.run(), &form);
    assert!(mistakes.contains(&text("Task: must not be empty")), "{mistakes:?}");
    let cards = format!("{}\n{}", "é".repeat(400), "é".repeat(401));
    let long =
        LessonForm { cards, hints: text("a\nb\nc\nd"), goal: form.goal.clone(), ..LessonForm::sample() };
    assert_eq!(
        lesson_draft(session.run(), &long).1,
        [
            "What to look at and to do, a line for each sentence (line 2): 401 characters long, at most 400 are allowed",
            "Up to three hints, a line for each: 4 items, at most 3 are allowed",
        ]
    );
    for field in
        [&mut form.idea, &mut form.cards, &mut form.ask, &mut form.because, &mut form.say, &mut form.hints]
    {
        *field = text("Some words.");
    }
    let (file, mistakes) = lesson_draft(session.run(), &form);
    assert_eq!(mistakes, [""; 0], "{file}");

    // A lesson begins without the later steps of its scenario, so those that have happened belong to the solution.
    let mut other = self::session();
    let scenario = r#"{ "version": 1, "nodes": 3, "until_ms": 5000, "steps": [
        { "at_ms": 500, "do": "crash", "node": "leader" }, { "at_ms": 4000, "do": "wipe", "node": "node-0" } ] }"#;
    other.update(Msg::OpenFile { name: text("crash.json"), text: scenario.to_owned() });
    other.update(ClusterMsg::TimeOut(1));
    play_until(&mut other, "the crash", |session| session.world().now() > Micros::from_millis(600));
    assert_eq!(lesson_suggestions(other.run()).steps.len(), 2);

    session.update(Msg::OpenFile { name: text("lesson.json"), text: file.replace("\"say\"", "\"tell\"") });
    assert!(session.notice().lines.iter().any(|line| line.starts_with("cards[0]: missing field \"say\"")));
    session.update(Msg::OpenFile { name: text("lesson.json"), text: file });
    let task = position_of(&session, Page::Task(0));
    learn(&mut session, CourseMsg::GoTo(task));
    assert!(!is_met(&session));
    learn(&mut session, CourseMsg::Show);
    play_until(&mut session, "the solution", is_met);

    let link = session.course.link();
    other.update(Msg::OpenLink(link.clone()));
    assert_eq!((other.page(), other.course.link()), (Some(Page::Task(0)), link));
}

/// A goal may be true only for a while, and the leader from before the lesson does not *become* the leader in it.
#[test]
fn the_answers_of_a_teachers_lesson_are_about_what_happens_in_it() {
    let mut session = session();
    play_until(&mut session, "a leader", |session| session.now() > Micros::from_millis(500));
    let first = session.world().leader().expect("a leader");
    session.update(ClusterMsg::Crash(first.0));
    play_until(&mut session, "another leader", |session| session.world().leader().is_some());
    let material = lesson_suggestions(session.run());
    assert_eq!(material.goals[0].name, format!("another server than {first} leads"));
    let named = |all: &[Suggestion], name| all.iter().find(|it| it.name == name).expect(name).json.clone();
    let right = |question| {
        let goal = named(&material.goals, "nobody leads");
        let form = LessonForm { goal, answer: named(&material.answers, question), ..LessonForm::sample() };
        Lesson::from_json(&lesson_draft(session.run(), &form).0).expect("a lesson").answer()
    };
    assert_eq!(
        right("yes or no: whether the goal of the task is reached"),
        Some(vec![AnswerPart::Choice(0)])
    );
    let second = session.world().leader().expect("a leader");
    assert_eq!(right("the servers that become the leader"), Some(AnswerPart::nodes(vec![second])));
}

/// A lesson judges its run itself, so a broken property stops no skip in it.
#[test]
fn a_skip_in_a_lesson_does_not_stop_at_a_violation() {
    let lessons = session().course.syllabus.lessons().to_vec();
    let lesson =
        lessons.iter().position(|(_, lesson)| lesson.title == "Break it").expect("it is in the course");
    let mut session = opened(lesson, 0);
    let task = position_of(&session, Page::Task(0));
    learn(&mut session, CourseMsg::GoTo(task));
    learn(&mut session, CourseMsg::Show);
    play_until(&mut session, "the last step of the solution", |session| session.world().leader().is_none());
    assert!(session.run().present().checks().violations().is_empty());
    session.update(PlaybackMsg::SkipAhead);
    assert!(!session.run().present().checks().violations().is_empty());
    assert!(session.world().now().0 > 10_000_000, "{:?}", session.notice());
}
