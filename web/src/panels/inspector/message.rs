//! What the selected message carries, and what it will do.

use leptos::prelude::*;
use mini_raft_presenter::panels::inspector::view::{Forecast, MessageDetails, message_details};
use mini_raft_presenter::t;

use crate::panels::by_hand::checked_lines;
use crate::state::{Refresh, use_run};
use crate::ui::sentence;

/// The selected message in Play, which has no inspector.
#[component]
pub fn SelectedMessage() -> impl IntoView {
    let details = use_run().view(Refresh::Event, message_details);
    move || details.get().map(details_box)
}

fn details_box(MessageDetails { fields, forecast, summary }: MessageDetails) -> AnyView {
    let fields = fields
        .into_iter()
        .map(|(name, value)| view! { <div><dt>{name}</dt><dd>{sentence(value)}</dd></div> });
    view! {
        <section class="message-details" aria-label=t!("What does this message say?")>
            {forecast.map_or_else(|| paragraph(summary), forecast_box)}
            <dl translate="no">{fields.collect_view()}</dl>
        </section>
    }
    .into_any()
}

pub(super) fn forecast_box(forecast: Forecast) -> AnyView {
    match forecast {
        Forecast::Unread(reason) => paragraph(reason),
        Forecast::Checks(checks) => {
            let title = sentence(&checks.title);
            let outcome = sentence(&checks.outcome);
            view! { <div class="box forecast"><h2>{title}</h2>{checked_lines(checks)}<p id="message-outcome">{outcome}</p></div> }
                .into_any()
        }
    }
}

fn paragraph(words: String) -> AnyView {
    view! { <p class="box forecast" id="message-outcome">{sentence(words)}</p> }.into_any()
}
