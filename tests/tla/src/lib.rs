//! Converts runs of the core to TLA+, so that a model checker can judge them independently: it knows Raft from
//! `docs/tla/Raft.tla`, and nothing of this program.
//!
//! [`Behaviour::of`] plays a scenario. For every step of a server, it finds the corresponding step of the
//! specification, and the server's visible state afterwards. [`Behaviour::module`] is the module that `RaftTrace.tla`
//! reads. The facts, writes and messages of the core determine the step. The checker decides whether the step was
//! allowed, and whether it leads to that state.

mod message;
mod mirror;
mod needed;
mod recording;
mod translate;

use std::fmt::Write as _;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::scenario::{self, Scenario};

use message::Commands;
pub use message::{Message, Server, list};
use recording::Recording;
pub use recording::{Kept, Seen};

/// A run as a behaviour of the specification.
pub struct Behaviour {
    servers: u32,
    voters: u32,
    /// The disk of each server `i` at the start, in TLA+.
    disks: String,
    /// The steps, in order.
    pub steps: Vec<Step>,
}

/// A step of the specification.
#[derive(Clone, Debug)]
pub struct Step {
    /// The simulated time.
    pub at: Micros,
    /// The action of the specification.
    pub action: &'static str,
    /// The server that takes the step; `None` for a step of the network.
    pub server: Option<NodeId>,
    /// Further parameters of the action: names and values in TLA+.
    pub details: Vec<(&'static str, String)>,
    /// The server's state after the step, if it was observed.
    pub seen: Option<Seen>,
    /// The promises that the server has newly made up to this step.
    pub promised: Vec<Message>,
}

impl Behaviour {
    /// Plays a scenario to its end, and translates the run.
    pub fn of(scenario: &Scenario) -> Behaviour {
        let recording = Recording::of(scenario);
        let (mut commands, mut disks) = (Commands::default(), String::new());
        for (id, Kept { term, vote, .. }, entries) in &recording.given {
            let vote = vote.map_or("Nil".to_owned(), |id| Server(id).to_string());
            let log = list(entries.iter().map(|entry| commands.entry(entry)));
            let disk = format!("[term |-> {term}, vote |-> {vote}, log |-> <<{log}>>, base |-> 0]");
            let _ = write!(disks, "IF i = {} THEN {disk} ELSE\n    ", Server(*id));
        }
        disks.push_str("EmptyDisk");
        let steps = translate::steps(&recording, commands);
        Behaviour { servers: recording.servers, voters: recording.voters, disks, steps }
    }

    /// Returns the text of the module `TraceData`.
    pub fn module(&self) -> String {
        let servers = |count| list((0..count).map(|number| Server(NodeId(number))));
        let mut text = String::from("---- MODULE TraceData ----\nEXTENDS Raft\n\n");
        let _ = writeln!(text, "TraceServer == {{{}}}\n", servers(self.servers));
        let _ = writeln!(text, "TraceVoters == {{{}}}\n", servers(self.voters));
        let _ = writeln!(text, "TraceDisks == [i \\in TraceServer |->\n    {}]\n", self.disks);
        text.push_str(KEPT);
        text.push_str("TraceSteps == <<\n");
        text.push_str(&self.steps.iter().map(Step::record).collect::<Vec<_>>().join(",\n"));
        text.push_str("\n>>\n\n====\n");
        text
    }
}

/// Defines `Kept` in the trace: the part of a server's state that survives a crash. Of the log, it has only the end.
const KEPT: &str = "Kept(ofTerm, ofVote, ofBase, ofLast, ofLastTerm) ==\n    \
    [term |-> ofTerm, vote |-> ofVote, base |-> ofBase, last |-> ofLast, lastTerm |-> ofLastTerm]\n\n";

impl Step {
    /// Describes the step in one sentence, for error messages.
    pub fn describe(&self) -> String {
        let server = self.server.map_or("the network".to_owned(), |id| id.to_string());
        let details = self.details.iter().map(|(name, value)| format!("{name} = {value}"));
        format!("{} at {} µs, {}: {}", self.action, self.at.0, server, list(details))
    }

    fn record(&self) -> String {
        let mut fields = vec![format!("action |-> \"{}\"", self.action)];
        fields.extend(self.server.map(|id| format!("node |-> {}", Server(id))));
        fields.extend(self.details.iter().map(|(name, value)| format!("{name} |-> {value}")));
        if let Some(Seen { memory, disk, role, commit }) = &self.seen {
            fields.push(format!(
                "seen |-> [memory |-> {memory}, disk |-> {disk}, role |-> \"{role}\", commit |-> {commit}]"
            ));
        }
        if !self.promised.is_empty() {
            fields.push(format!("promised |-> {{{}}}", list(&self.promised)));
        }
        format!("    [{}]", fields.join(", "))
    }
}

/// Returns the scenarios of the library that the checker can judge, each with its name. They leave out no rule and lose
/// no disk. Long ones are cut to their first seconds.
pub fn judged() -> impl Iterator<Item = (&'static str, Scenario)> {
    let builtins = scenario::library().iter().map(|builtin| (builtin.stem, builtin.scenario()));
    builtins.filter(|(_, scenario)| scenario.setup.without.is_empty() && !loses_a_disk(scenario)).map(
        |(stem, mut scenario)| {
            scenario.end_at(scenario.until.min(SPAN_MAX));
            (stem, scenario)
        },
    )
}

/// Whether a server loses its disk. The specification does not cover this: see `docs/tla/Raft.tla`.
pub fn loses_a_disk(scenario: &Scenario) -> bool {
    scenario.steps.iter().any(|step| matches!(step.command, Command::Wipe { .. }))
}

/// The maximum length of a scenario. The rest of a longer one adds nothing new.
const SPAN_MAX: Micros = Micros::from_millis(15_000);
