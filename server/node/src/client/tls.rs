//! Which certificates a client trusts at an `https://` URL.

use std::io;
use std::sync::Arc;

use hyper_rustls::{ConfigBuilderExt, HttpsConnector, HttpsConnectorBuilder};
use rustls::client::WantsClientCert;
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{CertificateError, ClientConfig, ConfigBuilder, RootCertStore, WantsVerifier};

use crate::platform::Connector;

/// The certificate authorities that a client trusts.
#[derive(Clone, Debug)]
pub struct Authorities(Arc<ClientConfig>);

/// Why there are no authorities.
#[derive(Debug, thiserror::Error)]
pub enum NoAuthorities {
    /// This machine has none, or they cannot be read.
    #[error("cannot read the certificate authorities that this machine trusts: {0}")]
    System(io::Error),
    /// The text holds no certificate, or a damaged one.
    #[error("it holds no valid certificate: a PEM file with one has a line -----BEGIN CERTIFICATE-----")]
    NotPem,
}

impl Authorities {
    /// None: no server is trusted. Enough for `http://` URLs.
    pub fn none() -> Authorities {
        Authorities::of(builder().with_root_certificates(RootCertStore::empty()))
    }

    /// The authorities that this machine trusts.
    ///
    /// # Errors
    /// When this machine has none, or they cannot be read.
    pub fn of_system() -> Result<Authorities, NoAuthorities> {
        Ok(Authorities::of(builder().with_native_roots().map_err(NoAuthorities::System)?))
    }

    /// Only the authorities whose certificates are in this PEM text.
    ///
    /// # Errors
    /// When the text holds no certificate, or a damaged one.
    pub fn in_pem(text: &[u8]) -> Result<Authorities, NoAuthorities> {
        let mut roots = RootCertStore::empty();
        for certificate in CertificateDer::pem_slice_iter(text) {
            roots.add(certificate.map_err(|_| NoAuthorities::NotPem)?).map_err(|_| NoAuthorities::NotPem)?;
        }
        if roots.is_empty() {
            return Err(NoAuthorities::NotPem);
        }
        Ok(Authorities::of(builder().with_root_certificates(roots)))
    }

    fn of(builder: ConfigBuilder<ClientConfig, WantsClientCert>) -> Authorities {
        Authorities(Arc::new(builder.with_no_client_auth()))
    }

    /// Uses TLS on these connections where the URL begins with `https://`.
    pub(super) fn over(&self, mut connector: Connector) -> HttpsConnector<Connector> {
        connector.enforce_http(false);
        HttpsConnectorBuilder::new()
            .with_tls_config(ClientConfig::clone(&self.0))
            .https_or_http()
            .enable_http1()
            .wrap_connector(connector)
    }
}

fn builder() -> ConfigBuilder<ClientConfig, WantsVerifier> {
    ClientConfig::builder_with_provider(provider())
        .with_safe_default_protocol_versions()
        .expect("ring knows the usual versions")
}

#[expect(deprecated, reason = "the provider with post-quantum algorithms needs more tools to be built")]
fn provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// Advice for the user about a connection that failed for this cause, if the cause is TLS.
pub(super) fn advice(cause: &(dyn std::error::Error + 'static)) -> Option<&'static str> {
    let mut cause = cause;
    // `source` of an I/O error skips the error that it wraps.
    while let Some(inner) = cause.downcast_ref::<io::Error>().and_then(io::Error::get_ref) {
        cause = inner;
    }
    match cause.downcast_ref::<rustls::Error>()? {
        rustls::Error::InvalidCertificate(CertificateError::UnknownIssuer) => Some(
            "if the certificate comes from a private authority, name the file of that authority with --ca-file",
        ),
        // Two self-signed certificates for the same name, such as localhost, look like one authority with two keys.
        rustls::Error::InvalidCertificate(CertificateError::BadSignature) => Some(
            "this client trusts another authority with the same name: with --ca-file, name the file of the server's \
             authority, or the server's own certificate if it is self-signed",
        ),
        // A certificate that `openssl req -x509` makes without further options.
        rustls::Error::InvalidCertificate(CertificateError::Other(why))
            if format!("{why:?}").contains("CaUsedAsEndEntity") =>
        {
            Some(
                "the server uses the certificate of an authority as its own: make a certificate for the server, with \
                 the openssl option -addext basicConstraints=critical,CA:FALSE",
            )
        }
        rustls::Error::InvalidCertificate(_) => {
            Some("use a name that the certificate holds, or have the certificate renewed or corrected")
        }
        rustls::Error::InvalidMessage(_) => {
            Some("the server does not seem to use TLS: the URL of a node itself begins with http://")
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair};
    use rustls::client::WebPkiServerVerifier;
    use rustls::client::danger::ServerCertVerifier;
    use rustls::pki_types::{ServerName, UnixTime};

    use super::*;

    /// Returns the advice for a client that connects to `name`, while the self-signed certificate that
    /// it trusts is for `proxy`.
    fn advised(is_ca: IsCa, name: &'static str) -> Option<&'static str> {
        advised_if(is_ca, name, false)
    }

    /// Like `advised`. With `trusts_another`, the client trusts another certificate for the same name instead.
    fn advised_if(is_ca: IsCa, name: &'static str, trusts_another: bool) -> Option<&'static str> {
        let mut params = CertificateParams::new(vec!["proxy".to_owned()]).expect("a name");
        params.is_ca = is_ca;
        let signed = || params.self_signed(&KeyPair::generate().expect("a key")).expect("a certificate");
        let certificate = signed();
        let trusted = if trusts_another { signed() } else { certificate.clone() };
        let mut roots = RootCertStore::empty();
        roots.add(trusted.der().clone()).expect("it can be trusted");
        let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider()).build();
        let name = ServerName::try_from(name).expect("a name");
        let verified = verifier.expect("a verifier").verify_server_cert(
            certificate.der(),
            &[],
            &name,
            &[],
            UnixTime::now(),
        );
        // The connector wraps the error twice.
        advice(&io::Error::other(io::Error::other(verified.err()?)))
    }

    #[test]
    fn the_advice_fits_what_is_wrong_with_a_certificate() {
        assert_eq!(advised(IsCa::ExplicitNoCa, "proxy"), None, "nothing is wrong");
        let other_name = advised(IsCa::ExplicitNoCa, "other").expect("advice");
        assert!(other_name.starts_with("use a name that the certificate holds"), "{other_name}");
        let authority = advised(IsCa::Ca(BasicConstraints::Unconstrained), "proxy").expect("advice");
        assert!(authority.contains("-addext basicConstraints=critical,CA:FALSE"), "{authority}");
        let namesake = advised_if(IsCa::ExplicitNoCa, "proxy", true).expect("advice");
        assert!(namesake.contains("--ca-file"), "{namesake}");
        assert_eq!(advice(&io::Error::other("no TLS")), None);
    }
}
