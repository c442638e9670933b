//! The judge admits what it has not understood, and accuses nobody on the strength of it.

use std::ops::RangeInclusive;

use serde_json::{Value, json};

use super::guesses::proposed;
use super::script::*;
use super::unusual::without;
use super::{audit, audit_with};

fn elected() -> Script {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    script
}

#[track_caller]
fn assert_finds(script: &Script, mapping: &str, rule: &str) {
    let report = audit_with(script.text().as_bytes(), mapping).expect(mapping);
    assert_eq!(report.findings.first().map(|finding| finding.rule), Some(rule), "{report:#?}");
}

/// Asserts that the report names the field which hides a broken rule, and that its advice uncovers the rule.
#[track_caller]
fn assert_hidden_by(script: &Script, field: &str, rule: &str) {
    script.is_unchecked(&format!("\"{field}\""));
    assert_finds(script, &json!({"ignore": [field]}).to_string(), rule);
}

#[track_caller]
fn assert_needs_change(log: &str, change: &str) {
    let error = audit_with(log.as_bytes(), "{}").expect_err(change);
    assert!(error.problem.contains(change) && !error.needs_mapping, "{error}");
}

#[test]
fn a_field_that_weakens_a_success_is_named() {
    for (name, value) in [
        ("Seen", json!(true)),
        ("match_index", json!(0)),
        ("next", json!(2)),
        ("Stored", json!(1)),
        ("Through", json!(1)),
        ("Want", json!(2)),
    ] {
        let mut script = elected();
        for _ in 0..2 {
            script.ask("a", "c", append(1, (0, 0), &[1], 0), success(1, true));
        }
        script.ask("a", "b", append(1, (0, 0), &[1, 1], 0), with(success(1, true), name, value));
        script.send("b", "c", vote(2, (1, 1)));
        assert_hidden_by(&script, name, "matching-kept");
    }
}

#[test]
fn a_number_excuses_nothing_once_a_heartbeat_has_shown_that_it_confirms_no_less() {
    for (name, in_heartbeat, with_entries) in [("FollowerIndex", 1, 1), ("Pos", 2, 4), ("Hint", 0, 0)] {
        let answer = |number: i64| with(success(1, true), name, json!(number));
        let mut script = Script::replicated();
        script.ask("a", "b", append(1, (2, 1), &[], 0), answer(in_heartbeat));
        script.ask("a", "b", append(1, (2, 1), &[1, 1], 0), answer(with_entries));
        let line = script.send("b", "c", vote(2, (3, 1)));
        script.breaks("matching-kept", line);
    }
}

#[test]
fn a_count_of_zero_confirms_no_entry_if_the_program_uses_that_field() {
    let took = |count: i64| with(success(1, true), "Took", json!(count));
    let mut script = Script::replicated();
    script.ask("a", "b", append(1, (2, 1), &[1], 0), took(1));
    script.ask("a", "b", append(1, (3, 1), &[1], 0), took(0));
    script.send("b", "c", vote(2, (3, 1)));
    assert_hidden_by(&script, "Took", "matching-kept");
}

#[test]
fn a_field_that_sets_a_success_apart_is_named() {
    for (name, values) in [
        ("LogLen", json!([1, 2, 0])),
        ("AckId", json!([2, 3, 1])),
        ("Status", json!(["fine", "fine", "behind"])),
    ] {
        let answer = |number: usize| with(success(1, true), name, values[number].clone());
        let mut script = elected();
        script.ask("a", "b", append(1, (0, 0), &[1], 0), answer(0));
        script.ask("a", "b", append(1, (1, 1), &[1], 0), answer(1));
        script.ask("a", "c", append(1, (2, 1), &[], 0), answer(2));
        assert_hidden_by(&script, name, "prev-log-checked");
    }
}

#[test]
fn a_field_marks_a_heartbeat_only_if_it_differs_from_that_of_entries() {
    for (name, usual, other) in [("Ping", json!(false), json!(true)), ("Kind", json!(1), json!(2))] {
        let heartbeat = |value| with(append(1, (1, 1), &[], 0), name, value);
        let mut script = elected();
        script.ask("a", "b", with(append(1, (0, 0), &[1], 0), name, usual.clone()), success(1, true));
        script.ask("a", "c", heartbeat(other), success(1, true));
        assert_hidden_by(&script, name, "prev-log-checked");
        let line = script.ask("a", "c", heartbeat(usual), success(1, true));
        script.breaks("prev-log-checked", line);
    }
}

#[test]
fn a_server_may_have_the_entries_of_a_request_whose_delivery_is_not_logged() {
    let mut script = elected();
    let request = script.send("a", "b", append(1, (0, 0), &[1], 0));
    script.answer(request, success(1, true));
    script.send("b", "c", vote(2, (1, 1)));
    script.is_refused("a request that has not arrived");
}

#[test]
fn a_field_that_weakens_a_request_is_named() {
    let mut marked = Script::replicated();
    marked.ask("a", "c", with(append(1, (2, 1), &[], 0), "heartbeat", json!(true)), success(1, true));
    assert_hidden_by(&marked, "heartbeat", "prev-log-checked");

    let mut numbered = Script::replicated();
    let overtaken = numbered.send("a", "b", with(append(1, (2, 1), &[1], 0), "Seq", json!(1)));
    numbered.ask("a", "b", append(1, (2, 1), &[], 0), success(1, true));
    numbered.deliver(overtaken);
    numbered.answer(overtaken, success(1, false));
    assert_hidden_by(&numbered, "Seq", "matching-kept");
}

#[test]
fn a_number_that_excuses_a_commit_is_named() {
    let mut noisy = Script::replicated();
    noisy.send_and_deliver("b", "a", json!({"type": "stats", "queue": 1, "note": "8"}));
    noisy.send_and_deliver("b", "a", json!({"type": "stats", "load": 9}));
    noisy.send("a", "b", append(1, (2, 1), &[1], 3));
    assert_hidden_by(&noisy, "load", "commit-majority");

    let mut reported = Script::replicated();
    reported.send_and_deliver("a", "b", append(1, (2, 1), &[1], 0));
    reported.ask("a", "b", append(1, (2, 1), &[], 0), with(success(1, true), "LogLen", json!(3)));
    reported.send("a", "b", append(1, (3, 1), &[], 3));
    assert_hidden_by(&reported, "LogLen", "commit-majority");
}

#[test]
fn a_commit_index_is_taken_for_a_count_only_if_there_is_an_entry_zero() {
    let mut script = elected();
    script.send("a", "b", append(1, (-1, 0), &[], 0));
    let mut from_zero = script.clone();
    let line = script.send("a", "b", append(1, (0, 0), &[1], 1));
    script.breaks("commit-majority", line);
    from_zero.ask("a", "b", append(1, (-1, 0), &[1], 0), success(1, true));
    from_zero.send("a", "b", append(1, (0, 1), &[], 1));
    from_zero.is_unchecked("too high by one");
}

#[test]
fn an_unread_term_is_named() {
    let mut script = Script::replicated();
    script.ask("a", "b", append(1, (2, 1), &[1], 0), json!({"Era": 1, "success": false}));
    script.is_unchecked("\"Era\"");
    assert_finds(&script, r#"{"append_entries_reply": {"term": "Era"}}"#, "matching-kept");
}

#[test]
fn what_clients_say_and_hear_in_other_words_is_named() {
    let read = json!({"type": "read", "key": 0});
    let cas = json!({"type": "cas", "key": 0, "from": 5, "to": 6});
    for (request, answer, name) in [
        (read.clone(), json!({"type": "got", "value": 7}), "got"),
        (read, json!({"type": "read_ok", "val": 1}), "val"),
        (cas, json!({"type": "cas_ok", "swapped": false}), "swapped"),
        (json!({"type": "cas", "key": 0, "old": 1, "to": 2}), json!({"type": "cas_ok"}), "cas"),
    ] {
        let mut script = Script::new();
        script.ask(
            "client",
            "a",
            json!({"type": "write", "key": 0, "value": 1}),
            json!({"type": "write_ok"}),
        );
        script.ask("client", "a", request, answer);
        script.is_unchecked(&format!("\"{name}\""));
    }
}

#[test]
fn a_refused_heartbeat_without_a_cause_counts_only_if_the_program_accepts_heartbeats() {
    let heartbeat = append(1, (2, 1), &[], 0);
    let mut script = Script::replicated();
    let line = script.ask("a", "b", heartbeat, success(1, false));
    script.is_unchecked("Refusals of heartbeats");
    script.send("b", "c", vote(2, (0, 0)));
    script.ask("a", "c", append(1, (0, 0), &[], 0), success(1, true));
    script.breaks("matching-kept", line);
    let report = script.report();
    assert_eq!(report.findings[0].times, 2);
    assert!(!report.unchecked.concat().contains("Refusals of heartbeats"), "{report:#?}");
}

#[test]
fn an_answer_to_a_client_may_confirm_that_it_has_no_error() {
    for (name, value) in [("Err", json!("OK")), ("failed", json!(false))] {
        let mut script = Script::new();
        let answer = with(json!({"type": "read_ok", "value": 7}), name, value);
        script.ask("client", "a", json!({"type": "read", "key": 0}), answer);
        assert_finds(&script, "{}", "not-linearizable");
    }
}

#[test]
fn a_request_to_oneself_excuses_no_vote_that_was_granted_or_needed() {
    for candidate in ["b", "c"] {
        let mut script = elected();
        script.send("b", "c", vote(1, (0, 0)));
        script.elect(candidate, "b", 1, (0, 0));
        script.send("b", "b", vote(1, (0, 0)));
        assert_finds(&script, "{}", "one-vote-per-term");
    }
    let mut script = Script::replicated();
    let line = script.elect("c", "a", 1, (0, 0));
    script.send("c", "c", vote(2, (0, 0)));
    script.breaks("one-vote-per-term", line);
}

#[test]
fn a_candidate_that_asks_itself_has_voted_only_once_it_grants_or_needs_its_vote() {
    let mut script = Script::new();
    script.elect("a", "c", 1, (0, 0));
    script.elect("b", "a", 1, (0, 0));
    let own_request = script.send_and_deliver("a", "a", vote(1, (0, 0)));
    script.is_unchecked("RequestVote to itself");
    let mut leads = script.clone();
    let line = script.answer(own_request, granted(1, true));
    script.breaks("one-vote-per-term", line);
    let line = leads.send("a", "c", append(1, (0, 0), &[], 0));
    leads.breaks("one-vote-per-term", line);
}

#[test]
fn a_candidate_that_refuses_itself_has_voted_for_itself_unless_it_knows_a_rival() {
    let mut alone = Script::new();
    alone.ask("a", "a", vote(1, (0, 0)), granted(1, false));
    let line = alone.elect("b", "a", 1, (0, 0));
    alone.breaks("one-vote-per-term", line);

    let mut rivals = Script::new();
    let request = rivals.send_and_deliver("b", "a", vote(1, (0, 0)));
    rivals.ask("a", "a", vote(1, (0, 0)), granted(1, false));
    rivals.answer(request, granted(1, true));
    rivals.is_clean();
}

/// Returns the script with earlier times in these lines.
fn set_back(script: &Script, lines: RangeInclusive<usize>, by_us: u64) -> Script {
    let mut script = script.clone();
    for line in lines {
        let t_us = &mut script.lines[line - 1]["t_us"];
        *t_us = json!(t_us.as_u64().expect("a time") - by_us);
    }
    script
}

#[test]
fn nothing_is_judged_after_the_clock_has_started_again() {
    let mut script = Script::replicated();
    let line = script.elect("c", "b", 1, (0, 0));
    for by_us in [750_000, 450_000] {
        set_back(&script, 10..=13, by_us).is_refused("All rules from line 10 on");
    }
    // A single old time is not a new start.
    set_back(&script, 11..=11, 900_000).breaks("one-vote-per-term", line);
}

#[test]
fn a_clock_may_be_corrected_during_a_run() {
    let mut script = Script::replicated();
    let line = script.elect("c", "b", 2, (0, 0));
    set_back(&script, 10..=13, 450_000).breaks("log-up-to-date", line);
    set_back(&script, 10..=13, 750_000).is_refused("All rules from line 10 on");
}

#[test]
fn several_threads_may_write_their_lines_late() {
    let mut script = elected();
    let first = script.send("a", "c", vote(1, (0, 0)));
    let last = script.send("a", "c", vote(1, (0, 0)));
    let line = script.elect("c", "b", 1, (0, 0));
    for (t_us, line) in script.lines.iter_mut().enumerate().skip(1) {
        line["t_us"] = json!(t_us);
    }
    set_back(&script, first..=last, 4).breaks("one-vote-per-term", line);
}

#[test]
fn a_restarted_process_may_have_a_new_clock() {
    let mut script = Script::replicated();
    script.reboot("b");
    script.send("a", "c", append(1, (0, 0), &[], 0));
    let lines = ["a", "c"].map(|voter| script.send("b", voter, vote(2, (0, 0))));
    for line in lines {
        script.lines[line - 1]["t_us"] = json!(line);
    }
    script.breaks("ack-after-sync", lines[0]);
}

#[test]
fn a_late_delivery_may_have_the_time_of_its_message() {
    let mut script = Script::replicated();
    for id in [2, 4] {
        let line = script.deliver(id);
        script.lines[line - 1]["t_us"] = script.lines[id - 1]["t_us"].clone();
    }
    let line = script.elect("c", "b", 1, (0, 0));
    script.breaks("one-vote-per-term", line);
}

#[test]
fn lines_and_names_that_hide_all_of_raft_are_refused() {
    let log = Script::replicated().text();
    let (header, events) = log.split_once('\n').expect("a header");
    assert_needs_change(&format!("{header}\n{}", events.replace('\n', "")), "line break");
    assert_needs_change(
        &format!("{header}\n{}", events.replace("\"b\"", "\"b:80\"")),
        "\"b:80\": it is not among",
    );
}

#[test]
fn a_type_that_hides_all_elections_or_all_replication_is_refused() {
    let mut elections = Script::new();
    elections.ask("a", "b", json!({"type": "Ballot", "term": 1}), granted(1, false));
    elections.ask("a", "b", append(1, (0, 0), &[1], 0), success(1, true));
    let mut replication = elected();
    replication.send("c", "b", json!({"type": "Beat", "term": 1}));
    for (script, kind) in [(elections, "request_vote"), (replication, "append_entries")] {
        let mapping = proposed(&script.text(), "{}");
        assert_finds(&script, &mapping.replace('…', kind), "election-majority");
        // A leader needs an election, but a program need not replicate yet.
        let as_other = audit_with(script.text().as_bytes(), &mapping.replace('…', "other"));
        assert_eq!(as_other.is_ok(), kind == "append_entries");
    }
}

#[test]
fn any_unknown_type_before_a_leader_with_an_empty_log_may_hide_its_election() {
    let mut script = Script::new();
    script.ask("a", "b", json!({"type": "Poll", "n": 1}), json!({"yes": true}));
    script.ask("a", "b", append(1, (0, 0), &[1], 0), success(1, true));
    assert!(proposed(&script.text(), "{}").contains("Poll"));
}

#[test]
fn a_program_that_only_votes_may_send_other_messages() {
    let mut script = elected();
    script.ask("a", "b", json!({"type": "ping", "seq": 1}), json!({"type": "pong"}));
    script.send_and_deliver("b", "a", json!({"type": "relay", "key": 1, "value": 2}));
    script.is_unchecked("\"ping\"");
}

#[test]
fn entries_in_unread_fields_are_refused_and_not_accused() {
    for left_out in [&["entries"][..], &[]] {
        let bare = |prev, commit| without(append(1, prev, &[], commit), left_out);
        let mut script = elected();
        script.ask("a", "b", with(bare((0, 0), 0), "Item", json!("x")), success(1, true));
        script.is_unchecked("\"Item\"");
        script.ask("a", "b", bare((1, 1), 1), success(1, true));
        assert_needs_change(&script.text(), "\"Item\"");
    }
}

#[test]
fn a_field_may_hide_entries_although_it_stays_the_same_while_the_log_grows() {
    for (name, value) in [("Count", json!(1)), ("address", json!("north")), ("cmd", json!("heartbeat"))] {
        let request = |prev| with(append(1, prev, &[], 0), name, value.clone());
        let mut script = elected();
        script.ask("a", "b", request((0, 0)), success(1, true));
        script.ask("a", "b", request((1, 1)), success(1, true));
        assert_needs_change(&script.text(), &format!("\"{name}\""));
        assert_finds(&script, &json!({"ignore": [name]}).to_string(), "prev-log-checked");

        // Elections are still judged, and nothing else is reported beside them.
        script.elect("c", "b", 1, (2, 1));
        let report = script.report();
        let rules: Vec<&str> = report.findings.iter().map(|finding| finding.rule).collect();
        assert_eq!(rules, ["one-vote-per-term"]);
        assert!(report.unchecked.concat().contains("finds no entries"), "{report:#?}");
    }
}

#[test]
fn a_field_may_hide_entries_in_a_log_that_begins_late() {
    let request = |prev| with(append(1, prev, &[], 0), "Count", json!(1));
    let mut script = Script::new();
    script.lines[0]["began_earlier"] = json!(true);
    script.ask("a", "b", request((4, 1)), success(1, true));
    script.send("b", "c", vote(2, (2, 1)));
    assert_hidden_by(&script, "Count", "matching-kept");
    script.send("a", "b", request((5, 1)));
    script.is_refused("has not read \"Count\"");
}

#[test]
fn a_program_that_lists_several_entries_may_send_a_single_one_beside_the_list() {
    let mut script = Script::replicated();
    script.ask("a", "b", with(append(1, (2, 1), &[], 0), "Command", json!(7)), success(1, true));
    script.ask("a", "b", append(1, (3, 1), &[], 0), success(1, true));
    assert_hidden_by(&script, "Command", "prev-log-checked");
}

#[test]
fn an_unread_field_hides_no_entries_if_the_program_lists_them_later() {
    let probe = without(append(1, (1, 1), &[], 0), &["entries"]);
    let mut script = elected();
    script.ask("a", "b", with(probe, "address", json!("north")), success(1, false));
    script.ask("a", "b", append(1, (0, 0), &[1], 0), success(1, true));
    let line = script.elect("c", "b", 2, (0, 0));
    script.breaks("log-up-to-date", line);
}

#[test]
fn digits_in_a_string_are_not_an_index_if_the_program_writes_plain_numbers() {
    let request = json!({"type": "request_vote", "term": 1, "port": "8001"});
    let mut votes = Script::new();
    votes.ask("a", "b", request.clone(), granted(1, true));
    votes.is_clean();
    let line = votes.ask("c", "b", request, granted(1, true));
    votes.breaks("one-vote-per-term", line);

    let mut entries = Script::replicated();
    entries.send_and_deliver("a", "c", json!({"type": "sync", "data": "12"}));
    entries.ask("a", "c", append(1, (2, 1), &[], 0), success(1, true));
    entries.is_unchecked("\"data\" may bring");
}

fn quote_numbers(value: &mut Value) {
    match value {
        Value::Number(number) => *value = json!(number.to_string()),
        Value::Array(items) => items.iter_mut().for_each(quote_numbers),
        Value::Object(fields) => fields.values_mut().for_each(quote_numbers),
        _ => {}
    }
}

#[test]
fn numbers_may_be_strings() {
    let mut script = Script::replicated();
    script.elect("c", "b", 2, (0, 0));
    let expected = script.report();
    script.lines.iter_mut().for_each(quote_numbers);
    assert_eq!(audit(&script.text()), expected);
}

#[test]
fn no_mapping_is_proposed_where_none_can_help() {
    let request = append(1, (2, 1), &[1], 0);
    let by_index = with(request.clone(), "entries", json!({"3": {"term": 1}}));
    let renamed = with(without(request.clone(), &["prev_log_index"]), "BeforeIdx", json!(2));
    for (request, change) in [
        (with(request.clone(), "prev_log_index", json!(null)), "must be a whole number"),
        (with(request.clone(), "entries", json!("AQ==")), "as a list"),
        (with(request, "entries", json!([[1, "x"]])), "Log term as a field"),
        (by_index, "under the same name"),
        (renamed, "under the same name"),
    ] {
        let mut script = Script::replicated();
        script.send("a", "b", request);
        assert_needs_change(&script.text(), change);
    }
}

#[test]
fn a_field_under_another_name_is_not_taken_for_an_omitted_zero() {
    for (index, term, is_proposed) in [("LatestPos", "LatestTerm", true), ("P", "Q", false)] {
        let mut script = Script::new();
        script.ask("a", "b", json!({"type": "request_vote", "term": 1}), granted(1, true));
        let first =
            without(append(1, (0, 0), &[1], 0), &["prev_log_index", "prev_log_term", "leader_commit"]);
        script.ask("a", "b", first, success(1, true));
        script.send("b", "a", json!({"type": "request_vote", "term": 2, index: 1, term: 1}));
        let mapping = proposed(&script.text(), "{}");
        assert_eq!(mapping.contains(index), is_proposed);
        let result = audit_with(script.text().as_bytes(), &mapping);
        if is_proposed {
            assert_eq!(result.expect(&mapping).findings, []);
        } else {
            assert!(result.expect_err(&mapping).problem.contains(&format!("\"{index}\"")));
        }
    }
}

#[test]
fn a_field_that_no_message_has_is_not_taken_for_an_omitted_zero_beside_written_ones() {
    let mut script = elected();
    script.ask("a", "b", append(1, (0, 0), &[1], 0), json!({"type": "AppendOk", "term": 1}));
    assert_needs_change(&script.text(), "Log success as a field");
    script.ask("a", "c", append(1, (0, 0), &[1], 0), success(1, true));
    assert_eq!(proposed(&script.text(), "{}"), r#"{"omits_zero": true}"#);
}
