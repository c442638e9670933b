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
///
/// It has a second key if the first release of this program reads a different secret from the same file. Frames are
/// accepted with either key, and a hello is answered with the key that signed it.
#[derive(Clone)]
pub struct Secret {
    keys: Vec<Hmac<Sha256>>,
}

/// The index of a key in a [`Secret`]. After the last key comes the first one again.
pub(super) type KeyIndex = usize;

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
        Ok(Secret { keys: vec![Hmac::new_from_slice(bytes).expect("HMAC takes keys of any length")] })
    }

    /// Adds another secret, for peers that know only that one.
    #[must_use]
    pub fn or(mut self, other: Secret) -> Secret {
        self.keys.extend(other.keys);
        self
    }

    /// The number of keys.
    pub(super) fn keys(&self) -> usize {
        self.keys.len()
    }

    /// Computes the code of the concatenated parts.
    pub(super) fn code(&self, key: KeyIndex, parts: &[&[u8]]) -> [u8; MAC_LENGTH] {
        mac(&self.keys[key % self.keys.len()], parts).finalize().into_bytes().into()
    }

    /// Returns the key that made this code of the parts; `None` if none did. The comparison takes constant time.
    pub(super) fn key_of(&self, parts: &[&[u8]], code: &[u8]) -> Option<KeyIndex> {
        self.keys.iter().position(|key| mac(key, parts).verify_slice(code).is_ok())
    }
}

fn mac(key: &Hmac<Sha256>, parts: &[&[u8]]) -> Hmac<Sha256> {
    let mut mac = key.clone();
    for part in parts {
        mac.update(part);
    }
    mac
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(…)")
    }
}

/// Whether a node with one secret accepts the first frame of a node with the other.
#[cfg(all(test, unix))]
pub(crate) fn same(one: &Secret, other: &Secret) -> bool {
    one.key_of(&[b"test"], &other.code(0, &[b"test"])).is_some()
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
        let code = secret.code(0, &[&text[..10], &text[10..]]);
        assert_eq!(data_encoding::HEXLOWER.encode(&code), expected);
        assert_eq!((secret.key_of(&[text], &code), secret.key_of(&[text], &code[..31])), (Some(0), None));
    }
}
