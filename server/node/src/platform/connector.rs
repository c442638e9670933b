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

/// How long the system tries to reach a machine that acknowledges nothing: about what Linux does.
const SILENCE_MAX: Duration = Duration::from_secs(900);

/// Connects to the address in a URL.
#[derive(Clone, Debug)]
pub struct Connector {
    system: HttpConnector,
    connect_max: Duration,
}

impl Connector {
    /// Connects with this connector of the operating system, or through a simulated network, where it waits for at most
    /// `connect_max`.
    pub fn new(system: HttpConnector, connect_max: Duration) -> Connector {
        Connector { system, connect_max }
    }

    /// Whether other URLs than those with `http://` are refused.
    pub fn enforce_http(&mut self, is_enforced: bool) {
        self.system.enforce_http(is_enforced);
    }
}

impl Service<Uri> for Connector {
    type Response = TokioIo<Socket>;
    type Error = Box<dyn Error + Send + Sync>;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, Self::Error>> + Send>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.system.poll_ready(context).map_err(Into::into)
    }

    fn call(&mut self, url: Uri) -> Self::Future {
        let authority = url.authority().map_or("", |authority| authority.as_str());
        if let Some(machine) = machine() {
            let connecting = timeout(self.connect_max, machine.connect(authority, SILENCE_MAX));
            return Box::pin(async move {
                let pipe = connecting.await.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))??;
                Ok(TokioIo::new(Socket::Simulated(pipe)))
            });
        }
        let connecting = self.system.call(url);
        Box::pin(async move { Ok(TokioIo::new(Socket::Tcp(connecting.await?.into_inner()))) })
    }
}
