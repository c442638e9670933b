//! Decides what it means when a client closes its sending side.
//!
//! That looks the same whether the client has left, or waits for its answer as `nc -N` does. Usually the node answers,
//! and hyper does not look for the end of the input meanwhile. But some requests hold something scarce for a long time,
//! and must end as soon as their client may have left.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, ready};

use axum::response::Response;
use hyper::Uri;
use hyper::header::CONTENT_TYPE;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// Whether the current request of a connection ends when the client closes its sending side. Clones share the value.
#[derive(Clone, Debug, Default)]
pub(super) struct EndsWithInput(Arc<AtomicBool>);

impl EndsWithInput {
    /// A change of the members may wait long for another, and holds up the next. It must not surprise an operator who has
    /// given it up.
    pub(super) fn note_request(&self, uri: &Uri) {
        self.0.store(changes_members(uri.path()), Ordering::Relaxed);
    }

    /// A stream of events holds one of a few slots.
    pub(super) fn note_answer(&self, answer: &Response) {
        let is_stream = answer.headers().get(CONTENT_TYPE).is_some_and(|kind| kind == "text/event-stream");
        self.0.store(is_stream, Ordering::Relaxed);
    }
}

fn changes_members(path: &str) -> bool {
    match path.strip_prefix("/v1/cluster/") {
        Some(relayed) => matches!(relayed.split_once('/'), Some((_, "members"))),
        None => matches!(path, "/v1/members" | "/raft/v1/members"),
    }
}

/// A stream that fails at the end of its input while [`EndsWithInput`] says so.
pub(super) struct HalfClose<S> {
    stream: S,
    ends_with_input: EndsWithInput,
    /// A byte that came instead of the end. The next read returns it.
    read_ahead: Option<u8>,
}

impl<S: AsyncRead + Unpin> HalfClose<S> {
    pub(super) fn new(stream: S, ends_with_input: EndsWithInput) -> HalfClose<S> {
        HalfClose { stream, ends_with_input, read_ahead: None }
    }

    /// Fails if the input has ended. Otherwise the task is woken when it does.
    fn check_input(&mut self, context: &mut Context<'_>) -> io::Result<()> {
        let mut byte = [0];
        let mut buffer = ReadBuf::new(&mut byte);
        if Pin::new(&mut self.stream).poll_read(context, &mut buffer)?.is_pending() {
            return Ok(());
        }
        let byte = buffer.filled().first().ok_or(io::ErrorKind::UnexpectedEof)?;
        self.read_ahead = Some(*byte);
        // hyper may be waiting for this byte.
        context.waker().wake_by_ref();
        Ok(())
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for HalfClose<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if buffer.remaining() > 0
            && let Some(byte) = self.read_ahead.take()
        {
            buffer.put_slice(&[byte]);
            // Each flush reads ahead again, so returning this byte alone would deliver a body byte by byte.
            if buffer.remaining() > 0 {
                let _more = Pin::new(&mut self.stream).poll_read(context, buffer)?;
            }
            return Poll::Ready(Ok(()));
        }
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncWrite for HalfClose<S> {
    /// hyper flushes whenever its task runs, even with nothing to send. So this is the place to look at the input.
    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        ready!(Pin::new(&mut self.stream).poll_flush(context))?;
        if self.ends_with_input.0.load(Ordering::Relaxed) && self.read_ahead.is_none() {
            self.check_input(context)?;
        }
        Poll::Ready(Ok(()))
    }

    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(context, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::task::Waker;

    use super::*;

    #[test]
    fn a_read_returns_more_than_the_byte_that_a_flush_has_read_ahead() {
        let ends_with_input = EndsWithInput::default();
        ends_with_input.note_request(&Uri::from_static("/v1/members"));
        let mut stream = HalfClose::new(io::Cursor::new(b"a body".to_vec()), ends_with_input);
        let mut context = Context::from_waker(Waker::noop());
        assert_matches!(Pin::new(&mut stream).poll_flush(&mut context), Poll::Ready(Ok(())));
        assert_eq!(stream.read_ahead, Some(b'a'));
        let mut bytes = [0; 16];
        let mut buffer = ReadBuf::new(&mut bytes);
        assert_matches!(Pin::new(&mut stream).poll_read(&mut context, &mut buffer), Poll::Ready(Ok(())));
        assert_eq!(buffer.filled(), b"a body");
    }
}
