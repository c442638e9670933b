#!/usr/bin/env bash
# Measures which lines of server/node the simulation tests of the server reach.
#
#   scripts/simulation-cov.sh [SEEDS]     default: 0..300
#
# It prints the share of each file, and writes all lines with their counts to target/simulation-cov/lines.txt.
# It needs LLVM's tools (scripts/setup.sh cov). LLVM_TOOLS may name another folder that has them.
set -euo pipefail

# Cargo calls this script in place of the compiler. Only three crates get counters, so the runs stay fast: the node; the
# harness, because generic and async functions of the node are compiled there; and the program, which writes the counts.
if [ -n "${IS_COMPILER:-}" ]; then
    case ${CARGO_CRATE_NAME:-} in
        mini_raft_node | mini_raft_harness | mini_raft) exec "$@" -C instrument-coverage ;;
        *) exec "$@" ;;
    esac
fi

cd "$(dirname "${BASH_SOURCE[0]}")/.."
folder=${CARGO_TARGET_DIR:-$PWD/target}/simulation-cov
program=$folder/release/mini-raft
tools=${LLVM_TOOLS:-$(rustc --print sysroot)/lib/rustlib/$(rustc --print host-tuple)/bin}
[ -x "$tools/llvm-cov" ] || { echo "$tools has no llvm-cov: run scripts/setup.sh cov" >&2 && exit 2; }

IS_COMPILER=1 RUSTC_WRAPPER=$PWD/scripts/simulation-cov.sh \
    cargo build --release --locked --package mini-raft-server --target-dir "$folder" \
    --config=profile.release.package.mini-raft-{node.opt-level=1,harness.opt-level=1,server.opt-level=0}
LLVM_PROFILE_FILE=$folder/counts.profraw "$program" check --server --seeds "${1:-0..300}"
"$tools/llvm-profdata" merge --sparse "$folder/counts.profraw" --output "$folder/counts.profdata"

counts=("$program" --instr-profile "$folder/counts.profdata" --sources server/node/src)
"$tools/llvm-cov" show --show-instantiations=false "${counts[@]}" >"$folder/lines.txt"
"$tools/llvm-cov" report --show-region-summary=false --show-branch-summary=false "${counts[@]}"
