//! A student's way through one lesson: the current page, what its button does, and what the lesson has introduced.
//!
//! A lesson is a sequence of *pages*, shown one at a time beside a simulated cluster, its *run*:
//!
//! - A *card* is one thing to do or to look at, on one or more pages.
//! - The *question* asks for a prediction, and the *answer* page explains it.
//! - A *task* is a condition that the student must make true in the run.
//! - The *idea* sums the lesson up.
//!
//! Links and the stored progress count *steps*, not pages: all pages of a card are one step. Pages also introduce
//! *parts* of the user interface, such as panels and actions. The files of this folder add further methods to
//! `Attempt`.

mod begin_run;
pub mod checklist;
mod demo;
mod judge_task;
mod lost_majority;
mod out_of_reach;
mod own_actions;
mod pace;
mod pages;
mod proof;
mod shown_moves;
#[cfg(test)]
mod tests;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::scenario;
use serde::{Deserialize, Serialize};

pub use self::begin_run::NewRun;
use self::begin_run::{RunOf, card_times};
pub use self::demo::{Demo, DemoStep};
pub use self::out_of_reach::Obstacle;
pub use self::own_actions::{Rest, cuts, end_of_requests};
pub(crate) use self::pages::steps;
pub use self::pages::{Page, pages};
pub use self::shown_moves::ShownMoves;
use crate::answer::{AnswerPart, is_same_answer};
use crate::illustration::Illustration;
use crate::lesson::{About, CardPage, Lesson, Select};
use crate::parts::{Part, Parts};
use crate::progress::LessonProgress;

/// A lesson that a student has opened. The caller owns the run: it gets one from [`Attempt::begin_run`], and shows it to
/// [`Attempt::judge`] whenever it has moved.
pub struct Attempt {
    pub lesson: Lesson,
    /// Its pages, in their order.
    pub pages: Vec<Page>,
    /// Where the student is.
    pub state: AttemptState,
    /// Whether a card counts as done only by its own steps, because the pages after it describe their result. Otherwise
    /// any action will do that makes its condition true.
    pub needs_own_steps: bool,
    /// The step to which each page belongs.
    steps: Vec<usize>,
    /// When the condition of each page of a card comes true, if everything is done as the lesson says.
    card_times: Vec<Option<Micros>>,
    /// The moment that a question about a server's decision describes, unless the lesson begins with it.
    case_at: Option<Micros>,
    /// The moment that the page of the answer shows, unless a card decides that.
    proof_at: Option<Micros>,
    /// When the current card or task came true, if it has.
    met_at: Option<Micros>,
}

/// Where a student is in a lesson, apart from the run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct AttemptState {
    /// The step, the answer and the solved tasks.
    pub progress: LessonProgress,
    /// The number of hints that were given on this page.
    pub hints: usize,
    /// Whether *Show me* has begun this run of a task. [`Attempt::is_shown`] says whether that still matters.
    pub was_shown: bool,
    /// The commands of the solution that the student has given in that run, each as its time in microseconds and its
    /// position in the solution.
    pub own_moves: Vec<(u64, usize)>,
    /// Whether the student wants to see more than the lesson has introduced.
    pub shows_everything: bool,
    /// Whether this run shows what a wrong answer would cause. No other page can go on with it.
    pub shows_consequence: bool,
    /// The latest answer since the lesson was opened. It gets the verdict, while the progress keeps the first one.
    pub latest_answer: Option<Vec<AnswerPart>>,
    /// Whether the student has answered since the turn to this page.
    has_answered: bool,
    /// The page within the step, counted from 0.
    page: usize,
    /// Whether the button of this page has selected what the page is about.
    pub has_selected: bool,
    run_of: RunOf,
}

/// What the main button of a page does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// It does what the page asks for, and plays until the page is done.
    Demonstrate,
    /// It selects this, so that the inspector explains it.
    Select(Select),
    /// It gives the student's answer.
    Answer,
    /// It only plays the run, because a task is the student's own work.
    Play,
    /// It begins the task again, which cannot be solved in this run.
    StartOver,
    /// It turns the page.
    Next,
}

impl Attempt {
    /// Opens a lesson with the progress that the student has in it.
    pub fn new(lesson: Lesson, progress: LessonProgress) -> Attempt {
        let pages = pages(&lesson);
        let steps = steps(&lesson, &pages);
        let card_times = card_times(&lesson);
        let state = AttemptState { progress, ..AttemptState::default() };
        let case_at = lesson.moment_of_case();
        let attempt = Attempt {
            lesson,
            pages,
            state,
            needs_own_steps: false,
            steps,
            card_times,
            case_at,
            proof_at: None,
            met_at: None,
        };
        Attempt { proof_at: attempt.find_proof(), ..attempt }
    }

    /// The position of the current page. Stored progress may name a step that the lesson does not have; that counts as
    /// the last page.
    pub fn position(&self) -> usize {
        self.first_page_of(self.state.progress.at).saturating_add(self.state.page).min(self.pages.len() - 1)
    }

    /// The step to which each page belongs, counted from 0. Links and the card count these.
    pub fn steps(&self) -> &[usize] {
        &self.steps
    }

    /// The position of the first page of this step, or else of the last page.
    pub fn first_page_of(&self, step: usize) -> usize {
        self.steps.iter().position(|other| *other == step).unwrap_or(self.pages.len() - 1)
    }

    pub fn page(&self) -> Page {
        self.pages[self.position()]
    }

    /// The current page, if it is one of a card.
    pub fn card(&self) -> Option<&CardPage> {
        let Page::Card(page) = self.page() else { return None };
        Some(&self.lesson.card_pages[page])
    }

    /// The text of the current page. For the answer, this is only the reason.
    pub fn text(&self) -> &str {
        match self.page() {
            Page::Card(page) => &self.lesson.card_pages[page].say,
            Page::Question => &self.lesson.prediction.ask,
            Page::Answer => &self.lesson.prediction.because,
            Page::Task(task) => &self.lesson.tasks[task].say,
            Page::Idea => &self.lesson.idea,
        }
    }

    /// Goes to the page at this position, or to the last one.
    pub fn go_to(&mut self, position: usize) {
        let position = position.min(self.pages.len() - 1);
        let step = self.steps[position];
        let page = position - self.first_page_of(step);
        let state = &mut self.state;
        state.progress.at = step;
        state.page = page;
        state.hints = 0;
        state.has_selected = false;
        state.has_answered = false;
        if self.pages[position] == Page::Answer && state.progress.said.is_some() {
            state.progress.seen = true;
        }
    }

    /// What the main button does now, in the lesson's run.
    pub fn action(&self, run: &Run) -> Action {
        let progress = &self.state.progress;
        match self.page() {
            Page::Card(page) => {
                let is_unmet = self.lesson.card_pages[page].when.is_some() && self.met_at.is_none();
                if is_unmet && !self.state.has_selected {
                    Action::Demonstrate
                } else {
                    self.selection().map_or(Action::Next, Action::Select)
                }
            }
            Page::Question if self.waits_for_answer() => Action::Answer,
            Page::Question if self.question_shows_answer() => Action::Demonstrate,
            // The run decides, so a task that was solved before can be done again.
            Page::Task(task) => match self.standing(run) {
                Some(Standing::Open(_)) => Action::Play,
                Some(Standing::Met(_)) if progress.solved.contains(&task) => Action::Next,
                _ => Action::StartOver,
            },
            _ => Action::Next,
        }
    }

    /// Returns what the current page wants to be selected, but only once.
    pub fn take_selection(&mut self) -> Option<Select> {
        let selection = self.selection()?;
        self.state.has_selected = true;
        Some(selection)
    }

    /// Whether the current page is one of a card that has nothing to play or to select.
    pub fn is_only_text(&self) -> bool {
        let Page::Card(page) = self.page() else { return false };
        let card = &self.lesson.card_pages[page];
        let is_true_at_once = self.card_times[page].is_some_and(|at| at <= self.start_time());
        card.select.is_none() && (card.when.is_none() || is_true_at_once)
    }

    /// Whether the question offers its choices, or is still to come for the first time since the lesson was opened.
    pub fn is_unanswered(&self) -> bool {
        let is_ahead = self.pages[self.position()..].contains(&Page::Question);
        self.waits_for_answer() || (is_ahead && self.state.latest_answer.is_none())
    }

    /// Whether the question offers its choices, as it does after each turn to it. The run must wait for the answer.
    pub fn waits_for_answer(&self) -> bool {
        self.page() == Page::Question && !self.state.has_answered
    }

    /// Takes the student's answer, and its words. Only the first answer counts in the progress.
    pub fn answer(&mut self, answer: Vec<AnswerPart>, words: String, right: &[AnswerPart]) {
        self.state.has_answered = true;
        self.state.latest_answer = Some(answer.clone());
        let progress = &mut self.state.progress;
        if progress.said.is_some() {
            return;
        }
        progress.missed = !is_same_answer(&answer, right);
        progress.answer = Some(answer);
        progress.said = Some(words);
    }

    /// The names of the servers and clients that the current page is about. `None` if the lesson does not say.
    pub fn subject(&self) -> Option<&[String]> {
        self.about().names.as_deref()
    }

    /// What the current page is about.
    pub fn about(&self) -> &About {
        let lesson = &self.lesson;
        match self.page() {
            Page::Card(page) => &lesson.card_pages[page].about,
            Page::Question => &lesson.prediction.ask_about,
            Page::Answer => &lesson.prediction.answer_about,
            Page::Task(task) => &lesson.tasks[task].about,
            Page::Idea => &lesson.idea_about,
        }
    }

    /// The picture of the current page. Before the question is answered, a picture of the lesson's run could give the
    /// answer away, so only a page with a run of its own has one.
    pub fn shown_illustration(&self) -> Option<Illustration> {
        let lesson = &self.lesson;
        match self.page() {
            Page::Card(page) if self.is_unanswered() && lesson.card_pages[page].scene.is_none() => None,
            Page::Card(page) => lesson.card_pages[page].shows,
            Page::Answer => lesson.prediction.shows,
            Page::Task(task) => lesson.tasks[task].shows,
            Page::Question | Page::Idea => None,
        }
    }

    /// Whether the stage must leave out the sites.
    pub fn withholds_sites(&self) -> bool {
        self.waits_for_answer() && self.could_sites_be_the_answer()
    }

    /// If all pages before the question have runs of their own, the student has not seen the lesson's sites.
    pub fn could_sites_be_the_answer(&self) -> bool {
        let cards = &self.lesson.card_pages;
        let mut earlier = self.pages.iter().take_while(|page| **page != Page::Question);
        let has_own_run = |page: &Page| matches!(page, Page::Card(card) if cards[*card].scene.is_some());
        self.pages[0] != Page::Question && earlier.all(has_own_run)
    }

    /// Whether a page of the lesson introduces sessions, or shows one.
    pub fn is_about_sessions(&self) -> bool {
        let lesson = &self.lesson;
        let session = Some(Illustration::Session);
        lesson
            .card_pages
            .iter()
            .any(|page| page.shows == session || page.introduces.terms.contains(&"session"))
            || lesson.prediction.shows == session
            || lesson.tasks.iter().any(|task| task.shows == session)
    }

    /// The parts that this page introduces.
    pub fn introduced_by(&self, page: Page) -> Parts {
        match page {
            Page::Card(page) => self.lesson.card_pages[page].introduces.parts,
            Page::Task(task) => self.lesson.tasks[task].introduces.parts,
            Page::Question | Page::Answer | Page::Idea => Parts::default(),
        }
    }

    /// The parts that the pages up to the current one introduce.
    pub fn introduced(&self) -> Parts {
        let seen = &self.pages[..=self.position()];
        seen.iter().fold(Parts::default(), |parts, page| parts.union(self.introduced_by(*page)))
    }

    /// The actions that the lesson itself uses in the run of the current page.
    pub fn needed_actions(&self) -> Parts {
        let actions = self.script().steps.iter().map(|step| scenario::Action::of(&step.command));
        actions.map(Part::of_action).fold(Parts::default(), Parts::with)
    }

    /// What the lesson does from the current page on: the rest of this page's run, and before the tasks their solutions.
    pub fn coming_commands(&self) -> impl Iterator<Item = &Command> {
        let from = self.start_time();
        let own = self.script().steps.iter().filter(move |step| step.at >= from);
        let tasks = if matches!(self.page(), Page::Task(_)) { &[][..] } else { &self.lesson.tasks };
        own.chain(tasks.iter().flat_map(|task| &task.solution)).map(|step| &step.command)
    }

    fn selection(&self) -> Option<Select> {
        if self.state.has_selected { None } else { self.card()?.select }
    }

    /// Whether the question comes after the last card, so that its own button must play the run that answers it.
    fn question_shows_answer(&self) -> bool {
        let lesson = &self.lesson;
        !lesson.is_only_question() && lesson.prediction.before > lesson.card_count()
    }
}
