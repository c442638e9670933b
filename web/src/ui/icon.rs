//! The page's icons. They are SVG drawings, so that they look the same on every system.

use leptos::prelude::*;

/// The icons of buttons, by what the buttons do or show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Glyph {
    Play,
    Pause,
    /// Moves to the next event.
    StepForward,
    /// Moves back before the last event.
    StepBack,
    /// Restarts the scenario.
    Again,
    /// Switches to the layout for projectors.
    Projector,
    /// Opens the share dialog.
    Share,
    /// Opens the menu of languages.
    Language,
}

/// An icon in the colour of the surrounding text. Screen readers ignore it, so its button needs a name.
#[component]
pub fn Icon(glyph: Glyph) -> impl IntoView {
    let (is_filled, path) = match glyph {
        Glyph::Play => (true, "M5 3l9 5-9 5z"),
        Glyph::Pause => (true, "M4 3h3v10H4zM9 3h3v10H9z"),
        Glyph::StepForward => (true, "M3 3l7 5-7 5zM11 3h2v10h-2z"),
        Glyph::StepBack => (true, "M13 3l-7 5 7 5zM3 3h2v10H3z"),
        Glyph::Again => (false, "M13 8a5 5 0 1 1-1.6-3.7M13 2v3h-3"),
        Glyph::Projector => (false, "M1.5 2.5h13M2.5 2.5v8h11v-8M8 10.5V13M5.5 14.5L8 12.5l2.5 2"),
        Glyph::Share => (false, "M8 10V2M5 4.5L8 1.5l3 3M5 7H3v7h10V7h-2"),
        Glyph::Language => (
            false,
            "M1 3.5h8M5 1.5v2M7.5 3.5C7 7 4.5 9.5 1.5 10.5M2.8 5.5C3.5 7.5 5 9 7 10M8.5 14.5l3.2-8 3.2 8M9.6 12h4.2",
        ),
    };
    view! {
        <svg class="icon" class:icon-fill=is_filled viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
            <path d=path fill-rule="evenodd"></path>
        </svg>
    }
}
