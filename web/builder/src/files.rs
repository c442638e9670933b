//! Reads and writes the files of a page.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use data_encoding::{BASE64, HEXLOWER};
use sha2::{Digest, Sha256};

/// Returns all files in this folder and in those below it.
pub(crate) fn files_in(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).with_context(|| format!("{} cannot be read", folder.display()))? {
        let path = entry?.path();
        if path.is_dir() { files.extend(files_in(&path)?) } else { files.push(path) }
    }
    Ok(files)
}

/// Creates a folder, or deletes everything in it.
pub(crate) fn create_empty(folder: &Path) -> Result<()> {
    if folder.exists() {
        fs::remove_dir_all(folder).with_context(|| format!("{} cannot be emptied", folder.display()))?;
    }
    fs::create_dir_all(folder).with_context(|| format!("{} cannot be made", folder.display()))
}

/// Writes a file with a hash of its content in its name, so that browsers can cache it for ever. Returns the name.
pub(crate) fn write_named(folder: &Path, stem: &str, ending: &str, text: &str) -> Result<String> {
    let name = format!("{stem}-{}.{ending}", fingerprint(text.as_bytes()));
    write(&folder.join(&name), text)?;
    Ok(name)
}

/// Returns the hash that a file's name contains.
pub(crate) fn fingerprint(bytes: &[u8]) -> String {
    HEXLOWER.encode(&Sha256::digest(bytes)[..8])
}

/// Returns the hash by which browsers check a file or a script.
pub(crate) fn integrity(bytes: impl AsRef<[u8]>) -> String {
    format!("sha256-{}", BASE64.encode(&Sha256::digest(bytes)))
}

/// Returns the text with a byte order mark, which makes browsers read it as UTF-8 whatever the host declares.
pub(crate) fn marked_as_utf8(text: &str) -> String {
    format!("\u{feff}{}", text.trim_start_matches('\u{feff}'))
}

pub(crate) fn read(file: &Path) -> Result<String> {
    fs::read_to_string(file).with_context(|| format!("{} cannot be read", file.display()))
}

pub(crate) fn write(file: &Path, text: &str) -> Result<()> {
    fs::write(file, text).with_context(|| format!("{} cannot be written", file.display()))
}
