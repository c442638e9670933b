//! HTTP requests to the server of the page.

use js_sys::Array;
use leptos::prelude::window;
use wasm_bindgen::JsCast;
use web_sys::{RequestInit, Response};

/// What the page needs of a response.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct HttpAnswer {
    pub(super) status: u16,
    /// The node that has answered.
    pub(super) by: String,
    /// The log index at which it has answered.
    pub(super) index: u64,
    pub(super) etag: Option<String>,
    pub(super) text: String,
}

impl HttpAnswer {
    pub(super) fn is_ok(&self) -> bool {
        (200..300).contains(&self.status)
    }
}

/// Returns the options of a request with this method, and perhaps with a header's name and value.
pub(super) fn options(method: &str, header: Option<(&str, &str)>) -> RequestInit {
    let options = RequestInit::new();
    options.set_method(method);
    if let Some((name, value)) = header {
        options.set_headers(&Array::of1(&Array::of2(&name.into(), &value.into())));
    }
    options
}

/// Sends a request to a path that is relative to the page. `None` if no complete response arrives.
pub(super) async fn fetch(path: &str, options: &RequestInit) -> Option<HttpAnswer> {
    let response: Response = window().fetch_with_str_and_init(path, options).await.ok()?.unchecked_into();
    let text = response.text().ok()?.await.ok()?.as_string()?;
    Some(HttpAnswer {
        status: response.status(),
        by: header(&response, "served-by").unwrap_or_default(),
        index: header(&response, "raft-index").and_then(|index| index.parse().ok()).unwrap_or_default(),
        etag: header(&response, "etag"),
        text,
    })
}

/// Returns the value of a response's header.
pub(super) fn header(response: &Response, name: &str) -> Option<String> {
    response.headers().get(name).ok().flatten()
}
