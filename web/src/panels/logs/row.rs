//! Draws one server's row in the grid of logs: its name, its snapshot and its entries.
//!
//! Over the entries lie the leader's `match_index` (a bar) and `next_index` (an arrow), and frames around the entries
//! that the selection is about. Below them, a *note* may show what has just happened, such as the entries with which
//! the server has compared its own. `Fit` maps log indexes to grid columns: a *fold* is one column for a range of
//! entries.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::cluster_view::log::LogProgress;
use mini_raft_presenter::panels::logs::cell::cell_views;
use mini_raft_presenter::panels::logs::fit::{Fit, MarkPlace};
use mini_raft_presenter::panels::logs::message_marks::{MessageMarks, Previous};
use mini_raft_presenter::panels::logs::notes::{Compared, LogNote};
use mini_raft_presenter::panels::logs::role::{is_latest_leader, role_word, without_vote};
use mini_raft_presenter::panels::logs::side_column::SideColumn;
use mini_raft_presenter::panels::logs::view::LogView;
use mini_raft_presenter::panels::state_machines::table::DataTable;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::tr;

use super::cells::{Cells, RemovedEntries};
use super::controls::Controls;
use super::data_column::RowValue;
use super::side_column::side_cells;
use crate::panels::by_hand::log_targets;
use crate::state::{deduplicated, use_shared};
use crate::ui::{Entry, For, Show, node_name, sentence};

/// An empty cell, and how many of them may follow a log. The style sheet shows those that fit.
const SLOT: &str = r#"<i class="slot"></i>"#;
const SPARE_SLOTS_MAX: usize = 12;

/// One row of the grid: a server's name and role, its snapshot and entries, the leader's indexes for it, and its vote.
#[component]
pub(super) fn Row(
    view: Signal<LogView>,
    beside: Signal<Vec<SideColumn>>,
    data: Signal<DataTable>,
    node: u32,
    fit: Signal<Fit>,
    message: Signal<MessageMarks>,
    first_recent: Signal<u64>,
    controls: Controls,
) -> impl IntoView {
    let shared = use_shared();
    let row = deduplicated(move || view.read().rows.get(node as usize).cloned().unwrap_or_default());
    let note = deduplicated(move || view.read().notes.get(node as usize).cloned().unwrap_or_default());
    let emphasis = deduplicated(move || Emphasis::of(&view.read(), node));
    let last_safe_index = Memo::new(move |_| shared.what_if.read().safe.get(node as usize).copied());
    let changes = deduplicated(move || view.read().changes.get(node as usize).cloned().unwrap_or_default());
    let sole_key = Memo::new(move |_| fit.read().sole_key.clone());
    let cells = Memo::new(move |_| {
        let mut cells = cell_views(&row.read(), last_safe_index.get(), emphasis.read().selected);
        let note = note.read();
        let changes = changes.read();
        for cell in &mut cells {
            note.mark(cell);
            cell.picture.is_value_only = !cell.is_selected && sole_key.read().is_set_by(&cell.picture.label);
            cell.picture.change = changes.at(cell.entry.index);
        }
        cells
    });
    let snapshot = Memo::new(move |_| row.read().snapshot);
    // The words beside the name: tags that have no room in the server's badge on the stage; or else that it has no
    // vote, unless a lesson's question is open; or else its role.
    let role = Memo::new(move |_| {
        let tag = shared.scene.read().faces.get(node as usize).and_then(|face| face.tag_in_row());
        let role = match without_vote(&row.read()) {
            Some(word) if !shared.has_open_question.get() => Some(word),
            _ => role_word(node, &shared.stage.read(), shared.parts.get()),
        };
        tag.or(role.map(str::to_owned))
    });
    let leads = move || shared.shows(Part::Roles) && is_latest_leader(node, &shared.stage.read());
    let progress = Memo::new(move |_| {
        let progress = row.read().progress?;
        // The bar of match_index would merge with the bars of safe entries.
        let shows_marks = shared.shows(Part::ReplicationMarks) && last_safe_index.get().is_none();
        shows_marks.then_some(progress)
    });
    // A lecture offers its moves only at single entries, because a click on a fold opens it.
    let column = move |index| {
        let fit = fit.read();
        fit.column_at(index).filter(|column| !column.is_fold).map(|_| fit.line_before(index))
    };
    let line_after = move || fit.read().line_after(row.read().last).to_string();
    // In a message log, a missing entry is unknown.
    let has_slots = move || !shared.has(Feature::Findings);
    let slot_lines =
        Memo::new(move |_| if has_slots() { fit.read().slot_lines(&row.read()) } else { Vec::new() });
    let is_end_free = Memo::new(move |_| beside.read().is_empty() && view.read().marks.is_empty());
    let has_spare_slots = move || has_slots() && !fit.read().is_folded && is_end_free.get();
    // The entries that replace removed ones, that led to the selected event, or that the selected message is about.
    let frames = move || {
        let causes = shared.causes.read();
        let own = causes.entries.iter().filter(|(whose, ..)| *whose == node);
        let mut frames: Vec<AnyView> =
            own.filter_map(|(_, first, last)| frame("logs-lit", *first, *last, &fit.read())).collect();
        if let Some((first, last)) = emphasis.read().replaced {
            frames.extend(frame("replacing", first, last, &fit.read()));
        }
        let MessageMarks { carried, previous } = message.get();
        if let Some(carried) = carried.filter(|carried| carried.node == node) {
            frames.extend(frame("carried", carried.first, carried.last, &fit.read()));
        }
        if let Some(previous) = previous.filter(|previous| previous.node == node) {
            frames.extend(must_match(previous, &fit.read()));
        }
        frames
    };
    view! {
        <div
            class="log-row"
            role="row"
            data-down=move || (!row.read().up).to_string()
            class:framed=move || emphasis.read().is_framed
            data-recedes=move || emphasis.read().recedes
            // With `:has()` instead, the browser would restyle all entries whenever the page gets a new element.
            class:has-compared=move || !note.read().below.is_empty()
        >
            <span class="log-name" role="rowheader" data-leader=move || leads().to_string()>
                <span translate="no" class:highlighted=move || shared.highlight.read().nodes.contains(&node)>
                    {node_name(node)}
                </span>
                " "
                <small>{move || role.get()}</small>
            </span>
            <span
                class="log-snapshot"
                class:snapshot=move || { snapshot.get() > 0 }
                class:unreported=move || row.read().is_start_unreported
                role=move || if snapshot.get() == 0 { "presentation" } else { "gridcell" }
                style:grid-column-end=move || fit.read().snapshot_end(snapshot.get()).to_string()
            >
                {move || (snapshot.get() > 0).then(|| row.read().snapshot_words())}
            </span>
            <Cells first_recent row cells fit controls/>
            <RemovedEntries changes fit/>
            <For each=move || slot_lines.get() key=|line| *line let:line>
                <i class="slot" role="presentation" style:grid-column=format!("{line} / span 1")></i>
            </For>
            <Show when=has_spare_slots><SpareSlots/></Show>
            {move || shared.has(Feature::Moves).then(|| log_targets(node, column))}
            <i class="log-earlier" style=("--end", line_after) aria-hidden="true" hidden=move || row.read().last == 0></i>
            {frames}
            {mark("match", node, move || match_bar(progress.get()?, &fit.read()))}
            {mark("next", node, move || next_arrow(progress.get()?, &fit.read()))}
            {move || side_cells(&beside.read(), node)}
            <Show when=move || shared.has_data_column()><RowValue data node/></Show>
            {move || spoken(note.get())}
            {move || below(note.get(), fit)}
        </div>
    }
}

/// What stands out in one row.
#[derive(PartialEq)]
struct Emphasis {
    is_framed: bool,
    recedes: bool,
    /// The selected entry, if it is in this row.
    selected: Option<(u32, u64)>,
    /// The first and the last entry that replace removed ones.
    replaced: Option<(u64, u64)>,
}

impl Emphasis {
    fn of(view: &LogView, node: u32) -> Emphasis {
        let last = view.rows.get(node as usize).map_or(0, |row| row.last);
        let removal = view.removal.as_ref().filter(|line| line.removed_at.contains(&node));
        Emphasis {
            is_framed: view.framed.contains(&node),
            recedes: view.receding.contains(&node),
            selected: view.selected.filter(|(whose, _)| *whose == node),
            replaced: removal.map(|line| (*line.indexes.start(), last.min(*line.indexes.end()))),
        }
    }
}

/// A bar runs under the entries up to `match_index`.
fn match_bar(LogProgress { next_index, match_index }: LogProgress, fit: &Fit) -> Option<(u64, MarkPlace)> {
    let first = fit.columns.first().map_or(next_index, |column| column.first);
    (match_index >= first).then(|| (match_index, fit.place(first, match_index)))
}

/// An arrow points at the place of `next_index`.
fn next_arrow(LogProgress { next_index, .. }: LogProgress, fit: &Fit) -> Option<(u64, MarkPlace)> {
    let is_in_picture = fit.columns.first().is_none_or(|column| column.first <= next_index);
    is_in_picture.then(|| (next_index, fit.place(next_index, next_index)))
}

/// Draws the bar or the arrow for as long as `locate` returns its index and its place.
fn mark(
    name: &'static str,
    node: u32,
    locate: impl Fn() -> Option<(u64, MarkPlace)> + Send + Sync + 'static,
) -> AnyView {
    let located = Memo::new(move |_| locate());
    let title = move || {
        let (index, _) = located.get()?;
        Some(tr!("{field} of {server}: {index}", field = format!("{name}_index"), server = node_name(node)()))
    };
    view! {
        <Show when=move || located.read().is_some()>
            <i
                class=format!("{name}-mark")
                role="presentation"
                data-mark=name
                title=title
                style:grid-column=move || located.get().map(|(_, place)| place.columns)
                style:margin-inline=move || located.get().map(|(_, place)| place.margins)
            ></i>
        </Show>
    }
    .into_any()
}

fn frame(class: &'static str, first: u64, last: u64, fit: &Fit) -> Option<AnyView> {
    let is_drawn = fit.line_before(first) < fit.line_after(last);
    let place = fit.place(first, last);
    is_drawn.then(|| view! { <i class=class role="presentation" style:grid-column=place.columns style:margin-inline=place.margins></i> }.into_any())
}

/// Marks the entry that the selected message needs the log to have, with the expected term: `t3?`. Screen readers get
/// that from the list of what the receiver has checked.
fn must_match(Previous { index, term, found, .. }: Previous, fit: &Fit) -> Option<AnyView> {
    fit.column_at(index)?;
    let columns = fit.place(index, index).columns;
    let differs = found != Some(term);
    let mark = view! {
        <i
            class="must-match"
            class:missing=found.is_none()
            class:differs=differs
            aria-hidden="true"
            translate="no"
            style:grid-column=columns
        >
            <b>{format!("t{term}?")}</b>
        </i>
    };
    Some(mark.into_any())
}

/// A note for screen readers.
fn spoken(note: LogNote) -> Option<AnyView> {
    (!note.sentence.is_empty()).then(|| {
        view! { <span class="for-screen-readers" role="gridcell">{sentence(note.sentence)}</span> }.into_any()
    })
}

/// The part of a note that stands below the log. It lies in the gap before the next row, so that no other row moves.
fn below(LogNote { name, below, .. }: LogNote, fit: Signal<Fit>) -> AnyView {
    (!below.is_empty())
        .then(|| {
            view! {
                <div class="log-below" aria-hidden="true">
                    <div class="log-name"><small>{sentence(name)}</small></div>
                    {below.into_iter().map(|other| in_columns(other, &fit.read())).collect_view()}
                </div>
            }
        })
        .into_any()
}

/// Puts a compared entry below the columns of its indexes.
fn in_columns(other: Compared, fit: &Fit) -> AnyView {
    let start =
        if other.is_snapshot() { Fit::SNAPSHOT_LINE } else { fit.line_before(*other.indexes.start()) };
    let end = fit.line_after(*other.indexes.end());
    view! { <span style:grid-column=format!("{start} / {end}")>{compared(other)}</span> }.into_any()
}

fn compared(Compared { entry, agrees, .. }: Compared) -> AnyView {
    view! { {agrees.map(equality_sign)}<Entry view=entry/> }.into_any()
}

/// Draws = or ≠. Some fonts put the stroke of ≠ beside the lines.
pub fn equality_sign(agrees: bool) -> impl IntoView {
    let lines = if agrees { "M3 5.7h10M3 10.3h10" } else { "M3 5.7h10M3 10.3h10M10.5 2L5.5 14" };
    view! { <svg class="log-sign" viewBox="0 0 16 16" data-agrees=agrees.to_string()><path d=lines></path></svg> }
}

/// Empty cells. The style sheet shows as many as fit.
#[component]
pub(super) fn SpareSlots() -> impl IntoView {
    view! { <i class="spare" role="presentation" inner_html=SLOT.repeat(SPARE_SLOTS_MAX)></i> }
}
