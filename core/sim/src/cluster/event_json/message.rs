//! The JSON form of messages between servers, log entries and configurations in a trace.
//!
//! Each form lists all fields of a type of `raft`: if one is missing here, the code does not compile.

use std::collections::BTreeMap;
use std::sync::Arc;

use mini_raft_protocol::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Body, Bytes, Configuration, Entry, EntryId,
    Incarnation, Index, InstallSnapshot, InstallSnapshotReply, NodeId, Payload, ReadId, ReadIndex,
    ReadIndexReply, RequestVote, Term, VoteReply,
};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{LastIncluded, LastLog, PrevLog, store};

/// Writes the fields of a message that follow its `kind` and its term.
pub(crate) fn body_fields<S: Serializer>(body: &Body, serializer: S) -> Result<S::Ok, S::Error> {
    match body {
        Body::RequestVote(request) | Body::PreVote(request) => {
            RequestVoteForm::serialize(request, serializer)
        }
        Body::RequestVoteReply(reply) | Body::PreVoteReply(reply) => {
            VoteReplyForm::serialize(reply, serializer)
        }
        Body::AppendEntries(request) => AppendEntriesForm::serialize(request, serializer),
        Body::AppendEntriesReply(reply) => AppendEntriesReplyForm::serialize(reply, serializer),
        Body::InstallSnapshot(request) => InstallSnapshotForm::serialize(request, serializer),
        Body::InstallSnapshotReply(reply) => InstallSnapshotReplyForm::serialize(reply, serializer),
        Body::TimeoutNow => serializer.serialize_unit(),
        Body::ReadIndex(request) => ReadIndexForm::serialize(request, serializer),
        Body::ReadIndexReply(reply) => ReadIndexReplyForm::serialize(reply, serializer),
    }
}

#[derive(Deserialize)]
#[serde(remote = "Body", tag = "kind", rename_all = "kebab-case")]
pub(crate) enum BodyForm {
    RequestVote(#[serde(with = "RequestVoteForm")] RequestVote),
    RequestVoteReply(#[serde(with = "VoteReplyForm")] VoteReply),
    PreVote(#[serde(with = "RequestVoteForm")] RequestVote),
    PreVoteReply(#[serde(with = "VoteReplyForm")] VoteReply),
    AppendEntries(#[serde(with = "AppendEntriesForm")] AppendEntries),
    AppendEntriesReply(#[serde(with = "AppendEntriesReplyForm")] AppendEntriesReply),
    InstallSnapshot(#[serde(with = "InstallSnapshotForm")] InstallSnapshot),
    InstallSnapshotReply(#[serde(with = "InstallSnapshotReplyForm")] InstallSnapshotReply),
    TimeoutNow,
    ReadIndex(#[serde(with = "ReadIndexForm")] ReadIndex),
    ReadIndexReply(#[serde(with = "ReadIndexReplyForm")] ReadIndexReply),
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "RequestVote")]
struct RequestVoteForm {
    campaign_term: Term,
    #[serde(flatten, with = "LastLog")]
    last_log: EntryId,
    leadership_transfer: bool,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "VoteReply")]
struct VoteReplyForm {
    campaign_term: Term,
    vote_granted: bool,
    #[serde(skip)]
    last_log: Option<EntryId>,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "AppendEntries")]
struct AppendEntriesForm {
    #[serde(flatten, with = "PrevLog")]
    prev_log: EntryId,
    #[serde(with = "entries")]
    entries: Arc<[Entry]>,
    leader_commit: Index,
    round: u64,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "AppendEntriesReply")]
struct AppendEntriesReplyForm {
    #[serde(flatten, with = "append_outcome")]
    outcome: AppendOutcome,
    round: u64,
    #[serde(flatten, with = "forgetful")]
    forgetful: Option<Incarnation>,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "InstallSnapshot")]
struct InstallSnapshotForm {
    #[serde(flatten, with = "LastIncluded")]
    last_included: EntryId,
    #[serde(skip)]
    configuration: Arc<Configuration>,
    offset: u64,
    #[serde(rename = "data_bytes", with = "length")]
    data: Bytes,
    done: bool,
    round: u64,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "InstallSnapshotReply")]
struct InstallSnapshotReplyForm {
    match_index: Index,
    next_offset: u64,
    round: u64,
    #[serde(flatten, with = "forgetful")]
    forgetful: Option<Incarnation>,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "ReadIndex")]
struct ReadIndexForm {
    read: ReadId,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "ReadIndexReply")]
struct ReadIndexReplyForm {
    read: ReadId,
    read_index: Option<Index>,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Entry")]
struct EntryForm {
    index: Index,
    term: Term,
    #[serde(flatten, with = "PayloadForm")]
    payload: Payload,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Payload", tag = "kind", rename_all = "kebab-case")]
enum PayloadForm {
    Noop,
    Command(#[serde(with = "command")] Bytes),
    #[serde(rename = "config")]
    Configuration(#[serde(with = "configuration")] Arc<Configuration>),
}

/// The size of a snapshot's chunk stands for its data, which traces leave out.
mod length {
    use super::*;

    pub(super) fn serialize<S: Serializer>(data: &Bytes, serializer: S) -> Result<S::Ok, S::Error> {
        data.len().serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Bytes, D::Error> {
        u64::deserialize(deserializer).map(|_| Bytes::from([]))
    }
}

mod command {
    use super::*;

    #[derive(Serialize, Deserialize)]
    struct Form {
        command: Option<store::CommandBytes>,
    }

    pub(super) fn serialize<S: Serializer>(bytes: &Bytes, serializer: S) -> Result<S::Ok, S::Error> {
        Form { command: Some(store::CommandBytes(bytes.clone())) }.serialize(serializer)
    }

    /// Reads a command; null, for bytes that are not a command, becomes an empty one.
    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Bytes, D::Error> {
        let Form { command } = Form::deserialize(deserializer)?;
        Ok(command.map_or_else(|| Bytes::from([]), |store::CommandBytes(bytes)| bytes))
    }
}

mod append_outcome {
    use super::*;

    #[derive(Default, Serialize, Deserialize)]
    struct Form {
        success: bool,
        #[serde(skip_serializing_if = "Option::is_none")]
        match_index: Option<Index>,
        #[serde(flatten)]
        failure: Option<Failure>,
    }

    #[derive(Serialize, Deserialize)]
    struct Failure {
        prev_log_index: Index,
        conflict_index: Index,
        conflict_term: Option<Term>,
    }

    pub(super) fn serialize<S: Serializer>(
        outcome: &AppendOutcome,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        match *outcome {
            AppendOutcome::Success { match_index } => {
                Form { success: true, match_index: Some(match_index), failure: None }
            }
            AppendOutcome::Failure { prev_log_index, conflict_term, conflict_index } => Form {
                failure: Some(Failure { prev_log_index, conflict_term, conflict_index }),
                ..Form::default()
            },
        }
        .serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<AppendOutcome, D::Error> {
        match Form::deserialize(deserializer)? {
            Form { success: true, match_index: Some(match_index), .. } => {
                Ok(AppendOutcome::Success { match_index })
            }
            Form {
                success: false,
                failure: Some(Failure { prev_log_index, conflict_term, conflict_index }),
                ..
            } => Ok(AppendOutcome::Failure { prev_log_index, conflict_term, conflict_index }),
            Form { success: true, .. } => Err(serde::de::Error::missing_field("match_index")),
            Form { success: false, .. } => Err(serde::de::Error::missing_field("conflict_index")),
        }
    }
}

/// Whether the sender of a reply has lost its disk and does not count for a quorum yet.
mod forgetful {
    use super::*;

    #[derive(Serialize, Deserialize)]
    struct Form {
        forgetful: bool,
        #[serde(skip_serializing_if = "Option::is_none")]
        incarnation: Option<Incarnation>,
    }

    pub(super) fn serialize<S: Serializer>(
        incarnation: &Option<Incarnation>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        Form { forgetful: incarnation.is_some(), incarnation: *incarnation }.serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<Incarnation>, D::Error> {
        Form::deserialize(deserializer).map(|form| form.incarnation)
    }
}

pub(crate) mod entries {
    use super::*;

    #[derive(Serialize)]
    pub(crate) struct Borrowed<'a>(#[serde(with = "EntryForm")] pub(crate) &'a Entry);

    #[derive(Deserialize)]
    struct Owned(#[serde(with = "EntryForm")] Entry);

    pub(crate) fn serialize<S: Serializer>(entries: &Arc<[Entry]>, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(entries.iter().map(Borrowed))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Arc<[Entry]>, D::Error> {
        let entries = Vec::deserialize(deserializer)?;
        Ok(entries.into_iter().map(|Owned(entry)| entry).collect())
    }
}

/// The members of the cluster.
pub(crate) mod configuration {
    use super::*;

    #[derive(Serialize, Deserialize)]
    struct Form {
        voters: Vec<NodeId>,
        learners: Vec<NodeId>,
        outgoing: Vec<NodeId>,
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        admitted: BTreeMap<NodeId, Incarnation>,
    }

    pub(crate) fn serialize<S: Serializer>(
        configuration: &Configuration,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        Form {
            voters: configuration.voters().to_vec(),
            learners: configuration.learners().to_vec(),
            outgoing: configuration.outgoing().to_vec(),
            admitted: configuration.admitted().iter().copied().collect(),
        }
        .serialize(serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Arc<Configuration>, D::Error> {
        let Form { voters, learners, outgoing, admitted } = Form::deserialize(deserializer)?;
        Ok(Arc::new(Configuration::from_parts(voters, outgoing, learners).with_admitted(admitted)))
    }
}
