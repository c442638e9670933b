//! Compares a run with the scenario that began it, and writes it as a scenario.

use std::ops::Range;

use mini_raft_course::faq::headings;
use mini_raft_course::moves::by_hand::GAP;
use mini_raft_course::typed_logs::TypedNames;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::{Builtin, Check, Expect, KeyMoment, Scenario, Step, library, limits};
use mini_raft_sim::timeline::Timeline;

use super::ActiveRun;
use crate::session::play_scenario;
use crate::text;

impl ActiveRun {
    /// Returns the description of the scenario. It is empty if steps were left out, because it then no longer applies.
    pub fn description(&self) -> String {
        if !has_all_steps(&self.scenario, self.timeline()) {
            return String::new();
        }
        match self.library_index.and_then(line_in_library) {
            Some(line) => line.to_owned(),
            None => crate::session::without_old_count(self, TypedNames::strip(&self.scenario.about)),
        }
    }

    /// Returns the run as a scenario. If the user has changed the run and named its branch, the scenario has that name.
    pub(in crate::session) fn to_scenario(&self) -> Scenario {
        let branch_name =
            self.branches.current().name.clone().filter(|name| name.chars().count() <= limits::LABEL_CHARS);
        let scenario = scenario_of(&self.scenario, self.timeline());
        if is_untouched(&self.scenario, self.timeline()) {
            return scenario;
        }
        let about = TypedNames::of(&self.scenario)
            .after(&format!("{}, changed by hand.", text::scenario(&scenario.name)));
        Scenario { name: branch_name.unwrap_or_else(|| scenario.name.clone()), about, ..scenario }
    }

    /// Returns the scenario without what somebody did by hand before sharing it, as far as the page can tell that.
    pub(in crate::session) fn without_shared_actions(&self) -> Scenario {
        let mut given = self.scenario.clone();
        if self.faq_entry.is_some() || self.lesson_to_return_to().is_some() || self.counterexample.is_some() {
            return given;
        }
        if self.began_by_hand {
            given.steps.retain(|step| step.at <= self.earliest);
        } else if play_scenario::has_client(&given) {
            given.steps.retain(|step| play_scenario::is_scripted(&step.command));
        } else if let Some(known) = library().iter().map(Builtin::scenario).find(|it| it.name == given.name) {
            given.steps.retain(|step| known.steps.contains(step));
        }
        given
    }

    /// Returns the time from just before the first action by hand to the present moment. `None` if nobody has acted yet.
    pub(in crate::session) fn own_scene(&self) -> Option<Range<Micros>> {
        let given = match self.library_index {
            Some(_) => self.scenario.steps.clone(),
            None => self.without_shared_actions().steps,
        };
        let mut done = self.present().journal().iter();
        let (first, _) =
            done.find(|(at, command)| !given.iter().any(|step| step.at == *at && step.command == *command))?;
        // Playback gives a message about a second, which is enough to take the stage in.
        let (_, latency) = self.scenario.setup.network.latency;
        let lead = if self.began_by_hand { GAP } else { latency.max(Micros::from_millis(1)) };
        let start = Micros(first.0.saturating_sub(lead.0)).max(self.earliest);
        (start < self.now()).then(|| start..self.now())
    }

    /// Whether the present branch is that of the run's own scenario.
    pub(in crate::session) fn is_original(&self) -> bool {
        self.follows(&self.scenario)
    }

    /// Whether the present branch has the settings and all steps of this scenario, and no others.
    pub(in crate::session) fn follows(&self, scenario: &Scenario) -> bool {
        self.world().setup() == &scenario.setup && is_untouched(scenario, self.timeline())
    }

    /// Whether the present branch matches the scenario exactly up to this moment.
    pub(crate) fn is_original_until(&self, until: Micros) -> bool {
        is_as_written(&self.scenario, self.timeline(), until)
    }
}

/// Returns the words on the card of a scenario of the library. They are shorter than its `about`, and can be corrected
/// without changing the hash of its trace.
fn line_in_library(position: usize) -> Option<&'static str> {
    let wanted = library().get(position)?.stem;
    let mut lines = headings().iter().flat_map(|heading| &heading.library);
    lines.find(|(stem, _)| stem == wanted).map(|(_, line)| line.as_str())
}

/// Returns a scenario that reproduces the run byte for byte. It has the setup of the run, and all steps of the scenario
/// and of the user. If the user has changed the run, it lacks the expectations of the original scenario.
pub(in crate::session) fn scenario_of(scenario: &Scenario, timeline: &Timeline) -> Scenario {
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
    let name = scenario.name.clone();
    let about = scenario.about.clone();
    let key_moments: Vec<KeyMoment> = scenario
        .key_moments
        .iter()
        .filter(|moment| moment.at <= until && is_as_written(scenario, timeline, moment.at))
        .cloned()
        .collect();
    Scenario { name, about, setup, steps, until, expect: expect.into_iter().collect(), key_moments }
}

/// Returns whether the run matches the scenario exactly up to this moment.
fn is_as_written(scenario: &Scenario, timeline: &Timeline, until: Micros) -> bool {
    timeline.present().world().setup() == &scenario.setup && has_same_steps(scenario, timeline, until)
}

/// Returns whether the user has added no step to the scenario, and left out none.
fn is_untouched(scenario: &Scenario, timeline: &Timeline) -> bool {
    timeline.journal().len() == scenario.steps.len() && has_same_steps(scenario, timeline, Micros::MAX)
}

fn has_same_steps(scenario: &Scenario, timeline: &Timeline, until: Micros) -> bool {
    let mut steps: Vec<&Step> = scenario.steps.iter().filter(|step| step.at <= until).collect();
    steps.sort_by_cached_key(|step| step.at);
    let done = timeline.journal().iter().take_while(|(at, _)| *at <= until);
    steps.iter().map(|step| (step.at, &step.command)).eq(done.map(|(at, command)| (*at, command)))
}

fn has_all_steps(scenario: &Scenario, timeline: &Timeline) -> bool {
    let journal = timeline.journal();
    // The journal is in the order of time, but a scenario need not be.
    scenario.steps.iter().all(|step| journal.iter().any(|(at, done)| (*at, done) == (step.at, &step.command)))
}
