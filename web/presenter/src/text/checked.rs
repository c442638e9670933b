//! What the receiver of a message has checked, line by line as in Figure 2, for a lecture and for *Be the server*.
//!
//! The facts of the core say where the receiver stopped. The values say whether a line holds. Where it went on although
//! a line does not hold, the run leaves out a rule.

use mini_raft_core::raft::{
    AppendEntries, AppendOutcome, Body, EntryId, Fact, Index, RoleName, VoteRefusal, VoteReply,
};
use mini_raft_course::decision::Delivery;

use super::{entries, log_end, role};
use crate::{t, tr, trn};

/// The checks of one receiver.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Checked {
    pub title: String,
    pub lines: Vec<Line>,
    /// The position of the line that has decided.
    pub deciding: usize,
    /// What the receiver has done, and why, in a sentence or two.
    pub outcome: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// A question, so that it does not read as a false statement where the answer is no.
    pub rule: &'static str,
    /// What the receiver has compared. Empty if it did not get here.
    pub values: String,
    pub sign: Sign,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sign {
    Holds,
    Fails,
    /// It fails, but this run leaves out its rule.
    LeftOut,
    /// An earlier line has decided.
    NotReached,
}

impl Sign {
    /// Returns its name for styles, its picture, and its words for a screen reader.
    pub fn words(self) -> [&'static str; 3] {
        match self {
            Sign::Holds => ["holds", "✓", t!("check" => "yes")],
            Sign::Fails => ["fails", "✕", t!("check" => "no")],
            Sign::LeftOut => ["left-out", "!", t!("no, but the rule is left out")],
            Sign::NotReached => ["not-reached", "–", t!("not checked")],
        }
    }
}

impl Checked {
    pub(crate) fn by(receiver: impl std::fmt::Display) -> Checked {
        Checked { title: tr!("What {receiver} checked"), ..Checked::default() }
    }

    /// Adds a line. `stop` is the outcome if the receiver has stopped here, because the line fails.
    pub(crate) fn check(&mut self, rule: &'static str, holds: bool, values: String, stop: Option<String>) {
        let (sign, values) = match &stop {
            _ if !self.outcome.is_empty() => (Sign::NotReached, String::new()),
            Some(_) => (Sign::Fails, values),
            None if holds => (Sign::Holds, values),
            None => (Sign::LeftOut, tr!("{values} (rule left out)")),
        };
        self.lines.push(Line { rule, values, sign });
        if let Some(outcome) = stop {
            self.decide(self.lines.len() - 1, outcome);
        }
    }

    /// Adds a line that no run leaves out.
    fn require(&mut self, rule: &'static str, holds: bool, values: String, otherwise: String) {
        self.check(rule, holds, values, (!holds).then_some(otherwise));
    }

    /// Sets the outcome, unless a line has failed.
    pub(crate) fn decide(&mut self, line: usize, outcome: String) {
        if self.outcome.is_empty() {
            (self.deciding, self.outcome) = (line, outcome);
        }
    }
}

/// Returns the checks for a message. `None` if Figure 2 does not have it.
pub fn checked(delivery: &Delivery) -> Option<Checked> {
    let mut checked = Checked::by(delivery.message.to);
    match &delivery.message.body {
        Body::RequestVote(request) => vote_request(&mut checked, delivery, request.last_log),
        Body::RequestVoteReply(reply) => vote_reply(&mut checked, delivery, reply),
        Body::AppendEntries(request) => append_request(&mut checked, delivery, request),
        Body::AppendEntriesReply(reply) => append_reply(&mut checked, delivery, reply.outcome),
        _ => return None,
    }
    Some(checked)
}

/// Returns the sign that stands between two values.
pub(crate) fn sign<T: Ord + Copy>(left: T, right: T) -> char {
    match left.cmp(&right) {
        std::cmp::Ordering::Less => '<',
        std::cmp::Ordering::Equal => '=',
        std::cmp::Ordering::Greater => '>',
    }
}

fn term_of_request(
    checked: &mut Checked,
    Delivery { message, before, after, .. }: &Delivery,
    is_refused: bool,
) {
    let (sender, receiver, theirs, ours) = (message.from, message.to, message.term, before.term);
    let sign = sign(theirs, ours);
    let values = if before.role != after.role {
        // Translators: {sign} is <, = or >. Such values stand beside their question, and have little room.
        tr!("{theirs} {sign} {ours}, so it becomes a follower")
    } else if after.term != ours {
        tr!("{theirs} {sign} {ours}, so it takes term {theirs}")
    } else {
        format!("{theirs} {sign} {ours}")
    };
    let refusal =
        tr!("{receiver} refuses {sender}: the message is of term {theirs}, and it is in term {ours}.");
    checked.check(t!("Is the term new enough?"), theirs >= ours, values, is_refused.then_some(refusal));
}

fn term_of_reply(checked: &mut Checked, Delivery { message, before, after, facts }: &Delivery) {
    let (sender, receiver, theirs, ours) = (message.from, message.to, message.term, before.term);
    let is_counted = facts.iter().any(|fact| matches!(fact, Fact::VoteCounted { .. }));
    let (values, stop) = match theirs.cmp(&ours) {
        std::cmp::Ordering::Equal => (format!("{theirs} = {ours}"), None),
        std::cmp::Ordering::Less => (
            format!("{theirs} < {ours}"),
            (!is_counted)
                .then(|| tr!("{receiver} ignores this answer of term {theirs}: it is in term {ours}.")),
        ),
        std::cmp::Ordering::Greater => (
            match after.term == ours {
                true => format!("{theirs} > {ours}"),
                false => tr!("{theirs} > {ours}, so it is a follower in that term"),
            },
            Some(match before.role {
                _ if after.term == ours => {
                    tr!("{receiver} ignores the later term {theirs}: a rule is left out.")
                }
                RoleName::Leader => {
                    tr!("{receiver} learns from {sender} of term {theirs}, and steps down.")
                }
                _ => tr!("{receiver} learns from {sender} of term {theirs}, and is a follower in it."),
            }),
        ),
    };
    checked.check(t!("Is the term its own?"), theirs == ours, values, stop);
}

fn vote_request(checked: &mut Checked, delivery: &Delivery, theirs: EntryId) {
    let Delivery { message, before, after, facts } = delivery;
    let (candidate, voter, term, ours) = (message.from, message.to, message.term, before.last());
    let refusal = facts.iter().find_map(|fact| match fact {
        Fact::VoteRefused { why, .. } => Some(*why),
        _ => None,
    });
    term_of_request(checked, delivery, matches!(refusal, Some(VoteRefusal::StaleTerm { .. })));

    let vote = before.voted_for.filter(|_| before.term == term);
    let values = match vote {
        Some(vote) if vote == voter => tr!("it voted for itself"),
        Some(vote) => tr!("it voted for {vote}"),
        None if refusal == Some(VoteRefusal::LostDisk) => tr!("it lost its disk, and cannot know"),
        None => tr!("its vote of term {term} is free"),
    };
    let stop = refusal.and_then(|why| match why {
        VoteRefusal::LogNotUpToDate { .. } => None,
        VoteRefusal::AlreadyVoted { voted_for } if voted_for == voter => {
            Some(tr!("{voter} refuses {candidate}: it has already voted for itself in term {term}."))
        }
        VoteRefusal::AlreadyVoted { voted_for } => {
            Some(tr!("{voter} refuses {candidate}: it has already voted for {voted_for} in term {term}."))
        }
        _ => Some(super::vote::refused(voter, &why)),
    });
    checked.check(t!("May it still give its vote?"), vote.is_none_or(|it| it == candidate), values, stop);

    let sign = sign(theirs, ours);
    let values = match theirs.term == ours.term {
        true => {
            tr!("same last term, length {theirs} {sign} {ours}", theirs = theirs.index, ours = ours.index)
        }
        false => tr!("last term {theirs} {sign} {ours}", theirs = theirs.term, ours = ours.term),
    };
    let is_unseated = before.role == RoleName::Leader && after.role != RoleName::Leader;
    let stop = refusal.map(|_| match is_unseated {
        true => tr!(
            "{voter} steps down for term {term}, but refuses {candidate}: its own log is more up-to-date."
        ),
        false => tr!("{voter} refuses {candidate}: its own log is more up-to-date."),
    });
    checked.check(t!("Is the log up-to-date enough?"), theirs >= ours, values, stop);
    checked.decide(2, tr!("{voter} votes for {candidate} in term {term}."));
}

fn vote_reply(checked: &mut Checked, delivery: &Delivery, reply: &VoteReply) {
    let Delivery { message, before, after, facts } = delivery;
    let (voter, candidate, term) = (message.from, message.to, before.term);
    term_of_reply(checked, delivery);
    let late = tr!("{candidate} is no candidate any more, so the answer of {voter} changes nothing.");
    let is_candidate = before.role == RoleName::Candidate;
    checked.require(
        t!("Is it still a candidate?"),
        is_candidate,
        tr!("it is {role}", role = role(before.role)),
        late,
    );

    let count = facts.iter().find_map(|fact| match fact {
        Fact::VoteCounted { votes, needed, .. } => Some((*votes, *needed)),
        _ => None,
    });
    let asked_in = reply.campaign_term;
    let (values, otherwise) = match reply.vote_granted {
        _ if count.is_none() && asked_in != term => (
            tr!("{voter} answers its request of term {asked_in}"),
            tr!("{candidate} ignores {voter}: this answers its earlier request, of term {asked_in}."),
        ),
        false => (tr!("{voter} says no"), tr!("{candidate} does not get the vote of {voter}.")),
        true if count.is_some() => (tr!("{voter} says yes"), String::new()),
        true => (tr!("{voter} is counted already"), tr!("{candidate} counts the vote of {voter} only once.")),
    };
    checked.require(t!("Is it a new vote?"), count.is_some(), values, otherwise);

    let ((votes, needed), majority) = (count.unwrap_or_default(), before.majority);
    let stop = (after.role != RoleName::Leader)
        .then(|| tr!("{candidate} counts the vote of {voter}. It has {votes}, and needs {needed}."));
    let values = tr!("it has {votes}, and needs {majority}");
    checked.check(t!("Is that a majority?"), votes as usize >= majority, values, stop);
    checked.decide(
        3,
        trn!(
            "{candidate} has 1 vote, and leads term {term}.",
            "{candidate} has {votes} votes, and leads term {term}.",
            votes
        ),
    );
}

fn append_request(checked: &mut Checked, delivery: &Delivery, request: &AppendEntries) {
    let Delivery { message, before, after, facts } = delivery;
    let (leader, follower, previous) = (message.from, message.to, request.prev_log);
    let is_accepted = facts.iter().any(|fact| matches!(fact, Fact::AppendAccepted { .. }));
    let is_refused = facts.iter().any(|fact| matches!(fact, Fact::AppendRefused { .. }));
    term_of_request(checked, delivery, message.term < before.term && !is_accepted && !is_refused);

    let own = |index: Index| before.log.iter().find(|entry| entry.index == index).copied();
    let differs = |ours: EntryId, theirs: EntryId| {
        tr!(
            "its entry {index} is t{own_term}, not t{other_term}",
            index = ours.index,
            own_term = ours.term,
            other_term = theirs.term
        )
    };
    let matches = previous.index <= before.snapshot.index || own(previous.index) == Some(previous);
    let values = match own(previous.index) {
        _ if previous.index == Index::ZERO => tr!("every log fits at its start"),
        _ if matches => {
            tr!("both have entry {index} of t{term}", index = previous.index, term = previous.term)
        }
        Some(ours) => differs(ours, previous),
        None => tr!("it has no entry {index}", index = previous.index),
    };
    let stop = is_refused
        .then(|| tr!("{follower} refuses {leader}: it does not have {entry}.", entry = log_end(previous)));
    checked.check(t!("Same entry before?"), matches, values, stop);
    if !is_accepted {
        // It leads this term too, or would have to remove a committed entry.
        checked
            .decide(1, tr!("{follower} ignores {leader}: with all rules of Raft, no such message exists."));
    }

    let sent = || request.entries.iter().map(|entry| entry.id());
    let conflict = sent().find_map(|theirs| Some((own(theirs.index).filter(|it| *it != theirs)?, theirs)));
    let removed = before.log.iter().find(|entry| !after.log.contains(entry));
    let removed = removed.map(|first| entries(first.index, before.last().index));
    let values = match (conflict, &removed) {
        (Some((ours, theirs)), Some(_)) => {
            tr!(
                "its entry {index} is t{own_term}, not t{other_term}, so it removes all from there",
                index = ours.index,
                own_term = ours.term,
                other_term = theirs.term
            )
        }
        (Some((ours, theirs)), None) => differs(ours, theirs),
        (None, Some(removed)) => tr!("none conflicts, but it removes {removed}"),
        (None, None) => tr!("it removes nothing"),
    };
    checked.check(
        t!("Can it keep its entries?"),
        conflict.is_none() && removed.is_none(),
        values.clone(),
        None,
    );
    if let Some(line) = checked.lines.last_mut().filter(|_| conflict.is_some() && removed.is_some()) {
        // Unlike other lines that fail, this one lets the follower go on.
        (line.sign, line.values) = (Sign::Fails, values);
    }

    let new: Vec<EntryId> = sent().filter(|it| !before.log.contains(it) && after.log.contains(it)).collect();
    let new = new.first().zip(new.last()).map(|(first, last)| entries(first.index, last.index));
    checked.check(
        t!("What does it append?"),
        true,
        new.clone().unwrap_or_else(|| tr!("appended" => "nothing")),
        None,
    );
    let (was, is) = (before.commit_index, after.commit_index);
    let values = if is > was { format!("{was} → {is}") } else { tr!("it stays {is}") };
    checked.check(t!("How far does it commit?"), true, values, None);

    let (end, last) = (previous.index.plus(request.entries.len() as u64), before.last().index);
    let (line, outcome) = match (removed, new) {
        (Some(removed), Some(new)) => {
            (2, tr!("{follower} removes its {removed}, and takes {new} of {leader}."))
        }
        (Some(removed), None) => (2, tr!("{follower} removes its {removed}.")),
        (None, Some(new)) => (3, tr!("{follower} accepts {new} from {leader}.")),
        _ if request.entries.is_empty() => (1, tr!("{follower} accepts the heartbeat of {leader}.")),
        _ if end < last => (
            2,
            tr!(
                "{follower} finds nothing new and no conflict, so it keeps {entries}.",
                entries = entries(end.next(), last)
            ),
        ),
        _ => (3, tr!("{follower} finds nothing new in the message of {leader}, and accepts it.")),
    };
    checked.decide(line, outcome);
}

fn append_reply(checked: &mut Checked, delivery: &Delivery, outcome: AppendOutcome) {
    let Delivery { message, before, after, facts } = delivery;
    let (follower, leader) = (message.from, message.to);
    term_of_reply(checked, delivery);
    let late = tr!("{leader} does not lead, so the answer of {follower} changes nothing.");
    let leads = before.role == RoleName::Leader;
    checked.require(t!("Does it still lead?"), leads, tr!("it is {role}", role = role(before.role)), late);

    let (values, stop) = facts.iter().find_map(|fact| progress(delivery, fact)).unwrap_or_else(|| {
        let values = match outcome {
            AppendOutcome::Success { match_index } => tr!("it knew of index {match_index} already"),
            AppendOutcome::Failure { .. } => tr!("it refuses an earlier message"),
        };
        (values, Some(tr!("{leader} learns nothing new from this answer of {follower}.")))
    });
    checked.check(t!("Is more accepted?"), true, values, stop);

    let (committed, is) = (before.commit_index, after.commit_index);
    let old = facts.iter().find_map(|fact| match fact {
        Fact::OldTermNotCounted { entry, .. } => Some(entry.index),
        _ => None,
    });
    let confirmed = after.matches.iter().find(|it| it.0 == follower).map(|it| it.1).unwrap_or_default();
    let index = old.unwrap_or(if is > committed { is } else { confirmed });
    let (copies, majority) = (1 + after.matches.iter().filter(|it| it.1 >= index).count(), before.majority);
    let values = match index <= committed {
        true => tr!("entry {index} is committed already"),
        false => tr!("entry {index} on {copies} of {servers}", servers = after.matches.len() + 1),
    };
    let stop = (old.is_none() && is == committed)
        .then(|| tr!("{leader} learns that {follower} has its log up to entry {index}."));
    checked.check(t!("New on a majority?"), copies >= majority, values, stop);

    let term = before.log.iter().find(|it| it.index == index).map(|it| it.term).unwrap_or_default();
    let values = format!("t{term} {} t{}", if term == before.term { '=' } else { '≠' }, before.term);
    let stop = old.map(|_| super::entry::not_counted(leader, EntryId { term, index }, copies));
    checked.check(t!("Is that entry of its own term?"), term == before.term, values, stop);
    checked.decide(
        4,
        trn!(
            "{leader} knows of 1 copy of entry {index}, and commits it.",
            "{leader} knows of {copies} copies of entry {index}, and commits it.",
            copies
        ),
    );
}

/// Returns the values with which a leader updates what it knows of a follower, and after a refusal the outcome.
fn progress(Delivery { message, before, .. }: &Delivery, fact: &Fact) -> Option<(String, Option<String>)> {
    let leader = message.to;
    let (follower, from, to, conflict_term) = match *fact {
        Fact::MatchAdvanced { from, to, .. } => return Some((format!("match_index {from} → {to}"), None)),
        Fact::NextIndexBacked { follower, from, to, conflict_term } => (follower, from, to, conflict_term),
        _ => return None,
    };
    if to.0 > 1 && before.matches.contains(&(follower, Index(to.0 - 1))) {
        // Figure 2's value has not moved: only the core counts the entries that are still on their way.
        let outcome = tr!("{follower} has refused, so {leader} sends entry {to} again.");
        return Some((tr!("no, next_index is {to}"), Some(outcome)));
    }
    let outcome = match conflict_term {
        _ if from <= to.next() => tr!("{follower} has refused, so {leader} steps back to entry {to}."),
        None => tr!("The log of {follower} is shorter, so {leader} jumps back to entry {to}."),
        Some(term) if before.log.iter().any(|entry| entry.term == term) => tr!(
            "{follower} has entries of term {term} there, so {leader} jumps back to entry {to}, after its own of that term."
        ),
        Some(term) => {
            tr!(
                "{leader} has no entry of term {term}, so it jumps over all that {follower} has of it, to entry {to}."
            )
        }
    };
    Some((tr!("no, next_index {from} → {to}"), Some(outcome)))
}
