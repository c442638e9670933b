//! At random moments, each yes has a run that shows it, and no random future contradicts a no.

use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{Rule, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::command::NetworkChange;
use mini_raft_sim::cluster::{Initial, Setup, Target};
use mini_raft_sim::kv::{ClientId, Op};
use mini_raft_sim::servers::{log_of, reaches_majority};
use mini_raft_sweep::short_or_full;

use super::*;
use crate::answer::AnswerPart;
use crate::lesson::{Mark, Question};
use crate::moves::election::leads;
use crate::practice;
use crate::what_if::risk::{Risk, risk};
use crate::what_if::safety::is_durability_guaranteed;

fn some_node(trial: &Trial, rng: &mut Rng) -> Target {
    NodeId(rng.below(trial.run.world().machines().len() as u64) as u32).into()
}

/// Causes a random fault or repair, writes a value, and plays for a while.
fn disturb(trial: &mut Trial, rng: &mut Rng) {
    let (node, to) = (some_node(trial, rng), some_node(trial, rng));
    let change = NetworkChange { loss: Some(rng.below(3) as f64 / 2.0), ..NetworkChange::default() };
    trial.try_all(match rng.below(15) {
        0 => vec![Command::Crash { node }],
        1 => vec![Command::Crash { node: Target::Leader }],
        2 => vec![Command::Pause { node }],
        3 => vec![Command::Cut { from: node, to, both: rng.chance(0.5) }],
        4 => vec![Command::Network { from: Some(node), to: Some(to), change }],
        5 => vec![Command::Heal { link: None }],
        8 => vec![Command::Snapshot { node }],
        9 => vec![Command::Members { add: Vec::new(), remove: vec![node], learners: Vec::new() }],
        10 => vec![Command::Members { add: vec![node], remove: Vec::new(), learners: Vec::new() }],
        6 | 7 => vec![Command::Timeout { node }],
        _ => [node, to]
            .into_iter()
            .flat_map(|node| [Command::Restart { node }, Command::Resume { node }])
            .collect(),
    });
    let (client, op) =
        (ClientId::new(&format!("c{}", rng.below(3))), Op::Set { key: "k".into(), value: "v".into() });
    trial.try_command(Command::Request { client, op, to: Target::Leader, once: true });
    let longest = if rng.chance(0.3) { 400_000 } else { 40_000 };
    trial.advance(Micros(rng.below(longest)));
}

/// What a random run has beside its faults.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Variant {
    Plain,
    Wipes,
    GivenLogs,
    Without(Rule),
}

/// Returns logs that follow the plain rules: each term extends a part of some log, and reaches some servers.
fn random_logs(nodes: u32, rng: &mut Rng) -> Initial {
    const TERMS: u64 = 4;
    let mut logs = vec![Vec::new(); nodes as usize];
    for term in 1..=TERMS {
        let mut whole = logs[rng.below(nodes.into()) as usize].clone();
        whole.truncate(rng.between(1, 4) as usize);
        whole.push(term);
        logs.iter_mut().filter(|_| rng.chance(0.4)).for_each(|log| log.clone_from(&whole));
    }
    let mut initial = Initial::of_terms(&logs);
    initial.disks.values_mut().for_each(|disk| disk.term = Term(TERMS));
    initial
}

/// Returns the seed, the variant and the number of moments of each run.
fn random_runs() -> impl Iterator<Item = (u64, Variant, u64)> {
    let runs = |count, variant, moments| (0..count).map(move |seed| (seed, variant, moments));
    let of_elections = [Rule::LogUpToDate, Rule::LogUpToDateTerm, Rule::ElectionMajority];
    runs(short_or_full(25, 150), Variant::Plain, 20)
        .chain(runs(short_or_full(8, 40), Variant::Wipes, 20))
        // The first leader makes given logs alike.
        .chain(runs(short_or_full(15, 80), Variant::GivenLogs, 3))
        .chain(
            of_elections
                .into_iter()
                .flat_map(move |rule| runs(short_or_full(2, 9), Variant::Without(rule), 20)),
        )
        .chain(
            (0..)
                .zip(Rule::ALL.iter())
                .map(|(seed, rule)| (seed, Variant::Without(*rule), short_or_full(4, 20))),
        )
}

/// Checks some moments of each of many random runs. The text names the moment.
fn at_random_moments(mut check: impl FnMut(&Trial, &mut Rng, &str)) {
    for (seed, variant, moments) in random_runs() {
        let mut rng = Rng::new(seed);
        let mut setup = Setup { seed, nodes: 3 + (seed % 3) as u32, ..Setup::default() };
        (setup.config.pre_vote, setup.config.check_quorum) = (rng.chance(0.5), rng.chance(0.5));
        if rng.chance(0.3) {
            setup.network.latency = (Micros::from_millis(30), Micros::from_millis(40));
        }
        if rng.chance(0.3) {
            setup.disk.sync = (Micros::from_millis(5), Micros::from_millis(25));
        }
        match variant {
            Variant::GivenLogs => setup.initial = random_logs(setup.nodes, &mut rng),
            Variant::Without(rule) => setup.without.push(rule),
            Variant::Plain | Variant::Wipes => {}
        }
        let mut trial = Trial::new(Run::new(setup, Vec::new(), &mut Vec::new()));
        for moment in 0..moments {
            if variant == Variant::Wipes && moment % 10 == 5 {
                let node = some_node(&trial, &mut rng);
                trial.try_all(vec![Command::Crash { node }, Command::Wipe { node }]);
            }
            disturb(&mut trial, &mut rng);
            trial.events.clear();
            check(
                &trial,
                &mut Rng::new(seed * 20 + moment),
                &format!("{variant:?}, seed {seed}, moment {moment}"),
            );
        }
    }
}

#[test]
fn exactly_the_nodes_that_could_win_can_be_elected() {
    let (mut yes, mut no, mut random_winners) = (0, 0, 0);
    at_random_moments(|present, rng, moment| {
        let world = present.run.world();
        let others = running(world).filter(|node| node.role() != RoleName::Leader);
        let others: Vec<NodeId> = others.map(|node| node.id()).collect();
        for node in &others {
            let mut trial = present.clone();
            // A no gets the same help as a yes, unless the restart of a leader would shorten its log.
            let is_elected = trial.make_leader(*node, &|_| true)
                || (running(trial.run.world())
                    .all(|it| it.role() != RoleName::Leader || it.durable_index() == it.log().last().index)
                    && trial.ask_without_obstacles(*node, &|_| true));
            assert_eq!(is_elected, could_win(world, *node), "{moment}, {node}");
            *(if is_elected { &mut yes } else { &mut no }) += 1;
        }
        // The answer is about the present logs. They change at the latest when a new leader appends its first entry.
        let mut future = present.clone();
        let node = some_node(present, rng);
        future.try_all(vec![Command::Chance { seed: rng.below(1_000) }, Command::Timeout { node }]);
        let ends = |world: &World| world.machines().iter().map(|it| log_of(it).last()).collect::<Vec<_>>();
        while ends(future.run.world()) == ends(world) && future.step(world.now() + Micros::from_millis(600)) {
        }
        for winner in others.iter().filter(|node| leads(future.run.world(), **node)) {
            assert!(could_win(world, *winner), "{moment}: {winner} has won");
            random_winners += 1;
        }
    });
    assert!(yes > 200 && no > 200 && random_winners > 50, "{yes}, {no}, {random_winners}");
}

#[test]
fn exactly_the_entries_at_risk_can_be_lost() {
    let (mut yes, mut no, mut undecided) = (0, 0, 0);
    at_random_moments(|present, rng, moment| {
        let (world, mut future, mut seen) = (present.run.world(), present.clone(), Vec::new());
        (0..4).for_each(|_| disturb(&mut future, rng));
        for machine in world.machines() {
            let log = log_of(machine);
            for entry in log.iter_from(world.committed().index.max(log.first_index())).map(|entry| entry.id())
            {
                let can_be_lost = match risk(world, machine.id(), entry) {
                    Risk::Safe => false,
                    Risk::Rival(_) | Risk::Unproven => true,
                    Risk::NotGuaranteed | Risk::Hidden | Risk::Undecided => {
                        undecided += usize::from(is_durability_guaranteed(world));
                        continue;
                    }
                };
                if !seen.contains(&(entry, can_be_lost)) {
                    seen.push((entry, can_be_lost));
                    assert_eq!(
                        lose(present, entry).is_some(),
                        can_be_lost,
                        "{moment}, {entry:?}: {:?}",
                        risk(world, machine.id(), entry)
                    );
                    assert!(can_be_lost || !is_replaced(future.run.world(), entry), "{moment}, {entry:?}");
                    *(if can_be_lost { &mut yes } else { &mut no }) += 1;
                }
            }
        }
    });
    assert!(yes > 100 && no > 100 && undecided * 10 < yes + no, "{yes}, {no}, {undecided}");
}

/// Plays the steps of each mark as the page does.
#[test]
fn the_runs_of_practice_agree_with_its_answers() {
    for number in 1..=short_or_full(18, 150) {
        let lesson = practice::question(number);
        let present = lesson.when_asked();
        let answer = lesson.answer().expect("it has an answer");
        for mark in lesson.prediction.answer.marks(present.world()) {
            let mut run = present.clone();
            let (steps, end) = lesson.demonstration(mark);
            for step in steps {
                run.run_until(step.at, &mut Vec::new());
                assert_eq!(run.command(step.command, &mut Vec::new()), Ok(()), "{number}, {mark:?}");
            }
            run.run_until(end, &mut Vec::new());
            let world = run.world();
            let is_shown = match (&lesson.prediction.answer, mark) {
                (Question::CouldWin { .. }, Mark::Node(node)) => {
                    leads(world, node) && reaches_majority(world, node)
                }
                (Question::CouldBeLost(_), Mark::Entry(entry)) => {
                    !world.machines().iter().any(|it| log_of(it).holds(entry))
                }
                (Question::Forgotten(node), _) => {
                    let disk = present.world().machines()[node.0 as usize].disk();
                    let is_on_disk = match mark {
                        Mark::Entry(entry) => disk.log().holds(entry),
                        other => matches!(other, Mark::Vote(..)),
                    };
                    !is_on_disk
                }
                other => panic!("{number}: {other:?}"),
            };
            let is_right = answer.contains(&AnswerPart::Mark(mark));
            assert_eq!(is_shown, is_right, "{number}, {mark:?}");
        }
    }
}
