//! `mini-raft audit`: the command of `mini-raft-audit-cli`, with a page that shows the log after `--open`.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use anyhow::Context;
use axum::Router;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::routing::get;
use bytes::Bytes;
use mini_raft_audit_cli::{AuditCommand, Viewer};
use mini_raft_sim::text::Utf16;
use serde_json::json;

use crate::commands::lab;
use crate::output::pipe;
use crate::runtime::block_on;

/// The page reads only the first 100 MiB of a log. It gets a little more, so that it can tell the user so.
const BYTES_MAX: u64 = 101 << 20;

pub(crate) const COMMAND: AuditCommand = AuditCommand { name: "mini-raft audit", viewer };

/// Adds a tip to an error in the command line, if the subcommand is this one.
pub(crate) fn with_tip(error: clap::Error) -> clap::Error {
    let is_audit = std::env::args_os().nth(1).is_some_and(|first| first == "audit");
    if is_audit { COMMAND.with_tip(error) } else { error }
}

fn viewer() -> Option<Viewer> {
    let page = lab::router().ok()?;
    Some(Box::new(|log, mapping| show(page, log, mapping)))
}

/// Opens the browser with this log, and serves it until Ctrl-C.
fn show(page: Router, log: &Path, mapping: Option<String>) -> anyhow::Result<()> {
    let response = response(log, mapping).with_context(|| format!("cannot read {}", log.display()))?;
    // Without the key, neither another user of this machine nor a web site can get the log.
    let key = format!("{:016x}{:016x}", getrandom::u64()?, getrandom::u64()?);
    let headers = [
        (CONTENT_TYPE, "text/plain; charset=utf-8"),
        (CACHE_CONTROL, "no-store"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    let router = page.route(&format!("/messages/{key}"), get(async move || (headers, response)));
    block_on(async {
        let listener = match lab::listen(lab::PORT).await {
            Ok(listener) => listener,
            Err(_) => lab::listen(0).await.context("no port can be used")?,
        };
        lab::serve(listener, router, |address| {
            let link = format!("{address}/#messages={key}");
            // Standard output has only the report.
            pipe::to_stderr(&format!("The page shows the log at {link} (Ctrl-C ends it)\n"))?;
            Ok(Some(link))
        })
        .await
    })
}

/// Returns what the page requests, in UTF-8: a line with the log's name and mapping, and then the log.
fn response(log: &Path, mapping: Option<String>) -> anyhow::Result<Bytes> {
    let name = log.file_name().unwrap_or_default().to_string_lossy();
    let mut text = format!("{}\n", json!({ "name": name, "mapping": mapping }));
    let mut file = File::open(log)?;
    let mut bytes = Vec::new();
    file.by_ref().take(BYTES_MAX).read_to_end(&mut bytes)?;
    match Utf16::detect(&bytes) {
        Some(utf16) => {
            // A character takes two bytes here.
            file.take(BYTES_MAX).read_to_end(&mut bytes)?;
            text.push_str(&utf16.decode(&bytes).0);
        }
        None => text.push_str(&String::from_utf8_lossy(&bytes)),
    }
    Ok(text.into())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn the_page_gets_the_name_the_mapping_and_the_log_in_utf_8() {
        let folder = tempfile::tempdir().expect("a folder");
        let log = folder.path().join("é.jsonl");
        fs::write(&log, "{\"é\":1}\n".encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>())
            .expect("a file");
        let response = response(&log, Some("{\n}".to_owned())).expect("it can be read");
        let (header, rest) = str::from_utf8(&response).expect("UTF-8").split_once('\n').expect("a header");
        assert_eq!(
            header.parse::<serde_json::Value>().ok(),
            Some(json!({ "name": "é.jsonl", "mapping": "{\n}" }))
        );
        assert_eq!(rest, "{\"é\":1}\n");
    }
}
