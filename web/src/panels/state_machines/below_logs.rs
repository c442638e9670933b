//! Two components about the servers' key-value data: `ServerData`, the table below the logs with each server's values,
//! and `RequestForm`, which sends a client request and shows its answer.

use std::sync::Arc;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::panels::state_machines::status::{FormStatus, form_status};
use mini_raft_presenter::panels::state_machines::table::{DataTable, Room, applied_heading, data_table};
use mini_raft_presenter::panels::state_machines::view::{RequestState, state_view};
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;

use super::Requests;
use super::form::Form;
use super::row::{Columns, ServerRow};
use crate::browser;
use crate::state::{Refresh, deduplicated, effect, tab, use_preferences, use_run, use_shared};
use crate::ui::{For, InEnglish, Show, sentence, watch_size};

/// The width of the table until it is measured and while it is invisible, in multiples of its font's size.
const ASSUMED_WIDTH: f64 = 26.0;

/// The data of all servers: a row for each server, and a column for each key.
///
/// A free run shows it from the start, unless the values stand at the ends of the logs. Otherwise the stage shows the key that matters, and a
/// plain table appears only while a server is selected. Screen readers and scripts can always read it.
#[component]
pub fn ServerData() -> impl IntoView {
    let shared = use_shared();
    let has_table = shared.has_data_table;
    let width = RwSignal::new(ASSUMED_WIDTH);
    // The ruler is 1em high, so the result holds for any font and zoom.
    let measure = move |width_px: f64, em_px: f64| {
        if em_px > 0.0 {
            width.set(width_px / em_px);
        }
    };
    let is_expanded = shared.is_data_expanded;
    let columns = use_columns(move || {
        if is_expanded.get() {
            return Room::Unlimited;
        }
        Room::Width(if shared.has_data_column() { ASSUMED_WIDTH } else { width.get() })
    });
    let Columns { table, latest_keys, view, other_keys, is_copy } = columns;
    effect(move || {
        let shows_all_keys = has_table.get() && !table.read().has_more_keys;
        if shared.shows_all_keys.get_untracked() != shows_all_keys {
            shared.shows_all_keys.set(shows_all_keys);
        }
    });
    let rows = Memo::new(move |_| {
        view.read().nodes.iter().map(|column| column.node).enumerate().collect::<Vec<_>>()
    });
    let row = move |(position, node): (usize, u32)| view! { <ServerRow columns position node/> };
    let widths = Memo::new(move |_| table.read().columns.clone());
    let is_wanted = Memo::new(move |_| {
        !shared.shows(Part::Logs) || shared.stage.read().nodes.iter().any(|node| node.selected)
    });
    let has_no_data = move || table.read().rows.iter().all(|row| row.applied.is_empty());
    let is_open = move || {
        if shared.has_data_column() {
            return is_expanded.get();
        }
        has_table.get() || (!shared.shows(Part::Laboratory) && is_wanted.get() && shared.has_more_data.get())
    };
    view! {
        <div
            class="server-data"
            class:data-table=move || has_table.get()
            class:vacant=move || latest_keys.read().is_empty()
            class:for-screen-readers=move || !is_open()
            hidden=move || !shared.has(Feature::Column) || !shared.shows(Part::Data) || (is_copy.get() && !has_table.get())
            tabindex=move || is_open().then_some("0")
            data-scrolls=""
            role="group"
            aria-label=t!("Data of all servers")
        >
            <Show when=move || has_table.get()><div class="data-ruler" use:watch_size=measure></div></Show>
            <table style=("--data-columns", move || widths.get())>
                <thead>
                    <tr>
                        <Show when=move || has_table.get() fallback=|| view! { <td></td> }>
                            <th scope="col">{t!("Data")}</th>
                            <th scope="col"><span class:for-screen-readers=has_no_data>{applied_heading()}</span></th>
                        </Show>
                        <For each=move || latest_keys.get() key=Clone::clone children=key_heading/>
                        <For each=move || other_keys.get() key=Clone::clone let:key>
                            <th scope="col" translate="no" class:for-screen-readers=move || has_table.get() title=key.clone()>{key.clone()}</th>
                        </For>
                    </tr>
                </thead>
                <tbody><For each=move || rows.get() key=|row| *row children=row/></tbody>
            </table>
            <Show when=move || has_table.get() && !shared.has_data_column() && (is_expanded.get() || table.read().has_more_keys)>
                <MoreKeys class="link"/>
            </Show>
        </div>
    }
}

/// The button that shows all keys in the table, or fewer again.
#[component]
pub fn MoreKeys(class: &'static str) -> impl IntoView {
    let is_expanded = use_shared().is_data_expanded;
    let toggle = move |_| {
        is_expanded.set(!is_expanded.get_untracked());
        browser::reveal_once_drawn(".data-table[tabindex]");
    };
    view! {
        <button class=class type="button" on:click=toggle>
            <span aria-hidden="true">{move || if is_expanded.get() { t!("keys" => "fewer") } else { t!("keys" => "more") }}</span>
            <span class="for-screen-readers">{move || if is_expanded.get() { t!("Fewer keys") } else { t!("More keys") }}</span>
        </button>
    }
}

/// Follows the data of the run. The keys written last keep pace with the logs, so that both light up together.
fn use_columns(room: impl Fn() -> Room + Send + Sync + 'static) -> Columns {
    let shared = use_shared();
    let open_tab = use_preferences().tab;
    let is_copy = Memo::new(move |_| shared.shows(Part::Laboratory) && *open_tab.read() == tab::STATE);
    let view = use_run().view(Refresh::Text, state_view);
    let table = use_run().view(Refresh::Event, move |session| {
        if !shared.has_data_table.get() {
            return DataTable::default();
        }
        data_table(session, room())
    });
    let latest_keys = deduplicated(move || table.read().keys.clone());
    let other_keys = deduplicated(move || {
        if is_copy.get() {
            return Vec::new();
        }
        let mut keys: Vec<_> = view.read().keys.iter().map(|row| row.key.clone()).collect();
        keys.retain(|key| !latest_keys.read().contains(key));
        keys
    });
    Columns {
        table: deduplicated(move || table.get()),
        latest_keys,
        view: deduplicated(move || view.get()),
        other_keys,
        is_copy,
    }
}

fn key_heading(key: Arc<str>) -> impl IntoView {
    view! { <th class="data-key" scope="col" translate="no" title=key.clone()>{key.clone()}</th> }
}

/// The form that sends a request, and the answer to the last one.
#[component]
pub fn RequestForm() -> impl IntoView {
    let shared = use_shared();
    let view = use_run().view(Refresh::Text, state_view);
    let status = use_run().view(Refresh::Text, form_status);
    let earlier_results = Memo::new(move |_| status.read().earlier_results.clone());
    let answer = move || {
        view! {
            <p class="request-answer" data-state=move || status.read().state.map(RequestState::name)>
                <span class:for-screen-readers=move || !status.read().shows_result>{move || sentence(&status.read().result)} " "</span>
                <span class="request-exceptions" aria-live="polite"><Exceptions status/></span>
            </p>
        }
    };
    view! {
        <div
            class="request-place"
            class:highlighted=move || shared.highlights(Part::Requests)
        >
            <Form view/>
            <Show when=move || shared.shows(Part::Laboratory) fallback=answer>
                <InEnglish><Requests view=use_run().view(Refresh::Text, state_view).into()/></InEnglish>
                <p aria-live="polite"><Exceptions status/></p>
            </Show>
            <p>{move || sentence(earlier_results.get())}</p>
        </div>
    }
}

#[component]
fn Exceptions(status: Memo<FormStatus>) -> impl IntoView {
    let limit = Memo::new(move |_| status.read().limit.clone());
    let exceptions = Memo::new(move |_| status.read().exceptions.clone());
    view! {
        {move || sentence(limit.get())} " "
        <span class:for-screen-readers=move || !status.read().shows_exceptions>{move || sentence(exceptions.get())}</span>
    }
}
