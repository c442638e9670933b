//! The address of the repository, with which the page links to its source, its manual and its issues.

use std::env;

use anyhow::{Result, ensure};

const VARIABLE: &str = "MINI_RAFT_REPOSITORY_URL";

/// Returns the address that the build was given, without a slash at its end. `None` if it is missing or empty.
pub(crate) fn repository_address() -> Result<Option<String>> {
    let value = env::var_os(VARIABLE).unwrap_or_default();
    parse(&value.to_string_lossy())
}

fn parse(value: &str) -> Result<Option<String>> {
    if value.is_empty() {
        return Ok(None);
    }
    let address = value.trim_end_matches('/').trim_end_matches(".git");
    // The error does not repeat the value, because the address of a Git remote may contain a password.
    ensure!(
        is_plain_web_address(address),
        "{VARIABLE} must be the web address of a repository, without a login, a query or a fragment, \
         as in https://github.com/USER/REPO"
    );
    Ok(Some(address.to_owned()))
}

/// Whether the address has only a host and a path, so that it can be published, and another path appended.
fn is_plain_web_address(address: &str) -> bool {
    let Some(("https" | "http", rest)) = address.split_once("://") else { return false };
    let Some((host, _path)) = rest.split_once('/') else { return false };
    !host.is_empty()
        && rest.chars().all(|character| character.is_alphanumeric() || "-._~%:/".contains(character))
}

#[cfg(test)]
mod tests {
    use super::{VARIABLE, parse};

    #[test]
    fn the_address_may_be_empty_or_end_with_a_slash_or_dot_git() {
        assert_eq!(parse("").unwrap(), None);
        let address = "https://example.org/me/mini-raft";
        for ending in ["", "/", ".git"] {
            assert_eq!(parse(&format!("{address}{ending}")).unwrap().as_deref(), Some(address));
        }
    }

    #[test]
    fn anything_but_a_plain_web_address_is_refused() {
        for wrong in [
            "me/raft",
            "git@example.org:me/raft.git",
            "javascript://example.org/raft",
            "https://example.org/",
            "https:///raft",
            "https://me:secret@example.org/raft",
            "https://example.org/raft#readme",
            "https://example.org/raft?tab=readme",
            "https://example.org/\"><b>",
        ] {
            let error = parse(wrong).expect_err(wrong).to_string();
            assert!(error.contains(VARIABLE), "{error}");
            assert!(!error.contains("secret"), "{error}");
        }
    }
}
