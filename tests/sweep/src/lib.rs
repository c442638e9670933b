//! The length of tests that try many random runs.
//!
//! A sweep is short in `cargo test` and `.ci/run`, and full in `.ci/run full`. `make test` takes only a sample of the
//! slowest short ones.

/// A sample has one in this many cases.
const SAMPLE_DIVISOR: u64 = 5;

/// Returns `full` if `MINI_RAFT_FULL` is set and not empty, as in `.ci/run full`, and otherwise `short`.
pub fn short_or_full<T>(short: T, full: T) -> T {
    if is_set("MINI_RAFT_FULL") { full } else { short }
}

/// Returns how many of its `cases` a slow sweep tries: a fifth in a sample, and otherwise all.
pub fn sampled(cases: u64) -> u64 {
    if is_sample() { cases.div_ceil(SAMPLE_DIVISOR) } else { cases }
}

/// Whether `sampled` leaves cases out. A test must then not expect that its runs have reached every situation.
pub fn is_sample() -> bool {
    is_set("MINI_RAFT_SAMPLE") && !is_set("MINI_RAFT_FULL")
}

fn is_set(variable: &str) -> bool {
    std::env::var_os(variable).is_some_and(|value| !value.is_empty())
}
