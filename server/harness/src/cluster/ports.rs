//! Checks that the port of a node is free, and says who has it otherwise.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};

use super::manifest::ManifestNode;

/// A node's answer to `GET /version` contains one of these: its version, or its refusal because it needs a token, needs
/// TLS, or has not joined its cluster yet.
const SIGNS_OF_A_NODE: [&str; 4] =
    [r#""name":"mini-raft""#, r#"realm="mini-raft""#, r#""code":"tls_required""#, r#""code":"starting""#];

/// Fails if the port of this node is in use. The node cannot get another port, because a cluster keeps its ports.
pub(super) fn must_be_free(member: &ManifestNode) -> anyhow::Result<()> {
    port_must_be_free(
        &member.id,
        member.port,
        "start a new cluster in another --dir with another --base-port",
    )
}

/// Fails if the port of this node stays in use for more than a moment. `alternative` says how to do without the port.
#[expect(clippy::disallowed_methods, reason = "nobody tells when a port becomes free")]
pub(super) fn port_must_be_free(id: &str, port: u16, alternative: &str) -> anyhow::Result<()> {
    // A node whose directory was removed may still hold the port, but ends within this time.
    const WAIT_MAX: Duration = Duration::from_millis(1500);
    const POLL_INTERVAL: Duration = Duration::from_millis(50);
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    let began = Instant::now();
    while let Err(error) = TcpListener::bind(address) {
        if error.kind() != io::ErrorKind::AddrInUse {
            return Err(error).context(format!("port {port} of {id} cannot be listened on"));
        }
        if began.elapsed() >= WAIT_MAX {
            bail!("port {port} of {id} is in use by {}", holder_with_advice(address, alternative));
        }
        thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

fn holder_with_advice(address: SocketAddr, alternative: &str) -> String {
    let answer = ask_for_version(address).unwrap_or_default();
    if SIGNS_OF_A_NODE.iter().any(|sign| answer.contains(sign)) {
        format!(
            "a Mini-Raft node with another directory. To use or stop its cluster, go to the folder where you started \
             it, or name its directory with --dir. To run a second cluster, {alternative}"
        )
    } else if answer.is_empty() {
        // This may be a paused node.
        format!("a process that does not answer: end that one, or {alternative}")
    } else {
        format!("another program: end that one, or {alternative}")
    }
}

/// Returns the beginning of the answer, with its headers. The request has no token, because anybody may listen there.
fn ask_for_version(address: SocketAddr) -> io::Result<String> {
    const TIMEOUT: Duration = Duration::from_secs(2);
    const BYTES_MAX: usize = 4096;
    let deadline = Instant::now() + TIMEOUT;
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    let request = format!("GET /version HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes())?;
    let mut answer = [0; BYTES_MAX];
    let mut length = 0;
    // Another program may never end its answer.
    while Instant::now() < deadline
        && let Ok(count @ 1..) = stream.read(&mut answer[length..])
    {
        length += count;
    }
    Ok(String::from_utf8_lossy(&answer[..length]).into_owned())
}
