//! `porcupine-rs` lists criterion as a dependency, although only its benchmarks use it. The workspace's `Cargo.toml`
//! puts this empty crate in its place, so that the tests need not compile it.
