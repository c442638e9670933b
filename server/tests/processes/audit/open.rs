//! `mini-raft audit --open`.

use std::fs;
use std::io::Write;

use rustix::process::Signal;

use super::file::TWO_VOTES;
use super::report;
use crate::fixture::{Launch, mini_raft, raw};

#[test]
fn the_log_is_served_under_its_key_until_ctrl_c_and_the_exit_code_is_the_verdict() {
    let folder = tempfile::tempdir().expect("a folder");
    let log = folder.path().join("votes.jsonl");
    fs::write(&log, TWO_VOTES).expect("a file");
    let mut command = mini_raft(&["audit", "--open", "--format", "json"]);
    // There is no browser on this path.
    let mut program = command.arg(&log).env("PATH", folder.path()).launch();
    let said = program.stderr.first_line();
    let link = said.split(' ').find_map(|word| word.strip_prefix("http://")?.split_once("/#messages="));
    let Some((address, key)) = link else {
        assert!(said.contains("votes.jsonl") && program.exit_status().code() == Some(1), "{said}");
        return mini_raft_tests::skip("the program was built without the page: run `make build` first");
    };
    let [page, served, other] = ["/", &format!("/messages/{key}"), "/messages/0"].map(|path| {
        let mut connection = raw::connect(&format!("http://{address}").parse().expect("a URL"));
        write!(connection, "GET {path} HTTP/1.1\r\nhost: {address}\r\nconnection: close\r\n\r\n")
            .expect("it is sent");
        raw::until_closed(&mut connection)
    });
    program.signal(Signal::INT);
    assert!(said.contains("http://127.0.0.1:"), "{said}");
    assert!(page.contains("<title>Mini-Raft"), "{page}");
    assert!(served.contains("\"votes.jsonl\"") && served.ends_with(TWO_VOTES), "{served}");
    assert!(other.starts_with("HTTP/1.1 404"), "{other}");
    assert_eq!(report(&program.output(), 1)["findings"][0]["line"], 7);
}
