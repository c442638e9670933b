//! Lets a teacher turn a simulated run into a lesson file.
//!
//! 1. `Outline::of_run` divides the run at the teacher's first own command. What came before is the lesson's starting
//!    point, and the rest is the solution of its task. For a lesson that only asks a question, `Outline::of_moment`
//!    starts at the present moment instead.
//! 2. `Outline::suggestions` plays the solution, to offer goals for the task and kinds of question.
//! 3. `Outline::draft` writes the JSON from the form that the teacher has filled in, and reads it back to find
//!    mistakes.
//!
//! In a run of *moves by hand*, the cluster waits after each move, such as an election, and does not go on by itself.

mod form;
mod goals;

use std::collections::BTreeMap;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::scenario::{Mistake, Scenario, Step, limits};
use mini_raft_sim::timeline::Timeline;
use serde::Serialize;

use self::form::{FIELD_LABELS, YES_OR_NO};
pub use self::form::{LessonForm, Suggestion, Suggestions, label};
use crate::answer::AnswerPart;
use crate::attempt::checklist::requirements;
use crate::decision::Case;
use crate::decision::situation::Situation;
use crate::lesson::{Lesson, Question, StartingPoint};
use crate::moves::by_hand::{self, GAP, fixed_key_moments, is_for_moves, next_rest};
use crate::sites::{self, Site};
use crate::typed_logs::TypedNames;
use crate::what_if::repair::repair_all;

/// How long a lesson goes on after the last step of its solution, unless that consists of moves by hand.
const TAIL: Micros = Micros::from_millis(500);
/// The title of a lesson that only asks a question.
pub const QUESTION_TITLE: &str = "A question";
/// The choices of the question whether the task will succeed.
pub const YES: &str = "Yes.";
pub const NO: &str = "No.";

/// The part of a lesson that comes from the run.
pub struct Outline {
    start: StartingPoint,
    /// Empty if the lesson only asks a question.
    solution: Vec<Step>,
    until: Micros,
    /// Whether the solution consists of moves by hand, and never lets the run go on by itself.
    only_moves: bool,
    /// Where the servers stand. Most runs have no sites.
    pub sites: Vec<Site>,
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
        // Each kind of answer is tried in a sample lesson.
        let mut form = LessonForm {
            goal: goals.first().map(|goal| goal.json.clone()).unwrap_or_default(),
            ..LessonForm::sample()
        };
        let steps = self.solution.iter().map(step).collect();
        let mut answers = Vec::new();
        for answer in self.answers().into_iter().chain(self.decisions(moment)) {
            form.answer.clone_from(&answer.json);
            if Lesson::from_json(&self.lesson_json(&form, &[])).is_ok_and(|lesson| is_worth_asking(&lesson)) {
                answers.push(answer);
            }
        }
        Suggestions { steps, goals, answers, has_only_small_moves: self.only_moves, is_too_long: false }
    }

    /// Returns the lesson as a file, and its mistakes, named by the labels of the form and in their order.
    pub fn draft(&self, form: &LessonForm) -> (String, Vec<String>) {
        let file = self.lesson_json(form, &self.part_names(form));
        let mistakes = Lesson::from_json(&file).err().map(|mistakes| mistakes.0).unwrap_or_default();
        // The question follows the last card, so its position is wrong only if a card is.
        let own = mistakes.iter().filter(|mistake| mistake.location != "prediction.before");
        let mut named: Vec<(usize, String)> = own.map(by_label).collect();
        // Other sorts have `u64` keys too, and sharing their compiled code keeps the page small.
        named.sort_by_cached_key(|(position, _)| *position as u64);
        (file, named.into_iter().map(|(_, words)| words).collect())
    }

    /// Returns the names that make one line of all parts of the goal. Empty if there is no task, or its goal has no name.
    fn part_names(&self, form: &LessonForm) -> Vec<Option<String>> {
        let name = match form.own_words().trim() {
            "" => as_label(&form.goal_name),
            own => own.to_owned(),
        };
        // A sample lesson can be read although the author's texts are not complete.
        let sample = LessonForm { goal: form.goal.clone(), ..LessonForm::sample() };
        let Ok(lesson) = Lesson::from_json(&self.lesson_json(&sample, &[])) else { return Vec::new() };
        let Some(task) = lesson.tasks.first().filter(|_| !name.is_empty()) else { return Vec::new() };
        let mut names = vec![Some(name)];
        names.resize(requirements(&task.when).len(), None);
        names
    }

    /// Divides the run at the first step that was done by hand. `None` if there is none. Later steps of the scenario belong
    /// to the solution, because a lesson begins without them.
    pub fn of_run(original: &Scenario, timeline: &Timeline) -> Option<Outline> {
        let (first, _) =
            timeline.journal().iter().find(|(due, command)| !has_step(original, *due, command))?;
        // The last whole millisecond before the first step.
        let at = Micros::from_millis(first.0.saturating_sub(1) / 1_000);
        // The journal also has steps of the scenario that have not happened yet.
        let end = timeline.end();
        let mut earlier = Vec::new();
        let mut solution = Vec::new();
        for (due, command) in timeline.journal() {
            let is_by_hand = !has_step(original, *due, command);
            let step = Step { at: *due, command: command.clone() };
            if !is_by_hand && *due <= at {
                earlier.push(step);
            } else if is_by_hand || *due <= end {
                solution.push(step);
            }
        }
        let last = solution.last()?.at;
        let start = starting_point(original, timeline, earlier, at);
        // After moves by hand the teacher's run waits, so what timers would do next must decide no goal and no answer.
        let moves_end = end_of_moves(&start, &solution);
        let until = moves_end.unwrap_or(Micros::from_millis(end.max(last + TAIL).0.div_ceil(1_000)));
        Some(Outline { start, solution, until, only_moves: moves_end.is_some(), sites: Vec::new() })
    }

    /// Takes steps out of the solution that the teacher has not made, and that the student need not make.
    pub fn leave_out(&mut self, is_needless: fn(&Command) -> bool) {
        // Without some steps, the messages have other ids.
        if !self.solution.iter().any(|step| names_a_message(&step.command)) {
            self.solution.retain(|step| !is_needless(&step.command));
        }
    }

    /// Takes the present moment of the run, for a lesson that only asks a question about it.
    pub fn of_moment(original: &Scenario, timeline: &Timeline) -> Outline {
        let run = timeline.present();
        let steps = run.journal().iter().map(|(at, command)| Step { at: *at, command: command.clone() });
        let start = starting_point(original, timeline, steps.collect(), run.now());
        Outline { start, solution: Vec::new(), until: run.now() + TAIL, only_moves: false, sites: Vec::new() }
    }

    /// The kinds of answers that a question about this run may have. The first gives no solution away.
    fn answers(&self) -> Vec<Suggestion> {
        let mut answers = Vec::new();
        let start = self.start.play(&[], Vec::new(), self.start.at);
        let has_no_faults = start.is_some_and(|run| repair_all(run.world()).is_empty());
        if has_no_faults {
            answers.push(self.could_win("", ""));
        } else {
            answers.push(self.could_win(", once all are back", r#", "all_back": true"#));
            answers.push(self.could_win(", while crashes and cuts stay", ""));
        }
        if !self.solution.is_empty() {
            answers.push(Suggestion::new("yes or no: whether the goal of the task is reached", YES_OR_NO));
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

    /// Suggests asking who could win. `premise` is added to the description, and `fields` to the JSON.
    fn could_win(&self, premise: &str, fields: &str) -> Suggestion {
        Suggestion::new(
            &format!("the servers that could win an election at the beginning{premise}"),
            &format!(r#"{{ "could_win_at_ms": {}{fields} }}"#, self.start.at.as_millis_f64()),
        )
    }

    /// Suggests questions in which the student decides for a server. It plays the solution, and takes the first
    /// message of each [`Situation`], such as a second request for a vote in a term. `moment` puts a time into
    /// words.
    fn decisions(&self, moment: &dyn Fn(Micros) -> String) -> Vec<Suggestion> {
        let mut events = Vec::new();
        let mut run =
            Run::new(self.start.scenario.setup.clone(), self.start.moments(&self.solution), &mut events);
        run.run_until(self.start.at, &mut events);
        let mut situations = Vec::new();
        let mut suggestions = Vec::new();
        let mut last_at = BTreeMap::new();
        while let Some(case) = Case::next(&mut run, self.until, &|_| true, &mut events) {
            events.clear();
            let node = case.server.id;
            // A lesson can name only the first message that a node gets at a moment.
            let previous_at = last_at.insert(node, case.at);
            if previous_at == Some(case.at) {
                continue;
            }
            let Some(situation) = Situation::of(&case) else { continue };
            if situations.contains(&situation) {
                continue;
            }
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

    /// Writes the file of the lesson. Without a solution it has only the question, and no cards or task.
    fn lesson_json(&self, form: &LessonForm, part_names: &[Option<String>]) -> String {
        let goal = if form.goal.is_empty() { "{}" } else { &form.goal };
        let answer = match form.answer.as_str() {
            "" | YES_OR_NO => yes_or_no(goal),
            other => other.to_owned(),
        };
        let until = self.until.as_millis_f64().to_string();
        let title = if self.solution.is_empty() { QUESTION_TITLE } else { form.title.trim() };
        let mut file = vec![
            ("version", Lesson::VERSION.to_string()),
            ("title", json(&title)),
            ("scenario", self.start.scenario.to_json()),
            ("at_ms", self.start.at.as_millis_f64().to_string()),
            ("until_ms", until.clone()),
        ];
        if !self.sites.is_empty() {
            file.push(("sites", json(&sites::to_json(&self.sites))));
        }
        let mut prediction = vec![("ask", json(&form.ask.trim())), ("answer", answer)];
        if !form.because.trim().is_empty() {
            prediction.push(("because", json(&form.because.trim())));
        }
        if !self.solution.is_empty() {
            let cards: Vec<String> =
                lines(&form.cards).iter().map(|card| format!(r#"{{ "say": {} }}"#, json(card))).collect();
            let mut task = vec![
                ("say", json(&form.say.trim())),
                ("when", goal.to_owned()),
                ("hints", json(&lines(&form.hints))),
                ("solution", json(&self.solution)),
                // A task must list a wrong attempt. This one does nothing.
                ("wrong", "[[]]".to_owned()),
                ("until_ms", until),
            ];
            if !part_names.is_empty() {
                task.push(("parts", json(&part_names)));
            }
            if form.only_small_moves {
                task.push(("only_small_moves", json(&true)));
            } else if self.only_moves {
                task.push(("only_moves", json(&true)));
            }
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

/// Returns the moment at which the last move of a solution ends. `None` if the run is not by hand, or if the teacher has
/// let it run, or has let time pass between two moves.
fn end_of_moves(start: &StartingPoint, solution: &[Step]) -> Option<Micros> {
    by_hand::start(&start.scenario)?;
    let mut run = start.play(&[], Vec::new(), start.at)?;
    for steps in solution.chunk_by(|step, next| step.at == next.at) {
        let has_time_passed = steps[0].at > run.now() + GAP && !run.world().waits();
        if has_time_passed || !is_for_moves(run.world()) {
            return None;
        }
        run.run_until(steps[0].at, &mut Vec::new());
        let commands: Vec<Command> = steps.iter().map(|step| step.command.clone()).collect();
        run.act(&commands, &mut Vec::new()).ok()?;
        run.run_until(next_rest(&run), &mut Vec::new());
    }
    is_for_moves(run.world()).then_some(run.now())
}

fn names_a_message(command: &Command) -> bool {
    command.message_filter().is_some_and(|filter| filter.id.is_some())
}

fn has_step(scenario: &Scenario, at: Micros, command: &Command) -> bool {
    scenario.steps.iter().any(|step| step.at == at && step.command == *command)
}

/// Shortens the name of a goal to the length of a label. A key and a value can make it longer.
fn as_label(name: &str) -> String {
    if name.chars().count() <= limits::LABEL_CHARS {
        return name.to_owned();
    }
    name.chars().take(limits::LABEL_CHARS - 1).chain(['…']).collect()
}

/// Returns the items of a field that has a line for each.
fn lines(text: &str) -> Vec<String> {
    text.lines().map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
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
    StartingPoint::new(scenario, at)
}

/// Writes an object with a line for each field. The values are JSON already.
fn object(fields: &[(&str, String)], indent: &str) -> String {
    let lines: Vec<String> =
        fields.iter().map(|(name, value)| format!("{indent}  \"{name}\": {value}")).collect();
    format!("{{\n{}\n{indent}}}", lines.join(",\n"))
}

/// Words a mistake with the label of its field, and returns the position of that field too.
fn by_label(mistake: &Mistake) -> (usize, String) {
    for (position, (path, label)) in FIELD_LABELS.iter().enumerate() {
        if let Some(within) = mistake.location.strip_prefix(path) {
            let line = item_of(within).map(|item| format!(" (line {})", item + 1)).unwrap_or_default();
            return (position, format!("{label}{line}: {}", mistake.problem));
        }
    }
    (FIELD_LABELS.len(), format!("The run: {}", mistake.problem))
}

/// Returns the 2 of a path such as `[2].say`.
fn item_of(path: &str) -> Option<usize> {
    let (digits, _) = path.strip_prefix('[')?.split_once(']')?;
    digits.parse().ok()
}

/// The answer to the question whether this will come true.
fn yes_or_no(goal: &str) -> String {
    // Choices are judged at the end of the run, when the goal may be false again. A sequence remembers that it was true.
    let goal = format!(r#"{{ "then": [{goal}] }}"#);
    format!(
        r#"{{ "choices": [{{ "say": "{YES}", "when": {goal} }}, {{ "say": "{NO}", "when": {{ "not": {goal} }} }}] }}"#
    )
}

/// Whether the question has a certain answer, and not everything or nothing is right.
fn is_worth_asking(lesson: &Lesson) -> bool {
    let Some(right) = lesson.answer() else { return false };
    let question = &lesson.prediction.answer;
    let offered = || AnswerPart::marks(question.marks(lesson.when_asked().world()));
    match question {
        Question::Nodes(_) => !right.is_empty() && right.len() < lesson.start.scenario.setup.nodes as usize,
        Question::Removed(_) => {
            // A student can mark only the entries that are there at the beginning.
            let offered = offered();
            !right.is_empty() && right.iter().all(|entry| offered.contains(entry))
        }
        Question::CouldBeLost(_) | Question::Forgotten(_) => {
            !right.is_empty() && right.len() < offered().len()
        }
        // A lesson may always ask who could win, so that every moment offers a question that gives no solution away.
        Question::CouldWin { .. } => true,
        Question::Choices(_)
        | Question::Several(_)
        | Question::Number { .. }
        | Question::Logs(_)
        | Question::Decides { .. } => true,
    }
}

fn json(value: &impl Serialize) -> String {
    // Texts and the parts of a scenario can always be written.
    serde_json::to_string(value).unwrap_or_default()
}
