//! A dialog that covers the page while it is open.

use leptos::html;
use leptos::prelude::*;
use mini_raft_presenter::t;
use web_sys::{HtmlDialogElement, MouseEvent};

use super::english::stays_english;
use crate::browser;
use crate::state::{Dialog, effect, use_dialogs};
use crate::ui::{Glyph, Icon, Show};

/// Returns the node for the element of this dialog, which opens and closes with it.
pub fn dialog_element(which: Dialog) -> NodeRef<html::Dialog> {
    let dialogs = use_dialogs();
    let dialog = NodeRef::<html::Dialog>::new();
    effect(move || {
        let wanted = dialogs.is_open(which);
        let Some(dialog) = dialog.get() else { return };
        if wanted && !dialog.open() {
            show(&dialog);
        } else if !wanted && dialog.open() {
            dialog.close();
        }
    });
    dialog
}

fn show(dialog: &HtmlDialogElement) {
    // The browser moves the focus into a dialog that opens, unless the dialog is inert.
    dialog.set_inert(!browser::may_take_focus());
    // This fails only if the dialog is not in the document.
    let _ = dialog.show_modal();
    dialog.set_inert(false);
}

/// Recognises a click on the backdrop of a dialog. The click alone does not tell: one that began in the dialog's text and
/// ended beside it looks the same.
#[derive(Clone, Copy, Default)]
pub struct Backdrop {
    has_press: StoredValue<bool>,
}

impl Backdrop {
    /// Notes where a press begins. The dialog must pass on each of them.
    pub fn note_press(self, press: &MouseEvent) {
        self.has_press.set_value(is_on_backdrop(press));
    }

    pub fn is_clicked(self, click: &MouseEvent) -> bool {
        self.has_press.get_value() && is_on_backdrop(click)
    }
}

/// An event on the backdrop has the dialog itself as its target. All other elements are in the box inside.
fn is_on_backdrop(event: &MouseEvent) -> bool {
    event.target() == event.current_target()
}

/// A dialog with a title. Its content is rebuilt each time it opens.
#[component]
pub fn Modal(
    /// The id of the dialog.
    name: &'static str,
    title: &'static str,
    dialog: Dialog,
    /// What follows the content. It is in the document even while the dialog is closed.
    #[prop(optional)]
    footer: Option<AnyView>,
    children: ChildrenFn,
) -> impl IntoView {
    let dialogs = use_dialogs();
    let element = dialog_element(dialog);
    let title_id = format!("{name}-title");
    let labelled_by = title_id.clone();
    let backdrop = Backdrop::default();
    let click = move |event: MouseEvent| {
        if backdrop.is_clicked(&event) {
            dialogs.close();
        }
    };
    view! {
        <dialog
            class="dialog"
            id=name
            lang=stays_english().then_some("en")
            aria-labelledby=labelled_by
            node_ref=element
            on:close=move |_| dialogs.set_open(dialog, false)
            on:pointerdown:capture=move |press| backdrop.note_press(&press)
            on:click=click
        >
            <div class="dialog-box">
                <header role="none">
                    <h2 id=title_id>{title}</h2>
                    <button class="square" type="button" aria-label=t!("Close") on:click=move |_| dialogs.close()>
                        <Icon glyph=Glyph::Close/>
                    </button>
                </header>
                <Show when=move || dialogs.is_open(dialog)>{children()}</Show>
                {footer}
            </div>
        </dialog>
    }
}
