//! Chooses the *copy* that a server shows: the oldest write in its log that it does not know to be committed.
//!
//! A copy lands in the server's badge, in the look that it had in flight, and stays there until the server hears of the
//! commit. So the stage alone tells who has a write, and which write cannot be committed.

use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::EntryId;
use mini_raft_sim::cluster::Machine;
use mini_raft_sim::kv::Op;
use mini_raft_sim::servers::{committed_up_to, log_of};

use super::scene::{SUBJECT_WIDTH, StageContext};
use super::tally::entry_name;
use crate::analysis::data::{command, has_only_term};
use crate::analysis::role::heard_leader;
use crate::graphics::term_colour::hue;
use crate::graphics::text_width::{fitted, text_width};
use crate::text::labels::{committed_word, value_alone};
use crate::{tr, trn};

/// A write that a server has, and does not know to be committed.
#[derive(Clone, Debug, PartialEq)]
pub struct CopyView {
    pub(super) entry: EntryId,
    /// Its value, or else all its words.
    pub(super) words: String,
    /// The number of entries after it.
    pub(super) later_entries: u64,
    /// The hue of its term. The copy of a crashed server is faded, and has none.
    pub(super) hue: Option<u8>,
    /// What a screen reader says.
    pub(super) sentence: String,
}

impl CopyView {
    /// Returns `Oslo`, or `Oslo +2`. To fit into this width, only the words are shortened.
    pub(super) fn label(&self, width: f64) -> String {
        let more = if self.later_entries == 0 { String::new() } else { format!(" +{}", self.later_entries) };
        fitted(&self.words, width - text_width(&more)) + &more
    }
}

/// Returns the copy of a server. `key` is the key whose value stands in its middle, if it has one there.
pub(super) fn copy_view(context: &StageContext, machine: &Machine, key: Option<&str>) -> Option<CopyView> {
    let world = context.analysis.world;
    // A follower's copy lasts until its leader commits, whomever the follower itself reaches.
    let committer = heard_leader(world, machine).map_or(machine.id(), |leader| leader.id());
    if !context.explains(Part::Logs) || context.analysis.is_by_hand() || context.is_brief_at(committer) {
        return None;
    }
    // A restart makes a server forget all commits, but it must not show the first write of the whole run again. After a
    // lost disk, or in a run without a rule, other entries may have taken those indexes.
    let log = log_of(machine);
    let known_earlier = machine.highest_commit_at_crash().min(committed_up_to(world, log));
    let open = log.iter_from(machine.known_commit().max(known_earlier).next());
    let requests = open.filter(|entry| !has_only_term(world, entry.id()));
    let mut commands = requests.filter_map(|entry| Some((entry, command(entry)?)));
    let (entry, write) = commands.find(|(_, command)| !matches!(command.op, Op::Get { .. }))?;

    // A value alone is read as the next value in the server's middle.
    let is_shown_key = key == Some(write.op.key());
    let value = if is_shown_key { value_alone(&context.names, write.request, &write.op) } else { None };
    let words = value.unwrap_or_else(|| fitted(&context.names.entry_words()(&entry.payload), SUBJECT_WIDTH));
    let later_entries = log.last().index.0 - entry.index.0;
    let sentence = sentence(&entry_name(context, entry.id()), later_entries, context.screen.parts);
    let hue = machine.node().and(hue(entry.term.0));
    Some(CopyView { entry: entry.id(), words, later_entries, hue, sentence })
}

fn sentence(entry: &str, count: u64, parts: Parts) -> String {
    let committed = committed_word(parts);
    if count == 0 {
        // Translators: this is said of a server. {entry} is “city = Oslo”, and {committed} is "committed" or "final".
        return tr!("has {entry}, not known to be {committed}");
    }
    trn!(
        "has {entry} and 1 more entry, not known to be {committed}",
        "has {entry} and {count} more entries, not known to be {committed}",
        count
    )
}
