//! Texts about lessons that several parts of the page show.

/// Why the page explains and plays nothing yet.
pub const ANSWER_FIRST: &str = "First answer the question of the lesson: what do you think will happen?";

/// The notice after a file with the progress was opened.
pub const PROGRESS_OPENED: &str = "Your progress in the lessons now includes that in the file.";

/// What separates the parts of an answer.
const SEPARATOR: &str = ", ";

/// Joins the parts of an answer.
pub fn answer(parts: &[String]) -> String {
    if parts.is_empty() { "none of them".to_owned() } else { parts.join(SEPARATOR) }
}

/// Splits an answer into its parts.
pub fn parts(answer: &str) -> impl Iterator<Item = &str> {
    answer.split(SEPARATOR)
}

/// Describes a log by the terms of its entries. A dot is a missing entry.
pub fn log(terms: &[u64]) -> String {
    let terms: Vec<String> =
        terms.iter().map(|term| if *term == 0 { "·".to_owned() } else { term.to_string() }).collect();
    terms.join(" ")
}
