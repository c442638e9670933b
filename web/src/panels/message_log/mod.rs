//! The panels of a message log: the card with its findings, the diagram, and one line of the file.

mod findings;
mod line;

use leptos::prelude::*;

pub use self::findings::Findings;
pub use self::line::Line;
use super::diagram::Diagram;
use crate::ui::EnglishNote;

/// Takes the place of the laboratory's tabs, which show what happens inside the servers.
#[component]
pub fn MessageLogSide() -> impl IntoView {
    view! {
        <aside class="side message-log-side" lang="en" aria-label="Messages">
            <EnglishNote/>
            <Diagram/>
        </aside>
    }
}
