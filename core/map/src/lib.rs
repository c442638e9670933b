//! A sorted map whose clones share everything that has not changed since.
//!
//! A clone of the standard library's map copies every key. The simulator clones its maps for each checkpoint, and a node
//! clones its store for each snapshot. `make bench-sim` compares the two maps.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt::Debug;
use std::sync::Arc;

/// Maximum number of keys in one part. A part is shared, copied and moved as a whole.
const PART_MAX: usize = 64;

/// A key of a [`SharedMap`].
pub trait Key: Ord {
    /// What the map stores beside each key, and compares first, so that most comparisons follow no pointer. With `()`,
    /// it stores nothing and compares the keys themselves.
    type Prefix: Copy + Ord + Debug;

    /// The beginning of the key. Prefixes have the order of their keys, except that different keys may have the same.
    fn prefix(&self) -> Self::Prefix;
}

impl Key for str {
    type Prefix = u128;

    #[inline]
    fn prefix(&self) -> u128 {
        let mut bytes = [0; size_of::<u128>()];
        let count = self.len().min(bytes.len());
        bytes[..count].copy_from_slice(&self.as_bytes()[..count]);
        u128::from_be_bytes(bytes)
    }
}

impl Key for Arc<str> {
    type Prefix = u128;

    #[inline]
    fn prefix(&self) -> u128 {
        (**self).prefix()
    }
}

impl Key for u64 {
    type Prefix = ();

    fn prefix(&self) {}
}

/// A sorted map, stored as a list of parts: short lists of entries that clones share.
///
/// A clone copies one pointer for about fifty keys. The first change after that copies one part, of up to 64 keys.
#[derive(Clone, Debug)]
pub struct SharedMap<K: Key, V> {
    /// The parts in order; no part is empty.
    parts: Vec<Part<K, V>>,
    len: usize,
}

/// Some consecutive keys with their values.
#[derive(Clone, Debug)]
struct Part<K: Key, V> {
    /// The prefix of the first key.
    prefix: K::Prefix,
    entries: Arc<Vec<Entry<K, V>>>,
}

#[derive(Clone, Debug)]
struct Entry<K: Key, V> {
    prefix: K::Prefix,
    key: K,
    value: V,
}

impl<K: Key, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        SharedMap { parts: Vec::new(), len: 0 }
    }
}

impl<K: Key, V> SharedMap<K, V> {
    /// The number of keys.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether the map is empty.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns the value of a key.
    pub fn get<Q: Key<Prefix = K::Prefix> + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let (part_at, at) = self.search(key.prefix(), key);
        let at = at.ok()?;
        Some(&self.parts[part_at].entries[at].value)
    }

    /// The first key with its value.
    pub fn first(&self) -> Option<(&K, &V)> {
        self.parts.first()?.entries.first().map(Entry::pair)
    }

    /// The last key with its value.
    pub fn last(&self) -> Option<(&K, &V)> {
        self.parts.last()?.entries.last().map(Entry::pair)
    }

    /// All keys with their values, in order.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.parts.iter().flat_map(|part| part.entries.iter()).map(Entry::pair)
    }

    /// All values, in the order of their keys.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    /// All keys from this one on, with their values, in order.
    pub fn from<'a, Q: Key<Prefix = K::Prefix> + ?Sized>(
        &'a self,
        key: &Q,
    ) -> impl Iterator<Item = (&'a K, &'a V)> + use<'a, K, V, Q>
    where
        K: Borrow<Q>,
    {
        let (part_at, Ok(at) | Err(at)) = self.search(key.prefix(), key);
        self.parts[part_at..].iter().flat_map(|part| part.entries.iter()).skip(at).map(Entry::pair)
    }

    /// Returns the part to which the key belongs, and the key's position in it: `Ok` if it exists, `Err` if it would be
    /// inserted there.
    #[inline]
    fn search<Q: Ord + ?Sized>(&self, prefix: K::Prefix, key: &Q) -> (usize, Result<usize, usize>)
    where
        K: Borrow<Q>,
    {
        // The first part also takes the keys before it, so a small map needs no comparison here.
        let Some((_, later)) = self.parts.split_first() else { return (0, Err(0)) };
        let part_at = later.partition_point(|part| match part.prefix.cmp(&prefix) {
            Ordering::Less => true,
            Ordering::Equal => part.entries[0].key.borrow() <= key,
            Ordering::Greater => false,
        });
        let entries = &self.parts[part_at].entries;
        let at = entries
            .binary_search_by(|entry| entry.prefix.cmp(&prefix).then_with(|| entry.key.borrow().cmp(key)));
        (part_at, at)
    }
}

impl<K: Key + Clone, V: Clone> SharedMap<K, V> {
    /// Returns the value of a key, to be changed.
    pub fn get_mut<Q: Key<Prefix = K::Prefix> + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let (part_at, at) = self.search(key.prefix(), key);
        let at = at.ok()?;
        Some(&mut Arc::make_mut(&mut self.parts[part_at].entries)[at].value)
    }

    /// Sets the value of a key, and returns the value that it had before.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let prefix = key.prefix();
        let (part_at, at) = match self.parts.last() {
            // Ids arrive in order, and need no search.
            Some(part)
                if part.entries.last().is_some_and(|last| (last.prefix, &last.key) < (prefix, &key)) =>
            {
                (self.parts.len() - 1, Err(part.entries.len()))
            }
            _ => self.search(prefix, &key),
        };
        let is_last = part_at + 1 == self.parts.len();
        match (self.parts.get_mut(part_at), at) {
            (Some(part), Ok(at)) => {
                return Some(std::mem::replace(&mut Arc::make_mut(&mut part.entries)[at].value, value));
            }
            (Some(part), Err(at)) if part.entries.len() < PART_MAX => {
                part.change(|entries| entries.insert(at, Entry { prefix, key, value }));
            }
            // The part is full. After a split, the half to which the key belongs has room.
            (Some(part), Err(at)) if at < PART_MAX || !is_last => {
                let upper = part.change(|entries| entries.split_off(PART_MAX / 2));
                self.parts.insert(part_at + 1, Part::new(upper));
                return self.insert(key, value);
            }
            // The map is empty, or the key follows a full last part. A new part begins instead of a split, so that keys
            // which arrive in order fill each part.
            _ => self.parts.push(Part::new(vec![Entry { prefix, key, value }])),
        }
        self.len += 1;
        None
    }

    /// Removes a key, and returns the value that it had.
    pub fn remove<Q: Key<Prefix = K::Prefix> + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let (part_at, at) = self.search(key.prefix(), key);
        Some(self.remove_at(part_at, at.ok()?).value)
    }

    /// Removes the first key, and returns it with its value.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        if self.is_empty() {
            return None;
        }
        let first = self.remove_at(0, 0);
        Some((first.key, first.value))
    }

    fn remove_at(&mut self, part_at: usize, at: usize) -> Entry<K, V> {
        self.len -= 1;
        let part = &mut self.parts[part_at];
        let removed = part.change(|entries| entries.remove(at));
        if part.entries.is_empty() {
            self.parts.remove(part_at);
        } else {
            self.join_with_next(part_at);
        }
        removed
    }

    /// Joins a part with the next one if both are small, so that small parts do not pile up.
    fn join_with_next(&mut self, at: usize) {
        let Some(next) = self.parts.get(at + 1) else { return };
        if self.parts[at].entries.len() + next.entries.len() <= PART_MAX / 2 {
            let next = self.parts.remove(at + 1);
            self.parts[at].change(|entries| entries.extend(Arc::unwrap_or_clone(next.entries)));
        }
    }
}

// Equal maps may be divided into parts at different keys.
impl<K: Key, V: PartialEq> PartialEq for SharedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<K: Key, V: Eq> Eq for SharedMap<K, V> {}

impl<K: Key + Clone, V: Clone> Part<K, V> {
    fn new(entries: Vec<Entry<K, V>>) -> Self {
        Part { prefix: entries[0].prefix, entries: Arc::new(entries) }
    }

    /// Changes the entries, after copying them if a clone shares them.
    fn change<T>(&mut self, change: impl FnOnce(&mut Vec<Entry<K, V>>) -> T) -> T {
        let entries = Arc::make_mut(&mut self.entries);
        let changed = change(entries);
        if let Some(first) = entries.first() {
            self.prefix = first.prefix;
        }
        changed
    }
}

impl<K: Key, V> Entry<K, V> {
    fn pair(&self) -> (&K, &V) {
        (&self.key, &self.value)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        /// The map behaves like the standard one, and a clone does not change with the original.
        #[test]
        fn the_map_behaves_like_a_btree_map_and_changes_do_not_reach_its_clones(
            steps in proptest::collection::vec((0..12u8, 0..400u64), 0..1500),
            from in 0..400u64,
        ) {
            let (mut map, mut model) = (SharedMap::default(), BTreeMap::new());
            let mut frozen = Vec::new();
            for (at, (how, key)) in steps.into_iter().enumerate() {
                match how {
                    0 | 1 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                    2 => prop_assert_eq!(map.pop_first(), model.pop_first()),
                    3 => map.get_mut(&key).into_iter().chain(model.get_mut(&key)).for_each(|value| *value += 1),
                    _ => prop_assert_eq!(map.insert(key, at), model.insert(key, at)),
                }
                if at % 300 == 7 {
                    frozen.push((map.clone(), model.clone()));
                }
            }
            frozen.push((map, model));
            for (map, model) in frozen {
                prop_assert_eq!(map.len(), model.len());
                prop_assert_eq!(map.first(), model.first_key_value());
                prop_assert_eq!(map.last(), model.last_key_value());
                prop_assert!(map.iter().eq(model.iter()) && map.values().eq(model.values()));
                prop_assert!(map.from(&from).eq(model.range(from..)));
                for key in 0..400 {
                    prop_assert_eq!(map.get(&key), model.get(&key));
                }
                prop_assert!(map.parts.iter().all(|part| (1..=PART_MAX).contains(&part.entries.len())));
            }
        }

        /// Texts that begin alike are told apart, even if one of them ends within the prefix.
        #[test]
        fn text_keys_are_sorted(
            steps in proptest::collection::vec(("[ab\0]{0,3}", "[é\0]{0,9}", any::<bool>()), 0..300),
        ) {
            let (mut map, mut model) = (SharedMap::<Arc<str>, usize>::default(), BTreeMap::new());
            for (at, (head, tail, removed)) in steps.into_iter().enumerate() {
                let key: Arc<str> = format!("{head}{tail}").into();
                if removed {
                    prop_assert_eq!(map.remove(&*key), model.remove(&key));
                } else {
                    prop_assert_eq!(map.insert(Arc::clone(&key), at), model.insert(Arc::clone(&key), at));
                }
                prop_assert!(map.from(&*key).eq(model.range(key..)));
            }
            prop_assert!(map.iter().eq(model.iter()));
        }
    }

    #[test]
    fn maps_are_equal_however_they_are_divided() {
        let (mut up, mut down) = (SharedMap::default(), SharedMap::default());
        for key in 0..200u64 {
            up.insert(key, key);
            down.insert(199 - key, 199 - key);
        }
        assert!(up == down && up.parts.len() != down.parts.len());
        down.insert(7, 0);
        assert!(up != down);
    }

    #[test]
    fn small_parts_are_joined() {
        let mut map = SharedMap::default();
        (0..1024u64).for_each(|key| assert_eq!(map.insert(key, ()), None));
        (0..1024).rev().filter(|key| key % 64 != 0).for_each(|key| assert_eq!(map.remove(&key), Some(())));
        assert_eq!((map.len(), map.parts.len()), (16, 1));
    }

    #[test]
    fn keys_in_order_fill_their_parts_and_an_emptied_map_has_none() {
        let mut map = SharedMap::default();
        for key in 0..1000u64 {
            map.insert(key, ());
        }
        assert_eq!(map.parts.len(), 1000usize.div_ceil(PART_MAX));
        for key in 0..1000 {
            assert_eq!(map.first().map(|(first, ())| *first), Some(key));
            map.remove(&key);
        }
        assert!(map.is_empty() && map.parts.is_empty());
    }
}
