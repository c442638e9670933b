//! A recording of a real cluster is a valid trace. An independent checker, which knows only the format, accepts it, and
//! finds the mistake after a line has been changed.

use mini_raft_node::client::ClusterClient;
use mini_raft_node::client::kv::WriteCondition;
use mini_raft_tests::reference_checker;
use rustix::process::Signal;

use crate::fixture::{BlockOn, Launch, TestCluster, eventually, put_once, stderr};

fn write(client: &mut ClusterClient, keys: std::ops::Range<u32>) {
    for number in keys {
        let (key, value) = (format!("k{}", number % 7), format!("v{number}"));
        client.set(&key, value.into(), &WriteCondition::Always).block_on().expect("it is written");
        let condition = if number % 3 == 0 { WriteCondition::Absent } else { WriteCondition::Always };
        client.set(&format!("n{number}"), "x".into(), &condition).block_on().expect("it is written");
        if number % 5 == 0 {
            client.delete(&key, &WriteCondition::Always).block_on().expect("it is deleted");
            // The key exists already.
            let failed = client.set(&format!("n{number}"), "y".into(), &WriteCondition::Absent).block_on();
            assert_eq!(failed.expect("an answer"), None);
        }
    }
}

/// The text to replace and its replacement; `None` removes the line.
type Change<'a> = Option<(&'a str, &'a str)>;

/// Returns the complaints of the independent checker after a change to the trace. A replacement is made in the
/// last line that contains all `parts`. A removal takes the first such line, because nobody can notice that
/// the last one is missing.
fn doctored(trace: &str, parts: &[&str], change: Change) -> String {
    let mut lines: Vec<String> = trace.lines().map(str::to_owned).collect();
    let has_parts = |line: &String| parts.iter().all(|part| line.contains(part));
    let index =
        if change.is_none() { lines.iter().position(has_parts) } else { lines.iter().rposition(has_parts) };
    let index = index.unwrap_or_else(|| panic!("no line has {parts:?}"));
    match change {
        None => drop(lines.remove(index)),
        Some((from, to)) => {
            assert!(lines[index].contains(from), "{from} is in {}", lines[index]);
            lines[index] = lines[index].replacen(from, to, 1);
        }
    }
    reference_checker::complaints(&reference_checker::with_right_end(&lines)).join("\n")
}

#[test]
fn a_recording_of_a_killed_leader_passes_the_checks_and_an_altered_one_fails() {
    let test = TestCluster::start(5, &[]);
    let mut client = test.client();
    write(&mut client, 0..10);
    let mut recorder = test.command(&["record", "--output", "trace.jsonl"]).launch();
    recorder.stderr.until_printed("recording 5 nodes\n");
    write(&mut client, 10..30);
    let leader = test.leader().id;
    test.kill(&leader);
    write(&mut client, 30..45);
    test.spawn(&leader);
    write(&mut client, 45..60);
    test.all_equal();
    recorder.signal(Signal::INT);
    assert!(recorder.exit_status().success());
    let trace = std::fs::read_to_string(test.path("trace.jsonl")).expect("it wrote a file");

    let complaints = reference_checker::complaints(&trace);
    assert!(complaints.is_empty(), "{:#?}", &complaints[..complaints.len().min(8)]);
    let has = |parts: &[&str]| trace.lines().any(|line| parts.iter().all(|part| line.contains(part)));
    let of_leader = format!(r#""node":"{leader}""#);
    for ev in ["view", "crash", "restart", "apply"] {
        assert!(has(&[&format!(r#""ev":"{ev}""#), &of_leader]), "there is no {ev} of {leader}");
    }
    assert!(has(&[r#""ev":"role""#, r#""role":"leader""#]), "another one is elected");
    assert!(has(&[r#""ev":"apply""#, r#""op":"set-if""#, r#""result":false"#]), "a condition failed");

    let cases: &[(&[&str], Change, &str)] = &[
        (&[r#""ev":"commit""#], None, "follows its line"),
        (&[r#""ev":"apply""#, r#""key":"n52""#], Some((r#""index":"#, r#""index":1"#)), "applies 1"),
        (&[r#""ev":"apply""#, r#""key":"n52""#], Some((r#""value":"x""#, r#""value":"z""#)), "another one"),
        (
            &[r#""ev":"send""#, r#""kind":"append-entries-reply""#, r#""success":true"#],
            // More than any log here holds, even if the index was 0.
            Some((r#""match_index":"#, r#""match_index":9000"#)),
            "acknowledges more",
        ),
        (&[r#""ev":"role""#, r#""role":"leader""#], Some((r#""term":"#, r#""term":1"#)), "went back"),
        (&[r#""ev":"append""#, r#""key":"n52""#], Some((r#""value":"x""#, r#""value":"z""#)), "differs"),
        (
            &[r#""ev":"deliver""#, r#""leader_commit":"#],
            Some((r#""leader_commit":"#, r#""leader_commit":1"#)),
            "on its way",
        ),
        (&[r#""ev":"restart""#], Some((r#""term":"#, r#""term":0,"was":"#)), "comes back in term 0"),
    ];
    for (parts, change, expected) in cases {
        let complaints = doctored(&trace, parts, *change);
        assert!(complaints.contains(expected), "{parts:?} {change:?}: {complaints}");
    }
}

#[test]
fn recording_a_stopped_cluster_fails() {
    let test = TestCluster::start(5, &[]);
    test.kill_together(&test.ids());
    let output = test.run(&["record", "--for", "300ms"]);
    let said = stderr(&output);
    assert_eq!(output.status.code(), Some(3), "{said}");
    assert!(said.contains("node-3 sent no events") && said.contains("no node sent its events"), "{said}");
}

#[test]
fn a_recording_does_not_take_keys_or_values_for_node_ids() {
    let test = TestCluster::start(1, &[]);
    let write = put_once("node-6", "node-7").with("idempotency-key", "node-8");
    assert!(test.ask("node-0", &write).status.is_success());
    let trace = eventually("a recording with the write", || {
        test.run(&["record", "--for", "300ms", "--output", "trace"]);
        std::fs::read_to_string(test.path("trace")).ok().filter(|trace| trace.contains("node-8"))
    });
    assert_eq!(trace.lines().next().expect("a line").matches("\"node-").count(), 1, "{trace}");
}
