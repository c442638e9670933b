#!/usr/bin/env bash
# Prints the size of the page's wasm in dist/, compressed with gzip. With --check, fails if it is above the limit.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
# Every visitor waits for this download: on a slow line, 200 KB take a second.
limit_kb=2250

bytes=$(wc -c <"$(echo dist/*.wasm.gz)")
size_kb=$(((bytes + 999) / 1000))
echo "the wasm has $size_kb KB with gzip; a published page may have $limit_kb KB"
if [ "${1:-}" = --check ] && [ "$size_kb" -gt "$limit_kb" ]; then
    echo "the page has grown too large: take something out, and compare what \`make build\` prints" >&2
    exit 1
fi
