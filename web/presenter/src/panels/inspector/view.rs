//! The view model of the inspector: the reasons for the state of the selected item, and its fields.
//!
//! Only what `for_lesson` keeps is translated. The rest stands only in the laboratory's sidebar, which is English.

mod campaign;
mod entry;
mod event;
mod forecast;
mod leaderless;
mod link;
mod message;
mod message_fields;
mod node;
mod plain;
mod what_if;

use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::{Clause, Index, NodeId, Term};
use mini_raft_sim::cluster::{Event, World};

pub use self::forecast::{Forecast, MessageDetails, message_details};
use crate::analysis::Analysis;
use crate::history::past_events::Past;
use crate::history::related_events::{Relation, related};
use crate::msg::{FieldName, NodeField, Selection};
use crate::panels::network::view::LinkValues;
use crate::session::PageSession;
use crate::{t, text, tr};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct InspectorView {
    /// The subject. If it changes, all elements are rendered again.
    pub subject: Subject,
    /// A short description of the subject: `Leader of term 4`.
    pub heading: String,
    /// The term whose colour the inspector has.
    pub term: Option<u64>,
    /// What the subject will do, if it is a message in flight. After its arrival in a lecture, what it has done.
    pub forecast: Option<Forecast>,
    /// The main question about the subject's state, with its answer.
    pub why: Option<Why>,
    /// Further questions, with their answers.
    pub more: Vec<Why>,
    /// The state of a node, in the groups of Figure 2.
    pub state: Vec<Section>,
    /// Whether the state stands above the questions. Those about a leader change with each entry, and would move it.
    pub is_state_first: bool,
    /// Its other fields, in groups.
    pub sections: Vec<Section>,
    /// The leader's knowledge of the other nodes.
    pub peers: Vec<PeerRow>,
    /// The settings of a link, unless the user can change none of them.
    pub link: Option<LinkSettings>,
    /// In a lesson, both directions of a link take the place of its settings.
    pub directions: Vec<LinkSettings>,
    /// Related events, such as causes and effects.
    pub related: Vec<RelatedView>,
    /// The chain of causes of an event.
    pub chain: Option<ChainView>,
    /// See `Player::jump_count`.
    pub jump_count: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Subject {
    #[default]
    Nothing,
    Selected(Selection),
    /// The leader, which is shown if nothing is selected.
    Leader(u32),
    /// The selected item no longer exists or is forgotten: a message that has arrived, or an event long past.
    Gone(Selection),
}

/// A question about the subject, with its answer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Why {
    pub question: String,
    /// A label above the answer, if `question` is a statement. Mostly empty.
    pub label: &'static str,
    /// The answer, with the values behind it.
    pub answer: String,
    /// The events that belong to the answer, each after its time, the earliest first.
    pub moments: Vec<(String, String)>,
    pub rule: Option<Clause>,
    /// The number of the event behind the answer, if there is one and it is still remembered.
    pub event: Option<u64>,
    /// Whether it asks what could happen. Such a question stands below the state, so that it cannot push that out of sight.
    pub is_what_if: bool,
}

/// A group of fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// The title: `On disk`.
    pub title: &'static str,
    /// A short note, which may be empty: `server by server`.
    pub note: &'static str,
    pub fields: Vec<FieldView>,
}

impl Section {
    pub fn new(title: &'static str, note: &'static str, fields: Vec<FieldView>) -> Section {
        Section { title, note, fields }
    }
}

/// A field with its name and value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FieldView {
    /// The name, as in the paper.
    pub name: String,
    pub value: String,
    /// Whether the value is a term of the glossary. Other values may be a user's words.
    pub is_explained: bool,
    /// The term whose colour the value has.
    pub term: Option<u64>,
    /// The field to look up when the user clicks the name, to find the event of the last change.
    pub last_change_of: Option<NodeField>,
}

/// A leader's knowledge of one other node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PeerRow {
    pub node: u32,
    /// `next_index` of Figure 2.
    pub next_index: u64,
    /// `match_index` of Figure 2.
    pub match_index: u64,
    /// What is unusual about the leader's messages to it: `needs a snapshot`. Mostly empty.
    pub note: String,
}

/// The settings of one direction of a link.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LinkSettings {
    pub from: u32,
    pub to: u32,
    /// Whether it drops everything.
    pub cut: bool,
    /// `None` for a link between real nodes, whose settings are not known.
    pub sliders: Option<LinkValues>,
}

/// A related event, which the user can select.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RelatedView {
    /// Its number.
    pub event: u64,
    pub how: Relation,
    /// What happened, in a sentence.
    pub text: String,
}

/// The chain of causes of an event: the rules that fired, from the event back to its origin.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChainView {
    /// The steps, the latest first, without the event itself.
    pub steps: Vec<RelatedView>,
    /// The number of steps before a gap, and the number of steps that are left out there.
    pub left_out: Option<(usize, usize)>,
    /// The origin of the chain, as text.
    pub root: &'static str,
    /// Set if earlier causes are no longer remembered: the moment to go back to, in microseconds, and its event.
    pub continues_at: Option<(u64, u64)>,
}

impl InspectorView {
    /// Returns the node that the inspector is about, if it is about one.
    pub fn node(&self) -> Option<u32> {
        match self.subject {
            Subject::Leader(node) | Subject::Selected(Selection::Node(node)) => Some(node),
            _ => None,
        }
    }

    /// Keeps only the main explanation of what the student has selected, or the directions of a link.
    fn for_lesson(self, analysis: Analysis, parts: Parts) -> InspectorView {
        let world = analysis.world;
        let in_plain_words = match self.subject {
            Subject::Nothing | Subject::Leader(_) => {
                let heading = tr!("Select a server to see why it has its role.");
                return InspectorView { heading, ..InspectorView::default() };
            }
            Subject::Selected(Selection::Link { from, to }) if parts.has(Part::Cuts) => {
                let directions = link::directions(world, NodeId(from), NodeId(to));
                return InspectorView { subject: self.subject, directions, ..InspectorView::default() };
            }
            Subject::Selected(Selection::Entry { node, index }) => {
                plain::why_old_entry_waits(world, NodeId(node), Index(index))
            }
            Subject::Selected(Selection::Message(_)) => self.why.clone().map(|why| Why {
                question: tr!("What does this message say?"),
                answer: why.question,
                ..Why::default()
            }),
            _ => self.node().and_then(|id| plain::why_in_role(analysis, NodeId(id))),
        };
        let why = in_plain_words.or(self.why).map(|why| Why { rule: None, event: None, ..why });
        InspectorView {
            subject: self.subject,
            heading: if why.is_some() { String::new() } else { self.heading },
            term: self.term,
            why,
            ..InspectorView::default()
        }
    }

    /// Removes all explanations, while a lesson waits for the student's own.
    fn without_reasons(self) -> InspectorView {
        let answer = text::lesson::ANSWER_FIRST.to_string();
        let is_asked_for = matches!(self.subject, Subject::Selected(_)) && self.directions.is_empty();
        let why = is_asked_for.then(|| Why { question: tr!("Why?"), answer, ..Why::default() });
        InspectorView { why, forecast: None, more: Vec::new(), related: Vec::new(), chain: None, ..self }
    }
}

impl Why {
    fn new(question: impl Into<String>, answer: impl Into<String>, rule: Clause) -> Why {
        Why { question: question.into(), answer: answer.into(), rule: Some(rule), ..Why::default() }
    }
}

/// Returns a line of [`Why::moments`].
fn moment(event: &Event) -> (String, String) {
    (text::moment(event.at), text::event(event))
}

impl FieldView {
    fn new(name: impl Into<String>, value: impl ToString) -> FieldView {
        FieldView { name: name.into(), value: value.to_string(), ..FieldView::default() }
    }

    fn of_term(name: &str, term: Term) -> FieldView {
        FieldView { term: Some(term.0), ..FieldView::new(name, term) }
    }

    /// Makes this field of a node clickable, to find the event of its last change.
    fn of_node(self, node: NodeId, name: FieldName) -> FieldView {
        FieldView { last_change_of: Some(NodeField { node: node.0, name }), ..self }
    }
}

/// Returns the name of the shown item: `node-1`, `entry 14`.
pub fn title(world: &World, selection: Selection) -> String {
    match selection {
        Selection::Nothing => {
            world.leader().map_or_else(|| "No leader".to_owned(), |leader| leader.to_string())
        }
        Selection::Node(node) => NodeId(node).to_string(),
        Selection::Message(id) => format!("message {id}"),
        Selection::Link { from, to } => format!("{} → {}", NodeId(from), NodeId(to)),
        Selection::Event(seq) => format!("event {seq}"),
        Selection::Entry { index, .. } => format!("entry {index}"),
    }
}

/// Builds the inspector of the session, for a page that shows these parts.
pub fn inspector_view(session: &PageSession, parts: Parts) -> InspectorView {
    let selection = session.selection.current();
    if selection == Selection::Nothing && session.has_open_question() && !parts.has(Part::Laboratory) {
        return InspectorView::default();
    }
    let view = session.selection.with_known_events(&session.player, |past| {
        inspector_view_for(session.analysis(), past, selection, parts)
    });
    let link = view.link.and_then(|link| link::editable_settings(link, session.source()));
    let forecast =
        if parts.has(Part::Laboratory) { forecast::forecast(session).or(view.forecast) } else { None };
    let view = InspectorView { link, forecast, jump_count: session.player.jump_count, ..view };
    if session.has_open_question() { view.without_reasons() } else { view }
}

/// Builds the inspector of an item, for a page that shows these parts.
pub(crate) fn inspector_view_for(
    analysis: Analysis,
    past: Past,
    selection: Selection,
    parts: Parts,
) -> InspectorView {
    let view = inspector_view_of(analysis, past, selection);
    if parts.has(Part::Laboratory) { view } else { view.for_lesson(analysis, parts) }
}

/// Builds the inspector of an item. If nothing is selected, this is the leader. `past` has the events that it links to.
pub fn inspector_view_of(analysis: Analysis, past: Past, selection: Selection) -> InspectorView {
    let world = analysis.world;
    let view = match selection {
        Selection::Nothing => {
            if let Some(leader) = world.leader()
                && let Some(view) = node::view(analysis, past, leader)
            {
                return InspectorView { subject: Subject::Leader(leader.0), ..view };
            }
            return leaderless::view(analysis);
        }
        Selection::Node(id) => node::view(analysis, past, NodeId(id)),
        Selection::Message(id) => message::view(world, past, id),
        Selection::Link { from, to } => link::view(world, NodeId(from), NodeId(to)),
        Selection::Event(seq) => event::view(past, seq),
        Selection::Entry { node, index } => entry::view(world, NodeId(node), Index(index)),
    };
    let Some(view) = view else { return missing_view(selection) };
    // The explanation of a message already has its cause.
    let mut related =
        if matches!(selection, Selection::Message(_)) { Vec::new() } else { related(world, past, selection) };
    // The chain of an event may already begin with its only cause.
    if let Some(first) = view.chain.as_ref().and_then(|chain| chain.steps.first())
        && related.iter().filter(|(how, _)| *how == Relation::Cause).count() == 1
    {
        related.retain(|(_, event)| event.seq != first.event);
    }
    let related = related
        .into_iter()
        .map(|(how, event)| RelatedView { event: event.seq, how, text: text::event(event) })
        .collect();
    let forecast = message::past_checks(analysis, past, selection);
    InspectorView { subject: Subject::Selected(selection), forecast, related, ..view }
}

/// Returns the view that says why the selected item cannot be shown.
fn missing_view(selection: Selection) -> InspectorView {
    let heading = match selection {
        Selection::Message(_) => t!("It has arrived, or is lost"),
        Selection::Event(_) => t!("The page no longer remembers it"),
        Selection::Entry { .. } => t!("It is not in this log any more"),
        Selection::Node(_) | Selection::Link { .. } | Selection::Nothing => {
            t!("It does not exist in this run")
        }
    };
    InspectorView {
        subject: Subject::Gone(selection),
        heading: heading.to_owned(),
        ..InspectorView::default()
    }
}

#[cfg(test)]
mod tests;
