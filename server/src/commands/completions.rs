//! `mini-raft completions`: what a shell needs to complete this command line.

use std::process::ExitCode;

use anyhow::Context;
use clap::CommandFactory;
use clap_complete::Shell;

use crate::Cli;
use crate::output::pipe;

/// Print the completions of this command line for a shell.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft completions bash > ~/.local/share/bash-completion/completions/mini-raft
  mini-raft completions fish > ~/.config/fish/completions/mini-raft.fish

Exit status:
  0  they are printed
  2  the command line is wrong")]
pub(crate) struct Args {
    /// The shell.
    #[arg(value_enum)]
    shell: Shell,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut Cli::command(), "mini-raft", &mut script);
    if args.shell == Shell::Bash {
        // Two parts of clap_complete name a program with a hyphen differently (clap issue 6421), so that nothing is
        // completed after a subcommand.
        let text = String::from_utf8(script).context("the completions are not UTF-8")?;
        script = text.replace("mini__subcmd__raft", "mini__raft").into_bytes();
    }
    pipe::bytes_to_stdout(&script)?;
    Ok(ExitCode::SUCCESS)
}
