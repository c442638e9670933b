//! Observes the size of an element.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use leptos::prelude::{on_cleanup, request_animation_frame};
use send_wrapper::SendWrapper;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::js_sys::Array;
use web_sys::{Element, ResizeObserver};

/// Receives a width and a height.
type OnResize = Rc<dyn Fn(f64, f64)>;

thread_local! {
    /// One observer serves all elements, so that all are measured before anything changes. With one for each, the
    /// views would update after each size, and the browser would lay the page out again for the next.
    static OBSERVER: Option<ResizeObserver> = {
        let callback = Closure::<dyn Fn(JsValue, ResizeObserver)>::new(|entries, _| report_sizes(entries));
        ResizeObserver::new(callback.into_js_value().unchecked_ref()).ok()
    };
    static WATCHED: RefCell<Vec<(Element, OnResize)>> = const { RefCell::new(Vec::new()) };
}

#[wasm_bindgen]
extern "C" {
    type ResizeObserverEntry;
    #[wasm_bindgen(method, getter)]
    fn target(this: &ResizeObserverEntry) -> Element;
}

/// Calls `changed` with the width and height of an element when it is first drawn and whenever they change, as in
/// `<div use:watch_size=changed>`.
pub fn watch_size(element: Element, changed: impl Fn(f64, f64) + 'static) {
    watch(element, Rc::new(changed));
}

/// It is not generic, so that the compiler does not repeat it for each caller.
fn watch(element: Element, changed: OnResize) {
    // Without an observer, the caller keeps the size that it assumed at first.
    let Some(observer) = OBSERVER.with(Clone::clone) else { return };
    // An element that is observed already would not report its size to the new caller.
    observer.unobserve(&element);
    observer.observe(&element);
    WATCHED.with_borrow_mut(|watched| watched.push((element.clone(), changed.clone())));
    let watch = SendWrapper::new((observer, element, changed));
    on_cleanup(move || {
        let (observer, element, changed) = watch.take();
        WATCHED.with_borrow_mut(|watched| {
            watched.retain(|(_, other)| !Rc::ptr_eq(other, &changed));
            // A view that is built again may have taken over the element.
            if watched.iter().all(|(other, _)| *other != element) {
                observer.unobserve(&element);
            }
        });
    });
}

fn report_sizes(entries: JsValue) {
    let mut reports = Vec::new();
    for entry in entries.unchecked_into::<Array>().iter() {
        let target = entry.unchecked_into::<ResizeObserverEntry>().target();
        WATCHED.with_borrow(|watched| {
            for (_, changed) in watched.iter().filter(|(element, _)| *element == target) {
                reports.push((changed.clone(), target.get_bounding_client_rect()));
            }
        });
    }
    for (changed, size) in reports {
        changed(size.width(), size.height());
    }
}

/// Calls `changed` in the frame after the size of an element has changed, and does not watch it until then.
///
/// This is for an element around measured parts. They may resize it again in the same frame, and the browser reports
/// that as an error if the element is still watched.
pub(super) fn after_resize(element: Element, changed: impl Fn() + Copy + 'static) {
    let watched = element.clone();
    let last_size = Rc::new(Cell::new(None));
    let callback = Closure::<dyn Fn(JsValue, ResizeObserver)>::new(move |_, observer: ResizeObserver| {
        let rectangle = watched.get_bounding_client_rect();
        let size = Some((rectangle.width(), rectangle.height()));
        // Each start of the observer reports the size, even if it is the same.
        if last_size.replace(size) == size {
            return;
        }
        observer.disconnect();
        let watched = watched.clone();
        let while_mounted = Rc::downgrade(&last_size);
        request_animation_frame(move || {
            if while_mounted.upgrade().is_some() {
                observer.observe(&watched);
                changed();
            }
        });
    });
    let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) else { return };
    observer.observe(&element);
    let watch = SendWrapper::new((observer, callback));
    on_cleanup(move || watch.take().0.disconnect());
}
