//! `mini-raft node`: one server of a cluster.

use std::process::ExitCode;

use anyhow::{Context, Result};
use mini_raft_node::platform::{memory, os, stderr};
use mini_raft_node::settings::{NodeArgs, NodeSettings, mistyped_variables};

use crate::output::logging;

/// Run one node of a cluster, in the foreground.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft node --id node-0 --listen 127.0.0.1:8000 --data data/0 \\
      --peers node-0=http://127.0.0.1:8000,node-1=http://127.0.0.1:8001,node-2=http://127.0.0.1:8002
  mini-raft node --id node-3 --data data/3 --advertise-url http://127.0.0.1:8003 \\
      --join http://127.0.0.1:8000
  mini-raft node --id node-3 --data data/3
  mini-raft node --config node-0.toml

Each flag has a variable, such as MINI_RAFT_LISTEN for --listen, and a key in the file of --config, such as listen.
Flags take precedence over variables, and variables over the file.

On SIGTERM or Ctrl-C, the node transfers its leadership, answers the requests in progress, and ends with exit code 0.
On SIGHUP, it reads the files of its client token, certificate, key and authorities again.
So closing its terminal does not end the node: press Ctrl-C first, or use `kill PID` afterwards.

Exit status:
  0  it was stopped
  1  it could not start, or a peer refused it
  2  the settings are wrong; standard error names each mistake")]
pub(crate) struct Args {
    #[command(flatten)]
    node: NodeArgs,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode> {
    os::ensure_nodes_can_run()?;
    memory::tune_allocator();
    let settings = NodeSettings::load(&args.node).inspect_err(|_| crate::warn_of_mistyped_variables())?;
    logging::start(settings.log_format, &settings.log_filter).context("cannot start the log")?;
    for warning in mistyped_variables() {
        tracing::warn!("{warning}");
    }
    let code = mini_raft_node::run(settings, crate::page::file).unwrap_or_else(|error| {
        tracing::error!("{error:#}");
        ExitCode::from(crate::FAILED)
    });
    stderr::flush();
    Ok(code)
}
