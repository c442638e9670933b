//! What the page needs to continue after a reload or Back: the run with all its branches, and its lesson.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use mini_raft_core::scenario::{Scenario, library};
use mini_raft_core::sim::Setup;
use mini_raft_core::timeline::BranchId;
use serde::{Deserialize, Serialize};

use super::branch_summary::BranchSummary;
use super::history::EventHistory;
use super::lesson::LessonBookmark;
use super::scenario::OPENING_EVENTS_MAX;
use super::{NoticeView, PageSession, Tone};
use crate::msg::Unit;
use crate::text;

/// What the page shows, in a form that can be stored.
#[derive(Debug, Serialize, Deserialize)]
pub enum Bookmark {
    /// The cluster of the node that serves the page.
    Cluster,
    /// The recording with this file name.
    Recording(String),
    /// A simulation.
    Run(Box<RunBookmark>),
}

/// A simulation, and where the user is in it.
#[derive(Debug, Serialize, Deserialize)]
pub struct RunBookmark {
    /// The scenario, as JSON.
    scenario: String,
    seed: u64,
    lesson: Option<LessonBookmark>,
    /// The value of `break` in the link to the counterexample that the run is.
    counterexample: Option<String>,
    branches: String,
    playing: bool,
    speed: f64,
}

/// What the page is about. Each new subject gets an entry in the browser's history.
#[derive(Debug, PartialEq)]
pub enum Subject {
    /// A live cluster.
    Cluster,
    /// A lesson, a sheet of questions or the practice, with the file of a teacher's lesson.
    Course(Unit, String),
    /// A scenario or a recording.
    Scenario(Box<Scenario>),
}

impl Bookmark {
    /// Returns the bookmark of what the session shows.
    pub fn of(session: &PageSession) -> Bookmark {
        let scenario = &session.scenarios[session.current];
        if session.watches() {
            return Bookmark::Cluster;
        }
        if session.is_record() {
            return Bookmark::Recording(scenario.name.clone());
        }
        Bookmark::Run(Box::new(RunBookmark {
            scenario: scenario.to_json(),
            seed: session.seed,
            lesson: LessonBookmark::of(session),
            counterexample: session.case().map(|case| case.link.clone()).filter(|link| !link.is_empty()),
            branches: session.branches.save(),
            playing: session.playing,
            speed: session.speed,
        }))
    }

    /// Shows this again. Returns false if the session cannot: for a cluster, and for a bookmark that another version has
    /// written differently.
    pub fn restore(&self, session: &mut PageSession) -> bool {
        session.revision += 1;
        session.course.leave();
        let is_restored = match self {
            Bookmark::Cluster => false,
            Bookmark::Recording(name) => {
                session.load(0, session.scenarios[0].setup.seed);
                session.set_playing(false);
                session
                    .show_pause_reason(NoticeView::short(Tone::Plain, text::share::recording_not_kept(name)));
                true
            }
            Bookmark::Run(run) => run.restore(session).is_some(),
        };
        // The run that was on the screen has a bookmark of its own.
        session.kept = None;
        is_restored
    }
}

impl RunBookmark {
    fn restore(&self, session: &mut PageSession) -> Option<()> {
        let scenario = Scenario::from_json(&self.scenario).ok()?;
        let setup = Setup { seed: self.seed, ..scenario.setup.clone() };
        self.open(&scenario, session)?;
        // A task may have begun with other timers than those of its lesson.
        session.scenarios[session.current] = scenario;
        session.seed = self.seed;

        let mut summaries: BTreeMap<BranchId, BranchSummary> = BTreeMap::new();
        let branches =
            session.branches.restore(&setup, &self.branches, OPENING_EVENTS_MAX, |branch, event| {
                summaries.entry(branch).or_default().observe(event);
            })?;
        let opened = session.run_number();
        session.show(branches, EventHistory::of_branches(summaries.into_iter().collect()));
        session.course.follow_run(opened, session.run_number());
        session.rules.follow_run(opened, session.run_number());
        session.enter_branch(session.now());
        session.hide_result(session.now() >= session.scenarios[session.current].until);
        session.play_as_fast(self.speed);
        session.set_playing(self.playing);
        if session.event_count >= OPENING_EVENTS_MAX {
            session.set_playing(false);
            session.show_pause_reason(NoticeView::short(Tone::Plain, text::share::BOOKMARK_TOO_FAR));
        }
        Some(())
    }

    /// Opens the lesson, the counterexample or the scenario at its beginning.
    fn open(&self, scenario: &Scenario, session: &mut PageSession) -> Option<()> {
        if let Some(lesson) = &self.lesson {
            return lesson.open(session);
        }
        if let Some(link) = &self.counterexample {
            return session.open_case_link(link).ok().filter(|()| session.case().is_some());
        }
        match session.scenarios[..session.library_count].iter().position(|known| known == scenario) {
            Some(place) => session.load(place, self.seed),
            None => session.load_scenario(scenario.clone()),
        }
        Some(())
    }
}

impl Subject {
    /// Returns the subject of the session. Another step, question, seed or branch is the same subject.
    pub fn of(session: &PageSession) -> Subject {
        let unit = session.course.open().filter(|_| session.shows_lesson()).map(|open| open.unit);
        match unit {
            _ if session.watches() => Subject::Cluster,
            None => Subject::Scenario(Box::new(session.scenarios[session.current].clone())),
            Some(Unit::Own) => Subject::Course(Unit::Own, session.course.own_file().to_owned()),
            Some(Unit::Practice(_)) => Subject::Course(Unit::Practice(0), String::new()),
            Some(Unit::Question { sheet, .. }) => {
                Subject::Course(Unit::Question { sheet, question: 0 }, String::new())
            }
            Some(lesson) => Subject::Course(lesson, String::new()),
        }
    }

    /// Returns the fragment that opens the session's subject in another browser. Empty for free play, a cluster, and
    /// what came from a file.
    pub fn link(session: &PageSession) -> String {
        match library().get(session.current) {
            _ if session.watches() => String::new(),
            _ if session.shows_lesson() => session.course.link(),
            Some(builtin) if session.current > 0 => format!("#s={}", builtin.stem),
            _ => String::new(),
        }
    }
}
