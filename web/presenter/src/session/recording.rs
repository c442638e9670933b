//! Opens traces. The recording of a real cluster replaces the simulation; the trace of a simulation is simulated again.

use std::sync::Arc;

use mini_raft_core::play;
use mini_raft_core::replay::{self, Reader, Simulated};
use mini_raft_core::scenario::{Mistakes, Scenario};
use mini_raft_core::sim::{Record, Setup};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;

use super::player::{Destination, Handover, NoticeView, Player, Tone};
use super::run::ActiveRun;
use crate::msg::Place;
use crate::text;

/// Maximum number of events read from a recording. More would fill the memory of a phone.
const EVENTS_MAX: u64 = 400_000;
/// Maximum number of events for which a recording is played once when it opens, to fill the timeline. This takes a
/// moment.
const PREPLAY_EVENTS_MAX: u64 = 100_000;
/// Length of a step while the recording is played for the timeline. Steps keep its events from filling the memory.
const STRIDE: Micros = Micros::from_millis(1_000);
/// Number of lines read between two checks of the frame's time budget.
const LINES_AT_ONCE: usize = 64;
/// Maximum time to skip at the start of a recording until every node has reported its state.
const FIRST_REPORTS: Micros = Micros::from_millis(100);

/// Reads a recording over several frames, while the old run stays on the screen.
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
            self.pending = Some(PendingRecording { name, text, at: 0, line: 0, reader: Reader::new() });
        }
        is_recorded
    }

    /// Continues to read until `out_of_time` returns true. Shows the recording once it is complete.
    pub(super) fn read(&mut self, player: &mut Player, mut out_of_time: impl FnMut() -> bool) {
        let Some(mut recording) = self.pending.take() else { return };
        player.revision += 1;
        while !recording.is_done() {
            for _ in 0..LINES_AT_ONCE {
                if let Err(problem) = recording.next_line() {
                    player.notices.show_file_error(&recording.name, vec![problem]);
                    return;
                }
            }
            if out_of_time() {
                let part = recording.at as f64 / recording.text.len() as f64;
                let title = text::share::reading(&recording.name, (part * 100.0) as u64);
                player.notices.show(NoticeView::short(Tone::Plain, title));
                self.pending = Some(recording);
                return;
            }
        }
        show_recording(recording, player);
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

/// Plays a record from the moment at which every node has reported its state, or from [`FIRST_REPORTS`] if that is
/// earlier.
pub(super) fn play_recording(
    name: String,
    about: String,
    until: Micros,
    record: Arc<Record>,
    player: &mut Player,
) {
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
    let is_short = record.next() <= PREPLAY_EVENTS_MAX;
    let mut timeline = Timeline::of_record(record);
    let mut events = Vec::new();
    while timeline.present().now() < FIRST_REPORTS
        && timeline.present().world().machines().iter().any(|machine| machine.boots() == 0)
    {
        if !timeline.step_forward(&mut events) {
            break;
        }
    }
    let mut run = ActiveRun::new(scenario, timeline, events);
    // A recording has no seed, so the field for it stays as it is.
    run.seed = player.run.seed;
    // Only the record of a live cluster has no end.
    let destination =
        if until == Micros::MAX { Destination::Place(Place::Cluster) } else { Destination::NewPlace };
    // Real events are played in real time.
    player.begin(run, Handover { destination, speed: Some(1.0), ..Handover::default() });
    if is_short && until < Micros::MAX {
        // Playing the record once fills the whole timeline.
        let here = player.run.now();
        while player.run.now() < until {
            player.go_to(until.min(player.run.now() + STRIDE));
        }
        player.go_to(here);
        player.postpone_result();
        player.set_playing(true);
    }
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

/// Plays a recording that has been read, and says so if a part of it is missing.
fn show_recording(recording: PendingRecording, player: &mut Player) {
    let PendingRecording { name, reader, at, text, .. } = recording;
    let record = reader.record();
    if record.next() == 0 {
        player.notices.show_file_error(&name, vec![text::record::EMPTY.to_owned()]);
        return;
    }
    let about = text::record::about(reader.sources().len() as u64, record.until());
    play_recording(name.clone(), about, record.until(), Arc::new(record.clone()), player);
    let mut details = Vec::new();
    if at < text.len() {
        let events = text::count(record.next());
        details.push(format!("It is too long to be shown whole: these are its first {events} events."));
    } else if !reader.has_ended() {
        details.push(text::record::CUT_SHORT.to_owned());
    }
    player.notices.show(NoticeView::with_english_lines(
        Tone::Plain,
        text::share::file_opened(&name),
        details,
    ));
}
