use std::assert_matches;
use std::collections::VecDeque;
use std::sync::Arc;

use super::cluster::Cluster;
use crate::time::Micros;
use crate::*;

fn install(last_included: EntryId) -> Body {
    Body::InstallSnapshot(InstallSnapshot {
        last_included,
        configuration: Arc::new(Configuration::of_size(3)),
        offset: 0,
        data: Arc::from(*b"state"),
        done: true,
        round: 0,
    })
}

/// §7: a snapshot replaces the log up to its last included entry, also on disk.
#[test]
fn test_snapshot_creation() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.propose(0, "a");
    cluster.deliver_all();
    cluster.snapshot(0);
    assert_eq!(cluster.node(0).log().snapshot_id(), EntryId::new(1, 2));
    assert_eq!(cluster.node(0).log().first_index(), Index(3));
    assert_eq!(cluster.node(0).snapshot().map(|it| it.last_included), Some(EntryId::new(1, 2)));
    assert!(cluster.disks[0].durable.entries.is_empty());
    cluster.propose(0, "b");
    cluster.deliver_all();
    cluster.crash(0);
    cluster.start(0);
    assert_eq!(cluster.restored[0].as_ref().map(|s| s.last_included), Some(EntryId::new(1, 2)));
    assert_eq!(cluster.node(0).last_applied(), Index(2));
    assert_eq!(cluster.node(0).log().last(), EntryId::new(1, 3));
}

/// §7: a follower that was cut off with a full window also gets the snapshot, if the entries that it needs next are
/// compacted.
#[test]
fn snapshot_to_follower_with_full_window() {
    let mut cluster = Cluster::with(3, |config| (config.max_inflight, config.check_quorum) = (2, false), []);
    cluster.elect(0);
    cluster.isolate(2);
    for command in ["a", "b", "c", "d", "e"] {
        cluster.propose(0, command);
        cluster.deliver_all();
    }
    cluster.snapshot(0);
    cluster.heal();
    for _ in 0..3 {
        cluster.heartbeat(0);
    }
    assert_eq!(cluster.node(2).log().last(), EntryId::new(1, 6));
}

/// Returns a bench whose leader node-0 has a snapshot of its whole log, which node-2 lacks.
pub(super) fn behind_a_snapshot(mut cluster: Cluster) -> Cluster {
    cluster.elect(0);
    cluster.isolate(2);
    cluster.propose(0, "a");
    cluster.deliver_all();
    cluster.snapshot(0);
    cluster.heal();
    cluster
}

/// §7: a snapshot that was lost is sent again.
#[test]
fn snapshot_lost_is_sent_again() {
    let mut cluster = behind_a_snapshot(Cluster::with(3, |config| config.check_quorum = false, []));
    let mut lost = 0;
    for _ in 0..8 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_while(|message| {
            let lose = matches!(message.body, Body::InstallSnapshot(_)) && lost == 0;
            lost += u32::from(lose);
            !lose
        });
    }
    assert_eq!(lost, 1);
    assert_eq!(cluster.node(2).log().snapshot_id(), EntryId::new(1, 2));
}

/// A follower that returns gets the newest snapshot at once, not first the older one that the leader was sending when
/// it left.
#[test]
fn snapshot_to_returning_follower_is_the_newest() {
    let mut cluster = Cluster::with(3, |config| (config.max_inflight, config.check_quorum) = (1, false), []);
    cluster.elect(0);
    cluster.isolate(2);
    for command in ["a", "b", "c", "d"] {
        cluster.propose(0, command);
        cluster.deliver_all();
        cluster.snapshot(0);
        cluster.heartbeat(0);
    }
    assert!(cluster.has_fact(0, |fact| matches!(fact, Fact::SnapshotSent { .. })), "while it is away");
    let newest = cluster.node(0).log().snapshot_id();
    cluster.heal();
    let mut got = Vec::new();
    for _ in 0..8 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_while(|message| {
            if let Body::InstallSnapshot(install) = &message.body {
                got.push(install.last_included);
            }
            true
        });
    }
    assert_eq!(got, [newest]);
}

/// This is also so if the follower had acknowledged a part of the older snapshot.
#[test]
fn snapshot_to_returning_follower_is_the_newest_though_it_has_a_part_of_another() {
    let mut cluster = behind_a_snapshot(Cluster::with(
        3,
        |config| (config.snapshot_chunk_bytes, config.check_quorum) = (1, false),
        [],
    ));
    let older = cluster.node(0).log().snapshot_id();
    let mut chunks = 0;
    for _ in 0..8 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_while(|message| {
            let is_chunk = matches!(message.body, Body::InstallSnapshot(_));
            chunks += u32::from(is_chunk);
            !is_chunk || chunks == 1
        });
    }
    assert!(chunks >= 2, "the first was acknowledged");
    cluster.isolate(2);
    cluster.propose(0, "b");
    cluster.deliver_all();
    cluster.snapshot(0);
    let newest = cluster.node(0).log().snapshot_id();
    assert!(newest.index > older.index);
    cluster.heal();
    let mut got = Vec::new();
    for _ in 0..40 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_while(|message| {
            if let Body::InstallSnapshot(install) = &message.body {
                got.push(install.last_included);
            }
            true
        });
    }
    assert!(got.iter().all(|last_included| *last_included == newest), "{newest}: {got:?}");
    assert_eq!(cluster.node(2).log().snapshot_id(), newest);
}

/// Figure 13, rule 5: a snapshot that is not newer than what is committed changes nothing.
#[test]
fn snapshot_never_goes_back() {
    let receive = |rule: Option<Rule>| {
        let mut cluster = Cluster::with(3, |_| {}, rule);
        cluster.elect(1);
        cluster.propose(1, "a");
        cluster.propose(1, "b");
        cluster.deliver_all();
        cluster.heartbeat(1);
        cluster.inject(1, 0, 1, install(EntryId::new(1, 2)));
        cluster.node(0).last_applied()
    };
    assert_eq!(receive(None), Index(3));
    assert_eq!(receive(Some(Rule::SnapshotNeverGoesBack)), Index(2), "without the rule the state goes back");
}

/// A snapshot is acknowledged once it is on stable storage; before that a crash leaves the old state.
#[test]
fn snapshot_crash_before_it_is_durable() {
    let mut cluster = Cluster::new(3);
    cluster.start_with_log(0, 2, &[1]);
    cluster.disks[0].slow = true;
    cluster.inject(1, 0, 2, install(EntryId::new(2, 5)));
    assert!(cluster.take_messages_to(1).is_empty());
    cluster.crash(0);
    cluster.start(0);
    assert_eq!(cluster.node(0).log().last(), EntryId::new(1, 1));
    cluster.inject(1, 0, 2, install(EntryId::new(2, 5)));
    cluster.sync(0);
    assert_eq!(cluster.take_messages_to(1).len(), 1);
    cluster.crash(0);
    cluster.start(0);
    assert_eq!(cluster.node(0).log().last(), EntryId::new(2, 5));
}

/// The node ignores a snapshot at an index that is not applied, not newer than its last one, or not in the log.
#[test]
fn a_snapshot_of_unapplied_entries_is_refused() {
    let mut cluster = Cluster::new(3);
    cluster.start_with_log(0, 1, &[1, 1]);
    for index in [2, 9, 0] {
        cluster.step(0, Input::SnapshotTaken { index: Index(index), data: Arc::from([]) });
        assert_eq!(cluster.node(0).log().snapshot_id(), EntryId::ZERO);
    }
}

/// §5.1: a leader of an old term learns the current one from the reply to its snapshot, which the follower does not
/// install.
#[test]
fn snapshot_of_an_old_term_tells_its_sender_the_current_one() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.elect(1);
    cluster.inject(0, 2, 1, install(EntryId::new(1, 9)));
    assert!(cluster.restored[2].is_none());
    assert_eq!(cluster.node(2).leader(), Some(NodeId(1)));
    let answers = cluster.take_messages_to(0);
    let [answer] = &answers[..] else { panic!("one answer, not {answers:?}") };
    assert_eq!(answer.term, Term(2));
    let Body::InstallSnapshotReply(reply) = &answer.body else { panic!("not {answer:?}") };
    assert_eq!((reply.match_index, reply.next_offset), (Index::ZERO, 0), "nothing is acknowledged");
}

/// Figure 2: a follower does not install a snapshot that is not newer, and acknowledges it once its term is on stable
/// storage.
#[test]
fn snapshot_that_is_not_newer_is_acknowledged_when_the_term_is_durable() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.propose(0, "kept");
    cluster.deliver_all();
    cluster.heartbeat(0);
    assert_eq!(cluster.node(2).commit_index(), Index(2));
    cluster.disks[2].slow = true;
    cluster.inject(1, 2, 7, install(EntryId::new(1, 1)));
    assert!(cluster.network.is_empty(), "term 7 is not on the disk yet");
    cluster.sync(2);
    let answers = cluster.take_messages_to(1);
    let [answer] = &answers[..] else { panic!("one answer, not {answers:?}") };
    assert_eq!(answer.term, Term(7));
    let Body::InstallSnapshotReply(reply) = &answer.body else { panic!("not {answer:?}") };
    assert_eq!(reply.match_index, Index(2));
    assert!(cluster.restored[2].is_none());
    assert_eq!(cluster.commands(2), ["kept"]);
}

/// Figure 2, AppendEntries 2, with a snapshot: entries before its end are committed and match every leader; its last
/// entry is compared by its term, and entries after it as usual.
#[test]
fn the_last_entry_of_a_snapshot_can_be_prev_log() {
    let outcome = |prev_log: EntryId, first: u64| {
        let mut cluster = Cluster::new(3);
        cluster.start_with_log(0, 2, &[1, 1]);
        cluster.inject(1, 0, 2, install(EntryId::new(2, 5)));
        cluster.network.clear();
        let entry = |index| Entry {
            term: if index <= 3 { Term(1) } else { Term(2) },
            index: Index(index),
            payload: Payload::Noop,
        };
        let entries = (first..=6).map(entry).collect();
        let request = AppendEntries::new(prev_log, entries, Index(0));
        cluster.inject(1, 0, 2, Body::AppendEntries(request));
        match cluster.take_messages_to(1).pop().expect("an answer").body {
            Body::AppendEntriesReply(reply) => reply.outcome,
            other => panic!("not an answer to an append: {other:?}"),
        }
    };
    let success = AppendOutcome::Success { match_index: Index(6) };
    assert_eq!(outcome(EntryId::new(1, 3), 4), success);
    assert_eq!(outcome(EntryId::new(2, 5), 6), success);
    assert_matches!(outcome(EntryId::new(1, 5), 6), AppendOutcome::Failure { .. });
}

/// Figure 13, rule 7: if the log ends at the same index as the snapshot that replaces it, no later entry needs to be
/// truncated.
#[test]
fn snapshot_at_the_end_of_the_log_cuts_nothing() {
    let cut = |terms: &[u64]| {
        let mut cluster = Cluster::new(3);
        cluster.start_with_log(0, 2, terms);
        cluster.disks[0].slow = true;
        cluster.inject(1, 0, 2, install(EntryId::new(2, 2)));
        cluster.disks[0].queue.iter().find_map(|write| write.truncate_from)
    };
    assert_eq!(cut(&[1, 1]), None);
    assert_eq!(cut(&[1, 1, 1]), Some(Index(3)));
}

/// §7: a follower that lacks the start of the log gets the snapshot, even while the log has no entry after it.
#[test]
fn snapshot_to_lagging_follower_while_nothing_follows_it() {
    let lagging = |rule: Option<Rule>| {
        let mut cluster = behind_a_snapshot(Cluster::with(3, |_| {}, rule));
        (0..5).for_each(|_| cluster.heartbeat(0));
        assert!(cluster.node(0).deadline() > cluster.now, "time goes on");
        cluster
    };
    assert_eq!(lagging(None).node(2).log().snapshot_id(), EntryId::new(1, 2));
    let mut cluster = lagging(Some(Rule::SnapshotForLackingStart));
    assert_eq!(cluster.node(2).log().snapshot_id(), EntryId::ZERO, "without the rule it waits");
    cluster.propose(0, "b");
    (0..5).for_each(|_| cluster.heartbeat(0));
    assert_eq!(cluster.commands(2), ["b"], "until somebody asks for something");
}

/// §7: the leader keeps its log for a follower that is catching up, but not for one that does not answer. If it
/// compacted as fast as it sends snapshots, the follower would get one snapshot after the other, and never an entry.
#[test]
fn snapshot_waits_for_a_follower_that_needs_the_log() {
    let mut cluster = behind_a_snapshot(Cluster::with(3, |config| config.check_quorum = false, []));
    cluster.propose_all(0, &["b", "c", "d"]);
    cluster.deliver_while(|message| message.to.0 != 2);
    assert_eq!(cluster.node(0).entries_to_compact(), 3);
    assert!(!cluster.node(0).log_is_needed(), "node-2 has not answered for long");
    cluster.pass(Micros::from_millis(50));
    cluster.deliver_while(|message| !matches!(message.body, Body::InstallSnapshot(_)));
    assert!(cluster.node(0).log_is_needed(), "node-2 is getting a snapshot, and needs what follows it");
    assert!(!cluster.node(1).log_is_needed(), "a follower has nobody to wait for");
    cluster.now += cluster.node(0).config().election_timeout_max;
    cluster.step(0, Input::TimerCheck);
    assert!(!cluster.node(0).log_is_needed(), "node-2 has not answered for a whole election timeout");
    (0..4).for_each(|_| cluster.heartbeat(0));
    assert!(!cluster.node(0).log_is_needed(), "it has everything");
}

/// A distant follower needs a snapshot of a hundred chunks, and clients write three commands in each round trip. One
/// snapshot is enough.
#[test]
fn snapshot_of_many_parts_ends_while_clients_write() {
    let mut cluster = Cluster::with(3, |config| config.snapshot_chunk_bytes = 1, []);
    cluster.elect(0);
    cluster.isolate(2);
    cluster.propose(0, "a");
    cluster.deliver_all();
    let compact = |cluster: &mut Cluster| {
        let index = cluster.node(0).last_applied();
        cluster.step(0, Input::SnapshotTaken { index, data: vec![0; 100].into() });
    };
    compact(&mut cluster);
    cluster.heal();
    let mut on_its_way = Vec::new();
    for _ in 0..200 {
        cluster.pass(Micros::from_millis(10));
        std::mem::take(&mut on_its_way)
            .into_iter()
            .for_each(|message| cluster.step(2, Input::Message(message)));
        for _ in 0..3 {
            cluster.propose(0, "x");
        }
        cluster.deliver_while(|message| {
            let far = message.to.0 == 2;
            on_its_way.extend(far.then(|| message.clone()));
            !far
        });
        if cluster.node(0).entries_to_compact() >= 10 && !cluster.node(0).log_is_needed() {
            compact(&mut cluster);
        }
    }
    assert_eq!(snapshots_sent(&cluster), 1);
    let (leader, follower) = (cluster.node(0).last_applied(), cluster.node(2).last_applied());
    assert!(leader.0 > 500 && follower.0 + 10 > leader.0, "{follower} of {leader}");
}

/// A slow link loses nothing, but needs twice the minimum election timeout for one chunk. Repeated chunks delay later
/// messages there, so their number must not grow.
#[test]
fn a_leader_does_not_flood_a_slow_link_with_snapshot_chunks() {
    let mut cluster = behind_a_snapshot(Cluster::with(3, |config| config.snapshot_chunk_bytes = 1, []));
    let a_part = cluster.node(0).config().election_timeout_min.0 * 2;
    let (mut link, mut free_at, mut sent) = (VecDeque::new(), cluster.now, 0);
    for _ in 0..2_000 {
        cluster.pass(Micros::from_millis(10));
        cluster.deliver_while(|message| {
            let slow = message.to.0 == 2;
            sent += u32::from(matches!(message.body, Body::InstallSnapshot(_)));
            link.extend(slow.then(|| message.clone()));
            !slow
        });
        while cluster.now >= free_at
            && let Some(message) = link.pop_front()
        {
            if matches!(message.body, Body::InstallSnapshot(_)) {
                free_at = cluster.now + Micros(a_part);
            }
            cluster.step(2, Input::Message(message));
        }
    }
    assert!(cluster.restored[2].is_some() && sent < 30, "{sent} messages for ten parts");
}

fn snapshots_sent(cluster: &Cluster) -> usize {
    cluster.facts[0].iter().filter(|fact| matches!(fact, Fact::SnapshotSent { .. })).count()
}

/// Equal snapshots of several servers can share their memory in a checkpoint.
#[test]
fn equal_snapshots_of_two_servers_share_memory() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.propose(0, "a");
    cluster.deliver_all();
    cluster.heartbeat(0);
    cluster.snapshot(0);
    cluster.snapshot(1);
    let [one, mut other] = [0, 1].map(|id| cluster.node(id).clone());
    let is_one = |other: &Node<Switchable>| Arc::ptr_eq(one.snapshot().unwrap(), other.snapshot().unwrap());
    assert!(!is_one(&other));
    other.share_log_with(one.log());
    assert!(is_one(&other));
}

/// The leader of the current term may be the same server, and would count the round for this term.
#[test]
fn the_refusal_of_an_old_terms_snapshot_confirms_no_round() {
    let mut cluster = Cluster::new(3);
    cluster.start_with_log(1, 3, &[1]);
    cluster.inject(0, 1, 2, whole_snapshot_of_term_2());
    let reply = cluster.take_messages_to(0).pop().expect("a refusal");
    assert_matches!(reply.body, Body::InstallSnapshotReply(InstallSnapshotReply { round: 0, .. }));
}

#[test]
fn a_snapshot_replaces_the_entries_that_the_driver_has_not_applied() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    let proposal = cluster.propose(0, "covered");
    let append = cluster.take_messages_to(1).remove(0);
    cluster.step(1, Input::Message(append));
    let acknowledgement = cluster.take_messages_to(0).remove(0);
    let now = cluster.now;
    let mut out = Output::default();
    cluster.node_mut(0).step(now, Input::Message(acknowledgement), &mut out);
    assert_eq!(out.apply.len(), 1);

    let snapshot =
        Message { from: NodeId(1), to: NodeId(0), term: Term(2), body: whole_snapshot_of_term_2() };
    cluster.node_mut(0).step(now, Input::Message(snapshot), &mut out);
    assert!(out.restore.is_some() && out.apply.is_empty());
    assert_eq!(out.answers, [Answer::ProposalUnknown { proposal }]);
}

fn whole_snapshot_of_term_2() -> Body {
    Body::InstallSnapshot(InstallSnapshot {
        last_included: EntryId::new(2, 5),
        configuration: Arc::new(Configuration::of_size(3)),
        offset: 0,
        data: Arc::from(*b"state"),
        done: true,
        round: 7,
    })
}
