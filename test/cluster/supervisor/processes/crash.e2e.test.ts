import {expect, it} from 'vitest'
import {isCrash} from '../../../../src/cluster/supervisor/processes/crash.ts'

const TRACEBACK = 'Traceback (most recent call last):\n  File "a.py", line 1\n'
const RUST = "thread 'main' panicked at src/wal.rs:4:9:\n"

it.each([
  ['SIGSEGV', ''],
  ['exit 139', ''],
  ['exit 2', 'panic: runtime error: index out of range [1] with length 0\ngoroutine 1 [running]:'],
  ['exit 2', 'fatal error: concurrent map writes'],
  ['SIGABRT', 'free(): double free detected in tcache 2'],
  ['SIGABRT', '#  SIGSEGV (0xb) at pc=0x1, pid=1, tid=2'],
  ['exit 101', `${RUST}index out of bounds: the len is 0 but the index is 0`],
  ['exit 1', 'Error: EIO: i/o error, write\nTypeError: x is not a function\nNode.js v20.19.0'],
  ['exit 1', `${TRACEBACK}AttributeError: no attribute 'write'`],
  ['exit 1', 'Exception in thread "main" java.lang.NullPointerException\nINFO shut down'],
])('%s after %j is a crash', (how, output) => {
  expect(isCrash(how, () => output.split('\n'))).toBe(true)
})

it.each([
  ['exit 1', ''],
  ['SIGABRT', 'PANIC:  could not fdatasync file "1": Input/output error'],
  ['SIGABRT', "store: wal.c:9: flush: Assertion `fsync(fd) == 0' failed."],
  ['exit 2', 'panic: write wal: input/output error\n\tpanic: runtime error: invalid memory address'],
  ['exit 1', 'fatal error: no space left on device'],
  ['exit 1', 'http: panic serving 127.0.0.1:1: runtime error: index out of range\nfsync failed'],
  ['exit 101', `${RUST}called \`Result::unwrap()\` on an \`Err\` value: Os { code: 5 }`],
  ['exit 1', 'TypeError: fetch failed\nError: ENOSPC: no space left on device, write\nNode.js v20.19.0'],
  ['exit 1', 'TypeError: fetch failed\n[Error: EIO: i/o error, fsync] {\n}\nNode.js v20.19.0'],
  ['exit 1', 'TypeError: fetch failed'],
  ['exit 1', `${TRACEBACK}KeyError: 1\n${TRACEBACK}OSError: [Errno 5] Input/output error`],
  ['exit 1', 'Exception in thread "metrics" java.lang.NullPointerException\nERROR all log dirs have failed'],
])('%s after %j is deliberate', (how, output) => {
  expect(isCrash(how, () => output.split('\n'))).toBe(false)
})
