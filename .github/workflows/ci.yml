# Every change: format, lints and tests, as .ci/run does on any machine.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: Lint and test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    env:
      CARGO_TERM_COLOR: always
      # The runner's own browser and driver, which match each other.
      MINI_RAFT_CHROMIUM: /usr/bin/google-chrome
      CACHED: |
        ~/.cache/mini-raft
        ~/.cargo/registry/cache
        ~/.cargo/registry/index
        target
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - id: cache
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ${{ env.CACHED }}
          key: ci-${{ runner.os }}-${{ hashFiles('rust-toolchain.toml', 'scripts/env.sh', 'scripts/setup.sh', '**/package-lock.json') }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: |
            ci-${{ runner.os }}-${{ hashFiles('rust-toolchain.toml', 'scripts/env.sh', 'scripts/setup.sh', '**/package-lock.json') }}-
      - name: Allow the user namespaces in which tests cut networks and fill a disk
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Lint and test
        run: .ci/run
      - name: Lint the code for macOS and Windows
        run: make cross-check
      # A key is written only once. A failed run may lack dependencies, so it leaves the exact key to one that passes.
      - if: ${{ !cancelled() && steps.cache.outcome == 'success' && steps.cache.outputs.cache-hit != 'true' }}
        uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ${{ env.CACHED }}
          key: ${{ steps.cache.outputs.cache-primary-key }}${{ job.status != 'success' && '-partial' || '' }}

  simulate:
    name: Simulation tests of the server
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Run 500 simulation tests
        run: make check-server SEEDS=0..500
