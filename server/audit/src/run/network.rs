//! Carries the messages between servers and clients, in real time.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use mini_raft_protocol::rng::Rng;
use serde_json::json;

use super::clients::{CLIENTS, Clients};
use super::log::Log;
use super::message::Message;
use super::phases::{Fate, Phases};
use super::servers::Servers;
use crate::excerpt::shortened;

/// The client that sends `init`.
const STARTER: &str = "c0";

/// How long a server may take to answer `init`. Its command may compile it first.
const INIT_WAIT_MAX: Duration = Duration::from_secs(30);

/// The longest wait for a message, after which the clients and the phases go on.
const TICK: Duration = Duration::from_millis(5);

/// A message with its `id` in the log.
type Sent = (u64, Rc<Message>);

/// The state of a server's `init`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Init {
    Unsent,
    SentAt(Instant),
    Answered,
}

/// Everything around the servers.
pub(super) struct Network<'a> {
    names: &'a [String],
    servers: Servers,
    pub(super) log: &'a mut Log,
    pub(super) phases: Phases,
    pub(super) clients: Clients,
    inits: Vec<Init>,
    /// When the first server answered `init`.
    began: Option<Instant>,
    /// The messages on their way, by the time of their arrival and their `id`.
    travelling: BTreeMap<(Duration, u64), Rc<Message>>,
    held: Vec<Sent>,
}

impl<'a> Network<'a> {
    pub(super) fn new(names: &'a [String], servers: Servers, log: &'a mut Log, seed: u64) -> Network<'a> {
        Network {
            names,
            servers,
            log,
            phases: Phases::new(names.len(), Rng::stream(seed, 0)),
            clients: Clients::new(Rng::stream(seed, 1)),
            inits: vec![Init::Unsent; names.len()],
            began: None,
            travelling: BTreeMap::new(),
            held: Vec::new(),
        }
    }

    /// The time since the first server answered `init`.
    pub(super) fn now(&self) -> Duration {
        self.began.map_or(Duration::ZERO, |began| began.elapsed())
    }

    /// Does what is due, and waits a moment for one message of a server.
    ///
    /// # Errors
    /// If a server has ended or does not keep to the protocol, or the log cannot be written or judged.
    pub(super) fn step(&mut self) -> anyhow::Result<()> {
        self.initialise()?;
        let now = self.now();
        self.phases.advance(now);
        if !self.phases.holds_answers() {
            for (id, message) in self.held.drain(..) {
                self.travelling.insert((now, id), message);
            }
        }
        while let Some(due) = self.travelling.first_entry() {
            let (arrival, _) = due.key();
            if *arrival > now {
                break;
            }
            let ((_, id), message) = due.remove_entry();
            self.deliver(id, &message)?;
        }
        if !self.phases.clients_wait() {
            let ready = self.names.iter().zip(&self.inits).filter(|(_, init)| **init == Init::Answered);
            let ready: Vec<&str> = ready.map(|(name, _)| name.as_str()).collect();
            if let Some(request) = self.clients.next_request(now, self.phases.election_time(), &ready) {
                self.send(request)?;
            }
        }
        let next = self.travelling.first_key_value().map_or(TICK, |((at, _), _)| at.saturating_sub(now));
        if let Some(message) = self.servers.receive(next.min(TICK))? {
            self.send(message)?;
        }
        self.servers.must_be_running()
    }

    /// Sends `init` to each server. The last one gets it late, when the others have elected a leader.
    fn initialise(&mut self) -> anyhow::Result<()> {
        for (number, name) in self.names.iter().enumerate() {
            match self.inits[number] {
                Init::Unsent if number + 1 < self.names.len() || self.phases.has_begun() => {
                    self.inits[number] = Init::SentAt(Instant::now());
                    let body = json!({ "type": "init", "msg_id": number + 1, "node_id": name, "node_ids": self.names });
                    self.send(Message::request(STARTER, name, &body))?;
                }
                Init::SentAt(sent) => ensure!(
                    sent.elapsed() < INIT_WAIT_MAX,
                    "{name} has not answered `init` within {} s. It must print `init_ok` as one line of JSON, \
                     and flush its standard output after each line.",
                    INIT_WAIT_MAX.as_secs()
                ),
                Init::Unsent | Init::Answered => {}
            }
        }
        Ok(())
    }

    /// Logs a message as sent, and lets the current fault decide whether it is lost, held back, delayed or
    /// duplicated.
    fn send(&mut self, mut message: Message) -> anyhow::Result<()> {
        let from = self.server(&message.src);
        let to = self.server(&message.dest);
        if to.is_none() && message.dest != STARTER && !CLIENTS.contains(&message.dest.as_str()) {
            bail!(
                "{} sent a message to \"{}\", which is neither a server nor a client. \
                 Maelstrom's services, such as lin-kv, do not exist here.",
                message.src,
                shortened(&message.dest)
            );
        }
        let id = self.log.send(&mut message)?;
        // Faults strike only between servers.
        let (Some(from), Some(to)) = (from, to) else { return self.deliver(id, &message) };
        let now = self.now();
        let message = Rc::new(message);
        match self.phases.fate(from, to, &message) {
            Fate::Lost => self.log.lose(id, &message)?,
            Fate::Held => self.held.push((id, message)),
            Fate::Arrives(delay, again) => {
                self.travelling.insert((now + delay, id), message.clone());
                if let Some(delay) = again {
                    self.travelling.insert((now + delay, id), message);
                }
            }
        }
        Ok(())
    }

    /// Hands a message to its server or client, and logs that. A message to [`STARTER`] must be a server's answer to
    /// `init`.
    fn deliver(&mut self, id: u64, message: &Message) -> anyhow::Result<()> {
        match (self.server(&message.src), self.server(&message.dest)) {
            (_, Some(to)) => {
                // Programs may rely on `init` being their first message.
                let may_arrive = self.inits[to] == Init::Answered || message.src == STARTER;
                if !may_arrive || !self.servers.deliver(to, &message.line) {
                    return self.log.lose(id, message);
                }
            }
            (Some(from), None) if message.dest == STARTER => {
                let name = &message.src;
                let body = shortened(&message.body_text);
                ensure!(
                    message.kind() == "init_ok",
                    "{name} answered `init` with {body}, not with `init_ok`"
                );
                self.inits[from] = Init::Answered;
                self.began.get_or_insert_with(Instant::now);
            }
            (_, None) => self.clients.receive(self.now(), self.phases.election_time(), message),
        }
        self.log.deliver(id, message)
    }

    fn server(&self, name: &str) -> Option<usize> {
        self.names.iter().position(|server| server == name)
    }
}
