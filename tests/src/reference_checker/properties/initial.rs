//! A simulation may begin with entries, terms and votes on the disks. The first line of its trace has them.

use serde_json::{Value, json};

use super::super::number;
use super::{Node, Run};

impl Run {
    /// Takes over the field `initial` of the scenario, if it has one.
    pub(super) fn start(&mut self, initial: &Value) {
        let disks = || initial.as_object().into_iter().flatten();
        let term_of = |entry: &Value| entry.as_u64().unwrap_or_else(|| number(entry, "term"));
        for (name, disk) in disks() {
            let mut node = Node { term: number(disk, "term"), ..Node::default() };
            for (position, entry) in disk["log"].as_array().into_iter().flatten().enumerate() {
                let (index, term) = (position as u64 + 1, term_of(entry));
                let mut same = disks().map(|(_, other)| &other["log"][position]);
                let (key, value) = match same.find(|other| other.is_object() && term_of(other) == term) {
                    Some(given) => (given["key"].clone(), given["value"].clone()),
                    None => {
                        let earlier = node.log.values().filter(|other| **other == term).count();
                        let letter = char::from(b'a' + (earlier % 26) as u8).to_string();
                        ("x".into(), format!("{term}{}", letter.repeat(earlier / 26 + 1)).into())
                    }
                };
                let command =
                    json!({ "client": "initial", "request": index, "op": "set", "key": key, "value": value });
                let entry = json!({ "index": index, "term": term, "kind": "command", "command": command });
                self.entries.insert((index, term), (node.last().1, entry));
                self.leaders.insert(term, "a leader before the start".to_owned());
                node.log.insert(index, term);
                node.durable = index;
            }
            if let Some(candidate) = disk["voted_for"].as_str() {
                self.votes.insert((name.clone(), node.term), candidate.to_owned());
            }
            self.nodes.insert(name.clone(), node);
        }
    }
}
