//! How nodes join and move, and how all nodes learn where the others are.
//!
//! The addresses are an [`AddressBook`](crate::store::AddressBook) in the log. The leader's part of each change is in
//! `admission`. It changes the configuration as an operator's request does (`coordinator`, `new_voters`).
//!
//! # Joining
//! 1. The new node learns the name and the branch of the cluster from a member, and asks whether it may join (`cluster_name`).
//! 2. It starts as a node that has lost its disk, because its id may have been used before. So it neither votes nor
//!    counts until the core admits it, and it cannot found a cluster.
//! 3. The leader calls it back at its address, and commits a book in which it is `joining`.
//! 4. The leader adds it as the core adds any voter: first as a learner, then by joint consensus.
//! 5. The leader commits a book in which it is no longer `joining`.
//!
//! The node repeats its request until step 5 is done (`joining`), and each step can be repeated by any leader. To
//! remove a node, the leader takes step 5 first. So a disk that was removed is never added again by itself.
//!
//! # Moving
//! A node whose address differs from the book's tells all nodes. Each calls it back, and uses the new address at once:
//! the cluster may need this node to commit the book.
//!
//! The first book takes its addresses from the members' lists, so it may name one that a node has never had. That node
//! then finds itself at the address in its own list, and moves there (`joining`).
//!
//! An address that an operator changes in `--peers` replaces the known one, and if members move, the node takes
//! another branch (`identity`). A `--peers` that is older than a move counts only if the node answers there again
//! (`search`).
//!
//! # Nodes that were away
//! A follower answers on a connection of its own, so it cannot get the log from a leader whose address it lacks.
//! Therefore connected nodes also pass their committed books to each other, and keep the later one (`sharing`).

mod addresses;
mod admission;
mod calls;
mod change_error;
mod cluster_name;
mod coordinator;
mod joining;
mod new_voters;
mod search;
mod sharing;
mod state;
mod waiting;

pub use addresses::Addresses;
use calls::{CallError, Caller};
pub(crate) use change_error::{ChangeError, list_ids};
pub(super) use cluster_name::{cluster_name, cluster_to_join};
pub(crate) use coordinator::{ChangedMembers, Coordinator};
pub(super) use joining::Application;
pub(super) use search::find_peer;
pub(super) use sharing::share_books;
pub use state::Membership;
pub(super) use waiting::explain_wait;
