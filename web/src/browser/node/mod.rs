//! The connection to the node of a real cluster that serves the page: requests, the sign-in, and the stream of events.

mod compare_and_set;
mod detect;
mod lag;
mod stream;

use leptos::prelude::*;
use leptos::task::spawn_local;
use mini_raft_presenter::msg::{ClusterReply, LiveMsg, Msg};
use mini_raft_presenter::session::ClusterRequest;
use serde_json::Value;
use web_sys::RequestRedirect;

use self::compare_and_set::{CasStep, compare_and_set};
pub use self::detect::{ServingNode, once_node_is_known};
use self::stream::Stream;
use super::http::{HttpAnswer, fetch, options};
use super::now_ms;
use crate::state::Dispatcher;

/// The HTTP status with which a node asks for a token.
const UNAUTHORIZED: u16 = 401;
/// The status that a browser reports for a redirect that it does not follow, and the only redirect that a node sends.
const HIDDEN_REDIRECT: u16 = 0;
const TEMPORARY_REDIRECT: u16 = 307;

/// The connection. Copies are handles to the same one.
#[derive(Clone, Copy)]
pub struct Connection {
    /// The node that serves the page. `None` if no node does, or if that is not known yet.
    pub node: RwSignal<Option<ServingNode>>,
    /// Whether the node requires a token from this browser. After a sign-in, the browser has a cookie instead.
    pub is_locked: RwSignal<bool>,
    stream: StoredValue<Stream, LocalStorage>,
    dispatcher: Dispatcher,
}

/// Why a sign-in has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SignInError {
    /// The node does not accept the token.
    WrongToken,
    /// The node refuses with this other explanation.
    Refused(String),
    /// There was no answer, or none of a node.
    NoAnswer,
}

impl Connection {
    /// Creates a connection that sends all it receives as `Msg`s. It requests nothing yet.
    pub fn new(node: RwSignal<Option<ServingNode>>, dispatcher: Dispatcher) -> Connection {
        let is_locked = RwSignal::new(false);
        let stream = StoredValue::new_local(Stream::default());
        let connection = Connection { node, is_locked, stream, dispatcher };
        connection.resume_when_visible();
        connection
    }

    /// Returns the `Msg` to watch the node's cluster. `None` without a node.
    pub fn connect_msg(self) -> Option<Msg> {
        self.node
            .get_untracked()
            .map(|ServingNode { name, chaos }| Msg::Live(LiveMsg::Connect { by: name, chaos }))
    }

    /// Sends a request to the node. Its result arrives as a `Msg`.
    pub fn ask(self, request: ClusterRequest) {
        spawn_local(async move {
            let number = request.number;
            let began_ms = now_ms();
            let reply = match execute(&request).await {
                Some(HttpAnswer { status, by, index, text, .. }) => {
                    let took_us = ((now_ms() - began_ms) * 1_000.0).round() as u64;
                    ClusterReply { number, status, by, index, took_us, text }
                }
                // No response has arrived, perhaps because this very request has crashed the node.
                None => ClusterReply { number, ..ClusterReply::default() },
            };
            if reply.status == UNAUTHORIZED {
                self.set_locked(true);
            }
            self.dispatcher.send(LiveMsg::Reply(reply));
        });
    }

    /// Exchanges the cluster's token for a cookie.
    pub async fn sign_in(self, token: &str) -> Result<(), SignInError> {
        // A token has only these characters. With some others, `fetch` would fail as if the node did not respond.
        if token.is_empty() || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(SignInError::WrongToken);
        }
        let options = options("POST", Some(("authorization", &format!("Bearer {token}"))));
        let answer = fetch("v1/session", &options).await.ok_or(SignInError::NoAnswer)?;
        if answer.status == UNAUTHORIZED {
            return Err(SignInError::WrongToken);
        }
        if !answer.is_ok() {
            let problem: Value = serde_json::from_str(&answer.text).unwrap_or_default();
            let detail = problem["detail"].as_str().map(str::to_owned);
            return Err(detail.map_or(SignInError::NoAnswer, SignInError::Refused));
        }
        self.set_locked(false);
        // If the page watches the cluster, its stream was refused without the cookie.
        if self.source().is_some() {
            self.open_stream();
        }
        Ok(())
    }

    fn set_locked(self, is_locked: bool) {
        // Each notification opens or closes the dialog for the token, so there must be none without a change.
        if self.is_locked.get_untracked() != is_locked {
            self.is_locked.set(is_locked);
        }
    }
}

/// Returns the connection of this page.
pub fn use_connection() -> Connection {
    expect_context::<Connection>()
}

/// Sends a request, and returns the response, if one arrives. A request with an expected value is a compare-and-set,
/// which may take several HTTP requests.
async fn execute(request: &ClusterRequest) -> Option<HttpAnswer> {
    let Some(expected) = &request.expected else {
        return send(request, (request.method == "POST").then_some(("content-type", "application/json")))
            .await;
    };
    compare_and_set(expected, async |step| match step {
        CasStep::Read => {
            send(&ClusterRequest { method: "GET", body: String::new(), ..request.clone() }, None).await
        }
        CasStep::Create => send(request, Some(("if-none-match", "*"))).await,
        CasStep::Replace { etag } => send(request, Some(("if-match", &etag))).await,
    })
    .await
}

async fn send(request: &ClusterRequest, header: Option<(&str, &str)>) -> Option<HttpAnswer> {
    let options = options(request.method, header);
    // The page may talk only to its own node.
    options.set_redirect(RequestRedirect::Manual);
    if !request.body.is_empty() {
        options.set_body(&request.body.as_str().into());
    }
    let mut answer = fetch(&request.path, &options).await?;
    if answer.status == HIDDEN_REDIRECT {
        answer.status = TEMPORARY_REDIRECT;
    }
    Some(answer)
}
