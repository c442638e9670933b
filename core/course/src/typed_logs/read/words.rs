//! The words that the reader knows, in lower case.

type Words = &'static [&'static str];

/// Words that are the name of a server together with the number after them.
pub(super) const SERVER: Words = &["server", "node", "peer"];
/// Words that are the size of the cluster together with a number.
pub(super) const SERVERS: Words = &["servers", "nodes", "peers", "replicas"];
pub(super) const NUMBERS: Words = &["one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
/// Words that several logs may have before them. They are no names.
pub(super) const FOLLOWER: Words = &["follower", "replica"];
/// Words for an unknown number of servers.
pub(super) const GROUP: Words = &["followers", "others", "rest", "all", "everyone", "majority", "cluster"];
/// Words that say that the numbers after them are a log.
pub(super) const LOG: Words = &["log", "logs", "terms", "entries"];
/// Words after which a number is the current term of a server.
pub(super) const TERM: Words = &["term", "currentterm", "current_term"];
/// Words after which a number is an index.
pub(super) const INDEX: Words = &["index", "indexes", "indices", "idx", "slot", "slots", "entry", "position"];
/// Other words after which a number is no entry.
#[rustfmt::skip]
pub(super) const NUMBERED: Words = &[
    "question", "exercise", "problem", "task", "part", "quiz", "exam", "lab", "figure", "fig", "section", "page",
    "points", "quorum", "commit", "committed", "commitindex", "commit_index", "lastapplied", "votedfor", "nextindex",
    "matchindex",
];
/// Words for a log without entries.
pub(super) const EMPTY: Words = &["empty", "nothing", "none"];
pub(super) const DOWN: Words =
    &["down", "crashed", "crashes", "dead", "died", "dies", "failed", "fails", "offline", "unreachable"];
#[rustfmt::skip]
pub(super) const UP: Words = &[
    "up", "alive", "online", "running", "back", "restarted", "restarts", "rebooted", "reboots", "recovered", "recovers",
];
/// Words that may stand between the facts about a server, and change none of them.
#[rustfmt::skip]
pub(super) const FILLER: Words = &[
    "has", "have", "contains", "contain", "holds", "hold", "is", "are", "came", "comes", "the", "an", "its", "their",
    "and", "but", "while", "whereas", "with", "in", "of", "for", "both", "each", "all", "also", "only", "just", "then",
    "now", "still", "again", "later", "current", "currently", "same", "leader", "follower", "followers", "candidate",
];
/// Words that reverse what a sentence says about the name after them.
pub(super) const EXCEPT: Words = &["except", "besides", "unless", "neither", "not", "than"];
/// Words with which a question or a task begins.
#[rustfmt::skip]
pub(super) const ASKING: Words = &[
    "can", "could", "will", "would", "who", "which", "what", "why", "how", "explain", "describe", "justify", "show",
];
