//! Input methods, with which people compose Chinese or Japanese text.

use leptos::prelude::window;
use wasm_bindgen::JsCast;
use web_sys::{Event, KeyboardEvent};

use super::listen;

/// The `keyCode` of a key that an input method has handled. In Safari, only this marks the key that ends a composition.
const PROCESSED: u32 = 229;

/// Keeps the keys of a composition, such as Enter and Escape, from all key handlers that are added after this call.
pub fn leave_keys_to_input_method() {
    listen(&window(), "keydown", Box::new(stop_if_composing));
}

fn stop_if_composing(event: Event) {
    let Some(key) = event.dyn_ref::<KeyboardEvent>() else { return };
    if key.is_composing() || key.key_code() == PROCESSED {
        event.stop_immediate_propagation();
    }
}
