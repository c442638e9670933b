//! The length of tests that try many cases.

use std::env::var_os;

use mini_raft_sweep::short_or_full;
use proptest::test_runner::Config;

/// The settings of a property whose cases are slow. `PROPTEST_CASES` overrides their number.
pub(crate) fn slow_cases() -> Config {
    let full = Config::default();
    if var_os("PROPTEST_CASES").is_some() { full } else { short_or_full(Config::with_cases(32), full) }
}
