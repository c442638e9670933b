//! Why a handshake fails or a certificate is refused, in words, and how to fix it.

use std::io;

use rustls::{AlertDescription, CertificateError};

/// The keys that the TLS library can use.
pub(crate) const KEY_TYPES: &str =
    "ECDSA with P-256 or P-384 (not P-521), Ed25519, or RSA with 2048 to 4096 bits";

/// Who checks a certificate. The advice depends on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CheckedBy {
    /// A command that asks nodes.
    Client,
    Node,
}

/// The other end has accepted the connection, but there is no TLS on it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum HandshakeFailed {
    /// Another attempt will fail too, until somebody fixes the cause.
    #[error("{what}; {advice}")]
    Mistake { what: String, advice: String },
    /// The connection broke, or the other end was too slow.
    #[error("the TLS handshake did not complete: {0}")]
    Broken(String),
}

impl HandshakeFailed {
    pub(super) fn of(error: &io::Error, checked_by: CheckedBy) -> HandshakeFailed {
        match error.get_ref().and_then(|inner| inner.downcast_ref()) {
            Some(error) => {
                let (what, advice) = explain(error, "its certificate", checked_by);
                HandshakeFailed::Mistake { what, advice }
            }
            None => HandshakeFailed::Broken(error.to_string()),
        }
    }
}

/// Returns what is wrong, and how to fix it. `certificate` is the subject of the sentence, such as "its certificate".
pub(crate) fn explain(error: &rustls::Error, certificate: &str, checked_by: CheckedBy) -> (String, String) {
    match (error, checked_by) {
        (rustls::Error::InvalidCertificate(error), _) => {
            let (what, advice) = explain_certificate(error, checked_by);
            (format!("{certificate} {what}"), advice)
        }
        (rustls::Error::InvalidMessage(_), CheckedBy::Client) => (
            "it does not speak TLS".to_owned(),
            "begin its URL with http://, or start it with its --tls-* flags".to_owned(),
        ),
        (rustls::Error::InvalidMessage(_), CheckedBy::Node) => (
            "it does not speak TLS".to_owned(),
            "start all nodes with --tls-cert-file, --tls-key-file and --tls-ca-file, or none".to_owned(),
        ),
        (rustls::Error::AlertReceived(AlertDescription::HandshakeFailure), _) => (
            "it ends the TLS handshake, perhaps because no algorithm suits both ends".to_owned(),
            format!("check the address, and that its key is {KEY_TYPES}"),
        ),
        _ => {
            (format!("TLS failed ({error})"), "check the address, and any proxy on the way to it".to_owned())
        }
    }
}

/// Returns what is wrong with a certificate, as a sentence without its subject, and how to fix it. `checked_by` says
/// whether a client or a node has checked it: their flags differ.
fn explain_certificate(error: &CertificateError, checked_by: CheckedBy) -> (String, String) {
    let flag = if checked_by == CheckedBy::Client { "--ca-file" } else { "--tls-ca-file" };
    match error {
        CertificateError::UnknownIssuer => (
            "comes from an authority that is not trusted here".to_owned(),
            format!(
                "name the file of that authority with {flag}, or add missing intermediate certificates to the file of \
                 the certificate"
            ),
        ),
        // Two self-signed certificates for the same name, such as localhost, look like one authority with two keys.
        CertificateError::BadSignature => (
            "is not signed by the trusted authority, but by another one with the same name".to_owned(),
            format!(
                "name the file of that authority with {flag}, or the certificate itself if it is self-signed"
            ),
        ),
        CertificateError::ExpiredContext { time, not_after } => (
            format!("expired {} ago", span_in_words(time.as_secs().saturating_sub(not_after.as_secs()))),
            "renew it, or correct the clock of this machine".to_owned(),
        ),
        CertificateError::NotValidYetContext { time, not_before } => (
            format!(
                "is not valid yet, but only in {}",
                span_in_words(not_before.as_secs().saturating_sub(time.as_secs()))
            ),
            "correct the clock of this machine, or of the one that made the certificate".to_owned(),
        ),
        CertificateError::NotValidForNameContext { expected, presented } => {
            let host = expected.to_str();
            let kind = if host.parse::<std::net::IpAddr>().is_ok() { "IP" } else { "DNS" };
            let what = if presented.iter().any(|name| bare_name(name) == host) {
                format!("has {host} as a DNS name, and not as an IP address")
            } else {
                format!("is not for {host}, but for {}", names_in_words(presented))
            };
            (what, format!("use a name that it holds in the URL, or make one with subjectAltName={kind}:{host}"))
        }
        CertificateError::InvalidPurpose | CertificateError::InvalidPurposeContext { .. } => {
            ("is not meant for servers".to_owned(), "make one with extendedKeyUsage=serverAuth".to_owned())
        }
        CertificateError::UnsupportedSignatureAlgorithmContext { .. } => (
            "is signed with an algorithm that is not supported, such as ECDSA with SHA-512, SHA-1 or Ed448".to_owned(),
            format!("sign it with SHA-256 or SHA-384 (openssl -sha256), by an authority whose key is {KEY_TYPES}"),
        ),
        CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => (
            "comes from an authority whose type of key is not supported, such as P-521".to_owned(),
            format!("use one whose key is {KEY_TYPES}"),
        ),
        // `openssl req -x509` makes such a certificate without further options.
        CertificateError::Other(why) if format!("{why:?}").contains("CaUsedAsEndEntity") => (
            "belongs to an authority".to_owned(),
            "put the server's own certificate first in its file, or make one with the openssl option -addext \
             basicConstraints=critical,CA:FALSE"
                .to_owned(),
        ),
        CertificateError::Other(why) if format!("{why:?}").contains("UnsupportedCertVersion") => (
            "is not of X.509 version 3".to_owned(),
            "make one with a subjectAltName, as docs/operations.md says under \"Encrypt\"".to_owned(),
        ),
        other => (
            format!("cannot be used ({other})"),
            "make one as docs/operations.md says under \"Encrypt\"".to_owned(),
        ),
    }
}

/// The library writes the names of a certificate as in `DnsName("a")` and `IpAddress(::1)`.
fn bare_name(presented: &str) -> &str {
    presented.split_once('(').map_or(presented, |(_, inner)| inner).trim_matches(['"', ')'])
}

/// Lists the first few host names of a certificate, for an error message.
fn names_in_words(presented: &[String]) -> String {
    const NAMES_MAX: usize = 10;
    // Anybody can have written them, and they go to a log or a terminal.
    let names: Vec<String> =
        presented.iter().take(NAMES_MAX).map(|name| bare_name(name).escape_debug().to_string()).collect();
    match presented.len() {
        0 => "no name at all (its CN does not count)".to_owned(),
        1..=NAMES_MAX => names.join(", "),
        _ => format!("{} and others", names.join(", ")),
    }
}

/// A number of seconds, roughly. The words change rarely, so a log can tell a new failure from a repeated one.
pub(crate) fn span_in_words(seconds: u64) -> String {
    match seconds / 3600 {
        0 => "less than an hour".to_owned(),
        1 => "an hour".to_owned(),
        hours @ 2..48 => format!("{hours} hours"),
        hours => format!("{} days", hours / 24),
    }
}
