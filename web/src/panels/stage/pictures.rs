//! Turns the presenter's `Picture`s, which are lists of paths and texts, into SVG. They show what surrounds the servers
//! on the stage, such as the sides of a partition, clients and badges. They also show the caption and the logs when the
//! user saves the stage as an image.

use leptos::prelude::*;
use mini_raft_presenter::panels::caption::view::without_play_hint;
use mini_raft_presenter::panels::stage::figure::{Figure, Picture};
use mini_raft_presenter::panels::stage::slide::{PICTURE_WIDTH, SlidePart, slide_caption, slide_logs};

use crate::browser;
use crate::state::{Refresh, use_run, use_shared};
use crate::ui::{For, named};

/// A layer of pictures. A picture is replaced when it changes.
#[component]
pub(super) fn Pictures(pictures: Signal<Vec<Picture>>) -> impl IntoView {
    view! { <g class="pictures"><For each=move || pictures.get() key=Picture::clone children=picture/></g> }
}

/// What stands below the stage in a saved picture: the words that the page shows now, and the logs.
#[component]
pub fn BelowSavedStage() -> impl IntoView {
    let shared = use_shared();
    let caption = slide_caption(&without_play_hint(&browser::words_of_stage()));
    let logs = use_run()
        .view(Refresh::Event, move |session| slide_logs(session, PICTURE_WIDTH, &shared.what_if.read().safe));
    view! { {slide_part(caption)} {move || slide_part(logs.get())} }
}

fn slide_part(SlidePart { size: (width, height), pictures }: SlidePart) -> impl IntoView {
    view! { <svg class="slide-logs" width=width height=height><Pictures pictures=Signal::stored(pictures)/></svg> }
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
            data-copy=picture.copy_of.map(|server| server.to_string())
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
