//! Reserves disk space for a file that is written later.
//!
//! A node reserves each segment of its log in advance, so a full disk shows when a segment is full and the next one
//! finds no room. Without room for a snapshot, the log continues. Reserved room does not help on a file system that
//! copies on write.
//!
//! A write that found no room waits, and later writes wait behind it, including votes. So no node can be elected while
//! the disks of a majority are full. A restart drops the waiting write, which nobody has acknowledged.

use std::fs::File;
use std::io;

use rustix::fs::{FallocateFlags, fallocate};
use rustix::io::{Errno, retry_on_intr};

/// Allocates this many bytes of disk space for an empty file, if the file system supports that. The first write into
/// allocated space must also mark that space as written, which makes the next sync slower. Callers who need fast syncs
/// therefore fill the file with zeros first.
pub(super) fn allocate(file: &File, bytes: u64) -> io::Result<()> {
    #[cfg(target_os = "linux")]
    write_in_place(file);
    match retry_on_intr(|| fallocate(file, FallocateFlags::empty(), 0, bytes)) {
        Ok(()) | Err(Errno::OPNOTSUPP | Errno::NOSYS | Errno::INVAL) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// Marks an empty file so that btrfs overwrites it in place. Without the mark, btrfs writes to a new place each time,
/// and needs free space for that. It keeps no checksums of a marked file, but the log has its own.
#[cfg(target_os = "linux")]
fn write_in_place(file: &File) {
    use rustix::fs::{IFlags, ioctl_getflags, ioctl_setflags};
    // Most other file systems have no such mark and need none. If the mark is missing, a write that finds no space
    // fails.
    let _ = ioctl_getflags(file).and_then(|flags| ioctl_setflags(file, flags | IFlags::NOCOW));
}
