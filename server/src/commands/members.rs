//! `mini-raft members`, `transfer`, `snapshot`: the administration of a cluster.

use std::process::ExitCode;
use std::time::{Duration, Instant};

use mini_raft_cli::duration;
use mini_raft_node::client::admin::{Members, MembersChange};
use mini_raft_node::client::view::ClusterView;
use mini_raft_node::client::{CallFailure, NodeUrl};
use serde_json::json;

use crate::output::pipe;
use crate::output::text::{escape, json_text};
use crate::target::{ClusterTarget, TimedTarget};
use crate::{OutputFormat, exit, runtime};

/// Show the members of a cluster, or change them.
///
/// One command makes all its changes together, by joint consensus, so the old and the new members can never decide
/// differently. A new node adds itself: see --join in `mini-raft node --help`. Use --add also for a voter that has lost
/// its disk: it first receives the log, and then votes again. Its former disk is refused from then on, so check first
/// that the disk is not just unmounted. A learner that has lost its disk needs --add, and then --learner.
#[derive(Debug, clap::Args)]
#[command(after_help = format!("\
Examples:
  mini-raft members
  mini-raft members --remove node-4
  mini-raft members --add node-4 --remove node-0
  mini-raft members --learner node-4

{}", exit::help()))]
pub(crate) struct Args {
    /// Make this node a voter. Separate several nodes with commas.
    #[arg(long, value_name = "NODE", value_delimiter = ',')]
    add: Vec<String>,

    /// Remove this node from the cluster. Separate several nodes with commas.
    #[arg(long, value_name = "NODE", value_delimiter = ',')]
    remove: Vec<String>,

    /// Make this node a learner, which receives the log but does not vote. Separate several nodes with commas.
    #[arg(long, value_name = "NODE", value_delimiter = ',')]
    learner: Vec<String>,

    #[command(flatten)]
    target: ClusterTarget,

    /// Give up after this time, for example 60 (seconds), 500ms or 2m. A new voter must first catch up with the log.
    #[arg(long, value_name = "TIME", default_value = "60", value_parser = duration)]
    timeout: Duration,

    /// How to print them.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

/// Transfer the leadership to another node, without waiting for an election timeout.
#[derive(Debug, clap::Args)]
#[command(after_help = format!("\
Examples:
  mini-raft transfer node-1
  mini-raft transfer

{}", exit::help()))]
pub(crate) struct TransferArgs {
    /// The new leader [default: the other voter that has most of the log, or the next if it does not take over].
    #[arg(value_name = "NODE")]
    to: Option<String>,

    #[command(flatten)]
    asked: TimedTarget,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

/// Make a node take a snapshot, and drop the part of its log that the snapshot covers.
#[derive(Debug, clap::Args)]
#[command(after_help = format!("\
Examples:
  mini-raft snapshot
  mini-raft snapshot node-3

{}", exit::help()))]
pub(crate) struct SnapshotArgs {
    /// The node that takes the snapshot [default: the leader].
    node: Option<String>,

    #[command(flatten)]
    asked: TimedTarget,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let mut client = args.target.client(args.timeout)?;
    let change =
        MembersChange { add: args.add.clone(), remove: args.remove.clone(), learners: args.learner.clone() };
    if change == MembersChange::default() {
        let find = |view: &ClusterView| current_members(view, &args.target);
        let (voters, learners) = runtime::block_on(args.target.find(client.http(), args.timeout, find))?;
        return print_members(args.format, &voters, &learners, None);
    }
    let Members { voters, learners, index } =
        runtime::block_on(async { Ok(client.change_members(&change).await?) })?;
    print_members(args.format, &voters, &learners, Some(index))
}

pub(crate) fn transfer(args: &TransferArgs) -> anyhow::Result<ExitCode> {
    let mut client = args.asked.client()?;
    let now = runtime::block_on(async { Ok(client.transfer(args.to.as_deref()).await?) })?;
    exit::print_done(&match args.format {
        OutputFormat::Json => json_text(&now),
        OutputFormat::Text => format!("{} leads in term {}\n", escape(&now.leader), now.term),
    })?;
    Ok(ExitCode::SUCCESS)
}

pub(crate) fn snapshot(args: &SnapshotArgs) -> anyhow::Result<ExitCode> {
    let client = args.asked.client()?;
    let (id, snapshot) = runtime::block_on(async {
        let began = Instant::now();
        let target = &args.asked.target;
        let find = |view: &ClusterView| node_for_snapshot(view, target, args.node.as_deref());
        let (id, url) = target.find(client.http(), client.timeout(), find).await?;
        let left = client.timeout().saturating_sub(began.elapsed());
        Ok((id, client.with_timeout(left).snapshot(&url).await?))
    })?;
    exit::print_done(&match args.format {
        OutputFormat::Json => {
            json_text(&json!({ "node": id, "index": snapshot.index, "term": snapshot.term }))
        }
        OutputFormat::Text => {
            format!(
                "{} has a snapshot up to entry {}, which is of term {}\n",
                escape(&id),
                snapshot.index,
                snapshot.term
            )
        }
    })?;
    Ok(ExitCode::SUCCESS)
}

/// The id and the URL of the node that the user has named, or else of the leader.
fn node_for_snapshot(
    view: &ClusterView,
    target: &ClusterTarget,
    named: Option<&str>,
) -> anyhow::Result<(String, NodeUrl)> {
    let nobody = || CallFailure::Unavailable("there is no leader now: name the node".to_owned());
    let id = named.or(view.leader().map(|leader| leader.id.as_str())).ok_or_else(nobody)?;
    Ok((id.to_owned(), target.url_of(view, id)?))
}

/// The voters and the learners, as the leader sees them; without a leader, as the node with the longest log does.
fn current_members(view: &ClusterView, target: &ClusterTarget) -> anyhow::Result<(Vec<String>, Vec<String>)> {
    match view.best_informed() {
        Some(status) => {
            if !status.is_leader() {
                let node = escape(&status.id);
                pipe::to_stderr(&format!(
                    "warning: no leader answers, so this list is from {node}, and may be old\n"
                ))?;
            }
            Ok((status.voters.clone(), status.learners.clone()))
        }
        None => {
            let start = target.dir_argument().map(|dir| format!(": `mini-raft start{dir}` starts it"));
            let why = format!("no node of the {} answers{}", target.name(), start.unwrap_or_default());
            Err(CallFailure::Unavailable(why).into())
        }
    }
}

/// Prints the members. `index` is the log entry that has changed them, if this command did.
fn print_members(
    format: OutputFormat,
    voters: &[String],
    learners: &[String],
    index: Option<u64>,
) -> anyhow::Result<ExitCode> {
    let text = match format {
        OutputFormat::Json => json_text(&json!({ "voters": voters, "learners": learners, "index": index })),
        OutputFormat::Text => {
            let voters = escape(&voters.join(", "));
            let learners = if learners.is_empty() { "none".to_owned() } else { escape(&learners.join(", ")) };
            let by = index.map_or(String::new(), |index| format!("changed by entry {index} of the log\n"));
            format!("voters: {voters}\nlearners: {learners}\n{by}")
        }
    };
    match index {
        Some(_) => exit::print_done(&text)?,
        None => pipe::to_stdout(&text)?,
    }
    Ok(ExitCode::SUCCESS)
}
