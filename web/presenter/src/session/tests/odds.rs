//! Tests that an opened future is the one that the worker has simulated.

use mini_raft_protocol::Index;

use super::explanations::{OLD_LEADER, played};
use super::*;
use crate::msg::{BranchMsg, ClusterMsg, Msg, OddsMsg, PlaybackMsg, SelectionMsg, ShareMsg};
use crate::session::odds::{FUTURES, simulate_futures};

fn after_a_crash() -> PageSession {
    let mut session = PageSession::new(1.0);
    session.advance(900.0, || false);
    let leader = session.world().leader().expect("an election takes less").0;
    session.update(ClusterMsg::Crash(leader));
    session.advance(3.0, || false);
    session
}

/// Requests futures, and passes on this many parts of the worker's answer.
fn ask(session: &mut PageSession, parts: usize) {
    session.update(OddsMsg::Start);
    let Some(WorkerTask::Start(request)) = session.outbox.worker_task.take() else {
        panic!("a question goes to the worker")
    };
    let mut answers = Vec::new();
    simulate_futures(&request, &mut |part| answers.push(part.to_owned()));
    for part in answers.into_iter().take(parts) {
        session.update(Msg::WorkerOutput(part));
    }
}

/// Each future opens as a branch with the same course, even if the user has moved on since the request.
#[test]
fn an_opened_future_is_the_one_that_was_counted() {
    let mut session = after_a_crash();
    ask(&mut session, usize::MAX);
    let futures = session.odds.futures().expect("they were asked for").clone();
    assert_eq!((futures.known.len() as u64, futures.is_running), (FUTURES, false));
    let asked_at = session.now();
    session.update(PlaybackMsg::Play);
    session.advance(400.0, || false);
    for future in [futures.known[0], futures.known[17], futures.known[999]] {
        session.update(OddsMsg::Open(future.seed));
        assert!(session.now() <= asked_at + Micros(1) && session.world().leader().is_none());
        let led_at = asked_at + future.led_after.expect("three seconds are enough");
        session.player.run.edit(|branches, _| branches.seek(Micros(led_at.0 - 1), &mut Vec::new()));
        assert!(session.world().leader().is_none(), "{future:?}");
        session.player.run.edit(|branches, _| branches.seek(led_at, &mut Vec::new()));
        assert!(session.world().leader().is_some(), "{future:?}");
    }
    assert_eq!(session.run().branches().others().count(), 3, "the run as it was, and two futures");
}

/// Undoing an opened future returns to the original run.
#[test]
fn an_opened_future_can_be_undone_and_shared() {
    let mut session = after_a_crash();
    ask(&mut session, 1);
    let before = session.run().timeline().journal().to_vec();
    session.update(OddsMsg::Open(5));
    session.update(ShareMsg::Refresh);
    assert!(session.share.script.contains(r#""do": "chance", "seed": 5"#), "{}", session.share.script);
    assert!(!session.share.fragment.is_empty(), "{}", session.share.error);
    session.update(BranchMsg::Undo);
    assert_eq!(session.run().timeline().journal(), before);
}

/// The futures of a past moment do not contain what the user did later.
#[test]
fn the_futures_of_a_past_moment_know_nothing_of_what_was_done_later() {
    let mut session = after_a_crash();
    let crashed_at = session.now();
    session.update(PlaybackMsg::Seek { at_us: crashed_at.0 - 10_000 });
    ask(&mut session, 1);
    let futures = session.odds.futures().expect("they were asked for");
    assert!(futures.is_running && futures.known.len() == 10);
    assert!(futures.known.iter().all(|future| future.led_for == futures.span), "nobody crashes: {futures:?}");
    session.update(OddsMsg::Stop);
    assert_eq!(session.outbox.worker_task.take(), Some(WorkerTask::Stop));
    session.update(Msg::WorkerOutput("7 1 1 1 0 0\n".to_owned()));
    assert_eq!(
        session.odds.futures().map(|futures| futures.known.len()),
        Some(10),
        "what comes late is not heard"
    );
}

/// A selected entry is examined only if it is not committed yet.
#[test]
fn the_odds_are_about_a_later_entry_if_the_selected_one_is_committed() {
    let mut session = after_a_crash();
    session.update(SelectionMsg::Select(Selection::Entry { node: 1, index: 1 }));
    ask(&mut session, 1);
    let committed = session.odds.futures().map(|futures| futures.entry.index);
    assert!(committed > Some(Index(1)), "that one is committed, so the next is waited for");
}

/// The entries are on a server that is down. At 300 ms, another entry 2 is committed already.
#[test]
fn the_odds_are_about_the_selected_entry_even_if_it_is_lost() {
    let steps = format!(r#"{OLD_LEADER},{{"at_ms":130,"do":"crash","node":"node-0"}}"#);
    for (at_ms, index) in [(140, 2), (140, 3), (300, 2)] {
        let mut session = played(&[], &steps, at_ms);
        session.update(SelectionMsg::Select(Selection::Entry { node: 0, index }));
        ask(&mut session, 1);
        let futures = &session.odds.futures().expect("they were asked for").known;
        let lost = futures.iter().filter(|future| future.is_lost && future.committed_after.is_none());
        assert_eq!(lost.count(), 10, "entry {index} at {at_ms} ms");
    }
}
