use std::sync::Arc;

use super::bench::Bench;
use super::election::heartbeat;
use crate::*;

fn success(match_index: u64) -> Body {
    let outcome = AppendOutcome::Success { match_index: Index(match_index) };
    Body::AppendEntriesReply(AppendEntriesReply { round: 0, forgetful: None, outcome })
}

/// Returns a bench of five servers whose leader node-0 has appended an entry that reached nobody else.
fn lonely_leader(rule: Option<Rule>) -> Bench {
    let mut bench = Bench::with(5, |_| {}, rule);
    bench.elect(0);
    bench.propose(0, "x");
    bench.network.clear();
    bench
}

/// §5.3: an entry is committed by the reply that completes a majority, not before.
#[test]
fn commit_needs_quorum_step_by_step() {
    let mut bench = lonely_leader(None);
    bench.facts[0].clear();
    bench.inject(1, 0, 1, success(2));
    assert_eq!(bench.node(0).commit_index(), Index(1));
    bench.inject(1, 0, 1, success(2));
    assert_eq!(bench.node(0).commit_index(), Index(1), "one follower counts once");
    let anew = |fact: &Fact| matches!(fact, Fact::Committed { .. });
    assert!(!bench.has_fact(0, anew), "nothing is committed anew");
    bench.facts[0].clear();
    bench.inject(2, 0, 1, success(2));
    assert_eq!(bench.node(0).commit_index(), Index(2));
    assert_eq!(bench.commands(0), ["x"]);
    let holders = vec![NodeId(0), NodeId(1), NodeId(2)];
    let committed = Fact::Committed { from: Index(1), to: Index(2), holders, needed: 3 };
    assert!(bench.has_fact(0, |fact| *fact == committed));

    let mut broken = lonely_leader(Some(Rule::CommitMajority));
    broken.inject(1, 0, 1, success(2));
    assert_eq!(broken.node(0).commit_index(), Index(2), "without the rule two of five commit");
}

/// §5.4.2, Figure 8: an entry of an old term is not committed by being on a majority, but only with an entry of the
/// leader's own term.
#[test]
fn commit_figure8_old_term_not_counted() {
    let leader = |rule: Option<Rule>| {
        let mut bench = Bench::with(5, |_| {}, rule);
        for id in 0..5 {
            bench.start_with_log(id, 3, if id < 3 { &[1, 2] } else { &[1] });
        }
        bench.time_out(0);
        // The no-op of term 4 is lost: the followers only confirm what they have.
        bench.deliver_while(|message| !matches!(&message.body, Body::AppendEntries(_)));
        assert_eq!(bench.node(0).role(), RoleName::Leader);
        bench.inject(1, 0, 4, success(2));
        bench.inject(2, 0, 4, success(2));
        bench
    };
    let mut bench = leader(None);
    assert_eq!(bench.node(0).commit_index(), Index(0));
    assert!(bench.has_fact(0, |fact| matches!(fact, Fact::OldTermNotCounted { .. })));
    bench.inject(1, 0, 4, success(3));
    bench.inject(2, 0, 4, success(3));
    assert_eq!(
        bench.node(0).commit_index(),
        Index(3),
        "§5.4.2: an entry of its own term commits all before it"
    );

    assert_eq!(leader(Some(Rule::CommitOnlyCurrentTerm)).node(0).commit_index(), Index(2));
}

/// Figure 2, Leaders: match_index begins at 0, so that a leader alone commits nothing.
#[test]
fn commit_match_index_is_proven() {
    let elected = |rule: Option<Rule>| {
        let mut bench = Bench::with(3, |_| {}, rule);
        (0..3).for_each(|id| bench.start_with_log(id, 1, &[1, 1]));
        bench.time_out(0);
        bench.deliver_while(|message| !matches!(&message.body, Body::AppendEntries(_)));
        let matched: Vec<u64> =
            bench.node(0).progress().map(|(_, progress)| progress.match_index.0).collect();
        matched
    };
    assert_eq!(elected(None), [0, 0]);
    assert_eq!(elected(Some(Rule::MatchIsProven)), [3, 3], "without the rule it is assumed");
}

/// §5.3: a follower confirms only the entries that a message was compared with, not later ones in its log.
#[test]
fn commit_match_index_is_compared() {
    let confirmed = |rule: Option<Rule>| {
        let mut bench = Bench::with(3, |_| {}, rule);
        bench.start_with_log(0, 2, &[1, 1, 1]);
        bench.inject(1, 0, 2, heartbeat(EntryId::new(1, 1), 0));
        match bench.take_messages_to(1).pop().map(|reply| reply.body) {
            Some(Body::AppendEntriesReply(reply)) => reply.outcome,
            other => panic!("not an answer to a heartbeat: {other:?}"),
        }
    };
    assert_eq!(confirmed(None), AppendOutcome::Success { match_index: Index(1) });
    let all = AppendOutcome::Success { match_index: Index(3) };
    assert_eq!(confirmed(Some(Rule::MatchIsCompared)), all, "without the rule its own tail counts");
}

/// Figure 2, AppendEntries 5: a follower commits no further than the leader has verified its log.
#[test]
fn commit_follower_bounded_by_match() {
    let follower = |rule: Option<Rule>| {
        let mut bench = Bench::with(3, |_| {}, rule);
        bench.start_with_log(0, 2, &[1, 2, 2]);
        let request = AppendEntries {
            prev_log: EntryId::new(1, 1),
            entries: Arc::from([]),
            leader_commit: Index(3),
            round: 0,
        };
        bench.inject(1, 0, 3, Body::AppendEntries(request));
        bench.node(0).commit_index()
    };
    assert_eq!(follower(None), Index(1));
    assert_eq!(follower(Some(Rule::FollowerCommitBounded)), Index(3), "without the rule its own tail counts");
}

/// §5.3: the commit index never goes back, whatever an old message says.
#[test]
fn commit_index_never_regresses() {
    let mut bench = Bench::new(3);
    bench.elect(1);
    bench.propose(1, "a");
    bench.deliver_all();
    bench.heartbeat(1);
    assert_eq!(bench.node(0).commit_index(), Index(2));
    let request = AppendEntries {
        prev_log: EntryId::new(1, 1),
        entries: Arc::from([]),
        leader_commit: Index(1),
        round: 0,
    };
    bench.inject(1, 0, 1, Body::AppendEntries(request));
    assert_eq!(bench.node(0).commit_index(), Index(2));
}

/// Leader Completeness: an applied entry is never removed, not even if a message conflicts with it.
#[test]
fn commit_is_final() {
    let mut bench = Bench::new(3);
    bench.elect(1);
    bench.propose(1, "kept");
    bench.deliver_all();
    bench.heartbeat(1);
    let rewrite = Entry { term: Term(2), index: Index(2), payload: Payload::Noop };
    let request = AppendEntries {
        prev_log: EntryId::new(1, 1),
        entries: Arc::from([rewrite]),
        leader_commit: Index(2),
        round: 0,
    };
    bench.inject(2, 0, 2, Body::AppendEntries(request));
    assert_eq!(bench.terms(0), [1, 1]);
}

/// §5.3: an idle follower learns of the commit with the next heartbeat.
#[test]
fn commit_idle_follower_learns_within_heartbeat() {
    let mut bench = Bench::new(3);
    bench.elect(0);
    bench.propose(0, "a");
    bench.deliver_all();
    assert_eq!(bench.node(1).commit_index(), Index(1));
    bench.heartbeat(0);
    assert_eq!(bench.node(1).commit_index(), Index(2));
    bench.facts[1].clear();
    bench.heartbeat(0);
    assert!(!bench.has_fact(1, |fact| matches!(fact, Fact::CommitLearnt { .. })), "it is learnt once");
}

/// Figure 2, Leaders: only a leader commits by counting copies. Not even the only voter of a cluster does so as a
/// follower.
#[test]
fn commit_is_counted_by_leaders_alone() {
    let mut bench = Bench::new(1);
    let entry = Entry { term: Term(1), index: Index(1), payload: Payload::Noop };
    let request = AppendEntries {
        prev_log: EntryId::ZERO,
        entries: Arc::from([entry]),
        leader_commit: Index(0),
        round: 0,
    };
    bench.inject(1, 0, 1, Body::AppendEntries(request));
    assert_eq!((bench.node(0).durable_index(), bench.node(0).commit_index()), (Index(1), Index(0)));
}

/// Without `Rule::RemovedLeaderNotCounted`, a leader that is not removed still needs a majority.
#[test]
fn commit_needs_a_majority_where_only_removed_leaders_count_themselves() {
    let mut bench = lonely_leader(Some(Rule::RemovedLeaderNotCounted));
    bench.inject(1, 0, 1, success(2));
    assert_eq!(bench.node(0).commit_index(), Index(1));
}

/// A proposal is answered when its command is applied, with the id of its entry.
#[test]
fn proposals_are_answered_with_their_entry() {
    let mut bench = Bench::new(3);
    assert_eq!(bench.node(1).role(), RoleName::Follower);
    let refused = bench.propose(1, "not here");
    let refusal = Refusal::NotLeader { leader: None };
    assert_eq!(bench.answers[1], [Answer::ProposalRefused { proposal: refused, refusal }]);
    bench.elect(0);
    let proposal = bench.propose(0, "here");
    bench.deliver_all();
    assert_eq!(bench.answers[0], [Answer::Applied { proposal, entry: EntryId::new(1, 2) }]);
}

/// §5.1: without `Rule::VotesOfCurrentTerm`, a leader still ignores acknowledgements of old terms.
#[test]
fn commit_counts_no_acknowledgement_of_an_old_term() {
    let mut bench = Bench::without(3, Rule::VotesOfCurrentTerm);
    bench.elect(0);
    bench.elect(1);
    bench.elect(0);
    bench.propose(0, "x");
    bench.network.clear();
    let last = bench.node(0).log().last().index;
    bench.inject(1, 0, 1, success(last.0));
    let installed = InstallSnapshotReply { round: 0, forgetful: None, match_index: last, next_offset: 0 };
    bench.inject(2, 0, 1, Body::InstallSnapshotReply(installed));
    assert!(bench.node(0).progress().all(|(_, progress)| progress.match_index < last));
    assert!(bench.node(0).commit_index() < last);
}
