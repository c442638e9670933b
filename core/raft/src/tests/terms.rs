use super::cluster::Cluster;
use super::election::{heartbeat, request_vote, vote_granted};
use crate::*;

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

#[test]
fn a_forged_term_raises_the_term_by_a_limited_jump_unless_it_asks_for_a_vote() {
    let mut cluster = Cluster::new(3);
    cluster.inject(1, 0, u64::MAX, request_vote(u64::MAX, EntryId::ZERO));
    assert_eq!(cluster.node(0).current_term(), Term(0));
    cluster.inject(1, 0, u64::MAX, heartbeat(EntryId::ZERO, 0));
    assert_eq!(cluster.node(0).current_term(), Term((1 << 62) + (1 << 32)));
    assert_eq!(cluster.node(0).leader(), None);
}
