#!/bin/sh
# Builds the libraries that the package ships, one for each kind of processor. They use nothing of a C library that glibc
# (since 2.17) and musl do not both have, and name none: each takes that of the program which they are loaded into.
#
# The compiler is Zig's, because it compiles for other machines, too: `pip install ziglang`, or another one by ZIG.
# Only who changes the sources needs it.
set -e
cd "$(dirname "$0")"
: "${ZIG:=python3 -m ziglang}"
objects=$(mktemp -d)
trap 'rm -rf "$objects"' EXIT
for cpu in x64:x86_64 arm64:aarch64; do
  target="-target ${cpu#*:}-linux-gnu.2.17"
  for part in journal calls; do
    $ZIG cc $target -c -fPIC -O2 -fno-stack-protector -fvisibility=hidden -Wall -Wextra -Werror \
      -o "$objects/$part.o" "$part.c"
  done
  # Moved into place: a broker may be running with the one before.
  $ZIG cc $target -shared -nostdlib -s -o "$objects/library" "$objects/journal.o" "$objects/calls.o"
  mv "$objects/library" "unsynced-${cpu%:*}.so"
done
# A test compares these sums, so that changed sources cannot ship with old libraries.
shasum -a 256 *.c *.h unsynced-*.so > SHA256SUMS
ls -l unsynced-*.so
