//! No state that a run reaches gets a "no", each history ends in its logs, and safe entries stay.
//!
//! `MINI_RAFT_RUNS=100` makes these tests a hundred times as long.

use std::assert_matches;
use std::collections::BTreeSet;

use mini_raft_protocol::rng::Rng;
use mini_raft_sim::swarm;

use super::*;

#[allow(clippy::disallowed_methods, reason = "only the number of runs depends on the environment")]
pub(super) fn runs(usual: u64) -> u64 {
    usual * std::env::var("MINI_RAFT_RUNS").map_or(1, |factor| factor.parse().expect("a number"))
}

/// Checks that logs get no "no". Returns their history, unless they are undecided, which takes six servers.
fn assert_possible(logs: &[Vec<u64>], seed: u64) -> Option<History> {
    match of_terms(logs).existence() {
        Existence::Yes(history) => Some(history),
        Existence::Undecided if logs.len() > 5 => None,
        no => panic!("seed {seed} reaches {logs:?}, but: {no:?}"),
    }
}

#[test]
fn no_state_of_the_simulator_is_called_impossible() {
    let (mut seen, mut undecided) = (BTreeSet::new(), 0);
    for seed in 0..runs(30) {
        let mut scenario = swarm::random_scenario(seed);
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

/// Returns the logs for which a majority would vote.
fn winners(logs: &[Vec<u64>]) -> BTreeSet<&Vec<u64>> {
    let votes = |own: &[u64]| logs.iter().filter(|log| last(log) <= last(own)).count();
    logs.iter().filter(|own| votes(own) >= majority(logs.len())).collect()
}

/// Lets one term pass, with all that Raft allows in it. This reaches strange states much sooner than the simulator.
fn pass_term(logs: &mut [Vec<u64>], term: u64, rng: &mut Rng) {
    let leader = rng.below(logs.len() as u64) as usize;
    if !winners(logs).contains(&logs[leader]) {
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
fn no_legal_state_is_called_impossible_and_each_history_ends_in_its_logs() {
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

#[test]
fn no_legal_leader_is_called_impossible() {
    let mut played = 0;
    for seed in 0..runs(100) {
        let mut rng = Rng::new(seed);
        let mut logs = vec![Vec::new(); rng.between(3, 5) as usize];
        (1..7).for_each(|term| pass_term(&mut logs, term, &mut rng));
        let leader = rng.below(logs.len() as u64) as usize;
        if winners(&logs).contains(&logs[leader]) {
            logs[leader].extend(rng.chance(0.5).then_some(7));
            let mut typed = of_terms(&logs);
            typed.servers[leader].is_leader = true;
            typed.servers[leader].term = rng.chance(0.5).then_some(7);
            assert!(
                assert_history(&typed).elections.iter().any(|it| it.leader.0 as usize == leader),
                "{typed}"
            );
            played += 1;
        }
    }
    assert!(played > 30, "{played}");
}

/// Returns all states that one more term can lead to, each with its logs sorted. No log grows beyond `length_max`.
fn after_term(logs: &[Vec<u64>], term: u64, length_max: usize) -> BTreeSet<Vec<Vec<u64>>> {
    let mut found = BTreeSet::from([logs.to_vec()]);
    for own in winners(logs) {
        let mut whole = own.clone();
        whole.resize(length_max, term);
        let mut states = BTreeSet::from([Vec::new()]);
        for log in logs {
            let copies = (common_length(log, &whole)..=length_max).map(|length| &whole[..length]);
            let with = |new: &[u64]| {
                let mut longer: Vec<Vec<Vec<u64>>> = states.iter().cloned().collect();
                for state in &mut longer {
                    state.insert(state.partition_point(|other| other[..] < *new), new.to_vec());
                }
                longer
            };
            states = copies.chain([&log[..]]).flat_map(with).collect();
        }
        found.extend(states);
    }
    found
}

/// Returns the logs of every run with this many terms.
fn all_states(servers: usize, terms: u64, length_max: usize) -> BTreeSet<Vec<Vec<u64>>> {
    (1..=terms).fold(BTreeSet::from([vec![Vec::new(); servers]]), |states, term| {
        states.iter().flat_map(|logs| after_term(logs, term, length_max)).collect()
    })
}

#[test]
fn every_state_of_a_small_cluster_is_found_possible() {
    for (servers, terms, length_max) in [(3, 5, 3), (4, 5, 2), (5, 5, 2)] {
        let states = all_states(servers, terms, length_max);
        assert!(states.len() > 500, "{}", states.len());
        for logs in states {
            assert_matches!(of_terms(&logs).existence(), Existence::Yes(_), "{logs:?}");
        }
    }
}

/// One term is enough to clear the way for a leader without an entry.
#[test]
fn exactly_the_entries_that_no_later_leader_can_lack_are_safe() {
    for logs in [all_states(3, 4, 2), all_states(4, 3, 2), all_states(5, 3, 2)].into_iter().flatten() {
        let later = after_term(&logs, 9, 2);
        let winners: BTreeSet<&Vec<u64>> = later.iter().flat_map(|logs| winners(logs)).collect();
        let outlook = of_terms(&logs).outlook().expect("the logs follow the plain rules");
        if let Some(threat) = &outlook.threat {
            let rival = &logs[threat.rival.0 as usize];
            assert!(winners.contains(rival), "{threat:?} in {logs:?}");
            assert_ne!(rival.get(threat.entry.index.0 as usize - 1), Some(&threat.entry.term.0), "{logs:?}");
        }
        for (log, fates) in logs.iter().zip(outlook.fates) {
            for (position, fate) in fates.into_iter().enumerate() {
                let stays = winners.iter().all(|winner| winner.starts_with(&log[..=position]));
                assert_eq!(fate == Fate::Safe, stays, "entry {} of {log:?} in {logs:?}", position + 1);
                let holders = logs.iter().filter(|other| other.starts_with(&log[..=position])).count();
                assert!(stays || holders < majority(logs.len()) || outlook.threat.is_some(), "{logs:?}");
            }
        }
    }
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
            Existence::Undecided if logs.len() > 5 => undecided += 1,
            other => panic!("{logs:?}: {other:?}"),
        }
    }
    assert!(yes > 50 && no > 5 && undecided * 50 < yes + no, "{yes} yes, {no} no, {undecided} undecided");
}
