//! The output of the demo: text for a reader, who sets the pace, or facts for a program.

use std::io::{BufRead, IsTerminal, stdin, stdout};

use anyhow::bail;
use serde_json::{Value, json};
use tokio::sync::mpsc;

use crate::OutputFormat;
use crate::output::pipe;
use crate::output::text::{Style, wrap};

/// Maximum length of a line, so that it can be read from the back of a room.
const WIDTH: usize = 78;

/// What ends a pause.
pub(super) enum DemoPace {
    /// There are no pauses.
    Auto,
    /// The reader presses Enter. The channel receives an item for each typed line, and closes when standard input ends.
    Reader(mpsc::UnboundedReceiver<()>),
}

impl DemoPace {
    /// The pace of a reader at the terminal. Without a terminal, there are no pauses.
    pub(super) fn of_reader() -> DemoPace {
        if !stdin().is_terminal() || !stdout().is_terminal() {
            return DemoPace::Auto;
        }
        let (sender, receiver) = mpsc::unbounded_channel();
        // This thread ends with the program, because a blocking read cannot be cancelled.
        std::thread::spawn(move || {
            for line in stdin().lock().lines() {
                if line.is_err() || sender.send(()).is_err() {
                    return;
                }
            }
        });
        DemoPace::Reader(receiver)
    }
}

/// Prints the demo's text, and collects its facts.
pub(super) struct Narrator {
    format: OutputFormat,
    pace: DemoPace,
    style: Style,
    acts: Vec<(&'static str, Vec<Value>)>,
}

impl Narrator {
    pub(super) fn new(format: OutputFormat, pace: DemoPace) -> Narrator {
        Narrator { format, pace, style: Style::of_stdout(), acts: Vec::new() }
    }

    pub(super) fn act(&mut self, name: &'static str) -> anyhow::Result<()> {
        self.acts.push((name, Vec::new()));
        let title = format!("Act {}: {name}", self.acts.len());
        let line = "━".repeat(title.chars().count());
        self.print(&format!("\n{}\n{}\n", self.style.bold(&title), self.style.dim(&line)))
    }

    /// Prints an explanation.
    pub(super) fn say(&self, text: &str) -> anyhow::Result<()> {
        self.print(&format!("\n{}", wrap(text, "", WIDTH)))
    }

    /// Prints what the demo does now.
    pub(super) fn now(&self, text: &str) -> anyhow::Result<()> {
        self.print(&format!("  {} {text}\n", self.style.dim("▸")))
    }

    /// Prints a measurement that cannot be right or wrong, such as a duration.
    pub(super) fn measurement(&mut self, text: &str, measured: Value) -> anyhow::Result<()> {
        self.fact(true, text, measured)
    }

    /// Prints a measured fact, and whether it agrees with the rules of Raft.
    ///
    /// # Errors
    /// When the fact does not agree with the rules of Raft.
    pub(super) fn fact(&mut self, is_true: bool, text: &str, measured: Value) -> anyhow::Result<()> {
        let (_, facts) = self.acts.last_mut().expect("a fact belongs to an act");
        facts.push(json!({ "ok": is_true, "text": text, "measured": measured }));
        let sign = if is_true { self.style.good("✓") } else { self.style.bad("✗") };
        let lines = wrap(text, "    ", WIDTH);
        self.print(&format!("  {sign} {}", &lines["    ".len()..]))?;
        if !is_true {
            bail!("this should not have happened: {text}");
        }
        Ok(())
    }

    /// Prints lines as they are.
    pub(super) fn show(&self, lines: &str) -> anyhow::Result<()> {
        self.print(lines)
    }

    /// Waits until the reader continues.
    pub(super) async fn pause(&mut self) -> anyhow::Result<()> {
        let DemoPace::Reader(lines) = &mut self.pace else {
            return Ok(());
        };
        pipe::to_stdout(&self.style.dim("\n  Press Enter to go on "))?;
        if lines.recv().await.is_none() {
            self.pace = DemoPace::Auto;
        }
        Ok(())
    }

    /// Ends the demo. Prints all facts if the output is for a program.
    pub(super) fn end(&self, result: Result<(), &anyhow::Error>) -> anyhow::Result<()> {
        if self.format != OutputFormat::Json {
            return Ok(());
        }
        let acts: Vec<Value> =
            self.acts.iter().map(|(name, facts)| json!({ "name": name, "facts": facts })).collect();
        let why = result.err().map(|error| format!("{error:#}"));
        let value = json!({ "ok": why.is_none(), "why": why, "acts": acts });
        Ok(pipe::to_stdout(&format!("{value:#}\n"))?)
    }

    fn print(&self, text: &str) -> anyhow::Result<()> {
        match self.format {
            OutputFormat::Text => Ok(pipe::to_stdout(text)?),
            OutputFormat::Json => Ok(()),
        }
    }
}
