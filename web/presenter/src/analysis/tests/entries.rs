//! Whether the witness confirms a claim about a log entry.

use std::sync::Arc;

use mini_raft_course::what_if::risk::{Risk, Rival};
use mini_raft_protocol::{AppendOutcome, Body, EntryId, Message, NodeId, RoleName};
use mini_raft_sim::cluster::NetworkPayload;

use crate::analysis::commit::{Commit, Copies, NotCounted, Replica};
use crate::analysis::crash::CrashLoss;
use crate::test_support::random_runs::witness::{Witness, is_majority};

pub(super) fn lost_a_disk(witness: &Witness) -> bool {
    witness.servers.iter().any(|it| it.was_ever_wiped)
}

pub(super) fn commit(witness: &Witness, id: EntryId, commit: &Commit) -> bool {
    let is_decided = id.index <= witness.committed.index;
    let leaders = witness.those(|it| it.role == Some(RoleName::Leader));
    let latest = leaders.into_iter().max_by_key(|leader| witness.server(*leader).term);
    let has_it = |leader| witness.holds(witness.server(leader).last, id);
    match *commit {
        Commit::Committed { ref known_by, disks } => {
            witness.is_committed(id)
                && *known_by == witness.those(|it| it.commit >= id.index)
                && disks == witness.those(|it| witness.holds(it.synced, id)).len()
        }
        Commit::Superseded => is_decided && !witness.is_committed(id),
        // A simulation misses no commit.
        Commit::Hidden => false,
        _ if witness.is_committed(id) => false,
        // `promise_tests` holds this against what happens later.
        Commit::RuledOut(other) => !witness.holds(id, other) && !witness.holds(other, id),
        Commit::NoLeader { outdated } => {
            outdated == latest && latest.is_none_or(|it| witness.server(it).term < id.term)
        }
        Commit::NotWithLeader { leader, term } => {
            latest == Some(leader) && witness.server(leader).term == term && term > id.term && !has_it(leader)
        }
        Commit::LeaderPaused(leader) => {
            latest == Some(leader) && witness.server(leader).is_paused && has_it(leader)
        }
        Commit::Counting(ref it) => latest == Some(it.leader) && has_it(it.leader) && count(witness, id, it),
    }
}

fn count(witness: &Witness, id: EntryId, count: &Copies) -> bool {
    let (leader, configuration) = (witness.server(count.leader), witness.configuration(count.leader));
    let before = witness.entry_at(leader.last, count.awaited.index.prev());
    let is_first_of_term = count.awaited.index > id.index && before.is_some_and(|it| it.term < leader.term);
    let has_acknowledged = |voter: &NodeId| match *voter == count.leader {
        true => witness.holds(leader.synced, count.awaited),
        false => leader.acknowledged.get(voter).is_some_and(|index| *index >= count.awaited.index),
    };
    let is_counted = |voter: &NodeId| !witness.server(*voter).is_wiped && has_acknowledged(voter);
    let old = count.old_voters.as_ref();
    witness.runs(count.leader)
        && count.awaited.term == leader.term
        && (count.awaited == id || is_first_of_term)
        && (count.quorum.voters, count.quorum.needed)
            == (configuration.voters().len(), configuration.voters().len() / 2 + 1)
        && count.holders.iter().all(has_acknowledged)
        && configuration.voters().iter().filter(|it| is_counted(it)).all(|it| count.holders.contains(it))
        && old.map_or(&[][..], |(voters, _)| voters) == configuration.outgoing()
        // Otherwise, the answer would not explain why the entry waits.
        && (count.holders.len() < count.quorum.needed || old.is_some_and(|(voters, counted)| 2 * counted <= voters.len()))
        && !count.missing.is_empty()
}

pub(super) fn not_counted(witness: &Witness, count: &Copies, voter: NodeId, why: NotCounted) -> bool {
    let (server, leader, id) = (witness.server(voter), count.leader, count.awaited);
    let (in_memory, on_disk) = (witness.holds(server.last, id), witness.holds(server.synced, id));
    let acknowledges = |payload: &Arc<NetworkPayload>| {
        let NetworkPayload::Peer(Message { from, to, term, body: Body::AppendEntriesReply(reply) }) =
            &**payload
        else {
            return false;
        };
        (*from, *to, *term) == (voter, leader, id.term)
            && matches!(reply.outcome, AppendOutcome::Success { match_index } if match_index >= id.index)
    };
    let will_count = witness.counts(voter) && server.term <= id.term;
    match why {
        NotCounted::Down => server.is_down,
        NotCounted::Paused => server.is_paused,
        NotCounted::LostDisk => server.is_wiped,
        NotCounted::LinkCut => !witness.works(leader, voter),
        NotCounted::LaterTerm => server.term > id.term,
        NotCounted::NotReached => will_count && !in_memory,
        NotCounted::InMemory => will_count && in_memory && !on_disk,
        NotCounted::LinkBackCut => on_disk && !witness.works(voter, leader),
        NotCounted::AnswerUnderWay => on_disk && witness.in_flight.values().any(acknowledges),
        NotCounted::Unheard => will_count && on_disk && !witness.in_flight.values().any(acknowledges),
    }
}

pub(super) fn replica(witness: &Witness, node: NodeId, id: EntryId, replica: Replica) -> bool {
    let server = witness.server(node);
    let there = witness.entry_at(server.last, id.index);
    let (has_it, on_disk) = (there == Some(id), witness.holds(server.synced, id));
    match replica {
        Replica::Missing => there.is_none(),
        Replica::Another(term) => !has_it && there == Some(EntryId { term, ..id }),
        Replica::Uncertain(term) => there == Some(EntryId { term, ..id }),
        Replica::InSnapshot => has_it && witness.is_committed(id),
        Replica::Covered => there.is_some_and(|it| witness.is_committed(it)),
        Replica::Down => server.is_down && on_disk,
        Replica::Applied => has_it && server.commit >= id.index,
        Replica::Unaware => on_disk && witness.is_committed(id) && server.commit < id.index,
        Replica::OnDisk => has_it && on_disk,
        Replica::InMemory => has_it && !on_disk,
    }
}

pub(super) fn risk(witness: &Witness, id: EntryId, risk: &Risk) -> bool {
    // Whether a server without the entry is elected by the voters whose logs are not ahead of its own.
    let wins = |node: NodeId, voters: &[NodeId]| {
        let last = witness.server(node).last;
        let grants = |voter| {
            let it = witness.server(voter);
            (voter == node || voters.contains(&voter)) && !it.is_wiped && it.last <= last
        };
        !witness.holds(last, id) && grants(node) && is_majority(&witness.configuration(node), grants)
    };
    let all: Vec<NodeId> = witness.ids().collect();
    match risk {
        Risk::Safe => lost_a_disk(witness) || !all.iter().any(|node| wins(*node, &all)),
        Risk::NotGuaranteed => lost_a_disk(witness) && witness.is_committed(id),
        Risk::Hidden => false,
        Risk::Rival(Rival { node, is_down, voters }) => {
            wins(*node, voters) && *is_down == witness.server(*node).is_down && !witness.is_committed(id)
        }
        Risk::Unproven | Risk::Undecided => !witness.is_committed(id),
    }
}

pub(super) fn crash_loss(witness: &Witness, node: NodeId, loss: &CrashLoss) -> bool {
    let server = witness.server(node);
    let vote = server.voted_for.map(|candidate| (candidate, server.term));
    let is_on_disk =
        |index| witness.entry_at(server.last, index).is_some_and(|it| witness.holds(server.synced, it));
    loss.vote == vote.filter(|_| vote != server.vote_on_disk)
        && loss.term.is_none_or(|(term, kept)| term == server.term && kept < term)
        && match loss.entries {
            Some((first, last)) => last == server.last.index && !is_on_disk(first),
            None => is_on_disk(server.last.index),
        }
}
