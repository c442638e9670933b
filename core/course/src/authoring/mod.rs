//! Makes a lesson of a run: what happened to it from the first step by hand on becomes the solution. A lesson
//! that only asks a question begins at the present moment instead.

mod form;

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, Index, NodeId};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Target, World};
use mini_raft_sim::kv::Op;
use mini_raft_sim::scenario::{Check, EntryIs, LeaderIs, Mistake, Scenario, Step};
use mini_raft_sim::timeline::Timeline;
use serde::Serialize;

use self::form::FIELD_LABELS;
pub use self::form::{LessonForm, Suggestion, Suggestions, label};
use crate::decision::Case;
use crate::decision::situation::Situation;
use crate::lesson::{Lesson, Mark, Question, RightAnswer, StartingPoint};
use crate::moves::by_hand::{WAIT, fixed_key_moments, is_for_moves, next_rest};
use crate::typed_logs::TypedNames;
use crate::what_if::logs::log_of;
use crate::what_if::repair::repair_all;

/// How long a lesson goes on after the last step of its solution.
const TAIL: Micros = Micros::from_millis(500);
/// The title of a lesson that only asks a question.
const QUESTION_TITLE: &str = "A question";

/// The part of a lesson that comes from the run.
pub struct Outline {
    start: StartingPoint,
    /// Empty if the lesson only asks a question.
    solution: Vec<Step>,
    until: Micros,
}

impl Outline {
    /// What the run offers for a lesson. The functions put a step, a moment and the name of a safety property into words.
    pub fn suggestions(
        &self,
        step: fn(&Step) -> String,
        moment: &dyn Fn(Micros) -> String,
        property: fn(&str) -> String,
    ) -> Suggestions {
        let Some(goals) = self.goals(property) else {
            return Suggestions { is_too_long: true, ..Suggestions::default() };
        };
        let form = LessonForm {
            goal: goals.first().map(|goal| goal.json.clone()).unwrap_or_default(),
            ..LessonForm::sample()
        };
        let fits = |answer: &Suggestion| {
            let form = LessonForm { answer: answer.json.clone(), ..form.clone() };
            Lesson::from_json(&self.lesson(&form)).is_ok_and(|lesson| is_worth_asking(&lesson))
        };
        Suggestions {
            steps: self.solution.iter().map(step).collect(),
            answers: self.answers().into_iter().chain(self.decisions(moment)).filter(fits).collect(),
            goals,
            is_too_long: false,
        }
    }

    /// Returns the lesson as a file, and its mistakes, named by the labels of the form and in their order.
    pub fn draft(&self, form: &LessonForm) -> (String, Vec<String>) {
        let file = self.lesson(form);
        let mistakes = Lesson::from_json(&file).err().map(|mistakes| mistakes.0).unwrap_or_default();
        // The question follows the last card, so its position is wrong only if a card is.
        let own = mistakes.iter().filter(|mistake| mistake.place != "prediction.before");
        let mut named: Vec<(usize, String)> = own.map(by_label).collect();
        // Sorts by a `u64` share their code in the page.
        named.sort_by_cached_key(|(position, _)| *position as u64);
        (file, named.into_iter().map(|(_, words)| words).collect())
    }

    /// Divides the run at the first step that was done by hand. `None` if there is none. Later steps of the scenario belong
    /// to the solution, because a lesson begins without them.
    pub fn of_run(original: &Scenario, timeline: &Timeline) -> Option<Outline> {
        let by_hand = |(at, command): &&(Micros, Command)| {
            !original.steps.iter().any(|step| (step.at, &step.command) == (*at, command))
        };
        let (first, _) = timeline.journal().iter().find(by_hand)?;
        // The last whole millisecond before the first step.
        let at = Micros::from_millis(first.0.saturating_sub(1) / 1_000);
        // The journal also has steps of the scenario that have not happened yet.
        let end = timeline.end();
        let belongs = |step: &&(Micros, Command)| by_hand(step) || (step.0 > at && step.0 <= end);
        let later = timeline.journal().iter().filter(belongs);
        let solution: Vec<Step> =
            later.map(|(at, command)| Step { at: *at, command: command.clone() }).collect();
        let last = solution.last()?.at;
        let earlier = original.steps.iter().filter(|step| step.at <= at).cloned().collect();
        Some(Outline {
            start: starting_point(original, timeline, earlier, at),
            solution,
            until: Micros::from_millis(end.max(last + TAIL).0.div_ceil(1_000)),
        })
    }

    /// Takes the present moment of the run, for a lesson that only asks a question about it.
    pub fn of_moment(original: &Scenario, timeline: &Timeline) -> Outline {
        let run = timeline.present();
        let steps = run.journal().iter().map(|(at, command)| Step { at: *at, command: command.clone() });
        let start = starting_point(original, timeline, steps.collect(), run.now());
        Outline { start, solution: Vec::new(), until: run.now() + TAIL }
    }

    /// The conditions that the solution achieves, and doing nothing does not. `None` if the run is too long.
    fn goals(&self, property_name: fn(&str) -> String) -> Option<Vec<Suggestion>> {
        let solved = self.start.play(&self.solution, Vec::new(), self.until)?;
        let mut goals: Vec<(String, Check)> = Vec::new();
        // This goal comes first, because it depends on chance who wins an election.
        let start = self.start.play(&[], Vec::new(), self.start.at)?;
        if let Some(first) = start.world().leader() {
            let is_gone = Check::Not(Box::new(Check::Leader(LeaderIs::Node(first))));
            let is_replaced = Check::All(vec![Check::Leader(LeaderIs::Someone), is_gone]);
            goals.push((format!("another server than {first} leads"), is_replaced));
        }
        if let Some(leader) = solved.world().leader() {
            goals.push((format!("{leader} leads"), Check::Leader(LeaderIs::Node(leader))));
        }
        goals.push(("two servers lead at the same time".to_owned(), Check::Leaders(2)));
        goals.push(("nobody leads".to_owned(), Check::Leader(LeaderIs::NoOne)));
        for step in &self.solution {
            let Command::Request { op: Op::Set { key, value }, .. } = &step.command else { continue };
            let applied =
                Check::Applied { node: Target::Leader, key: key.to_string(), value: Some(value.to_string()) };
            goals.push((format!("the leader has applied {key} = {value}"), applied));
            let is_nowhere = Check::Entry(EntryIs {
                index: None,
                term: None,
                key: Some(key.to_string()),
                value: Some(value.to_string()),
                times: 1,
                on: 0,
            });
            let vanishes = vec![Check::Not(Box::new(is_nowhere.clone())), is_nowhere];
            let name = format!("{key} = {value} is written to a log, and later vanishes from all logs");
            goals.push((name, Check::Then(vanishes)));
        }
        let is_by_hand = !fixed_key_moments(&self.start.scenario).is_empty() && is_for_moves(start.world());
        if let Some(last) = self.solution.last().filter(|_| is_by_hand) {
            let mut moved = self.start.play(&self.solution, Vec::new(), last.at)?;
            moved.run_until(next_rest(&moved), &mut Vec::new());
            goals.extend(entry_goals(start.world(), moved.world()));
        }
        for property in solved.checks().broken() {
            let broken = Check::Violations(vec![(*property).to_owned()]);
            goals.push((format!("{} is violated", property_name(property)), broken));
        }
        let checks: Vec<Check> = goals.iter().map(|(_, check)| check.clone()).collect();
        let solved = self.start.play(&self.solution, checks.clone(), self.until)?;
        // By hand, no timer runs out for a student who does nothing.
        let nothing = is_by_hand.then_some(Step { at: self.start.at, command: WAIT });
        let idle = self.start.play(nothing.as_slice(), checks, self.until)?;
        let is_met = |run: &Run, position: usize| run.judges()[position].met_at().is_some();
        let fits = |(position, _): &(usize, (String, Check))| {
            is_met(&solved, *position) && !is_met(&idle, *position)
        };
        let goals = goals.into_iter().enumerate().filter(fits);
        Some(goals.map(|(_, (name, check))| Suggestion::new(&name, &json(&check))).collect())
    }

    /// The kinds of answers that a question about this run may have.
    fn answers(&self) -> Vec<Suggestion> {
        let could_win = |premise: &str, fields: &str| {
            Suggestion::new(
                &format!("the servers that could win an election at the beginning{premise}"),
                &format!(r#"{{ "could_win_at_ms": {}{fields} }}"#, self.start.at.as_millis_f64()),
            )
        };
        let mut answers = Vec::new();
        if !self.solution.is_empty() {
            answers.push(Suggestion::new("yes or no: whether the goal of the task is reached", ""));
        }
        let start = self.start.play(&[], Vec::new(), self.start.at);
        if start.is_some_and(|run| repair_all(run.world()).is_empty()) {
            answers.push(could_win("", ""));
        } else {
            answers.push(could_win(", once all are back", r#", "all_back": true"#));
            answers.push(could_win(", while crashes and cuts stay", ""));
        }
        answers.push(Suggestion::new(
            "the servers that become the leader",
            r#"{ "nodes": { "ev": "role", "role": "leader" } }"#,
        ));
        answers.extend((0..self.start.scenario.setup.nodes).map(NodeId).map(|node| {
            Suggestion::new(
                &format!("the entries that {node} removes from its log"),
                &format!(r#"{{ "removed": "{node}" }}"#),
            )
        }));
        answers.extend((0..self.start.scenario.setup.nodes).map(NodeId).map(|node| {
            Suggestion::new(
                &format!("the entries of {node} that can still be lost at the beginning"),
                &format!(r#"{{ "could_be_lost": "{node}" }}"#),
            )
        }));
        answers
    }

    /// The first case of each situation in the run with the solution.
    fn decisions(&self, moment: &dyn Fn(Micros) -> String) -> Vec<Suggestion> {
        let mut events = Vec::new();
        let mut run =
            Run::new(self.start.scenario.setup.clone(), self.start.moments(&self.solution), &mut events);
        run.run_until(self.start.at, &mut events);
        let (mut situations, mut suggestions) = (Vec::new(), Vec::new());
        let mut last_at = BTreeMap::new();
        while let Some(case) = Case::next(&mut run, self.until, &|_| true, &mut events) {
            events.clear();
            let node = case.server.id;
            // A lesson can name only the first message that a node gets at a moment.
            let is_first = last_at.insert(node, case.at) != Some(case.at);
            let Some(situation) = Situation::of(&case).filter(|it| is_first && !situations.contains(it))
            else {
                continue;
            };
            situations.push(situation);
            let topic = format!("{node} {}", situation.words());
            suggestions.push(Suggestion {
                name: format!("be the server: {}, {topic}", moment(case.at)),
                topic,
                json: format!(r#"{{ "decides": "{node}", "from_ms": {} }}"#, case.at.as_millis_f64()),
            });
        }
        suggestions
    }

    /// The file of the lesson.
    fn lesson(&self, form: &LessonForm) -> String {
        let lines = |text: &str| -> Vec<String> {
            text.lines().map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
        };
        let goal = if form.goal.is_empty() { "{}" } else { &form.goal };
        let answer = if form.answer.is_empty() { yes_or_no(goal) } else { form.answer.clone() };
        let until = self.until.as_millis_f64().to_string();
        let title = if self.solution.is_empty() { QUESTION_TITLE } else { form.title.trim() };
        let mut file = vec![
            ("version", Lesson::VERSION.to_string()),
            ("title", json(&title)),
            ("scenario", self.start.scenario.to_json()),
            ("at_ms", self.start.at.as_millis_f64().to_string()),
            ("until_ms", until.clone()),
        ];
        let mut prediction = vec![("ask", json(&form.ask.trim())), ("answer", answer)];
        if !form.because.trim().is_empty() {
            prediction.push(("because", json(&form.because.trim())));
        }
        if !self.solution.is_empty() {
            let cards: Vec<String> =
                lines(&form.cards).iter().map(|card| format!(r#"{{ "say": {} }}"#, json(card))).collect();
            let task = [
                ("say", json(&form.say.trim())),
                ("when", goal.to_owned()),
                ("hints", json(&lines(&form.hints))),
                ("solution", json(&self.solution)),
                ("wrong", "[[]]".to_owned()),
                ("until_ms", until),
            ];
            prediction.push(("before", (cards.len() + 1).to_string()));
            file.extend([
                ("idea", json(&form.idea.trim())),
                ("cards", format!("[{}]", cards.join(", "))),
                ("steps", json(&self.solution)),
                ("tasks", format!("[{}]", object(&task, "  "))),
            ]);
        }
        file.push(("prediction", object(&prediction, "  ")));
        object(&file, "") + "\n"
    }
}

/// Returns a goal for each entry that is in another number of logs afterwards, the latest entry first.
fn entry_goals(before: &World, after: &World) -> Vec<(String, Check)> {
    let copies = |world: &World, id| world.machines().iter().filter(|it| log_of(it).holds(id)).count();
    let logs = before.machines().iter().chain(after.machines()).map(log_of);
    let all: BTreeSet<EntryId> =
        logs.flat_map(|log| log.iter_from(Index(1))).map(|entry| entry.id()).collect();
    let goal = |id: EntryId| {
        let (EntryId { index, term }, on) = (id, copies(after, id));
        let name = match on {
            0 => format!("entry {index} of term {term} is in no log"),
            1 => format!("entry {index} of term {term} is in one log"),
            _ => format!("entry {index} of term {term} is in {on} logs"),
        };
        let is =
            EntryIs { index: Some(index), term: Some(term), key: None, value: None, times: 1, on: on as _ };
        (name, Check::Entry(is))
    };
    all.into_iter().rev().filter(|id| copies(before, *id) != copies(after, *id)).map(goal).collect()
}

/// Returns the start of a lesson in this run, after these steps.
fn starting_point(original: &Scenario, timeline: &Timeline, steps: Vec<Step>, at: Micros) -> StartingPoint {
    let scenario = Scenario {
        setup: timeline.present().world().setup().clone(),
        about: TypedNames::of(original).after(""),
        steps,
        until: original.until.max(at),
        expect: Vec::new(),
        key_moments: fixed_key_moments(original),
        ..original.clone()
    };
    StartingPoint { scenario, at }
}

/// Writes an object with a line for each field. The values are JSON already.
fn object(fields: &[(&str, String)], indent: &str) -> String {
    let lines: Vec<String> =
        fields.iter().map(|(name, value)| format!("{indent}  \"{name}\": {value}")).collect();
    format!("{{\n{}\n{indent}}}", lines.join(",\n"))
}

/// Words a mistake with the label of its field, and returns the position of that field too.
fn by_label(mistake: &Mistake) -> (usize, String) {
    let named = FIELD_LABELS.iter().enumerate().find_map(|(position, (path, label))| {
        let within = mistake.place.strip_prefix(path)?;
        let item = within.strip_prefix('[').and_then(|rest| rest.split_once(']')?.0.parse::<usize>().ok());
        let line = item.map(|item| format!(" (line {})", item + 1)).unwrap_or_default();
        Some((position, format!("{label}{line}: {}", mistake.problem)))
    });
    named.unwrap_or_else(|| (FIELD_LABELS.len(), format!("The run: {}", mistake.problem)))
}

/// The answer to the question whether this will come true.
fn yes_or_no(goal: &str) -> String {
    // Choices are judged at the end of the run, when the goal may be false again. A sequence remembers that it was true.
    let goal = format!(r#"{{ "then": [{goal}] }}"#);
    format!(
        r#"{{ "choices": [{{ "say": "Yes.", "when": {goal} }}, {{ "say": "No.", "when": {{ "not": {goal} }} }}] }}"#
    )
}

/// Whether the question has a certain answer, and not everything or nothing is right.
fn is_worth_asking(lesson: &Lesson) -> bool {
    let nodes = lesson.start.scenario.setup.nodes as usize;
    match lesson.answer() {
        None => false,
        // So every moment has a question.
        Some(_) if lesson.tasks.is_empty() && matches!(lesson.prediction.answer, Question::CouldWin(_)) => {
            true
        }
        Some(RightAnswer::Nodes(right)) => !right.is_empty() && right.len() < nodes,
        Some(RightAnswer::Entries(_, entries)) if entries.is_empty() => false,
        Some(RightAnswer::Entries(_, entries)) => {
            // A student can mark only the entries that are there at the beginning.
            let marks = lesson.prediction.answer.marks(lesson.begin(&mut Vec::new()).present().world());
            entries.iter().all(|entry| marks.contains(&Mark::Entry(*entry)))
        }
        Some(RightAnswer::Marks(right)) => {
            !right.is_empty()
                && right.len() < lesson.prediction.answer.marks(lesson.when_asked().world()).len()
        }
        Some(_) => true,
    }
}

fn json(value: &impl Serialize) -> String {
    // Texts and the parts of a scenario can always be written.
    serde_json::to_string(value).unwrap_or_default()
}
