//! The view of a run by hand.

use mini_raft_core::raft::{Index, NodeId, Progress, RoleName};
use mini_raft_core::sim::event::MessageKind;
use mini_raft_core::sim::{Flight, Machine, World};
use mini_raft_course::moves::{Move, leader_for};
use mini_raft_course::what_if::logs::log_of;

use super::caption::{Ended, before_first_move, under_way};
use crate::analysis::logs::LogNews;
use crate::analysis::made_move::Made;
use crate::analysis::poll::is_election_open;
use crate::analysis::servers;
use crate::panels::logs::notes::LogNote;
use crate::panels::logs::view::LogView;
use crate::session::{ActiveRun, PageSession};
use crate::text::checked::Checklist;
use crate::text::labels::full_stop;
use crate::text::moments::translated_title;
use crate::text::{by_hand, sentences};
use crate::tr;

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
    /// What a class easily misses. Unlike the hint, it belongs on a slide.
    pub remark: String,
    /// What the teacher can do now. The page shows it if there is no remark.
    pub hint: String,
    /// The names of the rules that the lecture leaves out.
    pub without: Vec<&'static str>,
    /// The move that the remark or the hint suggests, with its name.
    pub offer: Option<(String, Move)>,
    /// What the receiver of a message has checked, after it was delivered.
    pub checked: Option<Checklist>,
    /// Whether a message waits.
    pub can_deliver: bool,
    /// The places in all logs.
    pub places: Vec<Place>,
    /// What a leader that repairs logs will send next.
    pub marks: Vec<LogMark>,
}

/// A few words after the log of a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LogMark {
    pub node: u32,
    /// The index at which an arrow points.
    pub index: u64,
    pub words: String,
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
    let names = [tr!("name of a move" => "Start")]
        .into_iter()
        .chain(moves.iter().map(|steps| by_hand::name(Made::of(steps))));
    let mut view = ByHandView { moves: names.collect(), current, ..ByHandView::default() };
    // A click completes the present move first, so the places are those after it.
    let mut ended = run.present().clone();
    ended.run_until(run.end_of_move(), &mut Vec::new());
    view.places =
        ended.world().machines().iter().flat_map(|machine| places(ended.world(), machine)).collect();
    view.waits = ended.now() == run.now();
    view.can_deliver = ended.world().flights().any(Flight::held);
    let without = &run.world().setup().without;
    view.without = without.iter().map(|rule| rule.name()).collect();
    match moves[..current].last() {
        None => {
            [view.caption, view.hint] = before_first_move(run.world(), !moves.is_empty());
            view.remark = sentences(without.iter().copied().map(by_hand::left_out));
        }
        Some(steps) if view.waits => {
            let ended = Ended { analysis: session.analysis(), made: Made::of(steps) };
            (view.caption, view.checked) = ended.result();
            let (remark, offer) = ended.unasked_follower().unzip();
            (view.remark, view.offer) = (remark.or_else(|| ended.remark()).unwrap_or_default(), offer);
            match ended.retry().filter(|_| view.remark.is_empty()) {
                Some((hint, offer)) => (view.hint, view.offer) = (hint, Some(offer)),
                None => ended.hint().clone_into(&mut view.hint),
            }
        }
        Some(steps) => view.caption = under_way(Made::of(steps)),
    }
    view.marks = marks(run);
    let key_moment =
        run.scenario.key_moments.iter().skip(1).find(|it| it.at == run.now() && run.is_original_until(it.at));
    if let Some(why) = session.refused_move() {
        (view.caption, view.checked) = (why, None);
    } else if let Some(moment) = key_moment {
        view.caption = full_stop(translated_title(moment).unwrap_or(&moment.title));
    }
    view
}

/// Adds a column for the leader's free place, and keeps only the notes on the present copy and on a broken promise.
pub(crate) fn adapt_logs(logs: &mut LogView, run: &ActiveRun) {
    logs.built.1 += u64::from(logs.built.1 == logs.axis.last);
    logs.marks = marks(run).into_iter().map(|mark| mark.words).collect();
    let made = last_move(run);
    for (node, note) in (0..).map(NodeId).zip(&mut logs.notes) {
        let is_told = match made {
            // A short cut does not show how the leader finds the place at which the logs agree.
            _ if matches!(note.news, Some(LogNews::Refused { .. } | LogNews::Matched { .. })) => false,
            Some(Made::Copy { to, .. }) => to == node.into() && !note.is_vote(),
            // The checked lines tell the rest.
            Some(Made::Deliver(_)) => matches!(note.news, Some(LogNews::Replaced { .. })),
            _ => false,
        };
        if note.wrong.is_none() && !is_told {
            *note = LogNote::default();
        }
    }
}

fn last_move(run: &ActiveRun) -> Option<Made<'_>> {
    run.moves()[..run.moves_begun()].last().map(|steps| Made::of(steps))
}

fn marks(run: &ActiveRun) -> Vec<LogMark> {
    let made = last_move(run).filter(|_| !is_about_votes(run));
    made.map(|made| next_indexes(run.world(), made)).unwrap_or_default()
}

/// Whether the latest election is open, or has just been decided by a message.
pub(crate) fn is_about_votes(run: &ActiveRun) -> bool {
    let has_delivered_vote = matches!(last_move(run), Some(Made::Deliver(filter))
        if matches!(filter.kind, Some(MessageKind::RequestVote | MessageKind::RequestVoteReply)));
    has_delivered_vote || is_election_open(run.world())
}

/// Returns a leader's `next_index` for each follower that it does not know to be up to date. Of several leaders, this is
/// the one that the move is about, or else the latest.
pub(crate) fn next_indexes(world: &World, made: Made) -> Vec<LogMark> {
    let leaders = || servers(world).filter(|it| it.role() == RoleName::Leader);
    let leader = leaders().max_by_key(|it| (made.involves(it.id()), it.current_term()));
    let Some(leader) = leader.filter(|_| made.is_small()) else { return Vec::new() };
    let behind = leader.progress().filter(|(_, progress)| progress.match_index < leader.log().last().index);
    let mark = |(node, &Progress { next_index: index, .. }): (NodeId, &Progress)| LogMark {
        node: node.0,
        index: index.0,
        words: match leaders().count() {
            1 => format!("next_index {index}"),
            _ => tr!("{leader}’s next_index {index}", leader = leader.id()),
        },
    };
    behind.map(mark).collect()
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
    let copy = |up_to| {
        place(up_to, Move::Copy { to: node, up_to }, tr!("Copy to {node} up to entry {index}", index = up_to))
    };
    let mut places: Vec<Place> =
        offered.filter(|entry| !log.holds(entry.id())).map(|entry| copy(entry.index)).collect();
    let free = log.last().index.next();
    if own.is_some() && places.iter().all(|it| it.index != free.0) {
        places.push(place(free, Move::Append { leader: node, op: None }, tr!("Add an entry to {node}")));
    }
    places
}
