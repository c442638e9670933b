//! Folded logs hide no end and no difference, in any run and at any width.

use mini_raft_course::counterexample::{Aim, stored};
use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::{Entry, Index, Log, Payload, Rule, Term};
use mini_raft_sim::scenario::{Scenario, library};
use mini_raft_sim::servers::{is_committed, log_of};
use serde_json::{Value, json};

use super::cell::cell_views;
use super::columns::Column;
use super::fit::RowSize;
use super::focus::{Focus, next_entry};
use super::fold::{FoldView, fold_view};
use super::picture::{PictureOptions, RECENT_INDEXES, log_picture};
use super::stretches::{LogsVersion, Search, stretches, stretches_of};
use super::subject::are_logs_given;
use super::view::LogView;
use crate::graphics::entry::Mark;
use crate::msg::PlaybackMsg;
use crate::session::{EXAMPLE_LOG, Feature, PageSession};
use crate::test_support::opened;
use crate::test_support::random_runs::{FRAMES, RandomRun, playing, seeds};

const PHONE_PX: f64 = 344.0;
const LAPTOP_PX: f64 = 513.0;
/// So narrow that everything folds.
const TINY_PX: f64 = 100.0;

fn focused(session: &PageSession, width_px: f64, focus: Focus) -> LogView {
    with_rows(session, width_px, RowSize::ASSUMED, focus)
}

fn with_rows(session: &PageSession, width_px: f64, row_size: RowSize, focus: Focus) -> LogView {
    let parts = Parts::of(&[Part::Logs, Part::Terms]);
    log_picture(
        session,
        &stretches(session),
        &PictureOptions { width_px, row_size, parts, is_about_terms: false, focus, folded_since: None },
    )
}

fn picture(session: &PageSession, width_px: f64) -> LogView {
    focused(session, width_px, Focus::default())
}

pub(super) fn headings(view: &LogView) -> String {
    let heading = |column: &Column| format!("{}{}", column.heading(), if column.differs { "≠" } else { "" });
    view.fit.columns.iter().map(heading).collect::<Vec<_>>().join(" ")
}

pub(super) fn fold_of(
    session: &PageSession,
    view: &LogView,
    node: usize,
    column: Column,
) -> Option<FoldView> {
    let row = &view.rows[node];
    fold_view(row, &cell_views(row, None, None), column, &session.names(), Parts::ALL)
}

/// Compares the picture with every entry of every log. Returns the number of folds in which logs differ.
fn assert_true(session: &PageSession, view: &LogView) -> usize {
    let logs: Vec<&Log> = session.world().machines().iter().map(log_of).collect();
    let place = format!("{} at {:?}: {}", session.run_name(), session.run().now(), headings(view));
    let first = logs.iter().map(|log| log.first_index().0).min().expect("there are logs");
    let drawn = view.fit.columns.iter().flat_map(|column| column.first..=column.last);
    assert!(drawn.eq(first..=view.built.1), "each index is in one column: {place}");
    assert!(logs.iter().all(|log| log.last().index.0 <= view.built.1), "{place}");

    for &column in &view.fit.columns {
        let at_first = comparisons(session, &logs, column.first);
        assert!(
            (column.first..=column.last).all(|index| comparisons(session, &logs, index) == at_first),
            "{place}"
        );
        assert_eq!(
            column.differs,
            (view.fit.is_folded || session.screen().has(Feature::ConflictSigns))
                && at_first.contains(&Some(false)),
            "{place}"
        );
        for (node, machine) in session.world().machines().iter().enumerate() {
            let terms =
                (column.first..=column.last).filter_map(|index| Some(logs[node].get(Index(index))?.term.0));
            let fold = fold_of(session, view, node, column);
            let shown = fold.as_ref().map(|fold| (fold.upper.term, fold.lower.term));
            assert_eq!(shown, terms.clone().min().zip(terms.max()), "{place}");
            if let Some(fold) = fold {
                if let Some(count) = fold.lower.label.strip_prefix('+') {
                    assert_eq!(count, (column.last - machine.known_commit().0).to_string(), "{place}");
                }
                assert_eq!(
                    fold.upper.mark == Mark::Committed,
                    column.first <= machine.known_commit().0,
                    "{place}"
                );
                assert_eq!(
                    fold.lower.mark == Mark::Committed,
                    column.last <= machine.known_commit().0,
                    "{place}"
                );
            }
        }
    }
    let has_fold = view.fit.columns.iter().any(|column| column.is_fold);
    assert!(!has_fold || view.fit.slots.is_empty(), "an empty slot stands beside a fold: {place}");
    if view.fit.is_folded && view.fit.scrolls && view.selected.is_none() && !session.run().is_by_hand() {
        assert!(view.fit.columns.iter().all(|column| column.is_fold), "only folds may scroll: {place}");
    }
    view.fit.columns.iter().filter(|column| column.differs && column.count() > 1).count()
}

/// For each pair of logs, whether the entry of the first is the one that the second has, or had before its snapshot.
fn comparisons(session: &PageSession, logs: &[&Log], index: u64) -> Vec<Option<bool>> {
    let index = Index(index);
    let compare = |one: &Log, other: &Log| {
        let entry = one.get(index)?;
        if index < other.first_index() && !session.analysis().is_broken() {
            return Some(is_committed(session.world(), entry.id()));
        }
        Some(entry == other.get(index)?)
    };
    logs.iter().flat_map(|one| logs.iter().map(|other| compare(one, other))).collect()
}

#[test]
fn folds_tell_the_truth_in_random_runs_at_any_width() {
    let mut differing_folds = 0;
    for seed in seeds() {
        let mut run = RandomRun::new(seed);
        let mut version = LogsVersion::of(&run.session);
        let mut cached = stretches(&run.session);
        for frame in 0..FRAMES as u64 {
            run.frame();
            if frame % 13 != 0 {
                continue;
            }
            let session = &run.session;
            assert!(version != LogsVersion::of(session) || cached == stretches(session), "seed {seed}");
            version = LogsVersion::of(session);
            cached = stretches(session);

            let width_px = TINY_PX + ((seed * 131 + frame * 37) % 600) as f64;
            let view = picture(session, width_px);
            differing_folds += assert_true(session, &view);
            let mut focus = Focus::default();
            focus.choose(&view, (0, frame % (view.last + 1)));
            assert_true(session, &focused(session, width_px, focus));
        }
    }
    assert!(differing_folds > 0 || mini_raft_sweep::is_sample());
}

#[test]
fn folds_tell_the_truth_without_any_one_rule() {
    for scenario in
        Rule::ALL.iter().flat_map(|rule| [Aim::Violation, Aim::Harm].map(|aim| stored(*rule, aim))).flatten()
    {
        let mut session = playing(&scenario, 1.0);
        for step in 1..=30 {
            session.update(PlaybackMsg::RunTo { at_us: scenario.until.0 * step / 25 });
            assert_true(&session, &picture(&session, TINY_PX));
        }
    }
}

fn log_with(entries: impl IntoIterator<Item = (u64, u8)>) -> Log {
    let mut log = Log::default();
    for (index, (term, command)) in (1..).zip(entries) {
        log.append(Entry {
            term: Term(term),
            index: Index(index),
            payload: Payload::Command([command].into()),
        });
    }
    log
}

fn ends(logs: &[&Log], search: Search) -> Vec<(u64, bool)> {
    stretches_of(logs, search, &|_| None).iter().map(|stretch| (stretch.last, stretch.differs)).collect()
}

#[test]
fn without_log_matching_another_command_or_a_lower_term_ends_a_stretch() {
    let one = log_with([(1, 0), (1, 0), (1, 7), (1, 0), (3, 0), (2, 0), (3, 0)]);
    let other = log_with([(1, 0), (1, 0), (1, 8), (1, 0), (3, 0), (2, 0), (3, 0)]);
    assert_eq!(ends(&[&one, &other], Search::EachIndex), [(2, false), (3, true), (5, false), (7, false)]);
}

#[test]
fn the_first_difference_is_found_among_100_000_entries() {
    let old = log_with((1..=90_000).map(|_| (1, 0)));
    let new = log_with((1..=100_000).map(|index| (if index <= 61_234 { 1 } else { 2 }, 0)));
    assert_eq!(ends(&[&old, &new], Search::Binary), [(61_234, false), (90_000, true), (100_000, false)]);
}

#[test]
fn each_key_moment_of_the_library_fits_a_laptop() {
    for builtin in library() {
        for moment in builtin.scenario().key_moments {
            let session = opened(&format!("#s={}&t={}", builtin.stem, moment.at.0));
            let view = picture(&session, LAPTOP_PX);
            assert_true(&session, &view);
            assert!(!view.fit.scrolls, "{}: {}", moment.title, headings(&view));
        }
    }
}

#[test]
fn all_fifty_entries_are_seen_to_differ_and_to_go() {
    let view = picture(&opened("#s=replicate_fast_backtrack&t=977000"), PHONE_PX);
    let first = view.fit.columns.iter().find(|column| column.differs).expect("the logs differ");
    assert!(!first.is_fold && view.rows[0].last - first.first + 1 == 50, "{}", headings(&view));

    let view = picture(&opened("#s=replicate_fast_backtrack&t=1066000"), PHONE_PX);
    let removed = view.removal.expect("node-0 has just removed them");
    // Clients have added some more meanwhile.
    let last = picture(&opened("#s=replicate_fast_backtrack&t=1064000"), PHONE_PX).rows[0].last;
    assert_eq!((removed.removed_at, removed.indexes), (vec![0], first.first..=last));
}

/// node-0 leads, and gets a write every 50 ms from 200 ms on. The last of 100 is a conditional one.
pub(super) fn writes_until(at_ms: u64) -> PageSession {
    let write = |number: u64| json!({"at_ms": 200 + 50 * number, "do": "set", "client": "c", "key": "name", "value": "Alice"});
    let mut steps: Vec<Value> = vec![json!({"at_ms": 10, "do": "timeout", "node": "node-0"})];
    steps.extend((0..99).map(write));
    steps.push(
        json!({"at_ms": 5200, "do": "cas", "client": "c", "key": "name", "expected": "Alice", "value": "Bo"}),
    );
    let file =
        json!({"version": 1, "name": "writes", "nodes": 5, "seed": 1, "until_ms": 9000, "steps": steps});
    let mut session = playing(&Scenario::from_json(&file.to_string()).expect("it is valid"), 1.0);
    session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
    session
}

/// node-0 leads, and is cut off after four writes. It gets two more, and the new leader node-1 then gets twenty.
fn two_leaders_until(at_ms: u64, snapshot_every: u64) -> PageSession {
    let write = |at_ms: u64, to: &str| {
        let value = format!("Baker Street, flat {at_ms}");
        json!({"at_ms": at_ms, "do": "set", "client": format!("c{at_ms}"), "key": "name", "value": value, "to": to})
    };
    let mut steps = vec![json!({"at_ms": 10, "do": "timeout", "node": "node-0"})];
    steps.extend([200, 250, 300, 350].map(|at_ms| write(at_ms, "node-0")));
    let groups = json!([["node-0"], ["node-1", "node-2", "node-3", "node-4"]]);
    steps.push(json!({"at_ms": 500, "do": "partition", "groups": groups}));
    steps.extend([510, 520].map(|at_ms| write(at_ms, "node-0")));
    steps.push(json!({"at_ms": 530, "do": "timeout", "node": "node-1"}));
    steps.extend((0..20).map(|number| write(700 + 50 * number, "node-1")));
    steps.push(json!({"at_ms": 2_000, "do": "heal"}));
    let config = json!({"pre_vote": false, "check_quorum": false, "snapshot_every": snapshot_every});
    let file = json!({"version": 1, "name": "two leaders", "nodes": 5, "seed": 1, "config": config, "until_ms": 3_000, "steps": steps});
    let mut session = playing(&Scenario::from_json(&file.to_string()).expect("it is valid"), 1.0);
    session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
    session
}

/// Seven servers, of which node-0 leads and gets a write every 20 ms. `faults` are further steps.
pub(super) fn seven_servers(faults: &[Value]) -> PageSession {
    let write = |number: u64| json!({"at_ms": 200 + 20 * number, "do": "set", "client": "c", "key": "street", "value": format!("Elm {number}")});
    let mut steps = vec![json!({"at_ms": 10, "do": "timeout", "node": "node-0"})];
    steps.extend((0..130).map(write));
    steps.extend_from_slice(faults);
    steps.sort_by_key(|step| step["at_ms"].as_u64());
    let file =
        json!({"version": 1, "name": "seven", "nodes": 7, "seed": 1, "until_ms": 9000, "steps": steps});
    playing(&Scenario::from_json(&file.to_string()).expect("it is valid"), 1.0)
}

#[test]
fn the_laboratory_of_a_laptop_shows_the_newest_entry_of_seven_long_logs() {
    const LABORATORY_PX: f64 = 410.0;
    const ONE_LINE: RowSize = RowSize { font_px: 14.1, height_px: 24.7 };
    let crash = |at_ms: u64, node: &str| json!({"at_ms": at_ms, "do": "crash", "node": node});
    let two_behind = [crash(700, "node-5"), crash(1_400, "node-6")];
    let conflict = [
        json!({"at_ms": 1_900, "do": "partition", "groups": [["node-0"], ["node-1", "node-2", "node-3", "node-4", "node-5", "node-6"]]}),
        json!({"at_ms": 1_901, "do": "set", "client": "d", "key": "street", "value": "Oak 1", "to": "node-0"}),
    ];
    let both = [two_behind.clone(), conflict.clone()].concat();
    // With a second key, the entries have all their words.
    let second_key = [json!({"at_ms": 190, "do": "set", "client": "e", "key": "town", "value": "Ulm"})];
    let cases = [&[][..], &two_behind, &conflict, &both];
    for steps in cases.into_iter().flat_map(|faults| [faults.to_vec(), [faults, &second_key].concat()]) {
        let mut session = seven_servers(&steps);
        session.update(PlaybackMsg::RunTo { at_us: 8_000_000 });
        let view = with_rows(&session, LABORATORY_PX, ONE_LINE, Focus::default());
        assert!(view.last >= 100, "{}", headings(&view));
        assert!(view.fit.fold_at(view.last).is_none() && !view.fit.scrolls, "{:?}", view.fit);
        assert_true(&session, &view);
    }
}

fn differing_indexes(view: &LogView) -> Vec<u64> {
    let differing = view.fit.columns.iter().filter(|column| column.differs);
    differing.flat_map(|column| column.first..=column.last).collect()
}

#[test]
fn a_conflict_stays_marked_when_the_right_entries_are_in_a_snapshot() {
    let session = two_leaders_until(1_900, 10);
    let view = picture(&session, LAPTOP_PX);
    assert!(view.rows[1..].iter().all(|row| row.snapshot > 7), "only node-0 still has these indexes");
    assert_eq!(differing_indexes(&view), [6, 7]);
    assert_true(&session, &view);
}

#[test]
fn removed_entries_are_spelled_out_for_a_while_and_their_columns_stay() {
    let mut session = two_leaders_until(1_900, 0);
    let before = picture(&session, 1.5 * LAPTOP_PX);
    assert_eq!(differing_indexes(&before), [6, 7]);
    let removal = (2_000..2_500).find_map(|at_ms| {
        session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
        let view = picture(&session, 1.5 * LAPTOP_PX);
        view.removal.as_ref().is_some_and(|line| line.removed_at == [0]).then_some(view)
    });
    let removal = removal.expect("node-0 removes its entries");
    let up_to_conflict = |view: &LogView| -> Vec<u64> {
        let columns = view.fit.columns.iter().filter(|column| column.first <= 7);
        columns.map(|column| column.last).collect()
    };
    assert_eq!(up_to_conflict(&removal), up_to_conflict(&before));
    let line = removal.removal.expect("it was found by that");
    assert_eq!(line.words, "removed by node-0");
    assert!(
        [6, 7].into_iter().all(|index| line.entry_at(index).is_some_and(|entry| entry.label.contains(" = ")))
    );
    session.update(PlaybackMsg::RunTo { at_us: session.run().now().0 + 600_000 });
    assert_eq!(picture(&session, LAPTOP_PX).removal, None);
}

#[test]
fn removed_entries_without_room_are_counted_under_their_indexes() {
    let line = picture(&two_leaders_until(2_200, 0), TINY_PX).removal.expect("node-0 has removed two");
    assert_eq!(&*line.entries[0].entry.label, "×2");
    assert_eq!(line.entries[0].indexes, 6..=7);
}

#[test]
fn figures_and_counterexamples_stay_folded_until_the_user_goes_back() {
    for link in ["#s=replicate_figure7_logs_converge", "#break=commit-only-current-term"] {
        let mut session = opened(&format!("{link}&view=play"));
        let mut screens: Vec<(PictureOptions, bool)> = Vec::new();
        for width_px in (300..600).step_by(20) {
            let options = PictureOptions {
                width_px: f64::from(width_px),
                row_size: RowSize::ASSUMED,
                parts: Parts::of(&[Part::Logs, Part::Terms]),
                is_about_terms: are_logs_given(&session),
                focus: Focus::default(),
                folded_since: None,
            };
            screens.push((options, false));
        }
        let mut would_unfold = false;
        for at_ms in (0..1_500).step_by(20) {
            session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
            for (options, was_folded) in &mut screens {
                let view = log_picture(&session, &stretches(&session), options);
                assert!(view.fit.is_folded || !*was_folded, "{link} at {at_ms} ms: {options:?}");
                would_unfold |= *was_folded && !is_folded_afresh(&session, options);
                *was_folded = view.fit.is_folded;
                options.folded_since = view.folded_since;
            }
        }
        assert!(would_unfold, "the logs of {link} never fit again, so it tests nothing");

        session.update(PlaybackMsg::Seek { at_us: 0 });
        for (options, _) in &screens {
            let view = log_picture(&session, &stretches(&session), options);
            assert_eq!(view.fit.is_folded, is_folded_afresh(&session, options), "{link}");
        }
    }
}

fn is_folded_afresh(session: &PageSession, options: &PictureOptions) -> bool {
    let options = PictureOptions { folded_since: None, ..options.clone() };
    log_picture(session, &stretches(session), &options).fit.is_folded
}

#[test]
fn a_selected_entry_gives_up_width_before_the_logs_scroll() {
    let session = two_leaders_until(1_900, 0);
    let mut focus = Focus::default();
    focus.choose(&picture(&session, PHONE_PX), (1, 15));
    let view = focused(&session, PHONE_PX, focus.clone());
    let column = view.fit.column_at(15).expect("it has a column");
    assert!(column.is_narrowed && !view.fit.scrolls, "{:?}", view.fit);

    focus.held = view.fit.columns.clone();
    assert_eq!(focused(&session, PHONE_PX, focus).fit, view.fit, "the pointer changes nothing");
}

#[test]
fn a_fold_is_a_sentence_and_only_recent_entries_are_built() {
    let session = writes_until(6_000);
    let view = picture(&session, LAPTOP_PX);
    let column = view.fit.columns[0];
    let fold = fold_of(&session, &view, 1, column).expect("it has entries");
    assert_eq!(
        fold.sentence,
        format!("entries 1 to {} of node-1, folded, term 1, known as committed", column.last)
    );
    assert_eq!(view.rows[1].cells.len() as u64, 1 + RECENT_INDEXES);
}

#[test]
fn keys_reach_every_entry_and_a_selected_write_shows_its_condition() {
    let session = writes_until(6_000);
    let mut focus = Focus::default();
    let mut view = picture(&session, PHONE_PX);
    let last = view.last;
    for index in (1..=last).rev() {
        focus.choose(&view, next_entry(&view, "ArrowLeft").expect("there is an entry"));
        view = focused(&session, PHONE_PX, focus.clone());
        assert_eq!(view.selected, Some((0, index)));
        assert!(view.fit.fold_at(index).is_none() && !view.fit.scrolls, "{index}: {}", headings(&view));
        assert_eq!(view.rows[0].label_at(last) == Some("name = Bo if it is Alice"), index == last);
    }
}

#[test]
fn columns_change_only_with_a_new_index_and_not_under_the_pointer() {
    let mut session = writes_until(3_000);
    let mut before = picture(&session, LAPTOP_PX);
    let held = before.fit.columns[..3].to_vec();
    for at_ms in 3_001..3_400 {
        session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
        let view = picture(&session, LAPTOP_PX);
        assert_eq!(view.fit == before.fit, view.last == before.last, "at {at_ms} ms");
        let pointed_at = focused(&session, LAPTOP_PX, Focus { held: held.clone(), ..Focus::default() });
        assert!(pointed_at.fit.columns.starts_with(&held));
        assert_true(&session, &pointed_at);
        before = view;
    }
    assert!(!before.fit.columns.starts_with(&held));
}

#[test]
fn an_open_question_keeps_its_choices_and_shows_no_difference() {
    let session = opened("#questions=1.4");
    let view = picture(&session, TINY_PX);
    let row = &view.rows[view.choices_in.expect("entries are offered") as usize];
    assert!(view.fit.is_folded && (1..=row.last).all(|index| view.fit.fold_at(index).is_none()));

    let session = opened("#lesson=6.2");
    assert!(stretches(&session).iter().any(|stretch| stretch.differs));
    assert!(!headings(&picture(&session, TINY_PX)).contains('≠'));
}

#[test]
fn the_folds_of_a_message_log_end_with_each_log() {
    let mut session = opened(&format!("#messages={EXAMPLE_LOG}"));
    session.finish_work();
    let view = picture(&session, TINY_PX);
    assert!(view.fit.is_folded);
    for (node, row) in view.rows.iter().enumerate() {
        for &column in &view.fit.columns {
            assert_eq!(fold_of(&session, &view, node, column).is_some(), column.first <= row.last);
        }
    }
}

#[test]
fn a_log_is_not_said_to_lack_an_index_that_it_has() {
    let mut session = opened("#s=replicate_fast_backtrack&t=977000");
    let line = (977..1_066).find_map(|at_ms| {
        session.update(PlaybackMsg::RunTo { at_us: at_ms * 1_000 });
        let view = picture(&session, LAPTOP_PX);
        view.removal.filter(|line| line.words.contains("lacks") && *line.indexes.end() <= view.rows[0].last)
    });
    let words = line.expect("node-0 refuses an entry where it has another").words;
    assert!(words.starts_with("node-0 lacks entry 55 of term "), "{words}");
}
