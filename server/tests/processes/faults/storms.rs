//! Faults at random moments under load. Two programs judge the result: the core's own, and `porcupine-rs`, which others
//! wrote.

use std::sync::Arc;
use std::time::Duration;

use mini_raft_harness::chaos::history::{HistoryRecorder, RecordedOperation};
use mini_raft_harness::chaos::run::{ChaosProgress, FinishedRun};
use mini_raft_harness::chaos::{ChaosFaultKind, ChaosPlan, ChaosReport, run};
use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::kv::{Op, Outcome};
use mini_raft_tests::client_history::apply;
use mini_raft_tests::short_or_full;
use porcupine_rs::{CheckResult, Model};

use crate::fixture::{Deadline, TIMEOUT, TestCluster, exclusive_load};

/// Time limit for `porcupine-rs` to judge one key.
const JUDGE_MAX: Duration = Duration::from_secs(30);

/// The seed of the faults and the operations. Only `make torture` draws others.
const SEED: u64 = 1;

/// Whether `make torture` runs these tests: with an hour of storms instead of a minute, and two of them at a time if
/// there are two processors.
fn is_torture() -> bool {
    std::env::var_os("MINI_RAFT_TORTURE").is_some_and(|value| value == "1")
}

#[test]
fn kills_of_one_a_majority_or_all_lose_no_acknowledged_write() {
    let kills = if is_torture() { 200 } else { short_or_full(15, 30) };
    let report = storm(&[ChaosFaultKind::Kill], Duration::ZERO, kills);
    assert!(report.kills >= kills && report.leader_changes > 0, "{report:?}");
}

#[test]
fn pauses_and_partitions_show_no_stale_read_and_lose_nothing() {
    let span = Duration::from_secs(if is_torture() { 1_500 } else { 15 });
    let report = storm(&[ChaosFaultKind::Pause, ChaosFaultKind::Partition], span, 0);
    assert!(report.faults.len() > 1, "{report:?}");
}

#[test]
fn all_kinds_of_faults_mixed_lose_nothing() {
    let span = Duration::from_secs(if is_torture() { 1_500 } else { 15 });
    storm(&ChaosFaultKind::ALL, span, 0);
}

/// Runs five nodes with these faults, and returns the report, which must be good.
fn storm(kinds: &[ChaosFaultKind], span: Duration, kills: u64) -> ChaosReport {
    let _load = (!is_torture()).then(exclusive_load);
    let FinishedRun { report, recorder } = run_storm(kinds, span, kills);
    assert!(report.ok, "seed {}: {:?}", report.seed, report.problems);
    judged_by_others(&recorder);
    report
}

fn run_storm(kinds: &[ChaosFaultKind], span: Duration, kills: u64) -> FinishedRun {
    // The nodes take snapshots all the time, so that faults strike in the middle of them, too.
    let test = TestCluster::start(5, &["--enable-chaos", "--snapshot-every", "300"]);
    let seed = if is_torture() { getrandom::u32().expect("random bytes").into() } else { SEED };
    println!("seed {seed}");
    let plan = ChaosPlan { kinds: kinds.to_vec(), span, kills, seed, prefix: "storm/".to_owned() };
    let mut print = |moment: &ChaosProgress<'_>| {
        println!("{:>6} ms: {}", moment.since_start.as_millis(), moment.what);
    };
    let mut cluster = test.local();
    cluster.enable_chaos();
    let deadline =
        Deadline::after(span + TIMEOUT * if is_torture() { 60 } else { 5 }, "the end of the storm");
    let ran = deadline.complete(run(&mut cluster, &plan, &mut print)).expect("the run can be judged");
    println!("{}", serde_json::to_string_pretty(&ran.report).expect("JSON"));
    ran
}

/// One key, as a model for `porcupine-rs`.
#[derive(Clone, Debug)]
struct OneKey;

impl Model for OneKey {
    type State = Option<Arc<str>>;
    type Op = (Op, Option<Outcome>);
    type Metadata = ();

    fn init() -> Self::State {
        None
    }

    fn step(state: &Self::State, (op, seen): &Self::Op) -> (bool, Self::State) {
        let mut after = state.clone();
        let outcome = apply(&mut after, op);
        (seen.as_ref().is_none_or(|seen| *seen == outcome), after)
    }
}

/// Checks with `porcupine-rs` what the clients did and saw, and that it is enough to show something.
pub(crate) fn judged_by_others(recorder: &HistoryRecorder) {
    let mut answered = 0;
    for (key, operations) in recorder.by_key() {
        answered += operations.iter().filter(|it| matches!(it.ends, Some((_, Ok(_))))).count();
        let operations: Vec<_> = operations.iter().filter_map(for_the_judge).collect();
        let verdict = porcupine_rs::check_operations_timeout(&operations, JUDGE_MAX);
        assert_eq!(verdict, CheckResult::Ok, "{key}: {operations:#?}");
    }
    // This only rules out an empty history. A higher number would measure the machine's speed.
    assert!(answered > 50, "only {answered} operations were answered: this shows nothing");
}

fn for_the_judge(operation: &RecordedOperation) -> Option<porcupine_rs::Operation<OneKey>> {
    let (return_time, outcome) = match &operation.ends {
        Some((time, Ok(outcome))) => (*time as i64, Some(outcome.clone())),
        Some((_, Err(ClientError::Rejected))) => return None,
        // It may take effect after all others, which is as good as never.
        Some((_, Err(ClientError::Unknown))) | None => (i64::MAX, None),
    };
    Some(porcupine_rs::Operation {
        client_id: Some(operation.client),
        call_time: operation.begins as i64,
        return_time,
        op: (operation.op.clone(), outcome),
        metadata: None,
    })
}
