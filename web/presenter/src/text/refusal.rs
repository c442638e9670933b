//! Why a server or the simulator refuses something, as clauses. `core` says the same in English, for programs.

use mini_raft_core::raft::{Refusal, TransferFailure};

use super::enumerated;
use crate::i18n::in_english;
use crate::tr;

/// Says why a leader does not change the members.
pub(super) fn of_change(refusal: Refusal) -> String {
    match refusal {
        Refusal::NotLeader { leader: Some(leader) } => tr!("{leader} is the leader"),
        Refusal::NotLeader { leader: None } => tr!("no leader is known"),
        Refusal::Transferring { to } => tr!("leadership is being handed to {to}"),
        Refusal::TooMuchUncommitted => tr!("too much waits to be committed"),
        Refusal::ChangeUnderWay => {
            tr!("another change is not finished, or it has not committed in its term yet")
        }
        Refusal::BadChange => tr!("it changes nothing, names a server twice, or leaves no voter"),
        Refusal::CatchUpTooSlow => tr!("the new servers did not catch up in time"),
        Refusal::MajorityMissing { missing } => {
            let names: Vec<String> = missing.as_slice().iter().map(ToString::to_string).collect();
            let servers = enumerated(&names);
            tr!("there would be no majority: {servers} did not answer, or lost the disk")
        }
    }
}

/// Says why a leader does not hand its leadership over.
pub(super) fn of_transfer(why: TransferFailure) -> String {
    match why {
        TransferFailure::NotLeader => tr!("it is not the leader"),
        TransferFailure::BadTarget => tr!("the target is not another voter, or it lost its disk"),
        TransferFailure::TookTooLong => tr!("it took longer than an election timeout"),
        TransferFailure::Superseded => tr!("another server was chosen in the meantime"),
    }
}

/// Translates why the simulator cannot do a command. The stable API returns errors as strings, so this is the one
/// place that compares the page's words: it looks for the sentence that reads the same. Any other reason stays English.
pub fn of_command(english: &str) -> String {
    // Traces keep their words, and the page says what its stage shows.
    let english = english
        .replace(": only a crashed node loses its disk", ", so it cannot lose its disk")
        .replace("leads, but is not running", "leads, but is paused")
        .replace("is not running", "is down or paused");
    // A reason names at most one server or message, as in `node-2` or `17`.
    let subject = english.split(' ').find(|word| word.ends_with(char::is_numeric)).unwrap_or_default();
    let reasons = || command_reasons(subject, subject);
    let found = in_english(reasons).into_iter().zip(reasons()).find(|(original, _)| *original == english);
    found.map_or(english, |(_, translation)| translation)
}

/// Returns the simulator's reasons about this server or this message, in the present language and in a fixed order.
fn command_reasons(server: &str, id: &str) -> [String; 15] {
    [
        tr!("{server} is down already"),
        tr!("{server} is not down"),
        tr!("{server} is not down, so it cannot lose its disk"),
        tr!("{server} is down or paused"),
        tr!("{server} is not paused"),
        tr!("{server} leads, and has no election timer"),
        tr!("{server} leads already"),
        tr!("{server} leads, but is paused"),
        tr!("{server} has applied nothing since its last snapshot"),
        tr!("message {id} is not under way"),
        tr!("no election timer is running"),
        tr!("there is no leader"),
        tr!("there is no running follower"),
        tr!("there is no running candidate"),
        tr!("{server} has not applied a list of members yet, which a snapshot needs"),
    ]
}

#[cfg(test)]
mod tests {
    use mini_raft_core::raft::NodeId;
    use mini_raft_core::sim::command::{MessageFilter, TimerMove};
    use mini_raft_core::sim::{Command, Machine, Setup, Target};
    use serde_json::{Map, json};

    use super::*;
    use crate::i18n::{Catalogue, set_catalogue};
    use crate::test_support::test_run::{TestRun, other_than};

    #[test]
    fn each_refusal_of_the_simulator_is_translated_with_its_server() {
        let keys = command_reasons("{server}", "{id}");
        let messages = Map::from_iter(keys.map(|key| (key.clone(), json!([format!("¡{key}!")]))));
        set_catalogue(Catalogue::read(&json!({ "plurals": [], "messages": messages }).to_string()));

        let (run, leader) = TestRun::with_entry();
        let (node, follower) = (Target::Node(leader), Target::Node(other_than(leader, 1)));
        let crash = |step| Command::Crash { node: other_than(leader, step).into() };
        let crash_all = [0, 1, 2, 3, 4].map(crash);
        let missing = MessageFilter { id: Some(99_999), kind: None, from: None, to: None, count: 1 };
        let cases: [(&[Command], Command); 14] = [
            (&[crash(0)], crash(0)),
            (&[], Command::Restart { node }),
            (&[], Command::Wipe { node }),
            (&[crash(0)], Command::Pause { node }),
            (&[], Command::Resume { node }),
            (&[], Command::Timeout { node }),
            (&[], Command::Transfer { to: node }),
            (&[Command::Pause { node }], Command::Transfer { to: follower }),
            (&[Command::Snapshot { node }], Command::Snapshot { node }),
            (&[], Command::Drop(missing)),
            (&crash_all, Command::Timers { how: TimerMove::Spread }),
            (&crash_all, Command::Crash { node: Target::Leader }),
            (&crash_all, Command::Crash { node: Target::Follower }),
            (&[], Command::Crash { node: Target::Candidate }),
        ];
        let refusals = cases.map(|(before, refused)| {
            let mut world = run.world().clone();
            for command in before {
                world.command(command, &mut Vec::new()).expect("it can be done");
            }
            of_command(&world.command(&refused, &mut Vec::new()).unwrap_err())
        });
        let [reasons @ .., _] = command_reasons(&leader.to_string(), "99999");
        assert_eq!(refusals, reasons);
        let [.., of_joining_server] = command_reasons("node-5", "");
        assert_eq!(of_command(&refusal_of_a_joining_servers_snapshot()), of_joining_server);
        assert!(refusals.iter().all(|it| it.starts_with('¡')), "{refusals:?}");
        assert_eq!(of_command("node-1 is named twice"), "node-1 is named twice");
    }

    fn refusal_of_a_joining_servers_snapshot() -> String {
        let mut setup = Setup::default();
        setup.config.max_entries_per_append = 1;
        let mut run = TestRun::new(setup);
        run.run_for(1_000);
        let joining = NodeId(5);
        run.command(Command::Members { add: vec![joining.into()], remove: Vec::new(), learners: Vec::new() });
        run.run_until(|world| {
            world.machine(joining).and_then(Machine::node).is_some_and(|node| node.last_applied().0 > 0)
        });
        run.world().clone().command(&Command::Snapshot { node: joining.into() }, &mut Vec::new()).unwrap_err()
    }
}
