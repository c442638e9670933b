use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    date_time_ymd,
};
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};

use super::*;
use crate::platform::{Socket, tls};
use crate::settings::{NodeArgs, NodeSettings};

/// A folder with the files of a node at `https://127.0.0.1:1`.
struct Folder(TempDir);

impl Folder {
    /// Has an authority `ca`, and a valid certificate `node`.
    fn new() -> Folder {
        let folder = Folder(tempfile::tempdir().expect("a folder"));
        folder.write("secret", "a secret of the test");
        folder.issue("node", &folder.authority("ca", "Test"), |_| {});
        folder
    }

    fn path(&self, name: &str) -> String {
        self.0.path().join(name).display().to_string()
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).expect("it is written");
        fs::set_permissions(self.path(name), fs::Permissions::from_mode(0o600)).expect("it is ours");
    }

    fn authority(&self, file: &str, name: &str) -> Issuer<'static, KeyPair> {
        let (mut params, key) = (CertificateParams::default(), KeyPair::generate().expect("a key"));
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        self.write(&format!("{file}.pem"), &params.self_signed(&key).expect("a certificate").pem());
        Issuer::new(params, key)
    }

    fn issue(&self, file: &str, issuer: &Issuer<'_, KeyPair>, change: impl FnOnce(&mut CertificateParams)) {
        let mut params = CertificateParams::new(["127.0.0.1".to_owned()]).expect("a name");
        change(&mut params);
        let key = KeyPair::generate().expect("a key");
        self.write(&format!("{file}.pem"), &params.signed_by(&key, issuer).expect("a certificate").pem());
        self.write(&format!("{file}.key"), &key.serialize_pem());
    }

    /// The settings with these files for the certificate, the key and the authorities. An empty name omits the flag.
    fn load(&self, scheme: &str, files: [&str; 3]) -> Result<NodeSettings, String> {
        let [tls_cert_file, tls_key_file, tls_ca_file] =
            files.map(|name| (!name.is_empty()).then(|| self.path(name)));
        let args = NodeArgs {
            id: Some("node-0".to_owned()),
            peers: Some(format!("node-0={scheme}://127.0.0.1:1")),
            data: Some("unused".to_owned()),
            peer_secret_file: Some(self.path("secret")),
            tls_cert_file,
            tls_key_file,
            tls_ca_file,
            ..NodeArgs::default()
        };
        NodeSettings::load(&args).map_err(|mistakes| mistakes.to_string().replace(&self.path(""), ""))
    }

    #[track_caller]
    fn assert_refused(&self, scheme: &str, files: [&str; 3], words: &str) {
        let refused = self.load(scheme, files).expect_err(words);
        assert!(refused.contains(words), "{refused}");
    }
}

const FILES: [&str; 3] = ["node.pem", "node.key", "ca.pem"];

#[test]
fn wrong_flags_and_files_are_named_at_the_start() {
    let folder = Folder::new();
    assert_eq!(folder.load("https", FILES).expect("all is right").warnings, [""; 0]);
    folder.assert_refused("http", FILES, "begin all URLs with https://");
    folder.assert_refused("https", [""; 3], "this node has no certificate; give it --tls-cert-file");
    folder.issue("other", &folder.authority("stranger", "Stranger"), |_| {});
    folder.authority("namesake", "Test");
    folder.write("locked.key", "-----BEGIN ENCRYPTED PRIVATE KEY-----\n");
    fs::write(folder.path("node.der"), b"\x30\x82\x01\xc2\x9a").expect("it is written");
    for (files, words) in [
        (["node.der", "node.key", "ca.pem"], "perhaps DER"),
        (["node.pem", "", "ca.pem"], "tls_key_file in the file: not given; TLS needs all of"),
        (["", "", "ca.pem"], "2 settings are wrong"),
        (["none.pem", "node.key", "ca.pem"], "--tls-cert-file: none.pem cannot be read"),
        (
            ["node.key", "node.pem", "ca.pem"],
            "node.key holds no valid certificate (it begins with \"private key\")",
        ),
        (["node.key", "node.pem", "ca.pem"], "--tls-key-file: node.pem holds no valid private key"),
        (["node.pem", "node.key", "secret"], "--tls-ca-file: secret holds no valid certificate"),
        (["node.pem", "locked.key", "ca.pem"], "has a password"),
        (["node.pem", "other.key", "ca.pem"], "other.key does not belong to the certificate in node.pem"),
        (
            ["node.pem", "node.key", "stranger.pem"],
            "not trusted here; name the file of that authority with --tls-ca-file",
        ),
        (["node.pem", "node.key", "namesake.pem"], "another one with the same name"),
        (["ca.pem", "node.key", "ca.pem"], "-addext basicConstraints=critical,CA:FALSE"),
    ] {
        folder.assert_refused("https", files, words);
    }
    fs::set_permissions(folder.path("node.key"), fs::Permissions::from_mode(0o666)).expect("it is ours");
    folder.assert_refused("https", FILES, "others may write node.key");
}

#[test]
fn a_certificate_that_peers_would_refuse_is_refused_at_the_start() {
    let folder = Folder::new();
    let ca = folder.authority("ca", "Test");
    let refused = |change: fn(&mut CertificateParams), words| {
        folder.issue("node", &ca, change);
        folder.assert_refused("https", FILES, words);
    };
    refused(|it| it.not_after = date_time_ymd(2001, 1, 1), "days ago; renew it");
    refused(|it| it.not_before = date_time_ymd(3001, 1, 1), "is not valid yet");
    refused(|it| it.subject_alt_names.clear(), "no name at all");
    refused(|it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth], "serverAuth");
    refused(
        |it| *it = CertificateParams::new(["a.example".to_owned(), "10.0.0.1".to_owned()]).expect("names"),
        "is not for 127.0.0.1, but for a.example, 10.0.0.1; use a name that it holds in the URL, or make one with \
         subjectAltName=IP:127.0.0.1",
    );
    let as_dns_name = |it: &mut CertificateParams| {
        it.subject_alt_names = vec![rcgen::SanType::DnsName("127.0.0.1".try_into().expect("ASCII"))];
    };
    refused(as_dns_name, "has 127.0.0.1 as a DNS name, and not as an IP address");
    let soon = Duration::from_secs(UnixTime::now().as_secs() + 84 * 3600);
    folder.issue("node", &ca, |it| it.not_after = date_time_ymd(1970, 1, 1) + soon);
    let warnings = folder.load("https", FILES).expect("it is still valid").warnings;
    assert!(warnings[0].contains("expires in 3 days"), "{warnings:?}");
}

/// Makes a handshake with this node. Returns why the client refuses it.
async fn connect(node: &NodeTls, client: &Authorities, authority: &str) -> Result<(), String> {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let near = TcpStream::connect(listener.local_addr().expect("an address")).await.expect("a connection");
    let (far, _) = listener.accept().await.expect("a connection");
    let connecting = client.connect(Socket::Tcp(near), authority, Duration::from_secs(60));
    let (connected, _) = tokio::join!(connecting, tls::accept(Socket::Tcp(far), node.server()));
    connected.map(drop).map_err(|failed| failed.to_string())
}

#[tokio::test]
async fn a_reload_changes_what_a_node_shows_and_trusts_unless_a_file_is_wrong() {
    let folder = Folder::new();
    let load = || folder.load("https", FILES).expect("all is right").tls.expect("TLS");
    let (node, peer) = (load(), load());
    let trusted_by_peer = peer.authorities().clone();
    let check = async || connect(&node, &trusted_by_peer, "127.0.0.1:1").await;
    assert_eq!(check().await, Ok(()));
    let other_name = connect(&node, &trusted_by_peer, "localhost:1").await.expect_err("another name");
    assert!(other_name.starts_with("its certificate is not for localhost"), "{other_name}");

    let next = folder.authority("ca", "Next");
    assert!(node.reload().expect_err("the certificate is the old one").contains("not trusted"));
    assert_eq!(connect(&peer, node.authorities(), "127.0.0.1:1").await, Ok(()), "nothing has changed");
    folder.issue("node", &next, |_| {});
    node.reload().expect("all is right");
    assert!(check().await.expect_err("the peer has the old authority").contains("--tls-ca-file"));
    peer.reload().expect("all is right");
    assert_eq!(check().await, Ok(()));
}
