//! How many servers, and where?

use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, EventKind};
use mini_raft_sim::scenario::Scenario;

use super::*;
use crate::lesson::{Lesson, Question, StartingPoint, library};

const LESSON: usize = 16;

const TWO_SERVERS: Screen = (1, 2);
const FOUR_SERVERS: Screen = (1, 4);
const SMALL_SITE_FAILED: Screen = (2, 2);
const LARGE_SITE_FAILED: Screen = (2, 3);
const THREE_SITES: Screen = (4, 1);
const ONE_OF_THREE_FAILED: Screen = (4, 2);
const DISTANT_SITES: Screen = (5, 1);

pub(super) fn claims() -> Claims {
    Claims {
        answer: AnswerPart::choices(vec![2, 3]),
        in_flight: &[],
        last_hint: json!([{"do": "transfer", "to": "node-0"}, {"leader": "node-0"}, send("Rome")]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    assert_eq!(indexes(&world_at(LESSON, TWO_SERVERS), 0), (2, 3));
    let world = world_at(LESSON, FOUR_SERVERS);
    assert_eq!([0, 1].map(|id| indexes(&world, id)), [(2, 3); 2]);
    assert_eq!(city(&world_at(LESSON, SMALL_SITE_FAILED), 0).as_deref(), Some("Rome"));
    assert_eq!(world_at(LESSON, LARGE_SITE_FAILED).leader(), None);
    assert_eq!(world_at(LESSON, THREE_SITES).leader(), Some(NodeId(1)));
    assert_eq!(world_at(LESSON, ONE_OF_THREE_FAILED).leader(), Some(NodeId(3)));
    assert_eq!(world_at(LESSON, DISTANT_SITES).leader(), Some(NodeId(1)));
}

/// Whether a cluster of so many servers commits a write after these have crashed.
fn survives(nodes: u32, lost: impl Iterator<Item = u32>) -> bool {
    let mut steps =
        Vec::from_iter(lost.map(|id| json!({"at_ms": 500, "do": "crash", "node": format!("node-{id}")})));
    steps.push(json!({"at_ms": 1500, "do": "set", "client": "you", "key": "city", "value": "Rome"}));
    let file = json!({"version": 1, "nodes": nodes, "until_ms": 3000, "steps": steps});
    let scenario = Scenario::from_json(&file.to_string()).expect("a scenario");
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
    run.run_until(scenario.until, &mut Vec::new());
    run.world().machines().iter().any(|it| it.kv().is_some_and(|kv| kv.get("city").is_some()))
}

/// Returns, for each site of a placement such as "3 + 2", whether the cluster survives its loss.
fn may_fail(placement: &str) -> Vec<bool> {
    let sizes = Vec::from_iter(placement.split(" + ").map(|size| size.parse::<u32>().expect("a size")));
    let first = |site: usize| sizes[..site].iter().sum::<u32>();
    (0..sizes.len()).map(|site| survives(first(sizes.len()), first(site)..first(site + 1))).collect()
}

/// Makes this server the leader of a run, and returns the time from its append of a write to the commit.
fn commit_time(start: &StartingPoint, leader: u32) -> Micros {
    let (mut run, mut events) = (start.play(&[], Vec::new(), start.at).expect("a short run"), Vec::new());
    if run.world().leader() != Some(NodeId(leader)) {
        run.command(Command::Transfer { to: NodeId(leader).into() }, &mut events).expect("it is possible");
    }
    run.run_until(Micros::from_millis(1_500), &mut Vec::new());
    let write = r#"{ "at_ms": 0, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    run.command(steps(write).remove(0).command, &mut events).expect("it is possible");
    run.run_until(Micros::from_millis(1_700), &mut events);
    events.retain(|event| event.node == Some(NodeId(leader)));
    let append = events.iter().find(|it| matches!(it.kind, EventKind::Append { .. })).expect("an append");
    let commit = events.iter().find(|it| matches!(it.kind, EventKind::Commit { .. })).expect("a commit");
    commit.at - append.at
}

#[test]
fn an_even_size_survives_no_more_crashes_than_the_size_below_it() {
    let crashes = |nodes| (1..=nodes).take_while(|lost| survives(nodes, 0..*lost)).count();
    assert_eq!([1, 2, 3, 4, 5].map(crashes), [0, 0, 1, 1, 2]);
}

#[test]
fn of_two_sites_only_the_smaller_may_fail() {
    assert_eq!([may_fail("3 + 2"), may_fail("2 + 2")], [[false, true], [false, false]]);
}

#[test]
fn the_right_placements_survive_the_loss_of_each_site_and_the_others_do_not() {
    let lesson = lesson(LESSON);
    let Question::Several(choices) = &lesson.prediction.answer else { panic!("several are right") };
    let right = (0..choices.len()).filter(|choice| !may_fail(&choices[*choice].say).contains(&false));
    assert_eq!(lesson.answer(), Some(AnswerPart::choices(right.collect())));
}

#[test]
fn a_commit_takes_4_ms_within_a_site_and_82_ms_between_sites() {
    let lesson = lesson(LESSON);
    let times = |start| [0, 1, 2, 3, 4].map(|leader| commit_time(start, leader).0);
    let three_and_two = lesson.tasks[0].start.as_ref().expect("a run of its own");
    assert_eq!(times(three_and_two), [4_000, 4_000, 4_000, 82_000, 82_000]);
    assert_eq!(times(&lesson.scenes.last().expect("a scene").start), [82_000; 5]);
}

#[test]
fn a_message_takes_1_ms_within_a_site_and_40_ms_between_sites() {
    let Lesson { start, scenes, tasks, .. } = lesson(LESSON);
    let starts = scenes.iter().map(|scene| &scene.start).chain([&start]).chain(&tasks[0].start);
    let with_sites: Vec<_> = starts.filter(|start| !start.sites.is_empty()).collect();
    assert_eq!(with_sites.len(), 4);
    for start in with_sites {
        let sites = &start.sites;
        let run = start.play(&[], Vec::new(), start.at).expect("a short run");
        for (from, to, link) in run.world().network().links().filter(|(from, to, _)| from != to) {
            let is_near = sites.iter().any(|site| site.servers.contains(&from) && site.servers.contains(&to));
            let latency = Micros::from_millis(if is_near { 1 } else { 40 });
            assert_eq!(link.latency, (latency, latency), "{from} to {to} in {sites:?}");
        }
    }
}

#[test]
fn a_file_must_put_each_server_into_one_of_several_sites() {
    let site = |servers: &[u32]| json!({"name": "A", "servers": Vec::from_iter(servers.iter().map(|id| format!("node-{id}")))});
    for (sites, mistake) in [
        (json!([site(&[0, 1]), site(&[2, 3])]), "node-4 must be in exactly one site"),
        (json!([site(&[0, 1, 2]), site(&[2, 3, 4])]), "node-2 must be in exactly one site"),
        (json!([site(&[0, 1, 2]), site(&[3, 4, 5])]), "sites[1].servers[2]"),
        (json!([site(&[0, 1, 2, 3, 4])]), "at least two sites"),
    ] {
        let mut file: Value = serde_json::from_str(library()[LESSON].json).expect("JSON");
        file["sites"] = sites;
        let mistakes = Lesson::from_json(&file.to_string()).expect_err(mistake).to_string();
        assert!(mistakes.contains(mistake), "{mistakes}");
    }
}

#[test]
fn the_task_is_also_solved_by_a_slow_write_and_then_an_election() {
    let way = r#"{ "at_ms": 740, "do": "set", "client": "you", "key": "city", "value": "Rome" },
                 { "at_ms": 900, "do": "crash", "node": "node-3" },
                 { "at_ms": 900, "do": "crash", "node": "node-4" },
                 { "at_ms": 3000, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_city_may_be_typed_in_small_letters() {
    assert_solved_in_small_letters(LESSON, "Rome");
}
