//! What the card shows: why the run goes wrong, in three sentences.

use mini_raft_core::counterexample::{Aim, Explanation};
use mini_raft_core::raft::{Breaks, Rule};
use mini_raft_core::sim::{Event, EventKind};
use mini_raft_core::time::Micros;

use super::consequence::{behaviour, consequence, why_harmless};
use super::strings;
use crate::msg::{CounterexampleMsg, Msg, PlaybackMsg, SelectionMsg};
use crate::session::{Case, PageSession, Search};
use crate::stored_english;
use crate::text;
use crate::{t, tr, trn};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct CounterexampleView {
    /// The question that the run answers.
    pub title: String,
    /// The rules that are left out.
    pub rule: String,
    /// The explanation. Empty during the first search.
    pub cards: Vec<ExplanationCardView>,
    /// The next thing to see, with the label of its button.
    pub next: Option<(&'static str, Msg)>,
    /// The URL fragment of the link to the run.
    pub link: String,
    /// Whether the rules only prevent delays, which a search does not find.
    pub is_only_slow: bool,
    /// The search for another run.
    pub search: Option<SearchView>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ExplanationCardView {
    /// What it is about.
    pub title: &'static str,
    pub at: String,
    pub lines: Vec<String>,
    /// The labels of the lines, if they have any.
    pub labels: Vec<&'static str>,
    /// Whether the first line has the details of a violation, which are not translated.
    pub begins_in_english: bool,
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
    Some(CounterexampleView {
        title: text::rules::title(rules),
        rule: strings::rules(rules),
        cards: case.map(|case| cards(&case.rules, &case.why)).unwrap_or_default(),
        next: case.and_then(|case| next(case, case.is_broken(session.run()))),
        link: case
            .filter(|case| !case.link.is_empty())
            .map(|case| format!("#break={}", case.link))
            .unwrap_or_default(),
        // A rule of `Breaks::Pace` only keeps the cluster from being slow.
        is_only_slow: rules.iter().all(|rule| rule.breaks() == Breaks::Pace),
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
fn next(case: &Case, is_broken: bool) -> Option<(&'static str, Msg)> {
    if !is_broken {
        return Some((t!("See it break"), Msg::Playback(PlaybackMsg::StepForward)));
    }
    let rules: Vec<String> = case.rules.iter().map(|rule: &Rule| rule.name().to_owned()).collect();
    let may_harm = case.aim == Aim::Law
        && case.why.broken.is_some()
        && !case.why.is_visible()
        && of_the_rule(&case.rules, why_harmless).is_none();
    let label = if case.is_harm_stored { t!("Show a run with harm") } else { t!("Search for harm") };
    may_harm.then_some((label, Msg::Counterexample(CounterexampleMsg::Open { rules, harm: true })))
}

/// Returns the explanation: where the rule would have said no, the promise that was made because it did not, and the
/// harm.
fn cards(rules: &[Rule], why: &Explanation) -> Vec<ExplanationCardView> {
    vec![rule_card(rules, why), promise_card(rules, why), harm_card(rules, why)]
}

/// Returns the card about the moment at which the runs with and without the rule begin to differ.
fn rule_card(rules: &[Rule], why: &Explanation) -> ExplanationCardView {
    let parted_at = why.parted_at();
    let node = text::or_none(why.without.as_ref().or(why.with.as_ref()).and_then(|event| event.node));
    let [without, with] = of_the_rule(rules, |rule| Some(behaviour(rule, &node))).unwrap_or_default();
    let without = what_happens(without, why.without.as_ref(), parted_at);
    let with = what_happens(with, why.with.as_ref(), parted_at);
    ExplanationCardView {
        title: t!("Here, the rule would have said no"),
        begins_in_english: false,
        at: text::moment(parted_at),
        lines: vec![without, with],
        labels: vec![t!("Without the rule"), t!("With the rule")],
        show_msg: jump_to(why.without.as_ref(), parted_at),
    }
}

/// Says what happens in one of the two runs: the rule's own text if it has one, or else the first event that differs.
fn what_happens(rule_text: String, event: Option<&Event>, parted_at: Micros) -> String {
    if !rule_text.is_empty() {
        return rule_text;
    }
    match event {
        None => strings::NOTHING.to_string(),
        Some(event) if event.at == parted_at => strings::in_detail(event),
        Some(event) => strings::later(event),
    }
}

fn jump_to(event: Option<&Event>, fallback: Micros) -> Msg {
    match event {
        Some(event) => Msg::Selection(SelectionMsg::JumpToEvent { at_us: event.at.0, event: event.seq }),
        None => Msg::Playback(PlaybackMsg::Seek { at_us: fallback.0 }),
    }
}

/// Returns the card about the vote, acknowledgement or answer that the rule would have prevented.
fn promise_card(rules: &[Rule], why: &Explanation) -> ExplanationCardView {
    let parted_at = why.parted_at();
    // A rule for clients protects an answer, not a vote or an acknowledgement.
    let is_for_clients = rules.iter().all(|rule| rule.breaks() == Breaks::Client);
    let made =
        why.promise.as_ref().filter(|made| !is_for_clients || matches!(made.kind, EventKind::Return { .. }));
    let consequences = rules.iter().map(|rule| consequence(*rule).to_owned());
    ExplanationCardView {
        begins_in_english: false,
        title: if made.is_some() { t!("So a server made a promise") } else { t!("What follows from that") },
        at: text::moment(made.map_or(parted_at, |made| made.at)),
        lines: made.map(strings::promise).into_iter().chain(consequences).collect(),
        labels: Vec::new(),
        show_msg: jump_to(made, parted_at),
    }
}

/// Returns the card about the result: a violation, or a cluster that is stuck.
fn harm_card(rules: &[Rule], why: &Explanation) -> ExplanationCardView {
    let mut harmed = match why.broken.as_ref().map(|event| &event.kind) {
        Some(EventKind::Violation(violation)) => {
            vec![
                stored_english::finding(&violation.detail),
                tr!(
                    "This breaks the guarantee “{guarantee}”.",
                    guarantee = text::property(violation.property)
                ),
            ]
        }
        _ => vec![strings::stuck(why.missing.as_ref())],
    };
    harmed.extend(of_the_rule(rules, why_harmless).map(str::to_owned));
    ExplanationCardView {
        title: strings::harm(why.broken.is_some(), why.is_visible()),
        at: text::moment(why.at),
        lines: harmed,
        labels: Vec::new(),
        begins_in_english: why.broken.is_some(),
        show_msg: Msg::Counterexample(CounterexampleMsg::GoBefore),
    }
}

/// Returns what is known about the rule, if only one is left out.
fn of_the_rule<T>(rules: &[Rule], known: impl Fn(Rule) -> Option<T>) -> Option<T> {
    match rules {
        [rule] => known(*rule),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::counterexample::{explain, stored};

    use super::*;

    #[test]
    fn a_run_shows_harm_or_the_card_says_why_there_is_none() {
        for &rule in Rule::ALL {
            let shows_harm = |aim| stored(rule, aim).and_then(|run| explain(&run, Aim::Harm)).is_some();
            assert_eq!(shows_harm(Aim::Law) || shows_harm(Aim::Harm), why_harmless(rule).is_none(), "{rule}");
        }
    }

    /// Each stored counterexample is explained in the order of time, and the last sentence names the property and the nodes.
    #[test]
    fn every_rule_is_explained() {
        for rule in Rule::ALL {
            for aim in [Aim::Law, Aim::Harm] {
                let Some(scenario) = stored(*rule, aim) else { continue };
                let why = explain(&scenario, aim).unwrap_or_else(|| panic!("{rule} goes wrong"));
                let cards = cards(&[*rule], &why);
                assert_eq!(cards.len(), 3, "{rule}");
                assert_ne!(cards[0].lines[0], cards[0].lines[1], "{rule}");
                let first = cards[0].lines.join(" ");
                assert!(
                    !first.contains(strings::NOTHING.get()) && !first.contains("checksum"),
                    "{rule}: {first}"
                );
                let promised_at = why.promise.as_ref().map_or(why.at, |promise| promise.at);
                assert!(why.parted_at() <= promised_at && promised_at <= why.at, "{rule}");
                assert_eq!(cards.last().map(|card| &*card.at), Some(&*text::moment(why.at)), "{rule}");
                let Some(EventKind::Violation(violation)) = why.broken.as_ref().map(|event| &event.kind)
                else {
                    assert!(matches!(rule.breaks(), Breaks::Liveness | Breaks::Pace), "{rule}");
                    continue;
                };
                let harm = &cards[cards.len() - 1].lines[0];
                let names_a_node = violation.nodes.iter().any(|node| harm.contains(&node.to_string()));
                let names_a_client = harm.contains("'s request ") || harm.contains(" read the key ");
                assert!(names_a_node || names_a_client, "{rule}: {harm}");
            }
        }
    }
}
