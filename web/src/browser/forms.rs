//! Submits the page's forms. They never leave the page, but in a frame whose sandbox lacks `allow-forms` the browser
//! would not even send their event.

use leptos::ev;
use leptos::prelude::window_event_listener;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlButtonElement, HtmlFormElement, MouseEvent};

use super::is_in_frame;

/// In a frame, a click on a submit button sends `submit` to its valid form. Enter in a field clicks that button.
pub fn submit_forms() {
    if !is_in_frame() {
        return;
    }
    window_event_listener(ev::click, |click| {
        let Some(form) = submitted_by(&click) else { return };
        click.prevent_default();
        if let Ok(submit) = Event::new("submit")
            && (form.no_validate() || form.report_validity())
        {
            let _ = form.dispatch_event(&submit);
        }
    });
}

fn submitted_by(click: &MouseEvent) -> Option<HtmlFormElement> {
    if click.default_prevented() {
        return None;
    }
    let button = click.target()?.dyn_ref::<Element>()?.closest("button[type=submit]").ok()??;
    button.unchecked_into::<HtmlButtonElement>().form()
}
