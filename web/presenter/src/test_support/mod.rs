//! Runs for the tests of all folders.

pub(crate) mod random_runs;
pub(crate) mod test_run;
