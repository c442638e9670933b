//! Reminds the student to save the progress as a file.

use leptos::prelude::*;
use mini_raft_presenter::msg::CourseMsg;
use mini_raft_presenter::t;

use crate::state::{use_dispatcher, use_preferences};
use crate::ui::Show;

/// A line with a button, while the browser has not promised to keep the progress. Safari, for one, deletes a site's
/// storage after seven days without a visit.
#[component]
pub(super) fn SaveReminder() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let is_at_risk = use_preferences().progress_at_risk;
    let save = move |_| dispatcher.send(CourseMsg::Save);
    view! {
        <Show when=move || is_at_risk.get()>
            <p class="note">
                {t!("This browser may delete your progress.")} " "
                <button class="link" type="button" on:click=save>{t!("Save it as a file")}</button>
            </p>
        </Show>
    }
}
