//! Typed logs in a link: `3/3,3,4/3,3,5`, or with names, a term, a server that is down and an empty log:
//! `a=1,1,term50/b=1,2,down/c=-`.

use super::read::{WORD_MAX, final_name, name_of, shortened};
use super::{ENTRIES_MAX, SERVERS_MAX, Server, TERM_MAX, TypedLogs, usual_name, without_brackets};

impl TypedLogs {
    /// Returns the value of `logs` in a link. It leaves out usual names, and those that a link cannot hold.
    pub fn to_link(&self) -> String {
        let parts: Vec<String> = self
            .servers
            .iter()
            .enumerate()
            .map(|(position, server)| write_server(position, server))
            .collect();
        parts.join("/")
    }

    /// Reads what [`TypedLogs::to_link`] writes.
    ///
    /// # Errors
    /// Returns what is wrong, and in which log.
    pub fn from_link(link: &str) -> Result<TypedLogs, String> {
        let mut logs = TypedLogs::default();
        for (position, part) in link.split_terminator('/').enumerate() {
            if position == SERVERS_MAX {
                return Err(format!("expected at most {SERVERS_MAX} logs"));
            }
            let server = logs.server_of(part).map_err(|cause| format!("log {} {cause}", position + 1))?;
            logs.servers.push(server);
        }
        logs.name_unnamed();
        Ok(logs)
    }

    /// Reads the next server of a link from its part, such as `b=1,2,down`.
    fn server_of(&self, part: &str) -> Result<Server, String> {
        let (name, items) = match part.split_once('=') {
            Some((name, items)) => (read_name(name)?, items),
            None => (String::new(), part),
        };
        if !name.is_empty() && self.has_name(&name) {
            return Err(format!("has the name {name}, as an earlier one does"));
        }
        let mut server = Server { name, ..Server::default() };
        for item in items.split(',').filter(|item| !matches!(*item, "" | "-")) {
            match item.strip_prefix("term") {
                Some(digits) => server.term = Some(read_term(digits, item)?),
                None if item == "leader" => server.is_leader = true,
                None if item == "down" => server.is_down = true,
                None => server.log.push(read_term(item, item)?),
            }
        }
        if server.log.len() > ENTRIES_MAX {
            return Err(format!("has more than {ENTRIES_MAX} entries"));
        }
        Ok(server)
    }
}

/// Writes one server's part of a link, such as `b=1,2,down`.
fn write_server(position: usize, server: &Server) -> String {
    let mut items: Vec<String> = server.log.iter().map(u64::to_string).collect();
    if let Some(term) = server.term {
        items.push(format!("term{term}"));
    }
    if server.is_leader {
        items.push("leader".to_owned());
    }
    if server.is_down {
        items.push("down".to_owned());
    }
    let items = if items.is_empty() { "-".to_owned() } else { items.join(",") };
    let name = without_brackets(&server.name);
    if name == usual_name(position) || !name.is_ascii() { items } else { format!("{name}={items}") }
}

/// Reads the name before the `=` in a link. The result is empty if the server is to get a usual name, such as `S1`.
fn read_name(word: &str) -> Result<String, &'static str> {
    if let Some(name) = name_of(word) {
        return Ok(final_name(&name));
    }
    // An old link must stay valid when its name becomes a keyword of the reader.
    let is_short_word = (1..=WORD_MAX).contains(&word.len())
        && word.chars().all(|character| character.is_ascii_alphanumeric() || character == '_')
        && word.starts_with(char::is_alphabetic);
    if is_short_word { Ok(String::new()) } else { Err("has a name that is not a short word, such as S1") }
}

/// An error quotes the whole `item` that the digits are from.
fn read_term(digits: &str, item: &str) -> Result<u64, String> {
    match digits.parse() {
        Ok(term) if term <= TERM_MAX => Ok(term),
        _ => Err(format!("has “{}”; expected terms up to {TERM_MAX}, as in 3/3,3,4/3,3,5", shortened(item))),
    }
}
