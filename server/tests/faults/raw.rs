//! Raw connections to a node, for bytes that a well-behaved client would not send.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Instant;

use mini_raft_node::client::NodeUrl;

use super::harness::TIMEOUT;

/// Connects to this node. A read fails if nothing arrives for a long time.
pub(crate) fn connect(url: &NodeUrl) -> TcpStream {
    let stream = TcpStream::connect(url.authority()).expect("a connection");
    stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    stream
}

/// Sends these bytes, and returns the status of the answer, or 0 if the connection ends without one.
pub(crate) fn status_of(url: &NodeUrl, bytes: &[u8]) -> u16 {
    let mut stream = connect(url);
    // The node may refuse the request before all of it is sent.
    let _ = stream.write_all(bytes);
    status(&mut stream)
}

/// Reads the head of the next answer, and returns its status, or 0 if the connection ends without one.
pub(crate) fn status(stream: &mut TcpStream) -> u16 {
    let mut head = Vec::new();
    let mut byte = [0];
    while !head.ends_with(b"\r\n\r\n") {
        match stream.read(&mut byte) {
            Ok(0) => return 0,
            Ok(_) => head.push(byte[0]),
            Err(error) if error.kind() == std::io::ErrorKind::ConnectionReset => return 0,
            Err(error) => panic!("no answer and no end of the connection: {error}"),
        }
    }
    let text = String::from_utf8_lossy(&head);
    text.split(' ')
        .nth(1)
        .and_then(|status| status.parse().ok())
        .unwrap_or_else(|| panic!("no answer: {text}"))
}

/// Reads until the other end closes the connection.
pub(crate) fn until_closed(stream: &mut TcpStream) {
    let mut rest = Vec::new();
    match stream.read_to_end(&mut rest) {
        Ok(_) => {}
        Err(error) if error.kind() == std::io::ErrorKind::ConnectionReset => {}
        Err(error) => panic!("the connection stays open: {error}"),
    }
}

/// Reads everything until the other end closes the connection. Panics if that takes too long, even if something still
/// arrives.
pub(crate) fn text_until_closed(stream: &mut TcpStream) -> String {
    let deadline = Instant::now() + TIMEOUT;
    let (mut bytes, mut piece) = (Vec::new(), [0; 4096]);
    loop {
        match stream.read(&mut piece).expect("an open connection, or its end") {
            0 => return String::from_utf8(bytes).expect("UTF-8"),
            count => bytes.extend_from_slice(&piece[..count]),
        }
        let text = String::from_utf8_lossy(&bytes);
        assert!(Instant::now() < deadline, "the connection stays open: {text}");
    }
}
