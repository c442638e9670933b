#!/bin/sh
# Trunk's post_build hook: finishes the page with the program in page/. A debug build gets only its style sheet.
set -eu

if [ "$TRUNK_PROFILE" = release ]; then step=finish; else step=style; fi
cd "$TRUNK_SOURCE_DIR"
exec cargo run --quiet --locked --manifest-path page/Cargo.toml --target-dir "${CARGO_TARGET_DIR:-target}/tool" \
    --no-default-features -- "$step" "$TRUNK_STAGING_DIR"
