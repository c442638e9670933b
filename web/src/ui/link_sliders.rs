//! The sliders for the settings of links.

use leptos::prelude::*;
use mini_raft_presenter::i18n::Phrase;
use mini_raft_presenter::msg::{ClusterMsg, NetworkUpdate};
use mini_raft_presenter::phrase;

use super::{Slider, SliderScale};
use crate::state::use_dispatcher;

/// The names and scales of the sliders, in their order on the page.
const SLIDERS: [(Phrase, SliderScale); 4] = [
    (phrase!("Least latency"), SliderScale::LatencyMs),
    (phrase!("Greatest latency"), SliderScale::LatencyMs),
    (phrase!("Loss"), SliderScale::Share),
    (phrase!("Duplication"), SliderScale::Share),
];

/// Sliders for the latency, the loss and the duplication of messages.
#[component]
pub fn LinkSliders(
    /// The sender and the receiver of the link direction that the sliders change. `None` changes all links.
    link: Option<(u32, u32)>,
    /// The current values, in the order of the sliders.
    #[prop(into)]
    values: Signal<[f64; 4]>,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let sliders = SLIDERS.into_iter().enumerate().map(|(position, (name, scale))| {
        let change = move |value: f64| {
            let update = slider_update(position, value, values.get_untracked());
            dispatcher.send(ClusterMsg::Network(NetworkUpdate { link, ..update }));
        };
        view! { <Slider name=name.get() scale value=Signal::derive(move || values.read()[position]) on_change=change/> }
    });
    sliders.collect_view()
}

/// Returns what changes when the slider at this position in [`SLIDERS`] moves to `value`.
fn slider_update(position: usize, value: f64, current: [f64; 4]) -> NetworkUpdate {
    let [least, most, ..] = current;
    let update = NetworkUpdate::default();
    match position {
        // If the minimum passes the maximum, or the other way round, both get the new value.
        0 => NetworkUpdate { latency_ms: Some((value, most.max(value))), ..update },
        1 => NetworkUpdate { latency_ms: Some((least.min(value), value)), ..update },
        2 => NetworkUpdate { loss: Some(value), ..update },
        _ => NetworkUpdate { duplicate: Some(value), ..update },
    }
}
