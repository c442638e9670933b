//! What the page shows of counterexamples, tested without a browser.

use std::assert_matches;

use mini_raft_course::counterexample::{Aim, stored};
use mini_raft_protocol::Rule;

use super::*;
use crate::msg::{ClusterMsg, CounterexampleMsg, Direction, LibraryMsg, Msg, PlaybackMsg, ShareMsg};
use crate::panels::checks::view::checks_view;
use crate::panels::compare::view::compare_view;
use crate::panels::counterexample::view::{CounterexampleView, counterexample_view};
use crate::panels::stage::note::{Rank, note};
use crate::panels::stage::scene::scene;
use crate::session::counterexample::search;

fn open(session: &mut PageSession, rules: &[&str], harm: bool) {
    let rules = rules.iter().map(|rule| (*rule).to_owned()).collect();
    session.update(CounterexampleMsg::Open { rules, harm });
}

fn is_broken(session: &PageSession) -> bool {
    session.counterexample().expect("a counterexample").is_broken(session.run())
}

fn card(session: &PageSession) -> CounterexampleView {
    counterexample_view(session).expect("a card")
}

/// Presses the card's button, which must have this label.
#[track_caller]
fn press(session: &mut PageSession, label: &str) {
    let (shown, msg) = card(session).next.expect("a button");
    assert_eq!(shown, label);
    session.update(msg);
}

#[test]
fn each_step_of_a_written_card_leads_to_its_moment_and_from_there_to_the_violation() {
    let mut session = session();
    for rule in Rule::ALL {
        open(&mut session, &[rule.name()], false);
        let written = session.counterexample().and_then(|case| case.card.clone()).expect("it is written");
        let steps = card(&session).steps;
        assert_eq!(steps.len(), written.len());
        for (step, written) in steps.into_iter().zip(written).rev() {
            session.update(step.show_msg);
            assert_eq!((session.now(), &*step.say), (written.at, written.say), "{rule}");
        }
        if !is_broken(&session) {
            press(&mut session, "See it break");
        }
        assert!(is_broken(&session), "{rule}");
    }
}

/// Returns the first sentences of the note below the logs, each with whether it is red.
fn headlines(session: &mut PageSession) -> Vec<(String, bool)> {
    session.arrange(0.0, &|| Movement::Jump);
    let reports = note(&scene(session), f64::INFINITY);
    reports.into_iter().map(|report| (report.sentences[0].clone(), report.rank == Rank::Wrong)).collect()
}

fn broken_without(rule: &str, harm: bool) -> PageSession {
    let mut session = session();
    open(&mut session, &[rule], harm);
    press(&mut session, "See it break");
    session
}

#[test]
fn next_and_back_lead_through_every_step_of_every_card() {
    let mut session = session();
    let number = |session: &PageSession| session.walkthrough_position().expect("it has steps").number;
    for &rule in Rule::ALL {
        for aim in [Aim::Violation, Aim::Harm].into_iter().filter(|aim| stored(rule, *aim).is_some()) {
            open(&mut session, &[rule.name()], aim == Aim::Harm);
            assert_eq!(number(&session), 0, "{rule}");
            assert_eq!(card(&session).rule_is_off, "In this run, the rule is off.");
            let case = session.counterexample().expect("it is stored");
            let written = case.card.clone().expect("it is written");
            let breaks_guarantee = case.why.broken.is_some();
            for (expected, step) in (1..).zip(&written) {
                session.update(PlaybackMsg::StepKeyMoment(Direction::Next));
                assert_eq!((number(&session), session.now()), (expected, step.at), "{rule}");
                // Without a rule, a minority may decide, and an earlier read is not the run's result.
                for (words, _) in headlines(&mut session) {
                    assert!(!words.contains("decide") && !words.contains('✓'), "{rule}: {words}");
                }
            }
            assert!(is_broken(&session), "{rule}");
            assert_eq!(headlines(&mut session).iter().any(|(_, is_red)| *is_red), breaks_guarantee, "{rule}");
            assert_eq!(session.notice().title, "", "{rule}: the card alone tells the result");

            session.update(PlaybackMsg::StepKeyMoment(Direction::Previous));
            assert_eq!(number(&session), written.len() - 1, "{rule}");
            session.update(CounterexampleMsg::GoBefore);
            assert_eq!(number(&session), 0, "{rule}");
            press(&mut session, "See it break");
            assert_eq!(number(&session), written.len(), "{rule}");
        }
    }
}

#[test]
fn the_headline_accuses_no_server_that_may_be_innocent() {
    for (rule, harm, expected) in [
        ("snapshot-carries-sessions", false, "node-0 and node-1 did not do the same at index 3."),
        ("sessions-expire-by-log", false, "node-0 and node-2 did not do the same at index 4."),
        ("conflict-removed", false, "node-0 and node-1 did not do the same at index 2."),
        ("follower-commit-bounded-by-match", false, "node-0 and node-1 did not do the same at index 2."),
        ("prev-log-checked", true, "node-0 and node-2 did not do the same at index 1."),
        ("term-never-decreases", true, "node-0 and node-2 did not do the same at index 2."),
        ("match-is-compared", false, "node-1: the guarantee “Durability” breaks here."),
        ("snapshot-keeps-matching", false, "node-0: the guarantee “Durability” breaks here."),
        ("request-applied-once", false, "node-1: not exactly once."),
    ] {
        assert_eq!(headlines(&mut broken_without(rule, harm)), [(expected.to_owned(), true)], "{rule}");
    }
}

#[test]
fn a_stale_read_is_the_headline_and_the_comparison_tells_both_results() {
    for (rule, reader, old, new) in [
        ("read-needs-quorum", "c2", "old", "new"),
        ("read-needs-own-term-commit", "c2", "Oslo", "Rome"),
        ("read-needs-later-round", "c3", "Oslo", "Rome"),
        ("lease-within-drift", "c2", "Oslo", "Rome"),
        ("lease-ends-with-transfer", "c2", "Oslo", "Rome"),
    ] {
        let mut session = broken_without(rule, false);
        let shown = headlines(&mut session);
        assert_matches!(&shown[..], [(words, true)] if words.contains(&format!("{old}: out of date")));
        session.update(CounterexampleMsg::Compare);
        let expected = format!("In the end, {reader} reads “{old}” without the rule, and “{new}” with it.");
        assert_eq!(compare_view(&session).and_then(|view| view.read), Some(expected), "{rule}");
    }
}

fn findings(session: &PageSession) -> Vec<String> {
    checks_view(session).details.into_iter().map(|found| found.detail).collect()
}

#[test]
fn a_finding_does_not_say_that_a_crashed_server_leads() {
    let found = findings(&broken_without("term-never-decreases", true));
    assert!(found[1].starts_with("node-2 won term 2, but lacks entry 2 of term 1."), "{found:?}");
}

#[test]
fn a_finding_does_not_say_that_a_server_repeats_what_only_another_one_has_applied() {
    let session = at_link("#s=without_commit_only_current_term&t=552000");
    let (_, last) = session.run().present().checks().violations().last().expect("a violation");
    assert_eq!(
        crate::text::finding(&last.detail),
        "node-4 applied request 1 from c1, which the cluster had applied before, as entry 5."
    );
}

#[test]
fn a_card_says_nothing_of_a_changed_run_and_leads_back_to_its_own() {
    let mut session = at_link("#break=log-up-to-date");
    let original = card(&session);
    for node in 0..3 {
        session.update(ClusterMsg::Crash(node));
    }
    session.update(PlaybackMsg::StepForward);
    assert!(!is_broken(&session));
    assert!(card(&session).is_changed && card(&session).steps.is_empty());
    press(&mut session, "Back to the original run");
    assert_eq!(card(&session), original);
    press(&mut session, "See it break");
    press(&mut session, "Show a run with harm");
    assert!(session.counterexample().is_some_and(|case| case.card.is_some() && case.why.is_visible()));
}

#[test]
fn a_finding_calls_the_users_clients_you_and_leaves_quoted_text_alone() {
    use crate::text::finding;
    assert_eq!(finding("you2 read the key \"a you3 b\"."), "You read the key \"a you3 b\".");
    assert_eq!(
        finding("Entry 3 repeats request 1 from you2, and"),
        "Entry 3 repeats request 1 from you, and"
    );
    assert_eq!(finding("young read the key"), "young read the key");
}

/// Every stored counterexample opens at the moment before its property breaks, and the next event breaks it. With the rule,
/// nothing is broken at that time.
#[test]
fn every_rule_breaks_at_the_next_event() {
    let mut session = session();
    for rule in Rule::ALL {
        open(&mut session, &[rule.name()], false);
        let case = session.counterexample().unwrap_or_else(|| panic!("{rule} has a counterexample"));
        assert_eq!(case.rules, [*rule]);
        assert!(
            case.with_all_rules().present().checks().broken().is_empty(),
            "{rule}: with the rule, something breaks"
        );
        assert!(!session.player.is_playing() && !is_broken(&session), "{rule}");
        assert!(session.run().present().checks().broken().is_empty(), "{rule}");
        let breaks_guarantee = case.why.broken.is_some();
        session.update(PlaybackMsg::StepForward);
        assert!(is_broken(&session), "{rule}");
        assert_eq!(session.run().present().checks().broken().is_empty(), !breaks_guarantee, "{rule}");
    }
}

/// The link to a counterexample opens the same run. A stored one has a short link.
#[test]
fn a_counterexample_has_a_link() {
    let mut session = session();
    for harm in [false, true] {
        open(&mut session, &["log-up-to-date"], harm);
        let (link, now) = (session.counterexample().expect("it is stored").link.clone(), session.now());
        assert_eq!(link == "log-up-to-date", !harm);
        session.update(ShareMsg::Refresh);
        let shared = session.share.fragment.clone();
        session.update(LibraryMsg::Load(1));
        assert!(session.counterexample().is_none());
        session.update(Msg::OpenLink(shared));
        assert_eq!((session.counterexample().map(|case| &*case.link), session.now()), (Some(&*link), now));
    }
    session.update(Msg::OpenLink("#break=log-up-to-date,no-rule".to_owned()));
    assert!(session.notice().title.contains("no-rule"), "{}", session.notice().title);
}

/// The worker's answer is the counterexample of a search, whether one rule is left out or several.
#[test]
fn a_search_finds_another_run() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    assert!(
        session.counterexample().is_none()
            && session.counterexamples.search().is_some_and(|search| search.is_running)
    );
    finish_search(&mut session);
    let search = session.counterexamples.search().expect("it says how many runs it took");
    assert!(!search.is_running && search.runs > 0);
    let case = session.counterexample().expect("it was found");
    assert_eq!(case.rules, [Rule::OneVotePerTerm, Rule::CommitMajority]);
    assert!(case.why.broken.is_some() && !is_broken(&session));
    let steps = card(&session).steps;
    assert_eq!(steps.len(), 2, "a run that was found has only its two facts");
    assert_eq!(steps[0].show_msg, Msg::Counterexample(CounterexampleMsg::Compare));
    assert!(steps[1].is_english && steps[1].verdict.starts_with("This breaks the guarantee"), "{steps:?}");
    let first = search.next;
    session.update(CounterexampleMsg::Search);
    assert!(
        session.counterexamples.search().is_some_and(|search| search.next == first),
        "the next search goes on"
    );
}

/// A failed assertion ends the worker, but not the search.
#[test]
fn a_search_goes_on_after_a_failed_assertion() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    let asked = session.outbox.worker_task.take();
    session.update(Msg::WorkerOutput("10005\n!unreachable".to_owned()));
    let again = session.outbox.worker_task.take();
    assert!(again.is_some() && again != asked);
    session.update(CounterexampleMsg::StopSearch);
    assert_eq!(session.outbox.worker_task.take(), Some(WorkerTask::Stop));
}

#[test]
fn the_same_steps_with_the_rule_stand_beside_the_run() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term"], false);
    session.update(CounterexampleMsg::Compare);
    assert!(session.comparison().is_some_and(|(_, other)| other.end() > session.now()));
    session.update(LibraryMsg::Load(1));
    assert_eq!(session.comparison().map(|(comparison, _)| comparison), None);
}

/// Otherwise, its result would later replace the run that the user has chosen meanwhile.
#[test]
fn another_run_ends_the_search() {
    let mut session = session();
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    session.update(LibraryMsg::Load(1));
    assert!(session.counterexamples.search().is_some_and(|search| !search.is_running));
    assert_eq!(session.outbox.worker_task.take(), Some(WorkerTask::Stop));
}

#[test]
fn a_search_without_other_rules_closes_the_explanation() {
    let mut session = session();
    open(&mut session, &["log-up-to-date"], false);
    session.update(CounterexampleMsg::Search);
    assert!(session.counterexample().is_some());
    open(&mut session, &["one-vote-per-term", "commit-majority"], false);
    assert!(session.counterexample().is_none());
}

#[test]
fn the_explanation_returns_with_its_run() {
    let mut session = session();
    open(&mut session, &["log-up-to-date"], false);
    session.update(ClusterMsg::Crash(1));
    session.update(LibraryMsg::Load(1));
    take(&mut session, 0);
    assert!(session.counterexample().is_some());
}

#[test]
fn a_violation_in_a_joint_configuration_counts_the_voters_that_lack_their_majority() {
    let mut session = at_link("#break=joint-needs-both-majorities");
    session.update(PlaybackMsg::SkipAhead);
    let found = format!("{:?}", session.run().present().checks().violations());
    assert!(found.contains("only 1 of 3 old voters has it on disk. A majority is 2."), "{found}");
}

/// Lets the worker finish the search that the page has asked for.
fn finish_search(session: &mut PageSession) {
    let Some(WorkerTask::Start(request)) = session.outbox.worker_task.take() else {
        panic!("the worker searches")
    };
    let mut output = String::new();
    search(&request, &mut |part| output += part);
    session.update(Msg::WorkerOutput(output));
}

#[test]
fn what_a_search_finds_breaks_a_guarantee_and_passes_with_all_rules() {
    for rules in [["one-vote-per-term", "higher-term-adopted"], ["commit-majority", "log-up-to-date"]] {
        let mut session = session();
        open(&mut session, &rules, false);
        for _ in 0..4 {
            finish_search(&mut session);
            let case = session.counterexample().expect("it was found");
            assert!(case.why.broken.is_some(), "{rules:?}");
            assert!(case.with_all_rules().present().checks().broken().is_empty(), "{rules:?}");
            session.update(CounterexampleMsg::Search);
        }
    }
}

#[test]
fn a_rule_that_protects_no_guarantee_has_only_its_written_card() {
    let mut session = session();
    for item in crate::panels::rules::view::groups().into_iter().flat_map(|group| group.items) {
        open(&mut session, &[item.name], false);
        let breaks_guarantee = session.counterexample().is_some_and(|case| case.why.broken.is_some());
        session.update(CounterexampleMsg::Search);
        let offers = [item.can_search, card(&session).can_search, session.counterexamples.is_searching()];
        assert_eq!(offers, [breaks_guarantee; 3], "{}", item.name);
    }
    let session = at_link("#break=higher-term-adopted,lost-append-noticed");
    assert!(!session.counterexamples.is_searching() && session.notice().title.contains("cannot search"));
}

#[test]
fn a_search_whose_result_cannot_be_read_says_so() {
    let mut session = at_link("#break=one-vote-per-term,commit-majority");
    session.update(Msg::WorkerOutput("found 10001\n{}\n".to_owned()));
    assert!(card(&session).search.is_some_and(|search| !search.is_running && !search.status.is_empty()));
}
