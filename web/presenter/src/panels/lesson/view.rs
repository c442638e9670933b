//! What the card of a lesson shows.

use mini_raft_core::judge::Standing;
use mini_raft_core::lesson::Question;
use mini_raft_course::attempt::{Action, Attempt, Page};
use mini_raft_course::parts::Part;
use mini_raft_course::progress::LessonProgress;
use mini_raft_course::syllabus::Syllabus;

use super::strings;
use crate::msg::Unit;
use crate::panels::decision::view::CaseView;
use crate::session::{OpenLesson, PageSession, choices};
use crate::text::decision;
use crate::text::lesson::log;

/// The card.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LessonView {
    /// The link to the current step.
    pub link: String,
    /// The position in the course and in the lesson, in words.
    pub step_label: String,
    /// The title of the lesson.
    pub title: String,
    /// Whether the page shows another run than that of the lesson.
    pub shows_other_run: bool,
    /// The segments of the progress bar.
    pub steps: Vec<StepView>,
    /// The position of the current segment.
    pub at: usize,
    /// The value of `data-page`: the kind of the current page.
    pub kind: &'static str,
    /// The text of the current page.
    pub say: String,
    /// What the judge says about the current page; empty if there is nothing to say.
    pub state: JudgementView,
    /// The question, until it is answered.
    pub question: Option<QuestionView>,
    /// The student's answer and the right one, on the page of the answer.
    pub answer: Option<AnswerView>,
    /// What a task does not allow; empty if it allows everything that the page shows.
    pub rule: String,
    /// The latest hint; empty if there is none.
    pub hint: String,
    /// The main button.
    pub button: ButtonView,
    /// Whether there is a page before this one.
    pub can_go_back: bool,
    /// Whether the page is a question or a task that the main button does not leave.
    pub can_skip: bool,
    /// Whether the page is a task that needs work, so that it offers help.
    pub offers_help: bool,
    /// Whether the student has asked to see everything. `None` if the lesson itself shows everything.
    pub shows_everything: Option<bool>,
}

/// A segment of the progress bar: a page, or a question of a sheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepView {
    /// What it is.
    pub name: String,
    /// The value of `data-done`: `true` for a question that is answered or a task that is solved, `missed` for a wrong
    /// answer on a sheet, else `false`.
    pub done: &'static str,
    /// Whether it is the prediction of a lesson. That is done even if it was wrong, so it does not look like a success.
    pub is_prediction: bool,
}

/// The main button.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ButtonView {
    /// Its name.
    pub name: String,
    /// What it does.
    pub kind: ButtonKind,
}

/// What the main button does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ButtonKind {
    /// It plays the run.
    Play,
    /// It pauses the run.
    Pause,
    /// It does nothing while a step plays. The next page comes by itself, and a late click to pause would skip it.
    Wait,
    /// It submits the answer.
    Answer,
    /// It opens the list of lessons, because nothing comes after this page.
    List,
    /// It does something at once.
    #[default]
    Other,
}

/// What the judge says.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct JudgementView {
    /// The value of `data-state`: `done`, `open`, `failed`, or empty.
    pub name: &'static str,
    /// The state in words.
    pub words: String,
}

/// A question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuestionView {
    /// Its link, so that a question with the same choices gets a form of its own.
    pub link: String,
    /// The possible answers; none if the answer is a number.
    pub choices: Vec<String>,
    /// Whether several can be true.
    pub many: bool,
    /// Whether the choices are logs.
    pub are_logs: bool,
    /// The log beside which they must be possible.
    pub beside: String,
    /// The case and the question about it, if the student is a server.
    pub case: Option<(CaseView, String)>,
}

/// The result of a question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AnswerView {
    /// Whether the student was right; `None` if the student has skipped the question.
    pub is_right: Option<bool>,
    /// What the student has said, if it was wrong.
    pub said: String,
    /// The right answer.
    pub right: String,
    /// Each wrong or missing mark.
    pub wrong: Vec<WrongView>,
    /// Whether the question has a run that shows its answer.
    pub can_show: bool,
    /// Why a server decides so, if the student was one.
    pub decision: Option<DecisionView>,
}

/// The reason for the decision of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecisionView {
    /// The case, as the server has decided it.
    pub case: CaseView,
    /// The clause of Figure 2, with the values of the case.
    pub clause: String,
    /// What the student's answer would cause; empty if no rule that can be left out matches it.
    pub consequence: String,
    /// The link to another run without that rule, if this one shows no harm.
    pub other_run: Option<String>,
}

/// A mark that was wrong, or that is missing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WrongView {
    /// The mark.
    pub mark: String,
    /// Why it is wrong or missing.
    pub why: String,
    /// Whether the page can show that.
    pub can_show: bool,
}

/// Returns the card of the open lesson.
pub fn lesson_view(session: &PageSession) -> Option<LessonView> {
    let course = &session.course;
    let (open, syllabus) = (course.open()?, &course.syllabus);
    let (attempt, page) = (&open.attempt, open.attempt.page());
    let action = attempt.action(session.run().present());
    let (steps, at) = match open.unit {
        Unit::Question { sheet, question } => (questions(syllabus, sheet), question),
        Unit::Practice(_) | Unit::Decision(_) => (Vec::new(), 0),
        _ => (pages(attempt), attempt.position()),
    };
    let offers_help = matches!(action, Action::Play | Action::StartOver) && !attempt.state.was_shown;
    let task = match page {
        Page::Task(task) if offers_help => Some(&attempt.lesson.tasks[task]),
        _ => None,
    };
    let is_shown = |act: &&str| course.parts().is_some_and(|parts| parts.has(Part::of_act(act)));
    let forbidden = task.iter().flat_map(|task| &task.forbid).map(|forbidden| forbidden.act).filter(is_shown);
    Some(LessonView {
        link: course.link(),
        step_label: strings::step_label(open.unit, at + 1, steps.len()),
        title: attempt.lesson.title.clone(),
        shows_other_run: !session.shows_lesson(),
        steps,
        at,
        kind: match page {
            Page::Card(_) => "card",
            Page::Question => "question",
            Page::Answer => "answer",
            Page::Task(_) => "task",
            Page::Idea => "idea",
        },
        say: match (page, &open.case) {
            (Page::Question, Some(case)) if action == Action::Answer => {
                format!("{}\n\n{}", decision::you(case), decision::message(case))
            }
            (Page::Task(_), _) => format!("**Your task:** {}", attempt.text()),
            (Page::Idea, _) => format!("**The idea:** {}", attempt.text()),
            _ => attempt.text().to_owned(),
        },
        state: state(attempt, session),
        question: (action == Action::Answer).then(|| question(open, session)),
        answer: (page == Page::Answer).then(|| answer(open)),
        rule: strings::rule(&forbidden.collect::<Vec<_>>()),
        hint: task.map(|task| strings::hint(&task.hints, attempt.state.hints)).unwrap_or_default(),
        button: button(open, action, session),
        can_go_back: attempt.position() > 0 || open.unit.previous().is_some(),
        can_skip: matches!(action, Action::Answer | Action::Play | Action::StartOver),
        offers_help,
        shows_everything: (!attempt.introduced().has(Part::Laboratory))
            .then_some(attempt.state.shows_everything),
    })
}

fn button(open: &OpenLesson, action: Action, session: &PageSession) -> ButtonView {
    let attempt = &open.attempt;
    let own = attempt.card().and_then(|card| card.button.as_deref());
    let (name, kind) = match action {
        Action::Demonstrate if session.player.is_playing() && open.has_demo() => {
            (strings::PLAYING, ButtonKind::Wait)
        }
        Action::Demonstrate | Action::Play if session.player.is_playing() => {
            (strings::PAUSE, ButtonKind::Pause)
        }
        Action::Demonstrate if attempt.page() == Page::Question => (strings::SEE, ButtonKind::Play),
        Action::Demonstrate => (own.unwrap_or(strings::DEMONSTRATE), ButtonKind::Play),
        Action::Play => (strings::PLAY, ButtonKind::Play),
        Action::Select(_) => (own.unwrap_or(strings::SHOW_WHY), ButtonKind::Other),
        Action::Answer if attempt.lesson.cards.is_empty() => (strings::ANSWER, ButtonKind::Answer),
        Action::Answer => (strings::PREDICTION, ButtonKind::Answer),
        Action::StartOver if attempt.state.was_shown => (strings::TRY_YOURSELF, ButtonKind::Other),
        Action::StartOver => (strings::TRY_AGAIN, ButtonKind::Other),
        Action::Next if attempt.position() + 1 < attempt.pages.len() => {
            (own.filter(|_| attempt.is_only_text()).unwrap_or(strings::NEXT), ButtonKind::Other)
        }
        Action::Next => match (open.unit, session.course.syllabus.next(open.unit)) {
            (_, None) => (strings::ALL_LESSONS, ButtonKind::List),
            (_, Some(Unit::Lesson(_))) => (strings::NEXT_LESSON, ButtonKind::Other),
            (Unit::Lesson(_), Some(_)) => (strings::QUESTIONS, ButtonKind::Other),
            _ => (strings::NEXT_QUESTION, ButtonKind::Other),
        },
    };
    ButtonView { name: name.to_owned(), kind }
}

/// Returns the questions of a sheet as segments.
fn questions(syllabus: &Syllabus, sheet: usize) -> Vec<StepView> {
    let question = |(position, progress): (usize, LessonProgress)| {
        let (state, done) = match progress {
            LessonProgress { said: None, .. } => ("", "false"),
            LessonProgress { missed: true, .. } => (", missed", "missed"),
            _ => (", right", "true"),
        };
        StepView { name: format!("Question {}{state}", position + 1), done, is_prediction: false }
    };
    syllabus.answers(sheet).into_iter().enumerate().map(question).collect()
}

/// Returns the pages of a lesson as segments.
fn pages(attempt: &Attempt) -> Vec<StepView> {
    let progress = &attempt.state.progress;
    let segment = |(position, page): (usize, &Page)| {
        let (name, is_done) = match page {
            Page::Card(_) => (format!("Step {}", position + 1), false),
            Page::Question => ("Question".to_owned(), progress.said.is_some()),
            Page::Answer => ("Answer".to_owned(), false),
            Page::Task(task) => ("Task".to_owned(), progress.solved.contains(task)),
            Page::Idea => ("The idea".to_owned(), false),
        };
        let (state, done) = if is_done { (", done", "true") } else { ("", "false") };
        StepView { name: name + state, done, is_prediction: *page == Page::Question }
    };
    attempt.pages.iter().enumerate().map(segment).collect()
}

/// Returns the state of a page, but not what a task still lacks, because the student should find that out.
fn state(attempt: &Attempt, session: &PageSession) -> JudgementView {
    let progress = &attempt.state.progress;
    let (name, words) = match (attempt.page(), attempt.standing(session.run().present())) {
        (Page::Question, _) => {
            let words = progress.said.as_deref().map(strings::said).unwrap_or_default();
            return JudgementView { name: "", words };
        }
        // The student has done by hand what the button would do.
        (Page::Card(page), Some(Standing::Met(_)))
            if !attempt.is_only_text()
                && attempt.lesson.guide.cards[page].select.is_none()
                && !session.player.is_playing() =>
        {
            ("done", strings::DONE)
        }
        (Page::Task(_), Some(Standing::Met(_))) if attempt.state.was_shown => ("done", strings::SHOWN),
        (Page::Task(_), _) if attempt.state.was_shown => ("open", strings::SHOWING),
        (Page::Task(_), Some(Standing::Met(_))) => ("done", strings::SOLVED),
        (Page::Task(task), _) if progress.solved.contains(&task) => ("done", strings::SOLVED_BEFORE),
        (Page::Task(_), Some(Standing::Open(_))) => ("open", strings::OPEN),
        (Page::Task(_), Some(Standing::Failed(_))) => ("failed", strings::FAILED),
        _ => ("", ""),
    };
    JudgementView { name, words: words.to_owned() }
}

fn question(open: &OpenLesson, session: &PageSession) -> QuestionView {
    let question = &open.attempt.lesson.prediction.answer;
    QuestionView {
        link: session.course.link(),
        choices: choices(question, session.world()),
        many: !open.asks_for_one_node && !matches!(question, Question::Choices(_) | Question::Number { .. }),
        are_logs: matches!(question, Question::Logs(_)),
        beside: match question {
            Question::Logs(logs) => logs.beside.as_deref().map(log).unwrap_or_default(),
            _ => String::new(),
        },
        case: open.case.as_ref().map(|case| (CaseView::asked(case), open.attempt.text().to_owned())),
    }
}

fn answer(open: &OpenLesson) -> AnswerView {
    let (lesson, said) = (&open.attempt.lesson, open.progress().said.as_deref());
    // The stored verdict counts, because the choices may have had other words when the student answered.
    let is_right = said.map(|_| !open.progress().missed);
    let wrong = open.wrong.iter().map(|wrong| WrongView {
        mark: wrong.mark.clone(),
        why: wrong.why.clone(),
        can_show: !wrong.steps.is_empty(),
    });
    let consequence = open.consequence.as_ref();
    AnswerView {
        is_right,
        // A list of the wrong marks says more, in less room.
        said: said
            .filter(|_| is_right == Some(false) && open.wrong.is_empty())
            .map(strings::said)
            .unwrap_or_default(),
        right: strings::right(is_right == Some(true), lesson.cards.is_empty(), &open.right),
        wrong: wrong.collect(),
        can_show: lesson.cards.is_empty() && !lesson.steps.is_empty() && open.wrong.is_empty(),
        decision: open.case.as_ref().map(|case| DecisionView {
            case: CaseView::decided(case),
            clause: decision::clause(case),
            consequence: consequence.map(|it| decision::consequence(case, it)).unwrap_or_default(),
            other_run: consequence.filter(|it| it.harm.is_none()).map(|it| format!("#break={}", it.rule)),
        }),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::msg::{CourseMsg, Msg};

    fn opened(file: &Value) -> PageSession {
        let mut session = PageSession::new(1.0);
        session.update(Msg::OpenFile { name: "file.json".to_owned(), text: file.to_string() });
        session
    }

    #[test]
    fn a_stored_answer_keeps_its_verdict_when_the_choices_get_other_words() {
        let right = "Two servers lead at the same time., node-0 removes the entry x = 2 from its log.";
        for (said, missed) in [(right, false), ("The others lose x = 1.", true)] {
            let answer = json!({"said": said, "seen": true, "missed": missed});
            let mut session = opened(
                &json!({"mini_raft_progress": 1, "lessons": {"08_questions.isolated-leader": answer}}),
            );
            let questions = session.course.syllabus.questions(1);
            let question =
                questions.iter().position(|(name, _)| name == "isolated-leader").expect("it is there");
            session.update(CourseMsg::Open(Unit::Question { sheet: 1, question }));
            let answer = lesson_view(&session).and_then(|view| view.answer).expect("it is answered");
            assert_eq!((answer.is_right, answer.said.is_empty()), (Some(!missed), !missed));
        }
    }

    #[test]
    fn the_main_button_waits_while_a_step_plays() {
        let mut session = PageSession::new(1.0);
        session.update(CourseMsg::Open(Unit::Lesson(0)));
        let kind = |session: &PageSession| lesson_view(session).expect("the lesson is open").button.kind;
        assert_eq!(kind(&session), ButtonKind::Play);
        session.update(CourseMsg::Proceed);
        assert_eq!(kind(&session), ButtonKind::Wait);
    }

    #[test]
    fn the_student_chooses_exactly_one_first_leader() {
        let mut session = PageSession::new(1.0);
        session.update(CourseMsg::Open(Unit::Lesson(1)));
        session.update(CourseMsg::GoTo(1));
        let question = lesson_view(&session).and_then(|view| view.question).expect("the page asks");
        assert_eq!((question.choices.len(), question.many), (5, false));
    }

    #[test]
    fn a_lesson_that_has_introduced_the_laboratory_does_not_offer_to_show_everything() {
        let mut file: Value =
            serde_json::from_str(include_str!("../../../../../lessons/01_first_leader.json")).expect("JSON");
        file["tasks"][0]["introduces"] = json!(["laboratory"]);
        let mut session = opened(&file);
        let card = |session: &PageSession| lesson_view(session).expect("the lesson is open");
        assert_eq!(card(&session).shows_everything, Some(false));
        let task = card(&session).steps.iter().position(|step| step.name == "Task").expect("it has one");
        session.update(CourseMsg::GoTo(task));
        assert_eq!(card(&session).shows_everything, None);
    }
}
