//! `GET /v1/backup`: the store of one moment, as a stream.
//!
//! The actor hands out a clone of the store, which copies no key. Another thread encodes it part by part, as fast as
//! the client reads. The stream needs the leader only for its beginning.

use std::io;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use futures_util::stream;
use tokio::sync::{OwnedSemaphorePermit, mpsc};

use super::problem::Problem;
use super::request::{ForwardOnly, options_of, without_body};
use super::{App, kv, sse};
use crate::backup::Encoder;
use crate::node::{CompletedRead, Query, ReadResult};
use crate::platform::spawn_blocking;

/// Maximum number of backups at a time. Each keeps the values that clients replace meanwhile in memory.
pub(super) const BACKUPS_MAX: usize = 2;

pub(super) async fn backup(State(app): State<App>, request: Request) -> Result<Response, Problem> {
    let (head, body) = request.into_parts();
    options_of::<ForwardOnly>(&head.uri)?;
    without_body(body).await?;
    let permit = app.backups.clone().try_acquire_owned().map_err(|_| sse::too_many_streams("backups"))?;
    let CompletedRead { applied, term, found } = kv::read(&app, &head.uri, Query::Store, None).await?;
    let ReadResult::Store(store) = found else { unreachable!("the actor answers the query that it got") };
    let (sender, parts) = mpsc::channel(1);
    tokio::spawn(encode(Encoder::new(app.cluster(), applied.0, *store), sender, permit));
    let parts = stream::unfold(Some((parts, Box::pin(app.stopped()))), |state| async move {
        let (mut parts, mut stopped) = state?;
        tokio::select! {
            biased;
            // An error breaks the connection, so that no client takes the beginning of a backup for all of it.
            () = &mut stopped => Some((Err(io::Error::other("the node stops")), None)),
            part = parts.recv() => Some((Ok(part?), Some((parts, stopped)))),
        }
    });
    // The second header keeps nginx from storing the backup on its own disk.
    let headers = [(header::CONTENT_TYPE, "application/octet-stream"), (sse::BUFFERING, "no")];
    let mut response = (headers, Body::from_stream(parts)).into_response();
    kv::describe(&app, response.headers_mut(), applied, term);
    Ok(response)
}

/// Sends the parts of a backup until the last one, or until the client is gone.
async fn encode(mut encoder: Encoder, parts: mpsc::Sender<Vec<u8>>, _permit: OwnedSemaphorePermit) {
    while let Ok(room) = parts.reserve().await {
        // The encoder is dropped on the other thread: freeing an old store may take long.
        let next = spawn_blocking(move || Some((encoder.next()?, encoder))).await;
        let Ok(Some((part, rest))) = next else { return };
        room.send(part);
        encoder = rest;
    }
    spawn_blocking(move || drop(encoder));
}
