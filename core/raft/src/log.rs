//! The log of one node: a snapshot base and the entries after it, in shared chunks.
//!
//! A clone of a log shares its chunks, so a checkpoint of a world costs microseconds, however long its logs are. New
//! entries go only into the last chunk, which is copied first if another log shares it.

use std::sync::Arc;

use super::entry::{Entry, Snapshot};
use super::ids::{EntryId, Index, Term};

/// The number of entries in a full chunk. It is small, so that copying the last chunk before a write stays cheap.
/// Chunks begin at the same indexes in every log, so that logs with the same entries can share them.
const CHUNK_ENTRIES: usize = 64;

/// The log of a node in memory. Its last entries may not be on stable storage yet.
#[derive(Clone, Debug, Default)]
pub struct Log {
    /// The snapshot that replaces the entries up to `base`.
    snapshot: Option<Arc<Snapshot>>,
    /// The last entry that the snapshot covers.
    base: EntryId,
    /// All chunks after `base` except the last, without gaps. All of them are full except the first, which has at least
    /// one entry.
    full: Arc<Vec<Chunk>>,
    /// The last chunk; empty only if there are no entries.
    newest: Chunk,
    last: EntryId,
}

type Chunk = Arc<Vec<Entry>>;

impl Log {
    /// Creates a log from the content of stable storage.
    pub(crate) fn new(snapshot: Option<Arc<Snapshot>>, entries: Vec<Entry>) -> Log {
        let base = snapshot.as_ref().map_or(EntryId::ZERO, |snapshot| snapshot.last_included);
        let mut log = Log { snapshot, base, last: base, ..Log::default() };
        for entry in entries {
            log.append(entry);
        }
        log
    }

    /// Creates a log that ends with `base`, and whose entries up to there are unknown.
    pub(crate) fn after(base: EntryId) -> Log {
        Log { base, last: base, ..Log::default() }
    }

    /// Returns the id of the last entry. If no entry follows the snapshot, this is the last one that it covers.
    pub fn last(&self) -> EntryId {
        self.last
    }

    /// Returns the first index after the snapshot. All entries before it are compacted.
    pub fn first_index(&self) -> Index {
        self.base.index.next()
    }

    /// Returns the snapshot that replaces the beginning of the log.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshot.as_ref()
    }

    /// Returns the id of the last entry that the snapshot covers, or [`EntryId::ZERO`] if there is no snapshot.
    pub fn snapshot_id(&self) -> EntryId {
        self.base
    }

    /// Returns the entry at this index, or `None` if it is compacted or does not exist yet.
    pub fn get(&self, index: Index) -> Option<&Entry> {
        let (chunk, offset) = self.locate(index)?;
        self.chunk(chunk).get(offset)
    }

    /// Returns the term of the entry at this index, or `None` if it is unknown. The term is also known for the last
    /// entry that the snapshot covers, and it is 0 for index 0 while nothing is compacted.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.base.index { Some(self.base.term) } else { self.get(index).map(|entry| entry.term) }
    }

    /// Returns `true` if this entry is in the log, or is the last one that the snapshot covers.
    pub fn holds(&self, id: EntryId) -> bool {
        self.term_at(id.index) == Some(id.term)
    }

    /// Returns the entries from `from` on, in order.
    pub fn iter_from(&self, from: Index) -> impl Iterator<Item = &Entry> {
        self.runs_from(from).flatten()
    }

    /// Adds at most `count` entries to the end of `list`, starting with the entry at `from`.
    pub(crate) fn copy_to(&self, list: &mut Vec<Entry>, from: Index, count: u64) {
        let mut room = count as usize;
        for run in self.runs_from(from) {
            let part = &run[..run.len().min(room)];
            list.extend_from_slice(part);
            room -= part.len();
            if room == 0 {
                return;
            }
        }
    }

    /// Returns the entries from `from` on, in order, with one slice for each chunk.
    fn runs_from(&self, from: Index) -> impl Iterator<Item = &[Entry]> {
        let located = self.locate(from.max(self.first_index()));
        let (chunk, offset) = located.unwrap_or((self.full.len(), self.newest.len()));
        let later = (chunk + 1..=self.full.len()).map(|position| &self.chunk(position)[..]);
        std::iter::once(&self.chunk(chunk)[offset..]).chain(later)
    }

    /// Returns at most `count` entries, starting with the entry at `from`, in a slice that several messages can share.
    pub(crate) fn slice(&self, from: Index, count: u64) -> Arc<[Entry]> {
        let count = count.min(self.last.index.next().0.saturating_sub(from.0));
        self.iter_from(from).take(count as usize).cloned().collect()
    }

    /// Returns the first index, after the snapshot, of the run of entries with this term that ends at `index`.
    pub(crate) fn first_index_of_term(&self, term: Term, index: Index) -> Index {
        self.partition_point(self.first_index(), index, |found| found < term)
    }

    /// Returns the last index, at or before `limit`, of an entry with this term.
    pub(crate) fn last_index_of_term(&self, term: Term, limit: Index) -> Option<Index> {
        let first = self.base.index;
        let end = limit.min(self.last.index).next();
        let later = self.partition_point(first, end, |found| found <= term);
        let index = later.prev();
        (self.term_at(index) == Some(term)).then_some(index)
    }

    /// Returns the first index in `first..end` for whose term `is_early` is false, or `end` if there is none. Terms
    /// never decrease along a log, so a binary search finds it.
    fn partition_point(
        &self,
        mut first: Index,
        mut end: Index,
        mut is_early: impl FnMut(Term) -> bool,
    ) -> Index {
        while first < end {
            let middle = Index(first.0 + (end.0 - first.0) / 2);
            if self.term_at(middle).is_some_and(&mut is_early) {
                first = middle.next();
            } else {
                end = middle;
            }
        }
        end
    }

    /// Appends the entry that follows the last one.
    pub fn append(&mut self, entry: Entry) {
        assert_eq!(entry.index, self.last.index.next(), "appended entry leaves a gap in the log");
        self.last = entry.id();
        let begins_chunk = entry.index.0 % CHUNK_ENTRIES as u64 == 1;
        if begins_chunk || self.newest.is_empty() {
            let chunk = Arc::new(Vec::with_capacity(CHUNK_ENTRIES));
            let before = std::mem::replace(&mut self.newest, chunk);
            if !before.is_empty() {
                Arc::make_mut(&mut self.full).push(before);
            }
        }
        Arc::make_mut(&mut self.newest).push(entry);
    }

    /// Removes this entry and all after it.
    pub fn truncate_from(&mut self, from: Index) {
        assert!(from > self.base.index, "truncation reaches into the snapshot");
        while self.newest.first().is_some_and(|first| first.index >= from) {
            self.newest = Arc::make_mut(&mut self.full).pop().unwrap_or_default();
        }
        let keep = self.newest.partition_point(|entry| entry.index < from);
        if keep < self.newest.len() {
            Arc::make_mut(&mut self.newest).truncate(keep);
        }
        self.last = self.newest.last().map_or(self.base, Entry::id);
    }

    /// Replaces the entries up to the snapshot's index with the snapshot, and keeps all that follow. This is right only
    /// if the log holds the snapshot's last entry (Figure 13, rule 6). Returns how many entries are left.
    pub fn compact(&mut self, snapshot: Arc<Snapshot>) -> u64 {
        let covered = snapshot.last_included;
        let is_covered = |entry: &Entry| entry.index <= covered.index;
        let full = Arc::make_mut(&mut self.full);
        // Drop the chunks that the snapshot covers entirely, and then the covered part of the next one.
        let covered_chunks = full.partition_point(|chunk| chunk.last().is_some_and(is_covered));
        full.drain(..covered_chunks);
        let first = full.first_mut().unwrap_or(&mut self.newest);
        if first.first().is_some_and(is_covered) {
            Arc::make_mut(first).retain(|entry| !is_covered(entry));
        }
        // If a rule is left out, the snapshot may end before the log begins. A log has no gaps, so its entries are
        // dropped.
        if first.first().is_some_and(|entry| entry.index > covered.index.next()) {
            full.clear();
            self.newest = Chunk::default();
        }
        self.base = covered;
        self.snapshot = Some(snapshot);
        self.last = self.newest.last().map_or(covered, Entry::id);
        self.last.index.0 - covered.index.0
    }

    /// Shares the memory of all chunks that are the same in both logs.
    pub fn share_with(&mut self, other: &Log) {
        if self.snapshot == other.snapshot {
            self.snapshot.clone_from(&other.snapshot);
        }
        if let Some(same) = other.chunk_equal_to(&self.newest) {
            self.newest = same.clone();
        }
        let mut position = self.full.len();
        while position > 0 {
            position -= 1;
            match other.chunk_equal_to(&self.full[position]) {
                // The chunks before a shared chunk were compared when it was shared. Only the first of them can have
                // changed since, because a snapshot cuts it. So the loop skips to that one.
                Some(same) if Arc::ptr_eq(same, &self.full[position]) => position = position.min(1),
                Some(same) => Arc::make_mut(&mut self.full)[position] = same.clone(),
                None => {}
            }
        }
    }

    /// Returns the chunk of this log that has the same entries as a chunk of another log.
    fn chunk_equal_to(&self, theirs: &Chunk) -> Option<&Chunk> {
        let (position, _) = self.locate(theirs.first()?.index)?;
        let ours = self.chunk(position);
        (ours == theirs).then_some(ours)
    }

    /// Returns a chunk by its position. The last chunk follows the full ones.
    fn chunk(&self, position: usize) -> &Chunk {
        self.full.get(position).unwrap_or(&self.newest)
    }

    /// Returns the position of the chunk with the entry at `index`, and the position of the entry in that chunk.
    fn locate(&self, index: Index) -> Option<(usize, usize)> {
        if index <= self.base.index || index > self.last.index {
            return None;
        }
        let offset = (index.0 - self.first_index().0) as usize;
        match offset.checked_sub(self.chunk(0).len()) {
            None => Some((0, offset)),
            // All chunks between the first and the last are full.
            Some(after_first) => Some((1 + after_first / CHUNK_ENTRIES, after_first % CHUNK_ENTRIES)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::configuration::Configuration;
    use crate::entry::Payload;
    use crate::rng::Rng;

    fn entry(index: u64, term: u64) -> Entry {
        Entry { term: Term(term), index: Index(index), payload: Payload::Noop }
    }

    fn log_of(terms: &[u64]) -> Log {
        Log::new(None, terms.iter().zip(1..).map(|(term, index)| entry(index, *term)).collect())
    }

    fn chunks(log: &Log) -> impl Iterator<Item = &Chunk> {
        log.full.iter().chain([&log.newest])
    }

    /// Returns how many chunks of `one` share their memory with `other`.
    fn shared(one: &Log, other: &Log) -> usize {
        chunks(one).filter(|chunk| chunks(other).any(|there| Arc::ptr_eq(there, chunk))).count()
    }

    fn snapshot_at(id: EntryId) -> Arc<Snapshot> {
        Arc::new(Snapshot {
            last_included: id,
            configuration: Arc::new(Configuration::of_size(3)),
            data: Arc::from([]),
        })
    }

    #[test]
    fn finds_entries_across_chunks() {
        let log = log_of(&[1; 200]);
        for index in 1..=200 {
            assert_eq!(log.get(Index(index)).map(|entry| entry.index), Some(Index(index)));
        }
        assert!(log.get(Index(0)).is_none() && log.get(Index(201)).is_none());
        assert_eq!(log.iter_from(Index(60)).count(), 141);
        assert_eq!(log.slice(Index(60), 10).first().map(|entry| entry.index), Some(Index(60)));
        assert_eq!(log.slice(Index(198), 10).len(), 3);
        // These entries are in three chunks, and end inside the last one.
        let mut copied = Vec::new();
        log.copy_to(&mut copied, Index(60), 80);
        assert!(copied.iter().map(|entry| entry.index.0).eq(60..140));
        assert_eq!(log.slice(Index(201), 10).len(), 0);
    }

    #[test]
    fn a_clone_does_not_see_later_writes() {
        let mut log = log_of(&[1; 70]);
        let before = log.clone();
        log.truncate_from(Index(65));
        log.append(entry(65, 2));
        assert_eq!(before.last(), EntryId::new(1, 70));
        assert_eq!(before.term_at(Index(65)), Some(Term(1)));
        assert_eq!(log.last(), EntryId::new(2, 65));
    }

    /// A write to one of two logs copies only the chunk that it changes.
    #[test]
    fn clones_share_all_chunks_but_the_last() {
        let mut log = log_of(&[1; 200]);
        let before = log.clone();
        log.append(entry(201, 1));
        assert_eq!((chunks(&log).count(), shared(&log, &before)), (4, 3));
        log.truncate_from(Index(129));
        let counts = (chunks(&log).count(), shared(&log, &before));
        assert_eq!(counts, (2, 2), "what ends with a chunk is cut without a copy");
    }

    /// Two logs that got the same entries independently can share them, even if one of them begins with a snapshot.
    #[test]
    fn equal_chunks_can_be_shared() {
        let whole = log_of(&[1; 200]);
        let mut later = Log::new(
            Some(snapshot_at(EntryId::new(1, 70))),
            (71..=199).map(|index| entry(index, if index < 150 { 1 } else { 2 })).collect(),
        );
        let before = later.clone();
        later.share_with(&whole);
        assert_eq!((chunks(&later).count(), shared(&later, &whole)), (3, 0), "no chunk is quite the same");
        let mut same = Log::new(None, whole.iter_from(Index(1)).cloned().collect());
        same.share_with(&whole);
        assert_eq!((chunks(&same).count(), shared(&same, &whole)), (4, 4));
        later.truncate_from(Index(150));
        (150..=200).for_each(|index| later.append(entry(index, 1)));
        later.share_with(&whole);
        assert_eq!(shared(&later, &whole), 2, "all but the one that the snapshot cuts");
        assert!(later.iter_from(Index(71)).eq(whole.iter_from(Index(71))));
        assert_eq!(before.last(), EntryId::new(2, 199));
        let mut cut = whole.clone();
        cut.compact(snapshot_at(EntryId::new(1, 70)));
        assert!(!Arc::ptr_eq(cut.snapshot().unwrap(), later.snapshot().unwrap()));
        cut.share_with(&later);
        assert_eq!(shared(&cut, &later), 3);
        assert!(Arc::ptr_eq(cut.snapshot().unwrap(), later.snapshot().unwrap()));
    }

    #[test]
    fn truncation_at_every_index() {
        for from in 1..=130 {
            let mut log = log_of(&[1; 130]);
            log.truncate_from(Index(from));
            assert_eq!(log.last().index, Index(from - 1));
            log.append(entry(from, 2));
            assert_eq!(log.last(), EntryId::new(2, from));
        }
    }

    #[test]
    fn a_matching_snapshot_keeps_what_follows_it() {
        for index in 1..=130 {
            let mut log = log_of(&[1; 130]);
            assert_eq!(log.compact(snapshot_at(EntryId::new(1, index))), 130 - index);
            assert_eq!(log.first_index(), Index(index + 1));
            assert_eq!(log.last(), EntryId::new(1, 130));
            assert_eq!(log.term_at(Index(index)), Some(Term(1)));
            assert_eq!(log.iter_from(Index(1)).count() as u64, 130 - index);
        }
    }

    #[test]
    fn an_older_snapshot_leaves_no_hole() {
        let mut log = log_of(&[1; 130]);
        log.compact(snapshot_at(EntryId::new(1, 100)));
        assert_eq!(log.compact(snapshot_at(EntryId::new(1, 70))), 0);
        assert_eq!((log.first_index(), log.last()), (Index(71), EntryId::new(1, 70)));
        log.append(entry(71, 2));
        assert_eq!(log.get(Index(71)).map(Entry::id), Some(EntryId::new(2, 71)));
    }

    #[test]
    fn a_log_can_begin_with_a_snapshot_alone() {
        let log = Log::new(Some(snapshot_at(EntryId::new(2, 7))), Vec::new());
        assert_eq!(log.last(), EntryId::new(2, 7));
        assert_eq!(log.first_index(), Index(8));
        assert!(log.holds(EntryId::new(2, 7)) && !log.holds(EntryId::new(1, 7)));
    }

    #[test]
    fn the_log_finds_the_first_and_last_index_of_a_term() {
        let log = log_of(&[1, 1, 2, 2, 2, 4]);
        assert_eq!(log.first_index_of_term(Term(2), Index(5)), Index(3));
        assert_eq!(log.first_index_of_term(Term(1), Index(2)), Index(1));
        assert_eq!(log.last_index_of_term(Term(2), Index(6)), Some(Index(5)));
        assert_eq!(log.last_index_of_term(Term(2), Index(4)), Some(Index(4)));
        assert_eq!(log.last_index_of_term(Term(3), Index(6)), None);
    }

    /// The search for runs of terms finds the same as a look at every entry, for any runs and any snapshot.
    #[test]
    fn the_search_for_a_term_agrees_with_a_linear_scan() {
        for seed in 0..50 {
            let mut rng = Rng::new(seed);
            let mut term = 1;
            let terms: Vec<u64> = (0..150)
                .map(|_| {
                    term += u64::from(rng.chance(0.1)) * rng.between(1, 3);
                    term
                })
                .collect();
            let mut log = log_of(&terms);
            let covered = rng.between(1, 100);
            log.compact(snapshot_at(EntryId::new(terms[covered as usize - 1], covered)));
            for index in covered + 1..=150 {
                let of_term = terms[index as usize - 1];
                let first = (covered + 1..=index).find(|at| terms[*at as usize - 1] == of_term);
                assert_eq!(Some(log.first_index_of_term(Term(of_term), Index(index))), first.map(Index));
                for wanted in 0..=term + 1 {
                    let last = (covered..=index).rev().find(|at| terms[*at as usize - 1] == wanted);
                    assert_eq!(log.last_index_of_term(Term(wanted), Index(index)), last.map(Index));
                }
            }
        }
    }

    /// A refused message reads only a few entries of the log, however long the run of its term is.
    #[test]
    fn the_search_for_a_term_reads_few_entries() {
        let log = log_of(&[1; 100_000]);
        let mut looks = 0;
        let found = log.partition_point(Index(1), Index(100_000), |_| {
            looks += 1;
            false
        });
        assert_eq!(found, Index(1));
        assert!(looks <= 17, "{looks} looks");
    }
}
