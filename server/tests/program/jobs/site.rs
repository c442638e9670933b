//! The machines of the manual's examples, as processes of this machine.
//!
//! Bash runs each command as it is written, except for these replacements:
//!
//! | In the manual | In the test |
//! |---|---|
//! | `10.0.0.1:8000`, and every other machine `10.0.X.Y` | `127.0.0.1`, with a free port for each machine |
//! | `0.0.0.0:8000` | the address of the machine that runs the command |
//! | `/var/lib/` | a folder of the machine that runs the command |
//! | `systemctl reload mini-raft` | what `docs/deploy/mini-raft.service` does for it, to the node of that machine |
//!
//! All machines share the working directory, as if the operator had copied its files to each.

use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use mini_raft_node::client::view::status_of;
use mini_raft_node::client::{Authorities, ClusterClient, Http, NodeStatus, NodeUrl, Token};
use mini_raft_node::settings::tls_files::authorities_in;
use tempfile::TempDir;

use super::{TIMEOUT, block_on, eventually, manual};
use crate::script::{stderr, stdout};

/// The machines of the cluster that the manual starts: those of `node-0`, `node-1` and `node-2`.
pub(super) const MACHINES: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
/// The file for systemd.
const UNIT: &str = include_str!("../../../../docs/deploy/mini-raft.service");
/// Number of lines that are shown of each log when a test fails.
const LOG_LINES: usize = 25;

/// Machines and an operator's shell. Dropping it ends all nodes. If its test has failed, their logs are shown.
pub(super) struct Site {
    dir: TempDir,
    /// The port of each machine. A UDP socket with the same number keeps other tests from choosing it.
    ports: BTreeMap<String, UdpSocket>,
    /// What the operator has exported. Nodes do not get it: they run in other shells.
    exported: BTreeMap<String, String>,
    nodes: BTreeMap<String, Child>,
    /// Who has signed the certificates of the nodes, once they speak TLS.
    authorities: Option<Authorities>,
}

impl Site {
    pub(super) fn new() -> Site {
        let dir = tempfile::tempdir().expect("a directory");
        Site {
            dir,
            ports: BTreeMap::new(),
            exported: BTreeMap::new(),
            nodes: BTreeMap::new(),
            authorities: None,
        }
    }

    /// Follows "Start a cluster" on [`MACHINES`], with these further flags, and waits until all nodes are ready.
    pub(super) fn with_cluster(flags: &str) -> Site {
        let mut site = Site::new();
        let [peer_secret, client_token, _] = manual::job("Start a cluster");
        site.done(MACHINES[0], &format!("{peer_secret} && {client_token}"));
        for (number, machine) in MACHINES.iter().enumerate() {
            site.start(machine, &format!("{} {flags}", Site::first_start(number)));
        }
        for machine in MACHINES {
            site.until(machine, "a ready node", |status| status.ready);
        }
        for command in manual::job::<2>("Reach the cluster") {
            site.until_done(MACHINES[0], &command);
        }
        site
    }

    /// The command of "Start a cluster" for the node with this number.
    pub(super) fn first_start(number: usize) -> String {
        let [_, _, command] = manual::job("Start a cluster");
        command.replace("--id node-0", &format!("--id node-{number}"))
    }

    /// Runs a command on a machine to its end. An `export` holds for the later commands.
    pub(super) fn run(&mut self, machine: &str, command: &str) -> Output {
        if let Some(settings) = self.localized(machine, command).strip_prefix("export ") {
            let settings = settings.split_whitespace().map(|it| it.split_once('=').expect("NAME=VALUE"));
            self.exported.extend(settings.map(|(name, value)| (name.to_owned(), value.to_owned())));
        }
        self.shell(machine, command).envs(&self.exported).output().expect("bash runs")
    }

    /// Runs a command that must succeed, and returns its standard output.
    pub(super) fn done(&mut self, machine: &str, command: &str) -> String {
        let output = self.run(machine, command);
        assert!(output.status.success(), "{command}: {}{}", stdout(&output), stderr(&output));
        stdout(&output)
    }

    /// Repeats a command until it succeeds, as for `mini-raft status`, which fails during an election.
    pub(super) fn until_done(&mut self, machine: &str, command: &str) {
        eventually(&format!("the success of `{command}`"), || {
            let output = self.run(machine, command);
            eprint!("{}", stderr(&output));
            output.status.success().then_some(())
        });
    }

    /// Starts a node on a machine, and does not wait for it.
    pub(super) fn start(&mut self, machine: &str, command: &str) {
        assert!(!self.nodes.contains_key(machine), "{machine} runs a node already");
        let mut shell = self.shell(machine, &format!("exec {command}"));
        let log = OpenOptions::new().create(true).append(true).open(self.log_file(machine)).expect("a log");
        let node = shell.stdout(Stdio::null()).stderr(log).spawn().expect("bash runs");
        self.nodes.insert(machine.to_owned(), node);
    }

    /// Kills the node of a machine, as a power failure would.
    pub(super) fn kill(&mut self, machine: &str) {
        let mut node = self.nodes.remove(machine).expect("a node was started there");
        node.kill().expect("it is this test's child");
        node.wait().expect("it is this test's child");
    }

    /// Waits until the node of a machine has such a status, and returns it.
    pub(super) fn until(
        &mut self,
        machine: &str,
        what: &str,
        is: impl Fn(&NodeStatus) -> bool,
    ) -> NodeStatus {
        let url = self.url(machine);
        eventually(&format!("{what} on {machine}"), || {
            block_on(status_of(&self.http(), &url, TIMEOUT)).ok().filter(&is)
        })
    }

    /// Waits until the node of a machine has logged these words.
    pub(super) fn until_logged(&self, machine: &str, words: &str) {
        eventually(&format!("{words:?} on {machine}"), || self.log(machine).contains(words).then_some(()));
    }

    /// Makes clients use TLS from now on, and trust the authority in this file.
    pub(super) fn trust(&mut self, ca_file: &str) {
        self.authorities = Some(authorities_in(&self.dir.path().join(ca_file)).expect("an authority"));
    }

    /// Everything that the nodes of a machine have logged.
    pub(super) fn log(&self, machine: &str) -> String {
        fs::read_to_string(self.log_file(machine)).unwrap_or_default()
    }

    /// The process id of the node of a machine.
    pub(super) fn pid(&self, machine: &str) -> u32 {
        self.nodes[machine].id()
    }

    /// Whether the process of a machine runs.
    pub(super) fn runs(&mut self, machine: &str) -> bool {
        self.nodes.retain(|it, node| it != machine || node.try_wait().is_ok_and(|ended| ended.is_none()));
        self.nodes.contains_key(machine)
    }

    /// Waits until the node of a machine has ended.
    pub(super) fn until_ended(&mut self, machine: &str) -> std::process::ExitStatus {
        let node = self.nodes.get_mut(machine).expect("a node was started there");
        let ended = eventually("the end of the node", || node.try_wait().expect("it is this test's child"));
        self.nodes.remove(machine);
        ended
    }

    /// The place of a file that a command on this machine names so.
    pub(super) fn path(&mut self, machine: &str, path: &str) -> PathBuf {
        let path = self.localized(machine, path);
        self.dir.path().join(path)
    }

    pub(super) fn url(&mut self, machine: &str) -> NodeUrl {
        let url = NodeUrl::local(self.port(machine));
        if self.authorities.is_some() { url.with_tls() } else { url }
    }

    /// A client of the nodes on these machines, with the token of "Start a cluster" and new connections.
    pub(super) fn client(&mut self, machines: &[&str]) -> ClusterClient {
        let urls = machines.iter().map(|machine| self.url(machine)).collect();
        ClusterClient::over(self.http(), urls, TIMEOUT)
    }

    fn http(&self) -> Http {
        let token = fs::read_to_string(self.dir.path().join("client-token")).ok();
        let first = token.as_deref().and_then(|text| text.lines().next());
        let token = first.map(|it| Token::of_authorization(&format!("Bearer {it}")).expect("a token"));
        Http::with(token, self.authorities.clone().unwrap_or_else(Authorities::none))
    }

    fn log_file(&self, machine: &str) -> PathBuf {
        self.dir.path().join(format!("{machine}.log"))
    }

    fn shell(&mut self, machine: &str, command: &str) -> Command {
        let programs = Path::new(env!("CARGO_BIN_EXE_mini-raft")).parent().expect("a folder");
        let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap_or_default());
        let mut shell = Command::new("bash");
        shell.args(["-o", "pipefail", "-c", &self.localized(machine, command)]);
        shell.env_clear().env("PATH", path).env("HOME", self.dir.path());
        shell.current_dir(self.dir.path()).stdin(Stdio::null());
        shell
    }

    /// Replaces the addresses and paths of the examples.
    fn localized(&mut self, machine: &str, text: &str) -> String {
        let mut text = text.replace("0.0.0.0:", &format!("{machine}:"));
        if let Some(node) = self.nodes.get(machine) {
            let reload =
                UNIT.lines().find_map(|line| line.strip_prefix("ExecReload=")).expect("the unit can reload");
            text = text
                .replace("systemctl reload mini-raft", &reload.replace("$MAINPID", &node.id().to_string()));
        }
        let (mut local, mut rest) = (String::new(), text.as_str());
        while let Some(at) = rest.find("10.0.") {
            let (before, from) = rest.split_at(at);
            let length = from.find(|it: char| !it.is_ascii_digit() && it != '.').unwrap_or(from.len());
            let (named, after) = from.split_at(length);
            local.push_str(before);
            local.push_str("127.0.0.1");
            rest = after;
            if let Some(after) = after.strip_prefix(":8000") {
                local.push_str(&format!(":{}", self.port(named)));
                rest = after;
            }
        }
        let folder = self.dir.path().join(machine);
        fs::create_dir_all(&folder).expect("a folder");
        (local + rest).replace("/var/lib/", &format!("{}/", folder.display()))
    }

    /// The port of a machine. It is below those that the system gives to connections, so it stays free between nodes.
    fn port(&mut self, machine: &str) -> u16 {
        let claim = |port: u16| {
            let claim = UdpSocket::bind((Ipv4Addr::LOCALHOST, port)).ok()?;
            TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok().then_some(claim)
        };
        let free = || (12_000..18_000).find_map(claim).expect("a free port");
        self.ports.entry(machine.to_owned()).or_insert_with(free).local_addr().expect("its address").port()
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        for node in self.nodes.values_mut() {
            // A process that has ended already causes an error, which does not matter.
            let _ = node.kill();
            let _ = node.wait();
        }
        if std::thread::panicking() {
            for machine in self.ports.keys() {
                let log = self.log(machine);
                let lines: Vec<&str> = log.lines().collect();
                let end = lines[lines.len().saturating_sub(LOG_LINES)..].join("\n");
                eprintln!("--- the end of the log of {machine}:\n{end}");
            }
        }
    }
}
