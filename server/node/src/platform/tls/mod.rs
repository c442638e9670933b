//! TLS on a [`Socket`]: the handshakes of both ends.
//!
//! Only the end that accepts a connection shows a certificate. The other end proves who it is inside the connection,
//! with the peer secret or the client token.

mod authorities;
mod expiry;
mod failure;

use std::io;
use std::sync::Arc;
use std::time::Duration;

use rustls::crypto::{CryptoProvider, ring};
use rustls::server::Acceptor;
use rustls::{NamedGroup, ServerConfig};
use tokio::sync::Semaphore;
use tokio_rustls::LazyConfigAcceptor;

use super::{Socket, spawn_blocking};

pub use authorities::Authorities;
pub(crate) use expiry::{Expiry, verify_chain};
pub(crate) use failure::{CheckedBy, HandshakeFailed, KEY_TYPES, explain, span_in_words};

/// How long a handshake may take.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);

/// The algorithms that TLS uses.
#[expect(deprecated, reason = "the provider with post-quantum algorithms needs more tools to be built")]
pub(crate) fn provider() -> Arc<CryptoProvider> {
    let kx_groups = vec![ring::kx_group::X25519, ring::kx_group::SECP256R1, ring::kx_group::SECP384R1];
    Arc::new(CryptoProvider { kx_groups, ..ring::default_provider() })
}

/// The algorithms with which a node accepts connections.
///
/// Most clients begin with X25519, but the library asks for P-384 if it has that group. They then send a second hello,
/// which takes milliseconds of the main thread. All clients must know P-256 (RFC 8446, section 9.1).
pub(crate) fn server_provider() -> Arc<CryptoProvider> {
    let mut provider = Arc::unwrap_or_clone(provider());
    provider.kx_groups.retain(|group| group.name() != NamedGroup::secp384r1);
    Arc::new(provider)
}

/// Answers the handshake of a client, however long the client takes.
pub(crate) async fn accept(socket: Socket, config: Arc<ServerConfig>) -> io::Result<Socket> {
    // A signature with an RSA key takes milliseconds. Other threads make it, and only a few at a time, so that a crowd
    // of new clients delays no heartbeat.
    static SIGNERS: Semaphore = Semaphore::const_new(2);
    let hello = LazyConfigAcceptor::new(Acceptor::default(), socket).await?;
    let signer = SIGNERS.acquire().await.map_err(io::Error::other)?;
    let rest = spawn_blocking(move || {
        let _signer = signer;
        hello.into_stream(config)
    });
    Ok(Socket::Tls(Box::new(rest.await?.await?.into())))
}
