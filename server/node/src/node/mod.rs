//! A node: the actor that owns the Raft core, with its disk, its peers and its clock.
//!
//! | module | runs as | purpose |
//! |---|---|---|
//! | `actor` | one task | steps the core, applies entries to the store, answers requests |
//! | `disk` | one thread | writes to the storage, and makes all waiting writes durable with one sync |
//! | `peers` | one task per peer | authenticates the peer, keeps a connection open and sends the core's messages |
//! | `handle` | | lets HTTP handlers reach the actor |
//! | `bootstrap` | before the actor | decides whether a node with an empty disk founds a cluster, joins one, or has lost a disk |
//! | `identity` | beside the actor | tells clusters apart, and holds this node back if its place belongs to another one |
//! | `membership` | beside the actor | keeps the addresses of the nodes, lets nodes join or move, and changes the members |
//! | `start` | | starts and connects all parts, and stops them at the end |
//!
//! The core has no clock and no disk of its own. The actor passes it the time in microseconds, and tells it when a
//! write is durable. The parts wait for each other only through these messages, so a slow disk delays no heartbeat.
//!
//! All tasks, including those of the HTTP server, share one thread: waking another thread for each message and each
//! answer would cost more than the work itself.

mod actor;
mod bootstrap;
mod disk;
mod handle;
mod identity;
mod membership;
mod peers;
mod random;
mod start;

pub use actor::status::{ActorStatus, PeerProgress};
pub use disk::DiskGauge;
pub use disk::loading::Directory;
pub use handle::change_history::Watcher;
pub use handle::page_memory::{PageMemory, PageReservation};
pub use handle::request::{CompletedRead, CompletedWrite, Consistency, Query, ReadResult, Rejection};
pub use handle::{Missing, NodeFailure, NodeHandle};
pub(crate) use identity::IDENTITY_HEADER;
pub use membership::{Addresses, Membership};
pub(crate) use membership::{ChangeError, ChangedMembers, Coordinator, list_ids};
pub use peers::auth::{FrameStream, PeerAuth, Received};
pub use peers::link_faults::{Direction, InjectedCuts, InjectedLinkFault, LinkFaults};
pub(crate) use start::StartingNode;
