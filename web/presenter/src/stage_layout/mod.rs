//! Where servers, clients and messages stand on the stage. The session keeps these places from frame to frame.

pub mod arrangement;
pub mod geometry;
pub mod messages_in_flight;
pub mod split;
pub mod stroke;
