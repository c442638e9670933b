//! The tally of a candidate or a leader: the answers that have reached it, and how many it needs.

use mini_raft_core::raft::{
    Entry, EntryId, Fact, Index, Node, NodeId, Payload, RoleName, RoleReason, Rule, Rules, Switchable,
    VoteRefusal,
};
use mini_raft_core::sim::{EventKind, Machine};
use mini_raft_course::parts::Part;

use super::callout::Row;
use super::figure::Tone;
use super::scene::{A_WHILE, BRIEFLY, Moment, SUBJECT_WIDTH};
use crate::model::claims::commit::{Confirmation, confirmation};
use crate::model::claims::role::{Vote, count_votes};
use crate::model::text_width::fitted;
use crate::text::labels::{committed_word, entry_words};
use crate::text::{names, plural};

/// What a server counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    /// The votes or pre-votes of its election.
    Votes,
    /// The votes with which it has just won.
    Elected,
    /// The copies of its oldest open entry.
    Open(EntryId),
    /// The copies of the last entry from before its term. All open entries up to it wait for the one after it (§5.4.2).
    OldTerm(EntryId),
    /// The copies of the entry that it has just committed.
    Committed(EntryId),
}

/// A voter's answer, as far as it has arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

/// The answers of one set of voters.
#[derive(Clone, Debug, PartialEq)]
pub struct Count {
    /// What tells it from the other counts of its tally.
    pub label: String,
    /// The answers. Those that count come first.
    pub answers: Vec<(NodeId, Answer)>,
    /// How many are enough.
    pub needed: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Tally {
    pub(super) subject: Subject,
    /// For the old voters if there are any, and for the voters.
    pub(super) counts: Vec<Count>,
}

impl Count {
    pub(super) fn those(&self, answer: Answer) -> Vec<NodeId> {
        self.answers.iter().filter(|(_, given)| *given == answer).map(|(voter, _)| *voter).collect()
    }

    pub(super) fn spoken(&self) -> String {
        let (yes, all) = (self.those(Answer::Yes).len(), self.answers.len());
        let mut words = format!("{} {yes} of {all}, where {} would do", self.label, self.needed);
        for (answer, what) in [(Answer::No, "refused by"), (Answer::Uncounted, "not counting")] {
            if let voters @ [_, ..] = &self.those(answer)[..] {
                words += &format!(", {what} {}", names(voters));
            }
        }
        words.trim_start().to_owned()
    }
}

/// Returns what this server counts now, if anything.
pub(super) fn tally(moment: &Moment, node: &Node<Switchable>) -> Option<Tally> {
    match node.role() {
        RoleName::Follower => None,
        RoleName::Leader => elected(moment, node).or_else(|| of_entry(moment, node)),
        RoleName::Candidate | RoleName::PreCandidate => {
            let votes = count_votes(moment.world, node).votes;
            let answer = |voter| match votes.iter().find(|(id, _)| *id == voter) {
                Some((_, Vote::Counted)) => Answer::Yes,
                Some((_, Vote::Refused(_))) => Answer::No,
                _ => Answer::Open,
            };
            Some(Tally { subject: Subject::Votes, counts: counts(node, Rule::ElectionMajority, &answer) })
        }
    }
}

/// Whether its timer has just made a server a candidate, and nobody has answered. Its ring is already full again.
fn has_just_timed_out(moment: &Moment, node: &Node<Switchable>) -> bool {
    let change = moment.facts(node.id(), BRIEFLY).find(|fact| matches!(fact, Fact::RoleChanged { .. }));
    moment.explains(Part::Timers)
        && matches!(change, Some(Fact::RoleChanged { why: RoleReason::ElectionTimeout, .. }))
        && node.votes_granted().chain(node.votes_denied()).all(|id| id == node.id())
}

/// Returns the full tally of a new leader, until a follower confirms an entry that the page shows.
fn elected(moment: &Moment, node: &Node<Switchable>) -> Option<Tally> {
    if moment.parts.has(Part::Logs) && node.progress().any(|(_, progress)| progress.match_index > Index::ZERO)
    {
        return None;
    }
    let votes = moment.facts(node.id(), BRIEFLY).find_map(|fact| match fact {
        Fact::RoleChanged { why: RoleReason::ElectionWon { votes, .. }, .. } => Some(*votes as usize),
        _ => None,
    })?;
    let mut voters = Vec::new();
    for event in moment.past.on_node(node.id()).rev().take_while(|event| event.term == node.current_term()) {
        if let EventKind::Fact(Fact::VoteCounted { voter, pre_vote: false, .. }) = event.kind {
            voters.push(voter);
        }
    }
    let answer = |voter| if voters.contains(&voter) { Answer::Yes } else { Answer::Open };
    (voters.len() >= votes && node.configuration_index() < node.log().last().index)
        .then(|| Tally { subject: Subject::Elected, counts: counts(node, Rule::ElectionMajority, &answer) })
}

fn of_entry(moment: &Moment, node: &Node<Switchable>) -> Option<Tally> {
    if !moment.explains(Part::Logs) && !node.configuration().is_joint() {
        return None;
    }
    // A lecture begins with entries that every log has. They are not what the teacher copies.
    let is_given = |entry: &EntryId| {
        let has = |machine: &Machine| machine.disk().log().get(entry.index).map(Entry::id) == Some(*entry);
        moment.move_began_at.is_some()
            && entry.term < node.current_term()
            && moment.world.machines().iter().all(has)
    };
    let open = || node.log().iter_from(node.commit_index().next()).map(Entry::id).skip_while(is_given);
    let old = open().take_while(|entry| entry.term < node.current_term()).last();
    let (subject, index) = match (old, open().next()) {
        (Some(old), _) if node.rules().keeps(Rule::CommitOnlyCurrentTerm) => {
            (Subject::OldTerm(old), old.index.next())
        }
        (_, Some(oldest)) => (Subject::Open(oldest), oldest.index),
        (_, None) => {
            moment.facts(node.id(), BRIEFLY).find(|fact| matches!(fact, Fact::Committed { .. }))?;
            let entry = node.log().get(node.commit_index()).filter(|entry| entry.payload != Payload::Noop)?;
            (Subject::Committed(entry.id()), entry.index)
        }
    };
    Some(Tally { subject, counts: copies(moment, node, index) })
}

/// Counts the copies of an entry that its leader knows of.
fn copies(moment: &Moment, leader: &Node<Switchable>, index: Index) -> Vec<Count> {
    let answer = |voter| match confirmation(moment.world, leader, voter, index) {
        Confirmation::Counted => Answer::Yes,
        Confirmation::LostDisk => Answer::Uncounted,
        Confirmation::Awaited => Answer::Open,
    };
    counts(leader, Rule::CommitMajority, &answer)
}

fn counts(node: &Node<Switchable>, rule: Rule, answer: &dyn Fn(NodeId) -> Answer) -> Vec<Count> {
    let configuration = node.quorum_configuration();
    let count = |label: &str, voters: &[NodeId]| {
        let mut answers = Vec::new();
        for kind in [Answer::Yes, Answer::Uncounted, Answer::Open, Answer::No] {
            answers.extend(voters.iter().filter(|voter| answer(**voter) == kind).map(|voter| (*voter, kind)));
        }
        let needed = (voters.len() / 2 + usize::from(node.rules().keeps(rule))).max(1);
        Count { label: label.to_owned(), answers, needed }
    };
    match configuration.is_joint() {
        true => vec![count("old", configuration.outgoing()), count("new", configuration.voters())],
        false => vec![count("", configuration.voters())],
    }
}

/// Returns the name of an entry in a callout.
pub(super) fn entry_name(entry: &Entry) -> String {
    match &entry.payload {
        Payload::Noop => "its no-op".to_owned(),
        Payload::Configuration(members) if members.is_joint() => "old + new members".to_owned(),
        payload => fitted(&entry_words(payload), SUBJECT_WIDTH),
    }
}

impl Tally {
    /// Returns the tally of this server with its words.
    pub(super) fn rows(self, moment: &Moment, node: &Node<Switchable>) -> Vec<Row> {
        let title = match self.subject {
            Subject::Votes if node.role() == RoleName::PreCandidate => "would you vote?".to_owned(),
            Subject::Votes if has_just_timed_out(moment, node) => "timer ran out".to_owned(),
            Subject::Votes | Subject::Elected => "votes".to_owned(),
            // By hand, more logs may have the entry than have said so.
            Subject::Open(id) | Subject::OldTerm(id) if moment.move_began_at.is_some() => {
                format!("answers for entry {}", id.index)
            }
            Subject::Open(id) | Subject::OldTerm(id) | Subject::Committed(id) => {
                node.log().get(id.index).map(entry_name).unwrap_or_default()
            }
        };
        let mut rows = vec![Row::Title(title)];
        if let Subject::OldTerm(old) = self.subject {
            for mut count in copies(moment, node, old.index) {
                count
                    .answers
                    .iter_mut()
                    .filter(|it| it.1 == Answer::Yes)
                    .for_each(|it| it.1 = Answer::Uncounted);
                rows.push(Row::Count(count));
            }
            rows.push(Row::Status("old term: not counted".to_owned(), Tone::Notable));
            rows.push(Row::Status(format!("its entry of term {}:", node.current_term().0), Tone::Quiet));
        }
        let notes = [self.outcome(moment, node), self.obstacle(moment, node)];
        rows.extend(self.counts.into_iter().map(Row::Count).chain(notes.into_iter().flatten()));
        rows
    }

    fn outcome(&self, moment: &Moment, node: &Node<Switchable>) -> Option<Row> {
        let own = node.id();
        let is_writing = self
            .counts
            .iter()
            .any(|count| count.those(Answer::Yes).is_empty() && count.those(Answer::Open).contains(&own));
        Some(match (self.subject, &self.counts[..]) {
            (Subject::Elected, _) => Row::Status("enough: elected".to_owned(), Tone::Good),
            (Subject::Committed(_), _) => {
                Row::Status(format!("enough: {}", committed_word(moment.parts)), Tone::Good)
            }
            (Subject::OldTerm(_), _) => return None,
            (_, [_]) if is_writing => Row::Detail("writing to its disk …".to_owned()),
            (Subject::Votes, [count]) if node.role() == RoleName::PreCandidate => {
                Row::Detail(format!("{} would, needs {}", count.those(Answer::Yes).len(), count.needed))
            }
            (Subject::Votes, [count]) => {
                let votes = plural(count.those(Answer::Yes).len() as u64, "vote", "votes");
                Row::Detail(format!("{votes}, needs {}", count.needed))
            }
            (_, [count]) => {
                Row::Detail(format!("{} confirmed, needs {}", count.those(Answer::Yes).len(), count.needed))
            }
            _ => Row::Detail("needs both majorities".to_owned()),
        })
    }

    /// Says why answers do not count, or why all who refused did so.
    fn obstacle(&self, moment: &Moment, node: &Node<Switchable>) -> Option<Row> {
        let those = |answer| self.counts.iter().flat_map(move |count| count.those(answer));
        if let Some(voter) = those(Answer::Uncounted).next() {
            return Some(Row::Status(format!("{voter} lost its disk"), Tone::Notable));
        }
        let reason = |voter| {
            let why = moment.facts(voter, A_WHILE).find_map(|fact| match fact {
                Fact::VoteRefused { candidate, why, .. } if *candidate == node.id() => Some(why),
                _ => None,
            })?;
            Some(match why {
                VoteRefusal::StaleTerm { .. } => "no: term too old",
                VoteRefusal::AlreadyVoted { .. } => "no: already voted",
                VoteRefusal::LogNotUpToDate { .. } => "no: log too old",
                VoteRefusal::LeaderAlive { .. } | VoteRefusal::LeaseKept { .. } => "no: have a leader",
                VoteRefusal::LostDisk => "no: lost disk",
            })
        };
        let mut reasons = those(Answer::No).map(reason);
        let first = reasons.next()?.filter(|_| moment.explains(Part::Roles))?;
        reasons.all(|other| other == Some(first)).then(|| Row::Status(first.to_owned(), Tone::Bad))
    }
}
