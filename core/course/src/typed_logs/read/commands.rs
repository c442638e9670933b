//! Compares the commands that a text gives its entries. The answers depend on them in one way only: entries of the same
//! index and term have the same command (Log Matching).

use std::collections::BTreeMap;

use mini_raft_protocol::{EntryId, NodeId};

use super::tokens::{Gap, Kind, Token};
use super::words;

/// Words that begin a remark on an entry, in which two servers may well differ.
const REMARKS: &[&str] = &[
    "committed",
    "uncommitted",
    "commit",
    "applied",
    "unapplied",
    "not",
    "pending",
    "replicated",
    "stale",
    "conflict",
    "new",
    "old",
    "true",
    "false",
];

/// Two servers have different commands in the same entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandConflict {
    pub entry: EntryId,
    /// Each server, with its command.
    pub commands: [(NodeId, String); 2],
}

/// The commands of one pass over a text.
#[derive(Default)]
pub(super) struct Commands {
    /// Each command, after the line and the column of its entry.
    written: Vec<((usize, usize), Vec<Token>)>,
    /// Those of them whose entry is in a log.
    placed: Vec<(NodeId, EntryId, Vec<Token>)>,
}

impl Commands {
    pub(super) fn note(&mut self, entry: &Token, command: &[Token]) {
        let assigns = |at: usize| command.get(at).is_some_and(|it| it.is("=←"));
        // In `flag=true` and in a first `new=1`, the word is a value or a key.
        let is_operand = |at: usize| if at == 0 { assigns(1) } else { assigns(at - 1) };
        let end = (0..command.len()).find(|at| command[*at].kind.is_any(REMARKS) && !is_operand(*at));
        let command = command[..end.unwrap_or(command.len())].to_vec();
        if !meaning(&command).is_empty() {
            self.written.push(((entry.line, entry.column), command));
        }
    }

    pub(super) fn of(&self, entry: &Token) -> Option<&Vec<Token>> {
        self.written.iter().find(|(at, _)| *at == (entry.line, entry.column)).map(|(_, command)| command)
    }

    pub(super) fn place(&mut self, token: &Token, server: NodeId, entry: EntryId) {
        self.placed.extend(self.of(token).cloned().map(|command| (server, entry, command)));
    }

    /// Returns the command of each entry that has one, as it was first written.
    pub(super) fn by_entry(&self) -> BTreeMap<EntryId, String> {
        self.placed.iter().rev().map(|(_, entry, command)| (*entry, quoted(command))).collect()
    }

    /// Returns the first conflict. If there is one, the commands no longer count as skipped.
    pub(super) fn conflict(&self, skipped: &mut Vec<Token>) -> Option<CommandConflict> {
        let conflict = self.placed.iter().find_map(|(one, entry, ours)| {
            let (other, _, theirs) = self.placed.iter().find(|it| it.1 == *entry && differ(&it.2, ours))?;
            Some(CommandConflict {
                entry: *entry,
                commands: [(*one, quoted(ours)), (*other, quoted(theirs))],
            })
        })?;
        let used = || self.placed.iter().flat_map(|(.., command)| command);
        skipped.retain(|token| !used().any(|it| (it.line, it.column) == (token.line, token.column)));
        Some(conflict)
    }
}

/// What only one of two commands has at its end may be a remark.
fn differ(one: &[Token], other: &[Token]) -> bool {
    meaning(one).into_iter().zip(meaning(other)).any(|(ours, theirs)| ours != theirs)
}

/// Returns what is left of a command without its spelling: `x←3`, `x = 3` and `set x 3` are the same.
fn meaning(command: &[Token]) -> Vec<String> {
    let part = |token: &Token| match &token.kind {
        kind if kind.is_in(&[words::COMMAND, &["set", "put"]]) => None,
        Kind::Word(text) | Kind::Number(text) => Some(text.replace('-', "")),
        _ => (token.is("+-") && command.len() > 1).then(|| token.text()),
    };
    command.iter().filter_map(part).collect()
}

fn quoted(command: &[Token]) -> String {
    let spaced =
        |token: &Token| if token.gap == Gap::None { token.text() } else { format!(" {}", token.text()) };
    command.iter().map(spaced).collect::<String>().trim().to_owned()
}
