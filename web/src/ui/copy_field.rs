//! A text that can be copied.

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use mini_raft_presenter::t;

use crate::browser;

/// A text to be copied, and the button that does it.
#[component]
pub fn CopyField(
    name: &'static str,
    /// The name of the button.
    button: &'static str,
    /// The height of the field, in lines.
    rows: u32,
    /// Whether its button is the main one of the dialog.
    #[prop(optional, into)]
    is_primary: Signal<bool>,
    text: Signal<String>,
) -> impl IntoView {
    let field = NodeRef::<html::Textarea>::new();
    let status = RwSignal::new(String::new());
    let copy = move |_| {
        let Some(field) = field.get_untracked() else { return };
        // So that screen readers announce the same result again.
        status.set(String::new());
        // The words are translated here, because the task below cannot see whether the field is inside `InEnglish`.
        let done = t!("Copied.");
        let refused = t!("Press Ctrl+C (⌘C) to copy it.");
        spawn_local(async move {
            let result = if browser::copy(&field).await { done } else { refused };
            status.try_set(result.to_owned());
        });
    };
    view! {
        <div class="copy-field">
            <textarea
                class="copied"
                readonly
                spellcheck="false"
                translate="no"
                rows=rows
                aria-label=name
                node_ref=field
                prop:value=move || text.get()
            ></textarea>
            <button class:primary=is_primary type="button" on:click=copy>{button}</button>
            <span class="note" role="status">{status}</span>
        </div>
    }
}
