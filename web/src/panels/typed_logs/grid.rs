//! The logs as the page has read them. Each entry is a button that changes it.

use leptos::prelude::*;
use mini_raft_course::typed_logs::{ENTRIES_MAX, SERVERS_MAX};
use mini_raft_presenter::panels::typed_logs::edit::{Change, Edit};
use mini_raft_presenter::panels::typed_logs::view::{RowView, TypedView};
use web_sys::KeyboardEvent;

use super::Editor;
use crate::browser;
use crate::ui::{Entry, For, handler_of};

/// The logs, and the buttons that add and remove servers.
#[component]
pub(super) fn Grid(view: Memo<TypedView>, editor: Editor) -> impl IntoView {
    let servers = Memo::new(move |_| view.read().rows.len());
    let longest = Memo::new(move |_| view.read().rows.iter().map(|row| row.cells.len()).max().unwrap_or(0));
    let resize = move |size: usize| editor.apply(Edit::Servers(size));
    let indexes = move || (1..=longest.get()).map(|index| view! { <span>{index}</span> }).collect_view();
    view! {
        <div class="typed-head">
            <h3>"How the page reads it"</h3>
            <p class="note">{move || view.read().note.clone()}</p>
        </div>
        <div class="typed-grid">
            <div class="typed-row typed-indexes" aria-hidden="true" hidden=move || longest.get() == 0>
                <span class="typed-name">"index"</span>
                <span class="entries">{indexes}</span>
            </div>
            <For each=move || 0..servers.get() key=|server| *server children=move |server| view! { <Row server view editor/> }/>
        </div>
        <ul class="typed-legend note" aria-label="How an entry is drawn" hidden=move || view.read().candidates.is_empty()>
            <li><i class="entry" data-safe="yes"></i>"safe"</li>
            <li><i class="entry" data-safe="no"></i>"not safe yet"</li>
            <li><i class="entry" data-look="removed"></i>"no possible winner has it"</li>
        </ul>
        <p class="buttons">
            <button type="button" disabled=move || servers.get() == SERVERS_MAX on:click=move |_| resize(servers.get() + 1)>
                "Add a server"
            </button>
            <button type="button" disabled=move || servers.get() == 0 on:click=move |_| resize(servers.get() - 1)>
                "Remove the last"
            </button>
            <button type="button" disabled=move || editor.earlier.read().is_empty() on:click=move |_| editor.undo()>
                "Undo"
            </button>
        </p>
    }
}

/// The log of one server, with buttons that add an entry, remove the last one, and mark it as a leader or as down.
#[component]
fn Row(server: usize, view: Memo<TypedView>, editor: Editor) -> impl IntoView {
    let row = Memo::new(move |_| view.read().rows.get(server).cloned().unwrap_or_default());
    let change = move |change: Change| editor.apply(Edit::Server(server, change));
    let length = Memo::new(move |_| row.read().cells.len());
    let label = move |action: &'static str| move || format!("{}: {action}", row.read().name);
    // Tab skips the entries. The arrow keys reach them.
    let move_focus = move |event: KeyboardEvent| {
        let step = match event.key().as_str() {
            "ArrowLeft" => -1,
            "ArrowRight" => 1,
            _ => return,
        };
        event.prevent_default();
        browser::focus_beside(&handler_of(&event), step);
    };
    view! {
        <div class="typed-row" role="group" aria-label=move || row.read().name.clone() data-down=move || row.read().is_down.to_string() on:keydown=move_focus>
            <span class="typed-name" translate="no">{move || row.read().name.clone()}</span>
            <span class="entries">
                <For each=move || 0..length.get() key=|column| *column children=move |column| view! { <Cell server column row editor/> }/>
            </span>
            <span class="typed-tools">
                <small>{move || row.read().term.clone()}</small>
                <button type="button" aria-label=label("add an entry") aria-disabled=move || (length.get() == ENTRIES_MAX).to_string() on:click=move |_| change(Change::Append)>
                    "+"
                </button>
                <button type="button" aria-label=label("remove the last entry") aria-disabled=move || (length.get() == 0).to_string() on:click=move |_| change(Change::RemoveLast)>
                    "−"
                </button>
                <button type="button" aria-label=label("leader") aria-pressed=move || row.read().leads.to_string() on:click=move |_| change(Change::ToggleLeader)>
                    "leader"
                </button>
                <button type="button" aria-label=label("down") aria-pressed=move || row.read().is_down.to_string() on:click=move |_| change(Change::ToggleDown)>
                    "down"
                </button>
            </span>
        </div>
    }
}

/// An entry as a button that changes its term. A click raises it, the up and down arrows change it by one, and a digit
/// sets it.
#[component]
fn Cell(server: usize, column: usize, row: Memo<RowView>, editor: Editor) -> impl IntoView {
    let cell = Memo::new(move |_| row.read().cells.get(column).cloned().unwrap_or_default());
    let change = move |change: Change| editor.apply(Edit::Server(server, change));
    let press = move |event: KeyboardEvent| {
        let term = cell.read_untracked().term;
        let is_shortcut = event.ctrl_key() || event.meta_key() || event.alt_key();
        let term = match event.key().as_str() {
            "ArrowUp" => Some(term + 1),
            "ArrowDown" => Some(term.saturating_sub(1)),
            digit if !is_shortcut => digit.parse().ok(),
            _ => None,
        };
        if let Some(term) = term {
            event.prevent_default();
            change(Change::Set { column, term });
        }
    };
    view! {
        <button type="button" tabindex="-1" aria-label=move || cell.read().label.clone() on:click=move |_| change(Change::Raise { column }) on:keydown=press>
            <Entry view=Signal::derive(move || cell.read().entry())/>
        </button>
    }
}
