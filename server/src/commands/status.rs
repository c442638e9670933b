//! `mini-raft status` and `mini-raft health`: the state of a cluster, and whether one node is alive. [`table`]
//! formats the state for people.

mod table;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use futures_util::future::join_all;
use mini_raft_cli::duration;
use mini_raft_harness::cluster::manifest::{Manifest, ManifestNode};
use mini_raft_node::client::view::{ClusterHealth, ClusterView, Membership, NodeAnswer};
use mini_raft_node::client::{ApiRequest, Http, NodeUrl};
use serde_json::{Value, json};

use crate::access::Access;
use crate::output::text::{Style, harmless, json_text, width_of_stdout};
use crate::output::{error_output, pipe};
use crate::target::{ClusterTarget, DIR, STATUS_MAX};
use crate::{FAILED, OutputFormat, runtime};

/// Show the state of every node of a cluster.
///
/// A cluster is healthy if it survives the loss of any one node: a leader is ready, and every member answers as itself,
/// keeps up, reaches all others, and asks for a token if they do. No node of another cluster may answer at a URL. One
/// or two nodes can be healthy too, but can spare none.
///
/// A cluster with a ready leader that is not healthy is degraded, and still serves clients. Without a ready leader, it
/// is down. If this command has no access to the nodes, or cannot reach the leader that they follow, its state
/// is unknown.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft status
  mini-raft status --url http://127.0.0.1:8003 --format json

Exit status:
  0  the state of the cluster was printed, also if it is degraded or down
  1  it was printed, and a leader has contradicted the committed entries of a node
  2  the command line is wrong, or there is no cluster in that directory
  3  no node at --url answers")]
pub(crate) struct Args {
    #[command(flatten)]
    target: ClusterTarget,

    /// How to print it.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

/// Check whether a node is alive, for example as the health check of a container.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft health --url http://127.0.0.1:8000
  mini-raft health --ready

Exit status:
  0  the node is alive; with --ready, it can serve clients
  1  it is not, or cannot
  2  the command line is wrong")]
pub(crate) struct HealthArgs {
    /// The node. Of several URLs, separated by commas, each must pass [default: the nodes in MINI_RAFT_DIR if that is
    /// set, or else http://127.0.0.1:8000].
    #[arg(long, value_name = "URL", value_delimiter = ',', env = "MINI_RAFT_URL")]
    url: Vec<NodeUrl>,

    #[command(flatten)]
    access: Access,

    /// Ask whether it can serve clients, and not only whether it lives.
    #[arg(long)]
    ready: bool,

    /// Give up after this time, for example 2 (seconds), 500ms or 2m.
    #[arg(long, value_name = "TIME", default_value = "2", value_parser = duration)]
    timeout: Duration,

    /// How to print it.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let view = runtime::block_on(async {
        let http = args.target.http()?;
        Ok(args.target.view(&http).await?.checked(&http, STATUS_MAX).await)
    })?;
    for url in view.strangers().map(|it| &it.node.url).filter(|it| args.target.given_urls().contains(it)) {
        pipe::to_stderr(&format!(
            "warning: {url} belongs to another cluster: clients with this --url may write to both\n"
        ))?;
    }
    pipe::to_stdout(&match args.format {
        OutputFormat::Json => json_text(&as_json(&view, &args.target)),
        OutputFormat::Text => table::as_text(&view, &args.target, Style::of_stdout(), width_of_stdout()),
    })?;
    Ok(if view.contradictions().next().is_none() { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}

pub(crate) fn health(args: &HealthArgs) -> anyhow::Result<ExitCode> {
    let dir = std::env::var_os("MINI_RAFT_DIR").map(PathBuf::from);
    let manifest = dir.as_deref().filter(|_| args.url.is_empty()).map(Manifest::load);
    let manifest = manifest.transpose().context("MINI_RAFT_DIR names no cluster")?;
    let urls = match &manifest {
        Some(manifest) => manifest.nodes.iter().map(ManifestNode::url).collect(),
        None if args.url.is_empty() => vec![NodeUrl::local(8000)],
        None => args.url.clone(),
    };
    let troubles = runtime::block_on(async {
        let http = args.access.http(&urls, &dir.unwrap_or_else(|| DIR.into()), || {
            // The check itself needs no token, but the question for removed nodes does.
            Ok(manifest.as_ref().and_then(|it| it.client_token().ok().flatten()))
        })?;
        Ok(match &manifest {
            Some(manifest) => troubles_of_members(&http, manifest, args).await,
            None => join_all(urls.iter().map(|url| trouble_of(&http, url, args))).await,
        })
    })?;
    let url = urls.get(troubles.iter().position(Option::is_some).unwrap_or(0));
    let trouble = troubles.into_iter().flatten().reduce(|all, next| format!("{all}; {next}"));
    match args.format {
        OutputFormat::Json => {
            let value = json!({ "url": url, "ok": trouble.is_none(), "why": trouble });
            pipe::to_stdout(&json_text(&value))?;
        }
        OutputFormat::Text => match &trouble {
            None => pipe::to_stdout("ok\n")?,
            Some(why) => error_output::tell(&harmless(why), FAILED),
        },
    }
    Ok(if trouble.is_none() { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}

/// Why each node of a directory fails the health check. A removed node never does, and a program that has taken the
/// port of a node is not asked.
async fn troubles_of_members(http: &Http, manifest: &Manifest, args: &HealthArgs) -> Vec<Option<String>> {
    let replaced = manifest.nodes.iter().filter(|it| it.is_replaced());
    let taken: Vec<NodeUrl> = replaced.map(ManifestNode::url).collect();
    let nodes = manifest.urls();
    let checks = nodes.iter().map(async |node| match taken.contains(&node.url) {
        true => Some(format!("{} does not run, and another program listens at {}", node.id, node.url)),
        false => trouble_of(http, &node.url, args).await,
    });
    let troubles = join_all(checks).await;
    if troubles.iter().all(Option::is_none) {
        return troubles;
    }
    let view = ClusterView::avoiding(taken).with_cluster(http, &nodes, &[], args.timeout).await;
    let counts = |id: &str| view.membership(id) != Some(Membership::Removed);
    nodes.iter().zip(troubles).map(|(node, trouble)| trouble.filter(|_| counts(&node.id))).collect()
}

/// Why the node at this URL fails the health check.
async fn trouble_of(http: &Http, url: &NodeUrl, args: &HealthArgs) -> Option<String> {
    let path = if args.ready { "/readyz" } else { "/livez" };
    match http.ask(url, &ApiRequest::get(path.to_owned()), args.timeout).await {
        Ok(reply) if reply.status.is_success() && reply.body.trim_ascii() == b"ok" => None,
        Ok(reply) if reply.status.is_success() => Some(format!("{url} is no node of mini-raft")),
        Ok(reply) => Some(format!("{url}{path} answers {}: {}", reply.status, first_line(&reply.body))),
        Err(why) => Some(why),
    }
}

fn first_line(body: &[u8]) -> String {
    let problem = serde_json::from_slice::<Value>(body).unwrap_or_default();
    let text = problem["detail"].as_str().map_or_else(|| String::from_utf8_lossy(body), Into::into);
    text.lines().next().unwrap_or_default().chars().take(200).collect()
}

/// The state of a cluster, for programs.
pub(crate) fn as_json(view: &ClusterView, target: &ClusterTarget) -> Value {
    let nodes: Vec<Value> = view.nodes.iter().map(|node| node_as_json(node, view, target)).collect();
    json!({
        "leader": view.leader().map(|leader| &leader.id),
        "term": view.term(),
        "healthy": view.health() == ClusterHealth::Healthy,
        "faults": view.faults(),
        "warnings": view.warnings(),
        "nodes": nodes,
    })
}

fn node_as_json(node: &NodeAnswer, view: &ClusterView, target: &ClusterTarget) -> Value {
    let status = node.status.as_ref().ok();
    json!({
        "id": node.node.id,
        "url": node.node.url,
        "pid": target.pid(&node.node.id),
        "reachable": status.is_some(),
        "member": view.membership(&node.node.id).map(Membership::name),
        "lost_disk": status.map(|status| view.has_lost_its_disk(status)),
        "contradiction": status.map(|status| &status.contradiction),
        "disk_full": status.map(|status| status.disk_full),
        "role": status.map(|status| &status.role),
        "term": status.map(|status| status.term),
        "commit_index": status.map(|status| status.commit_index),
        "last_applied": status.map(|status| status.last_applied),
        "last_index": status.map(|status| status.last_index),
        "snapshot_index": status.map(|status| status.snapshot_index),
        "loading": status.map(|status| &status.loading),
        "chaos": status.map(|status| status.chaos),
    })
}
