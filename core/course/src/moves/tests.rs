//! In random lists of moves, each has its effect and no other, or is refused with a true reason.

use std::collections::BTreeSet;

use mini_raft_protocol::rng::Rng;
use mini_raft_sim::cluster::Initial;
use mini_raft_sim::cluster::command::MessageFilter;
use mini_raft_sweep::short_or_full;

use super::*;
use crate::typed_logs::TypedLogs;

/// What a class sees of a server.
#[derive(Clone, Debug, PartialEq)]
struct Seen {
    log: Vec<u64>,
    term: Term,
    role: Option<RoleName>,
    commit: usize,
}

fn seen(world: &World) -> Vec<Seen> {
    let of = |machine: &Machine| {
        assert_eq!(log_of(machine).last(), machine.disk().log().last(), "all is on the disk");
        Seen {
            log: log_of(machine).iter_from(Index(1)).map(|entry| entry.term.0).collect(),
            term: machine.disk().hard_state().current_term,
            role: machine.node().map(Node::role),
            commit: machine.node().map_or(0, |node| node.commit_index().0 as usize),
        }
    };
    world.machines().iter().map(of).collect()
}

fn begin(text: &str) -> Trial {
    let scenario = TypedLogs::read(text).expect(text).logs.by_hand().expect(text);
    let mut trial = Trial::new(Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new()));
    trial.advance(by_hand::start(&scenario).expect("the run is by hand"));
    trial
}

fn random_move(world: &World, rng: &mut Rng) -> Move {
    let [node, other] = [(); 2].map(|()| NodeId(rng.below(world.machines().len() as u64) as u32));
    let leader = world.leader().filter(|_| rng.chance(0.7)).unwrap_or(other);
    let fault = |command| Move::Faults(vec![command]);
    match rng.below(20) {
        0..4 => Move::Elect(node),
        4..7 => Move::Append { leader, op: None },
        7..14 => {
            Move::Copy { to: node, up_to: Index(last_index(world, leader).0.saturating_sub(rng.below(3))) }
        }
        14 => fault(Command::Crash { node: leader.into() }),
        15 | 16 => fault(Command::Restart { node: node.into() }),
        17 | 18 => fault(Command::Cut { from: node.into(), to: leader.into(), both: rng.chance(0.5) }),
        _ => fault(Command::Heal { link: None }),
    }
}

/// Returns the latest other leader that is connected to a running server.
fn source(world: &World, to: NodeId) -> Option<usize> {
    let all = seen(world);
    let fits = |at: &usize| {
        *at != to.0 as usize
            && all[*at].role == Some(RoleName::Leader)
            && are_connected(world, NodeId(*at as u32), to)
    };
    all[to.0 as usize].role.and((0..all.len()).filter(fits).max_by_key(|at| all[*at].term))
}

fn is_true(refusal: &Refusal, wanted: &Move, before: &Trial) -> bool {
    let (world, all) = (before.run.world(), seen(before.run.world()));
    let of = |node: &NodeId| &all[node.0 as usize];
    match (wanted, refusal) {
        (Move::Elect(node), Refusal::Leads(_)) => of(node).role == Some(RoleName::Leader),
        (Move::Elect(node), Refusal::CannotWin(_)) => !before.clone().make_leader(*node, &|_| true),
        (Move::Append { leader, .. }, Refusal::NotLeader(_)) => of(leader).role != Some(RoleName::Leader),
        (Move::Copy { to, .. }, Refusal::NotReached(_)) => source(world, *to).is_none(),
        (Move::Copy { to, up_to }, Refusal::NothingToCopy) => source(world, *to).is_some_and(|at| {
            all[at].log.get(..up_to.0 as usize).is_none_or(|it| of(to).log.starts_with(it))
        }),
        (Move::Faults(commands), Refusal::Impossible(_)) => {
            before.run.clone().act(commands, &mut Vec::new()).is_err()
        }
        _ => false,
    }
}

/// Returns what a move must lead to. `matched` has how far the leader of each term has copied its log to each server.
fn expected(
    made: &Move,
    before: &World,
    after: &[Seen],
    matched: &mut Vec<(Term, usize, usize)>,
) -> Vec<Seen> {
    let mut all = seen(before);
    let leader = match *made {
        Move::Elect(node) => {
            assert!(ballot(before, &before.machines()[node.0 as usize]).could_win);
            let (own, term) = (node.0 as usize, after[node.0 as usize].term);
            for (id, voter) in (0..).map(NodeId).zip(&mut all) {
                if voter.role.is_some()
                    && voter.term < term
                    && (id == node || !before.network().is_cut(node, id))
                {
                    (voter.term, voter.role) = (term, Some(RoleName::Follower));
                }
            }
            all[own].role = Some(RoleName::Leader);
            all[own].log.push(term.0);
            own
        }
        Move::Append { leader, .. } => {
            let own = &mut all[leader.0 as usize];
            own.log.push(own.term.0);
            leader.0 as usize
        }
        Move::Copy { to, up_to } => {
            let (leader, to, end) = (source(before, to).expect("a leader"), to.0 as usize, up_to.0 as usize);
            let Seen { log, term, commit, .. } = all[leader].clone();
            let later = all[to].term;
            if later > term {
                (all[leader].term, all[leader].role) = (later, Some(RoleName::Follower));
                return all;
            }
            // The follower learns of the commits before the last message.
            let learnt = after[to].commit.clamp(commit.min(end), after[leader].commit.max(all[to].commit));
            all[to] = Seen { log: log[..end].to_vec(), term, role: Some(RoleName::Follower), commit: learnt };
            matched.push((term, to, end));
            leader
        }
        Move::Small(_) => unreachable!("the page's tests mix in small moves"),
        Move::Faults(ref commands) => {
            let mut world = before.clone();
            world.command(&commands[0], &mut Vec::new()).expect("the move was made");
            return seen(&world);
        }
    };
    let Seen { log, term, commit, .. } = &all[leader];
    let is_committed = |index: &usize| {
        let holders: BTreeSet<_> =
            matched.iter().filter(|it| it.0 == *term && it.2 >= *index).map(|it| it.1).collect();
        log[index - 1] == term.0 && 2 * (holders.len() + 1) > all.len()
    };
    all[leader].commit = (1..=log.len()).rfind(is_committed).unwrap_or(*commit);
    all
}

#[test]
fn each_move_has_its_effect_and_no_other_or_is_refused_with_a_true_reason() {
    let figure_7 = "1114455666/111445566/1114/11144556666/111445566677/1114444/11122233333";
    let starts =
        ["1/1/1/1/1", "1/1/1", "124/12/12/1/13", figure_7, "1", "1/1", "11/1/1/1", "1/1/1/1/1/1/1/1/1"]
            .map(begin);
    let mut refusals = BTreeSet::new();
    for seed in 0..short_or_full(200, 4_000) {
        let (mut rng, mut matched) = (Rng::new(seed), Vec::new());
        let mut trial = starts[seed as usize % starts.len()].clone();
        for _ in 0..40 {
            let before = Trial::new(trial.run.clone());
            let wanted = random_move(before.run.world(), &mut rng);
            let result = trial.make(&wanted);
            let after = seen(trial.run.world());
            if let Err(refusal) = result {
                assert!(is_true(&refusal, &wanted, &before), "seed {seed}: {wanted:?}, {refusal:?}");
                assert_eq!(trial.run.items(), before.run.items());
                refusals.insert(format!("{refusal:?}").split(['(', ' ']).next().map(str::to_owned));
            } else {
                assert_eq!(
                    after,
                    expected(&wanted, before.run.world(), &after, &mut matched),
                    "seed {seed}: {wanted:?}"
                );
            }
        }
        let mut replay =
            Run::new(trial.run.world().setup().clone(), trial.run.journal().to_vec(), &mut Vec::new());
        replay.run_until(trial.run.now(), &mut Vec::new());
        assert_eq!(seen(replay.world()), seen(trial.run.world()), "seed {seed}");
        assert!(replay.checks().violations().is_empty(), "seed {seed}");
    }
    assert_eq!(refusals.len(), 6, "{refusals:?}");
}

#[test]
fn a_copy_that_would_outlast_an_election_timer_is_refused() {
    let (mut trial, leader) = (begin("1 (leader)/1/1"), NodeId(0));
    (0..80).for_each(|_| trial.make(&Move::Append { leader, op: None }).expect("it leads"));
    let mut copy = |index| trial.make(&Move::Copy { to: NodeId(1), up_to: Index(index) });
    assert_eq!([copy(80), copy(40), copy(80)], [Err(Refusal::TooLong), Ok(()), Ok(())]);
}

#[test]
fn a_typed_state_that_moves_have_reached_begins_with_its_logs_and_leaders() {
    let mut with_leaders = 0;
    for seed in 0..short_or_full(100, 2_000) {
        let (mut trial, mut rng) = (begin(["1/1/1", "1/1/1/1/1"][seed as usize % 2]), Rng::new(seed));
        (0..25).for_each(|_| _ = trial.make(&random_move(trial.run.world(), &mut rng)));
        let typed = |world: &World| -> String {
            let line = |(number, it): (u32, Seen)| match it.role {
                Some(RoleName::Leader) => format!("S{number}: {:?} (leader, term {})\n", it.log, it.term),
                Some(_) => format!("S{number}: {:?}\n", it.log),
                None => format!("S{number}: {:?} (down)\n", it.log),
            };
            (1..).zip(seen(world)).map(line).collect()
        };
        let text = typed(trial.run.world());
        if matches!(
            TypedLogs::read(&text).expect(&text).logs.existence(),
            crate::typed_logs::Existence::Yes(_)
        ) {
            let run = begin(&text).run;
            assert_eq!(typed(run.world()), text);
            assert!(run.checks().violations().is_empty(), "{text}");
            with_leaders += usize::from(text.contains("leader"));
        }
    }
    assert!(with_leaders > 40, "{with_leaders}");
}

/// A link may end the waiting while a message is still on a long way. Then timers run, and something is always due.
#[test]
fn a_move_ends_although_a_later_step_lets_the_timers_run() {
    let filter = MessageFilter { count: 1, ..MessageFilter::UNLIMITED };
    let late = Command::Delay { filter, by: Micros::from_millis(60_000) };
    let steps = [WAIT, late, Command::Timeout { node: NodeId(0).into() }];
    let end = Micros::from_millis(20);
    let steps = steps.into_iter().map(|it| (GAP, it)).chain([(end, by_hand::END_WAITING)]);
    let setup = by_hand::setup(3, Initial::default());
    let mut run = Run::new(setup, steps.collect(), &mut Vec::new());
    run.run_until(GAP, &mut Vec::new());
    assert_eq!(by_hand::next_rest(&run), end);
}
