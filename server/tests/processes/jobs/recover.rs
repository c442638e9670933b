//! "Recover from a backup", "If a majority of the disks is lost" and "Contradicted entries".

use std::assert_matches;
use std::fs;
use std::sync::Arc;

use bytes::Bytes;
use mini_raft_node::client::CallFailure;
use mini_raft_node::client::kv::{RequestedConsistency, WriteCondition};
use mini_raft_protocol::time::Micros;
use mini_raft_sim::timeline::Timeline;
use mini_raft_sim::trace_reader::Reader;
use mini_raft_tests::released::{unpacked, versions};
use serde_json::Value;

use super::site::MACHINES;
use super::writer::Acknowledged;
use super::{Site, Writer, manual};
use crate::fixture::{BlockOn, eventually, stderr, stdout, until};
use crate::released::{keys_of, without_indexes};

const A: &str = MACHINES[0];
const B: &str = MACHINES[1];
const C: &str = MACHINES[2];

/// The commands of "Recover from a backup", with the `recover` of "If a majority of the disks is lost".
fn job_from_survivor() -> [String; 3] {
    let [recover] = manual::job("If a majority of the disks is lost");
    let [_, start, join] = manual::job("Recover from a backup");
    [recover, start, join]
}

fn json(site: &mut Site, command: &str) -> Value {
    serde_json::from_str(&site.done(A, &format!("{command} --format json"))).expect("JSON")
}

/// The term and the index of the last entry in a data directory on [`A`].
fn last_entry(site: &mut Site, dir: &str) -> (u64, u64) {
    let found = json(site, &format!("mini-raft inspect {dir}"));
    let last = &found["log"]["last"];
    (last["term"].as_u64().expect("a term"), last["index"].as_u64().expect("an index"))
}

/// The HTTP status of a request to the node on [`A`].
fn status_of(site: &mut Site, path: &str, header: &str) -> String {
    let curl =
        "curl --silent -o /dev/null -w '%{http_code}' -H \"Authorization: Bearer $(cat client-token)\"";
    stdout(&site.run(A, &format!("{curl} -H '{header}' 'http://{A}:8000{path}'")))
}

/// Writes for a while. Returns when the node on [`A`] has all acknowledged writes, and has noted them as committed.
fn write_until_noted(site: &mut Site) -> Acknowledged {
    let acknowledged = Writer::start(site.client(&MACHINES)).acknowledged();
    let index = site.client(&MACHINES).list("", 1, None).block_on().expect("a page").served.index;
    let state = site.path(A, "/var/lib/mini-raft/state.json");
    eventually("a note of the commit index", || {
        let state: Value = serde_json::from_slice(&fs::read(&state).ok()?).ok()?;
        (state["promises"]["node-0"]["index"].as_u64() >= index).then_some(())
    });
    acknowledged
}

/// Lets the node on [`B`] join the recovered one under a writer, and checks that it has these writes too.
fn grow(site: &mut Site, join: &str, recovered: &Acknowledged) {
    recovered.assert_kept(site.client(&[A]));
    let writer = Writer::start(site.client(&[A]));
    site.start(B, join);
    let joined = site.until(B, "a second voter", |it| {
        it.ready && it.voters == ["node-0", "node-1"] && it.peers.len() == 2
    });
    assert!(joined.cluster.starts_with("recovered-"), "{joined:?}");
    writer.finish(site.client(&[B]));
}

#[test]
fn a_cluster_comes_back_from_a_backup_and_nothing_of_the_old_one_fits_it() {
    let ([backup], [recover, start, join]) = (manual::job("Back up"), manual::job("Recover from a backup"));
    let mut site = Site::with_cluster("");
    let writer = Writer::start(site.client(&MACHINES));
    site.done(A, "mini-raft set city Oslo --timeout 60");
    let page = site.client(&MACHINES).list("", 1, None).block_on().expect("a page");
    let (tag, cursor) = (page.items[0].mod_index, page.next_cursor.expect("more keys"));
    let saved = writer.acknowledged();
    site.done(A, &backup);
    writer.finish(site.client(&MACHINES));
    let without_url = "mini-raft recover kv.backup --data other && mini-raft node --id node-0 --data other";
    assert!(stderr(&site.run(A, without_url)).contains("as in --advertise-url"));
    assert!(stderr(&site.run(A, "mini-raft start --dir other")).contains("mini-raft node --data"));
    MACHINES.iter().for_each(|machine| site.nodes.kill(machine));

    let report = json(&mut site, &recover);
    assert_eq!(report["source"]["certain_index"], report["source"]["last_index"]);
    assert!(stderr(&site.run(A, &recover)).contains("overwrites nothing"));
    site.start(A, &start);
    site.until(A, "a leader", |status| status.ready);

    // An old node starts with its old flags, but without its disk.
    fs::remove_dir_all(site.path(C, "/var/lib/mini-raft")).expect("it goes");
    site.start(C, &format!("{} --new-cluster", Site::first_start(2)));
    site.nodes.until_logged(C, "`mini-raft recover` made");
    site.nodes.discard(C);
    // With their old directories, such nodes would be a majority of the old cluster, and take the writes of clients.
    site.start(B, &join.replace("mini-raft-new", "mini-raft"));
    assert!(!site.nodes.until_ended(B).success() && site.nodes.log(B).contains("has replaced this one"));
    let undisturbed = site.until(A, "a leader", |status| status.ready);
    assert!(undisturbed.voters == ["node-0"], "{undisturbed:?}");

    let mut new = site.client(&[A]);
    let stale = WriteCondition::Unchanged(format!("\"{tag}\""));
    assert_eq!(new.set("city", Bytes::from("Bergen"), &stale).block_on().expect("an answer"), None);
    let city = new.get("city", RequestedConsistency::Linearizable).block_on().expect("an answer");
    assert_eq!(city.expect("it is there").value, "Oslo");
    let refused = new.list("", 1, Some(&cursor)).block_on();
    assert_matches!(refused, Err(CallFailure::Refused(problem)) if problem.status == 410);
    let own = new.list("", 1, None).block_on().expect("a page").next_cursor;
    new.list("", 1, own.as_deref()).block_on().expect("the next page");
    assert_eq!(status_of(&mut site, "/v1/kv/city", &format!("If-None-Match: \"{tag}\"")), "200");
    assert_eq!(status_of(&mut site, &format!("/v1/watch?from={}", tag + 1), "Accept: */*"), "410");
    let watch = format!(
        "grep -q -m 1 lagged <(curl -sN -m 60 -H \"Authorization: Bearer $(cat client-token)\" \
         -H 'Last-Event-ID: {tag}' http://{A}:8000/v1/watch 2>/dev/null)"
    );
    site.done(A, &watch);

    grow(&mut site, &join, &saved);
    site.until_done(A, "mini-raft status");
    site.until_done(A, "mini-raft record --for 200ms --output recording.jsonl");
    let mut reader = Reader::new();
    for line in fs::read_to_string(site.path(A, "recording.jsonl")).expect("a recording").lines() {
        reader.line(line).expect("the page can read the large indexes");
    }
    let mut timeline = Timeline::of_record(Arc::new(reader.record().clone()));
    timeline.seek(Micros::MAX, &mut Vec::new());
    assert_eq!(timeline.present().checks().violations(), []);
}

#[test]
fn one_restarted_survivor_gives_a_new_cluster_with_all_its_writes() {
    let [recover, start, join] = job_from_survivor();
    let mut site = Site::with_cluster("");
    let acknowledged = write_until_noted(&mut site);
    MACHINES.iter().for_each(|machine| site.nodes.kill(machine));
    site.start(A, &Site::first_start(0));
    site.until(A, "a node without a leader", |status| status.last_index > 0);
    assert!(stderr(&site.run(A, &recover)).contains("Stop that node"));
    site.nodes.kill(A);
    let inside = site.run(A, "mini-raft recover /var/lib/mini-raft --data /var/lib/mini-raft/new");
    assert!(stderr(&inside).contains("never changes its source"), "{inside:?}");
    let full_disk = site.run(A, &format!("trap '' XFSZ; ulimit -f 8; {recover}"));
    assert!(!full_disk.status.success() && !site.path(A, "/var/lib/mini-raft-new").exists(), "{full_disk:?}");

    site.done(A, "cp -R /var/lib/mini-raft before");
    let text = site.done(A, &recover);
    assert!(text.contains("they were committed") && text.contains("did not get"), "{text}");
    site.done(A, "diff -r /var/lib/mini-raft before");
    site.start(A, &start);
    grow(&mut site, &join, &acknowledged);
}

#[test]
fn the_survivor_need_not_be_the_first_node() {
    let [recover, start, _] =
        job_from_survivor().map(|command| command.replace("node-0", "node-2").replace(A, C));
    let mut site = Site::with_cluster("");
    site.until(C, "a log", |status| status.ready && status.last_index > 0);
    MACHINES.iter().for_each(|machine| site.nodes.kill(machine));

    site.done(C, &recover);
    site.start(C, &start);
    site.until(C, "a cluster of one", |status| status.ready && status.voters == ["node-2"]);
}

#[test]
fn the_history_of_a_contradicted_node_can_be_compared_and_kept() {
    let [of_node, of_cluster] = manual::job("Contradicted entries");
    let [recover, start, _] = job_from_survivor();
    let mut site = Site::with_cluster("");
    let restart = |site: &mut Site, numbers: &[usize]| {
        numbers.iter().for_each(|number| site.start(MACHINES[*number], &Site::first_start(*number)));
    };
    for machine in [B, C] {
        site.nodes.kill(machine);
        site.done(machine, "cp -R /var/lib/mini-raft /var/lib/copy");
    }
    restart(&mut site, &[1, 2]);
    let acknowledged = write_until_noted(&mut site);
    MACHINES.iter().for_each(|machine| site.nodes.kill(machine));
    let term = json(&mut site, "mini-raft inspect /var/lib/mini-raft")["term"].as_u64().expect("a term");
    for machine in [B, C] {
        site.done(machine, "rm -r /var/lib/mini-raft && mv /var/lib/copy /var/lib/mini-raft");
    }
    restart(&mut site, &[1, 2]);
    // Only the leader of a later term contradicts.
    until("a leader of a later term", || {
        let is_later = site.until(B, "a leader", |status| status.ready).term > term;
        if !is_later {
            site.run(B, &format!("mini-raft transfer --url http://{B}:8000"));
        }
        is_later
    });
    restart(&mut site, &[0]);
    site.until(A, "a contradiction", |status| status.contradiction.is_some() && status.keys > 0);

    site.done(A, &of_node);
    site.until_done(A, &of_cluster);
    site.done(A, "grep -q writer/ node.json && ! grep -q writer/ cluster.json");
    // The status shows a contradiction before the disk has it.
    let record = site.path(A, "/var/lib/mini-raft/contradiction.json");
    until("the record of the contradiction", || record.exists());
    MACHINES.iter().for_each(|machine| site.nodes.kill(machine));
    assert!(site.done(A, &recover).contains("contradicted"));
    site.start(A, &start);
    acknowledged.assert_kept(site.client(&[A]));
}

#[test]
fn the_directories_of_released_versions_are_recovered() {
    let [recover, start, _] = job_from_survivor();
    for version in versions() {
        let mut site = Site::new();
        let disks = unpacked(version.join("cluster.tar.xz"));
        tar::Archive::new(&disks[..]).unpack(site.path(A, "")).expect("an archive");
        // As the manual says, the directory with the latest entry is chosen.
        let latest = ["data/node-0", "data/node-1"].into_iter().max_by_key(|dir| last_entry(&mut site, dir));
        site.done(A, &format!("mv {} /var/lib/mini-raft", latest.expect("a directory")));
        site.done(A, "mini-raft secret peer-secret && mini-raft secret client-token");
        site.done(A, &recover);
        site.start(A, &start);
        let list =
            format!("mini-raft list --url http://{A}:8000 --client-token-file client-token --timeout 60");
        assert_eq!(without_indexes(json(&mut site, &list)), without_indexes(keys_of(&version)));
    }
}
