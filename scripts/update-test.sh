#!/usr/bin/env bash
# Updates a cluster of the previous release to this version, node by node, while it serves.
#
#   scripts/update-test.sh            build that release from the history of this repository, once
#   scripts/update-test.sh PROGRAM    use this build of it
set -euo pipefail

# The commit of the previous release, and the version that it prints. `make lint` fails while Cargo.toml has that version.
previous=373fd29b=0.1.12
release=${previous%=*}
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

fail() {
    echo "update-test: $1" >&2
    exit 1
}

# Builds the release in this folder. It gets its own target folder, or Cargo would take its crates for today's.
build() {
    git -C "$root" cat-file -e "$release^{commit}" 2>/dev/null ||
        fail "this copy lacks the commit $release: run \`git fetch --unshallow\` in a shallow clone, or name a build of it with \`make update-test OLD=FILE\`"
    echo "update-test: building $release in $1, which takes a few minutes" >&2
    rm -rf "$1/source"
    mkdir -p "$1/source"
    git -C "$root" archive "$release" | tar -x -f - -C "$1/source"
    # The release's own compiler may not be installed.
    cp "$root/rust-toolchain.toml" "$1/source"
    (cd "$1/source" && CARGO_TARGET_DIR=$1/target cargo build --locked -p mini-raft-server --bin mini-raft)
    mv "$1/target/debug/mini-raft" "$1/mini-raft"
    rm -rf "$1/source" "$1/target"
}

# Runs the tests with this program.
update_from() {
    (cd "$root" && MINI_RAFT_OLD_PROGRAM=$1 cargo test --locked -p mini-raft-server --test processes -- \
        --ignored jobs::update)
}

if [ $# -gt 0 ]; then
    if [ ! -f "$1" ] || [ ! -x "$1" ]; then fail "$1 is not a program: name a build of the previous release ($release)"; fi
    update_from "$(cd "$(dirname "$1")" && pwd)/$(basename "$1")"
    exit
fi

folder=${CARGO_TARGET_DIR:-$root/target}/release-$release
mkdir -p "$folder"
folder=$(cd "$folder" && pwd)
[ -x "$folder/mini-raft" ] || build "$folder"
update_from "$folder/mini-raft"
