#!/usr/bin/env bash
# Tests that scripts/setup.sh downloads the tools in scripts/releases.txt, and compiles a tool if the download fails or
# has a wrong checksum, unless micromamba has it. The test uses a local server, a fake micromamba, and a fake cargo that
# only prints what it would compile.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
folder=$(mktemp -d)
clean() {
    kill "$server" 2>/dev/null || true
    rm -rf "$folder"
}
server=
trap clean EXIT

mkdir -p "$folder"/{clone,site,bin}
cp -r scripts Cargo.lock rust-toolchain.toml "$folder/clone"
# This version does not exist, so it cannot be installed already.
version=0.0.7
sed "s/^TRUNK_VERSION=.*/TRUNK_VERSION=$version/" scripts/env.sh >"$folder/clone/scripts/env.sh"
printf '#!/bin/sh\necho "trunk %s"\n' "$version" >"$folder/site/trunk"
# shellcheck disable=SC2016
printf '#!/bin/sh\nif [ "$1" = install ]; then echo "compiles: $* with ${CFLAGS:-}"; else exec "%s" "$@"; fi\n' "$(command -v cargo)" \
    >"$folder/bin/cargo"
cat >"$folder/bin/micromamba" <<'END'
#!/bin/sh
# Installs the file $PACKAGE, and fails without one.
while [ "$1" != --prefix ]; do shift; done
[ -n "${PACKAGE:-}" ] && mkdir -p "$2/bin" && cp "$PACKAGE" "$2/bin"
END
chmod +x "$folder/site/trunk" "$folder"/bin/*
tar -czf "$folder/site/trunk.tar.gz" -C "$folder/site" trunk
checksum=$(shasum -a 256 "$folder/site/trunk.tar.gz" | cut -d ' ' -f 1)

python3 -u -m http.server 0 --bind 127.0.0.1 --directory "$folder/site" >"$folder/said" 2>&1 &
server=$!
for _ in {1..100}; do
    address=$(grep -o 'http://127.0.0.1:[0-9]*' "$folder/said") && break
    sleep 0.1
done

# Runs setup.sh for trunk in a clone without tools. Arguments: the checksum and the address for releases.txt.
set_up() {
    rm -rf "$folder/tools"
    echo "trunk $version $(uname -s)-$(uname -m) $1 $2" >"$folder/clone/scripts/releases.txt"
    # shellcheck disable=SC2031
    PATH=$folder/bin:$PATH MINI_RAFT_TOOLS=$folder/tools MINI_RAFT_DOWNLOADS=1 "$folder/clone/scripts/setup.sh" trunk 2>&1
}
expect() {
    local said=$1 pattern=$2
    if ! grep -q "$pattern" <<<"$said"; then
        printf 'setup did not say "%s" but:\n%s\n' "$pattern" "$said" >&2
        exit 1
    fi
}

expect "$(set_up "$checksum" "$address/trunk.tar.gz")" "installed trunk $version into"
[ -x "$folder/tools/bin/trunk" ]
said=$(set_up "${checksum//[0-7]/8}" "$address/trunk.tar.gz")
expect "$said" "is not the file that scripts/releases.txt lists"
expect "$said" "compiles: install .* trunk with .*NOT_SUPPORT_VPCLMULQDQ"
[ ! -e "$folder/tools/bin/trunk" ]
expect "$(set_up "$checksum" "$address/missing.tar.gz")" "compiles: install .* trunk"
expect "$(PACKAGE=$folder/site/trunk set_up "$checksum" "$address/missing.tar.gz")" "from conda-forge"
[ "$("$folder/tools/bin/trunk" --version)" = "trunk $version" ]
echo "set-up downloads the listed tools; if that fails, it asks micromamba, and then compiles them"
