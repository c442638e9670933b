#!/usr/bin/env bash
# Checks the shell scripts with bash and shellcheck, the JavaScript with node and ESLint, the Python with ruff, the Go
# with gofmt and go vet, the YAML files with yamllint, the workflows with actionlint, and the Dockerfile with hadolint. If a
# tool is not installed, its check is skipped with a message, or fails with MINI_RAFT_NO_SKIPS=1. Also checks that the
# version is new, and that tests/features is complete.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Returns whether a program is installed. If not, prints that `what` is not checked.
has() {
    local program=$1 what=$2
    command -v "$program" >/dev/null 2>&1 && return
    echo "SKIPPED: no $program found, so $what not checked" >&2
    [ "${MINI_RAFT_NO_SKIPS:-}" != 1 ] || exit 1
    return 1
}

version=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)
if grep -q "^previous=.*=${version}\$" scripts/update-test.sh; then
    echo "the previous release in scripts/update-test.sh has the version $version already: raise it in Cargo.toml" >&2
    exit 1
fi

# Prints each dependency of these packages and their tests, with its features.
features_of() {
    cargo tree --locked --color never --prefix none --format '{p} {f}' "$@" | sed 's/ (\*)$//' | sort -u
}

of_all=$(features_of)
of_presenter=$(features_of -p mini-raft-presenter)
compiled_again=$(comm -13 <(echo "$of_all") <(echo "$of_presenter"))
if [ -n "$compiled_again" ]; then
    echo "\`cargo test\` gives these crates more features than the presenter's tests do, so they compile twice." >&2
    echo "Add the missing features to tests/features/Cargo.toml:" >&2
    echo "$compiled_again" >&2
    exit 1
fi

for file in scripts/*.sh .ci/run; do bash -n "$file"; done
if has shellcheck "the shell scripts are"; then shellcheck -x scripts/*.sh .ci/run; fi
if has node "the JavaScript is"; then
    for file in scripts/*.mjs tests/e2e/*.mjs web/assets/*.js web/offline/*.js; do node --check "$file"; done
    tests/eslint/node_modules/.bin/eslint --config tests/eslint/eslint.config.mjs --max-warnings 0 .
fi
if has ruff "the Python scripts are"; then
    ruff check --quiet --no-cache --config scripts/ruff.toml scripts server/tests
    ruff format --quiet --no-cache --config scripts/ruff.toml --check scripts server/tests
fi
if has go "the Go files are"; then
    changes=$(gofmt -d server)
    [ -z "$changes" ] || { echo "$changes" >&2; exit 1; }
    (cd server/audit/src/go_test && GO111MODULE=off go vet ./...)
    (cd server/tests/processes/audit/labs && go vet ./...)
fi
if has yamllint "the YAML files are"; then yamllint --strict .yamllint docker-compose.yml .github docs/deploy; fi
# Set-up can install this one only with micromamba, so it is optional even in CI.
if MINI_RAFT_NO_SKIPS=0 has actionlint "the workflows are"; then actionlint; fi
if has hadolint "the Dockerfile is"; then hadolint Dockerfile; fi
