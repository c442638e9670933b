//! The members of a cluster, and what a majority of them is (§6; thesis 4.2.1, 4.3).

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::ids::{Incarnation, NodeId};
use super::rules::{Rule, Rules};

/// The members of a cluster: a simple configuration or, during a change of voters, a joint one.
///
/// Every decision that needs a majority asks this type. In a joint configuration, it needs a majority of the new voters
/// and one of the old voters (§6).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "UncheckedConfiguration")]
pub struct Configuration {
    voters: Vec<NodeId>,
    outgoing: Vec<NodeId>,
    learners: Vec<NodeId>,
    admitted: Vec<(NodeId, Incarnation)>,
}

/// The fields of a configuration as read, before they are checked.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct UncheckedConfiguration {
    voters: Vec<NodeId>,
    outgoing: Vec<NodeId>,
    learners: Vec<NodeId>,
    admitted: Vec<(NodeId, Incarnation)>,
}

impl TryFrom<UncheckedConfiguration> for Configuration {
    type Error = &'static str;

    /// Refuses a configuration that is not in its canonical form. Its writer has made a mistake, which must not be
    /// corrected silently.
    fn try_from(unchecked: UncheckedConfiguration) -> Result<Configuration, &'static str> {
        let UncheckedConfiguration { voters, outgoing, learners, admitted } = unchecked;
        let as_written = Configuration { voters, outgoing, learners, admitted };
        let Configuration { voters, outgoing, learners, admitted } = as_written.clone();
        let configuration = Configuration::from_parts(voters, outgoing, learners).with_admitted(admitted);
        if configuration == as_written {
            Ok(configuration)
        } else {
            Err("a configuration lists each node once, in order, and admits only members")
        }
    }
}

/// A requested change of a cluster's members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MembershipChange {
    /// The servers that become voters.
    pub add: Vec<NodeId>,
    /// The servers that leave the cluster.
    pub remove: Vec<NodeId>,
    /// The servers that become learners, which get the log but do not count (thesis 4.2.1).
    pub learners: Vec<NodeId>,
}

impl Configuration {
    /// Creates a configuration with these voters and no learners. Duplicates count once.
    pub fn new(voters: impl IntoIterator<Item = NodeId>) -> Configuration {
        Configuration { voters: sorted(voters), ..Configuration::default() }
    }

    /// Creates a configuration with the voters `node-0` … `node-(count-1)`.
    pub fn of_size(count: u32) -> Configuration {
        Configuration::new((0..count).map(NodeId))
    }

    /// Creates a configuration from its parts. `outgoing` has the old voters of a joint configuration, and is empty
    /// otherwise.
    pub fn from_parts(voters: Vec<NodeId>, outgoing: Vec<NodeId>, learners: Vec<NodeId>) -> Configuration {
        Configuration {
            voters: sorted(voters),
            outgoing: sorted(outgoing),
            learners: sorted(learners),
            ..Configuration::default()
        }
    }

    /// Returns the voters, by id: their votes and acknowledgements count. In a joint configuration, these are the new
    /// voters.
    pub fn voters(&self) -> &[NodeId] {
        &self.voters
    }

    /// Returns the old voters of a joint configuration, by id; empty otherwise.
    pub fn outgoing(&self) -> &[NodeId] {
        &self.outgoing
    }

    /// Returns the learners, by id: they get the log but do not count. A learner that is also in `outgoing` still
    /// votes, until the cluster leaves the joint configuration.
    pub fn learners(&self) -> &[NodeId] {
        &self.learners
    }

    /// Returns the servers that were admitted again after the loss of their disks, by id, with the admitted
    /// incarnations.
    pub fn admitted(&self) -> &[(NodeId, Incarnation)] {
        &self.admitted
    }

    /// Returns `true` if this server was admitted in this incarnation, and thus after the loss of its disk.
    pub fn admits(&self, id: NodeId, incarnation: Incarnation) -> bool {
        self.admitted.contains(&(id, incarnation))
    }

    /// Returns `true` if the cluster is changing from one set of voters to another.
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Returns `true` if this server's vote counts, in either set of voters.
    pub fn is_voter(&self, id: NodeId) -> bool {
        self.voters.binary_search(&id).is_ok() || self.outgoing.binary_search(&id).is_ok()
    }

    /// Returns all servers whose vote counts, in either set of voters, by id, each once.
    pub fn all_voters(&self) -> Vec<NodeId> {
        sorted(self.voters.iter().chain(&self.outgoing).copied())
    }

    /// Returns all servers that get the log, by id, each once.
    pub fn members(&self) -> Vec<NodeId> {
        sorted(self.voters.iter().chain(&self.outgoing).chain(&self.learners).copied())
    }

    /// Returns how many voters make a majority. In a joint configuration, this is a majority of the new voters.
    pub fn quorum(&self) -> usize {
        majority(&self.voters)
    }

    /// Returns `true` if the servers for which `holds` is true are a majority of the voters. In a joint configuration,
    /// they must also be a majority of the old voters.
    ///
    /// `short` is the number of servers by which they may miss a majority. It is 0 unless the simulator leaves out the
    /// rule.
    pub fn decides(&self, short: usize, mut holds: impl FnMut(NodeId) -> bool) -> bool {
        if !has_majority(&self.voters, short, &mut holds) {
            return false;
        }
        !self.is_joint() || has_majority(&self.outgoing, short, &mut holds)
    }

    /// Returns `true` if these votes win an election under these rules.
    pub fn elects(&self, rules: &impl Rules, votes: impl FnMut(NodeId) -> bool) -> bool {
        let short = usize::from(!rules.keeps(Rule::ElectionMajority));
        self.counted(rules).decides(short, votes)
    }

    /// Returns the configuration whose majorities decide: this one, unless a rule about it is left out.
    pub(crate) fn counted(&self, rules: &impl Rules) -> Cow<'_, Configuration> {
        if rules.keeps(Rule::JointNeedsBoth) && rules.keeps(Rule::LearnersNotCounted) {
            Cow::Borrowed(self)
        } else {
            Cow::Owned(self.broken_counted(rules))
        }
    }

    /// Returns the set of voters that lacks a majority for [`decides`](Self::decides): the new voters, or the old
    /// voters of a joint configuration if the new ones have a majority. Returns an empty slice if no majority is
    /// missing.
    pub fn undecided(&self, mut holds: impl FnMut(NodeId) -> bool) -> &[NodeId] {
        if !has_majority(&self.voters, 0, &mut holds) {
            &self.voters
        } else if !has_majority(&self.outgoing, 0, &mut holds) {
            &self.outgoing
        } else {
            &[]
        }
    }

    /// Returns the greatest value that a majority has reached; in a joint configuration, that both majorities have
    /// reached. Returns `none` if there are no voters.
    ///
    /// With `match_index`, this is the rule of Figure 2: "a majority of `match_index[i] ≥ N`". For `short`, see
    /// [`decides`](Self::decides).
    pub fn reached<T: Ord + Copy>(&self, short: usize, mut value: impl FnMut(NodeId) -> T, none: T) -> T {
        let by_new_voters = reached_by_majority(&self.voters, short, &mut value).unwrap_or(none);
        if !self.is_joint() {
            return by_new_voters;
        }
        let by_old_voters = reached_by_majority(&self.outgoing, short, &mut value).unwrap_or(none);
        by_new_voters.min(by_old_voters)
    }

    /// Returns this configuration after a change. Returns `None` if no voter would be left, nothing would change, or
    /// the change names a server twice.
    pub(crate) fn changed_by(&self, change: &MembershipChange) -> Option<Configuration> {
        let named = sorted(change.add.iter().chain(&change.remove).chain(&change.learners).copied());
        let names_a_server_twice =
            named.len() < change.add.len() + change.remove.len() + change.learners.len();
        if names_a_server_twice {
            return None;
        }
        // Each server that the change names gives up its old place, and takes the new one unless it is removed.
        let mut voters = self.voters.clone();
        voters.retain(|id| !named.contains(id));
        voters.extend(&change.add);
        let mut learners = self.learners.clone();
        learners.retain(|id| !named.contains(id));
        learners.extend(&change.learners);
        let target =
            Configuration::from_parts(voters, Vec::new(), learners).with_admitted(self.admitted.clone());
        (!target.voters.is_empty() && target != *self).then_some(target)
    }

    /// Returns the joint configuration between this one and `target` (§6).
    pub(crate) fn joint_with(&self, target: &Configuration) -> Configuration {
        Configuration { outgoing: self.voters.clone(), ..target.clone() }
    }

    /// Returns the configuration that follows this joint one: the same without the old voters.
    pub fn left(&self) -> Configuration {
        Configuration { outgoing: Vec::new(), ..self.clone() }
    }

    /// Returns this configuration with additional admitted incarnations. Servers that are neither voters nor learners
    /// in it are left out.
    pub fn with_admitted(&self, more: impl IntoIterator<Item = (NodeId, Incarnation)>) -> Configuration {
        let mut admitted = BTreeMap::new();
        for (id, incarnation) in self.admitted.iter().copied().chain(more) {
            if self.voters.contains(&id) || self.learners.contains(&id) {
                admitted.insert(id, incarnation);
            }
        }
        Configuration { admitted: admitted.into_iter().collect(), ..self.clone() }
    }

    /// Returns this configuration with additional learners.
    pub(crate) fn with_learners(&self, more: impl IntoIterator<Item = NodeId>) -> Configuration {
        Configuration { learners: sorted(self.learners.iter().copied().chain(more)), ..self.clone() }
    }
}

/// Returns the ids in order, each once.
fn sorted(ids: impl IntoIterator<Item = NodeId>) -> Vec<NodeId> {
    let unique: BTreeSet<NodeId> = ids.into_iter().collect();
    unique.into_iter().collect()
}

/// Returns whether `holds` is true for a majority of `set`. An empty set has no majority.
fn has_majority(set: &[NodeId], short: usize, holds: &mut impl FnMut(NodeId) -> bool) -> bool {
    set.iter().filter(|id| holds(**id)).count() >= needed(set, short)
}

/// Returns the greatest value that a majority of `set` has reached, or `None` if the set is empty.
///
/// For example, if five servers have the values 9, 7, 4, 2 and 2, then three of them have reached 4.
fn reached_by_majority<T: Ord + Copy>(
    set: &[NodeId],
    short: usize,
    value: &mut impl FnMut(NodeId) -> T,
) -> Option<T> {
    let mut values: Vec<T> = set.iter().map(|id| value(*id)).collect();
    values.sort_unstable_by(|a, b| b.cmp(a));
    values.get(needed(set, short) - 1).copied()
}

fn majority(set: &[NodeId]) -> usize {
    set.len() / 2 + 1
}

fn needed(set: &[NodeId], short: usize) -> usize {
    majority(set).saturating_sub(short).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(numbers: &[u32]) -> Vec<NodeId> {
        numbers.iter().copied().map(NodeId).collect()
    }

    fn joint(voters: &[u32], outgoing: &[u32]) -> Configuration {
        Configuration::from_parts(ids(voters), ids(outgoing), Vec::new())
    }

    #[test]
    fn the_parts_of_a_configuration_are_read_back_in_order() {
        let configuration = Configuration::from_parts(ids(&[2, 1]), ids(&[4, 3]), ids(&[6, 5]));
        assert_eq!(configuration.voters(), ids(&[1, 2]));
        assert_eq!(configuration.outgoing(), ids(&[3, 4]));
        assert_eq!(configuration.learners(), ids(&[5, 6]));
    }

    /// `reached`, `decides` and `undecided` agree with a brute-force count, for all small values and many pairs of sets.
    #[test]
    fn commit_quorum_table() {
        let sets: [&[u32]; 7] =
            [&[0], &[0, 1], &[0, 1, 2], &[1, 2, 3], &[0, 1, 2, 3], &[3, 4], &[0, 1, 2, 3, 4]];
        for voters in sets {
            for outgoing in sets.into_iter().chain([&[][..]]) {
                let configuration = joint(voters, outgoing);
                for code in 0..3u32.pow(5) {
                    let value = |id: NodeId| code / 3u32.pow(id.0) % 3;
                    let holds = |set: &[u32], n: u32| {
                        let count = set.iter().filter(|id| value(NodeId(**id)) >= n).count();
                        count * 2 > set.len() || set.is_empty()
                    };
                    let decided = |n: u32| holds(voters, n) && holds(outgoing, n);
                    let lacking = [voters, outgoing].into_iter().find(|set| !holds(set, 1));
                    assert_eq!(
                        configuration.undecided(|id| value(id) >= 1),
                        ids(lacking.unwrap_or_default())
                    );
                    let expected = (0..3).rev().find(|n| decided(*n)).unwrap_or(0);
                    assert_eq!(configuration.reached(0, value, 0), expected, "{configuration:?} {code}");
                    assert_eq!(
                        configuration.decides(0, |id| value(id) >= 1),
                        decided(1),
                        "{configuration:?} {code}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_configuration_without_voters_has_no_majority() {
        let nobody = Configuration::new([]);
        assert_eq!(nobody.reached(0, |_| 7, 0), 0);
        assert!(!nobody.decides(0, |_| true));
    }

    #[test]
    fn a_change_goes_through_a_joint_configuration() {
        let before = Configuration::of_size(3);
        let change = MembershipChange { add: ids(&[3]), remove: ids(&[0]), learners: ids(&[1]) };
        let target = before.changed_by(&change).expect("something changes");
        assert_eq!((target.voters(), target.learners()), (&ids(&[2, 3])[..], &ids(&[1])[..]));
        let joint = before.joint_with(&target);
        assert!(joint.is_joint() && joint.is_voter(NodeId(0)) && joint.is_voter(NodeId(3)));
        assert_eq!(joint.members(), ids(&[0, 1, 2, 3]));
        assert_eq!(joint.left(), target);
    }

    #[test]
    fn a_change_must_change_something_and_leave_a_voter() {
        let before = Configuration::of_size(2);
        let nobody = MembershipChange { remove: ids(&[0, 1]), ..MembershipChange::default() };
        let nothing = MembershipChange { add: ids(&[1]), remove: ids(&[7]), ..MembershipChange::default() };
        assert_eq!(before.changed_by(&nobody), None);
        assert_eq!(before.changed_by(&nothing), None);
    }
}
