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
    assert_eq!(ready(&cluster, 0), [], "two of five are no majority");
    cluster.heartbeat(0);
    assert_eq!(ready(&cluster, 0), [(1, 1)]);
    assert!(!cluster.has_fact(0, |fact| matches!(fact, Fact::ReadWaitsForCommit { .. })));
    // node-2 completes the majority: the read does not wait for the others.
    let confirmed_by = vec![NodeId(1), NodeId(2)];
    assert!(cluster.has_fact(0, |fact| *fact
        == Fact::ReadConfirmed { read_index: Index(1), confirmed_by: confirmed_by.clone() }));
}

/// Thesis 6.4: a reply to a round that began before the read does not confirm it.
#[test]
fn read_index_ack_counts_only_later_rounds() {
    let read_with_old_acks = |rule: Option<Rule>| {
        let mut cluster = Cluster::with(3, |_| {}, rule);
        cluster.elect(0);
        cluster.step(0, Input::TimerCheck);
        cluster.now += crate::time::Micros::from_millis(50);
        cluster.step(0, Input::TimerCheck);
        // The heartbeats have arrived, and their replies are under way when the read arrives.
        let heartbeats: Vec<Message> = cluster.network.drain(..).collect();
        heartbeats.into_iter().for_each(|message| cluster.step(message.to.0, Input::Message(message)));
        let old_answers: Vec<Message> = cluster.take_messages_to(0);
        assert_eq!(old_answers.len(), 2);
        cluster.step(0, Input::Read(ReadId(1)));
        cluster.network.clear();
        old_answers.into_iter().for_each(|message| cluster.step(0, Input::Message(message)));
        ready(&cluster, 0)
    };
    assert_eq!(read_with_old_acks(None), []);
    assert_eq!(
        read_with_old_acks(Some(Rule::ReadNeedsLaterRound)),
        [(1, 1)],
        "without the rule old answers count"
    );
}

/// §8: a new leader answers no read before an entry of its own term is committed.
#[test]
fn read_index_waits_for_own_term_commit() {
    let read_at_new_leader = |rule: Option<Rule>| {
        let mut cluster = Cluster::with(3, |_| {}, rule);
        (0..3).for_each(|id| cluster.start_with_log(id, 1, &[1]));
        cluster.time_out(0);
        cluster.deliver_while(|message| !matches!(message.body, Body::AppendEntries(_)));
        assert_eq!(cluster.node(0).role(), RoleName::Leader);
        cluster.step(0, Input::Read(ReadId(1)));
        // Only messages without entries arrive, so the round can be confirmed, but the no-op cannot be committed.
        cluster.deliver_while(|message| match &message.body {
            Body::AppendEntries(request) => request.entries.is_empty(),
            _ => true,
        });
        (ready(&cluster, 0), cluster)
    };
    let (answers, mut cluster) = read_at_new_leader(None);
    assert_eq!(answers, []);
    assert!(cluster.has_fact(0, |fact| matches!(fact, Fact::ReadWaitsForCommit { commit_index: Index(0) })));
    cluster.heartbeat(0);
    cluster.heartbeat(0);
    assert_eq!(ready(&cluster, 0), [(1, 2)], "the read waited for the no-op");
    let (answers, _) = read_at_new_leader(Some(Rule::ReadNeedsOwnTermCommit));
    assert_eq!(answers, [(1, 0)], "without the rule it reads at a commit index that may be old");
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
    let vote = VoteReply { campaign_term: Term(1), vote_granted: false };
    cluster.inject(1, 0, 9, Body::RequestVoteReply(vote));
    assert!(cluster.answers[0].contains(&Answer::ReadRefused { read: ReadId(2), refusal }));
}
