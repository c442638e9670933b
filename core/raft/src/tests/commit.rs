use std::sync::Arc;

use super::cluster::Cluster;
use super::election::heartbeat;
use crate::*;

fn success(match_index: u64) -> Body {
    let outcome = AppendOutcome::Success { match_index: Index(match_index) };
    Body::AppendEntriesReply(AppendEntriesReply { round: 0, forgetful: None, outcome })
}

/// Returns a bench of five servers whose leader node-0 has appended an entry that reached nobody else.
fn lonely_leader(rule: Option<Rule>) -> Cluster {
    let mut cluster = Cluster::with(5, |_| {}, rule);
    cluster.elect(0);
    cluster.propose(0, "x");
    cluster.network.clear();
    cluster
}

/// §5.3: an entry is committed by the reply that completes a majority, not before.
#[test]
fn commit_needs_quorum_step_by_step() {
    let mut cluster = lonely_leader(None);
    cluster.facts[0].clear();
    cluster.inject(1, 0, 1, success(2));
    assert_eq!(cluster.node(0).commit_index(), Index(1));
    cluster.inject(1, 0, 1, success(2));
    assert_eq!(cluster.node(0).commit_index(), Index(1), "one follower counts once");
    let anew = |fact: &Fact| matches!(fact, Fact::Committed { .. });
    assert!(!cluster.has_fact(0, anew), "nothing is committed anew");
    cluster.facts[0].clear();
    cluster.inject(2, 0, 1, success(2));
    assert_eq!(cluster.node(0).commit_index(), Index(2));
    assert_eq!(cluster.commands(0), ["x"]);
    let holders = vec![NodeId(0), NodeId(1), NodeId(2)];
    let committed = Fact::Committed { from: Index(1), to: Index(2), holders, needed: 3 };
    assert!(cluster.has_fact(0, |fact| *fact == committed));

    let mut broken = lonely_leader(Some(Rule::CommitMajority));
    broken.inject(1, 0, 1, success(2));
    assert_eq!(broken.node(0).commit_index(), Index(2), "without the rule two of five commit");
}

/// §5.4.2, Figure 8: an entry of an old term is not committed by being on a majority, but only with an entry of the
/// leader's own term.
#[test]
fn commit_figure8_old_term_not_counted() {
    let leader = |rule: Option<Rule>| {
        let mut cluster = Cluster::with(5, |_| {}, rule);
        for id in 0..5 {
            cluster.start_with_log(id, 3, if id < 3 { &[1, 2] } else { &[1] });
        }
        cluster.time_out(0);
        // The no-op of term 4 is lost: the followers only confirm what they have.
        cluster.deliver_while(|message| !matches!(&message.body, Body::AppendEntries(_)));
        assert_eq!(cluster.node(0).role(), RoleName::Leader);
        cluster.inject(1, 0, 4, success(2));
        cluster.inject(2, 0, 4, success(2));
        cluster
    };
    let mut cluster = leader(None);
    assert_eq!(cluster.node(0).commit_index(), Index(0));
    assert!(cluster.has_fact(0, |fact| matches!(fact, Fact::OldTermNotCounted { .. })));
    cluster.inject(1, 0, 4, success(3));
    cluster.inject(2, 0, 4, success(3));
    assert_eq!(
        cluster.node(0).commit_index(),
        Index(3),
        "§5.4.2: an entry of its own term commits all before it"
    );

    assert_eq!(leader(Some(Rule::CommitOnlyCurrentTerm)).node(0).commit_index(), Index(2));
}

/// Figure 2, Leaders: match_index begins at 0, so that a leader alone commits nothing.
#[test]
fn commit_match_index_is_proven() {
    let elected = |rule: Option<Rule>| {
        let mut cluster = Cluster::with(3, |_| {}, rule);
        (0..3).for_each(|id| cluster.start_with_log(id, 1, &[1, 1]));
        cluster.time_out(0);
        cluster.deliver_while(|message| !matches!(&message.body, Body::AppendEntries(_)));
        let matched: Vec<u64> =
            cluster.node(0).progress().map(|(_, progress)| progress.match_index.0).collect();
        matched
    };
    assert_eq!(elected(None), [0, 0]);
    assert_eq!(elected(Some(Rule::MatchIsProven)), [3, 3], "without the rule it is assumed");
}

/// §5.3: a follower confirms only the entries that a message was compared with, not later ones in its log.
#[test]
fn commit_match_index_is_compared() {
    let confirmed = |rule: Option<Rule>| {
        let mut cluster = Cluster::with(3, |_| {}, rule);
        cluster.start_with_log(0, 2, &[1, 1, 1]);
        cluster.inject(1, 0, 2, heartbeat(EntryId::new(1, 1), 0));
        match cluster.take_messages_to(1).pop().map(|reply| reply.body) {
            Some(Body::AppendEntriesReply(reply)) => reply.outcome,
            other => panic!("not an answer to a heartbeat: {other:?}"),
        }
    };
    assert_eq!(confirmed(None), AppendOutcome::Success { match_index: Index(1) });
    let all = AppendOutcome::Success { match_index: Index(3) };
    assert_eq!(confirmed(Some(Rule::MatchIsCompared)), all, "without the rule its own tail counts");
}

/// Leader Completeness: an applied entry is never removed, not even if a message conflicts with it.
#[test]
fn commit_is_final() {
    let mut cluster = Cluster::new(3);
    cluster.elect(1);
    cluster.propose(1, "kept");
    cluster.deliver_all();
    cluster.heartbeat(1);
    let rewrite = Entry { term: Term(2), index: Index(2), payload: Payload::Noop };
    let request = AppendEntries {
        prev_log: EntryId::new(1, 1),
        entries: Arc::from([rewrite]),
        leader_commit: Index(2),
        round: 0,
    };
    cluster.inject(2, 0, 2, Body::AppendEntries(request));
    assert_eq!(cluster.terms(0), [1, 1]);
}

/// §5.3: an idle follower learns of the commit with the next heartbeat.
#[test]
fn commit_idle_follower_learns_within_heartbeat() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.propose(0, "a");
    cluster.deliver_all();
    assert_eq!(cluster.node(1).commit_index(), Index(1));
    cluster.heartbeat(0);
    assert_eq!(cluster.node(1).commit_index(), Index(2));
    cluster.facts[1].clear();
    cluster.heartbeat(0);
    assert!(!cluster.has_fact(1, |fact| matches!(fact, Fact::CommitLearnt { .. })), "it is learnt once");
}

/// Figure 2, Leaders: only a leader commits by counting copies. Not even the only voter of a cluster does so as a
/// follower.
#[test]
fn commit_is_counted_by_leaders_alone() {
    let mut cluster = Cluster::new(1);
    let entry = Entry { term: Term(1), index: Index(1), payload: Payload::Noop };
    let request = AppendEntries {
        prev_log: EntryId::ZERO,
        entries: Arc::from([entry]),
        leader_commit: Index(0),
        round: 0,
    };
    cluster.inject(1, 0, 1, Body::AppendEntries(request));
    assert_eq!((cluster.node(0).durable_index(), cluster.node(0).commit_index()), (Index(1), Index(0)));
}

/// Without `Rule::RemovedLeaderNotCounted`, a leader that is not removed still needs a majority.
#[test]
fn commit_needs_a_majority_where_only_removed_leaders_count_themselves() {
    let mut cluster = lonely_leader(Some(Rule::RemovedLeaderNotCounted));
    cluster.inject(1, 0, 1, success(2));
    assert_eq!(cluster.node(0).commit_index(), Index(1));
}

/// A proposal is answered when its command is applied, with the id of its entry.
#[test]
fn proposals_are_answered_with_their_entry() {
    let mut cluster = Cluster::new(3);
    assert_eq!(cluster.node(1).role(), RoleName::Follower);
    let refused = cluster.propose(1, "not here");
    let refusal = Refusal::NotLeader { leader: None };
    assert_eq!(cluster.answers[1], [Answer::ProposalRefused { proposal: refused, refusal }]);
    cluster.elect(0);
    let proposal = cluster.propose(0, "here");
    cluster.deliver_all();
    assert_eq!(cluster.answers[0], [Answer::Applied { proposal, entry: EntryId::new(1, 2) }]);
}

/// §5.1: without `Rule::VotesOfCurrentTerm`, a leader still ignores acknowledgements of old terms.
#[test]
fn commit_counts_no_acknowledgement_of_an_old_term() {
    let mut cluster = Cluster::without(3, Rule::VotesOfCurrentTerm);
    cluster.elect(0);
    cluster.elect(1);
    cluster.elect(0);
    cluster.propose(0, "x");
    cluster.network.clear();
    let last = cluster.node(0).log().last().index;
    cluster.inject(1, 0, 1, success(last.0));
    let installed = InstallSnapshotReply { round: 0, forgetful: None, match_index: last, next_offset: 0 };
    cluster.inject(2, 0, 1, Body::InstallSnapshotReply(installed));
    assert!(cluster.node(0).progress().all(|(_, progress)| progress.match_index < last));
    assert!(cluster.node(0).commit_index() < last);
}
