//! Numbers that count up may be no terms: down the first column they may number the servers, and along each row the
//! entries.

use super::notes::{Choice, Notes};
use super::tokens::{Gap, Kind, Token};
use crate::typed_logs::Server;

/// Corrects the logs if this pass takes such numbers for no terms. `rows` has the tokens of each log.
pub(super) fn reread(servers: &mut [Server], rows: &[&[&Token]], notes: &mut Notes) {
    let longest = servers.iter().map(|server| server.log.len()).max().unwrap_or(0);
    let tokens = || rows.iter().copied().flatten();
    let is_plain = tokens().all(|token| token.kind.value().is_some());
    let is_numbered = |(number, it): (u64, &Server)| it.name.is_empty() && it.log.first() == Some(&number);
    if is_plain && servers.len() > 1 && longest > 1 && (1..).zip(&*servers).all(is_numbered) {
        let is_set_apart = rows.iter().all(|row| row.get(1).is_none_or(|it| it.gap >= Gap::Wide))
            && rows.iter().any(|row| row.get(2).is_some_and(|it| it.gap == Gap::Space));
        if notes.choose(Choice::FirstColumnIsServers, is_set_apart) {
            servers.iter_mut().for_each(|server| _ = server.log.remove(0));
        }
        return;
    }

    let says_term = |token: &&Token| match token.kind {
        Kind::Entry { index, .. } => {
            index.is_some() || notes.commands.of(token).is_none() || notes.names_terms
        }
        Kind::Pair { .. } => notes.choices.iter().any(|it| it.0 == Choice::IndexIsFirst),
        _ => false,
    };
    let counts_up = servers.iter().all(|server| server.log.iter().copied().eq(1..=server.log.len() as u64));
    let exceeds_term = servers.iter().any(|it| it.term.is_some_and(|term| term < it.log.len() as u64));
    let has_boxes = rows.iter().any(|row| row.iter().filter(|it| it.kind == Kind::Open).count() > 1);
    let has_commands = tokens().any(|token| notes.commands.of(token).is_some());
    // A bare `1 2` is too common to doubt.
    let is_open = longest > 2 || exceeds_term || has_boxes || has_commands;
    if counts_up
        && is_open
        && !tokens().any(says_term)
        && notes.choose(Choice::NumbersAreIndexes, exceeds_term && has_boxes)
    {
        let term = servers.iter().filter_map(|server| server.term).min().unwrap_or(1).max(1);
        servers.iter_mut().for_each(|server| server.log.fill(term));
    }
}
