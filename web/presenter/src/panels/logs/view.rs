//! Builds the content of the logs: a row for each node with its last entries, and what is drawn around them.
//! `picture.rs` then fits it into a width.
//!
//! `logs_of` builds the bare rows, from the simulated cluster or from the message log of another Raft program.
//! `labelled_log_view` adds a *note* for each row (what has just happened to that log, such as a refused append), the
//! columns beside the logs, and a *remark*, the sentence below them. In a lesson, it also removes the notes that would
//! give away the answer to an unanswered question, outlines the entries that the lesson's text (its *card*) names, and
//! makes the logs slimmer that the text is not about.

use std::ops::Range;

use mini_raft_course::attempt::Page;
use mini_raft_course::lesson::Question;
use mini_raft_course::parts::Part;
use mini_raft_protocol::{NodeId, Payload, RoleName};
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::servers::log_of;

use super::changes::RowChanges;
use super::fit::{Fit, RowSize};
use super::illustration::mark_illustration;
use super::message_marks::MessageMarks;
use super::notes::{LogNote, log_notes, mark_skipped, note, remark};
use super::picture::FoldedSince;
use super::removal_line::RemovalLine;
use super::side_column::{SideColumn, side_columns};
use super::sole_key::SoleKey;
use super::votes::vote_column;
use crate::analysis::crash::crash_loss;
use crate::analysis::logs::LogNews;
use crate::cluster_view::log::{LogProgress, LogRow, log_rows};
use crate::graphics::text_width::text_width;
use crate::msg::Selection;
use crate::panels::by_hand::view::adapt_logs;
use crate::session::{Narration, PageSession};

/// The logs, side by side.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogView {
    /// The first index that is not in a snapshot on every node.
    pub first: u64,
    /// The last index of any log, or the one before `first` if all logs are empty.
    pub last: u64,
    /// The columns. Only [`log_picture`](super::picture::log_picture) chooses them.
    pub fit: Fit,
    /// Set if the next pictures of this run must be folded too.
    pub folded_since: Option<FoldedSince>,
    /// In a free run, the style sheet decides the size.
    pub row_size: Option<RowSize>,
    /// In a free run, the key that its entries need not name.
    pub sole_key: SoleKey,
    /// Whether entries shrink to their terms before they are folded, as they do in the laboratory.
    pub shrinks: bool,
    /// What its line below the logs shows.
    pub removal: Option<RemovalLine>,
    /// The first and the last of the recent indexes, of which the rows have every entry.
    pub built: (u64, u64),
    /// The leader whose knowledge of the other logs is shown: the selected one, or else the one with the highest term.
    pub leader: Option<u32>,
    /// The entry that the inspector shows.
    pub selected: Option<(u32, u64)>,
    /// The marks of the selected message.
    pub message: MessageMarks,
    /// A row for each node.
    pub rows: Vec<LogRow>,
    /// What has changed in each row since the previous picture. Empty unless that is shown by motion.
    pub changes: Vec<RowChanges>,
    /// A note for each row.
    pub notes: Vec<LogNote>,
    /// In Play and Learn, the columns beside the logs.
    pub beside: Vec<SideColumn>,
    /// Whether the one column there only lists the votes of an election, and goes when that is over.
    pub has_passing_votes: bool,
    /// Whether those columns show groups of servers.
    pub has_bands: bool,
    /// Whether the page shows the voting rule, which compares the last entries.
    pub compares_ends: bool,
    /// The nodes whose rows have a frame: candidates, or those in which two majorities meet.
    pub framed: Vec<u32>,
    /// In lessons, lectures and counterexamples, the sentence below the logs.
    pub remark: String,
    /// The nodes whose logs are slimmer, because the card of a lesson is about others.
    pub receding: Vec<u32>,
    /// The node whose entries a question offers as its choices.
    pub choices_in: Option<u32>,
    /// Whether it offers them by index and term, so that seeing all of them matters more than their labels.
    pub are_terms_choices: bool,
    /// The words that a run by hand puts after the logs.
    pub marks: Vec<String>,
    /// The name that needs the most room.
    pub widest_name: String,
    /// In a message log, at the moment of a finding: the index that it is about.
    pub at_issue: Option<u64>,
}

/// Builds the logs of a run or a message log, with the entries of the last `count` indexes.
pub(crate) fn logs_of(session: &PageSession, count: u64, label: fn(&Payload) -> String) -> LogView {
    let view = logs_in(session.world(), session.selection.current(), count, label);
    let Some(log) = session.message_log() else { return view };

    // The world of a message log has no entries.
    let now = session.run().now();
    let (first, last) = log.indexes(now);
    let recent = last_indexes(first..last + 1, count);
    let finding = session.finding().filter(|finding| log.moment(finding.line) == now);
    LogView {
        first,
        last,
        built: (recent.start, last),
        rows: log.rows(now, recent),
        at_issue: finding.and_then(|finding| u64::try_from(finding.index?).ok()),
        ..view
    }
}

/// Builds the last `count` indexes of the logs with their notes, votes and remark.
pub(crate) fn log_view(session: &PageSession, count: u64) -> LogView {
    labelled_log_view(session, count, session.names().entry_words())
}

/// Like [`log_view`]. `label` gives the words of an entry.
pub(super) fn labelled_log_view(session: &PageSession, count: u64, label: fn(&Payload) -> String) -> LogView {
    let names = session.names();
    let mut view = logs_of(session, count, label);
    let all_names = view.rows.iter().map(|row| names.node(row.node));
    view.widest_name = all_names.max_by(|a, b| text_width(a).total_cmp(&text_width(b))).unwrap_or_default();
    // Messages do not prove what a server has compared, or how it has voted.
    if session.message_log().is_some() {
        return view;
    }

    // Logs are compared by their terms, which the first lesson has not introduced.
    if session.screen().parts.has(Part::Terms) {
        view.notes = log_notes(session.analysis(), view.first);
    }
    view.beside = side_columns(session, &view.notes);
    if view.beside.is_empty() {
        view.beside.extend(vote_column(session, &view.notes));
        view.has_passing_votes = !view.beside.is_empty();
    }
    if session.run().is_by_hand() {
        adapt_logs(&mut view, session.run());
    }
    for note in &mut view.notes {
        if session.has_open_question() && note.is_spoiler {
            *note = LogNote::default();
        }
        // Removed entries may reach beyond the longest log.
        for compared in &note.below {
            view.built.1 = view.built.1.max(*compared.indexes.end());
        }
    }
    adapt_to_question(&mut view, session);
    mark_skipped(&mut view.notes, &view.rows, session.world());

    let named = session.course.highlight(session.run()).nodes;
    if matches!(session.screen().narration, Narration::Notes | Narration::Move) {
        view.remark = remark(&view.notes, &named);
    }
    view.receding = receding(&view, session, &named);
    mark_illustration(&mut view, session);
    outline_named_entries(&mut view, session);
    view
}

/// Outlines the entries that a lesson's page names, and no others.
fn outline_named_entries(view: &mut LogView, session: &PageSession) {
    let Some(about) = session.course.about_present(session.run()) else { return };
    if about.entries.is_empty() {
        return;
    }
    let machines = session.world().machines();
    // There are no notes until a lesson has introduced terms.
    view.notes.resize_with(machines.len(), LogNote::default);
    for (note, machine) in view.notes.iter_mut().zip(machines) {
        note.decisive = about.indexes_in(machine);
        if !note.decisive.is_empty() {
            view.receding.retain(|node| *node != machine.id().0);
        }
    }
}

/// Adds what a lesson's question needs. One about what a crash would lose shows a vote that is not on disk yet.
fn adapt_to_question(view: &mut LogView, session: &PageSession) {
    let question = session.course.lesson_of(session.run()).map(|open| &open.attempt.lesson.prediction.answer);
    view.are_terms_choices = matches!(question, Some(Question::CouldBeLost(_) | Question::Forgotten(_)));
    if let Some(Question::CouldBeLost(node) | Question::Forgotten(node) | Question::Removed(node)) = question
    {
        view.choices_in = Some(node.0);
    }
    if let Some(Question::Forgotten(node)) = question
        && let Some((candidate, _)) =
            session.world().machine(*node).and_then(|machine| crash_loss(machine).vote)
        && let Some(own) = view.notes.get_mut(node.0 as usize)
    {
        *own = note(session.analysis(), *node, &LogNews::UnsyncedVote(candidate));
    }
}

/// Returns the nodes whose logs get less room, while a card explains how the logs of the `named` ones differ.
fn receding(view: &LogView, session: &PageSession, named: &[u32]) -> Vec<u32> {
    // The student compares all logs in a question, and watches all of them in a task or while a step plays.
    let is_explaining = session.course.lesson_of(session.run()).is_some_and(|open| {
        !matches!(open.attempt.page(), Page::Question | Page::Task(_)) && !session.player.is_playing()
    });
    let logs_differ = view.rows.windows(2).any(|pair| pair[0].cells != pair[1].cells);
    if named.is_empty() || !logs_differ || !is_explaining {
        return Vec::new();
    }
    let others = view.rows.iter().map(|row| row.node).filter(|node| !named.contains(node));
    others.filter(|node| view.notes.get(*node as usize).is_none_or(LogNote::is_blank)).collect()
}

fn last_indexes(all: Range<u64>, count: u64) -> Range<u64> {
    all.end.saturating_sub(count).max(all.start)..all.end
}

/// Builds the last `count` indexes of the logs of a world. The marks show what the selected node knows of the other logs
/// if it is a leader, or else what the current leader knows.
fn logs_in(world: &World, selection: Selection, count: u64, label: fn(&Payload) -> String) -> LogView {
    let (seen_by, selected) = match selection {
        Selection::Node(id) => (Some(id), None),
        Selection::Entry { node, index } => (None, Some((node, index))),
        _ => (None, None),
    };
    let logs = || world.machines().iter().map(log_of);
    let first = logs().map(|log| log.first_index().0).min().unwrap_or(1);
    let last = logs().map(|log| log.last().index.0).max().unwrap_or(0);
    let recent = last_indexes(first..last + 1, count);
    let mut rows = log_rows(world, recent.clone(), label);

    let leader = seen_by.map(NodeId).filter(|id| is_leader(world, *id)).or_else(|| world.leader());
    let leader_node = leader.and_then(|id| world.machine(id)).and_then(Machine::node);
    for (id, progress) in leader_node.iter().flat_map(|node| node.progress()) {
        if let Some(row) = rows.iter_mut().find(|row| row.node == id.0) {
            row.progress =
                Some(LogProgress { next_index: progress.next_index.0, match_index: progress.match_index.0 });
        }
    }
    LogView {
        first,
        last,
        built: (recent.start, last),
        leader: leader.map(|id| id.0),
        selected,
        rows,
        ..LogView::default()
    }
}

fn is_leader(world: &World, id: NodeId) -> bool {
    let node = world.machine(id).and_then(Machine::node);
    node.is_some_and(|node| node.role() == RoleName::Leader)
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::Index;
    use mini_raft_sim::cluster::{Command, Target};
    use mini_raft_sim::servers::running;

    use super::*;
    use crate::cluster_view::log::CellState;
    use crate::test_support::test_run::TestRun;

    fn log_view_of(world: &World) -> LogView {
        logs_in(world, Selection::default(), 10, crate::text::payload_label)
    }

    fn states(row: &LogRow) -> Vec<CellState> {
        row.cells.iter().map(|cell| row.reach.state_of(cell.index)).collect()
    }

    fn row(view: &LogView, node: NodeId) -> &LogRow {
        view.rows.iter().find(|row| row.node == node.0).expect("every node has a row")
    }

    /// Returns the states that an entry goes through on this node.
    fn states_of(label: &str, sample: &mut TestRun, node: NodeId) -> Vec<CellState> {
        let mut seen = Vec::new();
        for _ in 0..2_000 {
            let view = log_view_of(sample.world());
            let row = row(&view, node);
            let cell = row.cells.iter().find(|cell| cell.label.as_ref() == label);
            let state = cell.map(|cell| row.reach.state_of(cell.index));
            if state.is_some() && seen.last() != state.as_ref() {
                seen.extend(state);
            }
            sample.step();
        }
        seen
    }

    /// An entry is in memory, then on disk, then committed, then applied; each state comes once, in this order. A
    /// leader applies in the step in which it commits; the others hear of the commit later, and until then the entry
    /// is committed there and not applied.
    #[test]
    fn an_entry_goes_through_its_states_in_order() {
        use CellState::{Appended, Applied, Committed, Unsynced};
        let (mut sample, leader) = TestRun::with_leader();
        sample.set("city", "Oslo");
        assert_eq!(states_of("city = Oslo", &mut sample, leader), [Unsynced, Appended, Applied]);
        let followers = (0..5).map(NodeId).filter(|node| *node != leader);
        for (follower, label) in followers.zip(["n = 1", "n = 2", "n = 3", "n = 4"]) {
            sample.set("n", &label[4..]);
            let states = states_of(label, &mut sample, follower);
            assert!(states.is_sorted() && states.ends_with(&[Committed, Applied]), "{follower}: {states:?}");
        }
    }

    #[test]
    fn only_the_last_entries_are_built() {
        let (mut sample, leader) = TestRun::with_leader();
        for number in 0..120 {
            sample.set("n", &number.to_string());
            sample.run_for(60);
        }
        let last = log_view_of(sample.world()).last;
        assert!(last > 100, "{last}");
        let tail = log_view_of(sample.world());
        let indexes: Vec<u64> = row(&tail, leader).cells.iter().map(|cell| cell.index).collect();
        assert_eq!(indexes, (last - 9..=last).collect::<Vec<_>>());
    }

    /// For a crashed node, committed entries on its disk appear as committed, not as applied: the state of its
    /// key-value machine is lost.
    #[test]
    fn a_crashed_node_shows_its_disk_and_what_of_it_is_committed() {
        let (mut sample, leader) = TestRun::with_entry();
        let follower =
            sample.world().machines().iter().map(Machine::id).find(|id| *id != leader).expect("others");
        sample.command(Command::Crash { node: Target::Node(follower) });
        let view = log_view_of(sample.world());
        let down = row(&view, follower);
        assert!(!down.up);
        assert_eq!(states(down), [CellState::Committed; 2]);
        assert_eq!(states(row(&view, leader)), [CellState::Applied; 2]);
    }

    #[test]
    fn an_entry_stays_committed_when_all_others_have_compacted_it() {
        let (mut sample, leader) = TestRun::with_entry();
        let behind = NodeId((leader.0 + 1) % 5);
        sample.crash(behind);
        sample.set("city", "Bergen");
        sample.run_for(300);
        for node in (0..5).map(NodeId).filter(|node| *node != behind) {
            sample.command(Command::Snapshot { node: Target::Node(node) });
        }
        sample.run_for(100);
        let view = log_view_of(sample.world());
        assert_eq!(row(&view, leader).snapshot, 3);
        assert_eq!(states(row(&view, behind)), [CellState::Committed; 2]);
    }

    /// The client may already have its answer, so the entry must stay committed.
    #[test]
    fn an_entry_stays_committed_when_the_only_one_who_knew_it_goes_down() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.run_until(|world| running(world).any(|node| node.commit_index() == Index(2)));
        assert_eq!(running(sample.world()).filter(|node| node.commit_index() == Index(2)).count(), 1);
        sample.command(Command::Crash { node: Target::Node(leader) });
        let view = log_view_of(sample.world());
        let holds = |row: &&LogRow| row.reach.durable >= 2;
        assert!(view.rows.iter().filter(holds).count() >= 3);
        for row in view.rows.iter().filter(holds) {
            assert_eq!(states(row)[1], CellState::Committed);
        }
    }

    /// An entry of a leader that was cut off stays uncommitted, though another one is committed at its index.
    #[test]
    fn another_entry_at_a_committed_index_is_not_committed() {
        let (mut sample, old) = TestRun::with_leader();
        sample.isolate(old);
        sample.set("city", "Oslo");
        sample.run_until(|world| world.leader().is_some_and(|leader| leader != old));
        sample.set("city", "Bergen");
        sample.run_for(300);
        let view = log_view_of(sample.world());
        assert_eq!(states(row(&view, old)), [CellState::Applied, CellState::Appended]);
        let leader = NodeId(view.leader.expect("one leads"));
        assert_eq!(states(row(&view, leader))[..2], [CellState::Applied; 2]);
        let labels = [old, leader].map(|node| &*row(&view, node).cells[1].label);
        assert_eq!(labels, ["city = Oslo", "no-op"]);
    }

    #[test]
    fn the_leader_tracks_the_progress_of_every_log_but_its_own() {
        let (sample, leader) = TestRun::with_leader();
        let view = log_view_of(sample.world());
        assert_eq!(view.leader, Some(leader.0));
        for row in &view.rows {
            assert_eq!(row.progress.is_none(), row.node == leader.0);
        }
        let progress = view.rows.iter().filter_map(|row| row.progress);
        assert!(progress.clone().count() == 4);
        for LogProgress { next_index, match_index } in progress {
            assert_eq!((match_index, next_index), (1, 2), "all hold the leader's first entry");
        }
    }

    #[test]
    fn a_snapshot_moves_the_first_column_when_every_node_has_one() {
        let (mut sample, _) = TestRun::with_entry();
        assert_eq!(log_view_of(sample.world()).first, 1);
        for node in 0..5 {
            sample.command(Command::Snapshot { node: Target::Node(NodeId(node)) });
        }
        sample.set("city", "Bergen");
        sample.run_for(300);
        let view = log_view_of(sample.world());
        assert_eq!(view.first, 3);
        assert_eq!(view.last, 3);
        assert_eq!(view.rows.iter().map(|row| row.snapshot).collect::<Vec<_>>(), [2; 5]);
    }
}
