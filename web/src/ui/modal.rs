//! A dialog that covers the page while it is open.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::t;
use web_sys::MouseEvent;

use super::english::stays_english;
use crate::state::effect;

/// Returns the node of a dialog that opens and closes with `is_open`.
pub fn dialog_while(is_open: impl Fn() -> bool + 'static) -> NodeRef<html::Dialog> {
    let dialog = NodeRef::<html::Dialog>::new();
    effect(move || {
        let wanted = is_open();
        let Some(dialog) = dialog.get() else { return };
        if wanted && !dialog.open() {
            // This fails only if the dialog is not in the document.
            let _ = dialog.show_modal();
        } else if !wanted && dialog.open() {
            dialog.close();
        }
    });
    dialog
}

/// Whether a dialog's click event comes from its backdrop. Such a click has the dialog itself as its target. All other
/// elements are in the box inside.
pub fn is_on_backdrop(event: &MouseEvent) -> bool {
    event.target() == event.current_target()
}

/// A dialog that is open while `open` is true. Its content is rebuilt each time it opens.
#[component]
pub fn Modal(
    /// The id of the dialog.
    name: &'static str,
    title: &'static str,
    /// Whether the dialog is open.
    open: RwSignal<bool>,
    /// What follows the content. It is in the document even while the dialog is closed.
    #[prop(optional)]
    footer: Option<AnyView>,
    children: ChildrenFn,
) -> impl IntoView {
    let dialog = dialog_while(move || open.get());
    let title_id = format!("{name}-title");
    let labelled_by = title_id.clone();
    let click = move |event: MouseEvent| {
        if is_on_backdrop(&event) {
            open.set(false);
        }
    };
    view! {
        <dialog
            class="help"
            id=name
            lang=stays_english().then_some("en")
            aria-labelledby=labelled_by
            node_ref=dialog
            on:close=move |_| open.set(false)
            on:click=click
        >
            <div class="help-box">
                <header role="none">
                    <h2 id=title_id>{title}</h2>
                    <button class="square" type="button" aria-label=t!("Close") on:click=move |_| open.set(false)>
                        "✕"
                    </button>
                </header>
                <Show when=move || open.get()>{children()}</Show>
                {footer}
            </div>
        </dialog>
    }
}
