//! How a command authenticates to nodes and proxies, and which certificates it trusts.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};
use data_encoding::BASE64;
use mini_raft_cli::file_text::decode;
use mini_raft_cli::shell::shell_word;
use mini_raft_harness::cluster::manifest::Manifest;
use mini_raft_harness::cluster::{ca_file, token_flag, token_in};
use mini_raft_node::client::{Authorities, Http, NodeUrl, Token};
use mini_raft_node::settings::tls_files::authorities_in;

/// The flag for the token of the clients.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct TokenFile {
    /// The file with the token that the nodes ask for. Of two tokens, the first is sent.
    #[arg(long, value_name = "FILE", env = "MINI_RAFT_CLIENT_TOKEN_FILE")]
    client_token_file: Option<PathBuf>,
}

/// The flags of a command that asks nodes.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct Access {
    #[command(flatten)]
    token: TokenFile,

    /// Trust a node or proxy at https://… whose certificate is signed by an authority in this PEM file [default: the
    /// authorities that this machine trusts]. A cluster of `mini-raft start --tls` needs none: its directory has it.
    #[arg(long, value_name = "FILE", env = "MINI_RAFT_CA_FILE")]
    ca_file: Option<PathBuf>,

    /// Log in to a proxy at https://… with the name and the password in this file: one line NAME:PASSWORD.
    #[arg(
        long,
        value_name = "FILE",
        env = "MINI_RAFT_PROXY_LOGIN_FILE",
        conflicts_with = "client_token_file"
    )]
    proxy_login_file: Option<PathBuf>,
}

impl TokenFile {
    /// The flags that make the nodes of a new cluster require this token.
    pub(crate) fn node_flags(&self) -> Vec<String> {
        self.client_token_file.iter().map(|file| token_flag(file)).collect()
    }
}

impl Access {
    /// Removes the token and the login, unless the command line itself names their files.
    pub(crate) fn keep_only(&mut self, is_given: impl Fn(&str) -> bool) {
        if !is_given("client_token_file") {
            self.token.client_token_file = None;
        }
        if !is_given("proxy_login_file") {
            self.proxy_login_file = None;
        }
    }

    /// The files that these flags name, and the authority of the cluster in `dir`.
    pub(crate) fn files(&self, dir: &Path) -> Vec<PathBuf> {
        let named = [&self.token.client_token_file, &self.ca_file, &self.proxy_login_file];
        named.into_iter().flatten().cloned().chain([ca_file(dir)]).collect()
    }

    /// The flags that give another command the same access, each after a space.
    pub(crate) fn arguments(&self) -> String {
        let flags = [
            ("client-token-file", &self.token.client_token_file),
            ("ca-file", &self.ca_file),
            ("proxy-login-file", &self.proxy_login_file),
        ];
        let mut arguments = String::new();
        for (flag, file) in flags {
            if let Some(file) = file {
                arguments += &format!(" --{flag} {}", shell_word(file));
            }
        }
        arguments
    }

    /// Creates connections to these nodes, or without any, to those of the cluster in `dir`. If no file with a token is
    /// named, `usual` returns the token.
    pub(crate) fn http(
        &self,
        nodes: &[NodeUrl],
        dir: &Path,
        usual: impl FnOnce() -> anyhow::Result<Option<Token>>,
    ) -> anyhow::Result<Http> {
        let token = match (&self.proxy_login_file, &self.token.client_token_file) {
            (Some(file), _) => {
                let is_encrypted = !nodes.is_empty() && nodes.iter().all(NodeUrl::is_tls);
                ensure!(is_encrypted, "--proxy-login-file needs a --url that begins with https://");
                Some(login_in(file)?)
            }
            (None, Some(file)) => Some(token_in(file)?),
            (None, None) => usual()?,
        };
        Ok(Http::with(token, self.authorities(nodes, dir)?))
    }

    /// The authorities to trust. Reads this machine's authorities only if a URL needs them, because that
    /// takes some milliseconds.
    ///
    /// Empty `nodes` stand for the cluster in `dir`. For URLs, `--ca-file` comes first, then the authority of that
    /// cluster if they all belong to it, and then the authorities of this machine.
    fn authorities(&self, nodes: &[NodeUrl], dir: &Path) -> anyhow::Result<Authorities> {
        if !nodes.is_empty() && !nodes.iter().any(NodeUrl::is_tls) {
            return Ok(Authorities::none());
        }
        let is_local = Manifest::load(dir).is_ok_and(|local| {
            local.is_tls() && nodes.iter().all(|url| local.nodes.iter().any(|node| node.url() == *url))
        });
        if let Some(file) = &self.ca_file
            && !nodes.is_empty()
        {
            return authorities_in(file);
        }
        if is_local {
            return authorities_in(&ca_file(dir));
        }
        if nodes.is_empty() {
            return Ok(Authorities::none());
        }
        Authorities::of_system().context(
            "cannot read the certificate authorities that this machine trusts: name a file with one with --ca-file",
        )
    }
}

/// Reads the name and the password in this file, as a proxy expects them (RFC 7617). An error does not show
/// the content of the file.
fn login_in(file: &Path) -> anyhow::Result<Token> {
    let bytes = fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
    let Ok(text) = decode(&bytes) else {
        // The usual message would show a byte of the password.
        bail!("{} is not UTF-8 text, but perhaps Windows-1252 (\"ANSI\"): save it as UTF-8", file.display());
    };
    let login = text.trim_end_matches(['\r', '\n']);
    if !login.contains(':') || login.contains(char::is_control) {
        bail!("{} does not contain a login: write NAME:PASSWORD into it, on one line", file.display());
    }
    Ok(Token::of_authorization(&format!("Basic {}", BASE64.encode(login.as_bytes())))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_login_in_another_encoding_is_read_or_named_without_its_content() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("login");
        let wide: Vec<u8> = "\u{feff}me:secret\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        fs::write(&file, wide).expect("a file");
        assert!(login_in(&file).is_ok());
        fs::write(&file, b"me:caf\xe9").expect("a file");
        let refused = login_in(&file).map(drop).expect_err("it is Windows-1252").to_string();
        assert!(refused.contains("Windows-1252") && !refused.contains("0xe9"), "{refused}");
    }

    #[test]
    fn authorities_are_read_in_any_encoding_and_a_false_space_is_named() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("authority.pem");
        let pem = rcgen::generate_simple_self_signed(Vec::new()).expect("a certificate").cert.pem();
        let token = TokenFile { client_token_file: None };
        let access = Access { token, ca_file: Some(file.clone()), proxy_login_file: None };
        let read = |bytes: Vec<u8>| {
            fs::write(&file, bytes).expect("a file");
            let proxy = "https://localhost".parse().expect("a URL");
            access.authorities(&[proxy], folder.path()).map(drop).map_err(|error| format!("{error:#}"))
        };
        assert_eq!(read(pem.encode_utf16().flat_map(u16::to_le_bytes).collect()), Ok(()));
        assert_eq!(read([b"# Z\xfcrich\n", pem.as_bytes()].concat()), Ok(()));
        let refused = read(pem.replace(' ', "\u{a0}").into_bytes()).expect_err("it has no-break spaces");
        assert!(refused.contains("no-break space"), "{refused}");
    }
}
