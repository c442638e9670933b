//! `GET /v1/openapi.json`: the machine-readable description of this API. Tests compare it with the running server.

use axum::http::header;
use axum::response::IntoResponse;

pub(super) async fn document() -> impl IntoResponse {
    ([(header::CONTENT_TYPE, "application/json")], include_str!("openapi.json"))
}
