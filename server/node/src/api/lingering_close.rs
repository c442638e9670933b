//! Lingering close: closing a connection so that its client can read the last answer.
//!
//! A request may be refused before its whole body has arrived. If the node closed the connection at once, the system
//! would reset it when the rest arrives, and many clients would report a broken connection instead of the answer.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::Semaphore;

use crate::platform::Socket;

/// Maximum number of bytes to drain.
const DRAIN_BYTES_MAX: usize = 64 << 20;
const DRAIN_BUFFER_BYTES: usize = 16 << 10;
/// Maximum time for draining.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Clone, Debug)]
pub(super) struct LingeringClose(Arc<Semaphore>);

impl LingeringClose {
    /// At most this many connections linger at once; further ones close immediately.
    pub(super) fn new(lingering_max: usize) -> LingeringClose {
        LingeringClose(Arc::new(Semaphore::new(lingering_max)))
    }

    /// Ends the sending side, then drains what the client still sends, within limits, until the client closes too.
    pub(super) async fn close(&self, mut stream: Socket) {
        let Ok(_permit) = self.0.try_acquire() else { return };
        let closing = async {
            // This fails if the connection has ended already. With TLS, it waits for a client that reads nothing.
            if poll_fn(|context| Pin::new(&mut stream).poll_shutdown(context)).await.is_ok() {
                drain(&mut stream).await;
            }
        };
        // After the timeout the connection closes all the same.
        let _ = tokio::time::timeout(DRAIN_TIMEOUT, closing).await;
    }
}

/// Reads and discards what the client still sends, until it closes the connection or has sent too much.
pub(super) async fn drain(stream: &mut Socket) {
    let mut left = DRAIN_BYTES_MAX;
    let mut discarded = vec![0; DRAIN_BUFFER_BYTES];
    while left > 0 {
        let mut buffer = ReadBuf::new(&mut discarded);
        match poll_fn(|context| Pin::new(&mut *stream).poll_read(context, &mut buffer)).await {
            Ok(()) if !buffer.filled().is_empty() => left = left.saturating_sub(buffer.filled().len()),
            _ => return,
        }
    }
}
