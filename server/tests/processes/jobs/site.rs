//! The machines of the manual's examples, as processes of this machine.
//!
//! Bash runs each command as it is written, except for these replacements:
//!
//! | In the manual | In the test |
//! |---|---|
//! | `10.0.0.1:8000`, and every other machine `10.0.X.Y` | `127.0.0.1`, with a free port for each machine |
//! | `0.0.0.0:8000` | the address of the machine that runs the command |
//! | `/var/lib/` | a folder of the machine that runs the command |
//! | `--config node.toml` | that machine's copy of the manual's file, with the replacements above |
//! | `systemctl reload mini-raft` | what `docs/deploy/mini-raft.service` does for it, to the node of that machine |
//!
//! All machines share the working directory, as if the operator had copied its files to each.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use mini_raft_node::client::view::status_of;
use mini_raft_node::client::{Authorities, ClusterClient, Http, NodeStatus, NodeUrl, Token};
use mini_raft_node::settings::tls_files::authorities_in;

use super::manual;
use crate::fixture::{
    BlockOn, Launch, PROGRAM, Ports, TIMEOUT, TestCluster, eventually, stderr, stdout, until,
};

/// The machines of the cluster that the manual starts: those of `node-0`, `node-1` and `node-2`.
pub(super) const MACHINES: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
/// The flag with which a node takes its settings from the manual's file.
pub(super) const CONFIG_FLAG: &str = "--config node.toml";
/// The file for systemd.
const UNIT: &str = include_str!("../../../../docs/deploy/mini-raft.service");

/// Machines and an operator's shell.
pub(super) struct Site {
    /// The files, and the process and the log of each machine.
    pub(super) nodes: TestCluster,
    /// The port of each machine.
    ports: BTreeMap<String, Ports>,
    /// What the operator has exported. Nodes do not get it: they run in other shells.
    exported: BTreeMap<String, String>,
    /// Who has signed the certificates of the nodes, once they speak TLS.
    authorities: Option<Authorities>,
}

impl Site {
    pub(super) fn new() -> Site {
        Site {
            nodes: TestCluster::unstarted(0),
            ports: BTreeMap::new(),
            exported: BTreeMap::new(),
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
        self.shell(machine, command).envs(&self.exported).run()
    }

    /// Runs a command that must succeed, and returns its standard output.
    #[track_caller]
    pub(super) fn done(&mut self, machine: &str, command: &str) -> String {
        let output = self.run(machine, command);
        assert!(output.status.success(), "{command}: {}{}", stdout(&output), stderr(&output));
        stdout(&output)
    }

    /// Repeats a command until it succeeds, as for `mini-raft status`, which fails during an election.
    #[track_caller]
    pub(super) fn until_done(&mut self, machine: &str, command: &str) {
        until(&format!("the success of `{command}`"), || {
            let output = self.run(machine, command);
            eprint!("{}", stderr(&output));
            output.status.success()
        });
    }

    /// Starts a node on a machine, and does not wait for it.
    pub(super) fn start(&mut self, machine: &str, command: &str) {
        let mut shell = self.shell(machine, &format!("exec {command}"));
        self.nodes.spawn_command(machine, &mut shell);
    }

    /// Waits until the node of a machine has such a status, and returns it.
    #[track_caller]
    pub(super) fn until(
        &mut self,
        machine: &str,
        what: &str,
        is: impl Fn(&NodeStatus) -> bool,
    ) -> NodeStatus {
        let url = self.url(machine);
        eventually(&format!("{what} on {machine}"), || {
            status_of(&self.http(), &url, TIMEOUT).block_on().ok().filter(&is)
        })
    }

    /// Makes clients use TLS from now on, and trust the authority in this file.
    pub(super) fn trust(&mut self, ca_file: &str) {
        self.authorities = Some(authorities_in(&self.nodes.path(ca_file)).expect("an authority"));
    }

    /// The path of a file that a command on this machine names so.
    pub(super) fn path(&mut self, machine: &str, path: &str) -> PathBuf {
        let path = self.localized(machine, path);
        self.nodes.path(&path)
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
        let token = fs::read_to_string(self.nodes.path("client-token")).ok();
        let first = token.as_deref().and_then(|text| text.lines().next());
        let token = first.map(|it| Token::of_authorization(&format!("Bearer {it}")).expect("a token"));
        Http::with(token, self.authorities.clone().unwrap_or_else(Authorities::none))
    }

    fn shell(&mut self, machine: &str, command: &str) -> Command {
        let programs = Path::new(PROGRAM).parent().expect("a folder");
        let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap_or_default());
        let command = self.with_own_settings(machine, command);
        let mut shell = Command::new("bash");
        shell.args(["-o", "pipefail", "-c", &self.localized(machine, &command)]);
        shell.env_clear().env("PATH", path).env("HOME", self.nodes.path(""));
        shell.current_dir(self.nodes.path("")).stdin(Stdio::null());
        shell
    }

    /// Lets a command read its machine's own `node.toml`, because the machines differ in their ports and folders.
    fn with_own_settings(&mut self, machine: &str, command: &str) -> String {
        const OWN_FILE: &str = "/var/lib/node.toml";
        let file = self.path(machine, OWN_FILE);
        if command.contains(CONFIG_FLAG) && !file.exists() {
            let settings = self.localized(machine, manual::settings());
            fs::write(file, settings).expect("a file");
        }
        command.replace(CONFIG_FLAG, &format!("--config {OWN_FILE}"))
    }

    /// Replaces the addresses and paths of the examples.
    fn localized(&mut self, machine: &str, text: &str) -> String {
        let mut text = text.replace("0.0.0.0:", &format!("{machine}:"));
        if let Some(pid) = self.nodes.pid(machine) {
            let reload =
                UNIT.lines().find_map(|line| line.strip_prefix("ExecReload=")).expect("the unit can reload");
            text = text.replace("systemctl reload mini-raft", &reload.replace("$MAINPID", &pid.to_string()));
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
        let folder = self.nodes.path(machine);
        fs::create_dir_all(&folder).expect("a folder");
        (local + rest).replace("/var/lib/", &format!("{}/", folder.display()))
    }

    fn port(&mut self, machine: &str) -> u16 {
        self.ports.entry(machine.to_owned()).or_insert_with(|| Ports::claim(1)).first
    }
}
