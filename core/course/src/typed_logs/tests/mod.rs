//! Tests of typed logs, and their helpers.

mod exams;
mod forms;
mod questions;
mod random;
mod reading;
mod sentences;
mod styles;

use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::EventKind::{Skipped, Violation};
use mini_raft_sim::cluster::Machine;
use mini_raft_sim::servers::log_of;

use super::*;

fn read(text: &str) -> TypedLogs {
    TypedLogs::read(text).unwrap_or_else(|error| panic!("{text:?}: {error}")).logs
}

fn of_terms(logs: &[Vec<u64>]) -> TypedLogs {
    let server = |(position, log): (usize, &Vec<u64>)| Server {
        name: usual_name(position),
        log: log.clone(),
        ..Server::default()
    };
    TypedLogs { servers: logs.iter().enumerate().map(server).collect() }
}

fn terms_of(machine: &Machine) -> Vec<u64> {
    let log = log_of(machine);
    log.iter_from(log.first_index()).map(|entry| entry.term.0).collect()
}

/// Plays a scenario as its file would be played, and checks that no step is skipped and no property is broken.
fn play(scenario: &Scenario) -> Run {
    let scenario = Scenario::from_json(&scenario.to_json()).expect("the scenario is within the limits");
    let mut events = Vec::new();
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
    run.run_until(scenario.until, &mut events);
    let wrong = events.iter().find(|event| matches!(event.kind, Skipped { .. } | Violation { .. }));
    assert!(wrong.is_none(), "{wrong:?} in {}", scenario.to_json());
    run
}

/// Checks that the logs can exist, and that their history ends in them.
fn assert_history(logs: &TypedLogs) -> History {
    let Existence::Yes(history) = logs.existence() else { panic!("{logs}{:?}", logs.existence()) };
    let run = play(&history.scenario().unwrap_or_else(|| panic!("no scenario for\n{logs}{history:?}")));
    assert_eq!(run.world().machines().iter().map(terms_of).collect::<Vec<_>>(), logs.logs());
    history
}
