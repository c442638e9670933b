//! Runs without rules of Raft: the counterexample on the screen, the same steps with all rules, and the search for
//! others.

mod search;

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use mini_raft_course::counterexample::{Aim, CardStep, Explanation, card, explain, kept, stored};
use mini_raft_protocol::Rule;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::link::{from_link, to_link};
use mini_raft_sim::scenario::{Scenario, limits};
use mini_raft_sim::timeline::Timeline;

use self::search::read_output;
pub use self::search::{SEARCH, Search, search};
use super::WalkthroughPosition;
use super::outbox::{Outbox, WorkerTask};
use super::player::{NoticeView, Player, Tone};
use super::run::ActiveRun;
use crate::msg::{CounterexampleMsg, Direction, PlaybackMsg};
use crate::{i18n, stored_english, text};

/// How long the run with all rules goes on after the property broke in the other one, so that both can be played side by
/// side.
const COMPARED_FOR: Micros = Micros::from_millis(3_000);
/// How long the run goes on after the property broke.
const GOES_ON_FOR: Micros = Micros::from_millis(10_000);
/// The first seed of a search. The stored counterexamples come from smaller ones.
const FIRST_SEED: u64 = 10_000;

/// The search for a counterexample.
#[derive(Default)]
pub struct Counterexamples {
    search: Option<Search>,
}

/// A run that goes wrong because rules are left out.
pub struct Case {
    pub rules: Vec<Rule>,
    /// What it shows.
    pub aim: Aim,
    /// How it goes wrong.
    pub why: Explanation,
    /// The steps that are written for it, if it is a stored run.
    pub card: Option<Vec<CardStep>>,
    scenario: Scenario,
    /// The value of `break` in the link to it: the name of the rule if it is the stored one, else the whole scenario.
    pub link: String,
    /// Whether a run is stored in which somebody is harmed. If not, only a search can find one.
    pub is_harm_stored: bool,
    with_all_rules: OnceCell<Timeline>,
    /// The step to which *Back* or *Next* has led. The time does not tell it, because steps may share their moment.
    chosen_step: Cell<Option<usize>>,
    /// The time at which the run opens, and the number of items that have happened by then.
    pub(super) opens_at: (Micros, u64),
}

/// What has happened, if other parts of the session must know it.
#[derive(Clone, Copy)]
#[must_use]
pub(super) enum Outcome {
    Nothing,
    /// A counterexample is on the screen.
    Opened,
    /// The worker has begun to search.
    Searching,
    /// The run is back before it goes wrong.
    Rewound,
    /// The run is where it parts from the one with all rules, and the user wants to see both.
    Comparing,
}

impl Case {
    /// Whether its run has gone wrong by now.
    pub fn is_broken(&self, run: &ActiveRun) -> bool {
        match self.why.violation() {
            Some(violation) => run.present().checks().broken().contains(&violation.property),
            None => run.now() >= self.why.at && !self.is_changed(run),
        }
    }

    /// Whether the visitor has changed its run, so that nothing of the card need be true any more.
    pub fn is_changed(&self, run: &ActiveRun) -> bool {
        !run.follows(&self.scenario)
    }

    /// Whether its run is where it opens, one step before it goes wrong.
    pub(crate) fn is_about_to_break(&self, run: &ActiveRun) -> bool {
        (run.now(), run.present().items()) == self.opens_at
    }

    /// Returns the step that describes the run. Its number is 0 if none does, as where the run opens.
    pub(crate) fn position(&self, run: &ActiveRun) -> WalkthroughPosition {
        let moments = self.moments();
        let chosen = self.chosen_step.get().filter(|step| moments[*step] == run.now());
        let otherwise = if self.is_broken(run) { moments.len() } else { 0 };
        WalkthroughPosition { number: chosen.map_or(otherwise, |step| step + 1), count: moments.len() }
    }

    /// Goes to the next or the previous step, if there is one.
    pub(super) fn step(&self, direction: Direction, player: &mut Player) {
        let number = self.position(&player.run).number;
        let step = if direction == Direction::Next { Some(number) } else { number.checked_sub(2) };
        let Some(at) = step.and_then(|step| self.moments().get(step).copied()) else { return };
        self.chosen_step.set(step);
        player.update(PlaybackMsg::RunTo { at_us: at.0 });
        player.revision += 1;
    }

    fn moments(&self) -> Vec<Micros> {
        let Some(card) = &self.card else { return vec![self.why.parted_at, self.why.at] };
        card.iter().map(|step| step.at).collect()
    }

    /// The same steps with all rules. They are simulated only if somebody asks for them.
    pub fn with_all_rules(&self) -> &Timeline {
        self.with_all_rules.get_or_init(|| {
            let mut events = Vec::new();
            let mut timeline =
                Timeline::new(kept(&self.scenario.setup), self.scenario.moments(), &mut events);
            timeline.seek(self.why.at + COMPARED_FOR, &mut events);
            timeline
        })
    }

    /// Returns the case that has this [`Case::link`], and whose run has opened at this moment.
    pub(super) fn of_link(link: &str, opens_at: (Micros, u64)) -> Option<Case> {
        let (scenario, aim) = if let Ok(rule) = link.parse() {
            (stored(rule, Aim::Violation)?, Aim::Violation)
        } else {
            let scenario = from_link(link).ok()?;
            let aim = stored_english::aim(&scenario);
            (scenario, aim)
        };
        let why = explain(&scenario, aim)?;
        Some(Case::new(scenario, aim, why, opens_at))
    }

    fn new(scenario: Scenario, aim: Aim, why: Explanation, opens_at: (Micros, u64)) -> Case {
        let rules = rules_of(&scenario);
        let stored_rule =
            rules.first().copied().filter(|rule| stored(*rule, aim).as_ref() == Some(&scenario));
        let card = stored_rule.and_then(|rule| card(rule, aim));
        let is_harm_stored = matches!(rules[..], [rule] if stored(rule, Aim::Harm).is_some());
        let link = match stored_rule {
            Some(rule) if aim == Aim::Violation => rule.name().to_owned(),
            _ => to_link(&scenario).unwrap_or_default(),
        };
        let with_all_rules = OnceCell::new();
        let chosen_step = Cell::new(None);
        Case { rules, aim, why, card, scenario, link, is_harm_stored, with_all_rules, chosen_step, opens_at }
    }
}

impl Counterexamples {
    /// The search for a counterexample, until it has found one or the user closes it.
    pub fn search(&self) -> Option<&Search> {
        self.search.as_ref()
    }

    /// The search, if the card has something to say about it.
    pub(crate) fn shown_search(&self) -> Option<&Search> {
        self.search().filter(|search| search.is_running || search.found_nothing || !search.error.is_empty())
    }

    /// Whether the worker searches.
    pub fn is_searching(&self) -> bool {
        self.search.as_ref().is_some_and(|search| search.is_running)
    }

    pub(super) fn update(
        &mut self,
        msg: CounterexampleMsg,
        player: &mut Player,
        outbox: &mut Outbox,
    ) -> Outcome {
        let case = player.run.counterexample.clone();
        match (msg, case) {
            (CounterexampleMsg::Open { rules, harm }, _) => {
                let rules: Vec<Rule> = rules.iter().filter_map(|name| name.parse().ok()).collect();
                self.open(&rules, if harm { Aim::Harm } else { Aim::Violation }, player, outbox)
            }
            (CounterexampleMsg::Search, Some(case)) if !can_search(&case.rules) => Outcome::Nothing,
            (CounterexampleMsg::Search, Some(case)) => {
                self.start_search(case.rules.clone(), case.aim, outbox)
            }
            (CounterexampleMsg::Search, None) => match self.search() {
                Some(search) => self.start_search(search.rules.clone(), search.aim, outbox),
                None => Outcome::Nothing,
            },
            (CounterexampleMsg::StopSearch, _) => {
                self.stop_search(outbox);
                Outcome::Nothing
            }
            (CounterexampleMsg::GoBefore, Some(case)) if case.is_changed(&player.run) => {
                show(case.scenario.clone(), case.aim, player).unwrap_or(Outcome::Nothing)
            }
            (CounterexampleMsg::GoBefore, Some(case)) => {
                case.chosen_step.set(None);
                go_before(&case.why, player);
                Outcome::Rewound
            }
            (CounterexampleMsg::Compare, Some(case)) => {
                player.seek(case.why.parted_at);
                Outcome::Comparing
            }
            (CounterexampleMsg::GoBefore | CounterexampleMsg::Compare, None) => Outcome::Nothing,
            (CounterexampleMsg::Leave, _) => {
                self.stop_search(outbox);
                player.run.counterexample = None;
                Outcome::Nothing
            }
        }
    }

    /// Opens what a link names: rules, separated by commas, or a counterexample as a link to its scenario.
    pub(super) fn open_link(
        &mut self,
        link: &str,
        player: &mut Player,
        outbox: &mut Outbox,
    ) -> Result<Outcome, String> {
        // An encoded scenario begins with the version of its format.
        if link.starts_with("1.") {
            let scenario = from_link(link).map_err(|error| error.to_string())?;
            let aim = stored_english::aim(&scenario);
            return show(scenario, aim, player)
                .ok_or_else(|| i18n::in_english(|| text::rules::SHOWS_NOTHING.to_string()));
        }
        let rules: Result<Vec<Rule>, _> = link.split(',').map(str::parse).collect();
        let rules = rules.map_err(|unknown| unknown.to_string())?;
        Ok(self.open(&rules, Aim::Violation, player, outbox))
    }

    /// Stops the search. The next one goes on after it.
    pub(super) fn stop_search(&mut self, outbox: &mut Outbox) {
        let Some(search) = &mut self.search else { return };
        search.error.clear();
        search.found_nothing = false;
        if std::mem::take(&mut search.is_running) {
            outbox.worker_task = Some(WorkerTask::Stop);
        }
    }

    /// Reads the next part of the worker's output, and shows the counterexample if it has arrived.
    pub(super) fn on_worker_output(
        &mut self,
        part: &str,
        player: &mut Player,
        outbox: &mut Outbox,
    ) -> Outcome {
        let Some(search) = &mut self.search else { return Outcome::Nothing };
        let aim = search.aim;
        let failures = search.failures;
        let found = read_output(part, search);
        // A failed assertion ends the worker, so the search needs a new one.
        if search.is_running && search.failures > failures {
            outbox.worker_task = Some(WorkerTask::Start(search.request()));
        }
        let Some(scenario) = found else { return Outcome::Nothing };
        show(scenario, aim, player).unwrap_or_else(|| {
            player.notices.show(NoticeView::short(Tone::Bad, text::rules::SHOWS_NOTHING.get()));
            Outcome::Nothing
        })
    }

    /// Shows the stored counterexample, or searches for one.
    fn open(&mut self, rules: &[Rule], aim: Aim, player: &mut Player, outbox: &mut Outbox) -> Outcome {
        let stored = match rules {
            [] => return Outcome::Nothing,
            [rule] => stored(*rule, aim),
            _ => None,
        };
        match stored {
            Some(scenario) => show(scenario, aim, player).unwrap_or(Outcome::Nothing),
            None if !can_search(rules) => {
                player.notices.show(NoticeView::short(Tone::Plain, text::rules::NO_SEARCH.get()));
                Outcome::Nothing
            }
            None => {
                // The card of the search must not explain other rules.
                player.run.counterexample.take_if(|case| case.rules != rules);
                self.start_search(rules.to_vec(), aim, outbox)
            }
        }
    }

    /// Lets the worker search, from the seed at which the last search stopped.
    fn start_search(&mut self, rules: Vec<Rule>, aim: Aim, outbox: &mut Outbox) -> Outcome {
        let first_seed = self.search.as_ref().map_or(FIRST_SEED, |search| search.next);
        let search = self.search.insert(Search::new(first_seed, rules, aim));
        outbox.worker_task = Some(WorkerTask::Start(search.request()));
        Outcome::Searching
    }
}

/// Whether a search makes sense. It looks only for violated guarantees, because a random run may be stuck for any reason.
pub(crate) fn can_search(rules: &[Rule]) -> bool {
    rules.iter().any(|rule| rule.breaks().is_guarantee())
}

/// Shows a counterexample, just before it goes wrong. Returns `None` if [`explain`] finds nothing.
fn show(scenario: Scenario, aim: Aim, player: &mut Player) -> Option<Outcome> {
    let why = explain(&scenario, aim)?;
    // The scenario ends where the property breaks, but the user may want to see what comes of it.
    let until = if why.broken.is_some() { scenario.until + GOES_ON_FOR } else { scenario.until };
    player.load(Scenario { until: until.min(limits::SPAN), ..scenario.clone() }, None);
    go_before(&why, player);
    let opens_at = (player.run.now(), player.run.present().items());
    player.run.counterexample = Some(Rc::new(Case::new(scenario, aim, why, opens_at)));
    Some(Outcome::Opened)
}

/// Pauses just before the run goes wrong: before the event that causes the violation, or, if the cluster only gets
/// stuck, a microsecond before that is judged. The way is short, because [`explain`] accepts no long run.
fn go_before(why: &Explanation, player: &mut Player) {
    player.set_playing(false);
    match &why.broken {
        Some(broken) => {
            player.go_to(why.at);
            player.rewind_to_event(broken.cause.unwrap_or(broken.seq));
        }
        None => player.go_to(Micros(why.at.0.saturating_sub(1))),
    }
    player.postpone_result();
}

/// Returns the rules that a scenario leaves out, without the safeguard that a search leaves out with one of them.
fn rules_of(scenario: &Scenario) -> Vec<Rule> {
    let without = &scenario.setup.without;
    let mut rules = without.clone();
    if without.contains(&Rule::OneChangeAtATime) {
        rules.retain(|rule| *rule != Rule::ChangeNeedsMajority);
    }
    rules
}
