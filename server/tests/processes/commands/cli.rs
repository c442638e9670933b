//! The command line as a script sees it: exit codes, which output goes where, and stable formats.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::{Command, Stdio};

use mini_raft_node::client::NodeUrl;
use serde_json::Value;

use crate::fixture::{
    Launch, Process, Scratch, TestCluster, code, mini_raft, raw, run, run_with_input, stderr, stdout,
};

const FAILING: &str = r#"{"version":1,"nodes":3,"until_ms":1000,"expect":[{"at_ms":900,"leader":false}]}"#;

#[test]
fn a_scenario_that_meets_its_expectations_exits_0() {
    let output = run(&["sim", "scenarios/initial_election.json"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let text = stdout(&output);
    assert!(text.contains("passed") && text.contains("every property kept"), "{text}");
    assert!(!text.contains('\u{1b}'), "no colour where nobody looks");
    assert_eq!(stderr(&output), "", "no progress where nobody looks");
}

#[test]
fn a_built_in_scenario_needs_no_file() {
    let by_name = run(&["sim", "initial_election", "--format", "json"]);
    let by_file = run(&["sim", "scenarios/initial_election.json", "--format", "json"]);
    assert_eq!(by_name.status.code(), Some(0));
    assert_eq!(stdout(&by_name), stdout(&by_file));
    let list = stdout(&run(&["sim", "--list"]));
    assert!(list.lines().count() >= 15 && list.contains("initial_election"), "{list}");
}

#[test]
fn a_failed_expectation_exits_1_and_is_named() {
    let output = run_with_input(&["sim", "-"], FAILING);
    assert_eq!(output.status.code(), Some(1));
    let text = stdout(&output);
    assert!(text.contains("expect[0].leader: expected no leader, found node-"), "{text}");
}

#[test]
fn a_broken_property_exits_1_unless_it_is_expected() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/without_commit_only_current_term.json");
    let scenario = std::fs::read_to_string(file).expect("the scenario");
    assert_eq!(run_with_input(&["sim", "-"], &scenario).status.code(), Some(0));
    let mut unexpected: Value = serde_json::from_str(&scenario).expect("JSON");
    unexpected["expect"] = Value::Array(vec![]);
    let output = run_with_input(&["sim", "-", "--format", "json"], &unexpected.to_string());
    assert_eq!(output.status.code(), Some(1));
    let report: Value = serde_json::from_str(&stdout(&output)).expect("JSON");
    assert_eq!(report["ok"], false);
    assert!(
        report["violations"]
            .as_array()
            .expect("a list")
            .iter()
            .any(|it| it["property"] == "state-machine-safety")
    );
}

#[test]
fn bad_input_exits_2_and_every_mistake_is_named() {
    let bad = r#"{"version":1,"nodes":3,"until_ms":10,"steps":[{"at_ms":1,"do":"explode"},{"at_ms":99,"do":"heal"}]}"#;
    let output = run_with_input(&["sim", "-"], bad);
    assert_eq!(output.status.code(), Some(2));
    let text = stderr(&output);
    assert!(text.contains("steps[0].do: unknown action \"explode\", one of crash,"), "{text}");
    assert!(text.contains("steps[1].at_ms: expected a number from 0 to 10, found the number 99"), "{text}");
    assert_eq!(stdout(&output), "");
}

#[test]
fn help_names_only_flags_that_the_command_has() {
    for command in ["demo", "health"] {
        let text = stdout(&run(&[command, "--help"]));
        assert!(text.contains("--client-token-file") && !text.contains("--dir"), "{text}");
    }
    assert!(stdout(&run(&["status", "--help"])).contains("what the cluster in --dir"));
}

/// The shell may have put the name of a file there.
#[test]
fn a_wrong_argument_does_not_steer_the_terminal() {
    let output = run(&["sim", "default", "\u{202e}\u{9b}2J"]);
    assert_eq!(output.status.code(), Some(2));
    let text = stderr(&output);
    assert!(text.contains("\\u{202e}\\u{9b}2J"), "{text:?}");
    assert!(!text.contains(['\u{202e}', '\u{9b}']), "{text:?}");
}

#[test]
fn wrong_arguments_and_files_exit_2() {
    let cases: &[&[&str]] = &[
        &[],
        &["simulate"],
        &["sim"],
        &["sim", "no/such/file.json"],
        &["sim", "."],
        &["sim", "initial_election", "--seed", "-1"],
        &["sim", "initial_election", "--until-ms", "NaN"],
        &["sim", "initial_election", "--until-ms", "3600001"],
        &["sim", "initial_election", "--format", "xml"],
        &["sim", "initial_election", "--trace", "no/such/folder/t.jsonl"],
        &["sim", "initial_election", "--messages", "no/such/folder/m.jsonl"],
        &["sim", "initial_election", "--trace", "-", "--messages", "-"],
        &["rules", "--format", "yaml"],
    ];
    for args in cases {
        let output = run(args);
        assert_eq!(output.status.code(), Some(2), "{args:?}");
        assert!(!stderr(&output).is_empty() && stdout(&output).is_empty(), "{args:?}");
    }
    for args in [&["sim", "no/such/file.json", "--format", "json"][..], &["simulate", "--format=json"]] {
        let output = run(args);
        let error: Value = serde_json::from_str(&stderr(&output)).expect("one JSON object");
        assert_eq!((output.status.code(), &error["exit"]), (Some(2), &2.into()), "{error}");
        assert!(error["error"].as_str().is_some_and(|text| !text.is_empty()), "{error}");
    }
    let not_text = run_with_input(&["sim", "-"], "\u{0}");
    assert_eq!(not_text.status.code(), Some(2));
}

/// A negative number is a wrong value, not an unknown option.
#[test]
fn a_wrong_number_is_refused_with_the_valid_range() {
    let cases = [
        ("--until-ms", "-5", "not a number of milliseconds from 0 to 3600000"),
        ("--until-ms", "soon", "not a number of milliseconds from 0 to 3600000"),
        ("--seed", "-1", "not a whole number from 0 to 18446744073709551615"),
        ("--seed", "1.5", "not a whole number from 0 to 18446744073709551615"),
    ];
    for (option, value, right) in cases {
        let output = run(&["sim", "initial_election", option, value]);
        let text = stderr(&output);
        assert!(text.contains(&format!("invalid value '{value}'")) && text.contains(right), "{text}");
    }
}

#[test]
fn the_report_uses_singular_and_plural_correctly() {
    let one = r#"{"version":1,"nodes":3,"until_ms":3000}"#;
    let text = stdout(&run_with_input(&["sim", "-"], one));
    assert!(text.contains("; 1 entry committed"), "{text}");
}

#[test]
fn the_json_report_has_its_fields() {
    let output = run(&["sim", "initial_election", "--seed", "7", "--until-ms", "400", "--format", "json"]);
    let report: Value = serde_json::from_str(&stdout(&output)).expect("one JSON value");
    let fields = [
        "scenario",
        "seed",
        "until_ms",
        "events",
        "hash",
        "leader",
        "term",
        "committed",
        "expectations",
        "violations",
        "ok",
    ];
    for field in fields {
        assert!(!report[field].is_null(), "{field} is missing: {report}");
    }
    assert_eq!((&report["seed"], &report["until_ms"]), (&7.into(), &400.into()));
    assert!(stderr(&output).contains("left out"), "expectations after the new end are told of");
}

/// The name of a scenario from somebody else must not change the terminal's colours, or reverse the text after it.
#[test]
fn the_name_of_a_scenario_cannot_steer_a_terminal() {
    let name = "a\u{9b}31m\u{202e}b";
    let scenario =
        serde_json::json!({ "version": 1, "name": name, "nodes": 3, "until_ms": 1000 }).to_string();
    let text = stdout(&run_with_input(&["sim", "-"], &scenario));
    assert!(text.starts_with(r"a\u{9b}31m\u{202e}b"), "{text:?}");
    let json = stdout(&run_with_input(&["sim", "-", "--format", "json"], &scenario));
    assert!(!json.contains(['\u{9b}', '\u{202e}']), "{json:?}");
    assert_eq!(serde_json::from_str::<Value>(&json).expect("JSON")["scenario"], name);
}

#[test]
fn a_trace_goes_to_a_file_or_to_standard_output() {
    let scratch = Scratch::new("a_trace_goes_to_a_file.jsonl");
    let to_file = run(&["sim", "initial_election", "--format", "json", "--trace", scratch.path()]);
    let to_stdout = run(&["sim", "initial_election", "--format", "json", "--trace", "-"]);
    let trace = std::fs::read_to_string(scratch.path()).expect("the trace");
    assert_eq!(stdout(&to_stdout), trace);
    assert_eq!(stderr(&to_stdout), stdout(&to_file), "the report goes where the trace does not");
    let end: Value = serde_json::from_str(trace.lines().last().expect("a line")).expect("JSON");
    let report: Value = serde_json::from_str(&stdout(&to_file)).expect("JSON");
    assert_eq!((&end["hash"], &end["events"]), (&report["hash"], &report["events"]));
}

#[test]
fn the_messages_of_a_run_go_to_a_file_or_to_standard_output() {
    let scratch = Scratch::new("the_messages_of_a_run.jsonl");
    let to_file = run(&["sim", "initial_election", "--messages", scratch.path()]);
    let to_stdout = run(&["sim", "initial_election", "--messages", "-"]);
    assert_eq!(stdout(&to_stdout), std::fs::read_to_string(scratch.path()).expect("the log"));
    assert_eq!(stderr(&to_stdout), stdout(&to_file), "the report goes where the log does not");
    let (report, _) = mini_raft_audit::History::read(&to_stdout.stdout, Default::default()).expect("a log");
    assert!(report.messages > 0 && report.findings.is_empty(), "{report:?}");
}

#[test]
fn a_reader_that_goes_away_is_not_an_error() {
    let args = ["sim", "client_progress_in_majority", "--trace", "-", "--format", "json"];
    let (mut reader, writer) = std::io::pipe().expect("a pipe");
    let beginning = std::thread::spawn(move || reader.read_exact(&mut [0; 64]));
    let output = Process::spawn(mini_raft(&args).stdout(writer).stderr(Stdio::piped())).output();
    beginning.join().expect("no panic").expect("a beginning");
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let report: Value = serde_json::from_str(&stderr(&output)).expect("the report is whole");
    assert_eq!(report["ok"], true);
}

#[test]
fn the_rules_are_listed() {
    let rules: Value = serde_json::from_str(&stdout(&run(&["rules", "--format", "json"]))).expect("JSON");
    let rules = rules.as_array().expect("a list");
    assert!(rules.len() > 20);
    for rule in rules {
        for field in ["name", "kind", "section", "about"] {
            assert!(rule[field].as_str().is_some_and(|text| !text.is_empty()), "{rule}");
        }
        assert!(["safety", "client", "liveness"].contains(&rule["kind"].as_str().expect("a kind")));
    }
    let text = stdout(&run(&["rules"]));
    assert_eq!(text.lines().count(), rules.len());
}

/// A running `mini-raft lab`. Dropping it ends the process.
struct Lab {
    program: Process,
    /// The port that it prints; `None` if it was built without the page.
    port: Option<String>,
}

impl Lab {
    fn started(mut command: Command) -> Lab {
        let program = command.launch();
        let said = program.stdout.first_line();
        let port = said.split("http://127.0.0.1:").nth(1).and_then(|rest| rest.split(' ').next());
        Lab { port: port.map(str::to_owned), program }
    }

    /// Whether it was built without the page. Checks that it then says what to do, and skips the test.
    fn has_no_page(&mut self) -> bool {
        if self.port.is_some() {
            return false;
        }
        let output = self.program.output();
        assert!(code(&output) == 2 && stderr(&output).contains("make build"), "{output:?}");
        mini_raft_tests::skip("the program was built without the page: run `make build` first");
        true
    }

    fn connect(&self) -> TcpStream {
        let port = self.port.as_ref().expect("it has the page");
        raw::connect(&NodeUrl::local(port.parse().expect("a port")))
    }
}

#[test]
fn the_laboratory_serves_the_page_without_a_cluster() {
    let mut lab = Lab::started(mini_raft(&["lab", "--port", "0", "--no-open"]));
    if lab.has_no_page() {
        return;
    }
    let mut connection = lab.connect();
    connection
        .write_all(b"GET / HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n\r\n")
        .expect("it reads");
    let answer = raw::until_closed(&mut connection);
    assert!(answer.starts_with("HTTP/1.1 200") && answer.contains("<title>Mini-Raft"), "{answer}");
    let (head, _) = answer.split_once("\r\n\r\n").expect("a head and a body");
    for header in ["content-security-policy: frame-ancestors 'self'", "x-content-type-options: nosniff"] {
        assert!(head.contains(header), "{head}");
    }
    // With this header, the page would look for a cluster.
    assert!(!head.contains("served-by"), "{head}");

    let port = lab.port.as_ref().expect("it has the page");
    let second = run(&["lab", "--port", port, "--no-open"]);
    assert_eq!(second.status.code(), Some(2));
    assert!(stderr(&second).contains(&format!("port {port} is in use")), "{}", stderr(&second));
    assert!(stderr(&second).contains("--port"), "{}", stderr(&second));
}

/// Other systems do not look for the browser on the `PATH`, so the test would open a real one.
#[test]
#[cfg(target_os = "linux")]
fn the_laboratory_opens_the_browser_and_ends_although_that_stays_connected() {
    use std::fs::Permissions;
    use std::os::unix::fs::PermissionsExt;

    use rustix::process::Signal;

    let folder = tempfile::tempdir().expect("a folder");
    let (browser, opened) = (folder.path().join("xdg-open"), folder.path().join("opened"));
    // The script renames the file after writing it, so that the test never reads half an address.
    let script = "#!/bin/sh\necho \"$1\" >\"$0.new\"\n/bin/mv \"$0.new\" \"${0%/*}/opened\"\n";
    std::fs::write(&browser, script).expect("a file");
    std::fs::set_permissions(&browser, Permissions::from_mode(0o755)).expect("it is ours");
    let mut command = mini_raft(&["lab", "--port", "0"]);
    command.env("PATH", folder.path());
    let mut lab = Lab::started(command);
    if lab.has_no_page() {
        return;
    }
    crate::fixture::until("the browser", || opened.exists());
    let address = std::fs::read_to_string(&opened).expect("UTF-8");
    assert_eq!(address.trim(), format!("http://127.0.0.1:{}", lab.port.as_ref().expect("it has the page")));

    let _silent = lab.connect();
    lab.program.signal(Signal::INT);
    assert!(lab.program.exit_status().success());
}

#[test]
#[cfg(windows)]
fn commands_that_run_real_nodes_say_which_systems_can() {
    for command in ["node", "start", "stop", "demo", "chaos"] {
        let output = run(&[command]);
        assert!(!output.status.success(), "{command}");
        assert!(stderr(&output).contains("need Linux, macOS or WSL"), "{command}: {}", stderr(&output));
    }
}

#[test]
fn the_help_lists_the_commands_in_groups() {
    let help = stdout(&run(&["--help"]));
    let commands_under = |heading: &str| -> Vec<&str> {
        let lines = help.lines().skip_while(|line| *line != heading).take_while(|line| !line.is_empty());
        let names = lines.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
        names.filter(|name| !name.is_empty()).collect()
    };
    assert_eq!(commands_under("Learn:"), ["lab", "demo", "sim", "rules"], "{help}");
    assert!(commands_under("Use a cluster:").contains(&"set"), "{help}");
    assert!(commands_under("Run a cluster:").contains(&"recover"), "{help}");
    assert!(commands_under("Test:").contains(&"audit"), "{help}");
    assert_eq!(commands_under("Other:"), ["completions", "help"], "a new command needs a group: {help}");
}

#[test]
fn an_error_names_the_empty_variable_that_causes_it() {
    let test = TestCluster::unstarted(0);
    for name in ["MINI_RAFT_URL", "MINI_RAFT_CLIENT_TOKEN_FILE", "MINI_RAFT_CA_FILE"] {
        let error = stderr(&test.command(&["get", "city", "--dir", "cluster"]).env(name, "").run());
        assert!(error.contains(&format!("{name}, which is empty")), "{error}");
    }
}
