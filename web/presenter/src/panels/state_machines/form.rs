//! The operations of the form for client requests.

use std::sync::Arc;

use mini_raft_sim::kv::Op;
use mini_raft_sim::scenario::Action;

use crate::t;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Operation {
    #[default]
    Set,
    Get,
    Delete,
    Cas,
    Append,
}

impl Operation {
    /// All operations, in the order of the list.
    pub const ALL: [Operation; 5] =
        [Operation::Set, Operation::Get, Operation::Delete, Operation::Cas, Operation::Append];

    /// Returns the name in `do` of a step. It is also the value of its option, by which scripts choose it.
    pub fn name(self) -> &'static str {
        self.action().as_str()
    }

    /// Returns the action of a step that sends this operation.
    pub fn action(self) -> Action {
        match self {
            Operation::Set => Action::Set,
            Operation::Get => Action::Get,
            Operation::Delete => Action::Delete,
            Operation::Cas => Action::Cas,
            Operation::Append => Action::Append,
        }
    }

    pub fn named(name: &str) -> Option<Operation> {
        Operation::ALL.into_iter().find(|operation| operation.name() == name)
    }

    pub fn label(self) -> &'static str {
        match self {
            Operation::Set => t!("operation" => "Set"),
            Operation::Get => t!("operation" => "Get"),
            Operation::Delete => t!("operation" => "Delete"),
            Operation::Cas => t!("operation" => "Compare-and-set"),
            Operation::Append => t!("operation" => "Append"),
        }
    }

    pub fn takes_value(self) -> bool {
        !matches!(self, Operation::Get | Operation::Delete)
    }

    /// Returns the request with the fields of the form. Without an expected value, the key must not exist.
    pub fn with(self, key: Arc<str>, value: Arc<str>, expected: Arc<str>) -> Op {
        match self {
            Operation::Set => Op::Set { key, value },
            Operation::Get => Op::Get { key },
            Operation::Delete => Op::Delete { key },
            Operation::Cas => Op::Cas { key, value, expected: (!expected.is_empty()).then_some(expected) },
            Operation::Append => Op::Append { key, value },
        }
    }
}
