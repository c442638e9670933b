# Every change: the tests on macOS and Windows.
name: macOS and Windows

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions: {}

concurrency:
  group: systems-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  macos:
    name: macOS
    runs-on: macos-15
    timeout-minutes: 90
    permissions:
      contents: read
    env:
      MINI_RAFT_FULL: "1"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Test, and open the page of trunk
        run: make test-all trunk-test

  windows:
    name: Windows
    runs-on: windows-2025
    timeout-minutes: 90
    permissions:
      contents: read
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Install Rust and trunk
        run: |
          rustup toolchain install
          source scripts/env.sh
          cargo install --locked --debug --version "$TRUNK_VERSION" trunk
      - name: Build the page without make, as the quick start does
        shell: pwsh
        run: cargo run --locked --manifest-path web/builder/Cargo.toml -- local
      - name: Build the page with trunk
        shell: pwsh
        run: trunk build --release --locked
      - name: Test what needs no real node
        env:
          MINI_RAFT_FULL: "1"
        run: |
          cargo test --locked --no-fail-fast --workspace --exclude mini-raft-web
          cargo test --locked --workspace --exclude mini-raft-web --test processes
      - name: Test the builder of the page
        run: cargo test --locked --manifest-path web/builder/Cargo.toml
