//! A second instance of the program, in a web worker, which simulates possible futures, and searches for runs that go
//! wrong. `web/assets/worker.js` starts the program there.

use js_sys::{Array, Reflect, global};
use mini_raft_presenter::msg::Msg;
use mini_raft_presenter::session::counterexample::{SEARCH, search};
use mini_raft_presenter::session::odds::simulate_futures;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, Event, HtmlLinkElement, MessageEvent};

use super::{find, listen};
use crate::state::Dispatcher;

/// The answer in place of a worker's. As in its own answers, `!` marks an error.
const NO_WORKER: &str =
    "!the browser does not start a worker (load the page again: the site may have a new version)";

// What `web/assets/worker.js` provides.
#[wasm_bindgen]
extern "C" {
    /// In the worker: the request.
    #[wasm_bindgen(thread_local_v2, js_name = workerQuestion)]
    static QUESTION: JsValue;
}

/// A worker that works on one request. It stops when this is dropped.
pub struct WebWorker(web_sys::Worker);

impl WebWorker {
    /// Starts a worker, and sends each part of its output as a `Msg`. If the browser refuses, the answer says so.
    pub fn start(request: &str, dispatcher: Dispatcher) -> Option<WebWorker> {
        let forward = move |part: Option<String>| {
            dispatcher.send(Msg::WorkerOutput(part.unwrap_or_else(|| NO_WORKER.to_owned())));
        };
        let Some(worker) = WebWorker::spawn(request) else {
            forward(None);
            return None;
        };
        let on_message =
            move |event: Event| forward(event.unchecked_ref::<MessageEvent>().data().as_string());
        listen(&worker.0, "message", Box::new(on_message));
        listen(&worker.0, "error", Box::new(move |_| forward(None)));
        Some(worker)
    }

    fn spawn(request: &str) -> Option<WebWorker> {
        // The page's head names the script that wasm-bindgen has made for the program. In a saved file, the worker has it.
        let bindings =
            find("link[rel=modulepreload]").map(|link| link.unchecked_into::<HtmlLinkElement>().href());
        // `web/assets/worker.js` leaves its URL here, unless it has not arrived.
        let script = Reflect::get(&global(), &"workerScript".into()).ok()?.as_string()?;
        let worker = WebWorker(web_sys::Worker::new(&script).ok()?);
        worker
            .0
            .post_message(&Array::of3(&bindings.into(), &wasm_bindgen::module(), &request.into()))
            .ok()?;
        Some(worker)
    }
}

impl Drop for WebWorker {
    fn drop(&mut self) {
        self.0.terminate();
    }
}

/// In the worker: works on the request.
pub fn run_worker() {
    let page: DedicatedWorkerGlobalScope = global().unchecked_into();
    let mut send = |part: &str| drop(page.post_message(&part.into()));
    let request = QUESTION.with(JsValue::as_string).unwrap_or_default();
    if request.starts_with(SEARCH) {
        search(&request, &mut send);
    } else {
        simulate_futures(&request, &mut send);
    }
}
