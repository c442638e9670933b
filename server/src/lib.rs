//! The command `mini-raft`: reads the command line, and runs one of the subcommands in `commands/`.
//!
//! The node that it runs is the crate `mini-raft-node`. The clusters that it starts and tests are `mini-raft-harness`.

mod access;
mod commands;
mod exit;
mod help;
mod input;
mod output;
mod page;
mod parallel;
mod random_run;
mod target;

use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use mini_raft_cli::exit::{FAILED, finish};
use mini_raft_cli::{OutputFormat, interrupt, runtime};

use crate::commands::{
    audit, backup, bench, chaos, check, completions, demo, health, inspect, kv, lab, members, mutants, node,
    record, recover, rules, secret, sim, start, status, watch,
};
use crate::output::error_output;

/// A visualizer of the Raft consensus algorithm, with a real key-value server.
#[derive(Debug, Parser)]
#[command(
    name = "mini-raft",
    version,
    arg_required_else_help = true,
    max_term_width = help::WIDTH_MAX,
    after_help = "\
First steps:
  mini-raft lab             play with a simulated cluster in the browser
  mini-raft demo            see how Raft works, step by step, on a real cluster
  mini-raft start           start your own cluster
  mini-raft watch           watch it while you kill one of its processes
  mini-raft audit --help    find out which rule your own Raft breaks
  mini-raft help COMMAND    see what a command does, with examples and exit codes"
)]
struct Cli {
    #[command(subcommand)]
    command: Subcommands,
}

#[derive(Debug, Subcommand)]
enum Subcommands {
    Lab(lab::Args),
    Start(start::StartArgs),
    Stop(start::StopArgs),
    Node(Box<node::Args>),
    Status(status::Args),
    Watch(watch::Args),
    Demo(demo::Args),
    Set(kv::SetArgs),
    Get(kv::GetArgs),
    Delete(kv::DeleteArgs),
    Cas(kv::cas::Args),
    List(kv::list::Args),
    Restore(kv::restore::Args),
    Backup(backup::Args),
    Recover(recover::Args),
    Members(members::Args),
    Transfer(members::TransferArgs),
    Snapshot(members::SnapshotArgs),
    Health(health::Args),
    Inspect(inspect::Args),
    Bench(bench::Args),
    Chaos(chaos::Args),
    Record(record::Args),
    Secret(secret::Args),
    Sim(sim::Args),
    Check(check::Args),
    Mutants(mutants::Args),
    Rules(rules::Args),
    #[command(override_usage = audit::COMMAND.usage(), after_help = audit::COMMAND.after_help())]
    Audit(mini_raft_audit_cli::Args),
    Completions(completions::Args),
}

/// Runs the command line. Prints errors to standard error, with advice; with `--format json` as one JSON object.
pub fn run() -> ExitCode {
    let program = help::with_groups(Cli::command());
    error_output::record_env_flags(&program);
    let matches = program.try_get_matches();
    let (cli, matches) = match matches.and_then(|matches| Ok((Cli::from_arg_matches(&matches)?, matches))) {
        Ok(parsed) => parsed,
        Err(error) => {
            return error_output::print_usage_error(&Cli::command(), &audit::with_tip(error)).into();
        }
    };
    // A node warns in the format of its log.
    if !matches!(cli.command, Subcommands::Node(_)) {
        warn_of_mistyped_variables();
    }
    let result = match cli.command {
        Subcommands::Lab(args) => lab::run(&args),
        Subcommands::Start(args) => {
            start::start(&args, matches.subcommand_matches("start").expect("it was parsed"))
        }
        Subcommands::Stop(args) => start::stop(&args),
        Subcommands::Status(args) => status::run(&args),
        Subcommands::Watch(args) => watch::run(&args),
        Subcommands::Demo(args) => demo::run(&args),
        Subcommands::Set(args) => kv::set(&args),
        Subcommands::Get(args) => kv::get(&args),
        Subcommands::Delete(args) => kv::delete(&args),
        Subcommands::Cas(args) => kv::cas::run(&args),
        Subcommands::List(args) => kv::list::run(&args),
        Subcommands::Restore(args) => kv::restore::run(&args),
        Subcommands::Backup(args) => backup::run(&args),
        Subcommands::Recover(args) => recover::run(&args),
        Subcommands::Members(args) => members::run(&args),
        Subcommands::Transfer(args) => members::transfer(&args),
        Subcommands::Snapshot(args) => members::snapshot(&args),
        Subcommands::Bench(args) => bench::run(&args),
        Subcommands::Health(args) => health::run(&args),
        Subcommands::Inspect(args) => inspect::run(&args),
        Subcommands::Chaos(args) => chaos::run(&args),
        Subcommands::Record(args) => record::run(&args),
        Subcommands::Secret(args) => secret::run(&args),
        Subcommands::Sim(args) => sim::run(&args),
        Subcommands::Check(args) => check::run(&args),
        Subcommands::Mutants(args) => mutants::run(&args),
        Subcommands::Rules(args) => rules::run(&args),
        Subcommands::Audit(args) => audit::COMMAND.run(&args),
        Subcommands::Completions(args) => completions::run(&args),
        Subcommands::Node(args) => node::run(&args),
    };
    finish(result, exit::code_of)
}

fn warn_of_mistyped_variables() {
    for warning in mini_raft_node::settings::mistyped_variables() {
        // The command can do its work without standard error.
        let _ = output::pipe::to_stderr(&format!("warning: {warning}\n"));
    }
}
