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
    Menu,
    Help,
    Close,
    Undo,
    Redo,
    Split,
    Draw,
    Heal,
    WhatIf,
    Break,
    Request,
    More,
    Back,
    Skip,
    Hint,
    Deliver,
    Panels,
}

/// An icon in the colour of the surrounding text. Screen readers ignore it, so its button needs a name.
#[component]
pub fn Icon(glyph: Glyph) -> impl IntoView {
    let (is_filled, path) = match glyph {
        Glyph::Play => (true, "M5 3l9 5-9 5z"),
        Glyph::Pause => (true, "M4 3h3v10H4zM9 3h3v10H9z"),
        Glyph::StepForward => (true, "M3 3l7 5-7 5zM11 3h2v10h-2z"),
        Glyph::StepBack => (true, "M13 3l-7 5 7 5zM3 3h2v10H3z"),
        Glyph::Menu => (false, "M2.5 4h11M2.5 8h11M2.5 12h11"),
        Glyph::Help => (false, "M8 1.2a6.8 6.8 0 1 0 .01 0M6.1 6.3A1.9 1.9 0 1 1 8 8.2V9M8 11.4v.1"),
        Glyph::Close => (false, "M4 4l8 8M12 4l-8 8"),
        Glyph::Undo => (false, "M5.5 3l-3 3.2 3 3.2M2.5 6.2h7.7a3.3 3.3 0 0 1 0 6.6H8"),
        Glyph::Redo => (false, "M10.5 3l3 3.2-3 3.2M13.5 6.2H5.8a3.3 3.3 0 0 0 0 6.6H8"),
        Glyph::Split => (false, "M1 8h3.5M11.5 8H15M9.5 2L7 6.7l2 2.6L6.5 14"),
        Glyph::Draw => (false, "M2.5 13.5l.8-3.3L11 2.5 13.5 5l-7.7 7.7zM9.5 4L12 6.5"),
        Glyph::Heal => (false, "M5 8h6M1 8a2 2 0 1 0 4 0 2 2 0 0 0-4 0M11 8a2 2 0 1 0 4 0 2 2 0 0 0-4 0"),
        Glyph::WhatIf => (false, "M2 8h4l3.5-4H14M6 8l3.5 4H14"),
        Glyph::Break => (false, "M9 1.5L3 9.5h4.5l-.5 5 6-8H8.5z"),
        Glyph::Request => (false, "M2.5 3l12 5-12 5 2-5zM4.5 8H9"),
        Glyph::More => (false, "M2.7 8h.6M7.7 8h.6M12.7 8h.6"),
        Glyph::Back => (false, "M10 3L5 8l5 5"),
        Glyph::Skip => (false, "M3.5 3.5L8 8l-4.5 4.5M8.5 3.5L13 8l-4.5 4.5"),
        Glyph::Hint => (false, "M6.5 14h3M6 11.5v-2a4 4 0 1 1 4 0v2z"),
        Glyph::Deliver => (false, "M2 3.5h12v9H2zM2 4.5L8 9l6-4.5"),
        Glyph::Panels => (false, "M2 3h12v10H2zM8 3v10M8 8h6"),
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

/// The content of a button with the class `tool`: an icon above a short label.
pub fn tool_face(glyph: Glyph, label: &'static str) -> AnyView {
    view! { <Icon glyph/><span>{label}</span> }.into_any()
}
