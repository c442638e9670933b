//! Builds the picture of the logs for a width: whole if they fit, and otherwise folded.
//!
//! `log_picture` first tries a column for each recent index, with shorter labels if there are any and the long ones do
//! not fit. If that is too wide, or leaves out older entries, it draws ranges of indexes as single columns, the
//! *folds*. `priorities` lists the indexes that should stay out of the folds, such as the first conflict and the newest
//! entry. `columns.rs` gives them room in Play and Learn, and `shrink.rs` in the laboratory.
//!
//! Logs that fit may get the folded layout too, so that the picture does not jump: while columns are held under the
//! mouse, after they have once outgrown their width (`FoldedSince`), and always in a *free run* (`Feature::Slots`),
//! such as that of Play.

use mini_raft_course::illustration::Illustration;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Index, NodeId, Payload};
use mini_raft_sim::cluster::NetworkPayload;
use mini_raft_sim::kv::Op;
use mini_raft_sim::servers::log_of;

use super::columns::{Column, Priorities, choose_columns, narrow, split_before, total_em};
use super::fit::{FoldedRoom, RowSize, entry_widths, fit, folded_width};
use super::focus::Focus;
use super::message_marks::MessageMarks;
use super::notes::LogNote;
use super::removal_line::removal_line;
use super::shrink::{join_two, shrunk_columns};
use super::sole_key::SoleKey;
use super::stretches::Stretch;
use super::view::{LogView, labelled_log_view};
use crate::analysis::data::{has_only_term, op_of};
use crate::cluster_view::log::LogCell;
use crate::graphics::entry::Mark;
use crate::msg::{PageMode, Selection, Unit};
use crate::panels::stage::illustration::shown_illustration;
use crate::panels::state_machines::light::lit_entries;
use crate::session::{Feature, PageSession};
use crate::text::labels::{numbered_value_words, request_number_words};
use crate::{text, tr};

/// The number of indexes at the end of the logs whose entries each have a DOM element, even inside a fold. Scripts that
/// drive the page rely on that.
pub(super) const RECENT_INDEXES: u64 = 40;
/// The number of entries that are unfolded to show a conflict or a removal. More would leave no room for the newest.
const CONFLICT_ENTRIES: usize = 2;

type Label = fn(&Payload) -> String;

/// Where and for whom the logs are drawn.
#[derive(Clone, Debug)]
pub struct PictureOptions {
    /// 0 while the logs are hidden.
    pub width_px: f64,
    pub row_size: RowSize,
    pub parts: Parts,
    /// Whether the terms matter more than the labels, as in Figure 7.
    pub is_about_terms: bool,
    pub focus: Focus,
    /// From the previous picture.
    pub folded_since: Option<FoldedSince>,
}

/// When the logs of a figure or a counterexample outgrew their width.
///
/// They are whole for as long as they fit. Votes and removed entries take room only for a while, so the logs may soon
/// fit again. They stay folded anyway, or their entries would switch back and forth between one line and two.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FoldedSince {
    run: u64,
    width_px: f64,
    at: Micros,
}

/// Builds the logs with their columns. The work does not depend on the length of the logs.
pub fn log_picture(session: &PageSession, stretches: &[Stretch], options: &PictureOptions) -> LogView {
    let mut view = LogView::default();
    let labels = labels(session, options.parts);
    // Use the longest labels that fit. If none fit, the picture with the shortest ones stays.
    for label in &labels {
        view = whole_picture(session, options, *label);
        if !view.fit.scrolls && !view.fit.is_narrow {
            break;
        }
    }
    for (row, lit) in view.rows.iter_mut().zip(lit_entries(session)) {
        row.just_applied = lit;
    }
    if session.screen().has(Feature::MessageNames) {
        view.message = MessageMarks::of(session).unwrap_or_default();
    }
    // Fold logs that begin before the recent indexes or are too wide, or whose columns must stay put under the mouse.
    let is_hidden = options.width_px == 0.0 || !options.parts.has(Part::Logs);
    let is_whole = view.built.0 == view.first && !view.fit.needs_folds && options.focus.held.is_empty();
    view.folded_since = folded_since(&view, session, options);
    // A free run always has this picture. It would otherwise switch whenever the votes come and go.
    let stays_folded = view.row_size.is_some() || view.folded_since.is_some();
    if !is_hidden && (!is_whole || stays_folded) {
        fold(&mut view, session, stretches, options, labels[labels.len() - 1]);
    } else if session.screen().has(Feature::ConflictSigns) {
        for column in &mut view.fit.columns {
            column.differs = stretches
                .iter()
                .any(|stretch| stretch.differs && (stretch.first..=stretch.last).contains(&column.first));
        }
    }
    view
}

/// Returns since when the logs have had to stay folded, if they do. Another run, another width or a jump to an earlier
/// moment resets that.
fn folded_since(whole: &LogView, session: &PageSession, options: &PictureOptions) -> Option<FoldedSince> {
    if whole.row_size.is_some() || !session.screen().is_unguided_simulation() {
        return None;
    }
    let now = FoldedSince { run: session.run().id(), width_px: options.width_px, at: session.run().now() };
    if let Some(since) = options.folded_since
        && since.run == now.run
        && since.width_px == now.width_px
        && since.at <= now.at
    {
        return Some(since);
    }
    // A selected entry is wider only until the user lets go of it.
    (whole.fit.needs_folds && whole.selected.is_none()).then_some(now)
}

/// Replaces the entries that are drawn below each log by one shared row below all logs.
fn gather_removals(view: &mut LogView, session: &PageSession) {
    view.removal =
        removal_line(session.analysis(), &view.notes).filter(|line| *line.indexes.end() >= view.first);
    view.built.1 = view.last.max(view.removal.as_ref().map_or(0, |line| *line.indexes.end()));
    for note in &mut view.notes {
        note.below.clear();
    }
}

/// Returns the ways to word an entry, the longest first. A run about sessions compares its first request with its last
/// one, so it leaves out their key rather than fold. Beside the picture of a session, it may leave only their numbers.
fn labels(session: &PageSession, parts: Parts) -> Vec<Label> {
    if parts.has(Part::Laboratory) {
        return vec![text::payload_label];
    }
    let names = session.names();
    let mut labels = vec![names.entry_words()];
    let is_of_course = session.course.lesson_of(session.run()).is_some_and(|open| open.unit != Unit::Own);
    let shows_session = shown_illustration(session) == Some(Illustration::Session);
    if (is_of_course || shows_session) && names.has_request_numbers {
        labels.push(numbered_value_words);
    }
    if shows_session {
        labels.push(request_number_words);
    }
    labels
}

/// Builds the recent indexes, with a column for each.
fn whole_picture(session: &PageSession, options: &PictureOptions, label: Label) -> LogView {
    let mut view = labelled_log_view(session, RECENT_INDEXES, label);
    if options.parts.has(Part::Laboratory) {
        // The laboratory's panels tell these, and its column is narrow.
        view.beside.clear();
        view.remark.clear();
        view.shrinks = session.screen().mode == PageMode::Laboratory;
    }
    // The laboratory shows what a leader knows of the other logs only while it is selected.
    if view.shrinks && view.leader.map(Selection::Node) != Some(session.selection.current()) {
        view.rows.iter_mut().for_each(|row| row.progress = None);
    }
    if !options.parts.has(Part::Inspector) {
        // The server may have lost the entry since the user chose it.
        view.selected = options.focus.entry.filter(|&(node, index)| {
            view.rows.get(node as usize).is_some_and(|row| row.snapshot < index && index <= row.last)
        });
    }
    if let Some((node, index)) = view.selected {
        add_cells(&mut view, session, index, label);
        show_condition(&mut view, session, node, index);
    }
    if session.screen().has(Feature::Slots) {
        view.row_size = Some(options.row_size);
        view.sole_key = SoleKey::of(session);
        gather_removals(&mut view, session);
    }
    view.fit = fit(&view, options.width_px, options.is_about_terms && options.parts.has(Part::Terms));
    view
}

/// If this entry is a conditional write, adds the condition to its label.
fn show_condition(view: &mut LogView, session: &PageSession, node: u32, index: u64) {
    let entry = session.world().machine(NodeId(node)).and_then(|machine| log_of(machine).get(Index(index)));
    let Some(Op::Cas { key, expected, value }) = entry.and_then(op_of) else { return };
    let label = match expected {
        Some(expected) => tr!("{key} = {value} if it is {expected}"),
        None => tr!("{key} = {value} if there is none"),
    };
    if let Some(cell) = view.rows[node as usize].cells.iter_mut().find(|cell| cell.index == index) {
        cell.label = label.into();
    }
}

fn fold(
    view: &mut LogView,
    session: &PageSession,
    stretches: &[Stretch],
    options: &PictureOptions,
    label: Label,
) {
    let mut stretches = stretches.to_vec();
    if session.has_open_question() || !options.parts.has(Part::Terms) {
        stretches.iter_mut().for_each(|stretch| stretch.differs = false);
    }
    // Removed entries, and the place for a lecture's next entry, may lie beyond the longest log.
    if view.built.1 > view.last {
        stretches.push(Stretch { first: view.last + 1, last: view.built.1, differs: false });
    }
    view.notes.iter_mut().for_each(|note| note.shorten_labels());

    let priorities = priorities(view, session, &stretches, &options.focus);
    let choose = if view.shrinks { columns_of_terms } else { columns_of_words };
    let (mut room, mut columns) =
        choose(view, session, &stretches, priorities.clone(), options.width_px, label);
    // In a free run, the votes come and go. They must not fold away the only write that can be read.
    if view.has_passing_votes && view.row_size.is_some() && !shows_write(view, &columns) {
        let votes = std::mem::take(&mut view.beside);
        let (whole_room, wider) = choose(view, session, &stretches, priorities, options.width_px, label);
        if shows_write(view, &wider) {
            (room, columns) = (whole_room, wider);
        } else {
            view.beside = votes;
        }
    }
    for column in &columns {
        add_cells(view, session, column.first, label);
        add_cells(view, session, column.last, label);
    }
    view.fit = room.fit(view, columns);
    if let Some(line) = &mut view.removal {
        line.fold(&view.fit);
    }
    view.notes.iter_mut().for_each(|note| note.fold(&view.fit));
}

/// Whether one of these columns shows the words of an entry.
fn shows_write(view: &LogView, columns: &[Column]) -> bool {
    let has_label =
        |index| view.rows.iter().filter_map(|row| row.label_at(index)).any(|label| !label.is_empty());
    columns.iter().any(|column| column.has_words() && has_label(column.first))
}

/// Chooses the columns of Play and Learn, where an entry has its words or else is folded.
fn columns_of_words(
    view: &mut LogView,
    session: &PageSession,
    stretches: &[Stretch],
    mut priorities: Priorities,
    width_px: f64,
    label: Label,
) -> (FoldedRoom, Vec<Column>) {
    let room = FoldedRoom::new(view, stretches, width_px);
    let selected = view.selected;
    let mut entry_em = |index| {
        add_cells(view, session, index, label);
        folded_width(view, index)
    };
    let mut columns = choose_columns(stretches, &priorities, room.columns_em, &mut entry_em);
    // Selecting an entry that is already in sight must not move the others.
    if let Some((_, index)) = selected
        && columns.iter().any(|column| column.is_fold && column.contains(index))
    {
        priorities.required.push(index);
        columns = choose_columns(stretches, &priorities, room.columns_em, &mut entry_em);
        // The selected entry can wrap its words, and the folds cannot shrink.
        if total_em(&columns) > room.columns_em {
            narrow(&mut columns, index);
        }
    }
    (room, columns)
}

/// Chooses the laboratory's columns. The newest entry, the first conflict and the selected entry always have their
/// words. If the folds leave no room for that, neighbouring folds become one.
fn columns_of_terms(
    view: &mut LogView,
    session: &PageSession,
    stretches: &[Stretch],
    mut priorities: Priorities,
    width_px: f64,
    label: Label,
) -> (FoldedRoom, Vec<Column>) {
    priorities.required.push(view.last);
    priorities.required.extend(priorities.first_conflict);
    priorities.discussed.extend(view.removal.as_ref().map(|line| *line.indexes.start()));
    priorities.required.extend(view.selected.map(|(_, index)| index));
    // If there is room, no pile is partly committed.
    priorities.boundaries.extend(view.rows.iter().map(|row| row.reach.known + 1));

    let mut joined = stretches.to_vec();
    loop {
        let room = FoldedRoom::new(view, &joined, width_px);
        let mut measure = |index| {
            add_cells(view, session, index, label);
            entry_widths(view, index, room.font_px)
        };
        let mut columns = shrunk_columns(&joined, &priorities, room.columns_em, &mut measure);
        // The marks of the selected message would be false on a whole pile, however little room there is.
        for index in view.message.boundaries() {
            split_before(&mut columns, index);
        }
        if total_em(&columns) > room.columns_em && join_two(&mut joined) {
            continue;
        }
        for column in &mut columns {
            // The logs may agree in this part of a joined stretch.
            let overlaps = |stretch: &Stretch| stretch.first <= column.last && column.first <= stretch.last;
            column.differs = stretches.iter().any(|stretch| stretch.differs && overlaps(stretch));
        }
        // A log may now begin or end inside a fold.
        for stretch in stretches {
            add_cells(view, session, stretch.first, label);
            add_cells(view, session, stretch.last, label);
        }
        return (room, columns);
    }
}

fn priorities(view: &LogView, session: &PageSession, stretches: &[Stretch], focus: &Focus) -> Priorities {
    let mut required = Vec::new();
    if session.has_open_question()
        && let Some(row) = view.choices_in.and_then(|node| view.rows.get(node as usize))
    {
        required.extend(row.snapshot + 1..=row.last);
    }
    if session.run().is_by_hand() {
        required.push(view.last + 1);
    }

    let mut opened = Vec::new();
    if let Some((fold, middle)) = focus.opened {
        let around = (0..RECENT_INDEXES).flat_map(|step| [middle + step, middle.saturating_sub(step + 1)]);
        opened.extend(around.filter(|index| fold.contains(*index)));
    }

    // Whoever watches a free run follows the end of its logs, except from a removal until the next request.
    let follows_end = view.row_size.is_some() && view.removal.as_ref().is_none_or(|line| line.is_overtaken);
    let newest = follows_end.then_some(view.last);
    let mut wanted = Vec::new();
    let conflict = stretches.iter().find(|stretch| stretch.differs);
    let first_conflict = conflict.map(|conflict| conflict.first);
    if let Some(conflict) = conflict {
        wanted.push((conflict.first..=conflict.last).take(CONFLICT_ENTRIES).collect());
    }
    wanted.extend(view.notes.iter().map(removed_indexes));
    wanted.extend(view.notes.iter().map(compared_indexes));
    let mut boundaries = view.message.boundaries();
    if let Some(line) = &view.removal {
        // The frame around the new entries must not end inside a fold.
        boundaries.extend([*line.indexes.start(), line.indexes.end() + 1]);
        wanted.push(line.indexes.clone().take(CONFLICT_ENTRIES).collect());
    }
    wanted.push((view.built.0..=view.last).rev().collect());
    Priorities {
        held: focus.held.clone(),
        boundaries,
        required,
        discussed: discussed(view, session),
        opened,
        newest,
        first_conflict,
        wanted,
    }
}

fn removed_indexes(note: &LogNote) -> Vec<u64> {
    let removed = note.below.iter().filter(|other| other.entry.mark == Mark::Removed);
    removed.map(|other| *other.indexes.end()).take(CONFLICT_ENTRIES).collect()
}

fn compared_indexes(note: &LogNote) -> Vec<u64> {
    let compared = note.below.iter().filter(|other| other.entry.mark != Mark::Removed);
    compared.map(|other| *other.indexes.end()).take(CONFLICT_ENTRIES).collect()
}

/// Returns the indexes that the selected message, a finding or a card is about.
fn discussed(view: &LogView, session: &PageSession) -> Vec<u64> {
    let mut indexes: Vec<u64> = view.at_issue.into_iter().collect();
    if let Some(flight) = session.selected_flight()
        && let NetworkPayload::Peer(message) = &*flight.payload
        && let Body::AppendEntries(append) = &message.body
    {
        indexes.push(append.prev_log.index.0);
    }
    for note in &view.notes {
        indexes.extend(note.wrong);
        indexes.extend(&note.decisive);
    }
    if session.shows_lesson() {
        indexes.extend(view.notes.iter().filter_map(|note| note.skipped.last()));
    }
    let named = session.course.highlight(session.run()).nodes;
    indexes.extend(view.rows.iter().filter(|row| named.contains(&row.node)).map(|row| row.last));
    indexes
}

/// Adds the entries at an index to the rows, which at first have only the recent ones.
fn add_cells(view: &mut LogView, session: &PageSession, index: u64, label: Label) {
    let world = session.world();
    for row in &mut view.rows {
        let Err(position) = row.cells.binary_search_by_key(&index, |cell| cell.index) else { continue };
        if let Some(log) = session.message_log() {
            if let Some((cell, proof)) = log.cell_at(row.node, index, session.run().now()) {
                row.cells.insert(position, cell);
                row.proofs.insert(position, proof);
            }
        } else if let Some(machine) = world.machine(NodeId(row.node))
            && let Some(entry) = log_of(machine).get(Index(index))
        {
            row.cells.insert(position, LogCell::new(entry, label(&entry.payload).into()));
            if has_only_term(world, entry.id()) {
                row.reach.only_terms = row.reach.only_terms.max(index);
            }
        }
    }
}
