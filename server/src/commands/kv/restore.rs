//! `mini-raft restore`: writes the keys that `mini-raft list` has printed.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{IsTerminal, Read, stdin};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Mutex;
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use bytes::Bytes;
use futures_util::future::try_join_all;
use mini_raft_cli::file_text::{decode, from_json};
use mini_raft_node::backup::is_backup;
use mini_raft_node::client::kv::{KeyItem, WriteCondition};
use mini_raft_node::client::{CallFailure, ClusterClient};
use mini_raft_node::store::REQUEST_KEPT_MS;
use mini_raft_sim::text::excerpt;
use serde::Deserialize;
use serde_json::json;
use tokio::sync::Semaphore;

use super::{VALUE_BYTES_MAX, check_length};
use crate::output::text::json_text;
use crate::output::{pipe, progress};
use crate::target::TimedTarget;
use crate::{OutputFormat, exit, runtime};

/// Number of writes at the same time. The cluster syncs them to disk together.
const WRITERS: usize = 16;
/// Maximum size of the values that are on their way at the same time. They share one line, and each must arrive within
/// the timeout. With this limit, a line on which `set` can write the largest value is enough.
const BYTES_UNDER_WAY_MAX: usize = VALUE_BYTES_MAX as usize;
/// Maximum size of the input, all of which is kept in memory.
const INPUT_BYTES_MAX: u64 = 1 << 30;
/// How much longer than the timeout a write may take. A long list uses up the cluster's room for idempotency keys, and
/// must wait until the oldest expire, which a change of leader delays. Without such a key, a late copy of a write could
/// undo what a client writes after this command.
const ROOM_WAIT: Duration = Duration::from_millis(2 * REQUEST_KEPT_MS);

/// Write the keys that `mini-raft list --format json` has printed.
///
/// Existing keys get the values in the file. Keys that are not in the file stay as they are. If the file lists
/// a key twice, the last value counts. The command writes nothing unless it can read the whole file, and it is safe to
/// run it twice. To save a whole cluster and bring it back, use `mini-raft backup` and `mini-raft recover`.
///
/// The file may have up to 1 GiB. A cluster remembers each write for a minute, so the command pauses when the room for
/// that is used up, and other clients' writes with an idempotency key must wait too. Once the cluster has answered,
/// each write may therefore take two minutes more than --timeout.
#[derive(Debug, clap::Args)]
#[command(after_help = format!("\
Examples:
  mini-raft list --format json > keys.json
  mini-raft restore keys.json

{}", exit::help()))]
pub(crate) struct Args {
    /// The file with the keys. Without it, or with -, they are read from standard input.
    #[arg(value_name = "FILE", default_value = "-")]
    file: PathBuf,

    #[command(flatten)]
    asked: TimedTarget,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

/// An answer of `GET /v1/kv`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct SavedPage {
    items: Vec<SavedItem>,
    next_cursor: Option<String>,
}

/// A [`KeyItem`] without further fields. Those mark the export of another store, whose values may be encoded.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct SavedItem {
    key: String,
    value: Option<String>,
    value_base64: Option<String>,
    #[serde(default)]
    mod_index: u64,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let name = args.file.display();
    let bytes = if args.file.as_os_str() == "-" {
        if stdin().is_terminal() {
            pipe::to_stderr("type the keys as JSON, or name their file; Ctrl-D ends them\n")?;
        }
        read_input(stdin().lock(), 0).context("cannot read standard input")?
    } else {
        let read = || read_input(File::open(&args.file)?, args.file.metadata()?.len());
        read().with_context(|| format!("cannot read {name}"))?
    };
    ensure!(
        !is_backup(&bytes),
        "{name} is a file of `mini-raft backup`, nothing was written: `mini-raft recover` makes a new cluster from it"
    );
    let text = decode(&bytes).map_err(|cause| anyhow!("cannot read {name}: {cause}"))?;
    let pairs = pairs_in(&text).with_context(|| {
        format!("{name} is not the output of `mini-raft list --format json`, nothing was written")
    })?;
    let count = pairs.len();
    let mut client = args.asked.client()?;
    runtime::block_on(write(&mut client, pairs))?;
    exit::print_done(&match args.format {
        OutputFormat::Json => json_text(&json!({ "keys": count })),
        OutputFormat::Text => format!("restored {count} {}\n", if count == 1 { "key" } else { "keys" }),
    })?;
    Ok(ExitCode::SUCCESS)
}

/// Reads all of the input, unless it is too large. `known_bytes` is its size, or 0 for a stream.
fn read_input(input: impl Read, known_bytes: u64) -> anyhow::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    ensure!(
        known_bytes <= INPUT_BYTES_MAX
            && input.take(INPUT_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 <= INPUT_BYTES_MAX,
        "it is larger than {} GiB, nothing was written: list and restore one prefix at a time",
        INPUT_BYTES_MAX >> 30
    );
    Ok(bytes)
}

/// Reads keys and values from the output of `mini-raft list`, or from an answer of `GET /v1/kv`. The last value of a
/// key replaces the earlier ones here, because concurrent writes take effect in any order.
fn pairs_in(text: &str) -> anyhow::Result<BTreeMap<String, Bytes>> {
    let items = if text.trim_start().starts_with('{') {
        let page: SavedPage = from_json(text)?;
        ensure!(page.next_cursor.is_none(), "it is one page of several: join their items into one list");
        page.items
    } else {
        from_json(text)?
    };
    items.into_iter().map(checked_pair).collect()
}

/// Returns the key and the value of an item, unless a cluster would refuse them.
fn checked_pair(saved: SavedItem) -> anyhow::Result<(String, Bytes)> {
    let SavedItem { key, value, value_base64, mod_index } = saved;
    check_length("key", &key)?;
    let item = KeyItem { key, value, value_base64, mod_index };
    let key = excerpt(&item.key);
    ensure!(
        item.value.is_none() || item.value_base64.is_none(),
        "the key {key:?} has both value and value_base64"
    );
    let value = item.bytes().with_context(|| format!("the key {key:?} has no value"))?;
    ensure!(
        value.len() as u64 <= VALUE_BYTES_MAX,
        "the value of {key:?} is longer than {VALUE_BYTES_MAX} bytes"
    );
    ensure!(!key.is_empty(), "a key is empty");
    // A stored list may have such keys, but no node accepts a write to them.
    let is_dot_segment = key == "." || key == "..";
    ensure!(!is_dot_segment, "no key can be called {key:?} any more: give it another name in the file");
    Ok((item.key, value.into()))
}

/// Writes all pairs, several at a time, and stops at the first failure.
async fn write(client: &mut ClusterClient, pairs: BTreeMap<String, Bytes>) -> anyhow::Result<()> {
    // Finds the leader, so that all writers ask it directly.
    client.list("", 1, None).await?;
    let count = pairs.len() as u64;
    let bar = progress::of_keys(count);
    let pairs = Mutex::new(pairs.into_iter());
    let next = || pairs.lock().expect("no writer panics").next();
    let room = Semaphore::new(BYTES_UNDER_WAY_MAX);
    let writers = (0..WRITERS).map(async |_| {
        let mut client = client.clone().with_timeout(client.timeout().saturating_add(ROOM_WAIT));
        while let Some((key, value)) = next() {
            let _room = room.acquire_many(value.len() as u32).await.expect("nobody closes it");
            client.set(&key, value, &WriteCondition::Always).await.map_err(|why| (excerpt(&key), why))?;
            bar.inc(1);
        }
        Ok(())
    });
    let written = try_join_all(writers).await;
    bar.finish_and_clear();
    written.map(drop).map_err(|(key, why): (String, CallFailure)| {
        if count == 1 {
            return why.into();
        }
        let done = bar.position();
        let advice = if matches!(why, CallFailure::Refused(_)) { "" } else { ". On a slow line, raise --timeout" };
        // Other keys may have been written, whatever happened to this one.
        CallFailure::Unknown(format!(
            "at least {done} of {count} keys are written. The command stopped at the key {key:?}: {why}. It is safe to \
             run it again, which writes all keys again{advice}"
        ))
        .into()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_malformed_file_is_refused_as_a_whole() {
        let good =
            r#"[{"key":"a","value":"1","mod_index":3},{"key":"b","value_base64":"/wA=","mod_index":4}]"#;
        let pairs = pairs_in(good).expect("a backup");
        assert_eq!(
            pairs,
            [("a".to_owned(), "1".into()), ("b".to_owned(), Bytes::from_static(&[0xff, 0]))].into()
        );
        let answer = format!(r#"{{"items":{good},"next_cursor":null}}"#);
        assert_eq!(pairs_in(&answer).expect("the last page"), pairs);
        for wrong in [
            "",
            "{}",
            r#"[{"key":"a","flags":0,"value":"Tk9L"}]"#,
            r#"{"items":[{"key":"a","flags":0,"value":"Tk9L"}]}"#,
            r#"{"items":[{"key":"a","value":"Tk9L"}],"encoding":"base64"}"#,
            r#"[{"key":"a","value":"1","value_base64":"Mg=="}]"#,
            r#"{"items":[],"next_cursor":"YQ"}"#,
            r#"[{"key":"a","mod_index":3}]"#,
            r#"[{"key":"","value":"1","mod_index":3}]"#,
            r#"[{"key":"..","value":"1","mod_index":3}]"#,
            r#"[{"key":"a","value_base64":"?","mod_index":3}]"#,
        ] {
            assert!(pairs_in(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn an_error_quotes_only_the_beginning_of_a_long_text() {
        for wrong in [
            r#""LONG""#,
            r#"["LONG"]"#,
            r#"[{"LONG":1}]"#,
            r#"[{"key":"a","value":"1","mod_index":"LONG"}]"#,
            r#"[{"key":"LONG"}]"#,
            r#"[{"key":"LONG","value":"1","value_base64":"Mg=="}]"#,
        ] {
            for long in ["x".repeat(1_000), "ä\\\"".repeat(100_000)] {
                let refused = format!("{:#}", pairs_in(&wrong.replace("LONG", &long)).expect_err(wrong));
                assert!(refused.chars().count() < 250, "{wrong}: {} bytes", refused.len());
            }
        }
    }

    #[test]
    fn only_the_last_value_of_a_key_is_written() {
        let pairs = pairs_in(r#"[{"key":"a","value":"first"},{"key":"a","value":"last"}]"#).expect("keys");
        assert_eq!(pairs, [("a".to_owned(), "last".into())].into());
    }

    #[test]
    fn a_no_break_space_is_named_with_its_position() {
        let refused = pairs_in("[\n{\"key\":\"ä\",\u{a0}\"value\":\"1\"}]").expect_err("it is not JSON");
        assert!(refused.to_string().starts_with("line 2, column 12: this is a no-break space"), "{refused}");
    }
}
