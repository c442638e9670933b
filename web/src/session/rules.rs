//! Runs without rules of Raft: the counterexample on the screen, the same steps with all rules, and the search for
//! others.

mod hunt;
#[cfg(test)]
mod tests;

use mini_raft_core::counterexample::{Aim, Explanation, explain, kept, name, stored};
use mini_raft_core::raft::{Breaks, Rule};
use mini_raft_core::scenario::link::{from_link, to_link};
use mini_raft_core::scenario::{Scenario, limits};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;

use self::hunt::hear;
pub use self::hunt::{SEARCH, Search, search};
use super::odds::WorkerTask;
use super::{NoticeView, PageSession, Tone};
use crate::msg::{Comparison, CounterexampleMsg, OddsMsg, Selection};
use crate::text;

/// How long the run with all rules goes on after the law broke in the other one, so that both can be played side by
/// side.
const KEPT_FOR: Micros = Micros::from_millis(3_000);
/// How long the run goes on after that before the page says that it has ended.
const GOES_ON_FOR: Micros = Micros::from_millis(10_000);
/// The first seed of a search. The stored counterexamples come from smaller ones.
const FIRST_SEED: u64 = 10_000;

/// The counterexample on the screen, and the search for another one.
#[derive(Default)]
pub(super) struct CounterexampleState {
    case: Option<Case>,
    hunt: Option<Search>,
}

impl CounterexampleState {
    /// Notes that a run has returned to the screen under a new number.
    pub(super) fn follow_run(&mut self, old: u64, new: u64) {
        if let Some(case) = self.case.as_mut().filter(|case| case.run_number == old) {
            case.run_number = new;
        }
    }
}

/// A run that goes wrong because rules are left out.
pub struct Case {
    /// The rules.
    pub rules: Vec<Rule>,
    /// What it shows.
    pub aim: Aim,
    /// Why it goes wrong.
    pub why: Explanation,
    /// The value of `break` in the link to it: the name of the rule if it is the stored one, else the whole scenario.
    pub link: String,
    /// Whether a run is stored in which somebody is harmed. If not, only a search can find one.
    pub is_harm_stored: bool,
    run_number: u64,
    /// The same steps with all rules.
    kept: Timeline,
}

impl PageSession {
    /// The counterexample, while its run is on the screen.
    pub fn case(&self) -> Option<&Case> {
        self.rules.case.as_ref().filter(|case| case.run_number == self.run_number())
    }

    /// The search for a counterexample, until it has found one or the user closes it.
    pub fn hunt(&self) -> Option<&Search> {
        self.rules.hunt.as_ref()
    }

    /// Whether this event of the counterexample is in the past.
    pub fn is_broken(&self) -> bool {
        self.case().is_some_and(|case| match &case.why.broken {
            Some(broken) => self.event_count > broken.seq,
            None => self.now() >= case.why.at,
        })
    }

    /// The same steps with all rules.
    pub fn kept_rules(&self) -> Option<&Timeline> {
        self.case().map(|case| &case.kept)
    }

    pub(super) fn break_it(&mut self, msg: CounterexampleMsg) {
        match msg {
            CounterexampleMsg::Open { rules, harm } => {
                let rules: Vec<Rule> = rules.iter().filter_map(|name| name.parse().ok()).collect();
                self.open_case(&rules, if harm { Aim::Harm } else { Aim::Law });
            }
            CounterexampleMsg::Search => {
                if let Some((rules, aim)) = self.subject() {
                    self.begin_hunt(rules, aim);
                }
            }
            CounterexampleMsg::StopSearch => self.end_hunt(),
            CounterexampleMsg::GoBefore => self.stand_before_it_breaks(),
            CounterexampleMsg::Compare => self.compare_with_all_rules(),
            CounterexampleMsg::Leave => {
                self.end_hunt();
                self.rules.case = None;
            }
        }
    }

    /// Opens what a link names: rules, separated by commas, or a counterexample as a link to its scenario.
    pub(super) fn open_case_link(&mut self, link: &str) -> Result<(), String> {
        if link.starts_with("1.") {
            let scenario = from_link(link).map_err(|fault| fault.to_string())?;
            // A link has no other place for the aim.
            let is_harm = scenario.name == name(&rules_of(&scenario), Aim::Harm);
            let aim = if is_harm { Aim::Harm } else { Aim::Law };
            return self.show_case(scenario, aim).then_some(()).ok_or(text::rules::SHOWS_NOTHING.to_owned());
        }
        let rules: Result<Vec<Rule>, _> = link.split(',').map(str::parse).collect();
        let rules = rules.map_err(|unknown| unknown.to_string())?;
        self.open_case(&rules, Aim::Law);
        Ok(())
    }

    /// Shows the stored counterexample, or searches for one.
    fn open_case(&mut self, rules: &[Rule], aim: Aim) {
        let stored = match rules {
            [] => return,
            [rule] => stored(*rule, aim),
            // A search cannot tell these from a slow cluster.
            [first, ..] if rules.iter().all(|rule| rule.breaks() == Breaks::Pace) => stored(*first, aim),
            _ => None,
        };
        match stored {
            Some(scenario) => {
                self.show_case(scenario, aim);
            }
            None => self.begin_hunt(rules.to_vec(), aim),
        }
    }

    /// Shows a counterexample, just before it goes wrong. Returns false if nothing goes wrong in it.
    fn show_case(&mut self, scenario: Scenario, aim: Aim) -> bool {
        let Some(why) = explain(&scenario, aim) else { return false };
        let rules = rules_of(&scenario);
        let is_stored = matches!(rules[..], [rule] if stored(rule, aim).as_ref() == Some(&scenario));
        let is_harm_stored = matches!(rules[..], [rule] if stored(rule, Aim::Harm).is_some());
        let link = match rules[..] {
            [rule] if is_stored && aim == Aim::Law => rule.name().to_owned(),
            _ => to_link(&scenario).unwrap_or_default(),
        };
        let mut events = Vec::new();
        let mut with_all = Timeline::new(kept(&scenario.setup), scenario.moments(), &mut events);
        with_all.seek(why.at + KEPT_FOR, &mut events);
        self.course.leave();
        // The scenario ends where the law breaks, but the user may want to see what comes of it.
        let until = if why.broken.is_some() { scenario.until + GOES_ON_FOR } else { scenario.until };
        self.load_scenario(Scenario { until: until.min(limits::SPAN), ..scenario });
        self.rules.case = Some(Case {
            rules,
            aim,
            why,
            link,
            is_harm_stored,
            run_number: self.run_number(),
            kept: with_all,
        });
        self.stand_before_it_breaks();
        true
    }

    /// Goes to the moment before the last event before the law breaks.
    fn stand_before_it_breaks(&mut self) {
        let Some(case) = self.case() else { return };
        let at = case.why.at;
        let shown_by = case.why.broken.as_ref().map(|broken| broken.cause.unwrap_or(broken.seq));
        self.set_playing(false);
        self.select(Selection::Nothing);
        let Some(shown_by) = shown_by else {
            self.run_to(Micros(at.0.saturating_sub(1)));
            return self.hide_result(false);
        };
        self.run_to(at);
        while self.branches.timeline().event_count() > shown_by && self.branches.timeline_mut().step_back() {}
        self.process_silently();
        self.hide_result(false);
    }

    /// Shows both runs side by side, from the moment at which they part.
    fn compare_with_all_rules(&mut self) {
        let Some(case) = self.case() else { return };
        let at = case.why.parted_at();
        self.seek(at);
        self.compare = Some(Comparison { branch: Comparison::ALL_RULES, at_ends: false });
    }

    /// The rules and the aim of the present counterexample, or of the present search.
    fn subject(&self) -> Option<(Vec<Rule>, Aim)> {
        let hunted = || self.hunt().map(|hunt| (hunt.rules.clone(), hunt.aim));
        self.case().map(|case| (case.rules.clone(), case.aim)).or_else(hunted)
    }

    fn begin_hunt(&mut self, rules: Vec<Rule>, aim: Aim) {
        // The card of a lesson would hide that of the search, and there is only one worker.
        self.course.leave();
        self.look_ahead(OddsMsg::Stop);
        self.rules.case.take_if(|case| case.rules != rules);
        let first = self.rules.hunt.as_ref().map_or(FIRST_SEED, |hunt| hunt.next);
        let hunt = Search::from(first, rules, aim);
        self.give_task(WorkerTask::Answer(hunt.question()));
        self.rules.hunt = Some(hunt);
    }

    /// Stops the search. The next one goes on after it.
    pub(super) fn end_hunt(&mut self) {
        let Some(hunt) = &mut self.rules.hunt else { return };
        hunt.error.clear();
        if std::mem::take(&mut hunt.is_running) {
            self.give_task(WorkerTask::Stop);
        }
    }

    /// Takes a part of the worker's answer. Returns false if the worker does not search for a counterexample.
    pub(super) fn hear_of_hunt(&mut self, told: &str) -> bool {
        let Some(hunt) = self.rules.hunt.as_mut().filter(|hunt| hunt.is_running) else { return false };
        let (aim, failures) = (hunt.aim, hunt.failures);
        let found = hear(told, hunt);
        // A failed assertion ends the worker, so the search needs a new one.
        if hunt.is_running && hunt.failures > failures {
            let question = hunt.question();
            self.give_task(WorkerTask::Answer(question));
        }
        if let Some(scenario) = found
            && !self.show_case(scenario, aim)
        {
            self.show_notice(NoticeView::short(Tone::Bad, text::rules::SHOWS_NOTHING));
        }
        true
    }
}

/// Returns the rules that a scenario leaves out, without the safeguard that a search leaves out with one of them.
fn rules_of(scenario: &Scenario) -> Vec<Rule> {
    let without = &scenario.setup.without;
    let is_subject =
        |rule: &&Rule| **rule != Rule::ChangeNeedsMajority || !without.contains(&Rule::OneChangeAtATime);
    without.iter().filter(is_subject).copied().collect()
}
