//! Nodes that may open few files.

use std::io::Write;
use std::net::TcpStream;
use std::process::Command;

use super::harness::{TestCluster, eventually, without};
use super::raw::{connect, status, status_of};

const LIMITED: &str = "node-0";

/// The command of the limited node, with this limit of open files.
fn with_files(test: &TestCluster, files: u32) -> Command {
    let (node, mut command) = (test.node_command(LIMITED), Command::new("sh"));
    command.args(["-c", &format!("ulimit -n {files} && exec \"$@\""), "sh"]);
    command.arg(node.get_program()).args(node.get_args()).arg("--data").arg(test.data(LIMITED));
    command
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn more_clients_than_files_leave_room_for_the_disk_the_peers_and_forwarding() {
    let mut test = TestCluster::start(3, &[]).await;
    let (url, others) = (test.url(LIMITED), without(&test.ids(), LIMITED));
    test.cluster.kill(LIMITED).await.expect("it ends");
    let mut command = with_files(&test, 256);
    // It never leads, because the crowd would then keep this test's client out. And it creates files often.
    command.args(["--election-timeout-ms", "50000,60000", "--snapshot-every", "5"]);
    test.spawn_command(LIMITED, command);
    test.logs(LIMITED, "only 256 files, so --max-connections is 60 instead of 1024").await;
    test.leader().await;

    // Each client that gets a slot keeps it, and a connection from this node to another.
    let mut crowd: Vec<(TcpStream, u16)> = Vec::new();
    for number in 0..300 {
        let path =
            if number < 24 { format!("cluster/{}/events", others[number % 2]) } else { "watch".into() };
        let mut stream = connect(&url);
        // The node may have refused the connection already.
        let _ = stream.write_all(format!("GET /v1/{path} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n").as_bytes());
        let status = status(&mut stream);
        crowd.push((stream, status));
    }
    let statuses: Vec<u16> = crowd.iter().map(|(_, status)| *status).collect();
    assert!(
        statuses[..24].contains(&200) && statuses.contains(&0),
        "some are served, some refused: {statuses:?}"
    );

    eventually("a health check that comes after many silent clients", async || {
        let _silent: Vec<TcpStream> = (0..100).map(|_| connect(&url)).collect();
        (status_of(&url, b"GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n") == 200).then_some(())
    })
    .await;

    // Its peers must connect again. Both go on running, because its long timeout would withhold a vote that they need.
    test.cluster.kill_together(&others).await.expect("they end");
    test.cluster.spawn(&others[0]).expect("it starts");
    test.cluster.spawn(&others[1]).expect("it starts");
    for number in 0..20 {
        test.put(&format!("k{number}"), "v").await;
    }
    eventually("all entries on the crowded node", async || {
        let leader = test.leader_of(&others).await;
        let has_all =
            leader.progress.iter().any(|it| it.id == LIMITED && it.match_index >= leader.commit_index);
        has_all.then_some(())
    })
    .await;
    drop(crowd);
    eventually("a snapshot", async || (test.status(LIMITED).await.ok()?.snapshot_index > 0).then_some(()))
        .await;
    assert!(!test.log(LIMITED).contains("Too many open files"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_too_few_files_says_so_and_does_not_start() {
    let mut test = TestCluster::start(1, &[]).await;
    test.cluster.kill(LIMITED).await.expect("it ends");
    let command = with_files(&test, 100);
    test.spawn_command(LIMITED, command);
    assert!(!eventually("its end", async || test.ended_by_hand(LIMITED)).await.success());
    test.logs(LIMITED, "only 100 files, which is too few for a node: raise the limit").await;
}
