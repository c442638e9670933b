# The checks that take too long for every change.
name: Weekly

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions: {}

jobs:
  full:
    name: .ci/run full
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    permissions:
      contents: read
    env:
      MINI_RAFT_CHROMIUM: /usr/bin/google-chrome
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Allow the user namespaces in which tests cut networks and fill a disk
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run full

  check:
    name: make ${{ matrix.targets }}
    strategy:
      fail-fast: false
      matrix:
        # Coverage, TLC, 100,000 hostile inputs for each parser, an update from the last release, and trunk's release
        # build. The runner has Java.
        targets: [cov, tla, fuzz, update-test, build trunk]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The update builds an old commit.
          fetch-depth: 0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: make ${{ matrix.targets }}

  # The other jobs pin their tools, but a newcomer installs the newest.
  newest-trunk:
    name: make trunk-test with the newest Trunk
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    env:
      MINI_RAFT_CHROMIUM: /usr/bin/google-chrome
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Install the newest Trunk, which may need the newest Rust
        run: |
          rustup toolchain install stable --profile minimal
          cargo +stable install --locked --debug trunk
          version=$(trunk --version)
          echo "MINI_RAFT_TRUNK_VERSION=${version#trunk }" >>"$GITHUB_ENV"
      - run: make trunk-test

  newest-rust:
    name: make test with the newest stable Rust
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    env:
      MINI_RAFT_CHROMIUM: /usr/bin/google-chrome
      RUSTUP_TOOLCHAIN: stable
      MINI_RAFT_SAMPLE: ""
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: rustup toolchain install stable --profile minimal --target wasm32-unknown-unknown
      - run: make test
