//! Texts about lessons that several parts of the page show.

/// Why the page explains and plays nothing yet.
pub const ANSWER_FIRST: &str =
    "First answer the question of the lesson, at its step “?”: what do you think will happen?";

/// The notice after a file with the progress was opened.
pub const PROGRESS_OPENED: &str = "Your progress in the lessons was replaced by that in the file.";

/// The fault of a link to a lesson that does not exist.
pub fn no_such_lesson(count: usize) -> String {
    format!("there are only {count} lessons")
}

/// The fault of a link to a question that does not exist.
pub const NO_SUCH_QUESTION: &str = "there is no such question";

/// Why a vote is not forgotten.
pub const VOTE: &str = "A server tells nobody of its vote before the vote is on its disk.";
/// Why the commit index is forgotten, and why that does no harm.
pub const COMMIT_INDEX: &str =
    "The commit index is only in memory. The server learns it again from the leader.";

/// What separates the parts of an answer.
const BETWEEN: &str = ", ";

/// Joins the parts of an answer.
pub fn answer(parts: &[String]) -> String {
    if parts.is_empty() { "none of them".to_owned() } else { parts.join(BETWEEN) }
}

/// Splits an answer into its parts.
pub fn parts(answer: &str) -> impl Iterator<Item = &str> {
    answer.split(BETWEEN)
}

/// Describes a log by the terms of its entries. A dot is a missing entry.
pub fn log(terms: &[u64]) -> String {
    let terms: Vec<String> =
        terms.iter().map(|term| if *term == 0 { "·".to_owned() } else { term.to_string() }).collect();
    terms.join(" ")
}

/// Says whether an entry would survive a crash.
pub fn on_disk(is_on_disk: bool) -> &'static str {
    if is_on_disk { "It is on the disk." } else { "It is not on the disk yet." }
}
