#!/bin/sh
# Builds hash.wasm, which the package ships.
#
# It needs Rust with the target wasm32-unknown-unknown. `npm run binaries` runs this script with the pinned version.
# After a change of Cargo.lock, update the list of crates in NOTICE.
set -e
cd "$(dirname "$0")"
target=$(mktemp -d)
trap 'rm -rf "$target"' EXIT
cargo fetch --locked
RUSTFLAGS="-C link-arg=-zstack-size=65536"
# Panic messages would name the directories of this machine.
for crates in "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*; do
  RUSTFLAGS="$RUSTFLAGS --remap-path-prefix=$crates=crates"
done
RUSTFLAGS="$RUSTFLAGS --remap-path-prefix=$(rustc --print sysroot)=rust"
export RUSTFLAGS
cargo build --locked --release --target wasm32-unknown-unknown --target-dir "$target"
install -m 644 "$target/wasm32-unknown-unknown/release/hash.wasm" hash.wasm
# A test compares these sums, so that changed sources cannot ship with an old binary.
shasum -a 256 build.sh Cargo.toml Cargo.lock src/*.rs hash.wasm > SHA256SUMS
ls -l hash.wasm
