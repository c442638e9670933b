//! The student does the steps of a card in the picture, in place of its button.
//!
//! Each action happens alone, at the moment at which the student takes it, so the run is no longer exactly the script's.
//! The actions of a page count in any order. Nothing is remembered about them: the journal says which steps are left,
//! also after Undo or a reload.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, World};
use mini_raft_sim::scenario::{Action, Step};
use mini_raft_sim::servers::running;

use super::demo::follows_steps;
use super::{Attempt, Page};
use crate::parts::Part;

/// How far a trial plays before it looks at the run again.
const TRIAL_SLICE: Micros = Micros::from_millis(1);
/// How long a request may wait for its answer. That is enough for an election and a retry.
const ANSWER_WAIT_MAX: Micros = Micros::from_millis(3_000);

/// What remains of a page after the student's actions.
pub struct Rest {
    /// The steps that nobody has made yet.
    pub steps: Vec<Step>,
    /// The moment at which the page is done.
    pub until: Micros,
}

impl Attempt {
    /// The commands of a journal that were given on the current page. `None` if the run was changed before that.
    pub fn actions_on_page<'j>(&self, journal: &'j [(Micros, Command)]) -> Option<&'j [(Micros, Command)]> {
        let script = self.script();
        let start = self.start_time();
        let (due, _) = script.split_at(start);
        let made = journal.get(script.start.scenario.steps.len()..)?;
        let (earlier, actions) = made.split_at_checked(due.len())?;
        let is_on_page = actions.iter().all(|(at, _)| *at >= start);
        (is_on_page && follows_steps(earlier, due)).then_some(actions)
    }

    /// The steps of the current page that this run lacks. `None` if the page has nothing to play, or if the run has an
    /// action that is not one of its steps.
    pub fn steps_left(&self, run: &Run) -> Option<Vec<Step>> {
        if !self.has_something_to_play() {
            return None;
        }
        let mut left = self.steps_to_demonstrate();
        let changes_links = left.iter().any(|step| is_about_links(&step.command));
        let actions = self.actions_on_page(run.journal())?;
        for (_, action) in actions {
            // Several clicks can make one partition, so only the resulting links count.
            if changes_links && is_about_links(action) {
                continue;
            }
            let position = left.iter().position(|step| step.command == *action)?;
            left.remove(position);
        }
        let mut world = run.world().clone();
        left.retain(|step| !is_about_links(&step.command) || change_links(&mut world, &step.command));
        // A page may heal what it has cut. A student who has done both has the links with which it ends.
        let has_changed_links = actions.iter().any(|(_, action)| is_about_links(action));
        if has_changed_links && cuts(&world) == cuts(run.world()) {
            left.retain(|step| !is_about_links(&step.command));
        }
        Some(left)
    }

    /// Whether the student has made some steps of the current page, but not all.
    pub fn is_partly_done(&self, run: &Run) -> bool {
        self.has_actions_on_page(run) && self.steps_left(run).is_some_and(|left| !left.is_empty())
    }

    /// Whether the student has made a whole step of the current page. One cut link of a partition is not one.
    pub fn has_made_step(&self, run: &Run) -> bool {
        self.steps_left(run).is_some_and(|left| left.len() < self.steps_to_demonstrate().len())
    }

    /// Whether the student has done nothing on the current card but try the actions that it introduces. Its text invites
    /// that, on any server, link or message.
    pub fn only_tries_new_actions(&self, journal: &[(Micros, Command)]) -> bool {
        let mut invited = self.introduced_by(self.page());
        // Only a server that is down can lose its disk.
        if invited.has(Part::Wipe) {
            invited = invited.with(Part::Power);
        }
        let is_invited = |(_, action): &(Micros, Command)| invited.has(Part::of_action(Action::of(action)));
        self.actions_on_page(journal).is_some_and(|actions| actions.iter().all(is_invited))
    }

    /// Tries to finish the page in a copy of this run. `None` if the student has not begun it, or has done something
    /// that does not lead to what the page describes.
    pub fn rest(&self, run: &Run) -> Option<Rest> {
        if !self.has_actions_on_page(run) {
            return None;
        }
        let mut steps = self.steps_left(run)?;
        if self.has_other_links(run) {
            return None;
        }
        let mut trial = run.clone();
        for step in &mut steps {
            step.at = step.at.max(trial.now());
            trial.run_until(step.at, &mut Vec::new());
            trial.command(step.command.clone(), &mut Vec::new()).ok()?;
        }
        let until = self.end_of_page(trial)?;
        Some(Rest { steps, until })
    }

    /// Whether the steps of this run keep a card from being done, although its condition may be true. For example, the
    /// condition may name only the last step, which the student can make first.
    pub(super) fn has_wrong_steps(&self, run: &Run) -> bool {
        if self.is_partly_done(run) {
            return true;
        }
        self.needs_own_steps
            && self.has_something_to_play()
            && (self.steps_left(run).is_none() || self.has_other_links(run))
    }

    fn has_actions_on_page(&self, run: &Run) -> bool {
        self.actions_on_page(run.journal()).is_some_and(|actions| !actions.is_empty())
    }

    fn has_something_to_play(&self) -> bool {
        match self.page() {
            Page::Card(page) => self.lesson.card_pages[page].when.is_some() && !self.is_only_text(),
            Page::Question => !self.waits_for_answer() && self.question_shows_answer(),
            Page::Answer | Page::Task(_) | Page::Idea => false,
        }
    }

    /// Whether the student has cut or healed a link that the page leaves as it is.
    fn has_other_links(&self, run: &Run) -> bool {
        let actions = self.actions_on_page(run.journal()).unwrap_or_default();
        if !actions.iter().any(|(_, action)| is_about_links(action)) {
            return false;
        }
        let start = self.script().play_to(self.start_time(), &mut Vec::new());
        let mut world = start.present().world().clone();
        let before = cuts(&world);
        for step in self.steps_to_demonstrate() {
            if is_about_links(&step.command) {
                change_links(&mut world, &step.command);
            }
        }
        let wanted = before.into_iter().zip(cuts(&world));
        wanted.zip(cuts(run.world())).any(|((before, after), now)| now != before && now != after)
    }

    /// Plays a run that has all steps of the page, and returns when the page is done.
    fn end_of_page(&self, mut trial: Run) -> Option<Micros> {
        let start = self.start_time();
        let last_step_at = trial.now();
        let (_, end_in_script) = self.steps_of_page(start);
        let met_at = |run: &Run| run.judges().get(self.judge_index()?)?.met_at();
        // If there is nothing to wait for, the run plays up to the next page, which would otherwise skip that time.
        if self.judge_index().is_none() || met_at(&trial).is_some() {
            return Some(end_in_script.max(last_step_at));
        }
        let limit = last_step_at + (self.script().until.max(start) - start);
        while met_at(&trial).is_none() && trial.now() < limit {
            trial.run_until(trial.now() + TRIAL_SLICE, &mut Vec::new());
        }
        met_at(&trial)
    }
}

/// Returns the moment at which all clients have their answers, and all running servers know what is committed. A
/// cluster that cannot get there is given up after a while.
pub fn end_of_requests(run: &Run) -> Micros {
    let mut trial = run.clone();
    let limit = run.now() + ANSWER_WAIT_MAX;
    while !is_settled(trial.world()) && trial.now() < limit {
        trial.run_until(trial.now() + TRIAL_SLICE, &mut Vec::new());
    }
    trial.now()
}

/// Returns for each link whether it is cut.
pub fn cuts(world: &World) -> Vec<bool> {
    world.network().links().map(|(_, _, link)| link.cut).collect()
}

fn is_settled(world: &World) -> bool {
    let is_waiting = world.clients().any(|client| client.operation().is_some() || client.queued() > 0);
    let commit_indexes = || running(world).map(|node| node.commit_index());
    !is_waiting && commit_indexes().min() == commit_indexes().max()
}

fn is_about_links(command: &Command) -> bool {
    matches!(command, Command::Cut { .. } | Command::Heal { .. } | Command::Partition { .. })
}

/// Carries out a command about links, and returns whether it has changed one.
fn change_links(world: &mut World, command: &Command) -> bool {
    let before = cuts(world);
    world.command(command, &mut Vec::new()).is_ok() && cuts(world) != before
}
