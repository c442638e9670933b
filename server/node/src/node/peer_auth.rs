//! Authentication between peers: proves this node's identity to them, and verifies theirs.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use anyhow::{Context, Result, bail};
use bytes::Bytes;
use hyper::StatusCode;
use mini_raft_protocol::{Configuration, NodeId, Payload, Persistent};
use tokio::sync::{oneshot, watch};
use tokio::time::Instant;

use super::bootstrap::{HelloVerdict, Probation};
use super::connection::PeerConnection;
use super::disk::{DiskHandle, DiskThreadEnded};
use super::handle::NodeHandle;
use super::link_faults::LinkFaults;
use super::membership::{Addresses, Caller};
use super::peer_acks::PeerAcks;
use super::refusal_log::{Refused, RejectionLog};
use super::request::DiskStatus;
use crate::feed::FrameId;
use crate::platform::{self, spawn_blocking};
use crate::settings::peers::PEERS_MAX;
use crate::settings::{NodeSettings, NodeTls};
use crate::storage::Recovered;
use crate::wire::{
    Applicant, BootId, ClusterId, FrameContent, Hello, HelloAnswer, HelloReply, Nonce, PeerIdentity,
    Rejected, SeenDisks, SignedFrame, Signer, Verified, Verifier,
};

/// Frames with more bytes than this are signed and verified on another thread: they would keep the main thread, which
/// serves everything else, busy for milliseconds.
pub(super) const LARGE: usize = 64 << 10;

/// The beginning of the refusal of a disk that has a successor.
pub(super) const REPLACED: &str = "another node or disk has taken the place of";

/// Authenticates what this node and its peers send to each other. Clones share the same state.
#[derive(Clone)]
pub struct PeerAuth(Arc<AuthState>);

struct AuthState {
    boot: BootId,
    verifier: Verifier,
    id: NodeId,
    /// A signer for each id that a peer may have.
    signers: BTreeMap<NodeId, Signer>,
    addresses: Addresses,
    caller: Caller,
    node: NodeHandle,
    links: LinkFaults,
    tls: Option<NodeTls>,
    /// Empty while the data directory is being read.
    own_disk: OnceLock<OwnDisk>,
    refused: watch::Sender<Option<String>>,
    rejections: RejectionLog,
    /// One sender for each peer that has a stream: dropping it ends the stream. A peer has at most one, so a new stream
    /// replaces the old one.
    streams: Mutex<BTreeMap<NodeId, oneshot::Sender<Infallible>>>,
}

/// What this node knows from its disk: about the disk itself, and about its peers.
struct OwnDisk {
    disk: DiskHandle,
    disk_id: u64,
    fresh: bool,
    /// Whether an earlier start has founded a cluster of this node alone, which has no other member.
    has_founded_alone: bool,
    status_at_start: DiskStatus,
    /// Whether the node came back without its earlier disk, and was not admitted anew before this start. Its hellos
    /// then say `forgetful` until the next start, even if it is admitted meanwhile.
    came_back: AtomicBool,
    probation: Probation,
    peer_acks: PeerAcks,
    /// Peers that lost a disk and know it, each with the disk that replaces it.
    replacements: Mutex<BTreeSet<(NodeId, u64)>>,
    /// Peers that were turned away, each with its disk, so that the log reports each once.
    turned_away: Mutex<BTreeSet<(NodeId, u64)>>,
}

/// The result of receiving a frame.
#[derive(Debug)]
pub enum Received {
    /// A message, which goes to the core.
    Message,
    /// A hello, with the answer to it.
    Hello(SignedFrame),
    /// A hello that is not answered, because this node is stopping.
    Stopping,
    /// A hello that this node cannot answer before it has read its data directory.
    Loading,
}

/// An open stream of frames from a peer.
#[derive(Debug)]
pub struct FrameStream {
    followed: oneshot::Receiver<Infallible>,
}

impl FrameStream {
    /// Waits until the peer has opened another stream.
    pub async fn followed(&mut self) {
        // Nothing is ever sent: the wait ends when the sender is dropped.
        let _ = (&mut self.followed).await;
    }
}

impl PeerAuth {
    /// Creates the authenticator, which answers hellos only after [`open`](Self::open).
    pub(super) fn new(
        settings: &NodeSettings,
        cluster: ClusterId,
        addresses: Addresses,
        node: NodeHandle,
        links: LinkFaults,
    ) -> Result<PeerAuth> {
        let identity = PeerIdentity {
            cluster: cluster.clone(),
            id: settings.id,
            boot: BootId(random()?.max(1)),
            secret: settings.secret.clone(),
        };
        let others = (0..PEERS_MAX as u32).map(NodeId).filter(|id| *id != settings.id);
        let signers = others.map(|id| (id, Signer::new(identity.clone(), id))).collect();
        Ok(PeerAuth(Arc::new(AuthState {
            boot: identity.boot,
            verifier: Verifier::new(identity),
            id: settings.id,
            signers,
            addresses,
            caller: Caller::new(settings, cluster),
            node,
            links,
            tls: settings.tls.clone(),
            own_disk: OnceLock::new(),
            refused: watch::channel(None).0,
            rejections: RejectionLog::default(),
            streams: Mutex::default(),
        })))
    }

    /// Starts to answer hellos, with what was found in the data directory.
    ///
    /// # Panics
    /// If it is called twice.
    pub(super) fn open(&self, recovered: &Recovered, disk: DiskHandle, peer_acks: PeerAcks) {
        let persistent = &recovered.persistent;
        let snapshot = persistent.snapshot.as_ref().map(|snapshot| snapshot.last_included);
        let last = persistent.entries.last().map(|entry| entry.id()).or(snapshot).unwrap_or_default();
        let own_disk = OwnDisk {
            disk,
            disk_id: recovered.disk_id,
            fresh: recovered.fresh,
            has_founded_alone: recovered.first_voters == [self.0.id]
                && last_configuration(persistent).is_none_or(|it| it.members().iter().eq([&self.0.id])),
            status_at_start: DiskStatus {
                term: persistent.hard_state.current_term,
                last_log: last,
                forgetful: persistent.hard_state.forgetful.is_some(),
            },
            came_back: AtomicBool::new(persistent.hard_state.forgetful.is_some()),
            probation: Probation::default(),
            peer_acks,
            replacements: Mutex::new(admitted(persistent)),
            turned_away: Mutex::default(),
        };
        assert!(self.0.own_disk.set(own_disk).is_ok(), "the disk was set already");
    }

    /// The id of this run of the node.
    pub fn boot(&self) -> BootId {
        self.0.boot
    }

    /// The injected faults of this node's links.
    pub fn links(&self) -> &LinkFaults {
        &self.0.links
    }

    /// The ids of all peers.
    pub(super) fn others(&self) -> impl Iterator<Item = NodeId> {
        self.0.addresses.all().into_keys().filter(|id| *id != self.0.id)
    }

    /// The addresses of all nodes.
    pub fn addresses(&self) -> &Addresses {
        &self.0.addresses
    }

    /// Sends requests about members to other nodes.
    pub(crate) fn caller(&self) -> &Caller {
        &self.0.caller
    }

    /// The name of the cluster.
    pub fn cluster(&self) -> &ClusterId {
        &self.0.caller.codec.cluster
    }

    /// Who this node is; `None` while the data directory is being read.
    pub(crate) fn describe_self(&self) -> Option<Applicant> {
        let (id, disk) = (self.0.id, self.0.own_disk.get()?.disk_id);
        Some(Applicant { id, authority: self.0.addresses.authority_of(id)?, disk, boot: self.0.boot })
    }

    /// Whether the address book says that this node, with this disk, is to become a voter.
    pub(crate) fn is_joining(&self) -> bool {
        let (book, disk) = (self.0.addresses.book(), self.0.own_disk.get().map(|own| own.disk_id));
        book.nodes.get(&self.0.id).is_some_and(|address| address.joining && address.disk == disk)
    }

    /// The disks with which this node has seen its peers.
    pub(crate) fn seen_disks(&self) -> SeenDisks {
        let Some(own) = self.0.own_disk.get() else { return SeenDisks::new() };
        own.disk.first_disks().into_iter().chain(lock(&own.replacements).clone()).collect()
    }

    /// Puts this node on probation: it votes before it is certain that its disk is its first. The answers to its hellos
    /// will tell.
    pub(super) fn begin_probation(&self, id: NodeId, first_voters: Vec<NodeId>, witnesses: BTreeSet<NodeId>) {
        if let Some(own) = self.0.own_disk.get() {
            own.probation.begin(id, first_voters, witnesses);
        }
    }

    /// Notes that this node's disk is empty and replaces a lost one.
    pub(super) fn comes_back_without_its_disk(&self) {
        if let Some(own) = self.0.own_disk.get() {
            own.came_back.store(true, Ordering::Release);
        }
    }

    /// Signs the messages to a peer; `None` if this id is not a peer's.
    pub(super) fn signer(&self, peer: NodeId) -> Option<&Signer> {
        self.0.signers.get(&peer)
    }

    /// Waits until a peer's answer shows that this node must not take part, and returns why.
    pub(super) async fn refused(&self) -> String {
        let mut refused = self.0.refused.subscribe();
        let why = refused.wait_for(Option::is_some).await.ok().and_then(|why| why.clone());
        match why {
            Some(why) => why,
            // The sender lives as long as `self`.
            None => std::future::pending().await,
        }
    }

    /// Notes a refused frame. The process log reports it if an operator has to fix something.
    pub fn note_rejected(&self, rejected: &Rejected) {
        self.0.rejections.handle(Instant::now(), rejected);
    }

    /// Opens a stream for the peer that made this signature, and ends its earlier stream: a peer has at most one.
    pub fn begin_stream(&self, signature: &str) -> Result<FrameStream, Rejected> {
        let peer = self.0.verifier.verify_stream(signature)?;
        let (end, followed) = oneshot::channel();
        lock(&self.0.streams).insert(peer, end);
        Ok(FrameStream { followed })
    }

    /// Verifies and handles a frame that claims to come from a peer.
    pub async fn receive(&self, frame: Bytes) -> Result<Received, Rejected> {
        let opened = if frame.len() > LARGE {
            let peer_auth = self.clone();
            let opened = spawn_blocking(move || peer_auth.0.verifier.open(&frame)).await;
            // The thread fails only when the process ends.
            opened.map_err(|_| Rejected::Stale)??
        } else {
            self.0.verifier.open(&frame)?
        };
        match &opened.body {
            FrameContent::Message(_) => {
                self.deliver(opened);
                Ok(Received::Message)
            }
            FrameContent::Hello(hello) => {
                let Some(own) = self.0.own_disk.get() else {
                    return Ok(Received::Loading);
                };
                let Ok(reply) = self.answer(own, &opened, hello).await else {
                    return Ok(Received::Stopping);
                };
                Ok(Received::Hello(reply))
            }
        }
    }

    /// Verifies and handles a message as JSON, whose signature comes beside it.
    pub fn receive_json(&self, signature: &str, body: &[u8]) -> Result<(), Rejected> {
        self.deliver(self.0.verifier.verify_json(signature, body)?);
        Ok(())
    }

    fn deliver(&self, opened: Verified) {
        let Verified { from, boot, counter, body, .. } = opened;
        if let FrameContent::Message(message) = body
            && !self.0.links.loses_from(from)
        {
            self.0.node.deliver(message, FrameId { boot, counter });
        }
    }

    /// Answers a hello.
    ///
    /// The disk of a new peer is remembered before the answer: a node that comes later with another disk under this id
    /// has lost one. A replayed hello can only make this node remember a disk that the peer really had.
    async fn answer(
        &self,
        own: &OwnDisk,
        opened: &Verified,
        hello: &Hello,
    ) -> Result<SignedFrame, DiskThreadEnded> {
        let peer = opened.from;
        if self.0.addresses.is_retired(hello.disk_id) {
            let refusal = Some(format!("{REPLACED} this {peer}"));
            return Ok(self.0.verifier.reply(opened, hello, HelloAnswer { known_disk: None, refusal }));
        }
        let known_disk = own.disk.remember_peer(peer, hello.disk_id).await?;
        let has_another_disk = known_disk.is_some_and(|known| known != hello.disk_id);
        if hello.forgetful {
            lock(&own.replacements).insert((peer, hello.disk_id));
        }
        if hello.forgetful && self.0.node.is_ready() {
            self.0.node.disk_lost(peer);
        }
        if has_another_disk && hello.fresh && !lock(&own.replacements).contains(&(peer, hello.disk_id)) {
            // If the peer is still asking whether its empty disk is new, it gets its answer. If it takes that disk for
            // its first, its messages must not be accepted. So there is an answer, but no session.
            own.reject_disk(peer, hello.disk_id);
            return Ok(self.0.verifier.reply_without_session(opened, hello, known_disk));
        }
        // A peer that lost its disk is not held to its acknowledgements. They stay known, because its old disk may come
        // back. An empty log alone is no excuse: a copy of the known disk may be from before its first entry.
        let refusal = match (hello.fresh && has_another_disk) || hello.forgetful {
            true => None,
            false => self.is_rolled_back(own, peer, hello).await,
        };
        Ok(self.0.verifier.reply(opened, hello, HelloAnswer { known_disk, refusal }))
    }

    /// If the peer's disk is older than its acknowledgements, returns the reason in words. The actor knows the latest
    /// ones. Before it runs, no peer has acknowledged anything since the start, so those on disk are enough.
    async fn is_rolled_back(&self, own: &OwnDisk, peer: NodeId, hello: &Hello) -> Option<String> {
        match self.0.node.is_ready() {
            true => self.0.node.is_rolled_back(peer, hello.term, hello.last_log).await,
            false => own.peer_acks.hello(peer, hello.term, hello.last_log),
        }
    }

    /// Connects to a peer and exchanges hellos. Frames that are signed from now on belong to the new session.
    pub(super) async fn connect(&self, peer: NodeId) -> Result<(PeerConnection, HelloReply)> {
        let mut connection = self.open_connection(peer).await?;
        let reply = self.say_hello(peer, &mut connection).await?;
        Ok((connection, reply))
    }

    /// Exchanges hellos over a connection to this peer, which begins a new session.
    pub(super) async fn say_hello(
        &self,
        peer: NodeId,
        connection: &mut PeerConnection,
    ) -> Result<HelloReply> {
        let signer = self.signer(peer).context("no such peer")?;
        let hello = self.hello().await?;
        let (status, body) = connection.ask("hello", signer.hello(&hello).frame()).await?;
        if status != StatusCode::OK {
            let refused = Refused::of(peer, status, &body);
            if refused.is_not_authentic() {
                signer.use_next_key();
            }
            return Err(refused.into());
        }
        let reply = signer.accept(&hello, &body).context("the answer to a hello is not authentic")?;
        if let Some(why) = &reply.refusal {
            self.0.refused.send_replace(Some(format!("{peer} refuses this node: {why}")));
        }
        self.handle_own_disk_report(peer, reply.known_disk)?;
        Ok(reply)
    }

    /// Makes a hello for the stream to a peer, which tells the peer how far this leader's disk is. Nobody reads the
    /// answer, so the session stays the same.
    pub(super) fn disk_report(&self, peer: NodeId, disk_status: DiskStatus) -> Option<Bytes> {
        let DiskStatus { term, last_log, forgetful } = disk_status;
        let disk_id = self.0.own_disk.get()?.disk_id;
        let hello = Hello { nonce: Nonce([0; 16]), disk_id, fresh: false, term, last_log, forgetful };
        Some(self.signer(peer)?.hello(&hello).prefixed())
    }

    /// Opens a connection to a peer. The current session goes on.
    pub(super) async fn open_connection(&self, peer: NodeId) -> Result<PeerConnection> {
        let authority = self.0.addresses.authority_of(peer).context("no such peer")?;
        PeerConnection::open(&authority, self.0.tls.as_ref()).await
    }

    /// Handles a peer's answer that says which disk of this node it knows.
    fn handle_own_disk_report(&self, peer: NodeId, known_disk: Option<u64>) -> Result<()> {
        let Some(own) = self.0.own_disk.get() else { return Ok(()) };
        let knows_another = known_disk.is_some_and(|known| known != own.disk_id);
        let began_as_first_disk = (own.fresh || own.has_founded_alone)
            && self.0.node.is_ready()
            && !own.came_back.load(Ordering::Acquire);
        if knows_another && began_as_first_disk && !self.0.addresses.is_listed(peer) {
            let why = format!(
                "{peer} knows another disk of this node, which was lost: --peers leaves {peer} out, so this node began \
                 without asking it. Give --join URL in place of --peers"
            );
            self.0.refused.send_replace(Some(why.clone()));
            bail!(why);
        }
        match own.probation.handle(peer, knows_another) {
            HelloVerdict::GoOn => {}
            HelloVerdict::Passed(first_voters) => {
                let disk = own.disk.clone();
                // This runs in the background, so that a full or slow disk does not keep the node from connecting.
                tokio::spawn(async move { disk.born(first_voters).await });
            }
            HelloVerdict::Failed => {
                let why = format!(
                    "{peer} knows another disk of this node, which was lost: because of --new-cluster, this node began \
                     with its new disk before {peer} could say so"
                );
                self.0.refused.send_replace(Some(why.clone()));
                bail!(why);
            }
        }
        Ok(())
    }

    async fn hello(&self) -> Result<Hello> {
        let own_disk = self.0.own_disk.get().context("the data directory is still being read")?;
        let OwnDisk { disk_id, fresh, status_at_start, ref came_back, .. } = *own_disk;
        let DiskStatus { term, last_log, forgetful } =
            self.0.node.disk_status().await.unwrap_or(status_at_start);
        let forgetful = forgetful || came_back.load(Ordering::Acquire);
        Ok(Hello { nonce: Nonce(random_bytes()?), disk_id, fresh, term, last_log, forgetful })
    }
}

impl OwnDisk {
    fn reject_disk(&self, peer: NodeId, disk_id: u64) {
        if lock(&self.turned_away).insert((peer, disk_id)) {
            tracing::warn!(
                %peer,
                "a peer started with an empty disk, not with the one that this node knows: this node ignores it until \
                 it reports that it lost its disk"
            );
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The nodes that the cluster has admitted again after they lost a disk, each with its new disk, according to this
/// node's log.
fn admitted(persistent: &Persistent) -> BTreeSet<(NodeId, u64)> {
    let admitted = last_configuration(persistent).map_or(&[][..], Configuration::admitted);
    admitted.iter().map(|(peer, incarnation)| (*peer, incarnation.0)).collect()
}

fn last_configuration(persistent: &Persistent) -> Option<&Configuration> {
    let in_the_log = persistent.entries.iter().rev().find_map(|entry| match &entry.payload {
        Payload::Configuration(configuration) => Some(&**configuration),
        Payload::Noop | Payload::Command(_) => None,
    });
    in_the_log.or(persistent.snapshot.as_ref().map(|snapshot| &*snapshot.configuration))
}

pub(super) fn random() -> Result<u64> {
    random_bytes().map(u64::from_le_bytes)
}

pub(super) fn random_bytes<const N: usize>() -> Result<[u8; N]> {
    let mut bytes = [0; N];
    platform::fill_random(&mut bytes).context("the system gives no random bytes")?;
    Ok(bytes)
}
