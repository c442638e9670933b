//! Builds the *face* of a server: what the picture of the cluster says about it besides its name, role and term.
//!
//! That is its value of one key, its badge, and its sentences for the *note*, the text below the logs. The *badge*, on
//! the server's edge, has dots that count votes or copies, or else *tags* of a few words, such as "stepped down", or else
//! the server's [copy](super::copies) of a write.
//!
//! # Adding a mark
//! 1. Find the value that you want to show in `analysis/`, or add it there.
//! 2. Add it in one of these functions. Screen readers and exported images then get it too.
//!    - `status_tag` returns only the most important state of a server. Use it for a tag that may give way to another.
//!    - `tags` collects all tags of a server. Use it for a tag that must appear beside the others, or that names a
//!      server. While the badge counts votes or copies, the tags move to the server's row in the logs.
//!    - `role_sentences` returns the sentences for the note.
//! 3. Show it only if `context.explains(Part::…)`. Otherwise it would appear in lessons that have not introduced it, or
//!    give away the answer to a question.
//! 4. Test it with `assert_says` in `tests.rs`. `tests/e2e/overlaps.test.mjs` fails if the mark touches anything else.
//! 5. Run `make translations`.

use mini_raft_course::illustration::Illustration;
use mini_raft_course::parts::Part;
use mini_raft_protocol::{EntryId, Node, NodeId, RoleName, Switchable};
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::servers::{has_lost_disk, reaches_majority};

use super::badge::{Row, Tag};
use super::copies::{CopyView, copy_view};
use super::figure::Tone;
use super::note::{Rank, Report};
use super::scene::StageContext;
use super::tally::{self, entry_name, tally};
use super::values::{ValueView, value_view};
use crate::analysis::data::{Agreement, Repeat};
use crate::analysis::logs::LogNews;
use crate::analysis::membership::{MemberKind, member};
use crate::analysis::news::News;
use crate::analysis::role::{followed_old_leader, is_deposed, is_leaving};
use crate::analysis::sides::joint_configuration;
use crate::analysis::tally::{Subject, Tally};
use crate::analysis::violations::PartInViolation;
use crate::text::labels::full_stop;
use crate::{t, text, tr};

/// What stands in a server and on its edge, besides its name, role and term.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Face {
    /// Its value of the shown key.
    pub value: Option<ValueView>,
    /// The term of the entry that has just written that value.
    pub lit_term: Option<u64>,
    /// The rows of dots in its badge.
    pub counts: Vec<Row>,
    /// They stand in its badge, unless that has a count.
    pub tags: Vec<Tag>,
    /// The write that it has, and does not know to be committed.
    pub copy: Option<CopyView>,
    pub report: Option<Report>,
    /// Whether it leads a term that a later leader has ended.
    pub is_deposed: bool,
    /// Whether it is one side of a broken guarantee.
    pub is_wrong: bool,
}

impl Face {
    /// Returns the tags whose place a count has taken. An old leader is known by its role.
    pub fn tag_in_row(&self) -> Option<String> {
        if self.counts.is_empty() {
            return None;
        }
        let tags = self.tags.iter().filter(|tag| !tag.repeats_role);
        let words = text::clauses(tags.map(|tag| &tag.words));
        if words.is_empty() { None } else { Some(words) }
    }

    /// Returns the value, the copy and the tags as a sentence.
    pub fn sentence(&self) -> Option<String> {
        let value = self.value.iter().map(|value| value.sentence.clone());
        let copy = self.copy.iter().map(|copy| copy.sentence.clone());
        let parts: Vec<String> =
            value.chain(copy).chain(self.tags.iter().map(|tag| tag.words.clone())).collect();
        (!parts.is_empty()).then(|| full_stop(&parts.join(t!("between the lines of a label" => "; "))))
    }
}

/// Returns the face of a server, with its value of `key`. `news` is what has lately happened to its log.
pub(super) fn describe(
    context: &StageContext,
    machine: &Machine,
    news: Option<LogNews>,
    key: Option<&str>,
) -> Face {
    let server = machine.id();
    let value = key.and_then(|key| value_view(context, machine, key));
    let agreement = value.as_ref().map_or(Agreement::Current, |value| value.agreement);
    let violation =
        if context.explains(Part::Checks) { context.analysis.part_in_violation(server) } else { None };
    // While the page hides roles, `None` leaves out everything below that depends on the role.
    let node = if context.screen.parts.has(Part::Roles) { machine.node() } else { None };
    let is_deposed = node.is_some_and(|node| is_deposed(context.analysis.world, node));
    let tally = node.and_then(|node| tally(context, node));

    // The sentences for the note below the logs. A violation replaces the usual ones about the role.
    let sentences = match (violation, node) {
        (Some(violation), _) => vec![violation_sentence(context, server, violation)],
        (None, Some(node)) => role_sentences(context, node, tally.as_ref(), news.as_ref(), is_deposed),
        (None, None) => Vec::new(),
    };

    // The badge on the server's edge.
    let tags = tags(context, machine, news, agreement, is_deposed);
    let is_wrong = violation.is_some() || matches!(agreement, Agreement::Disagrees(_));
    let counts = match (node, tally) {
        (Some(node), Some(tally)) if is_wrong || !context.passes_over(server) => {
            tally::badge_rows(context, node, &tally)
        }
        _ => Vec::new(),
    };
    let key_in_middle = if value.is_some() { key } else { None };
    let copy = copy_view(context, machine, key_in_middle);
    let mut face = Face { value, lit_term: None, counts, tags, copy, report: None, is_deposed, is_wrong };
    if sentences.is_empty() {
        return face;
    }

    // The note does not have room for every report, and chooses by rank.
    let usual_rank = rank_by_role(context, node, is_deposed);
    let rank = if violation.is_some() { Rank::Wrong } else { context.rank(&server.to_string(), usual_rank) };
    // While a lesson's text is about another server, a count that is complete would only distract.
    if rank == Rank::Aside && face.counts.iter().all(|row| row.count.is_enough()) {
        face.counts.clear();
    }
    face.report = Some(Report { rank, sentences });
    face
}

fn rank_by_role(context: &StageContext, node: Option<&Node<Switchable>>, is_deposed: bool) -> Rank {
    let Some(node) = node else { return Rank::Other };
    match node.role() {
        RoleName::Leader if !is_deposed && reaches_majority(context.analysis.world, node.id()) => {
            Rank::Leader
        }
        RoleName::Candidate | RoleName::PreCandidate => Rank::Candidate,
        _ => Rank::Other,
    }
}

/// Returns the most important tag of a server, and further ones for a wrong clock and a slow disk.
fn tags(
    context: &StageContext,
    machine: &Machine,
    news: Option<LogNews>,
    agreement: Agreement,
    is_deposed: bool,
) -> Vec<Tag> {
    let mut tags = Vec::new();
    let mut shows_step_down = false;
    if let Agreement::Disagrees(other) = agreement {
        tags.push(Tag::new(format!("≠ {}", context.names.node(other.0)), Tone::Bad));
    } else if is_deposed && !context.is_brief_at(machine.id()) {
        tags.push(Tag::old_leader());
    } else if let Some(node) = machine.node()
        && shown_old_leader(context, node).is_some()
    {
        // Translators: a tag at a follower that has missed an election. It has little room.
        tags.push(Tag::new(tr!("still in t{term}", term = node.current_term()), Tone::Notable));
    } else if let Some(status) = status_tag(context, machine, news, agreement) {
        shows_step_down = status == StatusTag::SteppedDown;
        tags.push(status.tag());
    }
    if machine.clock_rate() != 1.0 {
        tags.push(Tag::new(tr!("clock {rate}", rate = format!("×{}", machine.clock_rate())), Tone::Quiet));
    }
    let (sync_min, _) = machine.disk().sync_range();
    let (_, usual_sync_max) = context.analysis.world.setup().disk.sync;
    if sync_min > usual_sync_max && context.screen.parts.has(Part::Hardware) {
        tags.push(Tag::new(t!("slow disk"), Tone::Quiet));
    }
    // The reason for stepping down needs the badge's second row to itself.
    if shows_step_down && tags.len() == 1 {
        tags.extend(higher_term_tag(context, machine));
    }
    if context.passes_over(machine.id()) {
        tags.iter_mut().for_each(Tag::tone_down);
    }
    tags
}

/// Returns the comparison of terms after which a leader has just stepped down.
fn higher_term_tag(context: &StageContext, machine: &Machine) -> Option<Tag> {
    if !context.screen.parts.has(Part::Terms) {
        return None;
    }
    let News::Deposed { term, .. } = context.analysis.step_down(machine.id())? else { return None };
    let own = context.analysis.lost_leadership(machine)?.term;
    // Translators: the line below the tag "stepped down". It has little room.
    Some(Tag::new(tr!("saw t{term} > t{own}"), Tone::Notable))
}

/// Returns the old leader that a server still follows, if the user or a lesson points at that server.
fn shown_old_leader(context: &StageContext, node: &Node<Switchable>) -> Option<NodeId> {
    if !context.explains(Part::Terms) || !context.is_about(&node.id().to_string()) {
        return None;
    }
    followed_old_leader(context.analysis.world, node)
}

/// Says why a server has just stepped down, or why it follows an old leader.
fn follower_sentence(context: &StageContext, node: &Node<Switchable>) -> Option<String> {
    let server = node.id();
    if let Some(reason) = context.analysis.step_down(server) {
        let why = text::server::step_down(&reason)?;
        return Some(tr!("{server} gave up its crown: {why}."));
    }
    let leader = shown_old_leader(context, node)?;
    Some(tr!("{server} is still in term {term}, so it follows {leader}.", term = node.current_term()))
}

/// A state of a server that is shown in a few words on its edge.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StatusTag {
    LostDisk,
    Joining,
    Removed,
    Leaving,
    RepeatedRequest(Repeat),
    SteppedDown,
    IgnoresLogs,
    GotSnapshot,
    Behind,
}

impl StatusTag {
    fn tag(self) -> Tag {
        match self {
            StatusTag::LostDisk => Tag::new(text::server::LOST_DISK.get(), Tone::Notable),
            StatusTag::Joining => Tag::new(text::server::JOINING.get(), Tone::Notable),
            StatusTag::Removed => Tag::new(text::server::REMOVED.get(), Tone::Notable),
            StatusTag::Leaving => Tag::new(text::server::LEAVING.get(), Tone::Notable),
            StatusTag::RepeatedRequest(repeat) => {
                let tone = if repeat == Repeat::Skipped { Tone::Quiet } else { Tone::Bad };
                Tag::new(text::server::repeat(repeat), tone)
            }
            StatusTag::SteppedDown => Tag::new(text::server::STEPPED_DOWN.get(), Tone::Notable),
            StatusTag::IgnoresLogs => Tag::new(text::server::IGNORES_LOGS.get(), Tone::Notable),
            StatusTag::GotSnapshot => Tag::new(text::server::GOT_SNAPSHOT.get(), Tone::Quiet),
            StatusTag::Behind => Tag::new(text::server::BEHIND.get(), Tone::Quiet),
        }
    }
}

/// Returns the most important state of a server. States that decide whether its vote counts come first.
fn status_tag(
    context: &StageContext,
    machine: &Machine,
    news: Option<LogNews>,
    agreement: Agreement,
) -> Option<StatusTag> {
    let world = context.analysis.world;
    let server = machine.id();
    if has_lost_disk(world, machine) {
        return Some(StatusTag::LostDisk);
    }
    if let Some(status) = membership_tag(context, server) {
        return Some(status);
    }
    // In a fast run, the tag of a brief event would only blink. A tag that shows something wrong must stay.
    let shows_news = !context.hides_brief_states;
    if let Some(repeat) = shown_repeat(context, machine)
        && (shows_news || repeat != Repeat::Skipped)
    {
        return Some(StatusTag::RepeatedRequest(repeat));
    }
    if shows_news && context.explains(Part::Roles) && context.analysis.step_down(server).is_some() {
        return Some(StatusTag::SteppedDown);
    }
    if context.shows_missing_voting_rule() && is_voting_follower(world, machine) {
        return Some(StatusTag::IgnoresLogs);
    }
    if shows_news && context.screen.parts.has(Part::Logs) && matches!(news, Some(LogNews::Installed(_))) {
        return Some(StatusTag::GotSnapshot);
    }
    // Followers are briefly behind after each write, so only a member that the user or a lesson points at gets the tag.
    if agreement == Agreement::Behind
        && !context.is_brief_at(server)
        && context.is_about(&server.to_string())
        && member(world, server) != MemberKind::Outside
    {
        return Some(StatusTag::Behind);
    }
    None
}

/// Returns how a change of members affects this server, if it does.
fn membership_tag(context: &StageContext, server: NodeId) -> Option<StatusTag> {
    let world = context.analysis.world;
    let joint = joint_configuration(world);
    let is_old_voter = joint.is_some_and(|joint| joint.outgoing().contains(&server));
    let is_new_voter = joint.is_some_and(|joint| joint.voters().contains(&server));
    if is_new_voter && !is_old_voter {
        Some(StatusTag::Joining)
    } else if is_removed(context, server) {
        Some(StatusTag::Removed)
    } else if (is_old_voter && !is_new_voter) || is_leaving(world, server) {
        Some(StatusTag::Leaving)
    } else {
        None
    }
}

/// Returns how a server has just handled a repeated request, if the stage should show that.
fn shown_repeat(context: &StageContext, machine: &Machine) -> Option<Repeat> {
    if !context.screen.parts.has(Part::Logs) || context.is_play_scenario {
        return None;
    }
    let repeat = context.analysis.latest_repeat(machine)?;
    // The picture of a session already marks skipped entries in the logs.
    let is_shown_in_logs = repeat == Repeat::Skipped && context.illustration == Some(Illustration::Session);
    if is_shown_in_logs { None } else { Some(repeat) }
}

fn is_voting_follower(world: &World, machine: &Machine) -> bool {
    machine.node().is_some_and(|node| node.role() == RoleName::Follower)
        && member(world, machine.id()) == MemberKind::Voter
}

/// Whether the page shows the members, and this server is no longer one of them.
fn is_removed(context: &StageContext, server: NodeId) -> bool {
    if context.illustration != Some(Illustration::Members) {
        return false;
    }
    context.analysis.member_change().is_some_and(|change| change.removed.contains(&server))
}

/// Says what a server counts, and whether it has just stepped down, skipped a snapshot, or lost its majority.
fn role_sentences(
    context: &StageContext,
    node: &Node<Switchable>,
    tally: Option<&Tally>,
    news: Option<&LogNews>,
    is_deposed: bool,
) -> Vec<String> {
    let world = context.analysis.world;
    let server = node.id();
    // An old leader may still commit an entry that its successor has too.
    let may_commit = tally.is_some_and(|tally| match tally.subject {
        Subject::Open(entry) | Subject::OldTerm(entry) => {
            world.leading().is_some_and(|successor| successor.log().holds(entry))
        }
        _ => true,
    });
    let mut all = tally.map(|tally| tally::note_sentences(context, node, tally)).unwrap_or_default();
    if let Some(sentence) = follower_sentence(context, node) {
        all.push(sentence);
    } else if let Some(LogNews::Skipped(last)) = news {
        all.push(tr!("{server} skips a late snapshot: it already has entries 1 to {last}."));
    } else if let Some(entry) = unknown_commit(context, node) {
        all.push(tr!(
            "{server} does not know yet that {entry} is committed.",
            entry = entry_name(context, entry)
        ));
    }
    // A majority is in a later term, and refuses whatever this leader adds from now on.
    if is_deposed && !may_commit && context.explains(Part::Roles) && world.setup().without.is_empty() {
        let after_first = all.len().min(1);
        all.insert(after_first, tr!("{server} has lost its majority, and commits nothing new."));
    }
    all
}

/// Returns the last committed entry in a selected follower's log, if the follower has not heard of that commit. Lessons
/// bring this up in their own time.
fn unknown_commit(context: &StageContext, node: &Node<Switchable>) -> Option<EntryId> {
    let is_selected = context.screen.narration.is_caption() && context.is_about(&node.id().to_string());
    if !is_selected || node.role() != RoleName::Follower {
        return None;
    }
    let world = context.analysis.world;
    let entry = node.log().get(world.committed().index.min(node.log().last().index))?;
    let is_committed = world.committed_term_at(entry.index) == Some(entry.term);
    (is_committed && entry.index > node.commit_index()).then(|| entry.id())
}

fn violation_sentence(context: &StageContext, server: NodeId, violation: PartInViolation) -> String {
    match violation {
        PartInViolation::SharesTerm { term, rival } => {
            // Both leaders get the same sentence, which the note then says once.
            let [server, rival] = if server < rival { [server, rival] } else { [rival, server] };
            tr!("{server} leads term {term}, and so does {rival}.")
        }
        PartInViolation::Lacks(id) => tr!("{server} leads without {entry}.", entry = entry_name(context, id)),
        PartInViolation::Committed(id) => {
            tr!("{server} has committed {entry}.", entry = entry_name(context, id))
        }
        PartInViolation::Differed(index, [server, rival]) => {
            tr!("{server} and {rival} did not do the same at index {index}.")
        }
        PartInViolation::Broke(property) => {
            tr!("{name}: {words}.", name = server, words = text::server::violation(property))
        }
    }
}
