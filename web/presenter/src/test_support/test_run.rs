//! A run for the tests of views.

use std::collections::VecDeque;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Event, Setup, Target, World};
use mini_raft_sim::kv::{ClientId, Op};

use crate::analysis::Analysis;
use crate::history::important_events::ImportantEvents;
use crate::history::past_events::Past;
use crate::history::writes::WriteHistory;
use crate::msg::YOU;

/// A run and all its events.
pub(crate) struct TestRun {
    run: Run,
    fresh: Vec<Event>,
    pub(crate) events: VecDeque<Event>,
    pub(crate) important: ImportantEvents,
    writes: WriteHistory,
}

impl TestRun {
    /// Creates a world at its start.
    pub(crate) fn new(setup: Setup) -> TestRun {
        TestRun::with_steps(setup, Vec::new())
    }

    pub(crate) fn with_steps(setup: Setup, steps: Vec<(Micros, Command)>) -> TestRun {
        let mut fresh = Vec::new();
        let run = Run::new(setup, steps, &mut fresh);
        let mut sample = TestRun {
            run,
            fresh,
            events: VecDeque::new(),
            important: ImportantEvents::default(),
            writes: WriteHistory::default(),
        };
        sample.process_events();
        sample
    }

    /// Creates a cluster of five nodes, and returns its leader too.
    pub(crate) fn with_leader() -> (TestRun, NodeId) {
        let mut sample = TestRun::new(Setup::default());
        sample.run_until(|world| world.leader().is_some());
        sample.run_for(200);
        let leader = sample.world().leader().expect("an election takes less than a second");
        (sample, leader)
    }

    /// Like [`TestRun::with_leader`], after every node has applied entry 2, which sets `city` to `Oslo`.
    pub(crate) fn with_entry() -> (TestRun, NodeId) {
        let (mut sample, leader) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.run_for(300);
        (sample, leader)
    }

    pub(crate) fn run(&self) -> &Run {
        &self.run
    }

    pub(crate) fn world(&self) -> &World {
        self.run.world()
    }

    pub(crate) fn past(&self) -> Past<'_> {
        Past {
            run: &self.run,
            events: &self.events,
            important: &self.important,
            writes: &self.writes,
            is_recording: false,
        }
    }

    pub(crate) fn analysis(&self) -> Analysis<'_> {
        Analysis::new(&self.run, self.past(), None)
    }

    pub(crate) fn run_for(&mut self, millis: u64) {
        let until = self.run.now() + Micros::from_millis(millis);
        self.run.run_until(until, &mut self.fresh);
        self.process_events();
    }

    /// Continues with the next step of the run. Returns whether there was one.
    pub(crate) fn step(&mut self) -> bool {
        let has_stepped = self.run.step(&mut self.fresh);
        self.process_events();
        has_stepped
    }

    /// Runs until `holds` returns true.
    pub(crate) fn run_until(&mut self, holds: impl Fn(&World) -> bool) {
        for _ in 0..200_000 {
            if holds(self.run.world()) {
                return;
            }
            assert!(self.run.step(&mut self.fresh), "the world ends");
            self.process_events();
        }
        panic!("what is waited for never comes");
    }

    pub(crate) fn command(&mut self, command: Command) {
        self.run.command(command, &mut self.fresh).expect("the command can be done");
        self.process_events();
    }

    pub(crate) fn crash(&mut self, node: NodeId) {
        self.command(Command::Crash { node: Target::Node(node) });
    }

    pub(crate) fn restart(&mut self, node: NodeId) {
        self.command(Command::Restart { node: Target::Node(node) });
    }

    /// Cuts all links of a node, both ways.
    pub(crate) fn isolate(&mut self, node: NodeId) {
        let others: Vec<NodeId> = self.world().machines().iter().map(|machine| machine.id()).collect();
        for other in others.into_iter().filter(|other| *other != node) {
            self.command(Command::Cut { from: Target::Node(node), to: Target::Node(other), both: true });
        }
    }

    /// Sends a request to the leader, as the page's form does.
    pub(crate) fn ask(&mut self, op: Op) {
        self.command(Command::Request { client: ClientId::new(YOU), op, to: Target::Leader, once: false });
    }

    pub(crate) fn set(&mut self, key: &str, value: &str) {
        self.ask(Op::Set { key: key.into(), value: value.into() });
    }

    fn process_events(&mut self) {
        for event in self.fresh.drain(..) {
            self.important.observe(&event);
            self.writes.observe(&event);
            self.events.push_back(event);
        }
    }
}

/// Returns the node that is `step` places after the leader, in a cluster of five.
pub(crate) fn other_than(leader: NodeId, step: u32) -> NodeId {
    NodeId((leader.0 + step) % 5)
}
