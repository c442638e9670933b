//! Client authentication: with `--client-token-file`, a node serves only requests with its token.
//!
//! The event streams of a browser cannot send an `Authorization` header, so a browser exchanges the token for a session
//! cookie.

use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use super::problem::Problem;
use super::{App, problem};
use crate::client::{Authorities, Http, Token};
use crate::settings::ClientToken;

/// The name of the cookie that holds a session.
const COOKIE: &str = "mini-raft-session";

/// Serves only requests with the token or a session.
pub(super) async fn check(State(app): State<App>, request: Request, next: Next) -> Response {
    match refused(&app, request.headers()) {
        None => problem::completed(&app, next.run(request).await),
        Some(refusal) => refusal,
    }
}

/// Completes an answer to a client that may have no token. If this cluster requires one, the answer stays as it is:
/// clients without a token must not learn the leader's address.
pub(super) fn add_public_details(app: &App, answer: Response) -> Response {
    if app.client_token.is_some() { answer } else { problem::completed(app, answer) }
}

/// The answer to a request without a valid token or session; `None` if it may be served.
pub(super) fn refused(app: &App, headers: &HeaderMap) -> Option<Response> {
    let token = app.client_token.as_ref()?;
    if has_token(token, headers) || has_session(token, headers) {
        return None;
    }
    let detail = if headers.contains_key(header::AUTHORIZATION) {
        "the token in the header Authorization is not the token of this cluster"
    } else {
        "this cluster requires a token: send the header Authorization: Bearer TOKEN"
    };
    let mut response = Problem::new(StatusCode::UNAUTHORIZED, "unauthorized", detail).into_response();
    response.headers_mut().insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
    Some(response)
}

fn has_token(token: &ClientToken, headers: &HeaderMap) -> bool {
    let sent = headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok()?.split_once(' '));
    sent.is_some_and(|(scheme, sent)| {
        scheme.eq_ignore_ascii_case("bearer") && token.is(sent.trim().as_bytes())
    })
}

fn has_session(token: &ClientToken, headers: &HeaderMap) -> bool {
    let cookies = headers.get_all(header::COOKIE).iter().filter_map(|cookies| cookies.to_str().ok());
    let mut cookies = cookies.flat_map(|cookies| cookies.split(';')).filter_map(|it| it.split_once('='));
    cookies.any(|(name, value)| name.trim() == COOKIE && token.is_session(value.trim().as_bytes()))
}

/// `POST /v1/session`: sets a session cookie. [`check`] has verified the token.
pub(super) async fn session(State(app): State<App>, headers: HeaderMap) -> Response {
    let mut response = StatusCode::NO_CONTENT.into_response();
    if let Some(token) = &app.client_token {
        // Browsers send the origin of the page with each POST. With https, a proxy in front of this node speaks TLS.
        let origin = headers.get(header::ORIGIN).map_or(&b""[..], HeaderValue::as_bytes);
        let secure = if origin.starts_with(b"https://") { "; Secure" } else { "" };
        let cookie = format!("{COOKIE}={}; Path=/; HttpOnly; SameSite=Strict{secure}", token.session());
        let cookie = HeaderValue::try_from(cookie).expect("a session is hexadecimal");
        response.headers_mut().insert(header::SET_COOKIE, cookie);
    }
    response
}

impl App {
    /// Creates a client that sends this node's own token to the other nodes.
    pub(super) fn client(&self) -> Http {
        let token = self.client_token.as_ref();
        let token = token.map(|token| Token::of_authorization(&token.authorization()));
        Http::with(token.map(|token| token.expect("a token is visible ASCII")), Authorities::none())
    }

    /// Puts this node's own token on a request to another node, in place of the client's credentials.
    pub(super) fn authorize(&self, headers: &mut HeaderMap) {
        headers.remove(header::COOKIE);
        headers.remove(header::AUTHORIZATION);
        if let Some(token) = &self.client_token {
            let mut value = HeaderValue::try_from(token.authorization()).expect("a token is visible ASCII");
            value.set_sensitive(true);
            headers.insert(header::AUTHORIZATION, value);
        }
    }
}
