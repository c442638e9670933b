//! A stream whose writes fail when the client reads nothing for too long.
//!
//! TCP itself waits for ever for a client that is connected but does not read: the client's machine keeps acknowledging
//! that its buffer is full.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::oneshot;
use tokio::time::{Sleep, sleep};

use super::idle_timeout::SharedReadState;

/// A stream that returns an error when no written byte is accepted for `timeout`.
#[derive(Debug)]
pub(super) struct WriteTimeout<S> {
    /// `None` only while this is dropped.
    stream: Option<S>,
    /// Receives the stream when this is dropped.
    return_to: Option<oneshot::Sender<S>>,
    timeout: Duration,
    reads: SharedReadState,
    /// Runs while a write waits.
    timer: Option<Pin<Box<Sleep>>>,
}

impl<S> WriteTimeout<S> {
    /// Wraps a stream, and notes its reads. The receiver gets the stream back when the wrapper is dropped.
    pub(super) fn new(
        stream: S,
        timeout: Duration,
        reads: SharedReadState,
    ) -> (WriteTimeout<S>, oneshot::Receiver<S>) {
        let (return_to, returned_stream) = oneshot::channel();
        let wrapper =
            WriteTimeout { stream: Some(stream), return_to: Some(return_to), timeout, reads, timer: None };
        (wrapper, returned_stream)
    }

    fn stream(&mut self) -> Pin<&mut S>
    where
        S: Unpin,
    {
        Pin::new(self.stream.as_mut().expect("the stream is here until this is dropped"))
    }

    /// The result of a write, or an error if it has waited for too long.
    fn check<T>(&mut self, written: Poll<io::Result<T>>, context: &mut Context<'_>) -> Poll<io::Result<T>> {
        if written.is_ready() {
            self.timer = None;
            return written;
        }
        let timeout = self.timeout;
        let timer = self.timer.get_or_insert_with(|| Box::pin(sleep(timeout)));
        ready!(timer.as_mut().poll(context));
        Poll::Ready(Err(io::Error::new(io::ErrorKind::TimedOut, "the client reads nothing")))
    }
}

impl<S> Drop for WriteTimeout<S> {
    fn drop(&mut self) {
        if let (Some(return_to), Some(stream)) = (self.return_to.take(), self.stream.take()) {
            // If nobody waits for the stream, it closes here.
            let _ = return_to.send(stream);
        }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for WriteTimeout<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let read = self.stream().poll_read(context, buffer);
        if read.is_ready() {
            self.reads.add(&buffer.filled()[before..]);
        }
        read
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for WriteTimeout<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = self.stream().poll_write(context, bytes);
        self.check(written, context)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = self.stream().poll_write_vectored(context, parts);
        self.check(written, context)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.as_ref().is_some_and(S::is_write_vectored)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        // TLS has a buffer of its own, so the end of an answer waits here.
        let flushed = self.stream().poll_flush(context);
        self.check(flushed, context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let ended = self.stream().poll_shutdown(context);
        self.check(ended, context)
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::future::poll_fn;

    use tokio::net::UnixStream;

    use super::*;

    async fn write(stream: &mut WriteTimeout<UnixStream>) -> io::Result<usize> {
        poll_fn(|context| Pin::new(&mut *stream).poll_write(context, &[7; 4096])).await
    }

    #[tokio::test]
    async fn a_write_fails_only_when_the_client_reads_nothing() {
        let (near, far) = UnixStream::pair().expect("sockets");
        let (mut stream, _) = WriteTimeout::new(near, Duration::from_millis(1), SharedReadState::default());
        let failure = loop {
            if let Err(failure) = write(&mut stream).await {
                break failure;
            }
        };
        assert_eq!(failure.kind(), io::ErrorKind::TimedOut);
        drop(far);
        let (near, far) = UnixStream::pair().expect("sockets");
        let reader = tokio::spawn(async move {
            while far.readable().await.is_ok() && !matches!(far.try_read(&mut [0; 4096]), Ok(0)) {}
        });
        let (mut stream, _) = WriteTimeout::new(near, Duration::from_secs(60), SharedReadState::default());
        for _ in 0..200 {
            write(&mut stream).await.expect("the client reads, sooner or later");
        }
        drop(stream);
        reader.await.expect("the reader ends");
    }
}
