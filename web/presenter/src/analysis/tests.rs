//! Every claim of the inspector and of *What if …* is true at thousands of moments of random runs. A `Witness` that sees
//! only the events judges it.

mod client_sessions;
mod distances;
mod elections;
mod entries;
mod groups_and_votes;
mod leases;
mod separations;

use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::risk::{Risk, risk};
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{EntryId, Index, NodeId, RoleName};
use mini_raft_sim::cluster::EventKind;
use mini_raft_sim::servers::log_of;

use super::commit::{Commit, commit_of, replica};
use super::leaderless::Outlook;
use super::role::{Following, following};
use crate::analysis::crash::crash_loss;
use crate::msg::Selection;
use crate::panels::inspector::answers;
use crate::test_support::random_runs::{FRAMES, RandomRun, Verdicts, seeds};

/// The claims about the future of a run, until the user goes back in time.
#[derive(Default)]
struct Predictions {
    rewinds: usize,
    /// The number of events when nobody could be elected.
    stuck_since: Option<usize>,
    /// The entries that were called safe, and are not committed yet.
    safe: Vec<EntryId>,
}

#[test]
fn every_claim_is_reached_and_is_true() {
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let (mut run, mut rng, mut predictions) =
            (RandomRun::new(seed), Rng::new(!seed), Predictions::default());
        for _ in 0..FRAMES {
            run.frame();
            if predictions.rewinds != run.witness.rewinds {
                predictions = Predictions { rewinds: run.witness.rewinds, ..Predictions::default() };
            }
            // Entries wait only for a short time.
            let has_open_entry = run.witness.servers.iter().any(|it| it.last > run.witness.committed);
            if rng.chance(if has_open_entry { 0.3 } else { 0.08 }) {
                let node = NodeId(rng.below(run.witness.servers.len() as u64) as u32);
                let index = Index(run.witness.server(node).last.index.0.saturating_sub(rng.below(3)));
                judge_predictions(&run, &mut predictions, &mut verdicts);
                judge_outlook(&run, &mut predictions, &mut verdicts);
                judge_server(&run, node, &mut verdicts);
                judge_entry(&run, node, index, &mut predictions, &mut verdicts);
                let entry = Selection::Entry { node: node.0, index: index.0 };
                judge_counts(
                    &run,
                    [Selection::Nothing, Selection::Node(node.0), entry][rng.below(3) as usize],
                    &mut verdicts,
                );
            }
        }
    }
    // The few other variants are so rare that only more runs reach them.
    verdicts.assert_true_and_reached(&[
        ("Server", "Origin Elected Votes Campaign Ballot CrashLoss"),
        ("Following", "Paused LostDisk NoVote NoLeader Leader"),
        ("Silence", "Down Paused SteppedDown Removed CutOff"),
        ("Vote", "Counted NotOnDisk Refused Down Awaited"),
        ("Reply", "Counted Refused Unanswered RequestLost GrantMissing GrantLost GrantTooLate"),
        ("Outlook", "TooSlow Waiting Election Stuck"),
        ("Commit", "Committed Superseded NoLeader NotWithLeader Counting"),
        ("NotCounted", "Down Paused LostDisk LinkCut LaterTerm NotReached InMemory AnswerUnderWay Unheard"),
        ("Replica", "Missing Another Uncertain InSnapshot Covered Down Applied Unaware OnDisk InMemory"),
        ("Risk", "Safe NotGuaranteed Rival Unproven"),
        ("Prediction", "Stuck Safe"),
    ]);
}

fn judge_server(run: &RandomRun, id: NodeId, verdicts: &mut Verdicts) {
    let (world, past, witness) = (run.session.world(), run.session.past(), &run.witness);
    let analysis = run.session.analysis();
    let machine = &world.machines()[id.0 as usize];
    let (origin, ballot) = (analysis.origin(machine), ballot(world, machine));
    verdicts.judge(run, "Server", &origin, elections::origin(witness, id, &origin));
    verdicts.judge(run, "Server", &ballot, elections::ballot(witness, &ballot));
    let Some(node) = machine.node() else { return };
    if witness.runs(id) {
        let loss = crash_loss(machine);
        verdicts.judge(run, "Server", &loss, entries::crash_loss(witness, id, &loss));
    }
    if let Some(elected) = analysis.elected(node) {
        verdicts.judge(run, "Server", &elected, elections::elected(witness, id, &elected));
    }
    if let Some(following) = following(world, machine) {
        verdicts.judge(run, "Following", &following, elections::following(witness, id, following));
        if let Following::Leader { silence: Some(silence), .. } = following {
            verdicts.count("Silence", &silence);
        }
    }
    if let RoleName::Candidate | RoleName::PreCandidate = node.role() {
        let tally = analysis.votes(node);
        verdicts.judge(run, "Server", &tally, elections::tally(witness, &tally));
        tally.votes.iter().for_each(|(_, vote)| _ = verdicts.count("Vote", vote));
    }
    if let Some(campaign) = analysis.last_campaign(node) {
        let remembered_from = past.events.front().map_or(0, |event| event.seq);
        verdicts.judge(run, "Server", &campaign, elections::campaign(witness, &campaign, remembered_from));
        for (voter, reply) in campaign.round.iter().flat_map(|round| &round.replies) {
            verdicts.judge(run, "Reply", reply, elections::reply(witness, &campaign, *voter, *reply));
        }
    }
}

fn judge_outlook(run: &RandomRun, predictions: &mut Predictions, verdicts: &mut Verdicts) {
    if run.session.world().leader().is_none() {
        let outlook = run.session.analysis().outlook();
        verdicts.judge(run, "Outlook", &outlook, elections::outlook(&run.witness, &outlook));
        predictions.stuck_since = matches!(outlook, Outlook::Stuck(_)).then_some(run.witness.events.len());
    }
}

fn judge_entry(
    run: &RandomRun,
    node: NodeId,
    index: Index,
    predictions: &mut Predictions,
    verdicts: &mut Verdicts,
) {
    let (world, witness) = (run.session.world(), &run.witness);
    if index == Index::ZERO || !witness.knows_all_disks() {
        return;
    }
    let selected = log_of(&world.machines()[node.0 as usize]).get(index).map(|entry| entry.id());
    let id = witness.entry_at(witness.server(node).last, index).expect("the log is long enough");
    for machine in world.machines() {
        let replica = replica(world, machine, index, selected);
        verdicts.judge(run, "Replica", &replica, entries::replica(witness, machine.id(), id, replica));
    }
    if selected.is_none() {
        return;
    }
    let (commit, risk) = (commit_of(world, id), risk(world, node, id));
    verdicts.judge(run, "Commit", &commit, entries::commit(witness, id, &commit));
    if let Commit::Counting(count) = &commit {
        for (voter, why) in &count.missing {
            verdicts.judge(run, "NotCounted", why, entries::not_counted(witness, count, *voter, *why));
        }
    }
    verdicts.judge(run, "Risk", &risk, entries::risk(witness, id, &risk));
    predictions.safe.extend((risk == Risk::Safe && !witness.is_committed(id)).then_some(id));
}

/// Nobody is elected in a cluster that was called stuck, until it is fixed. No other entry takes the place of a safe
/// one.
fn judge_predictions(run: &RandomRun, predictions: &mut Predictions, verdicts: &mut Verdicts) {
    #[derive(Debug)]
    enum Prediction {
        Stuck,
        Safe,
    }
    let witness = &run.witness;
    if let Some(since) = predictions.stuck_since.take() {
        let is_fix = |kind: &EventKind| {
            matches!(kind, EventKind::Fault(_) | EventKind::Restart { .. } | EventKind::Resume)
        };
        let mut untouched = witness.events[since..].iter().take_while(|event| !is_fix(&event.kind));
        let is_true = !untouched.any(|event| elections::new_role(event) == Some(RoleName::Leader));
        verdicts.judge(run, "Prediction", &Prediction::Stuck, is_true);
    }
    for id in predictions.safe.extract_if(.., |id| id.index <= witness.committed.index) {
        verdicts.judge(
            run,
            "Prediction",
            &Prediction::Safe,
            witness.is_committed(id) || entries::lost_a_disk(witness),
        );
    }
}

/// No sentence counts more than the whole, as in "5 of the 3 votes".
fn judge_counts(run: &RandomRun, selection: Selection, verdicts: &mut Verdicts) {
    for answer in answers(&run.session, selection) {
        let words: Vec<&str> = answer.split(' ').filter(|word| *word != "the").collect();
        let number = |word: &str| word.parse::<u64>().ok();
        let is_too_many =
            |it: &[&str]| it[1] == "of" && number(it[2]).is_some_and(|all| number(it[0]) > Some(all));
        verdicts.judge(run, "Sentence", &("", &answer), !words.windows(3).any(is_too_many));
    }
}
