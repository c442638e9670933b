//! The view of a run by hand.

use mini_raft_core::raft::{Index, NodeId, RoleName};
use mini_raft_core::sim::{Command, Machine, World};
use mini_raft_course::moves::{Move, leader_for};
use mini_raft_course::what_if::logs::log_of;

use super::strings;
use crate::panels::logs::notes::LogNote;
use crate::panels::logs::view::LogView;
use crate::session::{ActiveRun, PageSession};

/// The moves of a run, and those that are possible in its logs. Empty for a run that is not by hand.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ByHandView {
    /// The name of the start, and then of each move.
    pub moves: Vec<String>,
    /// The position of the present one.
    pub current: usize,
    /// Whether that one has ended.
    pub waits: bool,
    /// What the move does or has led to, or why it was refused.
    pub caption: String,
    /// The places in all logs.
    pub places: Vec<Place>,
}

/// A place in a log at which a click makes a move.
#[derive(Clone, Debug, PartialEq)]
pub struct Place {
    /// The server.
    pub node: u32,
    pub index: u64,
    /// Whether the log has another entry there, which the move would replace.
    pub is_taken: bool,
    /// The move.
    pub makes: Move,
    /// The move in words.
    pub label: String,
}

/// Returns the view.
pub fn by_hand_view(session: &PageSession) -> ByHandView {
    let run = session.run();
    if !run.is_by_hand() {
        return ByHandView::default();
    }
    let (moves, current) = (run.moves(), run.moves_begun());
    let names = ["Start".to_owned()].into_iter().chain(moves.iter().map(|steps| strings::name(&steps[0].1)));
    let mut view = ByHandView { moves: names.collect(), current, ..ByHandView::default() };
    // A click completes the present move first, so the places are those after it.
    let mut ended = run.present().clone();
    ended.run_until(run.end_of_move(), &mut Vec::new());
    view.places =
        ended.world().machines().iter().flat_map(|machine| places(ended.world(), machine)).collect();
    view.waits = ended.now() == run.now();
    let last = moves[..current].last().map(|steps| &steps[0].1);
    let key_moment =
        run.scenario.key_moments.iter().skip(1).find(|it| it.at == run.now() && run.is_original_until(it.at));
    view.caption = match (session.refused_move(), key_moment, last) {
        (Some(why), ..) => why.to_owned(),
        (_, Some(moment), _) => format!("{}.", moment.title),
        (.., Some(last)) if view.waits => strings::result(last, run.world()),
        (.., Some(last)) => strings::under_way(last),
        (.., None) => strings::opening(run.world(), !moves.is_empty()),
    };
    view
}

/// Adds a column for the leader's free place, and keeps only the notes on the present copy and on a broken promise.
pub(crate) fn adapt_logs(logs: &mut LogView, run: &ActiveRun) {
    logs.built.1 += u64::from(logs.built.1 == logs.axis.last);
    let receiver = match run.moves()[..run.moves_begun()].last().map(|steps| &steps[0].1) {
        Some(Command::Delay { filter, .. }) => filter.to,
        _ => None,
    };
    for (node, note) in (0..).map(NodeId).zip(&mut logs.notes) {
        if note.wrong.is_none() && (receiver != Some(node.into()) || note.vote.is_some()) {
            *note = LogNote::default();
        }
    }
}

fn places(world: &World, machine: &Machine) -> Vec<Place> {
    let (node, log) = (machine.id(), log_of(machine));
    let place = |index: Index, makes, label| Place {
        node: node.0,
        index: index.0,
        is_taken: index <= log.last().index,
        makes,
        label,
    };
    let own = machine.node().filter(|it| it.role() == RoleName::Leader);
    // An old leader's places in the log of a new one would hide where that one adds an entry.
    let leader = leader_for(world, node)
        .ok()
        .filter(|it| own.is_none_or(|own| own.current_term() < it.current_term()));
    let offered = leader.into_iter().flat_map(|leader| leader.log().iter_from(log.first_index()));
    let copy =
        |up_to| place(up_to, Move::Copy { to: node, up_to }, format!("Copy to {node} up to entry {up_to}"));
    let mut places: Vec<Place> =
        offered.filter(|entry| !log.holds(entry.id())).map(|entry| copy(entry.index)).collect();
    let free = log.last().index.next();
    if own.is_some() && places.iter().all(|it| it.index != free.0) {
        places.push(place(free, Move::Append { leader: node, op: None }, format!("Add an entry to {node}")));
    }
    places
}
