//! The length of tests that try many random runs.

/// Returns `full` if `MINI_RAFT_FULL` is set and not empty, as in `.ci/run full`, and otherwise `short`.
pub fn short_or_full<T>(short: T, full: T) -> T {
    if std::env::var_os("MINI_RAFT_FULL").is_some_and(|value| !value.is_empty()) { full } else { short }
}
