//! The name and the value that stand in each server.

use std::sync::Arc;

use mini_raft_core::kv::{KvCommand, Op};
use mini_raft_core::raft::{Entry, Index, NodeId, Payload};
use mini_raft_core::sim::{Client, Machine};

use super::scene::Moment;
use crate::model::log::has_only_term;
use crate::model::text_width::{fitted, text_width};
use crate::text::is_you;

/// The room for a value in a server, and the largest size of its font, in the units of the server's drawing.
pub const WIDTH: f64 = 90.0;
const SIZE_MAX: f64 = 23.0;
/// The room for a name, which stands above the middle.
const NAME_ROOM: f64 = 76.0;
/// The widths from which a name is narrowed and shortened, in multiples of its font's size.
const NAME_WIDTH: f64 = 5.2;
const NAME_WIDTH_MAX: f64 = 7.5;
/// A value of up to this many letters is always whole.
const WHOLE_LETTERS: usize = 12;
/// The first words of the other lines in a server.
const SERVER_WORDS: [&str; 10] =
    ["term", "node", "leader", "follower", "candidate", "pre", "learner", "crashed", "paused", "no"];
/// How many entries are searched for a request.
pub(super) const LOOK_BACK: usize = 24;

/// How a server's value relates to those of the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Agreement {
    /// No running server has a newer one.
    Current,
    /// Another server has applied more of the same log, and has a newer value.
    Behind,
    /// This other server has a different value, and waiting will not cure that.
    Disagrees(NodeId),
}

/// A value in a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ValueView {
    /// The key, shortened. Empty if the value is clear without it, or leaves no room for it.
    pub key: String,
    /// The value, shortened.
    pub words: String,
    /// The size of its font.
    pub size: u8,
    /// Whether it needs quotes, because it reads like a term, a name or a role.
    pub is_quoted: bool,
    /// Whether its letters must be narrower to fit into [`WIDTH`].
    pub is_condensed: bool,
    /// How it relates to the others.
    pub agreement: Agreement,
    /// Key and value at more length.
    pub sentence: String,
}

impl Agreement {
    /// The name in `data-agreement`.
    pub fn name(self) -> &'static str {
        match self {
            Agreement::Current => "current",
            Agreement::Behind => "behind",
            Agreement::Disagrees(_) => "disagrees",
        }
    }
}

/// Returns the key that all servers show: one on which they disagree, or the user's, or the one last asked for.
pub(super) fn shown_key(moment: &Moment) -> Option<Arc<str>> {
    let world = moment.world;
    let keys = || {
        world.machines().iter().flat_map(|machine| {
            let pairs = machine.kv().into_iter().flat_map(|kv| kv.iter().take(LOOK_BACK));
            pairs.map(|it| it.0).filter(move |key| !is_invented(moment, machine, key))
        })
    };
    if moment.is_broken()
        && let Some(key) =
            keys().find(|key| world.machines().iter().any(|it| opponent(moment, it, key).is_some()))
    {
        return Some(key.clone());
    }
    let latest = |client: &Client| {
        let open = client.operation().map(|it| (it.started_at, &it.op));
        let (at, op) = open.or(client.last().map(|it| (it.started_at, &it.op)))?;
        Some((is_you(client.id()), at, op.key().clone()))
    };
    // Automatic clients change their keys faster than anybody could follow.
    let asked = world.clients().filter(|client| client.setup().is_none()).filter_map(latest).max();
    let written = || {
        let node = world.leading().filter(|_| world.record().is_some())?;
        let mut indexes = (1..=node.last_applied().0).rev().take(LOOK_BACK);
        indexes.find_map(|index| command(node.log().get(Index(index))?)).map(|it| it.op.key().clone())
    };
    asked.map(|(.., key)| key).or_else(written).or_else(|| keys().min().cloned())
}

/// Returns a server's value of this key. A crashed server has none: it rebuilds its data from the log.
pub(super) fn value_view(moment: &Moment, machine: &Machine, key: &str) -> Option<ValueView> {
    let (machines, applied) = (moment.world.machines(), machine.node()?.last_applied());
    if is_invented(moment, machine, key) {
        return None;
    }
    let own = value(moment, machine, key);
    let newest = machines.iter().max_by_key(|it| it.node().map(|node| node.last_applied()))?;
    let agreement = match opponent(moment, machine, key) {
        Some(other) => Agreement::Disagrees(other),
        None if applied < newest.node()?.last_applied() && differ(moment, machine, newest, key) => {
            Agreement::Behind
        }
        None => Agreement::Current,
    };
    let (words, spoken) = match own.as_ref().map(Option::as_deref) {
        None => ("?", "not reported"),
        Some(None) => ("–", "not set"),
        Some(Some("")) => ("“”", "empty"),
        Some(Some(value)) => (value, value),
    };
    let has_others =
        machines.iter().filter_map(Machine::kv).any(|kv| kv.iter().any(|(other, _)| **other != *key));
    let has_traffic = moment.world.clients().any(|client| client.setup().is_some());
    let lower = words.to_ascii_lowercase();
    let first_word = lower.split(|it: char| !it.is_ascii_alphabetic()).next().unwrap_or_default();
    let is_quoted = SERVER_WORDS.contains(&first_word);
    let is_number = words.starts_with(|it: char| it.is_ascii_digit());
    let least = moment.geometry.node_font().ceil();
    let words = if words.chars().nth(WHOLE_LETTERS).is_none() {
        words.to_owned()
    } else {
        fitted(words, WIDTH / least)
    };
    let width = text_width(&words) + if is_quoted { text_width("“”") } else { 0.0 };
    let room_beside = |name: &str| WIDTH - 0.95 * least * text_width(name);
    let needs_key = has_others || has_traffic || is_quoted || is_number || !matches!(own, Some(Some(_)));
    let name = Some(format!("{}: ", fitted(key, 3.2)))
        .filter(|name| needs_key && width * least <= room_beside(name));
    let name = name.unwrap_or_default();
    let size = (0.94 * room_beside(&name) / width).min(SIZE_MAX).max(least) as u8;
    let sentence = format!("{} is {}", fitted(key, 40.0), fitted(spoken, 80.0));
    Some(ValueView {
        key: name,
        words,
        size,
        is_quoted,
        is_condensed: width * least > WIDTH,
        agreement,
        sentence,
    })
}

/// Returns a name as it fits into a server, and the width to which its letters must be narrowed, if any.
pub fn fitted_name(name: &str) -> (String, Option<f64>) {
    (fitted(name, NAME_WIDTH_MAX), (text_width(name) > NAME_WIDTH).then_some(NAME_ROOM))
}

/// Returns the request in an entry.
pub(super) fn command(entry: &Entry) -> Option<KvCommand> {
    let Payload::Command(bytes) = &entry.payload else { return None };
    KvCommand::decode(bytes).ok()
}

/// Returns a server's value, if it is known whether it has one. A recording that begins late may lack keys.
fn value(moment: &Moment, machine: &Machine, key: &str) -> Option<Option<Arc<str>>> {
    let value = machine.kv()?.get(key);
    let is_complete = moment.world.record().is_none() || machine.node()?.log().first_index() == Index(1);
    (value.is_some() || is_complete).then_some(value)
}

/// Whether a server's value comes from an entry that shows only its term, so that nobody could tell where it is from.
fn is_invented(moment: &Moment, machine: &Machine, key: &str) -> bool {
    let (world, own) = (moment.world, value(moment, machine, key).flatten());
    let given = world.setup().initial.disks.values().map(|disk| disk.log.len()).max().unwrap_or(0);
    let entries = (1..=given as u64).rev().filter_map(|index| machine.node()?.log().get(Index(index)));
    let mut hidden = entries.filter(|entry| has_only_term(world, entry.id())).filter_map(command);
    own.is_some_and(|value| hidden.any(|it| it.op == Op::Set { key: key.into(), value: value.clone() }))
}

fn differ(moment: &Moment, one: &Machine, other: &Machine, key: &str) -> bool {
    value(moment, one, key).zip(value(moment, other, key)).is_some_and(|(one, other)| one != other)
}

/// Returns a server with another value that has applied as many entries, or different ones.
fn opponent(moment: &Moment, machine: &Machine, key: &str) -> Option<NodeId> {
    let own = machine.node().filter(|_| moment.is_broken())?;
    let others = moment.world.machines().iter().filter(|other| differ(moment, machine, other, key));
    let opponent = others.filter_map(Machine::node).find(|other| {
        let shared = own.last_applied().min(other.last_applied());
        own.last_applied() == other.last_applied()
            || own.log().get(shared).zip(other.log().get(shared)).is_some_and(|(ours, theirs)| ours != theirs)
    });
    opponent.map(|node| node.id())
}
