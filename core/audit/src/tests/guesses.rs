//! Answers in other words are read, a wrong guess accuses nobody, and a proposed mapping works.

use serde_json::{Value, json};

use super::script::*;
use super::{audit, audit_with};
use crate::Mapping;

/// A log in which `b` answers two candidates of one term.
fn votes(first: Value, second: Value) -> String {
    let mut script = Script::new();
    script.ask("a", "b", vote(1, (0, 0)), with(first, "term", json!(1)));
    script.ask("c", "b", vote(1, (0, 0)), with(second, "term", json!(1)));
    script.text()
}

/// Returns the mapping that the refusal of this log proposes.
pub(super) fn proposed(log: &str, mapping: &str) -> String {
    let error = audit_with(log.as_bytes(), mapping).expect_err(log);
    assert!(error.needs_mapping, "{error}");
    error.problem[error.problem.find('{').expect("a mapping")..].to_owned()
}

#[test]
fn a_single_flag_is_the_verdict_whatever_its_name() {
    for (name, yes, no) in [
        ("ja", json!(true), json!(false)),
        ("Rejected", json!(false), json!(true)),
        ("VoteGranted", json!(1), json!(0)),
    ] {
        let sound = audit(&votes(json!({name: yes}), json!({name: no})));
        assert!(sound.findings.is_empty() && sound.unchecked[0].contains(name), "{sound:#?}");
        assert_eq!(
            audit(&votes(json!({name: yes}), json!({name: yes}))).findings[0].rule,
            "one-vote-per-term"
        );
    }
}

#[test]
fn a_guess_that_may_be_wrong_accuses_only_after_the_user_confirms_it() {
    for (yes, no) in [
        (json!({"Err": 0}), json!({"Err": 2})),
        (json!({"Granted": 0}), json!({"Granted": 1})),
        (json!({"Status": "fine"}), json!({"Status": "taken"})),
        (json!({"Stale": false}), json!({"Stale": true})),
        (json!({"VoteFor": 1}), json!({"VoteFor": 0})),
        (json!({"VoteTo": 1}), json!({"VoteTo": 0})),
        (json!({"Failed": false, "Why": 0}), json!({"Failed": true, "Why": 0})),
        (json!({"Ok": true, "Status": 0}), json!({"Ok": false, "Status": 0})),
        (json!({"Alive": true, "Choice": 1}), json!({"Alive": false, "Choice": 1})),
    ] {
        let sound = audit(&votes(yes.clone(), no));
        assert!(sound.findings.is_empty() && sound.unchecked[0].contains("hints"), "{sound:#?}");
        let log = votes(yes.clone(), yes.clone());
        let mapping = proposed(&log, "{}");
        assert!(Mapping::from_json(&mapping).is_err(), "{mapping}");
        let (name, value) = yes.as_object().and_then(|it| it.iter().next()).expect("a field");
        let mapping = mapping.replace("\"…\",", &format!("\"{name}\","));
        let problem = audit_with(log.as_bytes(), "{}").expect_err("a guess").problem;
        assert!(problem.contains(&format!("is {value} in 2 (the first answers line 2)")), "{problem}");
        let report =
            audit_with(log.as_bytes(), &mapping.replace("\"…\"", &value.to_string())).expect("a mapping");
        assert_eq!(report.findings[0].rule, "one-vote-per-term");
    }
}

#[test]
fn a_proposed_mapping_covers_the_whole_log_and_keeps_the_given_one() {
    let mut script = Script::replicated();
    script.send("a", "c", snapshot(1, (1, 1)));
    script.send("a", "b", append(1, (2, 1), &[1], 3));
    let names = [
        ("\"term\":1}", "\"Epoch\":1}"),
        ("last_log_index", "MyLastIdx"),
        ("prev_log_index", "BeforeIdx"),
        ("prev_log_term", "BeforeTerm"),
        ("\"entries\"", "\"Batch\""),
        ("leader_commit", "CommittedUpTo"),
        ("last_included_term", "BaseTerm"),
        ("command", "payload"),
    ];
    let log = names.iter().fold(script.text(), |log, (ours, theirs)| log.replace(ours, theirs));
    let mapping = proposed(&log, r#"{"entry": {"command": "payload"}}"#);
    let mut report = audit_with(log.as_bytes(), &mapping).expect(&mapping);
    // An answer needs no term, and a similar name may be that of a conflicting entry's term. So none is proposed.
    assert!(report.unchecked.remove(0).contains("has not read \"Epoch\""), "{report:#?}");
    assert_eq!(report, script.report(), "{mapping}");
}

#[test]
fn a_flag_that_says_yes_to_an_old_term_may_not_be_the_verdict() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    script.ask("a", "b", append(1, (0, 0), &[], 0), json!({"term": 1, "MatchFailed": false}));
    script.elect("c", "b", 2, (0, 0));
    script.ask("a", "b", append(1, (0, 0), &[], 0), json!({"term": 2, "MatchFailed": false}));
    assert!(proposed(&script.text(), "{}").contains(r#"{"field": "…", "yes": ["…"]}"#));
}

#[test]
fn a_doubtful_name_is_left_blank() {
    for name in ["LastLogIndex", "NextIndex", "PrevLength", "x"] {
        let log = Script::replicated().text().replace("prev_log_index", name);
        assert_eq!(proposed(&log, "{}"), r#"{"append_entries": {"prev_log_index": "…"}}"#);
    }
}

#[test]
fn a_proposed_mapping_names_a_list_that_is_still_empty() {
    let mut script = Script::new();
    script.send("a", "b", append(1, (0, 0), &[], 0));
    let log = script.text().replace("prev_log_index", "PreIdx").replace("\"entries", "\"Batch");
    assert!(proposed(&log, "{}").contains(r#""entries": "Batch""#));
}

#[test]
fn fields_that_share_an_object_are_all_read() {
    let nested = |request| json!({"type": "append_entries", "term": 1, "load": request});
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    script.send("a", "b", nested(append(1, (0, 0), &[1], 0)));
    script.send("a", "b", nested(append(1, (1, 1), &[1], 0)));
    let log = script.text();
    assert_eq!(audit_with(log.as_bytes(), &proposed(&log, "{}")).expect("a mapping").findings, []);
}

#[test]
fn one_proposed_mapping_names_the_nested_fields_of_all_messages() {
    let at = |index: i64| json!({"Index": index, "Term": index});
    let (mut script, answer) = (Script::new(), json!({"Reply": success(1, true)}));
    script.ask("a", "b", json!({"type": "Vote", "Term": 1, "Tail": at(0)}), granted(1, true));
    let push =
        json!({"type": "Push", "Term": 1, "Prev": {"Id": at(0)}, "Log": [{"Id": at(1)}], "Commit": at(1)});
    script.ask("a", "b", push, answer);
    script.send("a", "c", json!({"type": "Snapshot", "Term": 1, "Meta": at(1)}));
    let mapping = proposed(&script.text(), "{}");
    for path in ["Tail.Index", "Prev.Id.Term", "Commit.Index", "\"Id.Term", "Reply.term", "Meta.Term"] {
        assert!(mapping.contains(path), "{path}: {mapping}");
    }
    let report = audit_with(script.text().as_bytes(), &mapping).expect(&mapping);
    assert_eq!(report.findings[0].rule, "commit-majority");
}
