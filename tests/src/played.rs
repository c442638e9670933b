//! Plays scenarios and keeps their events, for tests that check more than the scenario's expectations.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, Fact, Index, Node, NodeId, RoleName, Switchable, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Event, EventKind};
use mini_raft_sim::scenario::{self, Scenario};
use mini_raft_sim::scenario_runner::play;

/// A run and all its events.
pub struct Played {
    /// The run at its present moment.
    pub run: Run,
    /// The events so far.
    pub events: Vec<Event>,
    until: Micros,
}

impl Played {
    /// Plays a scenario of the library to its end. All its expectations must be met.
    pub fn to_end(stem: &str) -> Played {
        let scenario = builtin(stem);
        let report = play(&scenario, |_| {});
        assert!(report.ok(), "{stem}:\n{}", report.failures().join("\n"));
        let mut played = Played::of(scenario);
        played.go_to(played.until);
        played
    }

    /// Plays a scenario of the library up to a moment.
    pub fn to(stem: &str, millis: u64) -> Played {
        let mut played = Played::of(builtin(stem));
        played.go_to(Micros::from_millis(millis));
        played
    }

    /// Prepares a scenario without playing it.
    pub fn of(scenario: Scenario) -> Played {
        let mut events = Vec::new();
        let run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
        Played { run, events, until: scenario.until }
    }

    /// Continues up to this moment.
    pub fn go_to(&mut self, t: Micros) {
        self.run.run_until(t, &mut self.events);
    }

    /// Continues to the end of the scenario.
    pub fn go_to_end(&mut self) {
        self.go_to(self.until);
    }

    /// The node with this number, which must not have crashed.
    pub fn node(&self, id: u32) -> &Node<Switchable> {
        self.run.world().machine(NodeId(id)).and_then(|machine| machine.node()).expect("it is not down")
    }

    /// The nodes that have not crashed.
    pub fn nodes(&self) -> impl Iterator<Item = &Node<Switchable>> {
        self.run.world().machines().iter().filter_map(|machine| machine.node())
    }

    /// The terms of the entries in this node's log, from index 1.
    pub fn log_terms(&self, id: u32) -> Vec<u64> {
        self.node(id).log().iter_from(Index(1)).map(|entry| entry.term.0).collect()
    }

    /// The leaders that were elected, with their terms, in order.
    pub fn leaders(&self) -> Vec<(NodeId, Term)> {
        let won = self.events.iter().filter(|event| became_leader(event));
        won.map(|event| (event.node.expect("a role is a node's"), event.term)).collect()
    }

    /// The events of this node.
    pub fn events_of(&self, id: u32) -> impl Iterator<Item = &Event> {
        self.events.iter().filter(move |event| event.node == Some(NodeId(id)))
    }

    /// Asserts that all logs are equal after the end of the longest snapshot.
    pub fn assert_logs_are_equal(&self) {
        let base = self.nodes().map(|node| node.log().snapshot_id().index).max().expect("nodes");
        let logs: Vec<Vec<EntryId>> = self
            .nodes()
            .map(|node| node.log().iter_from(base.next()).map(|entry| entry.id()).collect())
            .collect();
        assert!(logs.windows(2).all(|pair| pair[0] == pair[1]), "{logs:?}");
    }
}

/// Whether a node wins an election with this event.
pub fn became_leader(event: &Event) -> bool {
    matches!(event.kind, EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, .. }))
}

/// A scenario of the library.
pub fn builtin(stem: &str) -> Scenario {
    scenario::builtin(stem).unwrap_or_else(|| panic!("no scenario {stem}")).scenario()
}
