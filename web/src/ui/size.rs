//! Observes the size of an element.

use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::{on_cleanup, request_animation_frame};
use send_wrapper::SendWrapper;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, ResizeObserver};

/// Calls `changed` with the width and height of an element when it is first drawn and whenever they change, as in
/// `<div use:watch_size=changed>`.
pub fn watch_size(element: Element, changed: impl Fn(f64, f64) + 'static) {
    let watched = element.clone();
    let callback = Closure::<dyn Fn()>::new(move || {
        let size = watched.get_bounding_client_rect();
        changed(size.width(), size.height());
    });
    // Without an observer, the caller keeps the size that it assumed at first.
    let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) else { return };
    observer.observe(&element);
    let watch = SendWrapper::new((observer, callback));
    on_cleanup(move || watch.take().0.disconnect());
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
