//! What changes is seen to change, and nothing blinks.

use super::first_minute::after;
use super::*;
use crate::analysis::tally::{Answer, Subject};
use crate::graphics::change::Change;
use crate::msg::NetworkUpdate;
use crate::panels::logs::changes::changes;
use crate::panels::logs::fit::RowSize;
use crate::panels::logs::focus::Focus;
use crate::panels::logs::picture::{PictureOptions, log_picture};
use crate::panels::logs::stretches::stretches;
use crate::panels::logs::view::LogView;
use crate::panels::stage::badge::badges;
use crate::panels::stage::pulses::pulses;
use crate::panels::stage::scene::scene;
use crate::panels::what_if::view::WhatIfView;
use crate::stage_layout::messages_in_flight::MessageShape;
use crate::test_support::random_runs::{latency, set};

const PHONE_PX: f64 = 344.0;

fn logs(session: &PageSession, width_px: f64) -> LogView {
    let options = PictureOptions {
        width_px,
        row_size: RowSize { font_px: 13.0, height_px: 23.0 },
        parts: session.screen().parts,
        is_about_terms: false,
        focus: Focus::default(),
        folded_since: None,
    };
    log_picture(session, &stretches(session), &options)
}

/// Plays until this moment, and returns the changes of each entry in their order. A shift is left out.
fn changes_until(session: &mut PageSession, width_px: f64, until_ms: u64) -> Vec<((usize, u64), Change)> {
    let mut all = Vec::new();
    let mut before = logs(session, width_px);
    while session.now() < Micros::from_millis(until_ms) {
        session.advance(FRAME_MS, || false);
        let now = logs(session, width_px);
        for (node, row) in changes(&before, &now).into_iter().enumerate() {
            for (index, change) in &row.entries {
                assert_eq!(
                    *change == Change::Replacing,
                    row.removed.iter().any(|(removed, _)| removed == index)
                );
            }
            all.extend(row.entries.iter().map(|(index, change)| ((node, *index), *change)));
        }
        before = now;
    }
    all.retain(|(_, change)| !matches!(change, Change::Shifted { .. }));
    all
}

fn of_entry(all: &[((usize, u64), Change)], entry: (usize, u64)) -> Vec<Change> {
    all.iter().filter(|(own, _)| *own == entry).map(|(_, change)| *change).collect()
}

#[test]
fn each_entry_grows_once_and_fills_once_however_the_logs_are_folded() {
    for width_px in [PHONE_PX, 560.0] {
        let all = changes_until(&mut after(0.0), width_px, 9_500);
        for entry in (0..5).flat_map(|node| (1..=10).map(move |index| (node, index))) {
            let mut own = of_entry(&all, entry);
            own.retain(|change| *change != Change::Unfolded);
            assert_eq!(own, [Change::Added, Change::Committed], "{entry:?} in {width_px} px");
        }
    }
}

#[test]
fn an_entry_that_is_replaced_goes_before_the_new_one_grows() {
    let mut session = after(0.0);
    play_until(&mut session, "the first copies", |session| session.now() > Micros::from_millis(840));
    session.update(ClusterMsg::Isolate(1));
    play_until(&mut session, "a new leader", |session| session.world().committed().term.0 > 1);
    session.update(ClusterMsg::HealAll);
    let until_ms = session.now().0 / 1_000 + 1_000;
    let all = changes_until(&mut session, 560.0, until_ms);
    assert_eq!(of_entry(&all, (1, 2))[0], Change::Replacing);
}

#[test]
fn playing_a_step_and_an_action_are_continuous_and_a_jump_is_not() {
    let mut session = after(12.0);
    let continuity = session.continuity();
    assert!(continuity.is_some());
    session.advance(100.0, || false);
    for msg in [Msg::from(ClusterMsg::Crash(0)), PlaybackMsg::Pause.into(), PlaybackMsg::StepForward.into()] {
        session.update(msg);
        assert_eq!(session.continuity(), continuity);
    }
    let jumps = [
        PlaybackMsg::StepBack,
        PlaybackMsg::Seek { at_us: 500_000 },
        PlaybackMsg::Seek { at_us: 501_000 },
        PlaybackMsg::SkipAhead,
    ];
    for jump in jumps {
        let before = session.continuity();
        session.update(jump);
        assert_ne!(session.continuity(), before);
    }
    session.update(PlaybackMsg::SetSpeed(0.2));
    session.update(PlaybackMsg::Play);
    assert_eq!(session.continuity(), None);
}

#[test]
fn an_entry_flies_in_the_look_that_it_has_in_the_log_of_its_leader() {
    let mut session = after(0.0);
    let mut looks = Vec::new();
    for (until_ms, action) in
        [(800, ClusterMsg::Crash(3)), (1_300, ClusterMsg::Restart(3)), (2_000, ClusterMsg::HealAll)]
    {
        while session.now() < Micros::from_millis(until_ms) {
            session.advance(FRAME_MS, || false);
            for flight in session.world().flights().filter(|flight| flight.to == NodeId(3).into()) {
                let style = session.player.stage.message_style(session.run(), flight.id).expect("it flies");
                if let MessageShape::Entries { looks: own, .. } = style.shape {
                    looks.extend(own.iter().map(|look| (look.is_noop, look.is_committed)));
                }
            }
        }
        session.update(action);
    }
    looks.dedup();
    looks.truncate(3);
    assert_eq!(
        looks,
        [(true, false), (false, false), (false, true)],
        "the no-op, a copy, and one to catch up"
    );
}

#[test]
fn a_count_begins_with_the_own_answer_and_every_other_one_fills_a_dot() {
    let mut session = after(0.0);
    // Each state of the leader's badge: whether it counts votes, the answers that count, the late ones, and its duration.
    let mut states: Vec<((bool, usize, usize), f64)> = Vec::new();
    while session.now() < Micros::from_millis(1_100) {
        session.advance(FRAME_MS, || false);
        let faces = scene(&session).faces;
        let Some(row) = faces[1].counts.first() else { continue };
        let is_election = matches!(row.subject, Subject::Votes | Subject::Elected);
        let state = (is_election, row.count.yes(), row.count.voters_with(Answer::Late).len());
        match states.last_mut() {
            Some((last, ms)) if *last == state => *ms += FRAME_MS,
            _ => states.push((state, FRAME_MS)),
        }
    }
    let counts: Vec<_> = states.split_inclusive(|((.., late), _)| *late == 2).collect();
    assert_eq!(counts.len(), 3, "the votes, the no-op and the write: {states:?}");
    // The answers for the no-op happen to arrive together.
    for (count, (is_election, second_ms)) in
        counts.into_iter().zip([(true, 200.0), (false, 0.0), (false, 200.0)])
    {
        let ms_with =
            |yes| count.iter().find(|(state, _)| *state == (is_election, yes, 0)).map(|(_, ms)| *ms);
        assert!(ms_with(1) > Some(600.0) && ms_with(2) > Some(second_ms), "{count:?}");
        assert_eq!(count.last().map(|(state, _)| *state), Some((is_election, 3, 2)));
    }
}

#[test]
fn each_count_pulses_when_it_begins_and_for_each_answer_and_each_copy_when_it_is_committed() {
    let mut session = after(0.0);
    let mut before = Vec::new();
    let (mut shapes, mut committed) = (Vec::new(), Vec::new());
    while session.now() < Micros::from_millis(1_200) {
        session.advance(1.0, || false);
        let scene = scene(&session);
        let now = badges(&scene, &session.stage().nodes, &WhatIfView::default(), session.screen().parts);
        for pulse in pulses(&session, &now, &before) {
            let server = (0..5).find(|node| scene.geometry.badge(*node).distance(pulse.area.centre) == 0.0);
            if pulse.shape == "copy" {
                committed.extend(server);
            } else {
                assert_eq!(server, Some(1));
            }
            shapes.push(pulse.shape);
        }
        before = now;
    }
    let count = |shape| shapes.iter().filter(|own| **own == shape).count();
    assert_eq!(
        ["badge", "diamond", "dot"].map(count),
        [3, 5, 9],
        "only the count of the no-op begins with a full dot"
    );
    committed.sort_unstable();
    assert_eq!(committed, [0, 1, 2, 3, 4]);
}

#[test]
fn a_run_whose_links_are_slow_is_not_hurried() {
    let mut session = after(0.0);
    session.update(latency(1.0, 1.0));
    assert_eq!(session.tempo(), Tempo::Hurried);
    for link in (0..2).flat_map(|from| (2..5).flat_map(move |to| [(from, to), (to, from)])) {
        let update =
            NetworkUpdate { link: Some(link), latency_ms: Some((90.0, 90.0)), ..NetworkUpdate::default() };
        session.update(ClusterMsg::Network(update));
    }
    assert_eq!(session.tempo(), Tempo::Readable);
}

#[test]
fn a_hurried_run_shows_only_what_lasts() {
    let mut session = after(0.0);
    session.update(PlaybackMsg::SetSpeed(0.5));
    let play = |session: &mut PageSession| {
        session.advance(FRAME_MS, || false);
        session.follow_tempo();
        scene(session)
    };
    while session.now() < Micros::from_millis(2_900) {
        let scene = play(&mut session);
        assert!(scene.faces.iter().all(|face| face.counts.is_empty() && face.lit_term.is_none()));
        assert!(scene.clients.iter().all(|client| client.lines.is_empty()));
        assert!(logs(&session, 560.0).beside.is_empty());
    }
    session.update(PlaybackMsg::Pause);
    assert!(!play(&mut session).faces[1].counts.is_empty(), "a pause shows the count");
    session.update(ClusterMsg::Isolate(1));
    session.update(PlaybackMsg::Play);
    assert!(!play(&mut session).faces[1].counts.is_empty(), "without a majority, it lasts");
}

#[test]
fn on_a_phone_the_votes_never_fold_away_the_only_write() {
    let mut session = after(28.0);
    // The visitor's write stops the scripted client.
    session.update(set("city", "Oslo"));
    super::first_minute::watch(&mut session, 10.0);
    let mut had_votes = false;
    super::first_minute::crash_leader(&mut session);
    for round in 0..2_000 {
        if round == 1_000 {
            session.update(ClusterMsg::Partition(vec![1, session.world().leader().expect("one leads").0]));
        }
        session.advance(FRAME_MS, || false);
        let view = logs(&session, PHONE_PX);
        had_votes |= !view.beside.is_empty();
        assert!(view.fit.column_at(4).is_some_and(|column| column.has_words()), "at {}", session.now());
    }
    assert_eq!(logs(&session, PHONE_PX).last, 6, "two no-ops follow the write");
    assert!(had_votes);
}

#[test]
fn a_server_shows_a_value_from_its_first_write_on() {
    let mut session = after(0.0);
    while session.now() < Micros::from_millis(1_400) {
        session.advance(FRAME_MS, || false);
        for (face, machine) in scene(&session).faces.iter().zip(session.world().machines()) {
            let has_value = machine.kv().is_some_and(|kv| kv.get("city").is_some());
            assert_eq!(face.value.is_some(), has_value);
        }
    }
}
