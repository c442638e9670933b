//! Finds out whether a node of a real cluster serves the page: the headers of its responses name the node.

use js_sys::futures::spawn_local;
use js_sys::{Array, Promise};
use leptos::prelude::*;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{RequestCache, Response};

use crate::browser::http::{header, options};
use crate::browser::{delay, now_ms};

/// Maximum time for which the page waits for the response before it starts, in milliseconds.
const DETECT_TIMEOUT_MS: f64 = 3_000.0;
/// The HTTP status with which `web/offline/sw.js` answers from its cache on a weak network.
const FROM_CACHE: u16 = 203;

#[wasm_bindgen]
extern "C" {
    /// The request for the page's headers that `web/assets/start.js` sends while the program loads.
    #[derive(Clone)]
    type FirstRequest;

    /// There is none if the browser cannot show the page. That script then says why.
    #[wasm_bindgen(thread_local_v2, js_name = firstRequest)]
    static FIRST_REQUEST: Option<FirstRequest>;

    /// The response, or `undefined` if the request fails.
    #[wasm_bindgen(method, getter)]
    fn response(this: &FirstRequest) -> Promise;

    /// When the request was sent, on the clock of [`now_ms`].
    #[wasm_bindgen(method, getter, js_name = sentMs)]
    fn sent_ms(this: &FirstRequest) -> f64;
}

/// The node that serves the page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServingNode {
    pub name: String,
    /// Whether the page can crash, pause and isolate nodes through it.
    pub chaos: bool,
}

/// Calls `then` once it is known whether a node serves the page, at the latest three seconds after the request. A later
/// response changes the signal. If the browser cannot show the page, this does not call `then`.
pub fn once_node_is_known(then: fn(RwSignal<Option<ServingNode>>)) {
    let Some(request) = FIRST_REQUEST.with(Option::clone) else { return };
    // Leptos can run tasks only after it has mounted something.
    spawn_local(async move {
        let timeout = delay((request.sent_ms() + DETECT_TIMEOUT_MS - now_ms()) as i32);
        let in_time = Promise::race(&Array::of2(&request.response(), &timeout)).await;
        let node = RwSignal::new(response_of(in_time).as_ref().and_then(node_of));
        then(node);

        let Some(response) = response_of(request.response().await) else { return };
        node.set(node_of(&response));
        // The service worker has answered from its cache, so the headers may be outdated.
        if response.status() == FROM_CACHE {
            let options = options("HEAD", &[]);
            options.set_cache(RequestCache::NoStore);
            let page = window().location().href().unwrap_or_default();
            if let Some(response) = response_of(window().fetch_with_str_and_init(&page, &options).await) {
                node.set(node_of(&response));
            }
        }
    });
}

fn response_of(result: Result<JsValue, JsValue>) -> Option<Response> {
    result.ok()?.dyn_into().ok()
}

fn node_of(response: &Response) -> Option<ServingNode> {
    let name = header(response, "served-by").filter(|name| !name.is_empty())?;
    Some(ServingNode { name, chaos: header(response, "raft-chaos").is_some() })
}
