//! The tallies, values, copies, links and groups on the stage agree with the trace, at thousands of moments of many random runs.

use mini_raft_protocol::{Index, NodeId, RoleName};
use mini_raft_sim::cluster::Machine;
use mini_raft_sim::kv::Op;

use super::figure::Tone;
use super::groups::GroupKind;
use super::scene::{StageContext, scene};
use super::tally::tally;
use super::values::shown_key;
use crate::analysis::BRIEFLY;
use crate::analysis::data::{Agreement, command, has_only_term};
use crate::analysis::tally::{Answer, Count, Subject, Tally};
use crate::graphics::term_colour::hue;
use crate::graphics::text_width::fitted;
use crate::session::Movement;
use crate::test_support::random_runs::data::Data;
use crate::test_support::random_runs::reads::Reads;
use crate::test_support::random_runs::{FRAMES, RandomRun, Verdicts, seeds};

/// Frames that follow each other seldom differ.
const FRAMES_APART: usize = 6;

#[test]
fn what_the_stage_shows_is_true() {
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let (mut run, mut data) = (RandomRun::new(seed), Data::default());
        for _ in 0..FRAMES / FRAMES_APART {
            (0..FRAMES_APART).for_each(|_| run.frame());
            run.session.arrange(0.0, &|| Movement::Jump);
            data.catch_up(&run.witness);
            judge_tallies(&run, &mut verdicts);
            judge_scene(&run, &data, &mut verdicts);
            judge_copies(&run, &mut verdicts);
            judge_links(&run, &mut verdicts);
        }
    }
    verdicts.assert_true_and_reached(&[
        ("Tally", "Votes Elected Open OldTerm Committed Read None"),
        ("Answer", "Yes Late No Open Uncounted"),
        ("Value", "Current Behind"),
        ("Group", "Good Notable"),
        ("Copy", "Absent Value Words Several Faded Forgotten"),
        ("Link", "Led Learner Plain"),
    ]);
}

fn judge_tallies(run: &RandomRun, verdicts: &mut Verdicts) {
    let (context, witness) = (StageContext::of(&run.session, run.session.screen()), &run.witness);
    for id in witness.ids() {
        let server = witness.server(id);
        let Some(tally) = context.analysis.node(id).and_then(|node| tally(&context, node)) else {
            let is_idle =
                server.role.is_none_or(|role| role == RoleName::Leader && server.commit == server.last.index);
            verdicts.judge(run, "Tally", &None::<Tally>, is_idle);
            continue;
        };
        verdicts.judge(run, "Tally", &tally.subject, is_true(run, id, &tally));
        for (voter, answer) in tally.counts.iter().flat_map(|count| &count.answers) {
            verdicts.judge(run, "Answer", answer, has_arrived(run, id, &tally, *voter, *answer));
        }
    }
}

/// Whether a tally has the right subject and voters, and is past its lines exactly if the matter is decided.
fn is_true(run: &RandomRun, id: NodeId, tally: &Tally) -> bool {
    let witness = &run.witness;
    let (server, configuration) = (witness.server(id), witness.configuration(id));
    let sets: Vec<_> =
        [configuration.outgoing(), configuration.voters()].into_iter().filter(|it| !it.is_empty()).collect();
    let is_of = |(count, voters): (&Count, &&[NodeId])| {
        (count.answers.len(), count.needed) == (voters.len(), voters.len() / 2 + 1)
            && count.answers.iter().all(|(voter, _)| voters.contains(voter))
    };
    let is_enough = tally.counts.iter().all(|count| count.voters_with(Answer::Yes).len() >= count.needed);
    let at = |index| witness.entry_at(server.last, index);
    tally.counts.len() == sets.len()
        && tally.counts.iter().zip(&sets).all(is_of)
        && match tally.subject {
            Subject::Votes => {
                !is_enough && matches!(server.role, Some(RoleName::Candidate | RoleName::PreCandidate))
            }
            Subject::Elected => is_enough && witness.leaders[&server.term] == id,
            Subject::Open(entry) => !is_enough && at(server.commit.next()) == Some(entry),
            Subject::Committed(entry) => is_enough && at(server.commit) == Some(entry),
            Subject::OldTerm(entry) => {
                let is_last_old = entry.term < server.term
                    && at(entry.index.next()).is_some_and(|it| it.term == server.term);
                !is_enough && is_last_old && entry.index > server.commit
            }
            Subject::Read => server.role == Some(RoleName::Leader) && counted_read(run, id, tally).is_some(),
        }
}

/// Returns the read that a tally must be about: the one that was just served if it is full, or else the oldest open one.
fn counted_read(run: &RandomRun, leader: NodeId, tally: &Tally) -> Option<u64> {
    let reads = Reads::of(&run.witness, leader);
    if !tally.counts.iter().all(Count::is_enough) {
        return reads.waiting.front().copied();
    }
    let (read, served_at) = reads.served?;
    let world = run.session.world();
    // On a slow network, news lasts for up to two round trips.
    let (_, latency) = world.setup().network.latency;
    let is_news = (world.now() - served_at).0 <= BRIEFLY.0.max(4 * latency.0);
    is_news.then_some(read)
}

fn has_arrived(run: &RandomRun, id: NodeId, tally: &Tally, voter: NodeId, answer: Answer) -> bool {
    let witness = &run.witness;
    let subject = tally.subject;
    let server = witness.server(id);
    let index = match subject {
        Subject::Votes => {
            return (answer == Answer::Yes) == server.granted.contains(&voter)
                && (answer == Answer::Yes || (answer == Answer::No) == server.denied.contains(&voter));
        }
        Subject::Elected => {
            return answer == Answer::Open || witness.votes.contains(&(voter, server.term, id));
        }
        Subject::Read => {
            let has_confirmed = |read| Reads::of(witness, id).is_confirmed_by(read, voter);
            return answer == Answer::Open
                || voter == id
                || counted_read(run, id, tally).is_some_and(has_confirmed);
        }
        Subject::Open(entry) | Subject::Committed(entry) => entry.index,
        Subject::OldTerm(entry) => entry.index.next(),
    };
    let confirmed = if voter == id { Some(&server.synced.index) } else { server.acknowledged.get(&voter) };
    (answer != Answer::Open) == (confirmed >= Some(&index))
        && (answer != Answer::Late || matches!(subject, Subject::Committed(_)))
        && (answer != Answer::Uncounted || witness.server(voter).was_ever_wiped)
}

fn judge_scene(run: &RandomRun, data: &Data, verdicts: &mut Verdicts) {
    let (scene, witness) = (scene(&run.session), &run.witness);
    assert!(!scene.faces.iter().any(|face| face.is_wrong), "these runs do not break a guarantee");
    for group in
        scene.groups.iter().filter(|group| matches!(group.kind, GroupKind::Side | GroupKind::Minority))
    {
        let (inside, tone) = (&group.servers, group.heading.1);
        let is_closed =
            witness.ids().all(|to| inside.contains(&to) || inside.iter().all(|id| !witness.works(*id, to)));
        let is_right = match tone {
            Tone::Good => inside.iter().any(|id| witness.has_majority(*id)),
            _ if group.kind == GroupKind::Side => inside.iter().any(|id| witness.is(*id, RoleName::Leader)),
            _ => !inside.iter().any(|id| witness.leads(*id)),
        };
        verdicts.judge(run, "Group", &tone, is_closed && is_right);
    }
    let Some(key) = shown_key(&StageContext::of(&run.session, run.session.screen())) else { return };
    for (id, face) in witness.ids().zip(&scene.faces) {
        let has_data = run.session.world().machine(id).and_then(Machine::kv).is_some_and(|kv| !kv.is_empty());
        assert_eq!(face.value.is_some(), has_data && !witness.server(id).is_down);
        let Some(shown) = &face.value else { continue };
        let own = data.value_at(data.applied(id), &key);
        let is_behind = own != data.newest_value(&key);
        let (head, tail) = shown.words.split_once('…').unwrap_or((&shown.words, &shown.words));
        let is_right = own
            .as_ref()
            .map_or(shown.words == "–", |own| own.starts_with(head) && own.ends_with(tail))
            && shown.sentence == format!("{key} is {}", fitted(own.as_deref().unwrap_or("not set"), 80.0));
        verdicts.judge(
            run,
            "Value",
            &shown.agreement,
            is_right && is_behind == (shown.agreement == Agreement::Behind),
        );
    }
}

#[derive(Debug)]
enum CopyCase {
    Absent,
    /// There is none, although a restart has made the server forget a commit.
    Forgotten,
    Value,
    Words,
    Several,
    Faded,
}

fn judge_copies(run: &RandomRun, verdicts: &mut Verdicts) {
    let (scene, witness) = (scene(&run.session), &run.witness);
    if !witness.knows_all_disks() {
        return;
    }
    let key = shown_key(&StageContext::of(&run.session, run.session.screen()));
    for (id, face) in witness.ids().zip(&scene.faces) {
        let server = witness.server(id);
        let entries = (server.commit.0 + 1..=server.last.index.0)
            .filter_map(|it| witness.entry_at(server.last, Index(it)));
        let oldest = entries
            .filter(|entry| entry.index > server.highest_commit || !witness.is_committed(*entry))
            .filter(|entry| !has_only_term(run.session.world(), *entry))
            .filter_map(|entry| Some((entry, command(&witness.entries[&entry])?.op)))
            .find(|(_, op)| !matches!(op, Op::Get { .. }));
        let (Some(copy), Some((entry, op))) = (&face.copy, &oldest) else {
            let has_forgotten = !server.is_down && server.commit < server.highest_commit;
            let case = if has_forgotten { CopyCase::Forgotten } else { CopyCase::Absent };
            verdicts.judge(run, "Copy", &case, face.copy.is_none() && oldest.is_none());
            continue;
        };
        let value = match op {
            Op::Set { key: own, value } if key.as_ref() == Some(own) && face.value.is_some() => Some(value),
            _ => None,
        };
        let are_words_right = match value {
            Some(value) => copy.words == fitted(value, 6.0),
            None => copy.words.contains(&**op.key()),
        };
        let is_right = are_words_right
            && (copy.entry, copy.hue) == (*entry, hue(entry.term.0).filter(|_| !server.is_down))
            && entry.index.0 + copy.later_entries == server.last.index.0;
        let case = match value {
            _ if server.is_down => CopyCase::Faded,
            _ if copy.later_entries > 0 => CopyCase::Several,
            Some(_) => CopyCase::Value,
            None => CopyCase::Words,
        };
        verdicts.judge(run, "Copy", &case, is_right);
    }
}

#[derive(Debug)]
enum LinkCase {
    Plain,
    Led,
    Learner,
}

fn judge_links(run: &RandomRun, verdicts: &mut Verdicts) {
    let witness = &run.witness;
    for lane in run.session.stage().lanes {
        let mut ends = [NodeId(lane.from), NodeId(lane.to)];
        ends.sort_by_key(|end| !witness.is(*end, RoleName::Leader));
        let [leader, other] = ends;
        let term = witness.server(leader).term;
        let members = witness.configuration(leader);
        // No event tells when a follower learns who leads.
        let has_heard = run.session.analysis().node(other).is_some_and(|node| node.leader() == Some(leader));
        let is_led = witness.is(leader, RoleName::Leader)
            && witness.runs(other)
            && (witness.server(other).role, witness.server(other).term) == (None, term)
            && witness.works(leader, other)
            && witness.works(other, leader)
            && members.members().contains(&other)
            && has_heard;
        let case = match lane.led_hue {
            None => LinkCase::Plain,
            Some(_) if members.learners().contains(&other) => LinkCase::Learner,
            Some(_) => LinkCase::Led,
        };
        verdicts.judge(run, "Link", &case, lane.led_hue == hue(term.0).filter(|_| is_led));
    }
}
