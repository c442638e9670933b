#!/usr/bin/env bash
# Plants faults in a copy of the server, one at a time, and checks that simulated clusters find them.
#
#   scripts/planted.sh [NAME...]              play the seed of each fault (default: all) in tests/data/planted.txt
#   SEARCH=500 scripts/planted.sh [NAME...]   look for each fault among the seeds 0 to 499, and write its seed into that
#                                             list; needed whenever simulated runs change
#
# Each patch in tests/planted/ puts one fault into the code, behind a switch. So all of them are compiled together, and
# MINI_RAFT_PLANTED chooses the one that takes effect. The program that users get has neither the faults nor the switch.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
target=${CARGO_TARGET_DIR:-$root/target}
copy=$target/planted
list=$root/tests/data/planted.txt
# A search plays hundreds of seeds, which is worth an optimised build.
profile=${SEARCH:+release}
program=$target/${profile:-debug}/mini-raft-planted
# Seeds that are played before the result is looked at.
step=4

# Changes files with a script of sed. The option -i differs between Linux and macOS.
edit() {
    local file
    for file in "${@:2}"; do
        sed "$1" "$file" >"$file.new"
        mv "$file.new" "$file"
    done
}

# Copies the tracked files, applies all patches and compiles the server. All other crates are those of `make unit`: Cargo
# takes them from there, because the files keep their times, and for the reason in build-server.sh. The package of the
# server gets another name and the node another version, or Cargo would take the faults for the real server.
build() {
    rm -rf "$copy"
    mkdir -p "$copy"
    (cd "$root" && git ls-files -z | tar -c -f - --format=pax --null -T -) | tar -x -f - -C "$copy"
    local patch
    for patch in "$root"/tests/planted/*.patch; do
        patch --silent --strip=1 --no-backup-if-mismatch --directory="$copy" <"$patch"
    done
    edit 's/ = "mini-raft"$/ = "mini-raft-planted"/' "$copy/server/Cargo.toml"
    edit 's/mini-raft-server\([]"]\)/mini-raft-server-planted\1/' "$copy"/{Cargo.toml,Cargo.lock,server/Cargo.toml}
    edit 's/^version.workspace = true$/version = "0.0.0-planted"/' "$copy/server/node/Cargo.toml"
    edit '/^name = "mini-raft-node"$/{n;s/.*/version = "0.0.0-planted"/;}' "$copy/Cargo.lock"
    local targets=(--workspace --test wire)
    [ -z "$profile" ] || targets=(--release --package mini-raft-server-planted)
    cargo build --locked --bin mini-raft-planted "${targets[@]}" --manifest-path "$copy/Cargo.toml" --target-dir "$target"
}

# Prints the first of these seeds in which a simulated cluster with this fault fails, or nothing.
first_failure() {
    # The status 1 with a report means a find. Otherwise the program was interrupted, or has failed itself.
    MINI_RAFT_PLANTED=$1 "$program" check --server --seeds "$2" --format json >"$copy/$1.json" 2>"$copy/$1.log" ||
        { [ $? = 1 ] && grep -q '"failures"' "$copy/$1.json"; } || { cat "$copy/$1.log" >&2 && return 1; }
    sed -n 's/^ *"seed": \([0-9]*\).*/\1/p' "$copy/$1.json" | sed -n 1p
}

# Prints the first seed up to $SEARCH that finds this fault, or nothing.
search() {
    local from seed=
    for ((from = 0; from < SEARCH; from += step)); do
        seed=$(first_failure "$1" "$from..$((from + step))") || return
        [ -z "$seed" ] || break
    done
    echo "$seed"
}

# Prints the seed that the list has for this fault, if it still finds it.
replay() {
    local seed
    seed=$(sed -n "s/^$1 //p" "$list")
    [ -z "$seed" ] || first_failure "$1" "$seed"
}

main() {
    build
    local names=("$@") name seed missed=0
    if [ $# -eq 0 ]; then
        for name in "$root"/tests/planted/[!_]*.patch; do names+=("$(basename "$name" .patch)"); done
    fi
    for name in "${names[@]}"; do
        if [ -n "${SEARCH:-}" ]; then
            seed=$(search "$name")
            # A rare fault keeps its seed while that finds it.
            [ -n "$seed" ] || seed=$(replay "$name")
            edit "/^$name /d" "$list"
            [ -z "$seed" ] || echo "$name $seed" >>"$list"
            sort -o "$list" "$list"
        else
            seed=$(replay "$name")
        fi
        # Without the fault, the same run must pass, or its failure would say nothing.
        if [ -n "$seed" ] && "$program" check --server --seeds "$seed" >/dev/null; then
            echo "found with seed $seed: $name"
        else
            echo "not found: $name" >&2
            missed=$((missed + 1))
        fi
    done
    [ "$missed" -eq 0 ]
}

main "$@"
