//! In a free run, only the caption tells the news. It can be read, and it agrees with the picture.

use mini_raft_protocol::Body;
use mini_raft_sim::cluster::NetworkPayload;

use super::experiments::{act, caption, note_text};
use super::first_minute::after;
use super::visitor::{leader, run_for};
use super::*;
use crate::analysis::difference::difference;
use crate::msg::PageMode;
use crate::panels::caption::narrator::Narrator;
use crate::panels::caption::view::caption_view;
use crate::panels::logs::view::log_view;
use crate::panels::stage::scene::scene;
use crate::panels::state_machines::status::form_status;
use crate::test_support::random_runs::set;

#[test]
fn the_note_tells_of_a_server_only_on_request_but_a_screen_reader_gets_its_report() {
    let mut session = after(12.0);
    let leader = leader(&session);
    act(&mut session, ClusterMsg::Isolate(leader));
    act(&mut session, set("city", "Oslo"));
    run_for(&mut session, 200);
    assert_eq!(note_text(&mut session), "");
    assert!(scene(&session).faces[leader as usize].report.is_some());
    session.update(SelectionMsg::Select(Selection::Node(leader)));
    assert!(note_text(&mut session).starts_with(&format!("node-{leader}")));
}

#[test]
fn no_caption_flashes_between_the_actions_of_a_visitor() {
    const SHOWN_MS_MIN: f64 = 700.0;
    let mut flashes = Vec::new();
    for case in 0..6 {
        let mut session = after(12.0 + 3.0 * f64::from(case));
        let first = leader(&session);
        let mut narrator = Narrator::default();
        let mut now_ms = 0.0;
        for actions in [
            vec![set("a", "1"), set("b", "2"), set("c", "3")],
            vec![ClusterMsg::Isolate(first), set("a", "4")],
            vec![ClusterMsg::HealAll],
            vec![ClusterMsg::Crash(case % 5), set("b", "5")],
            vec![ClusterMsg::Restart(case % 5)],
        ] {
            for action in actions {
                act(&mut session, action);
            }
            let mut frames = Vec::new();
            for _ in 0..1_200 {
                now_ms += FRAME_MS;
                let playable_ms = narrator.playable_ms(&session, FRAME_MS, now_ms);
                session.advance(playable_ms, || false);
                frames.push(caption_view(&narrator.update(&session, now_ms, false), "", &session).text);
            }
            // The next action cuts the last caption short.
            for shown in frames.chunk_by(String::eq).rev().skip(1) {
                if (shown.len() as f64) * FRAME_MS < SHOWN_MS_MIN {
                    flashes.push(format!("case {case}, {} frames: {}", shown.len(), shown[0]));
                }
            }
        }
    }
    assert!(flashes.is_empty(), "{flashes:#?}");
}

#[test]
fn a_stuck_cluster_with_a_leader_names_that_leader() {
    let session = at_link("#s=commit_figure8_old_term_not_counted&t=74000&view=play");
    assert_eq!(
        caption(&session),
        "The leader, node-4, has lost its majority, and nobody can replace it: heal a link."
    );
}

#[test]
fn a_crash_leaves_the_leader_a_majority_only_if_it_reaches_one() {
    // In each case three servers run, and one of them could win an election.
    for (cut, has_majority) in [((1, 2), true), ((0, 1), false)] {
        let mut session = after(14.0);
        let first = leader(&session);
        let node = |offset| (first + offset) % 5;
        act(&mut session, ClusterMsg::Crash(node(3)));
        act(&mut session, ClusterMsg::CutBoth(node(cut.0), node(cut.1)));
        session.hear();
        act(&mut session, ClusterMsg::Crash(node(4)));
        assert_eq!(caption(&session).contains("majority"), has_majority, "{}", caption(&session));
        assert_eq!(session.hear(), [caption(&session)]);
    }

    let mut session = after(0.0);
    act(&mut session, ClusterMsg::Crash(4));
    assert_eq!(caption(&session), "node-4 crashes.", "there is no leader yet");
}

#[test]
fn messages_flow_again_only_if_no_cut_is_left() {
    let mut session = after(12.0);
    act(&mut session, ClusterMsg::CutBoth(2, 3));
    act(&mut session, ClusterMsg::Isolate(0));
    act(&mut session, ClusterMsg::Rejoin(0));
    assert_eq!(caption(&session), "Some links heal, but others are still cut.");
    act(&mut session, ClusterMsg::HealAll);
    assert_eq!(caption(&session), "The links heal, and messages flow again.");
}

#[test]
fn a_paused_leader_has_lost_its_majority_only_if_resuming_it_would_not_help() {
    for is_leader_isolated in [false, true] {
        let mut session = after(12.0);
        let old = leader(&session);
        act(&mut session, ClusterMsg::Isolate((old + 1) % 5));
        act(&mut session, ClusterMsg::Pause((old + 2) % 5));
        act(&mut session, ClusterMsg::Pause(old));
        let mut reason = "is paused, and nobody can replace it: resume it, or heal a link";
        if is_leader_isolated {
            act(&mut session, ClusterMsg::Isolate(old));
            reason = "has lost its majority, and nobody can replace it: heal a link";
        }
        assert_eq!(caption(&session), format!("The leader, node-{old}, {reason}."));

        act(&mut session, ClusterMsg::Resume(old));
        assert_eq!(session.analysis().states()[0].is_deadlock(), is_leader_isolated);
    }
}

#[test]
fn a_dropped_message_is_said_to_come_again_only_if_it_does() {
    type IsKind = fn(&Body) -> bool;
    let kinds: [(IsKind, &str); 3] = [
        (|body| matches!(body, Body::RequestVote(_)), "A vote request is dropped. Candidates ask once"),
        (|body| matches!(body, Body::RequestVoteReply(_)), "A voter’s answer is dropped."),
        (|body| matches!(body, Body::AppendEntries(_)), "A message is dropped. A leader resends"),
    ];
    for (is_kind, words) in kinds {
        let find = |session: &PageSession| {
            let mut flights = session.world().flights();
            let flight = flights.find(
                |flight| matches!(&*flight.payload, NetworkPayload::Peer(message) if is_kind(&message.body)),
            );
            flight.map(|flight| flight.id)
        };
        let mut session = after(0.0);
        play_until(&mut session, words, |session| find(session).is_some());
        let id = find(&session).expect("it is on its way");
        act(&mut session, ClusterMsg::Drop(id));
        assert!(caption(&session).starts_with(words), "{}", caption(&session));
    }

    let mut session = after(12.0);
    act(&mut session, set("city", "Oslo"));
    let request = session.world().flights().last().expect("it is on its way").id;
    act(&mut session, ClusterMsg::Drop(request));
    assert_eq!(caption(&session), "A message is dropped, and nobody is told.");
}

#[test]
fn an_old_leader_stays_one_when_its_successor_crashes() {
    for ms_in_office in [0, 1_000] {
        let mut session = after(12.0);
        let old = leader(&session);
        act(&mut session, ClusterMsg::Isolate(old));
        while leader(&session) == old {
            session.update(PlaybackMsg::StepForward);
        }
        run_for(&mut session, ms_in_office);
        let successor = leader(&session);
        act(&mut session, ClusterMsg::Crash(successor));
        assert!(session.stage().nodes[old as usize].is_deposed);
        // A rival of the successor may still ask for votes, which comes first.
        let last = session.analysis().states().pop().expect("there is always one");
        let state = text::statement::state(&last, session.world());
        assert_eq!(state, format!("node-{old} is cut off and still acts as the leader."));
    }
}

#[test]
fn a_removed_leader_is_not_called_behind() {
    let mut session = after(12.0);
    let old = leader(&session);
    act(&mut session, ClusterMsg::Member { node: old, change: MemberChange::Remove });
    run_for(&mut session, 4_000);
    act(&mut session, ClusterMsg::Isolate(old));
    act(&mut session, set("city", "Oslo"));
    run_for(&mut session, 1_000);
    session.update(SelectionMsg::Select(Selection::Node(old)));
    assert_eq!(scene(&session).faces[old as usize].tags, []);
    assert_eq!(difference(session.world()), None);
}

#[test]
fn a_snapshot_has_a_caption() {
    let mut session = after(20.0);
    act(&mut session, ClusterMsg::TakeSnapshot(2));
    assert!(caption(&session).starts_with("node-2 takes a snapshot"));
}

#[test]
fn only_the_caption_tells_of_a_repair_and_the_corner_of_you_has_what_the_client_knows() {
    for mode in [PageMode::Play, PageMode::Laboratory] {
        let mut session = after(12.0);
        session.update(Msg::SwitchMode(mode));
        let old = leader(&session);
        for action in [ClusterMsg::Isolate(old), set("name", "Emil"), set("name", "Ada"), ClusterMsg::HealAll]
        {
            let is_split = matches!(action, ClusterMsg::Isolate(_));
            act(&mut session, action);
            for _ in 0..if is_split { 1 } else { 100 } {
                run_for(&mut session, 20);
                assert_eq!(note_text(&mut session) + &log_view(&session, 40).remark, "");
            }
        }
        let corner = |session: &PageSession| {
            scene(session).clients.iter().find(|client| client.name == "you").expect("it has sent").sentence()
        };
        assert_eq!(corner(&session), "you: “name = Ada”; done ✓.");
        let status = form_status(&session);
        assert!(status.exceptions.contains("name = Emil") && !status.shows_exceptions);
        act(&mut session, set("name", "Ida"));
        run_for(&mut session, 1_000);
        assert_eq!(corner(&session), "you: “name = Ida”; done ✓.");
    }
}

#[test]
fn a_selected_follower_says_that_it_does_not_know_of_a_commit_yet() {
    let mut session = at_link("#s=default&t=320000");
    let committed = session.world().committed();
    act(&mut session, set("city", "Oslo"));
    while session.world().committed() == committed {
        session.update(PlaybackMsg::StepForward);
    }
    let follower = (leader(&session) + 1) % 5;
    session.update(SelectionMsg::Select(Selection::Node(follower)));
    assert_eq!(
        note_text(&mut session),
        format!("node-{follower} does not know yet that “city = Oslo” is committed.")
    );
    run_for(&mut session, 200);
    assert!(!note_text(&mut session).contains("Oslo"));
}
