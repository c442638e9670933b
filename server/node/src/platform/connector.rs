//! Makes the connections of a pool of HTTP connections.

use std::error::Error;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use tokio::time::timeout;
use tower_service::Service;

use super::connections::Socket;
use super::machine;
use super::outgoing::{self, OutgoingSocket};
use super::tls::{Authorities, HANDSHAKE_TIMEOUT};

/// How long the system tries to reach a machine that acknowledges nothing: about what Linux does.
const SILENCE_MAX: Duration = Duration::from_secs(900);

type Connecting<T> = Pin<Box<dyn Future<Output = Result<T, Box<dyn Error + Send + Sync>>> + Send>>;

/// Connects to the address in a URL, with TLS if it begins with `https://`.
#[derive(Clone, Debug)]
pub struct Connector {
    system: HttpConnector,
    connect_max: Duration,
    authorities: Authorities,
}

impl Connector {
    /// Connects with this connector of the operating system, or through a simulated network, where it waits for at most
    /// `connect_max`.
    pub fn new(mut system: HttpConnector, connect_max: Duration, authorities: Authorities) -> Connector {
        system.enforce_http(false);
        Connector { system, connect_max, authorities }
    }

    /// Opens a connection without TLS, on the simulated network if there is one. A real connection holds a permit,
    /// which limits the number of open files.
    fn connect(&mut self, url: Uri) -> Connecting<OutgoingSocket> {
        let authority = url.authority().map_or("", |authority| authority.as_str());
        if let Some(machine) = machine() {
            let connecting = timeout(self.connect_max, machine.connect(authority, SILENCE_MAX));
            return Box::pin(async move {
                let pipe = connecting.await.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))??;
                Ok(OutgoingSocket { socket: Socket::Simulated(pipe), _permit: None })
            });
        }
        let permit = outgoing::permit(self.connect_max);
        let connecting = self.system.call(url);
        Box::pin(async move {
            let _permit = permit.await?;
            Ok(OutgoingSocket { socket: Socket::Tcp(connecting.await?.into_inner()), _permit })
        })
    }
}

impl Service<Uri> for Connector {
    type Response = TokioIo<OutgoingSocket>;
    type Error = Box<dyn Error + Send + Sync>;
    type Future = Connecting<Self::Response>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.system.poll_ready(context).map_err(Into::into)
    }

    /// Connects to the host of this URL, and makes the TLS handshake if the URL begins with `https://`.
    fn call(&mut self, url: Uri) -> Self::Future {
        let tls = match (url.scheme_str(), url.authority()) {
            (Some("https"), Some(authority)) => Some((authority.clone(), self.authorities.clone())),
            _ => None,
        };
        let connecting = self.connect(url);
        Box::pin(async move {
            let OutgoingSocket { mut socket, _permit } = connecting.await?;
            if let Some((authority, authorities)) = tls {
                socket = authorities.connect(socket, authority.as_str(), HANDSHAKE_TIMEOUT).await?;
            }
            Ok(TokioIo::new(OutgoingSocket { socket, _permit }))
        })
    }
}
