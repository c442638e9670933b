# Every change: format, lints, and all tests, as .ci/run does on any machine. When it passes on main, the page is deployed.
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
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@2028fbc5c25fe9cf00d9f06a71cc4710d4507903 # v6.0.0
        with:
          node-version: 22
      - uses: actions/cache@9255dc7a253b0ccc959486e2bca901246202afeb # v5.0.1
        with:
          path: |
            ~/.cache/mini-raft
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
            target
          key: ci-${{ runner.os }}-${{ hashFiles('rust-toolchain.toml', 'scripts/env.sh', 'scripts/setup.sh', '**/package-lock.json') }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: |
            ci-${{ runner.os }}-${{ hashFiles('rust-toolchain.toml', 'scripts/env.sh', 'scripts/setup.sh', '**/package-lock.json') }}-
      - name: Allow the user namespaces in which tests cut networks and fill a disk
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Lint and test
        run: .ci/run
      - name: Lint the code for macOS and Windows
        run: make cross-check

  simulate:
    name: Simulated servers
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Play simulated clusters of the server
        run: make check-server SEEDS=0..500
      - name: Check that they find every planted fault
        run: make planted
