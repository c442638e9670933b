//! The last failure of each node during one request. A client reports them when it gives up.

use super::url::NodeUrl;

/// The last failure of each node that was asked, the newest at the end.
#[derive(Clone, Debug, Default)]
pub(super) struct NodeErrors(Vec<(NodeUrl, NodeError)>);

#[derive(Clone, Debug)]
enum NodeError {
    /// The node answered, but did not do what was asked.
    Said(String),
    /// The node did not answer.
    Silent(String),
}

impl NodeErrors {
    /// Records what the node answered.
    pub(super) fn said(&mut self, node: &NodeUrl, what: String) {
        self.put(node, NodeError::Said(what));
    }

    /// Records why the node did not answer.
    pub(super) fn silent(&mut self, node: &NodeUrl, why: String) {
        self.put(node, NodeError::Silent(why));
    }

    /// Whether the last failure of this node was an answer.
    pub(super) fn has_answered(&self, node: &NodeUrl) -> bool {
        self.0.iter().any(|(other, error)| other == node && error.said().is_some())
    }

    /// Whether no node has failed.
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn put(&mut self, node: &NodeUrl, error: NodeError) {
        self.0.retain(|(other, _)| other != node);
        self.0.push((node.clone(), error));
    }

    /// Describes the wait of a client that asks `node` now. `nodes` is the number of nodes that it knows.
    pub(super) fn awaited(&self, node: &NodeUrl, nodes: usize) -> String {
        let errors = self.in_words(nodes);
        if self.is_empty() {
            format!("waiting for the answer of {node}")
        } else if nodes == 1 && !self.has_answered(node) {
            format!("waiting for the only known node: {errors}. If it is down, name the others in --url")
        } else {
            format!("waiting for an answer of {node}, after these errors: {errors}")
        }
    }

    /// Describes all failures in one line. `nodes` is the number of nodes that the client knows. If no majority of them
    /// answers, the text begins with that, because it explains the rest.
    pub(super) fn in_words(&self, nodes: usize) -> String {
        let silent: Vec<&String> = self.0.iter().filter_map(|(_, error)| error.silence()).collect();
        let said = self.0.iter().rev().find_map(|(_, error)| error.said());
        let answering = nodes.saturating_sub(silent.len());
        if nodes > 1
            && answering == 0
            && let Some(last) = silent.last()
        {
            return format!(
                "none of the {nodes} nodes answers: do they run? To start nodes on this machine, use `mini-raft start` \
                 with the --dir of their cluster; {last}"
            );
        }
        let mut parts = Vec::new();
        if nodes > 1 && answering * 2 <= nodes {
            let were_all_asked = self.0.len() >= nodes;
            parts.push(if were_all_asked {
                format!("of {nodes} nodes {answering} can be reached, and a majority is needed")
            } else {
                format!("of {nodes} nodes {} cannot be reached, and a majority is needed", silent.len())
            });
        }
        parts.extend(said.cloned());
        parts.extend(silent.into_iter().cloned());
        parts.join("; ")
    }
}

impl NodeError {
    fn said(&self) -> Option<&String> {
        match self {
            NodeError::Said(what) => Some(what),
            NodeError::Silent(_) => None,
        }
    }

    fn silence(&self) -> Option<&String> {
        match self {
            NodeError::Said(_) => None,
            NodeError::Silent(why) => Some(why),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_majority_is_reported_before_the_errors_of_each_node() {
        let mut node_errors = NodeErrors::default();
        node_errors.said(&NodeUrl::local(1), "node-0: no leader is known".to_owned());
        node_errors.silent(&NodeUrl::local(2), "cannot connect to the second".to_owned());
        let one_of_three = "node-0: no leader is known; cannot connect to the second";
        assert_eq!(node_errors.in_words(3), one_of_three);
        node_errors.silent(&NodeUrl::local(3), "cannot connect to the third".to_owned());
        assert_eq!(
            node_errors.in_words(3),
            "of 3 nodes 1 can be reached, and a majority is needed; node-0: no leader is known; cannot connect to the \
             second; cannot connect to the third"
        );
        node_errors.silent(&NodeUrl::local(1), "cannot connect to the first".to_owned());
        let none = node_errors.in_words(3);
        assert!(
            none.contains("`mini-raft start`") && none.ends_with("; cannot connect to the first"),
            "{none}"
        );
        // A node that answers again no longer counts as silent.
        node_errors.said(&NodeUrl::local(1), "node-0: no leader is known".to_owned());
        node_errors.said(&NodeUrl::local(3), "node-2: too much waits".to_owned());
        assert_eq!(node_errors.in_words(3), "node-2: too much waits; cannot connect to the second");
    }

    #[test]
    fn a_node_that_was_not_asked_does_not_count_as_reached() {
        let mut node_errors = NodeErrors::default();
        (1..=2).for_each(|port| node_errors.silent(&NodeUrl::local(port), "silent".to_owned()));
        assert!(node_errors.in_words(3).starts_with("of 3 nodes 2 cannot be reached"));
    }

    #[test]
    fn the_error_of_a_single_node_mentions_no_majority() {
        let mut node_errors = NodeErrors::default();
        node_errors.silent(&NodeUrl::local(1), "cannot connect to it".to_owned());
        assert_eq!(node_errors.in_words(1), "cannot connect to it");
    }
}
