//! "Update the program": a cluster of the release 09daaf4 becomes one of this version while it serves.
//!
//! `MINI_RAFT_OLD_PROGRAM` names a build of that release. `make update-test` builds it, and runs these tests.

use std::fs;

use mini_raft_node::client::NodeStatus;
use serde_json::Value;

use super::site::MACHINES;
use super::{Site, Writer, eventually, manual};

/// The old program, in the operator's directory.
const OLD: &str = "./old-mini-raft";
const NEW: &str = "mini-raft";
const PEERS: &str =
    "--peers node-0=http://10.0.0.1:8000,node-1=http://10.0.0.2:8000,node-2=http://10.0.0.3:8000";
/// The machine on which the operator types.
const DESK: &str = MACHINES[0];

/// The command of a node as the old manual has it. The node takes a snapshot only when it is asked to.
fn node_command(program: &str, number: usize) -> String {
    format!(
        "{program} node --id node-{number} --data /var/lib/mini-raft --listen 0.0.0.0:8000 {PEERS} \
         --peer-secret-file peer-secret --client-token-file client-token --snapshot-every 1000000"
    )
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
        assert!(
            !site.done(DESK, &format!("{OLD} node --help")).contains("--quota"),
            "this is not the old program"
        );
        site.done(DESK, &format!("{OLD} secret peer-secret && {OLD} secret client-token"));
        for (number, machine) in MACHINES.iter().enumerate() {
            site.start(machine, &format!("{} --new-cluster", node_command(OLD, number)));
        }
        site.done(DESK, "export MINI_RAFT_URL=http://10.0.0.1:8000 MINI_RAFT_CLIENT_TOKEN_FILE=client-token");
        site.until_done(DESK, &format!("{OLD} status"));
        // It is no text, and makes a snapshot that needs several messages.
        let large: Vec<u8> = (0..=u8::MAX).cycle().take(400_000).collect();
        fs::write(site.path(DESK, "large"), large).expect("a file");
        site.done(DESK, &format!("{OLD} set large < large"));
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
        let pid = self.site.pid(MACHINES[number]);
        self.done(&stop.replace("PID", &pid.to_string()));
        assert!(self.site.until_ended(MACHINES[number]).success());
        self.writer.until_more();
    }

    fn start(&mut self, number: usize, program: &'static str) {
        let [_, check] = manual::job("Update the program");
        self.programs[number] = program;
        self.site.start(MACHINES[number], &node_command(program, number));
        self.site.until_done(DESK, &check);
    }

    /// Lets this node lead for some writes. The client of the other version asks for that.
    fn lead(&mut self, number: usize) {
        let client = if self.programs[number] == OLD { NEW } else { OLD };
        eventually(&format!("writes that node-{number} commits"), || {
            self.site.run(DESK, &format!("{client} transfer node-{number}"));
            let before = self.status(number);
            self.writer.until_more();
            (before.is_leader() && self.status(number).term == before.term).then_some(())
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
        let (key, url) = (format!("key-{}", self.keys), format!("--url http://{machine}:8000"));
        self.done(&format!("{writes} set {key} 1 {url} && {writes} cas {key} 2 --expect 1 {url}"));
        assert_eq!(self.done(&format!("{reads} get {key} {url}")).trim(), "2");
        self.done(&format!("{reads} get large {url} | cmp - large"));
        self.done(&format!("{writes} delete {key} {url}"));
        assert_eq!(self.site.run(DESK, &format!("{reads} get {key} {url}")).status.code(), Some(1));
        let [one, other] = [writes, reads].map(|client| -> Value {
            serde_json::from_str(&self.done(&format!("{client} list large --format json {url}")))
                .expect("JSON")
        });
        assert!(one == other && one.to_string().len() > 400_000, "both clients list the same");
        self.site.until_done(DESK, &format!("{reads} status {url} && {reads} members {url}"));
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
#[ignore = "needs a build of the release 09daaf4: run `make update-test`"]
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
    cluster.finish(&MACHINES);
}
