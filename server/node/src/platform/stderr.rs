//! Standard error behind a queue, so that a full disk, a closed pipe or a reader that hangs neither blocks nor ends a
//! node. Lines that cannot be written are dropped and counted.
//!
//! `tracing-appender` does not fit: it drops the newest line, which says why a node ends, it does not count failed
//! writes, and its only flush prints to standard output when it times out, which may block in turn.

use std::collections::VecDeque;
use std::io::{self, ErrorKind, Write};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

/// Maximum size of the lines that wait. Beyond it, the oldest are dropped.
const QUEUE_BYTES_MAX: usize = 1 << 20;
/// How long a process that ends waits for its last lines.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);
/// How often a process that logs nothing new tries to report dropped lines.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);

static QUEUE: OnceLock<Arc<Queue>> = OnceLock::new();

/// Starts the thread that writes to standard error. `report` returns the line that says how many lines were dropped.
///
/// # Errors
/// If the system starts no thread.
///
/// # Panics
/// If it is called twice.
pub fn start(report: impl Fn(u64) -> Vec<u8> + Send + 'static) -> io::Result<()> {
    let queue = Queue::start(io::stderr(), report)?;
    assert!(QUEUE.set(queue).is_ok(), "standard error already has a queue");
    Ok(())
}

/// Writes a line, which includes its line break. After [`start`], this never blocks.
pub fn write(line: &[u8]) {
    match QUEUE.get() {
        Some(queue) => queue.push(line),
        // There is nowhere else to report an error.
        None => drop(io::stderr().write_all(line)),
    }
}

/// Waits until all lines are written, but at most two seconds. Call it before the process ends.
pub fn flush() {
    if let Some(queue) = QUEUE.get() {
        queue.flush(FLUSH_TIMEOUT);
    }
}

#[derive(Default)]
struct Queue {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    lines: VecDeque<Vec<u8>>,
    bytes: usize,
    /// The number of lines that were dropped before the first of `lines`.
    overflowed: u64,
    /// Whether the thread has taken a line and not yet finished with it.
    is_writing: bool,
}

impl Queue {
    fn start(
        output: impl Write + Send + 'static,
        report: impl Fn(u64) -> Vec<u8> + Send + 'static,
    ) -> io::Result<Arc<Queue>> {
        let queue = Arc::<Queue>::default();
        let shared = queue.clone();
        let output = LineOutput { output, is_mid_line: false };
        std::thread::Builder::new().name("log".to_owned()).spawn(move || shared.drain(output, report))?;
        Ok(queue)
    }

    fn push(&self, line: &[u8]) {
        let mut state = self.lock();
        while state.bytes + line.len() > QUEUE_BYTES_MAX && state.pop().is_some() {
            state.overflowed += 1;
        }
        state.bytes += line.len();
        state.lines.push_back(line.to_vec());
        self.changed.notify_all();
    }

    fn flush(&self, timeout: Duration) {
        drop(self.changed.wait_timeout_while(self.lock(), timeout, |state| state.is_busy()));
    }

    /// Writes queued lines until the process ends. Where lines were dropped, it first writes the line that `report`
    /// makes of their number.
    fn drain(&self, mut output: LineOutput<impl Write>, report: impl Fn(u64) -> Vec<u8>) {
        let mut dropped = 0;
        loop {
            let (overflowed, line) = self.next();
            dropped += overflowed;
            if dropped > 0 && output.write_line(&report(dropped)).is_ok() {
                dropped = 0;
            }
            if let Some(line) = line
                && output.write_line(&line).is_err()
            {
                dropped += 1;
            }
        }
    }

    /// Returns the number of lines that were dropped before the next one, and that line, if one arrives in time.
    fn next(&self) -> (u64, Option<Vec<u8>>) {
        let mut state = self.lock();
        state.is_writing = false;
        self.changed.notify_all();
        let waited = self.changed.wait_timeout_while(state, REPORT_INTERVAL, |state| state.lines.is_empty());
        let (mut state, _) = waited.unwrap_or_else(PoisonError::into_inner);
        state.is_writing = true;
        (std::mem::take(&mut state.overflowed), state.pop())
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // The panic hook writes here too, and must not panic.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn is_busy(&self) -> bool {
        self.is_writing || !self.lines.is_empty()
    }

    fn pop(&mut self) -> Option<Vec<u8>> {
        let line = self.lines.pop_front()?;
        self.bytes -= line.len();
        Some(line)
    }
}

/// An output on which every line begins at the start of a line, even if the disk had room for only half of the last.
struct LineOutput<W> {
    output: W,
    is_mid_line: bool,
}

impl<W: Write> LineOutput<W> {
    /// Writes a whole line. If an earlier write broke off in the middle of a line, it ends that line first.
    fn write_line(&mut self, line: &[u8]) -> io::Result<()> {
        if self.is_mid_line {
            self.output.write_all(b"\n")?;
            self.is_mid_line = false;
        }
        let mut rest = line;
        while !rest.is_empty() {
            match self.output.write(rest) {
                Ok(0) => return Err(ErrorKind::WriteZero.into()),
                Ok(written) => {
                    rest = &rest[written..];
                    self.is_mid_line = !rest.is_empty();
                }
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader};

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(60);

    fn report(dropped: u64) -> Vec<u8> {
        format!("dropped {dropped}\n").into_bytes()
    }

    /// A file on a disk that has room for a number of bytes.
    #[derive(Clone, Default)]
    struct File(Arc<Mutex<(usize, Vec<u8>)>>);

    impl Write for File {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            let (room, content) = &mut *self.0.lock().expect("no panic");
            let fitting = &bytes[..bytes.len().min(*room - content.len())];
            content.extend(fitting);
            if fitting.is_empty() { Err(ErrorKind::StorageFull.into()) } else { Ok(fitting.len()) }
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn lines_that_found_no_room_are_reported_on_a_line_of_their_own() {
        let file = File::default();
        let queue = Queue::start(file.clone(), report).expect("a thread");
        for (room, lines) in [(6, &["one\n", "two\n", "three\n"][..]), (100, &["four\n", "five\n"])] {
            file.0.lock().expect("no panic").0 = room;
            lines.iter().for_each(|line| queue.push(line.as_bytes()));
            queue.flush(TIMEOUT);
        }
        let (_, content) = &*file.0.lock().expect("no panic");
        assert_eq!(String::from_utf8_lossy(content), "one\ntw\ndropped 2\nfour\nfive\n");
    }

    #[test]
    fn a_reader_that_hangs_blocks_nobody_and_later_gets_the_newest_lines_and_the_count_of_the_rest() {
        const LINES: usize = 4 * QUEUE_BYTES_MAX / 1000;
        let (reader, writer) = io::pipe().expect("a pipe");
        let queue = Queue::start(writer, report).expect("a thread");
        (0..LINES).for_each(|number| queue.push(format!("{number:999}\n").as_bytes()));
        queue.flush(Duration::ZERO);

        let (mut lines, mut next, mut dropped) = (BufReader::new(reader).lines(), 0, 0);
        while next < LINES {
            let line = lines.next().expect("a line").expect("text");
            if let Some(count) = line.strip_prefix("dropped ") {
                let count: usize = count.parse().expect("a number");
                (next, dropped) = (next + count, dropped + count);
                assert!(next < LINES, "the last line was dropped");
            } else {
                assert_eq!(line.trim().parse(), Ok(next));
                next += 1;
            }
        }
        assert!(dropped > 0, "the queue has no limit");
    }
}
