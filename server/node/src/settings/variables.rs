//! Finds environment variables whose names are mistyped.

use super::args::NodeArgs;
use super::mistakes::variable;
use super::sources::meant_by;

/// The keys of the variables that are not settings of a node.
const OTHER_KEYS: [&str; 5] = ["config", "url", "dir", "ca_file", "proxy_login_file"];
/// Words that show which setting a made-up name stands for.
const TOPICS: [(&str, &str); 5] = [
    ("token", "client_token_file"),
    ("secret", "peer_secret_file"),
    ("cert", "tls_cert_file"),
    ("log", "log_filter"),
    ("listen", "listen"),
];

/// A warning for each variable of this process that no command reads, but that resembles one. Other unknown names are
/// no mistakes: Kubernetes sets `MINI_RAFT_PORT` and more for a service of this name.
pub fn mistyped_variables() -> Vec<String> {
    std::env::vars_os().filter_map(|(name, _)| warning_about(name.to_str()?)).collect()
}

/// A warning if this variable looks like a misspelled one of ours; `None` if it is right, or resembles none.
fn warning_about(name: &str) -> Option<String> {
    let key = key_in(name)?;
    let mut known = NodeArgs::default().flags().map(|(key, _)| key).to_vec();
    known.extend(OTHER_KEYS);
    let meant_key = meant_by(&key, &known)
        .or_else(|| known.iter().copied().find(|other| are_similar(&key, other)))
        .or_else(|| setting_on_topic_of(&key))?;
    let meant = variable(meant_key);
    if meant == name {
        return None;
    }
    Some(format!("the variable {} has no effect: did you mean {meant}?", name.escape_debug()))
}

/// Whether two keys differ only by one typo, or by further words at the beginning of one.
fn are_similar(key: &str, other: &str) -> bool {
    typos_between(key, other) <= 1
        || other.ends_with(&format!("_{key}"))
        || key.ends_with(&format!("_{other}"))
}

fn setting_on_topic_of(key: &str) -> Option<&'static str> {
    for (topic, setting) in TOPICS {
        if key.split('_').any(|word| word.starts_with(topic) || word.ends_with(topic)) {
            return Some(setting);
        }
    }
    None
}

/// Returns what follows the program's name in the name of a variable. The program's name may have any case and
/// separators, and one typo: `MINI_RAFT_DATA`, `miniraft.data` and `MINI_RFAT_DATA` all give `data`.
fn key_in(name: &str) -> Option<String> {
    let name = name.to_lowercase().replace(['-', '.', ' '], "_");
    // Of all places to split the name, take the one with the fewest typos before it, and prefer the end of a word.
    let (typos, key) = name
        .char_indices()
        .map(|(at, _)| (typos_between(&name[..at], "miniraft"), &name[at..]))
        .min_by_key(|(typos, key)| (*typos, !key.starts_with('_')))?;
    if typos > 1 {
        return None;
    }
    Some(key.trim_matches('_').to_owned())
}

/// Underscores do not count.
fn typos_between(one: &str, other: &str) -> usize {
    strsim::osa_distance(&one.replace('_', ""), &other.replace('_', ""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_separators_and_a_typo_in_the_prefix_hide_no_variable() {
        for name in [
            "MINI_RAFT_TOKENFILE",
            "MINI_RAFT_CLIENTTOKEN",
            "MINIRAFT_CLIENT_TOKEN_FILE",
            "mini_raft_client_token_file",
            "MINI-RAFT-CLIENT-TOKEN-FILE",
            "MINI_RAFT__CLIENT_TOKEN_FILE",
            "MINI_RAFTCLIENT_TOKEN_FILE",
            "MINI_RATF_CLIENT_TOKEN_FILE",
        ] {
            assert!(warning_about(name).expect(name).ends_with("MINI_RAFT_CLIENT_TOKEN_FILE?"), "{name}");
        }
        for name in ["GITHUB_TOKEN", "MINIO_SECRET_KEY", "MINI_RAFT", "_MINI_RAFT_ALLOCATOR_TUNED", "\u{e4}"]
        {
            assert_eq!(warning_about(name), None);
        }
    }

    #[test]
    fn only_a_name_that_resembles_a_known_one_gets_a_warning() {
        for (typed, meant) in [
            ("client_token", "client_token_file"),
            ("token_file", "client_token_file"),
            ("ulr", "url"),
            ("node_id", "id"),
        ] {
            let warning = warning_about(&variable(typed)).expect(typed);
            assert!(warning.ends_with(&format!("{}?", variable(meant))), "{warning}");
        }
        for key in ["quota", "ca_file", "port", "client_port", "service_host", "client_service_port", "full"]
        {
            assert_eq!(warning_about(&variable(key)), None);
        }
    }
}
