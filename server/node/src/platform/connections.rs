//! Connections: TCP, or those of a simulated network, with or without TLS.

use std::fmt;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use hyper_util::client::legacy::connect::{Connected, Connection};
use tokio::io::{AsyncBufRead, AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc::UnboundedReceiver;
use tokio_rustls::TlsStream;

use super::machine;

/// One end of a simulated connection.
pub trait Pipe: AsyncRead + AsyncWrite + fmt::Debug + Send + Sync + Unpin {
    /// Reads the next bytes, and leaves them to be read again.
    fn poll_peek(&self, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<usize>>;
}

/// A simulated connection that is being made.
pub type Connecting = Pin<Box<dyn Future<Output = io::Result<Box<dyn Pipe>>> + Send>>;

/// One end of a connection.
#[derive(Debug)]
pub enum Socket {
    /// A connection of the operating system.
    Tcp(TcpStream),
    Simulated(Box<dyn Pipe>),
    /// One of those, after a TLS handshake.
    Tls(Box<TlsStream<Socket>>),
}

/// Accepts connections.
#[derive(Debug)]
pub enum Listener {
    /// On an address of this machine.
    Tcp(TcpListener),
    /// From a simulated network.
    Simulated(UnboundedReceiver<Box<dyn Pipe>>),
}

/// Connects to `host:port`. The connection breaks when the other end acknowledges nothing for `silence_max`.
///
/// # Errors
/// When the other end cannot be reached.
pub async fn connect(authority: &str, silence_max: Duration) -> io::Result<Socket> {
    let simulated = machine().map(|machine| machine.connect(authority, silence_max));
    if let Some(connecting) = simulated {
        return connecting.await.map(Socket::Simulated);
    }
    let stream = TcpStream::connect(authority).await?;
    stream.set_nodelay(true)?;
    super::os::limit_silence(&stream, silence_max)?;
    Ok(Socket::Tcp(stream))
}

impl Listener {
    /// Waits for the next connection. Nothing is lost if the future is dropped before it completes.
    ///
    /// # Errors
    /// When the system gives none.
    pub async fn accept(&mut self) -> io::Result<Socket> {
        match self {
            Listener::Tcp(listener) => {
                let (stream, _) = listener.accept().await?;
                // Small answers should not wait for more data. If this fails, they are only slower.
                let _ = stream.set_nodelay(true);
                Ok(Socket::Tcp(stream))
            }
            Listener::Simulated(arriving) => match arriving.recv().await {
                Some(pipe) => Ok(Socket::Simulated(pipe)),
                None => std::future::pending().await,
            },
        }
    }
}

impl Socket {
    /// Reads the next bytes, and leaves them to be read again.
    ///
    /// # Errors
    /// When the connection is broken.
    pub async fn peek(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        match self {
            Socket::Tcp(stream) => stream.peek(bytes).await,
            Socket::Simulated(pipe) => {
                std::future::poll_fn(|context| pipe.poll_peek(context, &mut ReadBuf::new(bytes))).await
            }
            Socket::Tls(stream) => {
                std::future::poll_fn(|context| {
                    let mut waiting = ready!(Pin::new(&mut **stream).poll_fill_buf(context))?;
                    Poll::Ready(io::Read::read(&mut waiting, bytes))
                })
                .await
            }
        }
    }
}

impl AsyncRead for Socket {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Socket::Tcp(stream) => Pin::new(stream).poll_read(context, buffer),
            Socket::Simulated(pipe) => Pin::new(pipe).poll_read(context, buffer),
            Socket::Tls(stream) => Pin::new(stream).poll_read(context, buffer),
        }
    }
}

impl AsyncWrite for Socket {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        match self.get_mut() {
            Socket::Tcp(stream) => Pin::new(stream).poll_write(context, bytes),
            Socket::Simulated(pipe) => Pin::new(pipe).poll_write(context, bytes),
            Socket::Tls(stream) => Pin::new(stream).poll_write(context, bytes),
        }
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        match self.get_mut() {
            Socket::Tcp(stream) => Pin::new(stream).poll_write_vectored(context, parts),
            Socket::Simulated(pipe) => Pin::new(pipe).poll_write_vectored(context, parts),
            Socket::Tls(stream) => Pin::new(stream).poll_write_vectored(context, parts),
        }
    }

    fn is_write_vectored(&self) -> bool {
        match self {
            Socket::Tcp(stream) => stream.is_write_vectored(),
            Socket::Simulated(pipe) => pipe.is_write_vectored(),
            Socket::Tls(stream) => stream.is_write_vectored(),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Socket::Tcp(stream) => Pin::new(stream).poll_flush(context),
            Socket::Simulated(pipe) => Pin::new(pipe).poll_flush(context),
            Socket::Tls(stream) => Pin::new(stream).poll_flush(context),
        }
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Socket::Tcp(stream) => Pin::new(stream).poll_shutdown(context),
            Socket::Simulated(pipe) => Pin::new(pipe).poll_shutdown(context),
            Socket::Tls(stream) => Pin::new(stream).poll_shutdown(context),
        }
    }
}

impl Connection for Socket {
    fn connected(&self) -> Connected {
        match self {
            Socket::Tcp(stream) => stream.connected(),
            Socket::Simulated(_) => Connected::new(),
            Socket::Tls(stream) => stream.get_ref().0.connected(),
        }
    }
}
