//! The state of a cluster, for people: one line for each node, as wide as the terminal allows, then
//! notes and useful commands.

use mini_raft_node::client::view::{ClusterHealth, ClusterView, LostMajority, Membership, NodeAnswer};

use crate::output::text::{Style, escape, pad, wrap};
use crate::target::ClusterTarget;

/// The names of the columns. A new one must come last, because scripts may count the columns.
const NAMES: [&str; 10] =
    ["node", "role", "term", "commit", "applied", "last", "snapshot", "pid", "member", "url"];
/// The columns that are left out if there is no room, the least important first.
const LEFT_OUT: [&str; 5] = ["url", "snapshot", "last", "applied", "pid"];

/// The whole text, in lines of at most this width if possible.
pub(super) fn as_text(view: &ClusterView, target: &ClusterTarget, style: Style, width: usize) -> String {
    let rows: Vec<[String; 10]> = view.nodes.iter().map(|node| row(node, view, target)).collect();
    let shown = fitting_columns(&rows, width);
    let mut text = headline(view, target, style);
    text.push_str(&style.dim(&line(&NAMES.map(str::to_owned), &rows, &shown)));
    text.push('\n');
    for (row, node) in rows.iter().zip(&view.nodes) {
        let cells = line(row, &rows, &shown);
        text.push_str(&match &node.status {
            Ok(status) if status.is_leader() => style.bold(&cells),
            Ok(_) => cells,
            Err(_) => style.bad(&cells),
        });
        text.push('\n');
    }
    // The last column says why a node does not answer. Without it, the notes must.
    let has_reasons = shown.contains(&(NAMES.len() - 1));
    for note in notes(view, !has_reasons) {
        text.push_str(&wrap(&note, "", width));
    }
    if let Some(lost) = view.lost_majority() {
        let advice = wrap(&lost.advice(), "", width);
        text.push_str(&advice.lines().map(|line| style.bad(line) + "\n").collect::<String>());
        // Otherwise, it does not help to start a node.
        if lost != LostMajority::Unproven {
            return text;
        }
    }
    for (command, purpose) in commands(view, target) {
        text.push_str(&style.dim(&format!("{command}  {purpose}\n")));
    }
    text
}

/// The positions of the columns to show, after leaving out as many as the width demands.
fn fitting_columns(rows: &[[String; 10]], width: usize) -> Vec<usize> {
    let mut shown: Vec<usize> = (0..NAMES.len()).collect();
    for name in LEFT_OUT {
        let header = line(&NAMES.map(str::to_owned), rows, &shown);
        if header.len() <= width && longest(rows, &shown) <= width {
            break;
        }
        shown.retain(|&column| NAMES[column] != name);
    }
    shown
}

/// The first line: the cluster's name, its health, and its leader or why there is none.
fn headline(view: &ClusterView, target: &ClusterTarget, style: Style) -> String {
    let health = view.health();
    let named = match health {
        // A leader with a full disk or a stalled snapshot still answers reads.
        ClusterHealth::Down
            if view.leader().is_some_and(|leader| leader.disk_full || leader.snapshot_stalled) =>
        {
            style.bad("down for writes")
        }
        ClusterHealth::Healthy => style.good(health.name()),
        _ => style.bad(health.name()),
    };
    let leader = match view.leader() {
        Some(leader) => format!("{} leads in term {}", escape(&leader.id), leader.term),
        None if health == ClusterHealth::Unknown && !view.without_access.is_empty() => {
            "no access to the nodes".to_owned()
        }
        None => format!("{}, term {}", escape(&view.instead_of_leader()), or_dash(view.term())),
    };
    format!("{}: {named}, {leader}\n", escape(&target.name()))
}

/// These columns of a row, each as wide as its widest cell.
fn line(row: &[String; 10], rows: &[[String; 10]], shown: &[usize]) -> String {
    let mut cells = Vec::new();
    for &column in shown {
        let of_column = rows.iter().map(|row| row[column].chars().count());
        let width = of_column.max().unwrap_or(0).max(NAMES[column].len());
        cells.push(match NAMES[column] {
            "node" | "role" | "member" | "url" => pad(&row[column], width),
            _ => format!("{:>width$}", row[column]),
        });
    }
    cells.join("  ").trim_end().to_owned()
}

fn longest(rows: &[[String; 10]], shown: &[usize]) -> usize {
    rows.iter().map(|row| line(row, rows, shown).chars().count()).max().unwrap_or(0)
}

fn or_dash(known: Option<impl ToString>) -> String {
    known.map_or("-".to_owned(), |known| known.to_string())
}

/// The cells of a node. The last one says why if the node does not answer.
fn row(node: &NodeAnswer, view: &ClusterView, target: &ClusterTarget) -> [String; 10] {
    let id = escape(&node.node.id);
    let pid = or_dash(target.pid(&node.node.id));
    let member = or_dash(view.membership(&node.node.id).map(Membership::name));
    let status = match &node.status {
        Ok(status) => status,
        Err(why) => {
            let none = || "-".to_owned();
            let role = if view.has_stranger_at(&node.node.url) {
                "stranger"
            } else if view.without_access.contains(&node.node.id) {
                "no-access"
            } else {
                "unreachable"
            };
            let role = role.to_owned();
            return [id, role, none(), none(), none(), none(), none(), pid, member, escape(why)];
        }
    };
    let numbers =
        [status.term, status.commit_index, status.last_applied, status.last_index, status.snapshot_index];
    let [term, commit, applied, last, snapshot] = numbers.map(|number| number.to_string());
    let role = if status.loading.is_some() { "loading".to_owned() } else { escape(status.role.name()) };
    let member = if status.joining {
        format!("{member}, joining")
    } else if view.has_lost_its_disk(status) {
        format!("{member}, lost its disk")
    } else {
        member
    };
    [
        id,
        role,
        term,
        commit,
        applied,
        last,
        snapshot,
        pid,
        member,
        escape(view.address_of(&node.node).as_str()),
    ]
}

/// Notes on what the table does not show.
fn notes(view: &ClusterView, with_reasons: bool) -> Vec<String> {
    let mut notes: Vec<String> = view.faults().iter().map(|fault| escape(fault)).collect();
    if with_reasons {
        notes.extend(reasons_for_silence(view));
    }
    notes.extend(view.warnings().iter().map(|warning| escape(warning)));
    let with_chaos: Vec<String> =
        view.answers().filter(|status| status.chaos).map(|status| escape(&status.id)).collect();
    if !with_chaos.is_empty() {
        let whom =
            if with_chaos.len() == view.nodes.len() { "all nodes".to_owned() } else { with_chaos.join(", ") };
        let these = if with_chaos.len() == 1 { "this node" } else { "these nodes" };
        notes.push(format!(
            "chaos is enabled at {whom}: clients that may write can also cut off, pause and crash {these}"
        ));
    }
    for status in view.answers().filter(|status| view.has_lost_its_disk(status)) {
        notes.push(format!(
            "first check that the disk of {} is mounted: once the node is added again, its former disk is refused",
            escape(&status.id)
        ));
    }
    notes
}

/// Why nodes do not answer. Nodes with the same reason share a line.
fn reasons_for_silence(view: &ClusterView) -> Vec<String> {
    let mut reasons: Vec<(&str, Vec<String>)> = Vec::new();
    for node in &view.nodes {
        let Err(why) = &node.status else { continue };
        match reasons.iter_mut().find(|(other, _)| other == why) {
            Some((_, nodes)) => nodes.push(escape(&node.node.id)),
            None => reasons.push((why, vec![escape(&node.node.id)])),
        }
    }
    reasons.iter().map(|(why, nodes)| format!("{}: {}", nodes.join(", "), escape(why))).collect()
}

/// The commands that can help now, each with its purpose. Leaves out commands that the cluster would refuse.
fn commands(view: &ClusterView, target: &ClusterTarget) -> Vec<(String, String)> {
    let mut commands = Vec::new();
    let down: Vec<String> = view
        .nodes
        .iter()
        .filter(|answer| can_be_started(answer, view, target))
        .map(|answer| answer.node.id.clone())
        .collect();
    if !down.is_empty()
        && let Some(dir_argument) = target.dir_argument()
    {
        let whom = if down.len() == view.nodes.len() { "it".to_owned() } else { down.join(", ") };
        // This flag holds for one start only.
        let flags = if view.answers().any(|status| status.chaos) { " -- --enable-chaos" } else { "" };
        commands.push((format!("mini-raft start{dir_argument}{flags}"), format!("to start {whom}")));
    }
    // Without a leader, no node can be admitted.
    if view.has_ready_leader() {
        let mut lost: Vec<&str> = view
            .answers()
            .filter(|status| view.has_lost_its_disk(status))
            .map(|status| status.id.as_str())
            .collect();
        let members = |flag, ids: &[&str]| {
            format!("mini-raft members {flag} {}{}", escape(&ids.join(",")), target.argument())
        };
        if !lost.is_empty() {
            let whom = if lost.len() == 1 { "it" } else { "them" };
            commands.push((members("--add", &lost), format!("to let {whom} vote again")));
        }
        // A learner too becomes ready only when it is admitted as a voter.
        lost.retain(|id| view.membership(id) == Some(Membership::Learner));
        if !lost.is_empty() {
            commands.push((members("--learner", &lost), "afterwards, to undo the promotion".to_owned()));
        }
    }
    commands
}

/// Whether the node is down, and `mini-raft start` would bring it back.
fn can_be_started(answer: &NodeAnswer, view: &ClusterView, target: &ClusterTarget) -> bool {
    let node = &answer.node;
    let is_removed = view.membership(&node.id) == Some(Membership::Removed);
    let is_port_free = target.pid(&node.id).is_none() && !view.has_stranger_at(&node.url);
    // `start` knows neither a node that has joined, nor where one has moved.
    let has_moved = view
        .best_informed()
        .is_some_and(|status| status.peers.iter().any(|peer| peer.id == node.id && peer.url != node.url));
    answer.status.is_err() && is_port_free && !is_removed && !has_moved && !target.lacks(&node.id)
}

#[cfg(test)]
mod tests {
    use clap::{Args, Command, FromArgMatches};

    use super::*;
    use mini_raft_node::client::{NodeUrl, ReportedPeer, ReportedRole};

    fn target(args: &[&str]) -> ClusterTarget {
        let matches =
            ClusterTarget::augment_args(Command::new("x").no_binary_name(true)).get_matches_from(args);
        ClusterTarget::from_arg_matches(&matches).expect("a target")
    }

    fn node(number: u16, more: &str) -> NodeAnswer {
        let status = format!(
            r#"{{"id":"node-{number}","role":"{}","term":12,"ready":true,"leader":"node-0","commit_index":12345678,
                "last_applied":12345678,"last_index":12345678,"snapshot_index":12345000,
                "voters":["node-0","node-1","node-2"]{more}}}"#,
            if number == 0 { "leader" } else { "follower" }
        );
        let url = NodeUrl::local(8000 + number);
        let node = ReportedPeer { id: format!("node-{number}"), url };
        NodeAnswer { node, status: Ok(serde_json::from_str(&status).expect("a status")) }
    }

    fn silent(number: u16) -> NodeAnswer {
        let why = format!(
            "cannot connect to http://127.0.0.1:{}: Connection refused (os error 111)",
            8000 + number
        );
        NodeAnswer { status: Err(why), ..node(number, "") }
    }

    fn text(nodes: Vec<NodeAnswer>, width: usize) -> String {
        as_text(&ClusterView::from(nodes), &target(&["--dir", "/nowhere/my cluster"]), Style::plain(), width)
    }

    #[test]
    fn a_suggested_command_has_the_same_access() {
        let target =
            target(&["--url", "https://proxy", "--client-token-file", "my token", "--ca-file", "ca.pem"]);
        let nodes = vec![node(0, ""), node(1, r#","forgetful":true"#), node(2, "")];
        let text = as_text(&ClusterView::from(nodes), &target, Style::plain(), 200);
        assert!(text.contains(" --client-token-file 'my token' --ca-file ca.pem"), "{text}");
    }

    #[test]
    fn every_line_fits_a_terminal_of_80_columns() {
        let lost = r#","forgetful":true"#;
        let loading = r#","chaos":true,"loading":{"doing":"applying","done":1,"total":4}"#;
        for nodes in [
            vec![node(0, ""), node(1, ""), node(2, "")],
            vec![node(0, ""), node(1, loading), node(2, lost)],
            vec![node(0, ""), node(1, ""), silent(2)],
            vec![silent(0), silent(1), silent(2)],
            vec![silent(0), node(1, lost), node(2, lost)],
        ] {
            let text = text(nodes, 80);
            assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
        }
    }

    #[test]
    fn a_script_finds_each_column_in_its_place() {
        let text = text(vec![node(0, ""), node(1, ""), silent(2)], usize::MAX);
        let leader: Vec<&str> = text.lines().nth(2).expect("a line").split_whitespace().collect();
        let expected =
            ["node-0", "leader", "12", "12345678", "12345678", "12345678", "12345000", "-", "voter"];
        assert_eq!((&leader[..9], leader[9]), (&expected[..], "http://127.0.0.1:8000"));
        assert!(text.contains("cannot connect to http://127.0.0.1:8002"), "{text}");
    }

    #[test]
    fn only_what_can_succeed_is_recommended() {
        let lost = r#","forgetful":true"#;
        let start = "mini-raft start --dir '/nowhere/my cluster'";
        let one_lost = text(vec![node(0, ""), node(1, ""), node(2, lost)], 80);
        assert!(
            one_lost.contains("mini-raft members --add node-2 --dir '/nowhere/my cluster'"),
            "{one_lost}"
        );
        assert!(one_lost.contains("first check that the disk of node-2 is mounted"), "{one_lost}");
        assert!(!one_lost.contains(start), "{one_lost}");
        let nobody_leads = text(vec![silent(0), node(1, ""), node(2, lost)], 80);
        assert!(!nobody_leads.contains("members --add") && nobody_leads.contains(start), "{nobody_leads}");
        let with_chaos = text(vec![node(0, r#","chaos":true"#), node(1, ""), silent(2)], 80);
        assert!(with_chaos.contains(&format!("{start} -- --enable-chaos")), "{with_chaos}");
    }

    #[test]
    fn a_learner_that_has_lost_its_disk_is_added_and_made_a_learner_again() {
        let lost = r#","forgetful":true"#;
        let text =
            text(vec![node(0, r#","learners":["node-3"]"#), node(1, ""), node(2, lost), node(3, lost)], 200);
        let (_, after) = text.split_once("members --add node-2,node-3 ").expect(&text);
        assert!(after.contains("members --learner node-3 "), "{text}");
    }

    #[test]
    fn recovery_is_advised_only_if_a_survivor_and_the_lost_voters_answer() {
        let leaderless = |number, more| {
            let mut answer = node(number, more);
            let status = answer.status.as_mut().expect("a status");
            (status.role, status.leader) = (ReportedRole::Follower, None);
            answer
        };
        let (survivor, lost) = (|| leaderless(0, ""), |number| leaderless(number, r#","forgetful":true"#));
        let proven = text(vec![survivor(), lost(1), lost(2)], 1000);
        assert!(
            proven.contains(&LostMajority::DataLeft.advice()) && proven.matches("mini-raft ").count() == 1,
            "{proven}"
        );
        for nodes in [
            vec![silent(0), lost(1), lost(2)],
            vec![survivor(), lost(1)],
            vec![survivor(), lost(1), silent(2), lost(3)],
        ] {
            let text = text(nodes, 500);
            assert!(!text.contains("recover"), "{text}");
        }
    }

    #[test]
    fn every_cluster_that_can_elect_nobody_gets_a_way_out() {
        let leaderless = |number, last_index, more| {
            let mut answer = node(number, more);
            let status = answer.status.as_mut().expect("a status");
            (status.role, status.leader, status.last_index) = (ReportedRole::Follower, None, last_index);
            answer
        };
        let lost = |number, last_index| leaderless(number, last_index, r#","forgetful":true"#);
        let loading = leaderless(0, 0, r#","loading":{"doing":"reading","done":3,"total":4}"#);
        let joining = leaderless(1, 9, r#","forgetful":true,"joining":true"#);
        let joint = leaderless(0, 10, r#","outgoing":["node-0","node-3"]"#);
        for (nodes, expected) in [
            (vec![leaderless(0, 0, ""), lost(1, 0), lost(2, 0)], LostMajority::NoData),
            (vec![lost(0, 0), lost(1, 9), lost(2, 0)], LostMajority::DataLeft),
            (vec![joint, leaderless(1, 9, ""), leaderless(2, 9, ""), lost(3, 0)], LostMajority::DataLeft),
            (vec![leaderless(0, 9, ""), joining, lost(2, 0)], LostMajority::DataLeft),
            // Nodes that have joined later may have all data.
            (vec![lost(0, 0), lost(1, 0), lost(2, 0)], LostMajority::Unproven),
            (vec![silent(0), lost(1, 0), lost(2, 0)], LostMajority::Unproven),
            (vec![leaderless(0, 9, ""), lost(1, 0), lost(2, 0), silent(3)], LostMajority::Unproven),
            (vec![loading, lost(1, 0), lost(2, 0)], LostMajority::Unproven),
            (vec![lost(1, 0), lost(2, 0)], LostMajority::Unproven),
        ] {
            let text = text(nodes, 1000);
            assert!(text.contains(&expected.advice()), "{expected:?}: {text}");
            assert!(text.contains("stop all of their nodes before you mount"), "{text}");
        }
        let electing = text(vec![leaderless(0, 0, ""), leaderless(1, 0, ""), lost(2, 0)], 1000);
        assert!(!electing.contains("nobody can be elected"), "{electing}");
    }

    #[test]
    fn the_old_voters_of_a_removed_node_hide_no_lost_majority() {
        let leaderless = |number, commit_index, last_index, voters: &[u16]| {
            let mut answer = node(number, "");
            let status = answer.status.as_mut().expect("a status");
            (status.role, status.leader) = (ReportedRole::Follower, None);
            (status.commit_index, status.last_index) = (commit_index, last_index);
            status.voters = voters.iter().map(|voter| format!("node-{voter}")).collect();
            status.forgetful = last_index == 0;
            answer
        };
        // The removed node has the longer log, or has noted the higher commit index.
        for (commit_index, last_index) in [(3, 43), (5, 5)] {
            let removed = leaderless(0, commit_index, last_index, &[0, 1, 2]);
            let nodes = vec![removed, leaderless(1, 4, 7, &[1, 2]), leaderless(2, 0, 0, &[0, 1, 2])];
            let text = text(nodes, 1000);
            assert!(text.contains(&LostMajority::DataLeft.advice()), "{text}");
        }
    }

    #[test]
    fn nodes_of_different_clusters_are_named_and_are_not_healthy() {
        let (new, old) = (r#","cluster":"new""#, r#","cluster":"old""#);
        assert!(text(vec![node(0, new), node(1, new), node(2, new)], 500).contains("healthy"));
        let mixed = text(vec![node(0, new), node(1, old), node(2, old)], 500);
        assert!(mixed.contains("degraded") && mixed.contains("new: node-0; old: node-1, node-2"), "{mixed}");
    }

    #[test]
    fn a_member_that_cannot_stand_in_makes_the_cluster_degraded() {
        let first = || vec![node(0, r#","identity":"a""#), node(1, "")];
        for more in
            [r#","disk_full":true"#, r#","stopping":true"#, r#","conflict":"x""#, r#","identity":"b""#]
        {
            let text = text([first(), vec![node(2, more)]].concat(), 500);
            assert!(text.contains(": degraded, "), "{text}");
        }
        assert!(text(first(), 500).contains("there is no status of node-2"), "it was not asked");
        let faultless = text([first(), vec![node(2, "")]].concat(), 500);
        assert!(faultless.contains(": healthy, "), "{faultless}");
    }

    #[test]
    fn the_headline_says_only_what_the_answers_show() {
        let leaderless = |number| {
            let mut answer = node(number, "");
            answer.status.as_mut().expect("a status").leader = None;
            answer
        };
        for (nodes, expected) in [
            (vec![silent(0), node(1, ""), silent(2)], ": unknown, no status of the leader node-0, term 12"),
            (vec![silent(0), leaderless(1), silent(2)], ": down, no leader answers, term 12"),
            (vec![silent(0), leaderless(1), leaderless(2)], ": down, nobody leads, term 12"),
        ] {
            let text = text(nodes, 500);
            assert!(text.contains(expected), "{text}");
        }
    }

    #[test]
    fn a_full_disk_is_named() {
        let mut full = node(0, r#","disk_full":true"#);
        if let Ok(status) = &mut full.status {
            status.ready = false;
        }
        let text = text(vec![full], 500);
        assert!(
            text.contains("the disk of node-0 is full") && text.contains(": down for writes, "),
            "{text}"
        );
    }

    #[test]
    fn a_stalled_snapshot_is_named() {
        let mut stalled = node(0, r#","snapshot_stalled":true"#);
        stalled.status.as_mut().expect("a status").ready = false;
        let text = text(vec![stalled], 500);
        assert!(text.contains("the snapshot of node-0") && text.contains(": down for writes, "), "{text}");
    }

    /// No leader would send it anything.
    #[test]
    fn a_node_that_was_removed_is_not_to_be_started() {
        let removed = text(vec![node(0, ""), node(1, ""), node(2, ""), silent(3)], 80);
        assert!(removed.contains("removed") && !removed.contains("mini-raft start"), "{removed}");
    }

    #[test]
    fn a_node_that_loads_says_how_far_it_is_and_chaos_is_shown() {
        let loading = r#","loading":{"doing":"reading","done":3,"total":4}"#;
        let text = text(vec![node(0, r#","chaos":true"#), node(1, loading), node(2, "")], 80);
        assert!(
            text.contains("node-1  loading") && text.contains("node-1 is reading its data, 75 %"),
            "{text}"
        );
        assert!(text.contains("chaos is enabled at node-0:") && text.contains("crash this node\n"), "{text}");
    }
}
