//! Texts about the message log of a Raft program.

use crate::i18n::Phrase;
use crate::phrase;

use mini_raft_audit::{EventKind, Finding, Message, Sent};

use super::plural;
use crate::message_log::MessageLog;

/// Describes every message log.
pub const ABOUT: &str = "The messages of a Raft program. What happened cannot be changed.";
/// The name of the example.
pub const EXAMPLE: &str = "Example of a message log";
/// The reason why a log without events is refused.
pub const EMPTY: &str = "It names its servers, but has no message.";
/// Says what to do about a log whose fields are unknown.
pub const OPEN_MAPPING: &str =
    "Save the mapping as a file, and drop it on this page. The page then reads the log again.";
/// The reason why a mapping file alone is refused.
pub const LOG_FIRST: &str = "It is a mapping file. Open its message log first, and then this file.";
/// The reason why the link to a log does not work.
pub const NOT_SERVED: &str = "This link works only on your own computer, while mini-raft audit --open runs. \
     Run that again, or drop the file of the log on this page.";
/// Notice when another run replaces a message log.
pub const KEPT: Phrase = phrase!("The message log is kept.");

/// The reason why the log of a large cluster is refused.
pub fn too_many_servers(servers: usize, most: usize) -> String {
    format!(
        "It has {servers} servers, and the page shows at most {most}. The command mini-raft audit judges it."
    )
}

/// The notice when playback pauses at a finding.
pub fn broken_here(finding: &Finding) -> String {
    format!("Line {} breaks the rule {}.", finding.line, finding.rule)
}

/// Describes a line in a sentence.
pub fn line(log: &MessageLog, line: u64) -> String {
    let Some(event) = log.event(line) else {
        return "The log begins with the names of its servers.".to_owned();
    };
    let names = &log.history.names;
    match event.kind {
        EventKind::Send(message) => {
            let (from, to, content) = parts(log, message);
            format!("{from} sends to {to}: {content}.")
        }
        EventKind::Deliver(message) => {
            let (from, to, content) = parts(log, message);
            format!("{to} receives from {from}: {content}.")
        }
        EventKind::Drop(message) => {
            let (from, to, content) = parts(log, message);
            format!("A message from {from} to {to} is lost: {content}.")
        }
        EventKind::Crash(node) => format!("{} crashes.", names[node]),
        EventKind::Restart(node) => format!("{} restarts.", names[node]),
        EventKind::Wipe(node) => format!("{} loses its disk.", names[node]),
        EventKind::Pause(node) => format!("{} is paused.", names[node]),
        EventKind::Resume(node) => format!("{} goes on.", names[node]),
        EventKind::Apply { node, index } => format!("{} applies entry {index}.", names[node]),
    }
}

/// Introduces the line that sent a message, if this line delivers or drops it.
pub fn sent_in(log: &MessageLog, line: u64) -> Option<String> {
    let (verb, message) = match log.event(line)?.kind {
        EventKind::Deliver(message) => ("delivers", message),
        EventKind::Drop(message) => ("drops", message),
        _ => return None,
    };
    Some(format!("Line {line} {verb} the message of line {}:", log.history.messages[message].line))
}

/// Returns the words for the sender, the receiver and the content of a message.
fn parts(log: &MessageLog, message: usize) -> (String, &str, String) {
    let names = &log.history.names;
    let sent = &log.history.messages[message];
    let remark = if sent.ghost { " (crashed)" } else { "" };
    (format!("{}{remark}", names[sent.src]), &names[sent.dest], content(sent))
}

/// Describes a message in the words of the paper.
fn content(sent: &Sent) -> String {
    match sent.message {
        Message::RequestVote(request) => format!("RequestVote for term {}", request.term),
        Message::PreVote(request) => format!("PreVote for term {}", request.term),
        Message::RequestVoteReply { granted: true, .. } => "vote granted".to_owned(),
        Message::RequestVoteReply { granted: false, .. } => "vote refused".to_owned(),
        Message::PreVoteReply { granted: true, .. } => "pre-vote granted".to_owned(),
        Message::PreVoteReply { granted: false, .. } => "pre-vote refused".to_owned(),
        Message::AppendEntries(append) => {
            let entries = plural(append.entries().unsigned_abs(), "entry", "entries");
            format!("AppendEntries with {entries} after {}", append.prev_log)
        }
        Message::AppendEntriesReply { success: true, .. } => "AppendEntries accepted".to_owned(),
        Message::AppendEntriesReply { success: false, .. } => "AppendEntries refused".to_owned(),
        Message::InstallSnapshot(snapshot) => format!("InstallSnapshot up to {}", snapshot.last_included),
        Message::InstallSnapshotReply { .. } => "InstallSnapshot answered".to_owned(),
        _ if !sent.name.is_empty() => format!("“{}”", sent.name),
        Message::ClientRequest => "a client's request".to_owned(),
        Message::ClientReply => "the answer to a client's request".to_owned(),
        Message::Other => "a message that is not in the paper".to_owned(),
    }
}
