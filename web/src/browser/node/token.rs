//! The client token. The tab keeps it over a reload. A cookie would also go to every other port of the host.

use leptos::prelude::*;
use serde_json::Value;
use web_sys::RequestInit;

use super::{Connection, UNAUTHORIZED};
use crate::browser::http::{Header, fetch, options};
use crate::browser::{Storage, store_in_tab};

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
    /// Checks the cluster's token, and sends it with all later requests.
    pub async fn sign_in(self, token: &str) -> Result<(), SignInError> {
        // A token has only these characters. With some others, `fetch` would fail as if the node did not respond.
        if token.is_empty() || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(SignInError::WrongToken);
        }
        let options = options_with_token("GET", &[], Some(token));
        let answer = fetch("version", &options).await.ok_or(SignInError::NoAnswer)?;
        if answer.status == UNAUTHORIZED {
            return Err(SignInError::WrongToken);
        }
        if !answer.is_ok() {
            let problem: Value = serde_json::from_str(&answer.text).unwrap_or_default();
            let detail = problem["detail"].as_str().map(str::to_owned);
            return Err(detail.map_or(SignInError::NoAnswer, SignInError::Refused));
        }
        store_in_tab(&storage_name(), token);
        self.token.set_value(Some(token.to_owned()));
        self.set_locked(false);
        // If the page watches the cluster, its stream was refused without the token.
        if self.source().is_some() {
            self.open_stream();
        }
        Ok(())
    }

    /// Forgets a token that the node has refused, and asks for another one, unless the user has signed in since.
    pub(super) fn on_unauthorized(self, refused: Option<&str>) {
        if self.token.read_value().as_deref() == refused {
            Storage::Tab.remove(&storage_name());
            self.token.set_value(None);
            self.set_locked(true);
        }
    }

    pub(super) fn set_locked(self, is_locked: bool) {
        // Each notification opens or closes the dialog for the token, so there must be none without a change.
        if self.is_locked.get_untracked() != is_locked {
            self.is_locked.set(is_locked);
        }
    }
}

/// Returns the token with which the user has signed in before a reload.
pub(super) fn stored_token() -> Option<String> {
    Storage::Tab.get(&storage_name())
}

/// Without a token, the header `Authorization` is left to the browser, which may have the password of a proxy for it.
pub(super) fn options_with_token(method: &str, headers: &[Header], token: Option<&str>) -> RequestInit {
    let Some(token) = token else { return options(method, headers) };
    let bearer = format!("Bearer {token}");
    let mut headers = headers.to_vec();
    headers.push(("authorization", &bearer));
    options(method, &headers)
}

/// A proxy may serve several clusters in different folders of one origin, and each has its own token.
fn storage_name() -> String {
    format!("token.{}", window().location().pathname().unwrap_or_default())
}
