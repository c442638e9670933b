//! What the stage says of a server: its value, the tag at its edge, and its callout.

use mini_raft_core::raft::{EntryId, Node, Payload, RoleName, Switchable};
use mini_raft_core::sim::Machine;
use mini_raft_course::parts::Part;

use super::callout::{Callout, Row};
use super::figure::Tone;
use super::scene::Moment;
use super::tags::TagText;
use super::tally::{self, entry_name, tally};
use super::values::{ValueView, value_view};
use crate::account::data::{Agreement, Repeat};
use crate::account::election::has_lost_disk;
use crate::account::logs::LogNews;
use crate::account::role::{is_deposed, is_leaving};
use crate::account::tally::Subject;
use crate::account::violations::Offence;
use crate::model::{RouteEnd, hue};
use crate::text::labels::full_stop;
use crate::{t, text, tr};

/// What stands in a server and on its edge, besides its name, role and term.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Face {
    /// Its value of the shown key.
    pub value: Option<ValueView>,
    /// A few words on its lower edge.
    pub tag: Option<TagText>,
    pub is_leader: bool,
    /// Whether it leads a term that a later leader has ended.
    pub is_deposed: bool,
    /// Whether it is one side of a broken promise.
    pub is_wrong: bool,
}

impl Face {
    /// Returns the value and the tag as a sentence.
    pub fn sentence(&self) -> Option<String> {
        let value = self.value.iter().map(|value| value.sentence.clone());
        let parts: Vec<String> = value.chain(self.tag.iter().map(TagText::written)).collect();
        (!parts.is_empty()).then(|| full_stop(&parts.join(t!("between the lines of a label" => "; "))))
    }
}

/// Returns the face of a server that shows this key, and its callout if it has one. `news` is that of its log.
pub(super) fn describe(
    moment: &Moment,
    machine: &Machine,
    news: Option<LogNews>,
    key: Option<&str>,
) -> (Face, Option<Callout>) {
    let value = key.and_then(|key| value_view(moment, machine, key));
    let agreement = value.as_ref().map_or(Agreement::Current, |value| value.agreement);
    let offence = moment.account.offence(machine.id()).filter(|_| moment.explains(Part::Checks));
    let node = machine.node().filter(|_| moment.parts.has(Part::Roles));
    let is_deposed = node.is_some_and(|node| is_deposed(moment.account.world, node));
    let lease = lease_rows(moment, machine);
    let mut rows = match (offence, node) {
        (Some(offence), _) => offence_rows(moment, offence),
        (None, Some(node)) => role_rows(moment, node, news.as_ref(), is_deposed && lease.is_none()),
        (None, None) => Vec::new(),
    };
    rows.extend(lease.unwrap_or_default());
    let tag = match agreement {
        Agreement::Disagrees(other) => Some(TagText::unequal(moment.names.node(other.0))),
        _ if is_deposed => Some(TagText::new(text::server::OLD_LEADER.get(), Tone::Notable)),
        _ => tag(moment, machine, news, agreement).map(|(words, tone)| TagText::new(words, tone)),
    };
    let callout = (!rows.is_empty()).then(|| Callout {
        owner: RouteEnd::Node(machine.id().0),
        name: moment.names.node(machine.id().0),
        hue: machine.node().and_then(|node| hue(node.current_term().0)),
        is_wrong: offence.is_some(),
        is_subject: false,
        rows,
    });
    let is_leader = node.is_some_and(|node| node.role() == RoleName::Leader);
    let is_wrong = offence.is_some() || matches!(agreement, Agreement::Disagrees(_));
    (Face { value, tag, is_leader, is_deposed, is_wrong }, callout)
}

/// Returns the few words on the edge of a server. The first that applies is shown.
fn tag(
    moment: &Moment,
    machine: &Machine,
    news: Option<LogNews>,
    agreement: Agreement,
) -> Option<(&'static str, Tone)> {
    let (world, shows_logs) = (moment.account.world, moment.parts.has(Part::Logs));
    if has_lost_disk(world, machine) {
        Some((text::server::LOST_DISK.get(), Tone::Notable))
    } else if is_leaving(world, machine.id()) {
        Some((text::server::LEAVING.get(), Tone::Notable))
    } else if shows_logs
        && !moment.is_example
        && let Some(repeat) = moment.account.latest_repeat(machine)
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
fn role_rows(moment: &Moment, node: &Node<Switchable>, news: Option<&LogNews>, is_deposed: bool) -> Vec<Row> {
    let (world, tally) = (moment.account.world, tally(moment, node));
    // An old leader may still commit an entry that its successor has too.
    let may_commit = tally.as_ref().is_some_and(|tally| match tally.subject {
        Subject::Open(entry) | Subject::OldTerm(entry) => {
            world.leading().is_some_and(|it| it.log().holds(entry))
        }
        _ => true,
    });
    let mut rows = tally.map(|tally| tally::rows(moment, node, tally)).unwrap_or_default();
    let mut add =
        |what: &str, why| rows.extend([Row::Status(what.to_owned(), Tone::Notable), Row::Detail(why)]);
    if let Some(why) =
        moment.account.step_down(node.id()).and_then(|it| text::server::step_down(&it, &moment.names))
    {
        add(t!("gave up its crown"), why);
    } else if let Some(LogNews::Skipped(last)) = news {
        add(text::server::SKIPPED_SNAPSHOT.get(), tr!("already has entries 1–{last}"));
    }
    // A majority is in a later term, and refuses whatever this leader adds from now on.
    if is_deposed && !may_commit && moment.explains(Part::Roles) && world.setup().without.is_empty() {
        add(t!("lost its majority"), tr!("commits nothing new"));
    }
    rows
}

fn offence_rows(moment: &Moment, offence: Offence) -> Vec<Row> {
    let bad = |words: &str| Row::Status(words.to_owned(), Tone::Bad);
    let title = |id: EntryId| {
        let entry = moment.account.entry(id).filter(|entry| entry.payload != Payload::Noop);
        Row::Title(entry.map_or_else(|| tr!("entry {index}", index = id.index), entry_name))
    };
    match offence {
        Offence::SharesTerm { term, rival } => {
            let leads = tr!("leads term {term}");
            // Translators: the line below "leads term 3": another server leads that term too.
            vec![bad(&leads), bad(&tr!("so does {server}", server = moment.names.node(rival.0)))]
        }
        Offence::Lacks(entry) => vec![title(entry), bad(t!("missing in this leader"))],
        Offence::Committed(entry) => vec![title(entry), bad(t!("was committed here"))],
        Offence::Broke(property) => vec![bad(text::server::offence(property))],
    }
}

/// Returns a leader's lease as bars that run out: by its own clock, and by any clock that differs.
fn lease_rows(moment: &Moment, machine: &Machine) -> Option<Vec<Row>> {
    let lease = moment.account.lease(machine).filter(|_| moment.parts.has(Part::Reads))?;
    let bar = |clock: &str, left: f64| match (100.0 * left).ceil() as u8 {
        // Translators: a lease has run out. {clock} is a phrase such as "by its clock".
        0 => Row::Bar(tr!("{clock}: over"), 0),
        left => Row::Bar(clock.to_owned(), left),
    };
    let clock = match machine.clock_rate() {
        ..1.0 => t!("by its slow clock"),
        1.0 => t!("by its clock"),
        _ => t!("by its fast clock"),
    };
    let mut rows = vec![Row::Title(tr!("lease to read")), bar(clock, lease.by_own_clock)];
    rows.extend(lease.by_true_time.map(|left| bar(t!("by true time"), left)));
    // Translators: the time for which a server with a fast clock still refuses to vote.
    rows.extend(lease.fastest_wait.map(|left| bar(t!("a fast server’s wait"), left)));
    Some(rows)
}
