#!/usr/bin/env bash
# Measures the throughput and latency of five real nodes over HTTP, with disk syncs enabled. If etcd is installed,
# measures five nodes of etcd in the same run, over gRPC, which is its own protocol.
#
#   scripts/bench-server.sh [--tls] [SECONDS]     duration of each measurement (default 6)
#
# With --tls, five nodes with TLS take the place of etcd, so the ratio says how much faster the server is without it.
# MINI_RAFT_BENCH_PROGRAM names a program to measure instead of a new build.
#
# Needs h2load. On Debian, the packages are `nghttp2-client` and `etcd-server`. All requests go to the leader. The nodes
# and h2load share the machine, so only the ratios between the two systems are comparable with other machines.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
other=etcd
warm_up=0
if [[ ${1:-} == --tls ]]; then
    other=tls
    # The handshakes are not measured. And h2load never ends if one is still under way when the time is over.
    warm_up=2
    shift
fi
seconds=${1:-6}
at_a_time=(1 16 64 256)
base=${MINI_RAFT_BENCH_PORT:-18000}

if ! command -v h2load >/dev/null 2>&1; then
    echo "bench-server: h2load is not installed (Debian: apt-get install nghttp2-client)" >&2
    exit 1
fi
[[ -n ${MINI_RAFT_BENCH_PROGRAM:-} ]] || cargo build --profile dist --locked -p mini-raft-server
binary=$PWD/${CARGO_TARGET_DIR:-target}/dist/mini-raft
[[ ${CARGO_TARGET_DIR:-} == /* ]] && binary=$CARGO_TARGET_DIR/dist/mini-raft
binary=${MINI_RAFT_BENCH_PROGRAM:-$binary}
# The data must be on a real disk, so that syncs take their real time. The system's temporary folder may be in memory.
mkdir -p target
work=$(mktemp -d "$PWD/target/bench-server.XXXXXX")
pids=()

tidy_up() {
    for dir in ours tls; do "$binary" stop --dir "$work/$dir" >/dev/null 2>&1 || true; done
    for pid in "${pids[@]}"; do kill "$pid" 2>/dev/null || true; done
    for pid in "${pids[@]}"; do wait "$pid" 2>/dev/null || true; done
    rm -rf "$work"
}
trap tidy_up EXIT

# Both systems get one key with a value of 64 bytes. A gRPC message is a zero byte, its length in four bytes, and its
# protobuf fields: 1 is the key, 2 the value.
value=$(printf 'x%.0s' {1..64})
printf %s "$value" >"$work/value"
printf '\0\0\0\0\x47\x0a\x03key\x12\x40%s' "$value" >"$work/Put"
printf '\0\0\0\0\x05\x0a\x03key' >"$work/Range"

# Runs h2load with these arguments. Prints "rate p50 p99 failures".
measure() {
    rm -f "$work/requests"
    h2load --warm-up-time "$warm_up" --duration "$seconds" --log-file "$work/requests" "$@" >/dev/null
    # Each line has a request's start, its status, and its microseconds.
    sort -k3,3n "$work/requests" | awk -v seconds="$seconds" '
        $2 ~ /^2/ { ms[++done] = $3 / 1000; next }
        { failed++ }
        END { printf "%.0f %.2f %.2f %d\n", done / seconds, ms[int(done * 0.5) + 1], ms[int(done * 0.99) + 1], failed }'
}

# These take the work (write or read) and the number of requests at a time.
measure_ours() {
    local request=("${3:-$our_url}/v1/kv/key")
    [[ $1 == read ]] || request+=(--header ':method: PUT' --data "$work/value")
    measure --h1 --clients "$2" "${request[@]}"
}

measure_tls() {
    measure_ours "$1" "$2" "$tls_url"
}

# The clients of etcd send all their requests over one connection.
measure_etcd() {
    local method=Put
    [[ $1 == write ]] || method=Range
    measure --max-concurrent-streams "$2" --header 'content-type: application/grpc' --header 'te: trailers' \
        --data "$work/$method" "$etcd_url/etcdserverpb.KV/$method"
}

# Takes the name of the cluster's folder, its first port, and further flags. Prints the address of the leader.
start_ours() {
    "$binary" start --nodes 5 --dir "$work/$1" --base-port "${@:2}" >&2
    leader=$("$binary" status --dir "$work/$1" --format json | sed -n 's/.*"leader": *"\(node-[0-9]*\)".*/\1/p' | head -1)
    echo "127.0.0.1:$(($2 + ${leader#node-}))"
}

start_tls() {
    tls_url=https://$(start_ours tls $((base + 100)) --tls)
}

start_etcd() {
    local peers=() id url status
    for id in 0 1 2 3 4; do peers+=("e$id=http://127.0.0.1:$((base + 120 + id))"); done
    for id in 0 1 2 3 4; do
        url=http://127.0.0.1:$((base + 100 + id))
        etcd --name "e$id" --data-dir "$work/etcd-$id" --log-level error --logger zap \
            --listen-client-urls "$url" --advertise-client-urls "$url" \
            --listen-peer-urls "http://127.0.0.1:$((base + 120 + id))" \
            --initial-advertise-peer-urls "http://127.0.0.1:$((base + 120 + id))" \
            --initial-cluster "$(IFS=,; echo "${peers[*]}")" --initial-cluster-state new \
            >"$work/etcd-$id.log" 2>&1 &
        pids+=($!)
    done
    for _ in $(seq 100); do
        for id in 0 1 2 3 4; do
            url=http://127.0.0.1:$((base + 100 + id))
            status=$(curl -fsS -X POST -d '{}' "$url/v3/maintenance/status" 2>/dev/null || true)
            member=$(sed -n 's/.*"member_id":"\([0-9]*\)".*/\1/p' <<<"$status")
            if [[ -n $member && $status == *"\"leader\":\"$member\""* ]]; then
                etcd_url=$url
                return
            fi
        done
        sleep 0.2
    done
    echo "bench-server: etcd has no leader" >&2
    exit 1
}

have_other=
if [[ $other == tls ]] || command -v etcd >/dev/null 2>&1; then
    have_other=1
else
    echo "bench-server: etcd is not installed (Debian: apt-get install etcd-server), so there is no comparison" >&2
fi

# Both systems run all the time and are measured in turn, so that other load on the machine affects both.
our_url=http://$(start_ours ours "$base")
[[ -z $have_other ]] || "start_$other"
declare -A results
echo "measuring: requests a second, p50 ms, p99 ms, failures" >&2
for work_kind in write read; do
    for count in "${at_a_time[@]}"; do
        results[ours-$work_kind-$count]=$(measure_ours "$work_kind" "$count")
        echo "  ours $work_kind $count: ${results[ours-$work_kind-$count]}" >&2
        [[ -n $have_other ]] || continue
        results[$other-$work_kind-$count]=$("measure_$other" "$work_kind" "$count")
        echo "  $other $work_kind $count: ${results[$other-$work_kind-$count]}" >&2
    done
done

printf '\n%-6s %5s | %9s %8s %8s | %9s %8s %8s | %6s\n' work load "ours/s" "p50 ms" "p99 ms" "$other/s" "p50 ms" "p99 ms" ratio
for work_kind in write read; do
    for count in "${at_a_time[@]}"; do
        read -r rate p50 p99 failures <<<"${results[ours-$work_kind-$count]}"
        read -r their_rate their_p50 their_p99 their_failures <<<"${results[$other-$work_kind-$count]:-- - - 0}"
        ratio=-
        [[ $their_rate == - ]] || ratio=$(awk "BEGIN { printf \"%.1f\", $rate / $their_rate }")
        printf '%-6s %5s | %9s %8s %8s | %9s %8s %8s | %6s\n' "$work_kind" "$count" "$rate" "$p50" "$p99" \
            "$their_rate" "$their_p50" "$their_p99" "$ratio"
        [[ $failures == 0 && $their_failures == 0 ]] || echo "       failures: ours $failures, $other $their_failures"
    done
done
