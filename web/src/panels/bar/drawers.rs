//! A narrow window has no room for all controls, so two groups are hidden in *drawers*. The button *Request* opens the
//! form for client requests, and the button *More* opens the controls that are seldom used.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::session::{Leads, PageSession};
use mini_raft_presenter::t;
use web_sys::Event;

use crate::browser;
use crate::state::{Refresh, effect, use_run, use_shared};
use crate::ui::{Glyph, tool_face};

/// Which drawers are open. Using *More* never closes it, because a second tap would hit what lies below.
#[derive(Clone, Copy)]
pub struct Drawers {
    form: RwSignal<bool>,
    controls: RwSignal<bool>,
}

impl Drawers {
    /// The open form hides the progress of a request and the remarks of a lesson. So sending a request closes it, and
    /// so does the lesson's next page.
    pub(crate) fn new() -> Drawers {
        let run = use_run();
        let form = RwSignal::new(false);
        let sent_requests = run.view(Refresh::Event, PageSession::sent_requests);
        let page = run.view(Refresh::Event, |session| {
            session.course.open().map(|open| (open.title().to_owned(), open.attempt.position()))
        });
        effect(move || {
            sent_requests.with(|_| ());
            page.with(|_| ());
            if form.get_untracked() {
                form.set(false);
                browser::reveal_stage();
            }
        });
        Drawers { form, controls: RwSignal::new(false) }
    }

    /// Returns the value of `data-drawer`.
    pub fn names(self) -> Option<&'static str> {
        match (self.form.get(), self.controls.get()) {
            (true, true) => Some("form controls"),
            (true, false) => Some("form"),
            (false, true) => Some("controls"),
            (false, false) => None,
        }
    }

    /// Closes *More* when the user turns to the rest of the page, to the main button, or to a rule of *Break it*.
    pub fn close_after_click(self, click: &Event) {
        let turns_away = browser::is_inside(click, ".top, .run, .primary, [data-rule]")
            && !browser::is_inside(click, ".requests");
        if self.controls.get_untracked() && turns_away {
            self.controls.set(false);
        }
    }

    /// Closes *More*, or else the form, and gives the focus back to its button.
    pub fn close(self) {
        if self.controls.get_untracked() {
            browser::focus(".opens-controls");
            self.controls.set(false);
        } else if self.form.get_untracked() {
            browser::focus(".opens-form");
            self.form.set(false);
        }
    }
}

/// The tools that open and close the two drawers. *Request* is highlighted while a lesson introduces a part of the form.
#[component]
pub(super) fn DrawerButtons(drawers: Drawers) -> impl IntoView {
    let shared = use_shared();
    let Drawers { form, controls } = drawers;
    let toggle_form = move |_| {
        form.set(!form.get_untracked());
        // A field would bring up the phone's keyboard, which most requests do not need.
        if form.get_untracked() {
            browser::focus_once_drawn(".request [type=submit]");
        }
    };
    let introduces_form = move || {
        [Part::Requests, Part::Reads, Part::RequestOptions].into_iter().any(|part| shared.highlights(part))
    };
    view! {
        <button
            class="tool drawer-open opens-form"
            class:highlighted=introduces_form
            // A lesson has the form only where the student needs it.
            class:rare=move || !shared.is_led_by(Leads::Visitor) && !shared.is_led_by(Leads::Lesson)
            type="button"
            hidden=move || !shared.has_form.get()
            aria-expanded=move || form.get().to_string()
            on:click=toggle_form
        >
            // Translators: a tool of the bar has room for eight Latin letters. This one opens the form.
            {tool_face(Glyph::Request, t!("tool" => "Request"))}
        </button>
        <button
            class="tool drawer-open opens-controls"
            type="button"
            aria-label=t!("More controls")
            aria-expanded=move || controls.get().to_string()
            on:click=move |_| controls.set(!controls.get_untracked())
        >
            {tool_face(Glyph::More, t!("tool" => "More"))}
        </button>
    }
}
