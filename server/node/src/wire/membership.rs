//! Requests about members and their addresses, and the replies: JSON, signed with the secret of the cluster.
//!
//! ```text
//! number of codes | a code for each key of the secret | JSON
//!        1        |               32 …                |
//! ```
//! They belong to no session, because a node that is not a member yet must not begin one under the id that it asks for.
//! So a request can be replayed, and must be harmless then. A reply cannot: it repeats the nonce of its request.

use std::collections::BTreeSet;

use mini_raft_protocol::NodeId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::secret::MAC_LENGTH;
use super::{BadMessage, BootId, ClusterId, Nonce, Rejected, Secret};
use crate::store::AddressBook;

/// What the codes cover before the JSON. Neither can be taken for the other, or for a frame.
const REQUEST: &[u8] = b"members request\n";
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
    /// Its id.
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
    nonce: Nonce,
    content: T,
}

/// Signs and verifies the requests and replies of one cluster.
#[derive(Clone, Debug)]
pub struct MemberCodec {
    /// The cluster.
    pub cluster: ClusterId,
    /// Its secret.
    pub secret: Secret,
}

impl MemberCodec {
    /// Signs a request.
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

    fn sign(&self, kind: &[u8], nonce: Nonce, content: &impl Serialize) -> Vec<u8> {
        let envelope = Envelope { cluster: self.cluster.to_string(), nonce, content };
        let json = serde_json::to_vec(&envelope).expect("texts and numbers are JSON");
        let keys = self.secret.keys();
        let mut bytes = vec![u8::try_from(keys).expect("a secret has one key or two")];
        bytes.extend((0..keys).flat_map(|key| self.secret.code(key, &[kind, &json])));
        bytes.extend(json);
        bytes
    }

    fn open<T: DeserializeOwned>(&self, kind: &[u8], bytes: &[u8]) -> Result<(Nonce, T), Rejected> {
        let (&keys, rest) =
            bytes.split_first().filter(|(keys, _)| **keys <= 2).ok_or(Rejected::NotAuthentic)?;
        let (codes, json) =
            rest.split_at_checked(usize::from(keys) * MAC_LENGTH).ok_or(Rejected::NotAuthentic)?;
        if !codes.chunks(MAC_LENGTH).any(|code| self.secret.key_of(&[kind, json], code).is_some()) {
            return Err(Rejected::NotAuthentic);
        }
        let Envelope { cluster, nonce, content } =
            serde_json::from_slice(json).map_err(|error| BadMessage::Form(error.to_string()))?;
        if cluster != self.cluster.as_str() {
            return Err(Rejected::OtherCluster { found: cluster, own: self.cluster.to_string() });
        }
        Ok((nonce, content))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NONCE: Nonce = Nonce([1; 16]);

    fn codec(cluster: &str, secret: u8) -> MemberCodec {
        let secret = Secret::new(&[secret; 16]).expect("long enough");
        MemberCodec { cluster: cluster.parse().expect("a name"), secret }
    }

    #[test]
    fn only_an_unchanged_request_with_the_secret_of_this_cluster_is_accepted() {
        let (own, request) = (codec("a", 1), MemberRequest::MayJoin(NodeId(3), "d:1".to_owned()));
        let bytes = own.request(NONCE, &request);
        assert_eq!(own.open_request(&bytes), Ok((NONCE, request)));
        assert_eq!(codec("a", 2).open_request(&bytes), Err(Rejected::NotAuthentic));
        assert!(matches!(codec("b", 1).open_request(&bytes), Err(Rejected::OtherCluster { .. })));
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
