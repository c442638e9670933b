//! The network panel: the settings for a new run, the settings of all links, and a button for new nodes.

#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_presenter::cluster_view::run_source::RunSource;
use mini_raft_presenter::msg::{ClusterMsg, MemberChange};
use mini_raft_presenter::panels::network::view::{NODES_MAX, NetworkView, network_view};
use mini_raft_presenter::session::PageSession;

use super::settings::Settings;
use crate::state::{Refresh, use_dispatcher, use_run};
use crate::ui::{LinkSliders, Show, Term, explained, sentence};

const UNKNOWN_CUTS: &str = "Which links are cut at this moment was not recorded.";

/// The panel. Only a simulation has sliders and settings, and a recording cannot get another node.
#[component]
pub fn Network() -> impl IntoView {
    let run = use_run();
    let view = run.view(Refresh::Event, |session| network_view(session.world()));
    let source = run.view(Refresh::Event, PageSession::source);
    let has_unknown_cuts = run.view(Refresh::Event, PageSession::has_unknown_cuts);
    let is_simulated = move || source.get() == RunSource::Simulation;
    view! {
        <div class="network">
            <Show when=is_simulated><Settings/></Show>
            <section class="sliders">
                <h2>"All links, from now on"</h2>
                <Show when=is_simulated><LinkSliders link=None values=Signal::derive(move || view.read().links)/></Show>
                <p class="note">{move || if has_unknown_cuts.get() { UNKNOWN_CUTS.to_owned() } else { exceptions(&view.read()) }}</p>
                <p class="note" hidden=is_simulated>
                    {explained("The latencies, losses and timers of real nodes are not known here, and cannot be set.")}
                </p>
                <p class="note">"To " <Term id="partition"/> " the network, draw a line across the stage. A right click or a tap selects a link, and a tap also cuts it."</p>
                <Show when=move || source.get() != RunSource::Recording><AddNode next=Signal::derive(move || view.read().nodes)/></Show>
            </section>
        </div>
    }
}

/// A button that creates a node and adds it to the cluster.
#[component]
fn AddNode(next: Signal<u32>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let is_full = move || next.get() >= NODES_MAX;
    let add = move |_| {
        dispatcher.send(ClusterMsg::Member { node: next.get_untracked(), change: MemberChange::Add })
    };
    view! { <button disabled=is_full on:click=add>{move || sentence(format!("Add node-{}", next.get()))}</button> }
}

/// Says how many links are cut, or have settings that differ from the sliders.
fn exceptions(view: &NetworkView) -> String {
    let cut = match view.cut_links {
        0 => "No link is cut.".to_owned(),
        1 => "1 direction is cut.".to_owned(),
        cut => format!("{cut} directions are cut."),
    };
    match view.special_links {
        0 => cut,
        1 => format!("{cut} 1 direction has settings of its own."),
        special => format!("{cut} {special} directions have settings of their own."),
    }
}
