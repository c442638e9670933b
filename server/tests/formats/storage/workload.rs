//! Lives of a node's storage: random sequences of steps, and the state that the disk must hold after each step.

use std::collections::BTreeMap;
use std::sync::Arc;

use mini_raft_node::storage::{
    DirectoryOwner, Recovered, Storage, StorageOptions, UnusableDirectory, WriteError,
};
use mini_raft_protocol::{
    Configuration, Entry, EntryId, HardState, Incarnation, Index, NodeId, Payload, Persistent, Snapshot,
    Term, Write, WriteId,
};

use super::rng::Rng;
use mini_raft_harness::simulation::disk::MemoryDisk;

pub(crate) fn identity() -> DirectoryOwner {
    DirectoryOwner { cluster: "test".to_owned(), node: NodeId(3) }
}

/// Small segments, so that a short life fills many of them.
pub(crate) fn options() -> StorageOptions {
    StorageOptions { segment_bytes: 4096, ..StorageOptions::default() }
}

pub(crate) fn open(disk: &MemoryDisk) -> Result<(Storage, Recovered), UnusableDirectory> {
    Storage::open_in(disk.files(), &identity(), options())
}

/// One operation on a storage.
#[derive(Clone, Debug)]
pub(crate) enum Step {
    Write(Vec<Write>),
    /// Writes the draft of a snapshot. The next write has a snapshot: this one, unless another has overtaken it.
    Draft(Arc<Snapshot>),
    Tidy,
    GiveUpFallback,
    Born,
    Peer(NodeId, u64),
}

/// The state that a disk must hold.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Model {
    pub(crate) persistent: Persistent,
    pub(crate) born: bool,
    pub(crate) peers: BTreeMap<NodeId, u64>,
}

impl Model {
    pub(crate) fn take(&mut self, step: &Step) {
        match step {
            Step::Write(writes) => writes.iter().for_each(|write| self.persistent.take(write.clone())),
            Step::Draft(_) | Step::Tidy | Step::GiveUpFallback => {}
            Step::Born => self.born = true,
            Step::Peer(peer, disk_id) => {
                self.peers.insert(*peer, *disk_id);
            }
        }
    }

    /// The state that was read back.
    pub(crate) fn of(storage: &Storage, recovered: &Recovered) -> Model {
        Model { persistent: recovered.persistent.clone(), born: recovered.born, peers: storage.peer_disks() }
    }

    fn last(&self) -> EntryId {
        let covered =
            self.persistent.snapshot.as_ref().map_or(EntryId::ZERO, |snapshot| snapshot.last_included);
        self.persistent.entries.last().map_or(covered, Entry::id)
    }

    fn covered(&self) -> Index {
        self.persistent.snapshot.as_ref().map_or(Index::ZERO, |snapshot| snapshot.last_included.index)
    }
}

pub(crate) fn apply(storage: &mut Storage, step: &Step) -> Result<(), WriteError> {
    match step {
        Step::Write(writes) => storage.write(writes),
        Step::Draft(snapshot) => {
            let permit = storage.draft_lock().try_acquire().expect("nobody has it");
            permit.write(snapshot.clone()).map(|draft| storage.adopt(draft))
        }
        Step::Tidy => storage.tidy(),
        Step::GiveUpFallback => storage.give_up_fallback().map(drop),
        Step::Born => storage.confirm_first_disk(&[]),
        Step::Peer(peer, disk_id) => storage.remember_peer_disk(*peer, *disk_id),
    }
}

/// Returns a life with this many steps. The steps are legal: truncations and snapshots from a leader stay above
/// everything that was in a snapshot before.
pub(crate) fn life(seed: u64, steps: usize) -> Vec<Step> {
    let mut rng = Rng::new(seed);
    let mut model = Model::default();
    let mut life = Vec::new();
    for _ in 0..steps {
        let step = match rng.below(10) {
            0 => Step::Tidy,
            1 if rng.coin() => Step::Born,
            1 => Step::Peer(NodeId(rng.below(5) as u32), rng.next()),
            _ => {
                let count = 1 + rng.below(3);
                let mut after = model.clone();
                let writes = (0..count).map(|_| {
                    let write = any_write(&mut rng, &after);
                    after.persistent.take(write.clone());
                    write
                });
                Step::Write(writes.collect())
            }
        };
        if let Step::Write(writes) = &step
            && let Some(own) = writes.iter().find_map(|write| write.snapshot.clone()).filter(|_| rng.coin())
        {
            life.push(Step::Draft(own));
        }
        model.take(&step);
        life.push(step);
    }
    life
}

pub(crate) fn no_write() -> Write {
    Write { id: WriteId(1), hard_state: None, snapshot: None, truncate_from: None, entries: [].into() }
}

pub(crate) fn command(term: u64, index: u64, bytes: &[u8]) -> Write {
    let payload = Payload::Command(bytes.into());
    Write { entries: [Entry { term: Term(term), index: Index(index), payload }].into(), ..no_write() }
}

fn any_write(rng: &mut Rng, model: &Model) -> Write {
    let mut write = no_write();
    let (last, covered) = (model.last(), model.covered());
    let mut term = model.persistent.hard_state.current_term.max(Term(1));
    if rng.below(4) == 0 {
        term = term.next();
        write.hard_state = Some(HardState {
            current_term: term,
            voted_for: rng.coin().then(|| NodeId(rng.below(5) as u32)),
            forgetful: (rng.below(4) == 0).then(|| Incarnation(rng.next())),
        });
    }
    let mut after = last;
    match rng.below(8) {
        // The log of a follower is truncated, somewhere above what is committed.
        0 if last.index > covered => {
            let from = Index(covered.0 + 1 + rng.below(last.index.0 - covered.0));
            write.truncate_from = Some(from);
            let kept = model.persistent.entries.iter().take_while(|entry| entry.index < from).last();
            let base = model.persistent.snapshot.as_ref().map_or(EntryId::ZERO, |it| it.last_included);
            after = kept.map_or(base, Entry::id);
        }
        // The node takes a snapshot of the beginning of its log.
        1 | 2 if last.index > covered => {
            let entry = &model.persistent.entries[rng.below(last.index.0 - covered.0) as usize];
            write.snapshot = Some(snapshot(rng, entry.id()));
        }
        // A snapshot from a leader arrives. It ends after the log, or contradicts it.
        3 => {
            let index = Index(covered.0 + 1 + rng.below(last.index.0 - covered.0 + 4));
            let included = EntryId { term, index };
            write.snapshot = Some(snapshot(rng, included));
            write.truncate_from = Some(index.next());
            after = included;
        }
        _ => {}
    }
    let count = rng.below(4);
    let entries = (1..=count).map(|offset| Entry {
        term: term.max(after.term),
        index: after.index.plus(offset),
        payload: any_payload(rng),
    });
    write.entries = entries.collect();
    write
}

fn any_payload(rng: &mut Rng) -> Payload {
    match rng.below(8) {
        0 => Payload::Noop,
        1 => Payload::Configuration(Arc::new(any_configuration(rng))),
        // Zeros look like bytes that were never written.
        2 => Payload::Command(vec![0; rng.below(1500) as usize].into()),
        _ => {
            let byte = rng.next() as u8;
            Payload::Command(vec![byte; rng.below(700) as usize].into())
        }
    }
}

fn any_configuration(rng: &mut Rng) -> Configuration {
    let voters: Vec<NodeId> = (0..3 + rng.below(3) as u32).map(NodeId).collect();
    let learners = vec![NodeId(7)];
    let outgoing = if rng.coin() { vec![NodeId(0), NodeId(8)] } else { Vec::new() };
    let admitted = [(NodeId(7), Incarnation(rng.next()))];
    Configuration::from_parts(voters, outgoing, learners).with_admitted(admitted)
}

fn snapshot(rng: &mut Rng, last_included: EntryId) -> Arc<Snapshot> {
    let data: Vec<u8> = (0..rng.below(300)).map(|_| rng.next() as u8).collect();
    Arc::new(Snapshot { last_included, configuration: Arc::new(any_configuration(rng)), data: data.into() })
}
