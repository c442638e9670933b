//! What a candidate or a leader counts: the answers that have reached it, and how many it needs.

use std::collections::BTreeSet;

use mini_raft_core::raft::{Entry, EntryId, Fact, Index, Node, NodeId, RoleName, Rule, Rules, Switchable};
use mini_raft_core::sim::Machine;

use super::Analysis;
use super::commit::{Confirmation, confirmation};
use super::votes::Vote;

/// How many of a set of voters are enough.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorum {
    pub needed: usize,
    pub voters: usize,
}

/// What a server counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// The votes or pre-votes of its election.
    Votes,
    /// The votes with which it has just won.
    Elected,
    /// The copies of its oldest open entry.
    Open(EntryId),
    /// The copies of the last entry from before its term. All open entries up to it wait for the one after it (§5.4.2).
    OldTerm(EntryId),
    /// The copies with which it has just committed this entry.
    Committed(EntryId),
    /// The answers which confirm that it still leads: for its oldest read, or for one that it has just served (§8).
    Read,
}

/// A voter's answer, as far as it has arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    /// A vote, or a confirmed copy.
    Yes,
    /// A confirmed copy that does not count.
    Uncounted,
    /// No answer yet.
    Open,
    /// A refusal.
    No,
}

/// A set of voters. There are two during a change of members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Voters {
    All,
    Old,
    New,
}

/// The answers of one set of voters.
#[derive(Clone, Debug, PartialEq)]
pub struct Count {
    pub of: Voters,
    /// The answers. Those that count come first.
    pub answers: Vec<(NodeId, Answer)>,
    /// How many are enough.
    pub needed: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Tally {
    pub subject: Subject,
    /// For the old voters if there are any, and for the voters.
    pub counts: Vec<Count>,
}

impl Quorum {
    /// Returns how many of these voters a server needs. Without the rule, one less than a majority will do.
    pub(super) fn of(node: &Node<Switchable>, rule: Rule, voters: &[NodeId]) -> Quorum {
        Quorum {
            needed: (voters.len() / 2 + usize::from(node.rules().keeps(rule))).max(1),
            voters: voters.len(),
        }
    }
}

impl Count {
    /// Returns how many more answers it needs.
    pub fn missing(&self) -> usize {
        self.needed.saturating_sub(self.yes())
    }

    /// Returns the number of answers that count.
    pub fn yes(&self) -> usize {
        self.those(Answer::Yes).len()
    }

    pub fn is_enough(&self) -> bool {
        self.yes() >= self.needed
    }

    /// Unlike [`Count::is_enough`], this does not depend on the rules of the run.
    pub(super) fn is_majority(&self) -> bool {
        2 * self.yes() > self.answers.len()
    }

    pub fn those(&self, answer: Answer) -> Vec<NodeId> {
        self.answers.iter().filter(|(_, given)| *given == answer).map(|(voter, _)| *voter).collect()
    }
}

impl Analysis<'_> {
    /// Returns the votes of a candidate, or those with which a leader has just won.
    pub fn vote_tally(self, node: &Node<Switchable>) -> Option<Tally> {
        let (subject, votes) = match node.role() {
            RoleName::Follower => return None,
            RoleName::Candidate | RoleName::PreCandidate => (Subject::Votes, self.votes(node).votes),
            // A leader whose last entry changes the members no longer has the voters of its election.
            RoleName::Leader if node.configuration_index() >= node.log().last().index => return None,
            RoleName::Leader => {
                self.latest_facts(node.id()).find(|fact| matches!(fact, Fact::RoleChanged { .. }))?;
                (
                    Subject::Elected,
                    self.elected(node)?.voters.into_iter().map(|it| (it, Vote::Counted)).collect(),
                )
            }
        };
        let answer = |voter| match votes.iter().find(|(id, _)| *id == voter) {
            Some((_, Vote::Counted)) => Answer::Yes,
            Some((_, Vote::Refused(_))) => Answer::No,
            _ => Answer::Open,
        };
        Some(Tally { subject, counts: counts(node, Some(Rule::ElectionMajority), &answer) })
    }

    /// Returns the copies for which a leader waits, or with which it has just committed.
    pub fn copy_tally(self, node: &Node<Switchable>) -> Option<Tally> {
        if node.role() != RoleName::Leader {
            return None;
        }
        // A lecture begins with entries that every log has. They are not what the teacher copies.
        let is_given = |entry: &EntryId| {
            let has =
                |machine: &Machine| machine.disk().log().get(entry.index).map(Entry::id) == Some(*entry);
            self.is_by_hand() && entry.term < node.current_term() && self.world.machines().iter().all(has)
        };
        let old = last_old_entry(node).filter(|old| !is_given(old));
        let oldest = node.log().iter_from(node.commit_index().next()).map(Entry::id).find(|it| !is_given(it));
        let (subject, index) = match (old, oldest) {
            (Some(old), _) => (Subject::OldTerm(old), old.index.next()),
            (_, Some(oldest)) => (Subject::Open(oldest), oldest.index),
            (_, None) => return self.commit_tally(node),
        };
        Some(Tally { subject, counts: self.copies(node, index, Answer::Yes) })
    }

    /// Leaves out the answers that came after the commit, so that the majority is seen even if they came with it.
    fn commit_tally(self, leader: &Node<Switchable>) -> Option<Tally> {
        let holders = self.latest_facts(leader.id()).find_map(|fact| match fact {
            Fact::Committed { holders, .. } => Some(holders),
            _ => None,
        })?;
        let subject = Subject::Committed(leader.log().get(leader.commit_index())?.id());
        let answer = |voter| match confirmation(self.world, leader, voter, leader.commit_index()) {
            _ if holders.contains(&voter) => Answer::Yes,
            Confirmation::LostDisk => Answer::Uncounted,
            Confirmation::Counted | Confirmation::Awaited => Answer::Open,
        };
        Some(Tally { subject, counts: counts(leader, Some(Rule::CommitMajority), &answer) })
    }

    /// Returns the answers for which a read waits, or with which a leader has just served one.
    pub fn read_tally(self, node: &Node<Switchable>) -> Option<Tally> {
        let tally = |counts| Tally { subject: Subject::Read, counts };
        if let Some(round) = node.round_of_read() {
            return Some(tally(counts_of(node, None, &|voter| has_answered(node, voter, round))));
        }
        let confirmed_by = self.latest_facts(node.id()).find_map(|fact| match fact {
            Fact::ReadConfirmed { confirmed_by, .. } => Some(confirmed_by),
            _ => None,
        })?;
        let has_confirmed = |voter| voter == node.id() || confirmed_by.contains(&voter);
        let counts = counts_of(node, None, &|voter| has_confirmed(voter) && has_answered(node, voter, 0));
        // Since then, it may have stepped down, or a voter may have lost its disk.
        (node.role() == RoleName::Leader && counts.iter().all(Count::is_enough)).then(|| tally(counts))
    }

    /// Returns the copies of an entry that its leader knows of. A confirmed one is given the answer `confirmed`.
    pub fn copies(self, leader: &Node<Switchable>, index: Index, confirmed: Answer) -> Vec<Count> {
        let answer = |voter| match confirmation(self.world, leader, voter, index) {
            Confirmation::Counted => confirmed,
            Confirmation::LostDisk => Answer::Uncounted,
            Confirmation::Awaited => Answer::Open,
        };
        counts(leader, Some(Rule::CommitMajority), &answer)
    }
}

/// Returns the last uncommitted entry of a leader whose copies it does not count, because it is from an earlier term.
pub(super) fn last_old_entry(leader: &Node<Switchable>) -> Option<EntryId> {
    let open = leader.log().iter_from(leader.commit_index().next()).map(Entry::id);
    let old = open.take_while(|entry| entry.term < leader.current_term()).last();
    old.filter(|_| leader.rules().keeps(Rule::CommitOnlyCurrentTerm))
}

/// Whether a leader counts this voter for a read that waits for this round.
pub(super) fn has_answered(leader: &Node<Switchable>, voter: NodeId, round: u64) -> bool {
    let progress = leader.progress().find(|(id, _)| *id == voter);
    progress.map_or(voter == leader.id(), |(_, it)| it.round_answered >= round && it.forgetful.is_none())
}

/// Returns the number of different voters whose answers count.
pub fn total(counts: &[Count]) -> usize {
    BTreeSet::from_iter(counts.iter().flat_map(|count| count.those(Answer::Yes))).len()
}

/// Counts the voters of a server that have said yes. `rule` asks for their majority, if a run can leave that out.
pub(super) fn counts_of(
    node: &Node<Switchable>,
    rule: Option<Rule>,
    is_yes: &dyn Fn(NodeId) -> bool,
) -> Vec<Count> {
    counts(node, rule, &|voter| if is_yes(voter) { Answer::Yes } else { Answer::Open })
}

fn counts(node: &Node<Switchable>, rule: Option<Rule>, answer: &dyn Fn(NodeId) -> Answer) -> Vec<Count> {
    let configuration = node.quorum_configuration();
    let count = |of, voters: &[NodeId]| {
        let mut answers: Vec<_> = voters.iter().map(|voter| (*voter, answer(*voter))).collect();
        answers.sort_unstable_by_key(|(voter, answer)| (*answer, *voter));
        Count {
            of,
            answers,
            needed: rule.map_or(voters.len() / 2 + 1, |rule| Quorum::of(node, rule, voters).needed),
        }
    };
    match configuration.is_joint() {
        true => {
            vec![count(Voters::Old, configuration.outgoing()), count(Voters::New, configuration.voters())]
        }
        false => vec![count(Voters::All, configuration.voters())],
    }
}
