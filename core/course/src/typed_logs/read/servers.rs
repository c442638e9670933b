//! Collects what the sentences of a text say about each server.

use mini_raft_protocol::NodeId;

use super::clauses::{ABOUT_WHOM, Clause, clauses, gives_only_size, stray_log};
use super::counting::reread;
use super::facts::{Facts, follows, leads_after, not_understood};
use super::names::is_systematic;
use super::notation::Notation;
use super::notes::{Choice, Notes};
use super::tokens::{Kind, Token};
use super::{ReadError, words};
use crate::typed_logs::{SERVERS_MAX, Server, TypedLogs};

const WHOSE_LOG: &str =
    "it is not clear whose log this is. Write each log on one line after its name, as in S1: 1 1 2";

/// Returns the logs that the sentences give, and the index of their first entries if these have one.
pub(super) fn servers(
    sentences: &[Vec<Token>],
    indexes: &[Token],
    notes: &mut Notes,
) -> Result<(TypedLogs, Option<u64>), ReadError> {
    let has_one_row = sentences
        .iter()
        .filter(|it| it.iter().any(|token| matches!(token.kind, Kind::Open | Kind::Pair { .. })))
        .count()
        == 1;
    let mut reader = Reader {
        notes,
        has_one_row,
        drafts: Vec::new(),
        sizes: Vec::new(),
        subjects: Vec::new(),
        unread: Vec::new(),
    };
    sentences.iter().try_for_each(|sentence| reader.sentence(sentence))?;
    reader.finish(indexes)
}

/// A server while the text is read. Its name is empty if the text gives none.
struct Draft<'t> {
    server: Server,
    /// Where the text first mentions it.
    mention: &'t Token,
    /// The entries of its log, once the text has given them.
    entries: Option<Vec<&'t Token>>,
    /// The end of a line of its own, such as `S1:`. Without entries, its log is then empty.
    heading: Option<&'t Token>,
}

struct Reader<'t> {
    notes: &'t mut Notes,
    /// Whether only one sentence has lists.
    has_one_row: bool,
    drafts: Vec<Draft<'t>>,
    /// The numbers of servers that the text mentions.
    sizes: Vec<(usize, &'t Token)>,
    /// The servers that the next sentence may go on about, as when a log stands below its name.
    subjects: Vec<usize>,
    /// The names with which skipped sentences begin, each with the error for the case that it gets no log elsewhere.
    unread: Vec<(&'t str, ReadError)>,
}

impl<'t> Reader<'t> {
    fn sentence(&mut self, sentence: &'t [Token]) -> Result<(), ReadError> {
        let is_subject = |at: &usize| {
            sentence[*at].kind.is_name() && !follows(&sentence[..*at], &[&["votedfor", "voted_for"]])
        };
        let Some(first_name) = (0..sentence.len()).find(is_subject) else { return self.nameless(sentence) };
        self.subjects.clear();
        let (opening, rest) = sentence.split_at(first_name);
        let clauses = match clauses(rest) {
            Ok(clauses) => clauses,
            Err(error) if stray_log(sentence).is_some() => return Err(error),
            Err(error) => {
                if let Kind::Name(name) = &sentence[0].kind {
                    self.unread.push((name, error));
                }
                return self.prose(sentence);
            }
        };
        // `Leader S1`, `In term 3, S1 is the leader`, `The leader is S1`.
        let verb = usize::from(opening.last().is_some_and(|last| last.kind.is_any(words::IS)));
        let mut title = Facts::read(&opening[..first_name - verb])
            .ok()
            .filter(|facts| !facts.has_log() && facts.skipped.is_empty());
        let has_log = clauses.iter().any(|clause| clause.facts.has_log());
        if let Some(word) = opening
            .iter()
            .find(|token| token.kind.is_any(words::EXCEPT))
            .or(opening.iter().skip(1).find(|token| token.kind.is_any(&["but"])))
            .filter(|_| has_log || clauses[0].facts.has_state())
        {
            return Err(not_understood(word));
        } else if title.is_none() && !has_log && !gives_only_size(opening) {
            return self.prose(sentence);
        } else if title.as_ref().is_some_and(Facts::has_state) && clauses.len() > 1 && has_log {
            return Err(opening[0].error(ABOUT_WHOM));
        } else if title.is_none() {
            self.prose(opening)?;
        }

        for Clause { names, said, facts } in clauses {
            let mut subjects = Vec::new();
            for token in names {
                let Kind::Name(name) = &token.kind else { continue };
                let subject = self.find(name).map_or_else(|| self.add(name, token), Ok)?;
                subjects.extend((!subjects.contains(&subject)).then_some(subject));
            }
            title
                .take()
                .iter()
                .chain([&facts])
                .try_for_each(|facts| self.apply(&subjects, facts, &names[0]))?;
            let heading = said.last().filter(|last| matches!(last.kind, Kind::Label(':' | '=')));
            subjects.iter().for_each(|at| self.drafts[*at].heading = heading.or(self.drafts[*at].heading));
            // `S1 S2 S3` may be the head of a table that has a log in each column.
            self.subjects = if subjects.len() == 1 || heading.is_some() { subjects } else { Vec::new() };
        }
        Ok(())
    }

    /// Reads a sentence without a name: more about the last server or the leader, logs, or prose.
    fn nameless(&mut self, tokens: &'t [Token]) -> Result<(), ReadError> {
        let (subjects, first) = (self.subjects.clone(), &tokens[0]);
        let is_row = tokens.iter().filter(|token| token.kind.is_number()).count() > 1
            && !tokens.iter().skip(1).any(|it| it.kind.is_word());
        let is_heading = |token: &&Token| {
            token.kind.is_label()
                || token.kind.is_in(&[words::LOG, words::FOLLOWER, &["followers", "the", "are"]])
                || (is_row && token.kind.is_any(words::TERM))
        };
        let logs = &tokens[tokens.iter().take_while(is_heading).count()..];
        let facts = Facts::read(logs);
        if let (Some(subject), Ok(facts)) = (subjects.first(), &facts) {
            let Draft { entries, mention, .. } = &self.drafts[*subject];
            // After `S3: 1 1`, a line `Term: 3` may be about all servers.
            let is_block = first.line == mention.line
                || entries.iter().flatten().all(|it| it.line != mention.line)
                || first.column > mention.column;
            let goes_on = if facts.has_log() {
                entries.is_none()
            } else {
                is_block && facts.has_state() && !first.kind.is_any(&["the", "all"])
            };
            if goes_on && !first.kind.is_any(words::FOLLOWER) {
                return self.apply(&subjects, facts, first);
            }
        }
        let leaders: Vec<usize> =
            (0..self.drafts.len()).filter(|at| self.drafts[*at].server.leads()).collect();
        if leaders.len() == 1
            && logs.first().is_some_and(|it| it.kind.is_any(words::LEADER))
            && let Some(facts) = Facts::read(&logs[1..]).ok().filter(|it| it.has_state() && !it.has_log())
        {
            return self.apply(&leaders, &facts, first);
        }
        match facts {
            Ok(_) if matches!(tokens, [term, label, _, ..] if term.kind.is_number() && label.kind.is_label()) => {
                Err(first.error(WHOSE_LOG))
            }
            Ok(facts) if facts.has_log() => self.unnamed_logs(logs, first),
            Ok(_) if logs.is_empty() && first.kind.is_any(words::FOLLOWER) => {
                self.subjects = vec![self.add("", first)?];
                self.drafts[self.subjects[0]].heading = tokens.last();
                Ok(())
            }
            // A title may begin with a number too: `5.4 Safety`.
            Err(_)
                if logs[0].kind.begins_log()
                    && !logs.get(1).is_some_and(|it| {
                        it.kind.is_word() && it.text().len() > 2 && !words::is_known(&it.kind)
                    }) =>
            {
                self.unnamed_logs(logs, first)
            }
            Err(error)
                if first.kind.is_any(words::FOLLOWER) && tokens.iter().any(|it| it.kind.is_label()) =>
            {
                Err(error)
            }
            _ => self.prose(tokens),
        }
    }

    fn unnamed_logs(&mut self, tokens: &'t [Token], mention: &'t Token) -> Result<(), ReadError> {
        self.subjects.clear();
        let is_list = |it: &Token| matches!(it.kind, Kind::Pair { list_sign: Some('[' | '(' | '{'), .. });
        let has_lists_of_pairs = tokens
            .windows(3)
            .any(|run| run[0].kind == Kind::Open && run[1].kind == Kind::Open && is_list(&run[2]));
        // A term or a state after a list belongs to it.
        let is_same_log = |one: &Token, next: &Token| {
            let ends_list = one.kind == Kind::Close || (is_list(one) && !has_lists_of_pairs);
            !(ends_list && next.kind.begins_log())
        };
        let mut logs: Vec<&[Token]> = tokens.chunk_by(is_same_log).collect();
        let has_long_list = tokens.windows(2).any(|pair| pair.iter().all(|it| it.kind.value().is_some()));
        let has_tuples = !has_lists_of_pairs
            && tokens
                .iter()
                .any(|it| matches!(it.kind, Kind::Pair { list_sign, .. } if list_sign != Some('[')));
        let is_nested = tokens.iter().take(2).all(|token| token.kind == Kind::Open);
        let are_logs = has_long_list || (self.has_one_row && (is_nested || !has_tuples));
        let is_one_log = mention.kind.is_any(words::FOLLOWER) || (has_tuples && !self.has_one_row);
        if logs.len() > 1 && (is_one_log || !self.notes.choose(Choice::ListsAreLogs, are_logs)) {
            logs = vec![tokens];
        }
        for mut log in logs {
            // This bracket opens the list of all logs.
            if log.len() < tokens.len() && log.len() == 2 && log[0].kind == Kind::Open && is_list(&log[1]) {
                log = &log[1..];
            }
            let facts = Facts::read(log)?;
            if facts.has_log() {
                let server = self.add("", mention)?;
                self.apply(&[server], &facts, mention)?;
            } else {
                self.notes.skip(log);
            }
        }
        Ok(())
    }

    /// Skips words that give no log, but takes the size of the cluster from them.
    fn prose(&mut self, tokens: &'t [Token]) -> Result<(), ReadError> {
        // A title may end in a number: `Homework 3`.
        let is_title = |entry: &Token| {
            self.drafts.is_empty()
                && matches!(tokens, [.., word, last] if word.kind.is_word() && !words::is_known(&word.kind) && last.column == entry.column)
        };
        if let Some(entry) = stray_log(tokens).filter(|entry| !is_title(entry)) {
            return Err(entry.error(WHOSE_LOG));
        }
        let has_size = tokens.iter().any(|token| matches!(token.kind, Kind::Size(_)));
        if let Some(down) =
            tokens.iter().find(|token| has_size && !self.drafts.is_empty() && token.kind.is_any(words::DOWN))
        {
            return Err(down.error("it is not clear which server is down. Name it, as in S1 is down"));
        }
        let is_understood = gives_only_size(tokens);
        for token in tokens {
            match token.kind {
                Kind::Size(size) if size > SERVERS_MAX => return Err(too_many_servers(token)),
                Kind::Size(size) => self.sizes.push((size, token)),
                _ if is_understood => {}
                _ => self.notes.skipped.push(token.clone()),
            }
        }
        Ok(())
    }

    fn apply(&mut self, subjects: &[usize], facts: &Facts<'t>, mention: &Token) -> Result<(), ReadError> {
        self.notes.skip(&facts.skipped);
        let entries = match facts.same_as {
            Some(token @ Token { kind: Kind::Name(name), .. }) => {
                let entries = self.find(name).and_then(|other| self.drafts[other].entries.clone());
                Some(
                    entries
                        .ok_or_else(|| token.error(format!("{name} has no log yet. Write its log first")))?,
                )
            }
            _ => facts.entries.clone(),
        };
        for subject in subjects {
            let Draft { server, entries: known, .. } = &mut self.drafts[*subject];
            if entries.is_some() && std::mem::replace(known, entries.clone()).is_some() {
                let name =
                    if let (Kind::Name(name), [_]) = (&mention.kind, subjects) { name } else { &server.name };
                return Err(
                    mention.error(format!("{name} has a log already. Give each server a name of its own"))
                );
            }
            if let Some(term) = server.term.filter(|term| facts.term.is_some_and(|other| other != *term)) {
                return Err(mention
                    .error(format!("this server is in term {term} already. Give only its current term")));
            }
            let leads = facts.is_leader.or(leads_after(server.is_down, facts.is_down));
            server.term = facts.term.or(server.term);
            server.is_down = facts.is_down.unwrap_or(server.is_down);
            server.is_leader = leads.unwrap_or(server.is_leader);
            if leads == Some(false) && server.leads() {
                return Err(mention.error("this server no longer leads. Give it a name such as S1"));
            }
        }
        Ok(())
    }

    fn find(&self, name: &str) -> Option<usize> {
        self.drafts.iter().position(|draft| draft.server.name.eq_ignore_ascii_case(name))
    }

    fn add(&mut self, name: &str, mention: &'t Token) -> Result<usize, ReadError> {
        if self.drafts.len() == SERVERS_MAX {
            return Err(too_many_servers(mention));
        }
        let server = Server { name: name.to_owned(), ..Server::default() };
        self.drafts.push(Draft { server, mention, entries: None, heading: None });
        Ok(self.drafts.len() - 1)
    }

    fn finish(mut self, indexes: &[Token]) -> Result<(TypedLogs, Option<u64>), ReadError> {
        let has_log = |name| self.find(name).is_some_and(|at| self.drafts[at].entries.is_some());
        if let Some((_, error)) = self.unread.iter().find(|(name, _)| !has_log(name)) {
            return Err(error.clone());
        }
        let is_named = |draft: &Draft| {
            !draft.server.name.is_empty() && !draft.server.name.eq_ignore_ascii_case("leader")
        };
        let is_odd = |draft: &Draft| is_named(draft) && !is_systematic(&draft.server.name);
        let odd = self.drafts.iter().filter(|draft| is_odd(draft)).count();
        if odd > 0 && 2 * odd <= self.drafts.len() && !self.notes.choose(Choice::OddNameIsServer, true) {
            self.drafts.retain(|draft| !is_odd(draft));
        }
        let entries: Vec<&[&Token]> =
            self.drafts.iter().map(|it| it.entries.as_deref().unwrap_or_default()).collect();
        let notation = Notation::of(&entries, indexes, self.notes)?;
        let mut logs = TypedLogs::default();
        for (at, Draft { server, mention, entries, heading }) in self.drafts.iter().enumerate() {
            let name = &server.name;
            // What was skipped after `S1:` may have been meant as its log.
            let is_empty = heading.map_or(server.is_down, |label| {
                let end = self.drafts.get(at + 1).map_or(label.line + 2, |next| next.mention.line);
                !self.notes.skipped.iter().any(|it| {
                    (it.line, it.column) > (label.line, label.column)
                        && it.line < end
                        && (it.line == label.line || it.kind.is_number())
                })
            });
            if entries.is_none() && !is_empty {
                let name = mention.text();
                return Err(mention
                    .error(format!("{name} has no log. Write it as in {name}: 1 1 2, or {name}: empty")));
            }
            // These numbers may be the rest of the log before them.
            if name.is_empty() && self.drafts.iter().any(is_named) && !mention.kind.is_any(words::FOLLOWER) {
                return Err(mention.error(WHOSE_LOG));
            }
            let mut server = server.clone();
            notation.fill(
                NodeId(at as u32),
                &mut server,
                entries.as_deref().unwrap_or_default(),
                self.notes,
            )?;
            logs.servers.push(server);
        }
        if indexes.is_empty() {
            reread(&mut logs.servers, &entries, self.notes);
        }
        let size = self.sizes.iter().map(|(size, _)| *size).fold(logs.servers.len(), usize::max);
        self.notes.skipped.extend(self.sizes.iter().filter(|it| it.0 != size).map(|it| it.1.clone()));
        if size > logs.servers.len() {
            // Nothing is known of the servers that the text only counts, so nobody can count on their votes.
            let is_down = self.notes.choose(Choice::UnlistedAreDown, true);
            logs.servers.resize(size, Server { is_down, ..Server::default() });
        }
        logs.name_unnamed();
        Ok((logs, notation.first_index))
    }
}

fn too_many_servers(token: &Token) -> ReadError {
    token.error(format!("a cluster can have at most {SERVERS_MAX} servers here"))
}
