//! Texts of *Be the server*: a case, its answers, the clause of Figure 2 that decides it, and what a mistake causes.

use mini_raft_core::raft::{Entry, Fact, Index, Payload, VoteRefusal};
use mini_raft_course::decision::{Case, Consequence, Content, Decision, Harm};

use super::labels::{NOOP_WORDS, entry_words};
use super::vote::rule_for_you;
use super::{entries, log_end, names, role, sentences};
use crate::i18n::Phrase;
use crate::{phrase, tr, trn};

const LEADERS: Phrase = phrase!("section of Figure 2" => "Leaders");

/// Describes the server, as far as the decision depends on it.
pub fn you(case: &Case) -> String {
    let server = &case.server;
    let more = match (&case.content, server.voted_for) {
        (Content::Vote { .. }, Some(vote)) if vote == server.id => tr!("You have voted for yourself."),
        (Content::Vote { .. }, Some(vote)) => tr!("You have voted for {vote}."),
        (Content::Vote { .. }, None) => tr!("You have not voted in it."),
        (Content::Stored { .. }, _) => tr!("Your commit index is {index}.", index = server.commit_index),
        (Content::Entries { .. }, _) => String::new(),
    };
    let (role, term) = (role(server.role), server.term);
    sentences([tr!("**You are {server}**, {role} in term {term}.", server = server.id), more])
}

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
            let what = match new.last() {
                Some(last) => entries(previous.index.next(), last.index),
                None => tr!("no entries"),
            };
            let entries = match new.len() {
                1 if *are_noops => tr!("{entry} (a no-op: “{label}”)", entry = what, label = NOOP_WORDS),
                2.. if *are_noops => tr!("{entries} (no-ops)", entries = what),
                _ => what,
            };
            match previous.index {
                Index::ZERO => {
                    tr!("{from}, as the leader of term {term}, sends {entries}, for the start of the log.")
                }
                _ => tr!(
                    "{from}, as the leader of term {term}, sends {entries}, to follow {previous}.",
                    previous = log_end(*previous)
                ),
            }
        }
        Content::Stored { match_index } => {
            tr!("{from} answers that it has your log up to index {match_index}. Each bar is a match_index.")
        }
    }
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

/// Returns the clause of Figure 2 that decides the case: its name in bold, its rule, and the values of the core's facts.
pub fn clause(case: &Case) -> String {
    // An append has the fact of its conflict before that of its acceptance, and the conflict says more.
    let (name, words) =
        case.facts.iter().find_map(|fact| of_fact(case, fact)).unwrap_or_else(|| too_few(case));
    sentences([tr!("**The paper’s Figure 2, {section}.**", section = name), words])
}

fn of_fact(case: &Case, fact: &Fact) -> Option<(&'static str, String)> {
    let Case { from, term, server, .. } = case;
    let old_term =
        |own| tr!("Refuse a message of an old term. Its term is {term}, and yours is already {own}.");
    Some(match fact {
        Fact::VoteGranted { ours, theirs, .. } => {
            let vote = match server.voted_for {
                _ if *term > server.term => tr!("Term {term} is new to you, so your vote is free."),
                Some(_) => tr!("{from} has your vote of term {term} already, and may ask again."),
                None => tr!("Your vote of term {term} is free."),
            };
            ("RequestVote 2", sentences([vote, rule_for_you(*from, *ours, *theirs)]))
        }
        Fact::VoteRefused { why: VoteRefusal::LogNotUpToDate { ours, theirs }, .. } => {
            ("RequestVote 2", rule_for_you(*from, *ours, *theirs))
        }
        Fact::VoteRefused { why: VoteRefusal::AlreadyVoted { voted_for }, .. } => {
            let words = match *voted_for == server.id {
                true => tr!("You have one vote in each term, and gave that of term {term} to yourself."),
                false => tr!("You have one vote in each term, and gave that of term {term} to {voted_for}."),
            };
            ("RequestVote 2", words)
        }
        Fact::VoteRefused { why: VoteRefusal::StaleTerm { current_term }, .. } => {
            ("RequestVote 1", old_term(current_term))
        }
        Fact::StaleTermIgnored { current_term, .. } => ("AppendEntries 1", old_term(current_term)),
        Fact::AppendRefused { prev_log, our_term, .. } => {
            let (previous, index) = (log_end(*prev_log), prev_log.index);
            let yours = match our_term {
                Some(term) => tr!("That is {previous}, but your entry {index} has term {term}."),
                None => {
                    tr!("That is {previous}, but your log ends at index {last}.", last = server.last().index)
                }
            };
            (
                "AppendEntries 2",
                sentences([tr!("Accept entries only if you have the one before them."), yours]),
            )
        }
        Fact::ConflictRemoved { ours, theirs, .. } => (
            "AppendEntries 3",
            tr!(
                "Remove an entry that conflicts with a new one, and all after it. The first conflict is at index {index}: \
                 your term is {yours}, and the leader's is {theirs}.",
                index = ours.index,
                yours = ours.term,
                theirs = theirs.term
            ),
        ),
        Fact::AppendAccepted { prev_log, new_entries, verified, .. } => {
            let fits = match prev_log.index {
                Index::ZERO => tr!("Every log fits at its start, so you accept."),
                _ => tr!("You have {entry}, so you accept.", entry = log_end(*prev_log)),
            };
            let last = server.last().index;
            let rest = match new_entries {
                0 if *verified < last => {
                    tr!("So you keep {entries}.", entries = entries(verified.next(), last))
                }
                0 => tr!("Nothing is new."),
                _ => tr!("You add {entries}.", entries = entries(last.next(), *verified)),
            };
            (
                "AppendEntries 2–4",
                sentences([fits, tr!("Only a conflict removes entries, and there is none."), rest]),
            )
        }
        Fact::Committed { from: before, to, .. } => {
            let (index, count, entries) = (to, copies(case, *to), entries(before.next(), *to));
            let why = trn!(
                "You know only of your own copy of entry {index}, and it has your term: you commit {entries}.",
                "You know of {count} copies of entry {index}, and it has your term: you commit {entries}.",
                count
            );
            let rule =
                tr!("Commit the last entry of your own term that is on a majority, and all before it.");
            (LEADERS.get(), sentences([rule, why]))
        }
        Fact::OldTermNotCounted { entry, current_term } => {
            let (index, term, count) = (entry.index, entry.term, copies(case, entry.index));
            let why = trn!(
                "You know only of your own copy of entry {index}, but its term is {term}, not {current_term}.",
                "You know of {count} copies of entry {index}, but its term is {term}, not {current_term}.",
                count
            );
            let stays = tr!("Your commit index stays {index}.", index = server.commit_index);
            (LEADERS.get(), sentences([tr!("Count copies only for entries of your own term."), why, stays]))
        }
        _ => return None,
    })
}

/// The clause for a leader that commits nothing, and has no fact about it: no further entry is on a majority.
fn too_few(case: &Case) -> (&'static str, String) {
    let (index, next) = (case.server.commit_index, case.server.commit_index.next());
    let servers = case.server.matches.len() + 1;
    let majority = servers / 2 + 1;
    let why = match index == case.server.last().index {
        true => tr!("All your entries are committed already."),
        false => trn!(
            "You know only of your own copy of entry {next}, but a majority is {majority}.",
            "You know of {count} copies of entry {next}, but a majority is {majority}.",
            copies(case, next),
            count = copies(case, next)
        ),
    };
    let rule = tr!("Commit only what is on a majority.");
    (LEADERS.get(), sentences([rule, why, tr!("Your commit index stays {index}.")]))
}

/// Counts the copies of an entry that the leader knows of. The stage may show more, whose acknowledgements have not arrived.
fn copies(case: &Case, index: Index) -> usize {
    1 + case.matches().iter().filter(|(_, matched)| *matched >= index).count()
}

/// Says what has happened in a run in which all servers decide as the student did.
pub fn consequence(case: &Case, consequence: &Consequence) -> String {
    let content = |entry: &Entry| match entry.payload {
        Payload::Noop => tr!("a no-op"),
        _ => entry_words(&entry.payload),
    };
    let (has_crash, crashed) = (!consequence.crashed.is_empty(), names(&consequence.crashed));
    let after_crash = |harm| if has_crash { tr!("{harm} after a crash of {crashed}") } else { harm };
    let harm = match &consequence.harm {
        None => {
            return tr!(
                "The page finds no harm from your answer in this case. In other runs, the same mistake breaks Raft."
            );
        }
        Some(Harm::Lost { winner, entry }) if has_crash => {
            tr!(
                "{winner} leads after a crash of {crashed}, and entry {index} is lost after a leader committed it",
                index = entry.index
            )
        }
        Some(Harm::Lost { winner, entry }) => {
            tr!("{winner} wins, and entry {index} is lost after a leader committed it", index = entry.index)
        }
        Some(Harm::TwoLeaders { leaders, term }) => {
            after_crash(tr!("{servers} both win term {term}", servers = names(leaders)))
        }
        Some(Harm::Differs { ours, other, theirs }) => {
            let (index, yours, theirs) = (ours.index, content(ours), content(theirs));
            after_crash(tr!("you apply {yours} at index {index}, but {other} applies {theirs}"))
        }
        Some(Harm::NotElected) => {
            tr!("{candidate} loses an election that it should win", candidate = case.from)
        }
    };
    tr!("**If all servers decide like you,** this can follow: {harm}.")
}

#[cfg(test)]
mod tests {
    use mini_raft_core::raft::{EntryId, NodeId};
    use mini_raft_course::syllabus::{Syllabus, Unit};

    use super::*;

    #[test]
    fn different_marks_are_different_answers() {
        let marked = |bits: u64| (1..=6).filter(|index| bits >> (index - 1) & 1 == 1).map(Index).collect();
        let answers: std::collections::BTreeSet<String> =
            (0..64).map(|bits| answer(&Decision::AcceptEntries { removed: marked(bits) })).collect();
        assert_eq!(answers.len(), 64);
    }

    /// The clause without a fact is only for a leader whose next entry is on a minority.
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
                    Some(first) => format!("conflict is at index {first}:"),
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
