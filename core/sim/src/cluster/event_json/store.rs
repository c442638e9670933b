//! The JSON form of commands in a trace. Each state machine writes its own commands; those of a real node's store are
//! converted to commands of the simulator when they are read.

use std::sync::Arc;

use mini_raft_protocol::Bytes;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::kv::{self, ClientId, Op};

/// The command of a log entry. The serializer decides how its bytes are written.
pub(crate) struct CommandBytes(pub(crate) Bytes);

impl Serialize for CommandBytes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&self.0)
    }
}

impl<'de> Deserialize<'de> for CommandBytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<CommandBytes, D::Error> {
        let StoreCommandForm { client, op, key, value, condition } =
            StoreCommandForm::deserialize(deserializer)?;
        let value = || value.map(Arc::from).ok_or_else(|| serde::de::Error::missing_field("value"));
        let op = match op {
            OperationForm::Set => Op::Set { key, value: value()? },
            OperationForm::SetIf => {
                Op::Cas { key, value: value()?, expected: condition.and_then(ConditionForm::in_words) }
            }
            OperationForm::Delete | OperationForm::DeleteIf => Op::Delete { key },
        };
        // Clients of the HTTP API have no names, and their requests have no numbers.
        Ok(CommandBytes(kv::KvCommand { client, request: 0, op, stamp: None }.encode()))
    }
}

/// A command of a real node's store.
#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct StoreCommandForm {
    client: ClientId,
    op: OperationForm,
    key: Arc<str>,
    #[serde(flatten)]
    value: Option<ValueForm>,
    #[serde(rename = "if")]
    condition: Option<ConditionForm>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum OperationForm {
    Set,
    SetIf,
    Delete,
    DeleteIf,
}

/// A value: text as it is, other bytes as base64.
#[derive(Deserialize)]
pub(crate) enum ValueForm {
    #[serde(rename = "value")]
    Text(Arc<str>),
    #[serde(rename = "value_base64")]
    Base64(String),
}

impl From<ValueForm> for Arc<str> {
    fn from(value: ValueForm) -> Arc<str> {
        match value {
            ValueForm::Text(text) => text,
            ValueForm::Base64(digits) => Arc::from(["base64:", &digits].concat()),
        }
    }
}

/// A condition. It names the entry that must have written the current value, instead of the value itself; `*` matches
/// any value.
#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct ConditionForm {
    r#match: Option<serde_json::Value>,
}

impl ConditionForm {
    /// Describes the expected value in words; `None` if the key must not exist.
    fn in_words(self) -> Option<Arc<str>> {
        Some(match self.r#match?.get(0) {
            Some(index) => Arc::from(format!("what entry {index} wrote")),
            None => Arc::from("anything"),
        })
    }
}
