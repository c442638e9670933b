//! Additional flags for the nodes of a cluster. Flags that no node would accept are reported once, before any node is
//! started and before the cluster stores them.

use std::ffi::OsString;
use std::path::{Path, absolute};
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use clap::{Args, Command, FromArgMatches};
use mini_raft_node::client::Token;
use mini_raft_node::settings::{ClientToken, NodeArgs, NodeSettings};

use super::{TOKEN_VARIABLE, make_secret};

/// Lets anyone who reaches a node harm it. So the flag applies only to the nodes of one start, and the cluster does not
/// store it.
pub(super) const CHAOS: &str = "--enable-chaos";
/// Names the file with the token that nodes require of clients.
pub const TOKEN: &str = "--client-token-file";
/// Flags that name a file. Their paths must be absolute, because nodes may be started again from another directory.
const OF_FILES: [&str; 3] = ["--config", TOKEN, "--inject-disk-faults"];

/// Checks flags as a node does.
///
/// # Errors
/// Lists everything that is wrong with the flags.
pub fn validate_flags(flags: &[String]) -> anyhow::Result<()> {
    if flags.is_empty() {
        return Ok(());
    }
    if flags.iter().any(|flag| flag.starts_with("--tls")) {
        bail!(
            "a cluster on this machine makes its own certificates: give --tls to `mini-raft start`, before any --"
        );
    }
    let dir = tempfile::tempdir().context("cannot create a temporary directory")?;
    let secret = dir.path().join("secret");
    make_secret(&secret)?;
    // The flags that each node of a cluster gets anyway, with valid values.
    let usual = ["--id=node-0", "--peers=node-0=http://127.0.0.1:8000", "--cluster=c", "--data=d"];
    let mut all = usual.map(str::to_owned).to_vec();
    all.push(format!("--peer-secret-file={}", secret.display()));
    all.extend_from_slice(flags);
    NodeSettings::load(&parsed(&all)?)?;
    Ok(())
}

fn parsed(flags: &[String]) -> anyhow::Result<NodeArgs> {
    let command = NodeArgs::augment_args(Command::new("node").no_binary_name(true).disable_help_flag(true));
    let args = command.try_get_matches_from(flags).and_then(|matches| NodeArgs::from_arg_matches(&matches));
    args.map_err(|error| {
        let text = error.to_string();
        let first = text.lines().next().unwrap_or_default().trim_start_matches("error: ");
        anyhow!("{first}, among the flags of the nodes: `mini-raft node --help` lists them")
    })
}

/// Whether the flag applies to one start only.
pub(super) fn is_for_one_start(flag: &str) -> bool {
    flag.strip_prefix(CHAOS).is_some_and(|rest| rest.is_empty() || rest.starts_with('='))
}

/// Makes the paths in flags absolute, so that a process in any directory can use them. A flag with a path gets the form
/// `--flag=FILE`.
pub(super) fn for_any_directory(flags: &[String]) -> Vec<String> {
    let mut flags = flags.iter();
    let mut rewritten = Vec::new();
    while let Some(flag) = flags.next() {
        if let Some((name, file)) = flag.split_once('=')
            && OF_FILES.contains(&name)
        {
            rewritten.push(with_file(name, Path::new(file)));
        } else if OF_FILES.contains(&flag.as_str())
            && let Some(file) = flags.next()
        {
            rewritten.push(with_file(flag, Path::new(file)));
        } else {
            rewritten.push(flag.clone());
        }
    }
    rewritten
}

/// Returns the token that nodes with these flags require of clients; `None` if they require none. The nodes'
/// configuration file may name it, too.
///
/// # Errors
/// If the token cannot be read.
pub(super) fn token_of_nodes(flags: &[String]) -> anyhow::Result<Option<Token>> {
    let token = NodeSettings::client_token_of(&parsed(flags)?, &variable_of_nodes)?;
    token.map(|token| as_clients_show_it(&token)).transpose()
}

/// How long nodes with these flags may take to elect their first leader.
pub(super) fn start_timeout(flags: &[String]) -> anyhow::Result<Duration> {
    const AT_LEAST: Duration = Duration::from_secs(30);
    // The first election begins only after a timeout, and each split vote costs another.
    const ELECTION_TIMEOUTS: u32 = 4;
    let election_timeout = NodeSettings::election_timeout_max_of(&parsed(flags)?, &variable_of_nodes)?;
    Ok(AT_LEAST.max(election_timeout * ELECTION_TIMEOUTS))
}

/// Looks up an environment variable as the nodes see it. They are started without [`TOKEN_VARIABLE`].
fn variable_of_nodes(name: &str) -> Option<OsString> {
    if name == TOKEN_VARIABLE { None } else { std::env::var_os(name) }
}

/// Reads the token in this file.
///
/// # Errors
/// If there is no token. The error does not reveal what the file contains.
pub fn token_in(file: &Path) -> anyhow::Result<Token> {
    as_clients_show_it(&ClientToken::of_file(file)?)
}

fn as_clients_show_it(token: &ClientToken) -> anyhow::Result<Token> {
    Ok(Token::of_authorization(&token.authorization())?)
}

/// Returns the flag that makes nodes require the token in this file.
pub fn token_flag(file: &Path) -> String {
    with_file(TOKEN, file)
}

/// Returns a flag that names this file by its absolute path.
fn with_file(name: &str, file: &Path) -> String {
    // An empty path has no absolute form. The node reports it.
    format!("{name}={}", absolute(file).unwrap_or_else(|_| file.to_owned()).display())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wrong(flags: &[&str]) -> String {
        validate_flags(&owned(flags)).map_or_else(|error| error.to_string(), |()| String::new())
    }

    fn owned(flags: &[&str]) -> Vec<String> {
        flags.iter().map(|&flag| flag.to_owned()).collect()
    }

    #[test]
    fn flags_are_checked_as_a_node_checks_them() {
        assert_eq!(wrong(&[]), "");
        assert_eq!(wrong(&["--enable-chaos", "--election-timeout-ms", "300,600"]), "");
        assert!(wrong(&["--bogus"]).starts_with("unexpected argument '--bogus' found, among"));
        assert!(wrong(&["--id", "node-1"]).contains("--id"), "a cluster names its nodes itself");
        let two = wrong(&["--election-timeout-ms", "600,300", "--max-watchers", "x"]);
        assert!(two.contains("600 is not below 300") && two.contains("--max-watchers"), "{two}");
    }

    #[test]
    fn the_token_of_the_nodes_may_be_named_in_their_configuration_file() {
        let dir = tempfile::tempdir().expect("a directory");
        let file = |name: &str, text: &str| {
            let path = dir.path().join(name);
            std::fs::write(&path, text).expect("a file");
            path.display().to_string()
        };
        let (own, other) = (file("own", "correct-horse-battery"), file("other", "battery-staple-horse"));
        let config = format!("--config={}", file("c.toml", &format!("client_token_file = '{own}'")));
        let token = |flags: &[&str]| token_of_nodes(&owned(flags)).expect("it can be read");
        let token_in = |path: &str| Some(super::token_in(Path::new(path)).expect("a token"));
        assert_eq!(token(&["--log-format=json"]), None);
        assert_eq!(token(&[&config]), token_in(&own));
        assert_eq!(token(&[&config, &format!("--client-token-file={other}")]), token_in(&other));
        assert!(token_of_nodes(&owned(&["--client-token-file=/nowhere"])).is_err());
    }

    #[test]
    fn a_start_has_time_for_several_slow_elections() {
        let seconds = |flags: &[&str]| start_timeout(&owned(flags)).expect("valid flags").as_secs();
        assert_eq!(seconds(&[]), 30);
        assert_eq!(seconds(&["--election-timeout-ms", "15000,20000"]), 80);
    }

    #[test]
    fn paths_in_flags_become_absolute() {
        let here = std::env::current_dir().expect("a directory");
        // Windows has another separator, and its absolute paths begin with a drive.
        let config = format!("--config={}", here.join("a.toml").display());
        let token = format!("--client-token-file={}", here.join("x").join("t").display());
        let elsewhere = format!("--config={}", here.with_file_name("b").display());
        let flags =
            owned(&["--config", "a.toml", "--log-format", "json", "--client-token-file=x/t", &elsewhere]);
        let expected = [&config, "--log-format", "json", &token, &elsewhere];
        assert_eq!(for_any_directory(&flags), expected);
    }

    #[test]
    fn the_chaos_flag_is_not_kept_for_later_starts() {
        assert!(is_for_one_start("--enable-chaos") && is_for_one_start("--enable-chaos=true"));
        assert!(!is_for_one_start("--enable-chaos-of-another-kind") && !is_for_one_start("--join"));
    }
}
