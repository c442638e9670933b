//! Errors on standard error: a line for people, or one JSON object with `--format json`.

use std::ffi::OsString;
use std::sync::OnceLock;

use serde_json::json;

use crate::exit;
use crate::pipe;
use crate::text::{harmless_lines, json_line};

/// The flags of this command whose values come from the environment.
static VARIABLES: OnceLock<Vec<Variable>> = OnceLock::new();

struct Variable {
    name: String,
    flag: String,
    value: String,
    /// Whether another flag takes precedence. Clap still refuses a wrong value.
    is_unused: bool,
}

impl Variable {
    /// The variable of a flag, if it is set and the command line does not give the flag itself.
    fn of(argument: &clap::Arg, given: &[String]) -> Option<Variable> {
        let name = argument.get_env()?;
        let flag = format!("--{}", argument.get_long()?);
        let value = std::env::var_os(name)?.to_string_lossy().into_owned();
        if has_flag(given, &flag) {
            return None;
        }
        let is_unused = flag == "--url" && has_flag(given, "--dir");
        Some(Variable { name: name.to_string_lossy().into_owned(), flag, value, is_unused })
    }

    fn is_mentioned_in(&self, error: &str) -> bool {
        if self.is_unused {
            // Only clap can complain about it: "invalid value … for '--url <URL>'".
            return error.contains(&format!("for '{} <", self.flag));
        }
        let mut parts = self.value.split(',').map(|part| part.trim_end_matches('/'));
        error.contains(&self.flag) || parts.any(|part| !part.is_empty() && error.contains(part))
    }
}

fn has_flag(arguments: &[String], flag: &str) -> bool {
    arguments.iter().any(|argument| argument.split('=').next() == Some(flag))
}

/// Notes which flags of the subcommand get their values from variables, so that errors can name those. This reads the
/// arguments itself, because clap returns none if a variable is wrong.
pub fn note_variables(program: &clap::Command) {
    let given = std::env::args_os().skip(1).take_while(|argument| argument != "--");
    let given: Vec<String> = given.map(|argument| argument.to_string_lossy().into_owned()).collect();
    let command = given.first().and_then(|name| program.find_subcommand(name));
    VARIABLES.get_or_init(|| match command {
        Some(command) => {
            command.get_arguments().filter_map(|argument| Variable::of(argument, &given)).collect()
        }
        None => Vec::new(),
    });
}

/// Adds a line for each variable whose flag or value the error mentions.
fn with_variables(error: &str) -> String {
    let mut text = error.to_owned();
    let Some(variables) = VARIABLES.get() else { return text };
    for variable in variables.iter().filter(|variable| variable.is_mentioned_in(error)) {
        let Variable { name, flag, value, .. } = variable;
        let advice = if value.is_empty() { ", which is empty: unset it" } else { "" };
        text =
            format!("{}\nnote: the value of {flag} comes from the variable {name}{advice}", text.trim_end());
    }
    text
}

/// Prints the error with which this command ends. `code` is its exit code.
pub fn tell(error: &str, code: u8) {
    let error = &with_variables(error);
    let text = if json_is_wanted(std::env::args_os().skip(1)) {
        let outcome = if code == exit::UNKNOWN { "unknown" } else { "not_applied" };
        json_line(&json!({ "error": error, "outcome": outcome, "exit": code }))
    } else {
        // The error may contain text that others wrote.
        format!("error: {}\n", harmless_lines(error))
    };
    // If this fails, there is nowhere else to report the error.
    let _ = pipe::to_stderr(&text);
}

/// Prints an error in the command line itself, and returns the exit code. Prints help and the version as they are: clap
/// returns these as errors, too.
pub fn tell_of_command_line(error: &clap::Error) -> u8 {
    if !error.use_stderr() {
        if let Some(word) = mistaken_for_help(std::env::args_os().skip(1)) {
            let tip = format!("tip: to pass it as a value, use '-- {word}'");
            tell(&format!("unexpected argument '{word}' found\n\n  {tip}"), exit::BAD_INPUT);
            return exit::BAD_INPUT;
        }
        let _ = error.print();
        return 0;
    }
    let text = error.render().to_string();
    let shown = harmless_lines(&text);
    if json_is_wanted(std::env::args_os().skip(1)) || with_variables(&text) != text {
        tell(text.trim_start_matches("error: ").trim_end(), exit::BAD_INPUT);
    } else if shown == text {
        let _ = error.print();
    } else {
        // The command line may contain the name of a file that others have chosen. This form has no colours.
        let _ = pipe::to_stderr(&shown);
    }
    exit::BAD_INPUT
}

/// The argument that has made clap print the help or the version, although nobody asked for it. Clap reads `-hello` as
/// `-h -e -l -l -o`, and stops at the first flag. The command would then do nothing, and report success.
fn mistaken_for_help(arguments: impl Iterator<Item = OsString>) -> Option<String> {
    let own = arguments.take_while(|argument| argument != "--");
    let own: Vec<String> = own.map(|argument| argument.to_string_lossy().into_owned()).collect();
    if own.iter().any(|argument| ["-h", "--help", "-V", "--version"].contains(&argument.as_str())) {
        return None;
    }
    own.into_iter().find(|argument| argument.starts_with("-h") || argument.starts_with("-V"))
}

/// Whether errors must be JSON. This reads the arguments itself, because clap returns none if
/// the command line is wrong.
pub fn json_is_wanted(arguments: impl Iterator<Item = OsString>) -> bool {
    let own: Vec<OsString> = arguments.take_while(|argument| argument != "--").collect();
    own.iter().any(|argument| argument == "--format=json")
        || own.windows(2).any(|pair| pair[0] == "--format" && pair[1] == "json")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_is_wanted_where_the_command_line_says_so() {
        let wanted = |line: &str| json_is_wanted(line.split(' ').map(OsString::from));
        assert!(wanted("get a --format json") && wanted("get --format=json a"));
        assert!(!wanted("get a") && !wanted("get a --format text") && !wanted("set a -- --format json"));
    }
}
