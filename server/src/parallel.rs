//! Spreads numbered runs, such as those of a range of seeds, over several threads.

use std::num::NonZeroUsize;
use std::ops::Range;
use std::sync::mpsc::{self, Receiver};
use std::sync::{Mutex, PoisonError};
use std::thread;

use anyhow::Context;

/// The number of threads: the value of `--jobs`, or else one for each core.
pub(crate) fn jobs(given: Option<NonZeroUsize>) -> usize {
    given.or_else(|| thread::available_parallelism().ok()).map_or(1, NonZeroUsize::get)
}

/// Calls `work` with each number on `jobs` threads. Runs begin in the order of their numbers, and `collect` receives
/// each number with its result in the order in which they end.
///
/// A thread does not begin another run once `collect` has returned, or `is_stopped` holds.
pub(crate) fn run<T: Send, R>(
    numbers: Range<u64>,
    jobs: usize,
    is_stopped: impl Fn() -> bool + Sync,
    work: impl Fn(u64) -> T + Sync,
    collect: impl FnOnce(Receiver<(u64, T)>) -> R,
) -> anyhow::Result<R> {
    let numbers = Mutex::new(numbers);
    let next = || numbers.lock().unwrap_or_else(PoisonError::into_inner).next();
    thread::scope(|scope| {
        let (sender, results) = mpsc::channel();
        for job in 0..jobs {
            let sender = sender.clone();
            let work = &work;
            let is_stopped = &is_stopped;
            let worker = move || {
                while let Some(number) = next() {
                    if sender.send((number, work(number))).is_err() || is_stopped() {
                        return;
                    }
                }
            };
            let thread = thread::Builder::new().name(format!("run-{job}"));
            thread.spawn_scoped(scope, worker).context("cannot start a thread")?;
        }
        drop(sender);
        Ok(collect(results))
    })
}
