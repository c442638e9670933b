//! A copy never touches its original, and the nodes of a move find together: "A copy of the whole cluster" in
//! `docs/node-reference.md`.

use std::fs;

use super::members::{join, restart, until_voters};
use super::site::MACHINES;
use super::{Site, manual};
use crate::fixture::{copy_dir, until};

const NEW: [&str; 3] = ["10.0.1.1", "10.0.1.2", "10.0.1.3"];
const FOURTH: &str = "10.0.0.4";
const DATA: &str = "/var/lib/mini-raft";

/// A cluster whose three nodes are stopped, with an address book if `has_book`. Returns its name too.
fn stopped_cluster(has_book: bool) -> (Site, String) {
    let mut site = Site::with_cluster("");
    if has_book {
        site.start(FOURTH, &join("node-3", FOURTH, MACHINES[0]));
        site.nodes.until_logged(FOURTH, "the join is over");
        until("a removal", || {
            site.run(FOURTH, "mini-raft members --remove node-3");
            site.until(MACHINES[0], "a status", |_| true).voters.len() == 3
        });
        site.nodes.kill(FOURTH);
    }
    set(&mut site, MACHINES[0], "original");
    for machine in MACHINES {
        let identity = site.path(machine, DATA).join("identity.json");
        until("the identity on disk", || identity.exists());
    }
    let name = site.until(MACHINES[0], "a status", |_| true).cluster;
    site.nodes.kill_together(&MACHINES);
    (site, name)
}

/// Starts a node of "Move all nodes" on a machine, with a list of these machines.
fn start_with_list(site: &mut Site, name: &str, number: usize, machine: &str, list: &[&str]) {
    let list: Vec<_> =
        list.iter().enumerate().map(|(id, at)| format!("node-{id}=http://{at}:8000")).collect();
    let flags = format!("--cluster {name} --peers {} --advertise-url http://{machine}:8000", list.join(","));
    site.start(machine, &format!("{} {flags}", restart(&format!("node-{number}"))));
}

fn carry(site: &mut Site, from: &str, to: &str) {
    fs::rename(site.path(from, DATA), site.path(to, DATA)).expect("the directory moves");
}

fn set(site: &mut Site, machine: &str, value: &str) {
    site.until_done(machine, &format!("mini-raft set city {value} --url http://{machine}:8000"));
}

/// Checks the value in the store of each of these nodes.
fn assert_have(site: &mut Site, machines: &[&str], value: &str) {
    for machine in machines {
        site.until(machine, "a ready node", |status| status.ready);
        let get = format!("mini-raft get city --consistency stale --url http://{machine}:8000");
        until(&format!("{value} on {machine}"), || {
            site.run(machine, &get).stdout.starts_with(value.as_bytes())
        });
    }
}

#[test]
fn a_copy_that_names_a_node_of_its_original_grows_beside_it() {
    let (mut site, name) = stopped_cluster(true);
    for (number, machine) in MACHINES.into_iter().enumerate() {
        copy_dir(&site.path(machine, DATA), &site.path(NEW[number], DATA));
        site.start(machine, &restart(&format!("node-{number}")));
    }
    for (number, host) in NEW.into_iter().enumerate().take(2) {
        start_with_list(&mut site, &name, number, host, &[NEW[0], NEW[1], MACHINES[2]]);
    }
    site.until(NEW[0], "a leader", |status| status.ready);
    set(&mut site, NEW[0], "copy");
    site.start("10.0.1.5", &join("node-4", "10.0.1.5", NEW[0]));
    until_voters(&mut site, "10.0.1.5", &[0, 1, 2, 4]);
    site.until_done(NEW[0], "mini-raft transfer node-4 --url http://10.0.1.1:8000");
    site.nodes.until_logged(NEW[0], "have different --peers");
    site.nodes.until_logged("10.0.1.5", "have different --peers");

    assert_have(&mut site, &MACHINES, "original");
    set(&mut site, MACHINES[2], "later");
    assert_have(&mut site, &MACHINES, "later");
    assert_have(&mut site, &[NEW[0], NEW[1], "10.0.1.5"], "copy");
    let conflict = |machine| site.until(machine, "a status", |_| true).conflict;
    assert_eq!([MACHINES[2], NEW[0]].map(conflict), [None, None]);
}

#[test]
fn nodes_move_back_to_one_that_has_stayed_behind() {
    for has_book in [false, true] {
        let (mut site, name) = stopped_cluster(has_book);
        for number in 0..2 {
            carry(&mut site, MACHINES[number], NEW[number]);
            start_with_list(&mut site, &name, number, NEW[number], &NEW);
        }
        set(&mut site, NEW[0], "away");
        site.nodes.kill_together(&NEW[..2]);
        (0..2).for_each(|number| carry(&mut site, NEW[number], MACHINES[number]));
        (0..3).for_each(|number| start_with_list(&mut site, &name, number, MACHINES[number], &MACHINES));
        assert_have(&mut site, &MACHINES, "away");
    }
}

/// The corrected list replaces no address at the node whose own one was mistyped.
#[test]
fn one_list_corrects_a_mistyped_move_and_serves_for_a_lost_disk() {
    let (mut site, name) = stopped_cluster(false);
    for number in 0..3 {
        carry(&mut site, MACHINES[number], NEW[number]);
        start_with_list(&mut site, &name, number, NEW[number], &[NEW[0], NEW[1], "10.0.1.9"]);
    }
    set(&mut site, NEW[0], "mistyped");
    site.nodes.kill_together(&NEW);
    (0..3).for_each(|number| start_with_list(&mut site, &name, number, NEW[number], &NEW));
    assert_have(&mut site, &NEW, "mistyped");

    site.nodes.kill(NEW[2]);
    fs::remove_dir_all(site.path(NEW[2], DATA)).expect("the disk is lost");
    start_with_list(&mut site, &name, 2, NEW[2], &NEW);
    site.nodes.until_logged(NEW[2], "this node has lost its disk");
}

#[test]
fn a_node_that_has_missed_a_move_rejoins_with_the_new_list() {
    let (mut site, name) = stopped_cluster(false);
    carry(&mut site, MACHINES[1], FOURTH);
    site.start(MACHINES[0], &restart("node-0"));
    site.start(FOURTH, &format!("{} --advertise-url http://{FOURTH}:8000", restart("node-1")));
    site.nodes.until_logged(FOURTH, "the cluster knows this node at");
    set(&mut site, FOURTH, "moved");
    start_with_list(&mut site, &name, 2, MACHINES[2], &[MACHINES[0], FOURTH, MACHINES[2]]);
    assert_have(&mut site, &[MACHINES[2]], "moved");
}

#[test]
fn a_second_cluster_gets_the_same_data() {
    let mut site = Site::with_cluster("");
    set(&mut site, MACHINES[0], "original");
    let ([backup], [secret, recover, start]) =
        (manual::job("Back up"), manual::job("Make a second cluster with the same data"));
    site.until_done(MACHINES[0], &backup);
    site.done(NEW[0], &format!("{secret} && {recover}"));
    site.start(NEW[0], &start);
    assert_have(&mut site, &NEW[..1], "original");
    set(&mut site, NEW[0], "second");
    assert_have(&mut site, &MACHINES, "original");
}
