//! The note below the logs.

use leptos::prelude::*;
use mini_raft_presenter::msg::PageView;
use mini_raft_presenter::panels::stage::note::{Rank, Report, note};
use mini_raft_presenter::text::sentences;

use crate::state::{use_preferences, use_shared};
use crate::ui::{For, sentence};

/// The length of a line on a phone and in a wider window, in multiples of the font's size.
const LINE: (f64, f64) = (21.5, 28.0);

/// Screen readers get its sentences on the stage.
#[component]
pub(super) fn Note() -> impl IntoView {
    let (scene, view) = (use_shared().scene, use_preferences().view);
    let reports = Memo::new(move |_| {
        // A card gives way to a longer note. Elsewhere, that would move what stands below it.
        let lines = if view.get() == PageView::Learn { 3.0 } else { 2.0 };
        scene.with(|scene| note(scene, lines * if scene.geometry.is_narrow() { LINE.0 } else { LINE.1 }))
    });
    view! { <p class="stage-note" aria-hidden="true"><For each=move || reports.get() key=Report::clone children=report/></p> }
}

fn report(report: Report) -> impl IntoView {
    let bar = |(words, left): (String, u8)| view! { <span class="lease" style=("--left", format!("{left}%"))>{words}</span> };
    view! {
        <span data-wrong={report.rank == Rank::Wrong}>
            <b>{sentence(&report.sentences[0])}</b> " " {sentence(sentences(&report.sentences[1..]))} " "
            {report.bars.into_iter().map(bar).collect_view()}
        </span>
    }
}
