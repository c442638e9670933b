//! The secret that the members of a cluster share.

use std::fmt;

use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

/// Minimum length of a secret in bytes.
pub const SECRET_MIN: usize = 16;

/// The length of a message authentication code in bytes.
pub(super) const MAC_LENGTH: usize = 32;

/// A cluster's secret, ready to compute message authentication codes. `Debug` does not show it, and it cannot be read
/// back.
#[derive(Clone)]
pub struct Secret {
    key: Hmac<Sha256>,
}

/// Too few bytes for a secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a secret has at least {SECRET_MIN} bytes, this one has {found}")]
pub struct TooShort {
    /// The length that was found.
    pub found: usize,
}

impl Secret {
    /// Makes a secret from these bytes, at least [`SECRET_MIN`].
    pub fn new(bytes: &[u8]) -> Result<Secret, TooShort> {
        if bytes.len() < SECRET_MIN {
            return Err(TooShort { found: bytes.len() });
        }
        Ok(Secret { key: Hmac::new_from_slice(bytes).expect("HMAC takes keys of any length") })
    }

    /// Computes the code of the concatenated parts.
    pub(super) fn code(&self, parts: &[&[u8]]) -> [u8; MAC_LENGTH] {
        self.mac(parts).finalize().into_bytes().into()
    }

    /// Whether this secret made this code of the parts. The comparison takes constant time.
    pub(super) fn has_signed(&self, parts: &[&[u8]], code: &[u8]) -> bool {
        self.mac(parts).verify_slice(code).is_ok()
    }

    fn mac(&self, parts: &[&[u8]]) -> Hmac<Sha256> {
        let mut mac = self.key.clone();
        for part in parts {
            mac.update(part);
        }
        mac
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(…)")
    }
}

/// Whether a node with one secret accepts the frames of a node with the other.
#[cfg(all(test, unix))]
pub(crate) fn same(one: &Secret, other: &Secret) -> bool {
    one.has_signed(&[b"test"], &other.code(&[b"test"]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_secret_is_refused_and_none_is_shown() {
        assert_eq!(Secret::new(&[7; 15]).expect_err("too short"), TooShort { found: 15 });
        let secret = Secret::new(b"correct horse battery").expect("long enough");
        assert_eq!(format!("{secret:?}"), "Secret(…)");
    }

    /// The code is HMAC-SHA-256 and nothing else: test case 6 of RFC 4231, with a key longer than a block.
    #[test]
    fn the_mac_matches_rfc_4231() {
        let secret = Secret::new(&[0xaa; 131]).expect("long enough");
        let text = b"Test Using Larger Than Block-Size Key - Hash Key First";
        let expected = "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54";
        let code = secret.code(&[&text[..10], &text[10..]]);
        assert_eq!(data_encoding::HEXLOWER.encode(&code), expected);
        assert!(secret.has_signed(&[text], &code));
        assert!(!secret.has_signed(&[text], &code[..31]));
    }
}
