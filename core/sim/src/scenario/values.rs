//! Reads and replaces single values of a scenario, for a form with settings. A path such as `config.heartbeat_ms` names
//! a value.

use serde_json::Value;

use super::{Mistakes, Scenario, fields, of_value};
use crate::json;

impl Scenario {
    /// Returns the values at these paths, such as `nodes` and `config.election_timeout_ms[1]`, as texts. The values
    /// must be numbers or booleans that [`Scenario::to_json`] always writes. If there is no value at a path, its
    /// text is empty.
    pub fn values_at<'p>(&self, paths: impl IntoIterator<Item = &'p str>) -> Vec<String> {
        // Expectations may be nested more deeply than JSON is read.
        let text = Scenario { expect: Vec::new(), ..self.clone() }.to_json();
        let tree: Value = serde_json::from_str(&text).unwrap_or_default();
        let values = paths.into_iter().map(|path| tree.pointer(&pointer(path)));
        values.map(|value| value.map(json::text).unwrap_or_default()).collect()
    }

    /// Returns the scenario with other values at some paths. The new values may be any texts that a user typed.
    ///
    /// # Errors
    /// Returns the mistakes of the changed scenario, like [`Scenario::from_json`].
    pub fn with_values<'v>(
        &self,
        values: impl IntoIterator<Item = (&'v str, &'v str)>,
    ) -> Result<Scenario, Mistakes> {
        let mut tree = fields::parse(&self.to_json())?;
        for (path, typed) in values {
            if let Some(value) = tree.pointer_mut(&pointer(path)) {
                *value = scalar(typed.trim());
            }
        }
        of_value(&tree)
    }
}

/// Converts a path to a JSON pointer.
fn pointer(path: &str) -> String {
    path.split(['.', '[']).flat_map(|part| ["/", part.trim_end_matches(']')]).collect()
}

/// Converts a typed text to JSON. Numbers and booleans stay as they are. Anything else becomes a string, so that the
/// mistake about it quotes the text.
fn scalar(typed: &str) -> Value {
    match json::read::parse(typed) {
        Ok(value @ (Value::Number(_) | Value::Bool(_))) => value,
        _ => typed.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scenario() -> Scenario {
        let text = r#"{"version":1,"name":"a \"nodes\":9","nodes":5,"until_ms":9,"disk":{"sync_ms":[0.5,2]},
            "steps":[{"at_ms":1,"do":"crash","node":"node-4"}]}"#;
        Scenario::from_json(text).expect("it is right")
    }

    #[test]
    fn values_are_found_by_their_path() {
        let paths = [
            "nodes",
            "config.heartbeat_ms",
            "config.election_timeout_ms[0]",
            "config.election_timeout_ms[1]",
            "config.pre_vote",
            "disk.sync_ms[0]",
            "disk.sync_ms[1]",
            "network.loss",
            "config.unknown",
        ];
        assert_eq!(scenario().values_at(paths), ["5", "50", "150", "300", "true", "0.5", "2", "0.0", ""]);
    }

    #[test]
    fn typed_values_replace_the_old_ones() {
        let typed =
            [("nodes", " 7 "), ("config.election_timeout_ms[1]", "400.5"), ("config.pre_vote", "false")];
        let changed = scenario().with_values(typed).expect("all are right");
        let mut expected = scenario();
        expected.setup.nodes = 7;
        expected.setup.config.election_timeout.1 = mini_raft_protocol::time::Micros(400_500);
        expected.setup.config.pre_vote = false;
        assert_eq!(changed, expected);
    }

    /// A typed text can change only one value, and no other part of the scenario.
    #[test]
    fn an_invalid_value_is_reported_with_its_path() {
        for (path, typed, expected) in [
            ("nodes", "10", "nodes: expected a whole number from 1 to 9, found the number 10"),
            ("nodes", "", "nodes: expected a whole number from 1 to 9, found an empty text"),
            ("nodes", "3,\"seed\":1", "nodes: expected a whole number from 1 to 9, found"),
            ("nodes", "007", "nodes: expected a whole number"),
            ("config.heartbeat_ms", "[1]", "config.heartbeat_ms: expected a number from 1 to 3600000, found"),
            (
                "config.election_timeout_ms[0]",
                "301",
                "config.election_timeout_ms: the minimum is above the maximum",
            ),
            ("nodes", "3", "steps[0].node: "),
        ] {
            let mistakes = scenario().with_values([(path, typed)]).expect_err(typed).to_string();
            assert!(mistakes.starts_with(expected), "{typed}: {mistakes}");
        }
    }
}
