//! A trace contains enough information to check a run. An independent program that knows only the format finds no
//! problem in the library's runs, and finds the problem if a line is changed.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::{self, Check, Scenario};
use mini_raft_sim::scenario_runner::play;
use mini_raft_sim::trace::TraceWriter;
use mini_raft_sim::trace_reader;
use mini_raft_tests::played::builtin;
use mini_raft_tests::{given_states, reference_checker, short_or_full};

fn trace_of(scenario: &Scenario) -> String {
    let mut trace = String::new();
    let mut writer = TraceWriter::start(scenario, &mut trace);
    play(scenario, |event| writer.event(event, &mut trace));
    writer.end(scenario.until, &mut trace);
    trace
}

/// Returns the trace of a run with crashes, elections, conflicts and reads.
fn lines() -> Vec<String> {
    trace_of(&builtin("client_progress_in_majority")).lines().map(str::to_owned).collect()
}

/// Replaces or removes the line at `position`, corrects the last line, and returns the problems that the independent
/// program finds.
fn complaints_after(mut lines: Vec<String>, position: usize, replacement: Option<String>) -> String {
    match replacement {
        Some(line) => lines[position] = line,
        None => drop(lines.remove(position)),
    }
    reference_checker::complaints(&reference_checker::with_right_end(&lines)).join("\n")
}

fn position_of(lines: &[String], parts: &[&str]) -> usize {
    let has_all = |line: &&String| parts.iter().all(|part| line.contains(part));
    lines.iter().position(|line| has_all(&line)).unwrap_or_else(|| panic!("no line has {parts:?}"))
}

#[test]
fn the_reference_checker_finds_nothing_wrong() {
    for builtin in scenario::library() {
        let mut scenario = builtin.scenario();
        let breaks = |check: &Check| matches!(check, Check::Violations(names) if !names.is_empty());
        if scenario.expect.iter().flat_map(|expect| &expect.checks).any(breaks) {
            continue;
        }
        // The rest of a long scenario adds nothing new.
        scenario.end_at(scenario.until.min(Micros::from_millis(short_or_full(3_000, 15_000))));
        let complaints = reference_checker::complaints(&trace_of(&scenario));
        let first: Vec<_> = complaints.iter().take(5).collect();
        assert!(complaints.is_empty(), "{}: {first:#?}", builtin.stem);
    }
}

/// Clients that keep appending fill neither the memory nor the disk: when a value has reached its maximum length,
/// further appends are rejected. The trace shows this so that an independent program can check it.
#[test]
fn a_value_grows_no_longer_than_the_limit() {
    let scenario = r#"{"version":1,"nodes":3,"until_ms":20000,"clients":[
        {"id":"a","every_ms":1,"mix":{"append":9,"get":1},"keys":1},
        {"id":"b","every_ms":1,"mix":{"append":9,"get":1},"keys":1}],
        "steps":[{"at_ms":200,"do":"set","client":"c","key":"x","value":"VALUE"}]}"#;
    let scenario = scenario.replace("VALUE", &"v".repeat(250));
    let trace = trace_of(&Scenario::from_json(&scenario).expect("a scenario"));
    assert_eq!(reference_checker::complaints(&trace), [""; 0]);
    let (mut longest, mut rejected) = (0, 0);
    for line in trace.lines().filter(|line| line.contains(r#""ev":"return""#)) {
        let line: serde_json::Value = serde_json::from_str(line).expect("JSON");
        longest = longest.max(line["result"].as_str().map_or(0, str::len));
        rejected += u32::from(line["op"] == "append" && line["error"] == "rejected");
    }
    assert!((4_000..=4_096).contains(&longest), "the longest value has {longest} bytes");
    assert!(rejected > 50, "{rejected} appends were rejected");
}

#[test]
fn the_reference_checker_finds_the_lost_entry_of_figure_8_without_its_rule() {
    let trace = trace_of(&builtin("without_commit_only_current_term"));
    // The independent program finds the violation by its own checks, without the trace's `violation` lines.
    let without: Vec<String> =
        trace.lines().filter(|line| !line.contains(r#""ev":"violation""#)).map(str::to_owned).collect();
    let complaints = reference_checker::complaints(&reference_checker::with_right_end(&without)).join("\n");
    assert!(complaints.contains("leads without the committed entry (3, 2)"), "{complaints}");
    assert!(complaints.contains("at 3, node-4 applies"), "{complaints}");
}

/// The first line of a trace contains the complete scenario, which reproduces the run.
#[test]
fn a_trace_can_be_made_again_from_its_first_line() {
    let trace = trace_of(&builtin("fault_churn_unreliable"));
    let start: serde_json::Value = serde_json::from_str(trace.lines().next().expect("a line")).expect("JSON");
    let again = Scenario::from_json(&start["scenario"].to_string()).expect("the scenario is whole");
    assert_eq!(trace_of(&again), trace);
}

#[test]
fn a_changed_byte_changes_the_hash() {
    let trace = lines().join("\n") + "\n";
    let changed = trace.replacen("\"client\":\"c1\"", "\"client\":\"c7\"", 1);
    assert!(reference_checker::complaints(&trace).is_empty());
    assert!(
        reference_checker::complaints(&changed).iter().any(|complaint| complaint.contains("the hash is"))
    );
}

#[test]
fn a_changed_line_is_noticed() {
    let lines = lines();
    let cases: &[(&[&str], &str, &str, &str)] = &[
        (
            &[r#""ev":"role""#, r#""role":"leader""#, r#""term":3"#],
            r#""term":3"#,
            r#""term":1"#,
            "both lead term 1",
        ),
        (
            &[r#""ev":"deliver""#, r#""leader_commit":1"#],
            r#""leader_commit":1"#,
            r#""leader_commit":2"#,
            "changed on its way",
        ),
        (&[r#""ev":"commit""#, r#""index":9}"#], r#""index":9}"#, r#""index":3}"#, "commits 3 after"),
        (&[r#""ev":"apply""#, r#""index":5,"#], r#""result":null"#, r#""result":"x""#, "the result of 5 is"),
        (&[r#""ev":"apply""#, r#""index":5,"#], r#""index":5,"#, r#""index":6,"#, "applies 6 after 4"),
        (
            &[r#""ev":"return""#, r#""op":"get""#, r#""ok":true"#],
            r#""result":"#,
            r#""result":"wrong","was":"#,
            "is told \"wrong\"",
        ),
        (&[r#""ev":"return""#, r#""op":"set""#], r#""request":"#, r#""request":77"#, "did not ask"),
        (
            &[r#""ev":"vote""#, r#""node":"node-1""#],
            r#""for":"node-0""#,
            r#""for":"node-1""#,
            "of a vote that is not on its disk",
        ),
        (
            &[r#""ev":"sync""#, r#""node":"node-1""#, r#""index":2,"#],
            r#""index":2,"#,
            r#""index":1,"#,
            "acknowledges more than",
        ),
        (&[r#""ev":"commit""#], r#""ev":"commit""#, r#""ev":"comit""#, "unknown ev \"comit\""),
        (&[r#""ev":"append""#], r#""entries""#, r#""entires""#, "wrong entries"),
        (&[r#""ev":"send""#], r#""msg_term":"#, r#""msg_term":-"#, "wrong msg_term"),
    ];
    for (parts, from, to, expected) in cases {
        let position = position_of(&lines, parts);
        let changed = lines[position].replacen(from, to, 1);
        assert_ne!(changed, lines[position], "{from} is in {}", lines[position]);
        let complaints = complaints_after(lines.clone(), position, Some(changed));
        assert!(complaints.contains(expected), "{parts:?}: {complaints}");
    }
}

#[test]
fn a_missing_line_is_noticed() {
    let lines = lines();
    let cases: &[(&[&str], &str)] = &[
        (&[r#""ev":"send""#], "is not under way"),
        (&[r#""ev":"append""#, r#""index":7,"#], "appends entry 8 after entry 6"),
        (&[r#""ev":"invoke""#], "did not ask"),
        (&[r#""ev":"apply""#, r#""index":4,"#], "applies 5 after 3"),
        (&[r#""ev":"vote""#, r#""node":"node-1""#], "of a vote that is not on its disk"),
        (&[r#""ev":"start""#], "in a wrong place"),
    ];
    for (parts, expected) in cases {
        let complaints = complaints_after(lines.clone(), position_of(&lines, parts), None);
        assert!(complaints.contains(expected), "{parts:?}: {complaints}");
    }
}

/// The first line has all that is needed to check a run from given disks, and to run it again.
#[test]
fn a_run_from_given_disks_is_checked_and_repeated() {
    for seed in 0..12 {
        let mut scenario = given_states::with_high_terms(seed);
        scenario.end_at(scenario.until.min(Micros::from_millis(1_500)));
        let trace = trace_of(&scenario);
        assert_eq!(reference_checker::complaints(&trace), [""; 0], "seed {seed}");
        let read = trace_reader::simulated(&trace).expect("it is a trace").expect("its scenario is right");
        assert!(trace_of(&read.scenario) == trace, "seed {seed}");
    }
    let lines: Vec<String> =
        trace_of(&builtin("replicate_figure7_logs_converge")).lines().map(str::to_owned).collect();
    let position = position_of(&lines, &[r#""ev":"append""#, r#""value":"6c""#]);
    let forged = lines[position].replace(r#""value":"6c""#, r#""value":"other""#);
    assert!(complaints_after(lines, position, Some(forged)).contains("entry 10 of term 6 differs"));
}
