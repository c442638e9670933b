#!/usr/bin/env bash
# Creates the archive of a release with this program, in target/package/:
#
#   scripts/package.sh target/dist/mini-raft mini-raft-x86_64-unknown-linux-gnu
set -euo pipefail

program=$(realpath "$1")
name=$2
cd "$(dirname "${BASH_SOURCE[0]}")/.."
rm -rf "target/package/$name"
mkdir -p "target/package/$name"
cp "$program" README.md LICENSE-* "target/package/$name"
cd target/package
tar -czf "$name.tar.gz" "$name"
if command -v sha256sum >/dev/null; then sha256sum "$name.tar.gz"; else shasum -a 256 "$name.tar.gz"; fi >"$name.tar.gz.sha256"
echo "packed target/package/$name.tar.gz"
