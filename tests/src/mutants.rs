//! Reads `tests/data/mutants.json`. For each rule of Raft, this file has the first random run that fails without the
//! rule, as `make mutants` found it.

use serde_json::Value;

use crate::files::read;

/// The result of the search for one rule.
pub struct Row {
    /// The name of the rule.
    pub rule: String,
    /// The section of the paper that contains the rule.
    pub section: String,
    /// The first seed whose run fails without the rule, if the search found one.
    pub seed: Option<u64>,
    /// The name of the problem in that run.
    pub wrong: String,
}

/// Returns the results for all rules that a random search can find.
///
/// # Panics
/// If the file cannot be read.
pub fn rows() -> Vec<Row> {
    let rows: Vec<Value> =
        serde_json::from_str(&read("tests/data/mutants.json")).expect("the file is a list");
    let text_of = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let row = |row: &Value| Row {
        rule: text_of(&row["rule"]),
        section: text_of(&row["section"]),
        seed: row["found"]["seed"].as_u64(),
        wrong: text_of(&row["found"]["property"]),
    };
    rows.iter().map(row).collect()
}
