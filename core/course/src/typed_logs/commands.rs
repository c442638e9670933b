//! Puts the commands of a text into the run that plays its logs.

use std::sync::Arc;

use mini_raft_protocol::{Entry, EntryId, NodeId, Payload};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Target};
use mini_raft_sim::kv::Op;
use mini_raft_sim::scenario::{Scenario, limits};

use super::Reading;
use crate::what_if::logs::log_of;

/// A typed command that a run cannot keep.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LostCommand {
    /// Its entry is the empty one with which a leader begins its term (§8).
    BeginsTerm(EntryId, String),
    /// It gives no key a value.
    NoAssignment(String),
}

impl Reading {
    /// Gives the entries in a scenario of these logs their typed commands. Returns those that it cannot keep.
    pub fn put_commands_into(&self, scenario: &mut Scenario) -> Vec<LostCommand> {
        if self.commands.is_empty() {
            return Vec::new();
        }
        let typed = |id: EntryId| assignment(self.commands.get(&id)?);
        for disk in scenario.setup.initial.disks.values_mut() {
            for (index, entry) in (1..).zip(&mut disk.log) {
                entry.set = typed(EntryId::new(entry.term.0, index));
            }
        }
        let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
        for step in &mut scenario.steps {
            let Command::Request { op, to: Target::Node(leader), .. } = &mut step.command else { continue };
            run.run_until(step.at, &mut Vec::new());
            if let Some((key, value)) = next_entry(&run, *leader).and_then(typed) {
                *op = Op::Set { key, value };
            }
        }
        run.run_until(scenario.until, &mut Vec::new());
        let lost = |(id, command): (&EntryId, &String)| {
            let is_empty = |entry: &Entry| entry.id() == *id && entry.payload == Payload::Noop;
            if run.world().machines().iter().any(|it| log_of(it).get(id.index).is_some_and(is_empty)) {
                return Some(LostCommand::BeginsTerm(*id, command.clone()));
            }
            typed(*id).is_none().then(|| LostCommand::NoAssignment(command.clone()))
        };
        self.commands.iter().filter_map(lost).collect()
    }
}

fn next_entry(run: &Run, leader: NodeId) -> Option<EntryId> {
    let node = run.world().machine(leader)?.node()?;
    Some(EntryId { term: node.current_term(), index: node.log().last().index.next() })
}

/// Returns the key and the value of `x=3`, `x ← 3` or `set x 3`.
fn assignment(command: &str) -> Option<(Arc<str>, Arc<str>)> {
    let command = command.replace("<-", "=").replace(":=", "=").replace('←', "=");
    let words: Vec<&str> = command.split([' ', '=', '"', '\'']).filter(|word| !word.is_empty()).collect();
    let (key, value) = match words[..] {
        [verb, key, value] if ["set", "put"].contains(&&*verb.to_lowercase()) => (key, value),
        [key, value] if command.contains('=') => (key, value),
        _ => return None,
    };
    let is_plain = |word: &str| {
        word.len() <= limits::KEY_BYTES && word.chars().all(|it| it.is_alphanumeric() || "_.".contains(it))
    };
    (is_plain(key) && is_plain(value.trim_start_matches('-'))).then(|| (key.into(), value.into()))
}
