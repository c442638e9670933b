//! `Idempotency-Key`: recognises a retry of a request by its key.
//!
//! The state machine remembers the results of committed requests. The node remembers which requests are in progress.

use axum::http::HeaderMap;

use super::problem::Problem;
use crate::store::command::REQUEST_KEY_MAX;

/// The key of a request, if it has one.
pub(super) fn key_of(headers: &HeaderMap) -> Result<Option<&str>, Problem> {
    let Some(key) = headers.get("idempotency-key") else { return Ok(None) };
    let key = key.to_str().map_err(|_| Problem::bad_request("Idempotency-Key must be visible ASCII"))?;
    if key.is_empty() || key.len() > REQUEST_KEY_MAX {
        let detail = format!("Idempotency-Key has {} bytes, and must have 1 to {REQUEST_KEY_MAX}", key.len());
        return Err(Problem::bad_request(detail));
    }
    Ok(Some(key))
}
