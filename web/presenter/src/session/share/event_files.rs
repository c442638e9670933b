//! Saves the files that list every event of a run. They can have tens of megabytes, so each frame writes only a part.

use mini_raft_sim::scenario::Scenario;
use mini_raft_sim::trace::TraceWriter;

use super::export::ShiViz;
use super::file_name;
use super::rerun::{EVENTS_AT_ONCE, Rerun};
use crate::msg::FileFormat;
use crate::session::{ActiveRun, Download, NoticeView, PageSession, Tone};
use crate::{i18n, text};

/// The files that are being written. Each has its own simulation, so the run on the screen may change meanwhile.
#[derive(Default)]
pub struct EventFiles {
    /// In the order of the clicks. Only the first is written.
    queue: Vec<EventFile>,
    progress: String,
}

/// The text that follows the earlier parts of a file.
pub struct FilePart {
    pub file: Download,
    /// Whether the file is complete with it.
    pub is_last: bool,
}

struct EventFile {
    scenario: Scenario,
    format: FileFormat,
    rerun: Rerun,
    writer: Writer,
    /// Its text is only what the browser has not got yet.
    file: Download,
    events_written: u64,
    events_in_all: u64,
}

enum Writer {
    Trace(TraceWriter),
    ShiViz(ShiViz),
}

impl EventFiles {
    pub fn is_writing(&self) -> bool {
        !self.queue.is_empty()
    }

    /// Says how far the present file is. Empty if none is being written.
    pub fn progress(&self) -> &str {
        &self.progress
    }

    /// Begins a ShiViz log or a trace of the run up to now, unless the same file is already being written.
    pub(super) fn begin(&mut self, run: &ActiveRun, format: FileFormat) {
        let mut scenario = run.to_scenario();
        scenario.end_at(run.now());
        if self.queue.iter().any(|file| file.format == format && file.scenario == scenario) {
            return;
        }
        let mut text = String::new();
        let (ending, kind, writer) = if format == FileFormat::ShiViz {
            (".shiviz.log", "text/plain", Writer::ShiViz(ShiViz::default()))
        } else {
            (".jsonl", "application/jsonl", Writer::Trace(TraceWriter::start(&scenario, &mut text)))
        };
        self.queue.push(EventFile {
            format,
            rerun: Rerun::new(&scenario),
            writer,
            file: Download { name: file_name(&scenario, ending), kind, text },
            events_written: 0,
            events_in_all: run.event_count(),
            scenario,
        });
    }
}

impl EventFile {
    /// Writes until `out_of_time` returns true, or to the end.
    fn write(&mut self, out_of_time: &mut dyn FnMut() -> bool) -> FilePart {
        let mut is_last = self.write_events();
        while !is_last && !out_of_time() {
            is_last = self.write_events();
        }
        let text = std::mem::take(&mut self.file.text);
        FilePart { file: Download { text, ..self.file.clone() }, is_last }
    }

    /// Writes the next few events. Returns whether the file is complete.
    fn write_events(&mut self) -> bool {
        let out = &mut self.file.text;
        for _ in 0..EVENTS_AT_ONCE {
            match (self.rerun.next_event(), &mut self.writer) {
                (Some(event), Writer::Trace(trace)) => trace.event(event, out),
                (Some(event), Writer::ShiViz(log)) => log.add(event, out),
                (None, Writer::Trace(trace)) => {
                    trace.clone().end(self.scenario.until, out);
                    return true;
                }
                (None, Writer::ShiViz(_)) => return true,
            }
            self.events_written += 1;
        }
        false
    }

    fn progress(&self) -> String {
        let percent = 100 * self.events_written / self.events_in_all.max(self.events_written + 1);
        text::share::saving(&self.file.name, percent)
    }
}

impl PageSession {
    /// Continues to write a trace or a ShiViz log until `out_of_time` returns true. Returns what it has written.
    pub fn write_event_file(&mut self, mut out_of_time: impl FnMut() -> bool) -> Option<FilePart> {
        let queue = &mut self.event_files.queue;
        let file = queue.first_mut()?;
        // A file is the same in every language.
        let part = i18n::in_english(|| file.write(&mut out_of_time));
        if part.is_last {
            queue.remove(0);
        }
        self.show_progress_of_event_file();
        Some(part)
    }

    /// The share dialog shows the progress, and so does a notice, for a user who has closed the dialog.
    fn show_progress_of_event_file(&mut self) {
        let progress = self.event_files.queue.first().map(EventFile::progress);
        // A run that catches up shows its own progress there.
        if !self.player.is_catching_up() {
            let notice = progress.clone().map(|title| NoticeView::short(Tone::Plain, title));
            self.player.notices.set_progress(notice);
        }
        let progress = progress.unwrap_or_default();
        self.player.revision += u64::from(progress != self.event_files.progress);
        self.event_files.progress = progress;
    }

    /// Saves the run, and returns the whole file.
    #[cfg(test)]
    pub(crate) fn saved_file(&mut self, format: FileFormat) -> Download {
        self.update(crate::msg::ShareMsg::Save(format));
        let written = self.write_event_file(|| false).map(|part| part.file);
        written.or(self.outbox.download.take()).expect("there is a file")
    }
}
