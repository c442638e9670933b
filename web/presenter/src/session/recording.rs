//! Opens traces. The recording of a real cluster replaces the simulation; the trace of a simulation is simulated again.

use std::sync::Arc;

use mini_raft_core::play;
use mini_raft_core::replay::{self, Reader, Simulated};
use mini_raft_core::scenario::{Mistakes, Scenario};
use mini_raft_core::sim::{Record, Setup};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;
use serde_json::Value;

use super::player::{Destination, Handover, NoticeView, Player, Tone};
use super::run::ActiveRun;
use crate::text;

/// Maximum number of events read from a recording. More would fill the memory of a phone.
const EVENTS_MAX: u64 = 400_000;
/// Length of a step while the recording is played for the timeline. The frame's time budget is checked after each.
const STRIDE: Micros = Micros::from_millis(20);
/// The share of the progress that reading the lines takes, in percent. Playing them takes the rest.
const READING_PERCENT: f64 = 70.0;
/// Number of lines read between two checks of the frame's time budget.
const LINES_AT_ONCE: usize = 64;
/// Maximum time to skip at the start of a recording until every node has reported its state.
const FIRST_REPORTS: Micros = Micros::from_millis(100);

/// Opens a recording over several frames, while the old run stays on the screen. It reads the lines, and then plays them
/// once, because the timeline and the story reach only as far as a run has been played.
#[derive(Default)]
pub struct RecordingLoader {
    pending: Option<PendingRecording>,
}

/// A recording that is being read.
pub(super) struct PendingRecording {
    name: String,
    text: String,
    /// Number of bytes read so far. `line` is the number of lines.
    at: usize,
    line: u64,
    reader: Reader,
    /// The run, once all lines are read.
    run: Option<Box<ActiveRun>>,
}

impl RecordingLoader {
    /// Whether a recording is being read.
    pub fn is_reading(&self) -> bool {
        self.pending.is_some()
    }

    /// Opens a trace. Returns false if the text is not one. The trace of a simulation is simulated again at once; a
    /// recording is read over the next frames.
    pub(super) fn open(&mut self, name: &str, text: &str, player: &mut Player) -> bool {
        if let Some(read) = replay::simulated(text) {
            open_simulated(name, read, player);
            return true;
        }
        let is_recorded = text.starts_with("{\"t_us\":") && text.contains("\"ev\":\"start\"");
        if is_recorded {
            let name = name.to_owned();
            let text = text.to_owned();
            self.pending =
                Some(PendingRecording { name, text, at: 0, line: 0, reader: Reader::new(), run: None });
        }
        is_recorded
    }

    /// Continues to read until `out_of_time` returns true. Shows the recording once it is complete.
    pub(super) fn read(&mut self, player: &mut Player, mut out_of_time: impl FnMut() -> bool) {
        let Some(mut recording) = self.pending.take() else { return };
        player.revision += 1;
        loop {
            if let Some(run) = recording.run.take_if(|run| run.now() >= run.scenario.until) {
                show_recording(*run, &recording, player);
                return;
            }
            if let Err(problem) = recording.advance() {
                player.notices.show_file_error(&recording.name, vec![problem]);
                return;
            }
            if out_of_time() {
                let title = text::share::reading(&recording.name, recording.percent() as u64);
                player.notices.show(NoticeView::short(Tone::Plain, title));
                self.pending = Some(recording);
                return;
            }
        }
    }
}

impl PendingRecording {
    /// Reads the next lines, or plays the next events.
    fn advance(&mut self) -> Result<(), String> {
        if let Some(run) = &mut self.run {
            let until = run.scenario.until;
            run.jump(run.present().next_at().map_or(until, |next| until.min(next + STRIDE)));
            run.record_silently();
            return Ok(());
        }
        if !self.is_read() {
            return (0..LINES_AT_ONCE).try_for_each(|_| self.next_line());
        }
        let record = self.reader.record();
        if record.next() == 0 {
            return Err(text::record::EMPTY.to_owned());
        }
        let about = text::record::about(self.reader.sources().len() as u64, record.until());
        let mut run = run_of(self.name.clone(), about, record.until(), Arc::new(record.clone()));
        run.record_silently();
        self.run = Some(Box::new(run));
        Ok(())
    }

    fn percent(&self) -> f64 {
        let Some(run) = &self.run else { return READING_PERCENT * self.at as f64 / self.text.len() as f64 };
        let played = run.world().recorded() as f64 / self.reader.record().next() as f64;
        READING_PERCENT + (100.0 - READING_PERCENT) * played
    }

    /// Whether the whole recording is read, or the maximum number of events.
    fn is_read(&self) -> bool {
        self.at >= self.text.len() || self.reader.record().next() > EVENTS_MAX
    }

    /// Reads the next line, if there is one.
    fn next_line(&mut self) -> Result<(), String> {
        let rest = &self.text[self.at..];
        let end = rest.find('\n').unwrap_or(rest.len());
        let line = rest[..end].trim_end();
        self.line += 1;
        // A full disk or a broken download may end the file within a line.
        let is_cut_off = end == rest.len() && serde_json::from_str::<Value>(line).is_err();
        if !line.is_empty() && !is_cut_off {
            self.reader.line(line).map_err(|problem| format!("line {}: {problem}", self.line))?;
        }
        self.at = (self.at + end + 1).min(self.text.len());
        Ok(())
    }
}

/// Returns the run of a record, at the moment at which every node has reported its state, or at [`FIRST_REPORTS`] if
/// that is earlier.
pub(super) fn run_of(name: String, about: String, until: Micros, record: Arc<Record>) -> ActiveRun {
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
    let mut timeline = Timeline::of_record(record);
    let mut events = Vec::new();
    while timeline.present().now() < FIRST_REPORTS
        && timeline.present().world().machines().iter().any(|machine| machine.boots() == 0)
    {
        if !timeline.step_forward(&mut events) {
            break;
        }
    }
    ActiveRun::new(scenario, timeline, events)
}

/// Puts the run of a record on the screen, and plays it.
pub(super) fn play_recording(mut run: ActiveRun, destination: Destination, player: &mut Player) {
    // A recording has no seed, so the field for it stays as it is.
    run.seed = player.run.seed;
    // Real events are played in real time.
    player.begin(run, Handover { destination, speed: Some(1.0), ..Handover::default() });
}

/// Plays the scenario of a simulated trace again, and says whether the file agrees with that run.
fn open_simulated(name: &str, read: Result<Simulated, Mistakes>, player: &mut Player) {
    // `stated` is what the last line says of the events before it, and `found` what these really add up to.
    let Simulated { scenario, told: stated, found } = match read {
        Ok(read) => read,
        Err(mistakes) => {
            player.notices.show_file_error(name, text::share::mistakes(&mistakes));
            return;
        }
    };
    let (tone, line) = match stated {
        None => (Tone::Plain, text::record::CUT_SHORT),
        Some(stated) if stated != found => (Tone::Bad, text::record::CHANGED),
        Some(stated) if stated.events > EVENTS_MAX => (Tone::Plain, text::record::NOT_COMPARED),
        Some(stated) if !play::comes_to(&scenario, stated) => (Tone::Bad, text::record::PLAYED_OTHERWISE),
        Some(_) => (Tone::Good, text::record::SAME),
    };
    player.load(scenario, None);
    player.notices.show(NoticeView::with_english_lines(
        tone,
        text::share::file_opened(name),
        vec![line.to_owned()],
    ));
}

/// Plays a recording that has been read, and says what it lacks.
fn show_recording(mut run: ActiveRun, recording: &PendingRecording, player: &mut Player) {
    let PendingRecording { name, reader, at, text, .. } = recording;
    let record = reader.record();
    run.jump(run.earliest);
    run.record_silently();
    play_recording(run, Destination::NewPlace, player);
    let mut details = Vec::new();
    if *at < text.len() {
        let events = text::count(record.next());
        details.push(format!("It is too long to be shown whole: these are its first {events} events."));
    } else if !reader.has_ended() {
        details.push(text::record::CUT_SHORT.to_owned());
    }
    details.push(text::record::NOT_RECORDED.to_owned());
    player.notices.show(NoticeView::with_english_lines(Tone::Plain, text::share::file_opened(name), details));
}
