//! Groups the commands in `mini-raft --help`, which clap would list under one heading.

use clap::Command;
use clap::builder::styling::Style;

/// The headings, each with its commands. A command that is in no group is listed under "Other".
const GROUPS: [(&str, &[&str]); 4] = [
    ("Learn", &["lab", "demo", "sim", "rules"]),
    ("Use a cluster", &["set", "get", "delete", "cas", "list", "restore"]),
    (
        "Run a cluster",
        &[
            "start", "stop", "node", "status", "watch", "backup", "recover", "members", "transfer",
            "snapshot", "health", "inspect", "secret",
        ],
    ),
    ("Test", &["bench", "chaos", "record", "check", "mutants", "audit"]),
];

/// The most columns that a line of help takes.
pub(crate) const WIDTH_MAX: usize = 100;

/// Gives the program a help text that lists its commands in groups.
pub(crate) fn with_groups(program: Command) -> Command {
    let style = program.get_styles().get_header();
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n\n".to_owned();
    for (heading, names) in GROUPS {
        let list = list_of(&program, |name| names.contains(&name));
        template += &section(heading, style, list.disable_help_subcommand(true));
    }
    let others = list_of(&program, |name| GROUPS.iter().all(|(_, names)| !names.contains(&name)));
    template += &section("Other", style, others);
    template += &format!("{style}Options:{style:#}\n{{options}}{{after-help}}");
    program.help_template(template)
}

fn section(heading: &str, style: &Style, mut list: Command) -> String {
    format!("{style}{heading}:{style:#}\n{}\n", list.render_help().ansi())
}

/// Returns a command whose help is only the list of the chosen commands, so that clap aligns and wraps it.
fn list_of(program: &Command, is_chosen: impl Fn(&str) -> bool) -> Command {
    let chosen = program.get_subcommands().filter(|command| is_chosen(command.get_name()));
    Command::new("list").subcommands(chosen.cloned()).max_term_width(WIDTH_MAX).help_template("{subcommands}")
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    /// A pasted example that clap has wrapped runs as two commands.
    #[test]
    fn no_example_and_no_exit_status_is_wrapped() {
        for command in crate::Cli::command().get_subcommands() {
            let text = command.get_after_help().expect("every command has examples").to_string();
            for line in text.lines().filter(|line| line.starts_with("  ")) {
                assert!(line.chars().count() <= WIDTH_MAX, "{}: {line}", command.get_name());
            }
        }
    }
}
