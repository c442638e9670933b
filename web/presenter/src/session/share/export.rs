//! Exports a run as a Rust test, or as a log for ShiViz.

use std::collections::BTreeMap;
use std::fmt::Write;

use mini_raft_protocol::Fact;
use mini_raft_sim::cluster::{Endpoint, Event, EventKind};
use mini_raft_sim::scenario::Scenario;
use mini_raft_sim::text::{escaped_json, steers};

use crate::text;

/// Turns a name into a part of a file or function name. `gap` replaces everything other than the letters and
/// digits of any script.
pub(super) fn slug(name: &str, gap: char) -> String {
    const BYTES_MAX: usize = 60;
    let mut slug = String::new();
    for char in name.chars() {
        if char.is_alphanumeric() {
            slug.push(char.to_ascii_lowercase());
        } else if !slug.is_empty() && !slug.ends_with(gap) {
            slug.push(gap);
        }
    }
    slug.truncate(slug.floor_char_boundary(BYTES_MAX));
    slug.trim_end_matches(gap).to_owned()
}

/// Returns a file for `tests/` of a crate that depends on `mini-raft-core`. Its test plays the scenario and checks the
/// expectations.
pub(super) fn rust_test(scenario: &Scenario) -> String {
    // The compiler refuses a literal with a character that changes the direction of text.
    let json = escaped_json(&scenario.to_file());
    // The raw string needs more `#`s than follow any quote in the JSON.
    let mut fence = String::from("#");
    while json.contains(&format!("\"{fence}")) {
        fence.push('#');
    }
    let name = one_line(&scenario.name);
    let function = slug(&scenario.name.replace(|char: char| !char.is_ascii(), " "), '_');
    format!(
        r###"//! A run saved from the Mini-Raft laboratory: {name}.

use mini_raft_core::play::play;
use mini_raft_core::scenario::Scenario;

/// The scenario's expectations are met, and it violates only the guarantees that it expects to violate.
#[test]
fn saved_run_{function}() {{
    let scenario = Scenario::from_json(SCENARIO).expect("the page saved it");
    let report = play(&scenario, |_| {{}});
    assert!(report.ok(), "{{}}", report.failures().join("\n"));
}}

const SCENARIO: &str = r{fence}"{json}"{fence};
"###
    )
}

/// Writes a log for [ShiViz](https://bestchai.bitbucket.io/shiviz/), with the events of each server and client, and
/// vector clocks. ShiViz reads it with its default expression, `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`.
#[derive(Default)]
pub(super) struct ShiViz {
    /// Each host, with a name that no other has.
    hosts: Vec<(Endpoint, String)>,
    /// The vector clock of each host.
    clocks: Vec<Vec<u64>>,
    /// The sender's vector clock for each message, by its id.
    sent: BTreeMap<u64, Vec<u64>>,
}

impl ShiViz {
    /// Writes an event with the vector clock of its host. A delivery first merges the clock of the message.
    pub(super) fn add(&mut self, event: &Event, out: &mut String) {
        let host = match &event.kind {
            EventKind::Send { from, .. } => from.clone(),
            EventKind::Deliver { to, .. } => to.clone(),
            EventKind::Invoke { client, .. } | EventKind::Return { client, .. } => {
                Endpoint::Client(client.clone())
            }
            EventKind::Drop { .. } | EventKind::Violation(_) => return,
            EventKind::Fact(fact) if !matches!(fact, Fact::RoleChanged { .. }) => return,
            _ => match event.node {
                Some(node) => Endpoint::Node(node),
                None => return,
            },
        };
        let position = self.position_of(host);
        if let EventKind::Deliver { message, .. } = &event.kind
            && let Some(known) = self.sent.get(message)
        {
            for (mine, theirs) in self.clocks[position].iter_mut().zip(known) {
                *mine = (*mine).max(*theirs);
            }
        }
        self.clocks[position][position] += 1;
        if let EventKind::Send { message, .. } = &event.kind {
            self.sent.insert(*message, self.clocks[position].clone());
        }
        self.write(position, event, out);
    }

    /// Returns the position of a host in the vector clocks. A new host is added to all of them, with a unique name.
    fn position_of(&mut self, host: Endpoint) -> usize {
        if let Some(position) = self.hosts.iter().position(|(other, _)| *other == host) {
            return position;
        }
        let mut name = host_name(&host);
        while self.hosts.iter().any(|(_, other)| *other == name) {
            name.push('_');
        }
        self.hosts.push((host, name));
        let count = self.hosts.len();
        self.clocks.push(Vec::new());
        for clock in &mut self.clocks {
            clock.resize(count, 0);
        }
        count - 1
    }

    fn write(&self, position: usize, event: &Event, out: &mut String) {
        out.push_str(&self.hosts[position].1);
        // The clock is never empty: it has counted this event.
        let mut separator = " {";
        for ((_, name), count) in self.hosts.iter().zip(&self.clocks[position]) {
            if *count > 0 {
                let _ = write!(out, "{separator}\"{name}\":{count}");
                separator = ",";
            }
        }
        let _ = writeln!(out, "}}\n{}: {}", text::moment(event.at), one_line(&text::event(event)));
    }
}

/// Returns the name of a host without spaces, which ShiViz does not allow, and without quotes.
fn host_name(host: &Endpoint) -> String {
    host.to_string()
        .chars()
        .map(|character| if fits_host_name(character) { character } else { '_' })
        .collect()
}

fn fits_host_name(character: char) -> bool {
    !character.is_whitespace() && !steers(character) && !matches!(character, '"' | '\\')
}

fn one_line(text: &str) -> String {
    text.chars().map(|char| if steers(char) { ' ' } else { char }).collect()
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::scenario_runner::play;

    use super::*;

    fn shiviz(scenario: &Scenario) -> String {
        let mut log = ShiViz::default();
        let mut out = String::new();
        play(scenario, |event| log.add(event, &mut out));
        out
    }

    #[test]
    fn control_characters_reach_no_file_that_other_tools_read_as_text() {
        let odd = r"a\u0001\r\u0085\u202e\u2028b";
        let step =
            format!(r#"{{"at_ms": 400, "do": "set", "client": "c", "key": "{odd}", "value": "{odd}"}}"#);
        let file = format!(r#"{{"version": 1, "nodes": 3, "until_ms": 600, "steps": [{step}]}}"#);
        let scenario = Scenario::from_json(&file).expect("it is valid");
        let test = rust_test(&scenario);
        for text in [&test, &shiviz(&scenario)] {
            assert!(!text.contains(|char| steers(char) && char != '\n'), "{text:?}");
        }
        let json = &test[test.find("r#\"").expect("a literal") + 3..test.rfind("\"#").expect("its end")];
        assert_eq!(Scenario::from_json(json).expect("it is valid"), scenario);
    }

    fn scenario(text: &str) -> Scenario {
        Scenario::from_json(text).expect("it is right")
    }

    /// The expected text is itself a test of this repository, so it compiles and passes.
    #[test]
    fn an_exported_test_equals_the_stored_example() {
        let run = scenario(concat!(
            r###"{"version":1,"name":"A \"run\" with 2 crashes","about":"It holds \"# and \"## too.","nodes":3,"###,
            r#""seed":7,"steps":[{"at_ms":900,"do":"crash","node":"leader"},{"at_ms":1500,"do":"set","client":"you","#,
            r#""key":"x","value":"1","to":"leader"}],"until_ms":3000,"expect":[{"violations":[]},{"leader":true}]}"#,
        ));
        assert_eq!(rust_test(&run), include_str!("../../../../../tests/tests/suite/exported_run.rs"));
    }

    #[test]
    fn names_become_names_of_files() {
        assert_eq!(slug("Five nodes, and a client!", '-'), "five-nodes-and-a-client");
        assert_eq!(slug("  谁能当选？（二） ", '-'), "谁能当选-二");
        assert_eq!(slug(" ../ ", '-'), "");
        assert_eq!(slug(&format!("a{}", "选".repeat(40)), '-').len(), 58);
        assert_eq!(slug(&"ab ".repeat(40), '_').len(), 59);
    }

    /// Each host counts its own events without gaps, and knows only earlier events of the others.
    #[test]
    fn exported_vector_clocks_are_consistent() {
        let run = scenario(concat!(
            r#"{"version":1,"nodes":3,"network":{"duplicate":0.2,"loss":0.1},"#,
            r#""clients":[{"id":"c \"1"},{"id":"c__1"}],"steps":[{"at_ms":900,"do":"crash","node":"leader"}],"until_ms":2000}"#,
        ));
        let log = shiviz(&run);
        let lines: Vec<&str> = log.lines().collect();
        let mut counts: BTreeMap<String, u64> = BTreeMap::new();
        let mut merged = 0;
        for pair in lines.chunks(2) {
            let (host, clock) = pair[0].split_once(' ').expect("host and clock");
            let clock: BTreeMap<String, u64> = clock[1..clock.len() - 1]
                .split(',')
                .map(|entry| {
                    let (name, count) = entry.rsplit_once(':').expect("name and count");
                    (name.trim_matches('"').to_owned(), count.parse().expect("a number"))
                })
                .collect();
            let own = counts.entry(host.to_owned()).or_default();
            *own += 1;
            assert_eq!(clock[host], *own, "{}", pair[0]);
            assert!(clock.iter().all(|(name, count)| counts.get(name).is_some_and(|seen| count <= seen)));
            merged += usize::from(clock.len() == 5);
            assert!(pair[1].contains(" s: "), "{}", pair[1]);
        }
        let clients = counts.keys().filter(|host| host.starts_with('c'));
        assert_eq!(clients.collect::<Vec<_>>(), ["c__1", "c__1_"], "each client is a host of its own");
        assert!(merged > 100, "{counts:?}");
    }
}
