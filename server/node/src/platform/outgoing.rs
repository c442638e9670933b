//! Counts the connections that the pools of this process have open.
//!
//! A pool opens a connection whenever it has no idle one to that address, and keeps it for a while. So it can have more
//! connections than requests. All pools share one limit, as they share the process's limit of open files.

use std::io;
use std::pin::Pin;
use std::sync::OnceLock;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper_util::client::legacy::connect::{Connected, Connection};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::{Semaphore, SemaphorePermit};

use super::connections::Socket;

static FREE: OnceLock<Semaphore> = OnceLock::new();

/// Limits the connections that are opened from now on. Only the first call has an effect.
pub(crate) fn limit_outgoing_connections(connections_max: usize) {
    FREE.get_or_init(|| Semaphore::new(connections_max.min(Semaphore::MAX_PERMITS)));
}

/// Waits for at most this time until another connection may be opened. Returns `None` if there is no limit.
pub(super) async fn permit(within: Duration) -> io::Result<Option<SemaphorePermit<'static>>> {
    let Some(free) = FREE.get() else { return Ok(None) };
    match tokio::time::timeout(within, free.acquire()).await {
        Ok(permit) => Ok(permit.ok()),
        Err(_) => Err(io::Error::other("this node has no file left for another connection")),
    }
}

/// A connection of a pool. It counts until it is dropped.
#[derive(Debug)]
pub struct OutgoingSocket {
    pub(super) socket: Socket,
    pub(super) _permit: Option<SemaphorePermit<'static>>,
}

impl AsyncRead for OutgoingSocket {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_read(context, buffer)
    }
}

impl AsyncWrite for OutgoingSocket {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write_vectored(context, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.socket.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(context)
    }
}

impl Connection for OutgoingSocket {
    fn connected(&self) -> Connected {
        self.socket.connected()
    }
}
