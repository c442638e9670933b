//! What could happen to a world. Each question has one definition, which all panels, captions and keys of lessons use:
//! who could win a [`ballot`], and the [`safety`] of entries or their [`risk`].
//!
//! "Could" means that such a future exists. So no answer depends on the seed or on the speed of the network.

pub mod ballot;
pub mod repair;
pub mod risk;
pub mod safety;
pub(crate) mod witness;
