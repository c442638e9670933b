//! `mini-raft secret`: a new random secret in a file that nobody else can read.

use std::io::ErrorKind;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context, bail};
use mini_raft_cli::shell::shell_word;
use mini_raft_node::settings::secret_file;

use crate::output::pipe;

/// Write a new random secret to a file that only you can read.
///
/// Use it as the secret that all nodes of a cluster share, or as the token that clients must send. Copy the same file
/// to all nodes, and a token to all clients too. The command never changes an existing file.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft secret peer-secret      then: mini-raft node --peer-secret-file peer-secret …
  mini-raft secret client-token     then: mini-raft start -- --client-token-file client-token

Exit status:
  0  it is written
  2  the file is there already, or cannot be written")]
pub(crate) struct Args {
    /// The new file.
    file: PathBuf,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let name = args.file.display();
    match secret_file::create(&args.file) {
        Ok(()) => {}
        Err(error) if error.kind() == ErrorKind::AlreadyExists => bail!(
            "{name} exists, and nothing was changed: name another file, or, if nobody needs this secret any more, remove it \
             with `rm {}`",
            shell_word(&args.file)
        ),
        Err(error) => return Err(error).with_context(|| format!("cannot write {name}")),
    }
    let readers = if !cfg!(unix) {
        "has the access rights of its folder"
    } else if secret_file::is_private(&args.file) {
        "only you can read"
    } else {
        "others may read, because its drive has no file permissions: make one on another drive"
    };
    pipe::to_stderr(&format!("wrote a new secret to {name}, which {readers}\n"))?;
    Ok(ExitCode::SUCCESS)
}
