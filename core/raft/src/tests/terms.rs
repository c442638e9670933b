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
