#!/usr/bin/env bash
# Builds the program mini-raft in target/debug, for the tests that start it.
#
# The features of a dependency depend on the targets that Cargo builds together. With a test of the workspace, the
# features are the same as in `make unit`, so that Cargo can use its results. Otherwise, it would compile seventy crates
# again.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
exec cargo build --locked --workspace --exclude mini-raft-web --bin mini-raft --test formats
