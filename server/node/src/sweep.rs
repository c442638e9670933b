//! The length of tests that try many cases.

use std::env::var_os;

use proptest::test_runner::Config;

/// Returns `full` if `MINI_RAFT_FULL` is set and not empty, as in CI, and otherwise `short`.
pub(crate) fn short_or_full<T>(short: T, full: T) -> T {
    if var_os("MINI_RAFT_FULL").is_some_and(|value| !value.is_empty()) { full } else { short }
}

/// The settings of a property whose cases are slow. `PROPTEST_CASES` overrides their number.
pub(crate) fn slow_cases() -> Config {
    let full = Config::default();
    if var_os("PROPTEST_CASES").is_some() { full } else { short_or_full(Config::with_cases(32), full) }
}
