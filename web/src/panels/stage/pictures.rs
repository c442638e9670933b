//! The pictures around the servers: sides, clients and badges, and the logs of a saved picture.

use leptos::prelude::*;
use mini_raft_presenter::panels::stage::figure::{Figure, Picture};
use mini_raft_presenter::panels::stage::slide::slide_logs;

use crate::state::{Refresh, use_run, use_shared};
use crate::ui::{For, named};

/// A layer of pictures. A picture is replaced when it changes.
#[component]
pub(super) fn Pictures(pictures: Signal<Vec<Picture>>) -> impl IntoView {
    view! { <g class="pictures"><For each=move || pictures.get() key=Picture::clone children=picture/></g> }
}

/// The logs for a saved picture of the stage.
#[component]
pub fn SlideLogs() -> impl IntoView {
    let shared = use_shared();
    let logs = use_run().view(Refresh::Event, move |session| {
        slide_logs(session, &shared.scene.read(), &shared.what_if.read().safe)
    });
    view! {
        <svg class="slide-logs" width=move || logs.read().size.0 height=move || logs.read().size.1>
            <Pictures pictures=Signal::derive(move || logs.get().pictures)/>
        </svg>
    }
}

/// Draws a picture as a group of paths and texts. If it has a sentence, screen readers read that.
pub fn picture(picture: Picture) -> impl IntoView {
    let sentence = Some(named(&picture.sentence)).filter(|sentence| !sentence.is_empty());
    let role = sentence.as_ref().map(|_| "img");
    view! {
        <g
            role=role
            aria-label=sentence
            data-picture=picture.kind.name()
            data-client=picture.client
            data-hue=picture.hue
            transform=picture.transform
        >
            {picture.figures.into_iter().map(figure).collect_view()}
        </g>
    }
}

fn figure(figure: Figure) -> AnyView {
    match figure {
        Figure::Path(class, path) => view! { <path class=class d=path></path> }.into_any(),
        // A translation would not fit the box, and could change a value.
        Figure::Text { class, words, transform, size } => {
            view! { <text translate="no" class=class transform=transform font-size=size>{words}</text> }
                .into_any()
        }
    }
}
