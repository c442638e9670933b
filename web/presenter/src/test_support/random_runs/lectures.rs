//! Random lectures by hand.

use mini_raft_course::moves::{Move, SmallMove};
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{Index, NodeId};
use mini_raft_sim::cluster::{Command, World};
use mini_raft_sim::kv::Op;
use mini_raft_sim::servers::{configuration_of, log_of};

use crate::msg::{ByHandMsg, ClusterMsg, MemberChange, Msg, PlaybackMsg};
use crate::panels::typed_logs::view::{Start, scenario};
use crate::session::PageSession;

const LOGS: [&str; 6] = ["1/1/1", "1/1/1/1/1", "455/4666/4666", "124/12/12/1/13", "1/1", "11/1/1/1"];
/// The number of different starts.
pub(crate) const STARTS: u64 = LOGS.len() as u64 + 1;

pub(crate) fn lecture(seed: u64) -> PageSession {
    LOGS.get((seed % STARTS) as usize).map_or_else(with_learner, |logs| typed(logs))
}

pub(crate) fn typed(logs: &str) -> PageSession {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenScenario(Box::new(scenario(logs, Start::Logs).expect(logs))));
    session
}

/// Returns a lecture in which S1 leads, S5 is a learner, and no message waits.
pub(crate) fn with_learner() -> PageSession {
    let mut session = typed("1 (leader)/1/1/1/1");
    for msg in
        [Msg::from(ByHandMsg::LetItRun), ClusterMsg::Member { node: 4, change: MemberChange::Learn }.into()]
    {
        session.update(msg);
        session.update(PlaybackMsg::RunTo { at_us: session.world().now().0 + 300_000 });
    }
    session.update(ByHandMsg::Begin);
    make(&mut session, Move::Small(SmallMove::DeliverAll));
    assert_eq!(voters(session.world()), 4);
    session
}

/// Makes a move, and goes to its end.
pub(crate) fn make(session: &mut PageSession, wanted: Move) {
    session.update(ByHandMsg::Make(wanted));
    session.update(ByHandMsg::GoTo(session.run().moves_begun()));
}

/// Returns the number of voters. They come before the learners.
pub(crate) fn voters(world: &World) -> usize {
    configuration_of(world, &world.machines()[0]).voters().len()
}

pub(crate) fn random_move(world: &World, rng: &mut Rng) -> Move {
    let [node, other] = [(); 2].map(|()| NodeId(rng.below(world.machines().len() as u64) as u32));
    let [voter, other] = [node, other].map(|it| NodeId(it.0 % voters(world) as u32));
    let leader = world.leader().filter(|_| rng.chance(0.8)).unwrap_or(other);
    let waiting: Vec<u64> = world.flights().map(|flight| flight.id).collect();
    // Mostly a recent message, so that exchanges go on.
    let among = if rng.chance(0.7) { 3 } else { waiting.len().max(1) };
    let id = waiting.iter().rev().nth(rng.below(among as u64) as usize).copied().unwrap_or(u64::MAX);
    let fault = |command| Move::Faults(vec![command]);
    let last = log_of(&world.machines()[leader.0 as usize]).last().index;
    Move::Small(match rng.below(40) {
        0..3 => SmallMove::TimeOut(voter),
        3..6 => SmallMove::TimeOut(leader),
        6 => SmallMove::Ask { to: leader, op: Op::Append { key: "x".into(), value: "a".into() } },
        7 | 24 => SmallMove::Ask { to: node, op: Op::Get { key: "x".into() } },
        8 => SmallMove::Lose(id),
        9 | 10 => SmallMove::Duplicate(id),
        11 => SmallMove::DeliverAll,
        12 | 13 => return Move::Elect(voter),
        14 => return Move::Append { leader, op: None },
        15..18 => return Move::Copy { to: node, up_to: Index(last.0.saturating_sub(rng.below(2))) },
        18 => return fault(Command::Crash { node: leader.into() }),
        19 | 20 => return fault(Command::Restart { node: node.into() }),
        21 => return fault(Command::Cut { from: node.into(), to: leader.into(), both: rng.chance(0.5) }),
        22 => return fault(Command::Heal { link: None }),
        23 => SmallMove::AskAgain(node),
        _ => SmallMove::Deliver(id),
    })
}
