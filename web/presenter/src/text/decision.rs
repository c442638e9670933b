//! Texts of *Be the server*: a case, its answers, the clause of Figure 2 that decides it, and what a mistake causes.

use mini_raft_core::raft::{Entry, Fact, Index, Payload, VoteRefusal};
use mini_raft_course::decision::{Case, Consequence, Content, Decision, Harm};

use super::labels::{NOOP_WORDS, entry_words};
use super::vote::rule_for_you;
use super::{entries, log_end, names, role};

/// Describes the server, as far as the decision depends on it.
pub fn you(case: &Case) -> String {
    let server = &case.server;
    let more = match (&case.content, server.voted_for) {
        (Content::Vote { .. }, Some(vote)) if vote == server.id => " You have voted for yourself.".to_owned(),
        (Content::Vote { .. }, Some(vote)) => format!(" You have voted for {vote}."),
        (Content::Vote { .. }, None) => " You have not voted in it.".to_owned(),
        (Content::Stored { .. }, _) => format!(" Your commit index is {}.", server.commit_index),
        (Content::Entries { .. }, _) => String::new(),
    };
    format!("**You are {}**, {} in term {}.{more}", server.id, role(server.role), server.term)
}

pub fn message(case: &Case) -> String {
    let Case { from, term, .. } = case;
    match &case.content {
        Content::Vote { last } if last.index == Index::ZERO => {
            format!("{from} asks for your vote in term {term}. Its log is empty.")
        }
        Content::Vote { last } => {
            format!("{from} asks for your vote in term {term}. Its log ends with {}.", log_end(*last))
        }
        Content::Entries { previous, entries: new, are_noops } => {
            let what = match new.last() {
                Some(last) => entries(previous.index.next(), last.index),
                None => "no entries".to_owned(),
            };
            let label = match new.len() {
                1 if *are_noops => format!(" (a no-op: “{NOOP_WORDS}”)"),
                2.. if *are_noops => " (no-ops)".to_owned(),
                _ => String::new(),
            };
            let position = match previous.index {
                Index::ZERO => "for the start of the log".to_owned(),
                _ => format!("to follow {}", log_end(*previous)),
            };
            format!("{from}, as the leader of term {term}, sends {what}{label}, {position}.")
        }
        Content::Stored { match_index } => {
            format!(
                "{from} answers that it has your log up to index {match_index}. Each bar is a match_index."
            )
        }
    }
}

/// Puts a decision into words. Two decisions never have the same.
pub fn answer(decision: &Decision) -> String {
    match decision {
        Decision::GrantVote => "grant the vote".to_owned(),
        Decision::RefuseVote => "refuse the vote".to_owned(),
        Decision::RefuseEntries => "refuse the message".to_owned(),
        Decision::CommitIndex(index) => format!("commit index {index}"),
        Decision::AcceptEntries { removed } => {
            let removed = match removed[..] {
                [] => "nothing".to_owned(),
                [first, .., last] if first.plus(removed.len() as u64) != last.next() => {
                    let indexes: Vec<String> = removed.iter().map(Index::to_string).collect();
                    format!("entries {}", indexes.join(" and "))
                }
                [first, ..] => entries(first, first.plus(removed.len() as u64).prev()),
            };
            format!("accept and remove {removed}")
        }
    }
}

/// Returns the clause of Figure 2 that decides the case: its name in bold, its rule, and the values of the core's facts.
pub fn clause(case: &Case) -> String {
    // An append has the fact of its conflict before that of its acceptance, and the conflict says more.
    let (name, words) =
        case.facts.iter().find_map(|fact| of_fact(case, fact)).unwrap_or_else(|| too_few(case));
    format!("**The paper’s Figure 2, {name}.** {words}")
}

fn of_fact(case: &Case, fact: &Fact) -> Option<(&'static str, String)> {
    let Case { from, term, server, .. } = case;
    let old_term =
        |own| format!("Refuse a message of an old term. Its term is {term}, and yours is already {own}.");
    Some(match fact {
        Fact::VoteGranted { ours, theirs, .. } => {
            let vote = match server.voted_for {
                _ if *term > server.term => format!("Term {term} is new to you, so your vote is free."),
                Some(_) => format!("{from} has your vote of term {term} already, and may ask again."),
                None => format!("Your vote of term {term} is free."),
            };
            ("RequestVote 2", format!("{vote} {}", rule_for_you(*from, *ours, *theirs)))
        }
        Fact::VoteRefused { why: VoteRefusal::LogNotUpToDate { ours, theirs }, .. } => {
            ("RequestVote 2", rule_for_you(*from, *ours, *theirs))
        }
        Fact::VoteRefused { why: VoteRefusal::AlreadyVoted { voted_for }, .. } => {
            let rival = if *voted_for == server.id { "yourself".to_owned() } else { voted_for.to_string() };
            (
                "RequestVote 2",
                format!("You have one vote in each term, and gave that of term {term} to {rival}."),
            )
        }
        Fact::VoteRefused { why: VoteRefusal::StaleTerm { current_term }, .. } => {
            ("RequestVote 1", old_term(current_term))
        }
        Fact::StaleTermIgnored { current_term, .. } => ("AppendEntries 1", old_term(current_term)),
        Fact::AppendRefused { prev_log, our_term, .. } => {
            let yours = match our_term {
                Some(term) => format!("your entry {} has term {term}", prev_log.index),
                None => format!("your log ends at index {}", server.last().index),
            };
            let rule = "Accept entries only if you have the one before them.";
            ("AppendEntries 2", format!("{rule} That is {}, but {yours}.", log_end(*prev_log)))
        }
        Fact::ConflictRemoved { ours, theirs, .. } => (
            "AppendEntries 3",
            format!(
                "Remove an entry that conflicts with a new one, and all after it. The first conflict is at index {}: \
                 your term is {}, and the leader's is {}.",
                ours.index, ours.term, theirs.term
            ),
        ),
        Fact::AppendAccepted { prev_log, new_entries, verified, .. } => {
            let fits = match prev_log.index {
                Index::ZERO => "Every log fits at its start".to_owned(),
                _ => format!("You have {}", log_end(*prev_log)),
            };
            let last = server.last().index;
            let rest = match new_entries {
                0 if *verified < last => format!("So you keep {}", entries(verified.next(), last)),
                0 => "Nothing is new".to_owned(),
                _ => format!("You add {}", entries(last.next(), *verified)),
            };
            (
                "AppendEntries 2–4",
                format!("{fits}, so you accept. Only a conflict removes entries, and there is none. {rest}."),
            )
        }
        Fact::Committed { from: before, to, .. } => (
            "Leaders",
            format!(
                "Commit the last entry of your own term that is on a majority, and all before it. {}, and it has \
                 your term: you commit {}.",
                copies(case, *to),
                entries(before.next(), *to)
            ),
        ),
        Fact::OldTermNotCounted { entry, current_term } => (
            "Leaders",
            format!(
                "Count copies only for entries of your own term. {}, but its term is {}, not {current_term}. Your \
                 commit index stays {}.",
                copies(case, entry.index),
                entry.term,
                server.commit_index
            ),
        ),
        _ => return None,
    })
}

/// The clause for a leader that commits nothing, and has no fact about it: no further entry is on a majority.
fn too_few(case: &Case) -> (&'static str, String) {
    let (index, next) = (case.server.commit_index, case.server.commit_index.next());
    let servers = case.server.matches.len() + 1;
    let majority = servers / 2 + 1;
    let why = match index == case.server.last().index {
        true => "All your entries are committed already".to_owned(),
        false => format!("{}, but a majority is {majority}", copies(case, next)),
    };
    ("Leaders", format!("Commit only what is on a majority. {why}. Your commit index stays {index}."))
}

/// Says how many copies of an entry the leader knows of. The stage may show more, whose acknowledgements have not arrived.
fn copies(case: &Case, index: Index) -> String {
    match case.matches().iter().filter(|(_, matched)| *matched >= index).count() {
        0 => format!("You know only of your own copy of entry {index}"),
        others => format!("You know of {} copies of entry {index}", others + 1),
    }
}

/// Says what has happened in a run in which all servers decide as the student did.
pub fn consequence(case: &Case, consequence: &Consequence) -> String {
    let content = |entry: &Entry| match entry.payload {
        Payload::Noop => "a no-op".to_owned(),
        _ => entry_words(&entry.payload),
    };
    let crash = match &consequence.crashed[..] {
        [] => String::new(),
        crashed => format!(" after a crash of {}", names(crashed)),
    };
    let harm = match &consequence.harm {
        None => {
            return "The page finds no harm from your answer in this case. In other runs, the same mistake breaks Raft.".to_owned();
        }
        Some(Harm::Lost { winner, entry }) => {
            let verb = if crash.is_empty() { "wins" } else { "leads" };
            format!("{winner} {verb}{crash}, and entry {} is lost after a leader committed it", entry.index)
        }
        Some(Harm::TwoLeaders { leaders, term }) => format!("{} both win term {term}{crash}", names(leaders)),
        Some(Harm::Differs { ours, other, theirs }) => {
            format!(
                "you apply {} at index {}, but {other} applies {}{crash}",
                content(ours),
                ours.index,
                content(theirs)
            )
        }
        Some(Harm::NotElected) => format!("{} loses an election that it should win", case.from),
    };
    format!("**If all servers decide like you,** this can follow: {harm}.")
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
