//! Nodes that may open few files.

use std::io::Write;
use std::net::TcpStream;

use crate::fixture::raw::{connect, status, status_of};
use crate::fixture::{TestCluster, until};

const LIMITED: &str = "node-0";

/// Starts the limited node with this limit of open files.
fn spawn_with_files(test: &TestCluster, files: u32, flags: &[&str]) {
    test.spawn_in_shell(LIMITED, &format!("ulimit -n {files} && exec \"$@\""), flags);
}

#[test]
fn more_clients_than_files_leave_room_for_the_disk_the_peers_and_forwarding() {
    let test = TestCluster::start(3, &[]);
    let (url, others) = (test.url(LIMITED), test.others(LIMITED));
    test.kill(LIMITED);
    // It never leads, because the crowd would then keep this test's client out. And it creates files often.
    spawn_with_files(&test, 256, &["--election-timeout-ms", "50000,60000", "--snapshot-every", "5"]);
    test.until_logged(LIMITED, "only 256 files, so --max-connections is 60 instead of 1024");
    test.leader();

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

    until("a health check that comes after many silent clients", || {
        let _silent: Vec<TcpStream> = (0..100).map(|_| connect(&url)).collect();
        status_of(&url, b"GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n") == 200
    });

    // Its peers must connect again. Both go on running, because its long timeout would withhold a vote that they need.
    test.kill_together(&others);
    test.spawn(&others[0]);
    test.spawn(&others[1]);
    test.put_many("k", 20);
    until("all entries on the crowded node", || {
        let leader = test.leader_of(&others);

        leader.progress.iter().any(|it| it.id == LIMITED && it.match_index >= leader.commit_index)
    });
    drop(crowd);
    test.until(LIMITED, "a snapshot", |status| status.snapshot_index > 0);
    assert!(!test.log(LIMITED).contains("Too many open files"));
}

#[test]
fn a_node_with_too_few_files_says_so_and_does_not_start() {
    let test = TestCluster::unstarted(1);
    spawn_with_files(&test, 100, &[]);
    assert!(!test.until_ended(LIMITED).success());
    test.until_logged(LIMITED, "only 100 files, which is too few for a node: raise the limit");
}
