//! The run of a lesson shows what its cards and its prediction say.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, Index, Node, NodeId, RoleName, Switchable};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::judge::Standing;
use serde_json::Value;

use super::{lesson, lessons, run_of, steps};
use crate::attempt::{Attempt, Page};
use crate::lesson::{Lesson, RightAnswer, library};
use crate::progress::LessonProgress;

/// Returns the world that a student sees beside the page of a lesson that has these words.
fn world_at(number: usize, words: &str) -> World {
    let lesson = lesson(number);
    let pages = &lesson.guide.cards;
    let position = pages.iter().position(|page| page.say.contains(words)).expect("a page says so");
    let scene = pages[position].scene;
    let (start, steps, until) = run_of(&lesson, scene);
    let before = pages[..position].iter().filter(|page| page.scene == scene);
    let checks = before.filter_map(|page| page.when.clone()).collect();
    let run = start.play(steps, checks, until).expect("a short run");
    let moments = run.judges().iter().map(|judge| judge.met_at().expect("each page comes true"));
    start.play(steps, Vec::new(), moments.max().unwrap_or(start.at)).expect("a short run").world().clone()
}

/// So a page can be reworded, and the same servers stand out.
#[test]
fn whom_a_page_is_about_does_not_depend_on_its_words() {
    fn reword(value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(reword),
            Value::Object(fields) => fields.iter_mut().for_each(|(name, value)| match value.as_str() {
                Some(text) if ["say", "ask", "because", "idea"].contains(&&**name) => {
                    *value = text.replace("node-", "server ").chars().take(400).collect::<String>().into();
                }
                _ => reword(value),
            }),
            _ => {}
        }
    }
    let subjects = |lesson: &Lesson| {
        let mut attempt = Attempt::new(lesson.clone(), LessonProgress::default());
        Vec::from_iter((0..attempt.pages.len()).map(|position| {
            attempt.go_to(position);
            attempt.subject().map(<[String]>::to_vec)
        }))
    };
    for builtin in library() {
        let (stem, lesson) = (builtin.stem, &builtin.lesson());
        let mut file: Value = serde_json::from_str(builtin.json).expect(stem);
        reword(&mut file);
        assert_eq!(subjects(&Lesson::from_json(&file.to_string()).expect(stem)), subjects(lesson), "{stem}");
    }
}

fn node(world: &World, id: u32) -> &Node<Switchable> {
    world.machine(NodeId(id)).and_then(Machine::node).expect("it runs")
}

fn last(world: &World, id: u32) -> EntryId {
    node(world, id).log().last()
}

fn term(world: &World, id: u32) -> u64 {
    node(world, id).current_term().0
}

/// Returns the commit index and the last index of a node.
fn indexes(world: &World, id: u32) -> (u64, u64) {
    (node(world, id).commit_index().0, last(world, id).index.0)
}

fn city(world: &World, id: u32) -> Option<String> {
    let kv = world.machine(NodeId(id)).and_then(Machine::kv).expect("it runs");
    kv.get("city").map(|value| value.to_string())
}

/// A page's condition says when its button stops. The next page claims more than that.
#[test]
fn the_pages_of_lessons_0_to_5_describe_the_run() {
    let world = world_at(0, "The leader adds the request");
    assert_eq!([0, 1, 2].map(|id| indexes(&world, id)), [(1, 2), (1, 1), (1, 1)]);

    let world = world_at(1, "closest to empty");
    let left = |id| node(&world, id).election_timer().expect("a timer").deadline - world.now();
    assert!([0, 2, 3, 4].into_iter().all(|id| left(id).0 > 2 * left(1).0));
    assert_eq!(world_at(1, "node-3 has won").leader(), Some(NodeId(3)));
    let world = world_at(1, "ran out first");
    assert!((0..5).all(|id| (node(&world, id).role() == RoleName::Candidate) == (id == 1)));
    assert_eq!(world_at(1, "While heartbeats arrive").leader(), Some(NodeId(1)));
    assert_eq!(world_at(1, "this is term 2").leading().map(|leader| leader.current_term().0), Some(2));

    let world = world_at(2, "do not know about the commit");
    assert_eq!(indexes(&world, 0), (2, 2));
    assert!((1..5).all(|id| indexes(&world, id).0 == 1), "the followers do not know yet");
    assert_eq!([1, 2, 3, 4].map(|id| indexes(&world, id).1), [2, 2, 1, 1], "two copies are late");

    let has_oslo = |world: &World, id| last(world, id).index.0 >= 2;
    let world = world_at(2, "Only the other three have Oslo");
    assert_eq!([0, 1, 2].map(|id| city(&world, id).is_some()), [true; 3]);
    let world = world_at(2, "in both majorities");
    assert_eq!([2, 3, 4].map(|id| has_oslo(&world, id)), [true, false, false]);
    assert_eq!(world_at(2, "node-2 became the leader").leader(), Some(NodeId(2)));

    let world = world_at(3, "Two leaders");
    assert_eq!((term(&world, 0), world.leading().map(|leader| leader.current_term().0)), (1, Some(2)));

    let world = world_at(4, "by bad luck");
    let ends = || (0..4).map(|id| node(&world, id).election_timer().expect("a timer").deadline);
    assert!(ends().max().unwrap() - ends().min().unwrap() < Micros::from_millis(30), "a message takes 30 ms");
    let world = world_at(4, "split vote");
    assert!((0..4).all(|id| node(&world, id).votes_denied().count() == 3));
    let world = world_at(4, "node-1 was early enough");
    assert_eq!([0, 2, 3].map(|id| node(&world, id).voted_for() == Some(NodeId(1))), [true, true, false]);

    let world = world_at(5, "guesses entry 4");
    assert_eq!([0, 2].map(|id| last(&world, id)), [EntryId::new(1, 3), EntryId::new(3, 4)]);
    let world = world_at(5, "The logs agreed up to entry 2");
    assert_eq!(last(&world, 0), last(&world, 2));
}

#[test]
fn the_pages_of_lessons_6_to_16_describe_the_run() {
    let world = world_at(6, "candidate in term 8");
    assert_eq!((term(&world, 6), last(&world, 6).term.0), (8, 3));
    assert!((1..6).all(|id| term(&world, id) < 8 && last(&world, id).term > last(&world, 6).term));
    let world = world_at(6, "these seven logs differ");
    assert_eq!(world.leader(), None);
    assert_eq!((0..7).filter(|id| last(&world, *id).index > last(&world, 1).index).count(), 4);

    assert!(node(&world_at(7, "is not committed"), 0).commit_index() < Index(2));
    let world = world_at(7, "The links work again");
    assert_eq!([1, 2, 3].map(|id| last(&world, 4) > last(&world, id)), [false, true, true]);

    let world = world_at(8, "do not know that");
    assert_eq!([0, 1, 2].map(|id| term(&world, id)), [1, 2, 1]);
    assert_eq!([0, 1].map(|id| indexes(&world, id)), [(1, 2), (3, 3)], "node-1 commits first");

    let world = world_at(9, "the whole log again");
    assert_eq!(world.machine(NodeId(4)).map(Machine::wipes), Some(1));
    assert_eq!(last(&world, 4), last(&world, 0));

    let world = world_at(10, "a high term and an old log");
    assert!((0..4).all(|id| last(&world, id) > last(&world, 4) && term(&world, id) < term(&world, 4)));
    assert_eq!(world_at(10, "now nobody leads").leader(), None);

    let world = world_at(10, "it stays in term 1");
    assert_eq!((node(&world, 4).role(), term(&world, 4)), (RoleName::PreCandidate, 1));
    let world = world_at(10, "there was no election");
    assert_eq!(
        (world.leader(), term(&world, 0), node(&world, 4).role()),
        (Some(NodeId(0)), 1, RoleName::Follower)
    );

    let world = world_at(11, "the lease is not over");
    let lease = node(&world, 0).lease().expect("it still leads");
    assert!(world.machines()[0].to_local(world.now()) < lease.end && lease.end < world.now());
    assert_eq!(city(&world_at(11, "still has Oslo"), 0).as_deref(), Some("Oslo"));

    assert_eq!(world_at(13, "which is the leader").leader(), Some(NodeId(3)));
    assert_ne!(world_at(13, "The three members").leader(), Some(NodeId(3)));

    let world = world_at(14, "entries 1 to 4");
    assert!((0..4).all(|id| node(&world, id).log().snapshot_id().index == Index(4)));
    assert_eq!(indexes(&world_at(14, "it is now 5"), 4), (5, 5));

    let asked = Attempt::run_at_question(&lesson(15));
    assert_eq!(
        [0, 1, 2, 3, 4].map(|id| indexes(asked.world(), id)),
        [(2, 2), (1, 2), (1, 2), (1, 2), (1, 1)]
    );

    assert_eq!(indexes(&world_at(16, "cannot commit it alone"), 0), (2, 3));
    let world = world_at(16, "Rome is not committed");
    assert_eq!([0, 1].map(|id| indexes(&world, id)), [(2, 3); 2]);
    assert_eq!(city(&world_at(16, "so Rome is committed"), 0).as_deref(), Some("Rome"));
    assert_eq!(world_at(16, "cannot elect a leader").leader(), None);
    assert_eq!(world_at(16, "it has the leader").leader(), Some(NodeId(1)));
    assert_eq!(world_at(16, "have elected a new leader").leader(), Some(NodeId(3)));
    assert_eq!(world_at(16, "node-1 must wait").leader(), Some(NodeId(1)));
}

#[test]
fn a_page_has_messages_in_flight_only_if_it_talks_about_them() {
    use MessageKind::{AppendEntries, AppendEntriesReply, ClientReply, InstallSnapshot, RequestVote};
    let subjects: &[(usize, &str, &[MessageKind])] = &[
        (0, "Copies are on their way", &[AppendEntries]),
        (1, "asks the others", &[RequestVote]),
        (2, "Copies of the entry are on", &[AppendEntries]),
        (2, "will write its copy", &[AppendEntries]),
        (2, "copies are still on their way", &[AppendEntries, AppendEntriesReply, ClientReply]),
        (2, "answer to the client is on its way", &[AppendEntries, AppendEntriesReply, ClientReply]),
        (4, "The vote requests are on their way", &[RequestVote]),
        (5, "tries again", &[AppendEntries]),
        (6, "answers yes", &[MessageKind::RequestVoteReply]),
        (6, "asks for votes", &[RequestVote]),
        (7, "first messages are on their way", &[AppendEntries]),
        (12, "sends copies", &[AppendEntries, AppendEntriesReply]),
        (13, "is on its way", &[AppendEntries]),
        (13, "first sends", &[AppendEntries]),
        (13, "counts the answers", &[AppendEntriesReply]),
        (14, "sends its snapshot", &[InstallSnapshot]),
        (14, "The late", &[InstallSnapshot]),
        // At these pages, heartbeats and their answers overlap, so some are always in flight.
        (0, "has Rome too", &[AppendEntries]),
        (2, "next message told them", &[AppendEntries, AppendEntriesReply]),
        (14, "still on its way", &[InstallSnapshot, AppendEntries]),
    ];
    for (number, (stem, lesson)) in lessons().into_iter().enumerate() {
        let mut attempt = Attempt::new(lesson, Default::default());
        while !matches!(attempt.page(), Page::Task(_)) {
            let (timeline, text) = (attempt.begin_run().timeline, attempt.text());
            let subject =
                subjects.iter().find(|(lesson, words, _)| *lesson == number && text.contains(words));
            let kinds: Vec<_> = timeline.present().world().flights().map(|it| it.payload.kind()).collect();
            let fits = match subject {
                Some((.., named)) => !kinds.is_empty() && kinds.iter().all(|kind| named.contains(kind)),
                None => kinds.is_empty(),
            };
            assert!(fits, "{stem}: {kinds:?} are in flight, but `subjects` does not say so for: {text}");
            attempt.go_to(attempt.position() + 1);
        }
    }
}

/// Lessons 3 and 5 ask to isolate the leader, and to send it a write.
#[test]
fn a_card_is_not_done_by_half_of_what_it_asks() {
    let no_write =
        r#"{ "at_ms": 600, "do": "partition", "groups": [["node-1", "node-2", "node-3", "node-4"]] }"#;
    let one_cut = r#"{ "at_ms": 600, "do": "cut", "from": "node-0", "to": "node-1" },
                     { "at_ms": 610, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    for lesson in [lesson(3), lesson(5)] {
        let last_page = lesson.guide.cards.iter().rfind(|page| page.card == 0).expect("a first card");
        for json in [no_write, one_cut] {
            let checks = last_page.when.iter().cloned().collect();
            let run = lesson.start.play(&steps(json), checks, lesson.until).expect("a short run");
            assert!(matches!(run.standing(0), Some(Standing::Open(_))), "{}: {json}", lesson.title);
        }
    }
}

/// While every rule is kept, only the wrong clock breaks a property.
#[test]
fn the_runs_keep_every_property() {
    for (stem, lesson) in
        lessons().into_iter().filter(|(_, lesson)| lesson.start.scenario.setup.without.is_empty())
    {
        let mut run = lesson.run();
        run.run_until(lesson.until, &mut Vec::new());
        assert_eq!(
            run.checks().broken(),
            Vec::from_iter((stem == "11_clocks").then_some("linearizability")),
            "{stem}"
        );
    }
}

/// The task of lesson 7 says that the entry is committed if nobody does anything.
#[test]
fn an_old_entry_is_committed_with_a_new_one() {
    let lesson = lesson(7);
    let city_at = |at| city(lesson.start.play(&[], Vec::new(), at).expect("a short run").world(), 0);
    assert_eq!(city_at(lesson.start.at), None);
    assert_eq!(city_at(Micros::from_millis(400)).as_deref(), Some("Oslo"));
}

/// What the lessons explain is what happens in their runs. Each lesson has one line, and choices count from 0.
#[test]
fn the_answers_are_those_that_the_lessons_explain() {
    use RightAnswer::{Choice, Choices, Entries, Nodes, Number};
    let expected = [
        Choice(0),
        Nodes(vec![NodeId(1)]),
        Number(2),
        Choice(1),
        Number(1),
        Entries(NodeId(0), vec![EntryId::new(1, 3)]),
        Nodes([1, 3, 4].map(NodeId).to_vec()),
        Choice(0),
        Choice(0),
        Choice(1),
        Choice(1),
        Choice(0),
        Choice(1),
        Choice(1),
        Choice(1),
        Choice(1),
        Choices(vec![2, 3]),
    ];
    let found: Vec<_> = lessons().iter().map(|(_, lesson)| lesson.answer()).collect();
    assert_eq!(found, expected.map(Some));
}
