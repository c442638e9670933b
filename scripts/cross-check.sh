#!/usr/bin/env bash
# Runs clippy on the program and its tests as they are compiled for macOS and Windows. Nothing is linked or run.
#
#   scripts/cross-check.sh [TARGET...]
#
# To run the tests for Windows by hand, build them with MinGW (`cargo test --target x86_64-pc-windows-gnu`), and make
# `wine64` Cargo's runner. Wine 8 also needs a bcryptprimitives.dll with ProcessPrng. The test that starts cargo fails there.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
[ $# -gt 0 ] || set -- aarch64-apple-darwin x86_64-pc-windows-gnu
rustup target add "$@"

# Two build scripts compile C, and this machine has no compiler for the targets. Cargo skips ring's script if its
# configuration has an entry for ring's native library. The script of alloca, which tests use, gets this machine's
# compiler.
ring=ring_core_$(sed -n '/^name = "ring"$/{n;s/^version = "\(.*\)"/\1/p;}' Cargo.lock | tr . _)_
export TARGET_CC=cc TARGET_AR=ar CRATE_CC_NO_DEFAULTS=1
options=()
for target in "$@"; do
    options+=(--target "$target" --config "target.$target.$ring.rustc-link-lib=[]")
done
# The other crates have no code for a particular system, so `make lint` has already found what clippy would find in them.
for targets in --all-targets --test=processes; do
    cargo clippy --package=mini-raft-{cli,audit-cli,node,harness,server} --no-deps "$targets" --locked --keep-going \
        "${options[@]}" -- -D warnings
done
