//! What the stage shows of writes that are not committed yet, and of who follows whom, in the cases in which a simpler rule would lie.

use mini_raft_sim::kv::Op;

use super::badge::{Badge, badges};
use super::figure::Figure;
use super::pulses::pulses;
use super::scene::scene;
use super::tests::{LAPTOP_STAGE, PHONE_STAGE, run_to, story};
use crate::msg::{ClusterMsg, Msg, PlaybackMsg, Selection, SelectionMsg};
use crate::panels::what_if::view::WhatIfView;
use crate::session::PageSession;
use crate::test_support::opened;
use crate::test_support::random_runs::{playing, set};

fn badges_of(session: &PageSession) -> Vec<Badge> {
    badges(&scene(session), &session.stage().nodes, &WhatIfView::default(), session.screen().parts)
}

/// Returns each copy that is drawn: its server, its words, and a dot for each answer that it shows.
fn copies(session: &PageSession) -> Vec<String> {
    let pictures = badges_of(session).into_iter().map(|badge| badge.draw(&session.player.stage.geometry).0);
    let copies = pictures.filter_map(|picture| {
        let parts = picture.figures.iter().map(|figure| match figure {
            Figure::Text { words, .. } => words.as_str(),
            Figure::Path("pip pip-yes", _) => "●",
            Figure::Path("copy", _) if picture.hue.is_none() => "(faded) ",
            Figure::Path(..) => "",
        });
        Some(format!("{}: {}", picture.copy_of?, parts.collect::<String>()))
    });
    copies.collect()
}

/// Returns the ends and the hue of each lane over which a leader leads.
fn led_lanes(session: &PageSession) -> Vec<(u32, u32, u8)> {
    session.stage().lanes.iter().filter_map(|lane| Some((lane.from, lane.to, lane.led_hue?))).collect()
}

/// Returns five servers whose leader node-0 gets `city = Oslo` at 300 ms.
fn five_servers() -> PageSession {
    let mut scenario = story("", r#"{"at_ms": 1199, "do": "heal"}"#);
    scenario.setup.nodes = 5;
    let mut session = playing(&scenario, 1.0);
    session.update(Msg::StageSize { width: LAPTOP_STAGE.0, height: LAPTOP_STAGE.1 });
    session
}

/// At 500 ms, that leader is split off with node-1, and gets this request.
fn split_after(request: ClusterMsg) -> PageSession {
    let mut session = five_servers();
    run_to(&mut session, 500);
    session.update(ClusterMsg::Partition(vec![0, 1]));
    session.update(request);
    run_to(&mut session, 600);
    session
}

#[test]
fn a_write_that_cannot_be_committed_stays_at_its_servers_and_the_dots_lie_in_it() {
    let mut session = split_after(set("city", "Rome"));
    assert_eq!(copies(&session), ["node-0: Rome●●", "node-1: Rome"]);
    let spoken = scene(&session).faces[1].sentence();
    assert_eq!(spoken.as_deref(), Some("city is Oslo; has “city = Rome”, not known to be committed."));

    session.update(Msg::StageSize { width: PHONE_STAGE.0, height: PHONE_STAGE.1 });
    assert_eq!(copies(&session), ["node-0: Rome●●", "node-1: Rome"]);
}

#[test]
fn in_a_split_each_leader_has_the_links_to_its_followers_in_its_colour() {
    let mut session = split_after(set("city", "Rome"));
    run_to(&mut session, 1_000);
    let successor = session.world().leader().expect("the majority has elected one").0;
    let mut expected = vec![(0, 1, 1), (1, 0, 1)];
    for follower in (2..5).filter(|node| *node != successor) {
        expected.extend([(successor, follower, 2), (follower, successor, 2)]);
    }
    expected.sort_unstable();
    assert_eq!(led_lanes(&session), expected);
}

#[test]
fn only_a_set_of_the_shown_key_has_its_value_alone() {
    let request = |op| ClusterMsg::Request { op, to: None, once: false };
    for (msg, words) in [
        (set("pet", "cat"), "pet = cat"),
        (set("city", "≠5"), "≠5"),
        (set("city", " "), "city =  "),
        (request(Op::Append { key: "city".into(), value: "!".into() }), "city += !"),
        (request(Op::Delete { key: "city".into() }), "delete city"),
    ] {
        assert_eq!(copies(&split_after(msg))[1], format!("node-1: {words}"));
    }
    assert_eq!(copies(&split_after(request(Op::Get { key: "city".into() }))), [""; 0]);
}

#[test]
fn of_several_writes_the_oldest_is_shown_and_long_words_keep_the_number_of_the_others() {
    let steps: Vec<String> = (0..13)
        .map(|n| {
            format!(
                r#"{{"at_ms": {}, "do": "set", "client": "c{n}", "key": "a long key", "value": "v{n}"}}"#,
                400 + 11 * n
            )
        })
        .collect();
    let cut =
        r#"{"at_ms": 390, "do": "crash", "node": "node-1"}, {"at_ms": 390, "do": "crash", "node": "node-2"}"#;
    let mut session =
        playing(&story("", &format!("{cut}, {}", steps.join(",").replace("}", r#", "to": "node-0"}"#))), 1.0);
    run_to(&mut session, 560);
    session.update(ClusterMsg::Crash(0));
    session.update(Msg::StageSize { width: PHONE_STAGE.0, height: PHONE_STAGE.1 });
    let [copy] = &copies(&session)[..] else { panic!("{:?}", copies(&session)) };
    assert!(copy.starts_with("node-0: (faded) a ") && copy.ends_with("v0 +12"), "{copy}");
}

#[test]
fn on_a_phone_the_words_of_an_ordinary_write_stay_whole_beside_the_number_of_later_entries() {
    let mut session = split_after(set("city", "Rome"));
    session.update(set("city", "Bern"));
    run_to(&mut session, 900);
    session.update(ClusterMsg::Request { op: Op::Delete { key: "city".into() }, to: Some(0), once: false });
    run_to(&mut session, 1_100);
    session.update(ClusterMsg::Crash(1));
    session.update(Msg::StageSize { width: PHONE_STAGE.0, height: PHONE_STAGE.1 });
    assert!(copies(&session)[1].starts_with("node-1: (faded) city = Rome +"), "{:?}", copies(&session));
}

#[test]
fn a_crash_keeps_the_copy_and_no_restart_brings_back_an_older_one() {
    let mut session = split_after(set("city", "Rome"));
    for _ in 0..2 {
        session.update(ClusterMsg::Crash(1));
        assert_eq!(copies(&session)[1], "node-1: (faded) city = Rome");
        session.update(ClusterMsg::Restart(1));
        assert_eq!(copies(&session)[1], "node-1: city = Rome");
    }
}

#[test]
fn a_tag_takes_the_place_of_a_copy_which_a_screen_reader_still_gets() {
    let mut session = split_after(set("city", "Rome"));
    session.update(SelectionMsg::Select(Selection::Node(1)));
    assert_eq!(copies(&session), ["node-0: Rome●●"]);
    assert!(scene(&session).faces[1].sentence().is_some_and(|it| it.contains("has “city = Rome”")));
}

#[test]
fn a_copy_that_is_replaced_goes_without_a_pulse() {
    let mut session = split_after(set("city", "Rome"));
    run_to(&mut session, 900);
    session.update(ClusterMsg::Crash(0));
    session.update(ClusterMsg::HealAll);
    for ms in 900..1_000 {
        let before = badges_of(&session);
        run_to(&mut session, ms);
        let had_rome =
            before.iter().any(|it| it.node == 1 && it.copy.as_ref().is_some_and(|it| it.entry.term.0 == 1));
        let place = session.player.stage.geometry.badge(1);
        let mut pulses = pulses(&session, &badges_of(&session), &before).into_iter();
        assert!(!had_rome || !pulses.any(|pulse| place.overlaps(&pulse.area)), "at {ms} ms");
    }
    assert!(scene(&session).faces[1].copy.as_ref().is_none_or(|copy| copy.entry.term.0 > 1));
}

#[test]
fn the_dots_of_a_no_op_lie_in_no_copy() {
    let session = opened("#lesson=7.4");
    let scene = scene(&session);
    assert!(scene.faces[0].copy.is_some() && scene.faces[0].counts.len() == 2);
    assert!(!copies(&session).iter().any(|copy| copy.starts_with("node-0")));
}

#[test]
fn no_open_question_has_a_copy_or_a_coloured_link() {
    let mut questions = 0;
    for (lesson, step) in (1..=16).flat_map(|lesson| (1..=6).map(move |step| (lesson, step))) {
        let session = opened(&format!("#lesson={lesson}.{step}"));
        if session.withholds_hints() {
            questions += 1;
            assert_eq!((copies(&session).len(), led_lanes(&session).len()), (0, 0), "{lesson}.{step}");
        }
    }
    assert!(questions >= 10, "{questions}");
}

#[test]
fn in_a_hurried_run_only_a_copy_that_lasts_is_shown() {
    let mut stuck = split_after(set("city", "Rome"));
    // node-1 reaches nobody, but it hears a leader that has a majority.
    let mut brief = five_servers();
    run_to(&mut brief, 200);
    [0, 2, 3, 4].into_iter().for_each(|to| brief.update(ClusterMsg::Cut { from: 1, to }));
    (300..400)
        .find(|ms| {
            run_to(&mut brief, *ms);
            copies(&brief).len() == 5
        })
        .expect("all have a copy");
    for session in [&mut stuck, &mut brief] {
        session.update(PlaybackMsg::Play);
        session.follow_tempo();
        assert!(session.hides_brief_states());
    }
    assert_eq!((copies(&stuck).len(), copies(&brief).len()), (2, 0));
}
