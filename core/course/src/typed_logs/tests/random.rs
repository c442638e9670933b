//! No state that a random run reaches gets a "no", and each history ends in its logs.
//!
//! `MINI_RAFT_RUNS=100` makes these tests a hundred times as long.

use std::collections::BTreeSet;

use mini_raft_protocol::rng::Rng;
use mini_raft_sim::swarm;

use super::*;

#[allow(clippy::disallowed_methods, reason = "only the number of runs depends on the environment")]
fn runs(usual: u64) -> u64 {
    usual * std::env::var("MINI_RAFT_RUNS").map_or(1, |factor| factor.parse().expect("a number"))
}

/// Checks that logs get no "no". Returns their history, unless they are undecided.
fn assert_possible(logs: &[Vec<u64>], seed: u64) -> Option<History> {
    match of_terms(logs).existence() {
        Existence::Yes(history) => Some(history),
        Existence::Undecided => None,
        no => panic!("seed {seed} reaches {logs:?}, but: {no:?}"),
    }
}

#[test]
fn no_state_of_the_simulator_gets_a_no() {
    let (mut seen, mut undecided) = (BTreeSet::new(), 0);
    for seed in 0..runs(30) {
        let mut scenario = swarm::draw(seed);
        scenario.setup.config.snapshot_every = 0;
        // With fewer requests, the logs stay short for more terms.
        scenario.setup.clients.iter_mut().for_each(|client| client.every = Micros(client.every.0 * 20));
        let is_typable = |step: &Step| {
            !matches!(step.command, Command::Wipe { .. } | Command::Members { .. } | Command::Snapshot { .. })
        };
        scenario.steps.retain(is_typable);
        let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
        let mut logs = Vec::new();
        while run.now() < scenario.until && logs.iter().all(|log: &Vec<u64>| log.len() < ENTRIES_MAX) {
            if !run.step(&mut Vec::new()) {
                break;
            }
            logs = run.world().machines().iter().map(terms_of).collect();
            if seen.insert(logs.clone()) {
                undecided += usize::from(assert_possible(&logs, seed).is_none());
            }
        }
    }
    assert!(seen.len() > 500 && undecided * 100 < seen.len(), "{undecided} of {} undecided", seen.len());
}

/// Lets one term pass, with all that Raft allows in it. This reaches strange states much sooner than the simulator.
fn pass_term(logs: &mut [Vec<u64>], term: u64, rng: &mut Rng) {
    let leader = rng.below(logs.len() as u64) as usize;
    if logs.iter().filter(|log| last(log) <= last(&logs[leader])).count() < majority(logs.len()) {
        return;
    }
    let whole = [logs[leader].clone(), vec![term; rng.below(3) as usize]].concat();
    let reach = [0.0, 0.15, 0.4][rng.below(3) as usize];
    for (server, log) in logs.iter_mut().enumerate() {
        if server == leader || rng.chance(reach) {
            // A crash may leave a part of the new entries, or none: on the leader too, and after a truncation.
            let length = rng.between(common_length(log, &whole) as u64, whole.len() as u64);
            *log = whole[..length as usize].to_vec();
        }
    }
}

#[test]
fn no_state_that_the_rules_allow_gets_a_no_and_each_history_ends_in_its_logs() {
    let (mut states, mut undecided, mut with_copying) = (0, 0, 0);
    for seed in 0..runs(300) {
        let mut rng = Rng::new(seed);
        let mut logs = vec![Vec::new(); [2, 3, 3, 4, 5, 5, 6, 7, 7, 9][rng.below(10) as usize]];
        let last_term = rng.between(3, 30);
        for term in 1..=last_term {
            pass_term(&mut logs, term, &mut rng);
            states += 1;
            let Some(history) = assert_possible(&logs, seed) else {
                undecided += 1;
                continue;
            };
            if term == last_term && logs.iter().all(|log| log.len() <= ENTRIES_MAX) {
                assert_history(&history.logs);
                with_copying += usize::from(history.elections.iter().any(|election| election.appends == 0));
            }
        }
    }
    assert!(
        undecided * 100 < states && with_copying > 5,
        "{undecided} of {states} undecided, {with_copying} copy"
    );
}

/// Logs that follow the plain rules, whether or not anybody could have been elected.
#[test]
fn almost_all_invented_logs_are_decided() {
    let (mut yes, mut no, mut undecided) = (0, 0, 0);
    for seed in 0..runs(300) {
        let mut rng = Rng::new(seed);
        let mut logs: Vec<Vec<u64>> = vec![Vec::new(); rng.between(2, 9) as usize];
        for term in 1..rng.between(3, 12) {
            let mut whole = logs[rng.below(logs.len() as u64) as usize].clone();
            whole.truncate(rng.between(0, 8) as usize);
            whole.extend(vec![term; rng.below(3) as usize]);
            for log in &mut logs {
                if rng.chance(0.25) {
                    *log = whole[..whole.len().saturating_sub(rng.below(2) as usize)].to_vec();
                }
            }
        }
        match of_terms(&logs).existence() {
            Existence::Yes(history) => {
                assert_history(&history.logs);
                yes += 1;
            }
            Existence::NoWinner { election, .. } => {
                assert!(logs.len() - election.refusals.len() < election.needed, "{logs:?}: {election:?}");
                no += 1;
            }
            Existence::Undecided => undecided += 1,
            Existence::BreaksRules { broken, .. } => panic!("{logs:?}: {broken:?}"),
        }
    }
    assert!(yes > 50 && no > 5 && undecided * 50 < yes + no, "{yes} yes, {no} no, {undecided} undecided");
}
