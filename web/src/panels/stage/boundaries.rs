//! The lines around the groups of a partition.

use leptos::prelude::*;
use mini_raft_presenter::panels::stage::view::LinksView;

use crate::ui::For;

/// A line around each group of nodes, while the network is partitioned.
#[component]
pub(super) fn Boundaries(view: Signal<LinksView>) -> impl IntoView {
    let paths = Memo::new(move |_| view.read().boundaries.clone());
    let width =
        move |more: f64| move || format!("{:.0}", 2.0 * view.read().geometry.boundary_radius() + more);
    let lines = move |class: &'static str, more: f64| {
        view! {
            <For each=move || paths.get() key=String::clone let:path>
                <path class=class d=path stroke-width=width(more)></path>
            </For>
        }
    };
    view! {
        <g class="boundaries" aria-hidden="true">
            // SVG cannot outline a line, so a slightly thicker line below it forms the outline.
            {lines("boundary-edge", 4.0)}
            {lines("boundary-inside", 0.0)}
        </g>
    }
}
