//! Texts of *Be the server*: a case, its answers, the clause of Figure 2 that decides it, and what a mistake causes.

use mini_raft_course::decision::{Case, Consequence, Content, Decision, Harm};
use mini_raft_protocol::{Entry, EntryId, Index, NodeId, Payload};

use super::labels::{NOOP_WORDS, entry_words};
use super::vote::rule_for_you;
use super::{entries, log_end, names, role, sentences};
use crate::analysis::checked::{
    AppendCheck, Check, CommitCheck, KnownCopies, LogChange, ReceiverChecks, Sign, Terms, VoteCheck,
};
use crate::analysis::tally::total;
use crate::i18n::Phrase;
use crate::{phrase, tr, trn};

const LEADERS: Phrase = phrase!("section of Figure 2" => "Leaders");

/// Describes the server, as far as the decision depends on it.
pub fn you(case: &Case) -> String {
    let server = &case.server;
    let more = match (&case.content, server.voted_for) {
        (Content::Vote { .. }, Some(vote)) if vote == server.id => tr!("You have voted for yourself."),
        (Content::Vote { .. }, Some(vote)) => tr!("You have voted for {vote}."),
        (Content::Vote { .. }, None) => tr!("You have not voted in this term."),
        (Content::Stored { .. }, _) => tr!("Your commit index is {index}.", index = server.commit_index),
        (Content::Entries { .. }, _) => String::new(),
    };
    let role = role(server.role);
    let term = server.term;
    sentences([tr!("**You are {server}**, {role} in term {term}.", server = server.id), more])
}

/// Describes the message on which the student must decide.
pub fn message(case: &Case) -> String {
    let Case { from, term, .. } = case;
    match &case.content {
        Content::Vote { last } if last.index == Index::ZERO => {
            tr!("{from} asks for your vote in term {term}. Its log is empty.")
        }
        Content::Vote { last } => {
            tr!(
                "{from} asks for your vote in term {term}. Its log ends with {entry}.",
                entry = log_end(*last)
            )
        }
        Content::Entries { previous, entries: new, are_noops } => {
            let Some(last) = new.last() else { return heartbeat(case, *previous) };
            let what = entries(previous.index.next(), last.index);
            let entries = match new.len() {
                1 if *are_noops => tr!("{entry} (a no-op: “{label}”)", entry = what, label = NOOP_WORDS),
                2.. if *are_noops => tr!("{entries} (no-ops)", entries = what),
                _ => what,
            };
            match previous.index {
                Index::ZERO => {
                    tr!("{from}, the leader of term {term}, sends {entries} for the start of the log.")
                }
                _ => tr!(
                    "{from}, the leader of term {term}, sends {entries}. The entry before is {previous}.",
                    previous = log_end(*previous)
                ),
            }
        }
        Content::Stored { match_index: Index::ZERO } => {
            tr!("{from} answers, but confirms no entry. Each bar is a match_index.")
        }
        Content::Stored { match_index } => {
            tr!(
                "{from} answers that its log matches yours up to entry {match_index}. Each bar is a match_index."
            )
        }
    }
}

fn heartbeat(Case { from, term, .. }: &Case, previous: EntryId) -> String {
    let sent = tr!("{from}, the leader of term {term}, sends a heartbeat.");
    if previous.index == Index::ZERO {
        return sent;
    }
    sentences([sent, tr!("It names {previous} as the previous entry.", previous = log_end(previous))])
}

/// Puts a decision into words. Two decisions never have the same.
pub fn answer(decision: &Decision) -> String {
    match decision {
        Decision::GrantVote => tr!("grant the vote"),
        Decision::RefuseVote => tr!("refuse the vote"),
        Decision::RefuseEntries => tr!("refuse the message"),
        Decision::CommitIndex(index) => tr!("commit index {index}"),
        Decision::AcceptEntries { removed } => {
            let removed = match removed[..] {
                [] => return tr!("accept and remove nothing"),
                // The indexes have a gap, so they cannot be named as a range.
                [first, .., last] if first.plus(removed.len() as u64) != last.next() => {
                    let indexes =
                        removed.iter().map(Index::to_string).reduce(|most, last| tr!("{most} and {last}"));
                    tr!("entries {indexes}", indexes = indexes.unwrap_or_default())
                }
                [first, ..] => entries(first, first.plus(removed.len() as u64).prev()),
            };
            tr!("accept and remove {entries}", entries = removed)
        }
    }
}

/// Returns the clause of Figure 2 that decides the case: its name in bold, its rule, and its values.
pub fn clause(case: &Case) -> String {
    let lines = ReceiverChecks::of(&case.delivery).map(|checked| checked.lines).unwrap_or_default();
    let (names, words): (Vec<_>, Vec<_>) =
        lines.iter().filter_map(|(check, sign)| of_line(case, check, *sign)).unzip();
    let title = names.last().map(|section| tr!("**The paper’s Figure 2, {section}.**"));
    sentences(title.into_iter().chain(words))
}

/// Returns the clause of a line and its words, if the line explains the decision.
fn of_line(case: &Case, check: &Check, sign: Sign) -> Option<(&'static str, String)> {
    let Case { from, term, .. } = case;
    Some(match (check, sign) {
        (Check::Commit(CommitCheck::OwnTerm { copies, .. }), _) => {
            (LEADERS.get(), commit(case, copies.as_ref()))
        }
        (_, Sign::NotReached) => return None,
        (Check::TermOfRequest(Terms { ours: own, .. }), Sign::Fails) => (
            if matches!(case.content, Content::Vote { .. }) { "RequestVote 1" } else { "AppendEntries 1" },
            tr!("Refuse a message of an old term. Its term is {term}, and yours is already {own}."),
        ),
        (&Check::Vote(VoteCheck::MayVote { vote: Some(voted_for), .. }), Sign::Fails) => {
            ("RequestVote 2", vote_is_spent(case, voted_for))
        }
        (&Check::Vote(VoteCheck::MayVote { vote, refusal: None, .. }), _) => {
            ("RequestVote 2", vote_is_free(case, vote))
        }
        (&Check::Vote(VoteCheck::UpToDate { ours, theirs, .. }), _) => {
            ("RequestVote 2", rule_for_you(*from, ours, theirs))
        }
        (&Check::Append(AppendCheck::Previous { theirs, ours, .. }), Sign::Fails) => {
            ("AppendEntries 2", previous_is_missing(case, ours, theirs))
        }
        (Check::Append(AppendCheck::Keeps(LogChange { conflict: Some((ours, theirs)), .. })), _) => (
            "AppendEntries 3",
            tr!(
                "Remove an entry that conflicts with a new one, and all after it. The first conflict is at index {index}. \
                 Your entry there is from term {yours}, and the leader's from term {theirs}.",
                index = ours.index,
                yours = ours.term,
                theirs = theirs.term
            ),
        ),
        (Check::Append(AppendCheck::Keeps(change)), _) => ("AppendEntries 2–4", no_conflict(case, change)),
        _ => return None,
    })
}

fn vote_is_spent(case: &Case, voted_for: NodeId) -> String {
    let term = case.term;
    if voted_for == case.server.id {
        tr!("You have one vote in each term. In term {term}, you voted for yourself.")
    } else {
        tr!("You have one vote in each term. In term {term}, you voted for {voted_for}.")
    }
}

fn vote_is_free(case: &Case, vote: Option<NodeId>) -> String {
    let Case { from, term, server, .. } = case;
    if *term > server.term {
        tr!("Term {term} is new to you, so you can still vote.")
    } else if vote.is_some() {
        tr!("You voted for {from} in term {term}, and may say yes again.")
    } else {
        tr!("You have not voted in term {term}.")
    }
}

/// Explains why a follower refuses entries: it has `ours` where the leader has `theirs`, just before them.
fn previous_is_missing(case: &Case, ours: Option<EntryId>, theirs: EntryId) -> String {
    let previous = log_end(theirs);
    let last = case.server.last().index;
    let yours = match ours {
        Some(EntryId { index, term }) => tr!("That is {previous}, but your entry {index} has term {term}."),
        None if last == Index::ZERO => tr!("That is {previous}, but your log is empty."),
        None => tr!("That is {previous}, but your log ends at index {last}."),
    };
    sentences([tr!("Accept entries only if you have the one before them."), yours])
}

/// Explains why a follower accepts entries and removes none.
fn no_conflict(case: &Case, change: &LogChange) -> String {
    let fits = match case.content {
        Content::Entries { previous, .. } if previous.index > Index::ZERO => {
            tr!("You have {entry}, so you accept.", entry = log_end(previous))
        }
        _ => tr!("No entry comes before, so you accept."),
    };
    let rest = match (change.added, change.kept) {
        (Some((first, last)), _) => tr!("You add {entries}.", entries = entries(first, last)),
        (_, Some((first, last))) => tr!("So you keep {entries}.", entries = entries(first, last)),
        _ => tr!("Nothing is new."),
    };
    sentences([fits, tr!("Only a conflict removes entries, and there is none."), rest])
}

/// Explains a leader's commit index by the copies of the entry on which it depends.
fn commit(case: &Case, copies: Option<&KnownCopies>) -> String {
    let before = case.server.commit_index;
    let current_term = case.server.term;
    let rule = tr!("Commit only what is on a majority.");
    let stays = tr!("Your commit index stays {index}.", index = before);
    let Some(copies) = copies else {
        return sentences([rule, tr!("All your entries are committed already."), stays]);
    };
    let EntryId { index, term } = copies.entry;
    let count = total(&copies.counts);
    if let Some(too_few) = copies.counts.iter().find(|count| !count.is_enough()) {
        let next = index;
        let majority = too_few.needed;
        let why = trn!(
            "You know only of your own copy of entry {next}, but a majority is {majority}.",
            "You know of {count} copies of entry {next}, but a majority is {majority}.",
            count
        );
        sentences([rule, why, stays])
    } else if term == current_term {
        let why = trn!(
            "You know only of your own copy of entry {index}, and it has your term, so you commit {entries}.",
            "You know of {count} copies of entry {index}, and it has your term, so you commit {entries}.",
            count,
            entries = entries(before.next(), index)
        );
        sentences([
            tr!("Find the last entry of your own term that is on a majority. Commit it, and all before it."),
            why,
        ])
    } else {
        let why = trn!(
            "You know only of your own copy of entry {index}, but its term is {term}, not {current_term}.",
            "You know of {count} copies of entry {index}, but its term is {term}, not {current_term}.",
            count
        );
        sentences([tr!("Count copies only for entries of your own term."), why, stays])
    }
}

/// Says what has happened in a run in which all servers decide as the student did.
pub fn consequence(case: &Case, consequence: &Consequence) -> String {
    let has_crash = !consequence.crashed.is_empty();
    let crashed = names(&consequence.crashed);
    let after_crash = |harm| if has_crash { tr!("after a crash of {crashed}, {harm}") } else { harm };
    let harm = match &consequence.harm {
        None => {
            return tr!(
                "The page finds no harm from your answer in this case. In other runs, the same mistake breaks Raft."
            );
        }
        Some(Harm::Lost { winner, entry }) if has_crash => {
            tr!(
                "{winner} wins after a crash of {crashed}, and the committed entry {index} is lost",
                index = entry.index
            )
        }
        Some(Harm::Lost { winner, entry }) => {
            tr!("{winner} wins, and the committed entry {index} is lost", index = entry.index)
        }
        Some(Harm::TwoLeaders { leaders, term }) => {
            after_crash(tr!("{servers} both win term {term}", servers = names(leaders)))
        }
        Some(Harm::Differs { ours, other, theirs }) => {
            let index = ours.index;
            let yours = content(ours);
            let theirs = content(theirs);
            after_crash(tr!("you apply {yours} at index {index}, but {other} applies {theirs}"))
        }
        Some(Harm::NotElected) => {
            tr!("{candidate} loses an election that it should win", candidate = case.from)
        }
    };
    tr!("**If all servers decide like you,** it can happen that {harm}.")
}

fn content(entry: &Entry) -> String {
    match entry.payload {
        Payload::Noop => tr!("a no-op"),
        _ => entry_words(&entry.payload),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_course::syllabus::{Syllabus, Unit};
    use mini_raft_protocol::NodeId;

    use super::*;

    #[test]
    fn different_marks_are_different_answers() {
        let marked = |bits: u64| (1..=6).filter(|index| bits >> (index - 1) & 1 == 1).map(Index).collect();
        let answers: std::collections::BTreeSet<String> =
            (0..64).map(|bits| answer(&Decision::AcceptEntries { removed: marked(bits) })).collect();
        assert_eq!(answers.len(), 64);
    }

    #[test]
    fn each_decision_cites_its_own_rule_of_figure_2() {
        for number in 1..=60 {
            let case =
                Syllabus::default().lesson(Unit::Decision(number)).and_then(|it| it.case()).expect("a case");
            let expected = match &case.decision {
                Decision::GrantVote => "at least as up-to-date".to_owned(),
                Decision::RefuseVote => "RequestVote".to_owned(),
                Decision::RefuseEntries if case.term < case.server.term => "AppendEntries 1.".to_owned(),
                Decision::RefuseEntries => "AppendEntries 2.".to_owned(),
                Decision::AcceptEntries { removed } => match removed.first() {
                    Some(first) => format!("conflict is at index {first}."),
                    None => "there is none".to_owned(),
                },
                Decision::CommitIndex(index) if *index == case.server.commit_index => {
                    format!("stays {index}.")
                }
                Decision::CommitIndex(index) => format!("entry {index}, and it has your term"),
            };
            let clause = clause(&case);
            assert!(clause.contains(&expected), "{number}: {clause}");
            if let Content::Stored { .. } = case.content {
                let is_minority = clause.contains("own copy") || clause.contains("2 copies");
                assert_eq!(clause.contains("but a majority is 3"), is_minority, "{number}: {clause}");
            }
        }
    }

    #[test]
    fn a_card_names_a_no_op_as_the_stage_does() {
        let case = Syllabus::default().lesson(Unit::Decision(17)).and_then(|it| it.case()).expect("a case");
        assert!(message(&case).contains(NOOP_WORDS.get()), "{}", message(&case));
    }

    /// The first election of a teacher's run has such logs.
    #[test]
    fn an_empty_log_has_no_last_term() {
        let (empty, other) = (EntryId::ZERO, EntryId::new(2, 3));
        for (ours, theirs) in [(empty, empty), (empty, other), (other, empty)] {
            let words = rule_for_you(NodeId(1), ours, theirs);
            assert!(words.contains("empty") && !words.contains('0'), "{words}");
        }
    }
}
