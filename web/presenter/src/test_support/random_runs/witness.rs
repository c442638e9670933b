//! Reconstructs a cluster from its scenario and its events alone. It never looks into a world or a node, and counts
//! majorities itself.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use mini_raft_protocol::{
    Body, Configuration, Entry, EntryId, Fact, Index, NodeId, Payload, RoleName, RoleReason, Term,
};
use mini_raft_sim::cluster::{Command, Event, EventKind, NetworkPayload, NetworkSetup, Setup, Target};

use crate::analysis::election::SlowNetwork;
use crate::session::PageSession;

/// What the events say about the cluster.
pub(crate) struct Witness {
    setup: Setup,
    /// All events, by their numbers.
    pub(crate) events: Vec<Event>,
    pub(crate) servers: Vec<Server>,
    pub(crate) cuts: BTreeSet<(NodeId, NodeId)>,
    /// The settings of each link, and those for the links of new servers.
    pub(crate) links: BTreeMap<(NodeId, NodeId), NetworkSetup>,
    network: NetworkSetup,
    /// The messages that were sent, and neither delivered nor dropped.
    pub(crate) in_flight: BTreeMap<u64, Arc<NetworkPayload>>,
    pub(crate) entries: BTreeMap<EntryId, Entry>,
    /// By Log Matching, the last entry of a log determines all of it.
    logs: BTreeMap<EntryId, Log>,
    /// The last entry that any server has committed.
    pub(crate) committed: EntryId,
    pub(crate) leaders: BTreeMap<Term, NodeId>,
    /// The votes that were given: voter, term and candidate.
    pub(crate) votes: BTreeSet<(NodeId, Term, NodeId)>,
    /// Each crash, and whether the server was a leader.
    pub(crate) crashes: Vec<(NodeId, bool)>,
    /// How often the user has gone back in time.
    pub(crate) rewinds: usize,
}

/// What the events say about a server.
#[derive(Clone, Default)]
pub(crate) struct Server {
    pub(crate) is_down: bool,
    pub(crate) is_paused: bool,
    /// Whether it has lost its disk, and was not admitted since.
    pub(crate) is_wiped: bool,
    pub(crate) was_ever_wiped: bool,
    /// `None` for a follower, and while it is down.
    pub(crate) role: Option<RoleName>,
    /// The number of the event that gave it that role, or crashed it.
    pub(crate) role_since: Option<u64>,
    pub(crate) has_timed_out: bool,
    pub(crate) term: Term,
    pub(crate) voted_for: Option<NodeId>,
    pub(crate) vote_on_disk: Option<(NodeId, Term)>,
    /// The number of the event with which it last began to ask for votes or pre-votes, and the answers to that.
    pub(crate) round: Option<u64>,
    pub(crate) granted: BTreeSet<NodeId>,
    pub(crate) denied: BTreeSet<NodeId>,
    /// For a leader, how far each follower has acknowledged its log.
    pub(crate) acknowledged: BTreeMap<NodeId, Index>,
    pub(crate) commit: Index,
    /// The highest commit index that it has had, also before a crash.
    pub(crate) highest_commit: Index,
    /// The last entry of its log, and of the log on its disk.
    pub(crate) last: EntryId,
    pub(crate) synced: EntryId,
    /// Whether writes may have survived its crash, of which only its restart will tell.
    has_unknown_disk: bool,
}

#[derive(Clone, Default)]
struct Log {
    terms: Rc<Vec<Term>>,
    configuration: Option<Arc<Configuration>>,
}

/// Whether the servers for which `holds` is true are a majority of the voters, and of the old voters if there are any.
pub(crate) fn is_majority(configuration: &Configuration, holds: impl Fn(NodeId) -> bool) -> bool {
    let most = |voters: &[NodeId]| 2 * voters.iter().filter(|id| holds(**id)).count() > voters.len();
    most(configuration.voters()) && (configuration.outgoing().is_empty() || most(configuration.outgoing()))
}

/// Whether a log with the first last entry is more up-to-date than one with the second.
pub(crate) fn is_newer(one: EntryId, other: EntryId) -> bool {
    one.term > other.term || (one.term == other.term && one.index > other.index)
}

impl Witness {
    pub(crate) fn new(setup: &Setup) -> Witness {
        let mut witness = Witness {
            setup: setup.clone(),
            events: Vec::new(),
            servers: Vec::new(),
            cuts: BTreeSet::new(),
            links: BTreeMap::new(),
            network: setup.network.clone(),
            in_flight: BTreeMap::new(),
            entries: BTreeMap::new(),
            logs: BTreeMap::from([(EntryId::ZERO, Log::default())]),
            committed: EntryId::ZERO,
            leaders: BTreeMap::new(),
            votes: BTreeSet::new(),
            crashes: Vec::new(),
            rewinds: 0,
        };
        (0..setup.nodes).for_each(|_| witness.add_server());
        for (id, disk) in &setup.initial.disks {
            for (index, entry) in (1..).map(Index).zip(&disk.log) {
                witness.append(*id, EntryId { term: entry.term, index }, None);
            }
            let server = &mut witness.servers[id.0 as usize];
            (server.term, server.voted_for, server.synced) = (disk.term, disk.voted_for, server.last);
            server.vote_on_disk = disk.voted_for.map(|candidate| (candidate, disk.term));
        }
        witness
    }

    /// Sees the events that have happened since the last call, or forgets those that the user has undone.
    pub(crate) fn catch_up(&mut self, session: &PageSession) {
        let count = session.run().event_count() as usize;
        if count < self.events.len() {
            let fresh = Witness { rewinds: self.rewinds + 1, ..Witness::new(&self.setup) };
            std::mem::replace(self, fresh).events[..count].iter().for_each(|event| self.see(event));
        }
        let past = session.past().events;
        past.range(past.len() - (count - self.events.len())..).for_each(|event| self.see(event));
    }

    /// Returns what the witness knew before the event with this number.
    pub(crate) fn before(&self, seq: u64) -> Witness {
        let mut earlier = Witness::new(&self.setup);
        self.events[..seq as usize].iter().for_each(|event| earlier.see(event));
        earlier
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.servers.len() as u32).map(NodeId)
    }

    /// Returns the servers for which `holds` is true.
    pub(crate) fn those(&self, holds: impl Fn(&Server) -> bool) -> Vec<NodeId> {
        self.ids().filter(|id| holds(self.server(*id))).collect()
    }

    pub(crate) fn server(&self, id: NodeId) -> &Server {
        &self.servers[id.0 as usize]
    }

    pub(crate) fn runs(&self, id: NodeId) -> bool {
        !self.server(id).is_down && !self.server(id).is_paused
    }

    /// Whether a server runs, and its answers count.
    pub(crate) fn counts(&self, id: NodeId) -> bool {
        self.runs(id) && !self.server(id).is_wiped
    }

    /// Whether a server runs, and has this role.
    pub(crate) fn is(&self, id: NodeId, role: RoleName) -> bool {
        self.runs(id) && self.server(id).role == Some(role)
    }

    pub(crate) fn works(&self, from: NodeId, to: NodeId) -> bool {
        from == to || (!self.cuts.contains(&(from, to)) && self.links[&(from, to)].loss < 1.0)
    }

    /// Whether a server can get answers that count from a majority.
    pub(crate) fn has_majority(&self, id: NodeId) -> bool {
        let answers = |other| self.counts(other) && self.works(id, other) && self.works(other, id);
        self.counts(id) && is_majority(&self.configuration(id), answers)
    }

    /// Whether a server is a leader that has a majority.
    pub(crate) fn leads(&self, id: NodeId) -> bool {
        self.is(id, RoleName::Leader) && self.has_majority(id)
    }

    /// Returns the entry at this index of the log that ends with `last`.
    pub(crate) fn entry_at(&self, last: EntryId, index: Index) -> Option<EntryId> {
        let Some(position) = index.0.checked_sub(1) else { return Some(EntryId::ZERO) };
        self.logs[&last].terms.get(position as usize).map(|term| EntryId { term: *term, index })
    }

    /// Whether the log that ends with `last` has this entry.
    pub(crate) fn holds(&self, last: EntryId, id: EntryId) -> bool {
        self.entry_at(last, id.index) == Some(id)
    }

    pub(crate) fn is_committed(&self, id: EntryId) -> bool {
        self.holds(self.committed, id)
    }

    /// Returns the requests for a vote or a pre-vote in this term that were sent to a server: each candidate, with its
    /// last entry.
    pub(crate) fn vote_requests(&self, voter: NodeId, term: Term) -> Vec<(NodeId, EntryId)> {
        let mut requests = Vec::new();
        for event in &self.events {
            if let EventKind::Send { payload, .. } = &event.kind
                && let NetworkPayload::Peer(message) = &**payload
                && let Body::RequestVote(request) | Body::PreVote(request) = &message.body
                && message.to == voter
                && request.campaign_term == term
            {
                requests.push((message.from, request.last_log));
            }
        }
        requests
    }

    /// Returns the latest configuration in the log of a server.
    pub(crate) fn configuration(&self, id: NodeId) -> Configuration {
        self.configuration_at(id, self.server(id).last.index)
    }

    pub(crate) fn configuration_at(&self, id: NodeId, index: Index) -> Configuration {
        let entry = self.entry_at(self.server(id).last, index).expect("the log is long enough");
        match &self.logs[&entry].configuration {
            Some(configuration) => Configuration::clone(configuration),
            None => Configuration::of_size(if id.0 < self.setup.nodes { self.setup.nodes } else { 0 }),
        }
    }

    /// Whether a server is a voter, or does not know yet that its removal is committed.
    pub(crate) fn may_stand(&self, id: NodeId) -> bool {
        let server = self.server(id);
        (server.commit.0..=server.last.index.0)
            .any(|index| self.configuration_at(id, Index(index)).is_voter(id))
    }

    /// Whether the events tell what is on every disk. A paused server reports a finished write only when it resumes.
    pub(crate) fn knows_all_disks(&self) -> bool {
        self.servers.iter().all(|it| !it.has_unknown_disk && (!it.is_paused || it.last == it.synced))
    }

    /// Whether no server will ever get a majority of servers that have their disks.
    pub(crate) fn has_too_few_disks(&self) -> bool {
        let has_disk = |id| !self.server(id).is_wiped;
        !self.ids().any(|id| has_disk(id) && is_majority(&self.configuration(id), has_disk))
    }

    /// Whether the latencies allow this round trip, and it is longer than the timeout.
    pub(crate) fn confirms_slow_network(&self, slow: SlowNetwork) -> bool {
        let latencies = || self.links.values().map(|link| link.latency);
        latencies().any(|(least, _)| least + least <= slow.round_trip)
            && latencies().any(|(_, most)| most + most >= slow.round_trip)
            && slow.round_trip > slow.timeout
    }

    fn add_server(&mut self) {
        let new = NodeId(self.servers.len() as u32);
        for link in self.ids().flat_map(|other| [(new, other), (other, new)]) {
            self.links.insert(link, self.network.clone());
        }
        self.servers.push(Server::default());
    }

    fn append(&mut self, node: NodeId, id: EntryId, configuration: Option<&Arc<Configuration>>) {
        let before = std::mem::replace(&mut self.servers[node.0 as usize].last, id);
        assert_eq!(before.index.next(), id.index, "a log has no gaps");
        if !self.logs.contains_key(&id) {
            let mut log = self.logs[&before].clone();
            Rc::make_mut(&mut log.terms).push(id.term);
            log.configuration = configuration.cloned().or(log.configuration);
            self.logs.insert(id, log);
        }
    }

    fn see(&mut self, event: &Event) {
        self.events.push(event.clone());
        match (&event.kind, event.node) {
            (EventKind::Fault(command), _) => self.see_command(command),
            (EventKind::Send { message, payload, .. }, _) => {
                _ = self.in_flight.insert(*message, payload.clone())
            }
            (EventKind::Deliver { message, .. } | EventKind::Drop { message, .. }, _) => {
                self.in_flight.remove(message);
            }
            (EventKind::Fact(fact), Some(id)) => self.see_fact(id, fact, event.seq),
            (EventKind::Append { entries }, Some(id)) => {
                for entry in entries.iter() {
                    let configuration =
                        if let Payload::Configuration(it) = &entry.payload { Some(it) } else { None };
                    self.append(id, entry.id(), configuration);
                    self.entries.insert(entry.id(), entry.clone());
                }
            }
            (EventKind::Truncate { from }, Some(id)) => {
                let last = self.entry_at(self.server(id).last, from.prev());
                self.servers[id.0 as usize].last = last.expect("the log is long enough");
            }
            (EventKind::Commit { index }, Some(id)) => {
                let entry = self.entry_at(self.server(id).last, *index).expect("the log is long enough");
                let server = &mut self.servers[id.0 as usize];
                (server.commit, server.highest_commit) = (*index, server.highest_commit.max(*index));
                self.committed = self.committed.max(entry);
            }
            (kind, Some(id)) => self.see_process(id, kind, event.seq),
            (_, None) => {}
        }
    }

    fn see_process(&mut self, id: NodeId, kind: &EventKind, seq: u64) {
        let server = &mut self.servers[id.0 as usize];
        match *kind {
            EventKind::Crash { .. } => {
                self.crashes.push((id, server.role == Some(RoleName::Leader)));
                server.has_unknown_disk =
                    server.last != server.synced && (server.is_paused || self.setup.disk.keep > 0.0);
                (server.is_down, server.is_paused, server.role, server.role_since) =
                    (true, false, None, Some(seq));
                (server.last, server.commit) = (server.synced, Index::ZERO);
            }
            EventKind::Restart { hard_state, last, snapshot_index } => {
                let is_empty = hard_state.current_term == Term::ZERO && last == EntryId::ZERO;
                *server = Server {
                    is_wiped: hard_state.forgetful.is_some() || (server.was_ever_wiped && is_empty),
                    was_ever_wiped: server.was_ever_wiped,
                    role_since: Some(seq),
                    term: hard_state.current_term,
                    voted_for: hard_state.voted_for,
                    vote_on_disk: hard_state.voted_for.map(|vote| (vote, hard_state.current_term)),
                    round: server.round,
                    commit: snapshot_index,
                    highest_commit: server.highest_commit.max(snapshot_index),
                    last,
                    synced: last,
                    ..Server::default()
                };
            }
            EventKind::Wipe => {
                (server.is_wiped, server.was_ever_wiped, server.has_unknown_disk) = (true, true, false);
                (server.last, server.synced) = (EntryId::ZERO, EntryId::ZERO);
            }
            EventKind::Pause => server.is_paused = true,
            EventKind::Resume => server.is_paused = false,
            EventKind::Sync { last } => server.synced = last,
            EventKind::Vote { candidate, term } => server.vote_on_disk = Some((candidate, term)),
            _ => {}
        }
    }

    fn see_fact(&mut self, id: NodeId, fact: &Fact, seq: u64) {
        let server = &mut self.servers[id.0 as usize];
        match *fact {
            Fact::RoleChanged { to, term, why, .. } => {
                server.voted_for = server.voted_for.filter(|_| term == server.term);
                (server.role, server.term) = (Some(to).filter(|to| *to != RoleName::Follower), term);
                (server.role_since, server.has_timed_out) = (Some(seq), why == RoleReason::ElectionTimeout);
                (server.granted, server.denied, server.acknowledged) = Default::default();
                match to {
                    RoleName::Follower => {}
                    RoleName::PreCandidate => server.round = Some(seq),
                    RoleName::Candidate => {
                        (server.round, server.voted_for) = (Some(seq), Some(id));
                        self.votes.insert((id, term, id));
                    }
                    RoleName::Leader => {
                        server.round = None;
                        self.leaders.insert(term, id);
                    }
                }
            }
            Fact::ElectionTimedOut { .. } if server.role == Some(RoleName::PreCandidate) => {
                server.round = Some(seq);
                (server.granted, server.denied) = Default::default();
            }
            Fact::VoteCounted { voter, .. } => _ = server.granted.insert(voter),
            Fact::VoteDenied { voter, .. } => _ = server.denied.insert(voter),
            Fact::VoteGranted { candidate, campaign_term, pre_vote: false, .. } => {
                server.voted_for = Some(candidate);
                self.votes.insert((id, campaign_term, candidate));
            }
            Fact::MatchAdvanced { follower, to, .. } => _ = server.acknowledged.insert(follower, to),
            Fact::DiskLossNoticed { follower, .. } => _ = server.acknowledged.remove(&follower),
            Fact::SnapshotInstalled { last_included, kept: 0 } => server.last = last_included,
            Fact::AdmittedAnew { .. } => server.is_wiped = false,
            _ => {}
        }
    }

    fn see_command(&mut self, command: &Command) {
        let directions = |from, to, both| match (from, to) {
            (Target::Node(from), Target::Node(to)) => {
                [(from, to), if both { (to, from) } else { (from, to) }]
            }
            _ => panic!("an event names its nodes"),
        };
        match command {
            Command::Cut { from, to, both } => self.cuts.extend(directions(*from, *to, *both)),
            Command::Heal { link: Some(link) } => {
                self.cuts.retain(|cut| !directions(link.from, link.to, link.both).contains(cut));
            }
            Command::Heal { link: None } => self.cuts.clear(),
            Command::Partition { groups } => {
                let group = |id| groups.iter().position(|group| group.contains(&Target::Node(id)));
                let is_cut =
                    |(from, to): &(NodeId, NodeId)| group(*from).is_none() || group(*from) != group(*to);
                self.cuts = self.links.keys().copied().filter(is_cut).collect();
            }
            Command::Network { from, to, change } => {
                let is = |end: &Option<Target>, id: NodeId| end.is_none_or(|end| end == Target::Node(id));
                let links = self.links.iter_mut().filter(|(link, _)| is(from, link.0) && is(to, link.1));
                let for_new_servers = (from.is_none() && to.is_none()).then_some(&mut self.network);
                for link in links.map(|(_, link)| link).chain(for_new_servers) {
                    (link.latency, link.loss) =
                        (change.latency.unwrap_or(link.latency), change.loss.unwrap_or(link.loss));
                }
            }
            Command::Members { .. } => {
                while command.targets().contains(&Target::Node(NodeId(self.servers.len() as u32))) {
                    self.add_server();
                }
            }
            _ => {}
        }
    }
}
