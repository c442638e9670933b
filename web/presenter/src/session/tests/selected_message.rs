//! A message says what it carries and, once it is selected, what it will do.

use std::assert_matches;

use mini_raft_course::parts::Parts;
use mini_raft_protocol::{Body, Message};
use mini_raft_sim::cluster::NetworkPayload;

use super::*;
use crate::msg::{MessageLogMsg, Selection};
use crate::panels::inspector::view::{Forecast, inspector_view};
use crate::panels::logs::fit::RowSize;
use crate::panels::logs::focus::Focus;
use crate::panels::logs::message_marks::MessageMarks;
use crate::panels::logs::picture::{PictureOptions, log_picture};
use crate::panels::logs::stretches::stretches;
use crate::panels::logs::view::LogView;
use crate::stage_layout::messages_in_flight::{MessageShape, Vocabulary};

const REPAIR: &str = "#s=replicate_fast_backtrack&t=977000";

fn labels(session: &PageSession, id: u64, vocabulary: Vocabulary) -> Vec<String> {
    let style = session.player.stage.message_style(session.run(), id).expect("it is in flight");
    let words = |pill| if let MessageShape::Pill { words, .. } = pill { Some(words) } else { None };
    style.pills(vocabulary).into_iter().filter_map(words).collect()
}

/// Plays until the label of a message in the laboratory begins with these words, and selects that message.
fn select(session: &mut PageSession, start: &str) -> (u64, Message) {
    for _ in 0..2_000 {
        let found = session.world().flights().find(|flight| {
            flight.lost.is_none()
                && labels(session, flight.id, Vocabulary::Laboratory).concat().starts_with(start)
        });
        if let Some(flight) = found.cloned()
            && let NetworkPayload::Peer(message) = &*flight.payload
        {
            session.update(SelectionMsg::Select(Selection::Message(flight.id)));
            return (flight.id, message.clone());
        }
        session.update(PlaybackMsg::RunTo { at_us: session.now().0 + 1_000 });
    }
    panic!("no message says {start}");
}

fn logs(session: &PageSession, width_px: f64) -> LogView {
    let options = PictureOptions {
        width_px,
        row_size: RowSize::ASSUMED,
        parts: Parts::ALL,
        is_about_terms: false,
        focus: Focus::default(),
        folded_since: None,
    };
    log_picture(session, &stretches(session), &options)
}

/// Asserts that no message in flight gets checks or marks. Returns the number of AppendEntries among them.
fn assert_only_fields(session: &mut PageSession) -> usize {
    let mut appends = 0;
    for flight in session.world().clone().flights() {
        session.update(SelectionMsg::Select(Selection::Message(flight.id)));
        assert!(session.selected_flight().is_some());
        assert_eq!(inspector_view(session, Parts::ALL).forecast, None);
        assert_eq!(logs(session, 513.0).message, MessageMarks::default());
        appends += usize::from(flight.payload.kind().as_str() == "append-entries");
    }
    appends
}

#[test]
fn play_uses_the_words_of_a_lecture_only_for_batches_and_refusals() {
    for (link, start, is_same) in [
        (REPAIR, "entries ", true),
        (REPAIR, "no, ", true),
        (REPAIR, "have up to ", false),
        ("#s=default&t=1", "entry 2, after t1", false),
    ] {
        let mut session = at_link(link);
        let (id, _) = select(&mut session, start);
        let like = if is_same { Vocabulary::Laboratory } else { Vocabulary::Lesson };
        assert_eq!(labels(&session, id, Vocabulary::Play), labels(&session, id, like));
        assert!(!labels(&session, id, Vocabulary::Lesson)[0].starts_with(start));
    }
}

#[test]
fn the_marks_of_a_batch_end_with_columns_at_any_width() {
    let mut session = at_link(REPAIR);
    let (id, message) = select(&mut session, "entries ");
    let Body::AppendEntries(append) = message.body else { panic!("it has entries") };
    let first = append.prev_log.index.0 + 1;
    let last = append.prev_log.index.0 + append.entries.len() as u64;
    let label = format!("entries {first}–{last}, after t{}", append.prev_log.term);
    assert_eq!(labels(&session, id, Vocabulary::Play)[0], label);
    for width_px in [100.0, 344.0, 513.0] {
        let view = logs(&session, width_px);
        let carried = view.message.carried.expect("the leader has them");
        let previous = view.message.previous.expect("an entry comes before");
        assert_eq!((carried.node, carried.first, carried.last), (message.from.0, first, last));
        assert_eq!((previous.node, previous.index), (message.to.0, first - 1));
        assert_eq!(view.fit.column_at(previous.index).map(|column| column.count()), Some(1));
        assert_eq!(view.fit.column_at(last).map(|column| column.last), Some(last));
    }
}

#[test]
fn a_receiver_that_cannot_read_a_message_checks_nothing() {
    let (_, Message { from: NodeId(from), to: NodeId(to), .. }) = select(&mut at_link(REPAIR), "entries ");
    for (fault, words) in [
        (ClusterMsg::Crash(to), "is down"),
        (ClusterMsg::Pause(to), "is paused"),
        (ClusterMsg::Cut { from, to }, "its link was cut"),
    ] {
        let mut session = at_link(REPAIR);
        select(&mut session, "entries ");
        assert_matches!(inspector_view(&session, Parts::ALL).forecast, Some(Forecast::Checks(_)));
        session.update(fault);
        let on_link = |session: &PageSession| {
            let mut flights = session.world().flights();
            flights
                .find(|flight| flight.from == NodeId(from).into() && flight.to == NodeId(to).into())
                .map(|flight| flight.id)
        };
        // A cut drops what is on the link, so the next message stands in.
        session.player.set_playing(true);
        play_until(&mut session, "a message", |session| on_link(session).is_some());
        session.update(SelectionMsg::Select(Selection::Message(on_link(&session).expect("it was found"))));
        let forecast = inspector_view(&session, Parts::ALL).forecast;
        assert_matches!(&forecast, Some(Forecast::Unread(why)) if why.contains(words));
    }
}

#[test]
fn an_open_question_gets_neither_checks_nor_marks() {
    let mut appends = 0;
    for number in 1..=6 {
        let mut session = at_link(&format!("#decide={number}"));
        assert!(session.has_open_question());
        appends += assert_only_fields(&mut session);
    }
    assert!(appends > 0);
}

#[test]
fn a_message_log_gets_neither_checks_nor_marks() {
    let mut session = at_link(&format!("#messages={EXAMPLE_LOG}"));
    message_logs::finish(&mut session);
    let last_line = session.shown_line().expect("it opens at a finding");
    let mut appends = 0;
    for line in 1..=last_line {
        session.update(MessageLogMsg::GoToLine(line));
        appends += assert_only_fields(&mut session);
    }
    assert!(appends > 0);
}
