//! `--open`: shows a log on the page, or says how to do that.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use anyhow::Context;
use mini_raft_audit::LOG_BYTES_MAX;
use mini_raft_cli::pipe;
use mini_raft_cli::shell::shell_word;

use crate::{file, new_folder};

/// Shows the log in this file on the page, with the text of its mapping.
pub type Viewer = Box<dyn FnOnce(&Path, Option<String>) -> anyhow::Result<()>>;

/// Whether this log can be read only once.
pub(super) fn is_stream(path: &Path) -> bool {
    path == "-" || (path.exists() && !path.is_file() && !path.is_dir())
}

/// Copies a stream into a new file, because the page reads the log a second time.
pub(super) fn save(stream: &Path) -> anyhow::Result<PathBuf> {
    let (source, _) = file::open(stream)?;
    // With one more byte, the judge notices a log that is too long.
    let mut source = source.take(LOG_BYTES_MAX + 1);
    let path = new_folder(None)?.join("messages.jsonl");
    File::create(&path)
        .and_then(|mut copy| io::copy(&mut source, &mut copy))
        .with_context(|| format!("cannot save the log in {}", path.display()))?;
    Ok(path)
}

pub(super) fn show(viewer: Option<Viewer>, log: &Path, mapping: Option<&Path>) -> anyhow::Result<()> {
    if let Some(viewer) = viewer {
        return viewer(log, mapping.map(file::mapping_text).transpose()?);
    }
    let mut text = format!(
        "The log is saved in {}\n\
         This program does not contain the page. To view the log, drop that file on any Mini-Raft page:\n\
         a hosted one, or the one of `make serve` in a clone. The file stays on your machine.\n",
        shell_word(std::path::absolute(log)?)
    );
    if let Some(mapping) = mapping {
        text += &format!("Then drop the mapping on it: {}\n", shell_word(mapping));
    }
    Ok(pipe::to_stderr(&text)?)
}
