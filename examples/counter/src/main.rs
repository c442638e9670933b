//! A replicated counter: three servers, each with a thread and a file. Run it with `cargo run -p mini-raft-counter`.
//!
//! `server.rs` drives a Raft node, so read that first. `storage.rs` is its disk, `counter.rs` its state machine, and
//! `cluster.rs` starts the servers and acts as their client.

mod cluster;
mod counter;
mod server;
mod storage;

use anyhow::{Result, ensure};
use mini_raft_protocol::NodeId;

use cluster::{Cluster, SERVERS};

fn main() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut cluster = Cluster::new(folder.path())?;

    println!("Three servers start, and a client adds 1 five times.");
    for id in SERVERS {
        cluster.start(id)?;
    }
    // This is 0, unless you give the cluster a folder that it has used before.
    let initial = cluster.read(NodeId(0))?;
    for _ in 0..5 {
        cluster.add(1)?;
    }
    check_counters(&mut cluster, initial + 5)?;

    println!("node-2 stops. The client adds 1 twenty times, and the others compact their logs.");
    cluster.stop(NodeId(2))?;
    for _ in 0..20 {
        cluster.add(1)?;
    }

    println!("node-2 restarts, and catches up.");
    cluster.start(NodeId(2))?;
    check_counters(&mut cluster, initial + 25)?;

    println!("All servers stop, and restart from their files.");
    cluster.stop_all()?;
    let mut cluster = Cluster::new(folder.path())?;
    for id in SERVERS {
        cluster.start(id)?;
    }
    check_counters(&mut cluster, initial + 25)?;

    println!("The client has restarted too, and adds 1.");
    cluster.add(1)?;
    check_counters(&mut cluster, initial + 26)?;
    cluster.stop_all()
}

fn check_counters(cluster: &mut Cluster, expected: u64) -> Result<()> {
    for id in SERVERS {
        let value = cluster.read(id)?;
        println!("  {id} reads {value}");
        ensure!(value == expected, "{id} should have read {expected}");
    }
    Ok(())
}
