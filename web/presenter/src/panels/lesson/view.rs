//! The view model of a lesson's *card*, the panel beside the cluster that shows the lesson one page at a time.
//!
//! A `Page` is one of these: a text that explains or demonstrates something (`Page::Card`), a question, its answer, a
//! *task* that the student solves by acting on the cluster, or the idea of the lesson. A question may also stand alone,
//! or belong to a *sheet* of several.
//!
//! `lesson_view` builds the whole card: the progress bar, the page's text, the question or its answer, and two parts
//! that depend on the state of the run. `state` says how far the student has come, such as "Solved." `button` chooses
//! the *main button*, which does whatever comes next: it plays a step, submits the answer, starts over or turns the
//! page.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::{Action, Attempt, Page, ShownMoves};
use mini_raft_course::lesson::{Question, Task};
use mini_raft_course::parts::Part;
use mini_raft_course::progress::LessonProgress;
use mini_raft_course::syllabus::{LAST_ESSENTIAL, Syllabus};
use mini_raft_sim::judge::Standing;

use super::checklist::{PartView, TaskState, checklist};
use super::strings;
use crate::graphics::text_width::text_width;
use crate::msg::{CourseMsg, Unit};
use crate::panels::decision::view::CaseView;
use crate::session::{ActiveRun, OpenLesson, PageSession, choices};
use crate::text::by_hand::LET_IT_RUN;
use crate::text::lesson::log;
use crate::text::{self, decision};
use crate::{t, tr};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LessonView {
    /// The link to the current step.
    pub link: String,
    /// The position in the course and in the lesson, in words.
    pub step_label: String,
    pub title: String,
    /// Whether the page shows a run other than the lesson's.
    pub shows_other_run: bool,
    /// Whether the main button has opened an explanation on this page.
    pub has_selected: bool,
    /// Whether the student has acted on the run.
    pub has_acted: bool,
    /// The segments of the progress bar.
    pub steps: Vec<StepView>,
    /// The position of the current segment.
    pub at: usize,
    /// The value of `data-page`: the kind of the current page.
    pub kind: &'static str,
    /// The logs that the question brings, which then get the room of the run's.
    pub figure: Option<QuestionFigure>,
    /// The text of the current page.
    pub say: String,
    /// How far the student has come with the current page; empty if there is nothing to say.
    pub state: JudgementView,
    pub parts: Vec<PartView>,
    /// The question, until it is answered.
    pub question: Option<QuestionView>,
    /// The student's answer and the right one, on the page of the answer.
    pub answer: Option<AnswerView>,
    /// What a task does not allow; empty if it allows everything that the page shows.
    pub rule: String,
    /// The latest hint; empty if there is none.
    pub hint: String,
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
    pub name: String,
    /// The value of `data-done`: `true` for a question that is answered or a task that is solved, `missed` for a wrong
    /// answer on a sheet, else `false`.
    pub done: &'static str,
    /// Whether it is the prediction of a lesson. That is done even if it was wrong, so it does not look like a success.
    pub is_prediction: bool,
    /// Whether it is a further page of the step before it.
    pub continues_step: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ButtonView {
    pub name: String,
    /// What it does.
    pub kind: ButtonKind,
}

/// What the main button does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ButtonKind {
    Play,
    Pause,
    /// It does nothing while a step plays. The next page comes by itself, and a late click to pause would skip it.
    /// It also waits for the student in a task that forbids letting the run go.
    Wait,
    Answer,
    /// It opens the list of lessons, because nothing comes after this page.
    List,
    /// It opens the last page of the essentials, or of the course.
    Ending,
    /// It does something at once.
    #[default]
    Other,
}

/// Whether the run has done what the page asks for, such as solving its task.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct JudgementView {
    /// `None` if the page asks for nothing that the run must do.
    pub state: Option<TaskState>,
    /// The state in words.
    pub words: String,
    /// Whether the words must be in sight: they say what the student or *Show me* has just done to the run.
    pub is_remark: bool,
}

impl JudgementView {
    fn new(state: Option<TaskState>, words: String) -> JudgementView {
        JudgementView { state, words, is_remark: false }
    }

    fn remark(words: String) -> JudgementView {
        JudgementView { state: None, words, is_remark: true }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuestionView {
    /// Its link, so that a question with the same choices gets a form of its own.
    pub link: String,
    /// The possible answers; none if the answer is a number.
    pub choices: Vec<(AnswerPart, String)>,
    /// Whether several can be true.
    pub many: bool,
    /// Whether the choices are logs.
    pub are_logs: bool,
    /// The log beside which they must be possible.
    pub beside: String,
    /// If the student decides in the place of a server: its log and the message that it gets, and the question.
    pub case: Option<(CaseView, String)>,
}

/// The result of a question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AnswerView {
    /// Whether the student was right; `None` if the student has skipped the question.
    pub is_right: Option<bool>,
    /// That in words. They repeat an answer that is not among today's choices.
    pub verdict: String,
    /// The right answer in words. Empty if only the list of choices can show it.
    pub right: String,
    /// The question, without the paragraphs that describe the moment at which it was asked. Empty if the choices are
    /// clear without it.
    pub ask: String,
    pub choices: Vec<ChoiceView>,
    /// Whether the choices are logs.
    pub are_logs: bool,
    /// The log beside which they must be possible.
    pub beside: String,
    /// Whether the question has a run that shows its answer.
    pub can_show: bool,
    /// The case as the server has decided it, if the student was one.
    pub case: Option<CaseView>,
}

/// A choice of an answered question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChoiceView {
    pub name: String,
    pub sign: ChoiceSign,
    /// What the student did with it, if that is worth saying.
    pub remark: &'static str,
    /// Why it is right or wrong.
    pub why: String,
    /// What plays the run that shows it.
    pub show: Option<CourseMsg>,
    /// The link to another run that shows it, if this one cannot.
    pub other_run: Option<String>,
}

/// Whether a choice is right, and whether the student saw that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChoiceSign {
    Right,
    /// Right, but not marked.
    Missed,
    Wrong,
    /// Wrong, but chosen.
    Mistaken,
}

impl ChoiceSign {
    /// Returns the value of `data-sign`.
    pub fn name(self) -> &'static str {
        match self {
            ChoiceSign::Right => "right",
            ChoiceSign::Missed => "missed",
            ChoiceSign::Wrong => "wrong",
            ChoiceSign::Mistaken => "mistaken",
        }
    }
}

/// Logs that belong to a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuestionFigure {
    /// The logs of a server that decides, and of the sender of a message.
    Case,
    /// The logs among which the student chooses.
    Logs,
}

impl QuestionFigure {
    /// Returns the value of `data-figure`.
    pub fn name(self) -> &'static str {
        match self {
            QuestionFigure::Case => "case",
            QuestionFigure::Logs => "logs",
        }
    }
}

/// Returns the logs that the present question brings, if they take the place of the run's logs.
pub fn figure(session: &PageSession) -> Option<QuestionFigure> {
    let attempt = &session.course.open()?.attempt;
    match (attempt.page(), &attempt.lesson.prediction.answer) {
        (Page::Question | Page::Answer, Question::Logs(_)) if session.shows_lesson() => {
            Some(QuestionFigure::Logs)
        }
        _ => session.course.pair(session.run()).map(|_| QuestionFigure::Case),
    }
}

/// Returns the card of the open lesson.
pub fn lesson_view(session: &PageSession) -> Option<LessonView> {
    let course = &session.course;
    let open = course.open()?;
    let attempt = &open.attempt;
    let page = attempt.page();
    let action = attempt.action(session.run().present());
    let (steps, at) = match open.unit {
        Unit::Question { sheet, question } => (questions(&course.syllabus, sheet), question),
        Unit::Practice(_) | Unit::Decision(_) => (Vec::new(), 0),
        _ => (pages(attempt), attempt.position()),
    };
    let offers_help = matches!(action, Action::Play | Action::StartOver) && !shows_solution(open, session);
    let task = match page {
        Page::Task(task) if offers_help => Some(&attempt.lesson.tasks[task]),
        _ => None,
    };
    let parts = checklist(open.unit, attempt, session.run().present(), session.player.is_playing());
    let mut step_label = match open.unit {
        Unit::Question { .. } => strings::step_label(open.unit, at + 1, steps.len()),
        unit => {
            let last = attempt.steps().last().copied().unwrap_or_default();
            strings::step_label(unit, attempt.steps()[attempt.position()] + 1, last + 1)
        }
    };
    if action == Action::Answer && course.syllabus.was_missed(open.unit) {
        // Translators: {question} is "Practice 3" or "Question 7 of 8". The student has answered it wrongly before.
        step_label = tr!("{question} · missed before", question = step_label);
    }
    Some(LessonView {
        link: course.link(),
        step_label,
        title: open.title().to_owned(),
        shows_other_run: !session.shows_lesson(),
        has_selected: attempt.state.has_selected,
        has_acted: session.run().is_touched,
        steps,
        at,
        kind: page_kind(page),
        figure: figure(session),
        say: page_text(open, action),
        state: state(open, &parts, session),
        parts,
        question: (action == Action::Answer).then(|| question(open, session)),
        answer: (page == Page::Answer).then(|| answer(open)),
        rule: task.map(|task| task_rule(task, session)).unwrap_or_default(),
        hint: task.map(|task| strings::hint(open.unit, &task.hints, attempt.state.hints)).unwrap_or_default(),
        button: button(open, action, session),
        can_go_back: attempt.position() > 0 || open.unit.previous().is_some(),
        can_skip: matches!(action, Action::Answer | Action::Play | Action::StartOver),
        offers_help,
        shows_everything: (!open.own_parts().has(Part::Laboratory)).then_some(attempt.state.shows_everything),
    })
}

/// Whether *Show me* plays, or the run is all that it has played.
fn shows_solution(open: &OpenLesson, session: &PageSession) -> bool {
    let attempt = &open.attempt;
    let run = session.run();
    attempt.state.was_shown
        && (open.has_demo() || attempt.shown_moves(run.timeline().journal()) == Some(ShownMoves::All))
}

fn page_kind(page: Page) -> &'static str {
    match page {
        Page::Card(_) => "card",
        Page::Question => "question",
        Page::Answer => "answer",
        Page::Task(_) => "task",
        Page::Idea => "idea",
    }
}

/// Returns the main text of the card, in which `**` marks bold words.
fn page_text(open: &OpenLesson, action: Action) -> String {
    match (open.attempt.page(), &open.case) {
        (Page::Question, Some(case)) if action == Action::Answer => {
            format!("{}\n\n{}", decision::you(case), decision::message(case))
        }
        (Page::Question, _) => open.question(),
        (Page::Task(_), _) => tr!("**Your task:** {task}", task = open.text()),
        (Page::Idea, _) => tr!("**The idea:** {idea}", idea = open.text()),
        _ => open.text().to_owned(),
    }
}

/// Says what a task forbids. Actions that the page does not offer yet are left out.
fn task_rule(task: &Task, session: &PageSession) -> String {
    let mut actions = Vec::new();
    for forbidden in &task.forbid {
        if session.screen().allows(Part::of_action(forbidden.action)) {
            actions.push(text::condition::action(forbidden.action));
        }
    }
    strings::rule(&actions)
}

/// Returns the main button for the student's next action. A card may have its own name for it.
fn button(open: &OpenLesson, action: Action, session: &PageSession) -> ButtonView {
    let attempt = &open.attempt;
    let card_label = attempt.card().and_then(|card| card.button.as_deref()).map(|name| open.words(name));
    // After the student's last action, a card may be true a little before it turns by itself.
    let turns_by_itself =
        action == Action::Demonstrate || (attempt.card().is_some() && !attempt.is_only_text());
    let is_playing_step = session.player.is_playing() && open.has_demo() && turns_by_itself;
    // Scripts find the playback's buttons by the names Play and Pause, so the main button has longer ones.
    let (name, kind) = match action {
        Action::Demonstrate | Action::Next if is_playing_step => (t!("Playing …"), ButtonKind::Wait),
        Action::Demonstrate | Action::Play
            if session.player.is_playing() && !open.is_changed(session.run()) =>
        {
            (t!("Pause the run"), ButtonKind::Pause)
        }
        Action::Demonstrate if attempt.page() == Page::Question => (t!("See what happens"), ButtonKind::Play),
        Action::Demonstrate => (card_label.unwrap_or(t!("Play this step")), ButtonKind::Play),
        // This task must be solved by moves, so the button must not let the run go on by itself.
        Action::Play if session.course.forbids_running(session.run()) && !open.has_demo() => {
            (t!("Your move: select a server or a message"), ButtonKind::Wait)
        }
        Action::Play if session.run().is_by_hand() && !open.has_demo() => {
            (LET_IT_RUN.get(), ButtonKind::Play)
        }
        Action::Play => (t!("Play the run"), ButtonKind::Play),
        Action::Select(_) => (card_label.unwrap_or(t!("Show why")), ButtonKind::Other),
        // A question without cards stands alone. In a lesson, the student predicts what the run will show.
        Action::Answer if attempt.lesson.is_only_question() => (t!("That is my answer"), ButtonKind::Answer),
        Action::Answer => (t!("That is my prediction"), ButtonKind::Answer),
        Action::StartOver => match attempt.shown_moves(session.run().present().journal()) {
            Some(ShownMoves::Partly | ShownMoves::All) => (t!("Try it yourself"), ButtonKind::Other),
            Some(ShownMoves::None) | None => (t!("Try again"), ButtonKind::Other),
        },
        // If a card has an action, its label names that action, and does not fit turning the page.
        Action::Next if attempt.position() + 1 < attempt.pages.len() => match card_label {
            Some(name) if attempt.is_only_text() => (name, ButtonKind::Other),
            _ => (t!("next page" => "Next"), ButtonKind::Other),
        },
        // On the last page, the button says where the course goes on.
        Action::Next => match (open.unit, session.course.syllabus.next(open.unit)) {
            (Unit::Lesson(LAST_ESSENTIAL), _) => (t!("Finish the essentials"), ButtonKind::Ending),
            (Unit::Lesson(_), None) => (t!("Finish the course"), ButtonKind::Ending),
            (_, None) => (t!("All lessons"), ButtonKind::List),
            (_, Some(Unit::Lesson(_))) => (t!("Next lesson"), ButtonKind::Other),
            (Unit::Lesson(_), Some(_)) => (t!("Some questions"), ButtonKind::Other),
            (_, Some(next)) if session.course.syllabus.was_missed(next) => {
                (t!("Retry a missed question"), ButtonKind::Other)
            }
            _ => (t!("Next question"), ButtonKind::Other),
        },
    };
    ButtonView { name: name.to_owned(), kind }
}

/// Returns the questions of a sheet as segments.
fn questions(syllabus: &Syllabus, sheet: usize) -> Vec<StepView> {
    let mut segments = Vec::new();
    for (position, progress) in syllabus.answers(sheet).into_iter().enumerate() {
        let number = position + 1;
        let (name, done) = match progress {
            LessonProgress { said: None, .. } => (tr!("Question {number}"), "false"),
            LessonProgress { missed: true, .. } => (tr!("Question {number}, missed"), "missed"),
            _ => (tr!("Question {number}, right"), "true"),
        };
        segments.push(StepView { name, done, is_prediction: false, continues_step: false });
    }
    segments
}

/// Returns the pages of a lesson as segments.
fn pages(attempt: &Attempt) -> Vec<StepView> {
    let progress = &attempt.state.progress;
    let mut segments = Vec::new();
    for (position, page) in attempt.pages.iter().enumerate() {
        let step = attempt.steps()[position];
        let earlier = position - attempt.first_page_of(step);
        let (name, is_done) = match page {
            Page::Card(_) if earlier > 0 => {
                (tr!("Step {step}, page {page}", step = step + 1, page = earlier + 1), false)
            }
            Page::Card(_) => (tr!("Step {step}", step = step + 1), false),
            Page::Question => (tr!("Question"), progress.said.is_some()),
            Page::Answer => (tr!("step of a lesson" => "Answer"), false),
            Page::Task(task) => (tr!("Task"), progress.solved.contains(task)),
            Page::Idea => (tr!("The idea"), false),
        };
        let (name, done) = if is_done { (tr!("{step}, done", step = name), "true") } else { (name, "false") };
        segments.push(StepView {
            name,
            done,
            is_prediction: *page == Page::Question,
            continues_step: earlier > 0,
        });
    }
    segments
}

/// Says how far the student has come with the present page.
fn state(open: &OpenLesson, parts: &[PartView], session: &PageSession) -> JudgementView {
    let attempt = &open.attempt;
    let progress = open.progress();
    let run = session.run();
    if let Some(words) = remark(open, run) {
        return JudgementView::remark(words.to_owned());
    }
    let shown = attempt.shown_moves(run.timeline().journal());
    let (state, words) = match (attempt.page(), attempt.standing(run.present())) {
        (Page::Question, _) => {
            let words = open.said().as_deref().map(strings::said).unwrap_or_default();
            return JudgementView::new(None, words);
        }
        // The student has done by hand what the button would do.
        (Page::Card(page), Some(Standing::Met(_)))
            if attempt.met_at().is_some()
                && !attempt.is_only_text()
                && attempt.lesson.card_pages[page].select.is_none()
                && !session.player.is_playing() =>
        {
            (TaskState::Done, t!("Done."))
        }
        (Page::Task(_), _) if attempt.has_solved_itself(run.present()) => {
            (TaskState::Failed, t!("It has happened by itself. Start over, and act sooner."))
        }
        (Page::Task(_), Some(Standing::Failed(_))) => {
            (TaskState::Failed, t!("It cannot be done from here any more."))
        }
        (Page::Task(_), Some(Standing::Met(_))) if attempt.is_shown(run.present().journal()) => {
            (TaskState::Done, t!("That is one way to do it."))
        }
        (Page::Task(_), Some(Standing::Met(_))) => (TaskState::Done, t!("Solved.")),
        (Page::Task(task), _) if shows_solution(open, session) => {
            // A run by hand lists its moves itself, and each has several commands.
            let commands = if run.is_by_hand() {
                Vec::new()
            } else {
                attempt.latest_shown_commands(run.present().journal())
            };
            let words = strings::shown_moves(&commands, attempt.lesson.tasks[task].solution_timeout);
            return JudgementView { state: Some(TaskState::Open), ..JudgementView::remark(words) };
        }
        (Page::Task(_), _) if shown == Some(ShownMoves::None) => {
            (TaskState::Open, t!("“Show me” has stopped. Now it is your turn."))
        }
        (Page::Task(_), _) if shown.is_some() => {
            (TaskState::Open, t!("“Show me” has stopped. Start over to do it yourself."))
        }
        (Page::Task(task), _) if progress.solved.contains(&task) => {
            (TaskState::Done, t!("You have solved this before."))
        }
        (Page::Task(_), Some(Standing::Open(_))) => {
            match parts.iter().filter(|part| part.state == TaskState::Done).count() {
                0 => (TaskState::Open, ""),
                done => {
                    let words = tr!("{done} of {count} done.", count = parts.len());
                    return JudgementView::new(Some(TaskState::Open), words);
                }
            }
        }
        _ => return JudgementView::default(),
    };
    JudgementView::new(Some(state), words.to_owned())
}

/// Says what the student's actions have done to the run of a card, if the main button has to deal with that.
fn remark(open: &OpenLesson, run: &ActiveRun) -> Option<&'static str> {
    let attempt = &open.attempt;
    let is_changed = open.is_changed(run);
    let is_partly_done = !open.has_demo() && attempt.is_partly_done(run.present());
    if !is_changed && !is_partly_done {
        return None;
    }
    let has_made_step = !is_changed && attempt.has_made_step(run.present());
    Some(if !has_made_step && attempt.only_tries_new_actions(run.timeline().journal()) {
        t!("Try what you like. The main button returns to the lesson's run.")
    } else if is_changed {
        t!("You have changed the run. The main button returns to the lesson's run.")
    } else {
        t!("Partly done. The main button does the rest.")
    })
}

fn question(open: &OpenLesson, session: &PageSession) -> QuestionView {
    let question = &open.attempt.lesson.prediction.answer;
    QuestionView {
        link: session.course.link(),
        choices: choices(open.unit, &open.attempt.lesson, open.world_of_question()),
        many: allows_many(open),
        are_logs: matches!(question, Question::Logs(_)),
        beside: beside(question),
        case: open.case.as_ref().map(|case| (CaseView::asked(case), open.text().to_owned())),
    }
}

fn beside(question: &Question) -> String {
    let Question::Logs(logs) = question else { return String::new() };
    logs.beside.as_deref().map(log).unwrap_or_default()
}

/// Returns the page after a question: the verdict, the right answer, and each choice with its reason.
fn answer(open: &OpenLesson) -> AnswerView {
    let lesson = &open.attempt.lesson;
    let question = &lesson.prediction.answer;
    let (is_right, verdict) = verdict(open);
    AnswerView {
        is_right,
        verdict,
        right: right_answer(open),
        ask: match question {
            Question::Choices(_) | Question::Number { .. } => strings::asked(&open.question()),
            _ => String::new(),
        },
        choices: (0..open.choices().len()).map(|position| choice(open, position)).collect(),
        are_logs: matches!(question, Question::Logs(_)),
        beside: beside(question),
        can_show: lesson.is_only_question() && !lesson.steps.is_empty(),
        case: open.case.as_ref().map(CaseView::decided),
    }
}

/// Returns whether the student was right, or `None` for a skipped question, and the same in words.
fn verdict(open: &OpenLesson) -> (Option<bool>, String) {
    let Some(said) = open.progress().said.as_deref() else {
        return (None, strings::verdict(None).to_owned());
    };
    let choices = open.choices();
    // If the question had other choices when the student answered, the stored verdict counts.
    if choices.iter().all(|choice| choice.is_chosen.is_none()) {
        let is_right = !open.progress().missed;
        return (Some(is_right), strings::earlier_verdict(said, is_right));
    }
    let is_right = choices.iter().all(|choice| choice.is_chosen == Some(choice.is_right));
    let was_first_right = !open.progress().missed;
    let differs_from_score = open.attempt.state.latest_answer.is_some() && is_right != was_first_right;
    let remark = if differs_from_score { t!("Your score keeps your first answer.") } else { "" };
    (Some(is_right), text::sentences([strings::verdict(Some(is_right)), remark]))
}

/// Names the right choices in a sentence. Empty if they are logs or too long: the list of choices then shows them.
fn right_answer(open: &OpenLesson) -> String {
    /// A longer list of marks is easier to read among the choices, in multiples of the font's size.
    const MARKS_WIDTH_MAX: f64 = 36.0;
    let choices = open.choices();
    let right = choices.iter().filter(|choice| choice.is_right);
    let names: Vec<&str> = right.map(|choice| &*choice.name).collect();
    let is_long = names.len() > 1 && names.iter().map(|name| text_width(name)).sum::<f64>() > MARKS_WIDTH_MAX;
    let are_logs = matches!(open.attempt.lesson.prediction.answer, Question::Logs(_));
    if are_logs || is_long { String::new() } else { strings::right_answer(&names) }
}

/// Returns a choice of an answered question. If the student was a server, a wrong choice tells what it would lead to.
fn choice(open: &OpenLesson, position: usize) -> ChoiceView {
    let choice = &open.choices()[position];
    let (sign, remark) = match (choice.is_right, choice.is_chosen) {
        (true, Some(true)) => (ChoiceSign::Right, t!("Your choice.")),
        (true, Some(false)) if allows_many(open) => (ChoiceSign::Missed, t!("You left it out.")),
        (true, _) => (ChoiceSign::Right, ""),
        (false, Some(true)) => (ChoiceSign::Mistaken, t!("Your choice.")),
        (false, _) => (ChoiceSign::Wrong, ""),
    };
    let show = (!choice.steps.is_empty()).then_some(CourseMsg::ShowMark(position));
    let view = ChoiceView {
        name: choice.name.clone(),
        sign,
        remark,
        // The words of the card say it already.
        why: if choice.why == open.text() { String::new() } else { choice.why.clone() },
        show,
        other_run: None,
    };
    match (&open.case, &open.consequence) {
        (Some(case), Some(consequence)) if !choice.is_right => ChoiceView {
            why: decision::consequence(case, consequence),
            show: consequence.harm.is_some().then_some(CourseMsg::ShowConsequence),
            other_run: consequence.harm.is_none().then(|| format!("#break={}", consequence.rule)),
            ..view
        },
        _ => view,
    }
}

pub(super) fn allows_many(open: &OpenLesson) -> bool {
    let question = &open.attempt.lesson.prediction.answer;
    !open.asks_for_one_node
        && !matches!(question, Question::Choices(_) | Question::Number { .. } | Question::Decides { .. })
}
