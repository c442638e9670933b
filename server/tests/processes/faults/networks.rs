//! Partitions made by the network itself. Each node has its own network (a namespace of the kernel), with one virtual
//! cable to a switch. The nodes do not know of the faults, and no error tells them that a packet was lost.

use std::process::Command;
use std::time::Duration;

use mini_raft_harness::chaos::linearizability::{HistoryVerdict, judge};
use mini_raft_harness::chaos::run::{equal_in_the_end, read_back};
use mini_raft_harness::chaos::workload::{Workload, WorkloadPace};
use mini_raft_tests::short_or_full;

use super::namespaces::{ip, run_inside};
use super::storms::judged_by_others;
use crate::fixture::{BlockOn, STEADY, TestCluster, exclusive_load, let_pass, until};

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
    let _load = exclusive_load();
    run_inside(&["ip", "link", "add", "probe", "type", "veth", "peer", "name", "other"], inside);
}

fn inside() {
    let test = start(5);
    let mut load = async { Workload::start(&test.client(), "net/", 1, WorkloadPace::FAST) }.block_on();
    let tally = load.tally.clone();
    for loss in [Loss::Halves, Loss::Mute, Loss::Deaf, Loss::Unplugged] {
        let before = test.leader();
        let order = [vec![before.id.clone()], test.others(&before.id)].concat();
        println!("{loss:?}, at {} in term {}", before.id, before.term);
        make(&test, Packets::Lost, loss, &order);
        let others = &order[if matches!(loss, Loss::Halves) { 2 } else { 1 }..];
        let next = test.leader_of(others);
        assert!(next.term > before.term, "{loss:?}: {next:?}");
        let_pass(Duration::from_secs(short_or_full(0, 4)));
        let served = tally.writes();
        until("writes while packets are lost", || tally.writes() > served + 20);
        make(&test, Packets::Delivered, loss, &order);
        test.leader();
    }
    until("enough writes to show something", || load.ledger.compare(&Default::default()).acknowledged > 100);
    load.stop().block_on();
    assert!(equal_in_the_end(&test.http, &test.nodes).block_on(), "all nodes hold the same");
    let account = load.ledger.compare(&read_back(test.client(), "net/").block_on().expect("it serves"));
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

/// Starts nodes that each have their own network, with this process at the switch.
fn start(count: u16) -> TestCluster {
    let mut test = TestCluster::unstarted(count);
    for node in &mut test.nodes {
        node.url = format!("http://{}:8000", address(&node.id)).parse().expect("a URL");
    }
    ip(&["link", "add", "switch", "type", "bridge"]);
    ip(&["addr", "add", "10.77.0.254/24", "dev", "switch"]);
    ip(&["link", "set", "switch", "up"]);
    test.ids().iter().for_each(|id| plug_in(&test, id));
    test.leader();
    test
}

/// Starts a node in a new network. Its cable leads to the network of this process, where it has the node's name.
fn plug_in(test: &TestCluster, id: &str) {
    let (address, switch) = (address(id), std::process::id());
    let script = format!(
        "exec unshare --net sh -ec 'ip link add wire type veth peer name {id} netns {switch}; ip link set lo up; \
         ip addr add {address}/24 dev wire; ip link set wire up; exec \"$@\"' sh \"$@\""
    );
    let listen = format!("--listen={address}:8000");
    let flags = [STEADY, "--new-cluster", &listen, "--allow-anonymous", "--snapshot-every", "300"];
    test.spawn_in_shell(id, &script, &flags);
    test.until_logged(id, "listening");
    ip(&["link", "set", id, "master", "switch", "up"]);
}

/// Begins or ends a fault: the packets that it affects are lost, or delivered again. `order` begins with the
/// leader.
fn make(test: &TestCluster, packets: Packets, loss: Loss, order: &[String]) {
    let (leader, others) = (&order[0], &order[1..]);
    match loss {
        Loss::Halves => {
            for few in &order[..2] {
                for many in &order[2..] {
                    send(test, few, many, packets);
                    send(test, many, few, packets);
                }
            }
        }
        Loss::Mute => others.iter().for_each(|other| send(test, leader, other, packets)),
        Loss::Deaf => others.iter().for_each(|other| send(test, other, leader, packets)),
        Loss::Unplugged => {
            let state = if packets == Packets::Lost { "down" } else { "up" };
            ip(&["link", "set", leader, state]);
        }
    }
}

/// Delivers what one node sends to another, or directs it to a hardware address that nobody has.
fn send(test: &TestCluster, from: &str, to: &str, packets: Packets) {
    let address = address(to);
    let neighbour = match packets {
        Packets::Delivered => vec!["neigh", "del", &address, "dev", "wire"],
        Packets::Lost => {
            vec!["neigh", "replace", &address, "lladdr", NOBODY, "nud", "permanent", "dev", "wire"]
        }
    };
    let pid = test.pid(from).expect("it runs").to_string();
    let mut command = Command::new("nsenter");
    command.args(["--net", "--target", &pid, "ip"]).args(neighbour);
    assert!(command.status().is_ok_and(|status| status.success()), "{command:?}");
}

fn address(id: &str) -> String {
    id.replace("node-", "10.77.0.1")
}
