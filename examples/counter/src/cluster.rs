//! Starts and stops the servers' threads, and sends them the requests of one client.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use mini_raft_protocol::NodeId;

use crate::counter::Add;
use crate::server::{Event, Network, Server};

pub(crate) const SERVERS: [NodeId; 3] = [NodeId(0), NodeId(1), NodeId(2)];

const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(2);
const RETRY_PAUSE: Duration = Duration::from_millis(20);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) struct Cluster {
    folder: PathBuf,
    network: Network,
    /// A thread gives its inbox back when it stops.
    running: BTreeMap<NodeId, JoinHandle<Result<Receiver<Event>>>>,
    stopped: BTreeMap<NodeId, Receiver<Event>>,
    client_id: u64,
    last_request: u64,
}

impl Cluster {
    pub(crate) fn new(folder: &Path) -> Result<Cluster> {
        let mut network = Network::new();
        let mut stopped = BTreeMap::new();
        for id in SERVERS {
            let (sender, inbox) = channel();
            network.insert(id, sender);
            stopped.insert(id, inbox);
        }
        // Each start needs a new id. The files remember the requests of earlier starts, so the counter would take the
        // new ones for repeats, and drop them.
        let client_id = getrandom::u64()?;
        let running = BTreeMap::new();
        Ok(Cluster { folder: folder.to_owned(), network, running, stopped, client_id, last_request: 0 })
    }

    pub(crate) fn start(&mut self, id: NodeId) -> Result<()> {
        let inbox = self.stopped.remove(&id).context("the server runs already")?;
        // As on a real network, the messages to a stopped server are lost.
        inbox.try_iter().for_each(drop);
        let server = Server::open(id, self.folder.join(format!("{id}.json")), self.network.clone())?;
        let thread = thread::spawn(move || {
            server.run(&inbox)?;
            Ok(inbox)
        });
        self.running.insert(id, thread);
        Ok(())
    }

    pub(crate) fn stop(&mut self, id: NodeId) -> Result<()> {
        let thread = self.running.remove(&id).context("the server does not run")?;
        // If the thread has failed already, `join` returns its error.
        let _ = self.network[&id].send(Event::Stop);
        let inbox =
            thread.join().expect("a server does not panic").with_context(|| format!("{id} failed"))?;
        self.stopped.insert(id, inbox);
        Ok(())
    }

    pub(crate) fn stop_all(&mut self) -> Result<()> {
        while let Some(&id) = self.running.keys().next() {
            self.stop(id)?;
        }
        Ok(())
    }

    /// Tries all running servers, because only the leader accepts a write.
    pub(crate) fn add(&mut self, amount: u64) -> Result<u64> {
        self.last_request += 1;
        let command = Add { client: self.client_id, request: self.last_request, amount };
        let servers: Vec<NodeId> = self.running.keys().copied().collect();
        self.ask(&servers, |client| Event::Add(command, client))
    }

    /// The value includes every finished write, even if this server is a follower that has just restarted.
    pub(crate) fn read(&mut self, id: NodeId) -> Result<u64> {
        self.ask(&[id], Event::Read)
    }

    #[expect(clippy::disallowed_methods, reason = "a client pauses between its attempts")]
    fn ask(&mut self, servers: &[NodeId], request: impl Fn(Sender<u64>) -> Event) -> Result<u64> {
        let deadline = Instant::now() + REQUEST_TIMEOUT;
        while Instant::now() < deadline {
            for &id in servers {
                let (client, answer) = channel();
                if self.network[&id].send(request(client)).is_err() {
                    // The server has failed, and this returns why.
                    self.stop(id)?;
                }
                if let Ok(value) = answer.recv_timeout(ATTEMPT_TIMEOUT) {
                    return Ok(value);
                }
            }
            thread::sleep(RETRY_PAUSE);
        }
        bail!("no server answered within {REQUEST_TIMEOUT:?}: does a majority run?")
    }
}
