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
            let servers = enumerated(&Vec::from_iter(missing.as_slice().iter().map(ToString::to_string)));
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

/// Translates why the simulator cannot do a command. It gives its reason as English, which traces contain, so this
/// looks for the sentence that reads the same. Any other reason stays English.
pub fn of_command(english: &str) -> String {
    // Traces keep their words, and the page says what its stage shows.
    let english = english
        .replace(": only a crashed node loses its disk", ", so it cannot lose its disk")
        .replace("leads, but is not running", "leads, but is paused")
        .replace("is not running", "is down or paused");
    let subject = english.split(' ').find(|word| word.ends_with(char::is_numeric)).unwrap_or_default();
    let (server, id) = (subject, subject);
    let reasons = || {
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
        ]
    };
    let found = in_english(reasons).into_iter().zip(reasons()).find(|(original, _)| *original == english);
    found.map_or(english, |(_, translation)| translation)
}

#[cfg(test)]
mod tests {
    use mini_raft_core::sim::{Command, Target};
    use serde_json::json;

    use super::*;
    use crate::i18n::{Catalogue, set_catalogue};
    use crate::test_support::test_run::TestRun;

    #[test]
    fn a_refusal_of_the_simulator_is_translated_with_its_server() {
        let (run, leader) = TestRun::with_leader();
        let refusal = |command| {
            let why = run.world().clone().command(&command, &mut Vec::new()).unwrap_err();
            of_command(&why)
        };
        let messages = json!({
            "{server} is not down": ["Działa {server}"],
            "{server} is not down, so it cannot lose its disk": ["Ma dysk {server}"],
            "{server} leads, and has no election timer": ["Przewodzi {server}"],
        });
        set_catalogue(Catalogue::read(&json!({ "plurals": [], "messages": messages }).to_string()));
        assert_eq!(refusal(Command::Restart { node: Target::Leader }), format!("Działa {leader}"));
        assert_eq!(refusal(Command::Timeout { node: Target::Leader }), format!("Przewodzi {leader}"));
        assert_eq!(refusal(Command::Wipe { node: Target::Leader }), format!("Ma dysk {leader}"));
        assert_eq!(of_command("node-1 is not running"), "node-1 is down or paused");
        assert_eq!(of_command("node-1 is named twice"), "node-1 is named twice");
    }
}
