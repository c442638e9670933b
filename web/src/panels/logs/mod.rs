//! The logs of all servers, in every view. The presenter chooses the columns, and folds logs that do not fit.

mod cells;
mod controls;
mod data_column;
mod legend;
mod row;
mod side_column;
mod slices;
#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::panels::logs::cell::cell_id;
use mini_raft_presenter::panels::logs::changes::changes;
use mini_raft_presenter::panels::logs::columns::Column;
use mini_raft_presenter::panels::logs::fit::{Fit, RowSize};
use mini_raft_presenter::panels::logs::focus::Focus;
use mini_raft_presenter::panels::logs::picture::{PictureOptions, log_picture};
use mini_raft_presenter::panels::logs::removal_line::RemovalLine;
use mini_raft_presenter::panels::logs::stretches::{LogsVersion, stretches};
use mini_raft_presenter::panels::logs::subject::are_logs_given;
use mini_raft_presenter::panels::logs::view::LogView;
use mini_raft_presenter::panels::state_machines::table::{DataTable, Room, data_table};
use mini_raft_presenter::session::{Feature, PageSession, Tempo};
use mini_raft_presenter::t;

use self::controls::Controls;
use self::data_column::DataHeading;
use self::legend::{Legend, ProofLegend};
pub use self::row::equality_sign;
use self::row::{Row, SpareSlots};
use self::side_column::side_titles;
use super::state_machines::MoreKeys;
use crate::state::{Refresh, deduplicated, effect, use_run, use_shared};
use crate::ui::{Entry, For, Show, Term, sentence, watch_size};

/// With more logs than this, the rows are lower on a phone.
const FEW_LOGS_MAX: usize = 5;

#[component]
pub fn Logs() -> impl IntoView {
    let shared = use_shared();
    let run = use_run();
    let width_px = RwSignal::new(0.0);
    let row_size = RwSignal::new(RowSize::ASSUMED);
    let focus = RwSignal::new(Focus::default());
    let run_id = run.view(Refresh::Event, |session| session.run().id());
    effect(move || {
        run_id.with(|_| ());
        focus.set(Focus::default());
    });
    let stretches = run.view_of(LogsVersion::of, stretches);
    let previous = StoredValue::new(LogView::default());
    let view = run.view(Refresh::Event, move |session| {
        let parts = shared.parts.get();
        let teaches_indexes = parts.has(Part::Indexes) && !parts.has(Part::Laboratory);
        let is_about_terms = teaches_indexes || shared.are_logs_the_subject.get() || are_logs_given(session);
        let data_px = if shared.has_data_column() { shared.data_column_px.get() } else { 0.0 };
        let options = PictureOptions {
            width_px: (width_px.get() - data_px).max(0.0),
            row_size: row_size.get(),
            parts,
            is_about_terms,
            focus: focus.get(),
            folded_since: previous.read_value().folded_since,
        };
        let mut picture = log_picture(session, &stretches.read(), &options);
        // In hidden logs, a motion would wait until they are shown.
        if shared.animates_changes.get_untracked() && session.screen().has(Feature::Logs) {
            picture.changes = changes(&previous.read_value(), &picture);
        }
        previous.set_value(picture.clone());
        picture
    });
    let view = deduplicated(move || view.get());
    view! { <Picture view focus width_px row_size/> }.into_any()
}

/// Draws the logs, and reports their width, the size of a row, and what the user looks at.
#[component]
fn Picture(
    #[prop(into)] view: Signal<LogView>,
    focus: RwSignal<Focus>,
    width_px: RwSignal<f64>,
    row_size: RwSignal<RowSize>,
) -> impl IntoView {
    let shared = use_shared();
    let controls = Controls::new(view, focus);
    let strip = controls.strip;
    let fit = deduplicated(move || view.read().fit.clone());
    let resized = move |width: f64, _| width_px.set(width.floor());
    // The ruler is 1em wide, and as high as a row. What the logs hold cannot change that.
    let measure = move |font_px: f64, height_px: f64| {
        if font_px > 0.0 {
            row_size.set(RowSize { font_px, height_px });
        }
    };
    let has_slots = move || shared.has(Feature::Slots);
    let has_entries = move || shared.has(Feature::Logs);
    // The selected entry may have left its log.
    let selected_id = move || {
        let view = view.read();
        let (node, index) = view.selected?;
        view.rows.get(node as usize)?.picture_at(index).map(|_| cell_id(node, index))
    };
    let remark = Memo::new(move |_| view.read().remark.clone());
    let removal = deduplicated(move || view.read().removal.clone());
    let beside = deduplicated(move || view.read().beside.clone());
    let message = deduplicated(move || view.read().message);
    let first_recent = deduplicated(move || view.read().built.0);
    let nodes = deduplicated(move || view.read().rows.iter().map(|row| row.node).collect::<Vec<_>>());
    let tempo = use_run().steady_view(PageSession::tempo);
    let data = use_run().view(Refresh::Event, move |session| {
        if shared.has_data_column() { data_table(session, Room::ONE_KEY) } else { DataTable::default() }
    });
    let data = deduplicated(move || data.get());
    let has_more_keys =
        move || shared.has_data_column() && (data.read().has_more_keys || shared.is_data_expanded.get());
    let shows = move |part| move || shared.shows(part).to_string();
    // A teacher speaks of indexes that no log has yet.
    let has_spare_indexes = move || {
        shared.has(Feature::Moves)
            && !fit.read().is_folded
            && beside.read().is_empty()
            && view.read().marks.is_empty()
    };
    let last_heading = move || {
        let fit = fit.read();
        fit.slots.last().or(fit.columns.last()).map_or(0, |column| column.last).to_string()
    };
    view! {
        <div
            class="logs"
            class:has-slots=has_slots
            class:has-data=move || shared.has(Feature::DataInRows)
            class:has-more-keys=has_more_keys
            class:playing=move || tempo.get() != Tempo::Still
            class:one-line=move || has_slots() && row_size.get().has_one_line()
            class:has-removal=move || removal.read().is_some()
            style=("--logs", move || nodes.read().len().to_string())
            class:shrinks=move || view.read().shrinks
            class:folded=move || fit.read().is_folded
            lang=move || shared.has(Feature::EnglishLogs).then_some("en")
            class:highlighted=move || shared.highlights(Part::Logs)
            hidden=move || !has_entries() && beside.read().is_empty()
            data-logs=move || has_entries().to_string()
            data-poll=move || !beside.read().is_empty()
            class:has-bands=move || view.read().has_bands
            class:compares-ends=move || view.read().compares_ends
            class:has-decisive=move || view.read().notes.iter().any(|note| !note.decisive.is_empty())
            data-disks=move || shared.are_disks_the_subject.get()
            data-terms=shows(Part::Terms)
            data-marks=shows(Part::ReplicationMarks)
            class:tight=move || fit.read().scrolls
            data-narrow=move || fit.read().is_narrow.then_some("")
        >
            <i class="log-ruler" use:watch_size=measure></i>
            <div
                class="log-scroll"
                role="grid"
                tabindex="0"
                data-scrolls=""
                aria-label=move || if has_entries() { t!("Logs of all servers") } else { t!("Votes of all servers") }
                aria-activedescendant=selected_id
                class:held=move || !focus.read().held.is_empty()
                node_ref=strip
                use:watch_size=resized
                on:keydown=move |event| controls.press(&event)
                on:click=move |event| controls.click(&event)
                on:pointermove=move |event| controls.hold_columns(&event)
                on:pointerleave=move |_| controls.release_columns()
            >
                <div
                    class="log-grid"
                    role="presentation"
                    data-many=move || { nodes.read().len() > FEW_LOGS_MAX }
                    style=("--columns", move || fit.read().widths().len().to_string())
                    style=("--fit", move || format!("{:.1}px", fit.read().font_px))
                    style=("--widths", move || fit.read().widths().join(" "))
                >
                    <div class="log-indexes" style=("--last", last_heading) class:highlighted=move || shared.highlights(Part::Indexes) role="row">
                        <span class="log-name" role="columnheader">
                            <Show when=has_entries fallback=|| t!("server")>
                                <Show when=move || !shared.highlights(Part::Indexes) fallback=|| view! { <Term id="index"/> }>
                                    <b><Term id="log">{t!("Logs")}</Term></b>
                                </Show>
                            </Show>
                        </span>
                        <i role="presentation"></i>
                        {move || fit.read().columns.iter().copied().map(heading).collect_view()}
                        {move || fit.read().slots.iter().map(|slot| view! { <span aria-hidden="true">{slot.heading()}</span> }).collect_view()}
                        <Show when=has_spare_indexes><SpareSlots attr:aria-hidden="true"/></Show>
                        {move || side_titles(&beside.read())}
                        <Show when=move || shared.has(Feature::DataInRows)><DataHeading data/></Show>
                    </div>
                    <For each=move || nodes.get() key=|node| *node let:node><Row view beside data fit message first_recent node controls/></For>
                    // Screen readers get a removal from the news, and from the row of each log.
                    <div class="log-removal" aria-hidden="true" hidden=move || !has_slots()>
                        {move || removal.get().map(|line| removal_line(line, &fit.read()))}
                    </div>
                </div>
            </div>
            <Show when=has_more_keys><MoreKeys class="link more-keys"/></Show>
            <Show when=move || focus.read().opened.is_some() && fit.read().is_folded>
                <button class="link fold-again" type="button" on:click=move |_| controls.close()>{t!("Fold again")}</button>
            </Show>
            <Show when=move || !shared.has(Feature::Findings) fallback=ProofLegend><Legend view/></Show>
            <p class="log-remark" aria-hidden="true">{move || sentence(remark.get())}</p>
        </div>
    }
}

fn heading(column: Column) -> impl IntoView {
    let sign = column.has_sign().then(|| {
        view! { <span role="img" aria-label=t!("the logs differ") title=t!("the logs differ")>{equality_sign(false)}</span> }
    });
    view! { <span class="log-heading" class:differs=column.differs role="columnheader">{column.heading()}{sign}</span> }
}

fn removal_line(line: RemovalLine, fit: &Fit) -> AnyView {
    let words_end = match line.entries.first() {
        Some(first) => fit.line_before(*first.indexes.start()).to_string(),
        None => "-1".to_owned(),
    };
    let entries = line.entries.into_iter().map(|removed| {
        let columns = fit.place(*removed.indexes.start(), *removed.indexes.end()).columns;
        view! { <span style:grid-column=columns><Entry view=fit.sole_key.shorten(removed.entry)/></span> }
    });
    view! {
        <p style:grid-column-end=words_end>{sentence(line.words)}</p>
        {entries.collect_view()}
    }
    .into_any()
}
