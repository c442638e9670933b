//! The basis for tests of components: an element in the document, and the contexts that components need.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use js_sys::{Array, Function, Object, Reflect, global};
use leptos::mount::mount_to;
use leptos::prelude::{IntoView, RwSignal, document, provide_context};
use mini_raft_presenter::session::PageSession;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, HtmlElement};

use crate::browser::Connection;
use crate::state::{Dialogs, Dispatcher, Preferences, RunHandle, SharedViews};

// This holds for all tests of the library.
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

/// A mounted view, and the `Msg`s that it sends.
pub(crate) struct Mounted {
    pub(crate) root: Element,
    pub(crate) dispatcher: Dispatcher,
}

impl Mounted {
    /// Mounts a view with new contexts. It stays mounted until the `Mounted` is dropped.
    pub(crate) fn new<V: IntoView + 'static>(view: impl FnOnce() -> V + 'static) -> Mounted {
        let root = document().create_element("div").expect("a div");
        document().body().expect("a body").append_child(&root).expect("it is put there");
        let dispatcher = Rc::new(Cell::new(None));
        let sent = dispatcher.clone();
        let mounted = mount_to(root.clone().unchecked_into(), move || {
            let dispatcher = Dispatcher::default();
            sent.set(Some(dispatcher));
            provide_context(dispatcher);
            provide_context(Connection::new(RwSignal::new(None), dispatcher));
            let (run, prefs) = (RunHandle::new(PageSession::new(1.0)), Preferences::default());
            provide_context(run);
            provide_context(prefs);
            provide_context(Dialogs::default());
            provide_context(SharedViews::new(run, prefs));
            view()
        });
        mounted.forget();
        Mounted { root, dispatcher: dispatcher.get().expect("it was just made") }
    }

    /// Returns the first element that matches the selector.
    pub(crate) fn find(&self, selector: &str) -> Element {
        let found = self.root.query_selector(selector).expect("a selector");
        found.unwrap_or_else(|| panic!("no {selector} in {}", self.root.inner_html()))
    }

    /// Returns all elements that match the selector, in document order.
    pub(crate) fn all(&self, selector: &str) -> Vec<Element> {
        let found = self.root.query_selector_all(selector).expect("a selector");
        (0..found.length()).filter_map(|at| found.get(at)?.dyn_into().ok()).collect()
    }

    /// Returns the number of elements that match the selector.
    pub(crate) fn count(&self, selector: &str) -> usize {
        self.all(selector).len()
    }

    pub(crate) fn button(&self, name: &str) -> HtmlElement {
        let named = |element: &HtmlElement| {
            element.get_attribute("aria-label").or_else(|| element.text_content()).as_deref().map(str::trim)
                == Some(name)
        };
        self.all("button")
            .into_iter()
            .filter_map(|button| button.dyn_into().ok())
            .find(named)
            .unwrap_or_else(|| panic!("no button {name} in {}", self.root.inner_html()))
    }

    /// Clicks an element once, as a pointer does.
    pub(crate) fn click_by_pointer(&self, selector: &str) {
        dispatch(&self.find(selector), "MouseEvent", "click", &[("detail", 1.into())]);
    }

    /// Clicks an element, as a key press does.
    pub(crate) fn click(&self, selector: &str) {
        dispatch(&self.find(selector), "MouseEvent", "click", &[]);
    }

    /// Sends an event with this name to an element.
    pub(crate) fn send(&self, selector: &str, name: &str) {
        send(&self.find(selector), name);
    }

    /// Presses a key on an element.
    pub(crate) fn press(&self, selector: &str, key: &str) {
        dispatch(&self.find(selector), "KeyboardEvent", "keydown", &[("key", key.into())]);
    }
}

impl Drop for Mounted {
    /// Removes the view from the document, because an open dialog would keep the focus during the next test.
    fn drop(&mut self) {
        self.root.remove();
    }
}

/// Sends an event that bubbles and can be prevented, like a real one. In web-sys, the parameters of the constructors
/// need features that the page does not use.
fn dispatch(element: &Element, class: &str, name: &str, fields: &[(&str, JsValue)]) {
    let init = Object::new();
    for (field, value) in fields.iter().chain(&[("bubbles", JsValue::TRUE), ("cancelable", JsValue::TRUE)]) {
        Reflect::set(&init, &JsValue::from(*field), value).expect("a field");
    }
    let constructor = Reflect::get(&global(), &class.into()).expect("a browser");
    let event = Reflect::construct(constructor.unchecked_ref::<Function>(), &Array::of2(&name.into(), &init));
    element.dispatch_event(event.expect("an event").unchecked_ref()).expect("it is dispatched");
}

/// Sends an event with this name to an element.
pub(crate) fn send(element: &Element, name: &str) {
    let event = web_sys::Event::new(name).expect("an event");
    event.init_event_with_bubbles(name, true);
    element.dispatch_event(&event).expect("it is dispatched");
}

/// Returns an attribute, which must exist.
pub(crate) fn attribute(element: &Element, name: &str) -> String {
    element.get_attribute(name).unwrap_or_else(|| panic!("no {name} on {}", element.outer_html()))
}

/// Waits until changes of signals have reached the document, and the focus has moved. One task may start others, so
/// this waits for a timer, which fires after all of them.
pub(crate) async fn settled() {
    TimeoutFuture::new(0).await;
}
