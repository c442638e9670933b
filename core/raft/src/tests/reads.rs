use super::cluster::Cluster;
use crate::*;

fn ready(cluster: &Cluster, id: u32) -> Vec<(u64, u64)> {
    let ready = |answer: &Answer| match answer {
        Answer::ReadReady { read, read_index } => Some((read.0, read_index.0)),
        _ => None,
    };
    cluster.answers[id as usize].iter().filter_map(ready).collect()
}

/// §8: a read is answered once a majority has confirmed the leader after the read came in.
#[test]
fn read_index_answers_after_a_round() {
    let mut cluster = Cluster::new(5);
    cluster.elect(0);
    cluster.step(0, Input::Read(ReadId(1)));
    assert_eq!(ready(&cluster, 0), []);
    cluster.deliver_while(|message| message.from.0 <= 1 && message.to.0 <= 1);
    assert_eq!(ready(&cluster, 0), [], "two of five are not a majority");
    cluster.heartbeat(0);
    assert_eq!(ready(&cluster, 0), [(1, 1)]);
    assert!(!cluster.has_fact(0, |fact| matches!(fact, Fact::ReadWaitsForCommit { .. })));
    // node-2 completes the majority: the read does not wait for the others.
    let confirmed_by = vec![NodeId(1), NodeId(2)];
    assert!(cluster.has_fact(0, |fact| *fact
        == Fact::ReadConfirmed { read_index: Index(1), confirmed_by: confirmed_by.clone() }));
}

/// Only a leader answers reads: any other server refuses them, and a leader that steps down refuses the waiting ones.
#[test]
fn reads_are_refused_without_leadership() {
    let mut cluster = Cluster::new(3);
    cluster.step(1, Input::Read(ReadId(1)));
    let refusal = Refusal::NotLeader { leader: None };
    assert_eq!(cluster.answers[1], [Answer::ReadRefused { read: ReadId(1), refusal }]);
    cluster.elect(0);
    cluster.step(0, Input::Read(ReadId(2)));
    let vote = VoteReply { campaign_term: Term(1), vote_granted: false, last_log: None };
    cluster.inject(1, 0, 9, Body::RequestVoteReply(vote));
    assert!(cluster.answers[0].contains(&Answer::ReadRefused { read: ReadId(2), refusal }));
}
