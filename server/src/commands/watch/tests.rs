//! The screen at several sizes, with made-up clusters.

use std::time::{Duration, Instant, UNIX_EPOCH};

use mini_raft_node::client::view::NodeAnswer;
use mini_raft_node::client::{NodeStatus, NodeUrl};

use super::*;

fn node(number: u16, role: &str, term: u64, commit_index: u64) -> NodeAnswer {
    let lost = commit_index / 50;
    let json = format!(
        r#"{{"id":"node-{number}","role":"{role}","term":{term},"leader":"node-0","commit_index":{commit_index},
            "last_applied":{commit_index},"last_index":{commit_index},"ready":true,"uptime_ms":{commit_index},
            "voters":["node-0","node-1","node-2"],
            "counters":{{"writes":{commit_index},"reads":0,"elections":1,"messages":{commit_index},"messages_lost":{lost},"write_us_p50":2000,"write_us_p99":8000}}}}"#
    );
    let status: NodeStatus = serde_json::from_str(&json).expect("a status");
    let url = NodeUrl::local(8000 + number);
    NodeAnswer { node: ReportedPeer { id: status.id.clone(), url }, status: Ok(status) }
}

fn silent(number: u16) -> NodeAnswer {
    NodeAnswer { status: Err("no answer".to_owned()), ..node(number, "follower", 1, 1) }
}

/// A cluster that did 100 operations in a second, and whose node-2 then stopped answering.
fn board(unicode: bool) -> ScreenState {
    let mut board = ScreenState {
        name: "cluster in x".to_owned(),
        view: None,
        looked_at: UNIX_EPOCH,
        history: SampleHistory::default(),
        events: Events::default(),
        theme: Theme::plain(unicode),
    };
    let (began, wall) = (Instant::now(), UNIX_EPOCH + Duration::from_secs(1_730_449_845));
    let looks = [
        vec![node(0, "leader", 5, 1_000), node(1, "follower", 5, 0), node(2, "follower", 5, 0)],
        vec![node(0, "leader", 5, 1_100), node(1, "follower", 5, 0), silent(2)],
    ];
    for (second, nodes) in looks.into_iter().enumerate() {
        let later = Duration::from_secs(second as u64);
        let view = ClusterView::from(nodes);
        board.take(ClusterPoll { view, at: began + later, wall: wall + later });
    }
    board
}

#[test]
fn all_parts_of_the_dashboard_are_on_a_usual_screen() {
    let text = as_text(&board(true), 100, 40);
    for part in [
        "🚀 Mini-Raft Cluster Dashboard · cluster in x",
        "Total Nodes:        3",
        "Followers:          1  ○",
        "Unreachable:        1  ✗",
        "Current Term:       5",
        "Cluster Health:  ! DEGRADED",
        "👑 LEADER",
        "💀 UNREACHABLE",
        "1,100",
        "Operations/sec:          100  ████",
        "Write latency p50:    2.0 ms  ████████░░░░",
        "Write latency p99:    8.0 ms  █████████████",
        "Entries committed:       100",
        "RPC Success Rate:      98.0%  ███",
        "Operations/sec, at most 100",
        "08:30:46  the cluster is degraded",
        "08:30:46  node-2 does not answer any more",
        "08:30:45  node-0 leads in term 5",
        "Last update: 2024-11-01 08:30:46 UTC",
    ] {
        assert!(text.contains(part), "no {part:?} in\n{text}");
    }
}

#[test]
fn a_terminal_of_80_by_24_shows_everything_but_the_curve() {
    let text = as_text(&board(true), 80, 24);
    for part in ["Cluster Overview", "Metrics (Last 1s)", "Node Status", "Events", "q quits"] {
        assert!(text.contains(part), "no {part:?} in\n{text}");
    }
}

/// A number that is cut looks like another one.
#[test]
fn large_numbers_are_shortened_where_they_have_no_room() {
    let mut board = board(true);
    board.view = Some(ClusterView::from(vec![node(0, "leader", 1_234_567, 1_234_567_890)]));
    for width in [44, 54, 64, 76, 80, 100, 200] {
        let text = as_text(&board, width, 9);
        let line = text.lines().find(|line| line.contains("LEADER")).expect("a line").replace('│', " ");
        let numbers: Vec<&str> =
            line.split_whitespace().skip_while(|word| *word != "LEADER").skip(1).collect();
        assert_eq!(numbers[0], "1.23M", "{text}");
        assert!(numbers[1..].iter().all(|it| ["1.23G", "1,234,567,890", "0"].contains(it)), "{text}");
    }
}

#[test]
fn a_small_screen_keeps_the_nodes_and_one_line_for_the_rest() {
    let text = as_text(&board(true), 44, 9);
    assert!(text.contains("! DEGRADED  node-0 leads  term 5  2/3 answer"), "{text}");
    assert!(text.contains("node-2    UNREACHABLE") && !text.contains("💀"), "{text}");
}

/// Without this key, users do not know how to quit.
#[test]
fn the_quit_key_is_shown_wherever_there_is_room() {
    for (width, updated) in [(60, "2024-11-01 08:30:46 UTC"), (30, "08:30:46"), (18, "08:30:46"), (9, "")] {
        let text = as_text(&board(true), width, 8);
        let footer = text.lines().last().expect("a footer");
        assert!(footer.contains(updated) && footer.ends_with("q quits"), "{width}: {footer}");
    }
}

#[test]
fn every_role_is_shown_by_its_name_also_that_of_a_newer_node() {
    let mut board = board(true);
    let nodes = vec![node(0, "candidate", 5, 9), node(1, "pre-candidate", 5, 9), node(2, "witness", 5, 9)];
    board.view = Some(ClusterView::from(nodes));
    let text = as_text(&board, 100, 40);
    for state in ["🙋 CANDIDATE", "🙋 PRE-CANDIDATE", "👤 WITNESS"] {
        assert!(text.contains(state), "no {state:?} in\n{text}");
    }
}

#[test]
fn nodes_without_a_vote_are_labelled() {
    let mut board = board(true);
    let mut leader = node(0, "leader", 5, 1_100);
    if let Ok(status) = &mut leader.status {
        status.learners = vec!["node-3".to_owned()];
    }
    let mut others = [(1, 1_100), (3, 1_100), (4, 900), (5, 0)]
        .map(|(number, last)| node(number, "follower", 5, last))
        .to_vec();
    // This node was removed while it was down. It does not know that, and asks for votes for ever.
    others.push(node(6, "pre-candidate", 5, 900));
    board.view = Some(ClusterView::from([vec![leader], others].concat()));
    let text = as_text(&board, 100, 40);
    let line = |id: &str| text.lines().rfind(|line| line.contains(id)).expect("a line").to_owned();
    assert!(line("node-1 ").contains("FOLLOWER"), "{text}");
    assert!(line("node-3 ").contains("LEARNER") && line("node-4 ").contains("REMOVED"), "{text}");
    assert!(line("node-5 ").contains("NOT ADDED") && line("node-6 ").contains("REMOVED"), "{text}");
    assert!(
        text.contains("Total Nodes:        6  3 outside") && text.contains("Candidates:         0"),
        "{text}"
    );
}

#[test]
fn ascii_mode_draws_no_other_characters() {
    for (width, height) in [(120, 50), (80, 24), (40, 10)] {
        let text = as_text(&board(false), width, height);
        assert!(text.is_ascii(), "{text}");
    }
}

#[test]
fn any_size_can_be_drawn() {
    let (board, mut empty) = (board(true), board(true));
    empty.view = None;
    let (width_step, height_step) = mini_raft_tests::short_or_full((21, 8), (7, 2));
    for width in (1..130).step_by(width_step) {
        for height in (1..50).step_by(height_step) {
            as_text(&board, width, height);
            as_text(&empty, width, height);
        }
    }
}

#[test]
fn a_node_that_was_started_again_counts_from_zero() {
    let mut history = SampleHistory::default();
    let began = Instant::now();
    // The node counts as many operations as its uptime has milliseconds. So it was restarted in between.
    for (second, count) in [(0, 5_000), (1, 30)] {
        let view = ClusterView::from(vec![node(0, "leader", 1, count)]);
        history.add(&view, began + Duration::from_secs(second));
    }
    assert_eq!(history.metrics().operations_a_second, [30.0]);
}

#[test]
fn samples_older_than_a_minute_are_dropped() {
    let mut history = SampleHistory::default();
    let began = Instant::now();
    for second in 0..100 {
        let view = ClusterView::from(vec![node(0, "leader", 1, 10 * second)]);
        history.add(&view, began + Duration::from_secs(second));
    }
    let metrics = history.metrics();
    assert_eq!((metrics.span, metrics.committed), (Duration::from_secs(60), 600));
    assert!(metrics.operations_a_second.iter().all(|rate| *rate == 10.0));
}

#[test]
fn the_indexes_of_a_recovered_cluster_show_the_digits_that_change() {
    let mut board = board(true);
    board.view = Some(ClusterView::from(vec![node(0, "leader", 2, 17_000_000_000_891)]));
    for width in [44, 80, 200] {
        let text = as_text(&board, width, 9);
        assert!(text.lines().any(|line| line.contains("LEADER") && line.contains("891")), "{text}");
    }
}
