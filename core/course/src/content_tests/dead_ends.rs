//! A task that can no longer be solved says so, and no other does.

use std::assert_matches;

use mini_raft_protocol::rng::Rng;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::scenario::Step;
use mini_raft_sweep::{sampled, short_or_full};
use serde_json::{Value, json};

use super::claims::claims;
use super::hints::{first_task, follow, isolate, link, on, play, send};
use super::{lessons, steps};
use crate::attempt::checklist::Status;
use crate::attempt::{Attempt, Obstacle};

fn obstacles(attempt: &Attempt, run: &Run) -> Vec<Obstacle> {
    let mut obstacles = Vec::new();
    for (_, status) in attempt.checklist(run) {
        if let Status::OutOfReach(obstacle) = status {
            obstacles.push(obstacle);
        }
    }
    obstacles
}

fn is_lost(attempt: &Attempt, run: &Run) -> bool {
    matches!(attempt.standing(run), Some(Standing::Failed(_)))
}

/// Does these actions in the first task of a lesson. They are written as a hint's.
fn after(number: usize, actions: &Value) -> (Attempt, Run) {
    let (attempt, mut run) = first_task(number);
    follow(actions, &mut run, 0);
    (attempt, run)
}

fn wipe(id: u32) -> Value {
    json!([on("crash", id), on("wipe", id), on("restart", id)])
}

#[test]
fn a_task_names_what_stands_in_its_way() {
    use Obstacle::*;
    let node_0 = mini_raft_protocol::NodeId(0);
    let term_1 = mini_raft_protocol::Term(1);
    for (number, actions, obstacle) in [
        (4, json!([on("crash", 3), 1_000]), ElectionIsLost(term_1)),
        (5, json!([2_000]), EntryIsOverruled),
        (8, json!([isolate(1), on("crash", 3), on("crash", 4), 5_000]), MajorityHasLeft(term_1)),
        (9, json!([wipe(2), wipe(3), 500]), DisksAreLost),
        (11, json!([isolate(0), 16_300]), LeaseIsOver(node_0)),
        (11, json!([isolate(0), on("crash", 4), 16_300]), LeaseIsOver(node_0)),
        (11, json!([send("Rome"), 200, isolate(0), 3_000]), ValueIsGone(node_0)),
    ] {
        let (attempt, run) = after(number, &actions);
        assert_eq!(obstacles(&attempt, &run), [obstacle], "lesson {number}: {actions}");
        assert!(is_lost(&attempt, &run), "lesson {number}: {actions}");
    }
}

#[test]
fn a_task_is_lost_even_while_a_server_that_would_prove_it_is_down() {
    for (number, actions) in [
        (6, json!([on("crash", 1), 3_000])),
        // node-0 answers the guest, and one log lacks the second entry.
        (12, json!([on("crash", 1), 2_000])),
        // The guest gives up.
        (12, json!([(0..5).map(|id| on("crash", id)).collect::<Value>(), 30_000])),
    ] {
        let (attempt, run) = after(number, &actions);
        assert!(is_lost(&attempt, &run), "lesson {number}: {actions}");
    }
}

#[test]
fn the_last_moment_of_the_lease_and_the_last_majority_of_disks_are_enough() {
    let read = json!({"do": "get", "client": "you", "key": "city", "to": "node-0"});
    let hold = json!({"do": "hold", "kind": "client-reply"});
    let release = json!({"do": "release", "kind": "client-reply"});
    for (number, before, rest) in [
        (11, json!([isolate(0), 15_700]), json!([send("Rome"), 200, read])),
        (11, json!([isolate(0), 15_850, send("Rome"), 200, hold, read, 200]), release),
        (9, json!([wipe(3), 500]), claims(9).last_hint),
    ] {
        let (attempt, mut run) = after(number, &before);
        assert!(!is_lost(&attempt, &run), "lesson {number}: {before}");
        follow(&rest, &mut run, 0);
        play(&mut run, 1_000);
        assert_matches!(attempt.standing(&run), Some(Standing::Met(_)), "lesson {number}: {before}");
    }
}

/// Nothing but time has changed the run, so the hint still fits it.
#[test]
fn after_a_long_wait_a_task_is_lost_or_its_last_hint_still_solves_it() {
    let mut stuck = Vec::new();
    for number in 0..lessons().len() {
        let (attempt, mut run) = first_task(number);
        play(&mut run, 30_000);
        if is_lost(&attempt, &run) {
            continue;
        }
        follow(&claims(number).last_hint, &mut run, 0);
        play(&mut run, 3_000);
        if !matches!(attempt.standing(&run), Some(Standing::Met(_))) {
            stuck.push(number);
        }
    }
    assert_eq!(stuck, [0; 0]);
}

/// Returns a random action on one of three or more servers. It may be impossible.
fn random_step(rng: &mut Rng, servers: u64) -> Step {
    let id = rng.below(servers) as u32;
    let other = (id + 1 + rng.below(servers - 1) as u32) % servers as u32;
    let mut action = match rng.below(8) {
        0 => on("crash", id),
        1 => on("restart", id),
        2 => on("timeout", id),
        3 => link("cut", id, other),
        4 => link("heal", id, other),
        5 => json!({"do": "hold", "kind": "append-entries-reply", "count": 3}),
        6 => json!({"do": "release", "count": 9}),
        _ => json!({"do": "heal"}),
    };
    action["at_ms"] = json!(0);
    steps(&action.to_string()).remove(0)
}

/// The student makes the steps of the solution after random pauses, with random actions in between.
#[test]
fn a_task_that_says_that_it_is_lost_is_never_solved_afterwards() {
    let mut lost_count = 0;
    for number in 0..lessons().len() {
        let (attempt, start) = first_task(number);
        for seed in 0..sampled(short_or_full(10, 300)) {
            let mut rng = Rng::new(seed);
            let mut run = start.clone();
            let mut solution = attempt.lesson.tasks[0].solution.iter();
            let mut was_lost = false;
            for _ in 0..16 {
                let next = if rng.chance(0.5) { solution.next().cloned() } else { None };
                let step =
                    next.unwrap_or_else(|| random_step(&mut rng, start.world().machines().len() as u64));
                let _ = run.command(step.command, &mut Vec::new());
                play(&mut run, [0, 0, 10, 40, 300, 1_200][rng.below(6) as usize]);
                was_lost |= is_lost(&attempt, &run);
            }
            assert!(!was_lost || run.judges()[0].met_at().is_none(), "lesson {number}, seed {seed}");
            lost_count += usize::from(was_lost);
        }
    }
    assert!(lost_count > 0);
}
