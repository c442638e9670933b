//! The panels of a message log: the card with its findings, the diagram, the story, and one line of the file.

mod findings;
mod line;

use leptos::prelude::*;

pub use self::findings::Findings;
pub use self::line::Line;
use super::diagram::Diagram;
use super::events::Story;
use crate::ui::{EnglishNote, InEnglish, Show};

/// Takes the place of the laboratory's tabs, which show what happens inside the servers. The story opens in place of
/// the diagram.
#[component]
pub fn MessageLogSide() -> impl IntoView {
    let is_story_open = RwSignal::new(false);
    view! {
        <aside class="side message-log-side" lang="en" aria-label="Messages">
            <EnglishNote/>
            <Show when=move || !is_story_open.get()><Diagram/></Show>
            <details class="log-story" on:toggle=move |_| is_story_open.update(|is_open| *is_open = !*is_open)>
                <summary>"Story"</summary>
                <Show when=move || is_story_open.get()><InEnglish><Story/></InEnglish></Show>
            </details>
        </aside>
    }
}
