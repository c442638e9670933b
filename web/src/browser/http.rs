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

/// The name and the value of a header.
pub(super) type Header<'a> = (&'a str, &'a str);

/// Returns the options of a request with this method and these headers.
pub(super) fn options(method: &str, headers: &[Header]) -> RequestInit {
    let options = RequestInit::new();
    options.set_method(method);
    let pairs = Array::new();
    for &(name, value) in headers {
        pairs.push(&Array::of2(&name.into(), &value.into()));
    }
    options.set_headers(&pairs);
    options
}

/// Sends a request to a path that is relative to the page, and waits for the headers of the response.
pub(super) async fn begin(path: &str, options: &RequestInit) -> Option<Response> {
    Some(window().fetch_with_str_and_init(path, options).await.ok()?.unchecked_into())
}

/// Like [`begin`], but reads the body too. `None` if no complete response arrives.
pub(super) async fn fetch(path: &str, options: &RequestInit) -> Option<HttpAnswer> {
    let response = begin(path, options).await?;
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
