//! Watches a real cluster while it runs. The session records the events, so that the user can go back in time and
//! return to the present.

mod cuts;
mod fresh_states;
mod gaps;
mod identity;
mod observations;
mod requests;
mod writes;

use std::sync::Arc;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::trace_reader::Reader;
use serde_json::Value;

use self::cuts::Cuts;
pub(crate) use self::cuts::LinkChange;
use self::fresh_states::FreshStates;
use self::gaps::Gaps;
pub(crate) use self::gaps::{Change, Gap};
use self::identity::Identity;
pub(crate) use self::observations::Observation;
use self::observations::Observations;
use self::requests::Requests;
use self::writes::CommittedWrites;
use super::outbox::Outbox;
use super::player::{Destination, NoticeView, Player, Tone};
use super::recording::{play_recording, run_of};
use super::run::ActiveRun;
use crate::analysis::requests::UserRequest;
use crate::cluster_view::run_source::RunSource;
use crate::msg::{ClusterMsg, LiveMsg, Outage, RunSlot};
use crate::text;

/// Distance from the end of the record to which live playback jumps. It can then continue until the next events arrive.
const BEHIND: Micros = Micros::from_millis(60);
/// Maximum distance between live playback and the end of the record. Beyond it, playback jumps forward.
const BEHIND_MAX: Micros = Micros::from_millis(400);
/// Minimum delay until an event of the cluster is in the record.
const FEED_DELAY: Micros = Micros::from_millis(80);
/// Maximum time at the beginning in which the session waits for all nodes to report their state.
const BEGINNING_MAX: Micros = Micros::from_millis(2_000);
/// Time without lines after which the record counts as standing still.
const STANDSTILL: Micros = Micros::from_millis(300);
/// Maximum number of events in the record. Beyond it, the oldest [`EVENTS_FORGOTTEN`] are removed.
const EVENTS_MAX: u64 = 300_000;
const EVENTS_FORGOTTEN: u64 = 50_000;
/// Number of new events after which the timeline is updated while the user looks at the past.
const EVENTS_BEHIND_MAX: u64 = 512;

/// The real cluster that the page watches, if there is one.
#[derive(Default)]
pub struct LiveCluster {
    feed: Option<Feed>,
    requests: Requests,
}

/// The events of a watched cluster.
struct Feed {
    reader: Reader,
    /// The node that sends the events of the whole cluster.
    node: String,
    /// Why that node sends no events. `None` while the connection works.
    outage: Option<Outage>,
    /// Whether the page can crash, pause and isolate the nodes.
    chaos: bool,
    /// Real time since the last lines arrived, in microseconds.
    silent_us: u64,
    gaps: Gaps,
    identity: Identity,
    /// Whether the session still waits for all nodes to report their state.
    is_beginning: bool,
    /// The id of the run that shows these events, once the first ones have arrived.
    run_id: Option<u64>,
    writes: CommittedWrites,
    cuts: Cuts,
    fresh_states: FreshStates,
    observations: Observations,
}

impl LiveCluster {
    /// Whether a real cluster is watched.
    pub fn is_watched(&self) -> bool {
        self.feed.is_some()
    }

    /// The node to which the page is connecting, until its first events arrive.
    pub fn awaited_node(&self, run: &ActiveRun) -> Option<&str> {
        if run.is_recording() {
            return None;
        }
        self.feed.as_ref().map(|feed| feed.node.as_str())
    }

    /// The gaps in the record of the watched cluster.
    pub(crate) fn gaps(&self) -> &[Gap] {
        self.feed.as_ref().map_or(&[], |feed| &feed.gaps.all)
    }

    /// Whether this moment is in a gap of the record.
    pub fn is_in_gap(&self, at: Micros) -> bool {
        self.gaps().iter().any(|gap| (gap.from..gap.until).contains(&at))
    }

    /// The user's latest requests, the newest first, while the present lacks them because no lines arrive.
    pub(crate) fn requests_in_silence(&self, player: &Player) -> Option<Vec<UserRequest<'_>>> {
        let feed = self.feed.as_ref()?;
        (feed.is_silent() && player.playback.follows_live).then(|| self.requests.operations())
    }

    /// Whether the connection to the watched cluster is lost.
    pub fn is_lost(&self) -> bool {
        self.outage().is_some()
    }

    /// Why the connection to the watched cluster is lost, if it is.
    pub fn outage(&self) -> Option<Outage> {
        self.feed.as_ref()?.outage
    }

    /// What the story of this run must tell besides its events, each with its moment.
    pub(crate) fn observations(&self, run: &ActiveRun) -> Vec<(Micros, Observation)> {
        let Some(feed) = self.feed.as_ref().filter(|feed| feed.run_id == Some(run.id())) else {
            return Vec::new();
        };
        let gaps = feed.gaps.all.iter().map(|gap| (gap.from, Observation::Gap(gap.clone())));
        gaps.chain(feed.observations.0.iter().cloned()).collect()
    }

    /// Whether links that look whole at this moment may be cut, because a node has not reported its cuts.
    pub fn has_unknown_cuts(&self, at: Micros) -> bool {
        self.feed.as_ref().is_some_and(|feed| feed.run_id.is_some() && !feed.cuts.are_known_at(at))
    }

    /// The other nodes that were running, each with its address, while the connection is lost. Otherwise none.
    pub(crate) fn other_nodes(&self, run: &ActiveRun) -> Vec<(u32, String)> {
        let Some(feed) = self.feed.as_ref().filter(|feed| feed.outage.is_some()) else { return Vec::new() };
        let mut others = Vec::new();
        for source in feed.reader.sources() {
            if is_up(run.world(), source.id) && source.id.to_string() != feed.node {
                others.push((source.id.0, source.url.clone()));
            }
        }
        others
    }

    /// The number of writes of all clients that the watched cluster has committed after `from`, up to `to`.
    pub(crate) fn writes_between(&self, from: Micros, to: Micros) -> u64 {
        self.feed.as_ref().map_or(0, |feed| feed.writes.between(from, to))
    }

    /// Whether the player shows a simulation, a recording or a live cluster.
    pub(super) fn source(&self, player: &Player) -> RunSource {
        if !player.run.is_recording() {
            return RunSource::Simulation;
        }
        match &self.feed {
            Some(feed) => RunSource::Live { chaos: feed.chaos, now: player.playback.follows_live },
            None => RunSource::Recording,
        }
    }

    pub(super) fn update(&mut self, msg: LiveMsg, player: &mut Player, outbox: &mut Outbox) {
        match (msg, &mut self.feed) {
            (LiveMsg::Connect { by, chaos }, feed) => {
                *feed = Some(Feed::new(by, chaos));
                self.requests.forget_all();
                // Until the first events arrive, another run may stay on the screen, at its own speed.
                player.playback.follows_live = player.run.slot == RunSlot::Cluster;
            }
            (LiveMsg::Lines(lines), Some(feed)) => {
                if let Some(why) = feed.identity.check(&lines, &feed.reader) {
                    *feed = Feed::new(feed.node.clone(), feed.chaos);
                    feed.observations.0.push((Micros::ZERO, why));
                    self.requests.forget_all();
                    player.playback.follows_live = true;
                    // This stream tells what has become of the processes of the old record.
                    outbox.wants_new_stream = true;
                    return;
                }
                feed.receive(&lines, player);
                outbox.requests.extend(self.requests.poll_statuses(feed));
                outbox.wants_fresh_states |= feed.fresh_states.take_due(&feed.reader);
            }
            (LiveMsg::Lost(outage), Some(feed)) => {
                feed.outage = Some(outage);
                feed.cuts.on_outage();
                // The picture of the cluster has a note of its own.
                if player.run.slot != RunSlot::Cluster {
                    let why = text::live::why_refused(outage).unwrap_or(text::live::NO_ANSWER.get());
                    player.notices.show(NoticeView::short(Tone::Bad, why));
                }
            }
            (LiveMsg::Lines(_) | LiveMsg::Lost(_), None) => {}
            (LiveMsg::Reply(reply), feed) => {
                self.requests.on_reply(&reply, feed.as_mut(), &mut player.notices)
            }
        }
    }

    /// Asks the nodes of the watched cluster to do this, or returns why it cannot.
    pub(super) fn send(&mut self, msg: &ClusterMsg, outbox: &mut Outbox) -> Result<(), &'static str> {
        if let Some(why) = self.outage().and_then(text::live::why_refused) {
            return Err(why);
        }
        let feed =
            self.feed.as_mut().filter(|feed| feed.outage.is_none()).ok_or(text::live::NOBODY_TO_ASK.get())?;
        outbox.requests.extend(self.requests.start(msg, feed)?);
        Ok(())
    }

    pub(super) fn stop_watching(&mut self) {
        self.feed = None;
    }

    /// Stops watching if the new run does not come from the cluster.
    pub(super) fn on_new_run(&mut self, run: &ActiveRun) {
        if self.feed.as_ref().is_some_and(|feed| feed.run_id != Some(run.id())) {
            self.feed = None;
        }
    }

    /// Jumps to the present of the watched cluster, and follows it from there.
    pub(super) fn go_to_present(&self, player: &mut Player) {
        if let Some(until) = recorded_until(&player.run) {
            player.go_to(until - BEHIND);
            player.set_playing(true);
            self.follow(player);
        }
    }

    /// Lets playback continue with whatever is recorded next, in real time.
    pub(super) fn follow(&self, player: &mut Player) {
        player.playback.follows_live = self.is_watched();
    }

    /// Notes that this much real time has passed. Jumps forward if playback follows the cluster and is too far behind.
    pub(super) fn keep_up(&mut self, wall_ms: f64, player: &mut Player) {
        let Some(feed) = &mut self.feed else { return };
        let was_silent = feed.is_silent();
        feed.silent_us += (wall_ms * 1_000.0) as u64;
        player.revision += u64::from(feed.is_silent() != was_silent);
        if player.playback.follows_live
            && let Some(until) = recorded_until(&player.run)
            && player.run.now() + BEHIND_MAX < until
        {
            player.play_to(until - BEHIND);
        }
    }
}

impl Feed {
    fn new(node: String, chaos: bool) -> Feed {
        Feed {
            reader: Reader::new(),
            node,
            outage: None,
            chaos,
            silent_us: 0,
            gaps: Gaps::default(),
            identity: Identity::default(),
            is_beginning: true,
            run_id: None,
            writes: CommittedWrites::default(),
            cuts: Cuts::default(),
            fresh_states: FreshStates::default(),
            observations: Observations::default(),
        }
    }

    /// Estimates the present time of the cluster, whose latest events have not arrived yet.
    fn now(&self) -> Micros {
        self.reader.record().until() + FEED_DELAY + Micros(self.silent_us)
    }

    fn is_silent(&self) -> bool {
        self.outage.is_some() || Micros(self.silent_us) > STANDSTILL
    }

    /// Processes lines of the cluster's event stream.
    fn receive(&mut self, lines: &str, player: &mut Player) {
        // Lines of the stream that a new record has left may still be on their way.
        if self.reader.sources().is_empty() && !is_event(lines, "start") {
            return;
        }
        // A refusal may say that a node is unreachable, or lacks a flag. That ends when the node is back.
        let has_reconnected = self.outage.take().is_some();
        if has_reconnected || lines.lines().any(|line| is_event(line, "restart") || is_event(line, "view")) {
            player.notices.clear_refusal();
        }
        self.silent_us = 0;
        let was_empty = self.reader.record().next() == 0;
        if self.gaps.begin_before(lines, &mut self.reader) {
            self.cuts.on_outage();
        }
        let mut error = None;
        for line in lines.lines() {
            let is_first_state_line = self.is_first_state_line(line);
            // A new stream does not know that a silent node has crashed before.
            let is_known_crash = is_event(line, "pause")
                && node_of(line).is_some_and(|node| !is_up(self.reader.world(), node));
            if is_known_crash {
                continue;
            }
            if let Err(problem) = self.reader.line(line) {
                error = Some(problem);
                // Without this line, the node's later ones would give a wrong picture.
                if let Some(node) = node_of(line) {
                    self.reader.lose_track_of(node);
                }
            }
            if is_event(line, "crash")
                && let Some(node) = node_of(line)
            {
                self.cuts.on_crash(node);
            }
            if !self.gaps.is_catching_up() {
                self.observations.observe(line, is_first_state_line, &self.reader);
            }
            self.gaps.observe(line, &self.reader);
            self.writes.observe(line, self.reader.record().until());
        }
        self.cuts.record(&mut self.reader, &mut self.observations);
        if self.reader.record().next() > EVENTS_MAX + self.reader.record().first() {
            let first = self.reader.record().first() + EVENTS_FORGOTTEN;
            self.reader.record_mut().forget_before(first);
        }
        let record = Arc::new(self.reader.record().clone());
        // The first events replace the run on the screen. Later ones extend it.
        if was_empty && record.next() > 0 {
            let follows = player.playback.follows_live || player.run.slot != RunSlot::Cluster;
            let about = text::live::about(&self.node, self.reader.sources().len() as u64);
            let run = run_of(text::live::NAME.to_owned(), about, Micros::MAX, record);
            play_recording(run, Destination::Slot(RunSlot::Cluster), player);
            player.playback.follows_live = follows;
            self.run_id = Some(player.run.id());
        } else if self.run_id.is_some() {
            player.run.edit(|branches, _| branches.follow(&record));
            extend_timeline(player);
            self.begin_where_all_are_seen(&mut player.run);
        }
        if let Some(error) = error {
            player
                .notices
                .refuse_in_english(format!("The page left out an event that a node reported: {error}."));
        }
    }

    /// Whether this line is the state of a node that the record knows nothing of.
    fn is_first_state_line(&self, line: &str) -> bool {
        is_event(line, "view")
            && node_of(line)
                .and_then(|node| self.reader.world().machine(node))
                .is_some_and(|machine| machine.boots() == 0)
    }

    /// Lets the record begin when all nodes have reported their state. They do so one after the other, and a busy node
    /// does so late.
    fn begin_where_all_are_seen(&mut self, run: &mut ActiveRun) {
        if self.is_beginning && run.world().machines().iter().all(|machine| machine.boots() > 0) {
            run.earliest = run.now();
            self.is_beginning = false;
        }
        // A node that is down may report its state much later, so the wait is limited.
        self.is_beginning &= run.now() < run.earliest + BEGINNING_MAX;
    }
}

/// Whether this line of the stream is an event of this kind.
fn is_event(line: &str, kind: &str) -> bool {
    let Some((_, rest)) = line.split_once(r#""ev":""#) else { return false };
    rest.split('"').next() == Some(kind)
}

fn node_of(line: &str) -> Option<NodeId> {
    let event: Value = serde_json::from_str(line).ok()?;
    event["node"].as_str()?.parse().ok()
}

fn number_of(line: &str, field: &str) -> Option<u64> {
    let event: Value = serde_json::from_str(line).ok()?;
    event[field].as_u64()
}

/// Whether the node has a process, which may be paused.
fn is_up(world: &World, node: NodeId) -> bool {
    world.machine(node).and_then(Machine::node).is_some()
}

/// Adds new events to the timeline while the user looks at the past.
fn extend_timeline(player: &mut Player) {
    let Some(end) = recorded_until(&player.run) else { return };
    let here = player.run.now();
    if !player.playback.follows_live && player.run.timeline().unseen() > EVENTS_BEHIND_MAX {
        player.go_to(end);
        player.go_to(here);
    }
}

/// The end of the displayed record. `None` for a simulation.
fn recorded_until(run: &ActiveRun) -> Option<Micros> {
    Some(run.world().record()?.until())
}
