//! The sliders for the settings of links.

use leptos::prelude::*;
use mini_raft_presenter::i18n::Phrase;
use mini_raft_presenter::msg::{ClusterMsg, NetworkUpdate};
use mini_raft_presenter::panels::network::view::LinkValues;
use mini_raft_presenter::phrase;

use super::{Slider, SliderScale};
use crate::state::use_dispatcher;

/// What a slider changes.
#[derive(Clone, Copy)]
enum LinkSetting {
    LeastLatency,
    GreatestLatency,
    Loss,
    Duplication,
}

/// The sliders with their names and scales, in their order on the page.
const SLIDERS: [(LinkSetting, Phrase, SliderScale); 4] = [
    (LinkSetting::LeastLatency, phrase!("Least latency"), SliderScale::LatencyMs),
    (LinkSetting::GreatestLatency, phrase!("Greatest latency"), SliderScale::LatencyMs),
    (LinkSetting::Loss, phrase!("Loss"), SliderScale::Share),
    (LinkSetting::Duplication, phrase!("Duplication"), SliderScale::Share),
];

/// Sliders for the latency, the loss and the duplication of messages.
#[component]
pub fn LinkSliders(
    /// The sender and the receiver of the link direction that the sliders change. `None` changes all links.
    link: Option<(u32, u32)>,
    #[prop(into)] values: Signal<LinkValues>,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let sliders = SLIDERS.into_iter().map(|(setting, name, scale)| {
        let value = Signal::derive(move || setting.value_in(&values.read()));
        let change = move |value: f64| {
            let update = setting.network_update(value, values.get_untracked());
            dispatcher.send(ClusterMsg::Network(NetworkUpdate { link, ..update }));
        };
        view! { <Slider name=name.get() scale value on_change=change/> }
    });
    sliders.collect_view()
}

impl LinkSetting {
    fn value_in(self, values: &LinkValues) -> f64 {
        match self {
            LinkSetting::LeastLatency => values.latency_ms_min,
            LinkSetting::GreatestLatency => values.latency_ms_max,
            LinkSetting::Loss => values.loss,
            LinkSetting::Duplication => values.duplicate,
        }
    }

    /// Returns what changes when the slider moves to `value`.
    fn network_update(self, value: f64, current: LinkValues) -> NetworkUpdate {
        let mut update = NetworkUpdate::default();
        match self {
            // If the minimum passes the maximum, or the other way round, both get the new value.
            LinkSetting::LeastLatency => update.latency_ms = Some((value, current.latency_ms_max.max(value))),
            LinkSetting::GreatestLatency => {
                update.latency_ms = Some((current.latency_ms_min.min(value), value))
            }
            LinkSetting::Loss => update.loss = Some(value),
            LinkSetting::Duplication => update.duplicate = Some(value),
        }
        update
    }
}
