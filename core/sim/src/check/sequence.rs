//! A list that grows at its end, forgets its beginning, and shares memory with its clones.

use std::sync::Arc;

/// Values at consecutive positions. A clone copies two pointers.
#[derive(Clone, Debug)]
pub(super) struct Sequence<T> {
    /// The position of the first remembered value.
    first: u64,
    /// All chunks except the last.
    full: Arc<Vec<Arc<Vec<T>>>>,
    newest: Arc<Vec<T>>,
}

/// The number of values that are shared, copied and forgotten together.
const CHUNK: usize = 256;

impl<T: Clone> Sequence<T> {
    /// Creates an empty list whose first value will be at position `first`.
    pub(super) fn starting_at(first: u64) -> Sequence<T> {
        Sequence { first, full: Arc::default(), newest: Arc::default() }
    }

    /// Returns the position of the next value.
    pub(super) fn end(&self) -> u64 {
        self.first + (self.full.len() * CHUNK + self.newest.len()) as u64
    }

    pub(super) fn get(&self, index: u64) -> Option<&T> {
        let offset = usize::try_from(index.checked_sub(self.first)?).ok()?;
        match offset.checked_sub(self.full.len() * CHUNK) {
            Some(offset) => self.newest.get(offset),
            None => self.full[offset / CHUNK].get(offset % CHUNK),
        }
    }

    pub(super) fn push(&mut self, value: T) {
        if self.newest.len() == CHUNK {
            Arc::make_mut(&mut self.full).push(std::mem::take(&mut self.newest));
        }
        Arc::make_mut(&mut self.newest).push(value);
    }

    /// Forgets the values before this position, except up to a chunk of them.
    pub(super) fn forget_before(&mut self, index: u64) {
        let chunks = (index.saturating_sub(self.first) / CHUNK as u64).min(self.full.len() as u64);
        if chunks > 0 {
            Arc::make_mut(&mut self.full).drain(..chunks as usize);
            self.first += chunks * CHUNK as u64;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_keep_their_indexes() {
        let mut sequence = Sequence::starting_at(7);
        assert_eq!((sequence.end(), sequence.get(7)), (7, None));
        for value in 7..2_000u64 {
            assert_eq!(sequence.end(), value);
            sequence.push(value);
            assert_eq!((sequence.get(value), sequence.get(value + 1)), (Some(&value), None));
        }
        let whole = sequence.clone();
        sequence.forget_before(1_000);
        sequence.push(2_000);
        assert_eq!(sequence.end(), 2_001);
        assert!((1_000..=2_000).all(|index| sequence.get(index) == Some(&index)));
        assert_eq!(sequence.get(7), None);
        assert_eq!(sequence.get(2_001), None);
        assert!((7..2_000).all(|index| whole.get(index) == Some(&index)));
        assert_eq!(whole.get(2_000), None);
    }

    #[test]
    fn the_sequence_keeps_its_end_when_it_forgets_old_values() {
        let mut sequence = Sequence::starting_at(1);
        (0..300).for_each(|value| sequence.push(value));
        sequence.forget_before(u64::MAX);
        assert_eq!(sequence.end(), 301);
        assert_eq!(sequence.get(300), Some(&299));
    }
}
