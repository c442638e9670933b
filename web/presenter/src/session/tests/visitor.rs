//! The visitor is one person: their writes keep their order, and the page accounts for each.

use mini_raft_course::parts::Parts;
use mini_raft_protocol::rng::Rng;
use mini_raft_sim::servers::log_of;

use super::bookmarks::reloaded;
use super::experiments::{act, caption};
use super::first_minute::{after, watch};
use super::*;
use crate::analysis::data::command;
use crate::analysis::visitor::sending_client;
use crate::msg::{BranchMsg, Selection, is_you};
use crate::panels::compare::view::compare_view;
use crate::panels::inspector::view::{inspector_view, message_details};
use crate::panels::stage::scene::scene;
use crate::panels::stage::strip::message_view;
use crate::panels::state_machines::status::form_status;
use crate::panels::state_machines::view::{RequestState, state_view};
use crate::stage_layout::split::small_side;
use crate::test_support::random_runs::set;

pub(super) fn leader(session: &PageSession) -> u32 {
    session.world().leader().expect("there is a leader").0
}

pub(super) fn run_for(session: &mut PageSession, ms: u64) {
    session.update_and_finish(PlaybackMsg::RunTo { at_us: session.now().0 + 1_000 * ms });
}

fn number_in(op: &Op) -> u32 {
    op.value().and_then(|value| value.parse().ok()).expect("the visitor writes numbers")
}

/// Returns the numbers that the visitor has written into a server's log.
fn numbers(session: &PageSession, node: u32) -> Vec<u32> {
    let log = log_of(&session.world().machines()[node as usize]);
    let commands = log.iter_from(log.first_index()).filter_map(command);
    commands.filter(|command| is_you(&command.client)).map(|command| number_in(&command.op)).collect()
}

/// Returns what the stage says of each person but the scripted client.
fn people(session: &PageSession) -> Vec<String> {
    let clients = scene(session).clients;
    clients.iter().filter(|client| client.name != "app").map(|client| client.sentence()).collect()
}

#[test]
fn eight_writes_without_a_majority_keep_their_order_and_a_ninth_is_refused() {
    for seconds_apart in [0.0, 2.0] {
        let mut session = after(12.0);
        let leader = leader(&session);
        let followers = [1, 2, 3].map(|offset| (leader + offset) % 5);
        for node in followers {
            act(&mut session, ClusterMsg::Crash(node));
        }
        for number in 1..=8 {
            act(&mut session, set("n", &number.to_string()));
            watch(&mut session, seconds_apart);
        }
        assert_eq!(people(&session), [format!("you: “n = 8”; waits for node-{leader}; 7 more are waiting.")]);
        assert!(form_status(&session).limit.starts_with("8 requests are open"));
        session.update(set("n", "9"));
        assert!(session.refusal().is_some_and(|why| why.starts_with("8 requests are open")));

        for node in followers {
            act(&mut session, ClusterMsg::Restart(node));
        }
        watch(&mut session, 40.0);
        assert_eq!(numbers(&session, followers[0]), [1, 2, 3, 4, 5, 6, 7, 8]);
        assert_eq!(people(&session), ["you: “n = 8”; done ✓."]);
        assert_eq!(session.run().present().checks().undecided(), 0);
        assert_eq!(form_status(&session).exceptions, "");
    }
}

#[test]
fn in_the_laboratory_three_writes_to_an_isolated_leader_make_three_entries_and_each_has_its_answer() {
    let mut session = at_link("#s=default&t=320000");
    let old = leader(&session);
    act(&mut session, ClusterMsg::Isolate(old));
    for number in ["1", "2", "3"] {
        act(&mut session, set("n", number));
    }
    run_for(&mut session, 50);
    assert_eq!(numbers(&session, old), [1, 2, 3]);

    session.update(PlaybackMsg::Play);
    play_until(&mut session, "three answers", |session| {
        state_view(session).requests.iter().all(|request| request.state == RequestState::Failed)
    });
    let heard = session.hear().concat() + &state_view(&session).last_answer().expect("all have ended");
    for number in 1..=3 {
        assert_eq!(heard.matches(&format!("to “{number}”: ")).count(), 1, "{heard}");
    }
    assert_eq!(heard.matches("may or may not have been done").count(), 3, "{heard}");

    run_for(&mut session, 1_000);
    let before_healing = session.now().0 - 1;
    act(&mut session, ClusterMsg::HealAll);
    run_for(&mut session, 30_000);
    for session in [&reloaded(&mut session), &session] {
        assert_eq!(form_status(session).exceptions, "Not committed, and in no log: n = 1, n = 2 and n = 3.");
        assert_eq!(people(session)[1], "you: “n = 3”; outcome unknown.");
        assert!(!form_status(session).shows_result, "the result of n = 3 stands once");
    }
    session.update(PlaybackMsg::Seek { at_us: before_healing });
    assert_eq!(form_status(&session).exceptions, "");
}

#[test]
fn a_write_after_a_jump_back_replaces_the_one_that_followed() {
    let mut session = after(12.0);
    let old = leader(&session);
    act(&mut session, ClusterMsg::Isolate(old));
    act(&mut session, set("n", "1"));
    let at_us = session.now().0;
    act(&mut session, set("n", "2"));
    session.update(PlaybackMsg::Seek { at_us });
    act(&mut session, set("n", "9"));
    run_for(&mut session, 200);
    assert_eq!(numbers(&session, old), [1, 9]);
}

#[test]
fn in_the_laboratory_a_write_from_before_the_isolation_does_not_hold_up_the_next() {
    let mut session = at_link("#s=default&t=320000");
    let old = leader(&session);
    act(&mut session, set("n", "1"));
    act(&mut session, ClusterMsg::Isolate(old));
    run_for(&mut session, 30);
    act(&mut session, set("n", "2"));
    run_for(&mut session, 30);
    assert_eq!(numbers(&session, old), [1, 2]);
}

#[test]
fn the_page_says_that_a_retry_has_brought_a_write_back() {
    let mut session = after(12.0);
    let old = leader(&session);
    act(&mut session, set("n", "1"));
    act(&mut session, set("n", "2"));
    act(&mut session, ClusterMsg::Isolate(old));
    play_until(&mut session, "the caption", |session| {
        caption(session).ends_with("commits n = 1 only because your client sent it again.")
    });
    assert!(session.hear().concat().contains("your client sent it again"));
    assert_eq!(form_status(&session).exceptions, "Sent again by your client, as a new entry: n = 1.");
}

#[test]
fn each_of_twenty_writes_is_committed_in_order_or_named_as_lost() {
    let mut session = after(0.0);
    let mut lost_count = 0;
    for case in 0..30 {
        let mut rng = Rng::new(case);
        session.update(LibraryMsg::LoadPlayScenario);
        run_for(&mut session, 1_200);
        let restarted = rng.below(5) as u32;
        for number in 1..=20 {
            let side = small_side(session.world());
            match number {
                5 => act(&mut session, ClusterMsg::Partition(side)),
                11 => act(&mut session, ClusterMsg::HealAll),
                14 => act(&mut session, ClusterMsg::Crash(restarted)),
                17 => act(&mut session, ClusterMsg::Restart(restarted)),
                _ => {}
            }
            act(&mut session, set(&format!("k{}", number % 3), &number.to_string()));
            run_for(&mut session, rng.below(4) * 200);
            assert_eq!(people(&session).len(), 1);
        }
        run_for(&mut session, 25_000);
        let lost: Vec<u32> = session.analysis().lost_writes().into_iter().map(number_in).collect();
        let expected: Vec<u32> = (1..=20).filter(|number| !lost.contains(number)).collect();
        let mut committed = numbers(&session, leader(&session));
        // A retry may repeat an entry, which the servers skip.
        committed.dedup();
        assert_eq!(committed, expected, "case {case}");
        assert_safe(&session);
        lost_count += lost.len();
    }
    assert!(lost_count > 0);
}

#[test]
fn the_form_shows_a_result_only_if_the_corner_cannot() {
    let mut session = after(12.0);
    let read = ClusterMsg::Request { op: Op::Get { key: "city".into() }, to: None, once: false };
    for (request, shows_result) in [(set("city", "Santiago de Compostela"), false), (read, true)] {
        act(&mut session, request);
        run_for(&mut session, 1_000);
        session.arrange(0.0, &|| Movement::Jump);
        assert_eq!(form_status(&session).shows_result, shows_result);
    }
}

#[test]
fn queued_writes_go_to_the_new_leader_in_order() {
    let mut session = after(12.0);
    let old = leader(&session);
    for number in 1..=4 {
        act(&mut session, set("n", &number.to_string()));
    }
    act(&mut session, ClusterMsg::Crash(old));
    for _ in 0..1_000 {
        run_for(&mut session, 10);
        let open = sending_client(session.world()).and_then(|client| client.operation());
        assert!(open.is_none_or(|open| number_in(&open.op) == 1 || open.to.0 != old), "{open:?}");
    }
    assert_eq!(numbers(&session, leader(&session)), [1, 2, 3, 4]);
}

#[test]
fn a_selected_request_of_the_visitors_second_client_is_from_you() {
    let mut session = at_link("#s=default&t=320000");
    let old = leader(&session);
    act(&mut session, ClusterMsg::Isolate(old));
    for number in ["1", "2"] {
        act(&mut session, set("n", number));
    }
    let request = session.world().flights().find(|flight| flight.from.to_string() == "you2");
    let id = request.expect("the second write takes another client").id;
    session.update(SelectionMsg::Select(Selection::Message(id)));

    let card = format!("{:?}", message_view(&session, id));
    let details = format!("{:?}", message_details(&session));
    let inspector = format!("{:?}", inspector_view(&session, Parts::ALL));
    for shown in [card, details, inspector] {
        assert!(shown.contains("\"you\"") && !shown.contains("you2"), "{shown}");
    }
}

#[test]
fn a_result_is_shown_although_the_next_request_was_waiting() {
    let mut session = after(12.0);
    act(&mut session, ClusterMsg::Request { op: Op::Get { key: "n".into() }, to: None, once: false });
    act(&mut session, set("n", "1"));
    assert_eq!(form_status(&session).earlier_results, "");
    play_until(&mut session, "the second request", |session| session.analysis().user_requests().count() == 2);
    for wait_ms in [0, 2_000] {
        run_for(&mut session, wait_ms);
        assert!(form_status(&session).earlier_results.ends_with("answers that there is no such key."));
    }
    act(&mut session, set("n", "2"));
    assert_eq!(form_status(&session).earlier_results, "");
}

#[test]
fn a_write_is_not_taken_for_an_equal_one_that_was_sent_again() {
    let mut session = after(12.0);
    let old = leader(&session);
    for action in [set("n", "1"), set("n", "1"), ClusterMsg::Isolate(old)] {
        act(&mut session, action);
    }
    run_for(&mut session, 8_000);
    assert_eq!(session.analysis().resent_writes().len(), 1);
    assert_eq!(people(&session), ["you: “n = 1”; done ✓."]);
}

#[test]
fn the_laboratory_says_that_a_request_has_stopped_app() {
    let mut session = after(0.0);
    session.update(Msg::SwitchMode(PageMode::Laboratory));
    let first_branch = session.run().branches().current().id.0;
    let app = |session: &PageSession| scene(session).clients[0].sentence();
    let compared = |session: &PageSession| compare_view(session).expect("it is open").stopped_client;
    run_for(&mut session, 5_000);
    session.update(PlaybackMsg::Seek { at_us: 1_800_000 });
    act(&mut session, crate::test_support::random_runs::set("pet", "cat"));
    assert!(app(&session).ends_with("then it stops."), "{}", app(&session));
    run_for(&mut session, 2_000);
    assert_eq!(app(&session), "app stopped writing when you took over.");
    session.update(BranchMsg::Compare(Some(Comparison { branch: first_branch, at_ends: false })));
    assert!(compared(&session).is_some_and(|words| words.starts_with("In A, the client app stopped")));

    session.update(PlaybackMsg::Seek { at_us: 1_790_000 });
    assert!(!app(&session).contains("stop"));
    assert_eq!(compared(&session), None);
}
