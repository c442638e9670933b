//! Starts and stops clusters of processes on this machine, and finds them again later.
//!
//! A cluster lives in a directory. `cluster.json` lists its nodes and their processes ([`manifest`]), `secret` is the
//! secret by which its nodes recognize each other, and each node has a data directory and a log file. With TLS,
//! `tls` has the certificates. Nothing of the cluster outlives the directory, and clusters in different directories do
//! not know of each other.
//!
//! A process is identified by its pid and its start time, so that another program which got the same pid
//! later is never signalled. Only one command at a time works in a directory; the others fail with a message.

pub mod manifest;
pub mod private;

mod certificates;
mod flags;
mod ports;
mod start;
mod stop;

use std::collections::BTreeMap;
use std::fs::{File, TryLockError};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, bail};
use data_encoding::HEXLOWER;
use manifest::{Manifest, ManifestNode};
use mini_raft_cli::process::{OsProcess, Signal};
use mini_raft_cli::shell::shell_word;
use mini_raft_node::client::{Authorities, ClusterClient, Http, NodeUrl, ReportedPeer};
use mini_raft_node::platform::os;
use mini_raft_node::settings::tls_files::authorities_in;
use mini_raft_node::settings::{quota_for_one_of, secret_file};
use mini_raft_node::storage::{RealFiles, Remembered};

/// The variable that names the file with a client's token. A node without a flag for its token reads the variable, too.
const TOKEN_VARIABLE: &str = "MINI_RAFT_CLIENT_TOKEN_FILE";
const QUOTA_VARIABLE: &str = "MINI_RAFT_QUOTA";

pub use certificates::ca_file;
pub use flags::{TOKEN as TOKEN_FLAG, token_flag, token_in, validate_flags};
pub use start::{ClusterShape, Failed, Started};
pub use stop::Stopped;

/// A cluster in a directory. The directory is locked, so no other command can work with the cluster meanwhile.
#[derive(Debug)]
pub struct LocalCluster {
    dir: PathBuf,
    manifest: Manifest,
    /// The program that runs a node, when started as `PROGRAM node …`.
    program: PathBuf,
    /// The processes that this program started. It must collect their exit status, or they remain as zombies.
    children: Vec<Child>,
    /// Length of each node's log when this program started the node. What follows in the log shows how the node ended.
    log_begins: BTreeMap<String, u64>,
    /// Additional flags for the nodes that this program starts, which the cluster does not store.
    flags: Vec<String>,
    /// Whether this is the first start of the cluster. An empty data directory is then a new one, not one that lost its
    /// data.
    is_first_start: bool,
    lock: File,
}

impl Drop for LocalCluster {
    fn drop(&mut self) {
        // Closing is not enough: a child process that is just starting has a copy of the file, and so of the lock.
        let _ = self.lock.unlock();
    }
}

impl LocalCluster {
    /// Opens the cluster in this directory. `program` runs its nodes.
    ///
    /// # Errors
    /// If there is no cluster, or another command works with it.
    pub fn open(dir: &Path, program: &Path) -> anyhow::Result<LocalCluster> {
        let manifest = Manifest::load(dir)?;
        Ok(LocalCluster::with(manifest, dir, program, lock(dir)?))
    }

    /// Opens the cluster in this directory, or creates one of this shape if there is none. Starts no node.
    ///
    /// # Errors
    /// If the existing cluster has another shape, or the directory cannot be used.
    pub fn open_or_create(dir: &Path, shape: &ClusterShape, program: &Path) -> anyhow::Result<LocalCluster> {
        let in_dir = || format!("cannot use the directory {}", dir.display());
        // Checks the ports before it creates anything, so that a cluster that cannot start leaves nothing behind.
        let new_ports = if Manifest::exists(dir) {
            None
        } else {
            must_hold_no_node(dir)?;
            Some(shape.free_ports()?)
        };
        // Only this user may use the directory, because the logs and the data contain what clients wrote.
        os::private_dir().recursive(true).create(dir).with_context(in_dir)?;
        let dir = &dir.canonicalize().with_context(in_dir)?;
        let lock = lock(dir)?;
        let mut manifest = match new_ports {
            // Another command may have created the cluster in the meantime.
            Some(ports) if !Manifest::exists(dir) => {
                make_secret(&dir.join("secret"))?;
                Manifest::new(random_hex(8)?, &ports)
            }
            _ => {
                let manifest = Manifest::load(dir)?;
                shape.must_fit(&manifest, dir)?;
                manifest
            }
        };
        let given = flags::for_any_directory(&shape.flags).into_iter();
        let (once, kept): (Vec<_>, Vec<_>) = given.partition(|flag| flags::is_for_one_start(flag));
        if !kept.is_empty() {
            manifest.give_flags(kept, dir)?;
        }
        manifest.save(dir)?;
        let mut cluster = LocalCluster::with(manifest, dir, program, lock);
        cluster.flags = once;
        Ok(cluster)
    }

    fn with(manifest: Manifest, dir: &Path, program: &Path, lock: File) -> LocalCluster {
        LocalCluster {
            dir: dir.to_owned(),
            manifest,
            program: program.to_owned(),
            children: Vec::new(),
            log_begins: BTreeMap::new(),
            flags: Vec::new(),
            is_first_start: false,
            lock,
        }
    }

    /// Makes nodes require the token in this file of clients, from their next start on, whichever command starts them.
    /// Returns `false` if they did so before.
    ///
    /// # Errors
    /// If the change cannot be saved, or if nodes run that require another token.
    pub fn ask_for_token(&mut self, file: &Path) -> anyhow::Result<bool> {
        let flag = token_flag(file);
        if self.manifest.flags.contains(&flag) {
            return Ok(false);
        }
        let others = self.manifest.flags.iter().filter(|flag| !flag.starts_with(TOKEN_FLAG)).cloned();
        self.manifest.give_flags(others.chain([flag]).collect(), &self.dir)?;
        self.manifest.save(&self.dir)?;
        Ok(true)
    }

    /// Makes nodes require no token of clients, from their next start on, whichever command starts them.
    ///
    /// # Errors
    /// If the change cannot be saved, or if nodes run that require a token.
    pub fn ask_for_no_token(&mut self) -> anyhow::Result<()> {
        self.manifest.drop_token(&self.dir)?;
        self.manifest.save(&self.dir)
    }

    /// Makes nodes speak TLS, or plain HTTP, from their next start on, whichever command starts them.
    ///
    /// # Errors
    /// If the change cannot be saved, or if nodes run that speak the other one.
    pub fn set_tls(&mut self, tls: bool) -> anyhow::Result<()> {
        if tls != self.manifest.is_tls() && self.manifest.nodes.iter().any(ManifestNode::is_running) {
            bail!(
                "nodes with and without TLS cannot work together: stop the running ones with {}, then run this command \
                 again. The data stays",
                stop_command(&self.dir)
            );
        }
        if tls {
            certificates::make_authority(&self.dir, &self.manifest.cluster)?;
        }
        for node in &mut self.manifest.nodes {
            node.tls = tls;
        }
        self.manifest.save(&self.dir)
    }

    /// The file with the authority that signs the certificates of the nodes, if they speak TLS.
    pub fn ca_file(&self) -> Option<PathBuf> {
        self.manifest.is_tls().then(|| ca_file(&self.dir))
    }

    /// Enables `/v1/chaos`, by which anyone can harm a node, on the nodes that this program starts from now on. To be
    /// called if the running nodes have it enabled, too.
    pub fn enable_chaos(&mut self) {
        self.flags = vec![flags::CHAOS.to_owned()];
    }

    /// A time limit for [`start`](Self::start) that suits the election timeouts of the nodes.
    ///
    /// # Errors
    /// If their settings cannot be read.
    pub fn start_timeout(&self) -> anyhow::Result<Duration> {
        flags::start_timeout(&self.manifest.flags)
    }

    pub fn dir(&self) -> &Path {
        &self.dir
    }

    pub fn nodes(&self) -> Vec<ReportedPeer> {
        self.manifest.urls()
    }

    pub fn urls(&self) -> Vec<NodeUrl> {
        self.manifest.nodes.iter().map(|member| member.url()).collect()
    }

    /// Returns a client of the cluster that sends the token which the nodes require.
    ///
    /// # Errors
    /// If the token cannot be read.
    pub fn client(&self, timeout: Duration) -> anyhow::Result<ClusterClient> {
        Ok(ClusterClient::over(self.http()?, self.urls(), timeout))
    }

    /// Returns connections to the nodes that send this token, and trust the cluster's authority.
    ///
    /// # Errors
    /// If the token or the authority cannot be read.
    pub fn http(&self) -> anyhow::Result<Http> {
        let authorities = match self.ca_file() {
            Some(file) => authorities_in(&file)?,
            None => Authorities::none(),
        };
        Ok(Http::with(self.manifest.client_token()?, authorities))
    }

    /// Whether the node's process runs.
    pub fn runs(&mut self, id: &str) -> bool {
        self.reap();
        self.member(id).is_ok_and(|member| member.is_running())
    }

    /// Sends a signal to the node's process.
    ///
    /// # Errors
    /// If there is no such node, it does not run, or the system refuses.
    pub fn signal(&mut self, id: &str, signal: Signal) -> anyhow::Result<()> {
        if !self.signal_if_running(id, signal)? {
            bail!("{id} does not run");
        }
        Ok(())
    }

    /// Sends a signal to the node's process if it runs, and returns whether it does.
    fn signal_if_running(&mut self, id: &str, signal: Signal) -> anyhow::Result<bool> {
        self.reap();
        match &self.member(id)?.process {
            Some(process) => process.signal(signal).with_context(|| format!("cannot signal {id}")),
            None => Ok(false),
        }
    }

    /// Kills the node's process. As in a power failure, it ends at once, whatever it was doing.
    ///
    /// # Errors
    /// If there is no such node, or it does not end.
    pub async fn kill(&mut self, id: &str) -> anyhow::Result<()> {
        self.signal(id, Signal::Kill)?;
        self.ended(id).await
    }

    /// Kills the processes of these nodes, as nearly at the same moment as possible.
    ///
    /// # Errors
    /// If one of the nodes does not exist, or does not end.
    pub async fn kill_together(&mut self, ids: &[String]) -> anyhow::Result<()> {
        for id in ids {
            self.signal(id, Signal::Kill)?;
        }
        for id in ids {
            self.ended(id).await?;
        }
        Ok(())
    }

    /// Kills every process that this program started, and waits for its end.
    pub fn kill_own(&mut self) {
        for child in &mut self.children {
            // A process that has ended already causes an error, which does not matter.
            let _ = child.kill();
            let _ = child.wait();
        }
        self.children.clear();
    }

    /// Starts the process of a node that does not run. Does not wait until the node serves requests.
    ///
    /// # Errors
    /// If the port is in use, or the process cannot be started.
    pub fn spawn(&mut self, id: &str) -> anyhow::Result<()> {
        let member = self.member(id)?.clone();
        if member.is_running() {
            bail!("{id} runs already");
        }
        ports::must_be_free(&member)?;
        let mut command = self.command_for(&member)?;
        let log = private::options()
            .append(true)
            .open(self.log_file(&member.id))
            .with_context(|| format!("cannot write the log of {id}"))?;
        let log_begins = log.metadata().map_or(0, |log| log.len());
        let child = command
            .stdin(Stdio::null())
            .stdout(log.try_clone().context("cannot write the log")?)
            .stderr(log)
            .spawn()
            .with_context(|| format!("cannot start {}", self.program.display()))?;
        let process =
            OsProcess::of_pid(child.id()).with_context(|| format!("cannot see the process of {id}"))?;
        self.children.push(child);
        self.log_begins.insert(id.to_owned(), log_begins);
        self.manifest.member_mut(id).expect("it was there").process = Some(process);
        self.manifest.save(&self.dir)
    }

    /// The command that runs this node. With TLS, this also issues a new certificate for the node.
    fn command_for(&self, member: &ManifestNode) -> anyhow::Result<Command> {
        let mut command = Command::new(&self.program);
        // Ctrl-C at the terminal ends this program, but not the cluster.
        os::detach(&mut command);
        command
            .arg("node")
            .args(["--id", &member.id])
            .args(["--listen", member.url().authority()])
            .args(["--peers", &self.manifest.peers_argument()])
            .args(["--cluster", &self.manifest.cluster])
            .arg("--data")
            .arg(self.data_of(&member.id))
            .arg("--peer-secret-file")
            .arg(self.dir.join("secret"));
        if self.is_first_start {
            command.arg("--new-cluster");
        }
        if member.tls {
            command.args(certificates::issue(&self.dir, &self.manifest.cluster, &member.id)?);
        }
        command.args(&self.manifest.flags).args(&self.flags);

        // The nodes share this machine's memory. A flag overrides this variable, but a file of settings does not.
        let has_config =
            self.manifest.flags.iter().chain(&self.flags).any(|flag| flag.starts_with("--config"));
        if std::env::var_os(QUOTA_VARIABLE).is_none() && !has_config {
            command.env(QUOTA_VARIABLE, quota_for_one_of(self.manifest.nodes.len()).to_string());
        }
        // The cluster's flags name the token of its nodes. This variable may name the token of another cluster.
        command.env_remove(TOKEN_VARIABLE);
        Ok(command)
    }

    /// Returns the last lines of the node's log, at most `lines_max`.
    pub fn end_of_log(&self, id: &str, lines_max: usize) -> String {
        end_of_file(&self.log_file(id), 0, lines_max).unwrap_or_default()
    }

    /// Like [`end_of_log`](Self::end_of_log), but only of the last process that this program started for the node.
    fn end_of_last_log(&self, id: &str, lines_max: usize) -> String {
        let begins = self.log_begins.get(id).copied().unwrap_or(0);
        end_of_file(&self.log_file(id), begins, lines_max).unwrap_or_default()
    }

    pub fn data_of(&self, id: &str) -> PathBuf {
        self.dir.join(id)
    }

    /// The node's log: the file with everything it printed.
    pub fn log_file(&self, id: &str) -> PathBuf {
        self.dir.join(format!("{id}.log"))
    }

    fn member(&self, id: &str) -> anyhow::Result<&ManifestNode> {
        self.manifest.member(id).with_context(|| {
            let ids: Vec<_> = self.manifest.nodes.iter().map(|member| member.id.as_str()).collect();
            format!("there is no node {id} here, only {}", ids.join(", "))
        })
    }

    /// Collects the exit status of those processes that this program started and that have ended.
    fn reap(&mut self) {
        self.children.retain_mut(|child| matches!(child.try_wait(), Ok(None)));
    }
}

/// The command that stops the cluster in this directory, as messages name it.
fn stop_command(dir: &Path) -> String {
    format!("`mini-raft stop --dir {}`", shell_word(dir))
}

/// Locks the directory until the returned file is closed, at the latest when the process ends.
fn lock(dir: &Path) -> anyhow::Result<File> {
    let path = dir.join("lock");
    let file = private::options()
        .truncate(false)
        .open(&path)
        .with_context(|| format!("cannot open {}", path.display()))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            bail!("another command is starting or stopping the cluster in {}", dir.display())
        }
        Err(TryLockError::Error(error)) => Err(error).context(format!("cannot lock {}", path.display())),
    }
}

/// Creates the cluster's secret. Keeps an existing one, which an interrupted start has left.
fn make_secret(path: &Path) -> anyhow::Result<()> {
    match secret_file::create(path) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
            Err(error).context(format!("cannot write the cluster's secret to {}", path.display()))
        }
        _ => Ok(()),
    }
}

fn random_hex(bytes: usize) -> anyhow::Result<String> {
    let mut random = vec![0; bytes];
    getrandom::fill(&mut random).context("cannot get random bytes from the system")?;
    Ok(HEXLOWER.encode(&random))
}

/// The last lines of a file, but nothing before the byte offset `from`.
fn end_of_file(path: &Path, from: u64, lines_max: usize) -> io::Result<String> {
    const BYTES_MAX: u64 = 16 << 10;
    let mut file = File::open(path)?;
    let length = file.metadata()?.len();
    file.seek(SeekFrom::Start(length.saturating_sub(BYTES_MAX).max(from)))?;
    let mut bytes = Vec::new();
    file.take(BYTES_MAX).read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy(&bytes);
    let lines: Vec<&str> = text.lines().collect();
    Ok(lines[lines.len().saturating_sub(lines_max)..].join("\n"))
}

/// Fails if a new cluster in this directory would ignore the data of a node, such as that which `recover` makes.
fn must_hold_no_node(dir: &Path) -> anyhow::Result<()> {
    for data in [dir.to_owned(), dir.join("node-0")] {
        if Remembered::read(&RealFiles::at(&data)).is_ok_and(|found| found.cluster.is_some()) {
            bail!(
                "{} holds the data of a node, which a new cluster cannot use: run that node with `mini-raft node \
                 --data`, or give another --dir",
                data.display()
            );
        }
    }
    Ok(())
}
