//! Tests of causes and effects in real runs.

use std::assert_matches;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{ClientSetup, Mix, Setup};
use mini_raft_sim::kv::ClientId;

use super::*;
use crate::test_support::test_run::{TestRun, other_than};
use crate::text;

fn find(sample: &TestRun, is_it: impl Fn(&EventKind) -> bool) -> &Event {
    sample.events.iter().rev().find(|event| is_it(&event.kind)).expect("it has happened")
}

/// The chain leads from the new leader back to the clock: votes, the requests for them, pre-votes, the election
/// timeout.
#[test]
fn an_election_goes_back_to_a_timer() {
    let (sample, leader) = TestRun::with_leader();
    let won =
        find(&sample, |kind| matches!(kind, EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, .. })));
    let chain = chain(sample.past(), won);
    assert_eq!(chain.root, RootCause::Timer);
    let facts: Vec<String> = chain
        .events
        .iter()
        .filter(|event| matches!(event.kind, EventKind::Fact(_)))
        .map(|event| text::event(event))
        .collect();
    let parts = [
        "becomes the leader of term 1",
        "counts the vote",
        "votes for",
        "becomes a candidate in term 1",
        "counts the pre-vote",
        "would vote for",
        "becomes a pre-candidate",
        "has not heard from a leader",
    ];
    for (fact, part) in facts.iter().zip(parts) {
        assert!(fact.contains(part), "{part}: {facts:?}");
    }
    assert_eq!(facts.len(), parts.len(), "{facts:?}");
    let first = chain.events.last().expect("it has a beginning");
    assert_eq!(first.node, Some(leader));
}

/// The causes of an election are all votes of the majority, and through them the nodes that gave them.
#[test]
fn a_majority_rests_on_each_of_its_answers() {
    let (sample, leader) = TestRun::with_leader();
    let won =
        find(&sample, |kind| matches!(kind, EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, .. })));
    let counted = |event: &&&Event| matches!(event.kind, EventKind::Fact(Fact::VoteCounted { .. }));
    let contributors = contributing_events(sample.past(), won);
    assert_eq!(contributors.iter().filter(counted).count(), 3, "three votes: {contributors:?}");
    let view = causes_view(sample.past(), won.seq);
    assert!(view.spans.len() >= 3 && view.spans.contains_key(&leader.0), "{view:?}");
    let voters: Vec<u32> =
        view.links_used.iter().filter(|(_, to)| *to == leader.0).map(|(from, _)| *from).collect();
    assert!(voters.len() >= 2, "{view:?}");
    assert_eq!(view.mark(won.seq), Some("self"));
    assert!(view.events.iter().all(|event| *event < won.seq && view.mark(*event) == Some("cause")));
    assert_eq!(view.mark(won.seq + 1), None);
}

/// An applied entry leads back to the request of a client, by way of the disks of a majority.
#[test]
fn an_applied_entry_goes_back_to_a_client() {
    let (sample, leader) = TestRun::with_entry();
    let follower = other_than(leader, 1);
    let applied = sample
        .events
        .iter()
        .rev()
        .find(|event| event.node == Some(follower) && matches!(event.kind, EventKind::Apply { .. }))
        .expect("it is applied");
    let chain = chain(sample.past(), applied);
    assert_matches!(chain.root, RootCause::Client | RootCause::Person, "{:?}", chain.events.last());
    let has = |is_it: fn(&EventKind) -> bool| chain.events.iter().any(|event| is_it(&event.kind));
    assert!(has(|kind| matches!(kind, EventKind::Fact(Fact::CommitLearnt { .. }))));
    let committed = find(&sample, |kind| matches!(kind, EventKind::Fact(Fact::Committed { .. })));
    let view = causes_view(sample.past(), committed.seq);
    let is_lit = |is_it: fn(&EventKind) -> bool| {
        view.events.iter().any(|seq| sample.past().event(*seq).is_some_and(|event| is_it(&event.kind)))
    };
    assert!(is_lit(|kind| matches!(kind, EventKind::Invoke { .. })));
    let syncs = view.events.iter().filter_map(|seq| sample.past().event(*seq));
    let syncs = syncs.filter(|event| matches!(event.kind, EventKind::Sync { .. })).count();
    assert!(syncs >= 3, "a majority has it on disk: {syncs}");
    let EventKind::Fact(Fact::Committed { to, .. }) = committed.kind else {
        unreachable!("it was looked for")
    };
    let logs = view.entries.iter().filter(|(_, first, last)| (*first..=*last).contains(&to.0));
    let mut logs: Vec<u32> = logs.map(|(node, ..)| *node).collect();
    logs.dedup();
    assert!(
        logs.len() >= 3 && logs.contains(&leader.0),
        "the entry is lit in the logs of a majority: {view:?}"
    );
    let (first, last) = view.span().expect("it took time");
    assert!(first < last && last == committed.at.0, "{view:?}");
}

/// Each effect of an event has that event among its causes.
#[test]
fn each_effect_of_an_event_names_that_event_as_its_cause() {
    let (mut sample, _) = TestRun::with_leader();
    sample.set("city", "Oslo");
    sample.run_for(100);
    let mut seen = 0;
    for event in &sample.events {
        for effect in effects(sample.past(), event, 100) {
            seen += 1;
            let causes = contributing_events(sample.past(), effect);
            assert!(causes.iter().any(|cause| cause.seq == event.seq), "{event:?} {effect:?}");
            assert!(effect.seq > event.seq);
        }
    }
    assert!(seen > 100, "{seen}");
}

/// The causes of a message lost on a cut link are its sending and the cut. The message is an effect of the cut.
#[test]
fn a_lost_message_blames_what_cut_its_link() {
    let (mut sample, leader) = TestRun::with_leader();
    let other = other_than(leader, 1);
    sample.command(Command::Cut { from: Target::Node(leader), to: Target::Node(other), both: false });
    sample.run_for(200);
    let lost = find(&sample, |kind| matches!(kind, EventKind::Drop { why: DropReason::Cut, .. }));
    let kinds: Vec<&EventKind> =
        contributing_events(sample.past(), lost).iter().map(|event| &event.kind).collect();
    assert_matches!(kinds[..], [EventKind::Send { .. }, EventKind::Fault(_)]);
    let cut = find(&sample, |kind| matches!(kind, EventKind::Fault(Command::Cut { .. })));
    assert!(effects(sample.past(), cut, 100).iter().any(|effect| effect.seq == lost.seq));
    assert_eq!(cut_of(sample.past(), leader, other).map(|event| event.seq), Some(cut.seq));
    assert_eq!(cut_of(sample.past(), other, leader), None);
}

/// The crash of the receiver is a cause of the loss of a message.
#[test]
fn a_message_to_a_crashed_node_blames_the_crash() {
    let (mut sample, leader) = TestRun::with_leader();
    let other = other_than(leader, 2);
    sample.crash(other);
    sample.run_for(200);
    let lost = find(&sample, |kind| matches!(kind, EventKind::Drop { why: DropReason::Down, .. }));
    let crash = find(&sample, |kind| matches!(kind, EventKind::Crash { .. }));
    assert!(contributing_events(sample.past(), lost).iter().any(|cause| cause.seq == crash.seq));
}

#[test]
fn a_chain_ends_where_the_past_is_forgotten() {
    let (mut sample, _) = TestRun::with_leader();
    sample.run_for(500);
    let kept = sample.events.split_off(sample.events.len() - 40);
    sample.events = kept;
    sample.important = Default::default();
    let cut_off = sample.events.iter().find(|event| event.cause.is_some()).expect("most have a cause");
    let chain = chain(sample.past(), cut_off);
    assert_eq!(chain.root, RootCause::Forgotten);
    assert_eq!(causes_view(sample.past(), 0), CausesView::default());
}

/// In busy worlds with losses, every chain ends, its event numbers decrease, and the number of highlighted events is
/// limited.
#[test]
fn every_chain_goes_back_in_time_and_ends() {
    for seed in 0..6 {
        let mut setup = Setup { seed, ..Setup::default() };
        setup.network.loss = 0.05;
        setup.clients.push(ClientSetup {
            id: ClientId::new("c1"),
            every: Micros::from_millis(40),
            mix: Mix::default(),
            keys: 3,
        });
        let mut sample = TestRun::new(setup);
        sample.run_for(1_500);
        for event in sample.events.iter().step_by(17) {
            let chain = chain(sample.past(), event);
            assert!(chain.events.windows(2).all(|pair| pair[1].seq < pair[0].seq), "seed {seed}: {chain:?}");
            assert!(!matches!(chain.root, RootCause::Forgotten), "seed {seed}: all is remembered: {event:?}");
            assert!(causes_view(sample.past(), event.seq).events.len() < EVENTS_MAX);
        }
    }
}

/// Each vote of the majority led to the victory, not only the last one.
#[test]
fn a_vote_led_to_the_victory_for_which_it_was_counted() {
    let (sample, _) = TestRun::with_leader();
    let is_second = |kind: &EventKind| {
        matches!(kind, EventKind::Fact(Fact::VoteCounted { pre_vote: false, votes: 2, .. }))
    };
    let victory = |event: &&Event| {
        matches!(event.kind, EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, .. }))
    };
    assert!(effects(sample.past(), find(&sample, is_second), 10).iter().any(victory));
}
