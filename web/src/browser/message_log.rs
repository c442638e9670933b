//! Gets the message log that `mini-raft audit --open` serves beside the page.

use leptos::task::spawn_local;
use mini_raft_presenter::msg::MessageLogMsg;

use super::http::{HttpAnswer, fetch, options};
use crate::state::Dispatcher;

/// Requests the log with this key from the server of the page. The result arrives as a `Msg`.
pub fn fetch_message_log(key: String, dispatcher: Dispatcher) {
    spawn_local(async move {
        let answer = fetch(&format!("messages/{key}"), &options("GET", &[])).await;
        let response = answer.filter(HttpAnswer::is_ok).map(|answer| answer.text);
        dispatcher.send(MessageLogMsg::Served { key, response });
    });
}
