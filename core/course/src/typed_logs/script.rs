//! Turns a history into [moves](crate::moves): all of it, or as much as puts the typed leaders in office.
//!
//! A leader's first entry is the empty one of §8, and clients ask for the others. The paper's leader need not append
//! anything. Ours achieves the same by crashing before a slow disk has stored its empty entry.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, Message, NodeId, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Initial};
use mini_raft_sim::scenario::{KeyMoment, Scenario, limits};

use super::{Election, Existence, History, Server, TypedLogs};
use crate::moves::election::leads;
use crate::moves::{Move, Refusal, by_hand, timeouts};
use crate::trial::Trial;

const SLOW_SYNC: Micros = Micros::from_millis(10_000);

impl TypedLogs {
    /// Returns a run by hand that begins with these logs. Their leaders are in office if the logs are known to
    /// [exist](TypedLogs::existence) with them. `None` if they break a [plain rule](super::BrokenRule).
    pub fn by_hand(&self) -> Option<Scenario> {
        let of_followers = self.scenario()?;
        let mut trial = match self.existence() {
            Existence::Yes(history) if !self.leaders().is_empty() => history.with_leaders()?,
            _ => self.begin(of_followers.setup.initial),
        };
        inject_faults(&mut trial, of_followers.steps.into_iter().map(|crash| crash.command).collect())?;
        let start = KeyMoment { at: trial.run.now(), title: by_hand::START_TITLE.to_owned() };
        let about = "No server begins in a lower term than the entries that are given.";
        Some(self.scenario_of(trial, "By hand", about, vec![start]))
    }

    fn begin(&self, initial: Initial) -> Trial {
        Trial::new(Run::new(by_hand::setup(self.servers.len() as u32, initial), Vec::new(), &mut Vec::new()))
    }

    /// Turns the steps that were played in a trial into a scenario, whose description keeps the typed names.
    fn scenario_of(&self, trial: Trial, name: &str, about: &str, key_moments: Vec<KeyMoment>) -> Scenario {
        Scenario {
            name: name.to_owned(),
            about: self.names().after(about),
            setup: trial.run.world().setup().clone(),
            steps: trial.steps,
            until: trial.run.now().max(by_hand::LATENCY),
            expect: Vec::new(),
            key_moments,
        }
    }
}

impl History {
    /// Returns a scenario that begins with empty logs, pauses after each term, and ends with the typed logs. `None` if the
    /// simulator does not get there, which would be a bug in this module.
    pub fn scenario(&self) -> Option<Scenario> {
        let mut trial = self.logs.begin(Initial::default());
        let mut key_moments = Vec::new();
        for election in &self.elections {
            self.play(&mut trial, election)?;
            key_moments.push(KeyMoment { at: trial.run.now(), title: title(election) });
        }
        // The last key moment needs a time of its own.
        trial.make(&Move::Faults(Vec::new())).ok()?;
        key_moments.truncate(limits::MOMENTS - 1);
        key_moments
            .push(KeyMoment { at: trial.run.now(), title: "These are the logs that you typed".to_owned() });
        let about = "One way from empty logs to those that you typed. All messages are lost that would lead elsewhere.";
        Some(self.logs.scenario_of(trial, "A history of typed logs", about, key_moments))
    }

    /// Plays the history from the election of the first typed leader on.
    fn with_leaders(&self) -> Option<Trial> {
        let servers = &self.logs.servers;
        let first = self.elections.iter().position(|election| self.typed_leader(election).is_some())?;
        let mut trial = self.logs.begin(self.disks_before(first));
        for election in &self.elections[first..] {
            let mut election = election.clone();
            // A leader can only avoid its empty entry by crashing. One that must stay in office keeps the entry.
            if election.appends == 0 && self.typed_leader(&election).is_some_and(|leader| !leader.is_down) {
                election.appends = 1;
                election.lengths[election.leader.0 as usize] += 1;
            }
            self.play(&mut trial, &election)?;
        }
        // All other servers end as followers, at least in their typed terms.
        for (node, server) in (0..).map(NodeId).zip(servers).filter(|(_, server)| !server.leads()) {
            if leads(trial.run.world(), node) {
                inject_faults(&mut trial, reboot(node))?;
            }
            self.raise_term(&mut trial, node, Term(server.term.unwrap_or(0)))?;
        }
        Some(trial)
    }

    /// Returns the winner of an election, if the text calls it the leader of that term.
    fn typed_leader(&self, election: &Election) -> Option<&Server> {
        let winner = &self.logs.servers[election.leader.0 as usize];
        if winner.leads() && winner.term == Some(election.term.0) { Some(winner) } else { None }
    }

    /// Returns the state before the election at this position.
    fn disks_before(&self, position: usize) -> Initial {
        let previous = self.elections[..position].last();
        let mut logs = self.logs.logs();
        for (server, log) in logs.iter_mut().enumerate() {
            log.truncate(previous.map_or(0, |election| election.lengths[server]));
        }
        // Each server has reached the term of the previous election, and none has reached this election's term.
        let lowest = previous.map_or(0, |election| election.term.0);
        let highest = self.elections[position].term.0 - 1;
        let mut initial = Initial::of_terms(&logs);
        for (disk, server) in initial.disks.values_mut().zip(&self.logs.servers) {
            disk.term = Term(server.term.unwrap_or(highest).clamp(lowest, highest));
        }
        initial
    }

    /// Plays one term. A leader that is to append nothing gets a slow disk, and at the end loses its empty entry in
    /// a crash.
    fn play(&self, trial: &mut Trial, election: &Election) -> Option<()> {
        let &Election { term, leader, appends, .. } = election;
        if leads(trial.run.world(), leader) {
            inject_faults(trial, reboot(leader))?;
        }
        if appends == 0 {
            // The disk must be storing the vote of this very term when it becomes slow.
            self.raise_term(trial, leader, Term(term.0 - 1))?;
        }
        let mut commands = timeouts(trial.run.world(), leader, term);
        if appends == 0 {
            commands.push(disk(leader, SLOW_SYNC));
        }
        let is_heard = |request: &Message| {
            request.term == term && self.logs.servers[request.to.0 as usize].may_have_reached(term.0)
        };
        trial.perform(commands, &|trial| trial.make_leader(leader, &is_heard)).ok()?;

        append_and_copy(trial, election)?;
        if appends == 0 {
            inject_faults(trial, reboot(leader))?;
        }
        Some(())
    }

    /// Lets a follower time out unheard until it is in this term, and makes it a follower again.
    fn raise_term(&self, trial: &mut Trial, node: NodeId, term: Term) -> Option<()> {
        let timeouts = timeouts(trial.run.world(), node, term);
        if self.logs.servers.len() == 1 {
            // A single server wins each of these terms, so it has to lose each empty entry.
            for timeout in timeouts {
                inject_faults(trial, vec![timeout, disk(node, SLOW_SYNC)])?;
                inject_faults(trial, reboot(node))?;
            }
        } else if !timeouts.is_empty() {
            inject_faults(trial, timeouts)?;
            inject_faults(trial, reboot(node))?;
        }
        Some(())
    }
}

/// Lets the winner of an election append its entries, and bring each receiver's log to its length for that term.
///
/// Each entry is copied before the next is asked for, so that one client is enough while they are committed.
fn append_and_copy(trial: &mut Trial, election: &Election) -> Option<()> {
    let Election { leader, appends, lengths, receivers, .. } = election;
    let last = lengths[leader.0 as usize];
    let first = last - appends.saturating_sub(1);
    for index in first..=last {
        // The first entry is the empty one, which the leader has already.
        if index > first {
            trial.make(&Move::Append { leader: *leader, op: None }).ok()?;
        }
        let goals: Vec<(NodeId, Index)> =
            receivers.iter().map(|to| (*to, Index(lengths[to.0 as usize].min(index) as u64))).collect();
        match trial.copy(*leader, &goals) {
            Ok(()) | Err(Refusal::NothingToCopy) => {}
            Err(_) => return None,
        }
    }
    Some(())
}

fn disk(node: NodeId, sync: Micros) -> Command {
    Command::Disk { node: node.into(), sync: Some((sync, sync)), fails: false }
}

fn inject_faults(trial: &mut Trial, faults: Vec<Command>) -> Option<()> {
    if faults.is_empty() {
        return Some(());
    }
    trial.make(&Move::Faults(faults)).ok()
}

fn reboot(node: NodeId) -> Vec<Command> {
    vec![
        Command::Crash { node: node.into() },
        disk(node, by_hand::SYNC),
        Command::Restart { node: node.into() },
    ]
}

fn title(election: &Election) -> String {
    let Election { term, leader, .. } = election;
    match election.appends {
        0 => format!("Term {term}: {leader} won, copied old entries, and lost its own in a crash"),
        1 => format!("Term {term}: {leader} won, and appended 1 entry"),
        count => format!("Term {term}: {leader} won, and appended {count} entries"),
    }
}
