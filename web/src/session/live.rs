//! Watches a real cluster while it runs. The session records the events, so that the user can go back in time and
//! return to the present.

use std::sync::Arc;

use mini_raft_core::replay::Reader;
use mini_raft_core::time::Micros;

use super::PageSession;
use crate::model::{RunSource, clamp_speed};
use crate::text;

/// Distance from the end of the record to which live playback jumps. It can then continue until the next events arrive.
const BEHIND: Micros = Micros::from_millis(60);
/// Maximum distance between live playback and the end of the record. Beyond it, playback jumps forward.
const BEHIND_MAX: Micros = Micros::from_millis(400);
/// Minimum delay until an event of the cluster is in the record.
const TOLD_LATE: Micros = Micros::from_millis(80);
/// Maximum time at the beginning in which the session waits for all nodes to report their state.
const BEGINNING_MAX: Micros = Micros::from_millis(2_000);
/// Minimum length of a gap in the record. Shorter ones are ignored.
const BREAK_MIN: Micros = Micros::from_millis(700);
/// Maximum number of events in the record. Beyond it, the oldest [`EVENTS_FORGOTTEN`] are removed.
const EVENTS_MAX: u64 = 300_000;
const EVENTS_FORGOTTEN: u64 = 50_000;
/// Number of new events after which the timeline is updated while the user looks at the past.
const EVENTS_UNSEEN_MAX: u64 = 512;

/// A watched cluster.
pub(super) struct LiveCluster {
    pub(super) reader: Reader,
    /// The node that sends the events of the whole cluster.
    pub(super) by: String,
    /// Whether playback follows the present of the cluster.
    pub(super) follows: bool,
    /// Whether the connection to that node works.
    pub(super) is_heard: bool,
    /// Whether the page can crash, pause and isolate the nodes.
    pub(super) chaos: bool,
    /// Real time since the last lines arrived or the connection was lost, in microseconds.
    since_us: u64,
    /// The gaps in the record, in order: their first and last moments.
    gaps: Vec<(Micros, Micros)>,
    /// Whether the session still waits for all nodes to report their state.
    is_beginning: bool,
}

impl LiveCluster {
    /// Estimates the present time of the cluster, whose latest events have not arrived yet.
    pub(super) fn now(&self) -> Micros {
        self.reader.record().until() + TOLD_LATE + Micros(self.since_us)
    }

    /// Updates the list of gaps. After an interruption, the stream begins again with the line `start`.
    fn note_break(&mut self, line: &str) {
        let until = self.reader.record().until();
        if line.contains("\"ev\":\"start\"") && until > Micros::ZERO {
            self.gaps.push((until, Micros::MAX));
        }
        if let Some((from, to)) = self.gaps.last_mut()
            && *to == Micros::MAX
            && until > *from
        {
            *to = until;
            if until < *from + BREAK_MIN {
                // The stream has continued almost where it was interrupted.
                self.gaps.pop();
            }
        }
    }
}

impl PageSession {
    /// Whether a real cluster is watched.
    pub fn watches(&self) -> bool {
        self.live.is_some()
    }

    /// The node to which the page is connecting, until its first events arrive.
    pub fn awaited_node(&self) -> Option<&str> {
        self.live.as_ref().filter(|_| !self.is_record()).map(|live| live.by.as_str())
    }

    /// Starts to watch a cluster. The node `by` sends its events.
    pub(super) fn watch(&mut self, by: String, chaos: bool) {
        let (reader, follows, is_heard) = (Reader::new(), true, true);
        self.live = Some(LiveCluster {
            reader,
            by,
            follows,
            is_heard,
            chaos,
            since_us: 0,
            gaps: Vec::new(),
            is_beginning: true,
        });
    }

    /// The gaps in the record of the watched cluster.
    pub fn gaps(&self) -> &[(Micros, Micros)] {
        self.live.as_ref().map_or(&[], |live| &live.gaps)
    }

    /// Whether the displayed moment is in a gap of the record.
    pub fn is_in_gap(&self) -> bool {
        self.gaps().iter().any(|(from, to)| (*from..*to).contains(&self.now()))
    }

    /// Whether the session shows a simulation, a recording or a live cluster.
    pub fn source(&self) -> RunSource {
        match &self.live {
            Some(live) if self.is_record() => RunSource::Live { chaos: live.chaos, now: live.follows },
            _ if self.is_record() => RunSource::Recording,
            _ => RunSource::Simulation,
        }
    }

    /// Whether the connection to the watched cluster is lost.
    pub fn is_lost(&self) -> bool {
        self.live.as_ref().is_some_and(|live| !live.is_heard)
    }

    /// The address of another running node while the connection is lost. Otherwise empty.
    pub fn fallback_url(&self) -> &str {
        let Some(live) = self.live.as_ref().filter(|live| !live.is_heard) else { return "" };
        let runs = |id| self.world().machine(id).is_some_and(|machine| machine.node().is_some());
        let mut others = live.reader.sources().iter().filter(|source| source.id.to_string() != live.by);
        others.find(|source| runs(source.id)).map_or("", |source| &source.url)
    }

    /// Processes lines of the cluster's event stream. An empty text means that the connection is lost.
    pub(super) fn hear(&mut self, lines: &str) {
        let Some(live) = &mut self.live else { return };
        live.is_heard = !lines.is_empty();
        live.since_us = 0;
        let before = live.reader.record().next();
        let mut error = None;
        for line in lines.lines() {
            // A line with an impossible event is skipped. The node's next report of its state corrects the picture.
            error = live.reader.line(line).err().or(error);
            live.note_break(line);
        }
        if live.reader.record().next() > EVENTS_MAX + live.reader.record().first() {
            let first = live.reader.record().first() + EVENTS_FORGOTTEN;
            live.reader.record_mut().forget_before(first);
        }
        let record = Arc::new(live.reader.record().clone());
        let is_first = before == 0 && record.next() > 0;
        let (by, nodes) = (live.by.clone(), live.reader.sources().len() as u64);
        if is_first {
            let live = self.live.take();
            self.begin_record(
                text::live::NAME.to_owned(),
                text::live::about(&by, nodes),
                Micros::MAX,
                record,
            );
            self.live = live;
        } else if self.is_record() {
            self.branches.timeline_mut().follow(&record);
            self.extend_timeline();
            self.begin_where_all_are_seen();
        }
        if let Some(error) = error {
            self.refusal = Some(format!("The page left out an event that a node reported: {error}."));
        }
    }

    /// Lets the record begin when all nodes have reported their state. They do so one after the other, and a busy node
    /// does so late.
    fn begin_where_all_are_seen(&mut self) {
        let (now, begins_at) = (self.now(), self.earliest);
        let Some(live) = self.live.as_mut().filter(|live| live.is_beginning) else { return };
        let machines = self.branches.timeline().present().world().machines();
        if machines.iter().all(|machine| machine.boots() > 0) {
            self.earliest = now;
            live.is_beginning = false;
        }
        // A node that is down may report its state much later, so the wait is limited.
        live.is_beginning &= now < begins_at + BEGINNING_MAX;
    }

    /// Sets the speed that the user has chosen.
    pub(super) fn play_at(&mut self, speed: f64) {
        self.speed = clamp_speed(speed);
        self.new_speed = None;
        if self.current == 0 {
            self.free_speed = self.speed;
        }
        // Below real time, playback falls behind the cluster.
        self.live.iter_mut().for_each(|live| live.follows &= speed >= 1.0);
    }

    /// Whether playback follows the present of a watched cluster.
    pub fn follows(&self) -> bool {
        self.live.as_ref().is_some_and(|live| live.follows)
    }

    /// The end of the displayed record. `None` for a simulation.
    pub(super) fn recorded_until(&self) -> Option<Micros> {
        Some(self.world().record()?.until())
    }

    /// Jumps to the present of the watched cluster, and follows it from there.
    pub(super) fn follow_now(&mut self) {
        if let Some(until) = self.recorded_until() {
            self.go_to(until - BEHIND);
            self.set_playing(true);
            self.live.iter_mut().for_each(|live| live.follows = true);
        }
    }

    /// Jumps forward if playback follows a cluster and is too far behind. Returns whether playback follows one.
    pub(super) fn keep_up(&mut self, wall_ms: f64) -> bool {
        let follows = self.follows();
        self.live.iter_mut().for_each(|live| live.since_us += (wall_ms * 1_000.0) as u64);
        if let Some(until) = self.recorded_until().filter(|_| follows)
            && self.now() + BEHIND_MAX < until
        {
            self.branches.timeline_mut().seek(until - BEHIND, &mut self.fresh);
            self.process_events();
        }
        follows
    }

    /// Adds new events to the timeline while the user looks at the past.
    fn extend_timeline(&mut self) {
        let timeline = self.branches.timeline();
        let Some(record) = timeline.present().world().record() else { return };
        let (end, here) = (record.until(), timeline.present().now());
        if !self.follows() && timeline.unseen() > EVENTS_UNSEEN_MAX {
            self.go_to(end);
            self.go_to(here);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::msg::{
        BreakCondition, Breakpoint, ClusterMsg, ClusterReply, LibraryMsg, LiveMsg, PlaybackMsg,
    };
    use crate::session::record::tests::recording;
    use crate::session::tests::{play_until, session};

    fn watched(chaos: bool) -> PageSession {
        let mut session = session();
        session.update(LiveMsg::Connect { by: "node-0".to_owned(), chaos });
        session.update(LiveMsg::Lines(recording()));
        session.update(LiveMsg::Lines(r#"{"t_us":1500000,"ev":"now"}"#.to_owned()));
        session.update(PlaybackMsg::SkipAhead);
        session
    }

    fn leader(session: &PageSession) -> Option<u32> {
        session.world().leader().map(|id| id.0)
    }

    /// The session waits until the first events arrive, or the user starts a simulation instead.
    #[test]
    fn a_cluster_is_waited_for_until_it_is_heard() {
        let watch = || {
            let mut session = session();
            session.update(LiveMsg::Connect { by: "node-0".to_owned(), chaos: false });
            session
        };
        let mut session = watch();
        session.update(LiveMsg::Lines(String::new()));
        assert_eq!(session.awaited_node(), Some("node-0"), "it is asked again");
        session.update(LiveMsg::Lines(recording()));
        assert_eq!(session.awaited_node(), None);
        let mut session = watch();
        session.update(LibraryMsg::Load(0));
        assert!(session.awaited_node().is_none() && !session.watches());
    }

    #[test]
    fn one_follows_a_cluster_goes_back_in_it_and_returns_to_now() {
        let mut session = watched(false);
        assert_eq!(
            (session.source(), leader(&session)),
            (RunSource::Live { chaos: false, now: true }, Some(2))
        );
        session.update(PlaybackMsg::Seek { at_us: 300_000 });
        assert_eq!(
            (session.source(), leader(&session)),
            (RunSource::Live { chaos: false, now: false }, Some(1))
        );
        session.update(ClusterMsg::TakeSnapshot(0));
        assert_eq!(session.refusal(), Some(text::live::PAST));
        session.update(PlaybackMsg::SkipAhead);
        assert_eq!(leader(&session), Some(2));
        session.update(LiveMsg::Lines(String::new()));
        assert!(session.is_lost());
        assert_eq!(session.fallback_url(), "http://127.0.0.1:8002");
    }

    #[test]
    fn at_a_break_point_the_page_is_in_the_past_of_the_cluster() {
        let mut session = watched(false);
        session.update(PlaybackMsg::Seek { at_us: 301_000 });
        session.update(PlaybackMsg::SetBreakpoints(vec![Breakpoint {
            when: BreakCondition::Leads,
            node: None,
            on: true,
        }]));
        session.update(PlaybackMsg::Play);
        play_until(&mut session, "the break-point", |session| !session.playing);
        assert_eq!(session.world().now(), Micros(800_000));
        assert_eq!(session.source(), RunSource::Live { chaos: false, now: false });
    }

    #[test]
    fn what_is_done_to_it_is_asked_of_its_nodes() {
        let mut session = watched(false);
        session.update(ClusterMsg::Crash(2));
        assert_eq!(session.refusal(), Some(text::live::NO_CHAOS));
        assert_eq!(session.take_cluster_requests(), []);

        let mut session = watched(true);
        session.update(ClusterMsg::Isolate(2));
        let requests = session.take_cluster_requests();
        let bodies = [r#"["node-2"]"#, r#"["node-2"]"#, r#"["node-0","node-1"]"#];
        for (node, (request, peers)) in requests.iter().zip(bodies).enumerate() {
            assert_eq!(request.path, format!("v1/cluster/node-{node}/chaos/cut"));
            assert_eq!(request.body, format!(r#"{{"direction":"out","peers":{peers}}}"#));
        }
        assert_eq!(requests.len(), 3);
        // A cut link is shown once its node has confirmed the cut.
        let number = requests[2].number;
        session.update(LiveMsg::Reply(ClusterReply { number, status: 204, ..ClusterReply::default() }));
        session.update(LiveMsg::Lines(r#"{"t_us":2500000,"ev":"now"}"#.to_owned()));
        session.update(PlaybackMsg::SkipAhead);
        let cuts = session.world().network().links().filter(|(_, _, link)| link.cut);
        assert_eq!(cuts.map(|(from, to, _)| (from.0, to.0)).collect::<Vec<_>>(), [(2, 0), (2, 1)]);
    }

    #[test]
    fn a_partition_also_heals_the_links_within_each_side() {
        let mut session = watched(true);
        session.update(ClusterMsg::Partition(vec![0]));
        let requests: Vec<_> =
            session.take_cluster_requests().into_iter().map(|request| (request.path, request.body)).collect();
        let request = |node: u32, what: &str, peers: &str| {
            let body = format!(r#"{{"direction":"out","peers":[{peers}]}}"#);
            (format!("v1/cluster/node-{node}/chaos/{what}"), body)
        };
        let expected = [
            request(1, "heal", r#""node-2""#),
            request(2, "heal", r#""node-1""#),
            request(0, "cut", r#""node-1","node-2""#),
            request(1, "cut", r#""node-0""#),
            request(2, "cut", r#""node-0""#),
        ];
        assert_eq!(requests, expected);
    }

    /// The events of an interruption are unknown, and the record has a gap instead.
    #[test]
    fn a_break_in_which_nothing_was_heard_is_remembered() {
        let mut session = watched(false);
        assert_eq!(session.gaps(), []);
        session.update(LiveMsg::Lines(String::new()));
        let began_again = |t_ms: u64| {
            let first = recording().lines().next().expect("it begins").to_owned();
            first.replace("\"cut_short\"", &format!("\"began_ms\":{t_ms},\"cut_short\""))
        };
        session.update(LiveMsg::Lines(began_again(9_000) + "\n{\"t_us\":100,\"ev\":\"now\"}"));
        let [(from, to)] = session.gaps() else { panic!("{:?}", session.gaps()) };
        assert!(*from == Micros(1_500_000) && *to > *from + BREAK_MIN, "{from:?} {to:?}");
        let at_us = from.0 + 1;
        session.update(PlaybackMsg::SkipAhead);
        session.update(PlaybackMsg::Seek { at_us });
        assert!(session.is_in_gap());
    }
}
