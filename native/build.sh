#!/bin/sh
# Builds the binaries that the package ships, for each processor. The tracer is static. The library uses only what glibc
# (since 2.17) and musl both have, and names neither: it takes the C library of the program that loads it.
#
# The compiler is Zig's, because it cross-compiles. `npm run binaries` runs this script with ZIG set to the pinned version.
set -e
cd "$(dirname "$0")"
: "${ZIG:=python3 -m ziglang}"
objects=$(mktemp -d)
trap 'rm -rf "$objects"' EXIT
shared='files.c watched.c journal.c slots.c images.c dropped.c names.c syncs.c changes.c'
shared="$shared closes.c copy.c holes.c outside.c rings.c mappings.c pages.c paths.c attributes.c aio.c control.c trace.c faults.c write-flags.c calls.c routes.c"
shared="$shared modules.c eh-frame.c code-map.c unwind.c stacks.c"
flags='-O2 -Wall -Wextra -Werror'
# The tracer for x64 contains the vDSO of the clock.
$ZIG cc -target x86_64-linux-musl $flags -c -fPIC -fno-stack-protector -fno-unwind-tables -mgeneral-regs-only -o "$objects/vdso.obj" clock-vdso.c
$ZIG ld.lld -shared -s --no-undefined --hash-style=both -soname=linux-vdso.so.1 -T clock-vdso.lds -o "$objects/vdso" "$objects/vdso.obj"
od -An -v -tu1 "$objects/vdso" | sed 's/[0-9][0-9]*/&,/g' > "$objects/clock-vdso.bytes"
clock='clock-file.c clock-waits.c clock-exec.c clock-tracing.c clock-threads.c clock-sockets.c clock-governor.c'
for cpu in x64:x86_64 arm64:aarch64; do
  target="-target ${cpu#*:}-linux-gnu.2.17"
  for source in $shared own-stack.c jvm.c preload.c; do
    # The library unwinds its own frames.
    $ZIG cc $target $flags -c -fPIC -fasynchronous-unwind-tables -fno-stack-protector -fvisibility=hidden -o "$objects/$source.o" "$source"
  done
  # Not by `cc`, which would add and export its own memcpy and maths functions.
  $ZIG ld.lld -shared -s -z now --eh-frame-hdr -o "$objects/library" "$objects"/*.o
  [ "${cpu%:*}" = x64 ] || clock=
  $ZIG cc -target "${cpu#*:}-linux-musl" $flags -static -s -DTRACER -I "$objects" -o "$objects/tracer" $shared $clock filter.c registers.c resume.c metadata.c unix-peers.c python.c pid-file.c reaper.c tracer.c launch.c
  # Moved into place: a broker may be running with the ones before.
  mv "$objects/library" "unsynced-${cpu%:*}.so"
  mv "$objects/tracer" "tracer-${cpu%:*}"
done
# A test compares these sums, so that changed sources cannot ship with old binaries.
shasum -a 256 build.sh *.c *.h *.lds unsynced-*.so tracer-* > SHA256SUMS
ls -l unsynced-*.so tracer-*
