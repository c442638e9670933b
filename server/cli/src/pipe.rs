//! Output to a pipe whose reader may end early: `mini-raft … | head` is not an error.

use std::io::{self, ErrorKind, IsTerminal, Write};

use mini_raft_sim::text::escaped_json;

/// Writes everything until the reader closes the pipe, then discards the rest without an error.
pub struct UntilClosed<W> {
    inner: W,
    closed: bool,
}

impl<W: Write> UntilClosed<W> {
    pub fn new(inner: W) -> UntilClosed<W> {
        UntilClosed { inner, closed: false }
    }

    fn tolerate<T>(&mut self, result: io::Result<T>, if_closed: T) -> io::Result<T> {
        match result {
            Err(error) if error.kind() == ErrorKind::BrokenPipe => {
                self.closed = true;
                Ok(if_closed)
            }
            result => result,
        }
    }
}

impl<W: Write> Write for UntilClosed<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.closed {
            return Ok(bytes.len());
        }
        let result = self.inner.write(bytes);
        self.tolerate(result, bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if self.closed {
            return Ok(());
        }
        let result = self.inner.flush();
        self.tolerate(result, ())
    }
}

/// Standard output for a trace. A program gets it byte for byte, as its hash needs. On a terminal, characters that would
/// control it become JSON escapes.
pub fn trace_to_stdout() -> Box<dyn Write> {
    let stdout = UntilClosed::new(io::stdout());
    if io::stdout().is_terminal() { Box::new(ForTerminal::new(stdout)) } else { Box::new(stdout) }
}

/// Escapes characters that would control a terminal in lines of JSON.
struct ForTerminal<W> {
    inner: W,
    /// The beginning of a line that is not complete. A character may be in two writes.
    line: Vec<u8>,
}

impl<W: Write> ForTerminal<W> {
    fn new(inner: W) -> ForTerminal<W> {
        ForTerminal { inner, line: Vec::new() }
    }
}

impl<W: Write> Write for ForTerminal<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.line.extend_from_slice(bytes);
        if let Some(end) = self.line.iter().rposition(|byte| *byte == b'\n') {
            let lines: Vec<u8> = self.line.drain(..=end).collect();
            self.inner.write_all(escaped_json(&String::from_utf8_lossy(&lines)).as_bytes())?;
        }
        Ok(bytes.len())
    }

    /// Every line of a trace ends with a line break, so nothing is left at its end.
    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

/// Prints to standard output.
pub fn to_stdout(text: &str) -> io::Result<()> {
    bytes_to_stdout(text.as_bytes())
}

/// Passes bytes to standard output as they are.
pub fn bytes_to_stdout(bytes: &[u8]) -> io::Result<()> {
    print(io::stdout().lock(), bytes)
}

/// Prints to standard error.
pub fn to_stderr(text: &str) -> io::Result<()> {
    print(io::stderr().lock(), text.as_bytes())
}

fn print(stream: impl Write, bytes: &[u8]) -> io::Result<()> {
    let mut stream = UntilClosed::new(stream);
    stream.write_all(bytes)?;
    stream.flush()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Accepts this many bytes, then fails like a pipe without a reader.
    struct Closing(usize);

    impl Write for Closing {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            match self.0.checked_sub(bytes.len()) {
                Some(left) => {
                    self.0 = left;
                    Ok(bytes.len())
                }
                None => Err(ErrorKind::BrokenPipe.into()),
            }
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn a_reader_that_goes_away_is_not_an_error() {
        let mut stream = UntilClosed::new(Closing(4));
        for _ in 0..3 {
            stream.write_all(b"abc").expect("no error");
        }
        stream.flush().expect("no error");
        assert!(stream.closed);
    }

    #[test]
    fn a_trace_on_a_terminal_keeps_its_meaning_and_has_no_control_characters() {
        let line = "{\"key\":\"a\u{202e}\u{9b}2J\"}\n";
        let mut shown = ForTerminal::new(Vec::new());
        // Each character of several bytes comes in pieces.
        line.as_bytes().chunks(1).for_each(|byte| shown.write_all(byte).expect("no error"));
        assert_eq!(String::from_utf8(shown.inner).expect("UTF-8"), "{\"key\":\"a\\u202e\\u009b2J\"}\n");
    }

    #[test]
    fn any_other_error_is_reported() {
        struct Full;
        impl Write for Full {
            fn write(&mut self, _: &[u8]) -> io::Result<usize> {
                Err(ErrorKind::StorageFull.into())
            }
            fn flush(&mut self) -> io::Result<()> {
                Ok(())
            }
        }
        assert!(UntilClosed::new(Full).write_all(b"abc").is_err());
    }
}
