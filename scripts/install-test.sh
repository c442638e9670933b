#!/usr/bin/env bash
# Tests both ways to install the program without a clone: `cargo install --git`, and the archive of a release. Each
# program must serve the page that it contains. `make install-test` first builds the program for the archive.
set -euo pipefail

repository=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
target=$(realpath "${CARGO_TARGET_DIR:-$repository/target}")
folder=$(mktemp -d)
lab=
clean() {
    kill "$lab" 2>/dev/null || true
    rm -rf "$folder"
}
trap clean EXIT

# Starts the program's laboratory, and downloads the page, its wasm file, also compressed, and a list of questions.
try() {
    local program=$1 address page wasm
    "$program" lab --port 0 --no-open >"$folder/said" &
    lab=$!
    for _ in {1..100}; do
        address=$(grep -o 'http://127.0.0.1:[0-9]*' "$folder/said") && break
        sleep 0.1
    done
    page=$(curl -fsS "$address/")
    wasm=$(grep -o 'mini-raft-web-[0-9a-f]*_bg\.wasm' <<<"$page" | head -n 1)
    curl -fsS "$address/$wasm" -o "$folder/wasm"
    if [ "$(head -c 4 "$folder/wasm" | tail -c 3)" != asm ]; then
        echo "$program does not serve the page" >&2
        exit 1
    fi
    if ! curl -fsS -H 'Accept-Encoding: gzip' "$address/$wasm" | gunzip | cmp - "$folder/wasm"; then
        echo "$program does not compress the page" >&2
        exit 1
    fi
    curl -fsS "$address/questions/zh-Hans/" -o "$folder/questions"
    kill "$lab"
    wait "$lab" || true
    lab=
}

# Outside the checkout, rustup would use the default toolchain, to which set-up has not added the wasm target.
if toolchain=$(cd "$repository" && rustup show active-toolchain 2>/dev/null); then
    export RUSTUP_TOOLCHAIN=${toolchain%%[[:space:]]*}
fi

cd "$folder"
name=mini-raft-$(rustc -vV | sed -n 's/^host: //p')
"$repository/scripts/package.sh" "$target/debug/mini-raft" "$name"
tar -xzf "$repository/target/package/$name.tar.gz"
try "$folder/$name/mini-raft"

# Cargo cannot fetch from a clone with a part of the history, so it gets a new repository with the tracked files. With
# a fixed date, the same files give the same commit, of which Cargo keeps only one checkout.
source=$target/install-test
rm -rf "$source"
git init --quiet "$source"
(cd "$repository" && git ls-files -z | tar -c -f - --null -T -) | tar -x -f - -C "$source"
git -C "$source" add --all --force
GIT_AUTHOR_DATE=2000-01-01T00:00:00Z GIT_COMMITTER_DATE=2000-01-01T00:00:00Z \
    git -C "$source" -c user.name=test -c user.email=test@example.com commit --quiet --no-gpg-sign --message "All files"

# Cargo does not look for changes in fetched sources, so it would install the program of an earlier test.
cargo clean --quiet --manifest-path "$repository/Cargo.toml" --target-dir "$target" \
    --package=mini-raft-{server,audit-cli,cli,harness,node,core,course,audit,sim,map,protocol}
# With QUICK, the page's wasm file comes from `make serve`, which saves minutes.
[ -z "${QUICK:-}" ] || export MINI_RAFT_PAGE_TARGET=$target
# The programs simulate little here, so their core need not be optimised.
CARGO_TARGET_DIR=$target cargo install --debug --locked --git "file://$source" --root "$folder" \
    --config=profile.dev.package.mini-raft-{protocol,sim,course}.opt-level=0 mini-raft-server mini-raft-audit-cli
try "$folder/bin/mini-raft"
"$folder/bin/mini-raft" sim initial_election --messages messages.jsonl >/dev/null
"$folder/bin/mini-raft-audit" messages.jsonl --open
echo "both ways to install mini-raft work, and it serves the page; mini-raft-audit installs, and judges a log"
