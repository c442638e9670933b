//! On a phone, the form for requests and the rarer controls wait behind two buttons. `style/phone.css` shows them.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::t;
use web_sys::Event;

use crate::browser;
use crate::state::use_shared;
use crate::ui::target_of;

/// What a button opens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Drawer {
    Form,
    Controls,
}

/// The drawer that is open.
#[derive(Clone, Copy, Default)]
pub struct OpenDrawer(RwSignal<Option<Drawer>>);

impl OpenDrawer {
    /// Returns the value of `data-drawer`.
    pub fn name(self) -> Option<&'static str> {
        self.0.get().map(|drawer| match drawer {
            Drawer::Form => "form",
            Drawer::Controls => "controls",
        })
    }

    /// Closes the drawer, unless this click is on something that one uses several times.
    pub fn close_after_click(self, click: &Event) {
        if self.0.get_untracked().is_none() {
            return;
        }
        let keeps_open = ".drawer-open, .requests, .playback, .timeline";
        let control = target_of(click).and_then(|target| target.closest(keeps_open).ok().flatten());
        if control.is_none() {
            self.0.set(None);
        }
    }

    /// Closes the drawer, and gives the focus back to its button.
    pub fn close(self) {
        if self.0.get_untracked().is_some() {
            browser::focus(".drawer-open[aria-expanded=true]");
            self.0.set(None);
        }
    }
}

/// The buttons that open and close the two drawers. The form's button is highlighted while a lesson introduces
/// a part of the form.
#[component]
pub fn DrawerButtons(open: OpenDrawer) -> impl IntoView {
    let shared = use_shared();
    let is_open = move |drawer| move || (open.0.get() == Some(drawer)).to_string();
    let toggle =
        move |drawer| open.0.update(|open| *open = if *open == Some(drawer) { None } else { Some(drawer) });
    let toggle_form = move |_| {
        toggle(Drawer::Form);
        // A field would bring up the phone's keyboard, which most requests do not need.
        if open.0.get_untracked().is_some() {
            browser::focus_once_drawn(".request [type=submit]");
        }
    };
    let introduces_form = move || {
        [Part::Requests, Part::Reads, Part::RequestOptions].into_iter().any(|part| shared.highlights(part))
    };
    view! {
        <button
            class="drawer-open"
            type="button"
            aria-label=t!("More controls")
            aria-expanded=is_open(Drawer::Controls)
            on:click=move |_| toggle(Drawer::Controls)
        >
            "···"
        </button>
        <Show when=move || shared.has_form.get()>
            <button class="drawer-open opens-form" class:highlighted=introduces_form type="button" aria-expanded=is_open(Drawer::Form) on:click=toggle_form>
                // Translators: opens the form for requests on a phone. There is room for eight Latin letters.
                {t!("Send …")}
            </button>
        </Show>
    }
}
