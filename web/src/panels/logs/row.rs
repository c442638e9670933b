//! The log of one node in the strip.

use leptos::prelude::*;

use super::axis::{AxisStart, GAP_PX, NAME_PX, START_PX, px};
use super::view::LogView;
use crate::model::hue;
use crate::model::log::{LogCell, LogProgress, Reach};
use crate::model::stage::MemberKind;
use crate::state::use_shared;
use crate::ui::For;

/// The width of a mark.
const MARK_PX: f64 = 3.0;

/// The part of the view that determines the positions in all rows and the selected entry. It changes less often than
/// the whole view.
#[derive(Clone, Copy)]
pub(super) struct Columns {
    pub(super) start: Memo<AxisStart>,
    pub(super) selected: Memo<Option<(u32, u64)>>,
}

/// Returns the id of a cell, for `aria-activedescendant`.
pub(super) fn cell_id(node: u32, index: u64) -> String {
    format!("log-{node}-{index}")
}

#[component]
pub(super) fn Row(view: Signal<LogView>, node: u32, columns: Columns) -> impl IntoView {
    let shared = use_shared();
    let row =
        Memo::new(move |_| view.read().rows.iter().find(|row| row.node == node).cloned().unwrap_or_default());
    let safe = Memo::new(move |_| shared.what_if.read().safe.get(node as usize).copied());
    let causes = Memo::new(move |_| {
        let causes = shared.causes.read();
        let own = causes.entries.iter().filter(|(whose, ..)| *whose == node);
        own.map(|(_, first, last)| (*first, *last)).collect::<Vec<_>>()
    });
    let snapshot = Memo::new(move |_| row.read().snapshot);
    let progress = Memo::new(move |_| row.read().progress);
    // A node without a vote is part of no majority, however long its log is.
    let without_vote = Memo::new(move |_| {
        let row = row.read();
        (row.up && row.member != MemberKind::Voter).then(|| row.member.follower())
    });
    let is_leader = move || (view.read().leader == Some(node)).to_string();
    let reach = Memo::new(move |_| row.read().reach);
    // The position of a cell is fixed. When the columns move, all cells are built again.
    let cells = move || {
        let start = columns.start.get();
        row.read().cells.iter().map(|cell| (start, cell.clone())).collect::<Vec<_>>()
    };
    view! {
        <div class="logs-row" role="row" data-down=move || (!row.read().up).to_string()>
            <span class="logs-name" role="rowheader" data-leader=is_leader>
                {format!("node-{node}")}
                {move || without_vote.get().map(|word| view! { " " <small>{word}</small> })}
            </span>
            <Show when=move || { snapshot.get() > 0 }><Snapshot last=snapshot columns/></Show>
            <For each=cells key=Clone::clone let((start, entry))>
                <Cell node left=px(start.left_px(entry.index)) entry reach safe columns/>
            </For>
            // After the cells, so that frames and marks are drawn over them.
            {move || {
                causes.read().iter().map(|(first, last)| view! { <Frame first=*first last=*last columns/> }).collect_view()
            }}
            {move || progress.get().map(|progress| view! { <Marks node progress columns/> })}
        </div>
    }
}

/// The block that stands for the entries in a snapshot.
#[component]
fn Snapshot(last: Memo<u64>, columns: Columns) -> impl IntoView {
    view! {
        <span
            class="logs-snapshot"
            role="gridcell"
            style:left=px(NAME_PX + START_PX)
            style:width=move || px(columns.start.get().snapshot_px(last.get()))
        >
            <span>{move || format!("snapshot 1–{}", last.get())}</span>
        </span>
    }
}

/// The cell of an entry. An entry that replaces another one gets a new cell.
#[component]
fn Cell(
    node: u32,
    left: String,
    entry: LogCell,
    reach: Memo<Reach>,
    safe: Memo<Option<u64>>,
    columns: Columns,
) -> impl IntoView {
    let LogCell { index, term, label } = entry;
    let state = Memo::new(move |_| reach.get().state_of(index));
    let is_safe = Memo::new(move |_| safe.get().map(|up_to| index <= up_to));
    let is_selected = move || columns.selected.get() == Some((node, index));
    let (title, text) = (label.clone(), label.clone());
    let name = move || {
        let safe = match is_safe.get() {
            None => "",
            Some(true) => ", safe",
            Some(false) => ", could be lost",
        };
        format!("entry {index} of node-{node}, term {term}, {text}, {}{safe}", state.get().name())
    };
    view! {
        <div
            class="logs-cell"
            role="gridcell"
            id=cell_id(node, index)
            title=title
            style:left=left
            aria-colindex=index
            aria-label=name
            data-log=format!("node-{node}:{index}")
            data-term=term
            data-hue=hue(term)
            data-state=move || state.get().name()
            data-safe=move || is_safe.get().map(|safe| if safe { "yes" } else { "no" })
            data-selected=move || is_selected().to_string()
        >
            <small>{term}</small>
            " "
            <span>{label}</span>
        </div>
    }
}

/// A frame around entries that led to the selected event.
#[component]
fn Frame(first: u64, last: u64, columns: Columns) -> impl IntoView {
    let left = move |index| columns.start.get().left_px(index);
    view! {
        <i
            class="logs-lit"
            role="presentation"
            style:left=move || px(left(first) - 3.0)
            style:width=move || px((left(last + 1) - left(first) - GAP_PX + 6.0).max(0.0))
        ></i>
    }
}

/// The leader's knowledge of this log: `[` precedes the next entry that the leader will send, and `]` follows the last
/// entry that is known to match.
#[component]
fn Marks(node: u32, progress: LogProgress, columns: Columns) -> impl IntoView {
    let LogProgress { next_index, match_index } = progress;
    let mark = |name: &'static str, value: u64, index: u64, before_px: f64| {
        view! {
            <i
                class="logs-mark"
                role="presentation"
                data-mark=name
                title=format!("{name}_index of node-{node}: {value}")
                style:left=move || px(columns.start.get().left_px(index) - before_px)
            ></i>
        }
    };
    [mark("match", match_index, match_index + 1, GAP_PX), mark("next", next_index, next_index, MARK_PX)]
        .collect_view()
}
