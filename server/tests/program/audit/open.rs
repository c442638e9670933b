//! `mini-raft audit --open`.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Stdio;

use rustix::process::{Pid, Signal, kill_process};

use super::file::TWO_VOTES;
use super::{refusal, report};
use crate::script::{mini_raft, run_with_input};

#[test]
fn the_log_is_served_under_its_key_until_ctrl_c_and_the_exit_code_is_the_verdict() {
    let folder = tempfile::tempdir().expect("a folder");
    let log = folder.path().join("votes.jsonl");
    fs::write(&log, TWO_VOTES).expect("a file");
    let mut command = mini_raft(&["audit", "--open", "--format", "json"]);
    // There is no browser on this path.
    command.arg(&log).env("PATH", folder.path()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut program = command.spawn().expect("the program can be run");
    let (mut stderr, mut said) = (BufReader::new(program.stderr.take().expect("a pipe")), String::new());
    stderr.read_line(&mut said).expect("it speaks UTF-8");
    let link = said.split(' ').find_map(|word| word.strip_prefix("http://")?.split_once("/#messages="));
    let get = |address: &str, path: &str| -> std::io::Result<String> {
        let (mut connection, mut answer) = (TcpStream::connect(address)?, String::new());
        write!(connection, "GET {path} HTTP/1.1\r\nhost: {address}\r\nconnection: close\r\n\r\n")?;
        connection.read_to_string(&mut answer).map(|_| answer)
    };
    let answers = link.map(|(address, key)| {
        let answers = ["/", &format!("/messages/{key}"), "/messages/0"].map(|path| get(address, path));
        kill_process(Pid::from_child(&program), Signal::INT).expect("it can be told");
        answers.map(|answer| answer.unwrap_or_else(|error| error.to_string()))
    });
    let output = program.wait_with_output().expect("it ends");
    let Some([page, served, other]) = answers else {
        assert!(said.contains("make build") && output.status.code() == Some(2), "{said}");
        return mini_raft_tests::skip("the program was built without the page: run `make build` first");
    };
    assert!(said.contains("http://127.0.0.1:"), "{said}");
    assert!(page.contains("<title>Mini-Raft"), "{page}");
    assert!(served.contains("\"votes.jsonl\"") && served.ends_with(TWO_VOTES), "{served}");
    assert!(other.starts_with("HTTP/1.1 404"), "{other}");
    assert_eq!(report(&output, 1)["findings"][0]["line"], 7);
}

#[test]
fn standard_input_cannot_be_opened() {
    assert!(refusal(&run_with_input(&["audit", "-", "--open"], "")).contains("save it in a file"));
}
