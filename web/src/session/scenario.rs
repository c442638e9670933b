//! Runs as scenarios: opens them from files, texts and links, saves and shares them, and judges them at their end.

mod export;
mod settings;
mod share;
#[cfg(test)]
mod tests;

use mini_raft_core::play::judge;
use mini_raft_core::scenario::link::{LinkFault, from_link, text_from_link};
use mini_raft_core::scenario::{self, Check, Expect, KeyMoment, Mistakes, Scenario, Step, limits};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{BranchId, Timeline};

pub use self::settings::SettingsView;
use self::settings::settings_view;
pub use self::share::{Download, ShareView};
use super::{NoticeView, PageSession, Tone};
use crate::model::fragment::{self, Fragment};
use crate::text;

/// Length of a step on the way to the moment of a link. After each step, the number of events is checked.
const STRIDE: Micros = Micros::from_millis(20);
/// Maximum number of events before the moment of a link, so that a stranger's link cannot block the page. An hour of
/// usual traffic has fewer.
pub(super) const OPENING_EVENTS_MAX: u64 = 2_500_000;

/// The settings and the exports of the run, and what the user has been told about its scenario.
#[derive(Default)]
pub(super) struct RunInfo {
    settings: SettingsView,
    share: ShareView,
    download: Option<Download>,
    /// Whether the user has seen the result of the scenario.
    result_shown: bool,
    /// The branch in which the user was last told that the scenario's steps continue.
    rest_shown: Option<BranchId>,
    run_number: u64,
    /// The key moments at which playback has paused. It does not pause there again.
    pub(super) seen_moments: Vec<Micros>,
}

/// Returns a scenario that reproduces the run byte for byte. It has the setup of the run, and all steps of the scenario
/// and of the user. If the user has changed the run, it lacks the expectations of the original scenario.
pub(super) fn scenario_of(scenario: &Scenario, timeline: &Timeline) -> Scenario {
    let run = timeline.present();
    let setup = run.world().setup().clone();
    if is_untouched(scenario, timeline) {
        if setup == scenario.setup {
            return scenario.clone();
        }
        // With another seed, the run takes another course, which the expectations and key moments do not describe.
        return Scenario { setup, expect: Vec::new(), key_moments: Vec::new(), ..scenario.clone() };
    }
    let steps: Vec<Step> =
        timeline.journal().iter().map(|(at, command)| Step { at: *at, command: command.clone() }).collect();
    let until = steps.iter().map(|step| step.at).fold(timeline.end(), Micros::max);
    let mut broken: Vec<String> = Vec::new();
    for (_, violation) in run.checks().violations() {
        if !broken.iter().any(|name| name == violation.property) {
            broken.push(violation.property.to_owned());
        }
    }
    // Violations after the present moment are not known yet.
    let is_known = run.now() >= until;
    let expect = is_known.then(|| Expect { at: None, checks: vec![Check::Violations(broken)] });
    let (name, about) = (scenario.name.clone(), scenario.about.clone());
    let is_true = |moment: &&KeyMoment| moment.at <= until && is_as_written(scenario, timeline, moment.at);
    let key_moments = scenario.key_moments.iter().filter(is_true).cloned().collect();
    Scenario { name, about, setup, steps, until, expect: expect.into_iter().collect(), key_moments }
}

/// Returns whether the run matches the scenario exactly up to this moment.
pub(super) fn is_as_written(scenario: &Scenario, timeline: &Timeline, until: Micros) -> bool {
    let mut steps: Vec<&Step> = scenario.steps.iter().filter(|step| step.at <= until).collect();
    steps.sort_by_key(|step| step.at);
    let done = timeline.journal().iter().take_while(|(at, _)| *at <= until);
    timeline.present().world().setup() == &scenario.setup
        && steps.iter().map(|step| (step.at, &step.command)).eq(done.map(|(at, command)| (*at, command)))
}

/// Returns whether the user has added no step to the scenario, and left out none.
fn is_untouched(scenario: &Scenario, timeline: &Timeline) -> bool {
    let journal = timeline.journal();
    // The journal is in the order of time, but a scenario need not be.
    journal.len() == scenario.steps.len()
        && scenario
            .steps
            .iter()
            .all(|step| journal.iter().any(|(at, done)| (*at, done) == (step.at, &step.command)))
}

/// Returns whether a file is meant to be a lesson. A file that is not even JSON is none.
fn is_lesson(text: &str) -> bool {
    let file = serde_json::from_str::<serde_json::Value>(text);
    file.is_ok_and(|file| ["cards", "prediction", "tasks"].iter().any(|field| file.get(field).is_some()))
}

/// Returns a line for each mistake.
pub(super) fn lines(mistakes: &Mistakes) -> Vec<String> {
    mistakes.0.iter().map(ToString::to_string).collect()
}

impl PageSession {
    /// The number of runs that the session has started.
    pub fn run_number(&self) -> u64 {
        self.run_info.run_number
    }

    /// Whether the user has changed this run, in any of its branches.
    pub(super) fn was_changed(&self) -> bool {
        let (scenario, timeline) = (&self.scenarios[self.current], self.branches.timeline());
        !is_untouched(scenario, timeline) || self.branches.others().next().is_some()
    }

    /// Returns whether the user has yet to be told that the scenario's steps continue in this branch. Later calls in
    /// the same branch return false.
    pub(super) fn is_rest_news(&mut self) -> bool {
        let here = Some(self.branches.current().id);
        std::mem::replace(&mut self.run_info.rest_shown, here) != here
    }

    /// Resets this state for a new run of the chosen scenario.
    pub(super) fn reset_run_info(&mut self) {
        self.dismiss_notice();
        self.run_info = RunInfo {
            run_number: self.run_info.run_number + 1,
            settings: settings_view(&self.scenarios[self.current]),
            ..RunInfo::default()
        };
    }

    /// Returns the description of the run. If steps of the scenario were left out, its own description no longer
    /// applies.
    pub fn about(&self) -> String {
        let scenario = &self.scenarios[self.current];
        let (left_out, done) = self.changes();
        if left_out.is_empty() {
            scenario.about.clone()
        } else {
            text::steps::changed(&scenario.name, &left_out, &done)
        }
    }

    /// Describes the steps of the scenario that were left out, and the steps that the user has added.
    fn changes(&self) -> (Vec<String>, Vec<String>) {
        let (scenario, timeline) = (&self.scenarios[self.current], self.branches.timeline());
        if is_untouched(scenario, timeline) {
            return Default::default();
        }
        let of_scenario: Vec<String> =
            scenario.steps.iter().map(|step| text::steps::step(step.at, &step.command)).collect();
        let done: Vec<String> =
            timeline.journal().iter().map(|(at, command)| text::steps::step(*at, command)).collect();
        let only = |these: &[String], those: &[String]| -> Vec<String> {
            these.iter().filter(|step| !those.contains(step)).cloned().collect()
        };
        (only(&of_scenario, &done), only(&done, &of_scenario))
    }

    /// Returns the run as a scenario. If the user has changed the run and named its branch, the scenario has that name.
    fn scenario(&self) -> Scenario {
        let given = self.branches.current().name.clone().filter(|name| name.len() <= limits::LABEL_BYTES);
        let scenario = scenario_of(&self.scenarios[self.current], self.branches.timeline());
        let (left_out, done) = self.changes();
        if left_out.is_empty() && done.is_empty() {
            return scenario;
        }
        let mut about = text::steps::changed(&scenario.name, &left_out, &done);
        about.truncate(about.floor_char_boundary(limits::ABOUT_BYTES));
        Scenario { name: given.unwrap_or_else(|| scenario.name.clone()), about, ..scenario }
    }

    /// Opens a scenario or a trace. If the file has mistakes, shows them, and the present run continues.
    pub(super) fn open_file(&mut self, name: &str, text: &str) {
        if self.open_trace(name, text) {
            return;
        }
        match self.course.merge_file(text) {
            Some(Ok(())) => {
                return self.show_notice(NoticeView::short(Tone::Good, text::lesson::PROGRESS_OPENED));
            }
            Some(Err(cause)) => return self.refuse_file(name, vec![cause]),
            None => {}
        }
        let opened = match is_lesson(text) {
            true => self.open_own_lesson(text, 0),
            false => Scenario::from_json(text).map(|scenario| self.load_scenario(scenario)),
        };
        match opened {
            Ok(()) => {
                self.show_notice(NoticeView::short(Tone::Plain, text::share::file_opened(name)));
            }
            Err(mistakes) => self.refuse_file(name, lines(&mistakes)),
        }
    }

    /// Shows why a file cannot be opened.
    pub(super) fn refuse_file(&mut self, name: &str, why: Vec<String>) {
        let title = format!("{name} cannot be opened. The run goes on as it was.");
        self.show_notice(NoticeView::new(Tone::Bad, title, why));
    }

    /// Runs an edited scenario. If it has mistakes, they are shown beside its text, and the present run continues.
    pub(super) fn open_script(&mut self, text: &str) {
        match Scenario::from_json(text) {
            Ok(scenario) => self.load_scenario(scenario),
            Err(mistakes) => self.run_info.share.faults = lines(&mistakes),
        }
    }

    /// Opens the fragment of the page's URL, if it is a link to a run.
    pub(super) fn open_link(&mut self, fragment: &str) {
        let fragment = fragment::as_meant(fragment);
        let Some(parsed) = fragment::parse(&fragment) else { return };
        if let Err((fault, lines)) = self.try_link(parsed) {
            self.load(0, self.scenarios[0].setup.seed);
            self.set_playing(false);
            let title = format!("The link cannot be opened: {fault}. Here is the first scenario instead.");
            self.show_notice(NoticeView::new(Tone::Bad, title, lines));
        }
    }

    /// Opens a link, or returns its fault with the details.
    fn try_link(&mut self, parsed: Result<Fragment<'_>, String>) -> Result<(), (String, Vec<String>)> {
        let refused = |fault: String| (fault, Vec::new());
        let parsed = parsed.map_err(refused)?;
        if let Some(link) = parsed.lesson {
            return self.open_lesson_link(link).map_err(refused);
        }
        if let Some(packed) = parsed.own {
            let text = text_from_link(packed).map_err(|fault| refused(fault.to_string()))?;
            let wrong = |mistakes| ("its lesson is wrong".to_owned(), lines(&mistakes));
            return self.open_own_lesson(&text, parsed.step).map_err(wrong);
        }
        if let Some(link) = parsed.broken {
            self.open_case_link(link).map_err(refused)?;
            if self.case().is_some() {
                if parsed.moment.is_some_and(|moment| moment != self.now() && !self.run_to(moment)) {
                    self.show_notice(NoticeView::short(Tone::Plain, text::share::LINK_TOO_FAR));
                }
                self.set_playing(parsed.plays);
            }
            return Ok(());
        }
        let Some(linked) = parsed.scenario else {
            // An embedded page waits until the user starts playback.
            self.set_playing(parsed.plays || parsed.panels.is_none());
            return Ok(());
        };
        if let Some(place) = scenario::library().iter().position(|builtin| builtin.stem == linked) {
            self.load(place, self.scenarios[place].setup.seed);
        } else {
            let scenario = from_link(linked).map_err(|fault| match fault {
                LinkFault::Scenario(mistakes) => ("its scenario is wrong".to_owned(), lines(&mistakes)),
                other => refused(other.to_string()),
            })?;
            self.load_scenario(scenario);
        }
        let steps = self.scenarios[self.current].steps.len();
        self.set_playing(false);
        let reached = parsed.moment.is_none_or(|moment| self.run_to(moment));
        self.set_playing(parsed.plays);
        let title = text::share::link_opened(&self.scenarios[self.current].name);
        let mut lines = vec![text::share::link_stands(self.now(), steps, parsed.plays)];
        if !reached {
            lines.push(text::share::LINK_TOO_FAR.to_owned());
        }
        let notice = NoticeView::new(Tone::Plain, title, lines);
        if parsed.plays {
            self.show_notice(notice)
        } else {
            self.show_pause_reason(notice);
            // The notice of a key moment is more important than the one about the link.
            self.pause_at_moment();
        }
        Ok(())
    }

    /// Advances to this moment without stopping at break-points. Returns false if there are too many events on the way.
    pub(super) fn run_to(&mut self, moment: Micros) -> bool {
        // A scenario opens a little after its start, and the moment may be earlier.
        self.go_to(self.now().min(moment));
        while self.now() < moment && self.branches.timeline().event_count() < OPENING_EVENTS_MAX {
            self.go_to(moment.min(self.now() + STRIDE));
        }
        self.now() >= moment
    }

    /// Starts a scenario that is not in the library.
    pub(super) fn load_scenario(&mut self, scenario: Scenario) {
        let seed = scenario.setup.seed;
        let place = self.put_scenario(scenario);
        self.start(place, seed, true);
    }

    /// Puts a scenario after the library, in place of the previous one there. Returns its position.
    pub(super) fn put_scenario(&mut self, scenario: Scenario) -> usize {
        self.keep_run();
        self.scenarios.truncate(self.library_count);
        self.scenarios.push(scenario);
        self.library_count
    }

    /// Whether the user has seen the result of the scenario.
    pub(super) fn result_was_shown(&self) -> bool {
        self.run_info.result_shown
    }

    /// Hides the result of the scenario, because a jump has only passed its end. Unless the user `was_shown` the result
    /// before, it is shown again when the end is reached.
    pub(super) fn hide_result(&mut self, was_shown: bool) {
        self.run_info.result_shown = was_shown;
        self.dismiss_notice();
    }

    /// Shows the result of a scenario once, when its end is reached. The first scenario is free play, and has no end.
    pub(super) fn show_result(&mut self) {
        let scenario = &self.scenarios[self.current];
        if self.run_info.result_shown || self.current == 0 || self.now() < scenario.until {
            return;
        }
        let until = scenario.until;
        if self.is_record() {
            // Playback pauses each time it reaches the end of the record.
            self.set_playing(false);
            let title = format!("The recording ends here, at {}.", text::moment(until));
            return self.show_pause_reason(NoticeView::short(Tone::Plain, title));
        }
        self.run_info.result_shown = true;
        let is_its_own =
            self.world().setup() == &scenario.setup && is_untouched(scenario, self.branches.timeline());
        // What the scenario expects does not apply to a run that the user has changed.
        let verdicts = if is_its_own { judge(scenario, self.branches.timeline()) } else { Vec::new() };
        self.show_notice(NoticeView::of_end(text::moment(until), &verdicts));
    }
}
