//! The certificates of a cluster on this machine, in its folder `tls`.
//!
//! The cluster has an authority of its own. A node gets a new certificate whenever it is started, so none expires while
//! the cluster rests.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::Context;
use mini_raft_node::platform::os;
use rcgen::{
    BasicConstraints, CertificateParams, CidrSubnet, DnType, ExtendedKeyUsagePurpose, GeneralSubtree, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, NameConstraints, date_time_ymd,
};

const DAY: Duration = Duration::from_secs(24 * 3600);
const AUTHORITY_DAYS: u32 = 20 * 365;
/// Apple's systems refuse a server's certificate that is valid for more than 825 days.
const NODE_DAYS: u32 = 800;

/// The file with the certificate of the authority of the cluster in this directory.
pub fn ca_file(dir: &Path) -> PathBuf {
    dir.join("tls").join("ca.pem")
}

/// Makes the authority of this cluster, unless it has one.
pub(super) fn make_authority(dir: &Path, cluster: &str) -> anyhow::Result<()> {
    let file = ca_file(dir);
    let key_file = file.with_extension("key");
    if file.exists() && key_file.exists() {
        return Ok(());
    }
    let folder = dir.join("tls");
    os::private_dir()
        .recursive(true)
        .create(&folder)
        .with_context(|| format!("cannot make {}", folder.display()))?;
    let key = new_key()?;
    write(&key_file, &key.serialize_pem())?;
    write(&file, &authority(cluster)?.self_signed(&key)?.pem())
}

/// Makes a new key and certificate for this node. Returns the flags with which the node uses them.
pub(super) fn issue(dir: &Path, cluster: &str, id: &str) -> anyhow::Result<[String; 3]> {
    let ca_key_file = ca_file(dir).with_extension("key");
    let ca_key = read_key(&ca_key_file).with_context(|| {
        format!(
            "cannot use {}: stop the cluster, remove that file, and start it with --tls",
            ca_key_file.display()
        )
    })?;
    let mut params = valid_for(NODE_DAYS, id, &["127.0.0.1", "localhost"])?;
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params.use_authority_key_identifier_extension = true;
    let key = new_key()?;
    let certificate = params.signed_by(&key, &Issuer::new(authority(cluster)?, ca_key))?;
    let file = dir.join("tls").join(format!("{id}.pem"));
    let key_file = file.with_extension("key");
    write(&key_file, &key.serialize_pem())?;
    write(&file, &certificate.pem())?;
    let flags = [("cert", file), ("key", key_file), ("ca", ca_file(dir))];
    Ok(flags.map(|(kind, file)| format!("--tls-{kind}-file={}", file.display())))
}

fn read_key(file: &Path) -> anyhow::Result<KeyPair> {
    Ok(KeyPair::from_pem(&fs::read_to_string(file)?)?)
}

/// Not the library's default, P-384, with which a handshake takes several times as long.
fn new_key() -> anyhow::Result<KeyPair> {
    Ok(KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?)
}

/// The parameters of the certificate with which a cluster's authority signs its nodes' certificates.
fn authority(cluster: &str) -> anyhow::Result<CertificateParams> {
    let mut params = valid_for(AUTHORITY_DAYS, &format!("Mini-Raft cluster {cluster}"), &[])?;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    // People import this authority into their browsers. Its key must then be useless for other sites.
    let permitted_subtrees = vec![
        GeneralSubtree::DnsName("localhost".to_owned()),
        GeneralSubtree::IpAddress(CidrSubnet::from_v4_prefix([127, 0, 0, 0], 8)),
    ];
    params.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    Ok(params)
}

/// Describes a certificate for these hosts. It is valid since yesterday, in case the clock is set back.
fn valid_for(days: u32, name: &str, hosts: &[&str]) -> anyhow::Result<CertificateParams> {
    let mut params = CertificateParams::new(hosts.iter().map(|&host| host.to_owned()).collect::<Vec<_>>())?;
    params.distinguished_name.push(DnType::CommonName, name);
    let now = date_time_ymd(1970, 1, 1) + SystemTime::now().duration_since(UNIX_EPOCH)?;
    params.not_before = now - DAY;
    params.not_after = now + DAY * days;
    Ok(params)
}

/// Replaces a file with one that only this user may read. A reader finds the whole old or the whole new file.
fn write(file: &Path, text: &str) -> anyhow::Result<()> {
    write_and_rename(file, text).with_context(|| format!("cannot write {}", file.display()))
}

fn write_and_rename(file: &Path, text: &str) -> anyhow::Result<()> {
    let mut draft = tempfile::NamedTempFile::new_in(file.parent().context("it is in no folder")?)?;
    draft.write_all(text.as_bytes())?;
    draft.as_file().sync_all()?;
    draft.persist(file)?;
    Ok(())
}
