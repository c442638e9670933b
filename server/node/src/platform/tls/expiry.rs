//! When the certificate of a node and its authority expire. Open connections outlast both, so nothing else tells.

use std::slice;
use std::time::Duration;

use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, RootCertStore};
use yasna::tags::TAG_UTCTIME;
use yasna::{ASN1Result, BERReader, Tag};

use super::{provider, span_in_words};

/// A node warns of what expires within this time.
const WARNING_SECONDS: u64 = 14 * 24 * 3600;
/// The end of the year 9999, which stands for no end (RFC 5280, 4.1.2.5).
const NEVER: u64 = 253_402_300_799;

/// The last valid seconds, since 1970.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Expiry {
    /// Of the node's certificate, or of an intermediate one that it needs.
    pub(crate) certificate: u64,
    /// Of the authority that has signed it. Nodes ignore this date, but curl and most other clients do not.
    pub(crate) authority: u64,
}

impl Expiry {
    /// The dates of a chain that is valid now. Certificates that it does not need do not count.
    pub(crate) fn of(chain: &[CertificateDer<'_>], authorities: &[CertificateDer<'_>]) -> Expiry {
        // The library reveals a date only in an error. So this verifies the chain in the far future, and goes back to
        // each date at which a certificate has expired, until the chain is valid.
        let mut certificate = NEVER;
        while let Err(rustls::Error::InvalidCertificate(CertificateError::ExpiredContext {
            not_after, ..
        })) = verify_chain(chain, authorities, certificate)
        {
            certificate = not_after.as_secs();
        }
        let now = UnixTime::now().as_secs();
        let signers = authorities
            .iter()
            .filter(|authority| verify_chain(chain, slice::from_ref(authority), now).is_ok());
        let ends = signers.filter_map(|authority| not_after(authority));
        Expiry { certificate, authority: ends.max().unwrap_or(NEVER) }
    }

    /// Whether every client that checks certificates refuses this node.
    pub(crate) fn is_certificate_expired(self) -> bool {
        self.certificate < UnixTime::now().as_secs()
    }

    /// Says what has expired, and what to do.
    pub(crate) fn expired(self) -> Option<String> {
        let now = UnixTime::now().as_secs();
        let (what, end, advice) = self.dates().into_iter().find(|(_, end, _)| *end < now)?;
        Some(format!("{what} expired {} ago, so clients refuse it: {advice}", span_in_words(now - end)))
    }

    /// Says what expires soon, and what to do.
    pub(crate) fn expiring(self) -> Vec<String> {
        let now = UnixTime::now().as_secs();
        let soon = self.dates().into_iter().filter(|(_, end, _)| (now..now + WARNING_SECONDS).contains(end));
        soon.map(|(what, end, advice)| format!("{what} expires in {}: {advice}", span_in_words(end - now)))
            .collect()
    }

    /// What has expired, and what expires soon.
    pub(crate) fn warnings(self) -> Vec<String> {
        self.expired().into_iter().chain(self.expiring()).collect()
    }

    fn dates(self) -> [(&'static str, u64, &'static str); 2] {
        let change = "change it, as docs/operations.md says under \"Renew certificates\"";
        [
            ("the certificate in --tls-cert-file", self.certificate, "renew it, and send this node SIGHUP"),
            ("the authority in --tls-ca-file", self.authority, change),
        ]
    }
}

/// Checks a chain, which begins with a node's own certificate, as a peer does at this second since 1970.
pub(crate) fn verify_chain(
    chain: &[CertificateDer<'_>],
    authorities: &[CertificateDer<'_>],
    second: u64,
) -> Result<(), rustls::Error> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(authorities.iter().cloned());
    let own = ParsedCertificate::try_from(&chain[0])?;
    let time = UnixTime::since_unix_epoch(Duration::from_secs(second));
    let algorithms = provider().signature_verification_algorithms.all;
    verify_server_cert_signed_by_trust_anchor(&own, &roots, &chain[1..], time, algorithms)
}

/// Reads the end of a certificate's validity (RFC 5280, 4.1). The TLS library drops it for an authority.
///
/// ```text
/// certificate = [signed part, algorithm, signature]
/// signed part = [version (optional), serial number, algorithm, issuer, validity, …]
/// validity    = [not before, not after]
/// ```
fn not_after(certificate: &[u8]) -> Option<u64> {
    let signed_part = fields_of(fields_of(certificate)?.first()?)?;
    let first_field = yasna::parse_ber(signed_part.first()?, |reader| reader.read_tagged_der()).ok()?;
    let has_version = first_field.tag() == Tag::context(0);
    let validity_index = if has_version { 4 } else { 3 };
    let validity = fields_of(signed_part.get(validity_index)?)?;
    let seconds = yasna::parse_ber(validity.get(1)?, read_time).ok()?;
    Some(seconds.try_into().unwrap_or(0))
}

/// Splits an ASN.1 sequence into its fields, which stay encoded.
fn fields_of(sequence: &[u8]) -> Option<Vec<Vec<u8>>> {
    yasna::parse_ber(sequence, |reader| reader.collect_sequence_of(|field| field.read_der())).ok()
}

fn read_time(reader: BERReader<'_, '_>) -> ASN1Result<i64> {
    Ok(match reader.lookahead_tag()? {
        TAG_UTCTIME => reader.read_utctime()?.datetime().unix_timestamp(),
        _ => reader.read_generalized_time()?.datetime().unix_timestamp(),
    })
}
