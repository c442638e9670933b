//! The steps at the top of `docs/deploy/statefulset.yaml`, with processes for pods.

use super::site::MACHINES;
use super::{Site, Writer};

const STATEFUL_SET: &str = include_str!("../../../../docs/deploy/statefulset.yaml");
const FOURTH: &str = "10.0.0.4";

/// The command of a pod. All pods have the same settings but for their name, and get them from the environment.
fn pod(number: usize, peers_or_join: &str) -> String {
    let command = format!(
        "env MINI_RAFT_ID=node-{number} MINI_RAFT_CLUSTER=kubernetes MINI_RAFT_LISTEN=0.0.0.0:8000 \
         MINI_RAFT_DATA=/var/lib/data MINI_RAFT_PEER_SECRET_FILE=peer-secret \
         MINI_RAFT_CLIENT_TOKEN_FILE=client-token \
         MINI_RAFT_ADVERTISE_URL=http://10.0.0.{}:8000 {peers_or_join} mini-raft node",
        number + 1
    );
    for (name, _) in command.split(' ').filter_map(|word| word.split_once('=')) {
        assert!(STATEFUL_SET.contains(&format!("name: {name}")), "the file does not set {name}");
    }
    command
}

#[test]
fn pods_that_have_changed_from_peers_to_join_grow_and_replace_a_lost_volume() {
    let peers =
        "MINI_RAFT_PEERS=node-0=http://10.0.0.1:8000,node-1=http://10.0.0.2:8000,node-2=http://10.0.0.3:8000";
    // The Service may lead to any ready pod, and to the pod itself.
    let join = "MINI_RAFT_JOIN=http://10.0.0.2:8000";
    let mut site = Site::new();
    site.done(MACHINES[0], "mini-raft secret peer-secret && mini-raft secret client-token");
    for (number, machine) in MACHINES.into_iter().enumerate() {
        site.start(machine, &pod(number, peers));
    }
    let writer = Writer::start(site.client(&MACHINES));
    for (number, machine) in MACHINES.into_iter().enumerate() {
        site.until(machine, "a ready pod", |status| status.ready);
        site.nodes.kill(machine);
        site.start(machine, &pod(number, join));
        site.until(machine, "a ready pod", |status| status.ready);
    }
    site.start(FOURTH, &pod(3, join));
    site.nodes.until_logged(FOURTH, "the join is over");

    site.nodes.kill(MACHINES[0]);
    site.done(MACHINES[0], "rm -r /var/lib/data");
    site.start(MACHINES[0], &pod(0, join));
    site.nodes.until_logged(MACHINES[0], "the join is over");
    // Both joined pods must vote now.
    site.nodes.kill(MACHINES[1]);
    writer.finish(site.client(&[FOURTH]));
}
