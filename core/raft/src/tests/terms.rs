use super::cluster::Cluster;
use super::election::{heartbeat, request_vote, vote_granted};
use crate::*;

/// §5.1: after a request or a reply with a higher term, a server in any role becomes a follower, and its vote is
/// cleared.
#[test]
fn election_higher_term_steps_down_every_role() {
    for role in [RoleName::Follower, RoleName::PreCandidate, RoleName::Candidate, RoleName::Leader] {
        let mut cluster = Cluster::new(3);
        match role {
            RoleName::Follower => {}
            RoleName::PreCandidate => cluster.time_out(0),
            RoleName::Candidate => {
                cluster.time_out(0);
                cluster.deliver_while(|message| !matches!(message.body, Body::RequestVote(_)));
            }
            RoleName::Leader => cluster.elect(0),
        }
        assert_eq!(cluster.node(0).role(), role);
        let reply = AppendEntriesReply {
            round: 0,
            forgetful: None,
            outcome: AppendOutcome::Success { match_index: Index(0) },
        };
        cluster.inject(1, 0, 9, Body::AppendEntriesReply(reply));
        assert_eq!(cluster.node(0).role(), RoleName::Follower, "was {role}");
        assert_eq!((cluster.node(0).current_term(), cluster.node(0).voted_for()), (Term(9), None));
    }
    let mut broken = Cluster::without(3, Rule::HigherTermAdopted);
    broken.elect(0);
    let reply = AppendEntriesReply {
        round: 0,
        forgetful: None,
        outcome: AppendOutcome::Success { match_index: Index(0) },
    };
    broken.inject(1, 0, 9, Body::AppendEntriesReply(reply));
    assert_eq!(broken.node(0).role(), RoleName::Leader, "without the rule it goes on leading");
}

/// §5.1: a request of an old term changes nothing, and its sender learns the current one.
#[test]
fn election_stale_term_rejected() {
    let mut cluster = Cluster::new(3);
    cluster.start_with_log(0, 5, &[1]);
    cluster.inject(1, 0, 4, append(EntryId::new(1, 1), 2, 4));
    assert_eq!(cluster.terms(0), [1]);
    assert_eq!(cluster.node(0).leader(), None);
    assert_eq!(cluster.take_messages_to(1)[0].term, Term(5));
    cluster.inject(2, 0, 4, request_vote(4, EntryId::new(9, 9)));
    assert!(!vote_granted(&mut cluster, 2));

    let mut broken = Cluster::without(3, Rule::StaleTermRejected);
    broken.start_with_log(0, 5, &[1]);
    broken.inject(1, 0, 4, append(EntryId::new(1, 1), 2, 4));
    assert_eq!(broken.terms(0), [1, 4], "without the rule an old leader writes");
}

/// §5.1, Figure 2: the term never goes back, whatever an old leader says.
#[test]
fn election_term_never_decreases() {
    let term_after = |rule: Option<Rule>| {
        let mut cluster = Cluster::with(3, |_| {}, rule);
        cluster.inject(2, 0, 5, request_vote(5, EntryId::ZERO));
        assert!(vote_granted(&mut cluster, 2));
        cluster.inject(1, 0, 4, heartbeat(EntryId::ZERO, 0));
        (cluster.node(0).current_term(), cluster.node(0).voted_for())
    };
    assert_eq!(term_after(None), (Term(5), Some(NodeId(2))));
    let without = term_after(Some(Rule::TermNeverDecreases));
    assert_eq!(without, (Term(4), None), "without the rule it may vote in term 5 again");
}

/// A cluster still elects leaders after very many elections.
#[test]
fn election_terms_may_be_large() {
    let mut cluster = Cluster::new(3);
    cluster.inject(1, 0, 1 << 40, heartbeat(EntryId::ZERO, 0));
    assert_eq!((cluster.node(0).current_term(), cluster.node(0).leader()), (Term(1 << 40), Some(NodeId(1))));
}

fn append(prev_log: EntryId, index: u64, term: u64) -> Body {
    let entry = Entry { term: Term(term), index: Index(index), payload: Payload::Noop };
    let entries = std::sync::Arc::from([entry]);
    Body::AppendEntries(AppendEntries { prev_log, entries, leader_commit: Index(0), round: 0 })
}
