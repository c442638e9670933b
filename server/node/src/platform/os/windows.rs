//! Windows. `unix.rs` documents the functions. Some of those that only a real node needs do nothing, because
//! [`ensure_nodes_can_run`](super::ensure_nodes_can_run) refuses to start one.

use std::fs::{DirBuilder, File, Metadata, OpenOptions};
use std::io::{self, ErrorKind};
use std::os::windows::fs::{FileExt, MetadataExt};
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use tokio::net::{TcpListener, TcpStream};

/// Options that create a file. It inherits the access rights of its directory.
pub fn private_file() -> OpenOptions {
    OpenOptions::new()
}

/// Options that create a directory. It inherits the access rights of its parent.
pub fn private_dir() -> DirBuilder {
    DirBuilder::new()
}

/// Windows has access lists instead of permission bits and numbers of users. Every file counts as private.
pub(crate) fn mode(_file: &Metadata) -> u32 {
    0o600
}

pub(crate) fn make_private(_file: &File) -> io::Result<()> {
    Ok(())
}

pub(crate) fn user_id() -> u32 {
    0
}

pub(crate) fn owner_id(_file: &Metadata) -> u32 {
    user_id()
}

pub(crate) fn file_id(file: &Metadata) -> (u64, u64) {
    (0, file.creation_time())
}

pub(crate) fn is_mounted_read_only(_path: &Path) -> bool {
    false
}

pub(crate) fn write_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<usize> {
    file.seek_write(bytes, offset)
}

pub(crate) fn allocate(file: &File, bytes: u64) -> io::Result<()> {
    file.set_len(bytes)
}

pub(crate) fn drop_from_cache(_file: &File) -> io::Result<()> {
    Ok(())
}

pub(crate) fn sync_file(file: &File) -> io::Result<()> {
    file.sync_data()
}

pub(crate) fn sync_dir(_dir: &Path) -> io::Result<()> {
    Ok(())
}

pub(crate) fn disk_error(kind: ErrorKind) -> io::Error {
    kind.into()
}

pub(crate) fn is_damage(error: &io::Error) -> bool {
    const ERROR_CRC: i32 = 23;
    const ERROR_FILE_CORRUPT: i32 = 1392;
    matches!(error.raw_os_error(), Some(ERROR_CRC | ERROR_FILE_CORRUPT))
}

pub(crate) fn raise_open_files_limit(_needed: u64) -> Option<u64> {
    None
}

pub(crate) fn data_limit() -> Option<u64> {
    None
}

pub(crate) fn address_limit() -> Option<u64> {
    None
}

pub(crate) fn physical_memory() -> Option<u64> {
    None
}

pub(crate) fn limit_silence(_stream: &TcpStream, _silence_max: Duration) -> io::Result<()> {
    Ok(())
}

pub(crate) fn limit_unsent_bytes(_listener: &TcpListener, _bytes_max: u32) -> io::Result<()> {
    Ok(())
}

pub(crate) fn detect_dead_client(_: &TcpStream, _silence_max: Duration, _probe: Duration) -> io::Result<()> {
    Ok(())
}

pub(crate) fn uptime() -> Duration {
    static START: LazyLock<Instant> = LazyLock::new(Instant::now);
    START.elapsed()
}

/// Does nothing: only real nodes are detached.
pub fn detach(_command: &mut Command) {}

pub(crate) fn survive_failed_writes() -> io::Result<()> {
    Ok(())
}
