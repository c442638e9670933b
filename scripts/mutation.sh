#!/usr/bin/env bash
# Runs mutation tests of core/raft: cargo-mutants makes one change to the code at a time, and the crate's unit tests
# must fail. The script fails if a change goes unnoticed and tests/data/equivalent_changes.txt does not explain it.
#
#   scripts/mutation.sh [OPTION...]     options of cargo-mutants: --shard 0/4, --re 'commit', --list
#
# replay.rs is excluded, because its tests are in core/sim: it makes a node follow a recording.
#
# A change that makes the tests run forever counts as noticed: all tests together normally take less than a second.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/env.sh
source "$root/scripts/env.sh"

folder=$root/target/mutation
explained=$root/tests/data/equivalent_changes.txt

# Prints the unnoticed changes without line and column numbers, which any edit of the file can change.
unnoticed() {
    sed 's/^core\/raft\/src\/\([a-z_]*\.rs\):[0-9]*:[0-9]*: /\1: /' "$folder/mutants.out/missed.txt" | sort -u
}

main() {
    mkdir -p "$folder"
    local status=0 change unexplained=0
    # Nobody reads the backtraces of failed tests, and creating them takes longer than all tests.
    export RUST_BACKTRACE=0
    # The exit status is 2 after unnoticed changes, which are checked below, and 3 after tests that did not end.
    (cd "$root" && CARGO_PROFILE_DEV_OPT_LEVEL=0 CARGO_PROFILE_DEV_DEBUG=false \
        cargo mutants --package mini-raft-protocol --exclude replay.rs --exclude time.rs --exclude rng.rs --gitignore true \
        --jobs "$(getconf _NPROCESSORS_ONLN)" --timeout 10 --output "$folder" "$@" -- --lib) || status=$?
    case $status in 0 | 2 | 3) ;; *) exit "$status" ;; esac
    [ -f "$folder/mutants.out/missed.txt" ] || return 0
    while read -r change; do
        grep -qxF "$change" "$explained" && continue
        printf 'no test notices this change, and %s does not explain it: %s\n' "${explained#"$root/"}" "$change" >&2
        unexplained=$((unexplained + 1))
    done < <(unnoticed)
    [ "$unexplained" -eq 0 ] || { echo "$unexplained changes go unnoticed" >&2 && exit 1; }
    echo "every change is noticed, or explained in ${explained#"$root/"}"
}

main "$@"
