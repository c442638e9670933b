//! A client of server-sent events.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

use crate::fixture::{Deadline, TIMEOUT, TestCluster, raw};

/// Reads an event stream as a browser does.
pub(crate) struct Listener {
    lines: BufReader<TcpStream>,
    /// The status and the headers of the answer.
    pub(crate) head: String,
}

/// An event as a browser passes it to a page, with the id that the browser then remembers.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Heard {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) data: String,
}

impl Heard {
    /// The index in the id of an event of a watch.
    pub(crate) fn index(&self) -> u64 {
        self.id.split('-').next().and_then(|index| index.parse().ok()).expect("an index")
    }
}

impl Listener {
    /// Opens an event stream of `node-0`. `headers` has further header lines.
    pub(crate) fn open(test: &TestCluster, path: &str, headers: &str) -> Listener {
        let mut stream = raw::connect(&test.url("node-0"));
        write!(stream, "GET {path} HTTP/1.1\r\nHost: 127.0.0.1\r\n{headers}\r\n").expect("it is sent");
        let mut listener = Listener { lines: BufReader::new(stream), head: String::new() };
        while !listener.head.ends_with("\r\n\r\n") {
            let line = listener.line();
            listener.head.push_str(&line);
        }
        listener
    }

    /// Skips blocks until one is wanted.
    #[track_caller]
    pub(crate) fn until(&mut self, what: &str, is_wanted: impl Fn(&Heard) -> bool) -> Heard {
        Deadline::after(TIMEOUT, what).repeat(|| Some(self.next()).filter(&is_wanted))
    }

    /// Reads to the end of the stream, and returns its last id.
    pub(crate) fn until_ended(&mut self) -> Option<String> {
        let mut id = None;
        Deadline::after(TIMEOUT, "the end of the stream").repeat(|| {
            let line = self.line();
            id = line.trim_end().strip_prefix("id: ").map(str::to_owned).or(id.take());
            // The last chunk of a body is empty.
            (line == "0\r\n").then(|| id.take())
        })
    }

    fn line(&mut self) -> String {
        let mut line = String::new();
        self.lines.read_line(&mut line).expect("a line");
        assert!(!line.is_empty(), "the stream has ended");
        line
    }

    /// Returns the next block of lines, which is an event if it has data. Its id must come last.
    pub(crate) fn next(&mut self) -> Heard {
        let mut heard = Heard::default();
        Deadline::after(TIMEOUT, "more than keep-alive comments").repeat(|| {
            // The lines around a chunk of the body have no colon.
            match self.line().trim_end().split_once(": ") {
                Some((field, _)) if !heard.id.is_empty() => {
                    panic!("{field} follows the id, so a client that is cut off here would never get it")
                }
                Some(("id", id)) => heard.id = id.to_owned(),
                Some(("event", name)) => heard.name = name.to_owned(),
                Some(("data", data)) => heard.data = data.to_owned(),
                _ if heard != Heard::default() => return Some(()),
                _ => {}
            }
            None
        });
        heard
    }
}
