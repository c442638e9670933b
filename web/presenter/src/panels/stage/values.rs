//! Fits the words into each server in the picture of the cluster: its name, its role, and one value of its key-value
//! store.
//!
//! A server has room for a single value, so all show the same key, which `shown_key` chooses. `value_view` shortens a
//! server's value of that key, and chooses its font. It puts the key in front if the value stays large, because a bare
//! "Cairo" could be taken for the server's place. A value that would be unclear gets its key even if it must shrink: a
//! bare "3" could be taken for the server's term.

use std::sync::Arc;

use mini_raft_protocol::Index;
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::kv::Op;

use super::figure::NARROWEST;
use super::scene::StageContext;
use crate::analysis::data::{Agreement, LOOK_BACK, command, is_invented, stored_keys, value};
use crate::graphics::text_width::{fitted, text_width};
use crate::msg::is_you;
use crate::session::Feature;
use crate::stage_layout::geometry::Geometry;
use crate::{t, tr};

/// The room for a value in a server, and the largest size of its font, in the units of the server's drawing.
pub const WIDTH: f64 = 90.0;
const SIZE_MAX: f64 = 26.0;
/// In a large server, the value stands near the middle, where it has this much more room.
const EXTRA_WIDTH_OF_LARGE: f64 = 5.0;
/// The least size in pixels that a value keeps beside a key which it does not need.
const SIZE_BESIDE_KEY_MIN: f64 = 18.0;
/// Its largest font beside a key, in the units of the drawing. With it, short and long values look alike.
const SIZE_BESIDE_KEY_MAX: f64 = 22.0;
/// The share of its room that a value fills, if the size of its font allows.
const VALUE_FILL: f64 = 0.94;
/// The shares of their estimated widths that a key and the last line are expected to need.
const KEY_WIDTH_FACTOR: f64 = 0.9;
const LAST_LINE_WIDTH_FACTOR: f64 = 0.9;
/// The widths to which keys and values are shortened, in multiples of the font's size.
const KEY_WIDTH_MAX: f64 = 3.2;
const SPOKEN_KEY_WIDTH_MAX: f64 = 40.0;
const SPOKEN_VALUE_WIDTH_MAX: f64 = 80.0;
/// The largest share of the room that a key takes from a long value.
const KEY_SHARE_MAX: f64 = 0.45;
const ROLE_FONT_MIN: f64 = 15.0;
/// The room for a name, which stands above the middle.
const NAME_ROOM: f64 = 76.0;
/// The widths from which a name is narrowed and shortened, in multiples of its font's size.
const NAME_WIDTH: f64 = 5.2;
const NAME_WIDTH_MAX: f64 = 7.5;
/// The room for a role in the middle of a server, and for the line below a value, in the units of its drawing.
const ROLE_WIDTH: f64 = 86.0;
const LAST_LINE_WIDTH: f64 = 82.0;
/// A value that begins with one of these words gets quotes, in every language.
const RESERVED_WORDS: &str = "node term follower pre candidate leader learner down paused silent no not";

/// A value in a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ValueView {
    /// The key, shortened. Empty if the value is clear without it, or leaves no room for it.
    pub key: String,
    /// The value, shortened.
    pub words: String,
    /// The size of its font.
    pub size: u8,
    /// Whether the words are a value, and not the sign for a missing one.
    pub is_set: bool,
    /// Whether it needs quotes, because it reads like a term, a name or a role.
    pub is_quoted: bool,
    /// Whether its letters must be narrower to fit into [`WIDTH`].
    pub is_condensed: bool,
    /// How it relates to the others.
    pub agreement: Agreement,
    /// Key and value at more length.
    pub sentence: String,
}

/// Returns the key that all servers show: one on which they disagree, or the user's, or the one last asked for.
pub(super) fn shown_key(context: &StageContext) -> Option<Arc<str>> {
    let world = context.analysis.world;
    if context.analysis.is_broken() {
        for key in stored_keys(world, LOOK_BACK) {
            if world.machines().iter().any(|machine| context.analysis.opponent(machine, key).is_some()) {
                return Some(key.clone());
            }
        }
    }
    // Until a new key has a value, the servers go on showing what they have.
    last_requested_key(world, |op| !context.screen.has(Feature::AllKeys) || !writes_new_key(world, op))
        .or_else(|| last_recorded_key(world))
        .or_else(|| first_stored_key(world))
        .or_else(|| last_requested_key(world, |_| true))
        .or_else(|| stored_keys(world, LOOK_BACK).min().cloned())
}

/// Returns the first stored key in the alphabet, unless a server has an invented value for it.
fn first_stored_key(world: &World) -> Option<Arc<str>> {
    let key = stored_keys(world, LOOK_BACK).min()?;
    let is_hidden = world.machines().iter().any(|machine| is_invented(world, machine, key));
    if is_hidden { None } else { Some(key.clone()) }
}

/// Whether an operation brings a value for a key that no server has.
fn writes_new_key(world: &World, op: &Op) -> bool {
    let mut stores = world.machines().iter().filter_map(Machine::kv);
    op.value().is_some() && stores.all(|kv| kv.get(op.key()).is_none())
}

/// Returns the key of the user's latest request that `counts`, or else of the latest one of any client.
fn last_requested_key(world: &World, counts: impl Fn(&Op) -> bool) -> Option<Arc<str>> {
    // Automatic clients change their keys faster than anybody could follow.
    let clients = world.clients().filter(|client| client.setup().is_none());
    let requests = clients.filter_map(|client| {
        let open = client.operation().map(|open| (open.started_at, &open.op));
        let ended = client.last().map(|ended| (ended.started_at, &ended.op));
        let (started_at, op) = open.into_iter().chain(ended).find(|(_, op)| counts(op))?;
        Some((is_you(client.id()), started_at, op.key().clone()))
    });
    requests.max().map(|(.., key)| key)
}

/// In the record of a real cluster, returns the key of the last command that the leader has applied.
fn last_recorded_key(world: &World) -> Option<Arc<str>> {
    world.record()?;
    let leader = world.leading()?;
    let mut indexes = (1..=leader.last_applied().0).rev().take(LOOK_BACK);
    let latest = indexes.find_map(|index| command(leader.log().get(Index(index))?))?;
    Some(latest.op.key().clone())
}

/// Returns a server's value of this key. A crashed server has none: it rebuilds its data from the log.
pub(super) fn value_view(context: &StageContext, machine: &Machine, key: &str) -> Option<ValueView> {
    let world = context.analysis.world;
    let agreement = context.analysis.agreement(machine, key)?;
    if is_invented(world, machine, key) {
        return None;
    }
    // The outer `None` means that a recording does not have the value; the inner one, that the key is not set.
    let own = value(world, machine, key);
    // A server makes room for a value when it gets its first one. Otherwise, all would change when a request leaves.
    if own == Some(None)
        && !matches!(agreement, Agreement::Disagrees(_))
        && machine.kv().is_some_and(|kv| kv.is_empty())
    {
        return None;
    }
    let (words, spoken) = match own.as_ref().map(Option::as_deref) {
        None => ("?", t!("value of a key" => "not reported")),
        Some(None) => ("–", t!("value of a key" => "not set")),
        Some(Some("")) => ("“”", t!("value of a key" => "empty")),
        Some(Some(value)) => (value, value),
    };
    let is_set = matches!(own, Some(Some(_)));
    // Inside a server, a value such as "leader" or "3" could be read as its role or term. Quotes or the key prevent
    // that.
    let is_quoted = looks_like_label(words);
    let is_number = words.starts_with(|first: char| first.is_ascii_digit());
    let has_other_keys = may_have_other_keys(world, key);
    let needs_key = has_other_keys || is_quoted || is_number || !is_set;
    // The key changes with the user's requests, and the table below the logs has the whole value.
    let is_key_first = has_other_keys && context.screen.has(Feature::AllKeys);

    // Key and value share the room in the smallest font, and then the font grows. Unless the key comes first, it is
    // added only if it still fits.
    let key_font = context.geometry.node_font();
    let font_min = key_font.ceil();
    let room = WIDTH / font_min / NARROWEST;
    let key_room = (room - text_width(words) - text_width(": ")).max(KEY_SHARE_MAX * room).min(KEY_WIDTH_MAX);
    let prefix = format!("{}: ", fitted(key, key_room));
    let words =
        fitted(words, if is_key_first { room - KEY_WIDTH_FACTOR * text_width(&prefix) } else { room });
    let quotes_width = if is_quoted { text_width("“”") } else { 0.0 };
    let width = text_width(&words) + quotes_width;
    let geometry = context.geometry;
    let extra_room = if geometry.has_large_nodes() { EXTRA_WIDTH_OF_LARGE } else { 0.0 };
    let value_room = room_beside(&prefix, key_font) + extra_room;
    let size_beside_key = (value_room / width).min(SIZE_BESIDE_KEY_MAX.max(font_min)).floor();
    // From the last row of a hall, only the largest words can be read.
    let stays_large =
        !context.screen.is_on_projector && size_beside_key * geometry.scale >= SIZE_BESIDE_KEY_MIN;
    let shows_key = is_key_first || ((needs_key || stays_large) && size_beside_key >= font_min);
    let prefix = if shows_key { prefix } else { String::new() };
    let size_max = if is_set { SIZE_MAX } else { font_min };
    let size = if shows_key { size_beside_key } else { VALUE_FILL * WIDTH / width };
    let size = size.min(size_max).max(font_min) as u8;
    let is_condensed = width * font_min > room_beside(&prefix, key_font) + extra_room;

    let sentence = tr!(
        "{key} is {value}",
        key = fitted(key, SPOKEN_KEY_WIDTH_MAX),
        value = fitted(spoken, SPOKEN_VALUE_WIDTH_MAX)
    );
    Some(ValueView { key: prefix, words, size, is_set, is_quoted, is_condensed, agreement, sentence })
}

/// Whether a server stores another key, or an automatic client may write one.
fn may_have_other_keys(world: &World, key: &str) -> bool {
    let mut stores = world.machines().iter().filter_map(Machine::kv);
    stores.any(|kv| kv.iter().any(|(other, _)| **other != *key))
        || world.clients().any(|client| client.setup().is_some())
}

/// Returns the width that is left for a value after this prefix.
fn room_beside(prefix: &str, font: f64) -> f64 {
    WIDTH - KEY_WIDTH_FACTOR * font * text_width(prefix)
}

/// Whether a value begins like a name, a term or a role.
fn looks_like_label(value: &str) -> bool {
    let first_word = value.split(|character: char| !character.is_alphabetic()).next().unwrap_or_default();
    RESERVED_WORDS.split(' ').any(|reserved| reserved.eq_ignore_ascii_case(first_word))
}

/// Returns the words for a server's term.
pub fn term_label(term: u64) -> String {
    tr!("term {term}")
}

/// Returns the CSS `scale` at which a role fits into the middle of a server.
pub fn role_scale(role: &str, geometry: &Geometry) -> String {
    fitting_scale(ROLE_WIDTH / text_width(role), geometry.node_font().max(ROLE_FONT_MIN), geometry)
}

/// The same for the last line in a server.
pub fn last_line_scale(words: &str, geometry: &Geometry) -> String {
    let fitting_font = LAST_LINE_WIDTH / (LAST_LINE_WIDTH_FACTOR * text_width(words));
    fitting_scale(fitting_font, geometry.node_font(), geometry)
}

/// Returns the scale that takes a line from one size of font to the one that fits. Its letters keep their shape for as
/// long as they can be read.
fn fitting_scale(fitting_font: f64, font: f64, geometry: &Geometry) -> String {
    let across = (fitting_font / font).min(1.0);
    let down = across.max(geometry.legible_font() / font).min(1.0);
    format!("{across:.2} {down:.2}")
}

/// Returns a name as it fits into a server, and the width to which its letters must be narrowed, if any.
pub fn fitted_name(name: &str) -> (String, Option<f64>) {
    (fitted(name, NAME_WIDTH_MAX), (text_width(name) > NAME_WIDTH).then_some(NAME_ROOM))
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::NodeId;

    use super::*;
    use crate::analysis::membership::MemberKind::{Forgetful, Learner, Outside, Voter};
    use crate::graphics::node_state::NodeState::{
        self, Candidate, Down, Leader, Paused, PreCandidate, Silent, Unheard,
    };
    use crate::text::server::follower;

    #[test]
    fn no_value_can_pass_for_another_line_in_a_server() {
        let states = [Leader, Candidate, PreCandidate, Down, Unheard, Paused, Silent].map(NodeState::word);
        let members = [Voter, Learner, Outside, Forgetful].map(follower);
        for line in states.into_iter().chain(members).chain([&*NodeId(0).to_string(), &*term_label(0)]) {
            assert!(looks_like_label(line), "{line}");
        }
    }
}
