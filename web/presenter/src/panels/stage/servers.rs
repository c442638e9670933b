//! What the stage says of a server: its value, its badge, and its part of the note.

use mini_raft_core::raft::{Node, NodeId, RoleName, Switchable};
use mini_raft_core::sim::Machine;
use mini_raft_course::parts::Part;

use super::badge::Tag;
use super::figure::Tone;
use super::note::{Rank, Report};
use super::scene::Moment;
use super::tally::{self, entry_name, tally};
use super::values::{ValueView, value_view};
use crate::analysis::data::{Agreement, Repeat};
use crate::analysis::election::{has_lost_disk, reaches_majority};
use crate::analysis::logs::LogNews;
use crate::analysis::role::{is_deposed, is_leaving};
use crate::analysis::sides::joint_configuration;
use crate::analysis::tally::{Count, Subject, Tally};
use crate::analysis::violations::Offence;
use crate::text::labels::full_stop;
use crate::{t, text, tr};

/// What stands in a server and on its edge, besides its name, role and term.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Face {
    /// Its value of the shown key.
    pub value: Option<ValueView>,
    /// The rows of dots in its badge.
    pub counts: Vec<Count>,
    /// They stand in its badge, unless that has a count.
    pub tags: Vec<Tag>,
    pub report: Option<Report>,
    /// Whether it leads a term that a later leader has ended.
    pub is_deposed: bool,
    /// Whether it is one side of a broken promise.
    pub is_wrong: bool,
}

impl Face {
    /// Returns the tags whose place a count has taken. An old leader is known by its role.
    pub fn tag_in_row(&self) -> Option<String> {
        let tags = self.tags.iter().filter(|tag| !tag.repeats_role).map(|tag| &tag.words);
        Some(text::clauses(tags)).filter(|words| !words.is_empty() && !self.counts.is_empty())
    }

    /// Returns the value and the tags as a sentence.
    pub fn sentence(&self) -> Option<String> {
        let value = self.value.iter().map(|value| value.sentence.clone());
        let parts: Vec<String> = value.chain(self.tags.iter().map(|tag| tag.words.clone())).collect();
        (!parts.is_empty()).then(|| full_stop(&parts.join(t!("between the lines of a label" => "; "))))
    }
}

/// Returns the face of a server that shows this key. `news` is that of its log.
pub(super) fn describe(moment: &Moment, machine: &Machine, news: Option<LogNews>, key: Option<&str>) -> Face {
    let value = key.and_then(|key| value_view(moment, machine, key));
    let agreement = value.as_ref().map_or(Agreement::Current, |value| value.agreement);
    let offence = moment.analysis.offence(machine.id()).filter(|_| moment.explains(Part::Checks));
    let node = machine.node().filter(|_| moment.parts.has(Part::Roles));
    let is_deposed = node.is_some_and(|node| is_deposed(moment.analysis.world, node));
    let (server, tally) = (machine.id(), node.and_then(|node| tally(moment, node)));
    let bars = lease_bars(moment, machine).unwrap_or_default();
    let mut sentences = Vec::from_iter(offence.map(|it| offence_sentence(moment, server, it)));
    sentences.extend(bars.first().map(|(_, left)| match left {
        0 => tr!("{server} had a lease to read."),
        _ => tr!("{server} has a lease to read."),
    }));
    if let (None, Some(node)) = (offence, node) {
        sentences.extend(role_sentences(
            moment,
            node,
            tally.as_ref(),
            news.as_ref(),
            is_deposed && bars.is_empty(),
        ));
    }
    let mut tags = Vec::from_iter(match agreement {
        Agreement::Disagrees(other) => Some(Tag::new(format!("≠ {}", moment.names.node(other.0)), Tone::Bad)),
        _ if is_deposed => Some(Tag::old_leader()),
        _ => tag(moment, machine, news, agreement).map(|(words, tone)| Tag::new(words, tone)),
    });
    if machine.clock_rate() != 1.0 {
        tags.push(Tag::new(tr!("clock {rate}", rate = format!("×{}", machine.clock_rate())), Tone::Quiet));
    }
    let counts = node.zip(tally).map(|(node, it)| tally::rows(moment, node, &it)).unwrap_or_default();
    let is_wrong = offence.is_some() || matches!(agreement, Agreement::Disagrees(_));
    let mut face = Face { value, counts, tags, report: None, is_deposed, is_wrong };
    if !sentences.is_empty() {
        // Not every view of the logs has room for a tag.
        sentences.extend(face.tag_in_row().map(|words| tr!("{name}: {words}.", name = server)));
        let rank = match node.map(Node::role) {
            _ if !bars.is_empty() => Rank::Lease,
            Some(RoleName::Leader) if !is_deposed && reaches_majority(moment.analysis.world, server) => {
                Rank::Leader
            }
            Some(RoleName::Candidate | RoleName::PreCandidate) => Rank::Candidate,
            _ => Rank::Other,
        };
        let rank = if offence.is_some() { Rank::Wrong } else { moment.rank(&server.to_string(), rank) };
        // Beside the subject of a card, a count that is over would only distract.
        if rank == Rank::Aside && face.counts.iter().all(|count| count.missing() == 0) {
            face.counts.clear();
        }
        face.report = Some(Report { rank, sentences, bars });
    }
    face
}

/// Returns the few words on the edge of a server. The first that applies is shown.
fn tag(
    moment: &Moment,
    machine: &Machine,
    news: Option<LogNews>,
    agreement: Agreement,
) -> Option<(&'static str, Tone)> {
    let (world, shows_logs) = (moment.analysis.world, moment.parts.has(Part::Logs));
    let votes_before_and_after = joint_configuration(world)
        .map(|it| [it.outgoing(), it.voters()].map(|voters| voters.contains(&machine.id())));
    if has_lost_disk(world, machine) {
        Some((text::server::LOST_DISK.get(), Tone::Notable))
    } else if votes_before_and_after == Some([false, true]) {
        Some((text::server::JOINING.get(), Tone::Notable))
    } else if votes_before_and_after == Some([true, false]) || is_leaving(world, machine.id()) {
        Some((text::server::LEAVING.get(), Tone::Notable))
    } else if shows_logs
        && !moment.is_play_scenario
        && let Some(repeat) = moment.analysis.latest_repeat(machine)
    {
        Some((text::server::repeat(repeat), if repeat == Repeat::Skipped { Tone::Quiet } else { Tone::Bad }))
    } else if shows_logs && matches!(news, Some(LogNews::Installed(_))) {
        Some((text::server::GOT_SNAPSHOT.get(), Tone::Quiet))
    } else if agreement == Agreement::Behind && moment.is_about(&machine.id().to_string()) {
        Some((text::server::BEHIND.get(), Tone::Quiet))
    } else {
        None
    }
}

/// Returns what a server counts, and what has just become of its crown or of a snapshot.
fn role_sentences(
    moment: &Moment,
    node: &Node<Switchable>,
    tally: Option<&Tally>,
    news: Option<&LogNews>,
    is_deposed: bool,
) -> Vec<String> {
    let (world, server) = (moment.analysis.world, node.id());
    // An old leader may still commit an entry that its successor has too.
    let may_commit = tally.is_some_and(|tally| match tally.subject {
        Subject::Open(entry) | Subject::OldTerm(entry) => {
            world.leading().is_some_and(|it| it.log().holds(entry))
        }
        _ => true,
    });
    let mut all = tally.map(|tally| tally::sentences(moment, node, tally)).unwrap_or_default();
    if let Some(why) = moment.analysis.step_down(server).and_then(|it| text::server::step_down(&it)) {
        all.push(tr!("{server} gave up its crown: {why}."));
    } else if let Some(LogNews::Skipped(last)) = news {
        all.push(tr!("{server} skips a late snapshot: it already has entries 1 to {last}."));
    }
    // A majority is in a later term, and refuses whatever this leader adds from now on.
    if is_deposed && !may_commit && moment.explains(Part::Roles) && world.setup().without.is_empty() {
        all.insert(all.len().min(1), tr!("{server} has lost its majority, and commits nothing new."));
    }
    all
}

fn offence_sentence(moment: &Moment, server: NodeId, offence: Offence) -> String {
    match offence {
        Offence::SharesTerm { term, rival } => tr!("{server} leads term {term}, and so does {rival}."),
        Offence::Lacks(id) => tr!("{server} leads without {entry}.", entry = entry_name(moment, id)),
        Offence::Committed(id) => tr!("{server} has committed {entry}.", entry = entry_name(moment, id)),
        Offence::Broke(property) => {
            tr!("{name}: {words}.", name = server, words = text::server::offence(property))
        }
    }
}

/// Returns a leader's lease as bars that run out: by its own clock, and by any clock that differs.
fn lease_bars(moment: &Moment, machine: &Machine) -> Option<Vec<(String, u8)>> {
    let lease = moment.analysis.lease(machine).filter(|_| moment.parts.has(Part::Reads))?;
    let bar = |clock: &str, left: f64| match (100.0 * left).ceil() as u8 {
        // Translators: a lease has run out. {clock} is a phrase such as "by its clock".
        0 => (tr!("{clock}: over"), 0),
        left => (clock.to_owned(), left),
    };
    let clock = match machine.clock_rate() {
        ..1.0 => t!("by its slow clock"),
        1.0 => t!("by its clock"),
        _ => t!("by its fast clock"),
    };
    let mut rows = vec![bar(clock, lease.by_own_clock)];
    rows.extend(lease.by_true_time.map(|left| bar(t!("by true time"), left)));
    // Translators: the time for which a server with a fast clock still refuses to vote.
    rows.extend(lease.fastest_wait.map(|left| bar(t!("a fast voter says no"), left)));
    Some(rows)
}
