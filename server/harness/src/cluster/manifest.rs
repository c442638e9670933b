//! `cluster.json`: the nodes of a cluster on this machine, and their processes.

use std::fs;
use std::io::{ErrorKind, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use mini_raft_cli::file_text::{decode, from_json};
use mini_raft_cli::process::OsProcess;
use mini_raft_cli::shell::shell_word;
use mini_raft_node::client::{NodeUrl, ReportedPeer, Token};
use mini_raft_node::storage::{has_unnamed_holder, holder_of};
use serde::{Deserialize, Serialize};
use tempfile::NamedTempFile;

use super::{flags, stop_command};

/// Version of the file's format. A file with another version is refused.
const VERSION: u32 = 1;
const FILE: &str = "cluster.json";

/// Default directory of a cluster.
pub const USUAL_DIR: &str = ".mini-raft";

/// The nodes of a cluster on this machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
pub struct Manifest {
    version: u32,
    /// The name of the cluster, which its nodes tell each other.
    pub cluster: String,
    /// Whether the cluster was ever started. In the first start, a node with an empty data directory is new. Later it
    /// may have lost its data, so it asks the other nodes first. That is also the case if the first start was
    /// interrupted.
    pub formed: bool,
    /// Additional flags of `mini-raft node`, for every node.
    pub flags: Vec<String>,
    /// The nodes, in the order of their numbers.
    pub nodes: Vec<ManifestNode>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
pub struct ManifestNode {
    pub id: String,
    /// The port on 127.0.0.1 where the node listens.
    pub port: u16,
    /// Whether the node speaks TLS.
    #[serde(default)]
    pub tls: bool,
    /// The node's last known process, whether or not it still runs.
    pub process: Option<OsProcess>,
    /// Whether a process uses the node's directory, but has found no room for its pid.
    #[serde(skip)]
    pub(super) has_unnamed_holder: bool,
}

impl ManifestNode {
    pub fn url(&self) -> NodeUrl {
        let url = NodeUrl::local(self.port);
        if self.tls { url.with_tls() } else { url }
    }

    /// Whether the node's process runs.
    pub fn is_running(&self) -> bool {
        self.process.as_ref().is_some_and(OsProcess::is_running)
    }

    /// Whether another program listens on the node's port.
    pub fn is_replaced(&self) -> bool {
        !self.is_running() && !self.has_unnamed_holder && self.is_port_open()
    }

    fn is_port_open(&self) -> bool {
        match TcpStream::connect_timeout(&(Ipv4Addr::LOCALHOST, self.port).into(), Duration::from_secs(1)) {
            Ok(_) => true,
            // The queue of a paused listener may be full.
            Err(error) => error.kind() == ErrorKind::TimedOut,
        }
    }

    /// Replaces the recorded process with the one that has locked the node's data directory.
    ///
    /// The record alone cannot be trusted: in a copied directory, it names a process of the original. If nobody holds
    /// the lock, a recorded process that runs is kept only if it may be just starting or ending: its port is closed,
    /// and the lock file does not name it. On a full disk, the lock file names nobody, so the record is all there is.
    fn find_process(&mut self, dir: &Path) {
        let mut has_had_lock = false;
        let data = dir.join(&self.id);
        let holder = holder_of(&data, |pid| {
            has_had_lock = self.pid() == Some(pid);
            OsProcess::of_pid(pid).ok().filter(OsProcess::is_running)
        });
        self.has_unnamed_holder = has_unnamed_holder(&data);
        if holder.is_some() || has_had_lock {
            self.process = holder;
        } else if self.is_running() && self.is_port_open() && !self.has_unnamed_holder {
            self.process = None;
        }
    }

    /// The pid of the node's process, while it runs.
    pub fn pid(&self) -> Option<u32> {
        self.process.as_ref().filter(|process| process.is_running()).map(|process| process.pid)
    }
}

impl Manifest {
    /// Describes a new cluster with one node for each of these ports.
    pub(super) fn new(cluster: String, ports: &[u16]) -> Manifest {
        let nodes = ports
            .iter()
            .enumerate()
            .map(|(number, &port)| ManifestNode {
                id: format!("node-{number}"),
                port,
                tls: false,
                process: None,
                has_unnamed_holder: false,
            })
            .collect();
        Manifest { version: VERSION, cluster, formed: false, flags: Vec::new(), nodes }
    }

    /// Whether there is a cluster in this directory.
    pub fn exists(dir: &Path) -> bool {
        dir.join(FILE).exists()
    }

    /// The paths that the cluster in `dir` needs: this manifest, its secret, the data directories of its nodes, and the
    /// files that its flags name.
    pub fn paths_in_use(&self, dir: &Path) -> Vec<PathBuf> {
        let mut paths = vec![dir.join(FILE), dir.join("secret")];
        paths.extend(self.nodes.iter().map(|node| dir.join(&node.id)));
        let values =
            self.flags.iter().map(|flag| flag.split_once('=').map_or(flag.as_str(), |(_, value)| value));
        paths.extend(values.map(PathBuf::from).filter(|path| path.is_file()));
        paths
    }

    /// Reads the manifest of the cluster in this directory.
    ///
    /// # Errors
    /// If there is no cluster, or the file is damaged.
    pub fn load(dir: &Path) -> anyhow::Result<Manifest> {
        let path = dir.join(FILE);
        let bytes = match fs::read(&path) {
            Ok(bytes) => bytes,
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
                let named = if dir == Path::new(USUAL_DIR) {
                    String::new()
                } else {
                    format!(" --dir {}", shell_word(dir))
                };
                bail!(
                    "there is no cluster in {}: `mini-raft start{named}` makes one there; use --dir for another \
                     directory",
                    dir.display()
                )
            }
            Err(error) => return Err(error).context(format!("cannot read {}", path.display())),
        };
        let text = decode(&bytes).map_err(|cause| anyhow!("cannot read {}: {cause}", path.display()))?;
        let mut manifest: Manifest = from_json(&text).with_context(|| {
            format!(
                "{} is damaged: put back a copy of it, or name another directory with --dir",
                path.display()
            )
        })?;
        if manifest.version != VERSION || manifest.nodes.is_empty() {
            bail!(
                "{} has version {} and {} nodes: this program reads version {VERSION} with at least one",
                path.display(),
                manifest.version,
                manifest.nodes.len()
            );
        }
        // A stored file may have flags that must not be repeated.
        manifest.flags.retain(|flag| !flags::is_for_one_start(flag));
        for node in &mut manifest.nodes {
            node.find_process(dir);
        }
        Ok(manifest)
    }

    /// Replaces the file atomically: anyone who reads it meanwhile, or after a crash, finds either the whole old file
    /// or the whole new one.
    pub(super) fn save(&self, dir: &Path) -> anyhow::Result<()> {
        let path = dir.join(FILE);
        let context = || format!("cannot write {}", path.display());
        let mut file = NamedTempFile::new_in(dir).with_context(context)?;
        let text = serde_json::to_string_pretty(self).expect("a manifest is JSON");
        writeln!(file, "{text}").with_context(context)?;
        file.as_file().sync_all().with_context(context)?;
        file.persist(&path).with_context(context)?;
        Ok(())
    }

    /// Returns the token that the nodes require of clients; `None` if they require none.
    ///
    /// # Errors
    /// If the token cannot be read.
    pub fn client_token(&self) -> anyhow::Result<Option<Token>> {
        flags::token_of_nodes(&self.flags).context(
            "the nodes of this cluster require a token, but it cannot be read; name another file for it with \
             `mini-raft start --client-token-file FILE`",
        )
    }

    /// Replaces the flags of the nodes, from their next start on. The nodes keep their token unless the new flags name
    /// another one, so that nobody opens a cluster to everybody by setting a timeout.
    ///
    /// # Errors
    /// If the configuration file named the token so far, and the new flags name none. Also if nodes run that require
    /// another token, because the commands for this cluster would then send the wrong one.
    pub(super) fn give_flags(&mut self, mut flags: Vec<String>, dir: &Path) -> anyhow::Result<()> {
        let before = self.client_token().ok().flatten();
        if flags::token_of_nodes(&flags)?.is_none() {
            flags.extend(self.flags.iter().filter(|flag| flag.starts_with(flags::TOKEN)).cloned());
        }
        let after = flags::token_of_nodes(&flags)?;
        if before.is_some() && after.is_none() {
            bail!(
                "until now, the configuration file of the nodes named a token for clients, but the new flags name \
                 none: give that file again with --config, or the file of the token with --client-token-file"
            );
        }
        if before != after && self.nodes.iter().any(ManifestNode::is_running) {
            bail!(
                "the running nodes require another token from clients, or none: stop them with {}, then start them \
                 with this one",
                stop_command(dir)
            );
        }
        self.flags = flags;
        Ok(())
    }

    /// Removes the flag that names a token.
    ///
    /// # Errors
    /// If nodes run, because they keep their token. Also if the nodes' configuration file names a token.
    pub(super) fn drop_token(&mut self, dir: &Path) -> anyhow::Result<()> {
        if matches!(self.client_token(), Ok(None)) {
            return Ok(());
        }
        if self.nodes.iter().any(ManifestNode::is_running) {
            bail!("running nodes keep their token: stop them with {} first", stop_command(dir));
        }
        self.flags.retain(|flag| !flag.starts_with(flags::TOKEN));
        if flags::token_of_nodes(&self.flags)?.is_some() {
            bail!("the configuration file of the nodes names a token: remove it there");
        }
        Ok(())
    }

    /// Whether the nodes speak TLS.
    pub fn is_tls(&self) -> bool {
        self.nodes.iter().any(|node| node.tls)
    }

    pub fn urls(&self) -> Vec<ReportedPeer> {
        self.nodes.iter().map(|member| ReportedPeer { id: member.id.clone(), url: member.url() }).collect()
    }

    pub fn member(&self, id: &str) -> Option<&ManifestNode> {
        self.nodes.iter().find(|member| member.id == id)
    }

    pub(super) fn member_mut(&mut self, id: &str) -> Option<&mut ManifestNode> {
        self.nodes.iter_mut().find(|member| member.id == id)
    }

    /// The nodes in the form that `mini-raft node --peers` takes.
    pub(super) fn peers_argument(&self) -> String {
        let peers: Vec<String> =
            self.nodes.iter().map(|node| format!("{}={}", node.id, node.url())).collect();
        peers.join(",")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_saved_manifest_loads_unchanged() {
        let dir = tempfile::tempdir().expect("a directory");
        let mut manifest = Manifest::new("c".to_owned(), &[8000, 8001]);
        manifest.member_mut("node-1").expect("it is there").process =
            Some(OsProcess { pid: 1, started: "then".to_owned() });
        manifest.save(dir.path()).expect("it is written");
        assert_eq!(Manifest::load(dir.path()).expect("it is read"), manifest);
        assert_eq!(manifest.peers_argument(), "node-0=http://127.0.0.1:8000,node-1=http://127.0.0.1:8001");
    }

    #[test]
    fn chaos_that_an_earlier_version_kept_is_not_enabled_again() {
        let dir = tempfile::tempdir().expect("a directory");
        let mut manifest = Manifest::new("c".to_owned(), &[8000]);
        manifest.flags = ["--enable-chaos", "--log-format", "json"].map(str::to_owned).to_vec();
        manifest.save(dir.path()).expect("it is written");
        assert_eq!(Manifest::load(dir.path()).expect("it is read").flags, ["--log-format", "json"]);
    }

    #[test]
    fn a_directory_without_a_cluster_and_a_damaged_file_are_distinguished() {
        let dir = tempfile::tempdir().expect("a directory");
        let error = Manifest::load(dir.path()).expect_err("there is none");
        assert!(error.to_string().contains("there is no cluster in"), "{error}");
        for damaged in ["", "{}", r#"{"version":2,"cluster":"c","formed":true,"flags":[],"nodes":[]}"#] {
            fs::write(dir.path().join(FILE), damaged).expect("it is written");
            let error = Manifest::load(dir.path()).expect_err("it is damaged");
            assert!(error.to_string().contains(FILE), "{damaged}: {error}");
        }
    }

    #[test]
    fn a_file_that_an_editor_has_saved_is_read_or_the_cause_is_named() {
        let dir = tempfile::tempdir().expect("a directory");
        let manifest = Manifest::new("c".to_owned(), &[8000]);
        let text = serde_json::to_string_pretty(&manifest).expect("JSON");
        let load = |bytes: Vec<u8>| {
            fs::write(dir.path().join(FILE), bytes).expect("it is written");
            Manifest::load(dir.path()).map_err(|error| format!("{error:#}"))
        };
        assert_eq!(load(text.encode_utf16().flat_map(u16::to_le_bytes).collect()), Ok(manifest));
        let refused = load(b"{\"cluster\": \"caf\xe9\"}".to_vec()).expect_err("it is Windows-1252");
        assert!(refused.contains(FILE) && refused.contains("Windows-1252"), "{refused}");
        let refused = load(text.replace(' ', "\u{a0}").into_bytes()).expect_err("it has no-break spaces");
        assert!(refused.contains("line 2") && refused.contains("no-break space"), "{refused}");
    }
}
