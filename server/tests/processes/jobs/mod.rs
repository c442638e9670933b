//! The operator's jobs, done as `docs/operations.md` writes them, on real processes.
//!
//! [`manual`] reads the commands of a section, a [`Site`] runs them, and a [`Writer`] checks that no acknowledged write
//! is lost meanwhile. Each job has a file beside these.

mod addresses;
mod backup;
mod copies;
mod encrypt;
mod manual;
mod members;
mod one_cluster;
mod pods;
mod quota;
mod recover;
mod rolling;
mod site;
mod start;
mod token;
mod update;
mod writer;

use site::Site;
use writer::Writer;
