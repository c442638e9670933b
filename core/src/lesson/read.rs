//! From JSON to a lesson or a sheet of questions.

use super::{Card, Choice, Forbidden, Lesson, Logs, Prediction, Question, Sheet, StartingPoint, Task};
use crate::raft::NodeId;
use crate::scenario::descent::{self, Found, Mistakes, Object};
use crate::scenario::read::Frame;
use crate::scenario::read_expect::condition;
use crate::scenario::read_step::steps_of;
use crate::scenario::{self, Action, EventLike, Step, limits};
use crate::time::Micros;

/// A sentence or two, in bytes.
const SENTENCE_BYTES: usize = 400;
/// `cards`.
const CARDS: usize = 12;
/// `choices`.
const CHOICES: usize = 9;
/// `tasks`, and the `wrong` attempts of each.
const TASKS: usize = 5;
/// `hints`.
const HINTS: usize = 3;
/// `questions` of a sheet.
const QUESTIONS: usize = 20;
/// The entries of a log in a question.
const LOG: usize = 12;

/// See [`Lesson::from_json`].
pub(super) fn lesson(text: &str) -> Result<Lesson, Mistakes> {
    let mut mistakes = Mistakes::default();
    match whole(&Found::root(&descent::parse(text)?), &mut mistakes) {
        Some(lesson) if mistakes.0.is_empty() => Ok(lesson),
        _ => Err(mistakes),
    }
}

/// See [`Sheet::from_json`].
pub(super) fn sheet(text: &str) -> Result<Sheet, Mistakes> {
    let mut mistakes = Mistakes::default();
    match whole_sheet(&Found::root(&descent::parse(text)?), &mut mistakes) {
        Some(sheet) if mistakes.0.is_empty() => Ok(sheet),
        _ => Err(mistakes),
    }
}

fn whole_sheet(root: &Found<'_>, mistakes: &mut Mistakes) -> Option<Sheet> {
    let object = root.object(mistakes)?;
    version(&object, mistakes)?;
    let title = label(&object, "title", mistakes);
    let after = object.required("after", mistakes).and_then(|found| found.whole(1..=99, mistakes));
    let questions = list(&object, "questions", QUESTIONS, mistakes, lone_question);
    object.refuse_others(mistakes);
    Some(Sheet { title: title?, after: after? as usize, questions })
}

/// A question of a sheet, with its name.
fn lone_question(found: &Found<'_>, mistakes: &mut Mistakes) -> Option<(String, Lesson)> {
    let object = found.object(mistakes)?;
    let name = label(&object, "name", mistakes);
    let title = label(&object, "title", mistakes);
    let start = start(&object, mistakes)?;
    let frame = frame(&start, &object, mistakes);
    let steps = object.optional("steps").map(|found| steps_of(&found, &frame, mistakes)).unwrap_or_default();
    let prediction = asked(&object, 1, &frame, mistakes);
    object.refuse_others(mistakes);
    let (cards, tasks, until) = (Vec::new(), Vec::new(), frame.until);
    let (title, prediction) = (title?, prediction?);
    let idea = prediction.because.clone();
    Some((name?, Lesson { title, idea, start, cards, prediction, tasks, steps, until }))
}

/// Checks the version. `None` stops the reading.
fn version(object: &Object<'_>, mistakes: &mut Mistakes) -> Option<()> {
    let found = object.required("version", mistakes)?;
    if found.value.as_u64() == Some(Lesson::VERSION) {
        return Some(());
    }
    found.wrong_type(&format!("{}, the version that this program reads", Lesson::VERSION), mistakes)
}

fn whole(root: &Found<'_>, mistakes: &mut Mistakes) -> Option<Lesson> {
    let object = root.object(mistakes)?;
    version(&object, mistakes)?;
    let title = label(&object, "title", mistakes);
    let idea = sentence(&object, "idea", mistakes);
    // Without its scenario, nothing else in the lesson can be judged.
    let start = start(&object, mistakes)?;
    let frame = frame(&start, &object, mistakes);
    let cards = list(&object, "cards", CARDS, mistakes, |found, mistakes| card(found, &frame, mistakes));
    let steps = steps(&object, "steps", &frame, mistakes);
    let prediction = object.required("prediction", mistakes);
    let prediction = prediction.and_then(|found| prediction_of(&found, cards.len(), &frame, mistakes));
    let tasks = list(&object, "tasks", TASKS, mistakes, |found, mistakes| task(found, &start, mistakes));
    object.refuse_others(mistakes);
    Some(Lesson {
        title: title?,
        idea: idea?,
        start,
        cards,
        prediction: prediction?,
        tasks,
        steps,
        until: frame.until,
    })
}

/// The run that `scenario` names or contains, up to `at_ms`.
fn start(object: &Object<'_>, mistakes: &mut Mistakes) -> Option<StartingPoint> {
    let at = object.required("at_ms", mistakes);
    let at = at.and_then(|found| found.millis((Micros::ZERO, limits::SPAN), mistakes));
    let found = object.required("scenario", mistakes)?;
    let mut scenario = if found.value.is_string() {
        let names = scenario::library().iter().map(|builtin| (builtin.stem, builtin));
        found.choice("scenario", names, mistakes)?.scenario()
    } else {
        match scenario::of_value(found.value) {
            Ok(scenario) => scenario,
            Err(inner) => {
                for mistake in inner.0 {
                    let dot = if mistake.place.is_empty() { "" } else { "." };
                    mistakes.add(format!("{}{dot}{}", found.place, mistake.place), mistake.problem);
                }
                return None;
            }
        }
    };
    let at = at?;
    scenario.steps.retain(|step| step.at <= at);
    (scenario.expect, scenario.key_moments) = (Vec::new(), Vec::new());
    Some(StartingPoint { scenario, at })
}

/// What steps and conditions must fit: the nodes of the scenario, and `until_ms` of this object.
fn frame(start: &StartingPoint, object: &Object<'_>, mistakes: &mut Mistakes) -> Frame {
    let until = object.required("until_ms", mistakes);
    let until = until.and_then(|found| found.millis((start.at, limits::SPAN), mistakes));
    Frame { nodes: start.scenario.setup.nodes, until: until.unwrap_or(limits::SPAN) }
}

fn card(found: &Found<'_>, frame: &Frame, mistakes: &mut Mistakes) -> Option<Card> {
    let object = found.object(mistakes)?;
    let say = sentence(&object, "say", mistakes);
    let when = object.optional("when").and_then(|found| condition(&found, frame, mistakes));
    object.refuse_others(mistakes);
    Some(Card { say: say?, when })
}

fn prediction_of(
    found: &Found<'_>,
    cards: usize,
    frame: &Frame,
    mistakes: &mut Mistakes,
) -> Option<Prediction> {
    let object = found.object(mistakes)?;
    let before = object.required("before", mistakes);
    let before = before.and_then(|found| found.whole(1..=cards as u64 + 1, mistakes));
    let prediction = asked(&object, before.unwrap_or(1) as usize, frame, mistakes);
    object.refuse_others(mistakes);
    prediction
}

/// The question in this object, with its answer and the reason.
fn asked(object: &Object<'_>, before: usize, frame: &Frame, mistakes: &mut Mistakes) -> Option<Prediction> {
    let ask = sentence(object, "ask", mistakes);
    let answer = object.required("answer", mistakes).and_then(|found| question(&found, frame, mistakes));
    let because = sentence(object, "because", mistakes);
    Some(Prediction { before, ask: ask?, answer: answer?, because: because? })
}

fn question(found: &Found<'_>, frame: &Frame, mistakes: &mut Mistakes) -> Option<Question> {
    let object = found.object(mistakes)?;
    let event = |found: Found<'_>, mistakes: &mut Mistakes| EventLike::read(&found, frame, mistakes);
    let node = |found: Found<'_>, mistakes: &mut Mistakes| {
        let id = found.value.as_str().and_then(|name| name.parse::<NodeId>().ok());
        id.filter(|id| id.0 < frame.nodes).or_else(|| found.wrong_type("a node by its id", mistakes))
    };
    let question = if object.optional("choices").is_some() {
        let choices =
            list(&object, "choices", CHOICES, mistakes, |found, mistakes| choice(found, frame, mistakes));
        Some(Question::Choices(choices))
    } else if let Some(count) = object.optional("count") {
        let before = object.optional("before").and_then(|found| event(found, mistakes));
        event(count, mistakes).map(|count| Question::Number { count, before })
    } else if let Some(nodes) = object.optional("nodes") {
        event(nodes, mistakes).map(Question::Nodes)
    } else if let Some(removed) = object.optional("removed") {
        node(removed, mistakes).map(Question::Removed)
    } else if let Some(at) = object.optional("could_win_at_ms") {
        at.millis((Micros::ZERO, frame.until), mistakes).map(Question::CouldWin)
    } else if object.optional("several").is_some() {
        let choices =
            list(&object, "several", CHOICES, mistakes, |found, mistakes| choice(found, frame, mistakes));
        Some(Question::Several(choices))
    } else if let Some(could_be_lost) = object.optional("could_be_lost") {
        node(could_be_lost, mistakes).map(Question::CouldBeLost)
    } else if let Some(forgotten) = object.optional("forgotten") {
        node(forgotten, mistakes).map(Question::Forgotten)
    } else if object.optional("logs").is_some() {
        let logs = list(&object, "logs", CHOICES, mistakes, terms);
        let beside = object.optional("beside").and_then(|found| terms(&found, mistakes));
        Some(Question::Logs(Logs { logs, beside }))
    } else {
        let kinds =
            "choices, count, nodes, removed, could_win_at_ms, several, could_be_lost, forgotten, logs";
        found.wrong(format!("give one of {kinds}"), mistakes)
    };
    object.refuse_others(mistakes);
    question
}

/// The log with entries of these terms.
fn terms(found: &Found<'_>, mistakes: &mut Mistakes) -> Option<Vec<u64>> {
    found.list(LOG, mistakes)?.iter().map(|term| term.whole(0..=99, mistakes)).collect()
}

fn choice(found: &Found<'_>, frame: &Frame, mistakes: &mut Mistakes) -> Option<Choice> {
    let object = found.object(mistakes)?;
    let say = sentence(&object, "say", mistakes);
    let when = object.required("when", mistakes).and_then(|found| condition(&found, frame, mistakes));
    object.refuse_others(mistakes);
    Some(Choice { say: say?, when: when? })
}

fn task(found: &Found<'_>, lesson: &StartingPoint, mistakes: &mut Mistakes) -> Option<Task> {
    let object = found.object(mistakes)?;
    let has_start = object.optional("scenario").is_some();
    let own = if has_start { Some(start(&object, mistakes)?) } else { None };
    let frame = frame(own.as_ref().unwrap_or(lesson), &object, mistakes);
    let say = sentence(&object, "say", mistakes);
    let when = object.required("when", mistakes).and_then(|found| condition(&found, &frame, mistakes));
    let forbid = match object.optional("forbid") {
        Some(_) => list(&object, "forbid", Action::ALL.len(), mistakes, forbidden),
        None => Vec::new(),
    };
    let hints = list(&object, "hints", HINTS, mistakes, |found, mistakes| {
        found.text(1..=SENTENCE_BYTES, mistakes).map(str::to_owned)
    });
    let solution = steps(&object, "solution", &frame, mistakes);
    let wrong =
        list(&object, "wrong", TASKS, mistakes, |found, mistakes| Some(steps_of(found, &frame, mistakes)));
    object.refuse_others(mistakes);
    Some(Task { say: say?, when: when?, start: own, forbid, hints, solution, wrong, until: frame.until })
}

fn forbidden(found: &Found<'_>, mistakes: &mut Mistakes) -> Option<Forbidden> {
    let object = found.object(mistakes)?;
    let acts = Action::ALL.iter().map(|act| (act.as_str(), act.as_str()));
    let act = object.required("do", mistakes).and_then(|found| found.choice("action", acts, mistakes));
    let why = sentence(&object, "why", mistakes);
    object.refuse_others(mistakes);
    Some(Forbidden { act: act?, why: why? })
}

/// A required list, which must not be empty.
fn list<T>(
    object: &Object<'_>,
    name: &'static str,
    max: usize,
    mistakes: &mut Mistakes,
    mut item: impl FnMut(&Found<'_>, &mut Mistakes) -> Option<T>,
) -> Vec<T> {
    let Some(found) = object.required(name, mistakes) else { return Vec::new() };
    let items = found.list(max, mistakes);
    if items.as_ref().is_some_and(Vec::is_empty) {
        mistakes.add(found.place, "must not be empty");
    }
    items.unwrap_or_default().iter().filter_map(|found| item(found, mistakes)).collect()
}

fn steps(object: &Object<'_>, name: &'static str, frame: &Frame, mistakes: &mut Mistakes) -> Vec<Step> {
    let found = object.required(name, mistakes);
    found.map_or_else(Vec::new, |found| steps_of(&found, frame, mistakes))
}

fn sentence(object: &Object<'_>, name: &'static str, mistakes: &mut Mistakes) -> Option<String> {
    object.required(name, mistakes)?.text(1..=SENTENCE_BYTES, mistakes).map(str::to_owned)
}

fn label(object: &Object<'_>, name: &'static str, mistakes: &mut Mistakes) -> Option<String> {
    object.required(name, mistakes)?.text(1..=limits::LABEL_BYTES, mistakes).map(str::to_owned)
}
