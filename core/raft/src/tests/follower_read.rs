use std::assert_matches;
use std::sync::Arc;

use super::cluster::Cluster;
use crate::time::Micros;
use crate::*;

/// A follower refuses a read after a while if its request to the leader was lost, or if there is no leader. It also
/// refuses its reads when it begins to campaign.
#[test]
fn read_index_on_follower_is_given_up() {
    let mut cluster = Cluster::new(3);
    cluster.step(1, Input::ReadHere(ReadId(1)));
    assert_matches!(cluster.answers[1][..], [Answer::ReadRefused { read: ReadId(1), .. }]);
    cluster.elect(0);
    cluster.step(1, Input::ReadHere(ReadId(2)));
    cluster.network.clear();
    let asked_at = cluster.now;
    for _ in 0..5 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_all();
    }
    assert!(cluster.answers[1].len() == 1, "an answer may still come");
    cluster.now = asked_at + cluster.node(1).config().election_timeout_max;
    cluster.step(1, Input::TimerCheck);
    assert!(
        cluster.answers[1].iter().any(|answer| matches!(answer, Answer::ReadRefused { read: ReadId(2), .. }))
    );
}

/// A follower that starts an election refuses the reads for which it asked its leader, so no read stays unanswered.
#[test]
fn read_index_on_follower_that_campaigns_is_refused() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.step(1, Input::ReadHere(ReadId(7)));
    cluster.network.clear();
    cluster.time_out(1);
    assert_eq!(cluster.node(1).role(), RoleName::PreCandidate);
    assert!(
        cluster.answers[1].iter().any(|answer| matches!(answer, Answer::ReadRefused { read: ReadId(7), .. }))
    );
}

/// A reply from before a restart matches no request after it, though the driver's read ids start again.
#[test]
fn read_index_on_follower_ignores_an_answer_from_before_its_restart() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    let question = |cluster: &mut Cluster| {
        cluster.step(1, Input::ReadHere(ReadId(1)));
        let asked = cluster.network.iter().find_map(|message| match message.body {
            Body::ReadIndex(ReadIndex { read }) => Some(read),
            _ => None,
        });
        cluster.network.clear();
        asked.expect("the leader is asked")
    };
    let before = question(&mut cluster);
    cluster.crash(1);
    cluster.now += Micros(1);
    cluster.start(1);
    cluster.heartbeat(0);
    let after = question(&mut cluster);
    let answer = |read| Body::ReadIndexReply(ReadIndexReply { read, read_index: Some(Index(1)) });
    cluster.inject(0, 1, 1, answer(before));
    assert!(cluster.reads_ready(1).is_empty());
    cluster.inject(0, 1, 1, answer(after));
    assert_eq!(cluster.reads_ready(1), [1]);
}

/// A term can have two leaders only if a rule is left out. When a follower hears from the second one, it refuses the
/// reads for which it asked the first: their index would say nothing about the log that it follows now.
#[test]
fn read_index_on_follower_is_not_answered_by_another_leader() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.step(1, Input::ReadHere(ReadId(7)));
    cluster.network.clear();
    let heartbeat =
        AppendEntries { round: 1, ..AppendEntries::new(EntryId::ZERO, Arc::new([]), Index::ZERO) };
    cluster.inject(2, 1, 1, Body::AppendEntries(heartbeat));
    let refusal = Refusal::NotLeader { leader: Some(NodeId(2)) };
    assert!(cluster.answers[1].contains(&Answer::ReadRefused { read: ReadId(7), refusal }));
}
