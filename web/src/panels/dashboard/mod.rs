//! The dashboard: the state of the cluster and its nodes, and the metrics of the last minute.

#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_presenter::graphics::term_colour::hue;
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::dashboard::view::{
    MetricRow, MetricsTable, NodeRow, Overview, health_words, metrics, shown_overview,
};

use crate::state::{Refresh, use_inspect, use_run};
use crate::ui::{For, Show, Term, explained, node_name};

#[component]
pub fn Dashboard() -> impl IntoView {
    let run = use_run();
    let cluster = run.view(Refresh::Event, shown_overview);
    let metrics = run.view(Refresh::Text, metrics);
    let is_lost = run.view(Refresh::Event, |session| session.live.is_lost() && session.run().is_recording());
    view! {
        <div class="dashboard">
            <Show when=move || !is_lost.get() fallback=NoVerdict>
                <Cluster view=cluster/>
                <LastMinute view=metrics/>
            </Show>
        </div>
    }
}

/// Stands in for the figures of a real cluster while the page has no connection to it.
#[component]
fn NoVerdict() -> impl IntoView {
    view! {
        <section>
            <h2>"Cluster overview"</h2>
            <p class="health" data-health="unknown">
                <b>"No connection"</b>
                <span>"the state of the cluster is unknown"</span>
            </p>
        </section>
    }
}

/// The health of the cluster, the number of nodes in each role, and a table of the nodes.
#[component]
fn Cluster(#[prop(into)] view: Signal<Overview>) -> impl IntoView {
    // The value for the style sheet, the headline, and its explanation.
    let health = move || health_words(view.read().health);
    view! {
        <section>
            <h2>"Cluster overview"</h2>
            <p class="health" data-health=move || health().0>
                <b>{move || health().1}</b>
                <span>{move || explained(health().2)}</span>
            </p>
            <dl class="tiles">
                <Tile name="Total nodes" view of=|view| view.nodes.len()/>
                <Tile name="Leaders" view of=|view| view.leaders/>
                <Tile name="Followers" view of=|view| view.followers/>
                <Tile name="Candidates" view of=|view| view.candidates/>
                <Show when=move || view.read().pre_candidates != 0>
                    <Tile name="Pre-candidates" view of=|view| view.pre_candidates/>
                </Show>
                <Show when=move || view.read().without_vote != 0>
                    <Tile name="Without a vote" view of=|view| view.without_vote/>
                </Show>
                <Tile name="Unreachable" view of=|view| view.unreachable/>
                <div class="box tile" data-hue=move || hue(view.read().term)>
                    <dt class="note">{explained("Current term")}</dt>
                    <dd class="tile-term">{move || view.read().term}</dd>
                </div>
            </dl>
        </section>
        <section>
            <h2>"Node status"</h2>
            <table class="nodes">
                <thead>
                    <tr class="note">
                        <th scope="col">"Node"</th>
                        <th scope="col">"State"</th>
                        <th scope="col">{explained("Term")}</th>
                        <th scope="col"><Term id="commit-index">"Commit"</Term></th>
                        <th scope="col">{explained("Log size")}</th>
                    </tr>
                </thead>
                <tbody>
                    <For each=move || 0..view.read().nodes.len() key=|position| *position let:position>
                        <Node row=Signal::derive(move || {
                            view.read().nodes.get(position).copied().unwrap_or_default()
                        })/>
                    </For>
                </tbody>
            </table>
        </section>
    }
}

#[component]
fn Tile(name: &'static str, view: Signal<Overview>, of: fn(&Overview) -> usize) -> impl IntoView {
    let count = move || of(&view.read());
    view! {
        <div class="box tile" data-zero=move || (count() == 0).to_string()>
            <dt class="note">{explained(name)}</dt>
            <dd>{count}</dd>
        </div>
    }
}

/// A row of the table of nodes. A click on the name opens the inspector.
#[component]
fn Node(row: Signal<NodeRow>) -> impl IntoView {
    let inspect = use_inspect();
    let name = move || node_name(row.read().node)();
    view! {
        <tr data-state=move || row.read().state data-hue=move || hue(row.read().term)>
            <th translate="no" scope="row">
                <button class="link" on:click=move |_| inspect(Selection::Node(row.read_untracked().node))>
                    {name}
                </button>
            </th>
            <td class="nodes-state">{move || row.read().state}</td>
            <td class="nodes-term">{move || row.read().term}</td>
            <td>{move || row.get().index_words(row.get().commit)}</td>
            <td>{move || row.get().index_words(row.get().log)}</td>
        </tr>
    }
}

#[component]
fn LastMinute(#[prop(into)] view: Signal<MetricsTable>) -> impl IntoView {
    view! {
        <section>
            <h2>"Metrics " <small class="note">{move || view.read().window.clone()}</small></h2>
            <ul class="metrics">
                <For each=move || 0..view.read().rows.len() key=|position| *position let:position>
                    <Metric row=Signal::derive(move || {
                        view.read().rows.get(position).cloned().unwrap_or_default()
                    })/>
                </For>
            </ul>
        </section>
    }
}

/// One metric: its value, a bar, and a sparkline of its history.
#[component]
fn Metric(row: Signal<MetricRow>) -> impl IntoView {
    let bar_percent = move || format!("{:.1}", 100.0 * row.read().bar.unwrap_or(0.0));
    view! {
        <li class="metric">
            <span>{move || row.read().name}</span>
            <b class="metric-value">{move || row.read().value.clone()}</b>
            <span class="note metric-note">{move || row.read().note.clone()}</span>
            <svg class="metric-bar" viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true">
                // The braces matter: Leptos would put an element with only literal attributes into an additional group.
                <rect class="metric-all" width={100} height={4}></rect>
                <rect class="metric-part" height="4" width=bar_percent></rect>
            </svg>
            <svg class="metric-spark" viewBox="0 0 100 20" preserveAspectRatio="none" aria-hidden="true">
                <polyline points=move || row.read().spark.clone()></polyline>
            </svg>
        </li>
    }
}
