//! The jobs of "Change the nodes", and "Replace a lost or damaged disk".

use std::fs;
use std::io::{Read, Write};
use std::net::TcpListener;

use mini_raft_node::storage::{RealFiles, Remembered};
use mini_raft_sim::trace_reader::Reader;

use super::site::{CONFIG_FLAG, MACHINES};
use super::{Site, Writer, manual};
use crate::fixture::{eventually, stderr, until};

const FOURTH: &str = "10.0.0.4";
const FIFTH: &str = "10.0.0.5";
const SIXTH: &str = "10.0.0.6";

/// The command of "Add a node" for this id and machine, which asks the node on `member`.
pub(super) fn join(id: &str, machine: &str, member: &str) -> String {
    let [join] = manual::job("Add a node");
    let join = join.replace("--join http://10.0.0.1:", &format!("--join http://{member}:"));
    join.replace("node-3", id)
        .replace("--advertise-url http://10.0.0.4:", &format!("--advertise-url http://{machine}:"))
}

/// The command of "Start a node again".
pub(super) fn restart(id: &str) -> String {
    let [restart] = manual::job("Start a node again");
    restart.replace("node-0", id)
}

/// Waits until the node on a machine is ready, and has these voters and no other members.
pub(super) fn until_voters(site: &mut Site, machine: &str, numbers: &[u32]) {
    let voters: Vec<String> = numbers.iter().map(|number| format!("node-{number}")).collect();
    site.until(machine, &format!("the voters {voters:?}"), |status| {
        status.ready && status.voters == voters && status.outgoing.is_empty() && status.learners.is_empty()
    });
}

/// The flags with which a command asks the node on this machine.
fn via(machine: &str) -> String {
    format!("--url http://{machine}:8000 --client-token-file client-token")
}

/// Runs a removal until it is done. An election may leave its outcome unknown.
pub(super) fn remove(site: &mut Site, command: &str, machine: &str) {
    until(command, || {
        let output = site.run(machine, &format!("{command} {}", via(machine)));
        output.status.success() || stderr(&output).contains("already as requested")
    });
}

/// Starts a node that must end with an error which contains this text.
fn assert_refused(site: &mut Site, machine: &str, command: &str, text: &str) {
    site.start(machine, command);
    assert!(!site.nodes.until_ended(machine).success(), "{command}");
    assert!(site.nodes.log(machine).contains(text), "{command}: {}", site.nodes.log(machine));
}

#[test]
fn a_cluster_grows_to_five_and_shrinks_without_restarts() {
    // The new nodes need a snapshot, and some of them take their own while they catch up.
    let mut site = Site::with_cluster("--snapshot-every 20");
    let writer = Writer::start(site.client(&MACHINES));
    // The command waits only a second for the first status, which a busy machine may not send in time.
    until("a recording", || {
        if !site.nodes.runs("operator") {
            site.start("operator", &format!("mini-raft record --for 3 -o run.jsonl {}", via(MACHINES[0])));
        }
        site.nodes.log("operator").contains("recording 3 nodes")
    });
    let (fourth, fifth) = (join("node-3", FOURTH, MACHINES[0]), join("node-4", FIFTH, MACHINES[1]));
    site.start(FOURTH, &format!("{fourth} --snapshot-every 1"));
    site.start(FIFTH, &fifth);
    // A crash in the middle of the join.
    site.until(MACHINES[0], "the address of node-4", |status| {
        status.peers.iter().any(|it| it.id == "node-4")
    });
    site.nodes.kill(FIFTH);
    site.start(FIFTH, &fifth);
    for machine in [FOURTH, FIFTH] {
        until_voters(&mut site, machine, &[0, 1, 2, 3, 4]);
    }
    assert!(site.nodes.until_ended("operator").success());
    let mut reader = Reader::new();
    for line in fs::read_to_string(site.path("operator", "run.jsonl")).expect("a recording").lines() {
        reader.line(line).unwrap_or_else(|problem| panic!("{problem}: {line}"));
    }
    site.until_done(MACHINES[0], "mini-raft transfer node-3");
    writer.until_more();

    let [removal] = manual::job("Remove a node");
    remove(&mut site, &removal, MACHINES[0]);
    // Its command stays in its unit file.
    site.nodes.kill(FOURTH);
    site.start(FOURTH, &fourth);
    site.until(FOURTH, "a node that has started", |status| status.loading.is_none());
    remove(&mut site, &removal.replace("node-3", "node-0"), MACHINES[1]);
    site.nodes.kill(FIFTH);
    site.start(FIFTH, &restart("node-4"));
    until_voters(&mut site, FIFTH, &[1, 2, 4]);
    site.until(FIFTH, "a status without the removed nodes", |status| status.peers.len() == 3);
    writer.finish(site.client(&[FIFTH]));
}

#[test]
fn dead_machines_are_replaced_under_their_ids_and_cannot_come_back() {
    let mut site = Site::with_cluster("");
    let writer = Writer::start(site.client(&[MACHINES[2], FOURTH]));
    let [removal, addition] = manual::job("Replace a machine");
    site.nodes.kill(MACHINES[0]);
    assert_refused(&mut site, FOURTH, &addition, "the id node-0 is in use");
    // The leader that replaces node-0 has never seen its disk.
    site.start(FIFTH, &join("node-8", FIFTH, MACHINES[1]));
    site.nodes.until_logged(FIFTH, "the join is over");
    site.until_done(FIFTH, &format!("mini-raft transfer node-8 {}", via(FIFTH)));
    remove(&mut site, &removal, MACHINES[1]);
    site.start(FOURTH, &addition);
    until_voters(&mut site, FOURTH, &[0, 1, 2, 8]);
    site.nodes.until_logged(FOURTH, "the join is over");

    site.nodes.kill(MACHINES[1]);
    remove(&mut site, &removal.replace("node-0", "node-1"), FIFTH);
    site.start(SIXTH, &join("node-1", SIXTH, FOURTH));
    until_voters(&mut site, SIXTH, &[0, 1, 2, 8]);

    assert_refused(&mut site, MACHINES[0], &restart("node-0"), "has taken the place of this node-0");
    writer.finish(site.client(&[FIFTH]));
}

#[test]
fn a_node_moves_while_the_cluster_needs_it_and_one_that_was_off_finds_it() {
    let mut site = Site::with_cluster("");
    let writer = Writer::start(site.client(&MACHINES));
    let [moved] = manual::job("Move a node");
    site.nodes.kill(MACHINES[2]);
    writer.until_more();
    site.nodes.kill(MACHINES[1]);
    let (old, new) = (site.path(MACHINES[1], "/var/lib/mini-raft"), site.path(FIFTH, "/var/lib/mini-raft"));
    fs::rename(old, new).expect("the directory moves");
    site.start(FIFTH, &moved);
    site.nodes.until_logged(FIFTH, "the cluster knows this node at");
    writer.until_more();

    // Only the moved node can lead now, and the flags of the other one have its old address.
    site.nodes.kill(MACHINES[0]);
    site.start(MACHINES[2], &Site::first_start(2));
    let url = site.url(FIFTH);
    let status =
        site.until(MACHINES[2], "the new address", |status| status.ready && status.peers[1].url == url);

    // A changed address replaces the one in the book, even if it is wrong, until the operator corrects it.
    let data = RealFiles::at(&site.path(MACHINES[2], "/var/lib/mini-raft"));
    eventually("the book on disk", || Remembered::read(&data).ok()?.addresses.book.exists().then_some(()));
    site.nodes.kill(MACHINES[2]);
    let wrong = Site::first_start(2).replace(MACHINES[1], FOURTH);
    site.start(MACHINES[2], &format!("{wrong} --cluster {}", status.cluster));
    let silent = format!("node-1 at {} does not answer", site.url(FOURTH).authority());
    site.nodes.until_logged(MACHINES[2], &silent);
    site.nodes.kill(MACHINES[2]);
    site.start(MACHINES[2], &format!("{} --cluster {}", wrong.replace(FOURTH, FIFTH), status.cluster));
    writer.finish(site.client(&[MACHINES[2]]));
}

/// Starts node-0 alone, and lets node-1 join it. Returns the command of node-0.
pub(super) fn founder_and_joiner(site: &mut Site) -> String {
    site.done(MACHINES[0], "mini-raft secret peer-secret && mini-raft secret client-token");
    let alone = format!("{} --peers node-0=http://10.0.0.1:8000", restart("node-0"));
    site.start(MACHINES[0], &alone);
    site.start(MACHINES[1], &join("node-1", MACHINES[1], MACHINES[0]));
    site.nodes.until_logged(MACHINES[1], "the join is over");
    for machine in &MACHINES[..2] {
        until_saved(site, machine);
    }
    alone
}

/// Waits until the directory on this machine has the addresses that its node knows.
pub(super) fn until_saved(site: &mut Site, machine: &str) {
    let data = RealFiles::at(&site.path(machine, "/var/lib/mini-raft"));
    let status = site.until(machine, "a ready node", |status| status.ready);
    eventually("the addresses on disk", || {
        let book = Remembered::read(&data).ok()?.addresses.book;
        let saved = book.nodes.values().map(|address| address.authority.as_str());
        saved.eq(status.peers.iter().map(|peer| peer.url.authority())).then_some(())
    });
}

#[test]
fn all_nodes_move_at_once() {
    let mut site = Site::new();
    founder_and_joiner(&mut site);
    site.start(MACHINES[2], &join("node-2", MACHINES[2], MACHINES[0]));
    site.nodes.until_logged(MACHINES[2], "the join is over");
    for machine in MACHINES {
        until_voters(&mut site, machine, &[0, 1, 2]);
        until_saved(&mut site, machine);
    }
    let writer = Writer::start(site.client(&[MACHINES[0], "10.0.1.1"]));
    for machine in MACHINES {
        site.nodes.kill(machine);
    }
    let [inspect, start] = manual::job("Move all nodes");
    let inspection = site.done(MACHINES[0], &format!("{inspect} --format json"));
    let inspection: serde_json::Value = serde_json::from_str(&inspection).expect("JSON");
    let start = start.replace("NAME", inspection["cluster"].as_str().expect("a name"));
    let new_machines = ["10.0.1.1", "10.0.1.2", "10.0.1.3"];
    for (number, new) in new_machines.into_iter().enumerate() {
        let [from, to] = [MACHINES[number], new].map(|machine| site.path(machine, "/var/lib/mini-raft"));
        fs::rename(from, to).expect("the directory moves");
        let own = start.replace("--id node-0", &format!("--id node-{number}"));
        site.start(new, &own.replace("url http://10.0.1.1:", &format!("url http://{new}:")));
    }
    for new in new_machines {
        site.nodes.until_logged(new, "the cluster knows this node at");
    }
    writer.finish(site.client(&["10.0.1.2"]));
}

/// On loopback, a node listens at its own URL unless it is told another address.
#[test]
fn old_flags_do_not_undo_a_move() {
    let mut site = Site::new();
    let without_listen =
        "--data /var/lib/mini-raft --peer-secret-file peer-secret --client-token-file client-token";
    let alone = founder_and_joiner(&mut site).replace(CONFIG_FLAG, without_listen);
    site.nodes.kill(MACHINES[0]);
    site.start(MACHINES[0], &format!("{alone} --advertise-url http://{FIFTH}:8000"));
    site.nodes.until_logged(MACHINES[0], "the cluster knows this node at");
    let (data, moved) = (RealFiles::at(&site.path(MACHINES[0], "/var/lib/mini-raft")), site.url(FIFTH));
    eventually("the address on disk", || {
        (Remembered::read(&data).ok()?.addresses.advertised? == moved.authority()).then_some(())
    });
    site.nodes.kill(MACHINES[0]);
    site.start(MACHINES[0], &alone);
    site.until(FIFTH, "a ready node", |status| status.ready);
}

#[test]
fn a_founder_that_has_lost_its_disk_is_held_back_at_every_start() {
    let mut site = Site::new();
    let alone = founder_and_joiner(&mut site);
    let identity = site.path(MACHINES[1], "/var/lib/mini-raft/identity.json");
    eventually("the identity on disk", || identity.exists().then_some(()));
    site.nodes.kill(MACHINES[0]);
    fs::remove_dir_all(site.path(MACHINES[0], "/var/lib/mini-raft")).expect("the disk is lost");
    // Nobody stops this start, so the node leads a second cluster.
    site.nodes.kill(MACHINES[1]);
    site.start(MACHINES[0], &alone);
    site.until(MACHINES[0], "a cluster of its own", |status| status.is_leader() && status.commit_index > 0);
    site.start(MACHINES[1], &restart("node-1"));
    site.until(MACHINES[0], "a conflict", |status| status.conflict.is_some() && !status.ready);
    site.nodes.kill(MACHINES[0]);
    site.start(MACHINES[0], &alone);
    site.until(MACHINES[0], "the conflict again", |status| status.conflict.is_some() && !status.ready);
}

#[test]
fn a_node_with_data_says_why_it_does_not_join() {
    let mut site = Site::new();
    founder_and_joiner(&mut site);
    site.start(FOURTH, &format!("{} --peers node-3=http://{FOURTH}:8000", restart("node-3")));
    site.until(FOURTH, "a cluster of its own", |status| status.is_leader() && status.commit_index > 0);
    site.nodes.kill(FOURTH);
    let joins = join("node-3", FOURTH, MACHINES[0]);
    assert_refused(&mut site, FOURTH, &joins, "give this node an empty directory");

    // A member outlasts a flag that now leads to another cluster.
    site.start(FOURTH, &restart("node-3"));
    site.until(FOURTH, "a ready node", |status| status.ready);
    site.nodes.kill(MACHINES[1]);
    site.start(MACHINES[1], &join("node-1", MACHINES[1], FOURTH));
    site.nodes.until_logged(MACHINES[1], "--join has no effect");
    site.until(MACHINES[1], "a ready node", |status| status.ready);
}

#[test]
fn a_lost_disk_is_replaced_with_one_command() {
    let mut site = Site::with_cluster("");
    let writer = Writer::start(site.client(&MACHINES));
    let [replacement] = manual::job("Replace a lost or damaged disk");
    site.nodes.kill(MACHINES[0]);
    fs::remove_dir_all(site.path(MACHINES[0], "/var/lib/mini-raft")).expect("the disk is lost");
    assert_refused(&mut site, MACHINES[0], &restart("node-0"), "--join URL");
    site.start(MACHINES[0], &replacement);
    site.nodes.until_logged(MACHINES[0], "the join is over");
    until_voters(&mut site, MACHINES[0], &[0, 1, 2]);
    // The cluster needs its vote now.
    site.nodes.kill(MACHINES[1]);
    writer.finish(site.client(&[MACHINES[0]]));
}

#[test]
fn a_node_that_cannot_join_says_why_and_changes_nothing() {
    let mut site = Site::with_cluster("");
    let right = join("node-3", FOURTH, MACHINES[0]);
    site.done(FOURTH, "mini-raft secret other");
    for (command, why) in [
        (format!("{right} --peer-secret-file other"), "has another peer secret"),
        (format!("{right} --client-token-file other"), "another client token"),
        (format!("{right} --cluster other"), "belongs to another cluster"),
        (right.replace("node-3", "node-1"), "choose a free id, such as node-3"),
        (right.replace("node-3", "node-9"), "at most 9 nodes"),
        (join("node-3", MACHINES[1], MACHINES[0]), "is the address of node-1"),
    ] {
        assert_refused(&mut site, FOURTH, &command, why);
        assert!(!site.path(FOURTH, "/var/lib/mini-raft").exists(), "{command}");
    }
    site.start(FOURTH, &join("node-3", FIFTH, MACHINES[0]));
    site.nodes.until_logged(FOURTH, "check --advertise-url and --listen");
    site.nodes.kill(FOURTH);

    let status = site.until(MACHINES[0], "a ready node", |status| status.ready);
    assert_eq!((status.peers.len(), status.voters.len(), status.learners.len()), (3, 3, 0));

    // With the right flags, the node joins, also after a removal and a restart.
    site.nodes.kill(MACHINES[2]);
    remove(&mut site, "mini-raft members --remove node-2", MACHINES[0]);
    site.nodes.kill(MACHINES[1]);
    site.start(MACHINES[1], &restart("node-1"));
    site.until(MACHINES[1], "a status without the removed node", |it| it.ready && it.peers.len() == 2);
    site.start(FOURTH, &right);
    site.nodes.until_logged(FOURTH, "the join is over");
}

#[test]
fn a_node_joins_with_either_token_while_the_token_changes() {
    let mut site = Site::new();
    site.done(FOURTH, "for it in peer-secret client-token new both; do mini-raft secret $it; done");
    site.done(FOURTH, "(cat client-token; echo; cat new) > both");
    let with = |command: String, file: &str| format!("{command} --client-token-file {file}");
    site.start(MACHINES[0], &with(restart("node-0") + " --peers node-0=http://10.0.0.1:8000", "both"));
    site.start(FOURTH, &with(join("node-3", FOURTH, MACHINES[0]), "new"));
    site.nodes.until_logged(FOURTH, "the join is over");
    site.start(FIFTH, &with(join("node-4", FIFTH, FOURTH), "both"));
    until_voters(&mut site, FIFTH, &[0, 3, 4]);
}

/// Such a node may have lost its disk. If the leader took it for a voter that needs nothing, it would end its join.
#[test]
fn the_leader_waits_for_a_voter_that_still_reads_its_directory() {
    let mut site = Site::with_cluster("");
    site.nodes.kill(MACHINES[2]);
    let reading = r#"{"forgetful": false, "loading": {"doing": "reading", "done": 0, "total": 1}}"#;
    answer_always(&site.url(MACHINES[2]).to_string(), "200 OK", reading);
    until("a refusal", || {
        let refusal =
            stderr(&site.run(MACHINES[0], &format!("mini-raft members --add node-2 {}", via(MACHINES[0]))));
        assert!(!refusal.contains("already as requested"), "{refusal}");
        refusal.contains("does not get ready")
    });
}

/// Answers each request at this URL with this status and body.
fn answer_always(url: &str, status: &'static str, body: &'static str) {
    let listener =
        TcpListener::bind(url.trim_start_matches("http://").trim_end_matches('/')).expect("a free port");
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let answer = format!(
                "HTTP/1.1 {status}\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
                body.len()
            );
            std::thread::spawn(move || {
                // The caller may have gone away.
                let _ = stream.read(&mut [0]).and_then(|_| stream.write_all(answer.as_bytes()));
                let _ = stream.read_to_end(&mut Vec::new());
            });
        }
    });
}

#[test]
fn a_join_turns_from_a_hanging_member_to_the_next_url() {
    let mut site = Site::with_cluster("");
    site.nodes.pause(MACHINES[0]);
    site.start(FOURTH, &join("node-3", FOURTH, &format!("{}:8000,http://{}", MACHINES[0], MACHINES[1])));
    site.nodes.until_logged(FOURTH, "the join is over");
}

#[test]
fn a_node_that_died_at_the_start_of_its_join_is_removed_and_stays_out() {
    // The leader waits for an election timeout between entering a node in the book and making it a learner.
    let mut site = Site::with_cluster("--election-timeout-ms 1000,1200");
    let command = join("node-3", FOURTH, MACHINES[0]);
    site.start(FOURTH, &command);
    let data = RealFiles::at(&site.path(MACHINES[0], "/var/lib/mini-raft"));
    until("a book with the new node", || {
        Remembered::read(&data).is_ok_and(|remembered| remembered.addresses.book.exists())
    });
    assert_dead_joiner_is_removed(&mut site, &command);
}

#[test]
fn a_learner_that_died_while_it_caught_up_is_removed_and_stays_out() {
    let mut site = Site::with_cluster("");
    for number in 0..12 {
        site.until_done(MACHINES[0], &format!("head -c 900000 /dev/zero | mini-raft set large-{number}"));
    }
    let command = join("node-3", FOURTH, MACHINES[0]);
    site.start(FOURTH, &command);
    site.until(MACHINES[0], "a new member", |status| status.voters.len() + status.learners.len() == 4);
    assert_dead_joiner_is_removed(&mut site, &command);
}

/// Kills node-3, which joins with this command, removes it, and starts it again.
fn assert_dead_joiner_is_removed(site: &mut Site, command: &str) {
    site.nodes.kill(FOURTH);
    until("the removal", || {
        let output = site.run(MACHINES[0], "mini-raft members --remove node-3");
        let error = stderr(&output);
        // An election may interrupt an attempt, and the next one may find its work done. But the join is no obstacle.
        for obstacle in ["the members are already", "another change"] {
            assert!(!error.contains(&format!("is cancelled: {obstacle}")), "{error}");
        }
        output.status.success() || error.contains("already as requested")
    });
    site.start(FOURTH, command);
    // On a busy machine, the node may have become a voter before it was killed. It then asks nobody.
    until("the end of its join", || {
        let log = site.nodes.log(FOURTH);
        ["the join is over", "does not use --join", "this node was removed"]
            .iter()
            .any(|end| log.contains(end))
    });
    until_voters(site, MACHINES[0], &[0, 1, 2]);
}
