//! The words that the reader knows, in lower case.

use super::tokens::Kind;

type Words = &'static [&'static str];

/// Words that are the name of a server together with the number after them.
pub(super) const SERVER: Words = &["server", "node", "peer", "节点", "服务器"];
/// The noun in `5 servers`.
pub(super) const SERVERS: Words = &["servers", "nodes", "peers", "replicas"];
/// Words that several logs may have before them. They are not names.
pub(super) const FOLLOWER: Words = &["follower", "replica", "跟随者"];
pub(super) const LEADER: Words = &["leader", "isleader", "is_leader", "领导者"];
/// Keys whose value is the name of a server, as in `id: 1`.
pub(super) const ID: Words = &["id", "name", "nodeid", "node_id", "serverid", "server_id"];
/// Keys whose value is a word such as `leader` or `down`, as in `role: leader`.
pub(super) const STATE: Words =
    &["state", "status", "role", "note", "notes", "comment", "remark", "角色", "状态"];
pub(super) const YES: Words = &["yes", "true"];
pub(super) const NO: Words = &["no", "false"];
/// Words before a row of commands, as in `cmd: x=1`.
pub(super) const COMMAND: Words = &["command", "commands", "cmd", "value", "values", "命令"];
/// What programs print before the fields of an entry, as in `Entry{term: 1}`.
pub(super) const ENTRY_TYPE: Words = &["entry", "logentry"];
/// Signs that highlight an entry, as in `2*`.
pub(super) const MARKS: &str = "*†✓✔✗✘✅❌★";
/// Words for an unknown number of servers. They are not names.
pub(super) const GROUP: Words = &["followers", "others", "rest", "all", "everyone", "majority", "cluster"];
/// Words that say that the numbers after them are a log.
pub(super) const LOG: Words = &["log", "logs", "terms", "entries", "log_terms", "logterms", "日志"];
/// Words after which a number is the current term of a server.
pub(super) const TERM: Words = &["term", "currentterm", "current_term", "任期", "当前任期"];
/// Words after which a number is an index.
pub(super) const INDEX: Words = &[
    "index",
    "indexes",
    "indices",
    "idx",
    "slot",
    "slots",
    "entry",
    "position",
    "pos",
    "logindex",
    "log_index",
    "索引",
    "日志索引",
];
pub(super) const VOTED_FOR: Words = &["votedfor", "voted_for"];
/// Other words after which a number is not an entry, as in `commit: 2`. They are not names.
#[rustfmt::skip]
pub(super) const NUMBERED: Words = &[
    "question", "exercise", "problem", "task", "part", "quiz", "exam", "lab", "figure", "fig", "section", "page",
    "points", "quorum", "commit", "committed", "commitindex", "commit_index", "lastapplied", "votedfor", "nextindex",
    "matchindex", "next_index", "match_index", "voted_for", "last_applied", "lecture", "chapter", "slide", "step", "total",
    "answer", "solution", "marks",
];
/// Words for a log without entries.
pub(super) const EMPTY: Words = &["empty", "nothing", "none", "null", "nil", "空"];
pub(super) const DOWN: Words = &[
    "down",
    "crashed",
    "crashes",
    "dead",
    "died",
    "dies",
    "failed",
    "fails",
    "offline",
    "unreachable",
    "宕机",
];
pub(super) const UP: Words = &["up", "alive", "online", "running"];
/// Words for a server that is up again, and so a follower, as in `(leader, restarted)`.
pub(super) const RESTARTED: Words =
    &["back", "restarted", "restarts", "rebooted", "reboots", "recovered", "recovers"];
pub(super) const IS: Words = &["is", "are"];
pub(super) const HAS: Words = &["has", "have"];
pub(super) const PREPOSITION: Words = &["with", "in", "of", "for", "at"];
/// Words that change nothing in a remark, as in `(current leader)` and `(crashed, now up)`.
pub(super) const NEUTRAL: Words = &["and", "then", "now", "still", "current", "currently"];
/// Words that say nothing by themselves, as in the head `Term of each entry`.
pub(super) const FILLER: &[Words] = &[IS, HAS, PREPOSITION, NEUTRAL, &["the", "each", "same", "new"]];
/// What an exam gives for an answer, as in `[2 points]`.
pub(super) const POINTS: Words = &["point", "points", "pt", "pts", "mark", "marks"];

/// Returns whether a word can be part of a fact about a server.
pub(super) fn is_known(kind: &Kind) -> bool {
    kind.is_in(FILLER)
        || kind.is_in(&[
            LOG,
            TERM,
            STATE,
            EMPTY,
            DOWN,
            UP,
            RESTARTED,
            LEADER,
            FOLLOWER,
            SERVER,
            ID,
            &["followers", "candidate"],
        ])
}
