//! The parts of the screen.

use mini_raft_node::client::NodeStatus;
use mini_raft_node::client::view::{ClusterHealth, ClusterView, Membership, NodeAnswer};
use ratatui::Frame;
use ratatui::layout::{Constraint, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Cell, Paragraph, Row, Sparkline, Table};

use super::events::ChangeKind;
use super::{ScreenState, draw};
use crate::output::text::{brief, harmless, thousands};

/// Minimum width for a sign before each role.
const WITH_SIGNS: u16 = 64;
/// Minimum width for one more column than the most important ones.
const MORE_COLUMNS: u16 = 54;
/// Minimum width for all columns.
const ALL_COLUMNS: u16 = 76;
const TERM_WIDTH: u16 = 6;

/// How many nodes are in each role.
#[derive(Default)]
struct Roles {
    /// Nodes that run but do not belong to the cluster, whatever role they report.
    outside: usize,
    leaders: usize,
    followers: usize,
    candidates: usize,
    unreachable: usize,
}

impl Roles {
    fn of(view: &ClusterView) -> Roles {
        let mut roles = Roles::default();
        for node in &view.nodes {
            match node.status.as_ref().map(|status| status.role.as_str()) {
                Ok(_) if is_outside(view.membership(&node.node.id)) => roles.outside += 1,
                Ok("leader") => roles.leaders += 1,
                Ok("candidate" | "pre-candidate") => roles.candidates += 1,
                Ok(_) => roles.followers += 1,
                Err(_) => roles.unreachable += 1,
            }
        }
        roles
    }
}

fn is_outside(membership: Option<Membership>) -> bool {
    matches!(membership, Some(Membership::Removed | Membership::NotAdded))
}

/// The cluster in one line.
pub(super) fn summary(board: &ScreenState) -> Paragraph<'static> {
    let Some(view) = &board.view else {
        return Paragraph::new("");
    };
    let leader =
        view.leader().map_or_else(|| view.instead_of_leader(), |leader| format!("{} leads", leader.id));
    let (answering, all) = (view.answers().count(), view.nodes.len());
    Paragraph::new(Line::from(vec![
        health(board, view),
        Span::raw(format!("  {}  term {}  {answering}/{all} answer", harmless(&leader), term(view))),
    ]))
}

pub(super) fn overview(frame: &mut Frame<'_>, area: Rect, board: &ScreenState) {
    let block = block(board, "Cluster Overview");
    let Some(view) = &board.view else {
        frame.render_widget(Paragraph::new("looking …").block(block), area);
        return;
    };
    let roles = Roles::of(view);
    let look = board.look;
    let signs = if look.unicode { ["●", "○", "◐", "✗"] } else { ["*", "o", "?", "x"] };
    let line = |label: &str, number: String, dots: Span<'static>| {
        Line::from(vec![
            Span::styled(format!(" {label:<16}"), look.label()),
            Span::raw(format!("{number:>5}")),
            dots,
        ])
    };
    let counted = |label: &str, count: usize, sign: &str, style: Style| {
        line(label, count.to_string(), Span::styled(format!("  {}", sign.repeat(count)), style))
    };
    let outside = match roles.outside {
        0 => Span::raw(""),
        count => Span::raw(format!("  {count} outside")),
    };
    let lines = vec![
        line("Total Nodes:", view.nodes.len().to_string(), outside),
        counted("Leaders:", roles.leaders, signs[0], look.leader()),
        counted("Followers:", roles.followers, signs[1], look.good()),
        counted("Candidates:", roles.candidates, signs[2], look.warning()),
        counted("Unreachable:", roles.unreachable, signs[3], look.bad()),
        line("Current Term:", term(view), Span::raw("")),
        Line::from(vec![Span::styled(" Cluster Health:  ", look.label()), health(board, view)]),
    ];
    frame.render_widget(Paragraph::new(lines).block(block), area);
}

/// The highest term, or a dash if no node answers.
fn term(view: &ClusterView) -> String {
    view.term().map_or("-".to_owned(), |term| term.to_string())
}

fn health(board: &ScreenState, view: &ClusterView) -> Span<'static> {
    let (sign, style) = match view.health() {
        ClusterHealth::Healthy => ("✓ ", board.look.good()),
        ClusterHealth::Degraded => ("! ", board.look.warning()),
        ClusterHealth::Unknown => ("? ", board.look.warning()),
        ClusterHealth::Down => ("✗ ", board.look.bad()),
    };
    let sign = if board.look.unicode { sign } else { "" };
    Span::styled(format!("{sign}{}", view.health().name().to_uppercase()), style)
}

pub(super) fn nodes(frame: &mut Frame<'_>, area: Rect, board: &ScreenState) {
    let Some(view) = &board.view else {
        return;
    };
    let with_signs = board.look.unicode && area.width >= WITH_SIGNS;
    let mut names = vec!["Node ID", "State", "Term", "Commit"];
    // The longest role is PRE-CANDIDATE; a sign takes three columns more.
    let state_width = if with_signs { 16 } else { 13 };
    if area.width >= MORE_COLUMNS {
        names.push("Applied");
    }
    if area.width >= ALL_COLUMNS {
        names.extend(["Log", "Snapshot", "Match"]);
    }
    let fixed = [9, state_width, TERM_WIDTH];
    let indexes = names.len() - fixed.len();
    // Two borders, and a space between two columns.
    let taken = 2 + usize::from(fixed.iter().sum::<u16>()) + names.len() - 1;
    let index_width = usize::from(area.width).saturating_sub(taken) / indexes;
    let widths = fixed.map(Constraint::Length).into_iter().chain(vec![Constraint::Fill(1); indexes]);
    let style_of = |node: &NodeAnswer| match &node.status {
        Err(_) => board.look.bad(),
        Ok(_) if is_outside(view.membership(&node.node.id)) => Style::new(),
        Ok(status) if view.has_lost_its_disk(status) => board.look.warning(),
        Ok(status) => match status.role.as_str() {
            "leader" => board.look.leader(),
            "candidate" | "pre-candidate" => board.look.warning(),
            _ => Style::new(),
        },
    };
    let rows = view.nodes.iter().map(|node| {
        let mut cells = vec![harmless(&node.node.id), state(node, view, with_signs)];
        match &node.status {
            Ok(status) => cells.extend(numbers(status, view.leader(), index_width)),
            Err(_) => cells.resize(names.len(), "-".to_owned()),
        }
        cells.truncate(names.len());
        Row::new(cells.into_iter().enumerate().map(|(column, text)| cell(column, text))).style(style_of(node))
    });
    let header = Row::new(names.iter().enumerate().map(|(column, name)| cell(column, (*name).to_owned())))
        .style(board.look.label());
    let table = Table::new(rows, widths).header(header).column_spacing(1).block(block(board, "Node Status"));
    frame.render_widget(table, area);
}

/// Aligns numbers to the right, so that their sizes can be compared.
fn cell(column: usize, text: String) -> Cell<'static> {
    let line = Line::raw(text);
    Cell::new(if column < 2 { line } else { line.right_aligned() })
}

/// The state of a node. A node without a vote is named by its membership, not by its role: a removed node, for example,
/// may not know that it was removed, and still stand for election.
fn state(node: &NodeAnswer, view: &ClusterView, with_sign: bool) -> String {
    if let Ok(NodeStatus { loading: Some(loading), .. }) = &node.status {
        let name = format!("LOADING {} %", loading.percent());
        return if with_sign { format!("💾 {name}") } else { name };
    }
    let membership = view.membership(&node.node.id);
    let (sign, name) = match node.status.as_ref().map(|status| status.role.as_str()) {
        Ok("follower") if membership == Some(Membership::Learner) => ("🎓", "LEARNER".to_owned()),
        Ok(_) if membership == Some(Membership::Removed) => ("🚪", "REMOVED".to_owned()),
        Ok(_) if membership == Some(Membership::NotAdded) => ("🚪", "NOT ADDED".to_owned()),
        Ok(_) if node.status.as_ref().is_ok_and(|it| view.has_lost_its_disk(it)) => {
            ("💾", "LOST DISK".to_owned())
        }
        Ok("leader") => ("👑", "LEADER".to_owned()),
        Ok("follower") => ("👤", "FOLLOWER".to_owned()),
        Ok(role @ ("candidate" | "pre-candidate")) => ("🙋", role.to_uppercase()),
        Ok(other) => ("👤", harmless(other).to_uppercase()),
        Err(_) if view.has_stranger_at(&node.node.url) => ("❓", "STRANGER".to_owned()),
        Err(_) => ("💀", "UNREACHABLE".to_owned()),
    };
    if with_sign { format!("{sign} {name}") } else { name }
}

/// The term, then the indexes in at most `width` characters: a cut number would look like another one.
fn numbers(status: &NodeStatus, leader: Option<&NodeStatus>, width: usize) -> [String; 6] {
    let of = |leader: &NodeStatus| {
        leader.progress.iter().find(|progress| progress.id == status.id).map(|it| it.match_index)
    };
    let replicated = if status.is_leader() { Some(status.last_index) } else { leader.and_then(of) };
    let index = |index| short_index(index, width);
    [
        Some(status.term.to_string())
            .filter(|term| term.len() <= usize::from(TERM_WIDTH))
            .unwrap_or_else(|| brief(status.term, usize::from(TERM_WIDTH))),
        index(status.commit_index),
        index(status.last_applied),
        index(status.last_index),
        index(status.snapshot_index),
        replicated.map_or("-".to_owned(), index),
    ]
}

/// An index in at most `width` characters. Those of a recovered cluster are so large that their first digits never
/// change, so they show their last ones.
fn short_index(index: u64, width: usize) -> String {
    const RECOVERED_MIN: u64 = 1 << 40;
    let full = thousands(index);
    if index < RECOVERED_MIN || full.len() <= width {
        return brief(index, width);
    }
    format!("..{}", full[full.len() - width.saturating_sub(2)..].trim_start_matches(','))
}

pub(super) fn metrics(frame: &mut Frame<'_>, area: Rect, board: &ScreenState) {
    let metrics = board.history.metrics();
    let look = board.look;
    // Two borders, the label, the value, a space.
    let bar_width = usize::from(area.width).saturating_sub(2 + 20 + 11 + 1).min(40);
    let line = |label: &str, value: String, part: Option<f64>| {
        let mut spans =
            vec![Span::styled(format!(" {label:<19}"), look.label()), Span::raw(format!("{value:>9}  "))];
        if let Some(part) = part {
            spans.extend(bar(board, part, bar_width));
        }
        Line::from(spans)
    };
    let greatest = |values: &[f64]| values.iter().copied().fold(0.0, f64::max);
    // The length of a bar compares the value with the greatest one of this minute.
    let with_bar = |label: &str, values: &[f64], max: f64, tell: fn(f64) -> String| match values.last() {
        None => line(label, "-".to_owned(), None),
        Some(last) => line(label, tell(*last), Some(if max > 0.0 { last / max } else { 0.0 })),
    };
    // Both latencies have the same scale, so that their bars can be compared.
    let slowest = greatest(&metrics.write_p50_ms).max(greatest(&metrics.write_p99_ms));
    let (rates, most) = (&metrics.operations_a_second, greatest(&metrics.operations_a_second));
    let lines = vec![
        with_bar("Operations/sec:", rates, most, |rate| thousands(rate.round() as u64)),
        with_bar("Write latency p50:", &metrics.write_p50_ms, slowest, in_millis),
        with_bar("Write latency p99:", &metrics.write_p99_ms, slowest, in_millis),
        line("Elections begun:", thousands(metrics.elections), None),
        line("Leader changes:", thousands(metrics.leader_changes), None),
        line("Entries committed:", thousands(metrics.committed), None),
        line(
            "RPC Success Rate:",
            metrics.sent_percent.map_or("-".to_owned(), |percent| format!("{percent:.1}%")),
            metrics.sent_percent.map(|percent| percent / 100.0),
        ),
    ];
    let title = format!("Metrics (Last {}s)", metrics.span.as_secs().max(1));
    frame.render_widget(Paragraph::new(lines).block(block(board, &title)), area);
}

fn in_millis(millis: f64) -> String {
    match millis {
        large if large >= 100.0 => format!("{large:.0} ms"),
        millis => format!("{millis:.1} ms"),
    }
}

fn bar(board: &ScreenState, part: f64, width: usize) -> [Span<'static>; 2] {
    let full = (part.clamp(0.0, 1.0) * width as f64).round() as usize;
    // A small value still gets a bar.
    let full = if part > 0.0 { full.max(1).min(width) } else { 0 };
    let (on, off) = if board.look.unicode { ("█", "░") } else { ("#", ".") };
    [
        Span::styled(on.repeat(full), board.look.bar()),
        Span::styled(off.repeat(width - full), board.look.frame()),
    ]
}

/// Operations per second over the last minute, the newest at the right.
pub(super) fn curve(frame: &mut Frame<'_>, area: Rect, board: &ScreenState) {
    let rates = board.history.metrics().operations_a_second;
    let max = rates.iter().copied().fold(0.0, f64::max);
    let title = format!("Operations/sec, at most {}", thousands(max.round() as u64));
    let block = block(board, &title);
    let inner = block.inner(area);
    let bars = if board.look.unicode {
        ratatui::symbols::bar::NINE_LEVELS
    } else {
        ratatui::symbols::bar::Set {
            full: "#",
            seven_eighths: "#",
            three_quarters: "#",
            five_eighths: "#",
            half: "+",
            three_eighths: "+",
            one_quarter: ".",
            one_eighth: ".",
            empty: " ",
        }
    };
    let data = fitted(&rates, usize::from(inner.width));
    let sparkline = Sparkline::default().data(&data).bar_set(bars).style(board.look.bar());
    frame.render_widget(block, area);
    frame.render_widget(sparkline, inner);
}

/// Scales the values to one number for each column, in thousandths of the greatest value. If several values share a
/// column, the greatest of them counts, so that no peak is lost.
fn fitted(values: &[f64], columns: usize) -> Vec<u64> {
    if values.is_empty() || columns == 0 {
        return Vec::new();
    }
    let max = values.iter().copied().fold(f64::MIN_POSITIVE, f64::max);
    let as_part = |value: f64| (value / max * 1_000.0).round() as u64;
    if values.len() <= columns {
        let before = std::iter::repeat_n(0, columns - values.len());
        return before.chain(values.iter().copied().map(as_part)).collect();
    }
    let bounds = |column: usize| column * values.len() / columns;
    (0..columns)
        .map(|column| {
            let of_column = &values[bounds(column)..bounds(column + 1)];
            as_part(of_column.iter().copied().fold(0.0, f64::max))
        })
        .collect()
}

pub(super) fn events(frame: &mut Frame<'_>, area: Rect, board: &ScreenState) {
    let look = board.look;
    let lines = board.events.newest_first().take(usize::from(area.height)).map(|event| {
        let style = match event.kind {
            ChangeKind::Good => look.good(),
            ChangeKind::Bad => look.bad(),
            ChangeKind::Leader => look.leader(),
            ChangeKind::Other => Style::new(),
        };
        Line::from(vec![
            Span::styled(format!(" {}  ", draw::time_of_day(event.at)), look.label()),
            Span::styled(harmless(&event.text), style),
        ])
    });
    frame.render_widget(Paragraph::new(lines.collect::<Vec<_>>()).block(block(board, "Events")), area);
}

fn block(board: &ScreenState, title: &str) -> Block<'static> {
    Block::bordered()
        .border_set(board.look.border())
        .border_style(board.look.frame())
        .title(Line::styled(format!(" {title} "), board.look.title()))
}
