//! Tries out a future in a copy of a run: an election, or another leader.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, NodeId, RoleName};
use mini_raft_sim::run::Run;
use mini_raft_sim::scenario::Step;
use mini_raft_sim::sim::command::MessageFilter;
use mini_raft_sim::sim::event::MessageKind;
use mini_raft_sim::sim::{Command, Event, Machine, NetworkPayload, Status, Target};

use crate::what_if::logs::log_of;

/// Number of times that a node asks for votes before it counts as one that cannot win. If its term is old, it loses the
/// first time.
const TRIES: u32 = 3;
/// The time for one election.
const ELECTION: Micros = Micros::from_millis(100);
/// The time in which a new leader makes all logs like its own.
const REPLICATION: Micros = Micros::from_millis(600);

/// A possible future of a run, with the steps that were carried out in it, and its events.
#[derive(Clone)]
pub(crate) struct Trial {
    pub(crate) run: Run,
    pub(crate) steps: Vec<Step>,
    pub(crate) events: Vec<Event>,
}

impl Trial {
    pub(crate) fn new(run: Run) -> Trial {
        Trial { run, steps: Vec::new(), events: Vec::new() }
    }

    /// Does this, if it is possible.
    pub(crate) fn try_command(&mut self, command: Command) -> bool {
        let at = self.run.now();
        let is_done = self.run.command(command.clone(), &mut self.events).is_ok();
        if is_done {
            self.steps.push(Step { at, command });
        }
        is_done
    }

    pub(crate) fn advance(&mut self, span: Micros) {
        self.run.run_until(self.run.now() + span, &mut self.events);
    }

    /// Lets a node ask for votes until it leads. Returns false if it does not win.
    pub(crate) fn elects(&mut self, node: NodeId) -> bool {
        (0..TRIES).any(|_| {
            // A node that is down cannot.
            let asks = self.try_command(Command::Timeout { node: Target::Node(node) });
            self.advance(ELECTION);
            let role = self.run.world().machine(node).and_then(Machine::node).map(|node| node.role());
            asks && role == Some(RoleName::Leader)
        })
    }

    /// Lets a node win an election with the votes of those nodes whose logs are no more up-to-date than its own. All
    /// other nodes crash first, and restart afterwards. Returns false if the node does not win.
    pub(crate) fn make_leader(&mut self, heir: NodeId) -> bool {
        let world = self.run.world();
        let Some(last) = world.machine(heir).map(|machine| log_of(machine).last()) else { return false };
        let (helpers, others): (Vec<&Machine>, Vec<&Machine>) =
            world.machines().iter().partition(|machine| log_of(machine).last() <= last);
        if helpers.len() <= others.len() {
            return false;
        }
        let node = |machine: &Machine| Target::Node(machine.id());
        let is_append = |payload: &NetworkPayload| payload.kind() == MessageKind::AppendEntries;
        let under_way = world.flights().filter(|flight| is_append(&flight.payload)).count() as u32;
        let kind = Some(MessageKind::AppendEntries);
        let lost = MessageFilter { kind, from: None, to: None, count: under_way, id: None };
        let mut commands: Vec<Command> = Vec::new();
        let up = others.iter().filter(|machine| machine.status() != Status::Crashed);
        commands.extend(up.map(|machine| Command::Crash { node: node(machine) }));
        commands.extend((under_way > 0).then_some(Command::Drop(lost)));
        commands.push(Command::Heal { link: None });
        commands.extend(helpers.iter().filter_map(|machine| match machine.status() {
            Status::Running => None,
            Status::Paused => Some(Command::Resume { node: node(machine) }),
            Status::Crashed => Some(Command::Restart { node: node(machine) }),
        }));
        let others: Vec<Target> = others.into_iter().map(node).collect();
        commands.into_iter().for_each(|command| {
            self.try_command(command);
        });
        let leads = self.elects(heir);
        for node in others {
            self.try_command(Command::Restart { node });
        }
        self.advance(REPLICATION);
        leads
    }

    pub(crate) fn is_lost(&self, entry: EntryId) -> bool {
        !self.run.world().machines().iter().any(|machine| {
            let log = log_of(machine);
            log.holds(entry) || log.snapshot_id().index >= entry.index
        })
    }
}
