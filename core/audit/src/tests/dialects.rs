//! Correct programs that differ from Figure 2 in names, numbering or extra messages are not accused.

use serde_json::json;

use super::audit_with;
use super::script::*;

#[test]
fn an_empty_log_may_end_at_any_index_and_term() {
    for (empty @ (index, _), commit) in [((-1, -1), -1), ((-1, 0), 0), ((0, 0), 0), ((0, 1), 0), ((1, 0), 0)]
    {
        let mut script = Script::new();
        script.elect("a", "b", 2, empty);
        script.ask("a", "b", append(2, empty, &[2], commit), success(2, true));
        script.send("a", "b", append(2, (index + 1, 2), &[2, 2], index + 1));
        script.is_clean();
        let line = script.send("a", "b", append(2, (index + 3, 2), &[], index + 3));
        script.breaks("commit-majority", line);
    }
}

#[test]
fn a_candidate_may_send_the_length_of_its_log() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (1, 0));
    script.ask("a", "b", append(1, (0, 0), &[1, 1], 0), success(1, true));
    script.elect("b", "c", 2, (3, 1));
    script.is_unchecked("count indexes differently");
}

#[test]
fn a_pre_vote_is_not_a_vote() {
    let marks = [
        ("type", json!("Raft.RequestPreVote")),
        ("type", json!("straw_vote")),
        ("PreVote", json!(true)),
        ("binding", json!(false)),
        ("phase", json!(1)),
    ];
    for (name, value) in marks {
        let mut script = Script::new();
        for candidate in ["a", "c"] {
            script.ask(candidate, "b", with(vote(7, (0, 0)), name, value.clone()), granted(7, true));
        }
        script.elect("a", "b", 1, (0, 0));
        script.is_clean();
    }
}

#[test]
fn pre_votes_make_no_leader_but_votes_that_may_be_pre_votes_do() {
    let leads = |name: &str| {
        let mut script = Script::new();
        script.ask("a", "b", with(vote(1, (0, 0)), name, json!(true)), granted(1, true));
        let line = script.send("a", "b", append(1, (0, 0), &[], 0));
        (script, line)
    };
    let (script, line) = leads("is_pre_vote");
    script.breaks("election-majority", line);
    leads("urgent").0.is_refused("could mark a pre-vote");
}

#[test]
fn a_heartbeat_of_its_own_kind_promises_nothing_and_may_tell_the_commit_index() {
    let heartbeats = [
        with(append(1, (2, 1), &[], 2), "type", json!("heartbeat")),
        with(append(1, (2, 1), &[], 2), "IsHeartbeat", json!(true)),
        json!({"type": "ping", "term": 1, "upto": 2}),
    ];
    for heartbeat in heartbeats {
        let mut script = Script::replicated();
        script.ask("a", "c", heartbeat.clone(), success(1, true));
        script.ask("a", "b", heartbeat, success(1, true));
        script.send("c", "a", vote(2, (0, 0)));
        script.elect("b", "a", 3, (2, 1));
        script.send("b", "c", append(3, (2, 1), &[], 2));
        script.is_clean();
    }
}

#[test]
fn a_leader_may_believe_an_index_in_an_answer_if_it_can_be_true() {
    for (is_delivered, answer) in [(true, "next_index"), (false, "match_index")] {
        let mut script = Script::replicated();
        let longer = script.send("a", "b", append(1, (2, 1), &[1], 0));
        if is_delivered {
            script.deliver(longer);
        }
        let index = json!(3 + i64::from(is_delivered));
        script.ask("a", "b", append(1, (2, 1), &[], 0), with(success(1, true), answer, index));
        let line = script.send("a", "b", append(1, (3, 1), &[], 3));
        if is_delivered { script.is_clean() } else { script.breaks("commit-majority", line) }
    }
}

#[test]
fn an_answer_may_repeat_the_term_of_its_request_or_have_none() {
    for term in [0, 1] {
        let mut script = Script::replicated();
        script.elect("b", "c", 2, (2, 1));
        script.ask("a", "b", append(1, (2, 1), &[], 0), success(term, false));
        script.is_clean();
    }
}

#[test]
fn a_change_of_members_withdraws_findings_about_majorities() {
    let entries = [
        json!({"term": 1, "command": {"type": "add_server", "id": "d"}}),
        json!({"term": 1, "type": "EntryConfChange", "data": "AQ=="}),
        json!({"term": 1, "command": null, "members": ["a"]}),
    ];
    for entry in entries {
        let mut script = Script::replicated();
        script.send("a", "b", append(1, (3, 1), &[], 3));
        assert_eq!(script.report().findings.len(), 1);
        script.send("a", "b", with(append(1, (2, 1), &[], 3), "entries", json!([entry])));
        script.is_unchecked("the members seem to change");
    }
}

#[test]
fn what_the_judge_cannot_follow_is_listed_and_not_accused() {
    let surprises = [
        ("\"snapshot\"", with(append(1, (0, 0), &[], 0), "snapshot", json!("AQ=="))),
        ("\"batch\"", json!({"type": "catch_up", "term": 1, "batch": [{"term": 1}]})),
    ];
    for (reason, surprise) in surprises {
        let mut script = Script::replicated();
        script.send_and_deliver("a", "c", surprise);
        script.ask("a", "c", append(1, (2, 1), &[], 0), success(1, true));
        script.is_unchecked(reason);
    }
}

#[test]
fn an_unknown_command_field_is_reported_as_unchecked_but_a_no_op_is_not() {
    for (entry, is_listed) in
        [(json!({"term": 1, "payload": 7}), true), (json!({"term": 1, "command": null}), false)]
    {
        let mut script = Script::new();
        script.elect("a", "b", 1, (0, 0));
        script.send("a", "b", with(append(1, (0, 0), &[], 0), "entries", json!([entry])));
        assert_eq!(script.report().unchecked.concat().contains("The commands of entries"), is_listed);
    }
}

#[test]
fn answers_without_their_requests_leave_majorities_unjudged() {
    let mut script = Script::new();
    script.send_and_deliver("a", "b", vote(1, (0, 0)));
    script.send_and_deliver("b", "a", granted(1, true));
    script.ask("a", "b", append(1, (0, 0), &[], 0), success(1, true));
    script.is_refused("reply_to");
    script.send("c", "b", append(1, (0, 0), &[], 0));
    let unchecked = script.report().unchecked.concat();
    assert!(
        unchecked.contains("reply_to") && !unchecked.contains("do not have"),
        "the paper has this message"
    );
}

#[test]
fn a_log_that_begins_late_leaves_majorities_unjudged() {
    let mut script = Script::new();
    script.ask("a", "b", append(4, (9, 3), &[4], 9), success(4, true));
    script.is_refused("\"began_earlier\":true");
    script.lines[0]["began_earlier"] = json!(true);
    script.is_unchecked("does not begin with the first election");
}

#[test]
fn unknown_names_need_a_mapping_and_are_then_judged() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    let request =
        json!({"type": "AppendEntries", "Term": 1, "At": {"I": 0, "T": 0}, "Logs": {"T": 1}, "Commit": 1});
    let line = script.send("a", "b", request) as u64;
    let error = audit_with(script.text().as_bytes(), "{}").expect_err("no mapping");
    assert_eq!((error.line, error.needs_mapping), (line, true));
    assert!(
        error.problem.contains("prev_log_index, prev_log_term") && error.problem.contains("At, "),
        "{error}"
    );

    let mapping =
        r#"{"append_entries": {"prev_log_index": "At.I", "prev_log_term": "At.T"}, "entry": {"term": "T"}}"#;
    let report = audit_with(script.text().as_bytes(), mapping).expect("a mapping");
    assert_eq!((report.findings[0].rule, report.findings[0].line), ("commit-majority", line));
}

#[test]
fn a_missing_field_is_zero_only_if_the_mapping_says_so() {
    let mut script = Script::new();
    script.ask("a", "b", json!({"type": "request_vote", "term": 1}), json!({"term": 1}));
    let line = script.send("a", "b", json!({"type": "append_entries", "term": 1})) as u64;
    let error = audit_with(script.text().as_bytes(), "{}").expect_err("no verdict");
    assert!(error.line == 4 && error.problem.ends_with(r#"{"omits_zero": true}"#), "{error}");
    let report = audit_with(script.text().as_bytes(), r#"{"omits_zero": true}"#).expect("a mapping");
    assert_eq!((report.findings[0].rule, report.findings[0].line), ("election-majority", line));
}

#[test]
fn ok_beside_another_flag_is_not_taken_for_a_vote() {
    let mut script = Script::new();
    script.ask("a", "b", vote(1, (0, 0)), json!({"Term": 1, "Ok": true, "Yes": false}));
    assert!(audit_with(script.text().as_bytes(), "{}").is_err_and(|error| error.needs_mapping));
}

#[test]
fn a_log_without_any_known_message_is_not_called_clean() {
    let mut script = Script::new();
    script.send_and_deliver("a", "b", json!({"type": "rv", "t": 1, "i": 0, "l": 0}));
    assert!(audit_with(script.text().as_bytes(), "{}").is_err_and(|error| error.problem.contains("\"rv\"")));
    let mapping = r#"{"types": {"rv": "request_vote"},
        "request_vote": {"term": "t", "last_log_index": "i", "last_log_term": "l"}}"#;
    assert!(audit_with(script.text().as_bytes(), mapping).is_ok());
}

#[test]
fn a_program_that_has_only_elections_is_judged_by_them() {
    let heartbeat = |term| json!({"type": "Raft.AppendEntries", "Term": term, "LeaderId": 0});
    let mut script = Script::new();
    script.ask("a", "b", json!({"type": "Raft.RequestVote", "Term": 1, "CandidateId": 0}), granted(1, true));
    script.ask("a", "b", heartbeat(1), json!({"Term": 1}));
    script.is_unchecked("no lastLogIndex");
    script.is_unchecked("Logs and commits");
    let line = script.send("a", "b", heartbeat(2));
    script.breaks("election-majority", line);
}

#[test]
fn a_heartbeat_needs_only_a_term_where_answers_name_their_requests() {
    let bare = json!({"type": "Raft.AppendEntries", "Term": 1});
    for heartbeat in [bare.clone(), with(bare, "IsHeartbeat", json!(true))] {
        let mut script = Script::new();
        script.elect("a", "b", 1, (0, 0));
        script.ask("a", "b", heartbeat.clone(), heartbeat.clone());
        script.is_clean();
        let unlinked = script.text().replace("reply_to", "re");
        assert!(audit_with(unlinked.as_bytes(), "{}").is_err_and(|error| error.problem.contains("reply_to")));
        let line = script.send("a", "b", with(heartbeat, "Term", json!(2)));
        script.breaks("election-majority", line);
    }
}
