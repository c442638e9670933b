//! Starts all nodes, and waits until they serve requests.

use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail};
use hyper::StatusCode;
use mini_raft_cli::process::Signal;
use mini_raft_node::client::view::{ClusterView, LostMajority, NodeAnswer};
use mini_raft_node::client::{ApiRequest, Http, NodeStatus, ReportedLoading, ReportedPeer};
use serde::Serialize;
use tokio::time::{Instant, sleep};

use super::manifest::Manifest;
use super::ports::{must_be_free, port_must_be_free};
use super::{LocalCluster, stop_command};

const DEFAULT_NODES: u16 = 5;
const DEFAULT_BASE_PORT: u16 = 8000;
/// Delay between two checks whether the nodes serve requests.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);
/// Range in which free ports are searched, below the ports of outgoing connections (from 32768 on, unless Linux is
/// configured otherwise).
const FREE_PORT_MIN: u16 = 20_000;
const FREE_PORT_MAX: u16 = 32_000;
/// Number of lines that are shown of a node's log if the node has ended.
const LOG_LINES: usize = 12;

/// What a user asks for when a cluster is created or started. An existing cluster keeps what is `None` here.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterShape {
    /// Number of nodes; 5 by default.
    pub nodes: Option<u16>,
    /// Port of the first node; the other nodes use the ports after it. The default is 8000, and 0 selects any free
    /// ports.
    pub base_port: Option<u16>,
    /// Additional flags of `mini-raft node`, for every node that is started from now on. If empty, the earlier flags
    /// stay.
    pub flags: Vec<String>,
}

/// The result of a start.
#[derive(Clone, Debug)]
pub struct Started {
    /// The nodes whose processes were started.
    pub started: Vec<String>,
    /// The nodes that could not be started, or did not follow the leader in time.
    pub failed: Vec<Failed>,
    /// The current state of the cluster.
    pub view: ClusterView,
    /// Time that the start took, until a leader was ready and all nodes followed it.
    pub took: Duration,
}

/// A node that did not start properly, while the others go on without it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Failed {
    pub id: String,
    /// What is wrong with it.
    pub why: String,
}

impl Started {
    /// Returns the same result if every node serves requests.
    ///
    /// # Errors
    /// Names the nodes that do not.
    pub fn complete(self) -> anyhow::Result<Started> {
        if self.failed.is_empty() { Ok(self) } else { bail!("{}", in_words(&self.failed)) }
    }
}

/// The time limit for nodes that start. A node with a long log takes a while, so the limit is extended as long as such
/// a node makes progress.
struct StartDeadline {
    within: Duration,
    deadline: Instant,
    /// The progress of each node that is loading its data.
    loaded: Vec<(String, ReportedLoading)>,
}

impl StartDeadline {
    fn beginning(within: Duration, now: Instant) -> StartDeadline {
        StartDeadline { within, deadline: now + within, loaded: Vec::new() }
    }

    /// Whether the time is over. If a node has made progress since the last call, the time begins again.
    fn ends(&mut self, view: &ClusterView, now: Instant) -> bool {
        let loaded: Vec<_> = view.loading().map(|(id, how_far)| (id.to_owned(), how_far.clone())).collect();
        if loaded != self.loaded {
            self.deadline = now + self.within;
            self.loaded = loaded;
        }
        now >= self.deadline
    }
}

/// One attempt to start all nodes that do not run.
#[derive(Default)]
struct Attempt {
    started: Vec<String>,
    failed: Vec<Failed>,
    /// Set if the nodes with their data are not a majority. Then they keep running, and serve stale reads.
    lost_majority: Option<LostMajority>,
}

impl Attempt {
    fn has_failed(&self, id: &str) -> bool {
        self.failed.iter().any(|failed| failed.id == id)
    }

    /// Only a leader disproves a lost majority. A node that answers one check too late does not.
    fn note_lost_majority(&mut self, view: &ClusterView) {
        if view.leader().is_some() {
            self.lost_majority = None;
        } else if let Some(lost) = view.lost_majority() {
            self.lost_majority = Some(lost);
        }
    }
}

impl LocalCluster {
    /// Starts every node that does not run, and waits until a leader is ready and all nodes follow it. `within` limits
    /// the time; it begins again whenever a node has loaded more of its data from the disk. If a node is just about to
    /// end, this waits for its end and starts it again. `progress` gets a description of the state in between.
    ///
    /// A node that ends by itself, or whose port another program uses, is left out as long as the others are a
    /// majority.
    ///
    /// # Errors
    /// If the other nodes are not a majority, or if no leader is ready in time. The nodes that were started are killed
    /// then, except if most disks are lost: the keys of the others can still be copied.
    pub async fn start(
        &mut self,
        within: Duration,
        progress: &mut dyn FnMut(&str),
    ) -> anyhow::Result<Started> {
        let began = Instant::now();
        let mut attempt = Attempt::default();
        for member in self.manifest.nodes.iter().filter(|member| !member.is_running()) {
            match must_be_free(member) {
                // The first start of a cluster needs all its nodes.
                Err(error) if !self.manifest.formed => return Err(error),
                Err(error) => {
                    attempt.failed.push(Failed { id: member.id.clone(), why: format!("{error:#}") });
                }
                Ok(()) => {}
            }
        }
        self.running_nodes_must_let_us_in().await?;
        self.is_first_start = !self.manifest.formed;
        // Saved before any process runs: a node may take part in the cluster, and vote, even if this program is killed
        // meanwhile.
        self.manifest.formed = true;
        self.manifest.save(&self.dir)?;
        let reached = self.until_most_follow(&mut attempt, within, progress).await;
        self.is_first_start = false;
        match reached {
            Ok(view) => {
                let took = began.elapsed();
                let Attempt { started, failed, .. } = attempt;
                Ok(Started { started, failed, view, took })
            }
            Err(error) if attempt.lost_majority.is_some() => Err(error),
            Err(error) => {
                for id in &attempt.started {
                    // A node that has ended by itself cannot be signalled, which does not matter here.
                    let _ = self.signal(id, Signal::Kill);
                    self.ended(id).await?;
                }
                Err(error)
            }
        }
    }

    /// Fails if a running node refuses the cluster's token. The token's file may have changed since the node was
    /// started.
    async fn running_nodes_must_let_us_in(&self) -> anyhow::Result<()> {
        let http = self.http()?;
        let status = ApiRequest::get("/v1/status".to_owned());
        for member in self.manifest.nodes.iter().filter(|member| member.is_running()) {
            let reply = http.ask(&member.url(), &status, ANSWER_TIMEOUT).await;
            if reply.is_ok_and(|reply| reply.status == StatusCode::UNAUTHORIZED) {
                bail!(
                    "{} runs, and requires another token than the one that is now in the token's file: send the nodes \
                     SIGHUP, or stop them with {} and start them again",
                    member.id,
                    stop_command(&self.dir)
                );
            }
        }
        Ok(())
    }

    /// Starts the nodes, and waits until all follow a leader. When the time is over, a ready leader is enough, and the
    /// nodes that are late count as failed.
    async fn until_most_follow(
        &mut self,
        attempt: &mut Attempt,
        within: Duration,
        progress: &mut dyn FnMut(&str),
    ) -> anyhow::Result<ClusterView> {
        let http = self.http()?;
        let began = Instant::now();
        let mut deadline = StartDeadline::beginning(within, began);
        self.others_must_be_a_majority(attempt)?;
        loop {
            self.start_what_does_not_run(attempt)?;
            self.others_must_be_a_majority(attempt)?;
            let view = self.view_during(attempt, &http).await;
            attempt.note_lost_majority(&view);
            let is_down = !view.has_ready_leader();
            let late = late(&view, &attempt.failed);
            if !is_down && late.is_empty() {
                return Ok(view);
            }
            // At first, it is normal that a node does not answer.
            if let Some(Failed { id, why }) = late.first()
                && began.elapsed() >= ANSWER_TIMEOUT
            {
                progress(&format!("{}; waiting for {id}: {why}", describe_progress(&view)));
            } else {
                progress(&describe_progress(&view));
            }
            if deadline.ends(&view, Instant::now()) {
                if is_down {
                    let missing = what_is_missing(&view, attempt.lost_majority);
                    let failed = in_words(&attempt.failed);
                    bail!("the cluster did not get ready in time: {missing}\n{failed}");
                }
                attempt.failed.extend(late);
                return Ok(view);
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Asks for the status of all nodes but those that have failed, at whose ports another program may answer.
    async fn view_during(&self, attempt: &Attempt, http: &Http) -> ClusterView {
        let (left_out, nodes): (Vec<ReportedPeer>, Vec<ReportedPeer>) =
            self.nodes().into_iter().partition(|node| attempt.has_failed(&node.id));
        let mut view = ClusterView::of(http, &nodes, ANSWER_TIMEOUT).await;
        for node in left_out {
            view.nodes.push(NodeAnswer { node, status: Err("it is left out".to_owned()) });
        }
        view.with_other_members(http, ANSWER_TIMEOUT).await
    }

    fn others_must_be_a_majority(&self, attempt: &Attempt) -> anyhow::Result<()> {
        if attempt.failed.len() * 2 >= self.manifest.nodes.len() {
            bail!("{}", in_words(&attempt.failed));
        }
        Ok(())
    }

    /// Starts each node only once. A node that has ended since then counts as failed.
    fn start_what_does_not_run(&mut self, attempt: &mut Attempt) -> anyhow::Result<()> {
        self.reap();
        let missing = self.manifest.nodes.iter().filter(|member| !member.is_running());
        for id in missing.map(|member| member.id.clone()).collect::<Vec<_>>() {
            if attempt.has_failed(&id) {
                continue;
            }
            if attempt.started.contains(&id) {
                let why = self.how_it_ended(&id);
                attempt.failed.push(Failed { id, why });
                continue;
            }
            self.spawn(&id)?;
            attempt.started.push(id);
        }
        Ok(())
    }

    fn how_it_ended(&self, id: &str) -> String {
        let log = self.end_of_last_log(id, LOG_LINES);
        let file = self.log_file(id);
        format!("it has ended; the end of its log, {}:\n{log}", file.display())
    }

    /// Waits until a leader is ready and all nodes follow it.
    ///
    /// # Errors
    /// If a node ends, or if the deadline passes first.
    pub async fn until_ready(
        &mut self,
        deadline: Instant,
        progress: &mut dyn FnMut(&str),
    ) -> anyhow::Result<ClusterView> {
        let http = self.http()?;
        let nodes = self.nodes();
        loop {
            let view = ClusterView::of(&http, &nodes, ANSWER_TIMEOUT).await;
            if view.all_follow() && view.answers().count() == nodes.len() {
                return Ok(view);
            }
            self.none_has_ended()?;
            progress(&describe_progress(&view));
            if Instant::now() >= deadline {
                let missing = what_is_missing(&view, view.lost_majority());
                bail!("the cluster did not get ready in time: {missing}");
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    fn none_has_ended(&mut self) -> anyhow::Result<()> {
        self.reap();
        let Some(dead) = self.manifest.nodes.iter().find(|member| !member.is_running()) else {
            return Ok(());
        };
        bail!("{}: {}", dead.id, self.how_it_ended(&dead.id));
    }
}

impl ClusterShape {
    /// Returns the ports of a new cluster. Fails if another program uses one of them.
    pub fn free_ports(&self) -> anyhow::Result<Vec<u16>> {
        let ports = self.ports()?;
        for (number, &port) in ports.iter().enumerate() {
            port_must_be_free(&format!("node-{number}"), port, "choose another --base-port")?;
        }
        Ok(ports)
    }

    /// One port for each node, counted up from the base port. A base port of 0 asks for any free ones.
    fn ports(&self) -> anyhow::Result<Vec<u16>> {
        let count = self.nodes.unwrap_or(DEFAULT_NODES);
        match self.base_port.unwrap_or(DEFAULT_BASE_PORT) {
            0 => free_ports(count),
            base => {
                let last = base.checked_add(count - 1).with_context(|| {
                    format!("{count} ports from {base} on go beyond 65535: take a lower --base-port")
                })?;
                Ok((base..=last).collect())
            }
        }
    }

    /// Fails if the existing cluster has another shape. A cluster keeps its shape, so a user who asks for another one
    /// probably means another cluster.
    pub(super) fn must_fit(&self, manifest: &Manifest, dir: &Path) -> anyhow::Result<()> {
        let count = manifest.nodes.len();
        let base = manifest.nodes[0].port;
        let fits = self.nodes.is_none_or(|wanted| usize::from(wanted) == count)
            && self.base_port.is_none_or(|wanted| wanted == base);
        if !fits {
            bail!(
                "the cluster in {} has {count} nodes from port {base} on: start it without --nodes and --base-port, or \
                 choose another --dir for a new cluster",
                dir.display()
            );
        }
        Ok(())
    }
}

/// Finds ports on which nobody listens, and which the system does not use for outgoing connections. Such a connection
/// could take the port of a node that is down, even by connecting to itself.
fn free_ports(count: u16) -> anyhow::Result<Vec<u16>> {
    const TRIES: usize = 1_000;
    let mut listeners: Vec<TcpListener> = Vec::new();
    for _ in 0..TRIES {
        if listeners.len() == usize::from(count) {
            // All listeners are open at the same time, so their ports differ.
            let ports = listeners.iter().map(|listener| listener.local_addr().map(|address| address.port()));
            return ports.collect::<Result<_, _>>().context("there are no free ports");
        }
        let mut random = [0; 2];
        getrandom::fill(&mut random).context("cannot get random bytes from the system")?;
        let port = FREE_PORT_MIN + u16::from_le_bytes(random) % (FREE_PORT_MAX - FREE_PORT_MIN);
        if let Ok(listener) = TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
            listeners.push(listener);
        }
    }
    bail!("there are no {count} free ports from {FREE_PORT_MIN} to {FREE_PORT_MAX}")
}

fn in_words(failed: &[Failed]) -> String {
    failed.iter().map(|failed| format!("{}: {}", failed.id, failed.why)).collect::<Vec<_>>().join("\n")
}

/// Returns the nodes that do not answer, are about to end, are still loading, or do not follow the leader although they
/// should. Skips those in `left_out`.
fn late(view: &ClusterView, left_out: &[Failed]) -> Vec<Failed> {
    let mut late = Vec::new();
    for answer in &view.nodes {
        let is_left_out = left_out.iter().any(|failed| failed.id == answer.node.id);
        if !is_left_out && let Some(why) = why_late(view, answer) {
            late.push(Failed { id: answer.node.id.clone(), why });
        }
    }
    late
}

/// Says why a start still waits for this node; `None` if it does not.
fn why_late(view: &ClusterView, answer: &NodeAnswer) -> Option<String> {
    match &answer.status {
        Err(why) => Some(why.clone()),
        Ok(status) if status.stopping => Some("it is about to end".to_owned()),
        Ok(NodeStatus { contradiction: Some(why), .. }) => Some(why.clone()),
        Ok(NodeStatus { loading: Some(loading), .. }) => Some(format!("it is still {}", loading.in_words())),
        // It runs, and no wait would make it follow.
        Ok(status) if view.is_cut_off(status) => None,
        Ok(status) if view.is_member(&status.id) && !view.follows(status) => Some(format!(
            "it does not follow the leader: it is a {} in term {}",
            status.role.name(),
            status.term
        )),
        Ok(_) => None,
    }
}

/// One line on how far a start has come. Full disks come first, then nodes that load their data, then the leader.
fn describe_progress(view: &ClusterView) -> String {
    if let Some(why) = view.answers().find_map(|status| status.missing_file.clone()) {
        return why;
    }
    let full: Vec<&str> =
        view.answers().filter(|status| status.disk_full).map(|status| status.id.as_str()).collect();
    if !full.is_empty() {
        return format!("there is no room on the disk of {}", full.join(", "));
    }
    let loading: Vec<(&str, &ReportedLoading)> = view.loading().collect();
    match loading.as_slice() {
        [] => {}
        [(id, loading)] => return format!("{id} is {}", loading.in_words()),
        several => {
            let least = several.iter().map(|(_, loading)| loading.percent()).min().unwrap_or_default();
            return format!("{} nodes are loading their data, the slowest has {least} %", several.len());
        }
    }
    let answering = view.answers().count();
    let all = view.nodes.len();
    match view.leader() {
        Some(leader) => {
            format!("{answering} of {all} nodes answer, {} leads in term {}", leader.id, leader.term)
        }
        None if view.has_cuts() => {
            format!("{answering} of {all} nodes answer, no leader yet, and links are cut through /v1/chaos")
        }
        None => format!("{answering} of {all} nodes answer, no leader yet"),
    }
}

/// Says why the cluster is not ready, for the error after a timeout.
fn what_is_missing(view: &ClusterView, lost_majority: Option<LostMajority>) -> String {
    let silent: Vec<String> = view
        .nodes
        .iter()
        .filter_map(|node| node.status.as_ref().err().map(|why| format!("{}: {why}", node.node.id)))
        .collect();
    let state = if silent.is_empty() { describe_progress(view) } else { silent.join("; ") };
    match lost_majority {
        Some(lost) => format!("{state}\n{}", lost.advice()),
        None => state,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mini_raft_node::client::{NodeUrl, ReportedPeer};

    #[test]
    fn ports_follow_each_other_and_free_ones_differ() {
        let shape = |nodes, base_port| ClusterShape {
            nodes: Some(nodes),
            base_port: Some(base_port),
            ..ClusterShape::default()
        };
        assert_eq!(shape(3, 9000).ports().expect("ports"), [9000, 9001, 9002]);
        assert_eq!(shape(1, 65535).ports().expect("ports"), [65535]);
        assert!(shape(2, 65535).ports().is_err());
        let mut free = shape(9, 0).ports().expect("ports");
        free.sort_unstable();
        free.dedup();
        assert_eq!(free.len(), 9);
    }

    /// The view of a node that has loaded this much of its data, or all of it if `loaded` is `None`.
    fn view(loaded: Option<u64>) -> ClusterView {
        let loading =
            loaded.map(|done| format!(r#","loading":{{"doing":"reading","done":{done},"total":50}}"#));
        let status = format!(
            r#"{{"id":"node-0","role":"follower","term":0,"commit_index":0,"last_applied":0,"last_index":0{}}}"#,
            loading.unwrap_or_default()
        );
        let node = ReportedPeer { id: "node-0".to_owned(), url: NodeUrl::local(1) };
        ClusterView::from(vec![NodeAnswer {
            node,
            status: Ok(serde_json::from_str(&status).expect("a status")),
        }])
    }

    #[test]
    fn a_node_is_waited_for_as_long_as_it_loads_more() {
        let (began, within) = (Instant::now(), Duration::from_secs(30));
        let mut deadline = StartDeadline::beginning(within, began);
        let mut ends = |spans: u32, loaded| deadline.ends(&view(loaded), began + within * spans);
        assert!((0..20).all(|done| !ends(done, Some(done.into()))));
        assert!(ends(20, Some(19)), "it stands still");
        // After everything is loaded, the node has the usual time again.
        assert!(!ends(21, None) && ends(22, None));
        assert_eq!(describe_progress(&view(Some(20))), "node-0 is reading its data, 40 %");
        // Five nodes, each with a phrase of its own, would need several lines.
        let nodes: Vec<_> = [10, 20, 30].into_iter().flat_map(|done| view(Some(done)).nodes).collect();
        assert_eq!(
            describe_progress(&ClusterView::from(nodes)),
            "3 nodes are loading their data, the slowest has 20 %"
        );
    }

    #[test]
    fn a_cluster_that_exists_keeps_its_shape() {
        let manifest = Manifest::new("c".to_owned(), &[9000, 9001, 9002]);
        let fits = |nodes, base_port| {
            ClusterShape { nodes, base_port, ..ClusterShape::default() }
                .must_fit(&manifest, Path::new("d"))
                .is_ok()
        };
        assert!(fits(None, None) && fits(Some(3), None) && fits(Some(3), Some(9000)));
        assert!(!fits(Some(5), None) && !fits(None, Some(8000)));
    }
}
