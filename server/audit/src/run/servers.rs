//! The copies of the user's program, and the pipes to them.

use std::ffi::OsString;
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use serde::de::IgnoredAny;

use super::message::Message;
use crate::excerpt::{last_lines, shortened};
use crate::processes::ProcessGroup;

/// The longest line that a server may print.
const LINE_BYTES_MAX: usize = 8 << 20;

/// The most lines that wait for one server to read them. More are lost, as in a full buffer of a real network.
const INPUT_LINES_MAX: usize = 4_096;

/// The most lines of all servers that wait for this command. A server that prints more must wait.
const OUTPUT_LINES_MAX: usize = 16;

/// The running servers. Dropping this ends them.
pub(super) struct Servers {
    names: Vec<String>,
    folder: PathBuf,
    group: ProcessGroup,
    inputs: Vec<SyncSender<String>>,
    /// What the servers have printed, each line with the number of its server.
    outputs: Receiver<(usize, anyhow::Result<Message>)>,
    /// Keeps `outputs` open, so that waiting for it takes its time even when all servers have closed theirs.
    _printed: SyncSender<(usize, anyhow::Result<Message>)>,
}

impl Servers {
    /// Starts one copy of `program` for each name. Their standard errors go to files in `folder`.
    pub(super) fn start(program: &[OsString], names: &[String], folder: &Path) -> anyhow::Result<Servers> {
        let mut group = ProcessGroup::new().context("cannot start a shell")?;
        let (printed, outputs) = sync_channel(OUTPUT_LINES_MAX);
        let mut inputs = Vec::new();
        for (number, name) in names.iter().enumerate() {
            let errors = stderr_path(folder, name);
            let errors =
                File::create(&errors).with_context(|| format!("cannot write {}", errors.display()))?;
            let mut command = Command::new(&program[0]);
            command.args(&program[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(errors);
            let child = group
                .spawn(&mut command)
                .with_context(|| format!("cannot start {}", program[0].display()))?;
            let (stdin, stdout) = child.stdin.take().zip(child.stdout.take()).expect("both are pipes");
            let (input, lines) = sync_channel(INPUT_LINES_MAX);
            inputs.push(input);
            let name = name.clone();
            let printed = printed.clone();
            thread::Builder::new().spawn(move || write_lines(stdin, lines))?;
            thread::Builder::new().spawn(move || {
                read_lines(stdout, &name, |message| printed.send((number, message)).is_ok())
            })?;
        }
        Ok(Servers {
            names: names.to_vec(),
            folder: folder.to_owned(),
            group,
            inputs,
            outputs,
            _printed: printed,
        })
    }

    /// Passes a line to a server. Returns `false` if the server has not read its input for too long.
    pub(super) fn deliver(&self, server: usize, line: &str) -> bool {
        self.inputs[server].try_send(format!("{line}\n")).is_ok()
    }

    /// Waits for the next message of any server.
    ///
    /// # Errors
    /// If a server has printed something else.
    pub(super) fn receive(&self, timeout: Duration) -> anyhow::Result<Option<Message>> {
        let Ok((server, message)) = self.outputs.recv_timeout(timeout) else { return Ok(None) };
        message.map(Some).map_err(|cause| anyhow!("{} {cause}", self.names[server]))
    }

    /// Fails if a server has ended, and says what it has printed last.
    pub(super) fn must_be_running(&mut self) -> anyhow::Result<()> {
        for (child, name) in self.group.children().iter_mut().zip(&self.names) {
            if let Some(status) = child.try_wait()? {
                let errors = stderr_path(&self.folder, name);
                let last = last_lines(&errors);
                let excerpt =
                    if last.is_empty() { "is empty".to_owned() } else { format!("ends with:\n{last}") };
                bail!(
                    "{name} ended by itself ({status}). Its standard error, {}, {excerpt}",
                    errors.display()
                );
            }
        }
        Ok(())
    }
}

fn stderr_path(folder: &Path, name: &str) -> PathBuf {
    folder.join(format!("{name}.stderr.txt"))
}

fn write_lines(mut stdin: ChildStdin, lines: Receiver<String>) {
    // This fails when the server ends, which `must_be_running` reports.
    let _ = lines.iter().try_for_each(|line| stdin.write_all(line.as_bytes()));
}

/// Passes each message on, until the output ends or `pass_on` returns `false`.
fn read_lines(stdout: ChildStdout, name: &str, pass_on: impl Fn(anyhow::Result<Message>) -> bool) {
    let mut stdout = BufReader::new(stdout);
    loop {
        let mut line = Vec::new();
        let read = stdout.by_ref().take(LINE_BYTES_MAX as u64).read_until(b'\n', &mut line);
        let message = match read {
            Ok(_) if line.ends_with(b"\n") && line.trim_ascii().is_empty() => continue,
            Ok(_) if line.ends_with(b"\n") => parse(name, line.trim_ascii()),
            Ok(LINE_BYTES_MAX) => Err(anyhow!("printed a line of more than {} MiB", LINE_BYTES_MAX >> 20)),
            // The server has ended, perhaps in the middle of a line.
            _ => return,
        };
        if !pass_on(message) {
            return;
        }
    }
}

/// Parses a line that the server `name` has printed. The error names the usual cause of such a line.
fn parse(name: &str, line: &[u8]) -> anyhow::Result<Message> {
    let message =
        str::from_utf8(line).map_err(anyhow::Error::from).and_then(|text| Ok(Message::parse(name, text)?));
    message.map_err(|cause| {
        let line = String::from_utf8_lossy(line);
        if has_several_messages(&line) {
            return anyhow!(
                "printed several messages into one line:\n  {}\n\
                 Usually two threads print at once. Hold one lock while you write a message and its newline, and flush.",
                shortened(&line)
            );
        }
        anyhow!(
            "printed a line that is not a message ({cause}):\n  {}\n\
             Standard output is only for messages, one JSON object a line. Print everything else to standard error.",
            shortened(&line)
        )
    })
}

/// Whether a second message follows the first, or begins in the middle of it.
fn has_several_messages(line: &str) -> bool {
    let mut values = serde_json::Deserializer::from_str(line).into_iter::<IgnoredAny>();
    match values.next() {
        Some(Ok(_)) => {
            let rest = line[values.byte_offset()..].trim_start();
            seems_to_hold_messages(line, 1) && seems_to_hold_messages(rest, 1)
        }
        _ => seems_to_hold_messages(line, 2),
    }
}

/// Whether the text begins like an object, and has one of the fields of a message at least `count` times.
fn seems_to_hold_messages(text: &str, count: usize) -> bool {
    text.starts_with('{')
        && ["\"src\"", "\"dest\"", "\"body\""].iter().any(|name| text.matches(name).count() >= count)
}
