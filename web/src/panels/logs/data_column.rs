//! In Play on a laptop, the column at the end of the logs, with each server's value of the key on the stage.
//!
//! Screen readers and scripts get the table below the logs instead.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::graphics::change::Change;
use mini_raft_presenter::graphics::term_colour::hue;
use mini_raft_presenter::panels::state_machines::table::{DataTable, applied_heading};
use mini_raft_presenter::t;

use crate::state::{deduplicated, effect, use_shared};
use crate::ui::{glossary_tooltip, show_change, watch_size};

/// The heading and the key. The style sheet decides whether the window has the column, so this reports its width.
#[component]
pub(super) fn DataHeading(data: Signal<DataTable>) -> impl IntoView {
    let width_px = use_shared().data_column_px;
    let key = Memo::new(move |_| data.read().keys.first().cloned());
    // A browser need not report the size of a hidden element, so that of the last heading must go.
    width_px.set(0.0);
    let resized = move |width: f64, _| width_px.set(width.ceil());
    view! {
        <div class="data-heading" aria-hidden="true" use:watch_size=resized>
            <b title=glossary_tooltip(t!("State machine"))>{t!("State machine")}</b>
            <span translate="no" title=key>{key}</span>
        </div>
    }
}

/// The value of one server, and how far it has applied its log if that is not the end.
#[component]
pub(super) fn RowValue(data: Signal<DataTable>, node: u32) -> impl IntoView {
    let row = deduplicated(move || data.read().rows.get(node as usize).cloned().unwrap_or_default());
    let cell = move || row.read().cells.first().cloned();
    let lit_term = move || cell()?.lit_term;
    let words = Memo::new(move |_| match cell() {
        Some(cell) => cell.text().to_owned(),
        None => row.read().note.unwrap_or_default().to_owned(),
    });
    let element = NodeRef::<html::Span>::new();
    let animates_changes = use_shared().animates_changes;
    effect(move || {
        let is_written = words.with(|_| untrack(lit_term).is_some());
        if let Some(element) = element.get_untracked()
            && is_written
            && animates_changes.get_untracked()
        {
            show_change(&element, Change::Added);
        }
    });
    view! {
        <div
            class="row-value"
            aria-hidden="true"
            translate="no"
            data-row-value=format!("node-{node}")
            data-agreement=move || cell().map(|cell| cell.agreement.name())
            data-hue=move || lit_term().and_then(hue)
        >
            <span node_ref=element title=words>{words}</span>
            <small hidden=move || !row.read().lags><i>{applied_heading()}" "</i>{move || row.read().applied.clone()}</small>
        </div>
    }
}
