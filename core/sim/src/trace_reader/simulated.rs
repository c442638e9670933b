//! The trace of a simulation. It begins with its scenario, which reproduces the run.

use crate::hash::Fnv1a;
use crate::json::read::{SyntaxError, parse};
use crate::scenario::{Mistakes, Scenario, of_value};
use crate::trace::Summary;

/// What the trace of a simulation says about its run.
#[derive(Clone, Debug, PartialEq)]
pub struct Simulated {
    /// Playing it produces the events of the trace again.
    pub scenario: Scenario,
    /// The summary in the trace's last line; `None` if the trace is incomplete.
    pub told: Option<Summary>,
    /// The summary computed from the lines of the trace. It equals `told` if the trace is unchanged.
    pub found: Summary,
}

/// Reads the trace of a simulation. Returns `None` if the text is not such a trace. Lines may end with `\r\n`.
///
/// # Errors
/// Returns the mistakes in the trace's scenario.
pub fn simulated(text: &str) -> Option<Result<Simulated, Mistakes>> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let (first, rest) = text.split_once('\n').unwrap_or((text, ""));
    let is_simulated = first.starts_with(r#"{"t_us":0,"ev":"start","#) && first.contains(r#""scenario":"#);
    if !is_simulated {
        return None;
    }
    let scenario = match scenario(first) {
        Ok(scenario) => scenario,
        Err(mistakes) => return Some(Err(mistakes)),
    };
    // The line `end`, if there is one, states the summary of all lines before it.
    let last_line_at = rest.trim_end().rfind('\n').map_or(0, |end| end + 1);
    let stated = end(&rest[last_line_at..]);
    let lines = if stated.is_some() { &text[..first.len() + 1 + last_line_at] } else { text };
    let events = lines.bytes().filter(|byte| *byte == b'\n').count() as u64;
    // No line of a trace contains a carriage return, so each one comes from a converted line end.
    let hash = lines.split('\r').fold(Fnv1a::default(), |hash, part| hash.bytes(part.as_bytes()));
    let found = Summary { events, hash: hash.finish() };
    Some(Ok(Simulated { scenario, told: stated, found }))
}

fn scenario(first: &str) -> Result<Scenario, Mistakes> {
    let value = parse(first).map_err(|SyntaxError { column, problem, .. }| {
        Mistakes::one(format!("line 1, column {column}"), problem)
    })?;
    match value.get("scenario") {
        Some(scenario) => of_value(scenario),
        None => Err(Mistakes::one("line 1", "it has no scenario")),
    }
}

/// Reads the summary in the line `end`.
fn end(line: &str) -> Option<Summary> {
    let value = parse(line).ok()?;
    let events = value.get("events")?.as_u64()?;
    Some(Summary { events, hash: u64::from_str_radix(value.get("hash")?.as_str()?, 16).ok()? })
}
