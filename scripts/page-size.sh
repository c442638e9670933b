#!/usr/bin/env bash
# Prints the size of the page's wasm in dist/, packed with xz and with gzip. With --check, fails if one is above its limit.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
# Every new visitor waits for this download: on a slow line, 200 KB take a second.
xz_limit_kb=1716
# The page falls back on this one.
gzip_limit_kb=2306

is_too_large=
report() {
    local format=$1 ending=$2 limit_kb=$3 bytes size_kb
    bytes=$(wc -c <"$(echo dist/*.wasm."$ending")")
    size_kb=$(((bytes + 999) / 1000))
    echo "the wasm has $size_kb KB with $format; a published page may have $limit_kb KB"
    if [ "$size_kb" -gt "$limit_kb" ]; then is_too_large=1; fi
}

report xz xz "$xz_limit_kb"
report gzip gz "$gzip_limit_kb"
if [ "${1:-}" = --check ] && [ -n "$is_too_large" ]; then
    echo "the page has grown too large: take something out, and compare what \`make build\` prints" >&2
    exit 1
fi
