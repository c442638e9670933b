//! Plays all scenarios of the library in `scenarios/`, and those in `tests/scenarios/`, which are too long or too dull
//! to watch. Each file has a test, so that its name appears in the results.

use std::assert_matches;
use std::collections::BTreeSet;

use mini_raft_protocol::{Body, Rule};
use mini_raft_sim::check::Property;
use mini_raft_sim::cluster::{Command, Endpoint, EventKind, NetworkPayload};
use mini_raft_sim::scenario::{self, Scenario};
use mini_raft_sim::scenario_runner::play;
use mini_raft_tests::files::files_below;

macro_rules! scenarios {
    ($list:ident, $folder:literal: $($name:ident,)*) => {
        const $list: &[(&str, &str)] = &[$(
            (stringify!($name), include_str!(concat!("../../../", $folder, "/", stringify!($name), ".json"))),
        )*];

        $(#[test]
        fn $name() {
            comes_true(stringify!($name), json_of(stringify!($name)));
        })*
    };
}

scenarios! { LIBRARY, "scenarios":
    default,
    initial_election,
    reelection_after_leader_failure,
    term_increases_on_election,
    log_replication_to_followers,
    commit_index_advances,
    state_machine_application,
    election_safety,
    log_matching,
    state_persists_across_restart,
    snapshot_creation,
    majority_partition_continues,
    metrics_tracking,
    replicate_figure7_logs_converge,
    commit_figure8_old_term_not_counted,
    without_commit_only_current_term,
    election_split_vote_resolves,
    election_candidate_behind_quorum_loses,
    prevote_partitioned_node_keeps_term,
    prevote_off_returning_node_disrupts,
    checkquorum_isolated_leader_steps_down,
    checkquorum_one_way_link,
    transfer_to_up_to_date,
    replicate_fast_backtrack,
    snapshot_to_lagging_follower,
    replicate_reordered_append_keeps_tail,
    persist_unsynced_tail_lost,
    persist_leader_own_disk_slow,
    client_retry_applied_once,
    read_index_isolated_leader_never_answers,
    read_index_on_follower,
    read_lease_within_drift_bound,
    read_lease_beyond_drift_bound,
    client_progress_in_majority,
    fault_clock_skew,
    fault_pause_resume,
    fault_partial_partition_chain,
    fault_churn_unreliable,
    member_replacement_in_one_step,
    member_remove_leader,
    persist_empty_disk_is_new_node,
    paper_figure2,
    paper_figure7,
    paper_figure8_d,
    paper_figure8_e,
}

scenarios! { TEST_SCENARIOS, "tests/scenarios":
    election_single_leader_stable,
    election_after_leader_isolated,
    election_churn_seven_nodes,
    replicate_figure7_from_empty_disks,
    commit_figure8_unreliable,
    apply_total_order_once,
    snapshot_while_serving,
    snapshot_all_crash_and_init,
    client_linearizable_concurrent,
    client_session_survives_snapshot_and_restart,
    client_session_expiry_deterministic,
    client_timeout_is_unknown,
    client_redirect_no_loop,
    fault_churn_reliable,
    fault_heal_converges,
    fault_duplicate_reorder_everything,
    persist_admission_must_be_committed,
    read_index_ignores_rounds_of_earlier_terms,
    persist_old_round_hides_no_lost_disk,
    member_learner_blocks_no_election,
    prevote_deposed_leader_steps_down,
    persist_vote_between_lost_disks_is_void,
    limit_learner_that_led_blocks_elections,
}

fn comes_true(stem: &str, json: &str) {
    let scenario = Scenario::from_json(json).unwrap_or_else(|mistakes| panic!("{stem}: {mistakes}"));
    let report = play(&scenario, |_| {});
    assert!(report.ok(), "{stem}:\n{}", report.failures().join("\n"));
    assert_eq!(report.undecided, 0, "{stem}: a history is too much for the check: nothing is shown of it");
    // A skipped step announces something that does not happen, which misleads the viewer. Only steps that ensure that
    // every node is running may be skipped.
    let is_meant = |step: usize| {
        matches!(scenario.steps[step].command, Command::Restart { .. } | Command::Resume { .. })
    };
    let skipped: Vec<_> = report.skipped.iter().filter(|(step, _)| !is_meant(*step)).collect();
    assert!(skipped.is_empty(), "{stem}: {skipped:?}");
}

/// Without the rule that a scenario is about, its run violates the property that the rule protects.
#[test]
fn without_its_rule_a_scenario_violates_the_expected_property() {
    for (stem, rule, property) in [
        ("commit_figure8_unreliable", Rule::CommitOnlyCurrentTerm, Property::LeaderCompleteness),
        ("client_linearizable_concurrent", Rule::ReadNeedsQuorum, Property::Linearizability),
        ("read_lease_within_drift_bound", Rule::LeaseWithinDrift, Property::Linearizability),
    ] {
        let mut scenario = Scenario::from_json(json_of(stem)).expect("it is right");
        scenario.setup.without.push(rule);
        let report = play(&scenario, |_| {});
        let broken = report.violations.iter().any(|(_, violation)| violation.property == property.name());
        assert!(broken, "{stem} without {rule}: {:?}", report.failures());
    }
}

/// If servers keep naming each other as the leader, or name none, a client follows a few hints and then pauses.
#[test]
fn a_redirected_client_does_not_loop_forever() {
    let scenario = Scenario::from_json(json_of("client_redirect_no_loop")).expect("it is right");
    let mut attempts = 0;
    play(&scenario, |event| {
        attempts += u64::from(matches!(event.kind, EventKind::Send { from: Endpoint::Client(_), .. }));
    });
    // Each of the three requests is redirected at least once. One waits 1.3 s for a leader; with a hint every 20 ms,
    // that would be 60 attempts.
    assert!((6..=18).contains(&attempts), "{attempts} attempts");
}

/// node-3 later leads. Its snapshot would name no voters, and replace the configuration of node-2.
#[test]
fn a_joining_server_takes_no_snapshot_before_it_knows_the_voters() {
    let json = r#"{"version": 1, "nodes": 3, "seed": 1, "until_ms": 2000,
        "config": {"max_entries_per_append": 1, "max_inflight": 1},
        "network": {"latency_ms": [5, 5]}, "disk": {"sync_ms": [1, 1]},
        "steps": [
            {"at_ms": 0, "do": "crash", "node": "node-2"},
            {"at_ms": 10, "do": "timeout", "node": "node-0"},
            {"at_ms": 200, "do": "members", "add": ["node-3"]},
            {"at_ms": 220, "do": "snapshot", "node": "node-3"},
            {"at_ms": 600, "do": "transfer", "to": "node-3"},
            {"at_ms": 900, "do": "restart", "node": "node-2"}],
        "expect": [{"leader": "node-3"}]}"#;
    let mut scenario = Scenario::from_json(json).expect("it is right");
    for snapshot_every in [1_000, 1] {
        scenario.setup.config.snapshot_every = snapshot_every;
        let report = play(&scenario, |event| {
            if let EventKind::Send { payload, .. } = &event.kind
                && let NetworkPayload::Peer(message) = &**payload
                && let Body::InstallSnapshot(chunk) = &message.body
            {
                assert!(!chunk.configuration.voters().is_empty(), "{event:?}");
            }
        });
        assert!(report.ok(), "{:?}", report.failures());
        assert_matches!(report.skipped[..], [(3, _)]);
    }
}

fn json_of(stem: &str) -> &'static str {
    let found = LIBRARY.iter().chain(TEST_SCENARIOS).find(|(name, _)| *name == stem);
    found.expect("it is listed").1
}

/// Every file of `scenarios/` is in the library, and has a test here.
#[test]
fn every_file_is_in_the_library_and_played() {
    let built_in: BTreeSet<String> =
        scenario::library().iter().map(|builtin| builtin.stem.to_owned()).collect();
    assert_eq!(stems_in("scenarios"), built_in);
    assert_eq!(built_in, played(LIBRARY));
}

/// Every file of `tests/scenarios/` has a test here, and expectations.
#[test]
fn every_test_scenario_is_played_and_expects_something() {
    assert_eq!(stems_in("tests/scenarios"), played(TEST_SCENARIOS));
    for (stem, json) in TEST_SCENARIOS {
        let scenario = Scenario::from_json(json).unwrap_or_else(|mistakes| panic!("{stem}: {mistakes}"));
        assert!(scenario.expect.len() > 1, "{stem}");
    }
}

fn stems_in(folder: &str) -> BTreeSet<String> {
    let stem = |path: &str| {
        path.trim_start_matches(folder).trim_start_matches('/').trim_end_matches(".json").to_owned()
    };
    files_below(folder, &[".json"]).iter().map(|file| stem(&file.path)).collect()
}

fn played(list: &[(&str, &str)]) -> BTreeSet<String> {
    list.iter().map(|(name, _)| (*name).to_owned()).collect()
}

/// A scenario can expect the violation of every property that the checks know.
#[test]
fn every_property_can_be_expected() {
    for property in Property::ALL {
        let text =
            format!(r#"{{"version":1,"nodes":1,"until_ms":1,"expect":[{{"violations":["{property}"]}}]}}"#);
        assert!(Scenario::from_json(&text).is_ok(), "{property}");
    }
}
