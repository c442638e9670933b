//! From JSON to a lesson or a sheet of questions.
//!
//! A reader that finds a mistake records it, and returns `None`. So a function reads all its fields before it applies
//! `?` to any of them, and the author learns of many mistakes at once. A wrong starting point still ends the reading.
//!
//! `docs/lessons.md` describes the fields of a lesson. Only the built-in course has sheets (`lessons/*_questions.json`).
//! A sheet has `version`, `title`, `after` (the preceding lesson's number) and up to 20 `questions`. Each question has a
//! unique `name`, a `title`, `scenario`, `at_ms`, `until_ms` and optional `steps`. It also has `ask`, `answer` and
//! `because`, as a lesson's question does. Both a sheet and a question may have `hides`.

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::fields::{self, Field, Object};
use mini_raft_sim::scenario::{
    self, Action, Bounds, Check, EventLike, Mistakes, Step, condition, limits, steps,
};

use super::read_cards::{cards, flag, hidden, introduced};
use super::{
    About, Choice, Forbidden, Lesson, Logs, Prediction, Question, Remark, Sheet, StartingPoint, Task,
    WrongAttempt, card,
};
use crate::attempt::checklist::requirements;
use crate::illustration::Illustration;
use crate::moves::by_hand;
use crate::moves::made::Made;
use crate::parts::Parts;
use crate::sites;

/// A sentence or two, in characters.
const SENTENCE: usize = 400;
/// A title or a name, in characters. The title becomes the name of the lesson's scenario.
const LABEL: usize = limits::LABEL_CHARS;
/// The most `choices` of a question.
const CHOICES: usize = 9;
/// The most `tasks` of a lesson.
const TASKS: usize = 5;
/// The most `wrong` attempts of a task.
const WRONG_ATTEMPTS: usize = 12;
/// The most `hints` of a task.
const HINTS: usize = 3;
/// The most `questions` of a sheet.
const QUESTIONS: usize = 20;
/// The entries of a log in a question.
const LOG: usize = 12;
/// The highest term in such a log.
const TERM_MAX: u64 = 99;
/// The highest number of a lesson that a sheet can follow.
const LESSON_NUMBER_MAX: u64 = 99;

/// See [`Lesson::from_json`].
pub(super) fn lesson(text: &str) -> Result<Lesson, Mistakes> {
    fields::file(&fields::parse(text)?, Lesson::VERSION, read_lesson)
}

/// See [`Sheet::from_json`].
pub(super) fn sheet(text: &str) -> Result<Sheet, Mistakes> {
    fields::file(&fields::parse(text)?, Lesson::VERSION, read_sheet)
}

fn read_sheet(object: &Object<'_>) -> Option<Sheet> {
    let title = label(object, "title");
    let after = object.required("after").whole(1..=LESSON_NUMBER_MAX);
    let hides = hidden(object);
    let questions = object.required("questions").one_or_more(QUESTIONS, |field| sheet_question(field, hides));
    object.refuse_others();
    Some(Sheet { title: title?, after: after? as usize, questions: questions? })
}

/// A question of a sheet, with its name. `hides` comes from the sheet.
fn sheet_question(field: &Field<'_>, hides: Parts) -> Option<(String, Lesson)> {
    let object = field.object()?;
    let name = label(&object, "name");
    let mut lesson = lone_question(&object, |bounds| asked(&object, 1, bounds))?;
    lesson.hides = lesson.hides.union(hides);
    Some((name?, lesson))
}

/// A lesson that consists of nothing but the question that `read` reads.
fn lone_question(object: &Object<'_>, read: impl FnOnce(&Bounds) -> Option<Prediction>) -> Option<Lesson> {
    let title = label(object, "title");
    let start = start(object)?;
    let bounds = bounds(&start, object);
    let steps = steps(&object.optional("steps"), &bounds);
    let hides = hidden(object);
    let prediction = read(&bounds);
    object.refuse_others();
    Some(Lesson { steps, hides, ..Lesson::of_question(title?, start, prediction?, bounds.until) })
}

/// Reads a whole lesson. A file without `idea`, `cards` and `tasks` is a lone question.
fn read_lesson(object: &Object<'_>) -> Option<Lesson> {
    if ["idea", "cards", "tasks"].into_iter().all(|name| object.given(name).is_none()) {
        return lone_question(object, |bounds| prediction(&object.required("prediction"), 0, bounds));
    }
    let title = label(object, "title");
    let idea = sentence(&object.required("idea"));
    // Without its scenario, nothing else in the lesson can be judged.
    let start = start(object)?;
    let bounds = bounds(&start, object);
    let (card_pages, scenes) = cards(object, &bounds);
    let hides = hidden(object);
    let steps = steps(&object.required("steps"), &bounds);
    let prediction = prediction(&object.required("prediction"), card::count(&card_pages), &bounds);
    let tasks = object.required("tasks").one_or_more(TASKS, |field| task(field, &start));
    object.refuse_others();
    let idea = idea?;
    Some(Lesson {
        title: title?,
        idea_about: About::first_server_in(&idea),
        idea,
        start,
        card_pages,
        scenes,
        prediction: prediction?,
        tasks: tasks?,
        steps,
        until: bounds.until,
        hides,
    })
}

/// The run that `scenario` names or contains, up to `at_ms`, with its `sites`.
pub(super) fn start(object: &Object<'_>) -> Option<StartingPoint> {
    let at = object.required("at_ms").millis((Micros::ZERO, limits::SPAN));
    let field = object.required("scenario");
    let mut scenario = if field.value.is_string() {
        let names = scenario::library().iter().map(|builtin| (builtin.stem, builtin));
        field.choice("scenario", names)?.scenario()
    } else {
        match scenario::of_value(field.value) {
            Ok(scenario) => scenario,
            Err(inner) => {
                for mistake in inner.0 {
                    field.refuse_part(&mistake.location, mistake.problem);
                }
                return None;
            }
        }
    };
    let at = at?;
    // The student takes over at `at`, so the scenario loses what it says about the time after that.
    scenario.steps.retain(|step| step.at <= at);
    scenario.key_moments = by_hand::fixed_key_moments(&scenario);
    scenario.expect = Vec::new();
    let sites = sites::read(object, scenario.setup.nodes);
    Some(StartingPoint { scenario, at, sites })
}

/// What steps and conditions must fit: the nodes of the scenario, and `until_ms` of this object.
pub(super) fn bounds(start: &StartingPoint, object: &Object<'_>) -> Bounds {
    let until = object.required("until_ms").millis((start.at, limits::SPAN));
    Bounds { nodes: start.scenario.setup.nodes, until: until.unwrap_or(limits::SPAN) }
}

pub(super) fn node(field: &Field<'_>, bounds: &Bounds) -> Option<NodeId> {
    let id = field.value.as_str().and_then(|name| name.parse::<NodeId>().ok());
    id.filter(|id| id.0 < bounds.nodes).or_else(|| field.wrong_type("a node by its id"))
}

fn prediction(field: &Field<'_>, cards: usize, bounds: &Bounds) -> Option<Prediction> {
    let object = field.object()?;
    let before = if cards == 0 { object.optional("before") } else { object.required("before") };
    let before = before.whole(1..=cards as u64 + 1).unwrap_or(1);
    let prediction = asked(&object, before as usize, bounds);
    object.refuse_others();
    prediction
}

/// The question in this object, with its answer and the reason.
fn asked(object: &Object<'_>, before: usize, bounds: &Bounds) -> Option<Prediction> {
    let ask = sentence(&object.required("ask"));
    let answer = question(&object.required("answer"), bounds);
    let because = sentence(&object.optional("because")).unwrap_or_default();
    let ask_about = About::read(object.given("ask_about"), ask.as_deref().unwrap_or_default(), bounds);
    // Servers that are the answer stand out rather than one that the reason mentions.
    let asks_for_servers = matches!(answer, Some(Question::Nodes(_) | Question::CouldWin { .. }));
    let reason = if asks_for_servers { "" } else { because.as_str() };
    let answer_about = About::read(object.given("about"), reason, bounds);
    let shows = Illustration::read(object);
    Some(Prediction {
        before,
        ask: ask?,
        ask_template: None,
        ask_about,
        answer: answer?,
        because,
        answer_about,
        shows,
    })
}

/// Reads the `answer` of a prediction. The first known field that it has decides the kind of question.
fn question(field: &Field<'_>, bounds: &Bounds) -> Option<Question> {
    let object = field.object()?;
    let question = if let Some(field) = object.given("choices") {
        field.one_or_more(CHOICES, |field| choice(field, bounds)).map(Question::Choices)
    } else if let Some(field) = object.given("count") {
        let before = EventLike::read(&object.optional("before"), bounds);
        EventLike::read(&field, bounds).map(|count| Question::Number { count, before })
    } else if let Some(field) = object.given("nodes") {
        EventLike::read(&field, bounds).map(Question::Nodes)
    } else if let Some(field) = object.given("removed") {
        node(&field, bounds).map(Question::Removed)
    } else if let Some(field) = object.given("could_win_at_ms") {
        let all_back = flag(&object.optional("all_back"));
        field.millis((Micros::ZERO, bounds.until)).map(|at| Question::CouldWin { at, all_back })
    } else if let Some(field) = object.given("several") {
        field.one_or_more(CHOICES, |field| choice(field, bounds)).map(Question::Several)
    } else if let Some(field) = object.given("could_be_lost") {
        node(&field, bounds).map(Question::CouldBeLost)
    } else if let Some(field) = object.given("forgotten") {
        node(&field, bounds).map(Question::Forgotten)
    } else if let Some(field) = object.given("logs") {
        let logs = field.one_or_more(CHOICES, terms);
        let beside = terms(&object.optional("beside"));
        logs.map(|logs| Question::Logs(Logs { logs, beside }))
    } else if let Some(field) = object.given("decides") {
        let from = object.optional("from_ms").millis((Micros::ZERO, bounds.until));
        node(&field, bounds).map(|node| Question::Decides { node, from })
    } else {
        let kinds = "choices, count, nodes, removed, could_win_at_ms, several, could_be_lost, forgotten, logs, decides";
        field.wrong(format!("give one of {kinds}"))
    };
    object.refuse_others();
    question
}

/// The log with entries of these terms.
fn terms(field: &Field<'_>) -> Option<Vec<u64>> {
    field.list(LOG)?.iter().map(|term| term.whole(0..=TERM_MAX)).collect()
}

fn choice(field: &Field<'_>, bounds: &Bounds) -> Option<Choice> {
    let object = field.object()?;
    let say = sentence(&object.required("say"));
    let when = condition(&object.required("when"), bounds);
    let why = sentence(&object.optional("why"));
    object.refuse_others();
    Some(Choice { say: say?, when: when?, why })
}

/// Reads a task. It begins where the lesson does, unless it has a `scenario` of its own.
fn task(field: &Field<'_>, lesson: &StartingPoint) -> Option<Task> {
    let object = field.object()?;
    let own_start = if object.given("scenario").is_some() { Some(start(&object)?) } else { None };
    let bounds = bounds(own_start.as_ref().unwrap_or(lesson), &object);
    let say = sentence(&object.required("say"));
    let when = condition(&object.required("when"), &bounds);
    let forbid = object.optional("forbid").one_or_more(Action::ALL.len(), forbidden).unwrap_or_default();
    let hints = object.required("hints").one_or_more(HINTS, sentence);
    let solution = steps(&object.required("solution"), &bounds);
    let start = own_start.as_ref().unwrap_or(lesson);
    let field = object.optional("solution_timeout_ms");
    let solution_timeout =
        field.millis_range((start.scenario.setup.config.heartbeat + Micros(1), limits::SPAN));
    if solution_timeout.is_some() && !start.scenario.steps.is_empty() {
        return field.wrong("a task can begin with another timeout only if its scenario has no steps");
    }
    let only_moves = limit(&object.optional("only_moves"), start, &solution, |made| made == Made::LetRun);
    let only_small_moves =
        limit(&object.optional("only_small_moves"), start, &solution, |made| made.is_big());
    let wrong = object.required("wrong").one_or_more(WRONG_ATTEMPTS, |field| wrong_attempt(field, &bounds));
    let introduces = introduced(&object);
    let mut about = About::read(object.given("about"), say.as_deref().unwrap_or_default(), &bounds);
    about.names.get_or_insert_default();
    let shows = Illustration::read(&object);
    let part_names =
        object.given("parts").and_then(|field| part_names(&field, when.as_ref()?)).unwrap_or_default();
    object.refuse_others();
    Some(Task {
        say: say?,
        about,
        shows,
        introduces,
        when: when?,
        part_names,
        start: own_start,
        forbid,
        only_moves: only_moves? || only_small_moves?,
        only_small_moves: only_small_moves?,
        hints: hints?,
        solution,
        solution_timeout,
        wrong: wrong?,
        until: bounds.until,
    })
}

/// Reads a list of steps, or an object that also has a remark on them.
fn wrong_attempt(field: &Field<'_>, bounds: &Bounds) -> Option<WrongAttempt> {
    if !field.value.is_object() {
        return Some(WrongAttempt { steps: steps(field, bounds), remark: None });
    }
    let object = field.object()?;
    let steps = steps(&object.required("steps"), bounds);
    let when = condition(&object.required("if"), bounds);
    let say = sentence(&object.required("say"));
    object.refuse_others();
    Some(WrongAttempt { steps, remark: Some(Remark { when: when?, say: say? }) })
}

/// Reads a flag that forbids some moves of a run by hand.
fn limit(
    field: &Field<'_>,
    start: &StartingPoint,
    solution: &[Step],
    forbids: fn(Made) -> bool,
) -> Option<bool> {
    if !flag(field) {
        return Some(false);
    }
    if by_hand::start(&start.scenario).is_none() {
        return field.wrong("only a run by hand has moves");
    }
    let steps: Vec<_> = solution.iter().map(|step| (step.at, step.command.clone())).collect();
    let mut moves = steps.chunk_by(|(at, _), (next_at, _)| at == next_at);
    if moves.any(|steps| forbids(Made::of(steps))) {
        return field.wrong("this forbids the task's own solution, which makes a big move or lets it run");
    }
    Some(true)
}

fn part_names(field: &Field<'_>, when: &Check) -> Option<Vec<Option<String>>> {
    let names = field.list(limits::EXPECTATIONS)?;
    let count = requirements(when).len();
    if names.len() != count {
        return field.wrong(format!("\"when\" has {count} parts: give a name or null for each"));
    }
    Some(names.iter().map(|name| if name.value.is_null() { None } else { text(name, LABEL) }).collect())
}

fn forbidden(field: &Field<'_>) -> Option<Forbidden> {
    let object = field.object()?;
    let actions = Action::ALL.iter().map(|action| (action.as_str(), *action));
    let action = object.required("do").choice("action", actions);
    let why = sentence(&object.required("why"));
    object.refuse_others();
    Some(Forbidden { action: action?, why: why? })
}

pub(super) fn sentence(field: &Field<'_>) -> Option<String> {
    text(field, SENTENCE)
}

fn label(object: &Object<'_>, name: &'static str) -> Option<String> {
    text(&object.required(name), LABEL)
}

fn text(field: &Field<'_>, max: usize) -> Option<String> {
    field.words(1..=max).map(str::to_owned)
}
