//! `mini-raft list`: the keys of a cluster with their values.

use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use data_encoding::BASE64;
use mini_raft_node::client::kv::{KeyItem, RequestedConsistency, Served};
use mini_raft_node::client::{BackupFailure, ClusterClient};
use serde_json::{Map, Value, json};

use super::{ConsistencyArg, check_length, insert_value, stale};
use crate::output::pipe;
use crate::output::text::{escape, json_text};
use crate::target::TimedTarget;
use crate::{OutputFormat, exit, runtime};

/// Maximum number of keys in one answer of a cluster.
const PAGE_ITEMS_MAX: u64 = 1_000;

/// List keys with their values, in the order of the keys.
///
/// In text format, each line has a key, a tab and the value. Control characters are shown as \u{..}. A value that is
/// not text is shown in base64, after "base64:".
///
/// The list shows the keys of one moment. If others write while the command reads a long list, it takes the keys from
/// a backup of the whole store. In JSON, a key that has changed again since that moment then has the mod_index 0.
///
/// With --consistency stale, a long list may mix several moments. The command prefers a member that has a leader,
/// unless --url names only one node. It fails if the node has applied nothing. It warns if the node has been removed,
/// has no leader, or has not caught up since its start.
#[derive(Debug, clap::Args)]
#[command(after_help = format!("\
Examples:
  mini-raft list
  mini-raft list user/ --limit 10
  mini-raft list --format json
  mini-raft list --consistency stale --url http://127.0.0.1:8003

{}", exit::help()))]
pub(crate) struct Args {
    /// Only keys that begin with this.
    #[arg(default_value = "")]
    prefix: String,

    /// The maximum number of keys.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    limit: Option<u64>,

    /// Which writes the answer may miss.
    #[arg(long, value_enum, default_value_t = ConsistencyArg::Linearizable)]
    consistency: ConsistencyArg,

    #[command(flatten)]
    asked: TimedTarget,

    /// How to print them.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    check_length("prefix", &args.prefix)?;
    let mut client = args.asked.client()?;
    let limit = args.limit.unwrap_or(u64::MAX);
    let status_timeout = args.asked.target.status_timeout();
    let items =
        runtime::block_on(read(&mut client, &args.prefix, limit, args.consistency.into(), status_timeout))?;
    pipe::to_stdout(&match args.format {
        OutputFormat::Json => as_json(&items)?,
        OutputFormat::Text => as_text(&items)?,
    })?;
    Ok(ExitCode::SUCCESS)
}

/// Reads up to `limit` keys with this prefix, page by page. After a stale read, it warns if keys may be missing.
async fn read(
    client: &mut ClusterClient,
    prefix: &str,
    limit: u64,
    consistency: RequestedConsistency,
    status_timeout: Duration,
) -> anyhow::Result<Vec<KeyItem>> {
    if consistency == RequestedConsistency::Stale {
        stale::prefer_member(client, status_timeout).await?;
    }
    let mut items: Vec<KeyItem> = Vec::new();
    let mut cursor = None;
    // Different nodes may serve the pages. The one that is furthest behind matters.
    let mut oldest: Option<Served> = None;
    loop {
        let left = limit - items.len() as u64;
        let page = client.list_with(prefix, left.min(PAGE_ITEMS_MAX), cursor.as_deref(), consistency).await?;
        if consistency != RequestedConsistency::Stale
            && oldest.as_ref().is_some_and(|earlier| earlier.index != page.served.index)
        {
            return read_from_backup(client, prefix, limit).await;
        }
        items.extend(page.items);
        cursor = page.next_cursor;
        // A page without an index counts as the furthest behind.
        let served = oldest.filter(|oldest| oldest.index <= page.served.index).unwrap_or(page.served);
        if cursor.is_none() || items.len() as u64 >= limit {
            items.truncate(usize::try_from(limit).unwrap_or(usize::MAX));
            if consistency == RequestedConsistency::Stale {
                stale::check(client, &served).await?;
            }
            return Ok(items);
        }
        oldest = Some(served);
    }
}

/// Reads the keys of one moment, however much is written meanwhile.
async fn read_from_backup(
    client: &mut ClusterClient,
    prefix: &str,
    limit: u64,
) -> anyhow::Result<Vec<KeyItem>> {
    let mut items = Vec::new();
    let keep = |key: &str, value: &[u8]| {
        if key.starts_with(prefix) && (items.len() as u64) < limit {
            let value_base64 = Some(BASE64.encode(value));
            items.push(KeyItem { key: key.to_owned(), value: None, value_base64, mod_index: 0 });
        }
    };
    let head =
        client.backup(&mut std::io::sink(), |_, _| {}, keep).await.map_err(|failure| match failure {
            // The exit status depends on this type.
            BackupFailure::Call(failure) => anyhow::Error::from(failure),
            BackupFailure::Write(error) => error.into(),
        })?;
    // A backup has no mod_index, but later pages have it for each key that has not changed since.
    let mut cursor = None;
    loop {
        let page = client.list(prefix, PAGE_ITEMS_MAX, cursor.as_deref()).await?;
        for later in page.items.iter().filter(|later| later.mod_index <= head.index) {
            if let Ok(at) = items.binary_search_by(|item| item.key.cmp(&later.key)) {
                items[at].mod_index = later.mod_index;
            }
        }
        cursor = page.next_cursor;
        if cursor.is_none() || page.items.last().map(|item| &item.key) >= items.last().map(|item| &item.key) {
            return Ok(items);
        }
    }
}

fn bytes_of(item: &KeyItem) -> anyhow::Result<Vec<u8>> {
    item.bytes().with_context(|| format!("the answer does not contain a value for the key {:?}", item.key))
}

fn as_json(items: &[KeyItem]) -> anyhow::Result<String> {
    let mut objects = Vec::new();
    for item in items {
        let mut object = Map::new();
        object.insert("key".to_owned(), json!(item.key));
        insert_value(&mut object, &bytes_of(item)?);
        object.insert("mod_index".to_owned(), json!(item.mod_index));
        objects.push(Value::Object(object));
    }
    Ok(json_text(&objects))
}

fn as_text(items: &[KeyItem]) -> anyhow::Result<String> {
    let mut text = String::new();
    for item in items {
        let value = match String::from_utf8(bytes_of(item)?) {
            Ok(value) => escape(&value),
            Err(error) => format!("base64:{}", BASE64.encode(error.as_bytes())),
        };
        text.push_str(&format!("{}\t{value}\n", escape(&item.key)));
    }
    Ok(text)
}
