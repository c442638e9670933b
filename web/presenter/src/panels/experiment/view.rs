//! Chooses the next experiment, and says what to do for it in the present state of the cluster.

use mini_raft_core::sim::{Status, World};
use mini_raft_core::time::Micros;
use mini_raft_course::experiments::{Experiment, Experiments, GUESTS};
use mini_raft_course::what_if::reach;

use crate::model::split::{is_split, servers_to_ask};
use crate::session::PageSession;
use crate::text::is_you;
use crate::{t, tr};

/// How long a success is news. That is some seconds at the pace of Play.
const NEWS: Micros = Micros::from_millis(400);
/// The values that the form offers, one after the other. The example's client writes none of them.
const CITIES: [&str; 3] = ["Oslo", "Paris", "Seoul"];

/// The card with the next experiment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExperimentView {
    /// Whether each experiment is done.
    pub done: [bool; Experiment::ALL.len()],
    /// The position of the suggested one. `None` if all are done.
    pub next: Option<usize>,
    /// What the visitor has just achieved.
    pub success: Option<&'static str>,
    /// What to do now.
    pub sentence: &'static str,
}

impl ExperimentView {
    pub fn heading(&self) -> String {
        let count = self.done.len();
        match self.next {
            Some(next) => tr!("Try this · {number} of {count}", number = next + 1),
            None => tr!("All {count} done"),
        }
    }
}

/// Returns the card. `None` if the run has no experiments.
pub fn experiment_view(session: &PageSession) -> Option<ExperimentView> {
    let run = session.run().present();
    let experiments = Experiments::of(run)?;
    let done = Experiment::ALL.map(|it| experiments.done_at(it).is_some());
    let next = done.iter().position(|is_done| !is_done);
    let latest = Experiment::ALL.into_iter().max_by_key(|it| experiments.done_at(*it));
    let is_news = |it: &Experiment| experiments.done_at(*it).is_some_and(|at| run.now() < at + NEWS);
    let sentence = match next {
        Some(next) => advice(Experiment::ALL[next], experiments, run.world()),
        None => t!("Well done! Why does it work?"),
    };
    Some(ExperimentView { done, next, success: latest.filter(is_news).map(success), sentence })
}

/// Whether the form can write to both sides of a split now.
pub fn offers_both_sides(session: &PageSession) -> bool {
    Experiments::of(session.run().present()).is_some() && servers_to_ask(session.world()).is_some()
}

/// Returns the value that the form offers after it has sent this one of its own, so that each write changes something.
pub fn city_after(sent: &str) -> Option<&'static str> {
    CITIES.iter().position(|city| *city == sent).map(|position| CITIES[(position + 1) % CITIES.len()])
}

fn success(experiment: Experiment) -> &'static str {
    match experiment {
        Experiment::CrashLeader => t!("The leader is off."),
        Experiment::WriteWithoutLeader => t!("It works without the old leader."),
        Experiment::CrashThree => t!("Two of five are no majority."),
        Experiment::WriteToBothSides => t!("Only the majority said yes."),
        Experiment::Heal => t!("The two sides meet again."),
    }
}

fn advice(experiment: Experiment, experiments: Experiments, world: &World) -> &'static str {
    let machines = world.machines();
    let are_all_on = machines.iter().all(|machine| machine.status() == Status::Running);
    let has_majority = machines.iter().any(|machine| reach::reaches_majority(world, machine.id()));
    let is_waiting = world.clients().any(|client| is_you(client.id()) && client.operation().is_some());
    let has_guest =
        world.clients().any(|client| GUESTS.contains(&&*client.id().0) && client.operation().is_some());
    match experiment {
        Experiment::CrashLeader if world.leader().is_some() => {
            t!("Switch off the leader: the server with the crown.")
        }
        Experiment::CrashThree => t!("Switch servers off until only two are left."),
        Experiment::Heal if is_split(world) => t!("Heal the network with “Heal all”, and watch the logs."),
        Experiment::Heal => t!("Split the network, and then heal it."),
        Experiment::WriteToBothSides if !are_all_on && servers_to_ask(world).is_none() => {
            t!("Switch all servers on again, for the next test.")
        }
        _ if !has_majority && are_all_on => t!("No side has a majority. Heal the network."),
        _ if !has_majority => t!("Too few servers are on. Switch them on again."),
        Experiment::CrashLeader => t!("Watch the servers choose a leader. Then switch it off."),
        Experiment::WriteWithoutLeader if !experiments.is_leader_down() => {
            t!("Switch the leader off again, and then send a city.")
        }
        Experiment::WriteWithoutLeader if is_waiting => t!("Your city is on its way. Will it get through?"),
        Experiment::WriteWithoutLeader => t!("The old leader is gone. Can you still send a new city?"),
        // Without a leader of its own, the small side would only refuse the write.
        Experiment::WriteToBothSides if !is_split(world) && world.leader().is_none() => {
            t!("All are on again. Wait until they have chosen a leader.")
        }
        Experiment::WriteToBothSides if !is_split(world) => t!("Split the network. Can both sides go on?"),
        Experiment::WriteToBothSides if servers_to_ask(world).is_none() => {
            t!("The larger side has no leader. Watch it choose one.")
        }
        Experiment::WriteToBothSides if is_waiting && has_guest => {
            t!("Watch closely: which side will answer?")
        }
        Experiment::WriteToBothSides => t!("Send a city with “Write to both sides”. Which side takes it?"),
    }
}
