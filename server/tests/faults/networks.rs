//! Partitions made by the network itself. Each node has its own network (a namespace of the kernel), with one virtual
//! cable to a switch. The nodes do not know of the faults, and no error tells them that a packet was lost.

use std::io::Write;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use mini_raft_harness::chaos::linearizability::{HistoryVerdict, judge};
use mini_raft_harness::chaos::run::{equal_in_the_end, read_back};
use mini_raft_harness::chaos::workload::{Workload, WorkloadPace};
use mini_raft_node::client::view::ClusterView;
use mini_raft_node::client::{ClusterClient, Http, NodeStatus, ReportedPeer};
use mini_raft_node::settings::secret_file;
use tempfile::TempDir;

use super::harness::{PROGRAM, eventually};
use super::namespaces::{ip, run_inside};
use super::storms::judged_by_others;

/// Duration of a fault: several election timeouts.
const HELD: Duration = Duration::from_secs(4);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// A hardware address that nobody has: what is sent there is lost.
const NOBODY: &str = "02:00:00:00:00:01";

/// Which packets are lost during a fault.
#[derive(Clone, Copy, Debug)]
enum Loss {
    /// Those between the leader with one other node, and the rest, in both directions.
    Halves,
    /// Those from the leader to all other nodes.
    Mute,
    /// Those from all other nodes to the leader.
    Deaf,
    /// All to and from the leader, whose cable is unplugged. Clients do not reach it either.
    Unplugged,
}

/// What happens to packets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Packets {
    Lost,
    Delivered,
}

/// During each of these faults, the other nodes go on with a new leader, and clients are served again. No write is
/// lost, and no read is stale.
#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "only Linux has namespaces")]
fn partitions_made_by_the_network_lose_nothing_and_the_majority_goes_on() {
    run_inside(&["ip", "link", "add", "probe", "type", "veth", "peer", "name", "other"], inside());
}

async fn inside() {
    let test = Network::start(5).await;
    let mut load = Workload::start(&test.client(), "net/", 1, WorkloadPace::FAST);
    let tally = load.tally.clone();
    for loss in [Loss::Halves, Loss::Mute, Loss::Deaf, Loss::Unplugged] {
        let before = test.leader().await;
        let order = test.leader_first(&before);
        println!("{loss:?}, at {} in term {}", before.id, before.term);
        test.make(Packets::Lost, loss, &order);
        let others = &order[if matches!(loss, Loss::Halves) { 2 } else { 1 }..];
        let next = test.leader_of(others).await;
        assert!(next.term > before.term, "{loss:?}: {next:?}");
        tokio::time::sleep(HELD).await;
        let served = tally.writes();
        eventually("writes while packets are lost", async || (tally.writes() > served + 20).then_some(()))
            .await;
        test.make(Packets::Delivered, loss, &order);
        test.leader().await;
    }
    load.stop().await;
    assert!(equal_in_the_end(&test.http, &test.nodes).await, "all nodes hold the same");
    let account = load.ledger.compare(&read_back(test.client(), "net/").await.expect("it serves"));
    assert!(
        account.acknowledged > 100 && account.lost.is_empty() && account.invented.is_empty(),
        "{account:?}"
    );
    for (key, operations) in load.recorder.by_key() {
        assert_eq!(judge(&operations), HistoryVerdict::Linearizable, "{key}");
    }
    judged_by_others(&load.recorder);
    println!("{tally:?}");
}

/// Nodes that each have their own network, with this process at the switch.
struct Network {
    nodes: Vec<ReportedPeer>,
    processes: Vec<Child>,
    http: Http,
    dir: TempDir,
}

impl Network {
    async fn start(count: u8) -> Network {
        let nodes = (0..count).map(|node| ReportedPeer {
            id: format!("node-{node}"),
            url: format!("http://{}:8000", address(node)).parse().expect("a URL"),
        });
        let dir = tempfile::tempdir().expect("a directory");
        let mut test = Network { nodes: nodes.collect(), processes: Vec::new(), http: Http::new(), dir };
        ip(&["link", "add", "switch", "type", "bridge"]);
        ip(&["addr", "add", "10.77.0.254/24", "dev", "switch"]);
        ip(&["link", "set", "switch", "up"]);
        secret_file::create(&test.dir.path().join("secret")).expect("a secret");
        for node in 0..count {
            test.add(node).await;
        }
        test.leader().await;
        test
    }

    /// Starts a node, which waits until its cable is there.
    async fn add(&mut self, node: u8) {
        let id = format!("node-{node}");
        let secret = self.dir.path().join("secret");
        let peers: Vec<String> = self.nodes.iter().map(|node| format!("{}={}", node.id, node.url)).collect();
        let log = std::fs::File::create(self.log(&id)).expect("a log");
        let wait = format!(
            "read wired; ip link set lo up && ip addr add {}/24 dev wire && ip link set wire up && exec \"$@\"",
            address(node)
        );
        let mut command = Command::new("unshare");
        command.args(["--net", "sh", "-c", &wait, "sh", PROGRAM, "node", "--id", &id, "--new-cluster"]);
        command.args(["--listen", &format!("{}:8000", address(node)), "--peers", &peers.join(",")]);
        command.args(["--cluster", "networks", "--snapshot-every", "300"]);
        command.arg("--peer-secret-file").arg(secret).arg("--data").arg(self.dir.path().join(&id));
        command.stdin(Stdio::piped()).stdout(log.try_clone().expect("a log")).stderr(log);
        let mut child = command.spawn().expect("it starts");
        let network = |process: &str| std::fs::read_link(format!("/proc/{process}/ns/net")).ok();
        let (ours, pid) = (network("self"), child.id().to_string());
        eventually("a network of its own", async || network(&pid).filter(|its| Some(its) != ours.as_ref()))
            .await;
        let wire = wire(node);
        ip(&["link", "add", &wire, "type", "veth", "peer", "name", "wire", "netns", &pid]);
        ip(&["link", "set", &wire, "master", "switch", "up"]);
        let mut stdin = child.stdin.take().expect("it is piped");
        stdin.write_all(b"wired\n").expect("it is read");
        self.processes.push(child);
    }

    fn log(&self, id: &str) -> PathBuf {
        self.dir.path().join(format!("{id}.log"))
    }

    fn client(&self) -> ClusterClient {
        let nodes = self.nodes.iter().map(|node| node.url.clone()).collect();
        ClusterClient::over(self.http.clone(), nodes, Duration::from_secs(60))
    }

    /// The numbers of all nodes, beginning with the leader's.
    fn leader_first(&self, leader: &NodeStatus) -> Vec<u8> {
        let place = self.nodes.iter().position(|node| node.id == leader.id).expect("a node") as u8;
        let count = self.nodes.len() as u8;
        (0..count).map(|step| (place + step) % count).collect()
    }

    /// Begins or ends a fault: the packets that it affects are lost, or delivered again. `order` begins with the
    /// leader.
    fn make(&self, packets: Packets, loss: Loss, order: &[u8]) {
        let (leader, others) = (order[0], &order[1..]);
        match loss {
            Loss::Halves => {
                for few in &order[..2] {
                    for many in &order[2..] {
                        self.send(*few, *many, packets);
                        self.send(*many, *few, packets);
                    }
                }
            }
            Loss::Mute => others.iter().for_each(|other| self.send(leader, *other, packets)),
            Loss::Deaf => others.iter().for_each(|other| self.send(*other, leader, packets)),
            Loss::Unplugged => {
                let state = if packets == Packets::Lost { "down" } else { "up" };
                ip(&["link", "set", &wire(leader), state]);
            }
        }
    }

    /// Delivers what one node sends to another, or directs it to a hardware address that nobody has.
    fn send(&self, from: u8, to: u8, packets: Packets) {
        let address = address(to);
        let neighbour = match packets {
            Packets::Delivered => vec!["neigh", "del", &address, "dev", "wire"],
            Packets::Lost => {
                vec!["neigh", "replace", &address, "lladdr", NOBODY, "nud", "permanent", "dev", "wire"]
            }
        };
        let pid = self.processes[usize::from(from)].id().to_string();
        let mut command = Command::new("nsenter");
        command.args(["--net", "--target", &pid, "ip"]).args(neighbour);
        assert!(command.status().is_ok_and(|status| status.success()), "{command:?}");
    }

    /// Waits until all nodes agree on a leader, and returns its status.
    async fn leader(&self) -> NodeStatus {
        let all: Vec<u8> = (0..self.nodes.len() as u8).collect();
        self.leader_of(&all).await
    }

    /// Waits until these nodes agree on a leader that is one of them, and returns its status.
    async fn leader_of(&self, numbers: &[u8]) -> NodeStatus {
        let nodes: Vec<ReportedPeer> =
            numbers.iter().map(|number| self.nodes[usize::from(*number)].clone()).collect();
        eventually("a leader", async || {
            let view = ClusterView::of(&self.http, &nodes, ANSWER_TIMEOUT).await;
            let leader = view.answers().find(|status| status.is_leader() && status.ready)?;
            let agreed = |status: &NodeStatus| {
                status.term == leader.term && status.leader.as_ref() == Some(&leader.id)
            };
            let all_agree = view.answers().count() == nodes.len() && view.answers().all(agreed);
            all_agree.then(|| leader.clone())
        })
        .await
    }
}

impl Drop for Network {
    fn drop(&mut self) {
        for child in &mut self.processes {
            // A process that has ended already causes an error, which does not matter.
            let _ = child.kill();
            let _ = child.wait();
        }
        for node in self.nodes.iter().filter(|_| std::thread::panicking()) {
            let log = std::fs::read_to_string(self.log(&node.id));
            eprintln!("--- the log of {}:\n{}", node.id, log.unwrap_or_default());
        }
    }
}

fn address(node: u8) -> String {
    format!("10.77.0.{}", node + 1)
}

/// The name of the cable's end at the switch.
fn wire(node: u8) -> String {
    format!("wire-{node}")
}
