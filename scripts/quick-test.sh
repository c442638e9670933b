#!/usr/bin/env bash
# Runs the tests of `make test`, and counts them. The page must be in target/serve. Arguments select packages.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
log=$(mktemp)
trap 'rm "$log"' EXIT

real_nodes=(
    commands::cluster::keys_are_written_read_compared_listed_and_deleted
    commands::cluster::starting_twice_starts_once_and_brings_back_what_was_killed
    commands::cluster::the_demo_runs_its_three_acts_and_reports_their_results
    released::a_cluster_of_a_released_version_serves_every_key
)

passed() { awk '/^test result:/ { sum += $4 } /^# pass / { sum += $3 } END { print sum + 0 }' "$log"; }

# The page is built already, so its tests give the first answer.
MINI_RAFT_PAGE=${CARGO_TARGET_DIR:-target}/serve node --test --test-reporter=spec --test-reporter-destination=stdout \
    --test-reporter=tap --test-reporter-destination="$log" tests/e2e/essentials.test.mjs
browser=$(passed)

cargo test --locked "$@" --no-fail-fast -- --quiet | tee "$log"
native=$(passed)

cargo test --locked "$@" --test processes -- --exact "${real_nodes[@]}" | tee "$log"
nodes=$(passed)
if [ "$nodes" -ne "${#real_nodes[@]}" ]; then
    echo "$0 names a test of real nodes that does not exist" >&2
    exit 1
fi

cat <<END
$((native + nodes + browser)) tests passed: $native of \`cargo test\`, $nodes with real nodes, and $browser in Chromium.
Left to \`make test-all\`: the other tests of real processes and of the page, the HTTP API behind proxies,
the TLA+ model, the components as wasm, the page's builder, Firefox and WebKit. MINI_RAFT_FULL=1 lengthens the sweeps.
END
