//! Runs random scenarios on all cores.

use std::ops::Range;

use rayon::prelude::*;

/// Calls `run` with every item. Returns the results that are not `None`, in the order of the items.
pub fn filter_map<I: Sync, T: Send>(items: &[I], run: impl Fn(&I) -> Option<T> + Sync) -> Vec<T> {
    items.par_iter().filter_map(&run).collect()
}

/// Calls `run` with every seed. Returns the results in the order of the seeds.
pub fn for_each_seed<T: Send>(seeds: Range<u64>, run: impl Fn(u64) -> T + Sync) -> Vec<T> {
    seeds.into_par_iter().map(&run).collect()
}
