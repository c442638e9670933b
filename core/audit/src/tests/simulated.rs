//! The simulator proves the judge: correct Raft raises no alarm, and `revealed.md` lists the left-out rules that do.

use std::collections::BTreeMap;

use mini_raft_course::counterexample::{Aim, stored};
use mini_raft_protocol::Rule;
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::{self, Scenario};
use mini_raft_sim::scenario_runner::play;
use mini_raft_sim::swarm::{random_scenario, random_scenario_without};
use mini_raft_sweep::short_or_full;

use super::{audit, audit_with};
use crate::MessageWriter;

/// Moves sends later and deliveries earlier, as a recorder may see them. Nothing passes a crash or a restart, and no
/// message arrives before it is sent.
fn shuffled(log: &str, seed: u64) -> String {
    fn id(line: &str) -> Option<&str> {
        line.split_once("\"id\":")?.1.split(',').next()
    }
    let mut rng = Rng::new(seed);
    let reach = [3, 10, 100][rng.below(3) as usize];
    let mut lines: Vec<(&str, Option<&str>)> = log.lines().map(|line| (line, id(line))).collect();
    for _ in 0..lines.len() {
        let mut position = rng.below(lines.len() as u64) as usize;
        let (line, id) = lines[position];
        let is_send = line.contains(r#""ev":"send""#);
        // A client sees its own events when they happen.
        let is_of_server = line.contains(if is_send { r#""src":"node-"# } else { r#""dest":"node-"# });
        for _ in 0..if is_of_server { rng.below(reach) } else { 0 } {
            let next = if is_send { position + 1 } else { position - 1 };
            match lines.get(next) {
                Some((other, other_id))
                    if *other_id != id && (other_id.is_some() || other.contains("\"apply\"")) => {}
                _ => break,
            }
            lines.swap(position, next);
            position = next;
        }
    }
    lines.iter().flat_map(|(line, _)| [line, "\n"]).collect()
}

/// Gives the shuffled lines the times of `log` in order, as a recorder does that reads the clock when it writes.
fn with_times_of(log: &str, shuffled: &str) -> String {
    let times = log.lines().filter_map(|line| line.split_once(','));
    let events = shuffled.lines().filter_map(|line| line.split_once(','));
    times.zip(events).flat_map(|((time, _), (_, event))| [time, ",", event, "\n"]).collect()
}

fn raises_no_alarm(scenario: &Scenario) {
    let log = MessageWriter::log_of(scenario);
    let shuffled = shuffled(&log, scenario.setup.seed);
    let timed_late = with_times_of(&log, &shuffled);
    for (how, log) in [("as it ran", &log), ("shuffled", &shuffled), ("shuffled and timed late", &timed_late)]
    {
        let report = match audit_with(log.as_bytes(), "{}") {
            // Early in a run, times that are this far out of order can look like a new start. Only a log without a
            // finding is refused.
            Err(error) if *log == shuffled && error.problem.contains("starts again") => continue,
            report => report.unwrap_or_else(|error| panic!("{}, {how}: {error}", scenario.name)),
        };
        assert_eq!(report.findings, [], "{}, {how}", scenario.name);
        // These would mean that the judge has stopped looking.
        for reason in ["reply_to", "contradict", "may bring", "could mark", "after its crash", "differently"]
        {
            assert!(
                !report.unchecked.concat().contains(reason),
                "{}, {how}: {:?}",
                scenario.name,
                report.unchecked
            );
        }
    }
}

/// `MINI_RAFT_AUDIT_RUNS=2000` raises the number of runs.
#[test]
fn random_runs_of_correct_raft_raise_no_alarm() {
    let runs = std::env::var_os("MINI_RAFT_AUDIT_RUNS").and_then(|runs| runs.to_str()?.parse().ok());
    (0..runs.unwrap_or(short_or_full(4, 20))).for_each(|seed| raises_no_alarm(&random_scenario(seed)));
}

#[test]
fn the_library_raises_no_alarm_where_rafts_guarantees_hold() {
    for mut scenario in scenario::library().iter().map(|builtin| builtin.scenario()) {
        if short_or_full(true, false) {
            scenario.end_at(scenario.until.min(Micros::from_millis(3_000)));
        }
        if scenario.setup.without.is_empty() && play(&scenario, |_| ()).violations.is_empty() {
            raises_no_alarm(&scenario);
        }
    }
}

/// Such a refusal does not repeat the round of its request.
#[test]
fn the_refusal_of_an_old_terms_request_names_that_request() {
    let json = include_str!("../../../../tests/scenarios/read_index_ignores_rounds_of_earlier_terms.json");
    let scenario = Scenario::from_json(json).expect("a scenario");
    let log = MessageWriter::log_of(&scenario);
    let refusals: Vec<&str> = log.lines().filter(|line| line.contains(r#""success":false"#)).collect();
    assert!(!refusals.is_empty() && refusals.iter().all(|line| line.contains("reply_to")), "{refusals:#?}");
    raises_no_alarm(&scenario);
}

/// Random runs that reveal a rule better than its counterexamples.
const SEEDS: &[(Rule, u64)] = &[
    (Rule::ElectionMajority, 0),
    (Rule::PrevLogChecked, 0),
    (Rule::MatchIsProven, 0),
    (Rule::AckAfterSync, 10),
    (Rule::ExpiredRequestRefused, 12),
    (Rule::RequestAppliedOnce, 2),
    (Rule::SnapshotCarriesSessions, 53),
    (Rule::SessionsExpireByLog, 38),
];

#[test]
fn left_out_rules_give_their_expected_findings() {
    let mut rows: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for rule in Rule::ALL {
        let counterexamples = [Aim::Violation, Aim::Harm].into_iter().filter_map(|aim| stored(*rule, aim));
        let random =
            SEEDS.iter().filter(|(of, _)| of == rule).map(|(_, seed)| random_scenario_without(*rule, *seed));
        let first_finding = |scenario| Some(audit(&MessageWriter::log_of(&scenario)).findings.first()?.rule);
        let finding = random.chain(counterexamples).find_map(first_finding);
        rows.entry(finding.unwrap_or("~")).or_default().push(format!("`{rule}`"));
    }
    let row = |(finding, rules): (&&str, &Vec<String>)| match *finding {
        "~" => format!("| none | {} |\n", rules.join(", ")),
        finding => format!("| `{finding}` | {} |\n", rules.join(", ")),
    };
    let table: String = rows.iter().map(row).collect();
    let expected = include_str!("revealed.md");
    assert!(expected.ends_with(&format!("|---|---|\n{table}")), "revealed.md needs these rows:\n{table}");
}
