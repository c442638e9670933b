//! The interface on which scripts rely: every flag, and every field of the JSON output. New ones may be added; none may
//! disappear or change its form.

use serde_json::Value;

use crate::fixture::{STEADY, TestCluster, run, stderr, stdout};

/// The flags of each command, as its help names them.
const FLAGS: &[(&str, &str)] = &[
    ("start", "--nodes --base-port --dir --timeout --format --tls"),
    ("stop", "--dir --timeout --format"),
    (
        "node",
        "--config --id --listen --peers --data --cluster --peer-secret-file --election-timeout-ms --heartbeat-ms \
         --snapshot-every --max-connections --max-proposals --max-watchers --lease-reads-drift-percent --enable-chaos \
         --new-cluster --join --log-format --log-filter --advertise-url --quota --tls-cert-file --tls-key-file \
         --tls-ca-file",
    ),
    ("status", "--dir --url --format"),
    ("health", "--url --ready --timeout --format"),
    ("watch", "--dir --url --interval --once --ascii --format"),
    ("demo", "--auto --base-port --format"),
    ("set", "--dir --url --timeout --format"),
    ("get", "--consistency --dir --url --timeout --format"),
    ("delete", "--dir --url --timeout --format"),
    ("cas", "--expect --expect-absent --dir --url --timeout --format"),
    ("list", "--limit --dir --url --timeout --format"),
    ("backup", "--dir --url --ca-file --timeout --format"),
    ("recover", "--data --id --format"),
    ("members", "--add --remove --learner --dir --url --timeout --format"),
    ("transfer", "--dir --url --timeout --format"),
    ("snapshot", "--dir --url --timeout --format"),
    ("inspect", "--entries --format"),
    ("bench", "--work --clients --for --keys --value-bytes --dir --url --timeout --format"),
    ("chaos", "--dir --for --faults --seed --format"),
    ("record", "--dir --url --for --output --format"),
    ("sim", "--seed --until-ms --trace --messages --format --list"),
    ("check", "--random --seeds --jobs --without --minimize --output --format"),
    ("mutants", "--rule --seeds --jobs --output --format"),
    ("rules", "--format"),
    ("audit", "--go-test --run --mapping --output --open --format --repeat --nodes --for"),
];

/// A command on a running cluster, its exit code, and the fields of its answer. `nodes:id` is the field `id` of the
/// items in the list `nodes`; `:key` is a field of the items if the answer itself is a list.
const ANSWERS: &[(&[&str], i32, &str)] = &[
    (&["set", "a", "1"], 0, "key ok how index term served_by"),
    (&["get", "a"], 0, "key found value mod_index served_by index term"),
    (&["get", "b"], 1, "key found"),
    (&["cas", "a", "2", "--expect", "1"], 0, "key ok how index term served_by"),
    (&["cas", "a", "2", "--expect", "1"], 1, "key ok"),
    (&["list"], 0, ":key :value :mod_index"),
    (&["delete", "a"], 0, "key ok how index term served_by"),
    (&["delete", "a"], 1, "key found"),
    (
        &["status"],
        0,
        "leader term healthy nodes:id nodes:url nodes:pid nodes:reachable nodes:member nodes:lost_disk nodes:role \
         nodes:term nodes:commit_index nodes:last_applied nodes:last_index nodes:snapshot_index",
    ),
    (&["watch", "--once"], 0, "time leader term healthy nodes:id nodes:commit_index"),
    (&["members"], 0, "voters learners index"),
    (&["members", "--remove", "node-2"], 0, "voters learners index"),
    (&["members", "--add", "node-2"], 0, "voters learners index"),
    (&["transfer"], 0, "leader term"),
    (&["snapshot"], 0, "node index term"),
    (
        &["bench", "--for", "100ms", "--clients", "1"],
        0,
        "clients seconds requests failures requests_per_second mean_ms p50_ms p90_ms p99_ms max_ms",
    ),
    (&["record", "--for", "300ms", "--output", "/dev/null"], 0, "lines nodes silent"),
    (&["backup", "kv.backup"], 0, "file bytes cluster index keys"),
    (&["recover", "kv.backup", "--data", "new"], 0, "data cluster node index keys source"),
    (&["start"], 0, "dir leader term started failed nodes:id nodes:url"),
    (&["stop"], 0, "stopped killed not_running"),
    (&["stop"], 0, "stopped killed not_running"),
];

#[test]
fn every_command_still_has_its_flags() {
    for (command, flags) in FLAGS {
        let help = stdout(&run(&["help", command]));
        let is_there = |flag: &&str| help.lines().any(|line| names(line).any(|name| name == *flag));
        let missing: Vec<&str> = flags.split(' ').filter(|flag| !is_there(flag)).collect();
        assert!(missing.is_empty(), "{command} has no {missing:?}:\n{help}");
    }
}

/// The flags that a line of the help names: `-o, --output <FILE>` has `-o` and `--output`.
fn names(line: &str) -> impl Iterator<Item = &str> {
    let flags = line.split(", ").map(str::trim_start).take_while(|name| name.starts_with('-'));
    flags.filter_map(|flag| flag.split([' ', '[', '=']).next())
}

#[test]
fn every_answer_still_has_its_exit_code_and_its_fields() {
    let test = TestCluster::new(0);
    let ask = |args: &[&str]| test.run(&[args, &["--format", "json"]].concat());
    test.done(&["start", "--nodes", "3", "--base-port", "0", "--", STEADY]);
    for (args, code, fields) in ANSWERS {
        let output = ask(args);
        assert_eq!(output.status.code(), Some(*code), "{args:?}: {}", stderr(&output));
        let answer: Value = serde_json::from_str(&stdout(&output)).expect("one JSON value");
        for field in fields.split_whitespace() {
            let (list, field) =
                field.split_once(':').map_or((None, field), |(list, field)| (Some(list), field));
            let holder = match list {
                None => &answer,
                Some("") => &answer[0],
                Some(list) => &answer[list][0],
            };
            assert!(holder.get(field).is_some(), "{args:?} has no {field}: {answer}");
        }
    }
    let error: Value = serde_json::from_str(&stderr(&ask(&["get", "a"]))).expect("one JSON value");
    assert_eq!((&error["outcome"], &error["exit"]), (&"not_applied".into(), &3.into()), "{error}");
}
