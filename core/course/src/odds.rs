//! Possible futures of a run, which differ only in their random numbers.
//!
//! A future is the run with one more command, [`Command::Chance`] with a new seed. The same command in the same run
//! reproduces the same future.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, Index, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Event, EventKind, World};
use mini_raft_sim::servers::{is_overruled, reaches, voting_node};

use crate::moves::by_hand::END_WAITING;

/// Returns the commands with which a future begins. They also end a wait, during which nothing would happen.
pub fn commands_of_future(world: &World, seed: u64) -> Vec<Command> {
    let mut commands = vec![Command::Chance { seed }];
    if world.waits() {
        commands.push(END_WAITING);
    }
    commands
}

/// A moment of a run, and what its futures are examined for.
#[derive(Clone, Debug)]
pub struct Odds {
    present: Run,
    span: Micros,
    entry: Awaited,
}

/// A log entry that is not committed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Awaited {
    /// Where the entry is, or will be, in the log.
    pub index: Index,
    /// The entry's term; `None` for any entry that gets this index.
    pub term: Option<Term>,
}

/// The result of one future. All spans begin at the present moment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Future {
    /// The seed of the future's random numbers.
    pub seed: u64,
    /// The time until there was a working leader; `None` if there never was one.
    pub led_after: Option<Micros>,
    /// How long there was a working leader in total.
    pub led_for: Micros,
    /// The time until the entry was committed; `None` if it never was.
    pub committed_after: Option<Micros>,
    /// Whether other entries were committed that rule it out.
    pub is_lost: bool,
    /// Whether a check found a violation.
    pub is_broken: bool,
}

impl Awaited {
    /// Returns the last entry of the leader's log if it is not committed yet, and otherwise the next entry, whatever it
    /// will be.
    pub fn next(world: &World) -> Awaited {
        let committed = world.committed().index;
        let leader = world.leader().and_then(|leader| world.machine(leader)?.node());
        match leader.map(|leader| leader.log().last()) {
            Some(last) if last.index > committed => Awaited { index: last.index, term: Some(last.term) },
            _ => Awaited { index: committed.next(), term: None },
        }
    }
}

impl Odds {
    /// Creates the odds for a run's present moment, with futures of length `span`.
    pub fn new(present: Run, span: Micros, entry: Awaited) -> Odds {
        Odds { present, span, entry }
    }

    /// Plays the future that begins with this seed.
    pub fn future(&self, seed: u64) -> Future {
        let now = self.present.now();
        let mut run = self.present.clone();
        let mut future = Future { seed, ..Future::default() };
        let mut events = Vec::new();
        // These commands are always possible.
        let _ = run.act(&commands_of_future(run.world(), seed), &mut events);
        let mut led_since = has_working_leader(run.world()).then_some(now);
        future.led_after = led_since.map(|_| Micros::ZERO);
        while run.next_at().is_some_and(|at| at <= now + self.span) {
            events.clear();
            run.step(&mut events);
            for event in &events {
                self.record_outcome(event, now, &mut future);
            }
            let led = has_working_leader(run.world());
            match led_since {
                Some(since) if !led => {
                    future.led_for += run.now() - since;
                    led_since = None;
                }
                None if led => {
                    led_since = Some(run.now());
                    future.led_after.get_or_insert(run.now() - now);
                }
                _ => {}
            }
        }
        if let Some(since) = led_since {
            future.led_for += now + self.span - since;
        }
        // No event shows the loss if it was decided earlier, or if the new log is too short to reach the entry's index.
        if let Some(term) = self.entry.term {
            future.is_lost |= is_overruled(run.world(), EntryId { term, index: self.entry.index });
        }
        future
    }

    /// Records in `future` if this event commits or replaces the awaited entry, or is a violation. The future began
    /// at `now`.
    fn record_outcome(&self, event: &Event, now: Micros, future: &mut Future) {
        match &event.kind {
            // The leader applies an entry as soon as it is committed.
            EventKind::Apply { entry, .. } if entry.index == self.entry.index => {
                if self.entry.term.is_none_or(|term| term == entry.term) {
                    future.committed_after.get_or_insert(event.at - now);
                } else {
                    future.is_lost = true;
                }
            }
            EventKind::Violation(_) => future.is_broken = true,
            _ => {}
        }
    }
}

/// Whether there is a working leader: it is running, and a majority that it can reach follows it.
fn has_working_leader(world: &World) -> bool {
    let Some(leader) = world.leader().and_then(|leader| voting_node(world, leader)) else { return false };
    leader.quorum_configuration().decides(0, |voter| {
        reaches(world, leader.id(), voter)
            && voting_node(world, voter).is_some_and(|node| node.current_term() == leader.current_term())
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use mini_raft_protocol::NodeId;
    use mini_raft_sim::cluster::command::NetworkChange;
    use mini_raft_sim::cluster::{Setup, Target};
    use mini_raft_sim::scenario::builtin;
    use mini_raft_sim::timeline::{Branches, Timeline};

    const SPAN: Micros = Micros::from_millis(3_000);

    /// A run in which node-0 leads, after this last command.
    fn run(then: Option<Command>) -> Run {
        let mut events = Vec::new();
        let steps = vec![(Micros::from_millis(10), Command::Timeout { node: Target::Node(NodeId(0)) })];
        let mut run = Run::new(Setup::default(), steps, &mut events);
        run.run_until(Micros::from_millis(1_000), &mut events);
        if let Some(then) = then {
            run.command(then, &mut events).expect("there is a leader");
        }
        run
    }

    fn futures(run: &Run, count: u64) -> Vec<Future> {
        let odds = Odds::new(run.clone(), SPAN, Awaited::next(run.world()));
        (0..count).map(|seed| odds.future(seed)).collect()
    }

    /// A working leader keeps leading in every future.
    #[test]
    fn a_quiet_cluster_has_a_leader_in_every_future() {
        for future in futures(&run(None), 20) {
            assert_eq!((future.led_after, future.led_for), (Some(Micros::ZERO), SPAN), "{future:?}");
            assert!(!future.is_broken && !future.is_lost && future.committed_after.is_none(), "{future:?}");
        }
    }

    /// Without CheckQuorum, the leader never steps down.
    #[test]
    fn a_leader_whose_messages_are_all_lost_is_not_at_work() {
        let mut setup = Setup::default();
        setup.config.check_quorum = false;
        let change = NetworkChange { loss: Some(1.0), ..NetworkChange::default() };
        let steps = vec![(SPAN, Command::Network { from: None, to: None, change })];
        let mut run = Run::new(setup, steps, &mut Vec::new());
        run.run_until(SPAN, &mut Vec::new());
        assert!(run.world().leader().is_some());
        assert!(futures(&run, 3).iter().all(|future| future.led_after.is_none()));
    }

    /// After a crash, the others elect a leader after a random time, and then commit the next entry.
    #[test]
    fn after_a_crash_it_takes_a_while_until_a_leader_is_at_work() {
        let futures = futures(&run(Some(Command::Crash { node: Target::Leader })), 60);
        let spans = |of: fn(&Future) -> Option<Micros>| -> Vec<Micros> {
            let mut spans: Vec<Micros> = futures.iter().filter_map(of).collect();
            spans.sort_unstable();
            spans.dedup();
            spans
        };
        let (led, committed) = (spans(|future| future.led_after), spans(|future| future.committed_after));
        assert!(led.len() > 20 && committed.len() > 20, "chance makes a difference: {led:?}");
        assert!(
            led[0] > Micros::from_millis(50) && led[led.len() - 1] < Micros::from_millis(1_500),
            "{led:?}"
        );
        for future in &futures {
            let after = future.led_after.expect("three seconds are enough");
            assert!(future.committed_after.is_some_and(|committed| committed > after), "{future:?}");
            assert!(future.led_for <= SPAN - after && future.led_for > Micros::ZERO, "{future:?}");
        }
    }

    /// An entry that only a leader without a majority has is never committed: another entry takes its place.
    #[test]
    fn an_entry_of_a_leader_that_is_cut_off_is_lost() {
        let others = (1..5).map(|id| Target::Node(NodeId(id))).collect();
        let mut run = run(Some(Command::Partition { groups: vec![vec![Target::Leader], others] }));
        let op = mini_raft_sim::kv::Op::Set { key: "k".into(), value: "v".into() };
        let ask = Command::Request {
            client: mini_raft_sim::kv::ClientId::new("c"),
            op,
            to: Target::Leader,
            once: false,
        };
        run.command(ask, &mut Vec::new()).expect("there is a leader");
        run.run_until(run.now() + Micros::from_millis(30), &mut Vec::new());
        let awaited = Awaited::next(run.world());
        assert_eq!(awaited.term, Some(Term(1)));
        for future in futures(&run, 10) {
            assert!(future.is_lost && future.committed_after.is_none(), "{future:?}");
            assert!(future.led_after > Some(Micros::ZERO), "one that is cut off does not work: {future:?}");
        }
    }

    /// Opening a future as a branch shows exactly what was counted.
    #[test]
    fn a_branch_with_the_same_seed_has_the_same_future() {
        let scenario = builtin("fault_churn_unreliable").expect("it is in the library").scenario();
        let mut events = Vec::new();
        let mut timeline = Timeline::new(scenario.setup.clone(), scenario.moments(), &mut events);
        let now = Micros::from_millis(3_456);
        timeline.seek(now, &mut events);
        let awaited = Awaited::next(timeline.present().world());
        let odds = Odds::new(timeline.present().clone(), SPAN, awaited);
        // The page has a separate copy of the run, and may be further on when the branch is opened.
        timeline.seek(now + SPAN, &mut events);
        timeline.seek(now, &mut events);
        let mut branches = Branches::new(timeline);
        for seed in [3, 4] {
            branches.act(&[Command::Chance { seed }], &mut events).expect("it can always be done");
            let mut seen = Future { seed, ..Future::default() };
            events.clear();
            branches.seek(now + SPAN, &mut events);
            events.iter().for_each(|event| odds.record_outcome(event, now, &mut seen));
            let counted = odds.future(seed);
            assert_eq!(
                (seen.committed_after, seen.is_lost, seen.is_broken),
                (counted.committed_after, counted.is_lost, counted.is_broken)
            );
            assert!(seen.committed_after.is_some());
            assert_eq!(has_working_leader(branches.timeline().present().world()), ends_led(&odds, seed));
            branches.seek(now, &mut events);
        }
    }

    /// Whether there is a working leader at the end of a future.
    fn ends_led(odds: &Odds, seed: u64) -> bool {
        let longer = Odds { span: odds.span + Micros(1), ..odds.clone() };
        longer.future(seed).led_for > odds.future(seed).led_for
    }
}
