//! The configurations that a log holds, in the order of their entries.

use std::sync::Arc;

use super::configuration::Configuration;
use super::entry::{Entry, Payload};
use super::ids::{Incarnation, Index, NodeId};

/// A configuration, and the index of its entry or of the snapshot that holds it.
type ConfigurationAt = (Index, Arc<Configuration>);

/// The configurations of a log: the one it begins with, and those of its entries.
#[derive(Clone, Debug)]
pub(crate) struct Configurations {
    base: ConfigurationAt,
    /// The configurations in the log after `base`, in order.
    entries: Vec<ConfigurationAt>,
}

impl Configurations {
    pub(crate) fn new(base_index: Index, base: Arc<Configuration>) -> Configurations {
        Configurations { base: (base_index, base), entries: Vec::new() }
    }

    /// The configuration in use, and its index.
    pub(crate) fn latest(&self) -> &ConfigurationAt {
        self.entries.last().unwrap_or(&self.base)
    }

    /// The configuration in use at `index`, which is in the log or is the last index that the snapshot covers.
    pub(crate) fn at(&self, index: Index) -> &Arc<Configuration> {
        let (until_then, _) = self.split_after(index);
        &until_then.last().unwrap_or(&self.base).1
    }

    /// The configuration in use at `index`, and all later ones.
    pub(crate) fn since(&self, index: Index) -> impl Iterator<Item = &Configuration> {
        let (_, later) = self.split_after(index);
        let later = later.iter().map(|(_, configuration)| configuration);
        std::iter::once(self.at(index)).chain(later).map(Arc::as_ref)
    }

    /// The index of the first configuration that admits this incarnation of a server.
    pub(crate) fn admission_of(&self, id: NodeId, incarnation: Incarnation) -> Option<Index> {
        let mut all = std::iter::once(&self.base).chain(&self.entries);
        let (index, _) = all.find(|(_, configuration)| configuration.admits(id, incarnation))?;
        Some(*index)
    }

    /// The configurations up to `index`, and those after it.
    fn split_after(&self, index: Index) -> (&[ConfigurationAt], &[ConfigurationAt]) {
        self.entries.split_at(self.entries.partition_point(|(at, _)| *at <= index))
    }

    /// Records the configuration of an appended entry. Returns whether the entry has one.
    pub(crate) fn appended(&mut self, entry: &Entry) -> bool {
        if let Payload::Configuration(configuration) = &entry.payload {
            self.entries.push((entry.index, configuration.clone()));
            return true;
        }
        false
    }

    /// Removes the configurations from `from` on, where the log is truncated. Returns whether the configuration in use
    /// changed.
    pub(crate) fn truncated(&mut self, from: Index) -> bool {
        let before = self.entries.len();
        self.entries.retain(|(index, _)| *index < from);
        self.entries.len() < before
    }

    /// Keeps only the configuration in use at `index` and later ones, since a snapshot covers the log up to there.
    pub(crate) fn compacted(&mut self, index: Index) {
        self.base = (index, self.at(index).clone());
        self.entries.retain(|(at, _)| *at > index);
    }

    /// Starts with the configuration of a snapshot that replaced the log up to `index`. `keep` says whether the entries
    /// after it stay.
    pub(crate) fn installed(&mut self, index: Index, configuration: Arc<Configuration>, keep: bool) {
        self.base = (index, configuration);
        if keep {
            self.entries.retain(|(at, _)| *at > index);
        } else {
            self.entries.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Term;

    /// The configurations of a log that begins with one server, and has one server more at each of these indexes.
    fn growing_at(indexes: &[u64]) -> Configurations {
        let mut all = Configurations::new(Index(0), Arc::new(Configuration::of_size(1)));
        for (index, size) in indexes.iter().zip(2..) {
            let payload = Payload::Configuration(Arc::new(Configuration::of_size(size)));
            assert!(all.appended(&Entry { term: Term(1), index: Index(*index), payload }));
        }
        assert!(!all.appended(&Entry { term: Term(1), index: Index(9), payload: Payload::Noop }));
        all
    }

    /// The indexes of the remembered configurations, the base first.
    fn remembered(all: &Configurations) -> Vec<u64> {
        std::iter::once(&all.base).chain(&all.entries).map(|(index, _)| index.0).collect()
    }

    #[test]
    fn an_index_has_the_latest_configuration_up_to_it() {
        let all = growing_at(&[3, 5]);
        let sizes: Vec<usize> = (0..7).map(|index| all.at(Index(index)).voters().len()).collect();
        assert_eq!(sizes, [1, 1, 1, 2, 2, 3, 3]);
        let since = |index| all.since(Index(index)).map(|it| it.voters().len()).collect::<Vec<_>>();
        assert_eq!((since(2), since(3), since(5)), (vec![1, 2, 3], vec![2, 3], vec![3]));
    }

    /// The configuration in use changes only if truncation removes one.
    #[test]
    fn truncation_reports_whether_it_removed_a_configuration() {
        let mut all = growing_at(&[3, 5]);
        assert!(!all.truncated(Index(6)));
        assert!(all.truncated(Index(5)));
        assert_eq!(remembered(&all), [0, 3]);
        assert!(!all.truncated(Index(4)));
        assert!(all.truncated(Index(1)));
        assert_eq!(all.latest().1.voters().len(), 1);
    }

    /// Otherwise, a log would remember all its configurations forever, however often it is compacted.
    #[test]
    fn compaction_forgets_what_it_covers() {
        let mut all = growing_at(&[3, 5, 7]);
        all.compacted(Index(5));
        assert_eq!(remembered(&all), [5, 7]);
        assert_eq!(all.at(Index(5)).voters().len(), 3);
    }

    #[test]
    fn an_installed_snapshot_keeps_what_follows_it_or_nothing() {
        let configuration = Arc::new(Configuration::of_size(9));
        let mut kept = growing_at(&[3, 5, 7]);
        kept.installed(Index(5), configuration.clone(), true);
        assert_eq!(remembered(&kept), [5, 7]);
        assert_eq!(kept.at(Index(5)), &configuration);
        let mut dropped = growing_at(&[3, 5, 7]);
        dropped.installed(Index(5), configuration, false);
        assert_eq!(remembered(&dropped), [5]);
    }
}
