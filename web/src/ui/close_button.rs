//! The button that closes a popover.

use crate::ui::{Glyph, Icon};
use leptos::prelude::*;
use mini_raft_presenter::t;

/// Closes a popover. Every popover needs this button, because before iOS 18.3, a touch outside does not close it.
#[component]
pub fn CloseButton(
    /// The id of the popover.
    popover: &'static str,
) -> impl IntoView {
    view! {
        <button
            class="square"
            type="button"
            popovertarget=popover
            popovertargetaction="hide"
            aria-label=t!("Close")
        >
            <Icon glyph=Glyph::Close/>
        </button>
    }
}
