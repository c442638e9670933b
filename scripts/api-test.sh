#!/usr/bin/env bash
# Tests the HTTP API of running nodes with other programs: Schemathesis, which generates requests from the API's
# description, clients in Python, and nginx and HAProxy in front of a cluster. The arguments go to pytest:
#
#   scripts/api-test.sh -k nginx
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/env.sh
source scripts/env.sh

scripts/build-server.sh
MINI_RAFT=$(realpath "${CARGO_TARGET_DIR:-target}/debug/mini-raft")
export MINI_RAFT GENERATOR=$TOOLS/generator/bin PYTHONDONTWRITEBYTECODE=1
PATH=$TOOLS/api/bin:$PATH exec pytest -p no:cacheprovider -rs --verbose scripts/api "$@"
