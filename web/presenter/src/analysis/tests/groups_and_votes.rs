//! The pictures of two majorities, of the members and of the voting rule agree with the events of random runs.

use mini_raft_protocol::{Index, NodeId, RoleName};

use crate::analysis::majorities::{Majorities, majorities};
use crate::analysis::member_change::{MemberChange, Phase};
use crate::analysis::sides::joint_configuration;
use crate::analysis::voting_rule::LogEnds;
use crate::test_support::random_runs::witness::{Witness, is_newer};
use crate::test_support::random_runs::{FRAMES, RandomRun, Verdicts, seeds};

#[test]
fn the_groups_and_the_comparisons_are_true() {
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let mut run = RandomRun::new(seed);
        for frame in 0..FRAMES {
            run.frame();
            // A joint configuration lasts for only a few frames.
            let is_joint = joint_configuration(run.session.world()).is_some();
            if (is_joint || frame % 7 == 0) && run.witness.knows_all_disks() {
                judge(&run, &mut verdicts);
            }
        }
    }
    verdicts.assert_true_and_reached(&[
        ("Meet", "true false"),
        ("Phase", "Counting Ending Over"),
        ("Granted", "true false"),
    ]);
}

fn judge(run: &RandomRun, verdicts: &mut Verdicts) {
    let analysis = run.session.analysis();
    let witness = &run.witness;
    if let Some(groups) = majorities(analysis.world) {
        verdicts.judge(run, "Picture", &groups, are_true_groups(witness, &groups));
        let meet = !groups.in_both().is_empty();
        verdicts.judge(run, "Meet", &meet, meet || !groups.must_meet());
    }
    if let Some(change) = analysis.member_change() {
        verdicts.judge(run, "Phase", &change.phase, is_true_change(witness, &change));
    }
    if let Some(ends) = analysis.log_ends() {
        verdicts.judge(run, "Picture", &ends, witness.ids().all(|id| is_true_end(witness, &ends, id)));
        for comparison in ends.comparisons.iter().flatten() {
            verdicts.count("Granted", &comparison.is_granted);
        }
    }
}

fn are_true_groups(witness: &Witness, groups: &Majorities) -> bool {
    let newest = witness.ids().max_by_key(|id| witness.server(*id).last).expect("there are servers");
    let voters = witness.configuration(newest).all_voters();
    let mut expected = Majorities { entry: witness.committed, voters: voters.len(), ..Majorities::default() };
    for voter in voters {
        if witness.holds(witness.server(voter).last, witness.committed) {
            expected.holders.push(voter);
        }
        if witness.counts(voter) {
            expected.electors.push(voter);
        } else if witness.runs(voter) {
            expected.forgetful.push(voter);
        }
    }
    *groups == expected
}

fn is_true_change(witness: &Witness, change: &MemberChange) -> bool {
    let server = change.seen_by;
    let current = witness.configuration(server);
    let at = |index: &u64| witness.configuration_at(server, Index(*index));
    let indexes = (1..=witness.server(server).last.index.0).rev();
    let joint_indexes =
        indexes.skip_while(|index| !at(index).is_joint()).take_while(|index| at(index).is_joint());
    let Some(began_at) = joint_indexes.last() else { return false };
    let committed = at(&witness.committed.index.min(witness.server(server).last.index).0);
    let is_true_phase = match &change.phase {
        Phase::Counting => current.is_joint() && witness.server(server).role == Some(RoleName::Leader),
        Phase::Joint => current.is_joint(),
        Phase::Ending => !current.is_joint(),
        Phase::Over => !current.is_joint() && committed == current,
    };
    for id in &change.removed {
        let was_voter = (1..=began_at).any(|index| at(&index).is_voter(*id));
        if !was_voter || current.members().contains(id) || committed.is_voter(*id) {
            return false;
        }
    }
    is_true_phase && change.old == at(&began_at).outgoing() && change.new == current.voters()
}

fn is_true_end(witness: &Witness, ends: &LogEnds, id: NodeId) -> bool {
    let server = witness.server(id);
    let last = ends.last[id.0 as usize];
    // Only a leader or a crash changes a log.
    let may_have_changed =
        witness.leaders.contains_key(&ends.term) || witness.crashes.iter().any(|(node, _)| *node == id);
    if last != server.last && (ends.candidates.is_empty() || !may_have_changed) {
        return false;
    }
    if ends.candidates.contains(&id) {
        let mut requests = witness.ids().flat_map(|voter| witness.vote_requests(voter, ends.term));
        let is_alone = witness.configuration_at(id, last.index).all_voters() == [id];
        let must_have_asked = server.role == Some(RoleName::Leader) && !is_alone;
        let has_asked_with_it = !must_have_asked || requests.any(|request| request == (id, last));
        // A scenario may begin with a vote on a disk.
        let has_own_vote =
            witness.votes.contains(&(id, ends.term, id)) || server.vote_on_disk == Some((id, ends.term));
        return has_asked_with_it && has_own_vote;
    }
    let Some(comparison) = ends.comparisons[id.0 as usize] else { return witness.holds(server.last, last) };
    witness.vote_requests(id, ends.term).contains(&(comparison.candidate, comparison.theirs))
        && comparison.is_granted != is_newer(last, comparison.theirs)
        && comparison.is_granted == witness.votes.contains(&(id, ends.term, comparison.candidate))
}
