//! Each picture appears where a run calls for it.

use std::collections::BTreeSet;

use mini_raft_course::attempt::Page;
use mini_raft_course::parts::Parts;
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::Endpoint;
use mini_raft_sim::scenario::{Scenario, builtin};

use super::badge::badges;
use super::drawing::drawing;
use super::note::{Rank, note, reports};
use super::scene::{Scene, hides_data, scene};
use super::servers::Face;
use super::slide::{PICTURE_WIDTH, slide_logs};
use crate::analysis::tally::Answer;
use crate::graphics::plane::LineSegment;
use crate::graphics::text_width::{fitted, text_width};
use crate::msg::{ClusterMsg, CourseMsg, Msg, PageMode, PlaybackMsg, Selection, SelectionMsg};
use crate::panels::what_if::view::{Overlays, what_if_view};
use crate::session::{Movement, PageSession};
use crate::stage_layout::arrangement::Arrangement;
use crate::stage_layout::messages_in_flight::place_flights;
use crate::test_support::random_runs::{PAPER, playing, scenario, set};

pub(super) const LAPTOP_STAGE: (f64, f64) = (820.0, 436.0);
pub(super) const PHONE_STAGE: (f64, f64) = (360.0, 228.0);

pub(super) fn run_to(session: &mut PageSession, ms: u64) {
    session.update_and_finish(PlaybackMsg::RunTo { at_us: 1_000 * ms });
    session.arrange(0.0, &|| Movement::Jump);
}

/// Fails unless a screen reader gets each of these words at some moment of the scenario.
fn assert_says(scenario: &Scenario, expected: &[&str]) {
    let (mut session, mut said) = (playing(scenario, 1.0), BTreeSet::new());
    for ms in (0..scenario.until.0 / 1_000).step_by(5) {
        run_to(&mut session, ms);
        let scene = scene(&session);
        let drawing = drawing(&scene, &[]);
        let pictures = [drawing.background, drawing.badges].into_iter().flatten();
        said.extend(pictures.map(|picture| picture.sentence));
        said.extend(scene.faces.iter().filter_map(Face::sentence));
        said.extend(scene.lease.map(|lease| lease.sentences.join(" ")));
    }
    for words in expected {
        assert!(said.iter().any(|sentence| sentence.contains(words)), "{words} in {said:#?}");
    }
}

/// Returns a scenario in which node-0 leads three servers, and gets `city = Oslo` at 300 ms.
pub(super) fn story(without: &str, steps: &str) -> Scenario {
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
fn two_crowns_do_not_conflict_unless_a_minority_may_commit() {
    let steps = r#"{"at_ms": 301, "do": "partition", "groups": [["node-0"], ["node-1", "node-2"]]},
        {"at_ms": 900, "do": "set", "client": "guest", "key": "city", "value": "Rome"}"#;
    assert_says(
        &story("", steps),
        &[
            "1 of 3: cannot decide",
            "2 of 3: can decide",
            "1 more answer for “city = Oslo”. node-0 has lost its majority",
        ],
    );
    assert_says(
        &story(r#""commit-majority""#, steps),
        &[
            "city is Rome; ≠ node-0",
            "leads without “city = Oslo”",
            "node-0 has committed",
            "done, but the leader lacks it",
        ],
    );
}

#[test]
fn a_broken_guarantee_stays_marked() {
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
        let scene = scene(&session);
        let is_in_note = note(&scene, 0.0).iter().any(|it| it.rank == Rank::Wrong);
        assert!(is_in_note || scene.clients.iter().any(|it| it.is_wrong), "{:?}", scenario.setup.without);
    }
}

#[test]
fn a_read_counts_only_the_answers_that_came_after_it() {
    let read = r#"{"at_ms": 600, "do": "get", "client": "you", "key": "city"}"#;
    assert_says(
        &story("", read),
        &["1 more answer for a read. It has counted only itself.", "it serves the read"],
    );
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
    assert_says(&story("", steps), &["got a snapshot", "node-2 skips a late snapshot"]);
}

#[test]
fn an_old_leader_is_not_ruled_out_while_its_successor_has_the_entry() {
    let steps = r#"{"at_ms": 301, "do": "cut", "from": "node-1", "to": "node-0", "both": false},
        {"at_ms": 301, "do": "cut", "from": "node-2", "to": "node-0"},
        {"at_ms": 302, "do": "set", "client": "you", "key": "city", "value": "Rome"},
        {"at_ms": 350, "do": "timeout", "node": "node-1"}"#;
    let mut session = playing(&story("", steps), 1.0);
    run_to(&mut session, 390);
    let scene = scene(&session);
    assert!(scene.faces[0].is_deposed);
    let report = scene.faces[0].report.as_ref().expect("it counts");
    assert_eq!(
        report.sentences,
        ["node-0 needs 1 more answer for “city = Oslo”.", "It has counted only itself."]
    );
    assert_eq!(scene.clients[0].sentence(), "you: “city = Oslo”; waits for node-0; then 1 more.");
}

#[test]
fn a_change_of_members_counts_both_groups() {
    let steps = r#"{"at_ms": 500, "do": "members", "remove": ["node-0"]}"#;
    assert_says(
        &story("", steps),
        &[
            "1 of 3 old voters, 2 needed. 0 of 2 new voters, 2 needed",
            "node-1 and node-2: new members",
            "leaving",
            "it is no longer a voter",
        ],
    );
}

#[test]
fn a_screen_reader_hears_the_rate_of_a_clock_once() {
    let mut session =
        playing(&story("", r#"{"at_ms": 400, "do": "clock", "node": "node-1", "rate": 2}"#), 1.0);
    run_to(&mut session, 500);
    let description = scene(&session).faces[1].sentence().unwrap_or_default();
    let heard = format!("{} {description}", session.stage().nodes[1].label());
    assert_eq!(heard.matches("clock ×2").count(), 1, "{heard}");
}

#[test]
fn a_lease_on_a_slow_clock_outlasts_the_true_time() {
    let scenario = builtin("read_lease_beyond_drift_bound").expect("it is in the library").scenario();
    assert_says(
        &scenario,
        &["no vote for 1 s. node-0’s lease: 0.82 s by its clock, 4.0", "node-1 leads", "old: out of date"],
    );
}

/// Returns what the stage tells a screen reader at the answer of a lesson.
fn words_at_answer(lesson: u32) -> String {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink(format!("#lesson={lesson}")));
    let pages = &session.course.open().expect("it is open").attempt.pages;
    let answer = pages.iter().position(|page| *page == Page::Answer).expect("it has one");
    session.update(CourseMsg::GoTo(answer));
    let scene = scene(&session);
    reports(&scene)
        .iter()
        .flat_map(|report| report.sentences.clone())
        .chain(scene.clients.iter().map(|it| it.sentence()))
        .collect()
}

#[test]
fn a_stale_answer_stands_beside_the_lease_that_caused_it() {
    let words = words_at_answer(11);
    assert!(words.contains("out of date") && words.contains("still trusts its lease"), "{words}");
}

fn scene_at(link: &str, (width, height): (f64, f64)) -> Scene {
    let mut session = PageSession::new(1.0);
    session.update(Msg::StageSize { width, height });
    session.update(Msg::OpenLink(link.to_owned()));
    session.arrange(0.0, &|| Movement::Jump);
    scene(&session)
}

#[test]
fn neither_sites_nor_a_lease_answer_an_open_question() {
    assert_eq!(scene_at("#lesson=16.2", LAPTOP_STAGE).sites.len(), 2);
    assert_eq!(scene_at("#lesson=16.3", LAPTOP_STAGE).sites, []);
    assert_eq!(scene_at("#lesson=16.4", LAPTOP_STAGE).sites.len(), 3);
    let overlap = |link| scene_at(link, LAPTOP_STAGE).lease.expect("it has bars").bars[1].overlap.clone();
    assert_eq!(overlap("#lesson=11.3"), None);
    assert!(overlap("#lesson=11.4").is_some());
}

#[test]
fn with_a_correct_clock_the_lease_is_over_while_the_promise_holds() {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink("#lesson=11".to_owned()));
    let pages = &session.course.open().expect("it is open").attempt.pages;
    let answer = pages.iter().position(|page| *page == Page::Answer).expect("it has one");
    session.update(CourseMsg::GoTo(answer + 1));
    let view = scene(&session).lease.expect("it has bars");
    let [promise, lease] = &view.bars[..] else { panic!("{view:?}") };
    assert!(lease.span.end < view.now && view.now < promise.span.end, "{view:?}");
}

#[test]
fn each_border_between_sites_has_room_for_its_distance() {
    for size in [LAPTOP_STAGE, PHONE_STAGE] {
        for (link, borders) in [("#lesson=16.5", 3), ("#lesson=16.6", 1)] {
            let scene = scene_at(link, size);
            let placed = scene.distances.iter().filter_map(|distance| distance.place);
            assert_eq!(placed.count(), borders, "{link} on {size:?}");
            assert!(scene.clients[0].sentence().contains("waited 84 ms"), "{:?}", scene.clients);
        }
    }
}

#[test]
fn a_skipped_entry_stands_beside_the_session_that_caused_it() {
    let words = words_at_answer(12);
    assert!(words.contains("#7 from guest is done, so they skip entry 5"), "{words}");
}

#[test]
fn a_tally_says_final_until_the_course_says_committed() {
    for (link, words) in [("#lesson=0.6", "is final"), ("#lesson=2.4", "is committed")] {
        let session = crate::test_support::opened(link);
        let scene = scene(&session);
        let report = scene.faces[0].report.as_ref().expect("the leader has just committed");
        assert!(report.sentences[0].contains(words), "{report:?}");
    }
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
    session.arrange(0.0, &|| Movement::Jump);
    let pictures = drawing(&scene(&session), &[]).background;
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
fn no_message_passes_the_wall_around_a_server_whose_links_are_cut_or_lose_everything() {
    let cuts = r#"{"at_ms": 300, "do": "partition", "groups": [["node-1", "node-2"]]}"#;
    let losses = r#"{"at_ms": 300, "do": "network", "from": "node-0", "loss": 1},
        {"at_ms": 300, "do": "network", "to": "node-0", "loss": 1}"#;
    for steps in [cuts, losses] {
        let mut session = playing(&story("", steps), 1.0);
        let mut judged = 0;
        for ms in 320..600 {
            run_to(&mut session, ms);
            let world = session.world();
            let geometry = &session.player.stage.geometry;
            let mut placed = Vec::new();
            place_flights(world, geometry, &mut placed);
            for message in placed {
                let flight = world.flight(message.id).expect("it is in flight");
                if let (Endpoint::Node(from), Endpoint::Node(to)) = (&flight.from, &flight.to) {
                    let sender = geometry.node(from.0);
                    let flown = LineSegment { from: sender, to: sender.towards(message.at, 0.99) };
                    assert!(geometry.borders.iter().all(|piece| flown.crossing(piece).is_none()), "{ms}");
                    judged += usize::from(geometry.are_apart(from.0, to.0) && !geometry.borders.is_empty());
                }
            }
        }
        assert!(judged > 20, "{judged} with {steps}");
    }
}

#[test]
fn the_crosses_make_room_for_the_arrows_of_a_link_that_is_cut_one_way() {
    let mut session = playing(&scenario(1, 7, PAPER), 1.0);
    let mut expected = session.player.stage.geometry.clone();
    assert!(expected.set_one_way_cuts(vec![(NodeId(6), NodeId(1))]));
    session.update(ClusterMsg::CutBoth(2, 4));
    session.update(ClusterMsg::Cut { from: 6, to: 1 });
    session.arrange(0.0, &|| Movement::Jump);
    assert_eq!(session.player.stage.geometry, expected);
}

#[test]
fn a_server_that_only_hears_makes_no_partition() {
    let mut session = playing(&scenario(1, 3, PAPER), 1.0);
    (1..3).for_each(|to| session.update(ClusterMsg::Cut { from: 0, to }));
    assert_eq!(Arrangement::of(session.world()), Arrangement::Ring);
}

#[test]
fn the_count_stops_at_the_majority_even_if_more_answers_arrive_with_it() {
    let mut scenario = story("", r#"{"at_ms": 900, "do": "crash", "node": "node-2"}"#);
    scenario.setup.nodes = 5;
    let mut session = playing(&scenario, 1.0);
    let counts = (300..400).filter_map(|ms| {
        run_to(&mut session, ms);
        Some(scene(&session).faces[0].counts.first()?.count.voters_with(Answer::Yes).len())
    });
    assert_eq!(counts.max(), Some(3));
}

#[test]
fn in_learn_a_client_takes_the_side_of_the_server_that_it_first_asks_and_keeps_it() {
    let steps = r#"{"at_ms": 500, "do": "timeout", "node": "node-1"},
        {"at_ms": 600, "do": "get", "client": "you", "key": "city"},
        {"at_ms": 601, "do": "crash", "node": "node-1"}"#;
    let (mut session, mut seen) = (playing(&story("", steps), 1.0), BTreeSet::new());
    session.update(Msg::SwitchMode(PageMode::Learn));
    let (mut first_asked, mut request) = (0, 0);
    for ms in (300..2_000).step_by(5) {
        run_to(&mut session, ms);
        let Some(open) = session.world().clients().find_map(|it| it.operation()) else { continue };
        if std::mem::replace(&mut request, open.request) != open.request {
            first_asked = open.to.0;
        }
        seen.insert((first_asked, open.to.0, session.player.stage.geometry.corners.side(0)));
    }
    assert!(seen.iter().all(|(first, _, side)| *side == Some(usize::from(*first == 1))), "{seen:?}");
    assert!(seen.iter().any(|(first, now, _)| *first == 1 && *now != 1), "{seen:?}");
}

#[test]
fn a_long_name_of_a_city_is_whole_and_a_value_never_reads_as_a_term_or_a_role() {
    for (value, is_quoted) in
        [("Johannesburg", false), ("term 3", true), ("Leader", true), ("Terminal", false)]
    {
        let step =
            format!(r#"{{"at_ms": 400, "do": "set", "client": "you", "key": "city", "value": "{value}"}}"#);
        let mut session = playing(&story("", &step), 1.0);
        session.update(Msg::StageSize { width: 820.0, height: 438.0 });
        run_to(&mut session, 600);
        let scene = scene(&session);
        let shown = scene.faces[0].value.as_ref().expect("it has a value");
        assert_eq!((shown.words.as_str(), shown.is_quoted), (value, is_quoted));
        assert!(f64::from(shown.size) * scene.geometry.scale >= 11.0, "{shown:?}");
    }
}

#[test]
fn a_long_value_keeps_its_key_on_a_phone() {
    let step = r#"{"at_ms": 400, "do": "set", "client": "you", "key": "job", "value": "lighthouse keeper"}"#;
    let mut session = playing(&story("", step), 1.0);
    let (width, height) = PHONE_STAGE;
    session.update(Msg::StageSize { width, height });
    run_to(&mut session, 600);
    let shown = scene(&session).faces.remove(0).value.expect("it has a value");
    assert_eq!(shown.key, "job: ");
    assert!(shown.words.starts_with("lig") && shown.is_condensed, "{shown:?}");
}

fn tag_words(session: &PageSession) -> Vec<String> {
    let what_if = what_if_view(session.world(), Overlays::default());
    let badges = badges(&scene(session), &session.stage().nodes, &what_if, Parts::ALL);
    badges.into_iter().flat_map(|it| it.tags).map(|tag| tag.words).collect()
}

#[test]
fn every_candidate_shows_its_count_and_the_note_names_two_or_the_selected_one() {
    let steps = (0..3).map(|node| format!(r#"{{"at_ms": 1, "do": "timeout", "node": "node-{node}"}}"#));
    let mut session = playing(&story("", &Vec::from_iter(steps).join(",")), 1.0);
    run_to(&mut session, 9);
    let subjects = |session: &PageSession| {
        Vec::from_iter(note(&scene(session), f64::INFINITY).iter().map(|it| it.sentences[0][..6].to_owned()))
    };
    assert!(scene(&session).faces.iter().all(|it| it.counts[0].count.missing() == 1));
    assert_eq!(subjects(&session), [""; 0], "the caption tells of them");
    session.update(crate::msg::Msg::SwitchMode(crate::msg::PageMode::Learn));
    assert_eq!(subjects(&session), ["node-0", "node-1"]);
    session.update(SelectionMsg::Select(Selection::Node(1)));
    assert_eq!(subjects(&session), ["node-1"]);
}

#[test]
fn only_the_selected_server_shows_its_indexes() {
    let mut session = playing(&story("", r#"{"at_ms": 400, "do": "crash", "node": "node-2"}"#), 1.0);
    run_to(&mut session, 500);
    assert_eq!(tag_words(&session), [""; 0]);
    session.update(SelectionMsg::Select(Selection::Node(1)));
    assert_eq!(tag_words(&session), ["commit index 2"]);
}

#[test]
fn a_saved_picture_has_every_entry_and_hatches_those_that_could_be_lost() {
    let cut = r#"{"at_ms": 301, "do": "partition", "groups": [["node-0"], ["node-1", "node-2"]]}"#;
    let mut session = playing(&story("", cut), 1.0);
    run_to(&mut session, 350);
    let logs =
        slide_logs(&session, PICTURE_WIDTH, &what_if_view(session.world(), Overlays::of_letters("F")).safe);
    let marks =
        logs.pictures.iter().map(|it| (it.kind.name(), format!("{:?}", it.figures).contains("slide-unsafe")));
    let committed = ("committed", false);
    assert_eq!(Vec::from_iter(marks), [committed, committed, committed, ("open", true), ("logs", false)]);
}

#[test]
fn sites_are_named_and_spoken_and_go_away_with_their_run() {
    let mut session = PageSession::new(1.0);
    let mut sites_at = |link: &str| {
        session.update(Msg::OpenLink(link.to_owned()));
        let pictures = drawing(&scene(&session), &[]).background;
        let names = pictures.iter().filter(|it| it.kind.name() == "site-name").count();
        (
            names,
            Vec::from_iter(pictures.into_iter().filter(|it| it.kind.name() == "site").map(|it| it.sentence)),
        )
    };
    let (names, sentences) = sites_at("#lesson=16.6");
    assert_eq!((names, &*sentences[1]), (2, "The site West has node-3 and node-4."));
    let (names, sentences) = sites_at("#lesson=16.7");
    assert_eq!((names, &*sentences[0]), (3, "The site East, with node-1 and node-2, is down."));
    for link in ["#lesson=16.1", "#lesson=16.2", "#s=default"] {
        assert_eq!(sites_at(link).1.is_empty(), link != "#lesson=16.2", "{link}");
    }
}
