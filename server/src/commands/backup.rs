//! `mini-raft backup`: saves the store of one moment in a file.

mod earlier;

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, ensure};
use mini_raft_cli::duration;
use mini_raft_node::backup::{BackupHead, is_backup};
use mini_raft_node::client::{BackupFailure, CallFailure, ClusterClient};
use serde_json::json;

use crate::interrupt::{Interrupted, interrupted};
use crate::output::file::{Content, OutputFile};
use crate::output::progress;
use crate::output::text::{counted, escape, json_text, thousands};
use crate::target::ClusterTarget;
use crate::{OutputFormat, exit, runtime};

/// Save all keys of one moment in a file, while the cluster serves.
///
/// The backup has every write that was acknowledged before the command began. It replaces an earlier backup in
/// FILE only when it is complete, checked and on the disk. Only you can read it. `mini-raft recover` makes a new cluster
/// from it.
///
/// If the earlier backup is of another cluster, is ahead of the new one, or is damaged, the command keeps it as
/// FILE.kept-1 (or the next free number), and warns.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft backup kv.backup
  mini-raft backup kv.backup --url http://127.0.0.1:8000

Exit status:
  0  the backup is saved
  2  the command line is wrong, or the file cannot be written
  3  the cluster sent no backup, or not all of it: try again
  4  the backup is saved, but the result cannot be printed")]
pub(crate) struct Args {
    /// The file for the backup.
    #[arg(value_name = "FILE")]
    file: PathBuf,

    #[command(flatten)]
    target: ClusterTarget,

    /// Give up if the cluster sends nothing for this time, for example 30 (seconds), 500ms or 2m.
    #[arg(long, value_name = "TIME", default_value = "30", value_parser = duration)]
    timeout: Duration,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let name = args.file.display();
    let file = destination_of(&args.file)?;
    let mut output = OutputFile::open(&file, Content::Backup, &args.target.input_files())?;
    let mut client = args.target.client(args.timeout)?;
    let head = runtime::block_on(async {
        let interrupted = interrupted()?;
        tokio::select! {
            fetched = fetch(&mut client, &mut output) => fetched,
            () = interrupted => Err(Interrupted("no backup was saved, and an earlier one stays").into()),
        }
    })?;
    earlier::keep_unless_superseded(&file, &head).with_context(|| not_written(&file))?;
    output.finish()?;
    let bytes = file.metadata().with_context(|| format!("cannot read {name}"))?.len();
    let BackupHead { cluster, index, keys, .. } = head;
    exit::print_done(&match args.format {
        OutputFormat::Json => json_text(&json!({
            "file": name.to_string(), "bytes": bytes, "cluster": cluster, "index": index, "keys": keys,
        })),
        OutputFormat::Text => format!(
            "saved {} of cluster {}, as of entry {}, in {name} ({})\n",
            counted(keys, "key", "keys"),
            escape(&cluster),
            thousands(index),
            counted(bytes, "byte", "bytes"),
        ),
    })?;
    Ok(ExitCode::SUCCESS)
}

/// The file to replace. A link stays a link. Other data, or a device such as `/dev/null`, must never be replaced.
fn destination_of(file: &Path) -> anyhow::Result<PathBuf> {
    ensure!(file.as_os_str() != "-", "a backup cannot go to standard output: name a file");
    let is_possible = !file.exists() || file.is_file();
    ensure!(is_possible, "{} is not a regular file: name a file for the backup", file.display());
    if file.exists() {
        let head = head_of(file).with_context(|| format!("cannot read {}", file.display()))?;
        ensure!(
            head.is_empty() || is_backup(&head),
            "{} exists and is not a backup: name another file, or delete this one",
            file.display()
        );
    }
    // A link that leads nowhere may lead to a disk that is not mounted.
    if file.is_symlink() {
        return file.canonicalize().with_context(|| format!("cannot follow the link {}", file.display()));
    }
    Ok(file.to_owned())
}

/// Reads enough of a file to tell whether it is a backup.
fn head_of(file: &Path) -> io::Result<Vec<u8>> {
    const HEAD_BYTES: u64 = 64;
    let mut head = Vec::new();
    File::open(file)?.take(HEAD_BYTES).read_to_end(&mut head)?;
    Ok(head)
}

async fn fetch(client: &mut ClusterClient, output: &mut OutputFile) -> anyhow::Result<BackupHead> {
    let bar = progress::of_keys(0);
    let show = |done, total| {
        bar.set_length(total);
        bar.set_position(done);
    };
    let head = client.backup(output, show, |_, _| {}).await.map_err(|failure| match failure {
        // Nodes that have lost their logs may only say that no leader or no majority answers.
        BackupFailure::Call(CallFailure::Unavailable(why)) => CallFailure::Unavailable(format!(
            "{why}. If `mini-raft status` reports a deleted file, stop no node: save the keys as docs/operations.md \
             says under \"Deleted files\""
        ))
        .into(),
        // The exit status depends on this type.
        BackupFailure::Call(failure) => anyhow::Error::from(failure),
        BackupFailure::Write(error) => error.into(),
    });
    bar.finish_and_clear();
    head.with_context(|| not_written(output.name()))
}

fn not_written(file: &Path) -> String {
    format!("{} was not written", file.display())
}
