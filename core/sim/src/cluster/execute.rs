//! Carries out commands. Targets are resolved first, so that a refused command changes nothing.
//!
//! A world that *waits* holds all messages and timers until a command lets them go; see `waiting.rs`.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{HardState, Input, MembershipChange, NodeId, ProposalId, RoleName};

use super::client::QueuedOperation;
use super::command::{Command, LinkTargets, MessageFilter, Target, TimerMove};
use super::command_error::CommandError;
use super::event::{DropReason, Endpoint, Event, EventKind};
use super::machine::{EndedProcess, Machine, Status, WaitingInput};
use super::messages::{Handling, Pattern};
use super::world::{EventOrigin, World};

/// The maximum rate of a clock: the timers of a faster one would fill the event queue.
const CLOCK_RATE_MAX: f64 = 100.0;

/// The maximum number of servers in a world.
const MACHINES_MAX: usize = 9;

impl World {
    /// Carries out a command now. Its event has the *resolved* command, in which a target such as "the leader" is
    /// replaced by the id of that node.
    ///
    /// # Errors
    /// Returns the reason if the command is impossible, for example because there is no leader. Nothing has changed
    /// then.
    pub fn command(&mut self, command: &Command, events: &mut Vec<Event>) -> Result<(), CommandError> {
        if self.playback.is_some() {
            return Err(CommandError::Recording);
        }
        match command {
            Command::Crash { node } => {
                let id = self.resolve(*node)?;
                self.crash(id, events)
            }
            Command::Restart { node } => {
                let id = self.resolve(*node)?;
                self.restart(id, events)
            }
            Command::Wipe { node } => {
                let id = self.resolve(*node)?;
                self.wipe(id, events)
            }
            Command::Pause { node } => {
                let id = self.resolve(*node)?;
                self.pause(id, events)
            }
            Command::Resume { node } => {
                let id = self.resolve(*node)?;
                self.resume(id, events)
            }
            Command::Cut { from, to, both } => {
                let link = self.resolve_link(LinkTargets { from: *from, to: *to, both: *both })?;
                let resolved = Command::Cut { from: link.0.into(), to: link.1.into(), both: *both };
                self.cut_links(&both_ways(link, *both));
                let cause = self.emit_fault(resolved, None, events);
                self.drop_on_cut_links(cause, events);
                Ok(())
            }
            Command::Heal { link: None } => {
                let all: Vec<_> = self.network.links().map(|(from, to, _)| (from, to)).collect();
                self.heal_links(&all);
                self.emit_fault(command.clone(), None, events);
                Ok(())
            }
            Command::Heal { link: Some(targets) } => {
                let link = self.resolve_link(*targets)?;
                let resolved = LinkTargets { from: link.0.into(), to: link.1.into(), both: targets.both };
                self.heal_links(&both_ways(link, targets.both));
                self.emit_fault(Command::Heal { link: Some(resolved) }, None, events);
                Ok(())
            }
            Command::Partition { groups } => self.partition(groups, events),
            Command::Network { from, to, change } => {
                let from = self.resolve_optional(*from)?;
                let to = self.resolve_optional(*to)?;
                self.network.change(from, to, change);
                let resolved = Command::Network {
                    from: from.map(Target::Node),
                    to: to.map(Target::Node),
                    change: change.clone(),
                };
                self.emit_fault(resolved, None, events);
                Ok(())
            }
            Command::Disk { node, sync, fails } => {
                let id = self.resolve(*node)?;
                self.machine_mut(id).disk.set_fails(*fails);
                if let Some(sync) = sync {
                    self.machine_mut(id).disk.set_sync_range(*sync);
                }
                let resolved = Command::Disk { node: id.into(), sync: *sync, fails: *fails };
                self.emit_fault(resolved, Some(id), events);
                Ok(())
            }
            Command::Clock { node, rate } => {
                let id = self.resolve(*node)?;
                if !(*rate > 0.0 && *rate <= CLOCK_RATE_MAX) {
                    return Err(CommandError::ClockRateOutOfRange);
                }
                let now = self.now;
                self.machine_mut(id).set_clock_rate(now, *rate);
                self.arm_timer(id);
                let resolved = Command::Clock { node: id.into(), rate: *rate };
                self.emit_fault(resolved, Some(id), events);
                Ok(())
            }
            Command::Timeout { node } => {
                let id = self.resolve(*node)?;
                self.time_out(id, events)
            }
            Command::Timers { how } => self.move_timers(*how, events),
            Command::Chance { seed } => {
                self.reseed(*seed);
                self.emit_fault(command.clone(), None, events);
                Ok(())
            }
            Command::Request { client, op, to, once } => {
                let queued = QueuedOperation {
                    op: op.clone(),
                    to: self.resolve(*to)?,
                    follows_leader: *to == Target::Leader,
                    once: *once,
                };
                self.request(client, queued, events);
                Ok(())
            }
            Command::Transfer { to } => {
                let to = self.resolve(*to)?;
                self.transfer(to, events)
            }
            Command::Members { add, remove, learners } => self.change_members(add, remove, learners, events),
            Command::Snapshot { node } => {
                let id = self.resolve(*node)?;
                self.snapshot_now(id, events)
            }
            Command::Hold(MessageFilter::UNLIMITED) if self.setup.may_wait() => {
                self.begin_waiting(events);
                Ok(())
            }
            Command::Release(MessageFilter::UNLIMITED) if self.setup.may_wait() => {
                self.end_waiting(events);
                Ok(())
            }
            Command::Drop(filter) => self.handle_messages(Handling::Drop, filter, events),
            Command::Hold(filter) => self.handle_messages(Handling::Hold, filter, events),
            Command::Release(filter) => self.handle_messages(Handling::Release, filter, events),
            Command::Duplicate(filter) => self.handle_messages(Handling::Duplicate, filter, events),
            Command::Delay { filter, by } => self.handle_messages(Handling::Delay(*by), filter, events),
        }
    }

    /// Ends a server's process, and cancels its timer and its sync. If it was paused, the messages that waited for
    /// it are lost.
    pub(super) fn crash(&mut self, id: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        let machine = self.machine_mut(id);
        let Some(EndedProcess { lost, term, waiting }) = machine.end() else {
            return Err(CommandError::AlreadyDown(id));
        };
        let slots = [machine.timer.take(), machine.sync.take()];
        for slot in slots.into_iter().flatten() {
            self.queue.remove(slot);
        }
        let origin = EventOrigin { term, ..self.on(id, None) };
        let crashed = self.emit(origin, EventKind::Crash { lost }, events);
        for waiting in waiting {
            if let WaitingInput::Message(message) = waiting {
                self.drop_flight(message, DropReason::Down, Some(crashed), events);
            }
        }
        Ok(())
    }

    /// Starts a crashed server from its disk.
    fn restart(&mut self, id: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        let machine = self.machine_mut(id);
        if machine.process.is_some() {
            return Err(CommandError::RestartWhileUp(id));
        }
        let kind = EventKind::Restart {
            hard_state: machine.disk.hard_state(),
            last: machine.disk.log().last(),
            snapshot_index: machine.disk.log().snapshot_id().index,
        };
        let restarted = self.emit(self.on(id, None), kind, events);
        // These votes reached the disk, but the last process ended before it emitted their events. The checks need
        // them.
        let unreported_votes = std::mem::take(&mut self.machine_mut(id).unreported_votes);
        for HardState { current_term, voted_for, .. } in unreported_votes {
            if let Some(candidate) = voted_for {
                let kind = EventKind::Vote { candidate, term: current_term };
                self.emit(self.on(id, Some(restarted)), kind, events);
            }
        }
        self.start(id, Some(restarted), events);
        Ok(())
    }

    fn wipe(&mut self, id: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        let machine = self.machine_mut(id);
        if machine.process.is_some() {
            return Err(CommandError::WipeWhileUp(id));
        }
        machine.disk.wipe();
        machine.unreported_votes.clear();
        machine.wipes += 1;
        self.emit(self.on(id, None), EventKind::Wipe, events);
        Ok(())
    }

    fn pause(&mut self, id: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        let process = self.machine_mut(id).process.as_mut();
        let Some(process) = process.filter(|process| process.waiting.is_none()) else {
            return Err(CommandError::NotRunning(id));
        };
        process.waiting = Some(Default::default());
        self.arm_timer(id);
        self.emit(self.on(id, None), EventKind::Pause, events);
        Ok(())
    }

    /// Lets a paused process go on, and passes it all that has arrived meanwhile, in order.
    fn resume(&mut self, id: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        let process = self.machine_mut(id).process.as_mut();
        let Some(waiting) = process.and_then(|process| process.waiting.take()) else {
            return Err(CommandError::NotPaused(id));
        };
        self.emit(self.on(id, None), EventKind::Resume, events);
        for waiting in waiting {
            match waiting {
                WaitingInput::Message(message) => self.deliver(message, events),
                WaitingInput::Synced(synced) => self.writes_are_done(id, synced, events),
                WaitingInput::WriteFailed => self.write_fails(id, events),
            }
        }
        self.arm_timer(id);
        Ok(())
    }

    /// Cuts all links between different groups, and repairs those within a group.
    fn partition(&mut self, groups: &[Vec<Target>], events: &mut Vec<Event>) -> Result<(), CommandError> {
        let mut group_of: Vec<Option<usize>> = vec![None; self.machines.len()];
        let mut resolved: Vec<Vec<Target>> = Vec::new();
        for (group, targets) in groups.iter().enumerate() {
            let mut members = Vec::new();
            for target in targets {
                let id = self.resolve(*target)?;
                if group_of[id.0 as usize].replace(group).is_some() {
                    return Err(CommandError::NamedTwice(id));
                }
                members.push(id.into());
            }
            resolved.push(members);
        }
        let links: Vec<_> = self.network.links().map(|(from, to, _)| (from, to)).collect();
        for (from, to) in links {
            let one = group_of[from.0 as usize];
            let other = group_of[to.0 as usize];
            // A node in no group is cut off from all others.
            self.network.set_cut(from, to, one.is_none() || one != other);
        }
        let cause = self.emit_fault(Command::Partition { groups: resolved }, None, events);
        self.drop_on_cut_links(cause, events);
        Ok(())
    }

    /// Lets a server's election timer run out now. A leader has none; in a world that waits, it sends its heartbeats
    /// instead.
    fn time_out(&mut self, id: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        let machine = &self.machines[id.0 as usize];
        let has_timer = machine.node().is_some_and(|node| node.election_timer().is_some());
        if machine.status() != Status::Running {
            return Err(CommandError::NotRunning(id));
        }
        if !has_timer && self.waits {
            self.send_heartbeats(id, events);
            return Ok(());
        }
        if !has_timer {
            return Err(CommandError::LeaderHasNoTimer(id));
        }
        let local_now = machine.to_local(self.now);
        let cause = self.emit_fault(Command::Timeout { node: id.into() }, Some(id), events);
        self.drive(id, Input::SetElectionDeadline(local_now), Some(cause), events);
        self.drive(id, Input::TimerCheck, Some(cause), events);
        Ok(())
    }

    /// Sets the election timers of all running servers, either far apart or to the same moment.
    pub(super) fn move_timers(
        &mut self,
        how: TimerMove,
        events: &mut Vec<Event>,
    ) -> Result<(), CommandError> {
        let with_timer: Vec<NodeId> = self
            .machines
            .iter()
            .filter(|machine| machine.status() == Status::Running)
            .filter(|machine| machine.node().is_some_and(|node| node.election_timer().is_some()))
            .map(Machine::id)
            .collect();
        if with_timer.is_empty() {
            return Err(CommandError::NoTimerRunning);
        }
        let cause = self.emit_fault(Command::Timers { how }, None, events);
        let count = with_timer.len() as u64;
        let (shortest, longest) = self.setup.config.election_timeout;
        let first = self.timers.below(count);
        for (position, id) in with_timer.into_iter().enumerate() {
            let machine = &self.machines[id.0 as usize];
            let deadline = match how {
                // At equal distances from the shortest timeout to the longest, beginning with a random server.
                TimerMove::Spread => {
                    let step = (first + position as u64) % count;
                    let part = (longest - shortest).0 / (count - 1).max(1) * step;
                    machine.to_local(self.now) + shortest + Micros(part)
                }
                // After every message under way has arrived: a later one could reset the timers again.
                TimerMove::Align => machine.to_local(self.now + self.slowest_latency() + Micros(1)),
            };
            self.drive(id, Input::SetElectionDeadline(deadline), Some(cause), events);
        }
        Ok(())
    }

    fn slowest_latency(&self) -> Micros {
        let links = self.network.links().filter(|(_, _, link)| !link.cut);
        links.map(|(_, _, link)| link.latency.1).max().unwrap_or_default()
    }

    fn transfer(&mut self, to: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        let leader = self.resolve(Target::Leader)?;
        if leader == to {
            return Err(CommandError::AlreadyLeader(to));
        }
        if !self.runs(leader) {
            return Err(CommandError::LeaderPaused(leader));
        }
        let cause = self.emit_fault(Command::Transfer { to: to.into() }, Some(leader), events);
        self.drive(leader, Input::TransferLeadership(to), Some(cause), events);
        Ok(())
    }

    /// Asks the leader to change the members. Servers that do not exist yet are created first.
    fn change_members(
        &mut self,
        add: &[Target],
        remove: &[Target],
        learners: &[Target],
        events: &mut Vec<Event>,
    ) -> Result<(), CommandError> {
        let leader = self.resolve(Target::Leader)?;
        if !self.runs(leader) {
            return Err(CommandError::LeaderPaused(leader));
        }
        let mut machine_count = self.machines.len();
        let change = MembershipChange {
            add: self.resolve_or_reserve(add, &mut machine_count)?,
            learners: self.resolve_or_reserve(learners, &mut machine_count)?,
            remove: remove
                .iter()
                .map(|target| self.resolve_with_reserved(*target, machine_count))
                .collect::<Result<_, _>>()?,
        };
        let command = Command::Members {
            add: targets_of(&change.add),
            remove: targets_of(&change.remove),
            learners: targets_of(&change.learners),
        };
        let cause = self.emit_fault(command, Some(leader), events);
        while self.machines.len() < machine_count {
            self.add_machine(cause, events);
        }
        if let Some(process) = &mut self.machine_mut(leader).process {
            let id = ProposalId(process.next_request_id());
            self.drive(leader, Input::ChangeMembership { id, change }, Some(cause), events);
        }
        Ok(())
    }

    /// Returns the nodes that these targets stand for. A target with the next unused id reserves a new machine, by
    /// raising `machine_count`. The caller creates these machines once it knows that the whole command is valid.
    fn resolve_or_reserve(
        &self,
        targets: &[Target],
        machine_count: &mut usize,
    ) -> Result<Vec<NodeId>, CommandError> {
        let mut ids = Vec::new();
        for &target in targets {
            let next_unused = Target::Node(NodeId(*machine_count as u32));
            if target == next_unused && *machine_count < MACHINES_MAX {
                *machine_count += 1;
            }
            ids.push(self.resolve_with_reserved(target, *machine_count)?);
        }
        Ok(ids)
    }

    /// Like `resolve`, but accepts every id below `machine_count`, even if its machine does not exist yet.
    fn resolve_with_reserved(&self, target: Target, machine_count: usize) -> Result<NodeId, CommandError> {
        match target {
            Target::Node(id) if (id.0 as usize) < machine_count => Ok(id),
            _ => self.resolve(target),
        }
    }

    /// Adds a server with an empty configuration, which waits to be added to the cluster.
    fn add_machine(&mut self, cause: u64, events: &mut Vec<Event>) {
        let id = NodeId(self.machines.len() as u32);
        self.network.add_node();
        let mut machine = Machine::new(&self.setup, id);
        machine.reseed(self.seed);
        self.machines.push(machine);
        self.start(id, Some(cause), events);
    }

    fn snapshot_now(&mut self, id: NodeId, events: &mut Vec<Event>) -> Result<(), CommandError> {
        if !self.runs(id) {
            return Err(CommandError::NotRunning(id));
        }
        if !self.has_applied_since_snapshot(id) {
            return Err(CommandError::NothingToSnapshot(id));
        }
        let node = self.machines[id.0 as usize].node();
        if node.is_some_and(|node| node.applied_configuration().voters().is_empty()) {
            return Err(CommandError::NoConfigurationApplied(id));
        }
        let cause = self.emit_fault(Command::Snapshot { node: id.into() }, Some(id), events);
        self.take_snapshot(id, Some(cause), events);
        Ok(())
    }

    /// Drops, holds, releases, duplicates or delays the messages that a filter selects: one by its id, or several by
    /// a pattern.
    fn handle_messages(
        &mut self,
        handling: Handling,
        filter: &MessageFilter,
        events: &mut Vec<Event>,
    ) -> Result<(), CommandError> {
        let from = self.resolve_optional(filter.from)?;
        let to = self.resolve_optional(filter.to)?;
        let resolved =
            MessageFilter { from: from.map(Target::Node), to: to.map(Target::Node), ..filter.clone() };
        if let Some(message) = filter.id {
            let flight = self.flights.get(&message);
            if !flight.is_some_and(|flight| handling.concerns(flight)) {
                return Err(CommandError::MessageNotUnderWay(message));
            }
        }
        let pattern = Pattern { kind: filter.kind, from, to };
        let command = match handling {
            Handling::Drop => Command::Drop(resolved),
            Handling::Hold => Command::Hold(resolved),
            Handling::Release => Command::Release(resolved),
            Handling::Duplicate => Command::Duplicate(resolved),
            Handling::Delay(by) => Command::Delay { filter: resolved, by },
        };
        let cause = self.emit_fault(command, None, events);
        match filter.id {
            Some(message) => self.handle_one(handling, message, cause, events),
            None => self.handle(handling, pattern, filter.count, cause, events),
        }
        Ok(())
    }

    fn cut_links(&mut self, links: &[(NodeId, NodeId)]) {
        for (from, to) in links {
            self.network.set_cut(*from, *to, true);
        }
    }

    fn heal_links(&mut self, links: &[(NodeId, NodeId)]) {
        for (from, to) in links {
            self.network.set_cut(*from, *to, false);
        }
    }

    /// Drops the messages that are under way on a link that is cut.
    fn drop_on_cut_links(&mut self, cause: u64, events: &mut Vec<Event>) {
        let lost: Vec<u64> = self
            .flights
            .values()
            .filter(|flight| flight.under_way())
            .filter(|flight| match (&flight.from, &flight.to) {
                (Endpoint::Node(from), Endpoint::Node(to)) => {
                    self.network.link(*from, *to).is_some_and(|link| link.cut)
                }
                _ => false,
            })
            .map(|flight| flight.id)
            .collect();
        for message in lost {
            self.drop_flight(message, DropReason::Cut, Some(cause), events);
        }
    }

    /// Emits the event of a command, on the server `id` if it concerns one. Returns the number of that event.
    pub(super) fn emit_fault(
        &mut self,
        resolved: Command,
        id: Option<NodeId>,
        events: &mut Vec<Event>,
    ) -> u64 {
        let origin = id.map_or_else(EventOrigin::default, |id| self.on(id, None));
        self.emit(origin, EventKind::Fault(resolved), events)
    }

    fn resolve_link(&self, link: LinkTargets) -> Result<(NodeId, NodeId), CommandError> {
        let from = self.resolve(link.from)?;
        let to = self.resolve(link.to)?;
        if from == to {
            return Err(CommandError::LinkToItself(from));
        }
        Ok((from, to))
    }

    fn resolve_optional(&self, target: Option<Target>) -> Result<Option<NodeId>, CommandError> {
        target.map(|target| self.resolve(target)).transpose()
    }

    /// Returns the node that a target stands for at this moment.
    ///
    /// # Errors
    /// Returns the reason if there is no such node, for example because there is no leader.
    pub fn find(&self, target: Target) -> Result<NodeId, String> {
        self.resolve(target).map_err(|error| error.to_string())
    }

    fn resolve(&self, target: Target) -> Result<NodeId, CommandError> {
        match target {
            Target::Node(id) => self.machine(id).map(Machine::id).ok_or(CommandError::NoSuchNode(id)),
            Target::Leader => self.leader().ok_or(CommandError::NoLeader),
            Target::Follower => self.first_running(&[RoleName::Follower]).ok_or(CommandError::NoFollower),
            Target::Candidate => self
                .first_running(&[RoleName::Candidate, RoleName::PreCandidate])
                .ok_or(CommandError::NoCandidate),
        }
    }

    fn first_running(&self, roles: &[RoleName]) -> Option<NodeId> {
        self.machines
            .iter()
            .filter(|machine| machine.status() == Status::Running)
            .filter_map(Machine::node)
            .find(|node| roles.contains(&node.role()))
            .map(|node| node.id())
    }
}

fn targets_of(ids: &[NodeId]) -> Vec<Target> {
    ids.iter().copied().map(Target::Node).collect()
}

fn both_ways((from, to): (NodeId, NodeId), both: bool) -> Vec<(NodeId, NodeId)> {
    if both { vec![(from, to), (to, from)] } else { vec![(from, to)] }
}

impl From<NodeId> for Target {
    fn from(id: NodeId) -> Target {
        Target::Node(id)
    }
}
