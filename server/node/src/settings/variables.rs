//! Finds environment variables whose names are mistyped.

use super::args::NodeArgs;
use super::mistakes::variable;
use super::sources::meant_by;

/// The keys of the variables that are no settings of a node.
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

fn warning_about(name: &str) -> Option<String> {
    let key = name.strip_prefix("MINI_RAFT_")?.to_lowercase();
    let known = [&NodeArgs::default().flags().map(|(key, _)| key)[..], &OTHER_KEYS].concat();
    let is_close = |other: &&str| {
        strsim::osa_distance(&key, other) <= 1
            || other.ends_with(&format!("_{key}"))
            || key.ends_with(&format!("_{other}"))
    };
    let by_topic =
        || TOPICS.iter().find(|(word, _)| key.split('_').any(|it| it == *word)).map(|(_, meant)| *meant);
    let meant =
        variable(meant_by(&key, &known).or_else(|| known.iter().copied().find(is_close)).or_else(by_topic)?);
    (meant != name)
        .then(|| format!("the variable {} has no effect: did you mean {meant}?", name.escape_debug()))
}

#[cfg(test)]
mod tests {
    use super::*;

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
