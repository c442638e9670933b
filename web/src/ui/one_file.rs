//! The button that saves the whole page as one HTML file, for people who cannot open a link to it, and the warning that
//! a link will not work for others.

use leptos::prelude::*;
use leptos::task::spawn_local;
use mini_raft_presenter::links::address::works_for_others;
use mini_raft_presenter::session::PageFile;
use mini_raft_presenter::{t, text};

use crate::browser;

/// The row that saves the page as one file. `about` says what the file is good for.
#[component]
pub fn SaveOneFile(
    file: Signal<PageFile>,
    #[prop(into)] about: Signal<String>,
    #[prop(optional)] is_primary: bool,
) -> impl IntoView {
    let status = RwSignal::new(String::new());
    let is_busy = RwSignal::new(false);
    let save = move |_| {
        if is_busy.get_untracked() {
            return;
        }
        is_busy.set(true);
        status.set(text::share::PACKING.to_string());
        let PageFile { name, title, link } = file.get_untracked();
        // The words are translated here, because the task below cannot see whether the button is inside `InEnglish`.
        let done = text::share::saved_as(&name, browser::is_in_frame());
        let failed = text::share::PARTS_MISSING.to_string();
        spawn_local(async move {
            let result = browser::save_page(&name, &title, &link).await;
            // The dialog may be closed meanwhile.
            status.try_set(result.map_or(failed, |()| done));
            is_busy.try_set(false);
        });
    };
    view! {
        <p class="setting">
            <span>{t!("The whole page as one file")}<small>{about}</small></span>
            <button class:primary=is_primary type="button" on:click=save>{t!("Save as one file")}</button>
            <span class="note" role="status">{status}</span>
        </p>
    }
}

/// A warning beside a link to this page, if other people cannot open it.
#[component]
pub fn LocalLinkWarning() -> impl IntoView {
    (!works_for_others(&browser::address()))
        .then(|| view! { <p class="box warning">{text::share::LOCAL_LINK.get()}</p> })
}
