//! Stable sorting that adds little to the wasm.
//!
//! The compiler makes a copy of the standard library's sort, of about a kilobyte with gzip, for each type and order. These
//! functions sort positions instead, so all their callers share one copy.

use std::cmp::Ordering;

pub(crate) fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let origins = origins(items.len(), &|one, other| compare(&items[one], &items[other]));
    for (position, origin) in origins.into_iter().enumerate() {
        items.swap(position, origin);
    }
}

pub(crate) fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |one, other| key(one).cmp(&key(other)));
}

/// Returns for each position in turn the one with which it must be swapped.
#[inline(never)]
fn origins(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut origins: Vec<usize> = (0..count).collect();
    origins.sort_by(|one, other| compare(*one, *other));
    for position in 0..count {
        // An earlier swap has moved the item away from its first position.
        let mut origin = origins[position];
        while origin < position {
            origin = origins[origin];
        }
        origins[position] = origin;
    }
    origins
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::rng::Rng;

    use super::*;

    #[test]
    fn the_order_is_that_of_the_standard_library() {
        let mut rng = Rng::new(1);
        for count in 0..100 {
            let mut items: Vec<(u64, usize)> = (0..count).map(|position| (rng.below(10), position)).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|(key, _)| *key);
            sort_by_key(&mut items, |(key, _)| *key);
            assert_eq!(items, expected);
        }
    }
}
