#!/usr/bin/env bash
# Runs mutation tests of core/raft: cargo-mutants makes one change to the code at a time, and the crate's unit tests
# must fail, or else the golden scripts. The script fails if a change goes unnoticed and
# tests/data/equivalent_changes.txt does not explain it.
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
missed_by_unit_tests=$folder/unit/mutants.out/missed.txt
missed_by_scripts=$folder/golden/mutants.out/missed.txt

# mutate NAME [OPTION...] runs cargo-mutants, which leaves its results in the subfolder NAME.
mutate() {
    local output=$folder/$1 status=0
    shift
    mkdir -p "$output"
    # Without --lib, Cargo would compile the crate twice for each change: with and without its tests.
    CARGO_PROFILE_DEV_OPT_LEVEL=0 CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=1 \
        cargo mutants --package mini-raft-protocol --exclude replay.rs --exclude time.rs --exclude rng.rs --gitignore true \
        --cargo-arg=--lib --timeout 10 --output "$output" "$@" || status=$?
    # The exit status is 2 after unnoticed changes, which main checks, and 3 after tests that did not end.
    case $status in 0 | 2 | 3) ;; *) exit "$status" ;; esac
}

# Plays the golden scripts with each change that the unit tests have missed.
mutate_for_scripts() {
    local pattern
    pattern=$(sed 's/[][\\.*+?(){}|^$]/\\&/g' "$missed_by_unit_tests" | paste -sd '|' -)
    # A script that fails anyway would seem to notice every change.
    cargo test --quiet --locked -p mini-raft-golden
    mutate golden --test-package mini-raft-golden --baseline skip --re "^($pattern)\$"
    [ -f "$missed_by_scripts" ] || { echo "cargo-mutants did not find the missed changes again" >&2 && exit 1; }
}

# Prints the unnoticed changes without line and column numbers, which any edit of the file can change.
unnoticed() {
    grep -xFf "$missed_by_unit_tests" "$missed_by_scripts" |
        sed 's/^core\/raft\/src\/\([a-z_]*\.rs\):[0-9]*:[0-9]*: /\1: /' | sort -u
}

main() {
    local change unexplained=0
    cd "$root"
    rm -rf "$folder"
    # Nobody reads the backtraces of failed tests, and creating them takes longer than all tests.
    export RUST_BACKTRACE=0
    export CARGO_MUTANTS_JOBS=${CARGO_MUTANTS_JOBS:-$(getconf _NPROCESSORS_ONLN)}
    mutate unit "$@"
    [ -s "$missed_by_unit_tests" ] || return 0
    mutate_for_scripts
    while read -r change; do
        grep -qxF "$change" "$explained" && continue
        printf 'no test notices this change, and %s does not explain it: %s\n' "${explained#"$root/"}" "$change" >&2
        unexplained=$((unexplained + 1))
    done < <(unnoticed)
    [ "$unexplained" -eq 0 ] || { echo "$unexplained changes go unnoticed" >&2 && exit 1; }
    echo "every change is noticed, or explained in ${explained#"$root/"}"
}

main "$@"
