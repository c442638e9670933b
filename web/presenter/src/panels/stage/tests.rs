//! Each picture appears where a run calls for it, and covers nothing.

use std::collections::BTreeSet;

use mini_raft_core::scenario::{Scenario, builtin};
use mini_raft_course::attempt::Page;
use mini_raft_course::parts::Parts;

use super::callout::{Callout, Row};
use super::drawing::drawing;
use super::figure::{Picture, transform};
use super::placement::Room;
use super::scene::{hides_data, scene};
use super::servers::Face;
use super::slide::slide_logs;
use super::tags::tags;
use crate::model::arrangement::Arrangement;
use crate::model::text_width::{fitted, text_width};
use crate::model::{Overlays, Rectangle, WhatIfView, what_if_view};
use crate::msg::{ClusterMsg, CourseMsg, Msg, PlaybackMsg, Selection, SelectionMsg};
use crate::random_runs::{PAPER, playing, scenario, set};
use crate::session::{Movement, PageSession};

fn run_to(session: &mut PageSession, ms: u64) {
    session.update(PlaybackMsg::RunTo { at_us: 1_000 * ms });
    session.arrange(0.0, &|| Movement::Jump);
}

/// Fails unless a screen reader gets each of these words at some moment of the scenario.
fn assert_says(scenario: &Scenario, expected: &[&str]) {
    let (mut session, mut said) = (playing(scenario, 1.0), BTreeSet::new());
    for ms in (0..scenario.until.0 / 1_000).step_by(5) {
        run_to(&mut session, ms);
        let scene = scene(&session, Parts::ALL);
        let drawing = drawing(&scene, &[]);
        let pictures = [drawing.background, drawing.callouts, drawing.tags].into_iter().flatten();
        said.extend(pictures.map(|picture| picture.sentence));
        said.extend(scene.faces.iter().filter_map(Face::sentence));
    }
    for words in expected {
        assert!(said.iter().any(|sentence| sentence.contains(words)), "{words} in {said:#?}");
    }
}

/// Returns a scenario in which node-0 leads three servers, and gets `city = Oslo` at 300 ms.
fn story(without: &str, steps: &str) -> Scenario {
    let text = format!(
        r#"{{"version": 1, "name": "test", "nodes": 3, "seed": 1, "until_ms": 1200, "without": [{without}],
        "config": {{"pre_vote": false, "check_quorum": false}}, "network": {{"latency_ms": [10, 10]}},
        "steps": [{{"at_ms": 10, "do": "timeout", "node": "node-0"}},
        {{"at_ms": 300, "do": "set", "client": "you", "key": "city", "value": "Oslo"}}, {steps}]}}"#
    );
    Scenario::from_json(&text).expect("the scenario is valid")
}

#[test]
fn a_repeated_request_is_skipped_unless_that_rule_is_left_out() {
    let steps = r#"{"at_ms": 301, "do": "drop", "kind": "client-reply"}"#;
    assert_says(
        &story("", steps),
        &["waits for node-0", "no answer", "asks again", "repeat skipped", "done"],
    );
    assert_says(&story(r#""request-applied-once""#, steps), &["applied twice"]);
}

#[test]
fn two_crowns_are_no_conflict_unless_a_minority_may_commit() {
    let steps = r#"{"at_ms": 301, "do": "partition", "groups": [["node-0"], ["node-1", "node-2"]]},
        {"at_ms": 900, "do": "set", "client": "guest", "key": "city", "value": "Rome"}"#;
    assert_says(
        &story("", steps),
        &["1 of 3: cannot decide", "2 of 3: can decide", "1 confirmed, needs 2; lost its majority"],
    );
    assert_says(
        &story(r#""commit-majority""#, steps),
        &["city is Rome; ≠ node-0", "missing in this leader", "committed here", "done, but lost"],
    );
}

#[test]
fn a_broken_promise_stays_marked() {
    let cut = r#"{"at_ms": 301, "do": "partition", "groups": [["node-0"], ["node-1", "node-2"]]}"#;
    let repeat = r#"{"at_ms": 500, "do": "append", "client": "you", "key": "city", "value": "!"},
        {"at_ms": 501, "do": "drop", "kind": "client-reply"}"#;
    for scenario in [
        story(r#""commit-majority""#, cut),
        story(r#""request-applied-once""#, repeat),
        builtin("read_lease_beyond_drift_bound").expect("it is in the library").scenario(),
    ] {
        let mut session = playing(&scenario, 1.0);
        run_to(&mut session, 60_000);
        session.update(ClusterMsg::Crash(session.world().leader().expect("a leader").0));
        let pictures = drawing(&scene(&session, Parts::ALL), &[]).callouts;
        assert!(pictures.iter().any(|picture| picture.kind == "wrong"), "{:?}", scenario.setup.without);
    }
}

#[test]
fn a_candidate_says_why_it_asks() {
    let steps = r#"{"at_ms": 400, "do": "crash", "node": "node-0"}"#;
    assert_says(&story("", steps), &["timer ran out"]);
}

#[test]
fn a_late_snapshot_is_skipped() {
    let steps = r#"{"at_ms": 301, "do": "crash", "node": "node-2"}, {"at_ms": 400, "do": "snapshot", "node": "node-0"},
        {"at_ms": 401, "do": "delay", "kind": "install-snapshot", "by_ms": 500}, {"at_ms": 402, "do": "restart", "node": "node-2"}"#;
    assert_says(&story("", steps), &["got a snapshot", "node-2: late snapshot skipped"]);
}

#[test]
fn an_old_leader_is_not_ruled_out_while_its_successor_has_the_entry() {
    let steps = r#"{"at_ms": 301, "do": "cut", "from": "node-1", "to": "node-0", "both": false},
        {"at_ms": 301, "do": "cut", "from": "node-2", "to": "node-0"},
        {"at_ms": 302, "do": "set", "client": "you", "key": "city", "value": "Rome"},
        {"at_ms": 350, "do": "timeout", "node": "node-1"}"#;
    let mut session = playing(&story("", steps), 1.0);
    run_to(&mut session, 390);
    let scene = scene(&session, Parts::ALL);
    assert!(scene.faces[0].is_deposed && scene.callouts[0].sentence().ends_with("1 confirmed, needs 2."));
    assert!(
        drawing(&scene, &[])
            .callouts
            .iter()
            .any(|it| it.sentence == "you: city = Oslo; waits for node-0; then 1 more.")
    );
}

#[test]
fn a_change_of_members_counts_both_groups() {
    let steps = r#"{"at_ms": 500, "do": "members", "remove": ["node-0"]}"#;
    assert_says(
        &story("", steps),
        &[
            "old 1 of 3, where 2 would do; new 0 of 2, where 2 would do",
            "node-1 and node-2: new members",
            "leaving",
            "its removal is committed",
        ],
    );
}

#[test]
fn a_lease_on_a_slow_clock_outlasts_the_true_time() {
    let scenario = builtin("read_lease_beyond_drift_bound").expect("it is in the library").scenario();
    assert_says(&scenario, &["% left; by true time: over", "old: out of date"]);
}

/// Returns what the boxes on the stage say at the answer of a lesson.
fn boxes_at_answer(lesson: u32) -> String {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink(format!("#lesson={lesson}")));
    let pages = &session.course.open().expect("it is open").attempt.pages;
    let answer = pages.iter().position(|page| *page == Page::Answer).expect("it has one");
    session.update(CourseMsg::GoTo(answer));
    let pictures = drawing(&scene(&session, session.course.parts().expect("it is open")), &[]).callouts;
    pictures.into_iter().filter(|it| ["callout", "wrong"].contains(&it.kind)).map(|it| it.sentence).collect()
}

#[test]
fn a_stale_answer_stands_beside_the_lease_that_caused_it() {
    let words = boxes_at_answer(11);
    assert!(words.contains("out of date") && words.contains("by its slow clock"), "{words}");
}

#[test]
fn a_tally_says_final_until_the_course_says_committed() {
    assert!(boxes_at_answer(0).contains("enough: final"));
    assert!(boxes_at_answer(2).contains("enough: committed"));
}

#[test]
fn data_is_hidden_by_another_key_or_a_long_value() {
    for (request, is_hidden) in [
        (r#""get", "key": "city""#, false),
        (r#""get", "key": "name""#, true),
        (r#""set", "key": "city", "value": "Santiago de Compostela""#, true),
    ] {
        let mut session =
            playing(&story("", &format!(r#"{{"at_ms": 400, "client": "you", "do": {request}}}"#)), 1.0);
        run_to(&mut session, 600);
        assert_eq!(hides_data(&session), is_hidden, "{request}");
    }
}

#[test]
fn a_long_value_keeps_both_ends() {
    for value in ["abcdefghijklmnopqrstuvwxyz", "a東京東京東京東京z"] {
        let short = fitted(value, 6.0);
        assert!(short.starts_with('a') && short.ends_with('z') && text_width(&short) <= 6.0, "{short}");
    }
}

#[test]
fn a_client_shows_a_very_long_value_on_a_phone() {
    let mut session = playing(&scenario(1, 5, PAPER), 1.0);
    session.update(Msg::StageSize { width: 360.0, height: 228.0 });
    session.update(set("city", &"W".repeat(40)));
    let pictures = drawing(&scene(&session, Parts::ALL), &[]).callouts;
    assert!(pictures.iter().any(|it| format!("{:?}", it.figures).contains("W…W")), "{pictures:?}");
}

#[test]
fn servers_stay_under_the_pointer_and_glide_only_if_they_may() {
    let mut session = playing(&scenario(1, 5, PAPER), 1.0);
    let ring = session.player.stage.geometry.clone();
    session.update(ClusterMsg::Partition(vec![0, 2]));
    session.arrange(0.0, &|| Movement::Hold);
    session.update(Msg::StageSize { width: ring.width, height: ring.height });
    assert_eq!(session.player.stage.geometry, ring);
    let places = [100.0, 300.0, 900.0].map(|wall_ms| {
        session.arrange(wall_ms, &|| Movement::Glide);
        session.player.stage.geometry.node(2).distance(ring.node(2))
    });
    assert!(
        places[0] == 0.0 && 0.0 < places[1] && places[1] < places[2] && !session.player.stage.is_gliding()
    );
    session.update(ClusterMsg::HealAll);
    session.arrange(1_000.0, &|| Movement::Jump);
    assert_eq!(session.player.stage.geometry, ring);
}

#[test]
fn a_server_that_only_hears_makes_no_partition() {
    let mut session = playing(&scenario(1, 3, PAPER), 1.0);
    (1..3).for_each(|to| session.update(ClusterMsg::Cut { from: 0, to }));
    assert_eq!(Arrangement::of(session.world()), Arrangement::Ring);
}

/// Whether one of these tags shows the result of a tally that has found no place.
fn has_tag(callout: &Callout, tags: &[Picture]) -> bool {
    matches!(callout.rows.last(), Some(Row::Detail(words) | Row::Status(words, _))
        if tags.iter().any(|tag| format!("{:?}", tag.figures).contains(words)))
}

#[test]
fn a_request_and_its_tally_find_room_at_every_size_and_cover_nothing() {
    let sizes = [
        (820.0, 440.0),
        (553.0, 540.0),
        (400.0, 500.0),
        (390.0, 340.0),
        (390.0, 300.0),
        (830.0, 300.0),
        (1100.0, 850.0),
    ];
    let mut left_out = Vec::new();
    for (nodes, apart) in (1..=9).flat_map(|nodes| (0..=nodes / 2).map(move |apart| (nodes, apart))) {
        let mut session = playing(&scenario(1, nodes, PAPER), 1.0);
        run_to(&mut session, 1_000);
        session.update(ClusterMsg::Partition((0..apart).collect()));
        session.update(set("city", "Oslo"));
        run_to(&mut session, 1_020);
        for (width, height) in sizes {
            session.update(Msg::StageSize { width, height });
            let (scene, case) =
                (scene(&session, Parts::ALL), format!("{apart} of {nodes} on {width} × {height}"));
            let (drawing, geometry) = (drawing(&scene, &[]), &scene.geometry);
            let shown = drawing.callouts.iter().filter(|picture| !picture.figures.is_empty()).count();
            let is_tag = |it: &Picture| {
                scene
                    .callouts
                    .iter()
                    .any(|callout| callout.sentence() == it.sentence && has_tag(callout, &drawing.tags))
            };
            // On a phone, more than five servers leave no corner for a request that is not the subject.
            let has_corners = nodes <= 5 || width > 390.0;
            let is_left_out = |it: &Picture| {
                ((it.kind == "callout" && !is_tag(it)) || (it.kind == "quiet" && has_corners))
                    && it.figures.is_empty()
            };
            left_out.extend(
                drawing.callouts.iter().filter(|it| is_left_out(it)).map(|it| format!("{}: {case}", it.kind)),
            );
            for (position, area) in drawing.taken.iter().enumerate().rev().take(shown) {
                assert!(
                    area.left() > 0.0 && area.right() < width && area.top() > 0.0 && area.bottom() < height,
                    "{case}"
                );
                assert!(
                    (0..nodes).all(|node| area.distance(geometry.node(node)) >= geometry.node_reach()),
                    "{case}"
                );
                assert!(!drawing.taken[..position].iter().any(|other| other.overlaps(area)), "{case}");
            }
        }
    }
    assert_eq!(left_out, [""; 0]);
}

#[test]
fn every_callout_of_the_lessons_has_its_title_and_leaves_the_cut_in_sight() {
    let (mut faults, mut boxes) = (Vec::new(), 0);
    for lesson in 0..PageSession::new(1.0).course.syllabus.lessons().len() {
        let mut session = PageSession::new(1.0);
        session.update(Msg::OpenLink(format!("#lesson={lesson}")));
        for page in 0..session.course.open().expect("it is open").attempt.pages.len() {
            session.update(CourseMsg::GoTo(page));
            session.arrange(0.0, &|| Movement::Jump);
            for (width, height) in [(390.0, 320.0), (360.0, 228.0), (820.0, 438.0)] {
                session.update(Msg::StageSize { width, height });
                let parts = session.course.parts().expect("it is open");
                let scene = scene(&session, parts);
                let tags = tags(&scene, &session.stage().nodes, &WhatIfView::default(), parts);
                let drawing = drawing(&scene, &tags);
                for callout in scene.callouts.iter().filter(|it| it.is_subject) {
                    let picture = drawing.callouts.iter().find(|it| it.sentence == callout.sentence());
                    let picture = picture.expect("screen readers get it");
                    let is_its_place = |area: &&Rectangle| {
                        transform(area.centre, scene.geometry.text_scale()) == picture.transform
                    };
                    let is_fine = match (drawing.taken.iter().find(is_its_place), &callout.rows[0]) {
                        (None, _) => has_tag(callout, &drawing.tags),
                        (_, Row::Title(title))
                            if !title
                                .split(' ')
                                .all(|word| format!("{:?}", picture.figures).contains(word)) =>
                        {
                            false
                        }
                        // On the smallest phones, the largest callouts must cover some of the cut.
                        (Some(area), _) if width < 390.0 => {
                            !Room::new(&scene.geometry).is_remote(callout.owner, area)
                        }
                        (Some(area), _) => Room::new(&scene.geometry).suits(callout.owner, area),
                    };
                    boxes += 1;
                    if !is_fine {
                        faults.push(format!(
                            "{lesson}-{} at {width}: {} {:?}",
                            page + 1,
                            picture.sentence,
                            picture.transform
                        ));
                    }
                }
            }
        }
    }
    assert!(boxes > 50 && faults.is_empty(), "{faults:#?}");
}

#[test]
fn a_long_name_of_a_city_is_whole_and_a_value_never_reads_as_a_term_or_a_role() {
    for (value, is_quoted) in
        [("Johannesburg", false), ("term 3", true), ("Leader", true), ("Terminal", false)]
    {
        let step =
            format!(r#"{{"at_ms": 400, "do": "set", "client": "you", "key": "name", "value": "{value}"}}"#);
        let mut session = playing(&story("", &step), 1.0);
        session.update(Msg::StageSize { width: 820.0, height: 438.0 });
        run_to(&mut session, 600);
        let scene = scene(&session, Parts::ALL);
        let shown = scene.faces[0].value.as_ref().expect("it has a value");
        assert_eq!((shown.words.as_str(), shown.is_quoted), (value, is_quoted));
        assert!(f64::from(shown.size) * scene.geometry.scale >= 11.0, "{shown:?}");
    }
}

fn tag_words(session: &PageSession) -> Vec<String> {
    let what_if = what_if_view(session.world(), Overlays::default());
    let tags = tags(&scene(session, Parts::ALL), &session.stage().nodes, &what_if, Parts::ALL);
    tags.into_iter().map(|tag| tag.text.written()).collect()
}

#[test]
fn many_candidates_show_their_votes_in_tags_until_one_is_selected() {
    let steps = (0..3).map(|node| format!(r#"{{"at_ms": 1, "do": "timeout", "node": "node-{node}"}}"#));
    let mut session = playing(&story("", &Vec::from_iter(steps).join(",")), 1.0);
    run_to(&mut session, 9);
    let subjects = |session: &PageSession| {
        Vec::from_iter(scene(session, Parts::ALL).callouts.iter().map(|it| it.is_subject))
    };
    assert_eq!(tag_words(&session), ["1 vote"; 3]);
    assert_eq!(subjects(&session), [false; 3]);
    session.update(SelectionMsg::Select(Selection::Node(1)));
    assert_eq!(subjects(&session), [false, true, false]);
}

#[test]
fn only_the_selected_server_shows_its_indexes() {
    let mut session = playing(&story("", r#"{"at_ms": 400, "do": "crash", "node": "node-2"}"#), 1.0);
    run_to(&mut session, 500);
    assert_eq!(tag_words(&session), [""; 0]);
    session.update(SelectionMsg::Select(Selection::Node(1)));
    assert_eq!(tag_words(&session), ["2 of 2 committed"]);
}

#[test]
fn a_saved_picture_has_every_entry_and_hatches_those_that_could_be_lost() {
    let cut = r#"{"at_ms": 301, "do": "partition", "groups": [["node-0"], ["node-1", "node-2"]]}"#;
    let mut session = playing(&story("", cut), 1.0);
    run_to(&mut session, 350);
    let logs = slide_logs(&session, &what_if_view(session.world(), Overlays::of_letters("F")).safe);
    let marks =
        logs.pictures.iter().map(|it| (it.kind, format!("{:?}", it.figures).contains("slide-unsafe")));
    let committed = ("committed", false);
    assert_eq!(Vec::from_iter(marks), [committed, committed, committed, ("open", true), ("logs", false)]);
}
