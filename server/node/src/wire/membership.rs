//! Requests about members and their addresses, and the replies: JSON, signed with the secret of the cluster.
//!
//! ```text
//! the byte 1 | code | JSON
//!      1     |  32  |
//! ```
//! They belong to no session, because a node that is not a member yet must not begin one under the id that it asks for.
//! So a request can be replayed, and must be harmless then. A reply cannot: it repeats the nonce of its request.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use mini_raft_protocol::NodeId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::secret::MAC_LENGTH;
use super::{BadMessage, BootId, ClusterBranch, ClusterId, Nonce, Rejected, Secret};
use crate::store::AddressBook;

/// What the code covers before the JSON. None can be taken for another, or for a frame.
const REQUEST: &[u8] = b"members request\n";
const QUESTION: &[u8] = b"identity question\n";
const REPLY: &[u8] = b"members reply\n";

/// Nodes, each with a disk that it has had.
pub type SeenDisks = BTreeSet<(NodeId, u64)>;

/// A request of a node that has the secret. The reply is an [`AddressBook`], unless the request names another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberRequest {
    /// Asks who runs at this address. The reply is an [`Applicant`].
    Identify,
    /// Asks a member with which disks it has seen its peers. The reply is [`SeenDisks`].
    Disks,
    /// Asks a member which addresses it uses. The reply has a `HOST:PORT` for each id.
    Addresses,
    /// Passes on a committed book.
    Share(AddressBook),
    /// Asks the leader whether a new node could join with this id and this `HOST:PORT`. Changes nothing.
    MayJoin(NodeId, String),
    /// Asks the leader to make this node a voter.
    Join(Applicant),
    /// Tells a node where this one is now. The leader replies when the book has the address.
    Move(Applicant),
}

/// A running node, as it describes itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Applicant {
    pub id: NodeId,
    /// The `HOST:PORT` at which it wants to be reached.
    pub authority: String,
    /// The identity of its disk.
    pub disk: u64,
    /// Its current run.
    pub boot: BootId,
}

#[derive(Serialize, Deserialize)]
struct Envelope<T> {
    cluster: String,
    /// `None` while the sender knows no identity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    identity: Option<String>,
    nonce: Nonce,
    content: T,
}

/// Signs and verifies the requests and replies of one cluster.
#[derive(Clone, Debug)]
pub struct MemberCodec {
    pub cluster: ClusterId,
    pub branch: ClusterBranch,
    /// Its identity, once this node knows it.
    pub identity: Arc<OnceLock<String>>,
    pub secret: Secret,
}

impl MemberCodec {
    pub fn request(&self, nonce: Nonce, request: &MemberRequest) -> Vec<u8> {
        self.sign(REQUEST, nonce, request)
    }

    /// Verifies a request, and returns it with its nonce.
    pub fn open_request(&self, bytes: &[u8]) -> Result<(Nonce, MemberRequest), Rejected> {
        self.open(REQUEST, bytes)
    }

    /// Signs the reply to the request with this nonce.
    pub fn reply(&self, nonce: Nonce, reply: &impl Serialize) -> Vec<u8> {
        self.sign(REPLY, nonce, reply)
    }

    /// Verifies the reply to the request with this nonce.
    pub fn open_reply<T: DeserializeOwned>(&self, nonce: Nonce, bytes: &[u8]) -> Result<T, Rejected> {
        let (repeated, reply) = self.open(REPLY, bytes)?;
        if repeated == nonce { Ok(reply) } else { Err(Rejected::Stale) }
    }

    /// Signs a question that a node of any cluster answers with a [`reply`](Self::reply).
    pub(crate) fn question(&self, nonce: Nonce, question: &impl Serialize) -> Vec<u8> {
        self.sign(QUESTION, nonce, question)
    }

    /// Verifies a question from any cluster, and returns it with its nonce.
    pub(crate) fn open_question<T: DeserializeOwned>(&self, bytes: &[u8]) -> Result<(Nonce, T), Rejected> {
        self.verify(QUESTION, bytes).map(|envelope| (envelope.nonce, envelope.content))
    }

    /// Verifies the reply from any cluster to the question with this nonce.
    pub(crate) fn open_answer<T: DeserializeOwned>(&self, nonce: Nonce, bytes: &[u8]) -> Result<T, Rejected> {
        let envelope = self.verify(REPLY, bytes)?;
        if envelope.nonce == nonce { Ok(envelope.content) } else { Err(Rejected::Stale) }
    }

    /// The name of the cluster, with its branch.
    pub(crate) fn name(&self) -> String {
        self.branch.name_of(&self.cluster)
    }

    /// Refuses another name or branch, and another identity if both sides know theirs.
    pub(crate) fn check_cluster(&self, name: &str, identity: Option<&str>) -> Result<(), Rejected> {
        if name != self.name() {
            return Err(Rejected::OtherCluster { found: name.to_owned(), own: self.name() });
        }
        if let Some(found) = identity
            && let Some(own) = self.identity.get()
            && found != own
        {
            return Err(Rejected::OtherCluster {
                found: format!("{name} ({found:.16})"),
                own: format!("{name} ({own})"),
            });
        }
        Ok(())
    }

    fn sign(&self, kind: &[u8], nonce: Nonce, content: &impl Serialize) -> Vec<u8> {
        let envelope =
            Envelope { cluster: self.name(), identity: self.identity.get().cloned(), nonce, content };
        let json = serde_json::to_vec(&envelope).expect("texts and numbers are JSON");
        let mut bytes = vec![1];
        bytes.extend(self.secret.code(&[kind, &json]));
        bytes.extend(json);
        bytes
    }

    fn open<T: DeserializeOwned>(&self, kind: &[u8], bytes: &[u8]) -> Result<(Nonce, T), Rejected> {
        let Envelope { cluster, identity, nonce, content } = self.verify(kind, bytes)?;
        self.check_cluster(&cluster, identity.as_deref())?;
        Ok((nonce, content))
    }

    /// Decodes a request or a reply, if its code was made with this node's secret. The code also covers `kind`,
    /// so that a message of one kind cannot pass for another.
    fn verify<T: DeserializeOwned>(&self, kind: &[u8], bytes: &[u8]) -> Result<Envelope<T>, Rejected> {
        let signed = bytes.strip_prefix(&[1]).and_then(|rest| rest.split_at_checked(MAC_LENGTH));
        let (code, json) = signed.ok_or(Rejected::NotAuthentic)?;
        if !self.secret.has_signed(&[kind, json], code) {
            return Err(Rejected::NotAuthentic);
        }
        Ok(serde_json::from_slice(json).map_err(|error| BadMessage::Form(error.to_string()))?)
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    const NONCE: Nonce = Nonce([1; 16]);

    fn codec(cluster: &str, secret: u8) -> MemberCodec {
        let secret = Secret::new(&[secret; 16]).expect("long enough");
        MemberCodec {
            cluster: cluster.parse().expect("a name"),
            branch: ClusterBranch::default(),
            identity: Arc::default(),
            secret,
        }
    }

    #[test]
    fn only_an_unchanged_request_with_the_secret_of_this_cluster_is_accepted() {
        let (own, request) = (codec("a", 1), MemberRequest::MayJoin(NodeId(3), "d:1".to_owned()));
        let bytes = own.request(NONCE, &request);
        assert_eq!(own.open_request(&bytes), Ok((NONCE, request)));
        assert_eq!(codec("a", 2).open_request(&bytes), Err(Rejected::NotAuthentic));
        assert_matches!(codec("b", 1).open_request(&bytes), Err(Rejected::OtherCluster { .. }));
        for offset in 0..bytes.len() {
            let mut changed = bytes.clone();
            changed[offset] ^= 1;
            assert_eq!(own.open_request(&changed), Err(Rejected::NotAuthentic), "byte {offset}");
            assert_eq!(own.open_request(&bytes[..offset]), Err(Rejected::NotAuthentic), "{offset} bytes");
        }
    }

    #[test]
    fn a_reply_fits_only_its_request() {
        let own = codec("a", 1);
        assert_eq!(own.open_reply(NONCE, &own.reply(NONCE, &7)), Ok(7));
        assert_eq!(own.open_reply::<u8>(Nonce([2; 16]), &own.reply(NONCE, &7)), Err(Rejected::Stale));
        let echo = own.request(NONCE, &MemberRequest::Identify);
        assert_eq!(own.open_reply::<MemberRequest>(NONCE, &echo), Err(Rejected::NotAuthentic));
    }
}
