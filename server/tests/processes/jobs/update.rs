//! "Update the program": a cluster of the previous release becomes one of this version while it serves.
//!
//! `MINI_RAFT_OLD_PROGRAM` names a build of it. `make update-test` builds that release, and runs these tests.

use std::fs;

use mini_raft_node::client::NodeStatus;
use serde_json::Value;

use super::site::MACHINES;
use super::{Site, Writer, manual};
use crate::fixture::{eventually, stdout, until};

/// The old program, in the operator's directory.
const OLD: &str = "./old-mini-raft";
const NEW: &str = "mini-raft";
const PEERS: &str =
    "--peers node-0=http://10.0.0.1:8000,node-1=http://10.0.0.2:8000,node-2=http://10.0.0.3:8000";
/// The machine on which the operator types.
const DESK: &str = MACHINES[0];
/// The machines of the nodes that join.
const FOURTH: &str = "10.0.0.4";
const FIFTH: &str = "10.0.0.5";

/// The command of a node as the old manual has it. The node takes a snapshot only when it is asked to.
fn node_command(program: &str, number: usize) -> String {
    format!(
        "{program} node --id node-{number} --data /var/lib/mini-raft --listen 0.0.0.0:8000 {PEERS} \
         --peer-secret-file peer-secret --client-token-file client-token --snapshot-every 1000000"
    )
}

/// Repeats `status` until it says healthy. Its exit status is 0 for a degraded cluster too.
fn until_healthy(site: &mut Site, status: &str) {
    until("a healthy cluster", || stdout(&site.run(DESK, status)).contains(": healthy"));
}

/// Three nodes under a writer.
struct Cluster {
    site: Site,
    writer: Writer,
    /// The program of each node.
    programs: [&'static str; 3],
    /// How many keys the commands have written.
    keys: usize,
}

impl Cluster {
    /// Starts a cluster of the old program, as its manual says.
    fn of_old_program() -> Cluster {
        let old =
            std::env::var_os("MINI_RAFT_OLD_PROGRAM").expect("`make update-test` names the old program");
        let mut site = Site::new();
        std::os::unix::fs::symlink(fs::canonicalize(old).expect("a program"), site.path(DESK, OLD))
            .expect("a link");
        let is_same = site.run(DESK, &format!("cmp {OLD} \"$(command -v {NEW})\"")).status.success();
        assert!(!is_same, "this is not the old program");
        site.done(DESK, &format!("{OLD} secret peer-secret && {OLD} secret client-token"));
        // Both programs must find the same secret in a file to which an editor has added something.
        let file = site.path(DESK, "peer-secret");
        let secret = fs::read_to_string(&file).expect("a text");
        fs::write(file, format!("\u{feff}{} \r\n", secret.trim())).expect("a file");
        for (number, machine) in MACHINES.iter().enumerate() {
            site.start(machine, &format!("{} --new-cluster", node_command(OLD, number)));
        }
        site.done(DESK, "export MINI_RAFT_URL=http://10.0.0.1:8000 MINI_RAFT_CLIENT_TOKEN_FILE=client-token");
        until_healthy(&mut site, &format!("{OLD} status"));
        // It is not text, and makes a snapshot that needs several messages.
        let large: Vec<u8> = (0..=u8::MAX).cycle().take(400_000).collect();
        fs::write(site.path(DESK, "large"), large).expect("a file");
        site.done(DESK, &format!("{OLD} set large --timeout 60 < large"));
        let writer = Writer::start(site.client(&MACHINES));
        Cluster { site, writer, programs: [OLD; 3], keys: 0 }
    }

    /// Runs a command of a client that must succeed, and returns its output.
    fn done(&mut self, command: &str) -> String {
        self.site.done(DESK, command)
    }

    fn status(&mut self, number: usize) -> NodeStatus {
        self.site.until(MACHINES[number], "a status", |_| true)
    }

    /// Follows the manual for one node.
    fn update(&mut self, number: usize) {
        self.stop(number);
        self.start(number, NEW);
    }

    fn stop(&mut self, number: usize) {
        let [stop, _] = manual::job("Update the program");
        let pid = self.site.nodes.pid(MACHINES[number]).expect("it runs");
        self.done(&stop.replace("PID", &pid.to_string()));
        assert!(self.site.nodes.until_ended(MACHINES[number]).success());
        self.writer.until_more();
    }

    fn start(&mut self, number: usize, program: &'static str) {
        self.programs[number] = program;
        self.start_with(number, &node_command(program, number));
    }

    fn start_with(&mut self, number: usize, command: &str) {
        let [_, check] = manual::job("Update the program");
        self.site.start(MACHINES[number], command);
        until_healthy(&mut self.site, &check);
    }

    /// Lets this node lead for some writes. The client of the other version asks for that.
    fn lead(&mut self, number: usize) {
        let client = if self.programs[number] == OLD { NEW } else { OLD };
        until(&format!("writes that node-{number} commits"), || {
            self.site.run(DESK, &format!("{client} transfer node-{number}"));
            let before = self.status(number);
            self.writer.until_more();
            before.is_leader() && self.status(number).term == before.term
        });
    }

    /// Lets each node lead, uses the cluster with both clients, and compares the stores.
    fn assert_works(&mut self) {
        for number in 0..3 {
            self.lead(number);
            // Both other nodes forward the requests.
            self.use_clients(OLD, NEW, MACHINES[(number + 1) % 3]);
            self.use_clients(NEW, OLD, MACHINES[(number + 2) % 3]);
        }
        self.assert_equal(&MACHINES);
    }

    /// Writes with one client and reads with the other, both through this machine.
    fn use_clients(&mut self, writes: &str, reads: &str, machine: &str) {
        self.keys += 1;
        let (key, url) = (format!("key-{}", self.keys), format!("--url http://{machine}:8000 --timeout 60"));
        self.done(&format!("{writes} set {key} 1 {url} && {writes} cas {key} 2 --expect 1 {url}"));
        assert_eq!(self.done(&format!("{reads} get {key} {url}")).trim(), "2");
        self.done(&format!("{reads} get large {url} | cmp - large"));
        // The old commands follow a redirect, but this request is always forwarded to the leader.
        self.done(&format!(
            "curl --silent --fail --retry 30 --retry-delay 1 --oauth2-bearer $(cat client-token) -X PUT -d 3 \
             'http://{machine}:8000/v1/kv/{key}?forward=true'"
        ));
        assert_eq!(self.done(&format!("{reads} get {key} {url}")).trim(), "3");
        self.done(&format!("{writes} delete {key} {url}"));
        assert_eq!(self.site.run(DESK, &format!("{reads} get {key} {url}")).status.code(), Some(1));
        let [one, other] = [writes, reads].map(|client| -> Value {
            serde_json::from_str(&self.done(&format!("{client} list large --format json {url}")))
                .expect("JSON")
        });
        assert!(one == other && one.to_string().len() > 400_000, "both clients list the same");
        let url = format!("--url http://{machine}:8000");
        until_healthy(&mut self.site, &format!("{reads} status {url}"));
        self.site.until_done(DESK, &format!("{reads} members {url}"));
    }

    /// Checks that the nodes on these machines have the same digest once they have applied the same entries.
    fn assert_equal(&mut self, machines: &[&str]) {
        self.writer.paused(|| {
            let statuses = eventually("nodes that have applied the same entries", || {
                let ready = |machine: &&str| self.site.until(machine, "a ready node", |status| status.ready);
                let all: Vec<NodeStatus> = machines.iter().map(ready).collect();
                all.iter().all(|status| status.last_applied == all[0].last_applied).then_some(all)
            });
            let is_equal =
                |status: &NodeStatus| !status.digest.is_empty() && status.digest == statuses[0].digest;
            assert!(statuses.iter().all(is_equal), "{statuses:#?}");
        });
    }

    /// Stops a node until the two others have dropped the entries that it lacks. So it needs a snapshot of theirs.
    fn catch_up_by_snapshot(&mut self, number: usize) {
        self.stop(number);
        let others = [(number + 1) % 3, (number + 2) % 3];
        let missed = others.map(|other| self.status(other).last_index).into_iter().max().expect("nodes");
        for other in others {
            self.site.until(MACHINES[other], "later writes", |status| status.last_applied > missed);
            self.site.until_done(
                DESK,
                &format!("{NEW} snapshot node-{other} --url http://{}:8000", MACHINES[other]),
            );
            assert!(self.status(other).snapshot_index > missed);
        }
        self.start(number, self.programs[number]);
        self.site.until(MACHINES[number], "the leader's snapshot", |status| status.snapshot_index > missed);
        self.assert_equal(&MACHINES);
    }

    fn finish(mut self, machines: &[&str]) {
        self.writer.assert_none_refused();
        self.writer.finish(self.site.client(machines));
    }
}

#[test]
#[ignore = "needs a build of the previous release: run `make update-test`"]
fn an_old_cluster_is_updated_node_by_node_and_loses_no_write() {
    let mut cluster = Cluster::of_old_program();
    cluster.assert_works();

    // This node leads when it stops, and has no snapshot.
    cluster.lead(0);
    cluster.update(0);
    cluster.catch_up_by_snapshot(0);
    cluster.assert_works();

    // This one starts from a snapshot of the old program.
    cluster.update(1);
    cluster.catch_up_by_snapshot(2);
    cluster.assert_works();

    cluster.update(2);
    cluster.assert_works();

    // The name of the cluster came from `--peers`, and is in the directory.
    let [restart] = manual::job("Start a node again");
    cluster.stop(0);
    cluster.start_with(0, &restart);
    let [join] = manual::job("Add a node");
    cluster.site.start(FOURTH, &join);
    cluster
        .site
        .until(FOURTH, "four voters", |status| status.voters.len() == 4 && status.outgoing.is_empty());
    // The old flags, which lack the new node, still work too.
    cluster.update(1);
    cluster.stop(2);
    cluster.start_with(2, &restart.replace("node-0", "node-2"));
    cluster.site.until_done(DESK, &format!("{OLD} transfer node-3"));
    cluster.use_clients(OLD, NEW, FOURTH);
    cluster.use_clients(NEW, OLD, MACHINES[1]);
    cluster.assert_equal(&[MACHINES[0], MACHINES[1], MACHINES[2], FOURTH]);
    cluster.finish(&[FOURTH]);
}

#[test]
#[ignore = "needs a build of the previous release: run `make update-test`"]
fn nodes_of_both_versions_join_a_mixed_cluster() {
    let mut cluster = Cluster::of_old_program();
    cluster.update(1);
    let [join] = manual::job("Add a node");
    for (leader, program, id, machine) in [(1, OLD, "node-3", FOURTH), (0, NEW, "node-4", FIFTH)] {
        cluster.lead(leader);
        cluster
            .site
            .start(machine, &join.replacen(NEW, program, 1).replace("node-3", id).replace(FOURTH, machine));
        cluster.site.nodes.until_logged(machine, "the join is over");
    }
    // This node starts from an address book of the old program.
    cluster.update(0);
    cluster.assert_equal(&[MACHINES[0], MACHINES[1], MACHINES[2], FOURTH, FIFTH]);
    cluster.finish(&[FIFTH]);
}
