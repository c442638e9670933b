//! `mini-raft start` and `mini-raft stop`: a cluster of processes on this machine.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, ensure};
use clap::ArgMatches;
use clap::parser::ValueSource;
use mini_raft_cli::duration;
use mini_raft_cli::shell::shell_word;
use mini_raft_harness::cluster::manifest::Manifest;
use mini_raft_harness::cluster::{
    ClusterShape, LocalCluster, Started, Stopped, TOKEN_FLAG, ca_file, token_flag, validate_flags,
};
use mini_raft_node::client::NodeUrl;
use mini_raft_node::client::view::Membership;
use mini_raft_node::platform::os;
use mini_raft_node::settings::secret_file;
use mini_raft_node::storage::{Inspection, ProblemKind};
use serde_json::json;

use crate::output::text::{Style, escape, escape_lines, json_text};
use crate::output::{error_output, pipe, waits};
use crate::target::{DIR, dir_argument};
use crate::{FAILED, OutputFormat, runtime};

/// Start a cluster of processes on this machine.
///
/// Each node is a process of its own, with a directory for its data and a file for its log, and listens only on
/// 127.0.0.1. The command returns when a leader is ready and every node follows it.
///
/// The command starts only the nodes that do not run yet, so it is safe to run it twice, and it restarts nodes that
/// were killed. If a node cannot start, because of a damaged disk or a port in use, the command reports it and goes on
/// without it, as long as the other nodes are a majority.
///
/// The command needs some free disk space, to note the processes that it starts.
///
/// If MINI_RAFT_URL names another cluster, commands such as `set` would go there. So this command then needs --dir.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft start
  mini-raft start --nodes 3 --base-port 9000 --dir /tmp/three
  mini-raft start --tls
  mini-raft start -- --election-timeout-ms 300,600 --log-format json

Exit status:
  0  a leader is ready; standard error names each node that was left out
  1  no leader is ready; standard error says why. The nodes that this command started are
     stopped again, unless most disks are lost: then they keep running, and serve stale reads
  2  the command line is wrong")]
pub(crate) struct StartArgs {
    /// How many nodes a new cluster has [default: 5].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=9))]
    nodes: Option<u16>,

    /// The port of node-0. The other nodes use the ports that follow. 0 chooses free ports [default: 8000].
    #[arg(long, value_name = "PORT")]
    base_port: Option<u16>,

    /// Where the cluster keeps its data, logs and secret.
    #[arg(long, value_name = "DIR", default_value = DIR, env = "MINI_RAFT_DIR")]
    dir: PathBuf,

    /// Make every node require the token in this file from clients, as with `-- --client-token-file FILE`. Commands
    /// that use this cluster's directory find the token by themselves.
    #[arg(long, value_name = "FILE", env = "MINI_RAFT_CLIENT_TOKEN_FILE")]
    client_token_file: Option<PathBuf>,

    /// Stop requiring a token from clients, whatever --client-token-file or its variable says.
    #[arg(long)]
    no_client_token: bool,

    /// Encrypt all traffic, with certificates that this command makes in DIR/tls. Later starts keep this, until you give
    /// --tls=false. Commands that use this cluster's directory find its authority by themselves.
    #[arg(long, value_name = "true|false", num_args = 0..=1, default_missing_value = "true", require_equals = true, hide_possible_values = true)]
    tls: Option<bool>,

    /// Give up after this time, for example 30 (seconds), 500ms or 2m [default: 30, or four of the longest election
    /// timeouts if that is more]. The time starts again whenever a node has loaded more of its data.
    #[arg(long, value_name = "TIME", value_parser = duration)]
    timeout: Option<Duration>,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,

    /// More flags of `mini-raft node`, for every node. Later starts use them again, until you give other flags. The
    /// token stays even then, and --enable-chaos applies to this start only.
    #[arg(last = true, value_name = "NODE_FLAG")]
    flags: Vec<String>,
}

impl StartArgs {
    fn shape(&self) -> ClusterShape {
        ClusterShape { nodes: self.nodes, base_port: self.base_port, flags: self.flags.clone() }
    }
}

/// Stop the processes of a cluster on this machine.
///
/// The command asks each process to end (SIGTERM), and kills those that have not ended after the timeout. The data,
/// logs and secret stay, and `mini-raft start` uses them again. To delete the cluster, remove its directory.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft stop
  mini-raft stop --dir /tmp/three

Exit status:
  0  no node runs any more
  1  there is no cluster in that directory, or a process does not end
  2  the command line is wrong")]
pub(crate) struct StopArgs {
    /// The directory of the cluster, as given to `mini-raft start`.
    #[arg(long, value_name = "DIR", default_value = DIR, env = "MINI_RAFT_DIR")]
    dir: PathBuf,

    /// Kill processes that have not ended after this time, for example 10 (seconds), 500ms or 2m.
    #[arg(long, value_name = "TIME", default_value = "10", value_parser = duration)]
    timeout: Duration,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

pub(crate) fn start(args: &StartArgs, matches: &ArgMatches) -> anyhow::Result<ExitCode> {
    if matches.value_source("dir") != Some(ValueSource::CommandLine) {
        refuse_url_of_another_cluster(args)?;
    }
    validate_flags(&args.flags)?;
    if let Some(file) = &args.client_token_file {
        validate_flags(&[token_flag(file)])?;
    }
    or_failed(try_to_start(args))
}

/// Without `--dir`, the next commands obey `MINI_RAFT_URL`, while their user thinks of the started cluster.
fn refuse_url_of_another_cluster(args: &StartArgs) -> anyhow::Result<()> {
    let Some(urls) = std::env::var("MINI_RAFT_URL").ok().filter(|urls| !urls.is_empty()) else {
        return Ok(());
    };
    let ports: Vec<u16> = match Manifest::load(&args.dir) {
        Ok(found) => found.nodes.iter().filter(|node| !node.is_replaced()).map(|node| node.port).collect(),
        Err(_) => args.shape().free_ports().unwrap_or_default(),
    };
    let is_own = |url: NodeUrl| {
        let address = url.authority().replace("localhost:", "127.0.0.1:");
        ports.iter().any(|&port| NodeUrl::local(port).authority() == address)
    };
    ensure!(
        urls.split(',').all(|url| url.parse().is_ok_and(is_own)),
        "MINI_RAFT_URL names another cluster, so commands such as `mini-raft set` would change that one. Unset the \
         variable, or add `--dir {}` to this command and to the next ones",
        shell_word(&args.dir)
    );
    Ok(())
}

pub(crate) fn stop(args: &StopArgs) -> anyhow::Result<ExitCode> {
    or_failed(try_to_stop(args))
}

/// The path of this program, which also runs the nodes. Fails on a system that runs none.
pub(crate) fn this_program() -> anyhow::Result<PathBuf> {
    os::ensure_nodes_can_run()?;
    std::env::current_exe().context("cannot find this program itself")
}

/// Prints an error, if there is one, and returns the exit code. It is never the code for a wrong command line.
fn or_failed(result: anyhow::Result<()>) -> anyhow::Result<ExitCode> {
    if let Err(error) = result {
        error_output::print(&format!("{error:#}"), FAILED);
        return Ok(ExitCode::from(FAILED));
    }
    Ok(ExitCode::SUCCESS)
}

/// Opens or creates the cluster, stores changes of TLS and of the token, starts its nodes, and prints the result.
fn try_to_start(args: &StartArgs) -> anyhow::Result<()> {
    ensure!(
        !(args.no_client_token && has_token_flag(&args.flags)),
        "--no-client-token and {TOKEN_FLAG} contradict each other"
    );
    ensure!(
        !secret_file::drive_lacks_permissions(&args.dir.join("secret")),
        "{} is on a drive without file permissions, where others could change the cluster's secret: choose a \
         directory on another drive, as in `mini-raft start --dir ~/.mini-raft`",
        args.dir.display()
    );
    let mut cluster = LocalCluster::open_or_create(&args.dir, &args.shape(), &this_program()?)?;
    if let Some(tls) = args.tls {
        cluster.set_tls(tls)?;
    }
    let has_new_token = store_token_choice(args, &mut cluster)?;
    let timeout = match args.timeout {
        Some(timeout) => timeout,
        None => cluster.start_timeout()?,
    };
    let bar = waits::spinner("starting");
    let started =
        runtime::block_on(cluster.start(timeout, &mut |progress| bar.set_message(escape(progress))));
    bar.finish_and_clear();
    let started = started.map_err(|error| with_damage_warning(error, &cluster))?;
    pipe::to_stdout(&match args.format {
        OutputFormat::Json => started_as_json(&cluster, &started),
        OutputFormat::Text => started_as_text(&cluster, &started, &args.dir, Style::of_stdout()),
    })?;
    let has_new_flags = has_new_token || may_have_new_flags(&args.flags, &started);
    let some_ran_already = cluster.nodes().iter().any(|node| !started.started.contains(&node.id));
    if has_new_flags && some_ran_already {
        let stop = format!("mini-raft stop{}", dir_argument(&args.dir));
        pipe::to_stderr(&format!(
            "note: nodes that ran already keep their old flags: run `{stop}`, then start the cluster again\n"
        ))?;
    }
    // A program finds the failed nodes in the JSON result.
    if args.format == OutputFormat::Text {
        warn_of_nodes(&started, &args.dir)?;
    }
    Ok(())
}

/// Stores which token the nodes require of clients. Returns whether it has stored a new token file.
fn store_token_choice(args: &StartArgs, cluster: &mut LocalCluster) -> anyhow::Result<bool> {
    if args.no_client_token {
        cluster.ask_for_no_token()?;
        return Ok(false);
    }
    // A token among the flags of the nodes takes precedence, and the cluster has stored it with them.
    if has_token_flag(&args.flags) {
        return Ok(false);
    }
    match &args.client_token_file {
        Some(file) => cluster.ask_for_token(file),
        None => Ok(false),
    }
}

fn has_token_flag(flags: &[String]) -> bool {
    flags.iter().any(|flag| flag.starts_with(TOKEN_FLAG))
}

/// Whether these flags may be new to a node that runs. Only `--enable-chaos` can be checked in a node's status.
fn may_have_new_flags(flags: &[String], started: &Started) -> bool {
    if flags == ["--enable-chaos"] {
        return started.view.answers().any(|status| !status.chaos);
    }
    !flags.is_empty()
}

/// Names the nodes that have lost their disks or are cut off, and those that could not start.
fn warn_of_nodes(started: &Started, dir: &Path) -> anyhow::Result<()> {
    for status in started.view.answers().filter(|status| started.view.has_lost_its_disk(status)) {
        let id = escape(&status.id);
        let admit = format!("mini-raft members --add {id}{}", dir_argument(dir));
        let is_learner = started.view.membership(&status.id) == Some(Membership::Learner);
        let then = if is_learner { ", and then the same with --learner makes it a learner" } else { "" };
        pipe::to_stderr(&format!(
            "note: {id} has lost its disk and does not vote. First check that the disk is mounted. If the data is lost, \
             `{admit}` lets it vote again{then}\n"
        ))?;
    }
    for status in started.view.answers().filter(|status| started.view.is_cut_off(status)) {
        pipe::to_stderr(&format!(
            "note: {} runs, but its link with the leader is cut. To heal it, click \"Heal all\" on the page, or send \
             POST /v1/chaos/heal to both nodes\n",
            escape(&status.id)
        ))?;
    }
    for failed in &started.failed {
        pipe::to_stderr(&format!("warning: {} is left out: {}\n", failed.id, escape_lines(&failed.why)))?;
    }
    Ok(())
}

/// Adds a warning to the error if half of the nodes or more have damaged data. The error of each damaged node advises
/// the user to empty its directory, which is wrong if the other nodes are not a majority.
fn with_damage_warning(error: anyhow::Error, cluster: &LocalCluster) -> anyhow::Error {
    let nodes = cluster.nodes();
    let damaged = nodes.iter().filter(|node| is_damaged(&cluster.data_of(&node.id))).count();
    if damaged * 2 < nodes.len() {
        return error;
    }
    anyhow::anyhow!(
        "{error:#}\nThe data of {damaged} of {} nodes is damaged. Do not empty their directories: a node with an empty \
         directory does not vote until a majority admits it, and the remaining nodes are not a majority. Keep copies \
         of the damaged directories, and run `mini-raft inspect` to see what is wrong. If the data cannot be repaired, \
         `mini-raft recover` makes a new cluster from an undamaged directory or from a backup, as docs/operations.md \
         says under \"If a majority of the disks is lost\".",
        nodes.len()
    )
}

fn is_damaged(data_dir: &Path) -> bool {
    let Ok(inspection) = Inspection::of(data_dir) else { return false };
    inspection
        .problems
        .iter()
        .any(|problem| matches!(problem.kind, ProblemKind::Damaged | ProblemKind::Missing))
}

fn started_as_json(cluster: &LocalCluster, started: &Started) -> String {
    json_text(&json!({
        "dir": cluster.dir(),
        "leader": started.view.leader().map(|leader| &leader.id),
        "term": started.view.term(),
        "started": started.started,
        "failed": started.failed,
        "nodes": cluster.nodes(),
        "ca_file": cluster.ca_file(),
    }))
}

fn started_as_text(cluster: &LocalCluster, started: &Started, dir: &Path, style: Style) -> String {
    let mut text = String::new();
    for node in cluster.nodes() {
        let is_new = started.started.contains(&node.id);
        let has_failed = started.failed.iter().any(|failed| failed.id == node.id);
        let how = if has_failed {
            style.bad("failed")
        } else if is_new {
            style.good("started")
        } else {
            style.dim("ran already")
        };
        text.push_str(&format!("{}  {}  {how}\n", style.bold(&node.id), node.url));
    }
    let leader = started.view.leader().expect("a cluster that is ready has a leader");
    let after = if started.started.is_empty() {
        String::new()
    } else {
        format!(", after {:.1} s", started.took.as_secs_f64())
    };
    text.push_str(&format!("{} leads in term {}{after}\n", escape(&leader.id), leader.term));
    let dir_argument = dir_argument(dir);
    if cluster.ca_file().is_some()
        && let Some(node) = cluster.urls().first()
    {
        // This path needs no token.
        let url = leader.leader_url.as_ref().unwrap_or(node);
        text.push_str(&style.dim(&format!("curl --cacert {} {url}/readyz\n", shell_word(ca_file(dir)))));
    }
    text.push_str(&style.dim(&format!("mini-raft watch{dir_argument}  to look at it\n")));
    text.push_str(&style.dim(&format!("mini-raft stop{dir_argument}   to end it\n")));
    text
}

fn try_to_stop(args: &StopArgs) -> anyhow::Result<()> {
    let mut cluster = LocalCluster::open(&args.dir, &this_program()?)?;
    let bar = waits::spinner("waiting for the nodes to end");
    let stopped = runtime::block_on(cluster.stop(args.timeout));
    bar.finish_and_clear();
    let stopped = stopped?;
    pipe::to_stdout(&match args.format {
        OutputFormat::Json => json_text(&json!({
            "stopped": stopped.stopped,
            "killed": stopped.killed,
            "not_running": stopped.not_running,
        })),
        OutputFormat::Text => stopped_as_text(&stopped),
    })?;
    Ok(())
}

fn stopped_as_text(stopped: &Stopped) -> String {
    let groups = [
        ("stopped", &stopped.stopped),
        ("did not end when asked, killed", &stopped.killed),
        ("did not run", &stopped.not_running),
    ];
    let mut text = String::new();
    for (outcome, nodes) in groups {
        if !nodes.is_empty() {
            text.push_str(&format!("{outcome}: {}\n", nodes.join(", ")));
        }
    }
    text
}
