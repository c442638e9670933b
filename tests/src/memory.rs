//! Limits the memory that a reader may use.
//!
//! A test program that calls [`bounded_by`] must have a [`PeakAlloc`] as its global allocator, and run no tests of
//! other kinds meanwhile: the allocator counts the memory of the whole process.

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use peak_alloc::PeakAlloc;

/// Ensures that only one test runs at a time.
static ALONE: Mutex<()> = Mutex::new(());

/// The memory that a reader may use for each byte of its input, and in addition to that. The addition covers the inputs
/// that waiting tests create.
const FOR_A_BYTE: usize = 100;
const BESIDES: usize = 1 << 20;

/// Blocks other tests until the returned guard is dropped.
pub fn alone() -> MutexGuard<'static, ()> {
    ALONE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Calls `read`, which reads an input of `len` bytes.
///
/// # Panics
/// If `read` uses more memory than this length justifies, according to the program's global allocator.
pub fn bounded_by<T>(allocator: &PeakAlloc, len: usize, read: impl FnOnce() -> T) -> T {
    allocator.reset_peak_usage();
    let before = allocator.current_usage();
    let read = read();
    let taken = allocator.peak_usage().saturating_sub(before);
    assert!(taken <= len * FOR_A_BYTE + BESIDES, "to read {len} bytes took {taken}");
    read
}
