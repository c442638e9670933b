//! Tests of the judge: each kind of check in small worlds, and that nothing but the run matters.

use std::assert_matches;

use mini_raft_protocol::{NodeId, Term};

use super::*;
use crate::checked_run::Run;
use crate::cluster::EventKind;
use crate::scenario::{EntryIs, Scenario};
use crate::servers::log_of;

/// A run of three nodes with these steps, whose judge watches for the condition. node-0 leads from 10 ms on.
fn run(steps: &str, condition: &str) -> Run {
    let text = format!(
        r#"{{"version":1,"nodes":3,"until_ms":9000,
            "steps":[{{"at_ms":10,"do":"timeout","node":"node-0"}}{steps}],"expect":[{condition}]}}"#
    );
    let mut scenario =
        Scenario::from_json(&text).unwrap_or_else(|mistakes| panic!("{condition}: {mistakes}"));
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
    run.watch_for(scenario.expect.remove(0).checks);
    run
}

fn standing(steps: &str, condition: &str, until_ms: u64) -> Standing {
    let mut run = run(steps, condition);
    run.run_until(Micros::from_millis(until_ms), &mut Vec::new());
    run.standing(0).expect("there is a judge")
}

fn is_met(steps: &str, condition: &str) -> bool {
    matches!(standing(steps, condition, 3_000), Standing::Met(_))
}

const SET: &str = r#",{"at_ms":500,"do":"set","client":"c","key":"x","value":"1"}"#;
const CRASH: &str = r#",{"at_ms":600,"do":"crash","node":"node-2"}"#;
const RESTART: &str = r#",{"at_ms":1000,"do":"restart","node":"node-2"}"#;

#[test]
fn states_are_seen_when_they_come_true() {
    for (condition, since) in [
        (r#"{"leaders":0}"#, 0),
        (r#"{"running":3}"#, 0),
        (r#"{"running":2}"#, 600_000),
        (r#"{"running":["node-1","node-0"]}"#, 600_000),
        (r#"{"entry":{"on":0}}"#, 0),
    ] {
        assert_eq!(standing(CRASH, condition, 2_000), Standing::Met(Micros(since)), "{condition}");
    }
    for (condition, expected) in [
        (r#"{"leaders":2}"#, true),
        (r#"{"running":1}"#, true),
        (r#"{"running":["node-0"]}"#, true),
        (r#"{"entry":{"key":"x","on":3}}"#, false),
        (r#"{"entry":{"key":"x","value":"1","index":2,"term":1,"on":3}}"#, false),
        (r#"{"entry":{"key":"x","value":"2","on":1}}"#, true),
        (r#"{"entry":{"key":"x","times":2,"on":1}}"#, true),
        (r#"{"entry":{"index":9,"on":1}}"#, true),
    ] {
        assert_eq!(is_met(SET, condition), !expected, "{condition}");
    }
}

/// A crashed node's log is the one on its disk.
#[test]
fn the_log_of_a_crashed_node_counts() {
    let steps = [SET, CRASH].concat();
    let condition = r#"{"then":[{"running":2},{"entry":{"key":"x","on":3}}]}"#;
    assert!(is_met(&steps, condition));
}

#[test]
fn an_event_is_known_by_its_fields() {
    for (event, expected) in [
        (r#"{"ev":"crash"}"#, true),
        (r#"{"ev":"crash","node":"node-2"}"#, true),
        (r#"{"ev":"crash","node":["node-0","node-2"]}"#, true),
        (r#"{"ev":"crash","node":["node-0","node-1"]}"#, false),
        (r#"{"ev":"restart"}"#, false),
        (r#"{"ev":"apply","index":2,"command":{"key":"x"}}"#, true),
        (r#"{"ev":"apply","command":{"key":"y"}}"#, false),
        (r#"{"ev":"role","role":"leader","term":1}"#, true),
        (r#"{"ev":"role","role":"leader","term":2}"#, false),
        (r#"{"ev":"deliver","kind":"append-entries","to":"node-1"}"#, true),
        (r#"{"ev":"return","ok":true,"served_by":"node-0"}"#, true),
    ] {
        let condition = format!(r#"{{"event":{event}}}"#);
        assert_eq!(is_met(&[SET, CRASH].concat(), &condition), expected, "{condition}");
    }
}

#[test]
fn a_sequence_needs_its_order() {
    let steps = [SET, CRASH].concat();
    let (set, crash) = (r#"{"event":{"ev":"return"}}"#, r#"{"event":{"ev":"crash"}}"#);
    assert!(is_met(&steps, &format!(r#"{{"then":[{set},{crash}]}}"#)));
    assert!(!is_met(&steps, &format!(r#"{{"then":[{crash},{set}]}}"#)));
    // One event is not two.
    assert!(!is_met(&steps, &format!(r#"{{"then":[{crash},{crash}]}}"#)));
    assert!(is_met(&steps, &format!(r#"{{"all":[{crash},{set}]}}"#)));
    assert!(is_met(&steps, &format!(r#"{{"any":[{{"leaders":2}},{set}]}}"#)));
}

/// The check of a `while` restarts whenever its guard has stopped being true.
#[test]
fn an_interrupted_condition_starts_again() {
    let steps = [CRASH, RESTART].concat();
    let two_run = |span| format!(r#"{{"while":{{"running":2}},"for_ms":{span}}}"#);
    assert_eq!(standing(&steps, &two_run(400), 3_000), Standing::Met(Micros(1_000_000)));
    assert!(!is_met(&steps, &two_run(401)));
    // From 0 to 600 ms and from 1000 ms on.
    let all_run = r#"{"while":{"running":3},"for_ms":700}"#;
    assert_eq!(standing(&steps, all_run, 3_000), Standing::Met(Micros(1_700_000)));
    let quiet = r#"{"while":{"not":{"event":{"ev":"crash"}}},"for_ms":700}"#;
    assert_eq!(standing(&steps, quiet, 3_000), Standing::Met(Micros(1_300_000)));
}

#[test]
fn a_condition_fails_once_it_cannot_be_met() {
    let condition = r#"{"event":{"ev":"restart"},"not":{"event":{"ev":"crash"}}}"#;
    let standing = standing(&[CRASH, RESTART].concat(), &format!(r#"{{"all":[{condition}]}}"#), 3_000);
    let Standing::Failed(unmet) = standing else { panic!("{standing:?}") };
    assert_eq!(unmet.to_string(), "expected no event crash, found it at 600.000 ms");
}

/// An unmet condition is reported with its moment.
#[test]
fn the_missing_part_is_named() {
    for (condition, expected) in [
        (
            r#"{"event":{"ev":"vote","node":"node-0","term":9}}"#,
            r#"expected an event vote (node: "node-0", term: 9), found none"#,
        ),
        (
            r#"{"then":[{"event":{"ev":"crash"}},{"event":{"ev":"restart"}}]}"#,
            "expected an event restart, found none since 600.000 ms",
        ),
        (r#"{"then":[{"event":{"ev":"crash"}},{"running":1}]}"#, "expected 1 running node, found 2"),
        (
            r#"{"while":{"running":2},"for_ms":5000}"#,
            "expected a wait of 5000.000 ms, found a shorter one since 600.000 ms",
        ),
        (
            r#"{"any":[{"leaders":3},{"running":0}]}"#,
            "expected 3 leaders or 0 running nodes, found nothing of it",
        ),
        (r#"{"entry":{"key":"x","on":2}}"#, r#"expected 2 logs with an entry of key "x", found 0"#),
    ] {
        let Standing::Open(unmet) = standing(CRASH, condition, 3_000) else { panic!("{condition}") };
        assert_eq!(unmet.to_string(), expected, "{condition}");
    }
}

/// A judge knows the same however the run was moved: in one go, in small pieces, or from a checkpoint.
#[test]
fn a_verdict_does_not_depend_on_how_the_run_reached_a_moment() {
    let steps = [SET, CRASH, RESTART].concat();
    let condition =
        r#"{"then":[{"for_ms":333},{"while":{"running":3},"for_ms":777},{"leader":true},{"for_ms":11}]}"#;
    let expected = standing(&steps, condition, 3_000);
    assert_matches!(expected, Standing::Met(_));
    for stride in [1, 7, 250] {
        let mut run = run(&steps, condition);
        while run.now() < Micros::from_millis(3_000) {
            run = run.clone();
            run.run_until(run.now() + Micros::from_millis(stride), &mut Vec::new());
        }
        assert_eq!(run.standing(0), Some(expected.clone()), "in steps of {stride} ms");
    }
}

/// Every kind of line can be looked for, by all its fields that are one value.
#[test]
fn every_line_of_a_trace_can_be_looked_for() {
    const UNKNOWN: [&str; 4] = ["t_us", "digest", "detail", "step"];
    let mut seen: Vec<String> = Vec::new();
    for name in
        ["snapshot_to_lagging_follower", "persist_empty_disk_is_new_node", "read_lease_beyond_drift_bound"]
    {
        let scenario = crate::scenario::builtin(name).expect("it is in the library").scenario();
        let mut events = Vec::new();
        Run::new(scenario.setup.clone(), scenario.moments(), &mut events)
            .run_until(scenario.until, &mut events);
        for event in &events {
            let Some(serde_json::Value::Object(mut line)) = crate::trace::line_of(event) else { continue };
            line.retain(|name, value| !value.is_array() && !value.is_object() && !UNKNOWN.contains(&&**name));
            let names: Vec<&str> = line.keys().map(String::as_str).collect();
            let kind = format!("{} {} {}", line["ev"], line.get("kind").unwrap_or_default(), names.join(" "));
            if seen.contains(&kind) || line["ev"] == "append" || line["ev"] == "skipped" {
                continue;
            }
            seen.push(kind);
            let wanted = format!(r#"{{"event":{}}}"#, serde_json::Value::Object(line));
            let text = format!(r#"{{"version":1,"nodes":5,"until_ms":1,"expect":[{wanted}]}}"#);
            let scenario =
                Scenario::from_json(&text).unwrap_or_else(|mistakes| panic!("{wanted}: {mistakes}"));
            let [Check::Event(wanted)] = &scenario.expect[0].checks[..] else { panic!("{wanted}") };
            assert!(is_like(wanted, event), "{wanted}");
        }
    }
    assert!(seen.len() > 30, "{seen:?}");
}

/// The searches in the logs continue from step to step. After any fault, they agree with a new look at the world.
#[test]
fn entries_and_voters_are_judged_as_by_a_whole_search() {
    let entry = |key: Option<&str>, term: Option<u64>, times, on| {
        let key = key.map(str::to_owned);
        Check::Entry(EntryIs { index: None, term: term.map(Term), key, value: None, times, on })
    };
    let mut checks = vec![Check::Voter(NodeId(0)), Check::Voter(NodeId(3))];
    for on in 1..3 {
        checks.extend([entry(None, None, 4, on), entry(None, Some(2), 2, on), entry(Some("x"), None, 1, on)]);
    }
    let mut has_changed = vec![false; checks.len()];
    for seed in 0..16 {
        let scenario = crate::swarm::random_scenario(seed);
        let mut events = Vec::new();
        let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
        run.watch_for(checks.clone());
        let at_start: Vec<bool> = run.judges().iter().map(Judge::holds).collect();
        while run.now() < scenario.until && run.step(&mut events) {
            // The whole search is slow, and most steps have nothing but messages.
            let is_message = |event: &Event| {
                matches!(
                    event.kind,
                    EventKind::Send { .. } | EventKind::Deliver { .. } | EventKind::Drop { .. }
                )
            };
            if events.drain(..).all(|event| is_message(&event)) {
                continue;
            }
            for (position, judge) in run.judges().iter().enumerate() {
                let holds = judge.check().judge(run.world(), &[]).is_ok();
                assert_eq!(judge.holds(), holds, "seed {seed}, at {}: {:?}", run.now(), judge.check());
                has_changed[position] |= holds != at_start[position];
            }
        }
    }
    assert!(has_changed.iter().all(|changed| *changed), "{has_changed:?}");
}

/// Otherwise, the time of a run would grow with the square of its length.
#[test]
fn a_judge_reads_each_entry_of_a_log_once() {
    for condition in [
        r#"{"not":{"entry":{"value":"never","on":1}}}"#,
        r#"{"not":{"voter":"node-1"}}"#,
        // Each message restarts the guarded condition.
        r#"{"while":{"not":{"event":{"ev":"send"}}},"entry":{"value":"never","on":1}}"#,
    ] {
        let text = format!(
            r#"{{"version":1,"nodes":3,"until_ms":5000,"config":{{"snapshot_every":0}},
                "clients":[{{"id":"c","every_ms":20}}],"expect":[{condition}]}}"#
        );
        let mut scenario = Scenario::from_json(&text).expect("a scenario");
        let mut run = Run::new(scenario.setup.clone(), Vec::new(), &mut Vec::new());
        run.watch_for(scenario.expect.remove(0).checks);
        run.run_until(scenario.until, &mut Vec::new());
        let entries: u64 = run.world().machines().iter().map(|machine| log_of(machine).last().index.0).sum();
        assert!(entries > 100, "{entries}");
        assert_eq!(run.judges()[0].searches.entries_read(), entries, "{condition}");
    }
}
