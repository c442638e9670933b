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
    let slider = |(position, (name, scale)): (usize, (Phrase, SliderScale))| {
        let change = move |value: f64| {
            let [least, most, ..] = values.get_untracked();
            let update = NetworkUpdate { link, ..NetworkUpdate::default() };
            dispatcher.send(ClusterMsg::Network(match position {
                // If the minimum passes the maximum, or the other way round, both get the new value.
                0 => NetworkUpdate { latency_ms: Some((value, most.max(value))), ..update },
                1 => NetworkUpdate { latency_ms: Some((least.min(value), value)), ..update },
                2 => NetworkUpdate { loss: Some(value), ..update },
                _ => NetworkUpdate { duplicate: Some(value), ..update },
            }));
        };
        view! { <Slider name=name.get() scale value=Signal::derive(move || values.read()[position]) on_change=change/> }
    };
    SLIDERS.into_iter().enumerate().map(slider).collect_view()
}
