//! The operator's jobs, done as `docs/operations.md` writes them, on real processes.
//!
//! [`manual`] reads the commands of a section, a [`Site`] runs them, and a [`Writer`] checks that no acknowledged write
//! is lost meanwhile. Each job has a file beside these.

mod backup;
mod encrypt;
mod manual;
mod members;
mod pods;
mod quota;
mod recover;
mod site;
mod start;
mod token;
mod update;
mod writer;

use std::time::{Duration, Instant};

use site::Site;
use writer::Writer;

/// Time limit for everything that a test waits for: far longer than it takes on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Delay between two checks of what a test waits for.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Calls `look` until it finds something, and returns that. Panics after the time limit.
fn eventually<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let began = Instant::now();
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(began.elapsed() < TIMEOUT, "{what} did not come within {} s", TIMEOUT.as_secs());
        #[expect(
            clippy::disallowed_methods,
            reason = "it waits for a state, and leaves the processor to the nodes"
        )]
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Runs a call of the client to its end.
fn block_on<T>(call: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime").block_on(call)
}
