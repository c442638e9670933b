//! The exit codes of the commands that talk to a cluster.

use mini_raft_cli::exit::{self, BAD_INPUT, FAILED};
pub(crate) use mini_raft_cli::exit::{UNAVAILABLE, UNKNOWN};
use mini_raft_node::client::{CallFailure, ReportedEffect, ReportedProblem};

use crate::output::pipe;

/// The text about exit codes in the help of these commands.
pub(crate) fn help() -> String {
    help_with("")
}

/// Like [`help`], for a command that needs a key to exist, or a condition to be true.
pub(crate) fn help_with_failure() -> String {
    help_with("  1  there is no such key, or a condition is not true: nothing was changed\n")
}

fn help_with(failure: &str) -> String {
    format!(
        "\
Exit status:
  0  done
{failure}  2  the command line, or what it asks for, is wrong: nothing was changed
  3  the cluster did not do it, and will not do it later: you can safely try again
  4  the outcome is unknown: it may have been done, or may still be done

Under --format json an error is one JSON object on standard error: error, outcome (not_applied or unknown), exit."
    )
}

/// Prints the result of a change. If printing fails, the error is `CallFailure::Unknown`, because it must not
/// say that nothing was done.
pub(crate) fn print_done(text: &str) -> Result<(), CallFailure> {
    pipe::to_stdout(text).map_err(|error| {
        CallFailure::Unknown(format!("it was done, but the result cannot be printed: {error}"))
    })
}

/// The exit code for an error of a command.
pub(crate) fn code_of(error: &anyhow::Error) -> u8 {
    match error.downcast_ref() {
        None => exit::code_of(error),
        Some(CallFailure::Refused(problem)) => code_of_problem(problem),
        Some(CallFailure::Unavailable(_)) => UNAVAILABLE,
        Some(CallFailure::Unknown(_)) => UNKNOWN,
    }
}

/// The exit code for a refused request, by its HTTP status and by whether it may have taken effect. A missing key
/// (404) or a false condition (412) is an ordinary failure.
fn code_of_problem(problem: &ReportedProblem) -> u8 {
    match (problem.status, problem.outcome) {
        // The cluster would refuse the same change again.
        (_, ReportedEffect::NotApplied) if problem.code == "bad_change" => BAD_INPUT,
        // An answer without a code does not come from a node, and says nothing about a key.
        (404 | 412, _) if !problem.code.is_empty() => FAILED,
        // Another change is in progress, or a former leader has refused: a later attempt may succeed.
        (409 | 429, ReportedEffect::NotApplied) => UNAVAILABLE,
        // A status of success here comes from another program, which is not a node.
        (200..=299 | 400..=499 | 501, ReportedEffect::NotApplied) => BAD_INPUT,
        (_, ReportedEffect::NotApplied) => UNAVAILABLE,
        (_, ReportedEffect::Unknown) => UNKNOWN,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problem(status: u16, outcome: &str) -> ReportedProblem {
        let json = format!(r#"{{"status":{status},"code":"some","outcome":"{outcome}"}}"#);
        serde_json::from_str(&json).expect("a problem")
    }

    #[test]
    fn exit_codes_tell_certain_from_unknown_outcomes() {
        let cases = [
            (404, "not_applied", FAILED),
            (412, "not_applied", FAILED),
            (400, "not_applied", BAD_INPUT),
            (413, "not_applied", BAD_INPUT),
            (200, "not_applied", BAD_INPUT),
            (409, "not_applied", UNAVAILABLE),
            (507, "not_applied", UNAVAILABLE),
            (500, "unknown", UNKNOWN),
        ];
        for (status, outcome, code) in cases {
            assert_eq!(code_of_problem(&problem(status, outcome)), code, "{status}");
        }
        let of_another_program = ReportedProblem { code: String::new(), ..problem(404, "not_applied") };
        assert_eq!(code_of_problem(&of_another_program), BAD_INPUT);
    }
}
