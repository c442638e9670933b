//! Reads a message log and a mapping file.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

use anyhow::{Context, anyhow, bail, ensure};
use mini_raft_audit::{Audit, LOG_BYTES_MAX, Mapping, ReadError, Report};
use mini_raft_cli::file_text;
use mini_raft_cli::shell::shell_word;
use mini_raft_cli::text::thousands;

const MAPPING_BYTES_MAX: u64 = 64 << 10;
const CHUNK_BYTES: usize = 256 << 10;

/// Judges the log in this file, or on standard input if the path is `-`. Calls `progress` with the number of bytes that
/// it has read, and the size of the log if that is known.
pub(super) fn judge(
    path: &Path,
    mapping: &Mapping,
    mut progress: impl FnMut(u64, Option<u64>),
) -> anyhow::Result<Report> {
    let (mut source, size) = open(path)?;
    let mut audit = Audit::new(mapping.clone());
    let mut chunk = vec![0; CHUNK_BYTES];
    let mut total = 0;
    loop {
        let count = match source.read(&mut chunk) {
            Ok(0) => return audit.finish().map_err(|error| unreadable(path, &error)),
            Err(error) if error.kind() == ErrorKind::Interrupted => continue,
            read => read.with_context(|| format!("cannot read {}", name(path)))?,
        };
        audit.feed(&chunk[..count]).map_err(|error| unreadable(path, &error))?;
        total += count as u64;
        progress(total, size);
    }
}

/// Opens a log, and returns its size too if it is a regular file.
pub(super) fn open(path: &Path) -> anyhow::Result<(Box<dyn Read>, Option<u64>)> {
    if path == "-" {
        return Ok((Box::new(io::stdin().lock()), None));
    }
    let file = File::open(path).with_context(|| format!("cannot open {}", path.display()))?;
    let size = match file.metadata() {
        Ok(metadata) if metadata.is_file() => Some(metadata.len()),
        _ => None,
    };
    if let Some(size) = size
        && size > LOG_BYTES_MAX
    {
        bail!(
            "{} has {} bytes, and the limit is {} GiB. A log may be cut at its end: \
             head -c {LOG_BYTES_MAX} {} > shorter.jsonl",
            path.display(),
            thousands(size),
            LOG_BYTES_MAX >> 30,
            shell_word(path),
        );
    }
    Ok((Box::new(file), size))
}

/// The error for a log that the judge cannot read.
pub(super) fn unreadable(path: &Path, error: &ReadError) -> anyhow::Error {
    let advice = if error.needs_mapping { "\nPass the mapping file with --mapping FILE." } else { "" };
    anyhow!("cannot read {}: {error}{advice}", name(path))
}

fn name(path: &Path) -> String {
    if path == "-" { "standard input".to_owned() } else { path.display().to_string() }
}

pub(super) fn read_mapping(path: Option<&Path>) -> anyhow::Result<Mapping> {
    let Some(path) = path else { return Ok(Mapping::default()) };
    let read = mapping_text(path).and_then(|text| Mapping::from_json(&text).map_err(anyhow::Error::msg));
    read.with_context(|| format!("cannot read the mapping file {}", path.display()))
}

pub(super) fn mapping_text(path: &Path) -> anyhow::Result<String> {
    let mut bytes = Vec::new();
    File::open(path)?.take(MAPPING_BYTES_MAX + 1).read_to_end(&mut bytes)?;
    ensure!(bytes.len() as u64 <= MAPPING_BYTES_MAX, "it is longer than {} KiB", MAPPING_BYTES_MAX >> 10);
    Ok(file_text::decode(&bytes).map_err(anyhow::Error::msg)?.into_owned())
}
