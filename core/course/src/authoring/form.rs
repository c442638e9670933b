//! The form that the author of a lesson fills in, and the choices that a run offers for it.

use serde::{Deserialize, Serialize};

/// What the author of a lesson fills in. Texts with several items have a line for each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonForm {
    /// Whether the lesson is only a question about the present moment. It then uses `ask`, `answer` and `because`.
    pub only_asks: bool,
    pub title: String,
    /// What the student knows at the end.
    pub idea: String,
    /// What to look at and to do.
    pub cards: String,
    pub ask: String,
    /// The kind of its answer, in the format of lessons, or a mark for whether the task will succeed. Empty until one
    /// is chosen.
    pub answer: String,
    /// What that kind asks about, without its time. [`Suggestions::fit`] finds it again by this.
    pub topic: String,
    /// The reason of the answer.
    pub because: String,
    /// The task.
    pub say: String,
    /// Its condition, in the format of lessons.
    pub goal: String,
    /// That condition as the list of goals names it. [`Suggestions::fit`] fills it in.
    pub goal_name: String,
    /// What students read in place of that name, if it is not empty.
    pub own_goal_name: String,
    /// The [`LessonForm::goal`] for which those words were typed. Empty if that is not known.
    pub described_goal: String,
    /// Whether the task forbids the big moves of a run by hand.
    pub only_small_moves: bool,
    pub hints: String,
}

/// The [`LessonForm::answer`] of the question whether the task will succeed. Its form in a lesson depends on the goal.
pub(super) const YES_OR_NO: &str = "yes or no";

/// The labels of the fields of a [`LessonForm`].
pub mod label {
    pub const TITLE: &str = "Title";
    pub const CARDS: &str = "What to look at and to do, a line for each sentence";
    pub const ASK: &str = "Question";
    /// The label of the kind of answer.
    pub const ANSWER: &str = "Its answer";
    /// The label of the reason.
    pub const BECAUSE: &str = "Why that is the answer (optional)";
    pub const SAY: &str = "Task";
    /// The label of the task's condition.
    pub const GOAL: &str = "It is solved when";
    pub const OWN_GOAL_NAME: &str = "That goal in your own words (optional)";
    pub const ONLY_SMALL_MOVES: &str = "Forbid big moves, such as “Make it the leader”";
    pub const HINTS: &str = "Up to three hints, a line for each";
    pub const IDEA: &str = "What your students know afterwards";
}

/// The paths in a lesson's file, each with the label of the field that fills it.
pub(super) const FIELD_LABELS: [(&str, &str); 10] = [
    ("title", label::TITLE),
    ("cards", label::CARDS),
    ("prediction.ask", label::ASK),
    ("prediction.answer", label::ANSWER),
    ("prediction.because", label::BECAUSE),
    ("tasks[0].say", label::SAY),
    ("tasks[0].when", label::GOAL),
    ("tasks[0].parts", label::OWN_GOAL_NAME),
    ("tasks[0].hints", label::HINTS),
    ("idea", label::IDEA),
];

impl LessonForm {
    /// A form in which every text is filled in.
    pub fn sample() -> LessonForm {
        let text = || "…".to_owned();
        LessonForm {
            title: text(),
            idea: text(),
            cards: text(),
            ask: text(),
            because: text(),
            say: text(),
            hints: text(),
            ..LessonForm::default()
        }
    }

    /// Returns only what the author has typed. The choices also change when the form is fitted to a run.
    pub fn texts(&self) -> LessonForm {
        let LessonForm { title, idea, cards, ask, because, say, own_goal_name, hints, .. } = self.clone();
        LessonForm { title, idea, cards, ask, because, say, own_goal_name, hints, ..LessonForm::default() }
    }

    /// The author's words for the chosen goal. Words for another goal would be false.
    pub fn own_words(&self) -> &str {
        let is_for_goal = self.described_goal.is_empty() || self.described_goal == self.goal;
        if is_for_goal { &self.own_goal_name } else { "" }
    }

    /// Whether students watch the solution before their task, because it answers the question.
    pub fn reveals_solution(&self) -> bool {
        !self.only_asks && !is_about_beginning(&self.answer)
    }
}

/// Whether a kind of answer needs only the moment at which the lesson begins.
fn is_about_beginning(answer: &str) -> bool {
    answer.contains("could_win_at_ms") || answer.contains("could_be_lost")
}

/// Something that fits the run, for a list of choices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    /// Its description.
    pub name: String,
    /// The same without the time of a message.
    pub topic: String,
    /// Its form in a lesson.
    pub json: String,
}

/// What the run offers for a lesson. For a lone question, it has only answers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Suggestions {
    /// The steps of the solution, in words.
    pub steps: Vec<String>,
    /// The conditions that the solution achieves, and doing nothing does not.
    pub goals: Vec<Suggestion>,
    /// The kinds of answers, the default first.
    pub answers: Vec<Suggestion>,
    /// Whether the solution consists of moves by hand, of which none is big.
    pub has_only_small_moves: bool,
    /// Whether the run has too many events for a lesson.
    pub is_too_long: bool,
}

impl Suggestion {
    /// Creates a suggestion whose description has no time.
    pub fn new(name: &str, json: &str) -> Suggestion {
        Suggestion { name: name.to_owned(), topic: name.to_owned(), json: json.to_owned() }
    }
}

impl Suggestions {
    /// Adapts a form that may be from an earlier run: its question moves to the times of this one. A choice that this
    /// run does not offer stays, as one of the [`Suggestions::misfits`].
    pub fn fit(&self, form: &mut LessonForm) {
        // A task must not forbid its own solution.
        if !form.only_asks && !self.has_only_small_moves {
            form.only_small_moves = false;
        }
        if form.goal.is_empty()
            && let Some(goal) = self.goals.first()
        {
            form.goal.clone_from(&goal.json);
        }
        if let Some(goal) = self.goals.iter().find(|goal| goal.json == form.goal) {
            form.goal_name.clone_from(&goal.name);
        }
        let same_answer = self.answers.iter().find(|answer| answer.json == form.answer);
        let same_topic = self.answers.iter().find(|answer| answer.topic == form.topic);
        if let Some(answer) = same_answer.or(same_topic) {
            form.answer.clone_from(&answer.json);
            form.topic.clone_from(&answer.topic);
        } else if (form.answer.is_empty() || form.topic.is_empty())
            && let Some(first) = self.answers.first()
        {
            // The first answer is only a default. The topic stays, so that a later run that offers it can restore
            // the author's choice.
            form.answer.clone_from(&first.json);
        }
    }

    /// Returns a mistake for each choice of the form that this run does not offer.
    pub fn misfits(&self, form: &LessonForm) -> Vec<String> {
        let mut mistakes = Vec::new();
        if !self.answers.iter().any(|answer| answer.json == form.answer) {
            mistakes.push(misfit(label::ANSWER));
        }
        if !form.only_asks && !self.goals.iter().any(|goal| goal.json == form.goal) {
            mistakes.push(misfit(label::GOAL));
        }
        mistakes
    }
}

fn misfit(label: &str) -> String {
    format!("{label}: your earlier choice does not fit this run, so choose again")
}
