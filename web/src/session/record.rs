//! Opens traces. The recording of a real cluster replaces the simulation; the trace of a simulation is simulated again.

use std::sync::Arc;

use mini_raft_core::play;
use mini_raft_core::replay::{self, Reader, Simulated};
use mini_raft_core::scenario::{Mistakes, Scenario};
use mini_raft_core::sim::{Machine, Record, Setup};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;

use super::scenario::lines;
use super::{NoticeView, PageSession, Tone};
use crate::text;

/// Maximum number of events read from a recording. More would fill the memory of a phone.
const EVENTS_MAX: u64 = 400_000;
/// Maximum number of events for which a recording is played once when it opens, to fill the timeline. This takes a
/// moment.
const PASSED_MAX: u64 = 100_000;
/// Length of a step while the recording is played for the timeline. Steps keep its events from filling the memory.
const STRIDE: Micros = Micros::from_millis(1_000);
/// Number of lines read between two checks of the frame's time budget.
const LINES_AT_ONCE: usize = 64;
/// Maximum time to skip at the start of a recording until every node has reported its state.
const FIRST_VIEWS: Micros = Micros::from_millis(100);

/// A recording that is being read.
pub(super) struct PendingRecording {
    name: String,
    text: String,
    /// Number of bytes read so far. `line` is the number of lines.
    at: usize,
    line: u64,
    reader: Reader,
}

impl PageSession {
    /// Whether the session shows events of a real cluster, recorded or live, instead of a simulation.
    pub fn is_record(&self) -> bool {
        self.world().record().is_some()
    }

    /// Opens a trace. Returns false if the text is not one. The trace of a simulation is simulated again at once; a
    /// recording is read over the next frames.
    pub(super) fn open_trace(&mut self, name: &str, text: &str) -> bool {
        if let Some(read) = replay::simulated(text) {
            self.open_simulated(name, read);
            return true;
        }
        let is_recorded = text.starts_with("{\"t_us\":") && text.contains("\"ev\":\"start\"");
        if is_recorded {
            let (name, text) = (name.to_owned(), text.to_owned());
            self.recording = Some(PendingRecording { name, text, at: 0, line: 0, reader: Reader::new() });
        }
        is_recorded
    }

    fn open_simulated(&mut self, name: &str, read: Result<Simulated, Mistakes>) {
        let Simulated { scenario, told, found } = match read {
            Ok(read) => read,
            Err(mistakes) => return self.refuse_file(name, lines(&mistakes)),
        };
        let (tone, line) = match told {
            None => (Tone::Plain, text::record::CUT_SHORT),
            Some(told) if told != found => (Tone::Bad, text::record::CHANGED),
            Some(told) if told.events > EVENTS_MAX => (Tone::Plain, text::record::NOT_COMPARED),
            Some(told) if !play::comes_to(&scenario, told) => (Tone::Bad, text::record::PLAYED_OTHERWISE),
            Some(_) => (Tone::Good, text::record::SAME),
        };
        self.load_scenario(scenario);
        self.show_notice(NoticeView::new(tone, text::share::file_opened(name), vec![line.to_owned()]));
    }

    /// Takes the playback speed that the session has set by itself, for the slider to show.
    pub fn take_speed(&mut self) -> Option<f64> {
        self.new_speed.take()
    }

    /// Whether a recording is being read.
    pub fn is_reading(&self) -> bool {
        self.recording.is_some()
    }

    /// Continues to read a recording until `out_of_time` returns true. Shows the recording once it is complete.
    pub fn read_on(&mut self, mut out_of_time: impl FnMut() -> bool) {
        let Some(mut recording) = self.recording.take() else { return };
        self.revision += 1;
        while !recording.is_done() {
            for _ in 0..LINES_AT_ONCE {
                if let Err(problem) = recording.next_line() {
                    return self.refuse_file(&recording.name, vec![problem]);
                }
            }
            if out_of_time() {
                let part = recording.at as f64 / recording.text.len() as f64;
                let title = format!("Reading {} … {} %", recording.name, (part * 100.0) as u32);
                self.show_notice(NoticeView::short(Tone::Plain, title));
                self.recording = Some(recording);
                return;
            }
        }
        self.show_record(recording);
    }

    fn show_record(&mut self, recording: PendingRecording) {
        let PendingRecording { name, reader, at, text, .. } = recording;
        let record = reader.record();
        if record.next() == 0 {
            return self.refuse_file(&name, vec![text::record::EMPTY.to_owned()]);
        }
        let about = text::record::about(reader.sources().len() as u64, record.until());
        self.begin_record(name.clone(), about, record.until(), Arc::new(record.clone()));
        let mut details = Vec::new();
        if at < text.len() {
            let events = text::count(record.next());
            details.push(format!("It is too long to be shown whole: these are its first {events} events."));
        } else if !reader.has_ended() {
            details.push(text::record::CUT_SHORT.to_owned());
        }
        self.show_notice(NoticeView::new(Tone::Plain, text::share::file_opened(&name), details));
    }

    /// Plays a record from the moment at which every node has reported its state, or from [`FIRST_VIEWS`] if that is
    /// earlier.
    pub(super) fn begin_record(&mut self, name: String, about: String, until: Micros, record: Arc<Record>) {
        let setup = Setup { nodes: record.nodes(), ..Setup::default() };
        let scenario = Scenario {
            name,
            about,
            setup,
            steps: Vec::new(),
            until,
            expect: Vec::new(),
            key_moments: Vec::new(),
        };
        let (mut timeline, mut events) = (Timeline::of_record(record), Vec::new());
        let is_new = |machine: &Machine| machine.boots() == 0;
        while timeline.present().now() < FIRST_VIEWS
            && timeline.present().world().machines().iter().any(is_new)
            && timeline.step_forward(&mut events)
        {}
        self.current = self.put_scenario(scenario);
        self.begin(timeline, events);
        let is_short = self.world().record().is_some_and(|record| record.next() <= PASSED_MAX);
        if is_short && until < Micros::MAX {
            // Playing the record once fills the whole timeline.
            let here = self.now();
            while self.now() < until {
                self.go_to(until.min(self.now() + STRIDE));
            }
            self.go_to(here);
            self.hide_result(false);
            self.set_playing(true);
        }
        // Real events are played in real time.
        self.play_as_fast(1.0);
    }
}

impl PendingRecording {
    /// Whether the whole recording is read, or the maximum number of events.
    fn is_done(&self) -> bool {
        self.at >= self.text.len() || self.reader.record().next() > EVENTS_MAX
    }

    /// Reads the next line, if there is one.
    fn next_line(&mut self) -> Result<(), String> {
        let rest = &self.text[self.at..];
        let end = rest.find('\n').unwrap_or(rest.len());
        let line = rest[..end].trim_end();
        self.line += 1;
        if !line.is_empty() {
            self.reader.line(line).map_err(|problem| format!("line {}: {problem}", self.line))?;
        }
        self.at = (self.at + end + 1).min(self.text.len());
        Ok(())
    }
}

#[cfg(test)]
pub(super) mod tests {
    use crate::msg::{ClusterMsg, FileFormat, LibraryMsg, Msg, PlaybackMsg, ShareMsg};
    use crate::session::PageSession;
    use crate::session::tests::{play_until, session};
    use crate::text;

    /// Returns a recording of three nodes. The second leads in term 1 until it crashes, and the third leads in term 2.
    pub(in crate::session) fn recording() -> String {
        let nodes: Vec<String> = (0..3)
            .map(|id| format!(r#"{{"id":"node-{id}","url":"http://127.0.0.1:800{id}","lines":1}}"#))
            .collect();
        let start = format!(
            r#"{{"t_us":0,"ev":"start","version":1,"recorded":{{"nodes":[{}],"span_us":900000,"cut_short":false,"unknown":[]}}}}"#,
            nodes.join(","),
        );
        let view = |id: u64| {
            let role = if id == 1 { "leader" } else { "follower" };
            format!(
                r#"{{"t_us":{},"ev":"view","node":"node-{id}","term":1,"boot":"05cc3c4add5bbba{id}","role":"{role}","voted_for":"node-1","durable_vote":{{"term":1,"for":"node-1"}},"leader":"node-1","commit_index":1,"last_applied":1,"durable_index":1,"snapshot_index":0,"snapshot_term":0,"last_index":1,"last_term":1,"before_index":0,"before_term":0,"entries":[{{"index":1,"term":1,"kind":"noop"}}],"voters":["node-0","node-1","node-2"],"learners":[],"outgoing":[],"configuration_index":0,"forgetful":false,"election_timer":null,"votes_granted":[],"progress":[],"keys":[],"keys_in_all":0,"digest":"9ddb353d946b6dac"}}"#,
                id + 1,
            )
        };
        let later = [
            r#"{"t_us":400000,"ev":"crash","node":"node-1","term":1}"#,
            r#"{"t_us":700000,"ev":"fact","node":"node-2","term":2,"fact":"role-changed","values":{"from":"follower","to":"candidate","term":2,"why":{"reason":"pre-vote-won","votes":2,"needed":2}}}"#,
            r#"{"t_us":800000,"ev":"fact","node":"node-2","term":2,"fact":"role-changed","values":{"from":"candidate","to":"leader","term":2,"why":{"reason":"election-won","votes":2,"needed":2}}}"#,
        ];
        let mut lines = vec![start];
        lines.extend((0..3).map(view));
        lines.extend(later.map(str::to_owned));
        lines.join("\n") + "\n"
    }

    fn open(text: String) -> PageSession {
        let mut session = session();
        session.update(Msg::OpenFile { name: "run.jsonl".to_owned(), text });
        while session.is_reading() {
            session.read_on(|| false);
        }
        session
    }

    fn leader(session: &PageSession) -> Option<String> {
        session.world().leader().map(|id| id.to_string())
    }

    #[test]
    fn a_recording_is_gone_through_forth_and_back_and_cannot_be_changed() {
        let mut session = open(recording());
        assert!(session.is_record(), "{:?}", session.notice());
        assert_eq!(leader(&session).as_deref(), Some("node-1"));
        play_until(&mut session, "another leader", |session| leader(session).as_deref() == Some("node-2"));
        session.update(PlaybackMsg::Seek { at_us: 300_000 });
        assert_eq!(leader(&session).as_deref(), Some("node-1"));
        session.update(ClusterMsg::Crash(1));
        assert_eq!(session.refusal(), Some(text::record::READ_ONLY));
        // The record has no states from before the first reports of the nodes.
        session.update(PlaybackMsg::Seek { at_us: 0 });
        assert_eq!(leader(&session).as_deref(), Some("node-1"));
        session.update(LibraryMsg::Load(0));
        assert!(!session.is_record());
    }

    #[test]
    fn what_is_wrong_in_a_recording_is_told_with_its_line() {
        let session = open(recording().replace(r#""to":"candidate""#, r#""to":"emperor""#));
        assert!(!session.is_record());
        let details = &session.notice().lines;
        assert!(details.len() == 1 && details[0].starts_with("line 6: "), "{details:?}");
    }

    #[test]
    fn the_trace_of_a_simulation_is_played_again_and_compared() {
        let mut session = session();
        session.update(PlaybackMsg::Seek { at_us: 500_000 });
        session.update(ShareMsg::Save(FileFormat::Trace));
        let trace = session.take_download().expect("there is a file").text;
        let same = open(trace.clone());
        assert!(!same.is_record());
        assert_eq!(same.notice().lines, [text::record::SAME]);
        let changed = open(trace.replacen("\"term\":0", "\"term\":9", 1));
        assert_eq!(changed.notice().lines, [text::record::CHANGED]);
    }
}
