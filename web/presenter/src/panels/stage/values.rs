//! The name and the value that stand in each server.

use std::sync::Arc;

use mini_raft_core::raft::Index;
use mini_raft_core::sim::{Client, Machine};

use super::figure::NARROWEST;
use super::scene::Moment;
use crate::analysis::data::{Agreement, LOOK_BACK, command, is_invented, value};
use crate::graphics::text_width::{fitted, text_width};
use crate::msg::is_you;
use crate::{t, tr};

/// The room for a value in a server, and the largest size of its font, in the units of the server's drawing.
pub const WIDTH: f64 = 90.0;
const SIZE_MAX: f64 = 26.0;
/// The room for a name, which stands above the middle.
const NAME_ROOM: f64 = 76.0;
/// The widths from which a name is narrowed and shortened, in multiples of its font's size.
const NAME_WIDTH: f64 = 5.2;
const NAME_WIDTH_MAX: f64 = 7.5;
/// The room for a role in the middle of a server, and for the line below a value, in the units of its drawing.
const ROLE_WIDTH: f64 = 80.0;
const LAST_LINE_WIDTH: f64 = 76.0;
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
pub(super) fn shown_key(moment: &Moment) -> Option<Arc<str>> {
    let world = moment.analysis.world;
    let keys = || {
        world.machines().iter().flat_map(|machine| {
            let pairs = machine.kv().into_iter().flat_map(|kv| kv.iter().take(LOOK_BACK));
            pairs.map(|it| it.0).filter(move |key| !is_invented(world, machine, key))
        })
    };
    if moment.analysis.is_broken()
        && let Some(key) =
            keys().find(|key| world.machines().iter().any(|it| moment.analysis.opponent(it, key).is_some()))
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
    let (world, agreement) = (moment.analysis.world, moment.analysis.agreement(machine, key)?);
    if is_invented(world, machine, key) {
        return None;
    }
    let (machines, own) = (world.machines(), value(world, machine, key));
    let (words, spoken) = match own.as_ref().map(Option::as_deref) {
        None => ("?", t!("value of a key" => "not reported")),
        Some(None) => ("–", t!("value of a key" => "not set")),
        Some(Some("")) => ("“”", t!("value of a key" => "empty")),
        Some(Some(value)) => (value, value),
    };
    let has_others =
        machines.iter().filter_map(Machine::kv).any(|kv| kv.iter().any(|(other, _)| **other != *key));
    let has_traffic = world.clients().any(|client| client.setup().is_some());
    let is_quoted = looks_like_label(words);
    let is_number = words.starts_with(|it: char| it.is_ascii_digit());
    let least = moment.geometry.node_font().ceil();
    let words = fitted(words, WIDTH / least / NARROWEST);
    let width = text_width(&words) + if is_quoted { text_width("“”") } else { 0.0 };
    let room_beside = |name: &str| WIDTH - 0.95 * least * text_width(name);
    let needs_key = has_others || has_traffic || is_quoted || is_number || !matches!(own, Some(Some(_)));
    let name = Some(format!("{}: ", fitted(key, 3.2)))
        .filter(|name| needs_key && width * least <= room_beside(name));
    let name = name.unwrap_or_default();
    let size = (0.94 * room_beside(&name) / width).min(SIZE_MAX).max(least) as u8;
    let sentence = tr!("{key} is {value}", key = fitted(key, 40.0), value = fitted(spoken, 80.0));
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

/// Whether a value begins like a name, a term or a role.
fn looks_like_label(value: &str) -> bool {
    let first_word = value.split(|it: char| !it.is_alphabetic()).next().unwrap_or_default();
    RESERVED_WORDS.split(' ').any(|reserved| reserved.eq_ignore_ascii_case(first_word))
}

/// Returns the words for a server's term.
pub fn term_label(term: u64) -> String {
    tr!("term {term}")
}

/// Returns the share of its width at which a role fits into the middle of a server whose small words have this size.
pub fn role_scale(role: &str, font: f64) -> f64 {
    (ROLE_WIDTH / font.max(15.0) / text_width(role)).min(1.0)
}

/// The same for the last line in a server.
pub fn last_line_scale(words: &str, font: f64) -> f64 {
    (LAST_LINE_WIDTH / font / (0.9 * text_width(words))).min(1.0)
}

/// Returns a name as it fits into a server, and the width to which its letters must be narrowed, if any.
pub fn fitted_name(name: &str) -> (String, Option<f64>) {
    (fitted(name, NAME_WIDTH_MAX), (text_width(name) > NAME_WIDTH).then_some(NAME_ROOM))
}

#[cfg(test)]
mod tests {
    use mini_raft_core::raft::NodeId;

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
