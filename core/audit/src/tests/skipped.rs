//! A log without a finding is refused if it has a fault, or if its votes or its entries were not really judged.

use serde_json::{Value, json};

use super::audit_with;
use super::script::*;
use super::unusual::without;

/// Writes a request and its answer.
type Exchange = fn(&mut Script, Value, Value);

/// Ways to record an answer that cannot be matched to its request, each with the advice that it needs.
const UNMATCHED: [(Exchange, &str); 4] = [
    (without_reply_to, "as \"reply_to\""),
    (delivered_late, "a \"deliver\" line before"),
    (with_one_struct, "leave out \"success\" and \"vote_granted\""),
    (with_unknown_answer, "as \"reply_to\""),
];

fn linked(script: &mut Script, request: Value, answer: Value) {
    script.ask("a", "b", request, answer);
}

fn without_reply_to(script: &mut Script, request: Value, answer: Value) {
    script.send_and_deliver("a", "b", request);
    script.send_and_deliver("b", "a", answer);
}

fn delivered_late(script: &mut Script, request: Value, answer: Value) {
    let request = script.send("a", "b", request);
    script.answer(request, answer);
    script.deliver(request);
}

fn with_one_struct(script: &mut Script, request: Value, answer: Value) {
    let verdict = if answer["vote_granted"].is_null() { "success" } else { "vote_granted" };
    script.ask("a", "b", with(request, verdict, json!(false)), answer);
}

fn with_unknown_answer(script: &mut Script, request: Value, answer: Value) {
    without_reply_to(script, request, json!({"type": "agreed", "term": answer["term"]}));
}

/// Returns a run in which `a` wins two terms, and then sends an entry twice.
fn run(votes: Exchange, appends: Exchange) -> Script {
    let mut script = Script::new();
    for term in [1, 2] {
        votes(&mut script, vote(term, (0, 0)), granted(term, true));
    }
    for _ in 0..2 {
        appends(&mut script, append(2, (0, 0), &[2], 0), success(2, true));
    }
    script
}

#[test]
fn unmatched_answers_of_either_kind_are_refused() {
    run(linked, linked).is_clean();
    for (unmatched, advice) in UNMATCHED {
        run(unmatched, linked).is_refused(advice);
        run(linked, unmatched).is_refused(advice);
        run(unmatched, unmatched).is_refused(advice);
    }
}

#[test]
fn matched_answers_excuse_no_unmatched_one() {
    for unmatched in [without_reply_to, delivered_late] {
        for (request, answer) in
            [(vote(2, (0, 0)), granted(2, true)), (append(2, (0, 0), &[2], 0), success(2, true))]
        {
            let mut script = run(linked, linked);
            for _ in 0..3 {
                linked(&mut script, with(vote(3, (1, 2)), "type", json!("pre_vote")), granted(2, false));
                linked(&mut script, append(2, (0, 0), &[], 0), success(2, true));
            }
            unmatched(&mut script, request, answer);
            script.is_refused("a \"deliver\" line before");
        }
    }
}

#[test]
fn one_fault_of_the_log_is_refused_with_its_line_and_remedy_unless_there_is_a_finding() {
    /// Writes a fault, and returns its line.
    type Fault = fn(&mut Script) -> usize;
    let faults: [(Fault, &str); 4] = [
        (
            |script| {
                delivered_late(script, append(2, (0, 0), &[], 0), success(2, true));
                script.lines.len() - 2
            },
            "Write a \"deliver\" line",
        ),
        (|script| script.send("a", "d", append(2, (0, 0), &[], 0)), "List every server"),
        (
            |script| {
                script.event("crash", "b");
                script.ask("a", "b", append(2, (0, 0), &[], 0), success(2, true))
            },
            "Write a \"restart\" line",
        ),
        (
            |script| {
                script.send_and_deliver("client", "a", json!({"type": "read", "key": 1}));
                script.send_and_deliver("a", "client", json!({"type": "read_ok", "value": 7}))
            },
            "Give it one",
        ),
    ];
    for (fault, remedy) in faults {
        let mut script = run(linked, linked);
        let line = fault(&mut script);
        let error = audit_with(script.text().as_bytes(), "{}").expect_err(remedy);
        assert!(
            error.line == line as u64 && error.problem.contains(remedy) && !error.needs_mapping,
            "{error}"
        );

        let mut script = run(linked, linked);
        let line = script.send("c", "b", append(2, (0, 0), &[], 0));
        fault(&mut script);
        assert_eq!(script.report().findings[0].line, line as u64);
        assert!(script.report().unchecked.concat().contains(remedy), "{remedy}");
    }
}

#[test]
fn events_that_share_the_last_line_are_refused() {
    let drop = r#"{"t_us":900000,"ev":"drop","id":2}"#;
    let log = Script::replicated().text() + drop + drop;
    assert!(audit_with(log.as_bytes(), "{}").is_err_and(|error| error.problem.contains("line break")));
}

#[test]
fn a_crashed_server_may_answer_as_a_ghost_or_what_it_got_before() {
    let mut script = Script::replicated();
    let earlier = script.send_and_deliver("a", "b", append(1, (2, 1), &[], 0));
    script.event("crash", "b");
    script.answer(earlier, success(1, true));
    let line = script.ask("a", "b", append(1, (2, 1), &[], 0), success(1, true));
    script.lines[line - 1]["ghost"] = json!(true);
    script.is_unchecked("sent after its crash");
}

#[test]
fn heartbeats_need_no_answers_but_votes_and_entries_do() {
    fn unanswered(script: &mut Script, request: Value, _: Value) {
        script.send_and_deliver("a", "b", request);
    }
    run(unanswered, unanswered).is_refused("log each answer");
    run(linked, unanswered).is_refused("log each answer");

    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    for follower in ["b", "c"] {
        script.send_and_deliver("a", follower, append(1, (0, 0), &[], 0));
        script.send_and_deliver("a", follower, json!({"type": "Heartbeat", "term": 1}));
    }
    script.is_unchecked("\"Heartbeat\"");
}

#[test]
fn servers_that_hang_get_a_hint_and_no_refusal() {
    let mut script = Script::new();
    for term in 1..=20 {
        script.send_and_deliver("a", "b", vote(term, (0, 0)));
    }
    assert_eq!(script.report().hints[0].rule, "silence");
}

#[test]
fn a_leader_without_any_answer_is_refused() {
    let mut script = Script::new();
    script.send("a", "b", vote(1, (0, 0)));
    script.is_clean();
    script.send("a", "b", append(1, (0, 0), &[1], 1));
    script.is_refused("no answer of one server reaches another");
}

#[test]
fn only_its_type_tells_the_kind_of_a_request_that_has_the_fields_of_both() {
    let split_vote = |field: &str, vote_type: Value, append_type: Value| {
        let both =
            with(with(append(1, (0, 0), &[], 0), "last_log_index", json!(0)), "last_log_term", json!(0));
        let request = |name: &Value| with(without(both.clone(), &["type"]), field, name.clone());
        let mut script = Script::new();
        script.ask("a", "b", request(&vote_type), granted(1, true));
        script.ask("c", "b", request(&vote_type), granted(1, false));
        script.ask("a", "b", request(&append_type), success(1, true));
        script
    };
    split_vote("kind", json!("RequestVote"), json!("AppendEntries")).is_clean();
    split_vote("msg_type", json!("MSG_TYPE_REQUEST_VOTE"), json!("MSG_TYPE_APPEND_ENTRIES")).is_clean();
    split_vote("type", json!("RV"), json!("AE")).is_refused("whether \"RV\" means");
    split_vote("Type", json!(0), json!(2)).is_refused("give each request a \"type\"");
}

#[test]
fn messages_of_an_unknown_type_are_no_answers_if_the_real_ones_follow() {
    let mut script = Script::new();
    script.elect("a", "b", 1, (0, 0));
    let request = script.send_and_deliver("a", "b", append(1, (0, 0), &[1], 0));
    for follower in ["b", "c"] {
        script.send_and_deliver("a", follower, json!({"type": "ping", "term": 1}));
    }
    script.answer(request, success(1, true));
    script.is_unchecked("\"ping\"");
}

#[test]
fn a_log_with_a_finding_is_not_refused() {
    let mut script = run(delivered_late, delivered_late);
    let line = script.send("c", "b", append(2, (0, 0), &[], 0));
    script.breaks("election-safety", line);
}

#[test]
fn answers_that_never_arrive_are_refused() {
    fn lost(script: &mut Script, request: Value, answer: Value) {
        linked(script, request, answer);
        script.lines.pop();
    }
    run(lost, lost).is_refused("no answer of one server reaches another");
}

#[test]
fn one_struct_for_all_messages_is_judged_if_its_unused_fields_are_null() {
    let whole = |body: Value| {
        let mut all = json!({});
        for kind in [vote(1, (0, 0)), append(1, (0, 0), &[], 0), granted(1, true), success(1, true)] {
            for name in kind.as_object().expect("a message").keys() {
                all[name] = body[name].clone();
            }
        }
        without(all, &["type"])
    };
    let mut script = Script::new();
    script.ask("a", "b", whole(vote(1, (0, 0))), whole(granted(1, true)));
    script.ask("a", "b", whole(append(1, (0, 0), &[1], 0)), whole(success(1, true)));
    script.is_clean();
    let line = script.ask("c", "b", whole(vote(1, (1, 1))), whole(granted(1, true)));
    let report = script.report();
    assert!(
        report
            .findings
            .iter()
            .any(|finding| (finding.rule, finding.line) == ("one-vote-per-term", line as u64))
    );
}

#[test]
fn a_field_that_hides_the_entries_is_refused_until_a_mapping_explains_it() {
    let request = append(1, (1, 1), &[1], 0);
    let misnumbered = with(request.clone(), "entries", json!([{"term": 1, "index": 5, "command": 102}]));
    for (name, request, answer) in [
        ("data", with(request.clone(), "data", json!("north")), success(1, true)),
        ("index", misnumbered, success(1, true)),
        ("Seen", request.clone(), with(success(1, true), "Seen", json!(true))),
        ("match_index", request, with(success(1, true), "match_index", json!(0))),
    ] {
        let mut script = Script::new();
        script.elect("a", "b", 1, (0, 0));
        script.ask("a", "b", append(1, (0, 0), &[1], 0), success(1, true));
        script.ask("a", "c", request, answer);
        script.is_refused(&format!("\"{name}\""));
        let report =
            audit_with(script.text().as_bytes(), &json!({"ignore": [name]}).to_string()).expect(name);
        assert_eq!(report.findings[0].rule, "prev-log-checked");
    }
}

#[test]
fn a_program_that_counts_from_one_after_minus_one_is_refused_and_not_accused() {
    const NO_ENTRY: Id = (-1, -1);
    let after = |entries: &[i64]| {
        let mut script = Script::new();
        script.elect("a", "b", 1, NO_ENTRY);
        script.ask("a", "b", append(1, NO_ENTRY, entries, -1), success(1, true));
        script
    };
    for entries in [&[1][..], &[1, 1, 1]] {
        let count = entries.len() as i64;
        let mut from_one = after(entries);
        from_one.ask("a", "b", append(1, (count, 1), &[], -1), success(1, true));
        from_one.is_refused("breaks prev-log-checked, unless it counts from 1");

        // A vote for an empty log is wrong by either count.
        let line = from_one.elect("c", "b", 2, NO_ENTRY);
        from_one.breaks("log-up-to-date", line);

        let mut from_zero = after(entries);
        from_zero.ask("a", "b", append(1, (count - 1, 1), &[], -1), success(1, true));
        from_zero.is_clean();
        from_zero.send("a", "c", append(1, (0, 1), &[], -1));
        let line = from_zero.ask("a", "b", append(1, (count, 1), &[], -1), success(1, true));
        from_zero.breaks("prev-log-checked", line);
    }

    // The first entry that a request names need not be one that was sent.
    let mut reelected = after(&[1]);
    reelected.elect("a", "b", 2, (2, 1));
    reelected.ask("a", "b", append(2, (1, 1), &[1], -1), success(2, true));
    reelected.is_refused("unless it counts from 1");

    // Entry 1 may be the only entry of the first request, or the last of the second.
    let mut either = after(&[1]);
    either.ask("a", "b", append(1, NO_ENTRY, &[1, 1], -1), success(1, true));
    either.ask("a", "b", append(1, (1, 1), &[], -1), success(1, true));
    either.is_clean();
    let line = either.ask("a", "c", append(1, (0, 1), &[1], -1), success(1, true));
    either.breaks("prev-log-checked", line);
}
