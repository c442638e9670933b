//! Linux and macOS.

use std::fs::{DirBuilder, File, Metadata, OpenOptions, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{DirBuilderExt, FileExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use rustix::fs::{FallocateFlags, StatVfsMountFlags, fallocate, statvfs};
use rustix::io::{Errno, retry_on_intr};
use rustix::net::sockopt;
use rustix::process::{Resource, Rlimit, geteuid, getrlimit, setrlimit};
use rustix::time::{ClockId, clock_gettime};
use tokio::net::{TcpListener, TcpStream};
use tokio::signal::unix::{SignalKind, signal};

/// Options that create a file which only this user may read.
pub fn private_file() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.mode(0o600);
    options
}

/// Options that create a directory which only this user may enter.
pub fn private_dir() -> DirBuilder {
    let mut builder = DirBuilder::new();
    builder.mode(0o700);
    builder
}

/// Does what `chmod 600` does.
pub(crate) fn make_private(file: &File) -> io::Result<()> {
    file.set_permissions(Permissions::from_mode(0o600))
}

/// The permission bits of a file.
pub(crate) fn mode(file: &Metadata) -> u32 {
    file.mode()
}

/// The number of the user as whom this process runs.
pub(crate) fn user_id() -> u32 {
    geteuid().as_raw()
}

/// The number of the user who owns a file.
pub(crate) fn owner_id(file: &Metadata) -> u32 {
    file.uid()
}

/// What tells a file from another one that later has its name: its device and inode.
pub(crate) fn file_id(file: &Metadata) -> (u64, u64) {
    (file.dev(), file.ino())
}

/// Whether the file is mounted so that this process cannot write it, whatever its permission bits say.
pub(crate) fn is_mounted_read_only(path: &Path) -> bool {
    statvfs(path).is_ok_and(|mount| mount.f_flag.contains(StatVfsMountFlags::RDONLY))
}

/// Writes some or all of these bytes at this offset, and returns their number.
pub(crate) fn write_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<usize> {
    file.write_at(bytes, offset)
}

/// Allocates disk space for an empty file, if the file system supports that.
pub(crate) fn allocate(file: &File, bytes: u64) -> io::Result<()> {
    // This mark makes btrfs overwrite the file in place. Otherwise, it writes to a new place each time, and needs free
    // space for that. It does not checksum a marked file, but the log has its own. Most other file systems have no
    // such mark and need none.
    #[cfg(target_os = "linux")]
    {
        use rustix::fs::{IFlags, ioctl_getflags, ioctl_setflags};
        let _ = ioctl_getflags(file).and_then(|flags| ioctl_setflags(file, flags | IFlags::NOCOW));
    }
    match retry_on_intr(|| fallocate(file, FallocateFlags::empty(), 0, bytes)) {
        // On macOS, NOTSUP is another number than OPNOTSUPP.
        Err(error) if ![Errno::OPNOTSUPP, Errno::NOTSUP, Errno::NOSYS, Errno::INVAL].contains(&error) => {
            Err(error.into())
        }
        _ => Ok(()),
    }
}

/// Drops the synced pages of a file from the page cache.
#[cfg(target_os = "linux")]
pub(crate) fn drop_from_cache(file: &File) -> io::Result<()> {
    Ok(rustix::fs::fadvise(file, 0, None, rustix::fs::Advice::DontNeed)?)
}

/// macOS has no such call: `F_NOCACHE` still reads the pages that are in the cache already.
#[cfg(not(target_os = "linux"))]
pub(crate) fn drop_from_cache(_file: &File) -> io::Result<()> {
    Ok(())
}

/// Makes the bytes and the size of a file durable, but not the time of its last change.
pub(crate) fn sync_file(file: &File) -> io::Result<()> {
    sync(file, File::sync_data)
}

/// Makes the names in a directory durable.
pub(crate) fn sync_dir(dir: &Path) -> io::Result<()> {
    sync(&File::open(dir)?, File::sync_all)
}

#[cfg(not(target_os = "macos"))]
fn sync(file: &File, usual: fn(&File) -> io::Result<()>) -> io::Result<()> {
    usual(file)
}

/// On macOS, `fsync` leaves the data in the drive's cache, and only `F_FULLFSYNC` survives a power failure. The
/// standard library does not promise which one it calls.
#[cfg(target_os = "macos")]
fn sync(file: &File, _usual: fn(&File) -> io::Result<()>) -> io::Result<()> {
    Ok(retry_on_intr(|| rustix::fs::fcntl_fullfsync(file))?)
}

/// The error with which this system reports such a failure of a disk.
pub(crate) fn disk_error(kind: ErrorKind) -> io::Error {
    io::Error::from(match kind {
        ErrorKind::StorageFull => Errno::NOSPC,
        ErrorKind::ReadOnlyFilesystem => Errno::ROFS,
        ErrorKind::Interrupted => Errno::INTR,
        _ => Errno::IO,
    })
}

/// Whether an error of a read reports a bad sector, or damage that the file system has found.
pub(crate) fn is_damage(error: &io::Error) -> bool {
    match Errno::from_io_error(error) {
        // ext4 and XFS report a wrong checksum as BADMSG, and a broken structure as UCLEAN.
        Some(Errno::IO | Errno::BADMSG) => true,
        #[cfg(target_os = "linux")]
        Some(Errno::UCLEAN) => true,
        _ => false,
    }
}

/// Raises the limit of open files to `needed`, or as far as the system allows. Returns the limit, if there is one.
pub(crate) fn raise_open_files_limit(needed: u64) -> Option<u64> {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let allowed = maximum.map_or(needed, |maximum| maximum.min(needed));
    let is_raised = current.is_some_and(|current| current < allowed)
        && setrlimit(Resource::Nofile, Rlimit { current: Some(allowed), maximum }).is_ok();
    if is_raised { Some(allowed) } else { current }
}

/// The limit of this process's data (`ulimit -d`), in bytes.
pub(crate) fn data_limit() -> Option<u64> {
    getrlimit(Resource::Data).current
}

/// The limit of this process's address space (`ulimit -v`), in bytes.
pub(crate) fn address_limit() -> Option<u64> {
    getrlimit(Resource::As).current
}

/// The memory of this machine, in bytes.
pub(crate) fn physical_memory() -> Option<u64> {
    if cfg!(target_os = "macos") {
        let output = Command::new("/usr/sbin/sysctl").args(["-n", "hw.memsize"]).output().ok()?;
        return String::from_utf8_lossy(&output.stdout).trim().parse().ok();
    }
    let text = std::fs::read_to_string("/proc/meminfo").ok()?;
    let total = text.lines().find_map(|line| line.strip_prefix("MemTotal:"))?;
    total.trim_end_matches("kB").trim().parse::<u64>().ok()?.checked_mul(1024)
}

/// Makes a connection break when the other end acknowledges nothing for this time.
pub(crate) fn limit_silence(stream: &TcpStream, silence_max: Duration) -> io::Result<()> {
    set_user_timeout(stream, silence_max)
}

/// Like [`limit_silence`], and also probes an idle client at this interval.
pub(crate) fn detect_dead_client(
    stream: &TcpStream,
    silence_max: Duration,
    probe_interval: Duration,
) -> io::Result<()> {
    set_user_timeout(stream, silence_max)?;
    sockopt::set_tcp_keepidle(stream, probe_interval)?;
    sockopt::set_tcp_keepintvl(stream, probe_interval)?;
    Ok(sockopt::set_socket_keepalive(stream, true)?)
}

/// Limits how many bytes wait to be sent on each connection of this listener. Those on their way do not count, so a
/// distant client is as fast as without the limit.
#[cfg(target_os = "linux")]
pub(crate) fn limit_unsent_bytes(listener: &TcpListener, bytes_max: u32) -> io::Result<()> {
    socket2::SockRef::from(listener).set_tcp_notsent_lowat(bytes_max)
}

/// Other systems keep their own limit.
#[cfg(not(target_os = "linux"))]
pub(crate) fn limit_unsent_bytes(_listener: &TcpListener, _bytes_max: u32) -> io::Result<()> {
    Ok(())
}

#[cfg(target_os = "linux")]
fn set_user_timeout(stream: &TcpStream, timeout: Duration) -> io::Result<()> {
    Ok(sockopt::set_tcp_user_timeout(stream, timeout.as_millis().try_into().unwrap_or(u32::MAX))?)
}

/// Only Linux has this option. Other systems give up a connection after their own, longer time.
#[cfg(not(target_os = "linux"))]
fn set_user_timeout(_stream: &TcpStream, _timeout: Duration) -> io::Result<()> {
    Ok(())
}

/// The time since a fixed moment, on a clock that continues while this machine is suspended.
pub(crate) fn uptime() -> Duration {
    #[cfg(target_os = "linux")]
    let clock = ClockId::Boottime;
    #[cfg(not(target_os = "linux"))]
    let clock = ClockId::Monotonic;
    clock_gettime(clock).try_into().expect("no machine starts before its clock")
}

/// Gives the new process a group of its own, so that Ctrl-C at the terminal does not reach it.
pub fn detach(command: &mut Command) {
    command.process_group(0);
}

/// Makes a write beyond `ulimit -f`, or to a closed pipe, fail instead of ending the process. Must be called on a runtime.
pub(crate) fn survive_failed_writes() -> io::Result<()> {
    // The handlers stay installed. Rust ignores SIGPIPE anyway, but not after an `exec` that has failed.
    drop(signal(SignalKind::pipe())?);
    signal(SignalKind::from_raw(rustix::process::Signal::XFSZ.as_raw())).map(drop)
}
