//! An independent checker. It reads a trace using only the description of the format, and checks the whole run.
//!
//! It uses a JSON reader, but no code of this project, and so proves that a trace contains enough information.

mod format;
mod machine;
mod properties;
mod store;

use serde_json::Value;

/// Returns all problems of a trace. There are none if it has the correct format and its run keeps the properties of
/// Raft.
pub fn complaints(trace: &str) -> Vec<String> {
    let mut form = format::Form::default();
    let mut run = properties::Run::default();
    let mut complaints = Vec::new();
    for (position, text_of_line) in trace.lines().enumerate() {
        let mut found = Vec::new();
        match serde_json::from_str::<Value>(text_of_line) {
            Ok(line) => {
                found.extend(form.observe(&line, text_of_line));
                found.extend(run.observe(&line));
            }
            Err(error) => found.push(format!("not JSON: {error}")),
        }
        complaints.extend(found.into_iter().map(|complaint| format!("line {}: {complaint}", position + 1)));
    }
    if !form.has_ended() || !trace.ends_with('\n') {
        complaints.push("the trace ends too early".to_owned());
    }
    complaints
}

/// Returns the trace with a correct last line, after a test has changed other lines.
pub fn with_right_end(lines: &[String]) -> String {
    let body: String = lines[..lines.len() - 1].iter().map(|line| format!("{line}\n")).collect();
    let mut end: Value = serde_json::from_str(&lines[lines.len() - 1]).expect("the last line is JSON");
    end["events"] = (lines.len() - 1).into();
    let mut hash = format::Hash::default();
    hash.add(&body);
    end["hash"] = hash.digits().into();
    format!("{body}{end}\n")
}

fn number(line: &Value, field: &str) -> u64 {
    line[field].as_u64().unwrap_or_default()
}

fn text<'a>(line: &'a Value, field: &str) -> &'a str {
    line[field].as_str().unwrap_or_default()
}
