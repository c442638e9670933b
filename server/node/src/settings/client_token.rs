//! The token that clients must send if one is set.

use std::fmt;
use std::path::Path;

use data_encoding::HEXLOWER;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

use super::mistakes::BadValue;
use super::secret_file;

/// The message whose HMAC, with the token as the key, is the session.
const SESSION: &[u8] = b"mini-raft session 1";

/// The token that gives clients access to a cluster. `Debug` does not show it.
#[derive(Clone, PartialEq, Eq)]
pub struct ClientToken(String);

/// Why no token could be read from a file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{what}; {mend}")]
pub struct NoToken {
    /// What is wrong.
    pub what: String,
    /// How to mend it.
    pub mend: String,
}

impl ClientToken {
    /// Reads the token from a file, for a client.
    ///
    /// # Errors
    /// When the file cannot be read, has no valid token, or may be written by other users.
    pub fn of_file(path: &Path) -> Result<ClientToken, NoToken> {
        let read = ClientToken::read(path).map(|(token, _)| token);
        read.map_err(|BadValue { what, mend }| NoToken { what, mend })
    }

    /// Reads the token from a file. Returns a warning too if all users may read the file.
    pub(super) fn read(path: &Path) -> Result<(ClientToken, Option<String>), BadValue> {
        let (read, warning) = secret_file::read(path)?;
        let token = String::from_utf8(read.bytes).ok();
        let token = token.filter(|token| token.bytes().all(|byte| byte.is_ascii_graphic()));
        let token = token.ok_or_else(|| {
            let what = format!("{}: a token is one line of visible ASCII, without spaces", path.display());
            BadValue::new(what, secret_file::how_to_make(path))
        })?;
        Ok((ClientToken(token), warning))
    }

    /// The value of the header `Authorization` for this token.
    pub fn authorization(&self) -> String {
        format!("Bearer {}", self.0)
    }

    /// Whether a client sent this token. The comparison takes constant time.
    pub fn is(&self, sent: &[u8]) -> bool {
        self.code(sent).verify_slice(&self.code(self.0.as_bytes()).finalize().into_bytes()).is_ok()
    }

    /// Returns the session, which a browser sends instead of the token. It does not reveal the token, and is the same
    /// on all nodes with this token.
    pub fn session(&self) -> String {
        HEXLOWER.encode(&self.code(SESSION).finalize().into_bytes())
    }

    /// Whether a client sent the [`session`](ClientToken::session). The comparison takes constant time.
    pub fn is_session(&self, sent: &[u8]) -> bool {
        HEXLOWER.decode(sent).is_ok_and(|code| self.code(SESSION).verify_slice(&code).is_ok())
    }

    fn code(&self, text: &[u8]) -> Hmac<Sha256> {
        let key = Hmac::<Sha256>::new_from_slice(self.0.as_bytes());
        key.expect("HMAC takes keys of any length").chain_update(text)
    }
}

impl fmt::Debug for ClientToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ClientToken(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_token_and_its_session_are_accepted() {
        let token = ClientToken("correct-horse-battery".to_owned());
        let other = ClientToken("correct-horse-batterx".to_owned());
        assert!(token.is(b"correct-horse-battery") && !other.is(b"correct-horse-battery"));
        assert!(!token.is(b"") && !token.is(b"correct-horse-battery2"));
        let session = token.session();
        assert!(token.is_session(session.as_bytes()) && !other.is_session(session.as_bytes()));
        assert!(!token.is(session.as_bytes()) && !token.is_session(b"correct-horse-battery"));
        assert!(!token.is_session(b""));
        assert_eq!(format!("{token:?}"), "ClientToken(…)");
    }
}
