//! Damaged scenarios, recordings and snapshots are either refused or sound. No reader panics, or uses more memory than
//! the length of its input justifies.
//!
//! Damaged valid inputs reach deeper code than random bytes do. `make fuzz` tries many more. The tests measure the
//! memory of the whole process, so this program has no other tests.

use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::kv::{self, ClientId, KvCommand, Op};
use mini_raft_sim::scenario::{Scenario, library};
use mini_raft_sim::timeline::Timeline;
use mini_raft_sim::trace_reader::Reader;
use mini_raft_tests::damage::{Damage, damaged};
use mini_raft_tests::memory::{self, PeakAlloc};
use proptest::prelude::*;

#[global_allocator]
static ALLOCATOR: PeakAlloc = PeakAlloc;

/// A recording of three real nodes while a client wrote.
const RECORD: &str = include_str!("../data/recorded.jsonl");

/// The maximum length of a damaged scenario that is still valid. There are many, and each creates a new world.
const RUN: Micros = Micros::from_millis(1_500);

proptest! {
    /// A damaged scenario is either refused with its mistakes, or can be run.
    #[test]
    fn a_damaged_scenario_is_refused_or_runs(which: prop::sample::Index, damage in Damage::some()) {
        let _alone = memory::alone();
        let text = which.get(library()).json;
        let text = String::from_utf8_lossy(&damaged(text.as_bytes(), &damage)).into_owned();
        match memory::bounded_by(&ALLOCATOR, text.len(), || Scenario::from_json(&text)) {
            Ok(scenario) => {
                let mut events = Vec::new();
                let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
                run.run_until(scenario.until.min(RUN), &mut events);
            }
            Err(mistakes) => prop_assert!(!mistakes.to_string().is_empty()),
        }
    }

    /// The reader accepts or refuses each line of a damaged recording, and a timeline can replay the result.
    #[test]
    fn a_damaged_record_is_refused_or_played(damage in Damage::some()) {
        let _alone = memory::alone();
        let text = String::from_utf8_lossy(&damaged(RECORD.as_bytes(), &damage)).into_owned();
        let reader = memory::bounded_by(&ALLOCATOR, text.len(), || {
            let mut reader = Reader::new();
            for line in text.lines() {
                let _refused = reader.line(line);
            }
            reader
        });
        let mut timeline = Timeline::of_record(Arc::new(reader.record().clone()));
        timeline.seek(Micros::MAX, &mut Vec::new());
    }

    /// A damaged snapshot is either refused, or one that the state machine could have taken.
    #[test]
    fn a_damaged_snapshot_is_refused_or_sound(clients in 0u64..40, damage in Damage::some()) {
        let _alone = memory::alone();
        let bytes = damaged(&snapshot(clients), &damage);
        if let Ok(machine) = memory::bounded_by(&ALLOCATOR, bytes.len(), || kv::KvMachine::restore(&bytes)) {
            prop_assert_eq!(&*machine.snapshot(), &bytes[..]);
        }
    }
}

/// Returns the snapshot of a state machine with sessions for this many clients.
fn snapshot(clients: u64) -> Vec<u8> {
    let mut machine = kv::KvMachine::new();
    for client in 0..clients {
        let (key, value) = (format!("key-{}", client % 7).into(), format!("value {client}").into());
        let op = match client % 3 {
            0 => Op::Set { key, value },
            1 => Op::Append { key, value },
            _ => Op::Cas { key, expected: None, value },
        };
        let command =
            KvCommand { client: ClientId::new(&format!("c{client}")), request: client, op, stamp: None };
        machine.apply(&command.encode());
    }
    machine.snapshot().to_vec()
}
