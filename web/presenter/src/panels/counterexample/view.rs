//! The view model of the card that explains a *counterexample*: a run that goes wrong because it leaves out rules of
//! Raft.
//!
//! The card lists *steps*, the moments that matter. A run that is stored with the page has steps that were written for
//! it. Of any other run, the card says only where it begins to differ from the run with all rules, and how it ends.
//!
//! Its button leads to the broken guarantee. That need not cause *harm*: state machines that differ, or a client that
//! is told something false. If it does not, but could, the button then offers a run with harm. The card also shows the
//! progress of the search for a run.

use mini_raft_course::counterexample::{Aim, CardStep, Explanation};
use mini_raft_protocol::Rule;
use mini_raft_protocol::time::Micros;

use super::strings::{self, why_harmless};
use crate::i18n::translate;
use crate::msg::{CounterexampleMsg, Msg, PlaybackMsg};
use crate::session::counterexample::can_search;
use crate::session::{ActiveRun, Case, PageSession, Search};
use crate::text;
use crate::{t, tr, trn};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct CounterexampleView {
    /// The question that the run answers.
    pub title: String,
    /// The rules that are left out.
    pub rule: String,
    /// Says that they are. Empty during the first search.
    pub rule_is_off: String,
    /// What happens in the run. Empty during the first search, and after the visitor has changed the run.
    pub steps: Vec<StepView>,
    /// Whether the visitor has changed the run.
    pub is_changed: bool,
    /// The next thing to see, with the label of its button. `None` during the first search.
    pub next: Option<(&'static str, Msg)>,
    /// The URL fragment of the link to the run.
    pub link: String,
    /// Whether the page can search for another run.
    pub can_search: bool,
    /// The search for another run.
    pub search: Option<SearchView>,
}

/// One moment of the run.
#[derive(Clone, Debug, PartialEq)]
pub struct StepView {
    pub at: String,
    pub say: String,
    /// Whether `say` is the finding of a check, which is not translated.
    pub is_english: bool,
    /// What the last step means: the guarantee that breaks, and why nobody is harmed.
    pub verdict: String,
    /// The `Msg` that leads there.
    pub show_msg: Msg,
}

/// The search for another run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchView {
    /// How many runs were tried.
    pub runs: u64,
    /// What the page does, or why there is no result.
    pub status: String,
    /// Whether the search goes on.
    pub is_running: bool,
}

/// Returns the card, or `None` if there is no counterexample. A lesson has the same place.
pub fn counterexample_view(session: &PageSession) -> Option<CounterexampleView> {
    if session.course.open().is_some() {
        return None;
    }
    let case = session.counterexample();
    let search = session.counterexamples.shown_search();
    let rules = case.map(|case| &case.rules).or(search.map(|search| &search.rules))?;
    let unchanged = case.filter(|case| !case.is_changed(session.run()));
    Some(CounterexampleView {
        title: text::rules::title(rules),
        rule: strings::rules(rules),
        rule_is_off: case
            .map(|_| trn!("In this run, the rule is off.", "In this run, the rules are off.", rules.len()))
            .unwrap_or_default(),
        steps: unchanged.map(steps).unwrap_or_default(),
        is_changed: case.is_some() && unchanged.is_none(),
        next: case.map(|case| next(case, session.run())),
        link: case
            .filter(|case| !case.link.is_empty())
            .map(|case| format!("#break={}", case.link))
            .unwrap_or_default(),
        can_search: can_search(rules),
        search: search.map(search_view),
    })
}

fn search_view(search: &Search) -> SearchView {
    let count = search.runs;
    let status = if search.is_running {
        strings::search(search.is_shrinking).to_owned()
    } else if search.found_nothing {
        trn!("Nothing went wrong in 1 run.", "Nothing went wrong in {count} runs.", count)
    } else {
        search.error.clone()
    };
    SearchView { runs: count, status, is_running: search.is_running }
}

/// Returns the card's button. It leads to the violation, and from there to a run with visible harm, if there may be one.
fn next(case: &Case, run: &ActiveRun) -> (&'static str, Msg) {
    let go_before = Msg::Counterexample(CounterexampleMsg::GoBefore);
    if case.is_changed(run) {
        return (t!("Back to the original run"), go_before);
    }
    if !case.is_broken(run) {
        let msg = if case.is_about_to_break(run) {
            Msg::Playback(PlaybackMsg::StepForward)
        } else {
            run_to(case.why.at)
        };
        return (t!("See it break"), msg);
    }
    let may_harm = case.aim == Aim::Violation
        && case.why.broken.is_some()
        && !case.why.is_visible()
        && harmless(case).is_none();
    if !may_harm {
        return (t!("Once more"), go_before);
    }
    let rules: Vec<String> = case.rules.iter().map(|rule: &Rule| rule.name().to_owned()).collect();
    let label = if case.is_harm_stored { t!("Show a run with harm") } else { t!("Search for harm") };
    (label, Msg::Counterexample(CounterexampleMsg::Open { rules, harm: true }))
}

fn steps(case: &Case) -> Vec<StepView> {
    let mut steps = match &case.card {
        Some(card) => card.iter().map(written_step).collect(),
        None => measured_steps(&case.why),
    };
    let guarantee = case.why.violation().map(|violation| {
        tr!("This breaks the guarantee “{guarantee}”.", guarantee = text::property(violation.property))
    });
    if let Some(last) = steps.last_mut() {
        last.verdict = text::sentences(guarantee.as_deref().into_iter().chain(harmless(case)));
    }
    steps
}

fn written_step(written: &CardStep) -> StepView {
    step(written.at, translate(written.say).to_owned())
}

/// Nothing is known of why such a run goes wrong, so the card says only where it differs, and how it ends.
fn measured_steps(why: &Explanation) -> Vec<StepView> {
    let parting = StepView {
        show_msg: Msg::Counterexample(CounterexampleMsg::Compare),
        ..step(why.parted_at, tr!("Here, this run begins to differ from the run with all rules."))
    };
    let result = match why.violation() {
        Some(violation) => StepView { is_english: true, ..step(why.at, text::finding(&violation.detail)) },
        None => step(why.at, strings::stuck(why.missing.as_ref())),
    };
    vec![parting, result]
}

fn step(at: Micros, say: String) -> StepView {
    StepView { at: text::moment(at), say, is_english: false, verdict: String::new(), show_msg: run_to(at) }
}

fn run_to(at: Micros) -> Msg {
    Msg::Playback(PlaybackMsg::RunTo { at_us: at.0 })
}

/// Says why nobody is harmed, if one rule is left out, and that rule cannot harm.
fn harmless(case: &Case) -> Option<&'static str> {
    match case.rules[..] {
        // A link may hold a run in which something else does harm, such as lost disks.
        [rule] if !case.why.is_visible() => why_harmless(rule),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_course::counterexample::{explain, stored};

    use super::*;

    #[test]
    fn a_run_shows_harm_or_the_card_says_why_there_is_none() {
        for &rule in Rule::ALL {
            let shows_harm = |aim| stored(rule, aim).and_then(|run| explain(&run, Aim::Harm)).is_some();
            assert_eq!(
                shows_harm(Aim::Violation) || shows_harm(Aim::Harm),
                why_harmless(rule).is_none(),
                "{rule}"
            );
        }
    }
}
