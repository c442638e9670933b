//! What the page shows of counterexamples, tested without a browser.

use super::*;
use crate::msg::{ClusterMsg, CounterexampleMsg, LibraryMsg, Msg, PlaybackMsg};
use crate::session::tests::session;

fn open(session: &mut PageSession, rules: &[&str], harm: bool) {
    let rules = rules.iter().map(|rule| (*rule).to_owned()).collect();
    session.update(CounterexampleMsg::Open { rules, harm });
}

/// Every stored counterexample opens at the moment before its law breaks, and the next event breaks it. With the rule,
/// nothing is broken at that time.
#[test]
fn every_rule_breaks_at_the_next_event() {
    let mut session = session();
    for rule in Rule::ALL {
        open(&mut session, &[rule.name()], false);
        let case = session.case().unwrap_or_else(|| panic!("{rule} has a counterexample"));
        assert_eq!(case.rules, [*rule]);
        assert!(case.kept.present().checks().broken().is_empty(), "{rule}: with the rule, something breaks");
        assert!(!session.playing && !session.is_broken(), "{rule}");
        assert!(session.checks().broken().is_empty(), "{rule}");
        let breaks_a_law = case.why.broken.is_some();
        session.update(PlaybackMsg::StepForward);
        assert!(session.is_broken(), "{rule}");
        assert_eq!(session.checks().broken().is_empty(), !breaks_a_law, "{rule}");
    }
}

/// The link to a counterexample opens the same run: that of a stored one is short.
#[test]
fn a_counterexample_has_a_link() {
    let mut session = session();
    for harm in [false, true] {
        open(&mut session, &["log-up-to-date"], harm);
        let (link, now) = (session.case().expect("it is stored").link.clone(), session.now());
        assert_eq!(link == "log-up-to-date", !harm);
        session.look_at_share();
        let shared = session.share().fragment.clone();
        session.update(LibraryMsg::Load(1));
        assert!(session.case().is_none());
        session.update(Msg::OpenLink(shared));
        assert_eq!((session.case().map(|case| &*case.link), session.now()), (Some(&*link), now));
    }
    session.update(Msg::OpenLink("#break=log-up-to-date,no-rule".to_owned()));
    assert!(session.notice().title.contains("no-rule"), "{}", session.notice().title);
}

/// The worker's answer is the counterexample of a search, whether one rule is left out or several.
#[test]
fn a_search_finds_another_run() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    assert!(session.case().is_none() && session.hunt().is_some_and(|hunt| hunt.is_running));
    let Some(WorkerTask::Answer(question)) = session.take_worker_task() else {
        panic!("the worker searches")
    };
    let mut told = String::new();
    search(&question, &mut |part| told += part);
    session.update(Msg::WorkerOutput(told));
    let hunt = session.hunt().expect("it says how many runs it took");
    assert!(!hunt.is_running && hunt.runs > 0);
    let case = session.case().expect("it was found");
    assert_eq!(case.rules, [Rule::OneVotePerTerm, Rule::CommitMajority]);
    assert!(case.why.broken.is_some() && !session.is_broken());
    let first = hunt.next;
    session.update(CounterexampleMsg::Search);
    assert!(session.hunt().is_some_and(|hunt| hunt.next == first), "the next search goes on");
}

/// A failed assertion ends the worker, but not the search.
#[test]
fn a_search_goes_on_after_a_failed_assertion() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    let asked = session.take_worker_task();
    session.update(Msg::WorkerOutput("10005\n!unreachable".to_owned()));
    let again = session.take_worker_task();
    assert!(again.is_some() && again != asked);
    session.update(CounterexampleMsg::StopSearch);
    assert_eq!(session.take_worker_task(), Some(WorkerTask::Stop));
}

#[test]
fn the_same_steps_with_the_rule_stand_beside_the_run() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term"], false);
    session.update(CounterexampleMsg::Compare);
    let compare = session.compare().expect("they are compared");
    assert!(session.compared(compare.branch).is_some_and(|kept| kept.end() > session.now()));
    session.update(LibraryMsg::Load(1));
    assert_eq!(session.compare(), None);
}

/// Otherwise, its result would later replace the run that the user has chosen meanwhile.
#[test]
fn another_run_ends_the_search() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    session.update(LibraryMsg::Load(1));
    assert!(session.hunt().is_some_and(|hunt| !hunt.is_running));
    assert_eq!(session.take_worker_task(), Some(WorkerTask::Stop));
}

#[test]
fn a_search_without_other_rules_closes_the_explanation() {
    let mut session = session();
    open(&mut session, &["log-up-to-date"], false);
    session.update(CounterexampleMsg::Search);
    assert!(session.case().is_some());
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    assert!(session.case().is_none());
}

#[test]
fn the_explanation_returns_with_its_run() {
    let mut session = session();
    open(&mut session, &["log-up-to-date"], false);
    session.update(ClusterMsg::Crash(1));
    session.update(LibraryMsg::Load(1));
    session.update(LibraryMsg::ReturnToPrevious);
    assert!(session.case().is_some());
}
