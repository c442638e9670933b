//! The view model of the diagram: a line for each node and each client, time downwards, an arrow for each message, a
//! bar for each operation of a client.

use mini_raft_course::experiments::CLIENTS;
use mini_raft_protocol::Fact;
use mini_raft_sim::cluster::{EventKind, World};

use super::proof::with_proof;
use super::words::wordings;
use crate::graphics::node_state::NodeState;
use crate::history::causes::{CausesView, chain};
use crate::history::client_calls::Call;
use crate::history::diagram_data::{DiagramData, DiagramMark, EventTime, Lifeline, SentMessage, StateChange};
use crate::history::past_events::Past;
use crate::message_log::ProofStep;
use crate::msg::DiagramWindow;
use crate::session::PageSession;
use crate::text::Names;

/// Maximum number of drawn messages. If there are more, the minor ones (`is_minor`) are left out first, then the
/// oldest.
const DRAWN_MAX: usize = 2_500;
/// Space below the present while the diagram follows it, as a fraction of the span in view.
const AHEAD: f64 = 0.06;
/// How many usual travel times of a message fit on a sheet of paper. With more, the arrows lie on top of each other.
const FLIGHTS_ON_A_SHEET: u64 = 60;
/// Maximum number of sheets.
const SHEETS_MAX: u64 = 4;
/// Maximum number of the scenario's clients that get a line each. More would leave no room for the servers.
const CLIENT_LINES_MAX: usize = 6;
/// The line that more clients share. No client has its number.
const SHARED_LINE: Lifeline = Lifeline::Client(u32::MAX);

#[derive(Clone, Debug, Default, PartialEq)]
pub struct DiagramView {
    /// The lines, from left to right, with their names.
    pub lines: Vec<(Lifeline, String)>,
    /// The clients that share the last line, with their names.
    pub sharing: Vec<(Lifeline, String)>,
    /// The first moment in view, in microseconds of simulated time.
    pub from_us: u64,
    /// The last moment in view.
    pub to_us: u64,
    pub now_us: u64,
    /// Whether the present stays in view as time runs.
    pub follows: bool,
    /// The states of each node over time.
    pub bands: Vec<Band>,
    pub arrows: Vec<Arrow>,
    /// What the arrows say, by the ids of their messages, the longest wording first. Empty if too many have words.
    pub(super) wordings: Vec<(u64, Vec<String>)>,
    /// The marks on the nodes' lines, such as crashes and commits.
    pub marks: Vec<DiagramMark>,
    /// The operations of clients.
    pub calls: Vec<Call>,
    /// The ends of the operations that are not linearizable, and were answered on a lease.
    pub(super) by_lease: Vec<EventTime>,
    /// Number of messages in this span that are not drawn, because there are too many.
    pub left_out: usize,
    /// The causes of the selected event.
    pub causes: CausesView,
    /// In a message log, the lines that prove the finding.
    pub steps: Vec<ProofStep>,
}

/// The part of a node's line in which the node has one state and one term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Band {
    pub node: u32,
    /// Its start, in microseconds.
    pub from_us: u64,
    pub to_us: u64,
    /// The node's term.
    pub term: u64,
    pub state: NodeState,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Arrow {
    pub message: SentMessage,
    /// The moment at the tip of the arrow, in microseconds.
    pub(super) tip_us: u64,
    /// How far the message has come on its way, from 0 to 1. This is 1 if it has arrived, and also if it was lost.
    pub(super) tip: f64,
}

impl Arrow {
    /// Returns the moment to which a click on the arrow leads: the end of the message, or its start while it is under
    /// way.
    pub fn moment(&self) -> EventTime {
        self.message.end.unwrap_or(self.message.sent)
    }
}

impl DiagramView {
    pub fn name(&self, line: Lifeline) -> &str {
        self.lines.iter().chain(&self.sharing).find(|(other, _)| *other == line).map_or("", |(_, name)| name)
    }

    /// Returns what an arrow says, the longest wording first.
    pub(super) fn wordings_of(&self, arrow: &Arrow) -> &[String] {
        let found = self.wordings.iter().find(|(id, _)| *id == arrow.message.id);
        found.map_or(&[], |(_, wordings)| wordings)
    }

    /// Returns whether causes of the selected event are in view. These then stand out, and the rest fades.
    pub fn has_highlight(&self) -> bool {
        let shows_proof = self.steps.iter().any(|step| (self.from_us..=self.to_us).contains(&step.at.at_us));
        let shows_causes = !self.causes.events.is_empty()
            && self.causes.spans.values().any(|(first, last)| *first <= self.to_us && *last >= self.from_us);
        shows_proof || shows_causes
    }

    /// Returns the part of the view that stands out: the selected event and its causes.
    pub fn highlighted(&self) -> DiagramView {
        if !self.has_highlight() {
            return DiagramView::default();
        }
        let causes = &self.causes;
        let has_highlight = |event: u64| causes.mark(event).is_some();
        let arrows = self.arrows.iter().filter(|arrow| causes.messages.contains(&arrow.message.id));
        let calls = self
            .calls
            .iter()
            .filter(|call| has_highlight(call.began.event) || has_highlight(call.moment().event));
        DiagramView {
            now_us: self.now_us,
            arrows: arrows.copied().collect(),
            marks: self.marks.iter().filter(|mark| has_highlight(mark.at.event)).copied().collect(),
            calls: calls.cloned().collect(),
            causes: causes.clone(),
            ..DiagramView::default()
        }
    }
}

/// Builds the diagram of the session, with the causes of the selected event.
pub fn diagram(session: &PageSession, causes: CausesView) -> DiagramView {
    let mut view = labelled_diagram(session, session.view_options.diagram_window);
    if session.message_log().is_some() {
        // A log may begin in any term. Term 0 only stands for one that no message has shown yet.
        view.bands.retain(|band| (band.term, band.state) != (0, NodeState::Follower));
    }
    with_proof(DiagramView { causes, ..view }, session.proof().unwrap_or_default())
}

/// Divides the times that the panel shows, up to the present, among sheets of paper.
pub fn paper_windows(session: &PageSession) -> Vec<DiagramWindow> {
    let DiagramView { arrows, from_us, to_us, now_us, .. } = diagram(session, CausesView::default());
    let all_us = to_us.min(now_us).saturating_sub(from_us).max(1);
    let flights_us: u64 =
        arrows.iter().map(|arrow| arrow.tip_us.saturating_sub(arrow.message.sent.at_us)).sum();
    // A sheet spans `FLIGHTS_ON_A_SHEET` times the average flight, which is `flights_us / arrows.len()`.
    let count = (all_us * arrows.len() as u64).div_ceil(FLIGHTS_ON_A_SHEET * flights_us.max(1));
    let count = count.clamp(1, SHEETS_MAX);
    let span_us = all_us.div_ceil(count);
    (1..=count).map(|sheet| DiagramWindow { end_us: Some(from_us + sheet * span_us), span_us }).collect()
}

/// Builds the part of the diagram that is on this sheet of paper.
pub fn on_paper(session: &PageSession, position: usize) -> DiagramView {
    let window = paper_windows(session).get(position).copied().unwrap_or_default();
    labelled_diagram(session, window)
}

/// Builds the diagram with the servers' own names, and with the values that wrong reads should have returned.
fn labelled_diagram(session: &PageSession, window: DiagramWindow) -> DiagramView {
    let mut view = diagram_of(session.world(), session.past(), window);
    let names = session.names();
    for (line, name) in &mut view.lines {
        if let Lifeline::Node(node) = line {
            *name = names.node(*node);
        }
    }
    view.wordings = wordings(&view.arrows, session);
    view
}

/// Builds the diagram of a world and its past.
pub(super) fn diagram_of(world: &World, past: Past, window: DiagramWindow) -> DiagramView {
    let now_us = world.now().0;
    let (from_us, to_us) = span(window, now_us);
    let diagram_data = past.important.diagram_data();
    let (arrows, left_out) = arrows(world, diagram_data, from_us, to_us);
    let calls: Vec<Call> = diagram_data.calls().between(from_us, to_us).cloned().collect();
    let mut lines = lines(world, diagram_data);
    let sharing = share_line(&mut lines);
    DiagramView {
        lines,
        sharing,
        from_us,
        to_us,
        now_us,
        follows: window.end_us.is_none(),
        bands: bands(world, diagram_data, from_us, to_us.min(now_us)),
        arrows,
        wordings: Vec::new(),
        marks: diagram_data.marks(from_us, to_us).copied().collect(),
        by_lease: calls.iter().filter(|call| is_by_lease(past, call)).map(Call::moment).collect(),
        calls,
        left_out,
        causes: CausesView::default(),
        steps: Vec::new(),
    }
}

/// Returns the lifelines with their names: first the nodes, then the clients.
fn lines(world: &World, diagram_data: &DiagramData) -> Vec<(Lifeline, String)> {
    let names = Names::for_scripts(world);
    let nodes = (0..world.machines().len() as u32).map(|node| (Lifeline::Node(node), names.node(node)));
    let known = diagram_data.calls().clients();
    let clients = world.clients().enumerate().map(|(position, client)| {
        // A client without operations gets a number that no other client has.
        let number = known.iter().position(|other| other == client.id()).unwrap_or(known.len() + position);
        (Lifeline::Client(number as u32), client.id().to_string())
    });
    nodes.chain(clients).collect()
}

/// If the scenario has many clients, replaces their lines with one, and returns them. The visitor keeps a line.
fn share_line(lines: &mut Vec<(Lifeline, String)>) -> Vec<(Lifeline, String)> {
    let is_scripted = |(line, name): &(Lifeline, String)| {
        matches!(line, Lifeline::Client(_)) && !CLIENTS.contains(&&**name)
    };
    if lines.iter().filter(|line| is_scripted(line)).count() <= CLIENT_LINES_MAX {
        return Vec::new();
    }
    let sharing = lines.extract_if(.., |line| is_scripted(line)).collect();
    lines.push((SHARED_LINE, "clients".to_owned()));
    sharing
}

/// Whether an operation is not linearizable, and was answered on a lease.
fn is_by_lease(past: Past, call: &Call) -> bool {
    let broken = call.end.as_ref().filter(|end| end.broken.is_some());
    let Some(ended) = broken.and_then(|end| past.event(end.at.event)) else { return false };
    let causes = chain(past, ended).events;
    causes.iter().any(|cause| matches!(cause.kind, EventKind::Fact(Fact::ReadByLease { .. })))
}

/// Returns the first and the last moment in view.
fn span(window: DiagramWindow, now_us: u64) -> (u64, u64) {
    let ahead = (window.span_us as f64 * AHEAD) as u64;
    let end = window.end_us.unwrap_or(now_us + ahead).max(window.span_us);
    (end - window.span_us, end)
}

/// Returns the arrows in this span, and the number of messages that are left out.
fn arrows(world: &World, diagram_data: &DiagramData, from_us: u64, to_us: u64) -> (Vec<Arrow>, usize) {
    let mut messages: Vec<&SentMessage> = diagram_data.messages(from_us, to_us).collect();
    let all = messages.len();
    if all > DRAWN_MAX {
        messages.retain(|message| !message.is_minor);
    }
    let first = messages.len().saturating_sub(DRAWN_MAX);
    let drawn: Vec<Arrow> = messages[first..].iter().map(|message| arrow(world, message)).collect();
    let left_out = all - drawn.len();
    (drawn, left_out)
}

fn arrow(world: &World, message: &SentMessage) -> Arrow {
    let (tip_us, tip) = match message.end {
        Some(end) => (end.at_us, 1.0),
        None => {
            let flight = world.flight(message.id);
            (world.now().0, flight.map_or(1.0, |flight| flight.progress(world.now())))
        }
    };
    Arrow { message: *message, tip_us, tip }
}

/// Returns a band for each state that a node has in this span, from one change of state to the next.
fn bands(world: &World, diagram_data: &DiagramData, from_us: u64, to_us: u64) -> Vec<Band> {
    let mut bands = Vec::new();
    for machine in world.machines() {
        let node = machine.id().0;
        // A simulated node begins as a follower, in the term on its disk. Events say how the others begin.
        let is_there_from_start = world.record().is_none() && node < world.setup().nodes;
        let term = world.setup().initial.disks.get(&machine.id()).map_or(0, |disk| disk.term.0);
        let start = EventTime { at_us: 0, event: 0 };
        let initial = StateChange { since: start, node, term, state: NodeState::Follower };
        let initial = (is_there_from_start && diagram_data.is_whole()).then_some(&initial);
        let state_changes = diagram_data.state_changes(to_us).filter(|change| change.node == node);
        let mut state_changes = initial.into_iter().chain(state_changes).peekable();
        while let Some(change) = state_changes.next() {
            let end_us = state_changes.peek().map_or(to_us, |next| next.since.at_us);
            // States that lasted no time are invisible, and those that ended earlier are out of view.
            if end_us < from_us || end_us == change.since.at_us {
                continue;
            }
            let from_us = change.since.at_us.max(from_us);
            bands.push(Band { node, from_us, to_us: end_us, term: change.term, state: change.state });
        }
    }
    bands
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::NodeId;
    use mini_raft_sim::cluster::Event;

    use super::*;
    use crate::history::causes::causes_view;
    use crate::msg::{FileFormat, Msg, PlaybackMsg};
    use crate::test_support::test_run::TestRun;

    fn view(sample: &TestRun, window: DiagramWindow) -> DiagramView {
        diagram_of(sample.world(), sample.past(), window)
    }

    #[test]
    fn many_clients_share_a_line_and_keep_their_names() {
        let mut session = crate::test_support::opened("#s=replicate_fast_backtrack&t=977000&view=laboratory");
        session.update(crate::test_support::random_runs::set("city", "Oslo"));
        let view = diagram(&session, CausesView::default());
        let names: Vec<&str> = view.lines[5..].iter().map(|(_, name)| name.as_str()).collect();
        assert_eq!(names, ["you", "clients"]);
        let layout = crate::panels::diagram::layout::DiagramLayout::new(&view, 400.0, 600.0);
        assert_eq!(view.name(Lifeline::Client(0)), "w1");
        assert_eq!(layout.x(Lifeline::Client(0)), layout.x(SHARED_LINE));
        assert_eq!(crate::panels::diagram::bars::labels(&view, &layout), []);
    }

    #[test]
    fn a_server_begins_in_the_term_on_its_disk_on_the_screen_on_paper_and_in_a_saved_trace() {
        let mut session = PageSession::new(1.0);
        session.update(Msg::OpenLink("#logs=7/7,7/7&t=100000".to_owned()));
        let (file, mut reopened) = (session.saved_file(FileFormat::Trace), PageSession::new(1.0));
        reopened.update(Msg::OpenFile { name: file.name, text: file.text });
        reopened.finish_work();
        reopened.update(PlaybackMsg::RunTo { at_us: 100_000 });
        for view in [diagram(&session, CausesView::default()), on_paper(&session, 0), on_paper(&reopened, 0)]
        {
            assert_eq!(view.bands.iter().map(|band| band.term).collect::<Vec<_>>(), [7, 7, 7]);
        }
    }

    #[test]
    fn the_diagram_ends_just_after_the_present_while_it_follows_the_run() {
        let (sample, leader) = TestRun::with_leader();
        let now_us = sample.world().now().0;
        let view = view(&sample, DiagramWindow { end_us: None, span_us: 100_000 });
        assert!(view.follows && view.to_us > now_us && view.from_us == view.to_us - 100_000);
        assert!(!view.arrows.is_empty(), "heartbeats");
        let leads =
            Band { node: leader.0, from_us: view.from_us, to_us: now_us, term: 1, state: NodeState::Leader };
        assert!(view.bands.contains(&leads), "{:?}", view.bands);
    }

    #[test]
    fn a_message_under_way_is_drawn_as_far_as_it_has_come() {
        let (mut sample, _) = TestRun::with_leader();
        sample.run_until(|world| world.flights().next().is_some());
        sample.run_for(2);
        let under_way = sample.world().flights().next().expect("one is under way").id;
        let view = view(&sample, DiagramWindow { end_us: None, span_us: 100_000 });
        let arrow = view.arrows.iter().find(|arrow| arrow.message.id == under_way).expect("it is drawn");
        assert!(arrow.tip > 0.0 && arrow.tip < 1.0 && arrow.tip_us == view.now_us);
        assert_eq!(arrow.moment(), arrow.message.sent);
    }

    #[test]
    fn a_lifeline_begins_a_new_band_at_each_change() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.crash(leader);
        sample.run_for(50);
        sample.restart(leader);
        sample.run_for(50);
        let now_us = sample.world().now().0;
        let view = view(&sample, DiagramWindow { end_us: Some(now_us), span_us: 150_000 });
        let of_it: Vec<(u64, NodeState)> = view
            .bands
            .iter()
            .filter(|band| NodeId(band.node) == leader)
            .map(|band| (band.to_us - band.from_us, band.state))
            .collect();
        let states = [NodeState::Leader, NodeState::Down, NodeState::Follower];
        assert_eq!(of_it, states.map(|state| (50_000, state)));
    }

    #[test]
    fn where_there_are_too_many_messages_heartbeats_are_left_out_first() {
        let (mut sample, _) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.run_for(30_000);
        let end = sample.world().now().0;
        let view = view(&sample, DiagramWindow { end_us: None, span_us: end });
        assert!(view.left_out > 1_000 && view.arrows.len() <= DRAWN_MAX);
        assert!(view.arrows.iter().all(|arrow| !arrow.message.is_minor));
    }
    /// A commit is caused by the replies of a majority and the request of a client. Nothing else stands out.
    #[test]
    fn what_led_to_the_selected_event_stands_out() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.run_for(100);
        let is_commit = |event: &&Event| matches!(event.kind, EventKind::Fact(Fact::Committed { .. }));
        let commit = sample.events.iter().rev().find(is_commit).expect("it is committed");
        let causes = causes_view(sample.past(), commit.seq);
        let plain = view(&sample, DiagramWindow { end_us: None, span_us: 200_000 });
        assert!(!plain.has_highlight() && plain.highlighted().arrows.is_empty());
        let highlighted = DiagramView { causes: causes.clone(), ..plain.clone() }.highlighted();
        assert!(
            highlighted.arrows.len() >= 5 && highlighted.arrows.len() < plain.arrows.len() / 2,
            "{:?}",
            highlighted.arrows
        );
        assert!(highlighted.arrows.iter().all(|arrow| arrow.message.sent.event < commit.seq));
        assert_eq!(highlighted.calls.len(), 1);
        assert_eq!(highlighted.marks.iter().map(|mark| mark.node).collect::<Vec<_>>(), [leader.0]);
        sample.run_for(1_000);
        let later = view(&sample, DiagramWindow { end_us: None, span_us: 200_000 });
        assert!(!DiagramView { causes, ..later }.has_highlight(), "what is out of view dims nothing");
    }
}
