//! Turns the simulator's events into `News`: things that have happened and are worth telling the user, such as a crash,
//! a won election or a commit. Most events, such as a sent message, are not news. What holds now is a `State` instead.
//!
//! Some news depends on the events around it. For example, one action of the user may cut several links, with an event
//! for each. Cuts of different links at the same moment become `Partitioned`.
//!
//! `open_news.rs` decides when news is out of date, and `text::statement` puts it into words.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, EntryId, Fact, NodeId, Refusal, RoleName, RoleReason, Term};
use mini_raft_sim::cluster::{Command, DropReason, Event, EventKind, Machine, NetworkPayload, Target, World};
use mini_raft_sim::kv::Op;

use super::Analysis;
use super::importance::Importance;
use super::links::beyond_split;
use super::reads::{ReadAnswer, arrived_answer};
use super::scripted_write::is_scripted_message;
use super::votes::won_as_outsider;
use crate::history::past_events::Past;

/// Something that has happened.
#[derive(Clone, Debug, PartialEq)]
pub enum News {
    /// A check has found a violation.
    Violation,
    /// The user has sent a request.
    Requested {
        op: Op,
    },
    /// The user's read has its answer.
    Read(ReadAnswer),
    Crashed {
        node: NodeId,
        was_leader: bool,
        /// Whether another server had won a later term by then.
        had_successor: bool,
    },
    Restarted {
        node: NodeId,
        is_empty: bool,
    },
    Wiped {
        node: NodeId,
    },
    Paused {
        node: NodeId,
    },
    Resumed {
        node: NodeId,
    },
    /// One link was cut, in one direction or in both.
    Cut {
        from: NodeId,
        to: NodeId,
        both: bool,
    },
    /// Several links were cut at once.
    Partitioned,
    /// Links were healed. If it was only one, these are its ends.
    Healed {
        link: Option<(NodeId, NodeId)>,
    },
    /// One direction of a link was healed, and the other is cut.
    HealedOneWay {
        from: NodeId,
        to: NodeId,
    },
    /// The user has dropped a message.
    Dropped(DroppedMessage),
    /// The user has held, released, duplicated or delayed the message with this id.
    Handled {
        message: u64,
        how: Handling,
    },
    /// A leader has begun to transfer its leadership.
    Transfer {
        from: NodeId,
        to: NodeId,
    },
    /// A leader was asked to make these servers voters, to remove these, and to make these learners.
    ChangeAsked {
        add: Vec<NodeId>,
        remove: Vec<NodeId>,
        learners: Vec<NodeId>,
    },
    /// A leader has refused a change of members, or given it up.
    ChangeRefused {
        leader: NodeId,
        refusal: Refusal,
    },
    /// A leader has committed a configuration that is not joint, with this many voters and learners.
    MembersCommitted {
        leader: NodeId,
        voters: usize,
        learners: usize,
    },
    /// A leader has stepped down because it is no longer a voter.
    Retired {
        node: NodeId,
    },
    Won {
        node: NodeId,
        term: Term,
        votes: u32,
    },
    /// A leader has heard of a later term.
    Deposed {
        node: NodeId,
        by: NodeId,
        term: Term,
    },
    /// A leader has stepped down because of CheckQuorum.
    Resigned {
        node: NodeId,
    },
    /// A follower has removed this many entries that conflict with the leader's.
    Replaced {
        node: NodeId,
        count: u64,
    },
    /// The same, as the next step of a leader that has stepped down. One message often causes both.
    OldLeaderRepaired {
        node: NodeId,
        count: u64,
    },
    /// The user or the scenario has made a server take a snapshot.
    SnapshotTaken {
        node: NodeId,
    },
    /// A leader has committed a retry of the user's write, and not the entry of its first attempt.
    RetryCommitted {
        leader: NodeId,
        op: Op,
    },
    /// A new leader's first commit has decided writes of Play's scripted client, which were never confirmed.
    ScriptedWritesDecided {
        survived: Vec<Op>,
        lost: Vec<Op>,
    },
    SnapshotInstalled {
        node: NodeId,
    },
    /// A leader has committed a command. This has no count, because the tally on the stage goes on growing.
    Committed {
        leader: NodeId,
        op: Op,
        /// Whether the user has sent it.
        is_own: bool,
        kind: CommitKind,
    },
}

/// What a commit means for its command.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum CommitKind {
    /// The leader has appended it, and a majority has it.
    Direct,
    /// The same, together with so many earlier writes of the scripted client, which have waited for a majority.
    WithEarlier(usize),
    /// An earlier leader has appended it. It becomes final together with the new leader's no-op (§5.4.2).
    Inherited,
    /// An earlier entry has the same request (§8).
    Repeat,
    /// It is a compare-and-set that has found another value than the expected one.
    Unchanged,
}

/// The kinds of dropped messages, by what makes up for their loss.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum DroppedMessage {
    VoteRequest,
    VoteReply,
    /// Entries, a heartbeat, a snapshot, or the answer to one of these.
    Replication,
    /// The request of Play's scripted client.
    ScriptedRequest,
    /// The answer to it.
    ScriptedAnswer,
    /// Any other message, or one that the page no longer remembers.
    Other,
}

/// What the user has done to a message that stays in flight.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Handling {
    Held,
    Released,
    Duplicated,
    Delayed(Micros),
}

impl News {
    pub fn importance(&self) -> Importance {
        match self {
            News::Committed { is_own: false, .. } => Importance::Routine,
            News::Committed { kind: CommitKind::Inherited, .. } => Importance::Change,
            News::Committed { is_own: true, .. } => Importance::Request,
            News::Won { .. }
            | News::Deposed { .. }
            | News::Resigned { .. }
            | News::Retired { .. }
            | News::MembersCommitted { .. }
            | News::Replaced { .. }
            | News::OldLeaderRepaired { .. }
            | News::Read(_)
            | News::RetryCommitted { .. }
            | News::ScriptedWritesDecided { .. }
            | News::SnapshotInstalled { .. } => Importance::Change,
            News::Violation => Importance::Violation,
            _ => Importance::Action,
        }
    }

    /// Whether this makes the news just before it needless. One action of the user may change several links.
    pub(super) fn includes(&self, earlier: &News) -> bool {
        match (self, earlier) {
            (News::Partitioned, News::Cut { .. } | News::Partitioned)
            | (News::Healed { link: None }, News::Healed { .. }) => true,
            (News::Cut { from, to, both: true }, News::Cut { from: one, to: other, .. }) => {
                [(from, to), (to, from)].contains(&(one, other))
            }
            (News::OldLeaderRepaired { node, .. }, News::Deposed { node: deposed, .. }) => node == deposed,
            (News::Healed { .. }, _) => self == earlier,
            _ => false,
        }
    }
}

impl<'a> Analysis<'a> {
    /// Returns the news from the event `seq` and the moment `at` on, in order, each with the number of its event.
    pub fn news_from(self, seq: u64, at: Micros) -> impl Iterator<Item = (News, u64)> {
        let events = self.major_events_since(seq, at).into_iter().rev();
        events.filter_map(move |event| Some((self.news_in(event)?, event.seq)))
    }

    /// Returns the fates of the scripted client's writes from the event `seq` on. The same commit may have other news too.
    pub(crate) fn fates_from(self, seq: u64) -> impl Iterator<Item = (News, u64)> {
        let events = self.major_events_since(seq, Micros::ZERO).into_iter().rev();
        events.filter_map(move |event| Some((self.fate_of_scripted_writes(event)?, event.seq)))
    }

    /// Returns why a server has just stopped leading, if it has.
    pub fn step_down(self, id: NodeId) -> Option<News> {
        let change = self.latest_facts(id).find(|fact| matches!(fact, Fact::RoleChanged { .. }))?;
        let Fact::RoleChanged { from: RoleName::Leader, .. } = change else { return None };
        of_fact(change, id, self.world)
    }

    pub(super) fn news_in(self, event: &Event) -> Option<News> {
        match event.kind {
            EventKind::Fact(Fact::Committed { from, to, .. }) => self.news_of_commit(event, from, to),
            _ => news(event, self.world, self.past),
        }
    }

    /// Returns the events that may be news, the latest first.
    pub(super) fn major_events_since(self, seq: u64, at: Micros) -> Vec<&'a Event> {
        let is_recent = |event: &&Event| event.seq >= seq && event.at >= at;
        let mut events: Vec<&Event> =
            self.past.important.major_events().rev().take_while(is_recent).collect();
        for request in self.past.important.requests().filter(is_recent) {
            events.insert(events.partition_point(|later| later.seq > request.seq), request);
        }
        events.retain(|event| !(self.is_by_hand() && only_steers_move(event)));
        events.retain(|event| !places_new_server(event, self.world, self.past));
        events
    }
}

pub(super) fn begins_election(event: &Event) -> bool {
    matches!(
        event.kind,
        EventKind::Fact(Fact::RoleChanged { to: RoleName::Candidate | RoleName::PreCandidate, .. })
    )
}

/// Whether, in a run by hand, this event only keeps other messages and timers out of a move. The stage draws none of
/// that, so no part tells of it.
pub fn only_steers_move(event: &Event) -> bool {
    match &event.kind {
        EventKind::Fault(Command::Cut { .. } | Command::Heal { .. } | Command::Partition { .. }) => false,
        EventKind::Fault(_) | EventKind::Drop { why: DropReason::ByHand, .. } => true,
        _ => false,
    }
}

/// Returns the news in an event, if it has any.
fn news(event: &Event, world: &World, past: Past) -> Option<News> {
    Some(match &event.kind {
        EventKind::Violation(_) => News::Violation,
        EventKind::Invoke { op, .. } => News::Requested { op: op.clone() },
        EventKind::Return { .. } => News::Read(arrived_answer(event)?),
        EventKind::Fault(command) => return of_command(command, event, world, past),
        EventKind::Fact(Fact::ConflictRemoved { ours, last, .. }) => {
            let count = (last.0 + 1).saturating_sub(ours.index.0);
            if follows_step_down(event, past) {
                News::OldLeaderRepaired { node: event.node?, count }
            } else {
                News::Replaced { node: event.node?, count }
            }
        }
        EventKind::Fact(fact) => return of_fact(fact, event.node?, world),
        EventKind::Crash { .. } => News::Crashed {
            node: event.node?,
            was_leader: led_before(event, event.node?, past),
            had_successor: follows_later_win(event, past),
        },
        // The first start of a server is not news.
        EventKind::Restart { .. } if world.machine(event.node?)?.boots() <= 1 => return None,
        EventKind::Restart { hard_state, last, .. } => News::Restarted {
            node: event.node?,
            is_empty: hard_state.current_term == Term::ZERO && *last == EntryId::ZERO,
        },
        EventKind::Wipe => News::Wiped { node: event.node? },
        EventKind::Pause => News::Paused { node: event.node? },
        EventKind::Resume => News::Resumed { node: event.node? },
        // Where one of these matters, a fact or a command of the same step is the news.
        EventKind::Vote { .. }
        | EventKind::Append { .. }
        | EventKind::Truncate { .. }
        | EventKind::Sync { .. }
        | EventKind::Commit { .. }
        | EventKind::Apply { .. }
        | EventKind::Snapshot { .. }
        | EventKind::Send { .. }
        | EventKind::Deliver { .. }
        | EventKind::Drop { .. }
        | EventKind::Skipped { .. }
        | EventKind::RecordedState { .. }
        | EventKind::Untracked => return None,
    })
}

/// Returns the news in a fact that `node` has reported, if it has any.
fn of_fact(fact: &Fact, node: NodeId, world: &World) -> Option<News> {
    Some(match *fact {
        Fact::RoleChanged { term, why: RoleReason::ElectionWon { votes, .. }, .. } => {
            let winner = world.machine(node).and_then(Machine::node);
            let is_own_vote_void =
                winner.is_some_and(|winner| winner.current_term() == term && won_as_outsider(winner));
            let votes = if is_own_vote_void { votes.saturating_sub(1) } else { votes };
            News::Won { node, term, votes }
        }
        Fact::RoleChanged { from: RoleName::Leader, why, .. } => match why {
            RoleReason::HigherTerm { from, term, .. } => News::Deposed { node, by: from, term },
            RoleReason::QuorumLost { .. } => News::Resigned { node },
            RoleReason::Removed { .. } => News::Retired { node },
            _ => return None,
        },
        Fact::TransferStarted { to } => News::Transfer { from: node, to },
        Fact::SnapshotInstalled { .. } => News::SnapshotInstalled { node },
        Fact::ChangeRefused { refusal } => News::ChangeRefused { leader: node, refusal },
        _ => return None,
    })
}

/// Returns the news in a fault or a change of members, if it has any. `event` is the one that reports the command.
fn of_command(command: &Command, event: &Event, world: &World, past: Past) -> Option<News> {
    use Command::*;
    Some(match command {
        Cut { .. } => match one_link(&changed_links(event, past, cut_link)) {
            Some(Link { from, to, both }) => News::Cut { from, to, both },
            None => News::Partitioned,
        },
        Heal { .. } => match one_link(&changed_links(event, past, healed_link)) {
            Some(Link { from, to, both: false }) if world.network().is_cut(to, from) => {
                News::HealedOneWay { from, to }
            }
            link => News::Healed { link: link.map(|link| (link.from, link.to)) },
        },
        // A partition with all servers in one group cuts nothing.
        Partition { groups } if groups.iter().any(|group| group.len() == world.machines().len()) => {
            News::Healed { link: None }
        }
        Partition { .. } => News::Partitioned,
        Members { add, remove, learners } => News::ChangeAsked {
            add: node_ids(world, add),
            remove: node_ids(world, remove),
            learners: node_ids(world, learners),
        },
        Snapshot { .. } => News::SnapshotTaken { node: event.node? },
        Drop(filter) if filter.id.is_some() => News::Dropped(dropped_message(event, world, past)),
        Hold(filter) => News::Handled { message: filter.id?, how: Handling::Held },
        Release(filter) => News::Handled { message: filter.id?, how: Handling::Released },
        Duplicate(filter) => News::Handled { message: filter.id?, how: Handling::Duplicated },
        Delay { filter, by } => News::Handled { message: filter.id?, how: Handling::Delayed(*by) },
        Network { .. } | Disk { .. } | Clock { .. } | Chance { .. } | Drop(_) => return None,
        // What these lead to has events of its own.
        Crash { .. } | Restart { .. } | Wipe { .. } | Pause { .. } | Resume { .. } => return None,
        Timeout { .. } | Timers { .. } | Transfer { .. } | Request { .. } => return None,
    })
}

/// Returns what the command in this event has dropped. The next event has the message.
fn dropped_message(command: &Event, world: &World, past: Past) -> DroppedMessage {
    let next = past.event(command.seq + 1).map(|event| &event.kind);
    let Some(EventKind::Drop { payload, .. }) = next else { return DroppedMessage::Other };
    let message = match &**payload {
        NetworkPayload::Peer(message) => message,
        other if !is_scripted_message(world, other) => return DroppedMessage::Other,
        NetworkPayload::Request { .. } => return DroppedMessage::ScriptedRequest,
        NetworkPayload::Reply { .. } => return DroppedMessage::ScriptedAnswer,
    };
    match message.body {
        Body::RequestVote(_) => DroppedMessage::VoteRequest,
        Body::RequestVoteReply(_) => DroppedMessage::VoteReply,
        Body::AppendEntries(_)
        | Body::AppendEntriesReply(_)
        | Body::InstallSnapshot(_)
        | Body::InstallSnapshotReply(_) => DroppedMessage::Replication,
        _ => DroppedMessage::Other,
    }
}

/// Whether this event is a cut that only keeps a server that has just been added on its leader's side of a split.
fn places_new_server(event: &Event, world: &World, past: Past) -> bool {
    let EventKind::Fault(Command::Cut { from, to: Target::Node(to), .. }) = &event.kind else { return false };
    let earlier = past.important.major_events().rev().skip_while(|other| other.seq > event.seq);
    let leader = earlier.take_while(|other| other.at == event.at).find_map(|other| match &other.kind {
        EventKind::Fault(Command::Members { add, learners, .. })
            if add.contains(from) || learners.contains(from) =>
        {
            other.node
        }
        _ => None,
    });
    leader.is_some_and(|leader| beyond_split(world, leader).contains(to))
}

fn node_ids(world: &World, targets: &[Target]) -> Vec<NodeId> {
    targets.iter().filter_map(|target| world.find(*target).ok()).collect()
}

/// A link between two servers, in one direction or in both.
#[derive(Clone, Copy)]
struct Link {
    from: NodeId,
    to: NodeId,
    both: bool,
}

/// Returns the links that `link_of` finds in this event and in those just before it, the latest first. One action
/// of the user may be several commands, at the same moment.
fn changed_links(event: &Event, past: Past, link_of: fn(&Command) -> Option<Link>) -> Vec<Link> {
    let earlier = past.important.major_events().rev().skip_while(|other| other.seq > event.seq);
    let simultaneous = earlier.take_while(|other| other.at == event.at);
    let links = simultaneous.map_while(|other| match &other.kind {
        EventKind::Fault(command) => link_of(command),
        _ => None,
    });
    links.collect()
}

fn cut_link(command: &Command) -> Option<Link> {
    match *command {
        Command::Cut { from: Target::Node(from), to: Target::Node(to), both } => {
            Some(Link { from, to, both })
        }
        _ => None,
    }
}

fn healed_link(command: &Command) -> Option<Link> {
    let Command::Heal { link: Some(link) } = command else { return None };
    cut_link(&Command::Cut { from: link.from, to: link.to, both: link.both })
}

/// Merges these links into one, if all are between the same two servers.
fn one_link(links: &[Link]) -> Option<Link> {
    let Link { from, to, .. } = *links.last()?;
    let is_same = links.iter().all(|link| [(from, to), (to, from)].contains(&(link.from, link.to)));
    let both = links.iter().any(|link| link.both || link.from == to);
    is_same.then_some(Link { from, to, both })
}

/// Whether the server's last major event before this event was to stop leading.
pub(super) fn follows_step_down(event: &Event, past: Past) -> bool {
    let mut earlier = past.important.major_events().rev().skip_while(|other| other.seq >= event.seq);
    let last = earlier.find(|other| other.node == event.node);
    last.is_some_and(|last| {
        matches!(last.kind, EventKind::Fact(Fact::RoleChanged { from: RoleName::Leader, .. }))
    })
}

/// Whether a node was a leader just before this event.
fn led_before(event: &Event, node: NodeId, past: Past) -> bool {
    let mut earlier = past.important.changes(node).filter(|change| change.seq < event.seq);
    let role = earlier.find_map(|change| match &change.kind {
        EventKind::Fact(Fact::RoleChanged { to, .. }) => Some(*to),
        EventKind::RecordedState { node, .. } => Some(node.role),
        EventKind::Restart { .. } => Some(RoleName::Follower),
        _ => None,
    });
    role == Some(RoleName::Leader)
}

/// Whether the last election before this event was won in a later term than the event's.
fn follows_later_win(event: &Event, past: Past) -> bool {
    let mut earlier = past.important.major_events().rev().skip_while(|other| other.seq >= event.seq);
    let win = earlier.find(|other| other.kind.is_election_win());
    win.is_some_and(|win| win.term > event.term)
}
