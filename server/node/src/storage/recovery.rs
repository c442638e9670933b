//! What `mini-raft recover` needs: reads a data directory without changing it, and makes one that begins with a
//! snapshot.
//!
//! A directory has the file `RECOVERING` until it is complete. Without that, a crash could leave the directory of a
//! working cluster that has no keys.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use mini_raft_protocol::{HardState, Index, NodeId, Persistent, Snapshot, Write, WriteId};

use super::error::{FileError, ProblemKind, StorageProblem, UnusableDirectory, path_of};
use super::files::{Files, RealFiles};
use super::lock::Lock;
use super::read_directory::{LOCK, LOG, LOST_AND_FOUND, Reading, blank, is_empty_log};
use super::{DirectoryOwner, Lineage, StorageOptions, create};

/// The file that marks a directory whose recovery is not complete.
pub(super) const RECOVERING: &str = "RECOVERING";

/// What a data directory holds.
#[derive(Debug)]
pub(crate) struct DirectoryContents {
    pub(crate) owner: DirectoryOwner,
    pub(crate) persistent: Persistent,
    /// The voters that count while the log and the snapshot name none.
    pub(crate) first_voters: Vec<NodeId>,
    /// The last entry that the node has noted as committed; 0 if the directory has no such note.
    pub(crate) committed: Index,
    /// What an operator should know, as sentences.
    pub(crate) notes: Vec<String>,
}

/// Reads what a node would start with.
pub(crate) fn read_contents(files: &dyn Files) -> Result<DirectoryContents, UnusableDirectory> {
    refuse_unfinished(files)?;
    let mut reading = Reading::of(files, None)?;
    if reading.is_blank {
        reading.problems.push(blank(files));
    }
    if !reading.problems.is_empty() {
        let problems = reading.problems.into_iter().map(with_recovery_advice).collect();
        return Err(UnusableDirectory { problems });
    }
    let state = reading.state.take().expect("a directory without problems has a state");
    let torn = reading.log.torn.as_ref().map(|torn| {
        let file = path_of(files, &torn.name);
        format!("{}: the last record is torn, and was left out: nobody had relied on it", file.display())
    });
    let contradicted = reading.contradiction.map(|contradiction| {
        format!(
            "{} contradicted entry {}: this is the history of {}, not of the other nodes",
            contradiction.leader, contradiction.index, state.node
        )
    });
    let damage = reading.survivable.iter().map(|problem| format!("not needed: {}", problem.finding()));
    let notes = contradicted.into_iter().chain(torn).chain(damage).collect();
    // Under its own id, a node records the last entry that it knew to be committed.
    let noted = state.promises.get(&state.node).map_or(Index::ZERO, |own| own.index);
    let noted_at_contradiction =
        reading.contradiction.map_or(Index::ZERO, |contradiction| contradiction.committed);
    Ok(DirectoryContents {
        committed: noted.max(noted_at_contradiction),
        persistent: reading.persistent(),
        owner: DirectoryOwner { cluster: state.cluster, node: state.node },
        first_voters: state.first_voters,
        notes,
    })
}

/// Replaces advice that is meant for a starting node.
fn with_recovery_advice(problem: StorageProblem) -> StorageProblem {
    let advice = match problem.kind {
        ProblemKind::Damaged | ProblemKind::Missing => {
            "Recover from the directory of another node, or from a backup"
        }
        ProblemKind::NotOurs => "Name the data directory of one node, or a backup",
        _ => problem.advice,
    };
    StorageProblem { advice, ..problem }
}

/// Refuses a directory whose recovery was interrupted.
pub(crate) fn refuse_unfinished(files: &dyn Files) -> Result<(), UnusableDirectory> {
    if !names_in(files)?.iter().any(|name| name == RECOVERING) {
        return Ok(());
    }
    let found = "one that `mini-raft recover` has not finished";
    let problem =
        StorageProblem::new(ProblemKind::NotOurs, path_of(files, ""), "a complete directory", found);
    let advice = "Unless that command still runs, empty the directory, and run `mini-raft recover` again";
    Err(StorageProblem { advice, ..problem }.into())
}

/// Refuses a directory into which a recovery must not write, because it holds something.
///
/// # Errors
/// Names a file in it.
pub fn refuse_occupied(files: &dyn Files) -> Result<(), UnusableDirectory> {
    refuse_unfinished(files)?;
    let names = names_in(files)?;
    let occupant =
        names.into_iter().find(|name| name != LOCK && name != LOST_AND_FOUND && !is_empty_log(files, name));
    let Some(name) = occupant else { return Ok(()) };
    let found = format!("{name:?} in it");
    let problem =
        StorageProblem::new(ProblemKind::NotOurs, path_of(files, ""), "a new or empty directory", found);
    let advice = "A recovery overwrites nothing: move the directory aside, or name another one";
    Err(StorageProblem { advice, ..problem }.into())
}

/// Makes the data directory of a node that begins with this snapshot, and asks no peer how to begin.
pub(crate) fn make_recovered(
    files: Box<dyn Files>,
    owner: &DirectoryOwner,
    lineage: &Lineage,
    snapshot: Snapshot,
) -> Result<(), UnusableDirectory> {
    refuse_occupied(&*files)?;
    let marked = files.create(RECOVERING).and_then(|mut file| file.sync()).and_then(|()| files.sync_dir(""));
    marked.map_err(FileError::with(&*files, RECOVERING, "creating"))?;
    let (mut storage, _) = create::open(files, owner, &StorageOptions::default())?;
    let files = storage.files.clone();
    let hard_state = HardState { current_term: snapshot.last_included.term, ..HardState::default() };
    let voters = snapshot.configuration.voters().to_vec();
    let write = Write {
        id: WriteId(1),
        hard_state: Some(hard_state),
        snapshot: Some(Arc::new(snapshot)),
        truncate_from: None,
        entries: Arc::new([]),
    };
    storage.save_lineage(lineage).map_err(FileError::from)?;
    let written = storage
        .write(&[write])
        .and_then(|()| storage.confirm_first_disk(&voters))
        .and_then(|()| storage.close());
    written.map_err(FileError::from)?;
    let unmarked = files.remove(RECOVERING).and_then(|()| files.sync_dir(""));
    Ok(unmarked.map_err(FileError::with(&*files, RECOVERING, "removing"))?)
}

/// Like [`make_recovered`], on the real file system. If it fails, it removes what it has made.
pub(crate) fn make_recovered_at(
    dir: &Path,
    owner: &DirectoryOwner,
    lineage: &Lineage,
    snapshot: Snapshot,
) -> Result<(), UnusableDirectory> {
    let files = RealFiles::at(dir);
    let is_new = !dir.exists();
    refuse_occupied(&files)?;
    create::make_root(dir)?;
    let _lock = Lock::take(dir)?;
    // With the lock, no node can add a file any more. So all files that come from now on are this recovery's.
    refuse_occupied(&files)?;
    // An empty `log/` that is there already may be a mount point, or a link to another disk.
    let kept_dirs: &[&str] = if is_empty_log(&files, LOG) { &[LOG] } else { &[] };
    make_recovered(Box::new(RealFiles::at(dir)), owner, lineage, snapshot).inspect_err(|_| {
        // The first error is the one to report. If this fails too, the mark stays, because it goes last.
        if empty(dir, kept_dirs).is_ok() && is_new {
            let _ = fs::remove_dir(dir);
        }
    })
}

/// Removes what is in the directory, and [`RECOVERING`] last. The `kept_dirs` in it are only emptied.
fn empty(dir: &Path, kept_dirs: &[&str]) -> std::io::Result<()> {
    let mut names = RealFiles::at(dir).list("")?.unwrap_or_default();
    names.retain(|name| name != LOST_AND_FOUND);
    names.sort_by_key(|name| name == RECOVERING);
    for name in names {
        let path = dir.join(&name);
        if kept_dirs.contains(&name.as_str()) {
            empty(&path, &[])?;
        } else if path.is_dir() {
            fs::remove_dir_all(path)?;
        } else {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

fn names_in(files: &dyn Files) -> Result<Vec<String>, FileError> {
    Ok(files.list("").map_err(FileError::with(files, "", "listing"))?.unwrap_or_default())
}
