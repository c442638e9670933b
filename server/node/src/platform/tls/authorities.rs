//! Which certificates the end that opens a connection trusts.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use hyper_rustls::ConfigBuilderExt;
use rustls::client::{Resumption, WantsClientCert};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ConfigBuilder, RootCertStore, WantsVerifier};
use tokio::sync::watch;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::{CheckedBy, HandshakeFailed, provider};
use crate::platform::Socket;

/// The certificate authorities that a client or a node trusts. Clones share them.
#[derive(Clone, Debug)]
pub struct Authorities {
    config: watch::Sender<Arc<ClientConfig>>,
    checked_by: CheckedBy,
}

impl Authorities {
    /// None: no server is trusted. Enough for `http://` URLs.
    pub fn none() -> Authorities {
        Authorities::of(RootCertStore::empty(), CheckedBy::Client)
    }

    /// The authorities that this machine trusts.
    ///
    /// # Errors
    /// When this machine has none, or they cannot be read.
    pub fn of_system() -> io::Result<Authorities> {
        let config = watch::Sender::new(config_of(builder().with_native_roots()?));
        Ok(Authorities { config, checked_by: CheckedBy::Client })
    }

    pub(crate) fn of(roots: RootCertStore, checked_by: CheckedBy) -> Authorities {
        Authorities {
            config: watch::Sender::new(config_of(builder().with_root_certificates(roots))),
            checked_by,
        }
    }

    /// Makes all clones trust only these authorities, for the connections that they open from now on.
    pub(crate) fn replace(&self, roots: RootCertStore) {
        self.config.send_replace(config_of(builder().with_root_certificates(roots)));
    }

    /// Begins TLS on a new connection to `host:port`, and checks that the certificate of the other end is for that host.
    pub(crate) async fn connect(
        &self,
        socket: Socket,
        authority: &str,
        within: Duration,
    ) -> Result<Socket, HandshakeFailed> {
        let connector = TlsConnector::from(self.config.borrow().clone());
        let handshake = async {
            let name = Authorities::name_in(authority)?;
            timeout(within, connector.connect(name, socket)).await?
        };
        match handshake.await {
            Ok(stream) => Ok(Socket::Tls(Box::new(stream.into()))),
            Err(error) => Err(HandshakeFailed::of(&error, self.checked_by)),
        }
    }

    /// The name that the certificate of the server at `host:port` must hold. The port may be missing.
    pub(crate) fn name_in(authority: &str) -> io::Result<ServerName<'static>> {
        let host = match authority.strip_prefix('[') {
            Some(ipv6) => ipv6.split(']').next(),
            None => authority.split(':').next(),
        };
        let host = host.unwrap_or_default();
        ServerName::try_from(host.to_owned())
            .map_err(|_| io::Error::other(format!("no certificate can hold the name {host:?}")))
    }
}

fn builder() -> ConfigBuilder<ClientConfig, WantsVerifier> {
    ClientConfig::builder_with_provider(provider())
        .with_safe_default_protocol_versions()
        .expect("ring knows the usual versions")
}

fn config_of(builder: ConfigBuilder<ClientConfig, WantsClientCert>) -> Arc<ClientConfig> {
    let mut config = builder.with_no_client_auth();
    // A resumed session skips the check of the certificate, which may have expired since.
    config.resumption = Resumption::disabled();
    Arc::new(config)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_is_for_a_host_without_its_port() {
        for (authority, name) in
            [("a.example:1", "a.example"), ("a", "a"), ("10.0.0.1:1", "10.0.0.1"), ("[::1]:1", "::1")]
        {
            assert_eq!(Authorities::name_in(authority).expect("a name").to_str(), name);
        }
    }
}
