//! Why a server or the simulator refuses something, as clauses. `core` says the same in English, for programs.

use mini_raft_protocol::{Refusal, TransferFailure};
use mini_raft_sim::cluster::{CommandError, SkipReason};

use super::enumerated;
use crate::tr;

/// Says why a leader does not change the members.
pub(super) fn of_change(refusal: Refusal) -> String {
    match refusal {
        Refusal::NotLeader { leader: Some(leader) } => tr!("{leader} is the leader"),
        Refusal::NotLeader { leader: None } => tr!("no leader is known"),
        Refusal::Transferring { to } => tr!("leadership is being handed to {to}"),
        Refusal::TooMuchUncommitted => tr!("too much waits to be committed"),
        Refusal::ChangeUnderWay => {
            tr!("another change is not finished, or it has committed no entry of its own term yet")
        }
        Refusal::BadChange => tr!("the change does nothing, names a server twice, or leaves no voter"),
        Refusal::CatchUpTooSlow => tr!("the new servers did not catch up in time"),
        Refusal::MajorityMissing { missing } => {
            let names: Vec<String> = missing.as_slice().iter().map(ToString::to_string).collect();
            let servers = enumerated(&names);
            tr!("there would be no majority without {servers}, which did not answer or lost a disk")
        }
    }
}

/// Says why a leader does not hand its leadership over.
pub(super) fn of_transfer(why: TransferFailure) -> String {
    match why {
        TransferFailure::NotLeader => tr!("it is not the leader"),
        TransferFailure::BadTarget => tr!("the target is not another voter, or it lost its disk"),
        TransferFailure::TookTooLong => tr!("the handover took longer than an election timeout"),
        TransferFailure::Superseded => tr!("another server was chosen in the meantime"),
    }
}

/// Says why a step of a scenario did not take effect. A later refusal by a server stays English here: the event before
/// this one tells it in the page's language.
pub(super) fn of_skipped_step(why: SkipReason) -> String {
    match why {
        SkipReason::Impossible(error) => of_command(error),
        _ => why.to_string(),
    }
}

/// Says why the simulator cannot do a command. Where a trace has "not running", the page says "down or paused".
pub fn of_command(error: CommandError) -> String {
    match error {
        CommandError::AlreadyDown(server) => tr!("{server} is down already"),
        CommandError::RestartWhileUp(server) => tr!("{server} is not down"),
        CommandError::WipeWhileUp(server) => tr!("{server} is not down, so it cannot lose its disk"),
        CommandError::NotRunning(server) => tr!("{server} is down or paused"),
        CommandError::NotPaused(server) => tr!("{server} is not paused"),
        CommandError::LeaderHasNoTimer(server) => tr!("{server} leads, and has no election timer"),
        CommandError::AlreadyLeader(server) => tr!("{server} leads already"),
        CommandError::LeaderPaused(server) => tr!("{server} leads, but is paused"),
        CommandError::NothingToSnapshot(server) => {
            tr!("{server} has applied nothing since its last snapshot")
        }
        CommandError::MessageNotUnderWay(id) => tr!("message {id} is not under way"),
        CommandError::NoTimerRunning => tr!("no election timer is running"),
        CommandError::NoLeader => tr!("there is no leader"),
        CommandError::NoFollower => tr!("there is no running follower"),
        CommandError::NoCandidate => tr!("there is no running candidate"),
        CommandError::NoConfigurationApplied(server) => {
            tr!("{server} has not applied a list of members yet, which a snapshot needs")
        }
        // These are rare on the page, and stay English.
        CommandError::Recording
        | CommandError::NoSuchNode(_)
        | CommandError::NamedTwice(_)
        | CommandError::LinkToItself(_)
        | CommandError::ClockRateOutOfRange => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::NodeId;
    use mini_raft_protocol::time::Micros;
    use mini_raft_sim::checked_run::Run;
    use mini_raft_sim::cluster::command::{MessageFilter, TimerMove};
    use mini_raft_sim::cluster::{Command, Machine, Setup, Target};
    use serde_json::json;

    use super::*;
    use crate::i18n::{Catalogue, set_catalogue};
    use crate::test_support::test_run::{TestRun, other_than};
    use crate::text;

    /// Chooses a language that has only this sentence, and puts it between ¡ and !.
    fn translate_only(sentence: &str) {
        let messages = json!({ sentence: [format!("¡{sentence}!")] });
        set_catalogue(Catalogue::read(&json!({ "plurals": [], "messages": messages }).to_string()));
    }

    /// Returns why the last of these commands is refused.
    fn refusal(sample: &TestRun, commands: &[Command]) -> String {
        of_command(sample.run().clone().act(commands, &mut Vec::new()).unwrap_err())
    }

    #[test]
    fn each_refusal_of_the_simulator_is_translated_with_its_server() {
        let (sample, leader) = TestRun::with_entry();
        let node = Target::Node(leader);
        let follower = Target::Node(other_than(leader, 1));
        let crash = |node| Command::Crash { node };
        let crash_all = [0, 1, 2, 3, 4].map(|id| crash(NodeId(id).into()));
        let missing = MessageFilter { id: Some(99_999), kind: None, from: None, to: None, count: 1 };
        let cases: [(&[Command], Command, &str); 14] = [
            (&[crash(node)], crash(node), "{server} is down already"),
            (&[], Command::Restart { node }, "{server} is not down"),
            (&[], Command::Wipe { node }, "{server} is not down, so it cannot lose its disk"),
            (&[crash(node)], Command::Pause { node }, "{server} is down or paused"),
            (&[], Command::Resume { node }, "{server} is not paused"),
            (&[], Command::Timeout { node }, "{server} leads, and has no election timer"),
            (&[], Command::Transfer { to: node }, "{server} leads already"),
            (&[Command::Pause { node }], Command::Transfer { to: follower }, "{server} leads, but is paused"),
            (
                &[Command::Snapshot { node }],
                Command::Snapshot { node },
                "{server} has applied nothing since its last snapshot",
            ),
            (&[], Command::Drop(missing), "message {id} is not under way"),
            (&crash_all, Command::Timers { how: TimerMove::Spread }, "no election timer is running"),
            (&crash_all, crash(Target::Leader), "there is no leader"),
            (&crash_all, crash(Target::Follower), "there is no running follower"),
            (&[], crash(Target::Candidate), "there is no running candidate"),
        ];
        for (before, refused, sentence) in cases {
            translate_only(sentence);
            let filled = sentence.replace("{server}", &leader.to_string()).replace("{id}", "99999");
            assert_eq!(refusal(&sample, &[before, &[refused]].concat()), format!("¡{filled}!"));
        }
        let twice = Command::Partition { groups: vec![vec![node, node]] };
        assert_eq!(refusal(&sample, &[twice]), format!("{leader} is named twice"));
    }

    #[test]
    fn a_joining_server_takes_no_snapshot_before_it_knows_the_members() {
        let mut setup = Setup::default();
        setup.config.max_entries_per_append = 1;
        let mut sample = TestRun::new(setup);
        sample.run_for(1_000);
        let joining = NodeId(5);
        sample.command(Command::Members {
            add: vec![joining.into()],
            remove: Vec::new(),
            learners: Vec::new(),
        });
        sample.run_until(|world| {
            world.machine(joining).and_then(Machine::node).is_some_and(|node| node.last_applied().0 > 0)
        });
        translate_only("{server} has not applied a list of members yet, which a snapshot needs");
        assert_eq!(
            refusal(&sample, &[Command::Snapshot { node: joining.into() }]),
            "¡node-5 has not applied a list of members yet, which a snapshot needs!"
        );
    }

    #[test]
    fn the_reason_for_a_skipped_step_is_translated() {
        translate_only("{server} is not paused");
        let steps = vec![(Micros(10), Command::Resume { node: NodeId(2).into() })];
        let mut events = Vec::new();
        let mut run = Run::new(Setup::default(), steps, &mut events);
        run.run_until(Micros(10), &mut events);
        let sentence = text::event(events.last().expect("the step has an event"));
        assert!(sentence.contains("¡node-2 is not paused!"), "{sentence}");
    }
}
