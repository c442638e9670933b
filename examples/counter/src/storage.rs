//! Stable storage: one file that is replaced as a whole, so the parts of a write become durable together.
//!
//! That suits only a short log. A real server appends to its files.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context, Result};
use mini_raft_protocol::{
    Bytes, Configuration, Entry, EntryId, HardState, Incarnation, NodeId, Persistent, Snapshot, Term, Write,
};
use serde::{Deserialize, Serialize};

pub(crate) struct Storage {
    path: PathBuf,
    pub(crate) content: Persistent,
}

impl Storage {
    /// Takes a missing file for a new server. A server that has lost its file must set `Config::lost_disk`.
    pub(crate) fn open(path: PathBuf) -> Result<Storage> {
        if !path.try_exists()? {
            return Ok(Storage { path, content: Persistent::default() });
        }
        let bytes = fs::read(&path)?;
        let saved: Saved =
            serde_json::from_slice(&bytes).with_context(|| format!("{} is damaged", path.display()))?;
        Ok(Storage { path, content: saved.into() })
    }

    /// Returns when the write is durable.
    pub(crate) fn store(&mut self, write: Write) -> Result<()> {
        self.content.take(write);
        let bytes = serde_json::to_vec(&Saved::from(self.content.clone()))?;
        let draft = self.path.with_extension("new");
        let mut file = File::create(&draft)?;
        file.write_all(&bytes)?;
        file.sync_all()?;
        fs::rename(draft, &self.path)?;
        // The new name is durable only once its folder is synced. Windows cannot open a folder in this way.
        if cfg!(unix) {
            let folder = self.path.parent().context("the file has no folder")?;
            File::open(folder)?.sync_all()?;
        }
        Ok(())
    }
}

/// The format of the file.
#[derive(Serialize, Deserialize)]
struct Saved {
    current_term: Term,
    voted_for: Option<NodeId>,
    forgetful: Option<Incarnation>,
    snapshot: Option<(EntryId, Arc<Configuration>, Bytes)>,
    entries: Vec<Entry>,
}

impl From<Persistent> for Saved {
    fn from(content: Persistent) -> Saved {
        let HardState { current_term, voted_for, forgetful, .. } = content.hard_state;
        let snapshot = content
            .snapshot
            .map(|snapshot| (snapshot.last_included, snapshot.configuration.clone(), snapshot.data.clone()));
        Saved { current_term, voted_for, forgetful, snapshot, entries: content.entries }
    }
}

impl From<Saved> for Persistent {
    fn from(saved: Saved) -> Persistent {
        let Saved { current_term, voted_for, forgetful, snapshot, entries } = saved;
        let snapshot = snapshot.map(|(last_included, configuration, data)| {
            Arc::new(Snapshot { last_included, configuration, data })
        });
        Persistent { hard_state: HardState { current_term, voted_for, forgetful }, snapshot, entries }
    }
}
