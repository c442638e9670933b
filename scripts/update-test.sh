#!/usr/bin/env bash
# Updates a cluster of each release to this version, node by node, while it serves.
#
#   scripts/update-test.sh            build the releases from the history of this repository, once
#   scripts/update-test.sh PROGRAM    use this build of one of them
set -euo pipefail

# Each commit with the version that it prints. `make lint` fails while Cargo.toml has one of these versions.
releases=(09daaf4=0.1.0 f528bdad=0.1.0 d3c178dd=0.1.0 8e0058bf=0.1.1 5dbb19a3=0.1.1 1b9dc3c3=0.1.2 9ae3bc78=0.1.3 ef1546f4=0.1.4 bacc30bc=0.1.5 f18b11ec=0.1.6 12dad978=0.1.7 4b97220c=0.1.8 5381b188=0.1.9 07cc78c8=0.1.10)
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
    (cd "$1/source" && CARGO_TARGET_DIR=$1/target cargo build --locked -p mini-raft-server --bin mini-raft)
    mv "$1/target/debug/mini-raft" "$1/mini-raft"
    rm -rf "$1/source" "$1/target"
}

# Runs the tests with this program, except those for other releases. Only 09daaf4 has no quota.
update_from() {
    local other=after_09daaf4
    if [[ $("$1" node --help) == *--quota* ]]; then other=with_09daaf4; fi
    (cd "$root" && MINI_RAFT_OLD_PROGRAM=$1 cargo test --locked -p mini-raft-server --test processes -- \
        --ignored jobs::update --skip "$other")
}

if [ $# -gt 0 ]; then
    if [ ! -f "$1" ] || [ ! -x "$1" ]; then fail "$1 is not a program: name a build of a release (${releases[*]%=*})"; fi
    update_from "$(cd "$(dirname "$1")" && pwd)/$(basename "$1")"
    exit
fi

for release in "${releases[@]%=*}"; do
    folder=${CARGO_TARGET_DIR:-$root/target}/release-$release
    mkdir -p "$folder"
    folder=$(cd "$folder" && pwd)
    [ -x "$folder/mini-raft" ] || build "$folder"
    update_from "$folder/mini-raft"
done
