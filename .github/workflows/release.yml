# A tag v… becomes a release with binaries that carry the page and need nothing else on the machine.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

concurrency:
  group: release-${{ github.ref }}
  cancel-in-progress: false

jobs:
  binary:
    name: Binary for ${{ matrix.target }}
    strategy:
      # Each binary is good without the others.
      fail-fast: false
      matrix:
        include:
          - target: x86_64-unknown-linux-musl
            runner: ubuntu-24.04
          - target: aarch64-unknown-linux-musl
            runner: ubuntu-24.04-arm
          - target: aarch64-apple-darwin
            runner: macos-15
          - target: x86_64-apple-darwin
            runner: macos-15
          - target: x86_64-pc-windows-msvc
            runner: windows-2025
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: write
    env:
      TARGET: ${{ matrix.target }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install Rust, then its target
        run: |
          rustup toolchain install
          rustup target add "$TARGET"
      - name: Install musl
        if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes musl-tools
      - name: Build the page, then the binary that carries it, and pack it
        if: runner.os != 'Windows'
        run: make package
      - name: Do the same without make
        if: runner.os == 'Windows'
        env:
          # The program then needs no Visual C++ runtime.
          CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
        run: |
          source scripts/env.sh
          cargo install --locked --debug --version "$TRUNK_VERSION" trunk
          # The page gets its packed program only if the decoder is there.
          mkdir -p .tools/npm
          cp scripts/tools/{package.json,package-lock.json,.npmrc} .tools/npm/
          (cd .tools/npm && npm ci --ignore-scripts --no-audit --no-fund)
          trunk build --release --locked
          cargo build --profile dist --locked -p mini-raft-server --target "$TARGET"
          scripts/package.sh "target/$TARGET/dist/mini-raft.exe" "mini-raft-$TARGET"
      - name: Release
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.ref_name }}
        run: |
          gh release view "$TAG" || gh release create "$TAG" --verify-tag --generate-notes || gh release view "$TAG"
          cd target/package
          gh release upload "$TAG" "mini-raft-$TARGET.tar.gz" "mini-raft-$TARGET.tar.gz.sha256" --clobber
